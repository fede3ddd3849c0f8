//! Reads the metadata that Kafka Streams commits with an offset (`TopicPartitionMetadata`): in
//! base64, a version byte, the partition's stream time and, from version 2, its processors' state.

use ::base64::{Engine, engine::general_purpose::STANDARD};

use super::time;
use crate::protocol::event::{Node, Value};

/// The field's names in commit requests, OffsetFetch responses and `__consumer_offsets`.
const FIELDS: [&str; 3] = ["CommittedMetadata", "Metadata", "metadata"];

/// The stream time of a partition from which no record has been processed.
const UNKNOWN: i64 = -1;

/// The stream time in a field as text; `None` unless it is commit metadata of exactly this layout.
pub(crate) fn stream_time(node: &Node, value: Value<'_>) -> Option<String> {
    let bytes = match value {
        Value::String(text, _) if FIELDS.contains(&node.name) => STANDARD.decode(text).ok()?,
        _ => return None,
    };
    let (version, rest) = bytes.split_first()?;
    let (millis, rest) = rest.split_first_chunk()?;
    let is_exact = match version {
        1 => rest.is_empty(),
        2 => rest.is_empty() || skip_processor_metadata(rest)?.is_empty(),
        _ => false,
    };
    match i64::from_be_bytes(*millis) {
        _ if !is_exact => None,
        UNKNOWN => Some("unknown".to_owned()),
        millis => time(millis),
    }
}

/// Skips a count and that many pairs of a length-prefixed name and an int64.
fn skip_processor_metadata(bytes: &[u8]) -> Option<&[u8]> {
    let (count, entries) = bytes.split_first_chunk()?;
    (0..u32::from_be_bytes(*count)).try_fold(entries, |entry, _| {
        let (len, rest) = entry.split_first_chunk()?;
        rest.get(u32::from_be_bytes(*len) as usize..)?.get(size_of::<i64>()..)
    })
}
