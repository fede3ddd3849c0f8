//! Merges the incidents that the pods of one application have alike, so that one fix serves them all.
//!
//! Causes are found first, host by host, so that a merge links nothing. Incidents stay apart if they
//! differ in more than their hosts and numbers, since unrelated applications share a default id.

use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap},
};

use super::{
    figure::Figure, incident::Incident, kind::IncidentKind, network::connection_churn,
    traffic::ClientKey,
};
use crate::analysis::check::Who;
use crate::analysis::history::History;
use crate::protocol::event::{Text, counted};

/// The incidents, and their symptoms, with equal ones about one client id as one.
pub(super) fn merge(incidents: Vec<Incident>, history: &History<'_>) -> Vec<Incident> {
    let mut groups = SoleGroups::new();
    for (id, group) in &history.offsets().groups {
        for &client in group.clients.keys() {
            groups.entry(client).and_modify(|sole| *sole = None).or_insert(Some(id.as_str()));
        }
    }
    merge_with(incidents, &groups, history)
}

/// The group of each client that has any; `None` if it has several, such as a new one for each run.
type SoleGroups<'h> = HashMap<ClientKey<'h>, Option<&'h str>>;

/// Incidents that become one.
struct Namesakes<'h> {
    incidents: Vec<Incident>,
    /// The group of their clients, if that of any is known. A Fetch request does not name it.
    group: Option<&'h str>,
}

fn merge_with(
    incidents: Vec<Incident>,
    groups: &SoleGroups<'_>,
    history: &History<'_>,
) -> Vec<Incident> {
    let mut sets: Vec<Namesakes<'_>> = Vec::new();
    let mut by_key: HashMap<_, Vec<usize>> = HashMap::new();
    for incident in incidents {
        let group = incident.who().clients().find_map(|client| *groups.get(&client)?);
        let candidates = by_key.entry(key(&incident)).or_default();
        let is_alike = |set: &Namesakes<'_>| {
            set.group.zip(group).is_none_or(|(one, other)| one == other)
                && set.incidents.first().is_some_and(|first| are_alike(first, &incident))
        };
        let mut compared = candidates.iter().copied().take(MAX_COMPARED);
        let idx = compared.find(|&idx| sets.get(idx).is_some_and(is_alike));
        match idx.and_then(|idx| sets.get_mut(idx)) {
            Some(set) => {
                set.incidents.push(incident);
                set.group = set.group.or(group);
            }
            None => {
                candidates.push(sets.len());
                sets.push(Namesakes { incidents: vec![incident], group });
            }
        }
    }
    let merged = sets.into_iter().filter_map(|set| combined(set.incidents, history));
    Vec::from_iter(merged.map(|mut incident| {
        if incident.worse_symptom_idx.is_none() {
            incident.symptoms = merge_with(incident.symptoms, groups, history);
        }
        incident
    }))
}

/// Bounds the time for thousands of unlike incidents about one id, of which later ones stay apart.
const MAX_COMPARED: usize = 64;

fn key(incident: &Incident) -> impl std::hash::Hash + Eq + use<> {
    let Incident { kind, subject, advice, targets, clusters, scope, figures, .. } = incident;
    // The figures of a kind tell its variants apart, but those of churn are computed again.
    let figures = figures.iter().filter(|_| *kind != IncidentKind::ConnectionChurn);
    let figures = Vec::from_iter(figures.map(|&(name, _)| name));
    let owners = (scope.groups.clone(), scope.transactional_ids.clone());
    (*kind, subject.clone(), advice.clone(), targets.clone(), clusters.clone(), owners, figures)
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
        && !hosts.is_empty()
        && !other.who().0.is_empty()
        && other.who().hosts().iter().all(|host| !hosts.contains(host))
}

/// The worst of `set`, with the evidence, periods, scope and symptoms of all.
fn combined(mut set: Vec<Incident>, history: &History<'_>) -> Option<Incident> {
    if set.len() == 1 {
        return set.pop();
    }
    set.sort_by_key(|incident| Reverse((harm(incident), incident.evidence.len())));
    let periods = Vec::from_iter(set.iter().flat_map(Incident::periods));
    let who = Who(Vec::from_iter(set.iter().flat_map(|incident| incident.who().0.clone())));
    let mut others = set.into_iter();
    let mut all = others.next()?;
    let host = *who.hosts().first()?;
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
        connection_churn::describe(&mut all, history);
    } else {
        let others = counted(n_others, "other host");
        all.summary = format!("at {host}, {}; it also happened at {others}", all.summary);
    }
    Some(all)
}

/// The figures that measure an incident's harm, the decisive one first. Other kinds cite each harmful
/// event, so their evidence is the measure. That of these may shrink as the harm grows: a slower
/// consumer fetches less often.
fn harm(incident: &Incident) -> Vec<Option<i64>> {
    use IncidentKind::*;
    let figures: &[Figure] = match incident.kind {
        ConsumerLag => &[Figure::DelayMs, Figure::PeakLag],
        StuckConsumer | NoProgress | StaleLeader => &[Figure::DurationMs],
        NewGroupSkip => &[Figure::SkippedOffsets],
        AbortedReads => &[Figure::Records],
        MinBytesWait => &[Figure::LongestMs],
        _ => &[],
    };
    figures.iter().map(|&figure| incident.figure(figure)).collect()
}
