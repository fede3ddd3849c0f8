//! Collects what other exchanges say about a batch: that it is a retry, that its transaction was
//! aborted, or the offset at which its fetch session asked for it.
//!
//! A batch is marked only on evidence: one whose transaction ends outside the input is not.

use std::{mem, ops::ControlFlow, sync::Arc};

use foldhash::HashMap;

use super::{
    clusters::Clusters,
    coordinator::{EndTxn, Moment, RequestGaps},
    fetch_sessions::{FIRST_SESSION_VERSION, FetchSessions, SessionKey},
    record::{Flow, Mark, Provenance, Record},
    retries::{Attempt, RepeatedSequences, Retries},
    scan::Scan,
    sink::BatchMarks,
    transactions::{Abort, End, PartitionKey, Produced, ProducerKey, Transactions, Writer},
    visitor::{BatchStart, Visitor},
};
use crate::protocol::records::ControlType;
use crate::protocol::schema::ApiKey;
use crate::source::log_segment::Batch;
use crate::source::session::{Exchange, Index, Session};

/// Bounds the history of live input to some tens of megabytes.
const MAX_LIVE_FACTS: usize = 400_000;

/// The retries and aborts among the exchanges or stored batches added so far.
#[derive(Debug, Default)]
pub(crate) struct History {
    clusters: Clusters,
    /// The cluster of the exchange being added. Stored batches are all in cluster 0.
    cluster: usize,
    retries: Retries,
    sequences: RepeatedSequences,
    transactions: Transactions,
    request_gaps: RequestGaps,
    fetch_sessions: FetchSessions,
    /// The fetch offset of each batch that starts before it, if only the session gives it. The key
    /// is the exchange number and the position of the batch.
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
        let clusters = Clusters::of(session, index);
        let retries = Retries::of(session, index, |exchange| clusters.cluster_of(exchange));
        let mut history = History { clusters, retries, ..History::default() };
        for exchange in index.exchanges() {
            history.add_batches_and_ends(session, index, &exchange);
        }
        history
    }

    /// Adds the next exchange.
    pub(crate) fn add_exchange(&mut self, session: &Session, index: &Index, exchange: &Exchange) {
        self.clusters.add(session, exchange);
        self.add_batches_and_ends(session, index, exchange);
        if exchange.api_key() == ApiKey::PRODUCE {
            let cluster_of = |exchange: &Exchange| self.clusters.cluster_of(exchange);
            self.retries.add(session, index, &session.relays(index), exchange, cluster_of);
        }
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
                let _ = Scan::UNMARKED.exchange(session, index, exchange, self);
                self.sequences.finish_exchange(session, index, exchange.n);
            }
        }
    }

    /// Forgets the marks of the first `n` exchanges, which have left the window. Evidence that has
    /// piled up is forgotten too, which can only cost marks.
    pub(crate) fn discard(&mut self, n: usize) {
        self.retries.discard(n);
        self.sequences.discard(n);
        self.fetch_offsets.retain(|&(exchange, _), _| exchange as usize > n);
        if self.clusters.len() > MAX_LIVE_FACTS {
            self.clusters = Clusters::default();
            self.forget_evidence();
        }
        let n_facts = self.sequences.n_pending()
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
            sequences: mem::take(&mut self.sequences).without_pending(),
            fetch_offsets: mem::take(&mut self.fetch_offsets),
            ..History::default()
        };
    }

    /// Adds the next stored batch, which consists of `bytes`.
    pub(crate) fn add_batch(&mut self, provenance: &Arc<Provenance>, batch: &Batch, bytes: &[u8]) {
        let attributes = batch.overview.map(|overview| overview.attributes);
        if !self.readers.is_empty() || attributes.is_some_and(|bits| bits.is_transactional()) {
            let _ = Scan::UNMARKED.batch(provenance, batch, bytes, self);
        }
    }

    fn end_txn(&mut self, session: &Session, index: &Index, exchange: &Exchange) {
        let Some(request) = EndTxn::of(session, index, exchange) else {
            return;
        };
        let end = if request.is_committed == Some(false) {
            End::Abort { complete_since: self.request_gaps.complete_since(index, exchange) }
        } else {
            End::Commit
        };
        let producer =
            ProducerKey { cluster: self.cluster, id: request.producer_id, epoch: request.epoch };
        self.transactions.add_end(producer, Moment::of(exchange), end);
    }

    fn add_produced(&mut self, start: &BatchStart<'_>) {
        let BatchStart { provenance, overview, .. } = *start;
        let Some(batch) = overview.batch.filter(|batch| batch.producer_id >= 0) else {
            return;
        };
        let partition = self.clusters.partition(self.cluster, provenance);
        let writer = Writer::new(partition, batch.producer_id);
        if self.sequences.add(writer.clone(), start, self.correlation_id, self.response_time)
            && overview.attributes.is_transactional()
            && let Some(offset) = start.base_offset
        {
            let produced = Produced {
                sent: Moment {
                    time: provenance.time.unwrap_or_default(),
                    exchange: provenance.exchange.unwrap_or_default(),
                },
                epoch: batch.producer_epoch,
                next_offset: offset.saturating_add(batch.records_count.max(1).into()),
            };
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
            start.marks.add_if(Mark::Retry, self.history.sequences.contains(n, start.at));
            start.may_have_retries = self.history.retries.has_links(n);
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

    fn is_retry(&self, exchange: u32, ordinal: u32) -> bool {
        self.history.retries.is_retry(Attempt { exchange, ordinal })
    }
}
