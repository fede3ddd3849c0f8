//! Detectors for how clients write to and read from partitions.

mod bursts;
mod busy_polling;
mod consumer_lag;
mod hanging_transaction;
mod lag_samples;
mod metadata_storm;
mod reader;
mod reads;
mod stale_leader;
mod tiny_batches;

use super::{Detector, incident::Incident, traffic::Traffic};

pub(super) const DETECTORS: &[Detector] = &[
    stale_leader::detect,
    detect_in_reads,
    metadata_storm::detect,
    tiny_batches::detect,
];

/// Runs the detectors that share one pass over the Fetch exchanges.
fn detect_in_reads(traffic: &Traffic<'_>) -> Vec<Incident> {
    let reads = reads::Reads::collect(traffic);
    let mut incidents = hanging_transaction::detect(traffic, &reads);
    incidents.extend(consumer_lag::detect(traffic, &reads));
    incidents.extend(busy_polling::detect(traffic, &reads));
    incidents
}
