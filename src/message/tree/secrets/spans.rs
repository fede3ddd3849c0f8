//! Arithmetic on the spans that the searches for secrets find.

use std::ops::Range;

use crate::protocol::wire::{Span, gaps};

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

/// The parts of `span` that are in none of the [`disjoint`] spans `removed`.
pub(super) fn without(span: Span, removed: &[Span]) -> Vec<Span> {
    let first = removed.partition_point(|it| (it.buffer, it.end()) <= (span.buffer, span.at));
    let later = removed.iter().skip(first);
    let overlapping = later.take_while(|it| it.buffer == span.buffer && it.at < span.end());
    let holes = Vec::from_iter(overlapping.map(|it| it.at..it.end()));
    let parts = gaps::captured(span.at..span.end(), &holes);
    parts.map(|part| Span::new(span.buffer, part.start, part.end)).collect()
}
