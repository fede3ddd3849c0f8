//! Heuristics for whether bytes are records.
//!
//! Tests and proxies put arbitrary bytes in `records` fields, yet a real batch with one corrupt
//! field must still be shown as a batch. Two independent indicators are therefore required.

use super::{
    checksum::Polynomial,
    header::{ATTRIBUTES_AT, BATCH_HEADER_LEN, CRC_AT, LOG_OVERHEAD, MAGIC_AT, declared_len},
};
use crate::protocol::event::n_bytes;
use crate::protocol::wire::{BufferId, Cursor};

/// Length of a message of magic 0 with a null or empty key and value.
pub(super) const MIN_MESSAGE_V0_LEN: usize = 26;
/// The same for magic 1, which adds a timestamp.
pub(super) const MIN_MESSAGE_V1_LEN: usize = 34;

/// The most bytes before a batch that are taken for a mistake. The value of a message, which could
/// be a batch, starts later.
const MAX_LEADING_BYTES: usize = MIN_MESSAGE_V0_LEN - 1;

/// The minimum value of the size field; `None` for an unknown magic.
pub(super) fn min_size(magic: i8) -> Option<usize> {
    let min_len = match magic {
        0 => MIN_MESSAGE_V0_LEN,
        1 => MIN_MESSAGE_V1_LEN,
        2 => BATCH_HEADER_LEN,
        _ => return None,
    };
    Some(min_len - LOG_OVERHEAD)
}

/// Whether `offset` is plausible in a log. No partition reaches 2^48 records, whereas random bytes
/// almost always exceed that. A log never contains the placeholder -1.
pub fn is_plausible_offset(offset: i64) -> bool {
    (0..1 << 48).contains(&offset)
}

/// Whether `bytes` start with a record batch or message set entry, possibly truncated or corrupt.
pub fn looks_like_records(bytes: &[u8]) -> bool {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let (Ok(offset), Ok(size)) = (cursor.i64(), cursor.i32()) else {
        return false;
    };
    // A producer does not know the final offsets and may send -1.
    let is_plausible_offset = is_plausible_offset(offset) || offset == -1;
    let size = usize::try_from(size).unwrap_or(0);
    let fits = size <= cursor.left();
    let magic = bytes.get(MAGIC_AT).map(|&magic| magic.cast_signed());
    let Some(magic) = magic else {
        // Too short to include the magic, so only the size can indicate a truncated entry.
        return is_plausible_offset && !fits && size >= MIN_MESSAGE_V0_LEN - LOG_OVERHEAD;
    };
    let min_size_field = min_size(magic);
    let is_size = size >= min_size_field.unwrap_or(MIN_MESSAGE_V0_LEN - LOG_OVERHEAD);
    if fits && is_size && (is_plausible_offset || min_size_field.is_some()) {
        return true;
    }
    let has_attributes = match magic {
        2 => matches!(bytes.get(ATTRIBUTES_AT..), Some(&[0, low, ..]) if low < 0x80),
        _ => matches!(bytes.get(17), Some(&low) if low < 0x10),
    };
    if min_size_field.is_some() && is_plausible_offset && (is_size || has_attributes && size > 0) {
        return true;
    }
    // The checksum is the only remaining evidence. A message may have the magic of a batch.
    let message = declared_len(bytes).and_then(|len| bytes.get(LOG_OVERHEAD..len));
    let is_message =
        message.and_then(<[u8]>::split_first_chunk).is_some_and(|(stored, covered)| {
            magic == 2 && Polynomial::Crc32.of(covered) == u32::from_be_bytes(*stored)
        });
    is_message || has_valid_checksum(bytes)
}

/// Whether the content of a `records` field was meant to be records, even if misaligned.
pub(crate) fn holds_records(bytes: &[u8]) -> bool {
    looks_like_records(bytes) || displaced_magic(bytes).is_some()
}

/// The offset of the magic of a batch with a valid CRC, if it is not where it belongs: bytes precede
/// the batch, or a field before the magic is missing or has another width.
pub(crate) fn displaced_magic(bytes: &[u8]) -> Option<usize> {
    let magics = bytes.iter().take(MAGIC_AT + MAX_LEADING_BYTES + 1).enumerate();
    let mut offsets = magics.filter(|&(at, &magic)| magic == 2 && at != MAGIC_AT).map(|(at, _)| at);
    offsets.find(|&at| {
        // The batch ends with the input, or where a length before the magic says.
        let length_ends = [at.checked_sub(4), Some(at)].into_iter().flatten();
        let ends = length_ends.filter_map(|length_end| {
            let length = bytes.get(..length_end)?.last_chunk().copied().map(i32::from_be_bytes)?;
            Some(length_end + usize::try_from(length).ok()?)
        });
        ends.chain([bytes.len()]).any(|end| {
            let rest = bytes.get(at + 1..end).and_then(<[u8]>::split_first_chunk);
            rest.is_some_and(|(stored, covered)| {
                covered.len() >= BATCH_HEADER_LEN - ATTRIBUTES_AT
                    && Polynomial::Crc32c.of(covered) == u32::from_be_bytes(*stored)
            })
        })
    })
}

/// Whether `bytes` could be a batch truncated before the end of its length field, judging by the
/// leading zeros of its offset.
pub(crate) fn may_start_a_batch(bytes: &[u8]) -> bool {
    bytes.len() < LOG_OVERHEAD && bytes.iter().take(2).all(|&byte| byte == 0)
}

/// Says what rules out `bytes`, which do not look like records.
pub(crate) fn why_not_records(bytes: &[u8]) -> String {
    let why = match bytes.get(MAGIC_AT).map(|&magic| magic.cast_signed()) {
        None => format!("the content is only {}", n_bytes(bytes.len() as u64)),
        Some(0..=2) => "the offset or length is implausible".to_owned(),
        Some(magic) => format!("the magic byte would be {magic}, not 0, 1 or 2"),
    };
    format!("expected a record batch or message set, but {why}")
}

/// Whether the entry's stored checksum matches all the bytes after it.
pub(crate) fn has_valid_checksum(entry: &[u8]) -> bool {
    let (polynomial, at) = match entry.get(MAGIC_AT) {
        Some(2) => (Polynomial::Crc32c, CRC_AT),
        _ => (Polynomial::Crc32, LOG_OVERHEAD),
    };
    let stored = entry.get(at..).and_then(|rest| rest.split_first_chunk());
    stored.is_some_and(|(stored, covered)| polynomial.of(covered) == u32::from_be_bytes(*stored))
}
