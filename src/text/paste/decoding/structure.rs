//! Decodes bytes as a structure that the caller named.

use super::{
    content::{content_item, decode_content},
    frame::FrameDecoder,
};
use crate::protocol::decode::StructurePrefix;
use crate::protocol::payload::{ContentFormat, named_content};
use crate::protocol::schema::{Catalogue, Kind, Plan};
use crate::text::paste::{
    error::PasteError,
    item::{PasteItem, SourceMap},
    options::Purpose,
    standalone::behind_length,
};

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
    frames: &FrameDecoder,
    plan: &'static Plan,
    lead: StructurePrefix,
    is_version_fixed: bool,
    purpose: Purpose,
    bytes: &[u8],
    source: SourceMap,
) -> Result<PasteItem, PasteError> {
    if lead != StructurePrefix::None && behind_length(plan.name, bytes).is_some() {
        return Ok(decode_content(plan.name, bytes.to_vec(), source));
    }
    // Clients omit fields and write unknown versions; the content decoder tolerates both.
    if lead != StructurePrefix::None
        && let Some(ContentFormat::Structure(found)) = named_content(plan.name, bytes)
        && found.remark.is_some()
    {
        let format = ContentFormat::Structure(found);
        return Ok(content_item(plan.name, format, bytes.to_vec(), source));
    }
    let catalogue = frames.catalogue;
    let plan = match lead {
        StructurePrefix::None if is_version_fixed => plan,
        StructurePrefix::None => {
            plan_from_version_field(catalogue, plan.name, bytes).unwrap_or(plan)
        }
        _ => plan_from_prefix(catalogue, plan, bytes)?,
    };
    Ok(decode_plan_exactly(frames, plan, lead, purpose, bytes, &source))
}

/// Like [`decode_structure`], whatever version the bytes state.
pub(super) fn decode_plan_exactly(
    frames: &FrameDecoder,
    plan: &'static Plan,
    lead: StructurePrefix,
    purpose: Purpose,
    bytes: &[u8],
    source: &SourceMap,
) -> PasteItem {
    let mut item = frames.structure(plan, lead, bytes, source);
    let tree = &mut item.tree;
    if purpose == Purpose::Display && !tree.is_type_guessed() {
        tree.judge_body(plan);
    }
    if purpose == Purpose::Display && tree.has_errors() {
        frames.diagnose_structure(plan, lead, bytes, tree);
    }
    item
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
