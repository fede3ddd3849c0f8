//! The outcome of checking a capture: incidents and findings in one list, by descending impact.

use std::{cmp::Reverse, collections::BTreeMap};

use super::{
    Severity, Who,
    collector::{Cause, by_impact},
    evidence::{Evidence, Renumbering},
    findings::{About, Extent, Finding, Kind},
    incidents::IncidentKind,
    incidents::{Circumstance, Incident, Warning, nearby_errors},
    routine::Routine,
};
use crate::analysis::history::{History, periods::Period};
use crate::protocol::event::{Text, counted};
use crate::protocol::schema::ApiKey;

/// What a report says if it has no notable entry. That is not proof of health.
pub(crate) const QUIET: &str = "no known incident";

/// One entry of the `check` report: an incident or finding, with its symptoms.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Entry {
    pub(crate) root: Root,
    /// The error responses, unanswered requests and other findings that this entry's cause
    /// explains.
    pub(crate) findings: Vec<Finding>,
    /// The findings that were merged into this entry, such as the packet loss of each host. JSON
    /// and `--all` list them separately.
    pub(crate) parts: Vec<Finding>,
    /// The error responses around the start of a warning that concern the same subjects.
    pub(crate) nearby_errors: Vec<Circumstance>,
    /// The number that `export --finding` expects. That command sees the whole capture, so the
    /// entries of a filtered report have none.
    pub(crate) number: Option<usize>,
    /// Whether the capture has several client hosts, so that it matters which are at fault.
    pub(crate) is_among_hosts: bool,
}

/// An incident, or a finding that nothing else accounts for.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "a report has few entries, and most are findings")]
pub(crate) enum Root {
    Incident(Box<Incident>),
    Finding(Finding),
}

impl From<Finding> for Entry {
    fn from(finding: Finding) -> Entry {
        Entry::new(Root::Finding(finding))
    }
}

impl Entry {
    /// Whether it reports a client that got nothing done, which explains a lack of exchanges.
    pub(crate) fn is_no_progress(&self) -> bool {
        matches!(&self.root, Root::Incident(it) if it.kind == IncidentKind::NoProgress)
    }

    fn new(root: Root) -> Entry {
        Entry {
            root,
            findings: Vec::new(),
            parts: Vec::new(),
            nearby_errors: Vec::new(),
            number: None,
            is_among_hosts: false,
        }
    }

    pub(crate) fn severity(&self) -> Severity {
        match &self.root {
            Root::Incident(incident) => incident.severity(),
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

    pub(crate) fn subject(&self) -> Text {
        match &self.root {
            Root::Incident(incident) => incident.subject.clone(),
            Root::Finding(finding) => finding.subject.as_str().into(),
        }
    }

    pub(crate) fn about(&self) -> About {
        match &self.root {
            Root::Incident(_) => About::default(),
            Root::Finding(finding) => finding.about,
        }
    }

    pub(crate) fn who(&self) -> &Who {
        match &self.root {
            Root::Incident(incident) => incident.who(),
            Root::Finding(finding) => &finding.who,
        }
    }

    pub(crate) fn summary(&self) -> &str {
        match &self.root {
            Root::Incident(incident) => &incident.summary,
            Root::Finding(finding) => &finding.detail,
        }
    }

    /// What fixes a finding that is not an incident, if that is known.
    pub(crate) fn defect_advice(&self) -> Option<&'static str> {
        const OF_ZOOKEEPER_MODE: [ApiKey; 4] = [
            ApiKey::LEADER_AND_ISR,
            ApiKey::STOP_REPLICA,
            ApiKey::UPDATE_METADATA,
            ApiKey::CONTROLLED_SHUTDOWN,
        ];
        let Root::Finding(Finding { removed: Some(removed), .. }) = &self.root else { return None };
        Some(if removed.versions.iter().any(|(api, ..)| OF_ZOOKEEPER_MODE.contains(api)) {
            "migrate the cluster from ZooKeeper to KRaft before upgrading it to Kafka 4"
        } else {
            "upgrade the client, or configure it for a newer Kafka release"
        })
    }

    /// The number of occurrences, which can exceed those that were kept.
    pub(crate) fn count(&self) -> u64 {
        match &self.root {
            Root::Incident(incident) => incident.evidence.len() as u64,
            Root::Finding(finding) => finding.count,
        }
    }

    /// The subject and what happened to it. Strings from the wire are not escaped.
    pub(crate) fn description(&self) -> Text {
        self.subject() + ": " + self.summary()
    }

    /// The first line of the entry: the harm that an incident did, or else the description.
    pub(crate) fn headline(&self) -> Text {
        match &self.root {
            Root::Incident(incident) => incident.headline().unwrap_or_else(|| self.description()),
            Root::Finding(_) => self.description(),
        }
    }

    /// What follows the headline, such as ` (#2)`; empty if the entry has no number.
    pub(crate) fn number_suffix(&self) -> String {
        self.number.map_or_default(|number| format!(" (#{number})"))
    }

    /// All that is known of what happened to the subject, as one text.
    pub(crate) fn message(&self) -> String {
        let mut clauses = vec![match &self.root {
            Root::Incident(incident) => incident.message(),
            Root::Finding(finding) => finding.detail.clone(),
        }];
        clauses.extend(self.nearby_errors.iter().map(Circumstance::to_string));
        clauses.join("; ")
    }

    /// Whether this entry is an incident, a warning or an error.
    pub(crate) fn is_notable(&self) -> bool {
        self.severity() > Severity::Note || matches!(self.root, Root::Incident(_))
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

    pub(crate) fn primary_evidence(&self) -> Option<&Evidence> {
        self.evidence().get(self.primary_idx())
    }

    /// The evidence that a report lists for this entry and its symptoms, limited by `extent`.
    pub(crate) fn listed_evidence(&self, extent: Extent) -> Vec<&Evidence> {
        let mut listed: Vec<_> = match &self.root {
            Root::Incident(root) => root
                .with_symptoms()
                .flat_map(|incident| incident.listed_evidence(extent).0)
                .collect(),
            Root::Finding(finding) => finding.evidence.iter().collect(),
        };
        listed
            .extend(self.parts.iter().chain(&self.findings).flat_map(|finding| &finding.evidence));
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
        self.about().routine.is_some()
    }

    /// Replaces the numbers of all exchanges and connections that the entry and its symptoms cite.
    pub(crate) fn renumber(&mut self, exchange: Renumbering<'_>, connection: Renumbering<'_>) {
        for error in &mut self.nearby_errors {
            error.n = error.n.and_then(exchange);
        }
        let root = match &mut self.root {
            Root::Incident(incident) => {
                incident.renumber(exchange, connection);
                None
            }
            Root::Finding(finding) => Some(finding),
        };
        for finding in self.findings.iter_mut().chain(&mut self.parts).chain(root) {
            for occurrence in &mut finding.occurrences {
                occurrence.n = occurrence.n.and_then(exchange);
                occurrence.connection = occurrence.connection.and_then(connection);
            }
            for piece in &mut finding.evidence {
                piece.renumber(exchange, connection);
            }
        }
    }
}

/// Sums up the routine notes among `entries`, e.g. `2 start-up errors`; `None` if there are none.
pub(crate) fn routine_summary(entries: &[Entry]) -> Option<String> {
    let parts = Routine::ALL.into_iter().filter_map(|routine| {
        let counts = entries.iter().filter_map(|entry| entry.about().routine);
        let n: u64 = counts.filter_map(|counts| counts.get(routine as usize).copied()).sum();
        (n > 0).then(|| match routine {
            Routine::CaptureEdge => {
                format!("{} partly outside the capture", counted(n, "exchange"))
            }
            Routine::CaptureLoss => format!("{} missing in whole or part", counted(n, "message")),
            Routine::StartUp => counted(n, "start-up error"),
            Routine::CancelledLookup => {
                format!("{} cancelled by a client's close", counted(n, "lookup"))
            }
            Routine::CancelledPoll => {
                format!("{} cancelled by a client's close", counted(n, "fetch"))
            }
            Routine::Handover => format!("{} while leaders moved", counted(n, "failed request")),
            Routine::Healed => format!("{} that a retry healed", counted(n, "error")),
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
    findings: Vec<(Finding, Option<Cause>)>,
) -> Vec<Entry> {
    let mut entries: Vec<Entry> = incidents
        .into_iter()
        .map(|incident| Entry::new(Root::Incident(Box::new(incident))))
        .collect();
    let mut roots: BTreeMap<usize, (Finding, Vec<Finding>)> = BTreeMap::new();
    for (idx, (finding, cause)) in findings.into_iter().enumerate() {
        let symptoms = cause.and_then(|cause| match cause {
            Cause::Incident(idx) => entries.get_mut(idx).map(|entry| &mut entry.findings),
            Cause::Finding(idx) => roots.get_mut(&idx).map(|(_, symptoms)| symptoms),
        });
        match symptoms {
            Some(symptoms) => symptoms.push(finding),
            None => {
                roots.insert(idx, (finding, Vec::new()));
            }
        }
    }
    let mut roots: Vec<_> = roots.into_values().collect();
    roots.sort_by(|(a, _), (b, _)| by_impact(a, b));
    entries.extend(
        roots.into_iter().map(|(finding, findings)| Entry { findings, ..Entry::from(finding) }),
    );
    for entry in &mut entries {
        entry.findings.sort_by(by_impact);
    }
    entries.sort_by_key(|entry| (Reverse(entry.severity()), entry.is_routine()));
    entries
}

/// Gives each warning the error responses around its start.
pub(super) fn add_nearby_errors(entries: &mut [Entry], history: &History<'_>) {
    let warning_of = |entry: &Entry| match &entry.root {
        Root::Incident(incident) => Warning::of_incident(incident, history.index),
        Root::Finding(finding) => {
            let first = history.index.exchange(finding.evidence.first()?.n? as usize)?;
            Some(Warning::of_exchange(&first, history))
        }
    };
    // An entry with parts is about packets that the capture lost, not about the traffic.
    let (warnings, entries): (Vec<_>, Vec<_>) = entries
        .iter_mut()
        .filter(|entry| entry.severity() == Severity::Warning && entry.parts.is_empty())
        .filter_map(|entry| Some((warning_of(entry)?, entry)))
        .unzip();
    for (entry, errors) in entries.into_iter().zip(nearby_errors(&warnings, history)) {
        entry.nearby_errors = errors;
    }
}

/// Numbers the entries of an unfiltered report, except those of `--slow`, which `export` lacks.
pub(super) fn number(entries: &mut [Entry]) {
    let exportable = entries.iter_mut().filter(
        |entry| !matches!(&entry.root, Root::Finding(finding) if finding.kind == Kind::Slow),
    );
    for (entry, number) in exportable.zip(1..) {
        entry.number = Some(number);
    }
}
