//! The outcome of checking a capture: incidents and findings in one list, by descending impact.

use std::{cmp::Reverse, collections::BTreeMap};

use super::{
    Severity,
    collector::{About, Cause, by_impact},
    evidence::{Evidence, Renumbering},
    findings::{Cited, Extent},
    incidents::Incident,
    routine::Routine,
};
use crate::analysis::history::periods::Period;
use crate::protocol::event::counted;

/// One entry of the `check` report: an incident or finding, with its symptoms.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Entry {
    pub(crate) root: Root,
    /// The message direction and error code that the finding is about, and whether it is routine.
    pub(crate) about: About,
    /// The error responses, unanswered requests and other findings that this entry's cause
    /// explains.
    pub(crate) findings: Vec<Cited>,
    /// The findings that were merged into this entry, such as the packet loss of each host. JSON
    /// and `--all` list them separately.
    pub(crate) parts: Vec<Cited>,
}

/// An incident, or a finding that nothing else accounts for.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Root {
    Incident(Box<Incident>),
    Finding(Cited),
}

impl From<Cited> for Entry {
    fn from(finding: Cited) -> Entry {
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

    /// The name of the entry's kind, such as `consumer-lag`.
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

    /// The subject and what happened to it. Strings from the wire are not escaped.
    pub(crate) fn headline(&self) -> String {
        format!("{}: {}", self.subject(), self.summary())
    }

    /// The fields and TCP segments that prove the finding. A finding about a whole file has none.
    pub(crate) fn evidence(&self) -> &[Evidence] {
        match &self.root {
            Root::Incident(incident) => incident.evidence(),
            Root::Finding(finding) => &finding.evidence,
        }
    }

    /// The index of the evidence that the summary names.
    pub(crate) fn primary_idx(&self) -> usize {
        match &self.root {
            Root::Incident(incident) => incident.primary_idx(),
            Root::Finding(_) => 0,
        }
    }

    /// The evidence that a report lists for this entry and its symptoms, limited by `extent`.
    pub(crate) fn listed_evidence(&self, extent: Extent) -> Vec<&Evidence> {
        let mut listed: Vec<_> = match &self.root {
            Root::Incident(root) => std::iter::once(&**root)
                .chain(&root.symptoms)
                .flat_map(|incident| incident.listed_evidence(extent).0)
                .collect(),
            Root::Finding(finding) => finding.evidence.iter().collect(),
        };
        listed.extend(self.parts.iter().chain(&self.findings).flat_map(|cited| &cited.evidence));
        listed
    }

    /// The periods in which the incident or finding occurred, in time order.
    pub(crate) fn periods(&self) -> Vec<Period> {
        match &self.root {
            Root::Incident(incident) => incident.periods(),
            Root::Finding(finding) => {
                let times = finding.occurrences.iter().filter_map(|occurrence| occurrence.time);
                times.map(Period::at).reduce(Period::union).into_iter().collect()
            }
        }
    }

    /// Whether this entry is a note that healthy traffic has too, such as a start-up error. Reports
    /// sum up such notes in one line.
    pub(crate) fn is_routine(&self) -> bool {
        self.about.routine.is_some()
    }

    /// Replaces the numbers of all exchanges and connections that the entry and its symptoms cite.
    pub(crate) fn renumber(&mut self, exchange: Renumbering<'_>, connection: Renumbering<'_>) {
        let root = match &mut self.root {
            Root::Incident(incident) => {
                incident.renumber(exchange, connection);
                None
            }
            Root::Finding(finding) => Some(finding),
        };
        for cited in self.findings.iter_mut().chain(&mut self.parts).chain(root) {
            for occurrence in &mut cited.finding.occurrences {
                occurrence.n = occurrence.n.and_then(exchange);
                occurrence.connection = occurrence.connection.and_then(connection);
            }
            for piece in &mut cited.evidence {
                piece.renumber(exchange, connection);
            }
        }
    }
}

/// Sums up the routine notes among `entries`, e.g. `2 start-up errors`; `None` if there are none.
pub(crate) fn routine_summary(entries: &[Entry]) -> Option<String> {
    let parts = Routine::ALL.into_iter().filter_map(|routine| {
        let counts = entries.iter().filter_map(|entry| entry.about.routine);
        let n: u64 = counts.filter_map(|counts| counts.get(routine as usize).copied()).sum();
        (n > 0).then(|| match routine {
            Routine::CaptureEdge => {
                format!("{} cut by the capture's start or end", counted(n, "exchange"))
            }
            Routine::CaptureLoss => format!("{} missing in whole or part", counted(n, "message")),
            Routine::StartUp => counted(n, "start-up error"),
            Routine::Restart => {
                format!("{} during a controlled restart", counted(n, "failed request"))
            }
        })
    });
    Some(parts.collect::<Vec<_>>().join(", ")).filter(|text| !text.is_empty())
}

/// Puts each finding under its cause. Within a severity, incidents come first and routine notes last.
pub(super) fn merge(
    incidents: Vec<Incident>,
    findings: Vec<(Cited, About, Option<Cause>)>,
) -> Vec<Entry> {
    let mut entries: Vec<Entry> = incidents
        .into_iter()
        .map(|incident| Entry {
            root: Root::Incident(Box::new(incident)),
            about: About::default(),
            findings: Vec::new(),
            parts: Vec::new(),
        })
        .collect();
    let mut roots: BTreeMap<usize, (Cited, About, Vec<Cited>)> = BTreeMap::new();
    for (idx, (finding, about, cause)) in findings.into_iter().enumerate() {
        let symptoms = cause.and_then(|cause| match cause {
            Cause::Incident(idx) => entries.get_mut(idx).map(|entry| &mut entry.findings),
            Cause::Finding(idx) => roots.get_mut(&idx).map(|(.., symptoms)| symptoms),
        });
        match symptoms {
            Some(symptoms) => symptoms.push(finding),
            None => {
                roots.insert(idx, (finding, about, Vec::new()));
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
    entries.sort_by_key(|entry| (Reverse(entry.severity()), entry.is_routine()));
    entries
}
