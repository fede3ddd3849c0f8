//! Finds the periods in which a server answered nobody although requests were overdue. Silence without
//! a pending request is no outage.

use std::collections::BTreeMap;

use super::outages::unanswered;
use crate::analysis::history::{
    History,
    defaults::CLASSIC_HEARTBEAT_INTERVAL,
    endings::TcpConnection,
    periods::Period,
    waits::{UnintendedWait, WaitPart},
};
use crate::protocol::event::SECOND;
use crate::source::session::{Endpoint, Exchange, StallCause};

/// A shorter silence costs no member a heartbeat.
const MIN_SILENCE: i64 = CLASSIC_HEARTBEAT_INTERVAL;

/// A segment that is unacknowledged for this long was lost several times in a row.
const MIN_LOSS: i64 = SECOND;

#[derive(Clone)]
pub(crate) struct Silence {
    pub(crate) server: Endpoint,
    /// From the first overdue request to the next response, or to the end of the capture.
    pub(crate) period: Period,
    /// Whether a response preceded it.
    pub(crate) shows_start: bool,
    /// Whether a response ended it.
    pub(crate) is_over: bool,
    /// Until when any client waited.
    pub(crate) last_wait: i64,
    /// Whether the server's kernel acknowledged a request meanwhile, so that host and path were sound.
    pub(crate) is_acknowledged: bool,
    /// Whether a client retransmitted in vain meanwhile, on a connection that had been served.
    pub(super) has_loss: bool,
    pub(crate) waiting: Vec<Exchange>,
}

/// The silences of the server that has these `connections`, in time order.
pub(super) fn find(history: &History<'_>, connections: &[&TcpConnection<'_>]) -> Vec<Silence> {
    let (mut responses, mut long) = (Vec::new(), Vec::new());
    for &connection in connections {
        for exchange in connection.exchanges() {
            let Some(response) = exchange.response else { continue };
            responses.push(response.time);
            if exchange.latency() >= Some(MIN_SILENCE) {
                long.push((connection, exchange, response.time));
            }
        }
        let end = || history.capture_gaps().waited_until(connection);
        long.extend(unanswered(connection).map(|exchange| (connection, exchange, end())));
    }
    long.retain(|(_, exchange, end)| end.saturating_sub(exchange.time()) >= MIN_SILENCE);
    if long.is_empty() {
        return Vec::new();
    }
    responses.extend([i64::MIN, i64::MAX]);
    responses.sort_unstable();
    let gaps = responses.iter().zip(responses.iter().skip(1)).map(|(&a, &b)| Period::new(a, b));
    let gaps = Vec::from_iter(gaps.filter(|gap| gap.length() >= MIN_SILENCE));

    let mut silences: BTreeMap<Period, Silence> = BTreeMap::new();
    for (connection, exchange, end) in long {
        let middle = exchange.time().midpoint(end);
        let gap = gaps.get(gaps.partition_point(|gap| gap.end < middle));
        let Some(&gap) = gap.filter(|gap| gap.contains(middle)) else { continue };
        let wait = UnintendedWait::of(history.session, connection, &exchange, end);
        let Some((nanos, part)) =
            wait.filter(|it| !it.is_doubtful).and_then(|it| it.largest_part())
        else {
            continue;
        };
        let overdue = Period::new(end.saturating_sub(nanos), end).intersection(gap);
        if overdue.length() < MIN_SILENCE {
            continue;
        }
        let silence = silences.entry(gap).or_insert_with(|| Silence {
            server: connection.server(),
            period: Period::new(overdue.start, gap.end),
            shows_start: gap.start > i64::MIN,
            is_over: gap.end < i64::MAX,
            last_wait: overdue.end,
            is_acknowledged: false,
            has_loss: false,
            waiting: Vec::new(),
        });
        silence.period.start = silence.period.start.min(overdue.start);
        silence.last_wait = silence.last_wait.max(overdue.end);
        // A host that vanishes has acknowledged the requests of its last moments.
        silence.is_acknowledged |=
            part == WaitPart::Broker && exchange.time().saturating_sub(gap.start) >= MIN_SILENCE;
        silence.waiting.push(exchange);
    }
    for (gap, silence) in &mut silences {
        silence.has_loss = connections.iter().any(|connection| has_loss(connection, *gap));
    }
    silences.into_values().collect()
}

/// A frozen broker drops the segments of new connections once its listen queue is full, so only older
/// ones count.
fn has_loss(connection: &TcpConnection<'_>, gap: Period) -> bool {
    let is_old = connection.tcp.start <= gap.start || !connection.info.from_start;
    let stalls = &connection.tcp.stalls;
    let later = stalls.iter().skip(stalls.partition_point(|stall| stall.end < gap.start));
    is_old
        && later.take_while(|stall| stall.start <= gap.end).any(|stall| {
            (stall.cause, stall.sender)
                == (StallCause::Retransmission, connection.info.client_end())
                && Period::new(stall.start, stall.end).intersection(gap).length() >= MIN_LOSS
        })
}
