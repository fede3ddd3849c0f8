//! The result of a detector.

use std::collections::BTreeSet;

use super::kind::{Impact, IncidentKind};
use crate::analysis::check::{
    evidence::{Evidence, Renumbering},
    findings::Occurrence,
};
use crate::analysis::stats::history::Absence;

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
    /// The numbers in `summary`, by their JSON names. Durations end in `_ms`.
    pub(crate) figures: Vec<(&'static str, i64)>,
    /// The exchanges or connections that prove it, in time order; never empty.
    pub(crate) evidence: Vec<Occurrence>,
    pub(super) cited: Vec<Evidence>,
    /// The separate times at which it happened, if there were several.
    pub(super) periods: Vec<(i64, i64)>,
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
    pub(super) fn new(kind: IncidentKind, subject: String, evidence: Vec<Occurrence>) -> Incident {
        Incident {
            kind,
            subject,
            summary: String::new(),
            advice: String::new(),
            scope: Scope::default(),
            figures: Vec::new(),
            evidence,
            cited: Vec::new(),
            periods: Vec::new(),
            end: None,
            impact: kind.impact(),
            records: match kind {
                IncidentKind::LostRecords | IncidentKind::SkippedRecords => RecordHarm::Lost,
                IncidentKind::DuplicateWrites => RecordHarm::Duplicated,
                _ => RecordHarm::Intact,
            },
            share: 0.0,
            absences: Vec::new(),
            explained_exchanges: Vec::new(),
            explained_connections: Vec::new(),
            symptoms: Vec::new(),
        }
    }

    /// The fields and segments that prove it, in time order; never empty.
    pub(crate) fn evidence(&self) -> &[Evidence] {
        &self.cited
    }

    /// The index of the evidence that the summary names.
    pub(crate) fn most_telling(&self) -> usize {
        0
    }

    /// The separate times at which it happened, in time order.
    pub(crate) fn periods(&self) -> Vec<(i64, i64)> {
        match self.periods.as_slice() {
            [_, _, ..] => self.periods.clone(),
            _ => Vec::from_iter(self.period()),
        }
    }

    pub(in crate::analysis::check) fn renumber(
        &mut self,
        exchange: Renumbering<'_>,
        connection: Renumbering<'_>,
    ) {
        for seen in &mut self.evidence {
            seen.n = seen.n.and_then(exchange);
            seen.connection = seen.connection.and_then(connection);
        }
        for piece in &mut self.cited {
            piece.renumber(exchange, connection);
        }
        for symptom in &mut self.symptoms {
            symptom.renumber(exchange, connection);
        }
    }

    /// From the first evidence to its end, in nanoseconds since 1970.
    pub(crate) fn period(&self) -> Option<(i64, i64)> {
        let times = || self.evidence.iter().filter_map(|seen| seen.time);
        times().min().zip(times().max().max(self.end))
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
