//! `advertised-listener`: Metadata names an address that the client tries and never reaches.
//!
//! The address must refuse connections or ignore a retransmitted SYN, while its broker stays in
//! Metadata. A broker that leaves Metadata has died instead.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    net::IpAddr,
};

use super::{
    blocked_paths::BlockedPath,
    connections::{Connections, TcpConnection, canonical, outcome},
};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{duration, list},
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    defaults::BROKER_SESSION_TIMEOUT,
    topology::{Listener, MetadataSnapshot, Topology},
};
use crate::protocol::event::{MILLISECOND, counted};
use crate::source::session::{Endpoint, Handshake};

/// How many refused connections show that an address is unreachable. A single refusal can be a race
/// with a shutdown, but a single timeout is enough because it includes a retransmitted SYN.
const MIN_REFUSALS: usize = 2;

/// The failed attempts of one host to reach one advertised address.
struct Unreached<'c> {
    /// The last Metadata that named the address before the first attempt.
    snapshot: &'c MetadataSnapshot,
    listeners: Vec<&'c Listener>,
    attempts: Vec<&'c TcpConnection<'c>>,
}

pub(super) fn detect(
    traffic: &Traffic<'_>,
    connections: &Connections<'_>,
    blocked: &[BlockedPath<'_>],
) -> Vec<Incident> {
    let topology = &traffic.history.topology;
    if !connections.all().any(TcpConnection::has_failed) {
        return Vec::new();
    }
    let mut reached: HashMap<(IpAddr, u16), HashSet<IpAddr>> = HashMap::new();
    let mut failed: BTreeMap<(IpAddr, Endpoint), Vec<&TcpConnection<'_>>> = BTreeMap::new();
    for (&server, connections) in &connections.by_server {
        for connection in connections {
            let client = canonical(connection.info.client.addr);
            if connection.has_failed() {
                failed.entry((client, server)).or_default().push(connection);
            } else if connection.is_established() {
                reached.entry((client, server.port)).or_default().insert(server.addr);
            }
        }
    }
    // If other hosts reach the address, and this host reaches other advertised addresses, the
    // listeners are right and the path is at fault.
    let mut served_hosts = HashSet::new();
    for (&(host, port), addresses) in &reached {
        if addresses
            .iter()
            .any(|&addr| topology.broker_at(Endpoint { addr, port }, i64::MAX).is_some())
        {
            served_hosts.insert(host);
        }
    }
    for path in blocked.iter().filter(|path| served_hosts.contains(&path.host)) {
        failed.remove(&(path.host, path.server));
    }
    let mut snapshots: HashMap<IpAddr, Vec<&MetadataSnapshot>> = HashMap::new();
    for snapshot in &topology.snapshots {
        snapshots.entry(snapshot.client).or_default().push(snapshot);
    }
    // The listeners of a cluster's brokers are usually configured alike, so they are one incident.
    let mut by_bootstrap_port: BTreeMap<(u16, usize), Vec<Unreached<'_>>> = BTreeMap::new();
    for ((client, server), attempts) in failed {
        let reached = reached.get(&(client, server.port));
        if !reached.is_some_and(|reached| reached.contains(&server.addr))
            && let Some(snapshots) = snapshots.get(&client)
            && let Some(unreached) = Unreached::of(server, attempts, snapshots)
            && unreached.is_misconfigured(topology, reached.map_or(0, HashSet::len))
            && let Some(response) = unreached.snapshot.exchange.response
        {
            by_bootstrap_port
                .entry((response.source.port, unreached.snapshot.cluster()))
                .or_default()
                .push(unreached);
        }
    }
    by_bootstrap_port.values().map(|group| incident(traffic, group)).collect()
}

impl<'c> Unreached<'c> {
    fn of(
        server: Endpoint,
        mut attempts: Vec<&'c TcpConnection<'c>>,
        snapshots: &[&'c MetadataSnapshot],
    ) -> Option<Self> {
        let names_server = |snapshot: &&MetadataSnapshot| !snapshot.listeners_at(server).is_empty();
        let first = snapshots.iter().copied().find(names_server)?;
        let is_bootstrap_address = attempts.first()?.tcp.start < first.time;
        attempts.retain(|connection| connection.tcp.start >= first.time);
        let start = attempts.first()?.tcp.start;
        let earlier = snapshots.iter().copied().take_while(|snapshot| snapshot.time <= start);
        let snapshot = earlier.filter(names_server).last()?;
        let listeners = snapshot.listeners_at(server);
        // An IP address that the client tried before receiving Metadata is a bootstrap address, and
        // need not belong to any advertised host name.
        let is_identified =
            !is_bootstrap_address || listeners.iter().all(|listener| listener.address.is_some());
        let has_timeout =
            attempts.iter().any(|connection| connection.tcp.handshake == Handshake::TimedOut);
        let is_persistent = has_timeout || attempts.len() >= MIN_REFUSALS;
        (is_identified && is_persistent).then_some(Unreached { snapshot, listeners, attempts })
    }

    /// Whether the attempts went to the very host that sent the Metadata, so that only the port
    /// can be wrong.
    fn is_host_reached(&self) -> bool {
        let host = canonical(self.snapshot.exchange.server().addr);
        self.attempts.iter().any(|attempt| canonical(attempt.info.server.addr) == host)
    }

    /// Whether the advertised address is at fault. It is not if its broker left Metadata, or if the
    /// client reached enough addresses on that port (`n_reached`) to account for every host name.
    fn is_misconfigured(&self, topology: &Topology, n_reached: usize) -> bool {
        let has_left = |listener: &&Listener| {
            topology.brokers.first_omission(listener.node, self.snapshot.time).is_some()
        };
        let is_resolved = self.listeners.iter().all(|listener| listener.address.is_some());
        // One of the reached addresses may be a bootstrap address rather than an advertised host.
        let may_be_unreached = is_resolved || n_reached <= self.listeners.len();
        may_be_unreached && !self.listeners.iter().any(has_left)
    }
}

fn incident(traffic: &Traffic<'_>, group: &[Unreached<'_>]) -> Incident {
    let attempts: Vec<&TcpConnection<'_>> =
        group.iter().flat_map(|unreached| unreached.attempts.clone()).collect();
    let listeners = group.iter().flat_map(|unreached| &unreached.listeners);
    let advertised: BTreeSet<_> = listeners.map(ToString::to_string).collect();
    let snapshots: BTreeMap<u32, &MetadataSnapshot> =
        group.iter().map(|unreached| (unreached.snapshot.exchange.n, unreached.snapshot)).collect();
    let exchanges = || snapshots.values().map(|snapshot| &snapshot.exchange);
    let clients: BTreeSet<String> =
        exchanges().map(|exchange| traffic.client(exchange).to_string()).collect();
    let mut scope = traffic.scope(exchanges());
    let subject = format!("listener {}", list(&scope.brokers));
    scope.brokers.extend(advertised.iter().cloned());

    let start = attempts.iter().map(|connection| connection.attempt_start()).min();
    let end = attempts.iter().map(|connection| connection.tcp.end).max();
    let elapsed = end.zip(start).map_or(0, |(end, start)| end - start);
    let wrong_field: &[&str] =
        if group.iter().any(Unreached::is_host_reached) { &["Port"] } else { &["Host"] };
    let listings = group.iter().filter_map(|unreached| {
        let n = unreached.snapshot.exchange.n;
        let listener = unreached.listeners.first()?;
        let field = FieldRef::response(wrong_field).beside_int(&["NodeId"], listener.node.id);
        let detail = format!("Metadata advertises {listener} for broker {}", listener.node.id);
        Some((n, traffic.cite_response(n, field, detail)?))
    });
    let listings: BTreeMap<_, _> = listings.rev().collect();
    let evidence =
        listings.into_values().chain(attempts.iter().map(|connection| connection.failed_attempt()));
    let mut advice = "set advertised.listeners on the brokers to addresses that the client can \
                      reach, or open those ports to it"
        .to_owned();
    if advertised.len() == 1 && elapsed < BROKER_SESSION_TIMEOUT {
        advice += "; also check that the broker is running, as Metadata lists a dead one for 9 s";
    }
    Incident {
        summary: format!(
            "{} cannot reach {}, which Metadata advertises: {} {} in {}",
            list(&clients),
            list(&advertised),
            counted(attempts.len(), "connection attempt"),
            outcome(&attempts),
            duration(elapsed),
        ),
        advice,
        scope,
        figures: vec![
            ("addresses", advertised.len() as i64),
            ("failed_attempts", attempts.len() as i64),
            ("duration_ms", elapsed / MILLISECOND),
        ],
        explained_connections: attempts.iter().map(|connection| connection.n).collect(),
        ..Incident::new(IncidentKind::AdvertisedListener, subject, evidence.collect())
    }
}
