//! Why each connection ended: who closed it, how, after how long idle, and after which request or
//! TLS alert.
//!
//! Invariant: a [`Reason`] needs evidence; a close that several causes could explain has none.

mod brokers;
mod connection;
mod declared;
mod failure;
mod fetch_session;
mod mismatch;
mod reasons;
mod service;
mod shutdowns;
mod tls;

use std::cell::OnceCell;

use foldhash::HashSet;

pub(crate) use brokers::{Brokers, Standing};
pub(crate) use connection::{
    TcpConnection, broker_test, connections_to_brokers, is_kafka_address, is_kafka_name,
};
pub(crate) use declared::offers;
pub(crate) use failure::ConnectionFailure;
pub(crate) use mismatch::{MAX_WELL_KNOWN_PORT, Mismatch};
pub(crate) use reasons::{Reason, is_removed, is_unsupported};
pub(crate) use service::Service;
pub(crate) use shutdowns::{MAX_HANDOVER, Shutdown};
pub(crate) use tls::{TlsCause, TlsFailure};

use crate::analysis::history::topology::Topology;
use crate::protocol::event::SECOND;
use crate::source::session::{Close, Index, Session};

/// Within this time a running peer reacts to a segment: it responds, acknowledges, retransmits or
/// closes the connection. It is the initial retransmission timeout (RFC 6298 section 2.1).
pub(crate) const MAX_REACTION: i64 = SECOND;

/// The connections of a capture with their endings.
pub(crate) struct Endings<'a> {
    /// In the order of their numbers.
    pub(crate) connections: Vec<TcpConnection<'a>>,
    pub(super) shutdowns: Vec<Shutdown>,
}

/// The end of one connection.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Ending {
    pub(crate) outcome: Outcome,
    /// The number of the oldest request that was left without a response.
    pub(crate) pending: Option<u32>,
    /// When the client sent data to which no response followed.
    pub(crate) sent: Option<i64>,
    /// For how many nanoseconds the connection carried no data before the unanswered data or the
    /// close, whichever came first.
    pub(crate) idle: Option<i64>,
    /// The connection was already idle when the capture began, so `idle` is a lower bound.
    pub(crate) is_idle_partial: bool,
    pub(crate) failure: Option<ConnectionFailure>,
    pub(crate) reason: Option<Reason>,
}

/// What TCP shows of the end of a connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Outcome {
    #[default]
    Open,
    Connecting,
    Refused,
    /// The handshake never completed.
    TimedOut,
    /// The client's last data was retransmitted and never acknowledged.
    Abandoned,
    Client(Close),
    Server(Close),
}

impl<'a> Endings<'a> {
    pub(crate) fn of(session: &Session, index: &'a Index) -> Endings<'a> {
        let mut connections = TcpConnection::all(session, index);
        let mut shutdowns = Vec::new();
        let quorum =
            connections.iter().filter(|it| it.info.tls.is_some() && it.has_quorum_traffic());
        let quorum_ports = HashSet::from_iter(quorum.map(|it| it.info.server.port));
        let topology = OnceCell::new();
        let brokers = || topology.get_or_init(|| Topology::of_brokers(session, index));
        let peer = |it: &TcpConnection<'_>| (it.info.server, it.is_redirected);
        connections.sort_by_key(|connection| (peer(connection), connection.tcp.start));
        for connections in connections.chunk_by_mut(|a, b| peer(a) == peer(b)) {
            // The controllers of a quorum have the same port, which tells those that stay encrypted.
            let is_controller = connections.iter().any(TcpConnection::has_quorum_traffic)
                || connections.iter().all(|it| {
                    it.info.n_exchanges == 0
                        && quorum_ports.contains(&it.info.server.port)
                        && brokers().first_listing(it.server()).is_none()
                });
            connections.iter_mut().for_each(|it| it.is_to_controller = is_controller);
            shutdowns.extend(shutdowns::explain(session, connections, brokers));
            declared::explain(session, connections);
            mismatch::explain(session, connections);
            reasons::explain(connections);
        }
        connections.sort_by_key(|connection| connection.n);
        Endings { connections, shutdowns }
    }

    /// Connection `n`, counting from 1.
    pub(crate) fn connection(&self, n: u32) -> Option<&TcpConnection<'a>> {
        self.connections.get(n.checked_sub(1)? as usize)
    }

    /// The [`Endings::attempts`] that show whether a server can be reached. A sidecar accepts every
    /// connection, so those that it never served are left out if its own are captured.
    pub(crate) fn direct_connections(&self) -> Vec<&TcpConnection<'a>> {
        let mut connections = self.attempts();
        // A capture filter may hide the sidecar's port, to which the client's packets go.
        let is_at_sidecar = |it: &TcpConnection<'_>| it.is_redirected || it.has_only_server_side();
        if connections.iter().any(|connection| is_at_sidecar(connection)) {
            let path = |connection: &TcpConnection<'_>| (connection.host(), connection.server());
            let own = connections.iter().filter(|connection| !is_at_sidecar(connection));
            let own: HashSet<_> = own.map(|connection| path(connection)).collect();
            connections.retain(|it| {
                !is_at_sidecar(it) || it.last_heard().is_some() || !own.contains(&path(it))
            });
        }
        connections
    }

    /// The connections of clients, in the order in which they were opened. This leaves out the
    /// failures that only kafscope's proxy had.
    pub(crate) fn attempts(&self) -> Vec<&TcpConnection<'a>> {
        let mut connections: Vec<_> = self.connections.iter().collect();
        connections
            .retain(|connection| connection.is_like_direct() || connection.last_heard().is_some());
        // A client tries both the IPv4 and the IPv6 address of a name such as `localhost`. Failures
        // in one address family are ignored if the broker listens only on the other.
        let family = |connection: &TcpConnection<'_>| {
            (connection.info.server.port, connection.info.server.addr.is_ipv6())
        };
        let established = connections.iter().filter(|connection| connection.is_established());
        let reached: HashSet<_> = established.map(|connection| family(connection)).collect();
        connections.retain(|connection| {
            let (port, is_ipv6) = family(connection);
            reached.contains(&(port, is_ipv6)) || !reached.contains(&(port, !is_ipv6))
        });
        connections.sort_by_key(|connection| connection.tcp.start);
        connections
    }
}

impl Outcome {
    /// The name in tables and in JSON.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Outcome::Open => "open",
            Outcome::Connecting => "connecting",
            Outcome::Refused => "refused",
            Outcome::TimedOut => "timed out",
            Outcome::Abandoned => "abandoned",
            Outcome::Client(Close::Fin) => "client closed",
            Outcome::Client(Close::Reset) => "client reset",
            Outcome::Server(Close::Fin) => "server closed",
            Outcome::Server(Close::Reset) => "server reset",
        }
    }
}
