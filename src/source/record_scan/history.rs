//! Collects what other exchanges say about a batch: that it is a retry, that its transaction was
//! aborted, or the offset at which its fetch session asked for it.
//!
//! A batch is marked only on evidence: one whose transaction ends outside the input is not.

use std::{collections::VecDeque, mem, ops::ControlFlow, sync::Arc};

use foldhash::{HashMap, HashSet};

use super::{
    clusters::Clusters,
    coordinator::{Moment, RequestGaps},
    fetch_sessions::{FIRST_SESSION_VERSION, FetchSessions, SessionKey},
    record::{Flow, Mark, Outcome, Provenance, Record},
    scan::Scan,
    sink::BatchMarks,
    transactions::{Abort, End, PartitionKey, Produced, ProducerKey, Transactions, Writer},
    visitor::{BatchStart, Visitor},
};
use crate::message::tree::Secrecy;
use crate::protocol::event::{Node, Scope, Value};
use crate::protocol::records::{ControlType, Overview};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::log_segment::Batch;
use crate::source::session::{Exchange, Index, MAX_RELAY_DELAY, Session};

/// The batches remembered for each producer and partition. An idempotent producer has at most five
/// in flight.
const MAX_RECENT_BATCHES: usize = 16;

/// Bounds the history of live input to some tens of megabytes.
const MAX_LIVE_FACTS: usize = 400_000;

/// A scan that does not depend on the history.
const UNMARKED: Scan<'static> = Scan { marks: None, secrecy: Secrecy::Show };

/// The retries and aborts among the exchanges or stored batches added so far.
#[derive(Debug, Default)]
pub(crate) struct History {
    clusters: Clusters,
    /// The cluster of the exchange being added. Stored batches are all in cluster 0.
    cluster: usize,
    /// The exchange number and position of each batch that was sent before.
    retries: HashSet<(u32, usize)>,
    recent: HashMap<(PartitionKey, Sender), VecDeque<Attempt>>,
    /// The batches of the exchange being added that may be retries with another CRC.
    overlaps: Vec<Overlap>,
    transactions: Transactions,
    request_gaps: RequestGaps,
    fetch_sessions: FetchSessions,
    /// The fetch offset of each batch that starts before it, if only the session gives it. The key
    /// is that of `retries`.
    fetch_offsets: HashMap<(u32, usize), i64>,
    /// The fetch session of the exchange being added.
    fetch_session: Option<SessionKey>,
    /// Each connection's reading of a partition, while it has open transactions.
    readers: HashMap<(PartitionKey, Option<u32>), Reader>,
    /// When the response of the exchange being added arrived.
    response_time: Option<i64>,
    /// That of the exchange being added.
    correlation_id: i32,
}

#[derive(Debug, PartialEq, Eq, Hash)]
enum Sender {
    ProducerId(i64),
    ClientId(Option<Arc<str>>),
}

/// A batch in a Produce request.
#[derive(Debug)]
struct Attempt {
    exchange: u32,
    overview: Overview,
    crc: u32,
    connection: Option<u32>,
    correlation_id: i32,
    outcome: Option<Outcome>,
    time: Option<i64>,
    response_time: Option<i64>,
}

/// A batch with sequence numbers that earlier batches had, but with another CRC. It is a retry if
/// it was split or given new timestamps, and not if the producer reused the numbers.
#[derive(Debug)]
struct Overlap {
    provenance: Arc<Provenance>,
    /// The position of the batch in its request.
    at: usize,
    /// The exchanges of the earlier batches.
    earlier: Vec<u32>,
    /// Whether timestamps suggest a retry. They decide if the records cannot be read.
    has_old_timestamps: bool,
}

/// The transactions that are open in the consecutive batches that one consumer or segment has read.
#[derive(Debug, Default)]
struct Reader {
    next_offset: i64,
    /// The transaction of each producer id since its last marker.
    open: HashMap<i64, OpenTransaction>,
}

#[derive(Debug, Default)]
struct OpenTransaction {
    base_offsets: Vec<i64>,
    /// The offset of a marker whose type could not be read yet.
    marker: Option<i64>,
}

impl History {
    /// The history of all exchanges.
    pub(crate) fn of(session: &Session, index: &Index) -> History {
        // A capture that starts mid-connection shows batches before the Metadata of their cluster.
        let mut history = History { clusters: Clusters::of(session, index), ..History::default() };
        for exchange in index.exchanges() {
            history.add_batches_and_ends(session, index, &exchange);
        }
        history
    }

    /// Adds the next exchange.
    pub(crate) fn add_exchange(&mut self, session: &Session, index: &Index, exchange: &Exchange) {
        self.clusters.add(session, exchange);
        self.add_batches_and_ends(session, index, exchange);
    }

    /// The marks for the batches of an exchange, or with `None` for stored batches.
    pub(super) fn marks_of(
        &self,
        exchange: Option<&Exchange>,
        is_relayed: bool,
    ) -> ClusterMarks<'_> {
        let cluster = exchange.map_or(0, |exchange| self.clusters.cluster_of(exchange));
        ClusterMarks { history: self, cluster, is_relayed }
    }

    fn add_batches_and_ends(&mut self, session: &Session, index: &Index, exchange: &Exchange) {
        self.cluster = self.clusters.cluster_of(exchange);
        self.fetch_session = match exchange.api {
            Some((key, FIRST_SESSION_VERSION..)) if ApiKey(key) == ApiKey::FETCH => {
                self.fetch_sessions.add(session, exchange)
            }
            _ => None,
        };
        match exchange.api {
            Some((key, _)) if ApiKey(key) == ApiKey::END_TXN => {
                self.end_txn(session, index, exchange)
            }
            Some(_) if exchange.is_complete() && exchange.records == 0 => {}
            _ => {
                self.response_time = exchange.response.map(|response| response.time);
                self.correlation_id = exchange.correlation_id;
                let _ = UNMARKED.exchange(session, index, exchange, self);
                for overlap in mem::take(&mut self.overlaps) {
                    if overlap.is_retry(session, index, exchange.n) {
                        self.retries.insert((exchange.n, overlap.at));
                    }
                }
            }
        }
    }

    /// Forgets the marks of the first `n` exchanges, which have left the window. Evidence that has
    /// piled up is forgotten too, which can only cost marks.
    pub(crate) fn discard(&mut self, n: usize) {
        self.retries.retain(|&(exchange, _)| exchange as usize > n);
        self.fetch_offsets.retain(|&(exchange, _), _| exchange as usize > n);
        if self.clusters.len() > MAX_LIVE_FACTS {
            self.clusters = Clusters::default();
            self.forget_evidence();
        }
        let n_facts = self.recent.len() * MAX_RECENT_BATCHES
            + self.readers.len()
            + self.transactions.len()
            + self.request_gaps.len()
            + self.fetch_sessions.len();
        if n_facts > MAX_LIVE_FACTS {
            self.forget_evidence();
        }
    }

    fn forget_evidence(&mut self) {
        *self = History {
            clusters: mem::take(&mut self.clusters),
            retries: mem::take(&mut self.retries),
            fetch_offsets: mem::take(&mut self.fetch_offsets),
            ..History::default()
        };
    }

    /// Adds the next stored batch, which consists of `bytes`.
    pub(crate) fn add_batch(&mut self, provenance: &Arc<Provenance>, batch: &Batch, bytes: &[u8]) {
        let attributes = batch.overview.map(|overview| overview.attributes);
        if !self.readers.is_empty() || attributes.is_some_and(|bits| bits.is_transactional()) {
            let _ = UNMARKED.batch(provenance, batch, bytes, self);
        }
    }

    fn end_txn(&mut self, session: &Session, index: &Index, exchange: &Exchange) {
        if !index.errors(exchange).is_empty() {
            return;
        }
        let mut id = None;
        let mut epoch = None;
        let mut is_committed = None;
        let mut read = |node: &Node, value: Value<'_>, _| match (node.name, value) {
            ("ProducerId", Value::Int64(int)) => id = Some(int),
            ("ProducerEpoch", Value::Int16(int)) => epoch = Some(int),
            ("Committed", Value::Bool(flag)) => is_committed = Some(flag),
            _ => {}
        };
        session.visit_fields(exchange, Direction::Request, Scope::SCALARS, &mut read);
        let Some((id, epoch)) = id.zip(epoch) else {
            return;
        };
        let end = match is_committed {
            Some(false) => {
                End::Abort { complete_since: self.request_gaps.complete_since(index, exchange) }
            }
            _ => End::Commit,
        };
        let producer = ProducerKey { cluster: self.cluster, id, epoch };
        self.transactions.add_end(producer, Moment::of(exchange), end);
    }

    fn add_produced(&mut self, start: &BatchStart<'_>) {
        let provenance = start.provenance;
        let overview = start.overview;
        let producer = overview.batch.filter(|batch| batch.producer_id >= 0);
        let sender = match producer {
            Some(batch) => Sender::ProducerId(batch.producer_id),
            None => Sender::ClientId(provenance.client_id.clone()),
        };
        let partition = self.clusters.partition(self.cluster, provenance);
        let recent = self.recent.entry((partition.clone(), sender)).or_default();
        let n = provenance.exchange.unwrap_or_default();
        let overlapping = || recent.iter().filter(|attempt| attempt.overlaps(start));
        let (id, answered) = (self.correlation_id, self.response_time);
        if recent.iter().any(|attempt| attempt.is_relayed_as(start, id, answered)) {
            return;
        }
        if recent.iter().find_map(|attempt| attempt.is_repeated_by(start)) == Some(true) {
            self.retries.insert((n, start.at));
        } else if let Some(latest) = overlapping().next() {
            self.overlaps.push(Overlap {
                provenance: Arc::clone(provenance),
                at: start.at,
                earlier: overlapping().map(|attempt| attempt.exchange).collect(),
                has_old_timestamps: overview.max_timestamp <= latest.overview.max_timestamp,
            });
        }
        recent.truncate(MAX_RECENT_BATCHES - 1);
        recent.push_front(Attempt {
            exchange: n,
            overview,
            crc: start.crc,
            connection: provenance.connection,
            correlation_id: self.correlation_id,
            outcome: start.outcome,
            time: provenance.time,
            response_time: self.response_time,
        });
        if let Some((batch, offset)) = producer.zip(start.base_offset)
            && overview.attributes.is_transactional()
        {
            let produced = Produced {
                sent: Moment { time: provenance.time.unwrap_or_default(), exchange: n },
                epoch: batch.producer_epoch,
                next_offset: offset.saturating_add(batch.records_count.max(1).into()),
            };
            let writer = Writer::new(partition, batch.producer_id);
            self.transactions.add_produced(writer, offset, produced);
        }
    }

    /// Keeps the fetch offset of a batch whose request omits the partition.
    fn add_session_offset(&mut self, start: &BatchStart<'_>) {
        if start.fetch_offset.is_none()
            && let Some((key, n)) = self.fetch_session.zip(start.provenance.exchange)
            && let Some(offset) = self.fetch_sessions.offset(key, start.provenance)
            && start.base_offset < Some(offset)
        {
            self.fetch_offsets.insert((n, start.at), offset);
        }
    }

    /// Adds a fetched or stored batch, and returns whether it holds a transaction marker.
    fn add_read(&mut self, start: &BatchStart<'_>) -> bool {
        let overview = start.overview;
        let is_transactional = overview.attributes.is_transactional();
        let Some((batch, base_offset)) = overview.batch.zip(start.base_offset) else {
            return false;
        };
        let partition = || self.clusters.partition(self.cluster, start.provenance);
        let key = || (partition(), start.provenance.connection);
        let reader = match is_transactional {
            true => self.readers.entry(key()).or_default(),
            false if self.readers.is_empty() => return false,
            false => match self.readers.get_mut(&key()) {
                Some(reader) => reader,
                None => return false,
            },
        };
        if base_offset > reader.next_offset {
            // The offsets that were skipped may hold a marker.
            reader.open.clear();
        }
        reader.next_offset = overview.last_offset.saturating_add(1);
        if !is_transactional {
            return false;
        }
        let is_marker = start.marks.has(Mark::Control);
        let open = reader.open.entry(batch.producer_id).or_default();
        // A marker that the fetch size limit cut off is fetched again at the same offset. A batch
        // at any other offset means that the unread marker ended the producer's transaction.
        if open.marker.is_some_and(|offset| offset != base_offset) {
            open.base_offsets.clear();
        }
        open.marker = is_marker.then_some(base_offset);
        if start.marks.has(Mark::Aborted) {
            let writer = Writer::new(partition(), batch.producer_id);
            self.transactions.add_aborted(writer, base_offset);
        } else if !is_marker {
            open.base_offsets.push(base_offset);
        }
        is_marker
    }
}

impl Attempt {
    /// Whether `other` is this request on the other leg of a relay: it has the same correlation id, and
    /// the later one was answered first or sent too soon to be a retry. After a lost segment, the
    /// earlier one may be added last.
    fn is_relayed_as(&self, other: &BatchStart<'_>, id: i32, answered: Option<i64>) -> bool {
        let mut legs = [(self.time, self.response_time), (other.provenance.time, answered)];
        legs.sort_by_key(|&(sent, _)| sent);
        let [(first_sent, first_answered), (second_sent, second_answered)] = legs;
        let delay = first_sent.zip(second_sent).map(|(first, second)| second.saturating_sub(first));
        let is_enclosed = match (first_answered, second_answered) {
            (Some(outer), Some(inner)) => inner <= outer,
            (Some(outer), None) => second_sent < Some(outer),
            (None, _) => delay.is_some_and(|delay| delay < MAX_RELAY_DELAY),
        };
        is_enclosed
            && (self.correlation_id, self.crc) == (id, other.crc)
            && self.connection != other.provenance.connection
    }

    /// Whether `later`, from the same sender to the same partition, sends these records again;
    /// `None` if it has other records.
    fn is_repeated_by(&self, later: &BatchStart<'_>) -> Option<bool> {
        let old = self.overview;
        let new = later.overview;
        let has_failed = matches!(self.outcome, Some(Outcome::Failed(_)));
        let has_same_times =
            (old.base_timestamp, old.max_timestamp) == (new.base_timestamp, new.max_timestamp);
        match old.batch.zip(new.batch) {
            Some((old_batch, new_batch)) if new_batch.producer_id >= 0 => {
                if old_batch.producer_epoch != new_batch.producer_epoch {
                    // A new epoch renumbers the batches that are in flight.
                    let is_same =
                        has_same_times && old_batch.records_count == new_batch.records_count;
                    return is_same.then_some(self.outcome != Some(Outcome::Acknowledged));
                }
                (self.overlaps(later) && self.crc == later.crc).then_some(true)
            }
            // Without sequence numbers, equal batches are distinct unless the first one failed.
            _ if self.crc != later.crc || !has_same_times => None,
            _ if has_failed => Some(self.response_time <= later.provenance.time),
            _ => Some(
                self.outcome == Some(Outcome::Unknown)
                    && self.connection != later.provenance.connection,
            ),
        }
    }

    /// Whether `later` starts with one of the sequence numbers of this batch.
    fn overlaps(&self, later: &BatchStart<'_>) -> bool {
        self.overview.batch.zip(later.overview.batch).is_some_and(|(old, new)| {
            let distance = new.base_sequence.wrapping_sub(old.base_sequence) & i32::MAX;
            new.producer_id >= 0
                && new.producer_epoch == old.producer_epoch
                && new.base_sequence >= 0
                && distance < old.records_count
        })
    }
}

impl Overlap {
    /// Whether an earlier batch has the first record of this one, which is in exchange `n`.
    fn is_retry(&self, session: &Session, index: &Index, n: u32) -> bool {
        let own = &self.provenance;
        let contents = |n: u32| {
            let mut hashes = Vec::new();
            if let Some(exchange) = index.exchange(n as usize) {
                let _ = UNMARKED.exchange(session, index, &exchange, &mut |record: &Record<'_>| {
                    let from = record.provenance;
                    if from.partition == own.partition && from.topic == own.topic {
                        hashes.push(record.retry_hash());
                    }
                    ControlFlow::Continue(())
                });
            }
            hashes
        };
        let Some(&first) = contents(n).first() else {
            return self.has_old_timestamps;
        };
        self.earlier.iter().any(|&n| match contents(n).as_slice() {
            [] => self.has_old_timestamps,
            hashes => hashes.contains(&first),
        })
    }
}

impl Visitor for History {
    fn batch(&mut self, start: &BatchStart<'_>) -> bool {
        if start.provenance.direction == Flow::Produced {
            self.add_produced(start);
            return false;
        }
        self.add_session_offset(start);
        self.add_read(start)
    }

    /// Ends a transaction at its marker.
    fn record(&mut self, marker: &Record<'_>) -> ControlFlow<()> {
        let partition = self.clusters.partition(self.cluster, marker.provenance);
        let key = (partition.clone(), marker.provenance.connection);
        if marker.marks.has(Mark::Control)
            && let Some(reader) = self.readers.get_mut(&key)
            && let Some((producer, end)) = marker.producer.zip(marker.offset)
        {
            let open = reader.open.remove(&producer.id).unwrap_or_default();
            // A consumer that seeks backwards has also read batches after this marker.
            let offsets = open.base_offsets.into_iter().filter(|&offset| offset < end);
            let writer = Writer::new(partition, producer.id);
            match marker.key.and_then(ControlType::of_key) {
                Some(ControlType(0)) => {
                    for offset in offsets {
                        self.transactions.add_aborted(writer.clone(), offset);
                    }
                }
                Some(ControlType(1)) if marker.provenance.direction == Flow::Fetched => {
                    let first = offsets.min().unwrap_or(end);
                    self.transactions.add_commit_marker(&writer, first, end);
                }
                _ => {}
            }
            if reader.open.is_empty() {
                self.readers.remove(&key);
            }
        }
        ControlFlow::Continue(())
    }
}

/// Marks the batches of one cluster as retried, aborted or relayed.
pub(super) struct ClusterMarks<'h> {
    history: &'h History,
    cluster: usize,
    is_relayed: bool,
}

impl BatchMarks for ClusterMarks<'_> {
    fn add_marks(&self, start: &mut BatchStart<'_>) {
        start.marks.add_if(Mark::Relayed, self.is_relayed);
        if let Some(n) = start.provenance.exchange {
            let key = (n, start.at);
            start.marks.add_if(Mark::Retry, self.history.retries.contains(&key));
            let session_offset = || self.history.fetch_offsets.get(&key).copied();
            start.fetch_offset = start.fetch_offset.or_else(session_offset);
        }
        if start.overview.attributes.is_transactional()
            && let Some((batch, offset)) = start.overview.batch.zip(start.base_offset)
        {
            let partition = self.history.clusters.partition(self.cluster, start.provenance);
            let writer = Writer::new(partition, batch.producer_id);
            match self.history.transactions.abort(writer, offset) {
                Some(Abort::Certain) => start.marks.add_if(Mark::Aborted, true),
                Some(Abort::Possible(n)) => start.possible_abort = Some(n),
                None => {}
            }
        }
    }
}
