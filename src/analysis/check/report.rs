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

/// A cause with its symptoms.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Entry {
    pub(crate) root: Root,
    /// What the subject of a finding about a capture names.
    pub(crate) about: About,
    /// The error responses, unanswered requests and so on that follow from it.
    pub(crate) findings: Vec<Cited>,
    /// The findings that the root sums up. JSON and `--all` list them in its place.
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

    /// The subject and what happened to it. Strings from the wire are not escaped.
    pub(crate) fn headline(&self) -> String {
        format!("{}: {}", self.subject(), self.summary())
    }

    /// The fields and segments that prove it. A finding about a file as a whole has none.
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

    /// The evidence of it and of its symptoms that a report of this extent lists.
    pub(crate) fn listed_evidence(&self, extent: Extent) -> Vec<&Evidence> {
        let mut listed = match &self.root {
            Root::Incident(root) => std::iter::once(&**root)
                .chain(&root.symptoms)
                .flat_map(|incident| incident.listed_evidence(extent).0)
                .collect(),
            Root::Finding(finding) => Vec::from_iter(&finding.evidence),
        };
        listed.extend(self.parts.iter().chain(&self.findings).flat_map(|cited| &cited.evidence));
        listed
    }

    /// When it happened, in time order and in nanoseconds since 1970.
    pub(crate) fn periods(&self) -> Vec<Period> {
        match &self.root {
            Root::Incident(incident) => incident.periods(),
            Root::Finding(finding) => {
                let times = finding.occurrences.iter().filter_map(|seen| seen.time);
                Vec::from_iter(times.map(Period::at).reduce(Period::union))
            }
        }
    }

    /// Whether healthy traffic has such notes too. [`routine_summary`] can stand for all of them.
    pub(crate) fn is_routine(&self) -> bool {
        self.about.routine.is_some()
    }

    /// Replaces the numbers of all exchanges and connections that it and its symptoms cite.
    pub(crate) fn renumber(&mut self, exchange: Renumbering<'_>, connection: Renumbering<'_>) {
        let root = match &mut self.root {
            Root::Incident(incident) => {
                incident.renumber(exchange, connection);
                None
            }
            Root::Finding(finding) => Some(finding),
        };
        for cited in self.findings.iter_mut().chain(&mut self.parts).chain(root) {
            for seen in &mut cited.finding.occurrences {
                seen.n = seen.n.and_then(exchange);
                seen.connection = seen.connection.and_then(connection);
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
        let n: u64 = counts.filter_map(|it| it.get(routine as usize).copied()).sum();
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
    Some(Vec::from_iter(parts).join(", ")).filter(|text| !text.is_empty())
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
    entries.sort_by_key(|entry| (Reverse(entry.severity()), entry.is_routine()));
    entries
}
