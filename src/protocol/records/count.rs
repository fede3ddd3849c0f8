//! Fast path that counts the records in valid batches without emitting events.
//!
//! A batch is valid here if the [`RecordSetReader`](super::Reader) would report no problem with its
//! records skipped. That is all that a listing needs.

use super::{
    Extent,
    checksum::Polynomial,
    header::{ATTRIBUTES_AT, BATCH_HEADER_LEN, BatchHeader},
};
use crate::protocol::wire::Pieces;

/// Returns the record count and total length of the valid batches at the start of `bytes`.
pub fn count_valid_batches(bytes: &[u8]) -> (u32, usize) {
    let (mut n_records, mut taken) = (0_u32, 0);
    let mut rest = bytes;
    while let Extent::Whole(len) = Extent::of(rest)
        && let Some((batch, after)) = rest.split_at_checked(len)
        && let Some(count) = count(batch)
    {
        n_records = n_records.saturating_add(count);
        taken += len;
        rest = after;
    }
    (n_records, taken)
}

/// Returns the number of records and of batches in `pieces`, if they consist entirely of valid
/// batches.
pub fn count_valid_batches_in_pieces(mut pieces: Pieces<'_>) -> Option<(u32, usize)> {
    let (mut n_records, mut n_batches) = (0_u32, 0);
    while !pieces.is_empty() {
        let header = { pieces }.array::<BATCH_HEADER_LEN>()?;
        let Extent::Whole(len) = Extent::within(&header, pieces.len()) else {
            return None;
        };
        let mut covered = pieces.take(len)?;
        covered.take(ATTRIBUTES_AT)?;
        let crc = Polynomial::Crc32c.of_pieces(covered.slices());
        n_records = n_records.saturating_add(count_from_header(BatchHeader(&header), crc)?);
        n_batches += 1;
    }
    Some((n_records, n_batches))
}

/// The record count of a batch; `None` if its header or CRC is invalid.
fn count(batch: &[u8]) -> Option<u32> {
    let header = BatchHeader::of(batch)?;
    count_from_header(header, Polynomial::Crc32c.of(batch.get(ATTRIBUTES_AT..)?))
}

/// The record count in `header`, given the computed `crc`.
fn count_from_header(header: BatchHeader<'_>, crc: u32) -> Option<u32> {
    let attributes = header.attributes();
    let is_valid = header.magic() == 2
        && attributes.unknown() == 0
        && (attributes.codec_number() == 0 || attributes.codec().is_some())
        && header.crc() == crc;
    u32::try_from(header.records_count()).ok().filter(|_| is_valid)
}
