//! Arithmetic on the spans that the searches for secrets find.

use std::ops::Range;

use crate::protocol::wire::Span;

/// Sorts spans by buffer and offset, and merges those that overlap.
pub(super) fn disjoint(mut spans: Vec<Span>) -> Vec<Span> {
    spans.sort_unstable_by_key(|span| (span.buffer, span.at));
    spans.dedup_by(|next, kept| {
        let overlaps = kept.contains(next.buffer, next.at);
        if overlaps {
            *kept = Span::new(kept.buffer, kept.at, kept.end().max(next.end()));
        }
        overlaps
    });
    spans
}

/// The span of `range`, which counts from the start of `outer`.
pub(super) fn within(outer: Span, range: Range<usize>) -> Span {
    Span::new(outer.buffer, outer.at + range.start, outer.at + range.end)
}
