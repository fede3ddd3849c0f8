//! Words how a client's connections failed or ended, and how often it came and went.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    lists::names,
    summary::{Fact, Length, MIN_REPEATS, MIN_WAIT, Rank},
};
use crate::analysis::check::list;
use crate::analysis::history::endings::ConnectionFailure;
use crate::analysis::stats::clients::{Activity, ConnectionEnd, EndCount, Stage};
use crate::output::render::report::stats::timeline::wording::clock;
use crate::protocol::event::{MILLISECOND, SECOND, counted, duration, times};
use crate::protocol::schema::{ApiKey, ApiProperty};

/// A client closes a connection to each broker when it stops, so only more closes are mentioned.
const MIN_CLOSES_PER_BROKER: u64 = 3;

/// The failures to connect. Those during a controlled shutdown are routine.
pub(super) fn failed_attempts(activity: &Activity) -> impl Iterator<Item = Fact> {
    let failed = activity.ends.iter().filter(|(end, _)| end.is_unopened());
    failed.filter_map(|(&end, ends)| {
        let (rank, text) = ending(activity, end, ends)?;
        Some((if ends.n_in_shutdown < ends.count { rank } else { Rank::Common }, text))
    })
}

/// How connections ended, apart from the [`failed_attempts`].
pub(super) fn endings(activity: &Activity, length: Length) -> impl Iterator<Item = Fact> {
    let all = activity.ends.iter().filter(|(end, _)| !end.is_unopened());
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
    let servers =
        if end.is_unopened() { list(&ends.servers) } else { names(ends.servers.iter(), "broker") };
    let rank = rank_of_failures(ends);
    let is_frequent = ends.count >= MIN_CLOSES_PER_BROKER * ends.servers.len() as u64
        && ends.count > activity.connected.len() as u64;
    let is_long = ends.waits.last() >= Some(&MIN_WAIT);
    let host = host_prefix(activity);
    Some(match end {
        Unopened(ConnectionFailure::Refused) => {
            (rank, format!("{host}was refused by {servers} {}", times(ends.count)))
        }
        Unopened(ConnectionFailure::TimedOut) => {
            (rank, format!("{host}timed out connecting to {servers} {}", times(ends.count)))
        }
        Unopened(_) => {
            let syns = counted(ends.count, "SYN");
            (rank, format!("{host}sent {syns} to {servers} without a captured answer"))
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
    api.is(ApiProperty::LongPoll) || api.is_preliminary()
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
pub(super) fn presence(activity: &Activity, length: Length) -> Option<Fact> {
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
