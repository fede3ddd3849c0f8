//! Scores the contents of bytes fields that the plain layouts do not cover.

use super::{
    evidence::{Evidence, READABLE_STRINGS, Score},
    frame_type::{FrameType, Scored},
};
use crate::protocol::decode::{Coverage, StructurePrefix, VERSIONED, content};
use crate::protocol::event::DynSink;
use crate::protocol::payload::{ContentFormat, named_content};
use crate::text::paste::standalone::behind_length;

/// Scores metadata records, and group protocol structures that lack their last fields or follow the
/// length of their field.
pub(super) fn contents(bytes: &[u8]) -> impl Iterator<Item = Scored> {
    let names = ["MetadataRecord", "RemoteLogMetadataRecord"].into_iter().chain(VERSIONED);
    names.filter_map(|name| {
        let score = with_length(name, bytes).or_else(|| irregular(name, bytes))?;
        Some(Scored { ty: FrameType::Content(name), score })
    })
}

fn with_length(name: &'static str, bytes: &[u8]) -> Option<Score> {
    let mut score = values_score(name, behind_length(name, bytes)?, bytes.get(4..)?);
    score.add_size_prefix(bytes, false);
    // Zeros are an empty subscription, but also a response with the correlation id 0.
    score.reasons.contains(&READABLE_STRINGS).then_some(score)
}

fn irregular(name: &'static str, bytes: &[u8]) -> Option<Score> {
    let ContentFormat::Structure(found) = named_content(name, bytes)? else {
        return None;
    };
    let bits = match found.lead {
        StructurePrefix::Framed if bytes.first() == Some(&1) => 8.0,
        _ if found.is_complete() => return None,
        _ => -10.0,
    };
    let mut score = values_score(name, ContentFormat::Structure(found), bytes);
    score.add(bits, "a known record type");
    Some(score)
}

fn values_score(name: &'static str, format: ContentFormat, bytes: &[u8]) -> Score {
    let mut evidence = Evidence::new(bytes, bytes.len(), None);
    content(name, format, bytes, &mut DynSink(&mut evidence));
    evidence.finish(Coverage::Exact)
}
