//! Detectors for whether writes succeed and stay, and for how producers batch them.

mod duplicate_writes;
mod hanging_transaction;
mod tiny_batches;

use super::Detector;

pub(super) const DETECTORS: &[Detector] = &[
    tiny_batches::detect,
    |traffic| duplicate_writes::detect(traffic, traffic.history.offsets()),
    |traffic| hanging_transaction::detect(traffic, traffic.history.offsets()),
];
