//! Decodes bytes as the named content of a bytes field or a file.

use crate::message::tree::{Builder, Tree};
use crate::protocol::decode::{content, content_with_length};
use crate::protocol::payload::{ContentFormat, named_content};
use crate::protocol::records::Codec;
use crate::source::log_segment::index::{IndexFile, IndexKind, to_tree};
use crate::text::paste::{
    item::{ItemKind, PasteItem, SourceMap},
    signatures,
    standalone::{
        COMPRESSED_BLOCK, RECORD, RECORD_VALUE, REGISTRY_VALUE, behind_length, compressed_block,
        record_value, records, registry_value,
    },
};

/// Decodes `bytes` as the named content of a bytes field or of an index file.
pub(super) fn decode_content(name: &'static str, bytes: Vec<u8>, source: SourceMap) -> PasteItem {
    let tree = match name {
        COMPRESSED_BLOCK => {
            // Only raw Snappy has no signature.
            let codec = signatures::codec(&bytes).unwrap_or(Codec::Snappy);
            Some(compressed_block(codec, &bytes))
        }
        RECORD => Some(records(&bytes)),
        REGISTRY_VALUE => registry_value(&bytes),
        RECORD_VALUE => Some(record_value(&bytes)),
        _ => IndexKind::named(name)
            .map(|kind| to_tree(&IndexFile::unnamed(kind, bytes.clone()), None))
            .or_else(|| tree_with_length(name, &bytes)),
    };
    if let Some(tree) = tree {
        return PasteItem::new(tree, ItemKind::Content(name), source);
    }
    let format = named_content(name, &bytes).unwrap_or(ContentFormat::Opaque);
    content_item(name, format, bytes, source)
}

fn tree_with_length(name: &'static str, bytes: &[u8]) -> Option<Tree> {
    let format = behind_length(name, bytes)?;
    Some(
        Builder::build(bytes.to_vec(), |bytes, sink| {
            content_with_length(name, format, bytes, sink)
        })
        .0,
    )
}

pub(super) fn content_item(
    name: &'static str,
    format: ContentFormat,
    bytes: Vec<u8>,
    source: SourceMap,
) -> PasteItem {
    let is_decoded = !matches!(format, ContentFormat::Opaque | ContentFormat::Doubtful(_));
    let (tree, ()) = Builder::build(bytes, |bytes, sink| content(name, format, bytes, sink));
    PasteItem { is_decoded, ..PasteItem::new(tree, ItemKind::Content(name), source) }
}
