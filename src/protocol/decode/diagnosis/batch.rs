//! Diagnoses common mistakes in hand-written encoders of record batches (magic 2, KIP-98).

use super::{Fix, Repair, cost, fix::size_edit};
use crate::protocol::encode::Writer;
use crate::protocol::records::{
    BATCH_HEADER_LEN, BatchHeader, LENGTH_AT, LOG_OVERHEAD, MAGIC_AT, declared_len,
};
use crate::protocol::wire::{BufferId, Cursor, Edit, Span};

/// Number of leading batches that are also tried as extending to the end of the input, whatever
/// their declared length.
const MAX_BATCHES_TRIED_AS_LAST: usize = 16;

/// Returns the repair for the first faulty batch in a sequence of batches.
pub(super) fn diagnose(bytes: &[u8]) -> Option<Repair> {
    let mut at = 0;
    let mut n_batches = 0;
    while let Some(batch) = bytes.get(at..).and_then(Batch::of) {
        // Checking the whole remainder for every batch would take quadratic time.
        n_batches += 1;
        if let Some(repair) = batch.mistake(n_batches <= MAX_BATCHES_TRIED_AS_LAST) {
            return Some(repair.shifted(at));
        }
        at += declared_len(batch.bytes)?;
    }
    None
}

struct Batch<'a> {
    /// The input from the start of this batch to the end, including later batches.
    bytes: &'a [u8],
    header: BatchHeader<'a>,
}

fn repair(at: usize, len: usize, message: String, fix: Option<Fix>) -> Repair {
    Repair::new(Span::new(BufferId::FRAME, at, at + len), message, cost::RECORD_BATCH)
        .with_fixes(fix)
}

impl<'a> Batch<'a> {
    fn of(bytes: &'a [u8]) -> Option<Batch<'a>> {
        BatchHeader::of(bytes).map(|header| Batch { bytes, header })
    }

    /// The end offset according to `batch_length`, if it is in range.
    fn end(&self) -> Option<usize> {
        declared_len(self.bytes).filter(|end| (BATCH_HEADER_LEN..=self.bytes.len()).contains(end))
    }

    /// Finds this batch's mistake. With `may_be_last`, the batch may extend to the end of the
    /// input.
    fn mistake(&self, may_be_last: bool) -> Option<Repair> {
        let crc_matches = |end: usize| {
            let batch = self.bytes.get(..end);
            batch.is_some_and(|batch| self.header.crc_matches(batch))
        };
        let end = self.end();
        if self.header.magic() != 2 {
            let is_batch =
                end.is_some_and(crc_matches) || may_be_last && crc_matches(self.bytes.len());
            return is_batch.then(|| {
                let message = format!(
                    "magic is {}, expected 2: the layout and CRC are those of a record batch",
                    self.header.magic()
                );
                let fix = Fix::of([Edit::new(MAGIC_AT..MAGIC_AT + 1, [2])]);
                repair(MAGIC_AT, 1, message, Some(fix))
            });
        }
        // The CRC or the records confirm either the declared end or the end of the input.
        let actual = self.bytes.len() - LOG_OVERHEAD;
        let has_records = |end: usize| self.offset_deltas(end, CORRECT).is_some();
        let is_correct = end.is_some_and(|end| crc_matches(end) || has_records(end));
        let fills_input = || crc_matches(self.bytes.len()) || has_records(self.bytes.len());
        if !is_correct && end != Some(self.bytes.len()) && may_be_last && fills_input() {
            let fix = Fix::of([size_edit(LENGTH_AT..LOG_OVERHEAD, actual)]);
            return Some(repair(LENGTH_AT, 4, self.wrong_length(actual), Some(fix)));
        }
        let end = end.filter(|&end| !self.has_consecutive_offsets(end, CORRECT))?;
        // Some encoders write every offset delta as 0, so fall back to any layout that parses.
        let numbered = |layout| self.has_consecutive_offsets(end, layout);
        let any = |layout| !has_records(end) && self.offset_deltas(end, layout).is_some();
        let mut layouts = WRONG_LAYOUTS.iter();
        let &(layout, text) = layouts
            .clone()
            .find(|(layout, _)| numbered(*layout))
            .or_else(|| layouts.find(|(layout, _)| any(*layout)))?;
        let (len, fix) = (end - BATCH_HEADER_LEN, self.rewrite(end, layout));
        Some(repair(BATCH_HEADER_LEN, len, text.to_owned(), fix))
    }

    /// Encodes the records, which have this layout, correctly. The CRC is left as it is.
    fn rewrite(&self, end: usize, layout: RecordLayout) -> Option<Fix> {
        let mut cursor = Cursor::new(self.bytes.get(BATCH_HEADER_LEN..end)?, BufferId::FRAME);
        let mut records = Writer::default();
        for _ in 0..self.header.records_count() {
            records.varint_bytes(Some(&layout.record(&mut cursor)?.encode()));
        }
        let records = records.into_bytes();
        let length = BATCH_HEADER_LEN - LOG_OVERHEAD + records.len();
        Some(Fix::of([
            size_edit(LENGTH_AT..LOG_OVERHEAD, length),
            Edit::new(BATCH_HEADER_LEN..end, records),
        ]))
    }

    fn wrong_length(&self, actual: usize) -> String {
        let length = self.header.batch_length();
        let counts = |more: usize| i64::from(length) == (actual + more) as i64;
        if counts(LOG_OVERHEAD) {
            return format!(
                "batch_length is {length}, expected {actual}: it includes base_offset and itself"
            );
        }
        if counts(4) {
            return format!("batch_length is {length}, expected {actual}: it includes itself");
        }
        if i64::from(length.swap_bytes()) == actual as i64 {
            return format!("batch_length is little-endian, expected {actual} in big-endian");
        }
        format!(
            "batch_length is {length}, expected {actual}: the rest of the batch matches that \
             length"
        )
    }

    /// Whether the records up to `end` parse in this layout with offset deltas 0, 1, 2 and so on,
    /// as producers number them.
    fn has_consecutive_offsets(&self, end: usize, layout: RecordLayout) -> bool {
        let offset_deltas = self.offset_deltas(end, layout);
        offset_deltas.is_some_and(|offset_deltas| {
            (0..).zip(offset_deltas).all(|(expected, number)| number == expected)
        })
    }

    /// The offset deltas of the records in this layout, if they end exactly at `end` and match
    /// `records_count`.
    fn offset_deltas(&self, end: usize, layout: RecordLayout) -> Option<Vec<i64>> {
        let is_uncompressed = self.header.attributes().codec_number() == 0;
        let count = self.header.records_count();
        let records = self.bytes.get(BATCH_HEADER_LEN..end)?;
        if !is_uncompressed || !(1..=records.len() as i64).contains(&count.into()) {
            return None;
        }
        let mut cursor = Cursor::new(records, BufferId::FRAME);
        let offset_deltas: Option<Vec<i64>> =
            (0..count).map(|_| Some(layout.record(&mut cursor)?.offset_delta)).collect();
        offset_deltas.filter(|_| cursor.left() == 0)
    }
}

/// How an encoder writes the fields of a record.
#[derive(Clone, Copy)]
struct RecordLayout {
    /// Encoding of the record length.
    length: IntEncoding,
    /// Which bytes the record length covers.
    length_covers: LengthCovers,
    attributes: bool,
    /// Encoding of the timestamp and offset deltas.
    deltas: IntEncoding,
    /// Encoding of the key, value and header lengths.
    parts: IntEncoding,
    /// Encoding of the header count; `None` if the count is omitted.
    headers: Option<IntEncoding>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum IntEncoding {
    ZigZag,
    /// A varint without zig-zag encoding.
    Plain,
    Int32,
}

/// The bytes that a record length covers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LengthCovers {
    Content,
    /// The content and the length field itself.
    Itself,
}

const CORRECT: RecordLayout = RecordLayout {
    length: IntEncoding::ZigZag,
    length_covers: LengthCovers::Content,
    attributes: true,
    deltas: IntEncoding::ZigZag,
    parts: IntEncoding::ZigZag,
    headers: Some(IntEncoding::ZigZag),
};

/// Incorrect layouts that encoders are known to produce, with their descriptions.
const WRONG_LAYOUTS: [(RecordLayout, &str); 11] = [
    (
        RecordLayout {
            length: IntEncoding::Plain,
            deltas: IntEncoding::Plain,
            parts: IntEncoding::Plain,
            headers: Some(IntEncoding::Plain),
            ..CORRECT
        },
        "the records use plain varints, expected zig-zag (n is written as 2n)",
    ),
    (
        RecordLayout { length: IntEncoding::Plain, ..CORRECT },
        "the record lengths are plain varints, expected zig-zag (n is written as 2n)",
    ),
    (
        RecordLayout {
            length: IntEncoding::Plain,
            parts: IntEncoding::Plain,
            headers: Some(IntEncoding::Plain),
            ..CORRECT
        },
        "the record lengths and the lengths inside the records are plain varints, expected \
         zig-zag (n is written as 2n)",
    ),
    (
        RecordLayout { parts: IntEncoding::Plain, ..CORRECT },
        "the key and value lengths are plain varints, expected zig-zag (n is written as 2n)",
    ),
    (
        RecordLayout { deltas: IntEncoding::Plain, ..CORRECT },
        "the timestamp and offset deltas are plain varints, expected zig-zag (n is written as \
         2n); read as plain varints, the offsets are consecutive",
    ),
    (
        RecordLayout { length: IntEncoding::Int32, ..CORRECT },
        "the record lengths are int32, expected zig-zag varints",
    ),
    (
        RecordLayout { length: IntEncoding::Int32, parts: IntEncoding::Int32, ..CORRECT },
        "the record lengths and the lengths inside the records are int32, expected zig-zag varints",
    ),
    (
        RecordLayout { length_covers: LengthCovers::Itself, ..CORRECT },
        "the record lengths include the length field itself, but should count only the bytes \
         after it",
    ),
    (
        RecordLayout { headers: None, ..CORRECT },
        "the records are missing their header count (00 for no headers)",
    ),
    (
        RecordLayout { headers: Some(IntEncoding::Int32), ..CORRECT },
        "the header counts are int32, expected zig-zag varints (00 for no headers)",
    ),
    (
        RecordLayout { attributes: false, ..CORRECT },
        "the records are missing the attributes byte (00) after their length",
    ),
];

/// The fields of a record. `None` is null.
struct Record<'a> {
    attributes: i8,
    timestamp_delta: i64,
    offset_delta: i64,
    key_and_value: [Option<&'a [u8]>; 2],
    headers: Vec<[Option<&'a [u8]>; 2]>,
}

impl Record<'_> {
    /// The correct encoding, without the length.
    fn encode(&self) -> Vec<u8> {
        let mut writer = Writer::default();
        writer.i8(self.attributes);
        writer.varint(self.timestamp_delta);
        writer.varint(self.offset_delta);
        for part in self.key_and_value {
            writer.varint_bytes(part);
        }
        writer.varint(self.headers.len() as i64);
        for &part in self.headers.iter().flatten() {
            writer.varint_bytes(part);
        }
        writer.into_bytes()
    }
}

impl RecordLayout {
    fn record<'a>(self, cursor: &mut Cursor<'a>) -> Option<Record<'a>> {
        let from = cursor.at();
        let length = usize::try_from(self.length.read(cursor)?).ok()?;
        let length = match self.length_covers {
            LengthCovers::Content => length,
            LengthCovers::Itself => length.checked_sub(cursor.at() - from)?,
        };
        let mut record = cursor.window(length).ok()?;
        let attributes = match self.attributes {
            true => record.i8().ok()?,
            false => 0,
        };
        let timestamp_delta = self.deltas.read(&mut record)?;
        let offset_delta = self.deltas.read(&mut record)?;
        let key_and_value = self.parts.key_and_value(&mut record)?;
        let n_headers = self.headers.map_or(Some(0), |count| count.read(&mut record))?;
        let headers = (0..n_headers).map(|_| self.parts.key_and_value(&mut record));
        let headers = headers.collect::<Option<_>>()?;
        (record.left() == 0).then_some(Record {
            attributes,
            timestamp_delta,
            offset_delta,
            key_and_value,
            headers,
        })
    }
}

impl IntEncoding {
    fn read(self, cursor: &mut Cursor<'_>) -> Option<i64> {
        match self {
            IntEncoding::ZigZag => cursor.varlong().ok(),
            IntEncoding::Int32 => cursor.i32().ok().map(i64::from),
            // Without zig-zag encoding, -1 has all 32 or all 64 bits set.
            IntEncoding::Plain => cursor.uvarlong().ok().map(|number| match number {
                0xffff_ffff => -1,
                number => number.cast_signed(),
            }),
        }
    }

    /// Reads the length-prefixed key and value of a record or header. A length of -1 means null.
    fn key_and_value<'a>(self, cursor: &mut Cursor<'a>) -> Option<[Option<&'a [u8]>; 2]> {
        let mut part = || match self.read(cursor)? {
            -1 => Some(None),
            length => cursor.take(usize::try_from(length).ok()?).ok().map(Some),
        };
        Some([part()?, part()?])
    }
}
