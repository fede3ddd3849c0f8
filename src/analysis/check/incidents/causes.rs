//! Attributes symptoms to their cause.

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
use crate::analysis::history::periods::Period;
use crate::protocol::event::{SECOND, Severity};

/// How far outside the period of its cause a symptom may lie: the clients' longest default
/// backoff between retries (`reconnect.backoff.max.ms`, `retry.backoff.max.ms`).
const PERIOD_MARGIN: i64 = SECOND;

/// How long before its cause the evidence of an effect may begin, since it opens with the last good
/// state: `auto.commit.interval.ms`.
const MAX_LEAD: i64 = 5 * SECOND;

/// How long after its cause a client may take to notice a discontinuity (`request.timeout.ms`).
const MAX_NOTICE: i64 = 30 * SECOND;

/// Moves each incident under the root of the chain that caused it. Their evidence must be in time
/// order.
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
        let own_idx = separate.is_some().then_some(roots.len());
        root_of.extend(own_idx.or(root_idx));
        roots.extend(separate);
    }
    roots
}

impl Incident {
    /// Whether two incidents are known to be in different clusters, where equal names of topics,
    /// groups and clients do not imply any relation.
    fn is_in_other_cluster_than(&self, other: &Incident) -> bool {
        !self.clusters.is_empty()
            && !other.clusters.is_empty()
            && self.clusters.is_disjoint(&other.clusters)
    }

    /// Makes `effect` a symptom, or returns it if it must be read before its cause.
    fn absorb(&mut self, mut effect: Incident) -> Option<Incident> {
        if effect.kind == IncidentKind::PersistentError {
            // Its errors are listed under the cause in any case.
            let failed = effect.evidence.iter().filter_map(|seen| seen.n);
            self.explained_exchanges.extend(failed);
            return None;
        }
        // A stall passes, but what it did to the records stays.
        if self.kind == IncidentKind::NetworkStall && effect.records > RecordHarm::Intact {
            effect.summary += &format!(". The cause was a network stall ({})", self.subject);
            return Some(effect);
        }
        if let Some(harm) = self.further_harm(&effect) {
            let (subject, summary) = (&effect.subject, &effect.summary);
            self.summary += &format!(". As a result, {harm} ({subject}: {summary})");
            self.advice += &format!("; also {}", effect.advice);
            self.records = self.records.max(effect.records);
        }
        self.symptoms.push(effect);
        None
    }

    /// What an effect did to records, if that is worse than what this incident names.
    fn further_harm(&self, effect: &Incident) -> Option<&'static str> {
        match (effect.kind, effect.records) {
            (_, records) if records <= self.records => None,
            (_, RecordHarm::Duplicated) => Some("records were duplicated"),
            (IncidentKind::LostRecords | IncidentKind::BrokenGuarantee, _) => {
                Some("records were lost")
            }
            _ => Some("records were skipped"),
        }
    }
}

/// The possible causes, indexed so that an effect meets only those related to it.
#[derive(Default)]
struct Candidates<'i> {
    all: Vec<(&'i Incident, Option<Period>)>,
    /// Ascending indices into `all`.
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
    /// `kinds` are those of all incidents.
    fn push(&mut self, cause: &'i Incident, kinds: &BTreeSet<IncidentKind>) {
        if kinds.iter().any(|&effect| cause.kind.can_cause(effect)) {
            let cited = cause.evidence.iter().filter_map(|seen| seen.n);
            let exchanges = cited.chain(cause.explained_exchanges.iter().copied());
            let connections = cause.explained_connections.iter().copied();
            let subjects = exchanges
                .map(SharedSubject::Exchange)
                .chain(connections.map(SharedSubject::Connection));
            for subject in subjects.chain(parties(cause)) {
                let linked = self.by_subject.entry((cause.kind, subject)).or_default();
                if linked.last() != Some(&self.all.len()) {
                    linked.push(self.all.len());
                }
            }
        }
        self.all.push((cause, cause.period()));
    }

    /// The first candidate that accounts for `effect`.
    fn cause_of(&self, effect: &'i Incident, kinds: &BTreeSet<IncidentKind>) -> Option<usize> {
        // Candidates are sorted by kind.
        let mut kinds = kinds.iter().filter(|kind| kind.can_cause(effect.kind));
        kinds.find_map(|&kind| {
            let linked =
                |subject| self.by_subject.get(&(kind, subject)).into_iter().flatten().copied();
            let mut explained: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
            for (evidence_idx, seen) in effect.evidence.iter().enumerate() {
                let subjects = [
                    seen.n.map(SharedSubject::Exchange),
                    seen.connection.map(SharedSubject::Connection),
                ];
                for cause_idx in subjects.into_iter().flatten().flat_map(linked) {
                    explained.entry(cause_idx).or_default().insert(evidence_idx);
                }
            }
            let is_cause = |idx: &usize| self.is_cause(*idx, effect, explained.get(idx));
            let explicit = explained.keys().copied().find(is_cause);
            let concurrent = parties(effect).filter_map(|party| linked(party).find(is_cause));
            concurrent.chain(explicit).min()
        })
    }

    /// Whether a candidate accounts for most of the evidence of `effect`: explicitly, as for the
    /// indices in `explained`, or by affecting the same party first and at the same time.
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
        // A few early occurrences of a frequent effect may be ordinary ones.
        let onset_idx = evidence.len() / 10;
        let onset = evidence.get(onset_idx).and_then(|seen| seen.time);
        let precedes = |period: &Period| {
            onset >= Some(period.start.saturating_sub(MAX_LEAD))
                || cause.kind.has(Property::ShowsLate)
                || kind.has(Property::Discontinuity)
        };
        let after = match kind.has(Property::Discontinuity) {
            true => MAX_NOTICE,
            false => PERIOD_MARGIN,
        };
        let concurrent = period
            .filter(precedes)
            .map(|Period { start, end }| {
                let start = Some(start.saturating_sub(PERIOD_MARGIN));
                let end = Some(end.saturating_add(after));
                evidence.partition_point(|seen| seen.time < start)
                    ..evidence.partition_point(|seen| seen.time <= end)
            })
            .filter(|range| !range.is_empty() && cause.scope.overlaps(&effect.scope))
            .unwrap_or_default();
        let is_onset_explained = explained.is_some_and(|indices| indices.contains(&onset_idx));
        if !is_onset_explained && period.is_some_and(|period| !precedes(&period)) {
            return false;
        }
        let others = explained.into_iter().flatten().filter(|idx| !concurrent.contains(idx));
        // These can outlast their cause, so it is enough that they began with it.
        let is_aftermath = kind.has(Property::Discontinuity)
            || kind.has(Property::Lasting)
            || kind == IncidentKind::ConsumerLag;
        is_aftermath && !concurrent.is_empty()
            || (concurrent.len() + others.count()) * 2 > evidence.len()
    }
}

fn parties(incident: &Incident) -> impl Iterator<Item = SharedSubject<'_>> {
    let scope = &incident.scope;
    scope
        .client_ids
        .iter()
        .map(|id| SharedSubject::Client(id))
        .chain(scope.topics.iter().map(|name| SharedSubject::Topic(name)))
        .chain(scope.groups.iter().map(|id| SharedSubject::Group(id)))
        .chain(scope.transactional_ids.iter().map(|id| SharedSubject::TransactionalId(id)))
}

/// The incident that accounts for each exchange and connection, as an index and its severity.
#[derive(Debug, Default)]
pub(in crate::analysis::check) struct Causes {
    by_exchange: HashMap<u32, (usize, Severity)>,
    by_connection: HashMap<u32, (usize, Severity)>,
}

impl Causes {
    /// Where several of `incidents` account for something, the first is its cause.
    pub(in crate::analysis::check) fn of(incidents: &[Incident]) -> Causes {
        let mut causes = Causes::default();
        for (at, root) in incidents.iter().enumerate() {
            let cause = (at, root.kind.severity());
            for incident in std::iter::once(root).chain(&root.symptoms) {
                let evidence = incident.evidence.iter().filter_map(|seen| seen.n);
                for n in evidence.chain(incident.explained_exchanges.iter().copied()) {
                    causes.by_exchange.entry(n).or_insert(cause);
                }
                for &connection in &incident.explained_connections {
                    causes.by_connection.entry(connection).or_insert(cause);
                }
            }
        }
        causes
    }

    /// The cause of an occurrence. A symptom is never hidden under a less severe incident.
    pub(in crate::analysis::check) fn cause(
        &self,
        seen: &Occurrence,
        severity: Severity,
    ) -> Option<usize> {
        let causes = [
            seen.n.and_then(|n| self.by_exchange.get(&n)),
            seen.connection.and_then(|n| self.by_connection.get(&n)),
        ];
        let eligible = causes.into_iter().flatten().filter(|(_, of)| *of >= severity);
        eligible.map(|&(at, _)| at).min()
    }
}
