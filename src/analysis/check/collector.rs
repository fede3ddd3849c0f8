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
use crate::protocol::event::{SECOND, Text};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::Direction;

/// An unanswered request or unexpected response is a symptom of a malformed request if it follows
/// on the same connection within this time.
const SYMPTOM_WINDOW: i64 = SECOND;

/// Collects occurrences and merges those with the same key and cause.
#[derive(Debug)]
pub(super) struct Findings {
    extent: Extent,
    findings: Vec<(Cited, Option<Cause>)>,
    by_key: HashMap<(FindingKey, Option<Cause>), usize>,
    /// The incidents that explain errors and missing responses; `None` if symptoms are not to be
    /// listed under their causes.
    incidents: Option<Causes>,
    /// The findings about malformed requests, by connection and time.
    bad_requests: BTreeMap<(u32, i64), usize>,
    /// The first finding about a malformed message on each connection.
    first_defects: HashMap<u32, usize>,
    /// The finding that accounts for the lost framing of a connection.
    lost_framing: HashMap<u32, usize>,
    by_subject: HashMap<String, About>,
    /// The harmless reasons for errors and missing messages, by exchange number.
    routine: foldhash::HashMap<u32, Routine>,
    /// How many occurrences of each finding have a harmless reason, by the index of the finding.
    n_routine: HashMap<usize, RoutineCounts>,
}

/// One occurrence of a finding, and the field or TCP segment that shows it.
#[derive(Debug)]
pub(super) struct CitedOccurrence {
    occurrence: Occurrence,
    pointer: Option<Pointer>,
}

impl CitedOccurrence {
    /// An occurrence that concerns a whole file, and so cites no field or TCP segment.
    pub(super) fn of_file(detail: String) -> CitedOccurrence {
        CitedOccurrence {
            occurrence: Occurrence { detail, ..Occurrence::default() },
            pointer: None,
        }
    }
}

impl From<Evidence> for CitedOccurrence {
    fn from(evidence: Evidence) -> CitedOccurrence {
        let Evidence { n, connection, batch, time, detail, pointer } = evidence;
        CitedOccurrence {
            occurrence: Occurrence { n, connection, batch, time, detail: detail.into() },
            pointer: Some(pointer),
        }
    }
}

/// How many occurrences of a finding have each harmless reason, in the order of [`Routine::ALL`].
pub(crate) type RoutineCounts = [u64; Routine::ALL.len()];

/// The message direction and error code that a finding is about, as typed values. The public
/// [`Finding`] has them only in the text of its subject.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct About {
    pub(crate) direction: Option<Direction>,
    pub(crate) error_code: Option<ErrorCode>,
    /// The occurrences counted by harmless reason; `None` unless every occurrence has such a
    /// reason.
    pub(crate) routine: Option<RoutineCounts>,
}

/// Identifies a finding: severity, kind, subject, and the detail if one subject can have several.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct FindingKey {
    pub(super) severity: Severity,
    pub(super) kind: Kind,
    pub(super) subject: String,
    /// Tells apart several findings about one subject; empty if the subject can have only one.
    detail: &'static str,
}

impl FindingKey {
    pub(super) fn new(severity: Severity, kind: Kind, subject: String) -> FindingKey {
        FindingKey { severity, kind, subject, detail: "" }
    }
}

/// A problem that the decoder found in a message, worded as a finding.
pub(super) struct MessageProblem {
    pub(super) key: FindingKey,
    pub(super) evidence: Evidence,
    pub(super) detail: String,
}

/// What a finding is a symptom of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Cause {
    /// The index of the incident that caused the finding.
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
        cited: impl Into<CitedOccurrence>,
        detail: impl FnOnce() -> String,
    ) {
        self.add_counted(FindingKey::new(severity, kind, subject), cited.into(), 1, detail);
    }

    /// Adds an occurrence, and keeps a separate finding for each distinct description in `cause`.
    pub(super) fn add_with_cause(
        &mut self,
        severity: Severity,
        kind: Kind,
        subject: String,
        evidence: Evidence,
        cause: &'static str,
    ) {
        let detail = || cause.to_owned();
        self.add_counted(
            FindingKey { severity, kind, subject, detail: cause },
            evidence.into(),
            1,
            detail,
        );
    }

    /// Adds the error that makes a message malformed, and the problems that follow from it.
    pub(super) fn add_defect(
        &mut self,
        direction: Direction,
        defect: MessageProblem,
        consequences: impl Iterator<Item = MessageProblem>,
    ) {
        let MessageProblem { key, evidence, detail } = defect;
        let Evidence { connection, time, .. } = evidence;
        let idx = self.insert(key.clone(), None, evidence.into(), || detail);
        if let Some(connection) = connection {
            self.first_defects.entry(connection).or_insert(idx);
            if direction == Direction::Request
                && let Some(time) = time
            {
                self.bad_requests.insert((connection, time), idx);
            }
        }
        for MessageProblem { key: other, evidence, detail } in consequences {
            let is_symptom = self.incidents.is_some() && other != key;
            let cause = is_symptom.then_some(Cause::Finding(idx));
            self.insert(other, cause, evidence.into(), || detail);
        }
    }

    /// Adds an occurrence that stands for `count` of them.
    pub(super) fn add_counted(
        &mut self,
        key: FindingKey,
        cited: CitedOccurrence,
        count: u64,
        detail: impl FnOnce() -> String,
    ) {
        let FindingKey { severity, kind, .. } = key;
        let Occurrence { n, connection, .. } = cited.occurrence;
        let cause = self.cause(&key, &cited.occurrence);
        // A warning about a TLS alert would only repeat the incident that explains the alert.
        if kind == Kind::Tls && severity == Severity::Warning && cause.is_some() {
            return;
        }
        let routine = n.and_then(|n| self.routine.get(&n)).copied();
        let idx = self.insert(key, cause, cited, detail);
        if let Some((cited, _)) = self.findings.get_mut(idx) {
            cited.finding.count += count - 1;
        }
        let can_be_routine = match kind {
            Kind::Unanswered | Kind::UnexpectedResponse | Kind::ErrorResponse => true,
            Kind::Incomplete => {
                matches!(routine, Some(Routine::CaptureLoss | Routine::CancelledPoll))
            }
            _ => false,
        };
        if severity == Severity::Note
            && can_be_routine
            && let Some(routine) = routine
            && let Some(count) = self.n_routine.entry(idx).or_default().get_mut(routine as usize)
        {
            *count += 1;
        }
        if severity == Severity::Error
            && kind == Kind::LostFraming
            && let Some(connection) = connection
        {
            let root = match cause {
                Some(Cause::Finding(root)) => root,
                _ => idx,
            };
            self.lost_framing.entry(connection).or_insert(root);
        }
    }

    fn cause(&self, key: &FindingKey, occurrence: &Occurrence) -> Option<Cause> {
        let FindingKey { severity, kind, .. } = *key;
        let incidents = self.incidents.as_ref()?;
        let defect = match kind {
            Kind::LostFraming if severity == Severity::Error => {
                occurrence.connection.and_then(|connection| self.first_defects.get(&connection))
            }
            Kind::Unanswered | Kind::UnexpectedResponse => self
                .nearby_bad_request(occurrence)
                .or_else(|| self.lost_framing.get(&occurrence.connection?)),
            Kind::GivenUp | Kind::NotKafka | Kind::Tls | Kind::Incomplete | Kind::ErrorResponse => {
                None
            }
            // Defects of messages and captures are never the result of an incident.
            _ => return None,
        };
        let code = self.by_subject.get(&key.subject).and_then(|about| about.error_code);
        defect
            .map(|&idx| Cause::Finding(idx))
            .or_else(|| incidents.cause(occurrence, severity, code).map(Cause::Incident))
    }

    fn nearby_bad_request(&self, occurrence: &Occurrence) -> Option<&usize> {
        let (connection, time) = occurrence.connection.zip(occurrence.time)?;
        let window = (connection, time.saturating_sub(SYMPTOM_WINDOW))..=(connection, time);
        self.bad_requests.range(window).next_back().map(|(_, idx)| idx)
    }

    /// Adds an occurrence to the finding with this key and cause, which is created if necessary.
    /// Returns the index of that finding.
    fn insert(
        &mut self,
        key: FindingKey,
        cause: Option<Cause>,
        CitedOccurrence { occurrence, pointer }: CitedOccurrence,
        detail: impl FnOnce() -> String,
    ) -> usize {
        let idx = *self.by_key.entry((key, cause)).or_insert_with_key(|(key, _)| {
            let finding = Finding {
                severity: key.severity,
                kind: key.kind,
                subject: key.subject.clone(),
                detail: detail(),
                count: 0,
                occurrences: Vec::new(),
                removed: None,
            };
            self.findings.push((Cited::new(finding, Vec::new()), cause));
            self.findings.len() - 1
        });
        if let Some((Cited { finding, evidence, senders, .. }, _)) = self.findings.get_mut(idx) {
            finding.count += 1;
            if let Some((connection, n)) = occurrence.connection.zip(occurrence.n) {
                senders.entry(connection).or_insert((n, 0)).1 += 1;
            }
            if finding.occurrences.len() < self.extent.limit() {
                let code = || self.by_subject.get(&finding.subject)?.error_code;
                evidence.extend(pointer.map(|pointer| Evidence {
                    n: occurrence.n,
                    connection: occurrence.connection,
                    batch: occurrence.batch,
                    time: occurrence.time,
                    detail: Text::from(match occurrence.detail.as_str() {
                        "" => {
                            code().map_or_else(|| finding.detail.clone(), |code| code.to_string())
                        }
                        detail => detail.to_owned(),
                    }),
                    pointer,
                }));
                finding.occurrences.push(occurrence);
            }
        }
        idx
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
        let idx = self.by_key.get(&(key, None));
        if let Some((finding, _)) = idx.and_then(|&idx| self.findings.get_mut(idx)) {
            finding.removed = Some(removed);
        }
    }

    /// Whether a finding with this severity, kind and subject exists, other than as a symptom.
    pub(super) fn has(&self, severity: Severity, kind: Kind, subject: &str) -> bool {
        let key = FindingKey::new(severity, kind, subject.into());
        self.by_key.contains_key(&(key, None))
    }

    /// Returns the findings in the order of [`by_impact`].
    pub(super) fn finish(self) -> Vec<Cited> {
        let mut findings: Vec<_> = self.findings.into_iter().map(|(finding, _)| finding).collect();
        findings.sort_by(by_impact);
        findings
    }

    /// Returns the findings without their evidence, most severe first, for the public API.
    pub(super) fn finish_released(self) -> Vec<Finding> {
        self.finish().into_iter().map(|cited| cited.finding).collect()
    }

    /// Returns the findings with their causes, in the order that [`Cause::Finding`] refers to.
    pub(super) fn finish_with_causes(self) -> Vec<(Cited, About, Option<Cause>)> {
        self.findings
            .into_iter()
            .enumerate()
            .map(|(idx, (finding, cause))| {
                let mut about = self.by_subject.get(&finding.subject).copied().unwrap_or_default();
                let counts = self.n_routine.get(&idx).copied();
                about.routine = counts.filter(|counts| counts.iter().sum::<u64>() == finding.count);
                (finding, about, cause)
            })
            .collect()
    }
}

/// Orders by descending severity, then kind, then descending count.
pub(super) fn by_impact(a: &Cited, b: &Cited) -> Ordering {
    let impact =
        |finding: &Cited| (Reverse(finding.severity), finding.kind, Reverse(finding.count));
    (impact(a), &a.subject).cmp(&(impact(b), &b.subject))
}
