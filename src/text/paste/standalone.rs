//! Builds the trees of data that has no Kafka schema: compressed blocks, records without their batch,
//! keys and values, and unrecognised bytes.

use crate::message::tree::{Builder, NodeId, Tree};
use crate::protocol::event::{Meaning, Node, Prefix, Role, Section, Shape, Stop, Value, Walker};
use crate::protocol::payload::Token;
use crate::protocol::records::{
    Codec, Opaque, RecordSetReader, Source, compressed, looks_like_records, unbatched_records,
};
use crate::protocol::value_format::Sources;
use crate::protocol::wire::{BufferId, Cursor};
use crate::protocol::{
    decode::VERSIONED,
    payload::{ContentFormat, named_content},
};

/// Names for `--as`, which also appear as `name` in the JSON output.
pub(crate) const COMPRESSED_BLOCK: &str = "CompressedBlock";
pub(crate) const RECORD: &str = "Record";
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

/// Records of magic 2 without their batch.
pub(super) fn records(bytes: &[u8]) -> Tree {
    build(RECORD, Section::Record, bytes, |walker, cursor| {
        unbatched_records(walker, cursor);
        Ok(())
    })
}

/// Whether `bytes` are exactly such records, with the zero attributes that every client writes.
pub(super) fn are_records(bytes: &[u8]) -> bool {
    let tree = records(bytes);
    let has_attributes = |record| {
        tree.field(record, "attributes").and_then(|id| tree.raw_value(id)) != Some(Value::Int8(0))
    };
    tree.problems().is_empty() && !tree.children(NodeId::ROOT).any(has_attributes)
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

/// The format of the group protocol structure `name`, if `bytes` are its int32 length and all of it.
pub(super) fn behind_length(name: &str, bytes: &[u8]) -> Option<ContentFormat> {
    let (&len, content) = bytes.split_first_chunk()?;
    if !VERSIONED.contains(&name) || u32::from_be_bytes(len) as usize != content.len() {
        return None;
    }
    named_content(name, content)
        .filter(|format| matches!(format, ContentFormat::Structure(found) if found.is_complete()))
}
