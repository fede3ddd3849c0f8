//! Groups a client's connections by how they ended, and by the request that was then pending.

use std::collections::BTreeSet;

use super::Activity;
use crate::analysis::history::{
    History,
    endings::{ConnectionFailure, Outcome, Reason, TcpConnection},
    periods::{Period, Periods},
    waits::{MIN_OVERDUE, allowed_wait, is_wait_unknown},
};
use crate::analysis::stats::losses::is_mostly_skipped;
use crate::protocol::schema::{ApiKey, ApiProperty};
use crate::source::session::{End, Endpoint, Exchange, Protocol};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ConnectionEnd {
    /// The handshake never completed.
    Unopened(ConnectionFailure),
    ClosedByBroker(Stage),
    ClosedByClient(Stage),
    /// The capture shows no close.
    Open(Stage),
}

/// What a connection was doing when it ended.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    /// This request was the oldest that awaited its response.
    Awaiting(ApiKey),
    /// This request was the last that the capture shows.
    After(ApiKey),
    /// It carried the protocol of this name, such as HTTP or undecrypted TLS.
    Speaking(&'static str),
}

/// The connections of a client that ended in the same way.
#[derive(Default)]
pub(crate) struct EndCount {
    pub(crate) count: u64,
    /// How many of them a broker's controlled shutdown explains.
    pub(crate) n_in_shutdown: u64,
    /// How many of them the server closed without sending anything.
    pub(super) n_dropped: u64,
    pub(crate) servers: BTreeSet<Endpoint>,
    /// For how many nanoseconds the requests had been pending.
    pub(crate) waits: BTreeSet<i64>,
    /// The `MaxWaitMs` of the pending fetches, in nanoseconds.
    pub(crate) allowed_waits: BTreeSet<i64>,
}

impl ConnectionEnd {
    pub(crate) fn is_unopened(self) -> bool {
        matches!(self, ConnectionEnd::Unopened(_))
    }
}

impl EndCount {
    pub(super) fn add(&mut self, connection: &TcpConnection<'_>) {
        self.count += 1;
        self.n_in_shutdown += u64::from(connection.ending.reason == Some(Reason::Shutdown));
        self.n_dropped += u64::from(connection.is_dropped());
        self.servers.insert(connection.info.server);
    }
}

/// Counts the end of a connection whose last request is `last`, unless it is open and in order.
pub(super) fn add_end(
    activity: &mut Activity,
    history: &History<'_>,
    connection: &TcpConnection<'_>,
    last: &Exchange,
) {
    let until = history.capture_gaps().waited_until(connection);
    let is_open = connection.tcp.close.is_none();
    let Some(pending) = connection.pending_at(until) else {
        if !is_open {
            let end = end_at(connection, Stage::After(last.api_key()));
            activity.ends.entry(end).or_default().add(connection);
        }
        return;
    };
    let wait = until.saturating_sub(pending.time());
    let allowed = allowed_wait(history.session, history.index, &pending);
    let is_known = !is_wait_unknown(history.session, &pending);
    if is_open && (wait.saturating_sub(allowed) < MIN_OVERDUE || !is_known) {
        return;
    }
    let api = pending.api_key();
    let ends = activity.ends.entry(end_at(connection, Stage::Awaiting(api))).or_default();
    ends.add(connection);
    ends.waits.insert(wait);
    if api.is(ApiProperty::LongPoll) && allowed > 0 && is_known {
        ends.allowed_waits.insert(allowed);
    }
}

/// The end of a failed attempt, or of a connection that carried another protocol.
pub(super) fn end_without_requests(connection: &TcpConnection<'_>) -> Option<ConnectionEnd> {
    match connection.ending.outcome {
        Outcome::Refused | Outcome::TimedOut | Outcome::Connecting => {
            connection.ending.failure.map(ConnectionEnd::Unopened)
        }
        _ => {
            let protocol = connection.info.protocol.filter(|&known| known != Protocol::Unknown)?;
            Some(end_at(connection, Stage::Speaking(protocol.name())))
        }
    }
}

fn end_at(connection: &TcpConnection<'_>, stage: Stage) -> ConnectionEnd {
    if connection.server_close().is_some() {
        ConnectionEnd::ClosedByBroker(stage)
    } else if connection.client_close().is_some() {
        ConnectionEnd::ClosedByClient(stage)
    } else {
        ConnectionEnd::Open(stage)
    }
}

pub(super) fn lifetime(connection: &TcpConnection<'_>) -> Period {
    let start = if connection.info.from_start { connection.tcp.start } else { i64::MIN };
    Period::new(start, connection.tcp.close.map_or(i64::MAX, |(time, ..)| time))
}

pub(super) fn lacks_bytes(connection: &TcpConnection<'_>) -> bool {
    let counts = connection.info.counts;
    connection.tcp.is_one_sided
        || counts.a.lost > 0
        || counts.b.lost > 0
        || [End::A, End::B].into_iter().any(|end| is_mostly_skipped(connection.info, end))
}

/// The periods in which a client had a connection. One in which it only bootstrapped is left out if it
/// went to work in the next, because a client may close its bootstrap connection first.
pub(super) fn visits(lifetimes: Vec<Period>, working_starts: &BTreeSet<i64>) -> Vec<Period> {
    let periods = Vec::from_iter(Periods::from_iter(lifetimes).within(Period::ALWAYS));
    let has_work = |period: &Period| {
        working_starts.range(period.start..).next().is_some_and(|&start| start <= period.end)
    };
    let next_periods = periods.iter().skip(1).map(Some).chain([None]);
    let pairs = periods.iter().zip(next_periods);
    let visits = pairs.filter(|(period, next)| has_work(period) || !next.is_some_and(has_work));
    visits.map(|(period, _)| *period).collect()
}
