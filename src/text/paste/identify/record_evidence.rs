//! Scores bytes as record batches, or as the key or value of one record.

use super::{
    evidence::{CONVINCING, Evidence, KNOWN_MISTAKE, POSSIBLE, Score},
    frame_type::FrameType,
    raw_evidence::{SIGNATURE, avro_string_bits, int32, token_score},
};
use crate::protocol::decode::{Coverage, diagnose_records, log};
use crate::protocol::event::DynSink;
use crate::protocol::records::{MAGIC_AT, looks_like_records};
use crate::protocol::value_format::{
    self, Content, Decoded, Format, FramingKind, SchemaId, Sources,
};
use crate::text::paste::standalone::RECORD_VALUE;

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
    if let Some((id, score)) = framed_value(bytes) {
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

/// Scores `bytes` as a key or value, with the id if it is certainly Confluent's. Returns `None` if
/// nothing but that prefix, which many Kafka messages resemble, could speak for a value.
fn framed_value(bytes: &[u8]) -> Option<(Option<u32>, Score)> {
    let sources = Sources::current();
    // A credential must not be shown, nor anything like one be sent to a registry as an id.
    let is_token =
        token_score(bytes).is_some_and(|score| score.bits >= SIGNATURE || sources.has_registry());
    let frame = bytes.split_first_chunk();
    let is_frame =
        frame.is_some_and(|(size, rest)| u32::from_be_bytes(*size) as usize == rest.len());
    if is_frame || is_token {
        return None;
    }
    let decoded = sources.decode_standalone(bytes, false);
    let score = decoded_score(&decoded, bytes)?;
    let is_confluent = decoded.framing == FramingKind::Confluent && !decoded.is_guess;
    match decoded.schema_id {
        Some(SchemaId::Number(id)) if is_confluent => Some((Some(id), score)),
        _ => Some((None, score)),
    }
}

fn decoded_score(decoded: &Decoded, bytes: &[u8]) -> Option<Score> {
    const MATCH: &str = "the schema";
    const BARELY: f32 = CONVINCING + 1.0;
    let root = decoded.data.as_ref().ok().map(|field| &field.content);
    let is_confluent = decoded.framing == FramingKind::Confluent;
    let mut score = match (root, decoded.schema_id) {
        // After Confluent's prefix, anything matches a schema of plain bytes.
        (Some(Content::Bytes(_)), Some(_)) if is_confluent && !decoded.is_stated => return None,
        (Some(Content::Bytes(_)), _) => return Some(Score::of(BARELY, MATCH)),
        (Some(_), _) if decoded.has_schema => {
            let len = decoded.inflated.as_ref().map_or(0, |inflated| inflated.len());
            let saved = (8.0 * (bytes.len() + len) as f64 - decoded.cost()) as f32;
            let bits = (SIGNATURE + saved).clamp(BARELY, 2.0 * SIGNATURE);
            return Some(Score::of(bits, MATCH));
        }
        (_, Some(_)) if decoded.is_stated => Score::of(BARELY, "the stated framing"),
        _ if is_confluent => return None,
        (_, Some(id)) if id.is_plausible() => match id {
            SchemaId::Version(_) => Score::of(BARELY, "AWS Glue framing"),
            SchemaId::Fingerprint(_) => Score::of(16.0, "the single-object marker"),
            // Many Kafka layouts start with as many zeros.
            _ if root.is_some() => Score::of(POSSIBLE, "Apicurio framing"),
            _ => return decoded.has_schema.then(|| Score::of(POSSIBLE, MATCH)),
        },
        // As the closest type, it leads to the reason for the mismatch.
        _ if decoded.has_schema => return Some(Score::of(POSSIBLE, MATCH)),
        _ => return decoded.is_stated.then(|| Score::of(0.0, "")),
    };
    let data = bytes.get(decoded.id_len..).unwrap_or_default();
    match decoded.format.filter(|_| root.is_some()) {
        _ if decoded.inflated.is_some() => score.add(SIGNATURE, "a valid checksum"),
        Some(Format::Json) => score.add(SIGNATURE, "valid JSON"),
        Some(_) => score.add(2.0 * data.len().min(12) as f32, "valid protobuf"),
        None => score.add(avro_string_bits(data), "Avro strings"),
    }
    Some(score)
}
