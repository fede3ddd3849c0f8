//! Recognises the asterisks with which an export has overwritten bytes.

use std::ops::Range;

use memchr::memmem;

/// Fewer may be a number or a length that was sent, such as 42.
const SHORTEST_RUN: &[u8] = b"****";

/// The size prefix and the correlation id of a response, or the start of a request's header.
const N_UNMASKED: usize = 8;

/// Whether `bytes` are asterisks and nothing else.
#[inline]
pub(crate) fn are_all(bytes: &[u8]) -> bool {
    bytes.starts_with(SHORTEST_RUN) && bytes.iter().all(|&byte| byte == b'*')
}

/// The runs of asterisks after the start of `frame`, in order.
pub(crate) fn runs(frame: &[u8]) -> impl Iterator<Item = Range<usize>> {
    let mut at = N_UNMASKED;
    std::iter::from_fn(move || {
        let start = at + memmem::find(frame.get(at..)?, SHORTEST_RUN)?;
        at = start + frame.iter().skip(start).take_while(|&&byte| byte == b'*').count();
        Some(start..at)
    })
}

/// The masked ranges of a `frame` that is known to have some, in order. A short body is a short run.
pub(crate) fn masks(frame: &[u8]) -> Vec<Range<usize>> {
    let mut masks = Vec::from_iter(runs(frame));
    let body = frame.get(N_UNMASKED..).unwrap_or_default();
    let n_last = body.iter().rev().take_while(|&&byte| byte == b'*').count();
    if masks.is_empty() && n_last > 0 {
        masks.push(frame.len() - n_last..frame.len());
    }
    masks
}

/// The `gaps` of a masked `frame` and its [`masks`], in order. No value may be read from either. A gap
/// takes in a short run before it, which is all that was captured of a mask.
pub(crate) fn unreadable(frame: &[u8], gaps: &[Range<usize>]) -> Vec<Range<usize>> {
    let with_short_run = |gap: &Range<usize>| {
        let before = frame.get(N_UNMASKED..gap.start).unwrap_or_default();
        let len = before.iter().rev().take_while(|&&byte| byte == b'*').count();
        if len < SHORTEST_RUN.len() { gap.start - len..gap.end } else { gap.clone() }
    };
    let mut ranges = Vec::from_iter(gaps.iter().map(with_short_run).chain(masks(frame)));
    ranges.sort_unstable_by_key(|range| range.start);
    ranges
}
