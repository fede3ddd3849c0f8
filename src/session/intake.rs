//! Packets in, segments out.
//!
//! What comes in is the order in which packets are read; what goes out are [`Haul`]s: the segments
//! of some packets with what was found wrong on the way. They are references into the capture.
//!
//! Not here: the order of segments, and where connections begin and end.

use std::time::Duration;

use crate::capture::{Capture, Note, Packet, Step};
use crate::flow::{Nat, Pairs, Sender, Translation};
use crate::net::{Hop, Reader, Segment, Unread, usual_segment};
use crate::wire::prefetch_behind;

use super::note::Disorder;
use super::order::{Order, Verdict};

/// The segments of some packets.
#[derive(Debug, Default)]
pub(super) struct Haul {
    pub(super) segments: Vec<Segment>,
    /// Who has sent each.
    pub(super) senders: Vec<Sender>,
    /// What their packets say of their way, up to the last that says anything.
    hops: Vec<Option<Hop>>,
    /// Translations of addresses that were not known before.
    pub(super) translations: Vec<Translation>,
    /// What was found wrong with the inputs.
    pub(super) notes: Vec<Note>,
    /// Packets that nobody can read.
    pub(super) unread: Vec<Unread>,
    /// Disorder that has to be told.
    pub(super) disorder: Option<Disorder>,
    /// The order in which packets are to be read, once that is certain.
    pub(super) verdict: Option<Verdict>,
    /// Packets and bytes of the inputs that were read so far.
    pub(super) n_read: u64,
    pub(super) done: u64,
    pub(super) more: More,
}

/// Whether there are more packets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum More {
    #[default]
    Yes,
    /// A pipe has not delivered more yet.
    Later,
    No,
}

/// Packets of a haul: so many are worth handing on, and let others look at the index
/// every millisecond or two.
const PACKETS: usize = 2048;

/// Bytes of the packets of a haul, from which on no more are added.
const BYTES: usize = 256 << 10;

/// How often a pipe that brings nothing is asked whether anybody still wants more.
const PATIENCE: Duration = Duration::from_millis(100);

/// Reads packets.
pub(super) struct Intake<'a> {
    capture: &'a Capture,
    /// Ports of which one has to be an end's; empty for all.
    ports: &'a [u16],
    order: Order,
    reader: Reader,
    pairs: Pairs,
    nat: Nat,
    /// Whether there were more when packets were last read.
    more: More,
}

impl<'a> Intake<'a> {
    /// Reads the packets of `capture` in this order.
    pub(super) fn new(capture: &'a Capture, ports: &'a [u16], order: Order) -> Intake<'a> {
        Intake {
            capture,
            ports,
            order,
            reader: Reader::new(),
            pairs: Pairs::default(),
            nat: Nat::default(),
            more: More::Yes,
        }
    }

    pub(super) fn capture(&self) -> &'a Capture {
        self.capture
    }

    /// Reads some packets; waits a while for a pipe that had no more.
    #[inline(never)]
    pub(super) fn fill(&mut self, haul: &mut Haul) {
        haul.segments.clear();
        if self.more == More::Later {
            self.order.wait(self.capture, PATIENCE);
        }
        haul.more = More::Yes;
        let (mut n_packets, mut n_bytes) = (0, 0);
        let (capture, ports, reader) = (self.capture, self.ports, &mut self.reader);
        while n_packets < PACKETS && n_bytes < BYTES {
            self.order.run(
                capture,
                #[inline(always)]
                |packet| {
                    n_packets += 1;
                    n_bytes += packet.bytes.len();
                    match usual_segment(packet) {
                        Some(segment) => haul.add(packet, segment, ports),
                        // A copy, so that the usual packet need not be written anywhere.
                        None => haul.read(&{ *packet }, reader, ports),
                    }
                    n_packets < PACKETS && n_bytes < BYTES
                },
            );
            if n_packets >= PACKETS || n_bytes >= BYTES {
                break;
            }
            match self.order.next(capture) {
                Step::Packet(packet) => {
                    n_packets += 1;
                    n_bytes += packet.bytes.len();
                    haul.read(&packet, reader, ports);
                }
                Step::Pending => {
                    haul.more = More::Later;
                    break;
                }
                Step::End => {
                    haul.more = More::No;
                    break;
                }
            }
        }
        self.more = haul.more;
        haul.senders = self.pairs.senders(&haul.segments);
        haul.undo_translation(&mut self.nat);
        haul.notes = self.order.take_notes();
        haul.unread = self.reader.take_unread();
        haul.disorder = self.order.take_disorder();
        haul.verdict = self.order.verdict(self.capture);
        haul.n_read = self.order.n_read();
        haul.done = self.order.done(self.capture);
    }
}

impl Haul {
    /// Adds what a packet brings, however unusual.
    #[inline(never)]
    fn read(&mut self, packet: &Packet<'_>, reader: &mut Reader, ports: &[u16]) {
        if let Some(segment) = reader.read(packet) {
            self.add(packet, segment, ports);
            while let Some(segment) = reader.released() {
                self.add(packet, segment, ports);
            }
        }
    }

    #[inline(always)]
    fn add(&mut self, packet: &Packet<'_>, segment: Segment, ports: &[u16]) {
        if !segment.is_at(ports) {
            return;
        }
        prefetch_behind(&self.segments);
        self.segments.push(segment);
        if let Some(hop) = Hop::of(packet) {
            self.hops.resize(self.segments.len() - 1, None);
            self.hops.push(Some(hop));
        }
    }

    #[inline(never)]
    fn undo_translation(&mut self, nat: &mut Nat) {
        if !self.hops.is_empty() || !nat.is_idle() {
            let mut hops = self.hops.drain(..);
            for (segment, sender) in self.segments.iter_mut().zip(&mut self.senders) {
                nat.undo(segment, sender, hops.next().flatten());
            }
        }
        self.translations = nat.take_translations();
    }
}
