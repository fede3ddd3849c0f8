//! `advertised-listener`: several brokers advertise one address, so requests reach the wrong one.

use std::collections::{BTreeMap, BTreeSet};

use super::{broker_unavailable::has_error, connections::Connections};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{duration, list},
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    defaults::RETRY_BACKOFF_MAX,
    endings::HANDOVER_ERRORS,
    topology::{Listener, MetadataSnapshot},
};
use crate::protocol::event::{MILLISECOND, counted};
use crate::source::session::Exchange;

/// How long a shared address must keep rejecting requests: three times `retry.backoff.max.ms`,
/// which outlasts a leader change. Sharing alone is no fault, since a proxy can route each request
/// by its content.
const MIN_REJECTED: i64 = 3 * RETRY_BACKOFF_MAX;

/// How many requests a shared address must reject: an attempt and two retries.
const MIN_REJECTIONS: usize = 3;

pub(super) fn detect(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Incident> {
    let topology = &traffic.history.topology;
    let mut shared: BTreeMap<String, (&MetadataSnapshot, Vec<&Listener>, Vec<Exchange>)> =
        BTreeMap::new();
    for (&server, connections) in &connections.by_server {
        let Some((snapshot, listeners)) = topology.shared_listeners(server) else {
            continue;
        };
        let address = list(listeners.iter().map(ToString::to_string).collect::<BTreeSet<_>>());
        let (.., rejected) = shared.entry(address).or_insert((snapshot, listeners, Vec::new()));
        let exchanges = connections.iter().flat_map(|connection| connection.exchanges());
        rejected.extend(exchanges.filter(|exchange| has_error(traffic, exchange, HANDOVER_ERRORS)));
    }
    let incidents = shared.into_iter().filter_map(|(address, found)| {
        let (snapshot, listeners, rejected) = found;
        incident(traffic, &address, snapshot, &listeners, &rejected)
    });
    incidents.collect()
}

fn incident(
    traffic: &Traffic<'_>,
    address: &str,
    snapshot: &MetadataSnapshot,
    listeners: &[&Listener],
    rejected: &[Exchange],
) -> Option<Incident> {
    let times = || rejected.iter().map(Exchange::time);
    let elapsed = times().max()?.saturating_sub(times().min()?);
    if rejected.len() < MIN_REJECTIONS || elapsed < MIN_REJECTED {
        return None;
    }
    let ids = list(listeners.iter().map(|listener| listener.node.id).collect::<BTreeSet<_>>());
    let listing = format!("Metadata advertises {address} for brokers {ids}");
    let rejections = rejected.iter().map(|exchange| {
        let detail = "rejected by a broker that is not the leader or coordinator";
        Evidence::field(exchange, FieldRef::error(None), detail.to_owned())
    });
    let host = FieldRef::response(&["Host"]).beside_int(&["NodeId"], listeners.last()?.node.id);
    let listing = traffic.cite_response(snapshot.exchange.n, host, listing);
    let primary = listing.is_some().then_some(0);
    let evidence = listing.into_iter().chain(rejections).collect();
    Some(Incident {
        primary,
        summary: format!(
            "brokers {ids} advertise the same address, so {} reached the wrong one in {}",
            counted(rejected.len(), "request"),
            duration(elapsed),
        ),
        advice: "give each broker its own host name or port in advertised.listeners, and route \
                 that to this broker alone; a shared load balancer suits only bootstrap.servers"
            .to_owned(),
        scope: traffic.scope(rejected),
        figures: vec![
            ("addresses", 1),
            ("failed_attempts", rejected.len() as i64),
            ("duration_ms", elapsed / MILLISECOND),
        ],
        ..Incident::new(IncidentKind::AdvertisedListener, format!("listener {address}"), evidence)
    })
}
