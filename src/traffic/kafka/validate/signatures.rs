//! Byte patterns that identify particular messages, or that show a frame to be more than filler.

use super::schema_fit::{any_version_fits, is_unsupported_version};
use crate::protocol::records::{BatchHeader, declared_len};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, error_codes::*};
use crate::protocol::wire::{BufferId, Cursor};
use crate::traffic::kafka::limits;

/// Whether a frame has enough non-zero bytes to count as evidence.
pub(in crate::traffic::kafka) fn has_nonzero_body(frame: &[u8]) -> bool {
    has_body(frame, 0, limits::MIN_NONZERO_BYTES)
}

/// Whether a frame has enough content that it is unlikely to fit a definition by chance.
pub(in crate::traffic::kafka) fn has_distinctive_body(frame: &[u8]) -> bool {
    has_body(frame, limits::MIN_DISTINCTIVE_SIZE, limits::MIN_NONZERO_BYTES)
}

/// Whether a frame has so much content that fitting a definition is enough evidence on its own.
pub(in crate::traffic::kafka) fn has_conclusive_body(frame: &[u8]) -> bool {
    has_body(frame, limits::MIN_CONCLUSIVE_SIZE, limits::MIN_CONCLUSIVE_NONZERO_BYTES)
}

fn has_body(frame: &[u8], min_size: u32, min_nonzero: usize) -> bool {
    let body = frame.get(8..).unwrap_or_default();
    frame.len() >= 4 + min_size as usize
        && body.iter().filter(|&&byte| byte != 0).count() >= min_nonzero
}

/// Whether a frame is all zeros after its size. Such a frame fits as an empty Produce request, but
/// zeros occur in any data.
pub(in crate::traffic::kafka) fn is_all_zeros(frame: &[u8]) -> bool {
    let content = frame.get(4..).unwrap_or_default();
    content.iter().all(|&byte| byte == 0)
}

/// Whether a frame contains a record batch with a valid CRC.
pub(in crate::traffic::kafka) fn contains_valid_batch(frame: &[u8]) -> bool {
    let is_valid_at = |at: usize| {
        let rest = frame.get(at..)?;
        // Only batches with magic 2 use this CRC.
        let header = BatchHeader::of(rest).filter(|header| header.magic() == 2)?;
        Some(header.crc_matches(rest.get(..declared_len(rest)?)?))
    };
    (0..frame.len()).any(|at| is_valid_at(at) == Some(true))
}

/// Error codes that brokers return for a Heartbeat.
const HEARTBEAT_ERRORS: [i16; 8] = [
    COORDINATOR_LOAD_IN_PROGRESS,
    COORDINATOR_NOT_AVAILABLE,
    NOT_COORDINATOR,
    ILLEGAL_GENERATION,
    UNKNOWN_MEMBER_ID,
    REBALANCE_IN_PROGRESS,
    GROUP_AUTHORIZATION_FAILED,
    FENCED_INSTANCE_ID,
];

/// The error code, if `frame` looks like an unthrottled Heartbeat response. Heartbeats are the only
/// status-only responses that occur in thousands, and they are not throttled.
pub(in crate::traffic::kafka) fn heartbeat_error_code(frame: &[u8]) -> Option<i16> {
    let (throttle_time, error) = match *frame.get(8..)? {
        [a, b, c, d, high, low] => ([a, b, c, d], [high, low]),
        // Flexible versions add an empty tag section to the header and to the body.
        [0, a, b, c, d, high, low, 0] => ([a, b, c, d], [high, low]),
        _ => return None,
    };
    let error = i16::from_be_bytes(error);
    let is_known = error == 0 || HEARTBEAT_ERRORS.contains(&error);
    (throttle_time == [0; 4] && is_known).then_some(error)
}

/// The session id, if `frame` is an incremental Fetch response (KIP-227) with no new data.
pub(in crate::traffic::kafka) fn idle_fetch_session(frame: &[u8]) -> Option<i32> {
    match *frame.get(8..)? {
        // No throttle time, no error, the session id, no topics: in non-flexible and flexible form.
        [0, 0, 0, 0, 0, 0, a, b, c, d, 0, 0, 0, 0] | [0, 0, 0, 0, 0, 0, 0, a, b, c, d, 1, 0] => {
            // Brokers choose the id at random, so it is almost never small.
            Some(i32::from_be_bytes([a, b, c, d])).filter(|&id| id > 0xffff)
        }
        _ => None,
    }
}

/// Shortest ApiVersions response: size, correlation id, error code, count and one entry.
const MIN_API_VERSIONS_LEN: usize = 4 + 4 + 2 + 1 + 7;

/// Whether `frame` is an ApiVersions response, which starts most connections. An empty list does
/// not count.
pub(in crate::traffic::kafka) fn is_api_versions(
    catalogue: &'static Catalogue,
    frame: &[u8],
) -> bool {
    let is_list =
        frame.len() >= MIN_API_VERSIONS_LEN && frame.iter().skip(8).any(|&byte| byte != 0);
    let is_accepted = is_list && frame.get(8..10) == Some(&[0, 0]);
    (is_accepted || is_unsupported_version(frame))
        && any_version_fits(catalogue, frame, ApiKey::API_VERSIONS)
}

/// Whether `frame` rejects an ApiVersions version and lists the supported ones. No other message
/// looks like this.
pub(in crate::traffic::kafka) fn is_api_versions_fallback(
    catalogue: &'static Catalogue,
    frame: &[u8],
) -> bool {
    is_unsupported_version(frame)
        && frame.len() >= MIN_API_VERSIONS_LEN
        && is_api_versions(catalogue, frame)
}

/// Entries that must be captured to recognise a truncated ApiVersions response.
const MIN_CAPTURED_ENTRIES: usize = 4;

/// Longest ApiVersions response: fewer than a hundred entries, plus features.
const MAX_API_VERSIONS_LEN: usize = 1 << 12;

/// Whether `prefix` starts an ApiVersions response of `len` bytes whose entry count accounts for
/// most of that length. Entries have a fixed length, so the missing ones can be replaced by zeros.
pub(in crate::traffic::kafka) fn is_api_versions_prefix(
    catalogue: &'static Catalogue,
    prefix: &[u8],
    len: usize,
) -> bool {
    let is_enough = prefix.len() >= MIN_API_VERSIONS_LEN + (MIN_CAPTURED_ENTRIES - 1) * 7;
    if !is_enough || prefix.get(8..10) != Some(&[0, 0]) || len > MAX_API_VERSIONS_LEN {
        return false;
    }
    let mut frame = prefix.to_vec();
    frame.resize(len, 0);
    let api = ApiKey::API_VERSIONS;
    let Some(definition) = catalogue.api(api, Direction::Response) else {
        return false;
    };
    definition.ever.iter().any(|version| {
        let Some(plan) = catalogue.api_plan(api, Direction::Response, version) else {
            return false;
        };
        let mut cursor = Cursor::new(frame.get(8..).unwrap_or_default(), BufferId::FRAME);
        // The rest may be the broker's features, which follow the list.
        plan.measure(&mut cursor).is_some() && cursor.at() * 2 > len
    })
}
