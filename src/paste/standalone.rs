//! Builds the trees of data that has no Kafka schema: compressed blocks, Schema Registry values and
//! unrecognised bytes.

use crate::{
    event::{Meaning, Node, Prefix, Role, Section, Shape, Stop, Value, Walker},
    payload::Token,
    records::{Codec, Opaque, RecordSetReader, Source, compressed, looks_like_records},
    tree::{Builder, Tree},
    value_format::decode_framed,
    wire::{BufferId, Cursor},
};

/// Names for `--as`, which also appear as `name` in the JSON output.
pub(crate) const COMPRESSED_BLOCK: &str = "CompressedBlock";
pub(crate) const REGISTRY_VALUE: &str = "SchemaRegistryValue";

/// A compressed block. Its content is decoded if it is record batches or a message set.
pub(super) fn compressed_block(codec: Codec, bytes: &[u8]) -> Tree {
    build(
        COMPRESSED_BLOCK,
        Section::Record,
        bytes,
        |walker, cursor| {
            let shape = Shape::Struct {
                ty: "decompressed",
                present: true,
            };
            let inner = node("decompressed", shape, Role::Plain, Section::Record);
            compressed(walker, codec, inner, cursor, |walker, cursor| {
                if looks_like_records(cursor.rest()) {
                    let shape = Shape::Content {
                        ty: "records",
                        len: cursor.left(),
                    };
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
        },
    )
}

/// A key or value in Schema Registry framing; `None` if `bytes` do not have it.
pub(super) fn registry_value(bytes: &[u8]) -> Option<Tree> {
    let decoded = decode_framed(bytes)?;
    let data = leaf("data", "bytes", Role::Payload, "");
    let mut tree = build(REGISTRY_VALUE, Section::Record, bytes, |walker, cursor| {
        take_bytes(walker, &data, cursor.left(), cursor)
    });
    tree.decode_framed_leaf(decoded);
    Some(tree)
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
    let shape = Shape::Content {
        ty: "bytes",
        len: bytes.len(),
    };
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
    Node {
        about,
        ..node(name, Shape::Leaf { ty }, role, Section::Record)
    }
}

fn node(name: &'static str, shape: Shape, role: Role, section: Section) -> Node {
    Node {
        name,
        index: None,
        shape,
        role,
        meaning: Meaning::Plain,
        section,
        about: "",
    }
}
