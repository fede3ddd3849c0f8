//! Accumulates transaction timelines, indexed by cluster and by transactional id or producer id.

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    sync::Arc,
};

use super::{
    Event, Outcome, Producer, Transaction, TransactionEventKind, Transactional, Transactions,
    epochs::{ProducerIdAndEpoch, is_fatal_error, is_verification},
};
use crate::analysis::history::{failure::Failure, fields::Fields};
use crate::protocol::explain::Cluster;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Index, Session, TopicInstance, TopicInstances};

/// Identifies a run of sequence numbers: the producer's index, its epoch, the topic and the
/// partition.
type SequenceKey = (usize, i64, (Box<str>, TopicInstance), i32);

/// The transaction timelines under construction.
pub(super) struct TransactionsBuilder<'s> {
    pub(super) session: &'s Session,
    pub(super) index: &'s Index,
    topic_names: Arc<Cluster>,
    result: Transactions,
    /// The number of the cluster that answers the exchange being added.
    pub(super) cluster: usize,
    pub(super) instances: &'s TopicInstances,
    /// Indices into [`Transactions::ids`], by cluster and transactional id.
    by_id: HashMap<(usize, Box<str>), usize>,
    /// Indices into [`Transactions::producers`], by cluster and producer id.
    by_producer: HashMap<(usize, i64), usize>,
    /// By coordinator connection, the transactional ids used since the connection's last gap.
    by_coordinator: HashMap<u32, BTreeSet<usize>>,
    /// Cluster, topic, partition and offset of each marker fetched so far.
    pub(super) markers: HashSet<(usize, Box<str>, i32, i64)>,
    /// Index into [`Producer::sequences`] for each partition and epoch.
    pub(super) sequences: HashMap<SequenceKey, usize>,
    /// Base sequences of batches that got an error and have not been counted yet.
    pub(super) rejected: HashSet<(SequenceKey, i32)>,
}

impl<'s> TransactionsBuilder<'s> {
    pub(super) fn new(
        session: &'s Session,
        index: &'s Index,
        instances: &'s TopicInstances,
    ) -> TransactionsBuilder<'s> {
        TransactionsBuilder {
            session,
            index,
            topic_names: session.cluster(),
            result: Transactions::default(),
            cluster: 0,
            instances,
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
            entry.epochs.finish();
            entry.events.sort_by_key(|event| event.time);
        }
        for producer in &mut self.result.producers {
            producer.faults.sort_by_key(|fault| fault.time);
        }
        self.result
    }

    /// Returns the index of a transactional id, creating it if needed.
    pub(super) fn id(&mut self, id: &str, exchange: &Exchange) -> usize {
        let at = *self.by_id.entry((self.cluster, id.into())).or_insert_with(|| {
            self.result.ids.push(Transactional {
                id: id.into(),
                cluster: self.cluster,
                ..Transactional::default()
            });
            self.result.ids.len() - 1
        });
        let api = exchange.api_key();
        // Produce and TxnOffsetCommit go to other brokers than the transaction coordinator, and
        // verifications come from brokers, so none of them shows the producer's connection to it.
        let bypasses_coordinator =
            matches!(api, ApiKey::PRODUCE | ApiKey::TXN_OFFSET_COMMIT) || is_verification(exchange);
        if let Some(entry) = self.result.ids.get_mut(at) {
            entry.connections.insert(exchange.connection);
            if let Some(client) = exchange.client_id {
                entry.clients.insert(self.index.name(client).into());
            }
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
        if let Some(&at) = self.by_producer.get(&(self.cluster, producer_id)) {
            return Some(at);
        }
        self.result.producers.push(Producer { producer_id, ..Producer::default() });
        let at = self.result.producers.len() - 1;
        self.by_producer.insert((self.cluster, producer_id), at);
        Some(at)
    }

    pub(super) fn producer_mut(&mut self, at: usize) -> Option<&mut Producer> {
        self.result.producers.get_mut(at)
    }

    /// Records that a client used a producer id, with or without a transactional id.
    pub(super) fn record_producer_use(
        &mut self,
        producer_id: i64,
        id: Option<usize>,
        exchange: &Exchange,
    ) {
        let index = self.index;
        let transactional_id =
            id.and_then(|id| self.result.ids.get(id)).map(|entry| entry.id.clone());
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
        let at = *self.by_producer.get(&(self.cluster, producer_id))?;
        let id = self.result.producers.get(at)?.transactional_id.as_ref()?;
        self.by_id.get(&(self.cluster, id.clone())).copied()
    }

    /// The topic of an array element, which identifies it by the field `name` or by topic id.
    pub(super) fn topic(&self, row: &Fields, name: &str) -> Box<str> {
        let text = row.text(name).filter(|text| !text.is_empty());
        match (text, row.id("TopicId")) {
            (Some(text), _) => text.into(),
            (None, Some(id)) => self.topic_names.topic_or_id(id).into(),
            (None, None) => "".into(),
        }
    }

    /// Returns the index of the open transaction, starting one if there is none.
    pub(super) fn begin(
        &mut self,
        id: usize,
        producer: ProducerIdAndEpoch,
        exchange: &Exchange,
    ) -> Option<usize> {
        let entry = self.result.ids.get_mut(id)?;
        entry.reach_epoch(producer);
        // Once EndTxn is sent the transaction is over, even if the response was not captured.
        let open = entry.open.filter(|&open| {
            let transaction = entry.transactions.get(open);
            transaction.is_some_and(|transaction| transaction.outcome == Outcome::Open)
        });
        let at = match open {
            Some(open) => open,
            None => {
                entry.transactions.push(Transaction {
                    producer_id: producer.id,
                    epoch: producer.epoch,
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
        time: i64,
        n: u32,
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
        producer: ProducerIdAndEpoch,
        exchange: &Exchange,
        codes: &[i16],
    ) {
        if let Some(entry) = self.transactional_mut(id) {
            entry.epochs.add_errors(exchange, producer, codes);
        }
        for failure in codes.iter().filter_map(|&code| Failure::of(exchange, code)) {
            let Some(entry) = self.result.ids.get_mut(id) else {
                return;
            };

            let open = entry.open;
            let is_counted = match entry.events.last_mut().map(|event| &mut event.what) {
                Some(TransactionEventKind::Failed(before)) => before.merge(&failure),
                _ => false,
            };
            if !is_counted {
                self.event(
                    id,
                    failure.last_time,
                    exchange.n,
                    open,
                    TransactionEventKind::Failed(failure),
                );
            }
            let is_same_producer = self.open(id).is_some_and(|open| open.producer() == producer);
            if is_fatal_error(exchange.api_key(), failure.code)
                && !is_verification(exchange)
                && is_same_producer
            {
                self.close(id, failure.last_time, exchange.n, Outcome::Fenced);
            }
        }
    }
}

/// Collects topic-partitions from topic elements whose `partitions` field is an array of indexes.
pub(super) fn topic_partitions<'f>(
    builder: &TransactionsBuilder<'_>,
    rows: impl Iterator<Item = &'f Fields>,
    partitions: &str,
) -> BTreeSet<(Box<str>, i32)> {
    let mut collected = BTreeSet::new();
    for row in rows {
        let topic = builder.topic(row, "Name");
        for partition in row.ints(partitions) {
            if let Ok(partition) = partition.try_into() {
                collected.insert((topic.clone(), partition));
            }
        }
    }
    collected
}
