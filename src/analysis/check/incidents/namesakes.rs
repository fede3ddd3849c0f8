//! Merges the incidents that the pods of one application have alike.
//!
//! Causes are found first, host by host, so that a merge links nothing. Incidents stay apart if they
//! differ in more than their hosts and numbers, since unrelated applications share a default id.

use std::collections::{BTreeSet, HashMap};

use super::{incident::Incident, kind::IncidentKind, network::connection_churn, traffic::Traffic};
use crate::analysis::check::Who;
use crate::protocol::event::{Text, counted};

/// The incidents, and their symptoms, with equal ones about one client id as one. Of equal ones, that
/// with the most evidence must come first.
pub(super) fn merge(incidents: Vec<Incident>, traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut sets: Vec<Vec<Incident>> = Vec::new();
    let mut by_key: HashMap<_, Vec<usize>> = HashMap::new();
    for incident in incidents {
        let candidates = by_key.entry(key(&incident)).or_default();
        let is_alike = |idx: &&usize| {
            sets.get(**idx).and_then(|set| set.first()).is_some_and(|it| are_alike(it, &incident))
        };
        let idx = candidates.iter().take(MAX_COMPARED).find(is_alike).copied();
        match idx.and_then(|idx| sets.get_mut(idx)) {
            Some(set) => set.push(incident),
            None => {
                candidates.push(sets.len());
                sets.push(vec![incident]);
            }
        }
    }
    let merged = sets.into_iter().filter_map(|set| combined(set, traffic));
    Vec::from_iter(merged.map(|mut incident| {
        if incident.worse_symptom_idx.is_none() {
            incident.symptoms = merge(incident.symptoms, traffic);
        }
        incident
    }))
}

/// Bounds the time for thousands of unlike incidents about one id, of which later ones stay apart.
const MAX_COMPARED: usize = 64;

fn key(incident: &Incident) -> impl std::hash::Hash + Eq + use<> {
    let Incident { kind, subject, advice, clusters, scope, figures, .. } = incident;
    // The figures of a kind tell its variants apart, but those of churn are computed again.
    let figures = figures.iter().filter(|_| *kind != IncidentKind::ConnectionChurn);
    let figures = Vec::from_iter(figures.map(|&(name, _)| name));
    let owners = (scope.groups.clone(), scope.transactional_ids.clone());
    (*kind, subject.clone(), advice.clone(), clusters.clone(), owners, figures)
}

/// Whether two incidents with the same [`key`] are about one client id at different hosts.
fn are_alike(first: &Incident, other: &Incident) -> bool {
    let is_about_id = first.subject.names().any(|id| first.subject == Text::named("client", id));
    let (topics, other_topics) = (&first.scope.topics, &other.scope.topics);
    let have_same_work = topics == other_topics || !topics.is_disjoint(other_topics);
    let hosts = BTreeSet::from_iter(first.who().hosts());
    is_about_id
        && have_same_work
        && (first.impact, first.records) == (other.impact, other.records)
        && first.worse_symptom_idx.or(other.worse_symptom_idx).is_none()
        && !other.who().0.is_empty()
        && other.who().hosts().iter().all(|host| !hosts.contains(host))
}

/// The first of `set`, with the evidence, scope and symptoms of all.
fn combined(set: Vec<Incident>, traffic: &Traffic<'_>) -> Option<Incident> {
    let has_periods = set.iter().any(|incident| !incident.periods.is_empty());
    let periods = Vec::from_iter(set.iter().filter(|_| has_periods).flat_map(Incident::periods));
    let who = Who(Vec::from_iter(set.iter().flat_map(|incident| incident.who().0.clone())));
    let mut others = set.into_iter();
    let mut all = others.next()?;
    let Some(host) = all.who().hosts().first().copied().filter(|_| others.len() > 0) else {
        return Some(all);
    };
    let n_others = who.hosts().len() - all.who().hosts().len();
    (all.periods, all.who, all.primary) = (periods, Some(who), Some(all.primary_idx()));
    for other in others {
        all.evidence.extend(other.evidence);
        all.explained_exchanges.extend(other.explained_exchanges);
        all.explained_connections.extend(other.explained_connections);
        all.symptoms.extend(other.symptoms);
        all.scope.clients.extend(other.scope.clients);
        all.scope.topics.extend(other.scope.topics);
        all.scope.partitions.extend(other.scope.partitions);
        all.scope.brokers.extend(other.scope.brokers);
        (all.end, all.share) = (all.end.max(other.end), all.share.max(other.share));
    }
    all.sort_evidence();
    if all.kind == IncidentKind::ConnectionChurn {
        connection_churn::describe(&mut all, traffic);
    } else {
        let others = counted(n_others, "other host");
        all.summary = format!("at {host}, {}; it also happened at {others}", all.summary);
    }
    Some(all)
}
