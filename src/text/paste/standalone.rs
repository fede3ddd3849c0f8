//! Builds the trees of data that has no Kafka schema: compressed blocks, keys and values, and
//! unrecognised bytes.

use super::identify::{
    evidence::{CONVINCING, POSSIBLE, Score},
    raw_evidence::{SIGNATURE, avro_string_bits, token_score},
};
use crate::message::tree::{Builder, Tree};
use crate::protocol::event::{Meaning, Node, Prefix, Role, Section, Shape, Stop, Value, Walker};
use crate::protocol::payload::Token;
use crate::protocol::records::{
    Codec, Opaque, RecordSetReader, Source, compressed, looks_like_records,
};
use crate::protocol::value_format::{Content, Decoded, Format, FramingKind, SchemaId, Sources};
use crate::protocol::wire::{BufferId, Cursor};

/// Names for `--as`, which also appear as `name` in the JSON output.
pub(crate) const COMPRESSED_BLOCK: &str = "CompressedBlock";
pub(crate) const REGISTRY_VALUE: &str = "SchemaRegistryValue";
pub(crate) const RECORD_VALUE: &str = "RecordValue";

/// A compressed block. Its content is decoded if it is record batches or a message set.
pub(super) fn compressed_block(codec: Codec, bytes: &[u8]) -> Tree {
    build(COMPRESSED_BLOCK, Section::Record, bytes, |walker, cursor| {
        let shape = Shape::Struct { ty: "decompressed", present: true };
        let inner = node("decompressed", shape, Role::Plain, Section::Record);
        compressed(walker, codec, inner, cursor, |walker, cursor| {
            if looks_like_records(cursor.rest()) {
                let shape = Shape::Content { ty: "records", len: cursor.left() };
                let records = node("records", shape, Role::Records, Section::RecordBatch);
                return walker.compound(&records, cursor, |walker, cursor| {
                    RecordSetReader::new(Source::Log, &Opaque).read(walker, cursor);
                    Ok(())
                });
            }
            let role = match Token::of(cursor.rest()) {
                Some(_) => Role::Secret,
                None => Role::Payload,
            };
            let data = leaf("data", "bytes", role, "the decompressed bytes");
            take_bytes(walker, &data, cursor.left(), cursor)
        });
        Ok(())
    })
}

/// A key or value that starts with a schema id; `None` if `bytes` do not.
pub(super) fn registry_value(bytes: &[u8]) -> Option<Tree> {
    let decoded = Sources::current().decode_standalone(bytes, true);
    (decoded.id_len > 0).then(|| Tree::of_value(REGISTRY_VALUE, bytes, decoded))
}

/// A key or value with any framing or none.
pub(super) fn record_value(bytes: &[u8]) -> Tree {
    let decoded = Sources::current().decode_standalone(bytes, false);
    Tree::of_value(RECORD_VALUE, bytes, decoded)
}

/// Scores `bytes` as a key or value, with the id if it is certainly Confluent's. Returns `None` if
/// nothing but that prefix, which many Kafka messages resemble, could speak for a value.
pub(super) fn value_reading(bytes: &[u8]) -> Option<(Option<u32>, Score)> {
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
    let score = value_score(&decoded, bytes)?;
    let is_confluent = decoded.framing == FramingKind::Confluent && !decoded.is_guess;
    match decoded.schema_id {
        Some(SchemaId::Number(id)) if is_confluent => Some((Some(id), score)),
        _ => Some((None, score)),
    }
}

fn value_score(decoded: &Decoded, bytes: &[u8]) -> Option<Score> {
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
        // As the closest reading, it leads to the reason for the mismatch.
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

/// Bytes that are only displayed. Those from `secret_at` onwards are masked.
pub(super) fn opaque(label: &'static str, bytes: &[u8], secret_at: Option<usize>) -> Tree {
    build(label, Section::Response, bytes, |walker, cursor| {
        if let Ok(mut public) = cursor.window(secret_at.unwrap_or(bytes.len())) {
            walker.undecoded(&mut public, Section::Response);
        }
        walker.mark_undecoded_secret();
        walker.undecoded(cursor, Section::Response);
        Ok(())
    })
}

fn build(
    name: &'static str,
    section: Section,
    bytes: &[u8],
    read: impl FnOnce(&mut Walker<'_, Builder>, &mut Cursor<'_>) -> Result<(), Stop>,
) -> Tree {
    let shape = Shape::Content { ty: "bytes", len: bytes.len() };
    let root = node(name, shape, Role::Plain, section);
    let (tree, _) = Builder::build(bytes.to_vec(), |bytes, sink| {
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        Walker::new(sink).compound(&root, &mut cursor, read)
    });
    tree
}

/// Emits the next `len` bytes as one value, unless there are none.
fn take_bytes(
    walker: &mut Walker<'_, Builder>,
    node: &Node,
    len: usize,
    cursor: &mut Cursor<'_>,
) -> Result<(), Stop> {
    let from = cursor.at();
    let bytes = cursor.take(len).map_err(|_| Stop)?;
    if len > 0 {
        walker.value(node, Value::Bytes(bytes, Prefix::None), cursor.since(from));
    }
    Ok(())
}

fn leaf(name: &'static str, ty: &'static str, role: Role, about: &'static str) -> Node {
    Node { about, ..node(name, Shape::Leaf { ty }, role, Section::Record) }
}

fn node(name: &'static str, shape: Shape, role: Role, section: Section) -> Node {
    Node { name, index: None, shape, role, meaning: Meaning::Plain, section, about: "" }
}
