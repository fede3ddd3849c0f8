//! The TCP connections and connection attempts of a capture, by server.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

pub(super) use crate::analysis::check::incidents::connections::scope_of;
use crate::analysis::check::incidents::{phrases::list, traffic::Traffic};
pub(super) use crate::analysis::history::brokers::{is_broker, may_be_same_cluster};
pub(super) use crate::analysis::history::endings::TcpConnection;
use crate::analysis::history::topology::Node;
pub(super) use crate::analysis::history::topology::canonical;
use crate::source::session::{Endpoint, Handshake};

/// All connections of a capture.
pub(super) struct Connections<'a> {
    /// The connections to each [`canonical`] server address, in the order in which they were
    /// opened.
    pub(super) by_server: BTreeMap<Endpoint, Vec<TcpConnection<'a>>>,
}

impl<'a> Connections<'a> {
    pub(super) fn of(traffic: &Traffic<'a>) -> Connections<'a> {
        let mut by_server: BTreeMap<Endpoint, Vec<TcpConnection<'a>>> = BTreeMap::new();
        for connection in traffic.endings.direct_connections() {
            by_server.entry(connection.server()).or_default().push(connection.clone());
        }
        Connections { by_server }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &TcpConnection<'a>> {
        self.by_server.values().flatten()
    }

    /// The hosts that connected to any of `servers`, with repetitions.
    pub(super) fn hosts_of(&self, servers: &BTreeSet<Endpoint>) -> impl Iterator<Item = IpAddr> {
        servers
            .iter()
            .filter_map(|&server| {
                self.by_server.get(&Endpoint { addr: canonical(server.addr), ..server })
            })
            .flatten()
            .map(TcpConnection::host)
    }
}

/// The only distinct host among `hosts`.
pub(super) fn sole(mut hosts: impl Iterator<Item = IpAddr>) -> Option<IpAddr> {
    let first = hosts.next()?;
    hosts.all(|host| host == first).then_some(first)
}

/// The number of the cluster to which a connection's server belongs.
pub(super) fn cluster_of(traffic: &Traffic<'_>, connection: &TcpConnection<'_>) -> usize {
    traffic.history.topology.instances.cluster_of(connection.info.server, connection.tcp.start)
}

/// What became of some failed attempts, as a verb phrase.
pub(super) fn outcome(attempts: &[&TcpConnection<'_>]) -> &'static str {
    let are_all =
        |handshake| attempts.iter().all(|connection| connection.tcp.handshake == handshake);
    if are_all(Handshake::Refused) {
        "refused"
    } else if are_all(Handshake::TimedOut) {
        "timed out"
    } else {
        "failed"
    }
}

/// A broker as the subject of a finding, with its node id if the capture settles the id.
pub(super) fn broker_name(node: Option<Node>, addresses: &str) -> String {
    match node {
        Some(node) => format!("broker {} at {addresses}", node.id),
        None => format!("the broker at {addresses}"),
    }
}

/// The broker at `server`, as the `cluster:` lines name it.
pub(super) fn node_at(traffic: &Traffic<'_>, server: Endpoint, time: i64) -> Option<Node> {
    let listed = traffic.history.topology.broker_at(server, time);
    listed.or_else(|| traffic.history.brokers().failed_nodes.get(&server).copied())
}

/// The brokers that were at `servers` at `time`, as the subject of a finding.
pub(super) fn broker_names(
    traffic: &Traffic<'_>,
    servers: &BTreeSet<Endpoint>,
    time: i64,
) -> String {
    let mut brokers: Vec<(Option<Node>, Vec<Endpoint>)> = Vec::new();
    for &server in servers {
        let node = node_at(traffic, server, time);
        match brokers.iter_mut().find(|(other, _)| node.is_some() && *other == node) {
            Some((_, addresses)) => addresses.push(server),
            None => brokers.push((node, vec![server])),
        }
    }
    list(brokers.into_iter().map(|(node, addresses)| broker_name(node, &list(addresses))))
}

/// The network between some client hosts and brokers, as the subject of a finding.
pub(super) fn path_name(
    traffic: &Traffic<'_>,
    hosts: &[IpAddr],
    servers: &BTreeSet<Endpoint>,
    time: i64,
) -> String {
    format!("path from {} to {}", list(hosts), broker_names(traffic, servers, time))
}
