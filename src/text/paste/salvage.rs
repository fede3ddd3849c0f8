//! Decodes the record batches with a valid CRC inside bytes that are otherwise not understood, such
//! as a paste that starts in the middle of a message.

use super::{
    identify::{
        evidence::Score,
        frame_type::{FrameType, Scored},
        raw_evidence::SIGNATURE,
        verdict::Verdict,
    },
    item::{PasteItem, PasteNote, PasteVisitor, SourceMap},
    structure::decode_records,
};
use crate::source::log_segment::find_batches;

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
        let mut item = decode_records(batches.to_vec(), source.clone());
        item.verdict = Some(Verdict::new(&[Scored {
            reading: FrameType::Records,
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
