//! Renamed items of release 0.1.0, and public functions that the crate no longer calls.

use super::SegmentStats;
use crate::source::session::MappedFile;

pub use super::{
    AssignmentTarget as Share, ExchangeFilter as Keep, FaultKind as Trouble,
    GroupEventKind as What, MAX_EXACT_LATENCIES as EXACT, TransactionEventKind as TransactionWhat,
};

/// Computes the statistics of a log segment.
pub fn segment_stats(file: &MappedFile) -> SegmentStats {
    let mut stats = SegmentStats::default();
    stats.add_file(file);
    stats
}
