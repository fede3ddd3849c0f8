//! The finding types, and the collector that merges repeated occurrences into one finding.

use std::collections::HashMap;

use super::{Severity, client::RemovedVersions};
use crate::session::Exchange;

/// The kinds of findings. Their names are part of the JSON contract.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Kind {
    /// A capture file is damaged.
    Capture,
    /// Bytes that an endpoint sent were not captured.
    Gap,
    /// Packets were truncated by the snap length.
    SnapCut,
    /// A retransmission differs from the original segment.
    Conflict,
    /// The message boundary was lost.
    LostFraming,
    /// Bytes were discarded before their protocol could be identified.
    GivenUp,
    /// There are more findings of the kinds above than the index stores.
    Unlisted,
    /// A non-Kafka connection to a broker's port.
    NotKafka,
    /// A connection that starts with a PROXY protocol header.
    Proxied,
    /// A TLS alert, or TLS that cannot be decrypted although secrets were supplied.
    Tls,
    /// A message that violates the protocol.
    Malformed,
    /// A checksum mismatch.
    Checksum,
    /// A message that violates the protocol but can still be decoded.
    Irregular,
    /// A message with missing bytes.
    Incomplete,
    /// An API key that has no definition.
    UnknownApi,
    /// A version that its API never had.
    UnknownVersion,
    /// A version that Kafka 4 no longer supports.
    RemovedVersion,
    /// A request that expects a response and has none.
    Unanswered,
    /// A response without a matching request, or a duplicate or out-of-order one.
    UnexpectedResponse,
    /// A response whose latency reaches the threshold.
    Slow,
    /// A response with an error code.
    ErrorResponse,
    /// Offsets in a log segment that do not increase.
    OffsetOrder,
    /// Offsets missing between the batches of a log segment.
    OffsetGap,
}

impl Kind {
    /// The name used in text and JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Kind::Capture => "capture",
            Kind::Gap => "gap",
            Kind::SnapCut => "snap-cut",
            Kind::Conflict => "conflict",
            Kind::LostFraming => "lost-framing",
            Kind::GivenUp => "given-up",
            Kind::Unlisted => "unlisted",
            Kind::NotKafka => "not-kafka",
            Kind::Proxied => "proxied",
            Kind::Tls => "tls",
            Kind::Malformed => "malformed",
            Kind::Checksum => "checksum",
            Kind::Irregular => "irregular",
            Kind::Incomplete => "incomplete",
            Kind::UnknownApi => "unknown-api",
            Kind::UnknownVersion => "unknown-version",
            Kind::RemovedVersion => "removed-version",
            Kind::Unanswered => "unanswered",
            Kind::UnexpectedResponse => "unexpected-response",
            Kind::Slow => "slow",
            Kind::ErrorResponse => "error-response",
            Kind::OffsetOrder => "offset-order",
            Kind::OffsetGap => "offset-gap",
        }
    }

    /// Whether an incident can account for it. Defects of messages and captures stand alone.
    fn can_be_symptom(self) -> bool {
        use Kind::*;
        matches!(
            self,
            LostFraming
                | GivenUp
                | NotKafka
                | Tls
                | Incomplete
                | Unanswered
                | UnexpectedResponse
                | ErrorResponse
        )
    }
}

/// How many occurrences of a finding are kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    First(usize),
    All,
}

/// A problem, with all its occurrences merged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    pub severity: Severity,
    pub kind: Kind,
    /// The affected API, client or endpoint.
    pub subject: String,
    /// A description that applies to all occurrences, or else to the first.
    pub detail: String,
    pub count: u64,
    /// The first occurrences, up to the limit set by [`Extent`].
    pub occurrences: Vec<Occurrence>,
    /// For [`Kind::RemovedVersion`], the versions and clients in structured form.
    pub removed: Option<RemovedVersions>,
}

/// The location of one occurrence of a finding.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Occurrence {
    /// The exchange number, from 1.
    pub n: Option<u32>,
    /// The connection number, from 1.
    pub connection: Option<u32>,
    /// The batch number in a log segment, from 1.
    pub batch: Option<u64>,
    /// Nanoseconds since 1970.
    pub time: Option<i64>,
    /// A description specific to this occurrence; may be empty.
    pub detail: String,
}

/// An occurrence located at the exchange, with no detail.
pub(super) fn occurrence_at(exchange: &Exchange) -> Occurrence {
    Occurrence {
        n: Some(exchange.n),
        connection: Some(exchange.connection),
        batch: None,
        time: Some(exchange.time()),
        detail: String::new(),
    }
}

/// Collects occurrences and merges those with the same key.
pub(super) struct Findings {
    extent: Extent,
    /// Each finding with the incident that caused it.
    findings: Vec<(Finding, Option<usize>)>,
    by_key: HashMap<(FindingKey, Option<usize>), usize>,
    incident_of: Box<IncidentOf>,
}

/// Returns the index of the incident that caused an occurrence of this severity.
type IncidentOf = dyn Fn(&Occurrence, Severity) -> Option<usize>;

/// Identifies a finding: severity, kind, subject, and the detail if one subject can have several.
pub(super) type FindingKey = (Severity, Kind, String, &'static str);

impl Findings {
    pub(super) fn new(extent: Extent) -> Findings {
        Findings::with_incidents(extent, Box::new(|_, _| None))
    }

    /// A collector that keeps the symptoms of each incident apart from other occurrences.
    pub(super) fn with_incidents(extent: Extent, incident_of: Box<IncidentOf>) -> Findings {
        Findings {
            extent,
            findings: Vec::new(),
            by_key: HashMap::new(),
            incident_of,
        }
    }

    /// Adds an occurrence. `detail` is called only for the first one with this key.
    pub(super) fn add(
        &mut self,
        severity: Severity,
        kind: Kind,
        subject: String,
        occurrence: Occurrence,
        detail: impl FnOnce() -> String,
    ) {
        self.add_as((severity, kind, subject, ""), occurrence, detail);
    }

    /// Like [`Self::add`], but keeps a separate finding for each distinct `cause`.
    pub(super) fn add_with_cause(
        &mut self,
        severity: Severity,
        kind: Kind,
        subject: String,
        occurrence: Occurrence,
        cause: &'static str,
    ) {
        let detail = || cause.to_owned();
        self.add_as((severity, kind, subject, cause), occurrence, detail);
    }

    fn add_as(&mut self, key: FindingKey, occurrence: Occurrence, detail: impl FnOnce() -> String) {
        let (severity, kind, ..) = key;
        let incident = match kind.can_be_symptom() {
            true => (self.incident_of)(&occurrence, severity),
            false => None,
        };
        let key = (key, incident);
        let at = match self.by_key.get(&key) {
            Some(&at) => at,
            None => {
                let finding = Finding {
                    severity,
                    kind,
                    subject: key.0.2.clone(),
                    detail: detail(),
                    count: 0,
                    occurrences: Vec::new(),
                    removed: None,
                };
                self.findings.push((finding, incident));
                self.by_key.insert(key, self.findings.len() - 1);
                self.findings.len() - 1
            }
        };
        let Some((finding, _)) = self.findings.get_mut(at) else {
            return;
        };
        finding.count += 1;
        let is_below_limit = match self.extent {
            Extent::All => true,
            Extent::First(limit) => finding.occurrences.len() < limit,
        };
        if is_below_limit {
            finding.occurrences.push(occurrence);
        }
    }

    /// Attaches the versions and clients to a removed-version finding.
    pub(super) fn set_removed(&mut self, key: FindingKey, removed: RemovedVersions) {
        let at = self.by_key.get(&(key, None));
        if let Some((finding, _)) = at.and_then(|&at| self.findings.get_mut(at)) {
            finding.removed = Some(removed);
        }
    }

    /// Whether a finding with this severity, kind and subject exists.
    pub(super) fn has(&self, severity: Severity, kind: Kind, subject: &str) -> bool {
        self.by_key
            .contains_key(&((severity, kind, subject.into(), ""), None))
    }

    /// Returns the findings sorted by descending severity, then kind, then descending count.
    pub(super) fn finish(self) -> Vec<Finding> {
        let findings = self.finish_with_incidents().into_iter();
        findings.map(|(finding, _)| finding).collect()
    }

    /// Like [`Self::finish`], with the index of the incident that caused each finding.
    pub(super) fn finish_with_incidents(mut self) -> Vec<(Finding, Option<usize>)> {
        self.findings.sort_by(|(a, _), (b, _)| {
            let order = |finding: &Finding| (std::cmp::Reverse(finding.severity), finding.kind);
            order(a)
                .cmp(&order(b))
                .then(b.count.cmp(&a.count))
                .then(a.subject.cmp(&b.subject))
        });
        self.findings
    }
}
