//! Renamed items of release 0.1.0, and public functions that the crate no longer calls.

use super::{
    Extent, Finding,
    collector::Findings,
    segment::{OffsetOrder, check_batch},
};
use crate::source::log_segment::Segment;
use crate::source::session::MappedFile;

pub use super::{ClientUsage as User, RemovedVersions as Removed};

/// Checks a log segment. Returns the findings, most severe first, and the number of batches.
pub fn check_segment(file: &MappedFile, extent: Extent) -> (Vec<Finding>, u64) {
    let mut findings = Findings::new(extent);
    let mut segment = Segment::new(file);
    let mut order = OffsetOrder::default();
    while let Some(batch) = segment.next_unvalidated() {
        order.add_batch(&batch, &mut findings);
        check_batch(&batch, |sink| batch.decode_into(file, sink), &mut findings);
    }
    order.finish(&mut findings);
    (findings.finish_released(), segment.n())
}
