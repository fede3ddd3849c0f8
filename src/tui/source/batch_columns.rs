//! The columns of the list of batches.

use crate::analysis::model::{escape_str, escape_user_input};
use crate::output::render::batch_cells;
use crate::source::log_segment::StoredBatch;

/// A column of the list of batches.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct BatchColumn {
    pub name: &'static str,
    pub is_number: bool,
    /// On a narrow screen, columns with a higher value are hidden first; 0 is never hidden.
    pub hide_priority: u8,
}

const fn column(name: &'static str, is_number: bool, hide_priority: u8) -> BatchColumn {
    BatchColumn { name, is_number, hide_priority }
}

/// The columns, in the order of [`cells`].
pub(crate) const BATCH_COLUMNS: [BatchColumn; 11] = [
    column("n", true, 0),
    column("partition", false, 1),
    column("offsets", false, 0),
    column("time", false, 4),
    column("records", true, 0),
    column("bytes", true, 2),
    column("codec", false, 3),
    column("producer", false, 5),
    column("notes", false, 0),
    column("position", true, 6),
    column("file", false, 7),
];

/// The cell of each column.
pub(super) fn cells(stored: &StoredBatch<'_>) -> [String; BATCH_COLUMNS.len()] {
    let [n, position, bytes, offsets, time, records, codec, producer, notes] =
        batch_cells(&stored.batch);
    let partition = escape_str(&stored.partition.label());
    let file = stored.file.path.file_name().unwrap_or_default();
    let file = escape_user_input(&file.to_string_lossy());
    [n, partition, offsets, time, records, bytes, codec, producer, notes, position, file]
}

/// The value by which the named column is sorted. Partitions and files keep their reading order.
pub(super) fn sort_key(name: &str, stored: &StoredBatch<'_>) -> Option<i64> {
    let batch = &stored.batch;
    let overview = batch.overview.filter(|_| batch.is_batch());
    match name {
        "offsets" => Some(overview?.last_offset),
        "time" => overview?.base_timestamp.or(overview?.max_timestamp),
        "records" => overview?.count().map(i64::from),
        "bytes" => batch.len.try_into().ok(),
        "codec" => Some(overview?.attributes.codec_number().into()),
        "producer" => Some(overview?.batch?.producer_id),
        "notes" if batch.problems > 0 => Some(3),
        "notes" if overview?.attributes.is_control() => Some(2),
        "notes" => Some(overview?.attributes.is_transactional().into()),
        "position" => batch.at.try_into().ok(),
        _ => batch.n.try_into().ok(),
    }
}
