//! Finds the batches that a producer without idempotence sent again, and that were stored twice.
//!
//! Some clients give a retry new timestamps or batch it differently, so records are compared by
//! their contents. They are decoded only around requests that a client may have taken for failed.

use std::{collections::VecDeque, hash::BuildHasher};

use foldhash::{HashMap, HashSet, fast::FixedState};

use super::{
    batches::{batches, count_records, partition_of, visit_records},
    client::ClientKey,
    log::{Position, Writes},
};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::protocol::records::MAGIC_AT;
use crate::protocol::schema::{Direction, error_codes::*};
use crate::source::record_scan::{Outcome, Record};
use crate::source::session::{Exchange, Index, Partition, PartitionReader, Session, Status};

/// The errors that can follow an append.
const AFTER_APPEND: [i16; 3] =
    [NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS_AFTER_APPEND];
/// The requests that a producer leaves unanswered (`max.in.flight.requests.per.connection`), and so
/// the batches of it that a broker remembers.
pub(super) const MAX_IN_FLIGHT: usize = 5;
/// No client is expected to give up on a request sooner.
const MIN_TIMEOUT: i64 = SECOND;
/// `retry.backoff.ms` less its jitter.
const MIN_BACKOFF: i64 = 80 * MILLISECOND;
/// Retries end after `delivery.timeout.ms`.
const DELIVERY_TIMEOUT: i64 = 120 * SECOND;
/// A retry is among the next requests to its partition, behind those that were in flight.
const MAX_DISTANCE: usize = 3 * MAX_IN_FLIGHT;

/// A batch whose records were acknowledged in a later request.
pub(crate) struct Duplicate {
    pub(crate) partition: Partition,
    pub(crate) first: Exchange,
    /// The offset at which the first attempt was stored, once that is known.
    pub(crate) offset: Option<i64>,
    /// If only a hole between acknowledged offsets shows that, the time of the write before it.
    pub(crate) hole_since: Option<i64>,
    /// The error that the first attempt got.
    pub(crate) error: Option<i16>,
    /// The first of the repeated records in the retry.
    pub(crate) retry: Option<Position>,
    /// The number of records that were repeated.
    pub(crate) repeated: i64,
    /// Whether more than the masks of a redacted capture match its retry.
    is_distinctive: bool,
    records: i64,
    crc: [u8; 4],
}

/// The attempts of one client on one partition that may still be retried.
#[derive(Default)]
struct Pending {
    remaining_requests: usize,
    /// The index and the records of each attempt, the latest first.
    attempts: VecDeque<(usize, Contents)>,
}

/// The timestamps of records, by a hash of their key and value.
type Contents = HashMap<u64, VecDeque<Option<i64>>>;

/// The batches that were sent again, until their first attempts are found in the log.
pub(super) struct Retries {
    all: Vec<Duplicate>,
    by_crc: HashMap<(Partition, [u8; 4]), Vec<usize>>,
    /// The records in requests of unknown outcome.
    unsettled: HashMap<Partition, i64>,
}

impl Retries {
    /// `produces` are the numbers of the Produce exchanges in time order.
    pub(super) fn find(
        (session, index): (&Session, &Index),
        reader: &mut PartitionReader<'_>,
        produces: &[u32],
    ) -> Retries {
        let exchanges = || produces.iter().filter_map(|&n| index.exchange(n as usize));
        let mut remaining: HashMap<u32, usize> = HashMap::default();
        exchanges().for_each(|it| *remaining.entry(it.connection).or_default() += 1);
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
            let (client, time) = (ClientKey::of(index, &exchange), exchange.time());
            if !is_doubtful && watched.get(&client).is_none_or(|&until| until < time) {
                continue;
            }
            reader.read(&exchange, Direction::Request);
            let mut is_wanted = false;
            for row in &reader.body.rows {
                let records = reader.records(row);
                let first = batches(records).next();
                let first = first.filter(|(it, _)| it.batch.is_none_or(|it| it.producer_id < 0));
                let Some((_, batch)) = first else {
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
                    });
                }
                is_wanted |= !state.attempts.is_empty();
            }
            if is_wanted {
                visit_records((session, index), exchange.n, |record| {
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
        all.retain(|attempt| attempt.repeated >= attempt.records.max(1));
        // Equal masks count only for a producer that is otherwise seen to repeat its records.
        let producer =
            |attempt: &Duplicate| (ClientKey::of(index, &attempt.first), attempt.partition.topic);
        let repeating =
            HashSet::from_iter(all.iter().filter(|attempt| attempt.is_distinctive).map(producer));
        all.retain(|attempt| repeating.contains(&producer(attempt)));
        let mut by_crc: HashMap<_, Vec<usize>> = HashMap::default();
        for (at, it) in all.iter().enumerate().filter(|(_, it)| it.offset.is_none()) {
            by_crc.entry((it.partition, it.crc)).or_default().push(at);
        }
        Retries { all, by_crc, unsettled }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Looks for first attempts among fetched batches. A broker stores a batch with its CRC.
    pub(super) fn fetched(&mut self, partition: Partition, records: &[u8]) {
        for (batch, bytes) in batches(records) {
            let Some(waiting) = self.by_crc.get_mut(&(partition, crc(bytes))) else {
                continue;
            };
            // Identical attempts each need a copy of their own.
            let is_taken =
                |&at: &usize| self.all.get(at).is_some_and(|it| it.offset == batch.base_offset);
            let mut alike = waiting.iter().take(MAX_DISTANCE);
            if !alike.clone().any(is_taken)
                && let Some(&at) =
                    alike.find(|&&at| self.all.get(at).is_some_and(|it| it.offset.is_none()))
                && let Some(attempt) = self.all.get_mut(at)
                && attempt.retry.is_some_and(|retry| batch.last_offset < retry.offset)
            {
                attempt.offset = batch.base_offset;
            }
        }
    }

    /// The attempts that were acknowledged or fetched, or that fill a hole between acknowledged
    /// offsets. Holes count only if no uncaptured producer is needed to explain them.
    pub(super) fn stored(
        mut self,
        writes: &HashMap<Partition, Writes>,
        linked: impl Fn(Partition) -> Partition,
    ) -> Vec<Duplicate> {
        let mut holes: HashMap<Partition, Vec<(Position, i64, i64)>> = HashMap::default();
        for (&partition, &unsettled) in &self.unsettled {
            let partition = linked(partition);
            let acknowledged = writes.get(&partition).map_or(&[][..], |it| &it.acknowledged);
            let pairs = acknowledged.iter().zip(acknowledged.iter().skip(1));
            let found =
                pairs.map(|((at, n), (next, _))| (*next, at.offset.saturating_add(*n), at.time));
            let found = Vec::from_iter(found.filter(|(next, start, _)| *start < next.offset));
            let sizes = found.iter().map(|(next, start, _)| next.offset - start);
            if sizes.fold(0, i64::saturating_add) <= unsettled {
                holes.insert(partition, found);
            }
        }
        for attempt in &mut self.all {
            attempt.partition = linked(attempt.partition);
            let Some((holes, retry)) = holes.get_mut(&attempt.partition).zip(attempt.retry) else {
                continue;
            };
            let before = holes.partition_point(|(next, ..)| next.offset <= retry.offset);
            let earlier = holes.iter_mut().take(before).rev();
            let mut since = earlier.take_while(|(next, ..)| next.time >= attempt.first.time());
            if let Some((_, start, previous)) = since.find(|(next, start, _)| {
                next.offset - *start >= attempt.records
                    && attempt.offset.is_none_or(|at| at == *start)
            }) {
                attempt.hole_since = attempt.offset.is_none().then_some(*previous);
                attempt.offset = Some(*start);
                *start += attempt.records;
            }
        }
        // A capture on both sides of a proxy has each attempt twice.
        let mut seen = HashSet::default();
        self.all.retain(|it| it.offset.is_some() && seen.insert((it.partition, it.offset)));
        self.all
    }
}

/// Whether the client may have taken the request for failed although it was appended. `later`
/// Produce requests follow on its connection.
fn is_doubtful(index: &Index, exchange: &Exchange, later: usize) -> bool {
    let connection = index.connection(exchange.connection);
    let is_closed =
        connection.is_some_and(|it| it.is_closed_by_client() || it.is_closed_by_server());
    exchange.answered
        && (exchange.latency().is_none_or(|wait| wait >= MIN_TIMEOUT)
            || (is_closed && later < MAX_IN_FLIGHT)
            || index.errors(exchange).iter().any(|code| AFTER_APPEND.contains(code)))
}

pub(super) fn crc(batch: &[u8]) -> [u8; 4] {
    let bytes = batch.get(MAGIC_AT + 1..).and_then(<[u8]>::first_chunk);
    bytes.copied().unwrap_or_default()
}

impl Pending {
    /// Notes a record of an attempt, and looks for it in the earlier ones.
    fn add(&mut self, all: &mut [Duplicate], exchange: &Exchange, record: &Record<'_>) {
        let content = FixedState::default().hash_one((record.key, record.value));
        let bytes = || [record.key, record.value].into_iter().flatten().flatten();
        let is_masked = bytes().next().is_some() && bytes().all(|&byte| byte == b'*');
        for (at, contents) in &mut self.attempts {
            let Some(attempt) = all.get_mut(*at) else {
                continue;
            };
            // All masks of a size are equal, so only timestamps or a mix of sizes tell them apart.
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
                let (n, time) = (exchange.n, exchange.time());
                attempt.retry.get_or_insert(Position { n, time, offset });
            }
        }
    }
}

impl Duplicate {
    /// Tells a retry from an application that sends the same contents again.
    fn may_be_retried_in(&self, retry: &Exchange, has_same_timestamp: bool) -> bool {
        let (first, time) = (&self.first, retry.time());
        let is_early = first.response.is_some_and(|response| time < response.time);
        match self.error {
            Some(code) => AFTER_APPEND.contains(&code) && !is_early,
            None if retry.connection == first.connection => false,
            None if first.status == Status::Unanswered => true,
            None => {
                let wait = time.saturating_sub(first.time());
                (has_same_timestamp && wait >= MIN_BACKOFF) || (is_early && wait >= MIN_TIMEOUT)
            }
        }
    }
}
