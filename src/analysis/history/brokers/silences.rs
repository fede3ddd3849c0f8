//! Finds the periods in which a server answered nobody although requests were overdue. Silence without
//! a pending request is no outage.

use std::collections::BTreeMap;

use super::{Episode, MIN_FAILOVER, identities::Identities, outages::unanswered};
use crate::analysis::history::{
    History,
    defaults::CLASSIC_HEARTBEAT_INTERVAL,
    endings::{Outcome, Reason, TcpConnection},
    periods::{Period, Periods},
    waits::{UnintendedWait, WaitPart},
};
use crate::source::session::{Endpoint, Exchange, StallCause};

/// A shorter silence costs no member a heartbeat.
const MIN_SILENCE: i64 = CLASSIC_HEARTBEAT_INTERVAL;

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
    /// Whether clients retransmitted in vain meanwhile.
    pub(super) has_loss: bool,
    pub(crate) waiting: Vec<Exchange>,
    /// The numbers of the waiting requests, without those that were long overdue while the server
    /// still answered others.
    pub(crate) held_up: Vec<u32>,
}

impl Silence {
    /// Whether clients waited for long enough that the cluster could fence the broker.
    pub(super) fn is_long(&self) -> bool {
        self.last_wait.saturating_sub(self.period.start) >= MIN_FAILOVER
    }

    pub(super) fn episode<'c>(&self, identities: &Identities<'_, '_>) -> Episode<'c> {
        // A broker that shuts down also leaves Metadata, but never answers the waiting requests.
        let is_unplanned = self.is_long() || self.waiting.iter().any(|it| it.response.is_some());
        let node = if is_unplanned { identities.at(self.server, self.period.start) } else { None };
        Episode {
            recovered: self.is_over.then_some(self.period.end),
            silence: Some(self.clone()),
            ..Episode::new(self.server, node, self.period.start)
        }
    }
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
            held_up: Vec::new(),
        });
        silence.period.start = silence.period.start.min(overdue.start);
        silence.last_wait = silence.last_wait.max(overdue.end);
        // A host that vanishes has acknowledged the requests of its last moments.
        silence.is_acknowledged |=
            part == WaitPart::Broker && exchange.time().saturating_sub(gap.start) >= MIN_SILENCE;
        if gap.start.saturating_sub(end.saturating_sub(nanos)) < MIN_SILENCE {
            silence.held_up.push(exchange.n);
        }
        silence.waiting.push(exchange);
    }
    for (gap, silence) in &mut silences {
        silence.has_loss = has_loss(connections, gap.start, silence);
    }
    silences.into_values().collect()
}

/// Whether clients retransmitted for half of the time that they waited, or until all gave up. A frozen
/// broker drops the segments of new connections once its listen queue is full, so only connections count
/// that were open at its last response, and that the path had not forgotten.
fn has_loss(connections: &[&TcpConnection<'_>], last_response: i64, silence: &Silence) -> bool {
    let waited = Period::new(silence.period.start, silence.last_wait);
    let have_given_up = silence.waiting.iter().all(|exchange| exchange.response.is_none());
    let mut lost = Vec::new();
    for connection in connections {
        let is_new = connection.info.from_start && connection.tcp.start > last_response;
        if is_new
            || matches!(connection.ending.reason, Some(Reason::Stale | Reason::IdleTimeout(_)))
        {
            continue;
        }
        let stalls = &connection.tcp.stalls;
        let later = stalls.iter().skip(stalls.partition_point(|stall| stall.end < waited.start));
        for stall in later.take_while(|stall| stall.start <= waited.end) {
            if (stall.cause, stall.sender)
                == (StallCause::Retransmission, connection.info.client_end())
            {
                let is_final = have_given_up
                    && connection.ending.outcome == Outcome::Abandoned
                    && Some(stall) == stalls.last();
                lost.push(Period::new(stall.start, if is_final { i64::MAX } else { stall.end }));
            }
        }
    }
    let lost =
        Periods::from_iter(lost).within(waited).map(Period::length).fold(0, i64::saturating_add);
    lost >= waited.length() / 2
}
