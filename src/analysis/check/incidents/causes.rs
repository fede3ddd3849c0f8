//! Lists each incident under the incident that caused it.
//!
//! The table of kinds must allow the pair, and both must be in one cluster. The cause must then
//! cite most of the effect's exchanges or connections, or affect the same client, topic, group or
//! transactional id at the same time. For example, if a broker is down from 10 s to 40 s, the
//! failed writes of its producers from 11 s to 41 s are a symptom of the outage.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use foldhash::HashMap;

use super::{
    incident::{Incident, RecordHarm},
    kind::{IncidentKind, Property},
};
use crate::analysis::check::findings::Occurrence;
use crate::analysis::history::{
    defaults::{AUTO_COMMIT_INTERVAL, REQUEST_TIMEOUT, RETRY_BACKOFF_MAX},
    periods::Period,
};
use crate::protocol::event::Severity;

/// How far outside the period of its cause a symptom may lie. Clients notice a recovery only at
/// their next retry, at most `retry.backoff.max.ms` or `reconnect.backoff.max.ms` later.
const PERIOD_MARGIN: i64 = RETRY_BACKOFF_MAX;

/// How long before its cause the evidence of an effect may begin. Evidence often starts with the
/// last good state, such as an offset commit that is up to `auto.commit.interval.ms` old.
const MAX_LEAD: i64 = AUTO_COMMIT_INTERVAL;

/// How long after its cause a jump in offsets may show, because a client may first wait
/// `request.timeout.ms` for a failed broker.
const MAX_NOTICE: i64 = REQUEST_TIMEOUT;

/// Moves each incident into the symptoms of its root cause, and returns the root causes. The
/// evidence of each incident must be in time order.
pub(super) fn fold(mut incidents: Vec<Incident>) -> Vec<Incident> {
    incidents.sort_by(|a, b| {
        let precedence = |incident: &Incident| (incident.kind, Reverse(incident.evidence.len()));
        (precedence(a), &a.subject).cmp(&(precedence(b), &b.subject))
    });
    let kinds: BTreeSet<IncidentKind> = incidents.iter().map(|incident| incident.kind).collect();
    let mut candidates = Candidates::default();
    let mut causes = Vec::new();
    for incident in &incidents {
        causes.push(candidates.cause_of(incident, &kinds));
        candidates.push(incident, &kinds);
    }
    let mut roots: Vec<Incident> = Vec::new();
    let mut root_of: Vec<usize> = Vec::new();
    for (incident, cause) in incidents.into_iter().zip(causes) {
        let root_idx = cause.and_then(|idx| root_of.get(idx).copied());
        let separate = match root_idx.and_then(|idx| roots.get_mut(idx)) {
            Some(root) => root.absorb(incident),
            None => Some(incident),
        };
        let new_root_idx = separate.is_some().then_some(roots.len());
        root_of.extend(new_root_idx.or(root_idx));
        roots.extend(separate);
    }
    roots.into_iter().map(Incident::naming_worse_symptom).collect()
}

impl Incident {
    /// Whether two incidents are known to be in different clusters, where equal names of topics,
    /// groups and clients do not imply any relation.
    fn is_in_other_cluster_than(&self, other: &Incident) -> bool {
        !self.clusters.is_empty()
            && !other.clusters.is_empty()
            && self.clusters.is_disjoint(&other.clusters)
    }

    /// Makes `effect` a symptom of this incident. Returns `effect` instead if it matters more than
    /// its cause, and so must remain a finding of its own.
    fn absorb(&mut self, mut effect: Incident) -> Option<Incident> {
        if effect.kind == IncidentKind::PersistentError {
            // The error responses are listed under the cause, so a `persistent-error` symptom would
            // only repeat them.
            let failed = effect.evidence.iter().filter_map(|piece| piece.n);
            self.explained_exchanges.extend(failed);
            return None;
        }
        if effect.figure("allowed_ms").is_some() {
            // A timeout that is shorter than the request allows is wrong whatever delays the response.
            self.advice += &format!("; also {}", effect.advice);
        } else if effect.kind == IncidentKind::NoProgress {
            // The cause already says that the client got nothing done.
            self.explained_connections.extend(effect.explained_connections);
            return None;
        }
        // Lost or duplicated records matter more than the network stall that caused them.
        if self.kind == IncidentKind::NetworkStall && effect.records > RecordHarm::Intact {
            effect.summary += &format!(". The cause was a network stall ({})", self.subject);
            return Some(effect);
        }
        if effect.records > self.records {
            self.advice += &format!("; also {}", effect.advice);
            self.records = effect.records;
            self.worse_symptom_idx = Some(self.symptoms.len());
        }
        self.symptoms.push(effect);
        None
    }

    /// If the headline is about a symptom, makes the proof of that symptom the primary evidence.
    fn naming_worse_symptom(self) -> Incident {
        let proof =
            self.worse_symptom().and_then(|symptom| symptom.evidence.get(symptom.primary_idx()));
        let Some(proof) = proof.cloned() else {
            return self;
        };
        let mut incident = Incident { periods: self.periods(), ..self }.naming(proof);
        incident.sort_evidence();
        incident
    }
}

/// The incidents that may be causes, indexed so that an effect is compared only with incidents that
/// share an exchange, a connection or a name with it.
#[derive(Default)]
struct Candidates<'i> {
    all: Vec<(&'i Incident, Option<Period>)>,
    /// The incidents of each kind that concern each subject, as ascending indices into `all`.
    by_subject: HashMap<(IncidentKind, SharedSubject<'i>), Vec<usize>>,
}

/// What a cause and its effect can have in common.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum SharedSubject<'i> {
    Exchange(u32),
    Connection(u32),
    Client(&'i str),
    Topic(&'i str),
    Group(&'i str),
    TransactionalId(&'i str),
}

impl<'i> Candidates<'i> {
    /// Adds a possible cause. It is indexed only if it can cause one of `kinds`, the kinds of
    /// incidents that the capture has.
    fn push(&mut self, cause: &'i Incident, kinds: &BTreeSet<IncidentKind>) {
        if kinds.iter().any(|&effect| cause.kind.can_cause(effect)) {
            let connections = cause.explained_connections.iter().copied();
            let subjects = cause
                .exchanges()
                .map(SharedSubject::Exchange)
                .chain(connections.map(SharedSubject::Connection));
            for subject in subjects.chain(affected_names(cause)) {
                let related = self.by_subject.entry((cause.kind, subject)).or_default();
                if related.last() != Some(&self.all.len()) {
                    related.push(self.all.len());
                }
            }
        }
        self.all.push((cause, cause.period()));
    }

    /// The index of the first incident that qualifies as the cause of `effect`.
    fn cause_of(&self, effect: &'i Incident, kinds: &BTreeSet<IncidentKind>) -> Option<usize> {
        // Incidents are sorted by kind, so the first kind with a match has the first cause.
        let mut kinds = kinds.iter().filter(|kind| kind.can_cause(effect.kind));
        kinds.find_map(|&kind| {
            let related =
                |subject| self.by_subject.get(&(kind, subject)).into_iter().flatten().copied();
            let mut explained: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
            for (evidence_idx, piece) in effect.evidence.iter().enumerate() {
                let subjects = [
                    piece.n.map(SharedSubject::Exchange),
                    piece.connection.map(SharedSubject::Connection),
                ];
                for cause_idx in subjects.into_iter().flatten().flat_map(related) {
                    explained.entry(cause_idx).or_default().insert(evidence_idx);
                }
            }
            let is_cause = |idx: &usize| self.is_cause(*idx, effect, explained.get(idx));
            let explicit = explained.keys().copied().find(is_cause);
            let concurrent = affected_names(effect).filter_map(|name| related(name).find(is_cause));
            concurrent.chain(explicit).min()
        })
    }

    /// Whether an incident explains more than half of the evidence of `effect`. It explains the
    /// pieces whose exchange or connection it cites (their indices are in `explained`). If it began
    /// first and affects the same client, topic, group or transactional id, it also explains all
    /// pieces during its period.
    fn is_cause(
        &self,
        cause_idx: usize,
        effect: &Incident,
        explained: Option<&BTreeSet<usize>>,
    ) -> bool {
        let Some(&(cause, period)) = self.all.get(cause_idx) else {
            return false;
        };
        let is_milder = cause.impact > effect.impact;
        if is_milder || cause.is_in_other_cluster_than(effect) {
            return false;
        }
        let evidence = &effect.evidence;
        let kind = effect.kind;
        // The first tenth of an effect's evidence is ignored when dating its start, because healthy
        // traffic also has a few such events, such as Metadata requests.
        let onset_idx = evidence.len() / 10;
        let onset = evidence.get(onset_idx).and_then(|piece| piece.time);
        let precedes = |period: &Period| {
            onset >= Some(period.start.saturating_sub(MAX_LEAD))
                || cause.kind.has(Property::ShowsLate)
                || kind.has(Property::Discontinuity)
        };
        let after = if kind.has(Property::Discontinuity) { MAX_NOTICE } else { PERIOD_MARGIN };
        let concurrent = period
            .filter(precedes)
            .map(|Period { start, end }| {
                let start = Some(start.saturating_sub(PERIOD_MARGIN));
                let end = Some(end.saturating_add(after));
                evidence.partition_point(|piece| piece.time < start)
                    ..evidence.partition_point(|piece| piece.time <= end)
            })
            .filter(|range| !range.is_empty() && cause.scope.overlaps(&effect.scope))
            .unwrap_or_default();
        let is_onset_explained = explained.is_some_and(|indices| indices.contains(&onset_idx));
        if !is_onset_explained && period.is_some_and(|period| !precedes(&period)) {
            return false;
        }
        let others = explained.into_iter().flatten().filter(|idx| !concurrent.contains(idx));
        // Lag, lasting states and jumps in offsets can outlast their cause, so one piece of
        // evidence during the cause is enough.
        let is_aftermath = kind.has(Property::Discontinuity)
            || kind.has(Property::Lasting)
            || kind == IncidentKind::ConsumerLag;
        is_aftermath && !concurrent.is_empty()
            || (concurrent.len() + others.count()) * 2 > evidence.len()
    }
}

fn affected_names(incident: &Incident) -> impl Iterator<Item = SharedSubject<'_>> {
    let scope = &incident.scope;
    scope
        .client_ids
        .iter()
        .map(|id| SharedSubject::Client(id))
        .chain(scope.topics.iter().map(|name| SharedSubject::Topic(name)))
        .chain(scope.groups.iter().map(|id| SharedSubject::Group(id)))
        .chain(scope.transactional_ids.iter().map(|id| SharedSubject::TransactionalId(id)))
}

/// For each exchange and connection, the index and severity of the incident that explains its
/// errors and missing responses.
#[derive(Debug, Default)]
pub(in crate::analysis::check) struct Causes {
    by_exchange: HashMap<u32, (usize, Severity)>,
    by_connection: HashMap<u32, (usize, Severity)>,
}

impl Causes {
    /// If several incidents explain the same exchange or connection, the first incident wins.
    pub(in crate::analysis::check) fn of(incidents: &[Incident]) -> Causes {
        let mut causes = Causes::default();
        for (idx, root) in incidents.iter().enumerate() {
            let cause = (idx, root.severity());
            for incident in root.with_symptoms() {
                for n in incident.exchanges() {
                    causes.by_exchange.entry(n).or_insert(cause);
                }
                for &connection in &incident.explained_connections {
                    causes.by_connection.entry(connection).or_insert(cause);
                }
            }
        }
        causes
    }

    /// The index of the incident that explains an occurrence of a finding. A symptom is never
    /// listed under a less severe incident.
    pub(in crate::analysis::check) fn cause(
        &self,
        occurrence: &Occurrence,
        severity: Severity,
    ) -> Option<usize> {
        let causes = [
            occurrence.n.and_then(|n| self.by_exchange.get(&n)),
            occurrence.connection.and_then(|n| self.by_connection.get(&n)),
        ];
        let eligible =
            causes.into_iter().flatten().filter(|(_, cause_severity)| *cause_severity >= severity);
        eligible.map(|&(idx, _)| idx).min()
    }
}
