//! Decides whether a server that a client tried to reach is a broker.
//!
//! A typical port or host name alone is enough only if the capture has no better evidence of brokers
//! on other hosts. Kafka Connect, for example, serves HTTPS under a name with `kafka`.

use std::{collections::BTreeSet, net::IpAddr};

use super::{TcpConnection, is_kafka_address, is_kafka_name};
use crate::analysis::history::History;
use crate::source::session::Endpoint;

/// How sure it is that a server is a broker.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Standing {
    Broker,
    /// It has a typical port or name, but the capture's brokers are on other hosts.
    Conventional,
}

/// The servers of a capture that may be brokers.
pub(crate) struct Brokers<'h, 'a> {
    history: &'h History<'a>,
    /// Those with exchanges, or that serve TLS on a typical port.
    pub(crate) in_use: BTreeSet<Endpoint>,
    /// Those that a client asked for a typical host name in TLS.
    named: BTreeSet<Endpoint>,
    /// Those that were offered TLS on a port that is in use on any host.
    siblings: BTreeSet<Endpoint>,
    hosts: BTreeSet<IpAddr>,
    /// If no connection was ever established, the attempts are all that the capture is about.
    pub(crate) has_only_attempts: bool,
}

impl<'h, 'a> Brokers<'h, 'a> {
    pub(crate) fn of(history: &'h History<'a>, connections: &[&TcpConnection<'_>]) -> Self {
        let servers = |is_wanted: &dyn Fn(&TcpConnection<'_>) -> bool| -> BTreeSet<Endpoint> {
            let wanted = connections.iter().filter(|it| it.is_kafka && is_wanted(it));
            wanted.map(|connection| connection.server()).collect()
        };
        let has_port =
            |port| is_kafka_address(None, port) || history.session.ports().contains(&port);
        let in_use = servers(&|it| {
            it.info.n_exchanges > 0 || has_port(it.info.server.port) && it.ending.failure.is_none()
        });
        let named = servers(&|it| it.index.server_name(it.n).is_some_and(is_kafka_name));
        let ports = BTreeSet::from_iter(in_use.iter().map(|server| server.port));
        let likeliest = if in_use.is_empty() { &named } else { &in_use };
        Brokers {
            history,
            siblings: servers(&|it| ports.contains(&it.info.server.port)),
            hosts: likeliest.iter().map(|server| server.addr).collect(),
            in_use,
            named,
            has_only_attempts: connections.iter().all(|connection| !connection.is_established()),
        }
    }

    pub(crate) fn is_advertised(&self, server: Endpoint) -> bool {
        self.history.topology.first_listing(server).is_some()
    }

    /// `None` for a server of another kind.
    pub(crate) fn standing(&self, server: Endpoint) -> Option<Standing> {
        let is_known = self.has_only_attempts
            || self.is_advertised(server)
            || self.siblings.contains(&server)
            || self.history.session.ports().contains(&server.port);
        let is_elsewhere = !self.hosts.is_empty() && !self.hosts.contains(&server.addr);
        match (self.named.contains(&server), is_kafka_address(None, server.port)) {
            _ if is_known => Some(Standing::Broker),
            (false, false) => None,
            (true, false) | (false, true) if is_elsewhere => Some(Standing::Conventional),
            _ => Some(Standing::Broker),
        }
    }
}
