//! Accumulates transaction timelines, indexed by transactional id and producer id.

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    sync::Arc,
};

use super::{
    Event, Outcome, Producer, Transaction, TransactionEventKind, Transactional, Transactions,
};
use crate::analysis::history::{failure::Failure, fields::Fields};
use crate::protocol::explain::Cluster;
use crate::protocol::schema::{
    ApiKey,
    error_codes::{INVALID_PRODUCER_EPOCH, PRODUCER_FENCED},
};
use crate::source::session::{Exchange, Index, Session};

/// A producer id and its epoch.
pub(super) type ProducerIdAndEpoch = (i64, i64);

/// Producer index, epoch, topic and partition.
type SequenceKey = (usize, i64, Box<str>, i32);

/// The transaction timelines under construction.
pub(super) struct TransactionsBuilder<'s> {
    pub(super) session: &'s Session,
    pub(super) index: &'s Index,
    cluster: Arc<Cluster>,
    result: Transactions,
    by_id: HashMap<Box<str>, usize>,
    by_producer: HashMap<i64, usize>,
    /// By coordinator connection, the transactional ids used since the connection's last gap.
    by_coordinator: HashMap<u32, BTreeSet<usize>>,
    /// Topic, partition and offset of each marker fetched so far.
    pub(super) markers: HashSet<(Box<str>, i32, i64)>,
    /// Index into [`Producer::sequences`] for each partition and epoch.
    pub(super) sequences: HashMap<SequenceKey, usize>,
    /// Base sequences of batches that got an error and have not been counted yet.
    pub(super) rejected: HashSet<(SequenceKey, i32)>,
}

impl<'s> TransactionsBuilder<'s> {
    pub(super) fn new(session: &'s Session, index: &'s Index) -> TransactionsBuilder<'s> {
        TransactionsBuilder {
            session,
            index,
            cluster: session.cluster(),
            result: Transactions::default(),
            by_id: HashMap::new(),
            by_producer: HashMap::new(),
            by_coordinator: HashMap::new(),
            markers: HashSet::new(),
            sequences: HashMap::new(),
            rejected: HashSet::new(),
        }
    }

    pub(super) fn finish(mut self) -> Transactions {
        for entry in &mut self.result.ids {
            entry.events.sort_by_key(|event| event.time);
        }
        for producer in &mut self.result.producers {
            producer.faults.sort_by_key(|fault| fault.time);
        }
        self.result
    }

    /// Returns the index of a transactional id, creating it if needed.
    pub(super) fn id(&mut self, id: &str, exchange: &Exchange) -> usize {
        let at = match self.by_id.get(id) {
            Some(&at) => at,
            None => {
                self.result.ids.push(Transactional { id: id.into(), ..Transactional::default() });
                self.by_id.insert(id.into(), self.result.ids.len() - 1);
                self.result.ids.len() - 1
            }
        };
        let index = self.index;
        if let (Some(entry), Some(client)) = (self.result.ids.get_mut(at), exchange.client_id) {
            entry.clients.insert(index.name(client).into());
        }
        let api = exchange.api_key();
        // These do not use the producer's coordinator connection: Produce and TxnOffsetCommit go to
        // other brokers, and AddPartitionsToTxn v4+ is sent by brokers.
        let bypasses_coordinator = match (api, exchange.api) {
            (ApiKey::ADD_PARTITIONS_TO_TXN, Some((_, version))) => version >= 4,
            _ => matches!(api, ApiKey::PRODUCE | ApiKey::TXN_OFFSET_COMMIT),
        };
        if let Some(entry) = self.result.ids.get_mut(at) {
            match (api, exchange.api) {
                (ApiKey::END_TXN, Some((_, version))) => entry.bumps_epoch = version >= 5,
                (ApiKey::PRODUCE, Some((_, version))) => entry.bumps_epoch = version >= 12,
                _ => {}
            }
            if !bypasses_coordinator {
                entry.coordinator = Some(exchange.connection);
            }
            if let Some(connection) = entry.coordinator {
                self.by_coordinator.entry(connection).or_default().insert(at);
            }
        }
        at
    }

    /// Marks the open transactions on a coordinator connection as having an unknown outcome,
    /// because an uncaptured request may have ended them.
    pub(super) fn abandon_open_on(&mut self, connection: u32) {
        for at in self.by_coordinator.remove(&connection).unwrap_or_default() {
            if let Some(entry) =
                self.transactional_mut(at).filter(|entry| entry.coordinator == Some(connection))
            {
                entry.abandon_open();
            }
        }
    }

    pub(super) fn transactional_mut(&mut self, id: usize) -> Option<&mut Transactional> {
        self.result.ids.get_mut(id)
    }

    /// Returns the index of a producer, creating it if needed; `None` for -1 (no producer id).
    pub(super) fn producer(&mut self, producer_id: i64) -> Option<usize> {
        if producer_id < 0 {
            return None;
        }
        if let Some(&at) = self.by_producer.get(&producer_id) {
            return Some(at);
        }
        self.result.producers.push(Producer { producer_id, ..Producer::default() });
        let at = self.result.producers.len() - 1;
        self.by_producer.insert(producer_id, at);
        Some(at)
    }

    pub(super) fn producer_mut(&mut self, at: usize) -> Option<&mut Producer> {
        self.result.producers.get_mut(at)
    }

    /// Records that a client used a producer id, with or without a transactional id.
    pub(super) fn link_producer(
        &mut self,
        producer_id: i64,
        id: Option<usize>,
        exchange: &Exchange,
    ) {
        let index = self.index;
        let transactional_id = id.and_then(|id| self.result.ids.get(id));
        let transactional_id = transactional_id.map(|entry| entry.id.clone());
        let producer = self.producer(producer_id);
        let Some(producer) = producer.and_then(|at| self.result.producers.get_mut(at)) else {
            return;
        };
        producer.transactional_id = transactional_id.or(producer.transactional_id.take());
        if let Some(client) = exchange.client_id {
            producer.clients.insert(index.name(client).into());
        }
    }

    /// The transactional id that a producer id belongs to.
    pub(super) fn id_of(&self, producer_id: i64) -> Option<usize> {
        let at = *self.by_producer.get(&producer_id)?;
        let id = self.result.producers.get(at)?.transactional_id.as_ref()?;
        self.by_id.get(id).copied()
    }

    /// The topic of an array element, which identifies it by the field `name` or by topic id.
    pub(super) fn topic(&self, row: &Fields, name: &str) -> Box<str> {
        let text = row.text(name).filter(|text| !text.is_empty());
        match (text, row.id("TopicId")) {
            (Some(text), _) => text.into(),
            (None, Some(id)) => self.cluster.topic_or_id(id).into(),
            (None, None) => "".into(),
        }
    }

    /// Returns the index of the open transaction, starting one if there is none.
    pub(super) fn begin(
        &mut self,
        id: usize,
        (producer_id, epoch): ProducerIdAndEpoch,
        exchange: &Exchange,
    ) -> Option<usize> {
        let entry = self.result.ids.get_mut(id)?;
        entry.reach_epoch((producer_id, epoch));
        // Once EndTxn is sent the transaction is over, even if the response was not captured.
        let open = entry.open.filter(|&open| {
            let transaction = entry.transactions.get(open);
            transaction.is_some_and(|transaction| transaction.outcome == Outcome::Open)
        });
        let at = match open {
            Some(open) => open,
            None => {
                entry.transactions.push(Transaction {
                    producer_id,
                    epoch,
                    begun: Some(exchange.time()),
                    first: exchange.n,
                    last: exchange.n,
                    ..Transaction::default()
                });
                entry.transactions.len() - 1
            }
        };
        entry.open = Some(at);
        if let Some(transaction) = entry.transactions.get_mut(at) {
            transaction.last = exchange.n;
        }
        Some(at)
    }

    /// The open transaction of a transactional id.
    pub(super) fn open(&mut self, id: usize) -> Option<&mut Transaction> {
        let entry = self.result.ids.get_mut(id)?;
        entry.transactions.get_mut(entry.open?)
    }

    /// Ends the open transaction of an id.
    pub(super) fn close(&mut self, id: usize, time: i64, n: u32, outcome: Outcome) {
        if let Some(transaction) = self.open(id)
            && (outcome, transaction.outcome) != (Outcome::Replaced, Outcome::Ending)
        {
            transaction.ended = Some(time);
            transaction.last = n;
            transaction.outcome = outcome;
        }
        if let Some(entry) = self.result.ids.get_mut(id) {
            entry.open = None;
        }
    }

    pub(super) fn event(
        &mut self,
        id: usize,
        (time, n): (i64, u32),
        transaction: Option<usize>,
        what: TransactionEventKind,
    ) {
        if let Some(entry) = self.result.ids.get_mut(id) {
            entry.events.push(Event { time, n, transaction, what });
        }
    }

    /// Adds an event for each error code, merging consecutive repeats. A fencing error also ends
    /// the producer's transaction.
    pub(super) fn errors(
        &mut self,
        id: usize,
        producer_and_epoch: ProducerIdAndEpoch,
        exchange: &Exchange,
        codes: &[i16],
    ) {
        for failure in codes.iter().filter_map(|&code| Failure::of(exchange, code)) {
            let Some(entry) = self.result.ids.get_mut(id) else {
                return;
            };
            let at = (failure.last_time, failure.last);
            let open = entry.open;
            let is_counted = match entry.events.last_mut().map(|event| &mut event.what) {
                Some(TransactionEventKind::Failed(before)) => before.merge(&failure),
                _ => false,
            };
            if !is_counted {
                self.event(id, at, open, TransactionEventKind::Failed(failure));
            }
            let is_same_producer = self
                .open(id)
                .is_some_and(|open| (open.producer_id, open.epoch) == producer_and_epoch);
            if is_fencing(exchange, failure.code) && is_same_producer {
                self.close(id, at.0, at.1, Outcome::Fenced);
            }
        }
    }
}

/// Whether an error is fatal to the producer. A transaction timeout also bumps the epoch: Produce
/// then fails with INVALID_PRODUCER_EPOCH, and the producer may abort and continue.
fn is_fencing(exchange: &Exchange, code: i16) -> bool {
    let api = exchange.api.map(|(key, version)| (ApiKey(key), version));
    match api {
        Some((ApiKey::PRODUCE, _)) => code == PRODUCER_FENCED,
        // Sent by a broker, which passes either error on as INVALID_PRODUCER_EPOCH.
        Some((ApiKey::ADD_PARTITIONS_TO_TXN, 4..)) => false,
        _ => matches!(code, INVALID_PRODUCER_EPOCH | PRODUCER_FENCED),
    }
}

/// Collects topic-partitions from topic elements whose `partitions` field is an array of indexes.
pub(super) fn topic_partitions<'f>(
    builder: &TransactionsBuilder<'_>,
    rows: impl Iterator<Item = &'f Fields>,
    partitions: &str,
) -> BTreeSet<(Box<str>, i32)> {
    let mut entry = BTreeSet::new();
    for row in rows {
        let topic = builder.topic(row, "Name");
        for partition in row.ints(partitions) {
            if let Ok(partition) = partition.try_into() {
                entry.insert((topic.clone(), partition));
            }
        }
    }
    entry
}
