//! Scores bytes as record batches, or as the key or value of one record.

use super::{
    evidence::{Evidence, KNOWN_MISTAKE, Score},
    frame_type::FrameType,
    raw_evidence::{SIGNATURE, avro_string_bits, int32},
};
use crate::protocol::decode::{Coverage, diagnose_records, log};
use crate::protocol::event::DynSink;
use crate::protocol::records::{MAGIC_AT, looks_like_records};
use crate::protocol::value_format::{self, SchemaId};
use crate::text::paste::standalone::{RECORD_VALUE, value_reading};

/// Scores `bytes` as record batches or a message set, if they resemble any.
pub(crate) fn records_score(bytes: &[u8]) -> Option<Score> {
    // A mistake can shift the header beyond recognition.
    let is_diagnosed = diagnose_records(bytes).is_some_and(|repair| repair.is_confident());
    if !is_diagnosed && !looks_like_records(bytes) {
        return None;
    }
    let mut evidence = Evidence::new(bytes, bytes.len(), None);
    log(bytes, &mut DynSink(&mut evidence));
    let coverage = evidence.reported;
    let mut score = evidence.finish(coverage);
    let offset = bytes.first_chunk().copied().map(i64::from_be_bytes);
    let size = int32(bytes, 8).unwrap_or(0);
    if offset.is_some_and(|offset| offset < 1 << 36) && size < 1 << 24 {
        // Magic 0 is only a zero, so a null or readable key must support it.
        let is_marked = match bytes.get(MAGIC_AT..) {
            Some([1 | 2, ..] | [0, _, 0xff, 0xff, 0xff, 0xff, ..]) => true,
            Some([0, _, 0, 0, 0, 1..=0xff, key, ..]) => key.is_ascii_graphic(),
            _ => false,
        };
        let bits = if is_marked { 16.0 } else { 4.0 };
        score.add(bits, "a plausible batch header");
    }
    score.bits -= match coverage {
        Coverage::Malformed => 12.0,
        _ => 0.0,
    };
    if is_diagnosed {
        score.bits = score.bits.max(0.0);
        score.add(SIGNATURE, KNOWN_MISTAKE);
    }
    Some(score)
}

/// Scores `bytes` as the key or value of a record, if they have a framing or match a schema.
pub(crate) fn value_score(bytes: &[u8]) -> Option<(FrameType, Score)> {
    if let Some((id, score)) = value_reading(bytes) {
        let registry = id.map(|schema_id| FrameType::RegistryValue { schema_id });
        return Some((registry.unwrap_or(FrameType::Content(RECORD_VALUE)), score));
    }
    let framing = value_format::Framing::parse(bytes)?;
    // Any bytes can be a GUID, so that framing needs `--as`.
    let (SchemaId::Number(schema_id), data @ [_, ..]) = (framing.id, framing.rest.rest()) else {
        return None;
    };
    if !framing.id.is_plausible() {
        return None;
    }
    // A small int32 followed by a zero, as at the start of most frames, reads as a multiple of 256.
    let is_usual = schema_id < 1 << 18 && schema_id % 256 != 0;
    let bits = if is_usual { 12.0 } else { 2.0 };
    let mut score = Score::of(bits, "a plausible schema id");
    let is_container = matches!(data, [b'{' | b'[', ..]);
    if is_container && serde_json::from_slice::<serde::de::IgnoredAny>(data).is_ok() {
        score.add(48.0, "valid JSON");
    } else if let Some((_, data)) = framing.as_protobuf() {
        score.add(2.0 * data.len().min(12) as f32, "valid protobuf");
    } else {
        score.add(avro_string_bits(data), "Avro strings");
    }
    Some((FrameType::RegistryValue { schema_id }, score))
}
