//! Fetch, ShareFetch and ShareAcknowledge.

use super::{
    Entry, asks,
    records::{new_leader, records_of},
};
use crate::analysis::query::info::{
    aborted::n_undelivered,
    digest::{Digest, Partition, are_same},
    phrases::{Detail, MAX_LISTED, Sides, after, labelled, numbered, sorted, when},
    reader::{Messages, Paths},
};
use crate::protocol::event::{Text, counted};
use crate::protocol::schema::{ApiKey, Direction};

/// The epochs with which a request opens and closes its session (KIP-227).
const INITIAL_EPOCH: i64 = 0;
const FINAL_EPOCH: i64 = -1;

/// No smaller response has a partition with a last stable offset.
const MIN_SIZE_WITH_REASON: u32 = 48;

const REQUEST: Paths = &[
    "ReplicaId",
    "ReplicaState.ReplicaId",
    "IsolationLevel",
    "SessionId",
    "SessionEpoch",
    "Topics.Partitions.FetchOffset",
    "ForgottenTopicsData",
];

const RECORDS: &str = "Responses.Partitions.Records";
const ABORTED: &str = "Responses.Partitions.AbortedTransactions";
const READ_REPLICA: &str = "Responses.Partitions.PreferredReadReplica";
const DIVERGING_EPOCH: &str = "Responses.Partitions.DivergingEpoch.Epoch";
const SNAPSHOT_EPOCH: &str = "Responses.Partitions.SnapshotId.Epoch";
const LEADER: Paths = &["Responses.Partitions.CurrentLeader.LeaderId"];

/// What can tell why a response has no records.
pub(super) const REASONS: Paths = &[
    "Responses.Partitions.HighWatermark",
    "Responses.Partitions.LastStableOffset",
    READ_REPLICA,
    DIVERGING_EPOCH,
    SNAPSHOT_EPOCH,
];

const ACKNOWLEDGE_TYPES: &str = "Topics.Partitions.AcknowledgementBatches.AcknowledgeTypes";
const SHARE_REQUEST: Paths = &["GroupId", "ShareSessionEpoch", ACKNOWLEDGE_TYPES];

pub(super) fn entry(api: ApiKey) -> Option<Entry> {
    Some(match api {
        ApiKey::FETCH => {
            asks(REQUEST, fetch).answers(&[RECORDS, ABORTED], fetched).despite_errors()
        }
        ApiKey::SHARE_FETCH => {
            asks(SHARE_REQUEST, share_fetch).answers(&[RECORDS], fetched).despite_errors()
        }
        ApiKey::SHARE_ACKNOWLEDGE => asks(SHARE_REQUEST, share),
        _ => return None,
    })
}

/// Reads a Fetch response without records. Most are too small to say why, and are not decoded.
pub(crate) fn read_empty_fetch(messages: Messages<'_>) -> Digest {
    let exchange = messages.row.exchange;
    match &exchange.response {
        Some(it) if it.size < MIN_SIZE_WITH_REASON && exchange.has_only_error_codes() => {
            Digest { is_whole: true, ..Digest::default() }
        }
        _ => messages.read(Direction::Response, REASONS),
    }
}

/// The partitions that the response has records of.
fn sources(it: Sides<'_>) -> Vec<Partition> {
    let has_any = it.messages.row.exchange.records > 0;
    Vec::from_iter(it.response.partitions.iter().filter(|it| has_any && it.has_records).cloned())
}

/// Whether the answer names the partitions, so that a short line omits the request's.
fn is_named_by_answer(it: Sides<'_>) -> bool {
    if it.detail == Detail::Full || !it.response.is_whole {
        return false;
    }
    match (&sources(it)[..], it.detail) {
        ([], _) => it.detail > Detail::Brief && !it.has_failed,
        (sources, Detail::Results | Detail::Brief) => !are_same(&it.request.partitions, sources),
        _ => true,
    }
}

pub(crate) fn replica_id(request: &Digest) -> Option<i64> {
    request.int("ReplicaId").or(request.ints("ReplicaState.ReplicaId").next())
}

/// A request in a session names only the partitions that have changed.
fn fetch(it: Sides<'_>) -> Text {
    let request = it.request;
    let wanted = match it.detail {
        _ if is_named_by_answer(it) => Text::default(),
        Detail::Full => it.offsets(&request.partitions, "from"),
        _ => it.partitions(&request.partitions),
    };
    let has_session = request.int("SessionId").is_some_and(|id| id != 0);
    let session = match request.int("SessionEpoch") {
        Some(FINAL_EPOCH) => when(has_session, "closes its session"),
        Some(INITIAL_EPOCH) if has_session => it.optional("replaces its session"),
        Some(INITIAL_EPOCH) => it.optional("asks for a session"),
        _ => forgotten(it),
    };
    let replica = it.down_to(Detail::Brief, numbered("replica", replica_id(request)));
    Text::joined(": ", [replica, Text::joined(", ", [wanted, session])])
}

/// The partitions that a request removes from its session.
fn forgotten(it: Sides<'_>) -> Text {
    if it.detail != Detail::Full || it.request.len("ForgottenTopicsData").unwrap_or(0) == 0 {
        return Text::default();
    }
    let forgotten = it.messages.read(Direction::Request, &["ForgottenTopicsData.Partitions"]);
    match forgotten.partitions.len() {
        n @ 1.. if n > MAX_LISTED || !it.request.partitions.is_empty() => {
            after("forgets", counted(n, "partition"))
        }
        _ => after("forgets", it.partitions(&forgotten.partitions)),
    }
}

fn fetched(it: Sides<'_>) -> Text {
    let sources = sources(it);
    let epoch = it.request.int("SessionEpoch").or(it.request.int("ShareSessionEpoch"));
    let closes = epoch == Some(FINAL_EPOCH) && it.request.int("SessionId") != Some(0);
    let only_closes = closes && it.request.partitions.is_empty();
    if sources.is_empty() && (it.has_failed || only_closes) {
        return new_leader(it, LEADER);
    }
    let partitions = match &sources[..] {
        [] if is_named_by_answer(it) => &it.request.partitions,
        _ if is_named_by_answer(it) || !are_same(&it.request.partitions, &sources) => &sources[..],
        _ => &[],
    };
    let records = records_of(it, partitions, it.response);
    let reasons = if sources.is_empty() { reasons(it) } else { Text::default() };
    Text::joined(
        ", ",
        [Text::joined(" ", [records, undelivered(it)]), reasons, new_leader(it, LEADER)],
    )
}

/// The records that are aborted or were not acquired, if the `response` can have any.
pub(crate) fn count_undelivered(messages: Messages<'_>, response: &Digest) -> u64 {
    let exchange = messages.row.exchange;
    let may_have_any = response.len(ABORTED).is_some_and(|len| len > 0)
        || exchange.api_key() == ApiKey::SHARE_FETCH && exchange.records > 0;
    if may_have_any { n_undelivered(messages.row) } else { 0 }
}

/// The records that the application does not get, as in `(5 aborted, 3 markers)`.
fn undelivered(it: Sides<'_>) -> Text {
    let batches = it.response.batches;
    let mut counts = Vec::new();
    if it.n_undelivered > 0 {
        let is_shared = it.messages.row.exchange.api_key() == ApiKey::SHARE_FETCH;
        let fate = if is_shared { "skipped" } else { "aborted" };
        counts.push(format!("{} {fate}", it.n_undelivered));
    }
    if batches.has_data && batches.n_markers > 0 && it.detail <= Detail::Results {
        counts.push(counted(batches.n_markers, "marker"));
    }
    if counts.is_empty() { Text::default() } else { format!("({})", counts.join(", ")).into() }
}

/// What a response without records says in their place.
fn reasons(it: Sides<'_>) -> Text {
    let has = |path| it.response.ints(path).any(|epoch| epoch >= 0);
    let reasons = [
        open_transactions(it),
        after("read from", labelled("replica", it.response.ints(READ_REPLICA))),
        when(has(DIVERGING_EPOCH), "log diverged"),
        when(has(SNAPSHOT_EPOCH), "needs a snapshot"),
    ];
    Text::joined(", ", reasons)
}

/// A `read_committed` consumer gets nothing between the last stable offset and the high watermark.
fn open_transactions(it: Sides<'_>) -> Text {
    // A leader that names a read replica reads nothing, however far the stable records go.
    let is_redirected = it.response.ints(READ_REPLICA).next().is_some();
    if it.request.text("IsolationLevel") != "read_committed" || is_redirected {
        return Text::default();
    }
    let blocked = it.response.partitions.iter().filter_map(|partition| {
        let (high_watermark, last_stable) = partition.number.zip(partition.next_number)?;
        let is_blocked = (0..high_watermark).contains(&last_stable);
        is_blocked.then(|| Partition { number: Some(last_stable), ..partition.clone() })
    });
    let place = match &Vec::from_iter(blocked)[..] {
        [] => return Text::default(),
        all @ [only] if are_same(&it.request.partitions, all) => numbered("at", only.number),
        all => after("in", it.offsets(all, "at")),
    };
    Text::joined(" ", ["open transaction".into(), it.optional(place)])
}

fn share_fetch(it: Sides<'_>) -> Text {
    if is_named_by_answer(it) { acknowledged(it) } else { share(it) }
}

/// `billing: orders-0, accept`
fn share(it: Sides<'_>) -> Text {
    it.about_group(Text::joined(", ", [it.down_to(Detail::Terse, it.asked()), acknowledged(it)]))
}

/// Each verb of a share consumer's request.
fn acknowledged(it: Sides<'_>) -> Text {
    let closes = it.request.int("ShareSessionEpoch") == Some(FINAL_EPOCH);
    let types = sorted(it.request.texts(ACKNOWLEDGE_TYPES));
    Text::joined(", ", types.into_iter().chain([when(closes, "closes its session")]))
}
