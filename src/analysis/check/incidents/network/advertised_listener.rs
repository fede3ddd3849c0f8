//! `advertised-listener`: Metadata names an address that the client tries and never reaches.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    net::IpAddr,
};

use super::connections::{Connections, Link, canonical, outcome};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{duration, list},
        traffic::Traffic,
    },
};
use crate::analysis::history::topology::{Listener, Topology, View};
use crate::protocol::event::{MILLISECOND, SECOND, counted};
use crate::source::session::{Endpoint, Handshake};

/// One refusal can be a race with a broker that is stopping. A timeout already includes a retry.
const MIN_REFUSALS: usize = 2;

/// How long Metadata lists a broker that has died (`broker.session.timeout.ms`).
const BROKER_SESSION_TIMEOUT: i64 = 9 * SECOND;

/// The failed attempts of one host to reach one advertised address.
struct Unreached<'c> {
    /// The last Metadata that named the address before the first attempt.
    view: &'c View,
    listeners: Vec<&'c Listener>,
    attempts: Vec<&'c Link<'c>>,
}

pub(super) fn detect(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Incident> {
    let topology = &traffic.history.topology;
    if !connections.all().any(Link::has_failed) {
        return Vec::new();
    }
    let mut reached: HashMap<(IpAddr, u16), HashSet<IpAddr>> = HashMap::new();
    let mut failed: BTreeMap<(IpAddr, Endpoint), Vec<&Link<'_>>> = BTreeMap::new();
    for (&server, links) in &connections.by_server {
        for link in links {
            let client = canonical(link.connection.client.addr);
            if link.has_failed() {
                failed.entry((client, server)).or_default().push(link);
            } else if link.is_established() {
                reached.entry((client, server.port)).or_default().insert(server.addr);
            }
        }
    }
    let mut views: HashMap<IpAddr, Vec<&View>> = HashMap::new();
    for view in &topology.views {
        views.entry(view.client).or_default().push(view);
    }
    // The listeners of all brokers are usually configured alike, so they are one incident.
    let mut by_bootstrap_port: BTreeMap<u16, Vec<Unreached<'_>>> = BTreeMap::new();
    for ((client, server), attempts) in failed {
        let reached = reached.get(&(client, server.port));
        if !reached.is_some_and(|reached| reached.contains(&server.addr))
            && let Some(views) = views.get(&client)
            && let Some(found) = Unreached::of(server, attempts, views)
            && found.is_misconfigured(topology, reached.map_or(0, HashSet::len))
            && let Some(response) = found.view.exchange.response
        {
            by_bootstrap_port.entry(response.source.port).or_default().push(found);
        }
    }
    let groups = by_bootstrap_port.values();
    groups.map(|group| incident(traffic, group)).collect()
}

impl<'c> Unreached<'c> {
    fn of(server: Endpoint, mut attempts: Vec<&'c Link<'c>>, views: &[&'c View]) -> Option<Self> {
        let names_server = |view: &&View| !view.listeners_at(server).is_empty();
        let first = views.iter().copied().find(names_server)?;
        let is_bootstrap_address = attempts.first()?.tcp.start < first.time;
        attempts.retain(|link| link.tcp.start >= first.time);
        let start = attempts.first()?.tcp.start;
        let earlier = views.iter().copied().take_while(|view| view.time <= start);
        let view = earlier.filter(names_server).last()?;
        let listeners = view.listeners_at(server);
        // An address that was tried before Metadata named a host need not belong to that name.
        let is_identified =
            !is_bootstrap_address || listeners.iter().all(|at| at.address.is_some());
        let has_timeout = attempts.iter().any(|link| link.tcp.handshake == Handshake::TimedOut);
        let is_persistent = has_timeout || attempts.len() >= MIN_REFUSALS;
        (is_identified && is_persistent).then_some(Unreached { view, listeners, attempts })
    }

    /// Rules out a broker that died, and host names that the `n_reached` addresses with the same
    /// port can account for.
    fn is_misconfigured(&self, topology: &Topology, n_reached: usize) -> bool {
        let has_left =
            |at: &&Listener| topology.brokers.first_omission(at.node, self.view.time).is_some();
        let is_resolved = self.listeners.iter().all(|at| at.address.is_some());
        // The connection that carried the Metadata may have gone to a bootstrap address.
        let may_be_unreached = is_resolved || n_reached <= self.listeners.len();
        may_be_unreached && !self.listeners.iter().any(has_left)
    }
}

fn incident(traffic: &Traffic<'_>, group: &[Unreached<'_>]) -> Incident {
    let attempts: Vec<&Link<'_>> = group.iter().flat_map(|found| found.attempts.clone()).collect();
    let listeners = group.iter().flat_map(|found| &found.listeners);
    let advertised = BTreeSet::from_iter(listeners.map(ToString::to_string));
    let views = group.iter().map(|found| (found.view.exchange.n, found.view));
    let views: BTreeMap<u32, &View> = views.collect();
    let exchanges = || views.values().map(|view| &view.exchange);
    let clients: BTreeSet<String> =
        exchanges().map(|seen| traffic.client(seen).to_string()).collect();
    let mut scope = traffic.scope(exchanges());
    let subject = format!("listener {}", list(&scope.brokers));
    scope.brokers.extend(advertised.iter().cloned());

    let start = attempts.iter().map(|link| link.attempt_start()).min();
    let end = attempts.iter().map(|link| link.tcp.end).max();
    let elapsed = end.zip(start).map_or(0, |(end, start)| end - start);
    let listings = group.iter().filter_map(|found| {
        let (n, listener) = (found.view.exchange.n, found.listeners.first()?);
        let host = FieldRef::response(&["Host"]).beside_int(&["NodeId"], listener.node.id);
        let detail = format!("Metadata advertises {listener} for broker {}", listener.node.id);
        Some((n, traffic.cite_response(n, host, detail)?))
    });
    let listings = BTreeMap::from_iter(listings.rev()).into_values();
    let evidence = listings.chain(attempts.iter().map(|link| link.failed_attempt()));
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
        explained_connections: attempts.iter().map(|link| link.n).collect(),
        ..Incident::new(IncidentKind::AdvertisedListener, subject, evidence.collect())
    }
}
