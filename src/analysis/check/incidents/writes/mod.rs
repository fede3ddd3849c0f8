//! Detectors for whether writes succeed and stay, and for how producers batch them.

mod broken_guarantee;
mod duplicate_writes;
mod hanging_transaction;
mod linger_wait;
mod lost_records;
mod partitioner_mismatch;
mod tiny_batches;
mod transaction_timeout;

use super::Detector;

/// The detectors for writes. Detectors that do not read the history of offsets run first, while
/// another thread builds that history.
pub(super) const DETECTORS: &[Detector] = &[
    tiny_batches::detect,
    linger_wait::detect,
    partitioner_mismatch::detect,
    transaction_timeout::detect,
    lost_records::detect,
    broken_guarantee::detect,
    duplicate_writes::detect,
    hanging_transaction::detect,
];
