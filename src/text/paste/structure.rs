//! Decodes bytes as a structure or bytes-field content that the caller named.

use super::{
    error::PasteError,
    item::{ItemKind, PasteItem, SourceMap},
    options::Purpose,
    signatures,
    standalone::{
        COMPRESSED_BLOCK, RECORD_VALUE, REGISTRY_VALUE, compressed_block, record_value,
        registry_value,
    },
};
use crate::message::annotate::{add_diagnosis, diagnose_prefixed, records_tree, strict_plan};
use crate::message::tree::Builder;
use crate::protocol::decode::{StructurePrefix, Subject, content};
use crate::protocol::payload::{ContentFormat, named_content};
use crate::protocol::records::Codec;
use crate::protocol::schema::{Catalogue, Kind, Plan};
use crate::source::log_segment::index::{IndexFile, IndexKind, to_tree};

/// Structures whose first field is their int16 version.
const SELF_VERSIONED: [&str; 5] = [
    "LeaderChangeMessage",
    "SnapshotHeaderRecord",
    "SnapshotFooterRecord",
    "KRaftVersionRecord",
    "VotersRecord",
];

/// Decodes `bytes` as the structure of `plan`. Unless `is_version_fixed`, a version in the bytes
/// overrides that of `plan`.
pub(super) fn decode_structure(
    catalogue: &'static Catalogue,
    plan: &'static Plan,
    lead: StructurePrefix,
    is_version_fixed: bool,
    purpose: Purpose,
    bytes: &[u8],
    source: SourceMap,
) -> Result<PasteItem, PasteError> {
    // Clients omit fields and write unknown versions; the content decoder tolerates both.
    if lead != StructurePrefix::None
        && let Some(ContentFormat::Structure(found)) = named_content(plan.name, bytes)
        && found.remark.is_some()
    {
        let format = ContentFormat::Structure(found);
        return Ok(content_item(plan.name, format, bytes.to_vec(), source));
    }
    let plan = match lead {
        StructurePrefix::None if is_version_fixed => plan,
        StructurePrefix::None => {
            plan_from_version_field(catalogue, plan.name, bytes).unwrap_or(plan)
        }
        _ => plan_from_prefix(catalogue, plan, bytes)?,
    };
    let mut tree = strict_plan(plan, lead, bytes);
    if purpose == Purpose::Display && tree.has_errors() {
        match lead {
            StructurePrefix::None => {
                _ = add_diagnosis(catalogue, Subject::Structure(plan), bytes, &mut tree)
            }
            _ => diagnose_prefixed(plan, lead, bytes, &mut tree),
        }
    }
    Ok(PasteItem::new(tree, ItemKind::Structure(plan), source))
}

/// Decodes `bytes` as record batches or message set entries, and diagnoses any problem.
pub(super) fn decode_records(bytes: Vec<u8>, source: SourceMap) -> PasteItem {
    PasteItem::new(records_tree(None, bytes), ItemKind::Records, source)
}

/// Decodes `bytes` as the named content of a bytes field or of an index file.
pub(super) fn decode_content(name: &'static str, bytes: Vec<u8>, source: SourceMap) -> PasteItem {
    let tree = match name {
        COMPRESSED_BLOCK => {
            // Only raw Snappy has no signature.
            let codec = signatures::codec(&bytes).unwrap_or(Codec::Snappy);
            Some(compressed_block(codec, &bytes))
        }
        REGISTRY_VALUE => registry_value(&bytes),
        RECORD_VALUE => Some(record_value(&bytes)),
        _ => IndexKind::named(name)
            .map(|kind| to_tree(&IndexFile::unnamed(kind, bytes.clone()), None)),
    };
    if let Some(tree) = tree {
        return PasteItem::new(tree, ItemKind::Content(name), source);
    }
    let format = named_content(name, &bytes).unwrap_or(ContentFormat::Opaque);
    content_item(name, format, bytes, source)
}

fn content_item(
    name: &'static str,
    format: ContentFormat,
    bytes: Vec<u8>,
    source: SourceMap,
) -> PasteItem {
    let is_decoded = !matches!(format, ContentFormat::Opaque | ContentFormat::Doubtful(_));
    let (tree, ()) = Builder::build(bytes, |bytes, sink| content(name, format, bytes, sink));
    PasteItem { is_decoded, ..PasteItem::new(tree, ItemKind::Content(name), source) }
}

/// The plan for the version in the structure's first field, if it has such a field.
fn plan_from_version_field(
    catalogue: &'static Catalogue,
    name: &str,
    bytes: &[u8],
) -> Option<&'static Plan> {
    let version = match name {
        "SubscriptionInfoData" => i16::try_from(i32::from_be_bytes(*bytes.first_chunk()?)).ok()?,
        _ if SELF_VERSIONED.contains(&name) => i16::from_be_bytes(*bytes.first_chunk()?),
        _ => return None,
    };
    catalogue.plan(name, version)
}

/// The plan selected by the int16 prefix: a record type for coordinator keys, otherwise a version.
fn plan_from_prefix(
    catalogue: &'static Catalogue,
    plan: &'static Plan,
    bytes: &[u8],
) -> Result<&'static Plan, PasteError> {
    let structure = plan.name;
    let Some(prefix) = bytes.first_chunk().copied().map(i16::from_be_bytes) else {
        let len = bytes.len();
        return Err(PasteError::MissingPrefix { structure, len });
    };
    match (plan.kind, plan.api_key) {
        (Kind::CoordinatorKey, Some(expected)) if expected == prefix => Ok(plan),
        (Kind::CoordinatorKey, Some(expected)) => {
            Err(PasteError::WrongRecordType { structure, expected, found: prefix })
        }
        _ => catalogue
            .plan(structure, prefix)
            .ok_or(PasteError::UnknownVersion { structure, version: prefix }),
    }
}
