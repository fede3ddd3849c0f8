//! `advertised-listener`: Metadata names an address that the client tries and never reaches.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    net::IpAddr,
};

use super::connections::{Connections, TcpConnection, canonical, outcome};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{duration, list},
        traffic::Traffic,
    },
};
use crate::analysis::history::topology::{Listener, MetadataSnapshot, Topology};
use crate::protocol::event::{MILLISECOND, SECOND, counted};
use crate::source::session::{Endpoint, Handshake};

/// One refusal can be a race with a broker that is stopping. A timeout already includes a retry.
const MIN_REFUSALS: usize = 2;

/// How long Metadata lists a broker that has died (`broker.session.timeout.ms`).
const BROKER_SESSION_TIMEOUT: i64 = 9 * SECOND;

/// The failed attempts of one host to reach one advertised address.
struct Unreached<'c> {
    /// The last Metadata that named the address before the first attempt.
    snapshot: &'c MetadataSnapshot,
    listeners: Vec<&'c Listener>,
    attempts: Vec<&'c TcpConnection<'c>>,
}

pub(super) fn detect(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Incident> {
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
    let mut snapshots: HashMap<IpAddr, Vec<&MetadataSnapshot>> = HashMap::new();
    for snapshot in &topology.snapshots {
        snapshots.entry(snapshot.client).or_default().push(snapshot);
    }
    // The listeners of all brokers are usually configured alike, so they are one incident.
    let mut by_bootstrap_port: BTreeMap<u16, Vec<Unreached<'_>>> = BTreeMap::new();
    for ((client, server), attempts) in failed {
        let reached = reached.get(&(client, server.port));
        if !reached.is_some_and(|reached| reached.contains(&server.addr))
            && let Some(snapshots) = snapshots.get(&client)
            && let Some(found) = Unreached::of(server, attempts, snapshots)
            && found.is_misconfigured(topology, reached.map_or(0, HashSet::len))
            && let Some(response) = found.snapshot.exchange.response
        {
            by_bootstrap_port.entry(response.source.port).or_default().push(found);
        }
    }
    let groups = by_bootstrap_port.values();
    groups.map(|group| incident(traffic, group)).collect()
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
        // An address that was tried before Metadata named a host need not belong to that name.
        let is_identified =
            !is_bootstrap_address || listeners.iter().all(|at| at.address.is_some());
        let has_timeout =
            attempts.iter().any(|connection| connection.tcp.handshake == Handshake::TimedOut);
        let is_persistent = has_timeout || attempts.len() >= MIN_REFUSALS;
        (is_identified && is_persistent).then_some(Unreached { snapshot, listeners, attempts })
    }

    /// Rules out a broker that died, and host names that the `n_reached` addresses with the same
    /// port can account for.
    fn is_misconfigured(&self, topology: &Topology, n_reached: usize) -> bool {
        let has_left =
            |at: &&Listener| topology.brokers.first_omission(at.node, self.snapshot.time).is_some();
        let is_resolved = self.listeners.iter().all(|at| at.address.is_some());
        // The connection that carried the Metadata may have gone to a bootstrap address.
        let may_be_unreached = is_resolved || n_reached <= self.listeners.len();
        may_be_unreached && !self.listeners.iter().any(has_left)
    }
}

fn incident(traffic: &Traffic<'_>, group: &[Unreached<'_>]) -> Incident {
    let attempts: Vec<&TcpConnection<'_>> =
        group.iter().flat_map(|found| found.attempts.clone()).collect();
    let listeners = group.iter().flat_map(|found| &found.listeners);
    let advertised = BTreeSet::from_iter(listeners.map(ToString::to_string));
    let snapshots = group.iter().map(|found| (found.snapshot.exchange.n, found.snapshot));
    let snapshots: BTreeMap<u32, &MetadataSnapshot> = snapshots.collect();
    let exchanges = || snapshots.values().map(|snapshot| &snapshot.exchange);
    let clients: BTreeSet<String> =
        exchanges().map(|seen| traffic.client(seen).to_string()).collect();
    let mut scope = traffic.scope(exchanges());
    let subject = format!("listener {}", list(&scope.brokers));
    scope.brokers.extend(advertised.iter().cloned());

    let start = attempts.iter().map(|connection| connection.attempt_start()).min();
    let end = attempts.iter().map(|connection| connection.tcp.end).max();
    let elapsed = end.zip(start).map_or(0, |(end, start)| end - start);
    let listings = group.iter().filter_map(|found| {
        let (n, listener) = (found.snapshot.exchange.n, found.listeners.first()?);
        let host = FieldRef::response(&["Host"]).beside_int(&["NodeId"], listener.node.id);
        let detail = format!("Metadata advertises {listener} for broker {}", listener.node.id);
        Some((n, traffic.cite_response(n, host, detail)?))
    });
    let listings = BTreeMap::from_iter(listings.rev()).into_values();
    let evidence = listings.chain(attempts.iter().map(|connection| connection.failed_attempt()));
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
