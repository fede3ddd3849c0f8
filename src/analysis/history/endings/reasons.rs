//! Finds the reason for an ending by comparing it with the other connections to the same server.

use std::{cell::OnceCell, collections::HashMap, fmt, iter, net::IpAddr};

use super::{ConnectionFailure, MAX_REACTION, Mismatch, Outcome, TcpConnection, TlsFailure};
use crate::analysis::history::defaults::{BATCH_SIZE, CLASSIC_HEARTBEAT_INTERVAL};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::source::session::{Close, Exchange, FailureKind, Index, Message, NameId};

/// The shortest silence that counts as idle. Even a coordinator's connection in constant use is
/// silent for `heartbeat.interval.ms`.
const MIN_IDLE: i64 = CLASSIC_HEARTBEAT_INTERVAL;

/// Only a request above the default `batch.size` can be too large, since any broker must accept one
/// full batch.
const MIN_TOO_LARGE: u32 = BATCH_SIZE as u32;

/// Why a connection ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reason {
    /// A controlled shutdown of the broker.
    Shutdown,
    /// The security protocols differ. The flag says whether this one connection is proof enough.
    Mismatch(Mismatch, bool),
    Tls(TlsFailure),
    /// kafscope's proxy recorded that it could not forward the connection.
    NotForwarded(FailureKind),
    /// The request has a version that Kafka 4 removed.
    RemovedVersion,
    /// The broker's ApiVersions response does not list the version of the request.
    UnofferedVersion,
    /// A request came after the SASL session had expired. The lifetime was either declared in a
    /// response or inferred from several closes.
    SessionExpired {
        lifetime: i64,
        is_declared: bool,
        /// The request was sent in time, but the broker read it late.
        was_queued: bool,
    },
    /// The broker closed the connection to reject a Produce request with `acks=0`.
    RefusedWrite,
    /// The request was too large. The value is the size of the largest request that the server
    /// answered.
    TooLarge(u32),
    /// The connection failed when used after a long silence. The value is the longest silence after
    /// which this client still got a response.
    IdleTimeout(i64),
    /// The connection was reset at its first use in the capture, so it may have been closed
    /// earlier.
    Stale,
    /// The connection was closed while idle, so no request was lost.
    Idle,
    /// It was accepted, and failed for no known reason before the server had served it.
    Unserved(ConnectionFailure),
}

/// Explains the remaining endings among the connections to one server, which are in time order.
pub(super) fn explain(connections: &mut [TcpConnection<'_>]) {
    let server = Server::of(connections);
    let reasons: Vec<_> = connections
        .iter()
        .map(|connection| {
            let reason = evident_reason(connection).or_else(|| server.infer_reason(connection));
            // A failed attempt needs no detail beyond its outcome.
            let failure = connection.ending.failure.filter(|_| connection.is_established());
            let is_unexplained = matches!(reason, None | Some(Reason::Idle));
            failure.filter(|_| is_unexplained).map(Reason::Unserved).or(reason)
        })
        .collect();
    for (connection, reason) in connections.iter_mut().zip(reasons) {
        connection.ending.reason = reason;
    }
}

/// The reason that an earlier rule, kafscope's proxy or a failed TLS handshake gives. The proxy's
/// reason takes precedence, except for an attempt that failed during a controlled shutdown.
fn evident_reason(connection: &TcpConnection<'_>) -> Option<Reason> {
    let earlier = connection.ending.reason;
    match &connection.tcp.reset_cause {
        Some(_) if earlier == Some(Reason::Shutdown) && connection.never_connected() => earlier,
        Some(cause) => Some(Reason::NotForwarded(cause.failure.kind)),
        None => earlier.or_else(|| TlsFailure::of(connection).map(Reason::Tls)),
    }
}

/// All connections to one server, in the order in which they were opened.
struct Server<'c> {
    connections: &'c [TcpConnection<'c>],
    last_heard: Option<i64>,
    largest_answered: OnceCell<u32>,
    /// The longest silence that each client survived, by host and client id. Clients are kept
    /// apart because a client that sends TCP keep-alives survives any silence.
    survived_idle: OnceCell<HashMap<(IpAddr, Option<NameId>), i64>>,
}

impl<'c> Server<'c> {
    fn of(connections: &'c [TcpConnection<'c>]) -> Server<'c> {
        Server {
            connections,
            last_heard: connections.iter().filter_map(TcpConnection::last_heard).max(),
            largest_answered: OnceCell::new(),
            survived_idle: OnceCell::new(),
        }
    }

    fn infer_reason(&self, connection: &TcpConnection<'_>) -> Option<Reason> {
        if self.has_refused_write(connection) {
            return Some(Reason::RefusedWrite);
        }
        let ending = connection.ending;
        let closed = connection.server_close().map(|(time, _)| time);
        if let Some(sent) = ending.sent
            && (ending.outcome == Outcome::Abandoned || closed >= Some(sent))
        {
            return self.reason_for_lost_data(connection, sent);
        }
        let is_closed = matches!(ending.outcome, Outcome::Server(_))
            || ending.pending.is_none() && connection.client_close().is_some();
        let is_idle = is_closed
            && ending.idle >= Some(MIN_IDLE)
            && closed.is_none_or(|time| self.is_serving(time));
        is_idle.then_some(Reason::Idle)
    }

    /// Whether a running broker closed the connection right after a Produce request with `acks=0`.
    fn has_refused_write(&self, connection: &TcpConnection<'_>) -> bool {
        let Some((write, (closed, _))) =
            connection.last_unacknowledged().zip(connection.server_close())
        else {
            return false;
        };
        let is_reaction = write.request.is_some_and(|request| {
            !request.lacks_bytes() && connection.is_closed_upon(request.last_time)
        });
        is_reaction
            && connection.ending.pending.is_none_or(|n| n > write.n)
            && !write.api.is_some_and(is_removed)
            && self.is_serving(closed)
    }

    /// Why the data that the client sent at `sent` led to a close, or was never acknowledged.
    fn reason_for_lost_data(&self, connection: &TcpConnection<'_>, sent: i64) -> Option<Reason> {
        let ending = connection.ending;
        let pending = ending.pending.and(connection.last_exchange());
        let request = pending.and_then(|exchange| exchange.request);
        let last_data = request.map(|request| request.last_time).max(connection.last_heard());
        let due = last_data.unwrap_or(sent).max(sent);
        // The close follows the request's first byte, but a broker that rejects the size prefix does
        // not wait for the last.
        let is_late =
            connection.server_close().is_some_and(|(closed, _)| closed - due > MAX_REACTION);
        if !connection.is_kafka || is_late {
            return None;
        }
        let is_abandoned = ending.outcome == Outcome::Abandoned;
        let is_reset = ending.outcome == Outcome::Server(Close::Reset);
        let rejected = request.filter(|_| !is_abandoned);
        if rejected.and(pending).is_some_and(|it| is_unsupported(connection.index, &it)) {
            return Some(Reason::RemovedVersion);
        }
        if is_reset && ending.is_idle_partial {
            return Some(Reason::Stale);
        }
        if rejected.is_some_and(|request| self.is_too_large(request, sent)) {
            return Some(Reason::TooLarge(self.largest_answered()));
        }
        // A FIN after encrypted data shows no loss, since the data may be a TLS close_notify.
        let is_lost = request.is_some() || is_reset || is_abandoned;
        if !is_lost || !self.is_serving(sent) {
            return None;
        }
        let survived = self.survived_idle(connection);
        // The silence must be 10% longer than any that the client survived, so that the jitter of
        // a periodic sender is not taken for an idle limit.
        let is_longest =
            ending.idle.is_some_and(|idle| idle >= MIN_IDLE && idle - idle / 10 > survived);
        let is_forgotten = is_abandoned && connection.info.counts.b.packets == 0;
        (is_forgotten || is_longest).then_some(Reason::IdleTimeout(survived))
    }

    /// Whether a request's size explains the close. A request that was cut off must be larger than
    /// any answered request. A whole request must be twice as large, as the close may be chance.
    fn is_too_large(&self, request: Message, sent: i64) -> bool {
        if request.size <= MIN_TOO_LARGE {
            false
        } else if !request.lacks_bytes() {
            self.is_serving(sent) && request.size / 2 > self.largest_answered()
        } else {
            !self.is_down(sent) && request.size > self.largest_answered()
        }
    }

    /// Whether the server went on sending data on other connections after `time`.
    fn is_serving(&self, time: i64) -> bool {
        let serves_next =
            self.next_connection(time).is_some_and(|next| next.last_heard().is_some());
        !self.is_down(time) && (serves_next || self.last_heard > Some(time + MAX_REACTION))
    }

    /// Whether the first connection attempt after `time` failed, or had to retransmit its SYN.
    fn is_down(&self, time: i64) -> bool {
        self.next_connection(time).is_some_and(|next| {
            next.never_connected()
                || next.tcp.stalls.iter().any(|stall| stall.start == next.tcp.start)
        })
    }

    fn next_connection(&self, time: i64) -> Option<&TcpConnection<'c>> {
        let n_earlier = self.connections.partition_point(|connection| connection.tcp.start <= time);
        self.connections.get(n_earlier)
    }

    fn largest_answered(&self) -> u32 {
        *self.largest_answered.get_or_init(|| {
            self.connections
                .iter()
                .flat_map(TcpConnection::exchanges)
                .filter(|exchange| exchange.response.is_some())
                .filter_map(|exchange| Some(exchange.request?.size))
                .max()
                .unwrap_or(0)
        })
    }

    fn survived_idle(&self, connection: &TcpConnection<'_>) -> i64 {
        let client = |connection: &TcpConnection<'_>| {
            let id = connection.last_exchange().and_then(|exchange| exchange.client_id);
            (connection.info.client.addr, id)
        };
        let by_client = self.survived_idle.get_or_init(|| {
            let mut by_client = HashMap::new();
            for connection in self.connections {
                let longest = by_client.entry(client(connection)).or_insert(0);
                *longest = longest_idle(connection).max(*longest);
            }
            by_client
        });
        by_client.get(&client(connection)).copied().unwrap_or(0)
    }
}

/// The longest silence after which a request was still answered.
fn longest_idle(connection: &TcpConnection<'_>) -> i64 {
    let mut longest = 0;
    let mut active = connection.tcp.start;
    for exchange in connection.exchanges() {
        if exchange.response.is_some() {
            longest = longest.max(exchange.time() - active);
        }
        let last = exchange.response.or(exchange.request);
        active = last.map_or(active, |message| message.last_time.max(active));
    }
    longest
}

/// Whether the API once had this version and Kafka 4 has removed it.
pub(crate) fn is_removed(api: (i16, i16)) -> bool {
    let (key, version) = api;
    let definition = Catalogue::current().api(ApiKey(key), Direction::Request);
    definition.is_some_and(|definition| {
        let is_old = definition.valid.is_empty() || version < definition.valid.min;
        definition.ever.contains(version) && is_old
    })
}

/// Whether a request has a removed version, which its connection has not answered before.
pub(crate) fn is_unsupported(index: &Index, exchange: &Exchange) -> bool {
    let mut earlier = iter::successors(index.served_before(exchange), |it| index.served_before(it));
    exchange.api.is_some_and(is_removed)
        && !earlier.any(|it| it.api == exchange.api && it.response.is_some())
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
            Reason::Unserved(_) => "unserved",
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
            Reason::Unserved(ConnectionFailure::ClosedAfterTls) => {
                "closed soon after the TLS handshake"
            }
            Reason::Unserved(_) => "never served",
        })
    }
}
