//! Finds the batches that a producer without idempotence sent again, and that were stored twice.
//!
//! Some clients give a retry new timestamps or batch it differently, so records are compared by
//! their contents. They are decoded only around requests that a client may have taken for failed.

use std::collections::VecDeque;

use foldhash::{HashMap, HashSet};

use super::{
    batches::{batches, count_records, partition_of, visit_records},
    client::ClientKey,
    log::{Position, Writes},
};
use crate::analysis::history::defaults::{DELIVERY_TIMEOUT, MAX_IN_FLIGHT, MIN_RETRY_BACKOFF};
use crate::protocol::event::SECOND;
use crate::protocol::records::{MAGIC_AT, Overview, TimestampType};
use crate::protocol::schema::{Direction, error_codes::*};
use crate::source::record_scan::{Outcome, Record};
use crate::source::session::{Exchange, Index, Partition, PartitionReader, Session, Status};

/// The Produce errors that a broker can return after it has appended the batch.
const AFTER_APPEND: [i16; 3] =
    [NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS_AFTER_APPEND];
/// The shortest request timeout that a producer is assumed to have.
const MIN_TIMEOUT: i64 = SECOND;
/// How many later Produce requests to a partition are searched for the retry of a batch. The retry
/// queues behind the requests that were in flight.
const MAX_DISTANCE: usize = 3 * MAX_IN_FLIGHT;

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
    /// The number of records that were repeated.
    pub(crate) repeated: i64,
    /// Whether the match with the retry is reliable. In a redacted capture, unrelated records of
    /// the same size have equal contents.
    is_distinctive: bool,
    records: i64,
    crc: [u8; 4],
    first_timestamp: Option<i64>,
}

/// The attempts of one client on one partition that may still be retried.
#[derive(Default)]
struct Pending {
    remaining_requests: usize,
    /// Each attempt's index in the list of possible duplicates, and its records. The latest attempt
    /// comes first.
    attempts: VecDeque<(usize, Contents)>,
}

/// The timestamps of records, by a hash of their key and value.
type Contents = HashMap<u64, VecDeque<Option<i64>>>;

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
pub(super) struct Retries {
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

impl Retries {
    /// Finds the batches that were sent again. `produces` are the numbers of the Produce exchanges
    /// in time order.
    pub(super) fn find(
        session: &Session,
        index: &Index,
        reader: &mut PartitionReader<'_>,
        produces: &[u32],
    ) -> Retries {
        let exchanges = || produces.iter().filter_map(|&n| index.exchange(n as usize));
        let mut remaining: HashMap<u32, usize> = HashMap::default();
        for exchange in exchanges() {
            *remaining.entry(exchange.connection).or_default() += 1;
        }
        let mut all: Vec<Duplicate> = Vec::new();
        let mut watched: HashMap<ClientKey<'_>, i64> = HashMap::default();
        let mut pending: HashMap<(ClientKey<'_>, Partition), Pending> = HashMap::default();
        for exchange in exchanges() {
            let later = remaining.entry(exchange.connection).or_default();
            *later = later.saturating_sub(1);
            let is_doubtful = is_doubtful(index, &exchange, *later);
            if !is_doubtful && watched.is_empty() {
                continue;
            }
            let client = ClientKey::of(index, &exchange);
            let time = exchange.time();
            if !is_doubtful && watched.get(&client).is_none_or(|&until| until < time) {
                continue;
            }
            reader.read(&exchange, Direction::Request);
            let mut is_wanted = false;
            for row in &reader.body.rows {
                let records = reader.records(row);
                let first = batches(records).next().filter(|(overview, _)| {
                    overview.batch.is_none_or(|header| header.producer_id < 0)
                });
                let Some((overview, batch)) = first else {
                    continue;
                };
                let state = pending.entry((client, row.partition)).or_default();
                state.remaining_requests = state.remaining_requests.saturating_sub(1);
                if state.remaining_requests == 0 {
                    state.attempts.clear();
                }
                if is_doubtful {
                    watched.insert(client, time.saturating_add(DELIVERY_TIMEOUT));
                    state.remaining_requests = MAX_DISTANCE;
                    state.attempts.truncate(MAX_DISTANCE);
                    state.attempts.push_front((all.len(), HashMap::default()));
                    all.push(Duplicate {
                        partition: row.partition,
                        first: exchange,
                        offset: None,
                        hole_since: None,
                        error: None,
                        retry: None,
                        repeated: 0,
                        is_distinctive: false,
                        records: count_records(records),
                        crc: crc(batch),
                        first_timestamp: first_timestamp(&overview),
                    });
                }
                is_wanted |= !state.attempts.is_empty();
            }
            if is_wanted {
                visit_records(session, index, exchange.n, |record| {
                    let partition = partition_of(reader, record);
                    if let Some(state) = partition.and_then(|at| pending.get_mut(&(client, at))) {
                        state.add(&mut all, &exchange, record);
                    }
                });
            }
        }
        let mut unsettled: HashMap<Partition, i64> = HashMap::default();
        for attempt in all.iter().filter(|attempt| attempt.offset.is_none()) {
            *unsettled.entry(attempt.partition).or_default() += attempt.records;
        }
        let mut unretried: HashMap<Partition, Vec<Exchange>> = HashMap::default();
        for attempt in all.extract_if(.., |attempt| attempt.repeated < attempt.records.max(1)) {
            if attempt.offset.is_none()
                && attempt.error.is_none_or(|code| AFTER_APPEND.contains(&code))
            {
                unretried.entry(attempt.partition).or_default().push(attempt.first);
            }
        }
        // Redaction makes unrelated records equal, so such a match counts only if the same producer
        // also has a reliable match in the topic.
        let producer =
            |attempt: &Duplicate| (ClientKey::of(index, &attempt.first), attempt.partition.topic);
        let repeating: HashSet<_> =
            all.iter().filter(|attempt| attempt.is_distinctive).map(producer).collect();
        all.retain(|attempt| repeating.contains(&producer(attempt)));
        let mut by_crc: HashMap<_, Vec<usize>> = HashMap::default();
        for (at, attempt) in all.iter().enumerate().filter(|(_, attempt)| attempt.offset.is_none())
        {
            by_crc.entry((attempt.partition, attempt.crc)).or_default().push(at);
        }
        Retries { all, by_crc, unsettled, unretried, fetched: HashMap::default() }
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
            let mut same_crc = waiting.iter().take(MAX_DISTANCE);
            if !same_crc.clone().any(is_taken)
                && let Some(&at) = same_crc
                    .find(|&&at| self.all.get(at).is_some_and(|attempt| attempt.offset.is_none()))
                && let Some(attempt) = self.all.get_mut(at)
                && attempt.retry.is_some_and(|retry| batch.last_offset < retry.offset)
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
            let n_before = holes.partition_point(|hole| hole.next.offset <= retry.offset);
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

/// Whether the client may have taken the request for failed although it was appended. `later`
/// Produce requests follow on its connection.
fn is_doubtful(index: &Index, exchange: &Exchange, later: usize) -> bool {
    let connection = index.connection(exchange.connection);
    let is_closed = connection.is_some_and(|connection| {
        connection.is_closed_by_client() || connection.is_closed_by_server()
    });
    exchange.answered
        && (exchange.latency().is_none_or(|wait| wait >= MIN_TIMEOUT)
            || (is_closed && later < MAX_IN_FLIGHT)
            || index.sent_errors(exchange).iter().any(|code| AFTER_APPEND.contains(code)))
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

impl Pending {
    /// Remembers a produced record if its request may be retried, and counts the record as repeated
    /// in each earlier attempt that has the same key and value.
    fn add(&mut self, all: &mut [Duplicate], exchange: &Exchange, record: &Record<'_>) {
        let content = record.content_hash();
        let is_masked = record.is_redacted();
        for (at, contents) in &mut self.attempts {
            let Some(attempt) = all.get_mut(*at) else {
                continue;
            };
            // Redacted records of the same size are equal, so a match between them needs equal
            // timestamps or a batch with several sizes.
            let is_distinctive = !is_masked || contents.len() > 1;
            if attempt.first.n == exchange.n {
                contents.entry(content).or_default().push_back(record.timestamp);
                attempt.offset = attempt.offset.or(record.offset);
                if let Some(Outcome::Failed(code)) = record.outcome {
                    attempt.error = Some(code);
                }
            } else if let Some((offset, timestamps)) = record.offset.zip(contents.get_mut(&content))
                && let Some(&timestamp) = timestamps.front()
                && attempt.may_be_retried_in(exchange, timestamp == record.timestamp)
            {
                timestamps.pop_front();
                attempt.repeated += 1;
                attempt.is_distinctive |= is_distinctive || timestamp == record.timestamp;
                let n = exchange.n;
                let time = exchange.time();
                attempt.retry.get_or_insert(Position { n, time, offset });
            }
        }
    }
}

impl Duplicate {
    /// Whether a later request with the same records can be the producer's retry, as opposed to the
    /// application sending the same contents again.
    fn may_be_retried_in(&self, retry: &Exchange, has_same_timestamp: bool) -> bool {
        let first = &self.first;
        let time = retry.time();
        let is_early = first.response.is_some_and(|response| time < response.time);
        match self.error {
            Some(code) => AFTER_APPEND.contains(&code) && !is_early,
            None if retry.connection == first.connection => false,
            None if first.status == Status::Unanswered => true,
            None => {
                let wait = time.saturating_sub(first.time());
                (has_same_timestamp && wait >= MIN_RETRY_BACKOFF)
                    || (is_early && wait >= MIN_TIMEOUT)
            }
        }
    }
}
