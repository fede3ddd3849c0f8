//! Recognises a controlled shutdown: a broker sends its clients elsewhere, then closes every
//! connection.

use std::collections::BTreeSet;

use super::{Reason, TcpConnection};
use crate::analysis::history::periods::Period;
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
pub(super) fn explain(connections: &mut [TcpConnection<'_>]) -> Vec<Period> {
    let stops = stops(connections);
    if stops.is_empty() {
        return Vec::new();
    }
    // The times of its handover errors (`true`) and of the records that it served.
    let mut acts = Vec::new();
    for connection in &*connections {
        acts.extend(connection.exchanges().filter_map(|exchange| {
            let mut errors = connection.index.errors(&exchange).iter();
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
    let shutdowns: Vec<_> = stops.into_iter().filter(is_controlled).collect();
    for connection in connections {
        let failed = connection.has_failed().then_some(connection.tcp.start);
        let time = connection.server_close().map(|(time, _)| time).or(failed);
        let earlier = shutdowns.partition_point(|&(stop, _)| Some(stop) <= time);
        // A connection whose FIN the capture lacks is reset later, when it is used.
        if let Some(&(_, back)) = earlier.checked_sub(1).and_then(|at| shutdowns.get(at))
            && back.is_none_or(|back| connection.tcp.start < back)
        {
            connection.ending.reason = Some(Reason::Shutdown);
        }
    }
    let period = |&(stop, back): &(i64, Option<i64>)| {
        Period::new(stop - MAX_HANDOVER, back.unwrap_or(stop) + MAX_HANDOVER)
    };
    shutdowns.iter().map(period).collect()
}

/// When the server closed a connection and fell silent on all, and when it served a new one again.
fn stops(connections: &[TcpConnection<'_>]) -> Vec<(i64, Option<i64>)> {
    let (mut stops, mut closes, mut last_heard) = (Vec::new(), BTreeSet::<i64>::new(), i64::MIN);
    let served = connections.iter().filter(|connection| connection.last_heard().is_some());
    for connection in served.map(Some).chain([None]) {
        let back = connection.map(|connection| connection.tcp.start);
        let is_past = |time: i64| back.is_none_or(|back| time <= back);
        let mut stop = None;
        while let Some(time) = closes.first().copied().filter(|&time| is_past(time)) {
            closes.pop_first();
            stop = stop.or((time + SPREAD >= last_heard && is_past(time + SPREAD)).then_some(time));
        }
        stops.extend(stop.map(|stop| (stop, back)));
        closes.extend(connection.and_then(TcpConnection::server_close).map(|(time, _)| time));
        last_heard =
            last_heard.max(connection.and_then(TcpConnection::last_heard).unwrap_or(i64::MIN));
    }
    stops
}
