//! Detectors for connections whose ending harmed the client.

mod idle_timeout;
mod refused_writes;
mod request_too_large;
mod sasl_session_expiry;
mod tls;

use std::collections::BTreeMap;

use super::{
    Detector, incident::Incident, kind::IncidentKind, links::scope_of, requests::wording::clients,
    traffic::Traffic,
};
use crate::analysis::check::evidence::{Evidence, SegmentRef};
use crate::analysis::history::endings::Link;

pub(super) const DETECTORS: &[Detector] = &[detect];

fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let links = &traffic.endings.links;
    let mut incidents = tls::detect(traffic, links);
    incidents.extend(request_too_large::detect(traffic, links));
    incidents.extend(idle_timeout::detect(traffic, links));
    incidents.extend(sasl_session_expiry::detect(traffic, links));
    incidents.extend(refused_writes::detect(traffic, links));
    incidents
}

/// Groups the connections that have a `key`.
fn group<'l, K: Ord>(
    links: impl IntoIterator<Item = &'l Link<'l>>,
    key: impl Fn(&Link<'_>) -> Option<K>,
) -> BTreeMap<K, Vec<&'l Link<'l>>> {
    let mut groups: BTreeMap<K, Vec<_>> = BTreeMap::new();
    for link in links {
        if let Some(key) = key(link) {
            groups.entry(key).or_default().push(link);
        }
    }
    groups
}

/// An incident of the clients of `links`, with the segment of each that `cite` describes as evidence.
fn incident(
    traffic: &Traffic<'_>,
    kind: IncidentKind,
    links: &[&Link<'_>],
    cite: impl Fn(&Link<'_>) -> (SegmentRef, String),
) -> Incident {
    let subject = clients(links.iter().map(|link| link.client(traffic)));
    let evidence = links.iter().map(|link| {
        let (segment, detail) = cite(link);
        let time = link.ending.sent.unwrap_or(link.tcp.start);
        Evidence { n: link.ending.pending, ..Evidence::segment(segment, Some(time), detail) }
    });
    Incident {
        scope: scope_of(traffic, links),
        explained_connections: links.iter().map(|link| link.n).collect(),
        ..Incident::new(kind, subject, evidence.collect())
    }
}
