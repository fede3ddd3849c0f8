//! Statistics of a log segment: batch counts, offsets, timestamps and codecs.

use std::collections::{BTreeMap, BTreeSet};

use crate::protocol::records::Overview;
use crate::source::log_segment::{Partition, Segment};
use crate::source::session::MappedFile;

/// Statistics of a log segment, taken from its batch headers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SegmentStats {
    pub batches: u64,
    /// Total size of the batch data present in the file.
    pub bytes: u64,
    /// Records according to the headers, excluding those in compressed message sets.
    pub records: u64,
    /// Batches whose record count is unknown without decompressing them.
    pub uncounted: u64,
    /// The first and the last offset of the log segment.
    pub offsets: Option<(i64, i64)>,
    /// Number of offsets missing between batches.
    pub missing: u64,
    /// The earliest and the latest timestamp, milliseconds since 1970.
    pub times: Option<(i64, i64)>,
    /// Totals by compression codec id.
    pub codecs: BTreeMap<i16, CodecShare>,
    pub magics: BTreeSet<i8>,
    pub control: u64,
    pub transactional: u64,
    /// Ids of idempotent producers.
    pub producers: BTreeSet<i64>,
    /// Batches with a problem outside their records, plus runs of bytes that are not a batch.
    pub malformed: u64,
    /// Number of zero bytes after the last batch.
    pub preallocated: u64,
}

/// Totals for the batches of one compression codec.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CodecShare {
    pub batches: u64,
    pub records: u64,
    pub bytes: u64,
}

/// Computes the statistics of all segments of a partition.
pub(crate) fn partition_stats(partition: &Partition) -> SegmentStats {
    let mut stats = SegmentStats::default();
    for file in &partition.files {
        stats.add_file(&file.content);
    }
    stats
}

impl SegmentStats {
    pub(super) fn add_file(&mut self, file: &MappedFile) {
        let mut segment = Segment::new(file);
        for batch in segment.by_ref() {
            if !batch.is_batch() {
                self.malformed += 1;
                continue;
            }
            self.batches += 1;
            self.bytes += batch.len as u64;
            self.malformed += u64::from(batch.problems > 0);
            if let Some(overview) = &batch.overview {
                self.add(overview, batch.len as u64);
            }
        }
        self.preallocated += segment.preallocated() as u64;
    }

    fn add(&mut self, overview: &Overview, bytes: u64) {
        self.magics.insert(overview.magic);
        self.uncounted += u64::from(overview.count().is_none());
        // A negative record count is malformed and counts as zero.
        let records = overview.count().and_then(|n| u64::try_from(n).ok()).unwrap_or_default();
        self.records += records;
        let share = self.codecs.entry(overview.attributes.codec_number()).or_default();
        share.batches += 1;
        share.records += records;
        share.bytes += bytes;
        if let Some(batch) = overview.batch {
            self.control += u64::from(overview.attributes.is_control());
            self.transactional += u64::from(overview.attributes.is_transactional());
            if batch.producer_id >= 0 {
                self.producers.insert(batch.producer_id);
            }
        }
        let base = overview.base_offset;
        let last = overview.last_offset;
        let first = base.unwrap_or(last);
        self.offsets = Some(match self.offsets {
            None => (first, last),
            Some((start, end)) => {
                // The base offset of a compressed legacy message is unknown.
                let gap = base.and_then(|base| base.checked_sub(end)?.checked_sub(1));
                self.missing += gap.map_or(0, |gap| u64::try_from(gap).unwrap_or(0));
                (start.min(first), end.max(last))
            }
        });
        for time in [overview.base_timestamp, overview.max_timestamp] {
            let Some(time) = time.filter(|&time| time >= 0) else {
                continue;
            };
            self.times = Some(match self.times {
                None => (time, time),
                Some((first, last)) => (first.min(time), last.max(time)),
            });
        }
    }
}
