//! Places the findings on the timeline of their capture.

use std::net::IpAddr;

use super::{Entry, Incident, Root, Scope, Severity, incidents::IncidentKind};
use crate::analysis::history::periods::{Period, Periods};
use crate::analysis::stats::timeline::Span;

/// The most client lanes that one finding adds.
const MAX_CLIENT_LANES: usize = 3;

/// The timeline's span for each finding, in the order of the findings.
pub(crate) fn spans(entries: &[Entry]) -> Vec<Span> {
    let span = |entry: &Entry| {
        let scope = match &entry.root {
            Root::Incident(incident) => subjects(incident),
            Root::Finding(_) => Scope::default(),
        };
        let periods: Periods = periods(entry).into_iter().collect();
        let cited = if entry.severity() > Severity::Note { entry.evidence() } else { &[] };
        Span {
            severity: entry.severity(),
            kind: entry.kind(),
            subject: entry.subject(),
            periods: periods.within(Period::ALWAYS).collect(),
            clients: client_lanes(entry, &scope),
            groups: scope.groups,
            brokers: scope.brokers,
            evidence: cited
                .iter()
                .filter_map(|piece| Some((piece.n?, piece.time?, piece.detail.clone())))
                .collect(),
        }
    };
    entries.iter().map(span).collect()
}

/// The clients at fault, or else those that `scope` has. If it has none, no client gets a lane.
fn client_lanes(entry: &Entry, scope: &Scope) -> Vec<(String, Option<IpAddr>)> {
    let at_fault = entry.who().0.iter().map(|(id, host)| (id.clone(), Some(*host)));
    let mut clients = Vec::from_iter(at_fault.filter(|_| !scope.clients.is_empty()));
    if clients.is_empty() {
        clients.extend(scope.clients.iter().cloned());
    }
    clients.retain(|(id, _)| !id.is_empty());
    clients.truncate(MAX_CLIENT_LANES);
    clients
}

/// The part of an incident's scope that the incident is about. The scope also has the brokers that
/// rightly refused a request, and the clients that a broker kept waiting.
fn subjects(incident: &Incident) -> Scope {
    use IncidentKind::*;
    let mut scope = incident.scope.clone();
    let has_one_client = scope.client_ids().len() == 1;
    match incident.kind {
        BrokerUnavailable | SlowBroker | SlowReplication | LongWait | AdvertisedListener
        | NotForwarded => scope.clients.clear(),
        NetworkStall if !has_one_client => scope.clients.clear(),
        _ if scope.groups.is_empty() && scope.client_ids().is_empty() => {}
        _ => scope.brokers.clear(),
    }
    // A group's lane stands for its members, but not for a producer that holds them back.
    if !scope.groups.is_empty() && !has_one_client && scope.transactional_ids.is_empty() {
        scope.clients.clear();
    }
    scope
}

/// The periods of an incident, or the instants at which any other finding occurred.
fn periods(entry: &Entry) -> Vec<Period> {
    match &entry.root {
        Root::Incident(_) => entry.periods(),
        Root::Finding(_) => {
            let times = entry.evidence().iter().filter_map(|evidence| evidence.time);
            times.map(Period::at).collect()
        }
    }
}
