//! Merges repeated occurrences into one finding, and attributes symptoms to their cause.

use std::{
    cmp::{Ordering, Reverse},
    collections::{BTreeMap, HashMap},
};

use super::{
    Severity,
    client::RemovedVersions,
    evidence::{Evidence, Pointer},
    findings::{Cited, Extent, Finding, Kind, Occurrence},
    incidents::Causes,
    routine::Routine,
};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::Direction;

/// How close to a malformed request, in nanoseconds, an unmatched message counts as its symptom.
const SYMPTOM_WINDOW: i64 = 1_000_000_000;

/// Collects occurrences and merges those with the same key and cause.
#[derive(Debug)]
pub(super) struct Findings {
    extent: Extent,
    findings: Vec<(Cited, Option<Cause>)>,
    by_key: HashMap<(FindingKey, Option<Cause>), usize>,
    /// `None` if symptoms are to remain ordinary findings.
    incidents: Option<Causes>,
    /// The findings about malformed requests, by connection and time.
    bad_requests: BTreeMap<(u32, i64), usize>,
    /// The first finding about a malformed message on each connection.
    first_defects: HashMap<u32, usize>,
    /// The finding that accounts for the lost framing of a connection.
    lost_framing: HashMap<u32, usize>,
    by_subject: HashMap<String, About>,
    /// By exchange number.
    routine: foldhash::HashMap<u32, Routine>,
    /// By the index of a finding.
    n_routine: HashMap<usize, RoutineCounts>,
}

/// An occurrence, and the field or segment that shows it.
#[derive(Debug)]
pub(super) struct Sighting {
    occurrence: Occurrence,
    pointer: Option<Pointer>,
}

impl Sighting {
    /// Something about a file as a whole, which no field or segment shows.
    pub(super) fn of_file(detail: String) -> Sighting {
        Sighting { occurrence: Occurrence { detail, ..Occurrence::default() }, pointer: None }
    }
}

/// If the detail is empty, that of the finding says what the evidence shows.
impl From<Evidence> for Sighting {
    fn from(evidence: Evidence) -> Sighting {
        let Evidence { n, connection, batch, time, detail, pointer } = evidence;
        Sighting {
            occurrence: Occurrence { n, connection, batch, time, detail },
            pointer: Some(pointer),
        }
    }
}

/// A number of occurrences for each of [`Routine::ALL`].
pub(crate) type RoutineCounts = [u64; Routine::ALL.len()];

/// What the subject of a finding names. The released [`Finding`] has it only as text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct About {
    pub(crate) direction: Option<Direction>,
    pub(crate) error_code: Option<ErrorCode>,
    /// Set if all occurrences are routine.
    pub(crate) routine: Option<RoutineCounts>,
}

/// Identifies a finding: severity, kind, subject, and the detail if one subject can have several.
pub(super) type FindingKey = (Severity, Kind, String, &'static str);

/// What a finding is a symptom of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Cause {
    /// An index into the incidents.
    Incident(usize),
    /// The index of an earlier finding that has no cause itself.
    Finding(usize),
}

impl Findings {
    pub(super) fn new(extent: Extent) -> Findings {
        Findings {
            extent,
            findings: Vec::new(),
            by_key: HashMap::new(),
            incidents: None,
            bad_requests: BTreeMap::new(),
            first_defects: HashMap::new(),
            lost_framing: HashMap::new(),
            by_subject: HashMap::new(),
            routine: foldhash::HashMap::default(),
            n_routine: HashMap::new(),
        }
    }

    /// A collector that keeps symptoms apart from other occurrences. Malformed messages must be
    /// added first, then lost framing, then unmatched messages.
    pub(super) fn with_symptoms(extent: Extent) -> Findings {
        Findings { incidents: Some(Causes::default()), ..Findings::new(extent) }
    }

    /// Sets the incidents that can account for the occurrences added from now on.
    pub(super) fn set_incidents(&mut self, incidents: Causes) {
        self.incidents = Some(incidents);
    }

    pub(super) fn set_routine(&mut self, routine: foldhash::HashMap<u32, Routine>) {
        self.routine = routine;
    }

    /// Adds an occurrence. `detail` is called only for the first one with this key.
    pub(super) fn add(
        &mut self,
        severity: Severity,
        kind: Kind,
        subject: String,
        seen: impl Into<Sighting>,
        detail: impl FnOnce() -> String,
    ) {
        self.add_attributed((severity, kind, subject, ""), seen.into(), detail);
    }

    /// Like [`Self::add`], but keeps a separate finding for each distinct `cause`.
    pub(super) fn add_with_cause(
        &mut self,
        severity: Severity,
        kind: Kind,
        subject: String,
        evidence: Evidence,
        cause: &'static str,
    ) {
        let detail = || cause.to_owned();
        self.add_attributed((severity, kind, subject, cause), evidence.into(), detail);
    }

    /// Adds the error that makes a message malformed, and the problems that follow from it.
    pub(super) fn add_defect(
        &mut self,
        is_request: bool,
        (key, evidence, detail): (FindingKey, Evidence, String),
        consequences: impl Iterator<Item = (FindingKey, Evidence, String)>,
    ) {
        let (connection, time) = (evidence.connection, evidence.time);
        let at = self.insert(key.clone(), None, evidence.into(), || detail);
        if let Some(connection) = connection {
            self.first_defects.entry(connection).or_insert(at);
            if let (true, Some(time)) = (is_request, time) {
                self.bad_requests.insert((connection, time), at);
            }
        }
        for (other, evidence, detail) in consequences {
            let is_symptom = self.incidents.is_some() && other != key;
            let cause = is_symptom.then_some(Cause::Finding(at));
            self.insert(other, cause, evidence.into(), || detail);
        }
    }

    fn add_attributed(&mut self, key: FindingKey, seen: Sighting, detail: impl FnOnce() -> String) {
        let (severity, kind, ..) = key;
        let Occurrence { n, connection, .. } = seen.occurrence;
        let cause = self.cause(severity, kind, &seen.occurrence);
        // An incident of the same name says all of it.
        if kind == Kind::Tls && severity == Severity::Warning && cause.is_some() {
            return;
        }
        let routine = n.and_then(|n| self.routine.get(&n)).copied();
        let at = self.insert(key, cause, seen, detail);
        let can_be_routine = match kind {
            Kind::Unanswered | Kind::UnexpectedResponse | Kind::ErrorResponse => true,
            Kind::Incomplete => routine == Some(Routine::CaptureLoss),
            _ => false,
        };
        if severity == Severity::Note
            && can_be_routine
            && let Some(routine) = routine
            && let Some(count) = self.n_routine.entry(at).or_default().get_mut(routine as usize)
        {
            *count += 1;
        }
        if let (Severity::Error, Kind::LostFraming, Some(connection)) = (severity, kind, connection)
        {
            let root = match cause {
                Some(Cause::Finding(root)) => root,
                _ => at,
            };
            self.lost_framing.entry(connection).or_insert(root);
        }
    }

    fn cause(&self, severity: Severity, kind: Kind, seen: &Occurrence) -> Option<Cause> {
        let incidents = self.incidents.as_ref()?;
        let defect = match kind {
            Kind::LostFraming if severity == Severity::Error => {
                seen.connection.and_then(|connection| self.first_defects.get(&connection))
            }
            Kind::Unanswered | Kind::UnexpectedResponse => {
                self.nearby_bad_request(seen).or_else(|| self.lost_framing.get(&seen.connection?))
            }
            Kind::GivenUp | Kind::NotKafka | Kind::Tls | Kind::Incomplete | Kind::ErrorResponse => {
                None
            }
            // Defects of messages and captures are never the result of an incident.
            _ => return None,
        };
        defect
            .map(|&at| Cause::Finding(at))
            .or_else(|| incidents.cause(seen, severity).map(Cause::Incident))
    }

    fn nearby_bad_request(&self, seen: &Occurrence) -> Option<&usize> {
        let (connection, time) = seen.connection.zip(seen.time)?;
        let window = (connection, time.saturating_sub(SYMPTOM_WINDOW))..=(connection, time);
        self.bad_requests.range(window).next_back().map(|(_, at)| at)
    }

    /// Returns the index of the finding.
    fn insert(
        &mut self,
        key: FindingKey,
        cause: Option<Cause>,
        Sighting { occurrence, pointer }: Sighting,
        detail: impl FnOnce() -> String,
    ) -> usize {
        let at = *self.by_key.entry((key, cause)).or_insert_with_key(|(key, _)| {
            let finding = Finding {
                severity: key.0,
                kind: key.1,
                subject: key.2.clone(),
                detail: detail(),
                count: 0,
                occurrences: Vec::new(),
                removed: None,
            };
            let evidence = Vec::new();
            self.findings.push((Cited { finding, evidence }, cause));
            self.findings.len() - 1
        });
        if let Some((Cited { finding, evidence }, _)) = self.findings.get_mut(at) {
            finding.count += 1;
            if finding.occurrences.len() < self.extent.limit() {
                let code = || self.by_subject.get(&finding.subject)?.error_code;
                evidence.extend(pointer.map(|pointer| Evidence {
                    n: occurrence.n,
                    connection: occurrence.connection,
                    batch: occurrence.batch,
                    time: occurrence.time,
                    detail: match occurrence.detail.as_str() {
                        "" => {
                            code().map_or_else(|| finding.detail.clone(), |code| code.to_string())
                        }
                        own => own.to_owned(),
                    },
                    pointer,
                }));
                finding.occurrences.push(occurrence);
            }
        }
        at
    }

    /// Records that `subject` names a message in `direction`, and perhaps an error code in it.
    pub(super) fn describe(
        &mut self,
        subject: &str,
        direction: Direction,
        error_code: Option<ErrorCode>,
    ) {
        if !self.by_subject.contains_key(subject) {
            let about = About { direction: Some(direction), error_code, routine: None };
            self.by_subject.insert(subject.to_owned(), about);
        }
    }

    /// Attaches the versions and clients to a removed-version finding.
    pub(super) fn set_removed(&mut self, key: FindingKey, removed: RemovedVersions) {
        let at = self.by_key.get(&(key, None));
        if let Some((finding, _)) = at.and_then(|&at| self.findings.get_mut(at)) {
            finding.removed = Some(removed);
        }
    }

    /// Whether a finding with this severity, kind and subject exists, other than as a symptom.
    pub(super) fn has(&self, severity: Severity, kind: Kind, subject: &str) -> bool {
        let key = (severity, kind, subject.into(), "");
        self.by_key.contains_key(&(key, None))
    }

    /// Returns the findings in the order of [`by_impact`].
    pub(super) fn finish(self) -> Vec<Cited> {
        let mut findings: Vec<_> = self.findings.into_iter().map(|(finding, _)| finding).collect();
        findings.sort_by(by_impact);
        findings
    }

    /// Like [`Self::finish`], without the evidence.
    pub(super) fn finish_released(self) -> Vec<Finding> {
        Vec::from_iter(self.finish().into_iter().map(|cited| cited.finding))
    }

    /// Returns the findings with their causes, in the order that [`Cause::Finding`] refers to.
    pub(super) fn finish_with_causes(self) -> Vec<(Cited, About, Option<Cause>)> {
        let findings = self.findings.into_iter().enumerate();
        let findings = findings.map(|(at, (finding, cause))| {
            let mut about = self.by_subject.get(&finding.subject).copied().unwrap_or_default();
            let counts = self.n_routine.get(&at).copied();
            about.routine = counts.filter(|counts| counts.iter().sum::<u64>() == finding.count);
            (finding, about, cause)
        });
        findings.collect()
    }
}

/// Orders by descending severity, then kind, then descending count.
pub(super) fn by_impact(a: &Cited, b: &Cited) -> Ordering {
    let impact = |of: &Cited| (Reverse(of.severity), of.kind, Reverse(of.count));
    (impact(a), &a.subject).cmp(&(impact(b), &b.subject))
}
