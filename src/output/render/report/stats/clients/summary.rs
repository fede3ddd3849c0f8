//! Sums up a client in one line: what it achieved, then the facts that are least ordinary.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use super::lists::{commonest, names};
use crate::analysis::stats::clients::{
    Activity, ConnectionEnd, EndCount, Pause, Stage, Transfer, is_preliminary, is_transient,
    retry_api,
};
use crate::output::render::report::stats::timeline::wording::clock;
use crate::protocol::event::{MILLISECOND, SECOND, counted, duration, times};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

/// The characters of a brief summary, unless it needs more for its first fact.
const BRIEF_LEN: usize = 120;
/// From this count on, something is a pattern rather than part of starting or stopping.
const MIN_REPEATS: u64 = 3;
/// A client closes a connection to each broker when it stops, so only more closes are mentioned.
const MIN_CLOSES_PER_BROKER: u64 = 3;
const MIN_PAUSE: i64 = 5 * SECOND;
/// Of records that arrive at random, one gap in a thousand is this many times the median.
const PAUSE_FACTOR: i64 = 10;
/// A smaller age may be batching, or the difference between two clocks.
const MIN_AGE_MS: u64 = 5_000;
/// A consumer that loses a partition drops the few records that it had prefetched.
const MAX_PREFETCHED: u64 = 10;
/// A shorter wait for a response, or time without a connection, is not worth a mention.
const MIN_WAIT: i64 = SECOND;

/// How much a summary says.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Length {
    /// What fits a line, without the effects of routine changes in the cluster.
    Brief,
    Full,
}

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
    pub(super) fn of(activity: &Activity, length: Length) -> Summary {
        let errors = errors(activity, length);
        let mut facts = errors.clone();
        // A client that cannot connect also gets errors, which matter less.
        let worst = facts.iter().map(|&(rank, _)| rank).max().unwrap_or(Rank::Common);
        // If it has written or read, the attempts may be another program's, so its setbacks lead.
        let has_worked = activity.produced.is_some() || activity.fetched.is_some();
        let ranked = |rank: Rank| if has_worked { Rank::Unusual } else { rank.max(worst) };
        facts.splice(..0, failed_attempts(activity).map(|(rank, text)| (ranked(rank), text)));
        facts.extend(backward_moves(activity, length));
        facts.extend(repeats(activity, length));
        facts.extend(pauses(activity));
        facts.extend(endings(activity, length));
        facts.extend(presence(activity, length));
        if let Some(wait @ MIN_WAIT..) = activity.slowest_produce {
            facts.push((Rank::Unusual, format!("Produce took up to {}", duration(wait))));
        }
        facts.sort_by_key(|&(rank, _)| Reverse(rank));
        let is_too_long = |clauses: &[Fact]| {
            length == Length::Brief && joined(clauses).chars().count() > BRIEF_LEN
        };
        let mut clauses = [achievements(activity, Length::Full), facts.clone()].concat();
        if is_too_long(&clauses) {
            clauses = achievements(activity, Length::Brief);
            for (fact_idx, fact) in facts.into_iter().enumerate() {
                let is_needed = fact_idx == 0 && fact.0 > Rank::Common;
                clauses.push(fact);
                if !is_needed && is_too_long(&clauses) {
                    clauses.pop();
                    break;
                }
            }
            let omitted = errors.iter().filter(|it| it.0 > Rank::Common && !clauses.contains(it));
            if let n_omitted @ 1.. = omitted.count() {
                clauses.push((Rank::Steady, counted(n_omitted, "more error")));
            }
        }
        let caveat = if activity.is_incomplete { " (partly captured)" } else { "" };
        Summary {
            text: joined(&clauses) + caveat,
            rank: clauses.iter().map(|&(rank, _)| rank).max().unwrap_or(Rank::Steady),
        }
    }
}

fn joined(clauses: &[Fact]) -> String {
    clauses.iter().map(|(_, text)| text.as_str()).collect::<Vec<_>>().join("; ")
}

/// What the client wrote and read, or else what it did instead.
fn achievements(activity: &Activity, length: Length) -> Vec<Fact> {
    let mut clauses = Vec::new();
    clauses.extend(activity.produced.as_ref().map(|produced| writes(activity, produced, length)));
    clauses.extend(activity.fetched.as_ref().map(|fetched| reads(activity, fetched, length)));
    if clauses.is_empty() && !activity.requests.is_empty() {
        clauses.push(other_work(activity, length));
    }
    clauses
}

fn writes(activity: &Activity, produced: &Transfer, length: Length) -> Fact {
    let fates = &activity.fates;
    let destination = topics(" to ", "", produced, length);
    let sent = records(activity, produced, produced.n_records);
    let n_failed = fates.n_refused + fates.n_lost;
    let (rank, mut text) = match fates.n_written {
        0 if !activity.expects_acks => {
            (Rank::Steady, format!("sent {sent}{destination} with acks=0"))
        }
        0 if activity.is_incomplete || produced.n_records == 0 => {
            (Rank::Steady, format!("sent {sent}{destination}"))
        }
        0 if n_failed == 0 => {
            (Rank::Unusual, format!("had no acknowledgement for {sent}{destination}"))
        }
        0 => {
            let refused = counted(fates.n_refused, "record");
            (Rank::Setback, format!("wrote nothing{destination}, {refused} refused"))
        }
        n if n_failed == 0 => {
            let destination = topics(" to ", &share(activity, produced, length), produced, length);
            (Rank::Steady, format!("wrote {}{destination}", records(activity, produced, n)))
        }
        n => {
            let settled = records(activity, produced, n + n_failed);
            (Rank::Setback, format!("wrote {n} of {settled}{destination}"))
        }
    };
    if fates.n_lost > 0 {
        text += &format!(", {} more acknowledged but lost", fates.n_lost);
    }
    with_age(rank, text, produced)
}

fn reads(activity: &Activity, fetched: &Transfer, length: Length) -> Fact {
    let records = records(activity, fetched, fetched.n_records);
    if activity.is_follower {
        return (Rank::Replication, format!("replicated {records}"));
    }
    let share = share(activity, fetched, length);
    // The history has no partition for a response that never reached the client.
    let verb = if fetched.n_partitions.is_none() { "was sent" } else { "read" };
    let mut text = format!("{verb} {records}{}", topics(" from ", &share, fetched, length));
    let mut rank = if fetched.n_records == 0 { Rank::Common } else { Rank::Steady };
    if !activity.groups.is_empty() {
        if length == Length::Full {
            text += &format!(" in {}", groups(activity));
        }
    } else if activity.requests.contains_key(&ApiKey::FETCH) {
        // The coordinator may be a broker that was not captured.
        text += ", no group seen";
        if fetched.n_partitions < fetched.n_topic_partitions {
            rank = Rank::Unusual;
        }
    }
    with_age(rank, text, fetched)
}

/// Describes a client that sent neither Produce nor Fetch.
fn other_work(activity: &Activity, length: Length) -> Fact {
    let requests = commonest(&activity.requests, if length == Length::Full { 4 } else { 2 });
    let has_sent = |api| activity.requests.contains_key(&api);
    let (rank, outcome) = if activity.is_incomplete {
        return (Rank::Steady, format!("sent {requests}"));
    } else if activity.has_failed_to_join && activity.is_starting {
        (Rank::Common, "had not yet joined its group".to_owned())
    } else if activity.has_failed_to_join {
        (Rank::Unusual, "never joined its group".to_owned())
    } else if !activity.groups.is_empty() {
        (Rank::Unusual, format!("read nothing in {}", groups(activity)))
    } else if has_sent(ApiKey::JOIN_GROUP) {
        (Rank::Unusual, "read nothing".to_owned())
    } else if has_sent(ApiKey::INIT_PRODUCER_ID) {
        (Rank::Unusual, "wrote nothing".to_owned())
    } else if activity.requests.keys().all(|&api| is_preliminary(api)) {
        (Rank::Common, "wrote nothing and read nothing".to_owned())
    } else {
        return (Rank::Steady, format!("sent {requests}"));
    };
    (rank, if length == Length::Full { format!("{outcome}; sent {requests}") } else { outcome })
}

fn records(activity: &Activity, transfer: &Transfer, n: u64) -> String {
    let counts_markers = transfer.has_markers && transfer.n_partitions.is_none();
    let markers = if counts_markers { " or transaction markers" } else { "" };
    match (n, activity.is_incomplete || transfer.is_lower_bound) {
        (0, true) => "an unknown number of records".to_owned(),
        (0, false) => "nothing".to_owned(),
        (n, true) => format!("at least {}{markers}", counted(n, "record")),
        (n, false) => format!("{}{markers}", counted(n, "record")),
    }
}

/// `1 of 3 partitions of `; empty if the records were in all partitions, or may have been.
fn share(activity: &Activity, transfer: &Transfer, length: Length) -> String {
    let is_crowded =
        transfer.topics.len() > 1 || activity.produced.is_some() && activity.fetched.is_some();
    match (transfer.n_partitions, transfer.n_topic_partitions) {
        _ if activity.is_incomplete || transfer.is_lower_bound => String::new(),
        _ if is_crowded && length == Length::Brief => String::new(),
        (Some(1), Some(1)) => "the only partition of ".to_owned(),
        (Some(n @ 1..), Some(total)) if n < total => format!("{n} of {total} partitions of "),
        _ => String::new(),
    }
}

fn topics(preposition: &str, share: &str, transfer: &Transfer, length: Length) -> String {
    match names(transfer.topics.iter(), "topic") {
        _ if length == Length::Brief && transfer.topics.len() > 1 => {
            format!("{preposition}{}", counted(transfer.topics.len(), "topic"))
        }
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
    let age = duration(i128::from(ms).abs() * i128::from(MILLISECOND));
    let dated = if ms > 0 { format!("{age} old") } else { format!("dated {age} ahead") };
    (rank.max(Rank::Unusual), format!("{text}, the last {dated}"))
}

/// The errors: those that cost records, those that no retry can heal, and then the commonest.
fn errors(activity: &Activity, length: Length) -> Vec<Fact> {
    let mut all: Vec<_> = activity.errors.iter().collect();
    all.retain(|(_, errors)| length == Length::Full || !errors.is_routine);
    let has_cost_records = |api| api == ApiKey::PRODUCE && activity.fates.n_refused > 0;
    all.sort_by_key(|&(&(api, code), errors)| {
        (!has_cost_records(api), is_transient(code), Reverse(errors.count()), errors.first)
    });
    let facts = all.into_iter().map(|(&(api, code), errors)| {
        let mut text = format!("{api} got {} {}", ErrorCode(code), times(errors.count()));
        let rank = match errors.count() {
            _ if errors.is_routine => Rank::Common,
            ..MIN_REPEATS if !has_cost_records(api) => Rank::Unusual,
            _ => Rank::Setback,
        };
        let retry = retry_api(api, code);
        let delay = errors.delay().filter(|&delay| {
            delay >= MILLISECOND
                && is_transient(code)
                && is_retried_at_once(retry)
                && !activity.is_incomplete
        });
        match delay {
            _ if errors.count() < MIN_REPEATS => {}
            Some(delay) if retry != api => text += &format!(", {retry} {} later", duration(delay)),
            Some(delay) => text += &format!(", retried after {}", duration(delay)),
            None if length == Length::Brief => {}
            None => text += &format!(" from {}", clock(errors.first, SECOND)),
        }
        (rank, text)
    });
    facts.collect()
}

/// Whether the next request of an API after an error is its retry. The others are sent at intervals,
/// or to several brokers at once.
fn is_retried_at_once(api: ApiKey) -> bool {
    !matches!(
        api,
        ApiKey::PRODUCE
            | ApiKey::FETCH
            | ApiKey::SHARE_FETCH
            | ApiKey::HEARTBEAT
            | ApiKey::OFFSET_COMMIT
    )
}

/// The records that were sent more than once. That matters if they outnumber the others.
fn repeats(activity: &Activity, length: Length) -> impl Iterator<Item = Fact> {
    let transfers = [("sent", &activity.produced), ("received", &activity.fetched)];
    transfers.into_iter().filter_map(move |(verb, transfer)| {
        let transfer = transfer.as_ref().filter(|transfer| transfer.n_repeats > 0)?;
        let is_notable = transfer.n_repeats >= transfer.n_records.max(MIN_REPEATS);
        let rank = if is_notable { Rank::Unusual } else { Rank::Common };
        let text = format!("{verb} {}", counted(transfer.n_repeats, "repeat"));
        (is_notable || length == Length::Full).then_some((rank, text))
    })
}

fn backward_moves(activity: &Activity, length: Length) -> impl Iterator<Item = Fact> {
    let is_minor = activity.n_rewinds < MIN_REPEATS && activity.n_rewound <= MAX_PREFETCHED;
    let n_rewinds = if is_minor && length == Length::Brief { 0 } else { activity.n_rewinds };
    [("committed", activity.n_backward_commits), ("fetch", n_rewinds)]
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
        let length = duration(pause.period.length());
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

fn is_failed_attempt(end: ConnectionEnd, ends: &EndCount) -> bool {
    matches!(end, ConnectionEnd::Refused | ConnectionEnd::Unanswered)
        && ends.n_in_shutdown < ends.count
}

/// The failures to connect that no controlled shutdown explains.
fn failed_attempts(activity: &Activity) -> impl Iterator<Item = Fact> {
    let failed = activity.ends.iter().filter(|&(&end, ends)| is_failed_attempt(end, ends));
    failed.filter_map(|(&end, ends)| ending(activity, end, ends))
}

/// How connections ended, apart from the [`failed_attempts`].
fn endings(activity: &Activity, length: Length) -> impl Iterator<Item = Fact> {
    let all = activity.ends.iter().filter(|&(&end, ends)| !is_failed_attempt(end, ends));
    let shown = all.filter(move |(_, ends)| is_shown(ends, length));
    shown.filter_map(|(&end, ends)| ending(activity, end, ends)).chain(protocols(activity, length))
}

fn is_shown(ends: &EndCount, length: Length) -> bool {
    length == Length::Full || ends.n_in_shutdown < ends.count
}

fn rank_of_failures(ends: &EndCount) -> Rank {
    if ends.count >= MIN_REPEATS { Rank::Setback } else { Rank::Unusual }
}

/// Another program on the client's host may have made a connection that has no client id.
fn host_prefix(activity: &Activity) -> &'static str {
    if activity.requests.is_empty() { "" } else { "its host " }
}

/// The connections of each other protocol, such as undecrypted TLS, and who closed how many.
fn protocols(activity: &Activity, length: Length) -> impl Iterator<Item = Fact> {
    use {ConnectionEnd::*, Stage::*};
    let mut by_name: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (&end, ends) in &activity.ends {
        let (name, close) = match end {
            ClosedByBroker(Speaking(name)) => (name, Some((rank_of_failures(ends), "broker"))),
            ClosedByClient(Speaking(name)) => (name, Some((Rank::Common, "client"))),
            Open(Speaking(name)) => (name, None),
            _ => continue,
        };
        by_name.entry(name).or_default().push((ends, close.filter(|_| is_shown(ends, length))));
    }
    by_name.into_iter().map(|(name, parts)| {
        let total: u64 = parts.iter().map(|(ends, _)| ends.count).sum();
        let servers: BTreeSet<_> = parts.iter().flat_map(|(ends, _)| &ends.servers).collect();
        let mut text = format!(
            "{}had {} with {name} to {}",
            host_prefix(activity),
            counted(total, "connection"),
            names(servers.iter(), "broker"),
        );
        let mut worst = Rank::Steady;
        for (ends, close) in parts {
            let Some((rank, closer)) = close else { continue };
            let share = if ends.count < total { format!("{} ", ends.count) } else { String::new() };
            text += &format!(", {share}closed by the {closer}");
            worst = worst.max(rank);
        }
        (worst, text)
    })
}

fn ending(activity: &Activity, end: ConnectionEnd, ends: &EndCount) -> Option<Fact> {
    use {ConnectionEnd::*, Stage::*};
    let connections = counted(ends.count, "connection");
    let servers = names(ends.servers.iter(), "broker");
    let rank = rank_of_failures(ends);
    let is_frequent = ends.count >= MIN_CLOSES_PER_BROKER * ends.servers.len() as u64
        && ends.count > activity.connected.len() as u64;
    let is_long = ends.waits.last() >= Some(&MIN_WAIT);
    let host = host_prefix(activity);
    Some(match end {
        Refused => (rank, format!("{host}was refused by {servers} {}", times(ends.count))),
        Unanswered => {
            (rank, format!("{host}timed out connecting to {servers} {}", times(ends.count)))
        }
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
        ClosedByBroker(Speaking(_)) | ClosedByClient(_) | Open(_) => return None,
    })
}

/// Whether healthy clients abandon such a request when they stop or leave their bootstrap broker.
fn is_dispensable(api: ApiKey) -> bool {
    matches!(api, ApiKey::FETCH | ApiKey::SHARE_FETCH) || is_preliminary(api)
}

/// `5 s into Fetch, which may wait 8 s`.
fn into_request(api: ApiKey, ends: &EndCount) -> String {
    let text = format!("{} into {api}", waits(ends));
    match ends.allowed_waits.first().filter(|_| ends.allowed_waits.len() == 1) {
        Some(&allowed) => format!("{text}, which may wait {}", duration(allowed)),
        None => text,
    }
}

fn waits(ends: &EndCount) -> String {
    let mut range: Vec<_> =
        ends.waits.first().into_iter().chain(ends.waits.last()).copied().map(duration).collect();
    range.dedup();
    range.join(" to ")
}

/// How often the client came and went, and when it left unless that was a clean exit.
fn presence(activity: &Activity, length: Length) -> Option<Fact> {
    let visits = activity.connected.iter().filter(|period| period.start > i64::MIN);
    let n_visits = visits.clone().count() as u64;
    let left = activity.connected.last()?.end;
    let mut parts = Vec::new();
    if n_visits >= MIN_REPEATS {
        let text = format!("connected {}", times(n_visits));
        parts.push(match visits.map(|period| period.length()).max() {
            Some(longest) if left < i64::MAX => {
                format!("{text} for up to {}", duration(longest.max(MILLISECOND)))
            }
            _ => text,
        });
    } else if let [.., before, last] = activity.connected.as_slice()
        && last.start.saturating_sub(before.end) >= MIN_WAIT
    {
        parts.push(format!("reconnected at {}", clock(last.start, SECOND)));
    }
    let mut endings = endings(activity, length).chain(failed_attempts(activity));
    let is_clean = n_visits < MIN_REPEATS && endings.all(|(rank, _)| rank <= Rank::Common);
    if left < i64::MAX && !is_clean {
        let api = activity.last_request?;
        parts.push(format!("disconnected at {} after {api}", clock(left, SECOND)));
    }
    let rank = if n_visits >= MIN_REPEATS { Rank::Unusual } else { Rank::Common };
    (!parts.is_empty()).then(|| (rank, parts.join(", ")))
}
