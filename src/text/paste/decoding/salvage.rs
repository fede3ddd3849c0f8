//! Decodes the record batches with a valid CRC inside bytes that are otherwise not understood, such
//! as a paste that starts in the middle of a message.

use crate::message::tree::TreeBudget;
use crate::protocol::decode::{Coverage, Framing};
use crate::protocol::event::{Code, Problem, Role, Severity};
use crate::protocol::schema::ApiKey;
use crate::source::log_segment::find_batches;
use crate::text::paste::{
    identify::{
        evidence::{KNOWN_MISTAKE, Score},
        frame_type::{FrameType, Scored},
        label::LABEL,
        raw_evidence::{SIGNATURE, is_size_prefixed},
        verdict::Verdict,
    },
    item::{PasteItem, PasteNote, PasteVisitor, SourceMap},
};

/// Emits each run of batches in `bytes`, and the items that `undecoded` makes of the ranges around
/// them. Emits nothing and returns false if there is no batch.
pub(super) fn salvage_batches<V: PasteVisitor>(
    bytes: &[u8],
    source: &SourceMap,
    undecoded: impl Fn(&[u8], usize) -> PasteItem,
    visitor: &mut V,
) -> Result<bool, V::Error> {
    let mut at = 0;
    for run in find_batches(bytes) {
        if let Some(before @ [_, ..]) = bytes.get(at..run.start) {
            visitor.item(undecoded(before, at))?;
        }
        let source = source.skip(run.start);
        let batches = bytes.get(run.clone()).unwrap_or_default();
        let mut item =
            PasteItem::records(batches.to_vec(), source.clone(), TreeBudget::WHOLE, false);
        item.verdict = Some(Verdict::new(&[Scored {
            ty: FrameType::Records,
            score: Score::of(SIGNATURE, "a valid checksum"),
        }]));
        visitor.item(item)?;
        let text = format!(
            "found records with a valid checksum at byte {} of {}; the bytes around them are not \
             decoded",
            run.start,
            bytes.len()
        );
        visitor.note(PasteNote::hint(&source, text));
        at = run.end;
    }
    if let Some(rest @ [_, ..]) = bytes.get(at..).filter(|_| at > 0) {
        visitor.item(undecoded(rest, at))?;
    }
    Ok(at > 0)
}

/// Whether `best`, decoded as `item`, is weaker evidence than a valid batch that it fails to reach.
pub(super) fn is_outweighed_by_checksum(best: &Scored, item: &PasteItem, bytes: &[u8]) -> bool {
    let tree = &item.tree;
    let is_verified = |id| {
        tree.node(id).is_some_and(|node| matches!(node.role, Role::Checksum { computed: Some(_) }))
    };
    let is_produce =
        item.header().is_some_and(|header| header.api == ApiKey::PRODUCE && header.version > 0);
    let is_weak = match best.ty {
        _ if best.score.is_settled() => false,
        // Records are expected after this header, and a diagnosis says more about them.
        FrameType::Request(framing) if is_produce && framing != Framing::Bare => false,
        FrameType::Request(_) | FrameType::Response { is_paired: true, .. } => {
            best.score.bits < SIGNATURE
        }
        FrameType::Response { .. }
            if best.score.reasons.contains(&LABEL) && is_size_prefixed(bytes) =>
        {
            false
        }
        FrameType::Records | FrameType::Response { api: ApiKey::FETCH, .. }
            if best.score.reasons.contains(&KNOWN_MISTAKE) =>
        {
            false
        }
        FrameType::Response { .. } | FrameType::Structure(..) | FrameType::Records => {
            // A partial or malformed batch fits any bytes.
            let is_doubtful = |problem: &Problem| {
                problem.code == Code::PartialBatch || problem.severity == Severity::Error
            };
            best.score.coverage != Coverage::Exact
                || tree.problems().iter().any(|found| is_doubtful(&found.problem))
        }
        FrameType::RegistryValue { .. } => true,
        _ => false,
    };
    // An outline has no nodes for the checksums of its batches.
    is_weak && !tree.nodes().any(is_verified) && tree.deferred_batches().next().is_none()
}
