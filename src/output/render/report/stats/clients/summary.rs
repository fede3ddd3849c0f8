//! Sums up a client in one line: its records, then the few facts that are least ordinary.

use std::cmp::Reverse;

use crate::analysis::model::escape_unquoted;
use crate::analysis::stats::clients::{
    Activity, ConnectionEnd, EndCount, Pause, RequestCounts, Stage, Transfer,
};
use crate::output::render::report::stats::timeline::wording::clock;
use crate::protocol::event::{MILLISECOND, SECOND, counted};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

/// How many facts follow the records. JSON has them all.
const MAX_FACTS: usize = 3;
/// From this count on, something is a pattern rather than part of starting or stopping.
const MIN_REPEATS: u64 = 3;
/// A client closes a connection to each broker when it stops, so only more closes are mentioned.
const MIN_CLOSES_PER_BROKER: u64 = 3;
const MIN_PAUSE: i64 = 5 * SECOND;
/// Of records that arrive at random, one gap in a thousand is this many times the median.
const PAUSE_FACTOR: i64 = 10;
/// A smaller age may be batching, or the difference between two clocks.
const MIN_AGE_MS: u64 = 5_000;
/// A shorter wait for a response, or time without a connection, is not worth a mention.
const MIN_WAIT: i64 = SECOND;

/// The requests that set up a connection or report metrics, which say nothing about a client's work.
const OVERHEAD: [ApiKey; 5] = [
    ApiKey::API_VERSIONS,
    ApiKey::SASL_HANDSHAKE,
    ApiKey::SASL_AUTHENTICATE,
    ApiKey::GET_TELEMETRY_SUBSCRIPTIONS,
    ApiKey::PUSH_TELEMETRY,
];

pub(super) struct Summary {
    /// Escaped.
    pub(super) text: String,
    /// That of the least ordinary fact.
    pub(super) rank: Rank,
}

/// How far a fact is from steady writing or reading. It orders facts and clients, and is not shown.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    Replication,
    Steady,
    /// Common when a client starts, stops or has nothing to do.
    Common,
    Unusual,
    /// Requests or connections failed repeatedly, or offsets went back.
    Setback,
}

type Fact = (Rank, String);

impl Summary {
    pub(super) fn of(activity: &Activity) -> Summary {
        let mut clauses = Vec::new();
        clauses.extend(activity.produced.as_ref().map(|produced| writes(activity, produced)));
        clauses.extend(activity.fetched.as_ref().map(|fetched| reads(activity, fetched)));
        if clauses.is_empty() && !activity.requests.is_empty() {
            clauses.push(other_work(activity));
        }
        let mut facts = errors(activity);
        facts.extend(backward_moves(activity));
        facts.extend(pauses(activity));
        facts.extend(activity.ends.iter().filter_map(|(&end, ends)| ending(activity, end, ends)));
        facts.extend(presence(activity));
        if let Some(wait @ MIN_WAIT..) = activity.slowest_produce {
            facts.push((Rank::Unusual, format!("Produce took up to {}", rounded(wait))));
        }
        facts.sort_by_key(|&(rank, _)| Reverse(rank));
        clauses.extend(facts.into_iter().take(MAX_FACTS));
        let (ranks, texts): (Vec<Rank>, Vec<String>) = clauses.into_iter().unzip();
        let caveat = if activity.is_incomplete { " (partly captured)" } else { "" };
        Summary {
            text: texts.join("; ") + caveat,
            rank: ranks.into_iter().max().unwrap_or(Rank::Steady),
        }
    }
}

fn writes(activity: &Activity, produced: &Transfer) -> Fact {
    let records = records(activity, produced);
    let n_acknowledged = activity.n_acknowledged;
    let text = if n_acknowledged == produced.n_records && n_acknowledged > 0 {
        format!("wrote {records}{}", topics(" to ", &share(activity, produced), produced))
    } else {
        let outcome = match n_acknowledged {
            0 if !activity.expects_acks => " with acks=0".to_owned(),
            _ if activity.is_incomplete => String::new(),
            n => format!(", {n} acknowledged"),
        };
        format!("sent {records}{}{outcome}", topics(" to ", "", produced))
    };
    with_age(Rank::Steady, text, produced)
}

fn reads(activity: &Activity, fetched: &Transfer) -> Fact {
    let records = records(activity, fetched);
    if activity.is_follower {
        return (Rank::Replication, format!("replicated {records}"));
    }
    let share = share(activity, fetched);
    // The history has no partition for a response that never reached the client.
    let uses_fetch = activity.requests.contains_key(&ApiKey::FETCH);
    let is_undelivered = uses_fetch && fetched.n_records > 0 && fetched.n_partitions == 0;
    let verb = if is_undelivered { "was sent" } else { "read" };
    let mut text = format!("{verb} {records}{}", topics(" from ", &share, fetched));
    let mut rank = if fetched.n_records == 0 { Rank::Common } else { Rank::Steady };
    if !activity.groups.is_empty() {
        text += &format!(" in {}", groups(activity));
    } else if uses_fetch {
        // The coordinator may be a broker that was not captured.
        text += ", no group seen";
        if Some(fetched.n_partitions) < fetched.n_topic_partitions {
            rank = Rank::Unusual;
        }
    }
    with_age(rank, text, fetched)
}

/// Describes a client that sent neither Produce nor Fetch.
fn other_work(activity: &Activity) -> Fact {
    let requests = commonest(&activity.requests, 4);
    let has_sent = |api| activity.requests.contains_key(&api);
    let outcome = if activity.is_incomplete {
        None
    } else if !activity.groups.is_empty() {
        Some(format!("fetched nothing in {}", groups(activity)))
    } else if has_sent(ApiKey::JOIN_GROUP) {
        Some("fetched nothing".to_owned())
    } else {
        has_sent(ApiKey::INIT_PRODUCER_ID).then(|| "wrote nothing".to_owned())
    };
    match outcome {
        Some(outcome) => (Rank::Unusual, format!("{outcome}; sent {requests}")),
        None => (Rank::Steady, format!("sent {requests}")),
    }
}

fn records(activity: &Activity, transfer: &Transfer) -> String {
    let markers = if transfer.has_markers { " or transaction markers" } else { "" };
    match (transfer.n_records, activity.is_incomplete || transfer.is_lower_bound) {
        (0, true) => "an unknown number of records".to_owned(),
        (0, false) => "no records".to_owned(),
        (n, true) => format!("at least {}{markers}", counted(n, "record")),
        (n, false) => format!("{}{markers}", counted(n, "record")),
    }
}

/// `1 of 3 partitions of `; empty if the records were in all partitions, or may have been.
fn share(activity: &Activity, transfer: &Transfer) -> String {
    match (transfer.n_partitions, transfer.n_topic_partitions) {
        _ if activity.is_incomplete || transfer.is_lower_bound => String::new(),
        (1, Some(1)) => "the only partition of ".to_owned(),
        (n @ 1.., Some(total)) if n < total => format!("{n} of {total} partitions of "),
        _ => String::new(),
    }
}

fn topics(preposition: &str, share: &str, transfer: &Transfer) -> String {
    match names(transfer.topics.iter(), "topic") {
        names if names.is_empty() => names,
        names => format!("{preposition}{share}{names}"),
    }
}

fn groups(activity: &Activity) -> String {
    match activity.groups.len() {
        1 => format!("group {}", names(activity.groups.iter(), "group")),
        n => counted(n, "group"),
    }
}

fn with_age(rank: Rank, text: String, transfer: &Transfer) -> Fact {
    let Some(ms) = transfer.last_age_ms.filter(|ms| ms.unsigned_abs() >= MIN_AGE_MS) else {
        return (rank, text);
    };
    let age = rounded_ms(ms.unsigned_abs());
    let dated = if ms > 0 { format!("{age} old") } else { format!("dated {age} ahead") };
    (Rank::Unusual, format!("{text}, the last {dated}"))
}

/// The two commonest errors.
fn errors(activity: &Activity) -> Vec<Fact> {
    let mut all: Vec<_> = activity.errors.iter().collect();
    all.sort_by_key(|(_, errors)| (Reverse(errors.count), errors.first));
    let facts = all.into_iter().take(2).map(|(&(api, code), errors)| {
        let mut text = format!("{api} got {} {}", ErrorCode(code), times(errors.count));
        if errors.count < MIN_REPEATS {
            return (Rank::Unusual, text);
        }
        // Produce and Fetch go to several brokers at once, so the next one need not be a retry.
        let is_serial = !matches!(api, ApiKey::PRODUCE | ApiKey::FETCH) && !activity.is_incomplete;
        text += &match errors.delay().filter(|&delay| is_serial && delay >= MILLISECOND) {
            Some(delay) => format!(", the next sent about {} later", rounded(delay)),
            None => format!(" from {}", clock(errors.first, SECOND)),
        };
        (Rank::Setback, text)
    });
    facts.collect()
}

fn backward_moves(activity: &Activity) -> impl Iterator<Item = Fact> {
    [("committed", activity.n_backward_commits), ("fetch", activity.n_rewinds)]
        .into_iter()
        .filter(|&(_, n)| n > 0)
        .map(|(kind, n)| (Rank::Setback, format!("a {kind} offset went back {}", times(n))))
}

fn pauses(activity: &Activity) -> impl Iterator<Item = Fact> {
    let transfers = [("sent", &activity.produced), ("read", &activity.fetched)];
    transfers.into_iter().filter_map(|(verb, transfer)| {
        let pause = transfer.as_ref()?.pause.as_ref()?;
        if !is_notable(activity, pause) {
            return None;
        }
        let start = clock(pause.period.start, SECOND);
        let length = rounded(pause.period.length());
        let mut text = match pause.is_final {
            true => format!("{verb} none after {start}"),
            false => format!("{verb} none in the {length} after {start}"),
        };
        if !pause.requests.is_empty() {
            text += &format!(" (meanwhile {})", commonest(&pause.requests, 2));
        }
        Some((Rank::Unusual, text))
    })
}

/// Whether a pause breaks the client's rhythm, or the client kept asking for Metadata during it.
/// The time after a client has disconnected for good is no pause.
fn is_notable(activity: &Activity, pause: &Pause) -> bool {
    let left = activity.connected.last().map_or(i64::MAX, |period| period.end);
    let length = pause.period.end.min(left).saturating_sub(pause.period.start);
    let is_irregular = pause.usual.is_none_or(|usual| length / PAUSE_FACTOR >= usual);
    let is_asking = pause.requests.get(&ApiKey::METADATA) >= Some(&MIN_REPEATS);
    length >= MIN_PAUSE && (is_irregular || is_asking) && !activity.is_follower
}

fn ending(activity: &Activity, end: ConnectionEnd, ends: &EndCount) -> Option<Fact> {
    use {ConnectionEnd::*, Stage::*};
    let connections = counted(ends.count, "connection");
    let servers = names(ends.servers.iter(), "broker");
    let rank = if ends.count >= MIN_REPEATS { Rank::Setback } else { Rank::Unusual };
    let is_frequent = ends.count >= MIN_CLOSES_PER_BROKER * ends.servers.len() as u64
        && ends.count > activity.connected.len() as u64;
    let is_long = ends.waits.last() >= Some(&MIN_WAIT);
    // Another program on the client's host may have made a connection that has no client id.
    let host = if activity.requests.is_empty() { "" } else { "its host " };
    let spoke = |protocol| format!("{host}had {connections} with {protocol} to {servers}");
    Some(match end {
        Refused => (rank, format!("{host}was refused by {servers} {}", times(ends.count))),
        Unanswered => {
            (rank, format!("{host}timed out connecting to {servers} {}", times(ends.count)))
        }
        ClosedByBroker(Speaking(name)) => (rank, format!("{}, closed by the broker", spoke(name))),
        ClosedByClient(Speaking(name)) => {
            (Rank::Common, format!("{}, closed by the client", spoke(name)))
        }
        Open(Speaking(name)) => (Rank::Steady, spoke(name)),
        ClosedByBroker(Awaiting(api)) => {
            (rank, format!("{servers} closed {connections} {}", into_request(api, ends)))
        }
        ClosedByBroker(After(api)) => {
            (Rank::Unusual, format!("{servers} closed {connections} after {api}"))
        }
        ClosedByClient(Awaiting(api)) if is_frequent || is_long || !is_dispensable(api) => {
            (rank, format!("closed {connections} {}", into_request(api, ends)))
        }
        ClosedByClient(After(api)) if is_frequent => {
            (Rank::Common, format!("closed {connections} after {api}"))
        }
        Open(Awaiting(api)) => {
            (Rank::Setback, format!("{api} to {servers} still unanswered after {}", waits(ends)))
        }
        ClosedByClient(_) | Open(After(_)) => return None,
    })
}

/// Whether healthy clients abandon such a request when they stop or leave their bootstrap broker.
fn is_dispensable(api: ApiKey) -> bool {
    matches!(api, ApiKey::FETCH | ApiKey::SHARE_FETCH | ApiKey::METADATA | ApiKey::FIND_COORDINATOR)
        || OVERHEAD.contains(&api)
}

/// `5 s into Fetch, which may wait 8 s`.
fn into_request(api: ApiKey, ends: &EndCount) -> String {
    let text = format!("{} into {api}", waits(ends));
    match ends.allowed_waits.first().filter(|_| ends.allowed_waits.len() == 1) {
        Some(&allowed) => format!("{text}, which may wait {}", rounded(allowed)),
        None => text,
    }
}

fn waits(ends: &EndCount) -> String {
    let mut range: Vec<_> =
        ends.waits.first().into_iter().chain(ends.waits.last()).copied().map(rounded).collect();
    range.dedup();
    range.join(" to ")
}

/// How often the client came and went, and when it left unless that was a clean exit.
fn presence(activity: &Activity) -> Option<Fact> {
    let visits = activity.connected.iter().filter(|period| period.start > i64::MIN);
    let n_visits = visits.clone().count() as u64;
    let left = activity.connected.last()?.end;
    let mut parts = Vec::new();
    if n_visits >= MIN_REPEATS {
        let text = format!("connected {}", times(n_visits));
        parts.push(match visits.map(|period| period.length()).max() {
            Some(longest) if left < i64::MAX => {
                format!("{text} for up to {}", rounded(longest.max(MILLISECOND)))
            }
            _ => text,
        });
    } else if let [.., before, last] = activity.connected.as_slice()
        && last.start.saturating_sub(before.end) >= MIN_WAIT
    {
        parts.push(format!("reconnected at {}", clock(last.start, SECOND)));
    }
    let mut endings = activity.ends.iter().filter_map(|(&end, ends)| ending(activity, end, ends));
    let is_clean = n_visits < MIN_REPEATS && endings.all(|(rank, _)| rank <= Rank::Common);
    if left < i64::MAX && !is_clean {
        let api = activity.last_request?;
        parts.push(format!("disconnected at {} after {api}", clock(left, SECOND)));
    }
    let rank = if n_visits >= MIN_REPEATS { Rank::Unusual } else { Rank::Common };
    (!parts.is_empty()).then(|| (rank, parts.join(", ")))
}

/// The counts of up to `limit` APIs, such as `12 Metadata, 3 Heartbeat`.
fn commonest(requests: &RequestCounts, limit: usize) -> String {
    let mut counts: Vec<_> = requests.iter().map(|(&api, &count)| (api, count)).collect();
    if counts.iter().any(|(api, _)| !OVERHEAD.contains(api)) {
        counts.retain(|(api, _)| !OVERHEAD.contains(api));
    }
    counts.sort_by_key(|&(_, count)| Reverse(count));
    counts.truncate(limit);
    let parts: Vec<_> = counts.iter().map(|(api, count)| format!("{count} {api}")).collect();
    parts.join(", ")
}

/// One or two escaped names, or else their number.
fn names(names: impl ExactSizeIterator<Item = impl ToString>, noun: &str) -> String {
    if names.len() > 2 {
        return counted(names.len(), noun);
    }
    names.map(|name| escape_unquoted(&name.to_string())).collect::<Vec<_>>().join(" and ")
}

fn times(n: u64) -> String {
    match n {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        n => format!("{n} times"),
    }
}

fn rounded(nanos: i64) -> String {
    rounded_ms((nanos / MILLISECOND).unsigned_abs())
}

/// A duration in one unit. It is in milliseconds because a timestamp in the wrong unit is off by
/// more years than nanoseconds can hold.
fn rounded_ms(ms: u64) -> String {
    const UNITS: [(f64, &str); 4] =
        [(31_557_600.0, "years"), (86_400.0, "days"), (3_600.0, "h"), (60.0, "min")];
    let seconds = ms as f64 / 1e3;
    match UNITS.into_iter().find(|(length, _)| seconds >= 2.0 * length) {
        Some((length, unit)) => format!("{:.0} {unit}", seconds / length),
        None if ms >= 10_000 => format!("{seconds:.0} s"),
        None if ms >= 1_000 => format!("{} s", (seconds * 10.0).round() / 10.0),
        None if ms > 0 => format!("{ms} ms"),
        None => "<1 ms".to_owned(),
    }
}
