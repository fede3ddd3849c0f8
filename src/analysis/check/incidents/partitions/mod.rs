//! Detectors for how clients write to and read from partitions.

mod bursts;
mod busy_polling;
mod consumer_lag;
mod hanging_transaction;
mod lag_samples;
mod metadata_storm;
mod reads;
mod stale_leader;
mod tiny_batches;

use super::{Detector, incident::Incident, traffic::Traffic};
use crate::source::session::PartitionRules;

/// No incident rests on what follows a gap or an error in a message.
const RULES: PartitionRules = PartitionRules {
    stops_at_damage: true,
    has_bare_indexes: false,
    counts_records: false,
};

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
