//! Sums up a client in one line: what it achieved, then the facts that are least ordinary.

use std::cmp::Reverse;

use super::{
    connections::{endings, failed_attempts, presence},
    lists::{commonest, names},
};
use crate::analysis::history::is_retried;
use crate::analysis::stats::clients::{Activity, Pause, Start, Transfer, retry_api};
use crate::output::render::report::stats::timeline::wording::clock;
use crate::protocol::event::{MILLISECOND, SECOND, counted, duration, times};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

/// The characters of a brief summary, unless it needs more for its first fact.
const BRIEF_LEN: usize = 120;
/// From this count on, something is a pattern rather than part of starting or stopping.
pub(super) const MIN_REPEATS: u64 = 3;
const MIN_PAUSE: i64 = 5 * SECOND;
/// Of records that arrive at random, one gap in a thousand is this many times the median.
const PAUSE_FACTOR: i64 = 10;
/// A smaller age may be batching, or the difference between two clocks.
const MIN_AGE_MS: u64 = 5_000;
/// A consumer that loses a partition drops the few records that it had prefetched.
const MAX_PREFETCHED: u64 = 10;
/// A shorter wait for a response, or time without a connection, is not worth a mention.
pub(super) const MIN_WAIT: i64 = SECOND;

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

pub(super) type Fact = (Rank, String);

impl Summary {
    pub(super) fn of(activity: &Activity, length: Length) -> Summary {
        let errors = errors(activity, length);
        let mut facts = errors.clone();
        // A client that cannot connect also gets errors, which matter less.
        let worst = facts.iter().map(|&(rank, _)| rank).max().unwrap_or(Rank::Common);
        // If it has written or read, the attempts may be another program's, so its setbacks lead.
        let has_worked = activity.produced.is_some() || activity.fetched.is_some();
        let ranked = |rank: Rank| match rank {
            Rank::Common => rank,
            _ if has_worked => Rank::Unusual,
            _ => rank.max(worst),
        };
        let attempts = failed_attempts(activity).map(|(rank, text)| (ranked(rank), text));
        let attempts = Vec::from_iter(attempts);
        facts.splice(..0, attempts.clone());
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
            let missing = attempts.iter().filter(|attempt| !clauses.contains(attempt));
            clauses.extend(Vec::from_iter(missing.cloned()));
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
    let others = match activity.n_without_acks {
        0 => String::new(),
        n => format!(" and sent {n} with acks=0"),
    };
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
            (Rank::Steady, format!("wrote {}{others}{destination}", records(activity, produced, n)))
        }
        n => {
            let settled = records(activity, produced, n + n_failed);
            (Rank::Setback, format!("wrote {n} of {settled}{others}{destination}"))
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
    let aborted = match fetched.n_aborted {
        0 => String::new(),
        n => format!(" ({n} aborted)"),
    };
    let mut text =
        format!("{verb} {records}{aborted}{}", topics(" from ", &share, fetched, length));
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
    if fetched.n_sent == 0 {
        text += match activity.start {
            Start::ResetToLogEnd => "; started at the log end (auto.offset.reset)",
            Start::LogEnd => "; started at the log end",
            Start::EmptyLog | Start::Elsewhere => "",
        };
    }
    if fetched.n_skipped > 0 && length == Length::Full {
        text +=
            &format!("; skipped {} that it did not acquire", counted(fetched.n_skipped, "record"));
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
    } else if activity.requests.keys().all(|&api| api.is_preliminary()) {
        (Rank::Common, "wrote nothing and read nothing".to_owned())
    } else {
        return (Rank::Steady, format!("sent {requests}"));
    };
    (rank, if length == Length::Full { format!("{outcome}; sent {requests}") } else { outcome })
}

fn records(activity: &Activity, transfer: &Transfer, n: u64) -> String {
    let counts_markers = transfer.has_markers && transfer.n_partitions.is_none();
    let markers = if counts_markers { " or transaction markers" } else { "" };
    match (n, activity.is_incomplete || transfer.precision.is_partial()) {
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
        _ if activity.is_incomplete || transfer.precision.is_partial() => String::new(),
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
        (!has_cost_records(api), is_retried(code), Reverse(errors.count()), errors.first)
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
                && is_retried(code)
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
        let mut text = if pause.is_final {
            format!("{verb} none after {start}")
        } else {
            format!("{verb} none in the {length} after {start}")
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
