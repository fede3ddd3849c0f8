//! Finds the reason for an ending by comparing it with the other connections to the same server.

use std::{cell::LazyCell, collections::HashMap, fmt};

use super::{MAX_REACTION, Mismatch, Outcome, TcpConnection, TlsFailure};
use crate::protocol::event::SECOND;
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::source::session::{Close, FailureKind, Message};

/// Even a connection in constant use is silent for `heartbeat.interval.ms`.
const MIN_IDLE: i64 = 3 * SECOND;

/// A broker must accept a request of the default `batch.size`.
const MIN_TOO_LARGE: u32 = 16 * 1024;

/// Why a connection ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reason {
    /// A controlled shutdown of the broker.
    Shutdown,
    /// Also whether the connection proves it without being repeated.
    Mismatch(Mismatch, bool),
    Tls(TlsFailure),
    /// The proxy recorded it as failed.
    NotForwarded(FailureKind),
    /// The request has a version that Kafka 4 removed.
    RemovedVersion,
    /// The broker's ApiVersions response does not list the version of the request.
    UnofferedVersion,
    /// The request came after the SASL session's lifetime, which a response declared or else the
    /// closes imply.
    SessionExpired {
        lifetime: i64,
        is_declared: bool,
    },
    /// It was closed after a Produce request with `acks=0`, as the broker does instead of an error.
    RefusedWrite,
    /// The request is larger than the largest that the server answered, which has this size.
    TooLarge(u32),
    /// It failed when used after a longer idle time than this, the longest that the client survived.
    IdleTimeout(i64),
    /// It was reset at its first use in the capture, so it may have been closed before.
    Stale,
    /// It was closed while idle, which loses nothing.
    Idle,
}

/// Explains the remaining endings among the connections to one server, which are in time order.
pub(super) fn explain(connections: &mut [TcpConnection<'_>]) {
    let reasons = find(connections);
    for (connection, reason) in connections.iter_mut().zip(reasons) {
        connection.ending.reason = reason;
    }
}

fn find(connections: &[TcpConnection<'_>]) -> Vec<Option<Reason>> {
    let largest = LazyCell::new(|| {
        let answered = connections
            .iter()
            .flat_map(TcpConnection::exchanges)
            .filter(|it| it.response.is_some());
        answered.filter_map(|it| Some(it.request?.size)).max().unwrap_or(0)
    });
    // Per client, because those that send TCP keep-alives survive any idle time.
    let client = |connection: &TcpConnection<'_>| {
        let id = connection.last_exchange().and_then(|it| it.client_id);
        (connection.info.client.addr, id)
    };
    let survived = LazyCell::new(|| {
        let mut survived = HashMap::new();
        for connection in connections {
            let longest = survived.entry(client(connection)).or_insert(0);
            *longest = longest_idle(connection).max(*longest);
        }
        survived
    });
    let last_heard = connections.iter().filter_map(TcpConnection::last_heard).max();
    // A server that is down, or unreachable, also fails the next connection.
    let next = |time: i64| connections.get(connections.partition_point(|it| it.tcp.start <= time));
    let is_delayed = |connection: &TcpConnection<'_>| {
        connection.tcp.stalls.iter().any(|it| it.start == connection.tcp.start)
    };
    let is_down = |time| next(time).is_some_and(|next| next.has_failed() || is_delayed(next));
    let is_serving = |time| {
        let is_heard = next(time).is_some_and(|next| next.last_heard().is_some());
        !is_down(time) && (is_heard || last_heard > Some(time + MAX_REACTION))
    };
    let reason = |connection: &TcpConnection<'_>| {
        let (ending, exchange) = (connection.ending, connection.last_exchange());
        let closed = connection.server_close().map(|(time, _)| time);
        let idle = ending.idle.filter(|&idle| idle >= MIN_IDLE);
        let is_abandoned = ending.outcome == Outcome::Abandoned;
        if let Some((write, closed)) = connection.last_unacknowledged().zip(closed)
            && write.request.is_some_and(|sent| {
                sent.is_fully_captured() && closed.saturating_sub(sent.last_time) <= MAX_REACTION
            })
            && ending.pending.is_none_or(|n| n > write.n)
            && !write.api.is_some_and(is_removed)
            && is_serving(closed)
        {
            return Some(Reason::RefusedWrite);
        }
        let Some(sent) = ending.sent.filter(|&sent| is_abandoned || closed >= Some(sent)) else {
            let is_closed = matches!(ending.outcome, Outcome::Server(_))
                || ending.pending.is_none() && connection.client_close().is_some();
            return (is_closed && idle.is_some() && closed.is_none_or(is_serving))
                .then_some(Reason::Idle);
        };
        let request = ending.pending.and(exchange).and_then(|it| it.request);
        let due =
            request.map(|it| it.last_time).max(connection.last_heard()).unwrap_or(sent).max(sent);
        if !connection.is_kafka || closed.is_some_and(|closed| closed - due > MAX_REACTION) {
            return None;
        }
        let is_reset = ending.outcome == Outcome::Server(Close::Reset);
        // A request that arrived whole must stand out, as it may have been lost by chance.
        let is_too_large = |request: Message| match request.is_fully_captured() {
            true => is_serving(sent) && request.size / 2 > *largest,
            false => !is_down(sent) && request.size > *largest,
        };
        if !is_abandoned && request.and(exchange).and_then(|it| it.api).is_some_and(is_removed) {
            return Some(Reason::RemovedVersion);
        } else if is_reset && ending.is_idle_partial {
            return Some(Reason::Stale);
        }
        // A server's FIN also answers a client's encrypted close_notify.
        let is_lost = request.is_some() || is_reset || is_abandoned;
        let survived = || survived.get(&client(connection)).copied().unwrap_or(0);
        // The margin keeps the jitter of a periodic sender from being taken for a limit.
        let is_longest = || idle.is_some_and(|idle| idle - idle / 10 > survived());
        let is_forgotten = is_abandoned && connection.info.counts.b.packets == 0;
        let idle_timeout = (is_lost && is_serving(sent) && (is_forgotten || is_longest()))
            .then(|| Reason::IdleTimeout(survived()));
        let is_rejected =
            !is_abandoned && request.is_some_and(|it| it.size > MIN_TOO_LARGE && is_too_large(it));
        is_rejected.then(|| Reason::TooLarge(*largest)).or(idle_timeout)
    };
    let known = |connection: &TcpConnection<'_>| {
        let cause = connection.tcp.reset_cause.as_ref();
        let recorded = cause.map(|cause| Reason::NotForwarded(cause.failure.kind));
        connection
            .ending
            .reason
            .filter(|&reason| {
                cause.is_none() || reason == Reason::Shutdown && connection.has_failed()
            })
            .or(recorded)
            .or_else(|| TlsFailure::of(connection).map(Reason::Tls))
    };
    Vec::from_iter(
        connections.iter().map(|connection| known(connection).or_else(|| reason(connection))),
    )
}

/// The longest silence after which a request was still answered.
fn longest_idle(connection: &TcpConnection<'_>) -> i64 {
    let (mut longest, mut active) = (0, connection.tcp.start);
    for exchange in connection.exchanges() {
        if exchange.response.is_some() {
            longest = longest.max(exchange.time() - active);
        }
        let last = exchange.response.or(exchange.request);
        active = last.map_or(active, |it| it.last_time.max(active));
    }
    longest
}

/// Whether the API once had this version and Kafka 4 has removed it.
pub(crate) fn is_removed((key, version): (i16, i16)) -> bool {
    let definition = Catalogue::current().api(ApiKey(key), Direction::Request);
    definition.is_some_and(|definition| {
        let is_old = definition.valid.is_empty() || version < definition.valid.min;
        definition.ever.contains(version) && is_old
    })
}

impl Reason {
    /// The name in JSON.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Reason::Shutdown => "shutdown",
            Reason::Mismatch(..) => "security-mismatch",
            Reason::Tls(_) => "tls",
            Reason::NotForwarded(_) => "not-forwarded",
            Reason::RemovedVersion => "removed-version",
            Reason::UnofferedVersion => "unsupported-version",
            Reason::SessionExpired { .. } => "sasl-session-expiry",
            Reason::RefusedWrite => "refused-write",
            Reason::TooLarge(_) => "request-too-large",
            Reason::IdleTimeout(_) => "idle-timeout",
            Reason::Stale => "stale",
            Reason::Idle => "idle",
        }
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Reason::Mismatch(mismatch, true) => return mismatch.fmt(f),
            Reason::Mismatch(mismatch, false) => return write!(f, "probably {mismatch}"),
            Reason::Tls(failure) => return failure.fmt(f),
            Reason::NotForwarded(kind) => kind.texts().0,
            Reason::Shutdown => "controlled shutdown",
            Reason::RemovedVersion => "removed version",
            Reason::UnofferedVersion => "unsupported version",
            Reason::SessionExpired { .. } => "SASL session expired",
            Reason::RefusedWrite => "write with acks=0 refused",
            Reason::TooLarge(_) => "request too large",
            Reason::IdleTimeout(_) => "idle timeout",
            Reason::Stale => "reset at first use",
            Reason::Idle => "closed while idle",
        })
    }
}
