//! Adds up batches: how many records and bytes they have, and how well they are compressed.

use crate::analysis::history::offsets::records_in;
use crate::protocol::records::{BatchMeter, CapturedBatch};
use crate::source::session::Precision;

/// Whether batches are decompressed to find their ratio. That takes longer than everything else.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Decompress {
    No,
    Yes,
}

/// The totals of some batches, without transaction markers.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct BatchTotals {
    pub(crate) n_batches: u64,
    pub(crate) n_records: i64,
    /// Their size on the wire.
    pub(crate) n_bytes: u64,
    /// The size on the wire of those that could be decompressed, and their size afterwards.
    n_measured_bytes: u64,
    n_uncompressed_bytes: u64,
}

impl BatchTotals {
    pub(super) fn add_batch(&mut self, batch: &CapturedBatch<'_>, meter: Option<&mut BatchMeter>) {
        self.n_batches += 1;
        self.n_records += records_in(batch);
        self.n_bytes += batch.len as u64;
        if let Some(len) = meter.and_then(|meter| meter.uncompressed_len(batch)) {
            self.n_measured_bytes += batch.len as u64;
            self.n_uncompressed_bytes += len as u64;
        }
    }

    pub(crate) fn add(&mut self, other: &BatchTotals) {
        self.n_batches += other.n_batches;
        self.n_records += other.n_records;
        self.n_bytes += other.n_bytes;
        self.n_measured_bytes += other.n_measured_bytes;
        self.n_uncompressed_bytes += other.n_uncompressed_bytes;
    }

    /// How many times larger the batches would be without compression; `None` if none was measured.
    pub(crate) fn ratio(&self) -> Option<(f64, Precision)> {
        let precision = Precision::Approximate.when(self.n_measured_bytes < self.n_bytes);
        (self.n_measured_bytes > 0)
            .then(|| (self.n_uncompressed_bytes as f64 / self.n_measured_bytes as f64, precision))
    }
}
