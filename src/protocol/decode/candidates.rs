//! Identifies unlabelled bytes by listing every response, body and structure that consumes them
//! exactly, most plausible first.

use std::cmp::Reverse;

use super::{
    Framing,
    framing::{size, strip_size_prefix},
    limits,
    trial::{Ending, IMPLAUSIBLE, Interpretation},
};
use crate::protocol::payload::StructurePrefix;
use crate::protocol::records::looks_like_records;
use crate::protocol::schema::{
    ApiKey, Catalogue, Definition, Direction, Kind, Plan, fallback_version,
};

/// An API and version whose response matches the bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Candidate {
    pub api: ApiKey,
    pub version: i16,
    /// Total score of values that do not occur in real messages.
    implausibility: u32,
    /// Total score of possible but unusual values, such as an error code that is not yet defined.
    unusual: u32,
    /// Bytes of readable text.
    text: usize,
}

impl Candidate {
    /// Whether every value is in the valid range for its field.
    pub fn has_valid_values(self) -> bool {
        self.implausibility == 0
    }

    /// Whether every value is valid and few are unusual.
    pub(crate) fn is_plausible(self) -> bool {
        self.implausibility == 0 && self.unusual < IMPLAUSIBLE
    }

    /// Whether the match is unlikely to be chance: it has readable text and few implausible values.
    pub fn is_likely(self) -> bool {
        self.text >= limits::MIN_TEXT_EVIDENCE && 2 * self.implausibility as usize <= self.text
    }
}

/// Returns every API and version whose response consumes `bytes` exactly, most likely first and
/// newest version first within an API. The result is empty if `framing` has a size prefix and that
/// prefix is wrong.
pub fn response_candidates(
    catalogue: &'static Catalogue,
    framing: Framing<'_>,
    bytes: &[u8],
) -> Vec<Candidate> {
    let Some(content) = content(framing, bytes) else {
        return Vec::new();
    };
    let mut found: Vec<Candidate> = fitting(catalogue, content).collect();
    // The sort is stable, so ties keep the newest version first.
    found.sort_by_key(|candidate| {
        let position = COMMON_APIS.iter().position(|&key| key == candidate.api);
        let rank = position.unwrap_or(COMMON_APIS.len());
        let penalty = candidate.implausibility + candidate.unusual;
        (penalty, Reverse(candidate.text), rank)
    });
    found
}

/// Returns the API and its newest matching version if only one API has a plausible response that
/// consumes `bytes` exactly.
pub fn only_response(
    catalogue: &'static Catalogue,
    framing: Framing<'_>,
    bytes: &[u8],
) -> Option<(ApiKey, i16)> {
    let mut found =
        fitting(catalogue, content(framing, bytes)?).filter(|candidate| candidate.is_plausible());
    let first = found.next()?;
    let is_only = found.all(|other| other.api == first.api);
    is_only.then_some((first.api, first.version))
}

/// Whether no response of another API consumes the frame `bytes` exactly, however unusual its values.
pub(crate) fn fits_only(catalogue: &'static Catalogue, bytes: &[u8], api: ApiKey) -> bool {
    content(Framing::Sized, bytes)
        .is_some_and(|content| fitting(catalogue, content).all(|candidate| candidate.api == api))
}

/// The bytes after any size prefix; `None` if the prefix is wrong.
fn content<'b>(framing: Framing<'_>, bytes: &'b [u8]) -> Option<&'b [u8]> {
    let content = strip_size_prefix(framing, bytes)?;
    let is_right = framing == Framing::Bare || size(bytes) == Some(content.len());
    is_right.then_some(content)
}

/// Every API and version whose response consumes `content` exactly, newest version first.
fn fitting(catalogue: &'static Catalogue, content: &[u8]) -> impl Iterator<Item = Candidate> {
    let definitions =
        ApiKey::all().filter_map(|api| Some((api, catalogue.api(api, Direction::Response)?)));
    let versions = definitions.flat_map(|(api, definition)| {
        let versions = definition.ever.iter().rev();
        versions.map(move |version| (api, version))
    });
    versions.filter_map(move |(api, version)| {
        let interpretation =
            Interpretation::for_api(catalogue, Direction::Response, api, version, 0)?;
        let fitness = interpretation.fitness(content)?;
        Some(Candidate {
            api,
            version,
            implausibility: fitness.implausibility,
            unusual: fitness.unusual,
            text: fitness.text + unsupported_version_bonus(api, version, content),
        })
    })
}

/// The APIs most common on client connections, used to break ties. Small responses come first: six
/// zero bytes are more likely a Heartbeat than an empty Fetch or an inter-broker response.
pub(crate) const COMMON_APIS: [ApiKey; 12] = [
    ApiKey::HEARTBEAT,
    ApiKey::SYNC_GROUP,
    ApiKey::LEAVE_GROUP,
    ApiKey::OFFSET_COMMIT,
    ApiKey::OFFSET_FETCH,
    ApiKey::JOIN_GROUP,
    ApiKey::FIND_COORDINATOR,
    ApiKey::LIST_OFFSETS,
    ApiKey::INIT_PRODUCER_ID,
    ApiKey::METADATA,
    ApiKey::PRODUCE,
    ApiKey::FETCH,
];

/// The bonus, in bytes of text, for error 35 (UNSUPPORTED_VERSION) in ApiVersions version 0, which
/// is how a broker always rejects an unknown version (KIP-511).
fn unsupported_version_bonus(api: ApiKey, version: i16, content: &[u8]) -> usize {
    let is_unsupported_version = fallback_version(api) == Some(version)
        && content.get(4..).is_some_and(|body| body.starts_with(&[0, 35]));
    if is_unsupported_version { 8 } else { 0 }
}

/// Structures that are always prefixed with their version.
pub const VERSIONED: [&str; 7] = [
    "ConsumerProtocolSubscription",
    "ConsumerProtocolAssignment",
    "ConnectProtocolMetadata",
    "ConnectProtocolAssignment",
    "ControlRecordTypeSchema",
    "DefaultPrincipalData",
    "EndTxnMarker",
];

/// The display name of a control record's key, and the name of its schema in Kafka.
pub const CONTROL_KEY: (&str, &str) = ("ControlRecordKey", "ControlRecordTypeSchema");

/// Every definition with its prefix and the plans that `bytes` could follow, oldest version first.
pub(crate) fn structure_plans(
    catalogue: &'static Catalogue,
    bytes: &[u8],
) -> impl Iterator<Item = (&'static str, StructurePrefix, Vec<&'static Plan>)> {
    let prefix = bytes.first_chunk().copied().map(i16::from_be_bytes);
    catalogue.names().filter_map(move |name| {
        let definition = catalogue.definition(name)?.ok()?;
        let lead = lead(definition);
        let plans = match lead {
            StructurePrefix::None => {
                let versions = definition.ever.iter();
                let plans = versions.filter_map(|version| catalogue.plan(name, version));
                plans.collect()
            }
            _ => vec![plan_for_prefix(catalogue, definition, prefix?)?],
        };
        Some((name, lead, plans))
    })
}

/// How bytes end relative to a layout.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Coverage {
    /// The last field ends at the last byte.
    Exact,
    /// The bytes are valid, but end early.
    Truncated,
    /// A value is impossible, or bytes remain after the last field.
    Malformed,
}

/// How well bytes match one layout in a trial decode.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LayoutMatch {
    pub coverage: Coverage,
    /// Offset at which decoding ended.
    pub end: usize,
    /// Total score of implausible and unusual values.
    pub penalty: u32,
    /// Whether there is enough text to distinguish layouts.
    pub has_text: bool,
    /// Whether there is a topic id, which newer versions have in place of text.
    pub has_random_id: bool,
    /// Whether the bytes end inside a field of record batches.
    pub ends_in_records: bool,
    /// Whether bytes remain after the last field.
    pub has_trailing_bytes: bool,
}

impl LayoutMatch {
    /// Tries `content` as a header and a body, without a size prefix.
    pub(crate) fn message(
        catalogue: &'static Catalogue,
        (direction, api, version): (Direction, ApiKey, i16),
        content: &[u8],
    ) -> Option<LayoutMatch> {
        let interpretation = Interpretation::for_api(catalogue, direction, api, version, 0)?;
        Some(LayoutMatch::of(interpretation, content))
    }

    /// Tries `bytes` as a structure after its prefix, which is absent or an int16.
    pub(crate) fn structure(body: &'static Plan, lead: StructurePrefix, bytes: &[u8]) -> Self {
        let interpretation = Interpretation {
            start: if lead == StructurePrefix::None { 0 } else { 2 },
            header: None,
            body,
        };
        LayoutMatch::of(interpretation, bytes)
    }

    fn of(interpretation: Interpretation, bytes: &[u8]) -> LayoutMatch {
        /// A longer field that the bytes do not complete is more likely a misread length.
        const MAX_TRUNCATED_FIELD: i64 = 300;
        let outcome = interpretation.walk(bytes);
        let ends_in_records = outcome.ending == Ending::Truncated
            && outcome.ends_at_records
            && bytes.get(outcome.at..).is_some_and(looks_like_records);
        let is_short = outcome.declared.unwrap_or(0) <= MAX_TRUNCATED_FIELD;
        LayoutMatch {
            coverage: match outcome.ending {
                Ending::Exact => Coverage::Exact,
                Ending::Truncated if is_short || ends_in_records => Coverage::Truncated,
                _ => Coverage::Malformed,
            },
            end: outcome.at,
            penalty: outcome.penalty(),
            has_text: outcome.text >= limits::MIN_TEXT_EVIDENCE
                && outcome.implausibility as usize <= outcome.text,
            has_random_id: outcome.has_random_id,
            ends_in_records,
            has_trailing_bytes: outcome.ending == Ending::Trailing,
        }
    }
}

/// The prefix with which structures of this definition are stored.
fn lead(definition: &Definition) -> StructurePrefix {
    match definition.kind {
        Kind::CoordinatorKey => StructurePrefix::TYPE,
        Kind::CoordinatorValue => StructurePrefix::VERSION,
        _ if VERSIONED.contains(&definition.name.as_str()) => StructurePrefix::VERSION,
        _ => StructurePrefix::None,
    }
}

/// The plan of the structure whose version or type prefix is `number`.
fn plan_for_prefix(
    catalogue: &'static Catalogue,
    definition: &Definition,
    number: i16,
) -> Option<&'static Plan> {
    match definition.kind {
        Kind::CoordinatorKey if definition.api_key == Some(number) => {
            catalogue.plan(&definition.name, definition.newest())
        }
        Kind::CoordinatorKey => None,
        _ => catalogue.plan(&definition.name, number),
    }
}

/// Formats sorted versions as ranges and alternatives, such as "0 or 3 to 5".
pub(crate) fn version_list(versions: &[i16]) -> String {
    let mut runs: Vec<(i16, i16)> = Vec::new();
    for &version in versions {
        match runs.last_mut() {
            Some((_, last)) if *last + 1 == version => *last = version,
            _ => runs.push((version, version)),
        }
    }
    let texts: Vec<String> = runs
        .into_iter()
        .map(|(first, last)| match last - first {
            0 => first.to_string(),
            1 => format!("{first} or {last}"),
            _ => format!("{first} to {last}"),
        })
        .collect();
    texts.join(" or ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_consecutive_versions_as_ranges() {
        assert_eq!(version_list(&[3]), "3");
        assert_eq!(version_list(&[3, 4]), "3 or 4");
        assert_eq!(version_list(&[0, 3, 4, 5, 9]), "0 or 3 to 5 or 9");
    }

    #[test]
    fn ranks_candidates_with_implausible_values_lower() {
        // InitProducerId with id 3 also parses as a coordinator with no host on port 50331648.
        let bytes = [
            &[0, 0, 0, 22, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0][..],
            &[0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0],
        ]
        .concat();
        let catalogue = Catalogue::current();
        let found = response_candidates(catalogue, Framing::Sized, &bytes);
        assert_eq!(found.first().map(|first| first.api), Some(ApiKey(22)));
        assert!(found.iter().any(|other| other.api == ApiKey(10)));
        // A broker, the cluster, and a topic that does not exist.
        let metadata = [
            &[0, 0, 0, 56, 0, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 1, 0, 6][..],
            b"broker\0\0\x23\x84\xff\xff\0\x01c\0\0\0\x01",
            b"\0\0\0\x01\0\x03\0\x06orders\0\0\0\0\0",
        ]
        .concat();
        let only = only_response(catalogue, Framing::Sized, &metadata);
        assert_eq!(only.map(|(api, _)| api), Some(ApiKey(3)));
        // Several APIs have the same response as Heartbeat.
        let heartbeat = [0, 0, 0, 10, 0, 0, 0, 1, 0, 0, 0, 0, 0, 25];
        assert_eq!(only_response(catalogue, Framing::Sized, &heartbeat), None);
    }
}
