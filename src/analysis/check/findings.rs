//! The finding types.

use std::collections::BTreeMap;

use super::{Severity, Who, client::RemovedVersions, evidence::Evidence, routine::Routine};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::Direction;

/// The kinds of findings. Their names are part of the JSON contract.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Kind {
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
    /// A message or a batch in which an export has replaced bytes with asterisks.
    Masked,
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
    pub(crate) fn name(self) -> &'static str {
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
            Kind::Masked => "masked",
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
}

/// How many occurrences of a finding are kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Extent {
    First(usize),
    All,
}

impl Extent {
    pub(crate) fn limit(self) -> usize {
        match self {
            Extent::First(limit) => limit,
            Extent::All => usize::MAX,
        }
    }
}

/// A problem, with all its occurrences merged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Finding {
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
    /// The fields and TCP segments that show `occurrences`. Nothing shows one about a whole file.
    pub evidence: Vec<Evidence>,
    /// For each connection, the first exchange with an occurrence and their number, stored or not.
    pub(super) senders: BTreeMap<u32, (u32, u64)>,
    pub who: Who,
    pub about: About,
}

impl Finding {
    /// A finding that has no occurrences yet.
    pub(super) fn new(severity: Severity, kind: Kind, subject: String, detail: String) -> Finding {
        Finding {
            severity,
            kind,
            subject,
            detail,
            count: 0,
            occurrences: Vec::new(),
            removed: None,
            evidence: Vec::new(),
            senders: BTreeMap::new(),
            who: Who::default(),
            about: About::default(),
        }
    }
}

/// How many occurrences of a finding have each harmless reason, in the order of [`Routine::ALL`].
pub(crate) type RoutineCounts = [u64; Routine::ALL.len()];

/// The message direction and error code that a finding is about, and whether it is routine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct About {
    pub(crate) direction: Option<Direction>,
    pub(crate) error_code: Option<ErrorCode>,
    /// The occurrences counted by harmless reason; `None` unless every occurrence has such a
    /// reason.
    pub(crate) routine: Option<RoutineCounts>,
}

/// The location of one occurrence of a finding.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Occurrence {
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

impl From<&Evidence> for Occurrence {
    fn from(evidence: &Evidence) -> Occurrence {
        Occurrence {
            n: evidence.n,
            connection: evidence.connection,
            batch: evidence.batch,
            time: evidence.time,
            detail: evidence.detail.as_str().to_owned(),
        }
    }
}
