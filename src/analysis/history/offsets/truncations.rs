//! Finds the logs that lost their end: offsets that had been acknowledged or read, and that a later
//! response shows to be gone.
//!
//! Invariant: a response contradicts only those that preceded its request, on one clock and for one
//! log.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashMap;

use super::{batches::batches, collect::Offsets, duplicates::MAX_IN_FLIGHT, log::Position};
use crate::analysis::history::{
    fields::fields,
    topology::{PartitionState, Topology},
    usable::usable_exchange,
};
use crate::protocol::records::BatchOverview;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index, Partition, Session};

/// The responses on either side that a suspicious one is compared with, which keeps the search
/// linear.
const WINDOW: usize = 100;

/// From this version, Produce and Fetch name topics by id (KIP-516).
const FIRST_WITH_TOPIC_ID: i16 = 13;

/// The offsets from `resumed` to `reached` were lost.
#[derive(Clone, Copy)]
pub(crate) struct Truncation {
    pub(crate) partition: Partition,
    /// The end that the log had reached.
    pub(crate) reached: Position,
    /// The end that it had later.
    pub(crate) resumed: Position,
    /// Whether all in-sync replicas had some of the lost records.
    pub(crate) was_committed: bool,
    /// Whether Metadata gives the same leader epoch before and after.
    pub(crate) is_within_epoch: bool,
}

/// The base offset in a Produce response, or the high watermark in a Fetch response.
#[derive(Clone, Copy)]
struct Mark {
    at: Position,
    is_ack: bool,
}

/// What a Produce request sent to one partition.
#[derive(Clone, Copy)]
struct Sent {
    /// `None` unless the producer is idempotent.
    header: Option<BatchOverview>,
    n_records: i64,
    awaits_replicas: bool,
}

/// The search in one account.
struct Search<'s, 'a> {
    offsets: &'s mut Offsets<'a>,
    index: &'s Index,
    topology: &'s Topology,
    /// The requests that have been decoded, by exchange number.
    sent: HashMap<u32, HashMap<Partition, Sent>>,
}

impl Offsets<'_> {
    /// `others` are the exchanges that are neither Produce nor Fetch.
    pub(super) fn find_truncations(
        &mut self,
        (session, index): (&Session, &Index),
        topology: &Topology,
        others: impl Iterator<Item = Exchange>,
    ) {
        let mut logs: BTreeMap<Partition, Vec<Mark>> = BTreeMap::new();
        for (&(_, partition), log) in &self.logs {
            let marks = log.watermarks.iter().map(|seen| {
                let (n, time, offset) = (seen.n, seen.time, seen.high);
                let at = Position { n, time, offset };
                Mark { at, is_ack: false }
            });
            let acks = log.appends.iter().map(|&at| Mark { at, is_ack: true });
            logs.entry(partition).or_default().extend(marks.chain(acks));
        }
        let mut search = Search { offsets: self, index, topology, sent: HashMap::default() };
        let mut found = Vec::new();
        for (partition, mut marks) in logs {
            marks.sort_by_key(|mark| (mark.at.time, mark.at.n, mark.is_ack));
            search.in_marks(partition, &marks, &mut found);
            search.in_epochs(partition, &mut found);
        }
        for exchange in others {
            if exchange.api_key() == ApiKey::OFFSET_FOR_LEADER_EPOCH {
                search.in_epoch_ends(session, &exchange, &mut found);
            }
        }
        self.truncations = merged(found);
    }
}

impl Mark {
    /// A lower bound of the end of the log.
    fn end(&self) -> i64 {
        self.at.offset.saturating_add(self.is_ack.into())
    }
}

impl Search<'_, '_> {
    /// Looks for acknowledgements and high watermarks that go back. `marks` are in time order.
    fn in_marks(&mut self, partition: Partition, marks: &[Mark], found: &mut Vec<Truncation>) {
        let lowest = marks.first().map_or(0, |first| first.at.offset);
        let (mut start_idx, mut end, mut high) = (0, 0, 0);
        for (mark_idx, &mark) in marks.iter().enumerate() {
            // With acks=1, the high watermark trails the acknowledgements.
            if mark.at.offset < if mark.is_ack { end } else { high } {
                let earlier = marks.get(start_idx..mark_idx).unwrap_or_default();
                let later = marks.get(mark_idx + 1..).unwrap_or_default();
                let later = later.get(..WINDOW).unwrap_or(later);
                if let Some(cut) = self.examine(partition, (earlier, mark, later), lowest) {
                    found.push(cut);
                    (start_idx, end, high) = (mark_idx, 0, 0);
                }
            }
            end = end.max(mark.end());
            if !mark.is_ack {
                high = high.max(mark.end());
            }
        }
    }

    fn examine(
        &mut self,
        partition: Partition,
        (earlier, mark, later): (&[Mark], Mark, &[Mark]),
        lowest: i64,
    ) -> Option<Truncation> {
        let exchange = self.exchange(mark.at)?;
        let n_before = earlier.partition_point(|other| other.at.time < exchange.time());
        let before = earlier.get(n_before.saturating_sub(WINDOW)..n_before)?;
        let is_claim =
            |other: &Mark| other.end() > mark.at.offset && (mark.is_ack || !other.is_ack);
        let mut claims: Vec<_> = before.iter().copied().filter(is_claim).collect();
        let is_contradiction = match mark.is_ack {
            _ if claims.is_empty() => false,
            true => self.is_new_batch(partition, &claims, mark, later),
            false => self.regrows(partition, &mut claims, mark, later),
        };
        let peak = claims.iter().max_by_key(|claim| claim.end());
        let mut reached = peak.filter(|_| is_contradiction)?.at;
        let mut was_committed = false;
        for claim in &claims {
            let sent = claim.is_ack.then(|| self.sent(partition, claim)).flatten();
            let end = claim.at.offset.saturating_add(sent.map_or(0, |sent| sent.n_records));
            reached.offset = reached.offset.max(end).max(claim.end());
            was_committed |= !claim.is_ack || sent.is_some_and(|sent| sent.awaits_replicas);
        }
        // Captures of different hosts may have been merged, and their clocks differ.
        let host = |at| Some(self.exchange(at)?.request?.source.addr);
        let has_one_clock = claims.iter().any(|claim| host(claim.at) == host(mark.at));
        let has_moved = self.exchange(reached)?.server() != exchange.server()
            && self
                .states(partition, reached, mark.at)
                .is_some_and(|[old, new]| old.row.leader != new.row.leader);
        let cut = self.truncation(partition, reached, mark.at, lowest)?;
        (has_one_clock || has_moved).then_some(Truncation { was_committed, ..cut })
    }

    /// Whether an acknowledgement is not that of an idempotent retry, which gets its first offset.
    fn is_new_batch(
        &mut self,
        partition: Partition,
        claims: &[Mark],
        mark: Mark,
        later: &[Mark],
    ) -> bool {
        let header = match self.sent(partition, &mark).map(|sent| sent.header) {
            Some(Some(header)) => header,
            Some(None) => return true,
            None => return false,
        };
        let conflicts = |claim: &Mark| {
            let other = self.sent(partition, claim).map(|sent| sent.header);
            match claim.at.offset == mark.at.offset {
                true => other.is_some_and(|other| other != Some(header)),
                false => other.flatten().is_some_and(|other| precedes(&other, &header)),
            }
        };
        if claims.iter().filter(|claim| claim.is_ack).any(conflicts) {
            return true;
        }
        // A broker recognises only the last few batches of a producer.
        let end = claims.iter().map(Mark::end).max().unwrap_or(0);
        let is_below = |next: &&Mark| next.is_ack && (mark.end()..end).contains(&next.at.offset);
        let of_producer = later.iter().filter(is_below).filter(|next| {
            let other = self.sent(partition, next).and_then(|sent| sent.header);
            other.is_some_and(|other| other.producer_id == header.producer_id)
        });
        BTreeSet::from_iter(of_producer.map(|next| next.at.offset)).len() >= MAX_IN_FLIGHT
    }

    /// Whether a high watermark advances and is still below an earlier one. That of a new leader may
    /// lag, but its first step catches up (KIP-207). A follower's is compared only with its own.
    fn regrows(
        &self,
        partition: Partition,
        claims: &mut Vec<Mark>,
        mark: Mark,
        later: &[Mark],
    ) -> bool {
        let Some(exchange) = self.exchange(mark.at) else {
            return false;
        };
        let is_on_connection = |other: &Mark| {
            let other = self.exchange(other.at);
            other.is_some_and(|other| other.connection == exchange.connection)
        };
        let identity = self.offsets.identity(partition);
        let broker = self.topology.broker_at(exchange.server(), mark.at.time);
        let leader = self.topology.state_at(&identity, mark.at.time);
        let leader = leader.filter(|state| broker.is_some_and(|node| node.id == state.row.leader));
        claims.retain(|claim| {
            leader.is_some_and(|state| state.last_time >= claim.at.time) || is_on_connection(claim)
        });
        let Some(high) = claims.iter().map(Mark::end).max() else {
            return false;
        };
        let mut steps = later.iter().filter(|next| !next.is_ack && next.end() != mark.end());
        let step = steps.find(|next| is_on_connection(next));
        step.is_some_and(|step| (mark.end()..high).contains(&step.end()))
    }

    /// Looks for batches of a later leader epoch at offsets that were read in an earlier one.
    fn in_epochs(&self, partition: Partition, found: &mut Vec<Truncation>) {
        let Some(epochs) = self.offsets.audit.epochs.get(&partition) else {
            return;
        };
        for (old, new) in epochs.values().zip(epochs.values().skip(1)) {
            if new.start.offset < old.end.offset && old.end.time < new.start.time {
                found.extend(self.truncation(partition, old.end, new.start, old.start.offset));
            }
        }
    }

    /// Looks for a leader epoch that ends before records that were read in it (KIP-320).
    fn in_epoch_ends(&self, session: &Session, exchange: &Exchange, found: &mut Vec<Truncation>) {
        let usable = usable_exchange(session, exchange);
        let decode = |direction| fields(session, usable.as_ref()?, direction);
        let messages = decode(Direction::Request).zip(decode(Direction::Response));
        let (Some((request, response)), Some(got)) = (messages, exchange.response) else {
            return;
        };
        let [asked, ends] =
            [(request, "LeaderEpoch"), (response, "EndOffset")].map(|(body, field)| {
                let mut values = BTreeMap::new();
                for topic in body.rows("Topics") {
                    let rows = topic.rows("Partitions");
                    let rows = rows.filter(|row| row.int("ErrorCode").unwrap_or(0) == 0);
                    values.extend(rows.filter_map(|row| {
                        let origin = (exchange.server(), exchange.time());
                        let index = row.int("Partition")?.try_into().ok()?;
                        let at =
                            self.offsets.reader.partition_at(origin, topic.text("Topic"), index);
                        Some((at?, row.int(field).filter(|&value| value >= 0)?))
                    }));
                }
                values
            });
        found.extend(ends.into_iter().filter_map(|(partition, offset)| {
            let epoch = i32::try_from(*asked.get(&partition)?).ok()?;
            let epochs = self.offsets.audit.epochs.get(&partition)?;
            let (_, read) = epochs.range(..=epoch).next_back()?;
            if offset >= read.end.offset || read.end.time >= exchange.time() {
                return None;
            }
            let (n, time) = (exchange.n, got.time);
            let resumed = Position { n, time, offset };
            self.truncation(partition, read.end, resumed, read.start.offset)
        }));
    }

    /// The truncation of committed records, unless the two offsets may be of different topics with
    /// one name. `lowest` is an offset that the earlier log had.
    fn truncation(
        &self,
        partition: Partition,
        reached: Position,
        resumed: Position,
        lowest: i64,
    ) -> Option<Truncation> {
        let (before, after) = self.exchange(reached).zip(self.exchange(resumed))?;
        let has_id = |exchange: &Exchange| {
            exchange.api.is_some_and(|(_, version)| version >= FIRST_WITH_TOPIC_ID)
        };
        let is_listed =
            |exchange: &Exchange| self.topology.first_listing(exchange.server()).is_some();
        let is_one_server = before.server() == after.server();
        let states = self
            .states(partition, reached, resumed)
            .filter(|[_, new]| new.last_time >= reached.time)
            .filter(|_| is_one_server || is_listed(&before) && is_listed(&after));
        // A new topic starts at offset 0, in epoch 0, and with its first replica as the leader.
        let was_elected = |[old, new]: [&PartitionState; 2]| {
            old.row.epoch.is_some() && old.row.epoch < new.row.epoch
                || resumed.offset > 0
                    && new.row.replicas.first().is_some_and(|&first| first != new.row.leader)
        };
        let is_one_log = has_id(&before) && (has_id(&after) || states.is_some())
            || states.is_some_and(was_elected)
            || is_one_server && resumed.offset >= lowest.max(1);
        let is_within_epoch = states.is_some_and(|[old, new]| {
            let is_covered = old.time <= reached.time && new.last_time >= resumed.time;
            is_one_server && is_covered && old.row.epoch.is_some() && old.row.epoch == new.row.epoch
        });
        is_one_log.then_some(Truncation {
            partition,
            reached,
            resumed,
            was_committed: true,
            is_within_epoch,
        })
    }

    fn states(&self, at: Partition, from: Position, to: Position) -> Option<[&PartitionState; 2]> {
        let identity = self.offsets.identity(at);
        let state = |at: Position| self.topology.state_at(&identity, at.time);
        Some([state(from)?, state(to)?])
    }

    /// The batch that an acknowledgement is for. Each request is decoded once.
    fn sent(&mut self, partition: Partition, ack: &Mark) -> Option<Sent> {
        let (exchange, reader) = (self.exchange(ack.at)?, &mut self.offsets.reader);
        let request = self.sent.entry(exchange.n).or_insert_with(|| {
            let awaits_replicas = reader.read(&exchange, Direction::Request).acks == Some(-1);
            let rows = reader.body.rows.iter().filter_map(|row| {
                let (batch, _) = batches(reader.records(row)).next()?;
                let sent = Sent {
                    header: batch.batch.filter(|header| header.producer_id >= 0),
                    n_records: batch.count().unwrap_or(1).into(),
                    awaits_replicas,
                };
                Some((row.partition, sent))
            });
            rows.collect()
        });
        request.get(&partition).copied()
    }

    fn exchange(&self, at: Position) -> Option<Exchange> {
        self.index.exchange(at.n as usize)
    }
}

/// Whether one producer made `first` no later than `second`. Sequence numbers wrap at 2^31.
fn precedes(first: &BatchOverview, second: &BatchOverview) -> bool {
    let distance = second.base_sequence.wrapping_sub(first.base_sequence) & i32::MAX;
    first.producer_id == second.producer_id
        && (first.producer_epoch < second.producer_epoch
            || first.producer_epoch == second.producer_epoch && distance <= i32::MAX / 2)
}

/// Joins the overlapping ranges of each partition, since several clients can show one truncation.
fn merged(mut all: Vec<Truncation>) -> Vec<Truncation> {
    all.sort_by_key(|cut| (cut.partition, cut.resumed.offset, cut.resumed.time));
    all.dedup_by(|next, kept| {
        let overlaps =
            next.partition == kept.partition && next.resumed.offset < kept.reached.offset;
        if overlaps {
            kept.reached = std::cmp::max_by_key(next.reached, kept.reached, |at| at.offset);
            kept.was_committed |= next.was_committed;
            kept.is_within_epoch &= next.is_within_epoch;
        }
        overlaps
    });
    all
}
