//! Builds a timeline for each transactional id and tracks producer sequence numbers (KIP-98,
//! KIP-890).
//!
//! Transactional ids and producer ids are unique only within a cluster. A producer id belongs to a
//! transactional id if any captured request names both. As on a broker, a partition's sequence
//! numbers must be contiguous within a producer epoch. The first captured number is accepted as is,
//! and rejected batches are not counted.

mod builder;
mod epochs;
mod gaps;
mod markers;
mod produce;
mod requests;
mod sequences;

use std::collections::BTreeSet;

use super::{ExchangeFilter, failure::Failure, topology::Topology, usable::usable_exchange};
use crate::protocol::schema::ApiKey;
use crate::source::session::{ClientClusters, Index, Session};

use epochs::ProducerIdAndEpoch;
pub(crate) use epochs::{Epochs, is_epoch_error};
pub(crate) use sequences::{Sequence, SequenceAnomaly, SequenceAnomalyKind};

/// The transactions and producers in a capture.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Transactions {
    /// The transactional ids, in order of first appearance.
    pub ids: Vec<Transactional>,
    /// All producers, including the transactional ones.
    pub producers: Vec<Producer>,
}

/// The timeline of one transactional id.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Transactional {
    pub id: Box<str>,
    /// The client ids that used the transactional id.
    pub clients: BTreeSet<Box<str>>,
    pub timeout_ms: Option<i64>,
    pub transactions: Vec<Transaction>,
    /// The events of the transactional id, sorted by time.
    pub events: Vec<Event>,
    pub(crate) epochs: Epochs,
    /// The number of the cluster. Another cluster may have the same id.
    pub(crate) cluster: usize,
    /// The connections that named the transactional id.
    pub(crate) connections: BTreeSet<u32>,
    /// Index of the open transaction.
    pub(super) open: Option<usize>,
    /// The connection of the producer's latest request to its transaction coordinator.
    pub(super) coordinator: Option<u32>,
    /// Whether the producer uses transaction version 2, in which every commit or abort bumps the
    /// epoch (KIP-890).
    pub(super) bumps_epoch: bool,
    /// The time of the capture's last exchange; `None` if a filter hides the end of a transaction.
    observed_until: Option<i64>,
}

/// One transaction of a producer, from its first added partition to its commit or abort.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Transaction {
    pub producer_id: i64,
    pub epoch: i64,
    /// When the transaction's first partition or group was added, in nanoseconds since 1970; `None`
    /// if that was not captured.
    pub begun: Option<i64>,
    /// Time of the response that ended the transaction, normally to EndTxn.
    pub ended: Option<i64>,
    /// Number of the transaction's first exchange.
    pub first: u32,
    /// Number of the transaction's last exchange.
    pub last: u32,
    pub partitions: BTreeSet<(Box<str>, i32)>,
    /// The consumer groups whose offsets the transaction commits.
    pub groups: BTreeSet<Box<str>>,
    pub batches: u64,
    pub records: u64,
    pub outcome: Outcome,
}

/// How a transaction ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// The transaction is still open at the end of the capture.
    #[default]
    Open,
    /// EndTxn was sent, but the capture has no response.
    Ending,
    Committed,
    Aborted,
    /// A coordinator rejected the producer's epoch, so the producer cannot continue.
    Fenced,
    /// The transactional id was initialised again, which aborts the open transaction.
    Replaced,
    /// The transaction's end may be in uncaptured data. Later activity counts as a new transaction.
    Unknown,
}

impl Outcome {
    /// The name used in text and JSON output.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Outcome::Open => "open",
            Outcome::Ending => "ending",
            Outcome::Committed => "committed",
            Outcome::Aborted => "aborted",
            Outcome::Fenced => "fenced",
            Outcome::Replaced => "replaced",
            Outcome::Unknown => "unknown",
        }
    }
}

impl Transactional {
    /// Whether the capture shows where one transaction ends and the next begins: it has the
    /// producer's requests to the coordinator, or each transaction has its own epoch.
    pub(crate) fn shows_ends(&self) -> bool {
        self.coordinator.is_some() || self.bumps_epoch
    }

    /// For how many nanoseconds a transaction had been open when the capture ended.
    pub(crate) fn age(&self, transaction: &Transaction) -> Option<i64> {
        let is_open = transaction.outcome == Outcome::Open && self.shows_ends();
        Some(self.observed_until.filter(|_| is_open)? - transaction.begun?)
    }

    /// Closes the open transaction with an unknown outcome, because its end was not captured.
    fn abandon_open(&mut self) {
        let open = self.open.take().and_then(|open| self.transactions.get_mut(open));
        if let Some(transaction) = open.filter(|open| open.outcome == Outcome::Open) {
            transaction.outcome = Outcome::Unknown;
        }
    }

    /// Closes the open transaction with an unknown outcome if its producer now uses a later epoch.
    /// With KIP-890, each transaction has its own epoch.
    fn reach_epoch(&mut self, producer: ProducerIdAndEpoch) {
        let open = self.open.and_then(|open| self.transactions.get(open));
        if open.is_some_and(|open| open.producer_id == producer.id && open.epoch < producer.epoch) {
            self.abandon_open();
        }
    }
}

impl Transaction {
    fn producer(&self) -> ProducerIdAndEpoch {
        ProducerIdAndEpoch { id: self.producer_id, epoch: self.epoch }
    }

    /// Duration in nanoseconds, if both the start and the end were captured.
    pub(crate) fn duration(&self) -> Option<i64> {
        Some(self.ended? - self.begun?)
    }
}

/// An event on a transactional id's timeline.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Event {
    /// Nanoseconds since 1970.
    pub time: i64,
    /// The exchange number.
    pub n: u32,
    /// Index into [`Transactional::transactions`].
    pub transaction: Option<usize>,
    pub what: TransactionEventKind,
}

/// The kind of a transaction event, with its details.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum TransactionEventKind {
    /// InitProducerId returned a producer id and epoch.
    Initialised { producer_id: i64, epoch: i64 },
    /// AddPartitionsToTxn added partitions to the transaction.
    Partitions(BTreeSet<(Box<str>, i32)>),
    /// AddOffsetsToTxn added a group.
    Group(Box<str>),
    /// TxnOffsetCommit wrote offsets for a group.
    Offsets { group: Box<str>, partitions: BTreeSet<(Box<str>, i32)> },
    /// One or more consecutive Produce requests wrote batches.
    Produced {
        partitions: BTreeSet<(Box<str>, i32)>,
        batches: u64,
        records: u64,
        requests: u64,
        last_time: i64,
    },
    /// EndTxn succeeded, or has no response in the capture.
    Ended { commits: bool, is_answered: bool },
    /// The coordinator sent WriteTxnMarkers.
    MarkersWritten { commits: bool, partitions: BTreeSet<(Box<str>, i32)> },
    /// A consumer fetched the marker of a partition.
    MarkerFetched { commits: bool, topic: Box<str>, partition: i32, offset: i64 },
    /// Consecutive responses with the same API and error code.
    Failed(Failure),
}

/// The activity of one producer id.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Producer {
    pub producer_id: i64,
    /// The producer's transactional id, if a captured request names it together with the producer
    /// id.
    pub transactional_id: Option<Box<str>>,
    pub clients: BTreeSet<Box<str>>,
    /// Sequences by partition and epoch.
    pub sequences: Vec<Sequence>,
    /// Sequence anomalies, sorted by time.
    pub faults: Vec<SequenceAnomaly>,
    /// Number of the producer's transaction markers that consumers fetched.
    pub markers: u64,
}

/// Builds the timelines of transactional ids and producers, separately for each cluster of `topology`.
pub(crate) fn transactions(
    session: &Session,
    index: &Index,
    topology: &Topology,
    keep: ExchangeFilter<'_>,
) -> Transactions {
    let mut clients = ClientClusters::default();
    for snapshot in &topology.snapshots {
        clients.add(&snapshot.exchange, snapshot.cluster());
    }
    let mut builder = builder::TransactionsBuilder::new(session, index, &topology.instances);
    let mut gaps = gaps::GapDetector::default();
    let copies = session.relays(index).copies(index, keep);
    for exchange in index.exchanges_by_time().filter(|it| !copies.contains(&it.connection)) {
        let api = exchange.api_key();
        let usable = usable_exchange(session, &exchange);
        if gaps.may_hide_end(&exchange)
            || usable.is_none() && matches!(api, ApiKey::END_TXN | ApiKey::INIT_PRODUCER_ID)
        {
            builder.abandon_open_on(exchange.connection);
        }
        let Some(exchange) = usable.filter(|_| keep(&exchange)) else {
            continue;
        };
        builder.cluster = clients.cluster_of(&topology.instances, &exchange);
        match api {
            ApiKey::PRODUCE => produce::produce(&mut builder, &exchange),
            ApiKey::INIT_PRODUCER_ID => requests::init_producer_id(&mut builder, &exchange),
            ApiKey::ADD_PARTITIONS_TO_TXN => requests::add_partitions(&mut builder, &exchange),
            ApiKey::ADD_OFFSETS_TO_TXN => requests::add_offsets(&mut builder, &exchange),
            ApiKey::TXN_OFFSET_COMMIT => requests::offset_commit(&mut builder, &exchange),
            ApiKey::END_TXN => requests::end_txn(&mut builder, &exchange),
            ApiKey::WRITE_TXN_MARKERS => markers::write_txn_markers(&mut builder, &exchange),
            ApiKey::FETCH if exchange.records > 0 => markers::fetch(&mut builder, &exchange),
            _ => {}
        }
    }
    let mut found = builder.finish();
    let hides_end = index.exchanges().any(|it| it.api_key() == ApiKey::END_TXN && !keep(&it));
    let observed_until = index.times().map(|(_, end)| end).filter(|_| !hides_end);
    found.ids.iter_mut().for_each(|id| id.observed_until = observed_until);
    found
}
