//! The work of the indexing thread: feeds batches of segments through TCP reassembly, TLS
//! decryption and Kafka framing into the index.

use std::mem;
use std::time::{Duration, Instant};

use super::Options;
use super::connection::{ConnectionTable, FlowReceiver, RowWriter};
use super::index::{Index, Subject};
use super::pipeline::{MorePackets, SegmentBatch, SummaryQueue};
use super::tls::{DecryptedRecords, TlsStage};
use crate::traffic::capture::Capture;
use crate::traffic::flow::{NextBatch, Reassembler, Sender};
use crate::traffic::kafka::Rules;

/// The accumulated time without packets after which a live capture counts as paused.
const IDLE_TIMEOUT: Duration = Duration::from_millis(1500);

/// Owns the stages that run on the indexing thread.
pub(super) struct Indexer<'s, 'a> {
    capture: &'a Capture,
    flows: Reassembler,
    connections: ConnectionTable<'a>,
    tls: TlsStage<'a>,
    summaries: SummaryQueue<'s, 'a>,
    packets_read: u64,
    last_batch_at: Instant,
    /// Time spent without packets since the last pause.
    idle: Duration,
    is_nat_reported: bool,
    /// The number of packets that the index has the timelines of, and when it may get newer ones.
    published: (u64, Instant),
    /// The connections that have finished; `None` if none will be discarded.
    finished: Option<Vec<u32>>,
}

impl<'s, 'a> Indexer<'s, 'a> {
    pub(super) fn new(
        capture: &'a Capture,
        options: &'a Options,
        rules: Rules,
        decrypted: &'a DecryptedRecords,
        summaries: SummaryQueue<'s, 'a>,
    ) -> Self {
        Indexer {
            capture,
            flows: match rules {
                Rules::Current => Reassembler::new(),
                Rules::FirstRelease => Reassembler::as_of_first_release(),
            },
            connections: ConnectionTable::new(options, rules),
            tls: TlsStage::new(capture, options.keylog.as_ref(), decrypted),
            summaries,
            packets_read: 0,
            last_batch_at: Instant::now(),
            idle: Duration::ZERO,
            is_nat_reported: false,
            published: (0, Instant::now()),
            finished: capture.window().map(|_| Vec::new()),
        }
    }

    /// Indexes a batch of segments.
    pub(super) fn process(&mut self, batch: &mut SegmentBatch, index: &mut Index) {
        // Disorder causes many other notes, and only the first few are shown, so it goes first.
        if let Some(disorder) = batch.disorder.take() {
            index.add_capture_note(Subject::Disorder(disorder));
        }
        if let Some(&first) = batch.translations.first()
            && !mem::replace(&mut self.is_nat_reported, true)
        {
            index.add_capture_note(Subject::Translated(Box::new(first)));
        }
        for redirect in &batch.redirects {
            let flow = self.flows.undo_redirect(redirect);
            if let Some(connection) = flow.and_then(|flow| index.connection_mut(flow.0)) {
                connection.rename(&redirect.translation);
            }
        }
        let rows = RowWriter::new(self.capture, index, &mut self.summaries);
        let mut receiver = FlowReceiver::new(&mut self.connections, &mut self.tls, rows);
        receiver.use_new_secrets();
        let next = match batch.more {
            MorePackets::Yes => NextBatch::AtOnce,
            MorePackets::Later | MorePackets::No => NextBatch::Unknown,
        };
        self.flows.push_all(&batch.segments, &batch.senders, next, &mut receiver);
        let previous_batch_at = mem::replace(&mut self.last_batch_at, Instant::now());
        if batch.packets_read == self.packets_read
            && self.capture.is_live()
            && !self.capture.is_window_full()
        {
            self.idle += self.last_batch_at - previous_batch_at;
        }
        if self.idle >= IDLE_TIMEOUT {
            self.idle = Duration::ZERO;
            self.flows.pause(&mut receiver);
            self.published.0 = 0;
        }
        let timelines = self.flows.take_timelines();
        if let Some(finished) = &mut self.finished {
            finished.extend(timelines.iter().map(|(flow, _)| flow.0));
        }
        index.add_timelines(timelines);
        for note in batch.notes.drain(..) {
            let input = self.capture.name(note.place).to_owned();
            index.add_capture_note(Subject::Capture { input, note });
        }
        for unread in batch.unread.drain(..) {
            index.add_capture_note(Subject::Unread(unread));
        }
        // Readers may briefly see rows without their summary, but not while the input is idle.
        match batch.more {
            MorePackets::Yes => self.summaries.apply_ready(index),
            MorePackets::Later | MorePackets::No => self.summaries.flush(index),
        }
        // The silence that was observed still holds when capturing is stopped.
        let is_idle = batch.packets_read == self.packets_read;
        let (earlier, silence) = (index.silence.unwrap_or(0), self.silence());
        index.silence = silence.map(|nanos| if is_idle { nanos.max(earlier) } else { 0 });
        self.packets_read = batch.packets_read;
        if self.capture.is_live() {
            self.publish_open_connections(&batch.senders, index);
        }
        index.record_progress(self.packets_read);
    }

    fn silence(&self) -> Option<i64> {
        i64::try_from(self.capture.monitor()?.silence()?.as_nanos()).ok()
    }

    /// Live input is examined while its connections are open, and without their counts and TCP events
    /// a finding would blame the wrong party. The counts of the latest `senders` are always current.
    fn publish_open_connections(&mut self, senders: &[Sender], index: &mut Index) {
        /// Copying takes at most one part in this many of the indexer's time.
        const PAUSE_FACTOR: u32 = 50;
        let ((n_packets, due), start) = (self.published, Instant::now());
        if n_packets == self.packets_read || start < due {
            let flows = self.flows.open_flows_of(senders);
            flows.for_each(|flow| self.connections.publish(flow, index));
        } else {
            self.publish_all_open(index);
            self.published = (self.packets_read, start + start.elapsed() * PAUSE_FACTOR);
        }
    }

    /// Gives the index the counts and TCP events of all open connections so far.
    pub(super) fn publish_all_open(&mut self, index: &mut Index) {
        self.flows.open_flows().for_each(|flow| self.connections.publish(flow, index));
        index.add_timelines(self.flows.open_timelines());
    }

    /// Treats this point as the end of the capture and finishes all open connections.
    pub(super) fn finish(&mut self, index: &mut Index) {
        let rows = RowWriter::new(self.capture, index, &mut self.summaries);
        let mut receiver = FlowReceiver::new(&mut self.connections, &mut self.tls, rows);
        self.flows.finish_all(&mut receiver);
        index.add_timelines(self.flows.take_timelines());
        self.tls.report_keys(index);
        index.silence = self.silence().and(index.silence);
        self.flush(index);
    }

    /// Cuts short the grace period of the aborted connections whose last message would lose bytes
    /// if the packets before `packet` were discarded.
    pub(super) fn finish_aborted_before(&mut self, packet: u64, index: &mut Index) {
        let mut aborted = Vec::from_iter(self.flows.aborted());
        aborted.retain(|&flow| self.connections.has_backlog_before(flow, packet));
        let rows = RowWriter::new(self.capture, index, &mut self.summaries);
        let mut receiver = FlowReceiver::new(&mut self.connections, &mut self.tls, rows);
        for flow in aborted {
            self.flows.finish(flow, &mut receiver);
        }
    }

    /// The indexes of the connections that have finished since the last call.
    pub(super) fn take_finished(&mut self) -> Vec<u32> {
        self.finished.as_mut().map_or_default(mem::take)
    }

    /// See [`ConnectionTable::discard_before`]. No summary may be pending.
    pub(super) fn discard(&mut self, packet: u64, finished: &[u32], index: &Index) -> u64 {
        self.tls.keep_embedded_secrets();
        self.flows.forget(finished);
        self.connections.discard_before(packet, finished, index)
    }

    /// Completes the existing rows.
    pub(super) fn flush(&mut self, index: &mut Index) {
        self.summaries.flush(index);
        index.record_progress(self.packets_read);
    }
}
