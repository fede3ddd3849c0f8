//! Finds the batches that a producer without idempotence sent again, and that were stored twice.
//!
//! [`Retries`] says which records were sent again. This module looks for their first attempts in the log.

use foldhash::{HashMap, HashSet};

use super::{
    batches::{batches, count_records, partition_of, visit_records},
    client::ClientKey,
    log::{Log, Position, Replica, Writes},
};
use crate::analysis::history::topology::Topology;
use crate::protocol::records::{MAGIC_AT, Overview, TimestampType};
use crate::protocol::schema::{Direction, error_codes::*};
use crate::source::record_scan::{Attempt, Outcome, Placement, Record, Retries};
use crate::source::session::{Exchange, Index, Partition, PartitionReader, Session};

/// The Produce errors that a broker can return after it has appended the batch.
const AFTER_APPEND: [i16; 3] =
    [NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS_AFTER_APPEND];
/// How many attempts with the same CRC are compared with a fetched batch.
const MAX_SAME_CRC: usize = 15;

/// A batch whose records the producer sent again, in a later request that was acknowledged.
pub(crate) struct Duplicate {
    pub(crate) partition: Partition,
    pub(crate) first: Exchange,
    /// The offset at which the first attempt was stored, once that is known.
    pub(crate) offset: Option<i64>,
    /// If the first attempt's offset was inferred from a hole between acknowledged offsets, the
    /// time of the last acknowledgement before the hole.
    pub(crate) hole_since: Option<i64>,
    /// The error that the first attempt got.
    pub(crate) error: Option<i16>,
    /// The first of the repeated records in the retry.
    pub(crate) retry: Option<Position>,
    /// Its partition, which a library may choose anew.
    pub(crate) retry_partition: Partition,
    /// The number of records that were repeated.
    pub(crate) repeated: i64,
    records: i64,
    crc: [u8; 4],
    first_timestamp: Option<i64>,
}

/// Offsets between two acknowledged batches that no acknowledgement covers. After 10 records at
/// offset 0, a batch at offset 15 leaves a hole from 10 to 14.
struct Hole {
    /// The first offset of the hole that no unacknowledged batch has been matched with.
    start: i64,
    /// The base offset of the batch before the hole.
    previous: Position,
    /// The base offset of the batch after the hole.
    next: Position,
}

/// The batches that were sent again, until their first attempts are found in the log.
pub(super) struct RetriedBatches {
    all: Vec<Duplicate>,
    by_crc: HashMap<(Partition, [u8; 4]), Vec<usize>>,
    /// For each partition, the number of records that may have been appended without an
    /// acknowledgement.
    unsettled: HashMap<Partition, i64>,
    /// The writes without an acknowledgement or a retry, in time order. They may fill a hole too.
    unretried: HashMap<Partition, Vec<Exchange>>,
    /// In the unsettled partitions, the first timestamp of each fetched batch, by its base offset.
    fetched: HashMap<(Partition, i64), i64>,
}

impl RetriedBatches {
    /// Finds the batches that were sent again. `produces` are the numbers of the Produce exchanges
    /// in time order.
    pub(super) fn find(
        session: &Session,
        index: &Index,
        reader: &mut PartitionReader<'_>,
        retries: &Retries,
        produces: &[u32],
    ) -> RetriedBatches {
        let mut all = Vec::new();
        for exchange in produces.iter().filter_map(|&n| index.exchange(n as usize)) {
            if exchange.answered && (!exchange.is_accepted() || retries.has_links(exchange.n)) {
                all.extend(Duplicate::candidates(session, index, reader, retries, &exchange));
            }
        }
        let mut unsettled: HashMap<Partition, i64> = HashMap::default();
        for attempt in all.iter().filter(|attempt| attempt.offset.is_none()) {
            *unsettled.entry(attempt.partition).or_default() += attempt.records;
        }
        let mut unretried: HashMap<Partition, Vec<Exchange>> = HashMap::default();
        for attempt in all.extract_if(.., |attempt| attempt.repeated < attempt.records.max(1)) {
            if attempt.offset.is_none() {
                unretried.entry(attempt.partition).or_default().push(attempt.first);
            }
        }
        let mut by_crc: HashMap<_, Vec<usize>> = HashMap::default();
        for (at, attempt) in all.iter().enumerate().filter(|(_, attempt)| attempt.offset.is_none())
        {
            by_crc.entry((attempt.partition, attempt.crc)).or_default().push(at);
        }
        RetriedBatches { all, by_crc, unsettled, unretried, fetched: HashMap::default() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Looks for first attempts among fetched batches. A broker stores a batch with its CRC.
    pub(super) fn fetched(&mut self, partition: Partition, records: &[u8]) {
        for (batch, bytes) in batches(records) {
            if let Some((offset, timestamp)) = batch.base_offset.zip(first_timestamp(&batch))
                && self.unsettled.contains_key(&partition)
            {
                self.fetched.insert((partition, offset), timestamp);
            }
            let Some(waiting) = self.by_crc.get_mut(&(partition, crc(bytes))) else {
                continue;
            };
            // One fetched batch proves that one attempt was stored, even if several attempts have
            // its CRC.
            let is_taken = |&at: &usize| {
                self.all.get(at).is_some_and(|attempt| attempt.offset == batch.base_offset)
            };
            let mut same_crc = waiting.iter().take(MAX_SAME_CRC);
            if !same_crc.clone().any(is_taken)
                && let Some(&at) = same_crc
                    .find(|&&at| self.all.get(at).is_some_and(|attempt| attempt.offset.is_none()))
                && let Some(attempt) = self.all.get_mut(at)
                && attempt
                    .retry
                    .is_some_and(|retry| attempt.has_moved() || batch.last_offset < retry.offset)
            {
                attempt.offset = batch.base_offset;
            }
        }
    }

    /// The retried batches whose first attempt was stored too: it was acknowledged, was fetched, or
    /// fills a hole between acknowledged offsets. Holes count only if the captured attempts could
    /// fill all of them, since otherwise an uncaptured producer is writing. A hole does not count if the
    /// leader changed across it, or if the capture shows another record or writer there.
    pub(super) fn stored(
        mut self,
        index: &Index,
        writes: &HashMap<Partition, Writes>,
        renumbered: impl Fn(Partition) -> Partition,
        has_one_leader: impl Fn(Partition, Position, Position) -> bool,
    ) -> Vec<Duplicate> {
        let mut holes: HashMap<Partition, Vec<Hole>> = HashMap::default();
        for (&partition, &unsettled) in &self.unsettled {
            let partition = renumbered(partition);
            let acknowledged =
                writes.get(&partition).map_or(&[][..], |writes| &writes.acknowledged);
            let pairs = acknowledged.iter().zip(acknowledged.iter().skip(1));
            let found: Vec<_> = pairs
                .map(|(&(base, n_records), &(next, _))| Hole {
                    start: base.offset.saturating_add(n_records),
                    previous: base,
                    next,
                })
                .filter(|hole| hole.start < hole.next.offset)
                .collect();
            let sizes = found.iter().map(|hole| hole.next.offset - hole.start);
            if sizes.fold(0, i64::saturating_add) <= unsettled {
                holes.insert(partition, found);
            }
        }
        for attempt in &mut self.all {
            let unretried = self.unretried.get(&attempt.partition).map_or(&[][..], Vec::as_slice);
            let numbers = [attempt.partition, renumbered(attempt.partition)];
            attempt.partition = renumbered(attempt.partition);
            attempt.retry_partition.topic = attempt.partition.topic;
            let may_be_own = |hole: &Hole| {
                let fetched = numbers.iter().find_map(|&it| self.fetched.get(&(it, hole.start)));
                if let Some((&fetched, own)) = fetched.zip(attempt.first_timestamp) {
                    return fetched == own;
                }
                let n_earlier = unretried.partition_point(|it| it.time() < hole.previous.time);
                let mut rivals =
                    unretried.iter().skip(n_earlier).take_while(|it| it.time() <= hole.next.time);
                attempt.error != Some(NOT_LEADER_OR_FOLLOWER)
                    && has_one_leader(attempt.partition, hole.previous, hole.next)
                    && rivals
                        .all(|it| ClientKey::of(index, it) == ClientKey::of(index, &attempt.first))
            };
            let Some((holes, retry)) = holes.get_mut(&attempt.partition).zip(attempt.retry) else {
                continue;
            };
            let n_before = holes.partition_point(|hole| {
                if attempt.has_moved() {
                    hole.previous.time <= retry.time
                } else {
                    hole.next.offset <= retry.offset
                }
            });
            let fitting = holes
                .iter_mut()
                .take(n_before)
                .rev()
                .take_while(|hole| hole.next.time >= attempt.first.time())
                .find(|hole| {
                    hole.next.offset - hole.start >= attempt.records
                        && attempt
                            .offset
                            .map_or_else(|| may_be_own(hole), |offset| offset == hole.start)
                });
            if let Some(hole) = fitting {
                attempt.hole_since = attempt.offset.is_none().then_some(hole.previous.time);
                attempt.offset = Some(hole.start);
                hole.start += attempt.records;
            }
        }
        // A capture on both sides of a proxy has each attempt twice.
        let mut distinct = HashSet::default();
        self.all.retain(|attempt| {
            attempt.offset.is_some() && distinct.insert((attempt.partition, attempt.offset))
        });
        self.all
    }
}

impl Duplicate {
    /// The batches of a request that have no producer id and may have been appended, with their retries.
    fn candidates(
        session: &Session,
        index: &Index,
        reader: &mut PartitionReader<'_>,
        retries: &Retries,
        exchange: &Exchange,
    ) -> Vec<Duplicate> {
        reader.read(exchange, Direction::Request);
        let rows = reader.body.rows.iter().filter_map(|row| {
            let records = reader.records(row);
            let (overview, batch) = batches(records).next()?;
            overview.batch.is_none_or(|header| header.producer_id < 0).then(|| Duplicate {
                partition: row.partition,
                first: *exchange,
                offset: None,
                hole_since: None,
                error: None,
                retry: None,
                retry_partition: row.partition,
                repeated: 0,
                records: count_records(records),
                crc: crc(batch),
                first_timestamp: first_timestamp(&overview),
            })
        });
        let mut found = Vec::from_iter(rows);
        if found.is_empty() {
            return found;
        }
        found.sort_by_key(|batch| batch.partition);
        visit_records(session, index, exchange.n, |record| {
            let position = partition_of(reader, record)
                .and_then(|at| found.binary_search_by_key(&at, |batch| batch.partition).ok());
            if let Some(batch) = position.and_then(|idx| found.get_mut(idx)) {
                batch.add(index, retries, record);
            }
        });
        found.retain(|batch| batch.error.is_none_or(|code| AFTER_APPEND.contains(&code)));
        found
    }

    fn add(&mut self, index: &Index, retries: &Retries, record: &Record<'_>) {
        self.offset = self.offset.or(record.offset);
        if let Some(Outcome::Failed(code)) = record.outcome {
            self.error = Some(code);
        }
        let attempt = Attempt { exchange: self.first.n, ordinal: record.ordinal };
        if let Some((retry, Placement { partition, offset })) = retries.stored_retry(attempt)
            && let Some(exchange) = index.exchange(retry.exchange as usize)
        {
            self.repeated += 1;
            if self.retry.is_none() {
                self.retry = Some(Position { n: exchange.n, time: exchange.time(), offset });
                self.retry_partition.index = partition;
            }
        }
    }

    fn has_moved(&self) -> bool {
        self.retry_partition.index != self.partition.index
    }
}

/// Whether the first attempt of `duplicate` was stored only by a former leader: another broker has given
/// its offset to other records since.
pub(super) fn is_void(
    duplicate: &Duplicate,
    index: &Index,
    logs: &HashMap<Replica, Log>,
    topology: &Topology,
) -> bool {
    let (first, Some(offset)) = (&duplicate.first, duplicate.offset) else { return false };
    let retry = duplicate.retry.and_then(|retry| index.exchange(retry.n as usize));
    let Some(retry) = retry.filter(|retry| retry.server() != first.server()) else { return false };
    let [old, new] =
        [first, &retry].map(|it| topology.broker_of(it.connection, it.server(), it.time()));
    let log = logs.get(&((retry.server().addr, retry.server().port), duplicate.partition));
    let appends = log.map_or(&[][..], |log| &log.appends);
    let later = appends.iter().skip(appends.partition_point(|it| it.time <= first.time()));
    let mut later = later.take_while(|it| Some(it.time) <= retry.response.map(|it| it.time));
    old.zip(new).is_none_or(|(old, new)| old != new) && later.any(|it| it.offset <= offset)
}

/// The producer's timestamp of the first record. Unlike the CRC, it survives recompression.
fn first_timestamp(batch: &Overview) -> Option<i64> {
    if batch.attributes.timestamp_type() == TimestampType::LogAppendTime {
        return None;
    }
    batch.base_timestamp
}

pub(super) fn crc(batch: &[u8]) -> [u8; 4] {
    let bytes = batch.get(MAGIC_AT + 1..).and_then(<[u8]>::first_chunk);
    bytes.copied().unwrap_or_default()
}
