//! Indexes a capture into [`Exchange`]s, each a request with its response, and loads their messages
//! on demand.
//!
//! Exchanges are numbered in the order in which their requests completed; a response without a
//! request is an exchange of its own. Other threads can read the [`Index`] while it is being built,
//! and a pipe is indexed as data arrives.
//!
//! Packets flow from `pipeline` through `indexer` to `connection` (with `tls` for decryption) and
//! into `index`. `summary` adds topics and error codes, and `retrieve` reads messages back.
//!
//! Invariant: the index holds no payload. A message is a reference of a few dozen bytes into the
//! capture, and is reassembled when it is needed. The [`Summariser`] sees each message once.

mod brokers;
mod config_topics;
mod connection;
mod derived;
mod empty_capture;
mod excerpt;
mod index;
mod indexer;
mod libraries;
mod misread;
mod packet_scan;
mod pipeline;
mod position;
mod reading;
mod record_counter;
mod redaction;
mod relays;
mod repeated_metadata;
pub(crate) mod results;
mod retrieve;
mod rewrite;
mod software;
mod stream_event;
mod summary;
mod tcp_segments;
mod tls;
mod topic_ids;
mod window;

#[cfg(test)]
mod tests;

pub(crate) use brokers::{canonical, canonical_server, host_address};
pub(crate) use excerpt::{Changes, Excerpt};
pub(crate) use index::Software;
pub use index::{
    Connection, Exchange, Index, Kind, Message, NameId, Note, ProxyHeader, Status, Subject,
    Termination,
};
pub(crate) use index::{InferredNames, Precision, TcpTrouble};
pub(crate) use libraries::{Libraries, Library};
pub(crate) use packet_scan::{WriteOptions, write_all_packets};
pub(crate) use position::Position;
pub(crate) use reading::LastPacket;
#[cfg(feature = "internals")]
pub(crate) use redaction::write_redacted_capture;
pub(crate) use redaction::{RedactedCopy, unconfirmed_exchanges};
pub(crate) use relays::{MAX_RELAY_DELAY, Relays};
pub(crate) use retrieve::{
    ClientClusters, Entity, Partition, PartitionReader, PartitionRow, PartitionRules, Projection,
    SharedClusterIds, Splits, TopicInstance, TopicInstances,
};
pub use retrieve::{DecodedMessage, Origin, ReassembledMessage};
pub(crate) use rewrite::Selection;
pub(crate) use software::ClientSoftware;
pub use summary::{Facts, NoSummary, SchemaSummariser, Summariser};
pub(crate) use tcp_segments::{
    AnalysisFlag, MAX_SEGMENTS, SegmentPacket, TcpFlags, TcpSegment, Window,
};
pub use tls::{KeyLogError, KeyLogFile};
pub(crate) use topic_ids::{read_topic_ids, unresolved_note};

pub use crate::protocol::schema::Direction;
pub use crate::traffic::capture::{
    BOOKMARKS_EXTENSION, Capture, CaptureWarning, Error, Finder, Input, MappedFile,
};
pub(crate) use crate::traffic::capture::{FailureKind, ResetCause};
pub(crate) use crate::traffic::flow::{
    Acks, Close, End, Handshake, LateAck, MAX_STALLS, Stall, StallCause, Timeline,
};
pub use crate::traffic::flow::{Endpoint, GapCause};
pub use crate::traffic::kafka::{Protocol, Side};
pub use crate::traffic::tls::{Alert, DecryptionFailure, Suite, Version};
pub(crate) use crate::traffic::tls::{Outline, Peer};

use std::mem;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::Duration;

use parking_lot::{Mutex, RwLock, RwLockReadGuard, RwLockWriteGuard};

use crate::protocol::decode::Contexts;
use crate::protocol::explain::Cluster;
use crate::protocol::schema::Catalogue;
use crate::protocol::wire::asterisks;
use crate::traffic::kafka::Rules;
use index::SearchBudget;
use indexer::Indexer;
use pipeline::{
    MorePackets, OrderedPackets, PacketOrder, ReadAhead, Scheduler, SegmentReader, SummaryQueue,
};
use retrieve::NatAliases;
use summary::SummaryWorker;
use tls::DecryptedRecords;
use window::{Marks, SharedWindow};

/// Options for indexing a capture.
#[derive(Clone, Debug)]
pub struct Options {
    /// Server ports to analyse; empty for all.
    pub ports: Vec<u16>,
    /// The schemas used to recognise messages.
    pub catalogue: &'static Catalogue,
    /// TLS secrets, in addition to those embedded in the inputs.
    pub keylog: Option<KeyLogFile>,
}

impl Default for Options {
    fn default() -> Self {
        Options { ports: Vec::new(), catalogue: Catalogue::current(), keylog: None }
    }
}

/// The progress of indexing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// Input bytes read so far.
    pub done: u64,
    /// Total input bytes; for a pipe, the bytes received so far.
    pub total: u64,
    /// Whether indexing has finished.
    pub finished: bool,
}

/// An open capture and its index.
#[derive(Debug)]
pub struct Session {
    capture: Capture,
    options: Options,
    rules: Rules,
    index: RwLock<Index>,
    /// Readers hold this while they wait for `index`, so the indexing thread can let them go first.
    reader_gate: RwLock<()>,
    decrypted: DecryptedRecords,
    nat_aliases: NatAliases,
    derived: derived::Derived,
    relay_scan: Mutex<relays::RelayScan>,
    /// Locked separately and only briefly, because messages are decoded with the index locked.
    cluster: Mutex<Arc<Cluster>>,
    /// Shared with the summariser.
    contexts: Contexts,
    /// Shared with the sessions of its excerpts.
    sound_exchanges: Arc<retrieve::SoundExchanges>,
    /// The names that the indexing thread has yet to put into the live index.
    offered_names: Mutex<Option<Arc<InferredNames>>>,
    search_budget: Arc<SearchBudget>,
    bytes_read: AtomicU64,
    last_packet: LastPacket,
    finished: AtomicBool,
    stopped: AtomicBool,
    abandoned: AtomicBool,
    /// The order in which packets must be read, once it is known.
    packet_order: OnceLock<PacketOrder>,
    numbering_final: AtomicBool,
    is_redacting: bool,
    /// For a redacted copy that a document of the original quotes.
    cited_numbers: OnceLock<redaction::Numbering>,
    lists_all_problems: AtomicBool,
    window: SharedWindow,
}

/// How often to check for a stop request while waiting for the input size to become known.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

impl Session {
    /// Opens the inputs without indexing them.
    ///
    /// # Errors
    /// An input cannot be read or is not a packet capture.
    pub fn open(inputs: &[Input], options: Options) -> Result<Session, Error> {
        Ok(Session::new(Capture::open(inputs.into(), None)?, options))
    }

    /// Indexes `capture`, which was written from the exchanges of this session.
    fn index_copy(&self, capture: Capture, options: Options) -> Session {
        let mut copy = Session::new(capture, options);
        copy.sound_exchanges = Arc::clone(&self.sound_exchanges);
        copy.run(&mut copy.summariser());
        copy
    }

    /// A session over an open capture.
    pub fn new(capture: Capture, options: Options) -> Session {
        let index = Index::for_ports(&options.ports);
        Session {
            capture,
            options,
            rules: Rules::Current,
            search_budget: Arc::clone(&index.search_budget),
            index: RwLock::new(index),
            reader_gate: RwLock::default(),
            offered_names: Mutex::default(),
            decrypted: DecryptedRecords::default(),
            nat_aliases: NatAliases::default(),
            derived: derived::Derived::default(),
            relay_scan: Mutex::default(),
            cluster: Mutex::default(),
            contexts: Contexts::default(),
            sound_exchanges: Arc::default(),
            bytes_read: AtomicU64::new(0),
            last_packet: LastPacket::default(),
            finished: AtomicBool::new(false),
            stopped: AtomicBool::new(false),
            abandoned: AtomicBool::new(false),
            packet_order: OnceLock::new(),
            numbering_final: AtomicBool::new(false),
            is_redacting: false,
            cited_numbers: OnceLock::new(),
            lists_all_problems: AtomicBool::new(false),
            window: SharedWindow::default(),
        }
    }

    /// The server ports that the user named; empty for all.
    pub(crate) fn ports(&self) -> &[u16] {
        &self.options.ports
    }

    /// Adds topic names from outside the capture, as given by `--topic-ids`. They reach the index
    /// only if it is built with [`Session::summariser`].
    pub(crate) fn with_cluster(mut self, cluster: Cluster) -> Session {
        self.cluster = Mutex::new(Arc::new(cluster));
        self
    }

    /// A summariser that starts with the names known to this session.
    pub(crate) fn summariser(&self) -> SchemaSummariser {
        let cluster = Cluster::clone(&self.cluster());
        SchemaSummariser::sharing(self.options.catalogue, cluster, self.contexts.clone())
    }

    /// Indexes the whole capture, or a pipe until it closes. Call this once. To read the index
    /// while it grows, call it on a separate thread.
    pub fn run(&self, summariser: &mut dyn Summariser) {
        while !self.capture.is_settled() && !self.stopped.load(Ordering::Relaxed) {
            self.capture.settle(POLL_INTERVAL);
        }
        if !pipeline::may_be_sorted(&self.capture) {
            self.set_packet_order(PacketOrder::File);
        }
        if self.run_pass(OrderedPackets::in_file_order(), summariser) == PacketOrder::Timestamp {
            let packets = OrderedPackets::in_timestamp_order(&self.capture);
            self.index_mut().clear();
            self.numbering_final.store(true, Ordering::Release);
            self.run_pass(packets, summariser);
        }
        self.finished.store(true, Ordering::Release);
    }

    /// Scans the packet timestamps, so that [`Session::is_numbering_final`] becomes true much
    /// sooner than through indexing alone. Call this on its own thread alongside [`Session::run`],
    /// once [`Capture::is_settled`] is true.
    pub fn prescan(&self) {
        if pipeline::may_be_sorted(&self.capture) {
            let is_wanted =
                || self.packet_order.get().is_none() && !self.stopped.load(Ordering::Relaxed);
            if let Some(order) = pipeline::prescan(&self.capture, is_wanted) {
                self.set_packet_order(order);
            }
        }
    }

    fn set_packet_order(&self, order: PacketOrder) {
        let is_first = self.packet_order.set(order).is_ok();
        if is_first && order == PacketOrder::File {
            self.numbering_final.store(true, Ordering::Release);
        }
    }

    /// Indexes `packets`. Returns [`PacketOrder::Timestamp`] if indexing must restart, sorted.
    fn run_pass(&self, packets: OrderedPackets, summariser: &mut dyn Summariser) -> PacketOrder {
        let reader = SegmentReader::new(&self.capture, &self.options.ports, packets)
            .with_rules(self.rules)
            .with_horizons();
        let read_ahead = if tls::waits_for_secrets(&self.capture) {
            // The secrets that a connection finds must not depend on thread timing.
            ReadAhead::Disabled
        } else {
            ReadAhead::Enabled
        };
        let summary_worker = SummaryWorker::new(summariser, &self.cluster);
        let scheduler = Scheduler::new(reader, read_ahead, summary_worker);
        thread::scope(|scope| {
            let _guard = scheduler.shutdown_guard();
            for _ in 0..Scheduler::n_worker_threads() {
                // This thread does the work of any that cannot start.
                drop(thread::Builder::new().spawn_scoped(scope, || scheduler.run_worker()));
            }
            let summaries = SummaryQueue::new(&scheduler);
            let indexer =
                Indexer::new(&self.capture, &self.options, self.rules, &self.decrypted, summaries);
            self.index_batches(indexer, &scheduler)
        })
    }

    fn index_batches(
        &self,
        mut indexer: Indexer<'_, '_>,
        scheduler: &Scheduler<'_>,
    ) -> PacketOrder {
        let (window, mut marks) = (self.capture.window(), Marks::default());
        while let Some(mut batch) = scheduler.next_segments() {
            if !batch.translations.is_empty() {
                self.nat_aliases.add(&batch.translations, &batch.redirects);
            }
            indexer.process(&mut batch, &mut self.index_mut());
            if let Some(names) = self.replace_offered_names(None) {
                self.index_mut().set_provisional_names(names);
            }
            self.bytes_read.store(batch.bytes_read, Ordering::Relaxed);
            if !self.is_numbering_final() {
                if let Some(order) = batch.required_order {
                    self.set_packet_order(order);
                }
                if self.packet_order.get() == Some(&PacketOrder::Timestamp) {
                    return PacketOrder::Timestamp;
                }
            }
            if batch.more == MorePackets::No || self.stopped.load(Ordering::Relaxed) {
                break;
            }
            if let Some(size) = window {
                self.slide_window((&mut marks, &mut indexer), size, batch.horizon);
            }
            scheduler.recycle(batch);
            // `RwLock` is not fair, so block until the waiting readers have acquired the index.
            drop(self.reader_gate.write());
        }
        // Lock first: if the numbering becomes final here, readers also see the last summaries.
        let mut index = self.index_mut();
        self.set_packet_order(PacketOrder::File);
        if !self.was_abandoned() {
            indexer.finish(&mut index)
        } else {
            indexer.publish_all_open(&mut index);
            indexer.flush(&mut index)
        }
        PacketOrder::File
    }

    /// Whether exchange numbers are final. Until then, the packets may turn out not to be in
    /// timestamp order, in which case indexing restarts and renumbers the exchanges.
    pub fn is_numbering_final(&self) -> bool {
        self.numbering_final.load(Ordering::Acquire)
    }

    /// Makes [`Session::run`] return early, treating the current position as the end of input.
    pub fn stop(&self) {
        self.stopped.store(true, Ordering::Relaxed);
    }

    /// Makes [`Session::run`] return early because the rest is not needed. Unlike with
    /// [`Session::stop`], the current position is not treated as the end of the capture.
    pub fn abandon(&self) {
        self.abandoned.store(true, Ordering::Relaxed);
        self.stop();
    }

    /// Whether [`Session::abandon`] was called, so that part of the capture may be unread.
    pub(crate) fn was_abandoned(&self) -> bool {
        self.abandoned.load(Ordering::Relaxed)
    }

    /// The progress of indexing.
    pub fn progress(&self) -> Progress {
        let finished = self.finished.load(Ordering::Acquire);
        Progress {
            done: self.bytes_read.load(Ordering::Relaxed),
            total: self.capture.size().0,
            finished,
        }
    }

    /// The current index. Indexing is blocked until the guard is dropped.
    pub fn index(&self) -> RwLockReadGuard<'_, Index> {
        let _waiting = self.reader_gate.read();
        self.index.read()
    }

    /// The topic names and node addresses seen so far, on any connection.
    pub fn cluster(&self) -> Arc<Cluster> {
        let cluster = self.cluster.lock();
        Arc::clone(&cluster)
    }

    /// Passes on the names that were inferred from a copy of the index, which is still growing.
    pub(crate) fn offer_names(&self, names: Arc<InferredNames>) {
        self.replace_offered_names(Some(names));
    }

    fn replace_offered_names(
        &self,
        names: Option<Arc<InferredNames>>,
    ) -> Option<Arc<InferredNames>> {
        let mut offered = self.offered_names.lock();
        mem::replace(&mut offered, names)
    }

    fn index_mut(&self) -> RwLockWriteGuard<'_, Index> {
        self.index.write()
    }

    /// The bytes of a message, including its size prefix, with the packets that they came from.
    pub fn bytes(&self, message: &Message) -> ReassembledMessage {
        self.last_packet.note(message);
        let horizon = self.capture.window().map(|_| self.capture.horizon());
        let mut reassembled = if horizon.as_ref().is_none_or(|it| it.precedes(message)) {
            self.reassemble(message)
        } else {
            self.discarded_bytes(message)
        };
        if message.is_masked {
            reassembled.missing = asterisks::unreadable(&reassembled.bytes, &reassembled.missing);
        }
        reassembled
    }

    fn reassemble(&self, message: &Message) -> ReassembledMessage {
        self.capture.before_reread();
        let reassembled =
            retrieve::reassemble(&self.capture, &self.decrypted, &self.nat_aliases, message);
        let origins = reassembled.origins.iter();
        self.capture.after_reread(origins.map(|origin| (origin.file, origin.offset)));
        reassembled
    }

    /// The inputs.
    pub fn capture(&self) -> &Capture {
        &self.capture
    }
}
