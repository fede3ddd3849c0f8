//! The result of a detector.

use std::collections::BTreeSet;

use super::kind::{Impact, IncidentKind, Property};
use crate::analysis::check::{
    evidence::{Evidence, Renumbering},
    findings::Extent,
};
use crate::analysis::history::{
    Absence,
    periods::{Period, Periods},
};

/// A failure or wasteful pattern, with its evidence. Strings from the wire are not escaped.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Incident {
    pub(crate) kind: IncidentKind,
    /// What it happened to, such as `topic orders` or `group billing`.
    pub(crate) subject: String,
    /// What happened, with the numbers: a clause without a final full stop.
    pub(crate) summary: String,
    /// The setting or action that usually fixes it: an imperative clause.
    pub(crate) advice: String,
    pub(crate) scope: Scope,
    /// The numbers of the clusters that the evidence comes from. The set is empty if the capture has
    /// only one cluster, or does not show to which cluster the incident's brokers belong.
    pub(super) clusters: BTreeSet<usize>,
    /// The numbers in `summary`, by their JSON names. Durations end in `_ms`.
    pub(crate) figures: Vec<(&'static str, i64)>,
    /// The fields and segments that prove it, in time order; never empty.
    pub(crate) evidence: Vec<Evidence>,
    /// The index of the evidence that the summary names; `None` for the earliest.
    pub(super) primary: Option<usize>,
    /// When it did harm, if its detector knows more than the times of the evidence.
    pub(super) periods: Vec<Period>,
    /// When it ended, if that was after its last evidence began.
    pub(super) end: Option<i64>,
    pub(super) impact: Impact,
    /// Includes the harm of its symptoms.
    pub(super) records: RecordHarm,
    /// The share of the traffic that a note affects, from 0 to 1.
    pub(super) share: f64,
    /// What it assumes did not happen. It stands only if the capture would have shown that.
    pub(super) absences: Vec<Absence>,
    /// Further exchanges whose errors or missing responses it accounts for.
    pub(super) explained_exchanges: Vec<u32>,
    /// Connections on which it accounts for every error and missing response.
    pub(super) explained_connections: Vec<u32>,
    /// The incidents that it caused.
    pub(crate) symptoms: Vec<Incident>,
}

/// What an incident did to records, in ascending order of harm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RecordHarm {
    #[default]
    Intact,
    Duplicated,
    Lost,
}

/// Whom an incident affects.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Scope {
    pub(crate) client_ids: BTreeSet<String>,
    pub(crate) topics: BTreeSet<String>,
    pub(crate) groups: BTreeSet<String>,
    pub(crate) transactional_ids: BTreeSet<String>,
    /// Addresses as `host:port`.
    pub(crate) brokers: BTreeSet<String>,
}

impl Incident {
    /// An incident to be completed with struct update syntax.
    pub(super) fn new(kind: IncidentKind, subject: String, evidence: Vec<Evidence>) -> Incident {
        Incident {
            kind,
            subject,
            summary: String::new(),
            advice: String::new(),
            scope: Scope::default(),
            clusters: BTreeSet::new(),
            figures: Vec::new(),
            evidence,
            primary: None,
            periods: Vec::new(),
            end: None,
            impact: kind.impact(),
            records: if kind.has(Property::LosesRecords) {
                RecordHarm::Lost
            } else if kind.has(Property::DuplicatesRecords) {
                RecordHarm::Duplicated
            } else {
                RecordHarm::Intact
            },
            share: 0.0,
            absences: Vec::new(),
            explained_exchanges: Vec::new(),
            explained_connections: Vec::new(),
            symptoms: Vec::new(),
        }
    }

    /// Makes `piece` the primary evidence. It takes the place of any other in its exchange.
    pub(super) fn naming(mut self, piece: Evidence) -> Incident {
        let is_same_exchange = |other: &Evidence| other.n.is_some() && other.n == piece.n;
        let idx = self
            .evidence
            .iter()
            .position(|other| *other == piece)
            .or_else(|| self.evidence.iter().position(is_same_exchange));
        self.primary = idx.or(Some(self.evidence.len()));
        match idx.and_then(|idx| self.evidence.get_mut(idx)) {
            Some(other) => *other = piece,
            None => self.evidence.push(piece),
        }
        self
    }

    /// Makes the evidence in exchange `n` the primary.
    pub(super) fn naming_exchange(self, n: u32) -> Incident {
        let primary = self.evidence.iter().position(|piece| piece.n == Some(n));
        Incident { primary, ..self }
    }

    pub(super) fn sort_evidence(&mut self) {
        let named = self.primary.and_then(|idx| self.evidence.get(idx)).cloned();
        self.evidence.sort_by_key(|piece| (piece.time, piece.n));
        self.primary =
            named.and_then(|named| self.evidence.iter().position(|piece| *piece == named));
    }

    pub(crate) fn evidence(&self) -> &[Evidence] {
        &self.evidence
    }

    /// The index of the evidence that the summary names.
    pub(crate) fn primary_idx(&self) -> usize {
        self.primary.unwrap_or(0)
    }

    /// The first pieces and the primary one, with the index of that among them.
    pub(crate) fn listed_evidence(&self, extent: Extent) -> (Vec<&Evidence>, usize) {
        let (limit, primary) = (extent.limit(), self.primary_idx());
        let beyond = self.evidence.get(primary).filter(|_| primary >= limit);
        (self.evidence.iter().take(limit).chain(beyond).collect(), primary.min(limit))
    }

    /// The separate times at which it happened, in time order.
    pub(crate) fn periods(&self) -> Vec<Period> {
        let merged = Periods::from_iter(self.periods.iter().copied());
        let separate = Vec::from_iter(merged.within(Period::ALWAYS));
        match separate.is_empty() {
            true => Vec::from_iter(self.period()),
            false => separate,
        }
    }

    pub(in crate::analysis::check) fn renumber(
        &mut self,
        exchange: Renumbering<'_>,
        connection: Renumbering<'_>,
    ) {
        for piece in &mut self.evidence {
            piece.renumber(exchange, connection);
        }
        for symptom in &mut self.symptoms {
            symptom.renumber(exchange, connection);
        }
    }

    /// From the first evidence to its end, in nanoseconds since 1970.
    pub(crate) fn period(&self) -> Option<Period> {
        let times = || self.evidence.iter().filter_map(|seen| seen.time);
        Some(Period::new(times().min()?, times().max().max(self.end)?))
    }
}

impl Scope {
    /// Whether both name the same client, topic, group or transactional id.
    pub(super) fn overlaps(&self, other: &Scope) -> bool {
        !(self.client_ids.is_disjoint(&other.client_ids)
            && self.topics.is_disjoint(&other.topics)
            && self.groups.is_disjoint(&other.groups)
            && self.transactional_ids.is_disjoint(&other.transactional_ids))
    }
}
