//! Finds frame boundaries from Kafka's 4-byte size prefix, as evidence for an interpretation.

/// Smallest valid size: a correlation id and an error code.
pub(super) const MIN_FRAME_SIZE: usize = 6;

/// Maximum count of two-digit numbers at the end of a log prefix that may be mistaken for hex pairs.
pub(super) const MAX_LEADING_NUMBERS: usize = 3;

/// Whether `bytes` are one or more complete frames.
pub(crate) fn are_frames(bytes: &[u8]) -> bool {
    frame_ends(bytes).last() == Some(bytes.len())
}

/// The ends of the complete frames with which `bytes` start.
pub(super) fn frame_ends(bytes: &[u8]) -> impl Iterator<Item = usize> {
    let end = |&at: &usize| {
        let size = u32::from_be_bytes(*bytes.get(at..)?.first_chunk()?) as usize;
        (MIN_FRAME_SIZE..=bytes.len() - at - 4).contains(&size).then(|| at + 4 + size)
    };
    std::iter::successors(end(&0), end)
}

/// Whether `number` is the total of `n_bytes`, with or without a size prefix.
pub(super) fn is_total(number: u64, n_bytes: u64) -> bool {
    matches!(number.abs_diff(n_bytes), 0 | 4)
}

/// For each index, whether the bytes from there to the end are a sequence of complete frames.
pub(super) fn frame_starts(bytes: &[u8]) -> Vec<bool> {
    let mut starts = vec![false; bytes.len() + 1];
    if let Some(end) = starts.last_mut() {
        *end = true;
    }
    for at in (0..bytes.len()).rev() {
        let size = bytes.get(at..).and_then(|rest| rest.first_chunk());
        let size = size.copied().map(u32::from_be_bytes);
        let size = size.and_then(|size| usize::try_from(size).ok());
        let end = size.and_then(|size| size.checked_add(at + 4));
        let is_start = size.is_some_and(|size| size >= MIN_FRAME_SIZE)
            && end.is_some_and(|end| starts.get(end) == Some(&true));
        if let Some(start) = starts.get_mut(at) {
            *start = is_start;
        }
    }
    starts.pop();
    starts
}
