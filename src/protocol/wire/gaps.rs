//! Buffers with gaps, whose cost follows their captured bytes. A gap reads as zeros, but is never
//! written, so the system gives it no memory. Lists of gaps are sorted and disjoint.

use std::{borrow::Cow, ops::Range};

/// An allocation of this size is always mapped afresh, and so needs no clearing. It exceeds glibc's
/// largest `M_MMAP_THRESHOLD`.
const MAPPED_LEN: usize = 33 << 20;

/// Clearing less than this is faster than mapping it.
const MAX_CLEARED_LEN: usize = 1 << 20;

/// What [`Condensed`] keeps of a gap: more than a search looks around a match.
const CONDENSED_GAP_LEN: usize = 256;

/// `len` zeros, of which `n_captured` will be overwritten.
pub(crate) fn zeroed(len: usize, n_captured: usize) -> Vec<u8> {
    let is_sparse = len > MAX_CLEARED_LEN && len / 2 > n_captured;
    let mut bytes = vec![0; if is_sparse { len.max(MAPPED_LEN) } else { len }];
    bytes.truncate(len);
    bytes
}

/// The parts of `range` that are in a gap.
pub(crate) fn missing(
    range: Range<usize>,
    gaps: &[Range<usize>],
) -> impl Iterator<Item = Range<usize>> {
    let Range { start, end } = range;
    let later = gaps.iter().skip(gaps.partition_point(|gap| gap.end <= start));
    later.map(move |gap| gap.start.max(start)..gap.end.min(end)).take_while(|part| !part.is_empty())
}

/// The parts of `range` that are in no gap.
pub(crate) fn captured(
    range: Range<usize>,
    gaps: &[Range<usize>],
) -> impl Iterator<Item = Range<usize>> {
    let Range { mut start, end } = range;
    let limits = missing(range, gaps).chain(std::iter::once(end..end));
    limits
        .map(move |gap| std::mem::replace(&mut start, gap.end)..gap.start)
        .filter(|part| !part.is_empty())
}

/// Sorts `ranges`, and merges those that overlap.
pub(crate) fn merged(mut ranges: Vec<Range<usize>>) -> Vec<Range<usize>> {
    ranges.sort_unstable_by_key(|range| range.start);
    ranges.dedup_by(|next, kept| {
        let overlaps = next.start < kept.end;
        if overlaps {
            kept.end = kept.end.max(next.end);
        }
        overlaps
    });
    ranges
}

pub(crate) fn n_captured(range: Range<usize>, gaps: &[Range<usize>]) -> usize {
    captured(range, gaps).map(|part| part.len()).sum()
}

/// A copy of `range` of `bytes`.
pub(crate) fn copy(bytes: &[u8], range: Range<usize>, gaps: &[Range<usize>]) -> Vec<u8> {
    if gaps.is_empty() {
        return bytes.get(range).unwrap_or_default().to_vec();
    }
    let origin = range.start;
    let mut copy = zeroed(range.len(), n_captured(range.clone(), gaps));
    for part in captured(range, gaps) {
        let target = copy.get_mut(part.start - origin..part.end - origin);
        if let Some((target, source)) = target.zip(bytes.get(part)) {
            target.copy_from_slice(source);
        }
    }
    copy
}

/// A buffer in which long gaps are shortened, to be searched.
pub(crate) struct Condensed<'a> {
    pub bytes: Cow<'a, [u8]>,
    /// Where each part starts, here and in the original.
    starts: Vec<(usize, usize)>,
}

impl<'a> Condensed<'a> {
    pub(crate) fn new(original: &'a [u8], gaps: &[Range<usize>]) -> Condensed<'a> {
        let (mut bytes, mut starts) = (Vec::new(), Vec::new());
        if n_captured(0..original.len(), gaps) > original.len() / 2 {
            return Condensed { bytes: original.into(), starts };
        }
        let mut end = 0;
        let whole = 0..original.len();
        for part in captured(whole.clone(), gaps).chain(std::iter::once(whole.end..whole.end)) {
            bytes.resize(bytes.len() + CONDENSED_GAP_LEN.min(part.start - end), 0);
            starts.push((bytes.len(), part.start));
            end = part.end;
            bytes.extend_from_slice(original.get(part).unwrap_or_default());
        }
        Condensed { bytes: bytes.into(), starts }
    }

    /// The offset of byte `at` in the original.
    pub(crate) fn original(&self, at: usize) -> usize {
        let n_started = self.starts.partition_point(|&(start, _)| start <= at);
        self.starts
            .get(n_started.wrapping_sub(1))
            .map_or(at, |(start, original)| original + at - start)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn copies_keep_every_captured_byte_in_its_place(
            parts in prop::collection::vec((0..20_usize, 1..900_usize), 0..6),
            start in 0..50_usize,
        ) {
            let (mut bytes, mut gaps) = (Vec::new(), Vec::new());
            for (n_captured, n_missing) in parts {
                bytes.extend((1..).take(n_captured));
                gaps.push(bytes.len()..bytes.len() + n_missing);
                bytes.resize(bytes.len() + n_missing, 0);
            }
            let start = start.min(bytes.len());
            assert_eq!(copy(&bytes, start..bytes.len(), &gaps), bytes[start..]);
            let condensed = Condensed::new(&bytes, &gaps);
            let found = (0..condensed.bytes.len()).filter(|&at| condensed.bytes[at] != 0);
            assert!(found.map(|at| condensed.original(at)).eq(captured(0..bytes.len(), &gaps).flatten()));
        }
    }
}
