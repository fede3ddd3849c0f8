//! Decodes record batches of magic 2 (KIP-98): a 61-byte header followed by the records, which may
//! be compressed.

use super::{
    EntryReader, Extent, Source,
    compressed::{CompressedField, Output},
    field::FieldSpec,
    gaps::skip_incomplete_record,
    record::Record,
    timestamp::check_timestamp,
};
use crate::protocol::event::{
    Attributes as Layout, Code, FieldRef, Meaning, Names, Node, Role, Section, Severity, Shape,
    Sink, Stop, Value, Walker, counted,
};
use crate::protocol::records::{
    Attributes, TimestampType, checksum::Polynomial, limits, wrong_checksum::mismatch_message,
};
use crate::protocol::wire::{Cursor, Span, asterisks};

const fn field(name: &'static str, ty: &'static str, about: &'static str) -> FieldSpec {
    FieldSpec { name, ty, section: Section::RecordBatch, meaning: Meaning::Plain, about }
}

const BASE_OFFSET: FieldSpec = field(
    "base_offset",
    "int64",
    "offset to which the offset deltas are relative; 0 until a broker assigns it",
);
const BATCH_LENGTH: FieldSpec = field("batch_length", "int32", "number of bytes that follow");
const LEADER_EPOCH: FieldSpec = FieldSpec {
    meaning: Meaning::Number(Names::Absent),
    ..field(
        "partition_leader_epoch",
        "int32",
        "epoch of the leader that appended the batch, -1 from producers",
    )
};
const MAGIC: FieldSpec = field("magic", "int8", "version of the format");
const CRC: FieldSpec = field("crc", "uint32", "CRC-32C of everything after it");
const ATTRIBUTES: FieldSpec = FieldSpec {
    meaning: Meaning::Attributes(Layout::Batch),
    ..field("attributes", "int16", "bits 0-2 codec, 3 log-append time, 4 transactional, 5 control")
};
const LAST_OFFSET_DELTA: FieldSpec =
    field("last_offset_delta", "int32", "offset of the last record, relative to the base offset");
const BASE_TIMESTAMP: FieldSpec = FieldSpec {
    meaning: Meaning::Time(Names::Absent),
    ..field(
        "base_timestamp",
        "int64",
        "time to which the timestamp deltas are relative, in ms since 1970",
    )
};
const DELETE_HORIZON: FieldSpec = FieldSpec {
    meaning: Meaning::Time(Names::Absent),
    ..field(
        "base_timestamp",
        "int64",
        "time from which tombstones may be deleted; the timestamp deltas are relative to it",
    )
};
const MAX_TIMESTAMP: FieldSpec = FieldSpec {
    meaning: Meaning::Time(Names::Absent),
    ..field(
        "max_timestamp",
        "int64",
        "latest record timestamp; with log-append time, that of every record",
    )
};
const PRODUCER_ID: FieldSpec = FieldSpec {
    meaning: Meaning::Number(Names::Absent),
    ..field("producer_id", "int64", "id of an idempotent or transactional producer, -1 for none")
};
const PRODUCER_EPOCH: FieldSpec = FieldSpec {
    meaning: Meaning::Number(Names::Absent),
    ..field(
        "producer_epoch",
        "int16",
        "epoch that fences older producers of the same id, -1 for none",
    )
};
const BASE_SEQUENCE: FieldSpec = FieldSpec {
    meaning: Meaning::Number(Names::Absent),
    ..field(
        "base_sequence",
        "int32",
        "sequence number of the first record, used to detect duplicates; -1 for none",
    )
};
const RECORDS_COUNT: FieldSpec = field("records_count", "int32", "number of records in the batch");

/// The header fields needed to decode and validate the records.
pub(super) struct BatchHeader {
    pub base_offset: i64,
    pub attributes: Attributes,
    pub base_timestamp: i64,
    pub max_timestamp: i64,
    last_offset_delta: (i32, Span),
    max_timestamp_span: Span,
    count: (i32, Span),
}

impl BatchHeader {
    /// The timestamp of a record with this `timestamp_delta`.
    pub(super) fn timestamp(&self, delta: i64) -> i64 {
        match self.attributes.timestamp_type() {
            TimestampType::LogAppendTime => self.max_timestamp,
            TimestampType::CreateTime => self.base_timestamp.wrapping_add(delta),
        }
    }
}

/// Totals over the decoded records, for comparison with the header.
#[derive(Default)]
struct RecordTotals {
    found: u32,
    last_offset_delta: Option<i32>,
    max_timestamp: Option<i64>,
    /// Whether the offsets increase from record to record.
    is_in_order: bool,
    /// Whether every record was decoded completely.
    is_complete: bool,
}

impl<S: Sink> EntryReader<'_, S> {
    /// Decodes a batch that fills the window. If it is incomplete, only the header and the whole
    /// uncompressed records are decoded.
    pub(super) fn batch(
        &self,
        walker: &mut Walker<'_, S>,
        extent: Extent,
        is_complete: bool,
        window: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let start = *window;
        let batch =
            walker.until_gap(window, |walker, front| self.header(walker, is_complete, front))?;
        if self.source == Source::Produce && extent != Extent::Rest {
            walker.check_produced_header(&start);
        }
        if !is_complete && batch.attributes.codec_number() != 0 {
            return Ok(());
        }
        let array = Node {
            name: "records",
            index: None,
            shape: Shape::Array {
                of: "Record",
                len: Some(u32::try_from(batch.count.0).unwrap_or(0)),
            },
            role: Role::Plain,
            section: Section::Record,
            meaning: Meaning::Plain,
            about: "",
        };
        let mut totals = RecordTotals::default();
        if !is_complete && walker.next_gap(window).is_none() {
            // A consumer discards the partial batch that ends a fetch, and fetches it again.
            let is_shown = matches!(extent, Extent::Cut(_)) && self.source != Source::Fetch;
            let whole = is_shown.then(|| take_whole_records(window, batch.count.0));
            return whole.flatten().map_or(Ok(()), |mut whole| {
                walker.compound(&array, &mut whole, |walker, cursor| {
                    self.batch_records(walker, &batch, &mut totals, cursor)
                })
            });
        }
        match (batch.attributes.codec_number(), batch.attributes.codec()) {
            (0, _) => {
                let _ = walker.compound(&array, window, |walker, cursor| {
                    self.batch_records(walker, &batch, &mut totals, cursor)
                });
            }
            (_, Some(codec)) => {
                let field = CompressedField {
                    name: "records",
                    inner: array,
                    prefix: None,
                    codec,
                    magic: 2,
                };
                self.compressed(walker, field, window, |walker, cursor, output| {
                    if output != Output::Bounded {
                        return self.batch_records(walker, &batch, &mut totals, cursor);
                    }
                    if let Some(mut whole) = take_whole_records(cursor, i32::MAX) {
                        self.batch_records(walker, &batch, &mut totals, &mut whole)?;
                    }
                    totals.is_complete = false;
                    walker.undecoded(cursor, Section::Record);
                    Ok(())
                });
            }
            // The unknown codec was reported with the header.
            (_, None) => return Err(Stop),
        }
        if totals.is_complete {
            self.check_totals(walker, &batch, &totals);
        }
        Ok(())
    }

    fn header(
        &self,
        walker: &mut Walker<'_, S>,
        is_complete: bool,
        window: &mut Cursor<'_>,
    ) -> Result<BatchHeader, Stop> {
        let bytes = window.rest();
        let start = window.at();
        let plain = |value| (Role::Plain, Value::Int32(value));
        let millis = |millis| (Role::Timestamp { millis }, Value::Int64(millis));
        let base_offset = BASE_OFFSET.read(walker, window, Cursor::i64, |absolute| {
            (Role::Offset { absolute }, Value::Int64(absolute))
        })?;
        BATCH_LENGTH.read(walker, window, Cursor::i32, plain)?;
        LEADER_EPOCH.read(walker, window, Cursor::i32, plain)?;
        MAGIC.read(walker, window, Cursor::i8, |magic| (Role::Plain, Value::Int8(magic)))?;
        checksum(walker, CRC, Polynomial::Crc32c, is_complete, bytes, start, window)?;
        let at = window.at();
        let attributes = ATTRIBUTES
            .read(walker, window, Cursor::i16, |bits| (Role::Plain, Value::Int16(bits)))?;
        let attributes = Attributes(attributes);
        check_attributes(walker, attributes, window.since(at));
        let at = window.at();
        let last_offset_delta = LAST_OFFSET_DELTA.read(walker, window, Cursor::i32, |delta| {
            let absolute = base_offset.wrapping_add(delta.into());
            (Role::Offset { absolute }, Value::Int32(delta))
        })?;
        let last_offset_delta = (last_offset_delta, window.since(at));
        let base = if attributes.has_delete_horizon() { DELETE_HORIZON } else { BASE_TIMESTAMP };
        let at = window.at();
        let base_timestamp = base.read(walker, window, Cursor::i64, millis)?;
        let is_base_possible = check_timestamp(walker, base.name, base_timestamp, window.since(at));
        let at = window.at();
        let max_timestamp = MAX_TIMESTAMP.read(walker, window, Cursor::i64, millis)?;
        let max_timestamp_span = window.since(at);
        // Both timestamps are usually wrong for the same reason, so one warning is enough.
        if is_base_possible {
            check_timestamp(walker, MAX_TIMESTAMP.name, max_timestamp, max_timestamp_span);
        }
        PRODUCER_ID.read(walker, window, Cursor::i64, |id| (Role::Plain, Value::Int64(id)))?;
        PRODUCER_EPOCH
            .read(walker, window, Cursor::i16, |epoch| (Role::Plain, Value::Int16(epoch)))?;
        BASE_SEQUENCE.read(walker, window, Cursor::i32, plain)?;
        let at = window.at();
        let count = RECORDS_COUNT
            .read(walker, window, Cursor::i32, |count| (Role::RecordsCount, Value::Int32(count)))?;
        if count < 0 {
            let message = format!("records_count is {count}, but a count cannot be negative");
            let (field, span) = (FieldRef::Field(RECORDS_COUNT.name), window.since(at));
            walker.problem(Severity::Error, Code::Inconsistent, field, span, message);
        }
        Ok(BatchHeader {
            base_offset,
            attributes,
            base_timestamp,
            max_timestamp,
            last_offset_delta,
            max_timestamp_span,
            count: (count, window.since(at)),
        })
    }

    /// Decodes all the records present, regardless of `records_count`.
    fn batch_records(
        &self,
        walker: &mut Walker<'_, S>,
        batch: &BatchHeader,
        totals: &mut RecordTotals,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        if walker.is_skipping() {
            cursor.finish();
            return Ok(());
        }
        totals.is_complete = true;
        totals.is_in_order = true;
        let mut n_malformed = 0;
        for index in 0.. {
            while skip_incomplete_record(walker, cursor) {
                totals.is_complete = false;
            }
            if cursor.left() == 0 {
                break;
            }
            if asterisks::are_all(cursor.rest()) {
                walker.masked(Span::new(cursor.buffer(), cursor.at(), cursor.end()));
                totals.is_complete = false;
                break;
            }
            if self.reached_node_limit(walker, "records", index, cursor) {
                totals.is_complete = false;
                break;
            }
            if n_malformed == limits::MAX_MALFORMED_RECORDS {
                let message = format!(
                    "records from index {index} on are not shown after {n_malformed} malformed \
                     records"
                );
                let span = Span::new(cursor.buffer(), cursor.at(), cursor.end());
                walker.problem(Severity::Warning, Code::Bound, FieldRef::Here, span, message);
                break;
            }
            let previous = Record {
                offset_delta: totals.last_offset_delta,
                is_in_order: totals.is_in_order && totals.is_complete,
                timestamp: None,
                is_complete: true,
            };
            match self.record(walker, Some(batch), (index, previous), cursor) {
                Ok(record) => {
                    totals.found += 1;
                    totals.is_in_order = record.is_in_order;
                    totals.last_offset_delta = record.offset_delta;
                    totals.max_timestamp = totals.max_timestamp.max(record.timestamp);
                    totals.is_complete &= record.is_complete;
                    n_malformed += u32::from(!record.is_complete);
                }
                Err(Stop) => {
                    totals.is_complete = false;
                    break;
                }
            }
        }
        walker.undecoded(cursor, Section::Record);
        Ok(())
    }

    /// Checks the header's count, last offset and maximum timestamp against the records.
    fn check_totals(&self, walker: &mut Walker<'_, S>, batch: &BatchHeader, totals: &RecordTotals) {
        let mut report = |severity, name, span, message| {
            walker.problem(severity, Code::Inconsistent, FieldRef::Field(name), span, message);
        };
        let (count, span) = batch.count;
        if count >= 0 && i64::from(count) != i64::from(totals.found) {
            let message = format!(
                "records_count is {count}, but the batch has {}",
                counted(totals.found, "record")
            );
            report(Severity::Error, "records_count", span, message);
        }
        let (delta, span) = batch.last_offset_delta;
        let last = totals.last_offset_delta.unwrap_or(delta);
        if batch.base_offset.checked_add(last.into()).is_none() {
            let message = format!(
                "the last record's offset ({} + {last}) overflows an int64",
                batch.base_offset
            );
            report(Severity::Error, "last_offset_delta", span, message);
        }
        if let Some(last) = totals.last_offset_delta.filter(|&last| last != delta) {
            let cause = match i64::from(delta) {
                _ if delta == count => ": it is the number of records instead of one less",
                0 => ": it was never set",
                absolute if absolute == batch.base_offset.wrapping_add(last.into()) => {
                    ": it is an offset, not relative to base_offset"
                }
                _ => "",
            };
            let message =
                format!("last_offset_delta is {delta}, but the last record has {last}{cause}");
            // Compaction removes records but preserves the batch's offset range.
            let (severity, why) = match (self.source, delta > last) {
                (Source::Produce, _) | (_, false) => (Severity::Error, ""),
                _ if delta == count => (Severity::Note, ", unless compaction removed a record"),
                _ => (Severity::Note, "; compaction may have removed later records"),
            };
            report(severity, "last_offset_delta", span, message + why);
        }
        let stored = batch.max_timestamp;
        if batch.attributes.timestamp_type() == TimestampType::CreateTime
            && let Some(latest) = totals.max_timestamp.filter(|&latest| latest != stored)
        {
            // An unset max_timestamp equals a delta of 0, which is too small to be a timestamp.
            let is_absolute = latest.checked_sub(batch.base_timestamp) == Some(stored)
                && (1..=stored).contains(&batch.base_timestamp);
            let cause = if is_absolute {
                ": its timestamp_delta is a timestamp, not relative to base_timestamp"
            } else {
                ""
            };
            let message =
                format!("max_timestamp is {stored}, but the latest record has {latest}{cause}");
            report(Severity::Warning, "max_timestamp", batch.max_timestamp_span, message);
        }
    }
}

/// Takes the leading records that end inside `window`, at most `count`; `None` if there are none.
fn take_whole_records<'a>(window: &mut Cursor<'a>, count: i32) -> Option<Cursor<'a>> {
    let mut ahead = *window;
    let ends = (0..count).map_while(|_| {
        let len = usize::try_from(ahead.varint().ok()?).ok()?;
        ahead.take(len).ok().filter(|record| !record.is_empty())?;
        Some(ahead.at())
    });
    let len = ends.last()? - window.at();
    window.window(len).ok()
}

/// Reads and verifies a checksum that covers the rest of `bytes`, the entry starting at `start`.
pub(super) fn checksum<S: Sink>(
    walker: &mut Walker<'_, S>,
    field: FieldSpec,
    polynomial: Polynomial,
    is_complete: bool,
    bytes: &[u8],
    start: usize,
    window: &mut Cursor<'_>,
) -> Result<(), Stop> {
    let at = window.at();
    let covered = (at + 4).saturating_sub(start);
    let computed = is_complete.then(|| polynomial.of(bytes.get(covered..).unwrap_or_default()));
    let stored = field.read(walker, window, Cursor::u32, |stored| {
        (Role::Checksum { computed }, Value::Uint32(stored))
    })?;
    if let Some(computed) = computed.filter(|&computed| computed != stored) {
        let message = mismatch_message(polynomial, stored, computed, bytes, covered);
        walker.problem(
            Severity::Error,
            Code::Checksum,
            FieldRef::Field(field.name),
            window.since(at),
            message,
        );
    }
    Ok(())
}

fn check_attributes<S: Sink>(walker: &mut Walker<'_, S>, attributes: Attributes, span: Span) {
    let place = FieldRef::Field("attributes");
    if attributes.codec_number() != 0 && attributes.codec().is_none() {
        let message =
            format!("attributes specify unknown compression codec {}", attributes.codec_number());
        walker.problem(Severity::Error, Code::Inconsistent, place, span, message);
    }
    if attributes.unknown() != 0 {
        let message = format!("attributes have undefined bits set: 0x{:04x}", attributes.unknown());
        walker.problem(Severity::Warning, Code::Inconsistent, place, span, message);
    }
}
