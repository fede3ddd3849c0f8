//! Diagnoses common mistakes in hand-written encoders of record batches and message sets.
//!
//! A mistake is reported only if the checksum confirms it, or all of the records parse with it.

mod compression;
mod header_layout;
mod integer_encoding;
mod legacy;
mod record_layout;

use std::ops::Range;

use super::{Doubt, Fix, Repair, fix::size_edit};
use crate::protocol::decode::edit::Edit;
use crate::protocol::records::{
    BATCH_HEADER_LEN, BatchHeader, Extent, LENGTH_AT, LOG_OVERHEAD, MAGIC_AT, declared_len,
};
use record_layout::{Evidence, are_records};

/// Number of leading entries that get the costly checks: decompression, pairs of mistakes, and an
/// end other than the declared one, which would take quadratic time for all.
const MAX_THOROUGH_ENTRIES: usize = 16;

/// Returns the repair for the first faulty entry in a sequence of batches or messages.
pub(super) fn diagnose(bytes: &[u8]) -> Option<Repair> {
    let mut at = 0;
    let mut n_entries = 0;
    while let Some(rest @ [_, ..]) = bytes.get(at..) {
        n_entries += 1;
        if let Some(mistake) = entry_mistake(rest, n_entries <= MAX_THOROUGH_ENTRIES) {
            let Mistake { range, message, fixes } = mistake;
            return Some(Repair::new(range, message).with_fixes(fixes).shifted(at));
        }
        // After an impossible size, the bytes are more likely something else that contains a batch.
        let Extent::Whole(len) = Extent::of(rest) else {
            break;
        };
        at += len;
    }
    None
}

/// A mistake in an entry, with offsets from its start. Its fixes leave the checksum as it is.
struct Mistake {
    range: Range<usize>,
    message: String,
    /// The equally likely ways to correct it.
    fixes: Vec<Fix>,
}

impl Mistake {
    /// A mistake that is corrected by replacing its bytes.
    fn replacing(edit: Edit, message: String) -> Mistake {
        Mistake { range: edit.range.clone(), message, fixes: vec![Fix::of([edit])] }
    }
}

/// Finds the mistake of the entry at the start of `bytes`.
fn entry_mistake(bytes: &[u8], is_thorough: bool) -> Option<Mistake> {
    let batch = BatchHeader::of(bytes).map(|header| Batch { bytes, header });
    let found = batch.as_ref().and_then(|batch| batch.mistake(is_thorough));
    if found.is_some() || !is_thorough || batch.is_some_and(|batch| batch.is_intact()) {
        return found;
    }
    legacy::diagnose(bytes).or_else(|| header_layout::diagnose(bytes))
}

struct Batch<'a> {
    /// The input from the start of this batch to the end, including later batches.
    bytes: &'a [u8],
    header: BatchHeader<'a>,
}

impl Batch<'_> {
    fn mistake(&self, is_thorough: bool) -> Option<Mistake> {
        let (end, input_end) = (self.end(), self.bytes.len());
        if self.header.magic() != 2 {
            let is_batch = end.is_some_and(|end| self.crc_matches(end))
                || is_thorough && self.crc_matches(input_end);
            return is_batch.then(|| {
                let message = format!(
                    "magic is {}, expected 2: the layout and CRC are those of a record batch",
                    self.header.magic()
                );
                Mistake::replacing(Edit::new(MAGIC_AT..MAGIC_AT + 1, [2]), message)
            });
        }
        // The CRC or the records confirm either the declared end or the end of the input.
        let ends_at = |end: usize| self.crc_matches(end) || self.has_records(end);
        if is_thorough && end != Some(input_end) && !end.is_some_and(ends_at) && ends_at(input_end)
        {
            return Some(wrong_size(SizeField::Batch, self.header.batch_length(), input_end));
        }
        let records = self.bytes.get(BATCH_HEADER_LEN..end?)?;
        let evidence =
            if is_thorough && self.crc_matches(end?) { Evidence::Checksum } else { Evidence::None };
        let is_uncompressed = self.header.attributes().codec_number() == 0;
        let mistake =
            is_uncompressed.then(|| record_layout::diagnose(self.header, records, evidence));
        match mistake.flatten() {
            Some(found) => Some(Mistake {
                range: BATCH_HEADER_LEN + found.range.start..BATCH_HEADER_LEN + found.range.end,
                message: found.message,
                fixes: found
                    .fixes
                    .into_iter()
                    .map(|edits| Fix { doubt: found.doubt, ..edit_records(records, edits) })
                    .collect(),
            }),
            None => is_thorough.then(|| compression::diagnose(self.header, records, evidence))?,
        }
    }

    /// The end offset according to `batch_length`, if it is in range.
    fn end(&self) -> Option<usize> {
        declared_len(self.bytes).filter(|end| (BATCH_HEADER_LEN..=self.bytes.len()).contains(end))
    }

    fn crc_matches(&self, end: usize) -> bool {
        self.bytes.get(..end).is_some_and(|batch| self.header.crc_matches(batch))
    }

    /// Whether uncompressed records, as many as the header counts, end at `end`.
    fn has_records(&self, end: usize) -> bool {
        let records = self.bytes.get(BATCH_HEADER_LEN..end);
        self.header.attributes().codec_number() == 0
            && records.is_some_and(|records| are_records(self.header, records))
    }

    /// Whether the records or, if they are compressed, the CRC confirm the header's layout.
    fn is_intact(&self) -> bool {
        let is_compressed = self.header.attributes().codec().is_some();
        let is_valid = |end| self.has_records(end) || is_compressed && self.crc_matches(end);
        self.header.magic() == 2 && self.end().is_some_and(is_valid)
    }
}

/// The fix that makes `edits` within the `records` of a batch.
fn edit_records(records: &[u8], mut edits: Vec<Edit>) -> Fix {
    let length = BATCH_HEADER_LEN - LOG_OVERHEAD + Edit::len_after(&edits, records.len());
    edits.iter_mut().for_each(|edit| edit.shift(BATCH_HEADER_LEN));
    edits.insert(0, size_edit(LENGTH_AT..LOG_OVERHEAD, length).consequence_if(true));
    Fix::of(edits)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum SizeField {
    Batch,
    Message,
}

/// The size `field` is `stored`, although its entry has `len` bytes.
fn wrong_size(field: SizeField, stored: i32, len: usize) -> Mistake {
    let actual = len - LOG_OVERHEAD;
    let is_batch = field == SizeField::Batch;
    let name = if is_batch { "batch_length" } else { "message_size" };
    let cause = match i64::from(stored) - actual as i64 {
        12 if is_batch => "it includes base_offset and itself",
        12 => "it includes the offset and itself",
        4 => "it includes itself",
        -9 if is_batch => "it counts only the bytes after the crc",
        -49 if is_batch => "it counts only the records",
        _ if stored == 0 => "it was never filled in",
        _ => "the rest of the entry matches that length",
    };
    let message = if i64::from(stored.swap_bytes()) == actual as i64 {
        format!("{name} is little-endian, expected {actual} in big-endian")
    } else {
        format!("{name} is {stored}, expected {actual}: {cause}")
    };
    Mistake::replacing(size_edit(LENGTH_AT..LOG_OVERHEAD, actual), message)
}
