//! The outcome of checking a capture: incidents and findings in one list, by descending impact.

use std::{cmp::Reverse, collections::BTreeMap};

use super::{
    Severity,
    collector::{About, Cause, by_impact},
    findings::{Finding, Occurrence},
    incidents::Incident,
};

/// A cause with its symptoms.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Entry {
    pub(crate) root: Root,
    /// What the subject of a finding about a capture names.
    pub(crate) about: About,
    /// The error responses, unanswered requests and so on that follow from it.
    pub(crate) findings: Vec<Finding>,
    /// The findings that the root sums up. JSON and `--all` list them in its place.
    pub(crate) parts: Vec<Finding>,
}

/// An incident, or a finding that nothing else accounts for.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Root {
    Incident(Box<Incident>),
    Finding(Finding),
}

impl From<Finding> for Entry {
    fn from(finding: Finding) -> Entry {
        Entry {
            root: Root::Finding(finding),
            about: About::default(),
            findings: Vec::new(),
            parts: Vec::new(),
        }
    }
}

impl Entry {
    pub(crate) fn severity(&self) -> Severity {
        match &self.root {
            Root::Incident(incident) => incident.kind.severity(),
            Root::Finding(finding) => finding.severity,
        }
    }

    /// The name of its kind.
    pub(crate) fn kind(&self) -> &'static str {
        match &self.root {
            Root::Incident(incident) => incident.kind.name(),
            Root::Finding(finding) => finding.kind.name(),
        }
    }

    pub(crate) fn subject(&self) -> &str {
        match &self.root {
            Root::Incident(incident) => &incident.subject,
            Root::Finding(finding) => &finding.subject,
        }
    }

    pub(crate) fn summary(&self) -> &str {
        match &self.root {
            Root::Incident(incident) => &incident.summary,
            Root::Finding(finding) => &finding.detail,
        }
    }

    /// The number of occurrences, which can exceed those that were kept.
    pub(crate) fn count(&self) -> u64 {
        match &self.root {
            Root::Incident(incident) => incident.evidence.len() as u64,
            Root::Finding(finding) => finding.count,
        }
    }

    pub(crate) fn occurrences(&self) -> &[Occurrence] {
        match &self.root {
            Root::Incident(incident) => &incident.evidence,
            Root::Finding(finding) => &finding.occurrences,
        }
    }
}

/// Puts each finding under its cause. Within a severity, incidents come first.
pub(super) fn merge(
    incidents: Vec<Incident>,
    findings: Vec<(Finding, About, Option<Cause>)>,
) -> Vec<Entry> {
    let mut entries: Vec<Entry> = (incidents.into_iter())
        .map(|incident| Entry {
            root: Root::Incident(Box::new(incident)),
            about: About::default(),
            findings: Vec::new(),
            parts: Vec::new(),
        })
        .collect();
    let mut roots: BTreeMap<usize, (Finding, About, Vec<Finding>)> = BTreeMap::new();
    for (at, (finding, about, cause)) in findings.into_iter().enumerate() {
        let symptoms = cause.and_then(|cause| match cause {
            Cause::Incident(at) => entries.get_mut(at).map(|entry| &mut entry.findings),
            Cause::Finding(at) => roots.get_mut(&at).map(|(.., symptoms)| symptoms),
        });
        match symptoms {
            Some(symptoms) => symptoms.push(finding),
            None => {
                roots.insert(at, (finding, about, Vec::new()));
            }
        }
    }
    let mut roots: Vec<_> = roots.into_values().collect();
    roots.sort_by(|(a, ..), (b, ..)| by_impact(a, b));
    entries.extend(roots.into_iter().map(|(finding, about, findings)| Entry {
        about,
        findings,
        ..Entry::from(finding)
    }));
    for entry in &mut entries {
        entry.findings.sort_by(by_impact);
    }
    entries.sort_by_key(|entry| Reverse(entry.severity()));
    entries
}
