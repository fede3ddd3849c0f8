//! Recognises a controlled shutdown: a broker sends its clients elsewhere, then closes every
//! connection.

use std::{collections::BTreeSet, ops::RangeInclusive};

use super::{Link, Reason};
use crate::protocol::event::SECOND;
use crate::protocol::explain::ErrorCode;

/// The errors with which a running broker gives up a partition or group.
pub(crate) const HANDOVER_ERRORS: &[&str] =
    &["NOT_LEADER_OR_FOLLOWER", "FENCED_LEADER_EPOCH", "NOT_COORDINATOR"];

/// The errors with which its successors ask for time.
const TAKEOVER_ERRORS: &[&str] = &[
    "LEADER_NOT_AVAILABLE",
    "COORDINATOR_LOAD_IN_PROGRESS",
    "COORDINATOR_NOT_AVAILABLE",
    "UNKNOWN_LEADER_EPOCH",
    "OFFSET_NOT_AVAILABLE",
];

/// How long a client may take to follow a leader (`request.timeout.ms`).
const MAX_HANDOVER: i64 = 30 * SECOND;

/// Partitions are handed over, and sockets closed, one after another within this time.
const SPREAD: i64 = SECOND;

/// Whether a controlled restart causes this error.
pub(super) fn is_expected(code: i16) -> bool {
    is_among(code, HANDOVER_ERRORS) || is_among(code, TAKEOVER_ERRORS)
}

fn is_among(code: i16, names: &[&str]) -> bool {
    ErrorCode(code).name().is_some_and(|name| names.contains(&name))
}

/// Marks the connections to one server, in time order, that its shutdowns closed or refused.
/// Returns the periods of its restarts.
pub(super) fn explain(links: &mut [Link<'_>]) -> Vec<RangeInclusive<i64>> {
    let stops = stops(links);
    if stops.is_empty() {
        return Vec::new();
    }
    // The times of its handover errors (`true`) and of the records that it served.
    let mut acts = Vec::new();
    for link in &*links {
        acts.extend(link.exchanges().filter_map(|exchange| {
            let mut errors = link.index.errors(&exchange).iter();
            let is_handover = errors.any(|&code| is_among(code, HANDOVER_ERRORS));
            (is_handover || exchange.records > 0).then_some((exchange.response?.time, is_handover))
        }));
    }
    acts.sort_unstable();
    let is_controlled = |&(stop, _): &(i64, Option<i64>)| {
        let before = acts.get(..acts.partition_point(|act| act.0 <= stop + SPREAD));
        let latest = before.unwrap_or_default().iter().rev();
        let mut last_records = i64::MIN;
        let mut recent = latest.take_while(|&&(time, is_handover)| {
            if !is_handover {
                last_records = last_records.max(time);
            }
            time >= stop - MAX_HANDOVER && time + SPREAD >= last_records
        });
        recent.any(|act| act.1)
    };
    let shutdowns = Vec::from_iter(stops.into_iter().filter(is_controlled));
    for link in links {
        let failed = link.has_failed().then_some(link.tcp.start);
        let time = link.server_close().map(|(time, _)| time).or(failed);
        let earlier = shutdowns.partition_point(|&(stop, _)| Some(stop) <= time);
        // A connection whose FIN the capture lacks is reset later, when it is used.
        if let Some(&(_, back)) = earlier.checked_sub(1).and_then(|at| shutdowns.get(at))
            && back.is_none_or(|back| link.tcp.start < back)
        {
            link.ending.reason = Some(Reason::Shutdown);
        }
    }
    let period = |&(stop, back): &(i64, Option<i64>)| {
        stop - MAX_HANDOVER..=back.unwrap_or(stop) + MAX_HANDOVER
    };
    shutdowns.iter().map(period).collect()
}

/// When the server closed a connection and fell silent on all, and when it served a new one again.
fn stops(links: &[Link<'_>]) -> Vec<(i64, Option<i64>)> {
    let (mut stops, mut closes, mut last_heard) = (Vec::new(), BTreeSet::<i64>::new(), i64::MIN);
    let served = links.iter().filter(|link| link.last_heard().is_some());
    for link in served.map(Some).chain([None]) {
        let back = link.map(|link| link.tcp.start);
        let is_past = |time: i64| back.is_none_or(|back| time <= back);
        let mut stop = None;
        while let Some(time) = closes.first().copied().filter(|&time| is_past(time)) {
            closes.pop_first();
            stop = stop.or((time + SPREAD >= last_heard && is_past(time + SPREAD)).then_some(time));
        }
        stops.extend(stop.map(|stop| (stop, back)));
        closes.extend(link.and_then(Link::server_close).map(|(time, _)| time));
        last_heard = last_heard.max(link.and_then(Link::last_heard).unwrap_or(i64::MIN));
    }
    stops
}
