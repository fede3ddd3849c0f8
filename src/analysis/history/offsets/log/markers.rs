//! Decides the outcome of transactional batches, and finds the markers that nobody fetched.
//!
//! If a producer writes offsets 10 to 14, commits, and next writes at 17, one of 15 and 16 is its marker.

use std::ops::Range;

use foldhash::HashMap;

use super::{
    Watermarks,
    contents::{Content, Extent, PartitionLog, overlapping},
    fences::Fences,
};
use crate::protocol::records::BatchOverview;
use crate::protocol::schema::ApiKey;
use crate::source::record_scan::{EndTxn, Moment, RequestGaps};
use crate::source::session::{Exchange, Index, Session};

/// An acknowledged batch of a transaction.
pub(super) struct TransactionalWrite {
    offsets: Range<i64>,
    producer_id: i64,
    epoch: i16,
    sent: Moment,
    /// When the coordinator next ended a transaction of the producer.
    ended: Option<Moment>,
}

/// What ended transactions.
pub(super) struct TransactionEnds {
    /// The EndTxn requests of each cluster, producer id and epoch, in time order.
    requests: HashMap<(usize, i64, i16), Vec<End>>,
    fences: Fences,
}

struct End {
    sent: Moment,
    /// `None` unless the coordinator accepted the request.
    is_commit: Option<bool>,
    /// From when on no earlier request can be missing.
    complete_since: Moment,
}

impl Content {
    pub(super) fn is_undecided(self) -> bool {
        matches!(self, Content::Undecided { .. })
    }

    fn of_outcome(is_commit: bool) -> Content {
        if is_commit { Content::Records } else { Content::Aborted }
    }
}

impl TransactionalWrite {
    pub(super) fn new(offsets: Range<i64>, header: BatchOverview, exchange: &Exchange) -> Self {
        TransactionalWrite {
            offsets,
            producer_id: header.producer_id,
            epoch: header.producer_epoch,
            sent: Moment::of(exchange),
            ended: None,
        }
    }
}

impl TransactionEnds {
    /// Reads these exchanges, each of which is given with its cluster.
    pub(super) fn of(
        session: &Session,
        index: &Index,
        exchanges: &[(usize, u32)],
    ) -> TransactionEnds {
        let mut ends: HashMap<_, Vec<End>> = HashMap::default();
        let mut gaps = RequestGaps::default();
        let mut fences = Fences::new(index);
        for &(cluster, n) in exchanges {
            let Some(exchange) = index.exchange(n as usize) else { continue };
            if exchange.api_key() != ApiKey::END_TXN {
                fences.add(session, index, cluster, &exchange);
            } else if let Some(request) = EndTxn::of(session, index, &exchange) {
                ends.entry((cluster, request.producer_id, request.epoch)).or_default().push(End {
                    sent: Moment::of(&exchange),
                    is_commit: if exchange.is_accepted() { request.is_committed } else { None },
                    complete_since: gaps.complete_since(index, &exchange),
                });
            }
        }
        TransactionEnds { requests: ends, fences }
    }

    /// Adds the `writes` to a log, each with the outcome of its producer's next EndTxn request, or else
    /// as aborted if its coordinator did that.
    pub(super) fn add_writes(
        &self,
        cluster: usize,
        log: &mut PartitionLog,
        writes: &mut [TransactionalWrite],
    ) {
        for write in writes {
            let mut content = Content::Undecided { producer_id: Some(write.producer_id) };
            let end = self.after(cluster, write);
            if end.is_none() {
                let producer = (cluster, write.producer_id);
                write.ended = self.fences.abort_after(producer, write.epoch, write.sent);
                content = write.ended.map_or(content, |_| Content::Aborted);
            }
            if let Some(end) = end
                && let Some(is_commit) = end.is_commit
            {
                write.ended = Some(end.sent);
                if end.complete_since <= write.sent {
                    content = Content::of_outcome(is_commit);
                }
            }
            log.extents.push(Extent { offsets: write.offsets.clone(), content });
        }
    }

    fn after(&self, cluster: usize, write: &TransactionalWrite) -> Option<&End> {
        let ends = self.requests.get(&(cluster, write.producer_id, write.epoch))?;
        ends.get(ends.partition_point(|end| end.sent < write.sent))
    }
}

/// Gives each batch the outcome of its producer's next marker, if no offset between them is unknown.
pub(super) fn decide_by_markers(extents: &mut [Extent]) {
    let mut next_markers: HashMap<i64, Option<bool>> = HashMap::default();
    let mut next_start = None;
    for extent in extents.iter_mut().rev() {
        if next_start.replace(extent.offsets.start) != Some(extent.offsets.end) {
            next_markers = HashMap::default();
        }
        match extent.content {
            Content::Marker { producer_id, is_commit } => {
                next_markers.insert(producer_id, is_commit);
            }
            Content::Undecided { producer_id: Some(id) } => {
                let is_commit = next_markers.get(&id).copied().flatten();
                extent.content = is_commit.map_or(extent.content, Content::of_outcome);
            }
            _ => {}
        }
    }
}

/// Adds a marker for each ended transaction whose own was not fetched. It follows the last write. It
/// precedes the producer's next transaction, and the high watermark once the write is stable.
pub(super) fn add_unplaced(
    log: &mut PartitionLog,
    writes: &mut [TransactionalWrite],
    watermarks: &mut [Watermarks],
) {
    writes.sort_by_key(|write| (write.producer_id, write.offsets.start));
    watermarks.sort_by_key(|reported| (reported.stable, reported.high));
    let fetched = log.extents.iter().filter_map(|extent| match extent.content {
        Content::Marker { producer_id, .. } => Some((producer_id, extent.offsets.start)),
        _ => None,
    });
    let mut fetched = Vec::from_iter(fetched);
    fetched.sort_unstable();
    let unknown = unknown_ranges(&log.extents);
    for (idx, write) in writes.iter().enumerate() {
        let Some(ended) = write.ended else { continue };
        let (id, start) = (write.producer_id, write.offsets.end);
        let next = writes.get(idx + 1).filter(|next| next.producer_id == id);
        if next.is_some_and(|next| next.sent < ended) {
            continue;
        }
        let stable = watermarks.get(watermarks.partition_point(|it| it.stable < start));
        let limits = [next.map(|next| next.offsets.start), stable.map(|reported| reported.high)];
        let Some(end) = limits.into_iter().flatten().min() else { continue };
        let marker = fetched.get(fetched.partition_point(|&marker| marker < (id, start)));
        if marker.is_some_and(|&marker| marker < (id, end))
            || overlapping(&log.removals, |it| &it.offsets, &(start..end)).next().is_some()
        {
            continue;
        }
        let first = unknown.get(unknown.partition_point(|range| range.end <= start));
        let n_begun = unknown.partition_point(|range| range.start < end);
        let last = n_begun.checked_sub(1).and_then(|idx| unknown.get(idx));
        let candidates = first.zip(last).map(|(a, b)| a.start.max(start)..b.end.min(end));
        log.unplaced_markers.extend(candidates.filter(|offsets| !offsets.is_empty()));
    }
}

/// The ranges between the extents, and after the last.
fn unknown_ranges(extents: &[Extent]) -> Vec<Range<i64>> {
    let next_starts = extents.iter().skip(1).map(|next| next.offsets.start).chain([i64::MAX]);
    let ranges = extents.iter().zip(next_starts).map(|(extent, next)| extent.offsets.end..next);
    ranges.filter(|range| !range.is_empty()).collect()
}
