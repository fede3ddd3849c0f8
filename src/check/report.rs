//! The outcome of checking a capture: incidents and findings in one list, by descending impact.

use std::cmp::Reverse;

use super::{
    Severity,
    findings::{Finding, Occurrence},
    incidents::Incident,
};

/// An incident, or a finding that no incident accounts for.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Entry {
    Incident {
        incident: Box<Incident>,
        /// The error responses, unanswered requests and so on that it caused.
        findings: Vec<Finding>,
    },
    Finding(Finding),
}

impl Entry {
    pub(crate) fn severity(&self) -> Severity {
        match self {
            Entry::Incident { incident, .. } => incident.kind.severity(),
            Entry::Finding(finding) => finding.severity,
        }
    }

    /// The name of its kind.
    pub(crate) fn kind(&self) -> &'static str {
        match self {
            Entry::Incident { incident, .. } => incident.kind.name(),
            Entry::Finding(finding) => finding.kind.name(),
        }
    }

    pub(crate) fn subject(&self) -> &str {
        match self {
            Entry::Incident { incident, .. } => &incident.subject,
            Entry::Finding(finding) => &finding.subject,
        }
    }

    pub(crate) fn summary(&self) -> &str {
        match self {
            Entry::Incident { incident, .. } => &incident.summary,
            Entry::Finding(finding) => &finding.detail,
        }
    }

    /// The number of occurrences, which can exceed those that were kept.
    pub(crate) fn count(&self) -> u64 {
        match self {
            Entry::Incident { incident, .. } => incident.evidence.len() as u64,
            Entry::Finding(finding) => finding.count,
        }
    }

    pub(crate) fn occurrences(&self) -> &[Occurrence] {
        match self {
            Entry::Incident { incident, .. } => &incident.evidence,
            Entry::Finding(finding) => &finding.occurrences,
        }
    }
}

/// Merges two sorted lists. Each finding comes with the index of the incident that caused it.
/// Within a severity, incidents come first.
pub(super) fn merge(
    incidents: Vec<Incident>,
    findings: Vec<(Finding, Option<usize>)>,
) -> Vec<Entry> {
    let mut entries: Vec<Entry> = (incidents.into_iter())
        .map(|incident| Entry::Incident {
            incident: Box::new(incident),
            findings: Vec::new(),
        })
        .collect();
    for (finding, cause) in findings {
        match cause.and_then(|at| entries.get_mut(at)) {
            Some(Entry::Incident { findings, .. }) => findings.push(finding),
            _ => entries.push(Entry::Finding(finding)),
        }
    }
    entries.sort_by_key(|entry| Reverse(entry.severity()));
    entries
}
