//! Merges repeated occurrences into one finding, and attributes symptoms to their cause.

use std::{
    cmp::{Ordering, Reverse},
    collections::{BTreeMap, HashMap},
};

use super::{
    Severity,
    client::RemovedVersions,
    evidence::Evidence,
    findings::{About, Extent, Finding, Kind, Occurrence, RoutineCounts},
    incidents::Causes,
    routine::Routine,
};
use crate::protocol::event::{SECOND, Text};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::Direction;

/// An unanswered request or unexpected response is a symptom of a malformed request if it follows
/// on the same connection within this time.
const SYMPTOM_WINDOW: i64 = SECOND;

/// Collects occurrences and merges those with the same key and cause. Malformed messages must be
/// added first, then lost framing, then unmatched messages.
#[derive(Debug)]
pub(super) struct Findings {
    extent: Extent,
    findings: Vec<(Finding, Option<Cause>)>,
    by_key: HashMap<(FindingKey, Option<Cause>), usize>,
    /// The incidents that explain errors and missing responses.
    incidents: Causes,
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

    pub(super) fn with_detail(self, detail: &'static str) -> FindingKey {
        FindingKey { detail, ..self }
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
            incidents: Causes::default(),
            bad_requests: BTreeMap::new(),
            first_defects: HashMap::new(),
            lost_framing: HashMap::new(),
            by_subject: HashMap::new(),
            routine: foldhash::HashMap::default(),
            n_routine: HashMap::new(),
        }
    }

    /// Sets the incidents that can account for the occurrences added from now on.
    pub(super) fn set_incidents(&mut self, incidents: Causes) {
        self.incidents = incidents;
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
        evidence: Evidence,
        detail: impl FnOnce() -> String,
    ) {
        self.add_counted(FindingKey::new(severity, kind, subject), evidence, 1, detail);
    }

    /// Adds `count` occurrences that concern a whole file, and so have no evidence. `own_detail`
    /// may be empty.
    pub(super) fn add_about_file(
        &mut self,
        key: FindingKey,
        own_detail: String,
        count: u64,
        detail: impl FnOnce() -> String,
    ) {
        let occurrence = Occurrence { detail: own_detail, ..Occurrence::default() };
        let idx = self.position(key, None, detail);
        if let Some((finding, _)) = self.findings.get_mut(idx) {
            finding.count += count;
            if finding.occurrences.len() < self.extent.limit() {
                finding.occurrences.push(occurrence);
            }
        }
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
            evidence,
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
        let idx = self.insert(key.clone(), None, evidence, || detail);
        if let Some(connection) = connection {
            self.first_defects.entry(connection).or_insert(idx);
            if direction == Direction::Request
                && let Some(time) = time
            {
                self.bad_requests.insert((connection, time), idx);
            }
        }
        for MessageProblem { key: other, evidence, detail } in consequences {
            let cause = (other != key).then_some(Cause::Finding(idx));
            self.insert(other, cause, evidence, || detail);
        }
    }

    /// Adds an occurrence that stands for `count` of them.
    pub(super) fn add_counted(
        &mut self,
        key: FindingKey,
        evidence: Evidence,
        count: u64,
        detail: impl FnOnce() -> String,
    ) {
        let FindingKey { severity, kind, .. } = key;
        let Evidence { n, connection, .. } = evidence;
        let cause = self.cause(&key, &evidence);
        // A warning about a TLS alert would only repeat the incident that explains the alert.
        if kind == Kind::Tls && severity == Severity::Warning && cause.is_some() {
            return;
        }
        let routine = n.and_then(|n| self.routine.get(&n)).copied();
        let idx = self.insert(key, cause, evidence, detail);
        if let Some((finding, _)) = self.findings.get_mut(idx) {
            finding.count += count - 1;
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

    fn cause(&self, key: &FindingKey, evidence: &Evidence) -> Option<Cause> {
        let FindingKey { severity, kind, .. } = *key;
        let defect = match kind {
            Kind::LostFraming if severity == Severity::Error => {
                evidence.connection.and_then(|connection| self.first_defects.get(&connection))
            }
            Kind::Unanswered | Kind::UnexpectedResponse => self
                .nearby_bad_request(evidence)
                .or_else(|| self.lost_framing.get(&evidence.connection?)),
            Kind::GivenUp | Kind::NotKafka | Kind::Tls | Kind::Incomplete | Kind::ErrorResponse => {
                None
            }
            // Defects of messages and captures are never the result of an incident.
            _ => return None,
        };
        let code = self.by_subject.get(&key.subject).and_then(|about| about.error_code);
        let is_response = matches!(kind, Kind::ErrorResponse | Kind::UnexpectedResponse);
        let answered = if is_response { evidence.time } else { None };
        let incident = || self.incidents.cause(evidence, severity, code, answered);
        defect.map(|&idx| Cause::Finding(idx)).or_else(|| incident().map(Cause::Incident))
    }

    fn nearby_bad_request(&self, evidence: &Evidence) -> Option<&usize> {
        let (connection, time) = evidence.connection.zip(evidence.time)?;
        let window = (connection, time.saturating_sub(SYMPTOM_WINDOW))..=(connection, time);
        self.bad_requests.range(window).next_back().map(|(_, idx)| idx)
    }

    /// The index of the finding with this key and cause, which is created if necessary.
    fn position(
        &mut self,
        key: FindingKey,
        cause: Option<Cause>,
        detail: impl FnOnce() -> String,
    ) -> usize {
        *self.by_key.entry((key, cause)).or_insert_with_key(|(key, _)| {
            let finding = Finding::new(key.severity, key.kind, key.subject.clone(), detail());
            self.findings.push((finding, cause));
            self.findings.len() - 1
        })
    }

    /// Adds an occurrence to the finding with this key and cause, and returns the index of that.
    fn insert(
        &mut self,
        key: FindingKey,
        cause: Option<Cause>,
        evidence: Evidence,
        detail: impl FnOnce() -> String,
    ) -> usize {
        let idx = self.position(key, cause, detail);
        if let Some((finding, _)) = self.findings.get_mut(idx) {
            finding.count += 1;
            if let Some((connection, n)) = evidence.connection.zip(evidence.n) {
                finding.senders.entry(connection).or_insert((n, 0)).1 += 1;
            }
            if finding.occurrences.len() < self.extent.limit() {
                finding.occurrences.push(Occurrence::from(&evidence));
                let code = || self.by_subject.get(&finding.subject)?.error_code;
                let detail = Text::from(match evidence.detail.as_str() {
                    "" => code().map_or_else(|| finding.detail.clone(), |code| code.to_string()),
                    detail => detail.to_owned(),
                });
                finding.evidence.push(Evidence { detail, ..evidence });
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
    pub(super) fn finish(self) -> Vec<Finding> {
        let mut findings: Vec<_> = self.findings.into_iter().map(|(finding, _)| finding).collect();
        findings.sort_by(by_impact);
        findings
    }

    /// Returns the findings with their causes, in the order that [`Cause::Finding`] refers to.
    pub(super) fn finish_with_causes(self) -> Vec<(Finding, Option<Cause>)> {
        self.findings
            .into_iter()
            .enumerate()
            .map(|(idx, (mut finding, cause))| {
                let about = self.by_subject.get(&finding.subject).copied().unwrap_or_default();
                let counts = self.n_routine.get(&idx).copied();
                let routine = counts.filter(|counts| counts.iter().sum::<u64>() == finding.count);
                finding.about = About { routine, ..about };
                (finding, cause)
            })
            .collect()
    }
}

/// Orders by descending severity, then kind, then descending count.
pub(super) fn by_impact(a: &Finding, b: &Finding) -> Ordering {
    let impact =
        |finding: &Finding| (Reverse(finding.severity), finding.kind, Reverse(finding.count));
    (impact(a), &a.subject).cmp(&(impact(b), &b.subject))
}
