//! Getting past bytes of records that a capture does not hold.
//!
//! A length that was captured leads over a hole. Where it is lost itself, the next entry is the first
//! one that its checksum proves; records have none, so the rest of their batch stays bytes.

use super::{
    Extent,
    plausible::{MAGIC_AT, are_records, is_checksum_right, is_offset},
};
use crate::{
    event::{Section, Sink, Walker},
    wire::Cursor,
};

/// Checksums are taken of at most so many times the bytes that are searched.
const EFFORT: usize = 8;

/// Moves to the next entry whose size and magic were captured, or to the end. The one before had
/// `offset`.
pub(super) fn pass_to_entry<S: Sink>(
    walker: &mut Walker<'_, S>,
    cursor: &mut Cursor<'_>,
    offset: i64,
) {
    if walker.hole(cursor).is_none() {
        return;
    }
    let front = walker.captured(cursor).rest();
    if front.len() > MAGIC_AT && are_records(front) {
        return;
    }
    let mut ahead = *cursor;
    let mut next = cursor.end();
    while let Some(hole) = walker.hole(&ahead)
        && ahead.take(hole.end - ahead.at()).is_ok()
    {
        if let Some(at) = first_entry(walker.captured(&ahead).rest(), offset) {
            next = hole.end + at;
            break;
        }
    }
    if let Ok(mut between) = cursor.window(next - cursor.at()) {
        walker.undecoded(&mut between, Section::RecordBatch);
    }
}

/// Moves behind the next record if bytes of it are lost; returns whether they are.
#[inline]
pub(super) fn pass_cut_record<S: Sink>(
    walker: &mut Walker<'_, S>,
    cursor: &mut Cursor<'_>,
) -> bool {
    if walker.hole(cursor).is_none() {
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

/// Where the first entry begins that has the right checksum, no offset below `least`, and others behind
/// it up to the end of `bytes`. Entries in a value, or in a set that compression left as it was, have not.
fn first_entry(bytes: &[u8], least: i64) -> Option<usize> {
    let mut effort = EFFORT * bytes.len();
    let mut rest = bytes;
    while let [_, later @ ..] = rest {
        let entry = match Extent::of(rest) {
            Extent::Whole(len) if offset_of(rest, least).is_some() => rest.get(..len),
            _ => None,
        };
        effort = effort.checked_sub(entry.map_or(0, <[u8]>::len))?;
        rest = match entry
            .is_some_and(is_checksum_right)
            .then(|| behind_entries(rest))
        {
            // The front of an offset, if that.
            Some(end @ ([] | [0, 0, ..])) if end.len() <= MAGIC_AT => {
                return Some(bytes.len() - rest.len());
            }
            Some(other) => other,
            None => later,
        };
    }
    None
}

/// What follows the entries that `bytes` begin with, whose offsets do not fall.
fn behind_entries(mut bytes: &[u8]) -> &[u8] {
    let mut least = 0;
    while let Some(offset) = offset_of(bytes, least) {
        least = offset;
        bytes = match Extent::of(bytes) {
            Extent::Whole(len) => bytes.get(len..).unwrap_or_default(),
            Extent::Cut(_) => &[],
            Extent::Rest => break,
        };
    }
    bytes
}

/// The offset of an entry of a known format that `bytes` may begin with, unless it is below `least`.
fn offset_of(bytes: &[u8], least: i64) -> Option<i64> {
    let offset = i64::from_be_bytes(*bytes.first_chunk()?);
    (*bytes.get(MAGIC_AT)? <= 2 && is_offset(offset) && offset >= least).then_some(offset)
}
