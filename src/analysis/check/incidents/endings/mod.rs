//! Detectors for connections whose ending harmed the client.

mod idle_timeout;
mod refused_writes;
mod request_too_large;
mod sasl_session_expiry;
mod tls;

use std::collections::BTreeMap;

use super::{
    Detector, connections::scope_of, incident::Incident, kind::IncidentKind,
    requests::wording::clients, traffic::Traffic,
};
use crate::analysis::check::evidence::{Evidence, SegmentRef};
use crate::analysis::history::endings::TcpConnection;

pub(super) const DETECTORS: &[Detector] = &[detect];

fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let connections = &traffic.endings.connections;
    let mut incidents = tls::detect(traffic, connections);
    incidents.extend(request_too_large::detect(traffic, connections));
    incidents.extend(idle_timeout::detect(traffic, connections));
    incidents.extend(sasl_session_expiry::detect(traffic, connections));
    incidents.extend(refused_writes::detect(traffic, connections));
    incidents
}

/// Groups connections by `key`, and omits the connections for which `key` returns `None`.
fn group<'l, K: Ord>(
    connections: impl IntoIterator<Item = &'l TcpConnection<'l>>,
    key: impl Fn(&TcpConnection<'_>) -> Option<K>,
) -> BTreeMap<K, Vec<&'l TcpConnection<'l>>> {
    let mut groups: BTreeMap<K, Vec<_>> = BTreeMap::new();
    for connection in connections {
        if let Some(key) = key(connection) {
            groups.entry(key).or_default().push(connection);
        }
    }
    groups
}

/// An incident about the clients of `connections`. `cite` gives the TCP segment and the description
/// that are each connection's evidence.
fn incident(
    traffic: &Traffic<'_>,
    kind: IncidentKind,
    connections: &[&TcpConnection<'_>],
    cite: impl Fn(&TcpConnection<'_>) -> (SegmentRef, String),
) -> Incident {
    let subject = clients(connections.iter().map(|connection| connection.client(traffic)));
    let evidence = connections.iter().map(|connection| {
        let (segment, detail) = cite(connection);
        let time = connection.ending.sent.unwrap_or(connection.tcp.start);
        Evidence { n: connection.ending.pending, ..Evidence::segment(segment, Some(time), detail) }
    });
    Incident {
        scope: scope_of(traffic, connections),
        explained_connections: connections.iter().map(|connection| connection.n).collect(),
        ..Incident::new(kind, subject, evidence.collect())
    }
}
