//! Decides whether the text that a reading skips makes its bytes doubtful.
//!
//! Invariant: no message is diagnosed with confidence while unexplained text in or beside it could
//! be more of its bytes.

use std::collections::HashSet;

use super::{doubt::TextDoubt, rank::ParsedBytes, surroundings::MAX_INPUT_BYTES, trial::try_parts};
use crate::protocol::schema::Catalogue;
use crate::text::hextext::{LineColumn, Part, SkippedKind, SkippedText, are_frames, skipped_text};
use crate::text::paste::options::PasteOptions;

/// Adds a doubt for each part of `parsed` that may lack some of the bytes in `input`.
pub(crate) fn doubt_skipped_text(
    catalogue: &'static Catalogue,
    input: &[u8],
    options: PasteOptions,
    parsed: &mut ParsedBytes,
) {
    forget_text_read_since(parsed);
    let parts = &parsed.parts;
    // Whole frames speak for a large paste, which would otherwise be scanned and decoded twice.
    let is_settled = input.len() > MAX_INPUT_BYTES && parts.iter().all(|it| are_frames(&it.bytes));
    if is_settled || !parts.iter().any(may_lack_bytes) {
        return;
    }
    let skipped = skipped_text(input, parts);
    if skipped.is_empty() {
        return;
    }
    let trials = try_parts(catalogue, options, parts);
    for of_part in skipped.chunk_by(|one, next| one.part_idx == next.part_idx) {
        let idx = of_part.first().map_or(0, |text| text.part_idx);
        let Some((part, trial)) = parts.get(idx).zip(trials.get(idx)) else { continue };
        // Without a size prefix, a message can be valid although it lacks a row.
        let is_unconfirmed = !are_frames(&part.bytes);
        let matters = |text: &&SkippedText| {
            trial.n_faults > 0 || is_unconfirmed && text.kind == SkippedKind::Line
        };
        if may_lack_bytes(part)
            && let Some(text) = of_part.iter().find(matters)
            && !parsed.doubts.contains(&TextDoubt::Skipped(text.place))
        {
            parsed.doubts.push(TextDoubt::Skipped(text.place));
        }
    }
}

/// Text that one notation has skipped may have been read as another message afterwards.
fn forget_text_read_since(parsed: &mut ParsedBytes) {
    if parsed.doubts.is_empty() {
        return;
    }
    let read = HashSet::<&LineColumn>::from_iter(parsed.parts.iter().flat_map(|part| &part.places));
    parsed
        .doubts
        .retain(|doubt| !matches!(doubt, TextDoubt::Skipped(place) if read.contains(place)));
}

/// Raw bytes have no text, packets state their lengths, and a gap already says that bytes are missing.
fn may_lack_bytes(part: &Part) -> bool {
    !part.places.is_empty() && part.way.is_none() && part.holes.is_empty()
}

#[cfg(test)]
mod tests;
