//! The APIs that write and read records, or look up their offsets.

use super::{Entry, asks, names_subjects};
use crate::analysis::query::info::{
    digest::{Digest, Partition, are_same},
    phrases::{Detail, MAX_LISTED, Sides, amount, joined, listed, numbered, when},
};
use crate::protocol::event::{Value, counted};
use crate::protocol::explain::{self, ClusterLookup};
use crate::protocol::schema::{ApiKey, Direction};

/// The epochs with which a request opens and closes its session (KIP-227).
const INITIAL_EPOCH: i64 = 0;
const FINAL_EPOCH: i64 = -1;

pub(crate) const FETCHED: &[&str] = &["Responses.Partitions.Records"];
const ACKNOWLEDGE_TYPES: &str = "Topics.Partitions.AcknowledgementBatches.AcknowledgeTypes";

pub(super) fn entry(api: ApiKey) -> Option<Entry> {
    Some(match api {
        ApiKey::PRODUCE => asks(&["TopicData.PartitionData.Records"], produce)
            .answers(&["Responses.PartitionResponses.BaseOffset"], |it| {
                it.optional(it.answered_offsets("offset"))
            }),
        ApiKey::FETCH => {
            let paths = &[
                "ReplicaId",
                "ReplicaState.ReplicaId",
                "SessionId",
                "SessionEpoch",
                "Topics.Partitions.FetchOffset",
                "ForgottenTopicsData",
            ];
            asks(paths, fetch).answers(FETCHED, fetched).despite_errors()
        }
        ApiKey::SHARE_FETCH => {
            asks(&["GroupId", "ShareSessionEpoch", ACKNOWLEDGE_TYPES], share_fetch)
                .answers(FETCHED, fetched)
                .despite_errors()
        }
        ApiKey::SHARE_ACKNOWLEDGE => {
            asks(&["GroupId", "ShareSessionEpoch", ACKNOWLEDGE_TYPES], share)
        }
        ApiKey::LIST_OFFSETS => asks(&["Topics.Partitions.Timestamp"], list_offsets)
            .answers(&["Topics.Partitions.Offset", "Topics.Partitions.OldStyleOffsets"], |it| {
                it.answered_offsets("")
            }),
        ApiKey::OFFSET_FOR_LEADER_EPOCH => names_subjects(&["Topics.Partitions.Partition"])
            .answers(&["Topics.Partitions.EndOffset"], |it| it.answered_offsets("end offset")),
        ApiKey::DELETE_RECORDS => asks(&["Topics.Partitions.Offset"], |it| {
            // -1 stands for the high watermark.
            if it.request.partitions.iter().all(|partition| partition.number >= Some(0)) {
                it.offsets(&it.request.partitions, "before")
            } else {
                it.asked()
            }
        }),
        _ => return None,
    })
}

fn produce(it: Sides<'_>) -> String {
    records_of(it, it.asked(), it.request)
}

/// The records of `message`, which are in `partitions`.
fn records_of(it: Sides<'_>, partitions: String, message: &Digest) -> String {
    let (n, batches) = (it.messages.row.exchange.records, message.batches);
    let count = match it.detail {
        _ if batches.has_compressed_message => "compressed records".to_owned(),
        _ if n > 0 && n == batches.n_markers && !batches.has_data => counted(n, "marker"),
        Detail::Gist => format!("{n} rec"),
        Detail::Full | Detail::Brief => amount(n as usize, "record"),
    };
    match it.detail {
        Detail::Gist => joined(" ", [count, partitions]),
        Detail::Full | Detail::Brief => joined(": ", [partitions, count]),
    }
}

/// The partitions that the response has records of.
fn sources(it: Sides<'_>) -> Vec<Partition> {
    let has_any = it.messages.row.exchange.records > 0;
    Vec::from_iter(it.response.partitions.iter().filter(|it| has_any && it.has_records).cloned())
}

/// Whether the answer of a Fetch names the partitions, so that a short line omits the request's.
fn is_named_by_answer(it: Sides<'_>) -> bool {
    let sources = sources(it);
    match it.detail {
        _ if !it.response.is_whole || it.has_failed && sources.is_empty() => false,
        Detail::Full => false,
        Detail::Brief => !sources.is_empty() && !are_same(&it.request.partitions, &sources),
        Detail::Gist => true,
    }
}

/// A request in a session names only the partitions that have changed.
fn fetch(it: Sides<'_>) -> String {
    let request = it.request;
    let replica = request.int("ReplicaId").or(request.ints("ReplicaState.ReplicaId").next());
    let wanted = match it.detail {
        _ if is_named_by_answer(it) => String::new(),
        Detail::Full => it.offsets(&request.partitions, "from"),
        Detail::Brief | Detail::Gist => it.partitions(&request.partitions),
    };
    let has_session = request.int("SessionId").is_some_and(|id| id != 0);
    let session = match request.int("SessionEpoch") {
        Some(FINAL_EPOCH) => when(has_session, "closes its session"),
        Some(INITIAL_EPOCH) if has_session => it.optional("replaces its session".to_owned()),
        Some(INITIAL_EPOCH) => it.optional("asks for a session".to_owned()),
        _ => forgotten(it),
    };
    joined(": ", [numbered("replica", replica), joined(", ", [wanted, session])])
}

/// The partitions that a request removes from its session.
fn forgotten(it: Sides<'_>) -> String {
    if it.detail != Detail::Full || it.request.len("ForgottenTopicsData").unwrap_or(0) == 0 {
        return String::new();
    }
    let forgotten = it.messages.read(Direction::Request, &["ForgottenTopicsData.Partitions"]);
    match forgotten.partitions.len() {
        0 => String::new(),
        n if n > MAX_LISTED || !it.request.partitions.is_empty() => {
            format!("forgets {}", counted(n, "partition"))
        }
        _ => format!("forgets {}", it.partitions(&forgotten.partitions)),
    }
}

fn fetched(it: Sides<'_>) -> String {
    let sources = sources(it);
    let epoch = it.request.int("SessionEpoch").or(it.request.int("ShareSessionEpoch"));
    let closes = epoch == Some(FINAL_EPOCH) && it.request.int("SessionId") != Some(0);
    let only_closes = closes && it.request.partitions.is_empty();
    if sources.is_empty() && (it.has_failed || only_closes) {
        return String::new();
    }
    let partitions = match it.detail {
        Detail::Gist if sources.is_empty() => it.partitions(&it.request.partitions),
        Detail::Full | Detail::Brief if are_same(&it.request.partitions, &sources) => String::new(),
        _ => it.partitions(&sources),
    };
    records_of(it, partitions, it.response)
}

fn share_fetch(it: Sides<'_>) -> String {
    if is_named_by_answer(it) { String::new() } else { share(it) }
}

/// What a share consumer acknowledges: `billing: orders-0, accept`.
fn share(it: Sides<'_>) -> String {
    let types = listed(it.request.texts(ACKNOWLEDGE_TYPES));
    let closes = it.request.int("ShareSessionEpoch") == Some(FINAL_EPOCH);
    let parts = [it.asked(), types, when(closes, "closes its session")];
    match it.detail {
        Detail::Gist => joined(", ", parts.into_iter().rev()),
        Detail::Full | Detail::Brief => it.about_group(joined(", ", parts)),
    }
}

/// The partitions, and the time if it is the same for all.
fn list_offsets(it: Sides<'_>) -> String {
    let mut times = it.request.partitions.iter().map(|partition| partition.number);
    let time = times.next().filter(|first| times.all(|other| other == *first)).flatten();
    let time = time.zip(it.request.number_node).map(|(time, node)| {
        let meaning = explain::meaning(&node, &Value::Int64(time), ClusterLookup::default());
        meaning.map_or_else(|| time.to_string(), String::from)
    });
    joined(" ", [it.asked(), time.unwrap_or_default()])
}
