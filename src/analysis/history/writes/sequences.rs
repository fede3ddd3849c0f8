//! Proves from sequence numbers that a record which timed out is stored. librdkafka relies on the same
//! proof, and does not send the record again.
//!
//! A leader that knows a producer accepts only its next sequence number, but one that does not accepts
//! any. It knows the producer if it acknowledged a lower number, or answered REQUEST_TIMED_OUT, which it
//! does after appending. Its acknowledgement of a higher number then covers the record.

use std::collections::BTreeMap;

use foldhash::HashMap;

use crate::analysis::history::{
    History,
    defaults::DELIVERY_TIMEOUT,
    offsets::visit_batches,
    periods::{Period, Periods},
    topology::TopicPartition,
};
use crate::protocol::schema::error_codes::{NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT};
use crate::source::record_scan::{BatchStart, Outcome, Provenance, Record};
use crate::source::session::{Exchange, results::Target};

/// How many of the requests before a timeout are searched for a lower sequence number.
const MAX_EARLIER: usize = 100;

/// A partition, with the id and epoch of a producer.
type Writer = (Target, i64, i16);

/// The place of a record in its producer's sequence.
pub(super) struct Sequence {
    writer: Writer,
    number: i32,
    exchange: u32,
    time: i64,
    /// Whether the leader answered that it timed out, as opposed to not answering.
    is_appended: bool,
}

/// The responses to idempotent writes.
#[derive(Default)]
pub(super) struct Sequences {
    /// By their first sequence numbers.
    acknowledged: HashMap<Writer, BTreeMap<i32, Acknowledged>>,
    /// When a broker refused a write to a partition because it was not the leader, in ascending order.
    redirects: HashMap<Target, Vec<i64>>,
}

struct Acknowledged {
    last_number: i32,
    base_offset: Option<i64>,
    exchange: u32,
}

impl Sequence {
    /// `None` unless the producer is idempotent.
    pub(super) fn of(record: &Record<'_>) -> Option<Sequence> {
        let producer = record.producer.as_ref()?;
        Some(Sequence {
            writer: (target(record.provenance), producer.id, producer.epoch),
            number: producer.sequence?,
            exchange: record.provenance.exchange?,
            time: record.provenance.time?,
            is_appended: record.outcome == Some(Outcome::Failed(REQUEST_TIMED_OUT)),
        })
    }
}

impl Sequences {
    /// Reads those of a producer's `writes` that are near its `timeouts`. They are in time order.
    pub(super) fn around<'s>(
        history: &History<'_>,
        writes: &[u32],
        timeouts: impl Iterator<Item = &'s Sequence>,
    ) -> Sequences {
        let time_of = |&n: &u32| history.index.exchange(n as usize).map_or(0, |it| it.time());
        let mut times = Vec::from_iter(timeouts.map(|timeout| timeout.time));
        times.dedup();
        let mut sequences = Sequences::default();
        if times.is_empty() {
            return sequences;
        }
        let periods = Periods::from_iter(times.into_iter().map(|time| {
            let n_earlier = writes.partition_point(|n| time_of(n) < time);
            let first = writes.get(n_earlier.saturating_sub(MAX_EARLIER));
            Period::new(first.map_or(time, time_of), time.saturating_add(DELIVERY_TIMEOUT))
        }));
        for &n in writes.iter().filter(|n| periods.contains(time_of(n))) {
            visit_batches(history.session, history.index, n, |batch| sequences.add(n, batch));
        }
        sequences
    }

    fn add(&mut self, n: u32, batch: &BatchStart<'_>) {
        let Some(header) = batch.overview.batch.filter(|it| it.base_sequence >= 0) else {
            return;
        };
        let target = target(batch.provenance);
        if batch.outcome == Some(Outcome::Failed(NOT_LEADER_OR_FOLLOWER)) {
            self.redirects.entry(target).or_default().extend(batch.provenance.time);
        } else if batch.outcome == Some(Outcome::Acknowledged) {
            let last_number = header.base_sequence.saturating_add(header.records_count.max(1) - 1);
            let writer = (target, header.producer_id, header.producer_epoch);
            let batches = self.acknowledged.entry(writer).or_default();
            let acknowledged =
                Acknowledged { last_number, base_offset: batch.base_offset, exchange: n };
            batches.entry(header.base_sequence).or_insert(acknowledged);
        }
    }

    pub(super) fn is_stored(&self, history: &History<'_>, sequence: &Sequence) -> bool {
        let Some(batches) = self.acknowledged.get(&sequence.writer) else {
            return false;
        };
        let earlier = batches.range(..=sequence.number).next_back();
        // If its own number was acknowledged, the producer has given that to another record.
        if earlier.is_some_and(|(_, batch)| batch.last_number >= sequence.number) {
            return false;
        }
        let Some((&number, later)) = batches.range(sequence.number..).next() else {
            return false;
        };
        // A log that is too short for the record has lost it.
        if later.base_offset.is_some_and(|offset| offset < i64::from(number - sequence.number)) {
            return false;
        }
        let exchange = |n: u32| history.index.exchange(n as usize);
        let exchanges = exchange(sequence.exchange).zip(exchange(later.exchange));
        earlier.is_some()
            || sequence.is_appended
                && exchanges.is_some_and(|(timeout, later)| {
                    self.has_one_leader(history, &sequence.writer.0, &timeout, &later)
                })
    }

    /// Whether one broker answered both writes, and is not seen to have lost the partition between them.
    fn has_one_leader(
        &self,
        history: &History<'_>,
        target: &Target,
        first: &Exchange,
        second: &Exchange,
    ) -> bool {
        let period = Period::new(first.time(), second.response.map_or(0, |it| it.time));
        let redirects = self.redirects.get(target).map_or(&[][..], Vec::as_slice);
        let redirect = redirects.get(redirects.partition_point(|&time| time < period.start));
        let topology = &history.topology;
        let leader_at = |time| {
            let topic = topology.topic(topology.cluster_of(first), target.topic.as_ref()?, time);
            let partition = TopicPartition { topic, index: target.partition? };
            topology.state_at(&partition, time).map(|state| (state.row.leader, state.row.epoch))
        };
        first.server() == second.server()
            && redirect.is_none_or(|&time| time > period.end)
            && leader_at(period.start) == leader_at(period.end)
    }
}

fn target(provenance: &Provenance) -> Target {
    Target { topic: provenance.topic.clone(), partition: provenance.partition }
}
