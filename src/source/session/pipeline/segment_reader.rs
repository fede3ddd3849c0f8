//! Reads packets and parses them into batches of TCP segments that refer into the capture.

use std::time::Duration;

use crate::traffic::capture::{Capture, Horizon, Note, Packet, Step};
use crate::traffic::flow::{EndpointPairs, Joiner, Nat, Redirect, Sender, Translation};
use crate::traffic::kafka::Rules;
use crate::traffic::net::{Hop, Segment, SegmentParser, UnsupportedLink, plain_segment};

use super::order::{OrderedPackets, PacketOrder};
use crate::source::session::index::Disorder;

/// The segments of a run of packets, with the warnings that arose while reading them.
#[derive(Debug, Default)]
pub(crate) struct SegmentBatch {
    pub(crate) segments: Vec<Segment>,
    /// The sender of each segment.
    pub(crate) senders: Vec<Sender>,
    /// For [`Nat`]: routing details of each segment's packet.
    hops: Option<Vec<Option<Hop>>>,
    /// Newly detected address translations.
    pub(crate) translations: Vec<Translation>,
    /// The redirects that also apply to the segments of earlier batches.
    pub(crate) redirects: Vec<Redirect>,
    /// Warnings about the inputs.
    pub(crate) notes: Vec<Note>,
    /// Packets with an unknown link type.
    pub(crate) unread: Vec<UnsupportedLink>,
    /// Timestamp disorder to report.
    pub(crate) disorder: Option<Disorder>,
    /// The order in which packets must be read, once that is certain.
    pub(crate) required_order: Option<PacketOrder>,
    /// Total packets read so far.
    pub(crate) packets_read: u64,
    /// Total input bytes read so far.
    pub(crate) bytes_read: u64,
    pub(crate) more: MorePackets,
    /// The position after the batch, if the window can move there later.
    pub(crate) horizon: Option<Horizon>,
}

/// Whether more packets follow a batch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum MorePackets {
    #[default]
    Yes,
    /// A pipe or growing file has no more data yet.
    Later,
    No,
}

/// Large enough to amortise the handover between threads, and small enough to release the index to
/// readers every millisecond or two.
const MAX_BATCH_PACKETS: usize = 2048;

/// A batch ends once its packets reach this size.
const MAX_BATCH_BYTES: usize = 256 << 10;

/// How long to wait for an idle pipe before returning an empty batch, which lets the indexer stop.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Fills [`SegmentBatch`]es from a capture.
pub(crate) struct SegmentReader<'a> {
    capture: &'a Capture,
    /// Only segments from or to these ports are kept; empty for all ports.
    ports: &'a [u16],
    packets: OrderedPackets,
    reader: SegmentParser,
    pairs: EndpointPairs,
    joiner: Joiner,
    /// Takes the place of `joiner` under the rules of release 0.1.0.
    nat: Option<Nat>,
    /// The state after the previous batch.
    more: MorePackets,
    /// The bytes between two horizons, and how many had been read at the last one.
    horizon_step: u64,
    last_horizon_at: u64,
}

impl<'a> SegmentReader<'a> {
    pub(crate) fn new(
        capture: &'a Capture,
        ports: &'a [u16],
        packets: OrderedPackets,
    ) -> SegmentReader<'a> {
        SegmentReader {
            capture,
            ports,
            packets,
            reader: SegmentParser::new(),
            pairs: EndpointPairs::default(),
            joiner: Joiner::default(),
            nat: None,
            more: MorePackets::Yes,
            horizon_step: u64::MAX,
            last_horizon_at: 0,
        }
    }

    /// Reports horizons, if the capture has a window.
    pub(crate) fn with_horizons(mut self) -> SegmentReader<'a> {
        self.horizon_step = self.capture.window().map_or(u64::MAX, |it| it.step_len());
        self
    }

    /// Reads only the encapsulations and translations that `rules` include.
    pub(crate) fn with_rules(mut self, rules: Rules) -> SegmentReader<'a> {
        if rules == Rules::FirstRelease {
            self.reader = SegmentParser::as_of_first_release();
            self.nat = Some(Nat::default());
        }
        self
    }

    /// Reads the next batch. If the input was idle last time, first waits briefly for more data.
    #[inline(never)]
    pub(crate) fn fill(&mut self, batch: &mut SegmentBatch) {
        batch.segments.clear();
        batch.hops = self.nat.as_ref().map(|_| Vec::new());
        if self.more == MorePackets::Later {
            self.packets.wait(self.capture, POLL_INTERVAL);
        }
        batch.more = MorePackets::Yes;
        let (mut n_packets, mut n_bytes) = (0, 0);
        let (capture, ports, reader) = (self.capture, self.ports, &mut self.reader);
        while n_packets < MAX_BATCH_PACKETS && n_bytes < MAX_BATCH_BYTES {
            self.packets.run(
                capture,
                #[inline(always)]
                |packet| {
                    n_packets += 1;
                    n_bytes += packet.bytes.len();
                    match plain_segment(packet) {
                        Some(segment) => batch.add(packet, segment, ports),
                        // Pass a copy, so that the fast path can keep the packet in registers.
                        None => batch.parse(&{ *packet }, reader, ports),
                    }
                    n_packets < MAX_BATCH_PACKETS && n_bytes < MAX_BATCH_BYTES
                },
            );
            if n_packets >= MAX_BATCH_PACKETS || n_bytes >= MAX_BATCH_BYTES {
                break;
            }
            match self.packets.next(capture) {
                Step::Packet(packet) => {
                    n_packets += 1;
                    n_bytes += packet.bytes.len();
                    batch.parse(&packet, reader, ports);
                }
                Step::Pending => {
                    batch.more = MorePackets::Later;
                    break;
                }
                Step::End => {
                    batch.more = MorePackets::No;
                    break;
                }
            }
        }
        self.more = batch.more;
        batch.senders = self.pairs.senders(&batch.segments);
        match &mut self.nat {
            Some(nat) => batch.undo_translation(nat),
            None => batch.join_pairs(capture, &mut self.joiner),
        }
        batch.notes = self.packets.take_notes();
        batch.unread = self.reader.take_unsupported_links();
        batch.disorder = self.packets.take_disorder();
        batch.required_order = self.packets.required_order(self.capture);
        batch.packets_read = self.packets.n_read();
        batch.bytes_read = self.packets.done(self.capture);
        batch.horizon = None;
        if batch.bytes_read.saturating_sub(self.last_horizon_at) >= self.horizon_step {
            self.last_horizon_at = batch.bytes_read;
            batch.horizon = self.packets.horizon(self.capture);
        }
    }
}

impl SegmentBatch {
    /// The general path: adds the segments of any packet.
    #[inline(never)]
    fn parse(&mut self, packet: &Packet<'_>, reader: &mut SegmentParser, ports: &[u16]) {
        if let Some(segment) = reader.read(packet) {
            self.add(packet, segment, ports);
            while let Some(segment) = reader.released() {
                self.add(packet, segment, ports);
            }
        }
    }

    #[inline(always)]
    fn add(&mut self, packet: &Packet<'_>, segment: Segment, ports: &[u16]) {
        if !segment.matches_ports(ports) {
            return;
        }
        self.segments.push(segment);
        if let Some(hops) = &mut self.hops {
            hops.push(Hop::of(packet));
        }
    }

    #[inline(never)]
    fn undo_translation(&mut self, nat: &mut Nat) {
        let segments = self.segments.iter_mut().zip(&mut self.senders);
        for ((segment, sender), hop) in segments.zip(self.hops.take().unwrap_or_default()) {
            nat.undo(segment, sender, hop);
        }
        self.translations = nat.take_translations();
    }

    #[inline(never)]
    fn join_pairs(&mut self, capture: &Capture, joiner: &mut Joiner) {
        for (segment, sender) in self.segments.iter_mut().zip(&mut self.senders) {
            if !joiner.ignores(segment, *sender) {
                joiner.join(capture, segment, sender);
            }
        }
        self.translations = std::mem::take(&mut joiner.translations);
        self.redirects = std::mem::take(&mut joiner.redirects);
        for redirect in &self.redirects {
            let revealed = redirect.translation.packet;
            let earlier = self.segments.iter_mut().take_while(|it| it.payload.packet != revealed);
            earlier.for_each(|segment| redirect.undo(segment));
        }
    }
}
