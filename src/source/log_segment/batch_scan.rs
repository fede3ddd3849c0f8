//! Scans a corrupt segment or unrecognised bytes for the next batch with a valid CRC.

use std::ops::Range;

use super::validate::n_problems;
use crate::protocol::records::{
    Extent, Overview, batch_crc_matches, has_valid_checksum, is_plausible_offset, is_preallocated,
    looks_like_records,
};

/// How far to search for the next batch: more than the largest batch that brokers usually accept.
const MAX_SCAN_BYTES: usize = 64 << 20;

/// How far to search at the start of a file that is not named like a segment.
const MAX_UNNAMED_SCAN_BYTES: usize = 1 << 20;

/// Bounds the total bytes of candidate batches that are validated per file.
const VALIDATION_BUDGET_BYTES: usize = 1 << 30;

/// An upper bound on the size of a batch header.
const MAX_HEADER_BYTES: usize = 64;

/// The largest plausible size prefix of a protocol message.
const MAX_MESSAGE_BYTES: usize = 100 << 20;

/// Searches for valid batches within a budget of bytes to validate.
#[derive(Clone, Copy, Debug)]
pub(super) struct BatchScanner {
    budget: usize,
}

impl Default for BatchScanner {
    fn default() -> BatchScanner {
        BatchScanner { budget: VALIDATION_BUDGET_BYTES }
    }
}

impl BatchScanner {
    /// The offset of the first valid batch in `1..limit`.
    pub(super) fn find(&mut self, bytes: &[u8], limit: usize) -> Option<usize> {
        (1..limit.min(MAX_SCAN_BYTES)).find(|&at| self.valid_batch_len(bytes, at).is_some())
    }

    /// The length of the batch at `at`, if it is complete and valid.
    fn valid_batch_len(&mut self, bytes: &[u8], at: usize) -> Option<usize> {
        let rest = bytes.get(at..)?;
        let Extent::Whole(len) = Extent::of(rest) else {
            return None;
        };
        let (overview, batch) = (Overview::of(rest)?, rest.get(..len)?);
        if !is_plausible_offset(overview.last_offset) {
            return None;
        }
        // The decoder would compute a dozen more CRCs to explain a mismatch.
        (self.spend(len) && has_valid_checksum(batch) && n_problems(batch) == 0).then_some(len)
    }

    /// Whether a batch has no problems. Returns true without checking if the budget is too small.
    pub(super) fn is_valid_or_unchecked(&mut self, batch: &[u8]) -> bool {
        !self.spend(batch.len()) || n_problems(batch) == 0
    }

    /// Whether the CRC shows that `bytes` are exactly one batch; false if the budget is too small.
    pub(super) fn matches_crc(&mut self, bytes: &[u8]) -> bool {
        self.spend(bytes.len()) && batch_crc_matches(bytes)
    }

    /// Deducts `len` bytes from the budget; returns false if it is too small.
    fn spend(&mut self, len: usize) -> bool {
        let remaining = self.budget.checked_sub(len);
        self.budget = remaining.unwrap_or(self.budget);
        remaining.is_some()
    }

    #[cfg(test)]
    pub(super) fn with_budget(budget: usize) -> BatchScanner {
        BatchScanner { budget }
    }

    #[cfg(test)]
    pub(super) fn budget(&self) -> usize {
        self.budget
    }
}

/// The runs of consecutive valid batches anywhere in `bytes`.
pub(crate) fn find_batches(bytes: &[u8]) -> Vec<Range<usize>> {
    let mut scanner = BatchScanner::default();
    let mut runs = Vec::new();
    let mut start = 0;
    while start < bytes.len().min(MAX_SCAN_BYTES) {
        let mut end = start;
        while let Some(len) = scanner.valid_batch_len(bytes, end) {
            end += len;
        }
        if end > start {
            runs.push(start..end);
        }
        start = end.max(start + 1);
    }
    runs
}

/// Whether `bytes` can follow a batch: another batch, possibly truncated, zeros, or nothing.
pub(super) fn can_follow_batch(bytes: &[u8]) -> bool {
    match Extent::of(bytes) {
        Extent::Cut(None) => true,
        Extent::Whole(_) => {
            Overview::of(bytes).is_some_and(|overview| is_plausible_offset(overview.last_offset))
        }
        Extent::Cut(Some(_)) => {
            // The header may be truncated too.
            has_batch_prefix(bytes)
                && Overview::of(bytes)
                    .is_none_or(|overview| is_plausible_offset(overview.last_offset))
        }
        Extent::Rest => is_preallocated(bytes),
    }
}

/// Whether the next batch continues the offsets of `batch`, which confirms its size without
/// computing the CRC.
pub(super) fn has_consecutive_offsets(batch: &[u8], after: &[u8]) -> bool {
    let last = Overview::of(batch).map(|overview| overview.last_offset);
    let next = Overview::of(after).and_then(|overview| overview.base_offset);
    next.is_some() && last.and_then(|last| last.checked_add(1)) == next
}

/// Whether following the size fields from `at` leads exactly to the end of `bytes`.
pub(super) fn sizes_reach_end(bytes: &[u8], at: usize) -> bool {
    let mut at = at;
    while let Some(rest) = bytes.get(at..).filter(|rest| !rest.is_empty()) {
        let Extent::Whole(len) = Extent::of(rest) else {
            return false;
        };
        at += len;
    }
    at == bytes.len()
}

/// Whether truncated bytes start like a batch. The CRC is not checked, since that would read them
/// all.
pub(super) fn has_batch_prefix(bytes: &[u8]) -> bool {
    looks_like_records(bytes.get(..MAX_HEADER_BYTES).unwrap_or(bytes))
}

/// The length of the complete batches at the start of `bytes`, if they are followed only by a
/// truncated batch or zeros. Reads only headers.
fn complete_batches_len(bytes: &[u8]) -> Option<usize> {
    let mut at = 0;
    loop {
        let rest = bytes.get(at..)?;
        if !can_follow_batch(rest) {
            return None;
        }
        match Extent::of(rest) {
            Extent::Whole(len) => at += len,
            Extent::Cut(_) | Extent::Rest => return Some(at),
        }
    }
}

/// Whether `prefix` ends with one of these sizes, encoded like the length of a records field: an
/// int32, or in flexible versions a varint of the size plus one.
fn ends_in_size(prefix: &[u8], sizes: [usize; 2]) -> bool {
    let fixed = prefix.last_chunk().copied().map(u32::from_be_bytes);
    sizes.into_iter().any(|size| {
        let varint = varint(size + 1);
        fixed.is_some_and(|fixed| fixed as usize == size) || prefix.ends_with(&varint)
    })
}

fn varint(mut n: usize) -> Vec<u8> {
    let mut bytes = Vec::new();
    while n > 0x7f {
        bytes.push((n & 0x7f) as u8 | 0x80);
        n >>= 7;
    }
    bytes.push(n as u8);
    bytes
}

/// Whether `bytes` are a segment whose first batch is damaged. Valid batches must follow soon and,
/// unless the file is named like a segment, continue to its end. Protocol messages that contain
/// records are ruled out by their size prefix or by the length before the records.
pub(super) fn is_segment_with_damaged_start(bytes: &[u8], is_named: bool) -> bool {
    if is_framed(bytes) || is_archive(bytes) {
        return false;
    }
    let mut scanner = BatchScanner::default();
    let limit = if is_named { MAX_SCAN_BYTES } else { MAX_UNNAMED_SCAN_BYTES }.min(bytes.len());
    let Some(at) = scanner.find(bytes, limit) else {
        return false;
    };
    if is_named {
        return true;
    }
    // Protocol messages and archives also contain batches, but with other data after them.
    let (prefix, batches) = bytes.split_at_checked(at).unwrap_or((bytes, &[]));
    let Some(complete_len) = complete_batches_len(batches) else {
        return false;
    };
    if ends_in_size(prefix, [complete_len, batches.len()]) {
        return false;
    }
    // A single valid batch could be embedded in anything.
    let next = scanner.valid_batch_len(batches, 0);
    let next = next.and_then(|len| batches.get(len..));
    let first_size_is_consistent = match Extent::of(bytes) {
        Extent::Whole(len) => bytes.get(..len).is_some_and(|batch| sizes_reach_end(batch, at)),
        Extent::Cut(_) | Extent::Rest => false,
    };
    first_size_is_consistent || next.is_some_and(|next| scanner.valid_batch_len(next, 0).is_some())
}

/// Whether `bytes` are a sequence of size-prefixed messages, of which the last may be truncated.
fn is_framed(bytes: &[u8]) -> bool {
    let mut rest = bytes;
    let mut n_complete = 0;
    while let Some((size, after)) = rest.split_first_chunk::<4>() {
        let size = u32::from_be_bytes(*size) as usize;
        if !(8..=MAX_MESSAGE_BYTES).contains(&size) {
            return false;
        }
        let Some(next) = after.get(size..) else {
            return n_complete > 0;
        };
        (rest, n_complete) = (next, n_complete + 1);
    }
    n_complete > 0 && rest.is_empty()
}

/// The size of a tar header, and the position of its octal checksum.
const TAR_HEADER: usize = 512;
const TAR_CHECKSUM: Range<usize> = 148..156;

/// Whether `bytes` are an ar, cpio or tar archive, whose last member could be a segment.
fn is_archive(bytes: &[u8]) -> bool {
    let magics: [&[u8]; 4] = [b"!<arch>\n", b"070701", b"070702", b"070707"];
    magics.iter().any(|magic| bytes.starts_with(magic)) || is_tar(bytes)
}

/// Whether `bytes` start with a tar header. Its checksum is the sum of its bytes, with the checksum
/// field counted as spaces.
fn is_tar(bytes: &[u8]) -> bool {
    let (Some(header), Some(digits)) = (bytes.get(..TAR_HEADER), bytes.get(TAR_CHECKSUM)) else {
        return false;
    };
    let digits = std::str::from_utf8(digits).unwrap_or_default();
    let digits = digits.trim_matches(['\0', ' ']);
    let sum = |bytes: &[u8]| bytes.iter().map(|&byte| u32::from(byte)).sum::<u32>();
    let blanks = u32::from(b' ') * TAR_CHECKSUM.len() as u32;
    let expected = sum(header) - sum(header.get(TAR_CHECKSUM).unwrap_or_default()) + blanks;
    u32::from_str_radix(digits, 8) == Ok(expected)
}
