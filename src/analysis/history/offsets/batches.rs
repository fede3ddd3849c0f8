//! Reads the batch headers in a `records` field and, where those are not enough, the records.

use std::ops::ControlFlow;

use crate::message::tree::Secrecy;
use crate::protocol::decode::log;
use crate::protocol::event::{DynSink, FieldSink, Node, Scope, Value};
use crate::protocol::records::{
    BATCH_HEADER_LEN, CapturedBatch, ControlType, Extent, Overview, captured_batches,
};
use crate::protocol::wire::{BufferId, Cursor};
use crate::source::record_scan::{History, Mark, Record, Scanner};
use crate::source::session::{Index, Partition, PartitionReader, PartitionRow, Session};

/// The complete batches and message set entries at the start of `bytes`, each with its bytes.
pub(crate) fn batches(mut bytes: &[u8]) -> impl Iterator<Item = (Overview, &[u8])> {
    std::iter::from_fn(move || {
        let Extent::Whole(len) = Extent::of(bytes) else {
            return None;
        };
        let batch = bytes.split_off(..len)?;
        Some((Overview::of(batch)?, batch))
    })
}

/// All batches in a `row` of the reader's last message whose header was captured. If that message
/// [`is_cut_off`](Index::is_cut_off), its last batch was never delivered, and is left out.
pub(crate) fn batches_of<'r>(
    reader: &'r PartitionReader<'_>,
    row: &PartitionRow,
    is_cut_off: bool,
) -> impl Iterator<Item = CapturedBatch<'r>> {
    let (frame, gaps) = reader.frame();
    let field = row.records.start..row.records.end.min(frame.len());
    captured_batches(frame, field, gaps).filter(move |batch| batch.bytes.is_some() || !is_cut_off)
}

/// The type of the record in a control batch, which is never compressed.
pub(super) fn marker_type(batch: &[u8]) -> Option<ControlType> {
    let mut record = Cursor::new(batch.get(BATCH_HEADER_LEN..)?, BufferId::FRAME);
    let _length = record.varint().ok()?;
    let _attributes = record.i8().ok()?;
    let _timestamp_delta = record.varlong().ok()?;
    let _offset_delta = record.varint().ok()?;
    let key_len = usize::try_from(record.varint().ok()?).ok()?;
    ControlType::of_key(record.take(key_len).ok()?)
}

/// The number of records, without transaction markers.
pub(crate) fn count_records(bytes: &[u8]) -> i64 {
    captured_batches(bytes, 0..bytes.len(), &[]).map(|batch| records_in(&batch)).sum()
}

/// The records of a batch; 0 for a transaction marker. An incomplete compressed message set has at least one.
pub(crate) fn records_in(batch: &CapturedBatch<'_>) -> i64 {
    if batch.header.attributes.is_control() {
        return 0;
    }
    match batch.header.count() {
        Some(count) => count.max(0).into(),
        None => batch.bytes.map_or(1, count_wrapped),
    }
}

/// The number of messages in a compressed message set, which no header states.
fn count_wrapped(wrapper: &[u8]) -> i64 {
    let mut n_messages = 0;
    let mut count = |node: &Node, _: Value<'_>, _| n_messages += i64::from(node.name == "magic");
    log(wrapper, &mut DynSink(&mut FieldSink(Scope::ALL, &mut count)));
    (n_messages - 1).max(1)
}

/// Visits the application's records in exchange `n`, with credentials masked.
pub(crate) fn visit_records(
    session: &Session,
    index: &Index,
    n: u32,
    mut visit: impl FnMut(&Record<'_>),
) {
    let scanner = Scanner { history: &History::default(), secrecy: Secrecy::Hide };
    if let Some(exchange) = index.exchange(n as usize) {
        let _ = scanner.exchange(session, index, &exchange, &mut |record: &Record<'_>| {
            if !record.marks.has(Mark::Control) {
                visit(record);
            }
            ControlFlow::Continue(())
        });
    }
}

/// The partition of a record, in the numbering of `reader`.
pub(crate) fn partition_of(reader: &PartitionReader<'_>, record: &Record<'_>) -> Option<Partition> {
    let from = &record.provenance;
    let origin = (from.server.unwrap_or_default(), from.time.unwrap_or(0));
    reader.partition_at(origin, from.topic.as_deref(), from.partition?)
}
