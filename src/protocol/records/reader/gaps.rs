//! Skips gaps, where the capture is missing bytes of records.
//!
//! A captured length is enough to skip a gap. If the length itself is lost, decoding resumes at the
//! next entry with a valid checksum. Records have no checksum, so the rest of their batch stays
//! undecoded.

use super::Extent;
use crate::protocol::event::{Section, Sink, Walker};
use crate::protocol::records::{
    header::MAGIC_AT,
    plausible::{has_valid_checksum, is_plausible_offset, looks_like_records},
};
use crate::protocol::wire::Cursor;

/// Limits the bytes checksummed to this multiple of the bytes searched.
const MAX_CHECKSUM_FACTOR: usize = 8;

/// Advances to the next entry whose size and magic were captured, or to the end. `offset` is that
/// of the previous entry.
pub(super) fn skip_to_entry<S: Sink>(
    walker: &mut Walker<'_, S>,
    cursor: &mut Cursor<'_>,
    offset: i64,
) {
    if walker.next_gap(cursor).is_none() {
        return;
    }
    let front = walker.captured(cursor).rest();
    if front.len() > MAGIC_AT && looks_like_records(front) {
        return;
    }
    let mut ahead = *cursor;
    let mut next = cursor.end();
    while let Some(gap) = walker.next_gap(&ahead)
        && ahead.take(gap.end - ahead.at()).is_ok()
    {
        if let Some(at) = first_entry(walker.captured(&ahead).rest(), offset) {
            next = gap.end + at;
            break;
        }
    }
    if let Ok(mut between) = cursor.window(next - cursor.at()) {
        walker.undecoded(&mut between, Section::RecordBatch);
    }
}

/// Skips the next record if part of it is missing, and returns whether it did.
#[inline]
pub(super) fn skip_incomplete_record<S: Sink>(
    walker: &mut Walker<'_, S>,
    cursor: &mut Cursor<'_>,
) -> bool {
    if walker.next_gap(cursor).is_none() {
        return false;
    }
    let mut front = walker.captured(cursor);
    let len = match front.varint().map(usize::try_from) {
        Ok(Ok(len)) if len > front.left() => front.at() - cursor.at() + len,
        Ok(_) => return false,
        Err(_) => cursor.left(),
    };
    if let Ok(mut record) = cursor.window(len.min(cursor.left())) {
        walker.undecoded(&mut record, Section::Record);
    }
    true
}

/// Finds the first entry that has a valid checksum and an offset of at least `min_offset`, and from
/// which entries chain to the end of `bytes`. The last condition rejects entries nested in a value
/// or in a stored (uncompressed) block.
pub(in crate::protocol::records) fn first_entry(bytes: &[u8], min_offset: i64) -> Option<usize> {
    let mut budget = MAX_CHECKSUM_FACTOR * bytes.len();
    let mut rest = bytes;
    while let [_, later @ ..] = rest {
        let entry = match Extent::of(rest) {
            Extent::Whole(len) if offset_of(rest, min_offset).is_some() => rest.get(..len),
            _ => None,
        };
        budget = budget.checked_sub(entry.map_or(0, <[u8]>::len))?;
        rest = match entry.is_some_and(has_valid_checksum).then(|| skip_entries(rest)) {
            // Nothing remains, or only the start of an offset.
            Some(end @ ([] | [0, 0, ..])) if end.len() <= MAGIC_AT => {
                return Some(bytes.len() - rest.len());
            }
            Some(other) => other,
            None => later,
        };
    }
    None
}

/// Skips leading entries with non-decreasing offsets, and returns the rest.
fn skip_entries(mut bytes: &[u8]) -> &[u8] {
    let mut min_offset = 0;
    while let Some(offset) = offset_of(bytes, min_offset) {
        min_offset = offset;
        bytes = match Extent::of(bytes) {
            Extent::Whole(len) => bytes.get(len..).unwrap_or_default(),
            Extent::Cut(_) => &[],
            Extent::Rest => break,
        };
    }
    bytes
}

/// The offset of the entry at the start of `bytes`, if its format is known and the offset is at
/// least `min_offset`.
fn offset_of(bytes: &[u8], min_offset: i64) -> Option<i64> {
    let offset = i64::from_be_bytes(*bytes.first_chunk()?);
    (*bytes.get(MAGIC_AT)? <= 2 && is_plausible_offset(offset) && offset >= min_offset)
        .then_some(offset)
}
