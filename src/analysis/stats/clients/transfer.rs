//! The records that a client produced or fetched: how many, where, how old, and when they paused.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};

use super::{RequestCounts, count_requests, median};
use crate::analysis::history::{
    Absence, History,
    offsets::{ClientKey, RecordRange, batches, n_unacquired},
    periods::{Period, Periods},
    topology::Topic,
};
use crate::protocol::event::MILLISECOND;
use crate::protocol::records::Overview;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::Precision;
use crate::source::session::{Exchange, Index, Partition, PartitionReader, PartitionRules};

/// The records that went one way between a client and the brokers.
pub(crate) struct Transfer {
    /// The records of all batches whose header was captured, with repeats and those that a
    /// consumer discards.
    pub(crate) n_sent: u64,
    /// The distinct records. For a follower, and a consumer that no response reached, `n_sent`.
    pub(crate) n_records: u64,
    /// How many more times records were sent: in retries, or because they were fetched again.
    pub(crate) n_repeats: u64,
    /// Those among `n_sent` that a share consumer did not acquire.
    pub(crate) n_skipped: u64,
    /// Those among `n_records` that a consumer is known to have read from aborted transactions.
    pub(crate) n_aborted: u64,
    /// A lower bound if records are not counted: those of an incomplete or malformed message, or of a
    /// compressed message set, which counts as one.
    pub(crate) precision: Precision,
    /// Whether `n_sent` is known to include transaction markers.
    pub(crate) has_markers: bool,
    /// The topics of the records or, if there were none, those that the client asked for.
    pub(crate) topics: BTreeSet<String>,
    /// The partitions that acknowledged or delivered records; `None` if those of fetched records
    /// are not known.
    pub(crate) n_partitions: Option<usize>,
    /// How many partitions their topics have, if Metadata shows it.
    pub(crate) n_topic_partitions: Option<usize>,
    /// The age in milliseconds of the newest record in the last message, by the capture's clock.
    pub(crate) last_age_ms: Option<i64>,
    pub(crate) pause: Option<Pause>,
}

/// The longest time without records after the first record. The capture has no gap in it.
pub(crate) struct Pause {
    pub(crate) period: Period,
    /// Whether it lasts until the capture ends.
    pub(crate) is_final: bool,
    /// The median time between messages with records; `None` if there was only one.
    pub(crate) usual: Option<i64>,
    /// What the client sent meanwhile.
    pub(crate) requests: RequestCounts,
}

#[derive(Default)]
pub(super) struct TransferDraft {
    n_sent: u64,
    /// Those of the whole messages. Only they can be compared to find repeats.
    n_whole: u64,
    n_skipped: u64,
    pub(super) has_markers: bool,
    /// The distinct records of a producer.
    pub(super) n_distinct: Option<u64>,
    /// The records that a consumer received. Each range comes with the number of truncations that
    /// had given its offsets to other records.
    pub(super) received: HashMap<Partition, Vec<(usize, RecordRange)>>,
    pub(super) aborted: HashMap<Partition, Vec<RecordRange>>,
    /// Whether `received` covers the responses that the client got.
    pub(super) is_traced: bool,
    precision: Precision,
    /// The topics of the exchanges whose partitions the history does not have.
    topics: BTreeSet<String>,
    pub(super) partitions: HashSet<Partition>,
    pub(super) requested: HashSet<Partition>,
    /// From the first to the last byte of each message that had records, or may have had.
    messages: Vec<Period>,
    /// The time and exchange number of the last message with records.
    last: Option<(i64, u32)>,
}

impl TransferDraft {
    pub(super) fn add(&mut self, index: &Index, exchange: &Exchange, direction: Direction) {
        let Some(message) = exchange.message(direction) else {
            return;
        };
        if index.is_cancelled_poll(exchange) {
            return;
        }
        let is_partial = !message.is_fully_captured() || exchange.problems > 0;
        self.precision = self.precision.and(Precision::AtLeast.when(is_partial));
        if exchange.records > 0 || is_partial {
            self.messages.push(Period::new(message.time, message.last_time.max(message.time)));
        }
        if !is_partial || exchange.problems == 0 && !index.is_cut_off(exchange, direction) {
            self.n_sent += u64::from(exchange.records);
        }
        if exchange.records > 0 && !is_partial {
            self.n_whole += u64::from(exchange.records);
            self.last = self.last.max(Some((message.time, exchange.n)));
        }
    }

    /// Adds the records that a share consumer acquired.
    pub(super) fn add_acquired(&mut self, reader: &mut PartitionReader<'_>, exchange: &Exchange) {
        self.is_traced = true;
        reader.read(exchange, Direction::Response);
        for row in &reader.body.rows {
            for (batch, bytes) in batches(reader.records(row)) {
                for part in RecordRange::of(&batch, bytes).acquired(row) {
                    self.received.entry(row.partition).or_default().push((0, part));
                }
            }
            self.n_skipped += n_unacquired(exchange, row, reader.records(row));
        }
    }

    /// The number of distinct records, and of their repeats.
    fn count(&mut self) -> (u64, u64) {
        if !self.is_traced {
            let n_distinct = self.n_distinct.unwrap_or(self.n_sent);
            return (n_distinct, self.n_whole.saturating_sub(n_distinct));
        }
        let mut n_distinct = 0;
        let mut n_received = 0;
        for ranges in self.received.values_mut() {
            ranges.sort_unstable();
            for same_log in ranges.chunk_by(|a, b| a.0 == b.0) {
                n_received += same_log.iter().map(|(_, range)| range.n_records).sum::<u64>();
                n_distinct += count_distinct(same_log.iter().map(|&(_, range)| range));
            }
        }
        (n_distinct, n_received - n_distinct)
    }

    pub(super) fn add_topics(&mut self, index: &Index, exchange: &Exchange) {
        for topic in index.topics(exchange) {
            if !self.topics.contains(topic) {
                self.topics.insert(topic.to_owned());
            }
        }
    }
}

/// The number of records in `ranges`, which are sorted and may overlap.
fn count_distinct(ranges: impl Iterator<Item = RecordRange>) -> u64 {
    let (mut n_distinct, mut covered) = (0, i64::MIN);
    for range in ranges {
        n_distinct += range.within(covered, i64::MAX).map_or(0, |new| new.n_records);
        covered = covered.max(range.end);
    }
    n_distinct
}

/// Completes transfers, for which it decodes one message of each.
pub(super) struct TransferReader<'h, 'a> {
    pub(super) history: &'h History<'a>,
    reader: PartitionReader<'a>,
    partition_counts: HashMap<&'h Topic, usize>,
    pub(super) capture_end: i64,
}

impl<'h, 'a> TransferReader<'h, 'a> {
    pub(super) fn new(history: &'h History<'a>) -> Self {
        let mut partition_counts = HashMap::default();
        for partition in history.topology.partitions.keys() {
            *partition_counts.entry(&partition.topic).or_default() += 1;
        }
        let ends = history.endings.connections.iter().map(|connection| connection.tcp.end);
        TransferReader {
            history,
            reader: PartitionReader::new(history.session, PartitionRules::default()),
            partition_counts,
            capture_end: ends.max().unwrap_or(0),
        }
    }

    pub(super) fn finish(
        &mut self,
        mut draft: TransferDraft,
        direction: Direction,
        client: ClientKey<'_>,
        requests: &[(i64, ApiKey)],
    ) -> Transfer {
        let offsets = self.history.offsets();
        let partitions =
            if draft.partitions.is_empty() { &draft.requested } else { &draft.partitions };
        let numbers: BTreeSet<_> = partitions.iter().map(|partition| partition.topic).collect();
        let topics: Vec<_> = numbers.into_iter().map(|topic| offsets.topic(topic)).collect();
        for inferred in &offsets.inferred {
            if draft.topics.remove(&*inferred.id) {
                draft.topics.insert(offsets.topic(inferred.topic).name.to_string());
            }
        }
        draft.topics.extend(topics.iter().map(|topic| topic.name.to_string()));
        let n_topic_partitions: Option<usize> =
            topics.iter().map(|topic| self.partition_counts.get(topic)).sum();
        let last_batches = draft.last.map_or_default(|(_, n)| self.batches(n, direction));
        let newest = last_batches
            .iter()
            .filter(|batch| !batch.attributes.is_control())
            .filter_map(|batch| batch.max_timestamp)
            .filter(|&timestamp| timestamp >= 0)
            .max();
        let (n_records, n_repeats) = draft.count();
        let n_aborted = draft.aborted.drain().map(|(_, mut ranges)| {
            ranges.sort_unstable();
            count_distinct(ranges.into_iter())
        });
        let n_aborted = n_aborted.sum();
        let has_wrapper = last_batches.iter().any(|batch| batch.count().is_none());
        let n_partitions = match direction {
            Direction::Request => Some(draft.partitions.len()),
            Direction::Response => {
                (draft.is_traced || n_records == 0).then_some(draft.received.len())
            }
        };
        Transfer {
            n_sent: draft.n_sent,
            n_records,
            n_repeats,
            n_skipped: draft.n_skipped,
            n_aborted,
            precision: draft.precision.and(Precision::AtLeast.when(has_wrapper)),
            has_markers: draft.has_markers
                || last_batches.iter().any(|batch| batch.attributes.is_control()),
            topics: draft.topics,
            n_partitions,
            n_topic_partitions: n_topic_partitions.filter(|&n| n > 0),
            last_age_ms: draft
                .last
                .zip(newest)
                .map(|((time, _), newest)| (time / MILLISECOND).saturating_sub(newest)),
            pause: self.pause(draft.messages, client, requests),
        }
    }

    fn batches(&mut self, n: u32, direction: Direction) -> Vec<Overview> {
        let Some(exchange) = self.history.index.exchange(n as usize) else {
            return Vec::new();
        };
        self.reader.read(&exchange, direction);
        let rows = self.reader.body.rows.iter();
        rows.flat_map(|row| batches(self.reader.records(row))).map(|(batch, _)| batch).collect()
    }

    fn pause(
        &self,
        messages: Vec<Period>,
        client: ClientKey<'_>,
        requests: &[(i64, ApiKey)],
    ) -> Option<Pause> {
        let busy: Periods = messages.into_iter().collect();
        let messages = || busy.within(Period::ALWAYS);
        let gaps = || {
            let pairs = messages().zip(messages().skip(1));
            pairs.map(|(before, after)| Period::new(before.end, after.start))
        };
        let rest = Period::new(messages().last()?.end, self.capture_end);
        let period = gaps().chain([rest]).max_by_key(|gap| gap.length())?;
        let absence = Absence { period, client: client.address, server: None };
        if period.is_empty() || self.history.capture_gaps().hides(&absence) {
            return None;
        }
        let meanwhile =
            requests.iter().filter(|&&(time, _)| period.start < time && time < period.end);
        Some(Pause {
            period,
            is_final: period == rest,
            usual: median(gaps().map(Period::length).collect()),
            requests: count_requests(meanwhile.map(|&(_, api)| api)),
        })
    }
}
