//! Chooses the order in which packets are read: file order, unless the timestamps contradict it.
//!
//! The choice depends only on the inputs, so every command numbers exchanges identically. Packets
//! are read in file order until too many near the start turn out to be late
//! ([`OrderedPackets::required_order`]); [`prescan`] reaches the same result sooner by reading only
//! timestamps. Growing or very large inputs are never sorted. Disorder that is not corrected is
//! reported ([`OrderedPackets::take_disorder`]).

use std::time::Duration;

use crate::traffic::capture::{Capture, FileOffset, Horizon, Packet, PacketReader, Step};

use crate::source::session::index::Disorder;

/// Interfaces and queues reorder packets by milliseconds, which TCP reassembly corrects. A packet
/// that is later than this was written out of order.
const MAX_REORDER_NANOS: i64 = 1_000_000_000;

/// The number of late packets that indicates systematic disorder.
const MIN_LATE_PACKETS: u32 = 8;

/// Larger inputs are not sorted, because reading all timestamps first would take too long.
const MAX_SORTED_BYTES: u64 = 1 << 30;

/// Disorder must appear within this many bytes to trigger sorting. The first exchange cannot be
/// shown until they have been scanned, which takes about 50 ms.
const DETECTION_BYTES: u64 = 128 << 20;

/// Bounds the memory of the sorted packet list.
const MAX_SORTED_PACKETS: usize = 1 << 24;

/// Iterates over the packets of a capture in file order or in timestamp order.
#[derive(Debug)]
pub(crate) struct OrderedPackets {
    source: PacketSource,
    detector: DisorderDetector,
    n_read: u64,
}

#[derive(Debug)]
enum PacketSource {
    File(PacketReader),
    Timestamp(SortedPackets),
}

impl OrderedPackets {
    /// Reads packets in file order.
    pub(crate) fn in_file_order() -> OrderedPackets {
        OrderedPackets::new(PacketSource::File(PacketReader::new()))
    }

    /// Reads the packets that have not been discarded, in file order.
    pub(crate) fn in_window(capture: &Capture) -> OrderedPackets {
        OrderedPackets::new(PacketSource::File(PacketReader::at_horizon(capture)))
    }

    /// The position before the next packet, unless they are sorted.
    pub(super) fn horizon(&self, capture: &Capture) -> Option<Horizon> {
        match &self.source {
            PacketSource::File(walk) => Some(walk.horizon(capture)),
            PacketSource::Timestamp(_) => None,
        }
    }

    /// Reads packets in timestamp order, or in file order if there are too many to sort.
    pub(crate) fn in_timestamp_order(capture: &Capture) -> OrderedPackets {
        SortedPackets::new(capture).map_or_else(OrderedPackets::in_file_order, |sorted| {
            OrderedPackets::new(PacketSource::Timestamp(sorted))
        })
    }

    fn new(source: PacketSource) -> OrderedPackets {
        OrderedPackets { n_read: 0, detector: DisorderDetector::default(), source }
    }

    /// The fast path: passes packets to `take` until it returns `false` or a packet needs
    /// [`OrderedPackets::next`]. See [`PacketReader::run`].
    #[inline]
    pub(super) fn run<'a>(
        &mut self,
        capture: &'a Capture,
        mut take: impl FnMut(&Packet<'a>) -> bool,
    ) {
        let PacketSource::File(walk) = &mut self.source else {
            return;
        };
        walk.read_batch(
            capture,
            #[inline(always)]
            |packet, done| {
                self.n_read = packet.number;
                self.detector.observe(packet, || done);
                take(packet)
            },
        );
    }

    /// The next packet.
    pub(super) fn next<'a>(&mut self, capture: &'a Capture) -> Step<'a> {
        match &mut self.source {
            PacketSource::Timestamp(sorted) => sorted.next(capture),
            PacketSource::File(walk) => {
                let step = walk.next(capture);
                if let Step::Packet(packet) = &step {
                    self.n_read = packet.number;
                    self.detector.observe(packet, || walk.bytes_read());
                }
                step
            }
        }
    }

    /// Bytes of the inputs that were read.
    pub(super) fn done(&self, capture: &Capture) -> u64 {
        match &self.source {
            // An estimate from the packet count is accurate enough.
            PacketSource::Timestamp(sorted) => {
                let total = capture.size().0;
                let n_packets = sorted.packets.len().max(1) as u128;
                (u128::from(total) * sorted.next as u128 / n_packets) as u64
            }
            PacketSource::File(walk) => walk.bytes_read(),
        }
    }

    /// Waits until more packets may be available, or the timeout expires.
    pub(super) fn wait(&self, capture: &Capture, timeout: Duration) {
        if let PacketSource::File(walk) = &self.source {
            walk.wait(capture, timeout);
        }
    }

    /// Number of packets that were read.
    pub(super) fn n_read(&self) -> u64 {
        match &self.source {
            PacketSource::Timestamp(sorted) => sorted.packets.len() as u64,
            PacketSource::File(_) => self.n_read,
        }
    }

    /// Returns the warnings about the inputs that arose since the last call.
    pub(super) fn take_notes(&mut self) -> Vec<crate::traffic::capture::Note> {
        match &mut self.source {
            PacketSource::Timestamp(sorted) => sorted.walk.take_notes(),
            PacketSource::File(walk) => walk.take_notes(),
        }
    }

    /// The order in which the packets must be read, once that is certain.
    pub(super) fn required_order(&self, capture: &Capture) -> Option<PacketOrder> {
        if self.detector.requires_sorting {
            Some(PacketOrder::Timestamp)
        } else {
            (self.done(capture) > DETECTION_BYTES).then_some(PacketOrder::File)
        }
    }

    /// Returns the disorder found while reading in file order, at most once.
    pub(super) fn take_disorder(&mut self) -> Option<Disorder> {
        self.detector.take()
    }
}

/// Whether the inputs are complete and small enough to sort. Only valid once
/// [`Capture::is_settled`] is true.
pub(crate) fn may_be_sorted(capture: &Capture) -> bool {
    let size = capture.settled_size();
    size.is_some_and(|size| size <= MAX_SORTED_BYTES)
}

/// Determines the required order from timestamps alone; `None` if `is_wanted` turns false.
pub(crate) fn prescan(capture: &Capture, is_wanted: impl Fn() -> bool) -> Option<PacketOrder> {
    let mut walk = PacketReader::new();
    let mut detector = DisorderDetector::default();
    while let Step::Packet(packet) = walk.next(capture) {
        if !is_wanted() {
            return None;
        }
        detector.observe(&packet, || walk.bytes_read());
        if detector.requires_sorting {
            return Some(PacketOrder::Timestamp);
        }
        // `done` sums over all files, so call it rarely. Packets past the limit cannot change the
        // result.
        if packet.number.is_multiple_of(1024) && walk.bytes_read() > DETECTION_BYTES {
            break;
        }
    }
    Some(PacketOrder::File)
}

/// An order in which to read packets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PacketOrder {
    File,
    Timestamp,
}

/// Counts packets whose timestamp is well before that of a preceding packet.
#[derive(Debug)]
struct DisorderDetector {
    latest: i64,
    n_late: u32,
    /// The number of the first late packet.
    first: u64,
    /// Whether the threshold was reached within [`DETECTION_BYTES`].
    requires_sorting: bool,
    is_reported: bool,
}

impl Default for DisorderDetector {
    fn default() -> Self {
        DisorderDetector {
            latest: i64::MIN,
            n_late: 0,
            first: 0,
            requires_sorting: false,
            is_reported: false,
        }
    }
}

impl DisorderDetector {
    /// Checks the next packet; `done` returns the number of input bytes read so far.
    #[inline]
    fn observe(&mut self, packet: &Packet<'_>, done: impl Fn() -> u64) {
        if packet.time < self.latest.saturating_sub(MAX_REORDER_NANOS) {
            if self.n_late == 0 {
                self.first = packet.number;
            }
            self.n_late = self.n_late.saturating_add(1);
            self.requires_sorting |= self.n_late == MIN_LATE_PACKETS && done() <= DETECTION_BYTES;
        }
        self.latest = self.latest.max(packet.time);
    }

    fn take(&mut self) -> Option<Disorder> {
        let is_new = self.n_late >= MIN_LATE_PACKETS && !self.is_reported;
        self.is_reported |= is_new;
        is_new.then_some(Disorder { packet: self.first })
    }
}

/// The timestamp, record location and number of every packet, sorted by timestamp.
#[derive(Debug)]
struct SortedPackets {
    packets: Vec<(i64, FileOffset, u32)>,
    next: usize,
    /// The reader that listed the packets, kept for its warnings.
    walk: PacketReader,
}

impl SortedPackets {
    /// `None` if there are too many packets.
    fn new(capture: &Capture) -> Option<SortedPackets> {
        let mut walk = PacketReader::new();
        let mut packets = Vec::new();
        while let Step::Packet(packet) = walk.next(capture) {
            if packets.len() >= MAX_SORTED_PACKETS {
                return None;
            }
            packets.push((packet.time, packet.header, packet.number as u32));
        }
        // Stable, so that packets of the same time stay in the order of the file.
        packets.sort_by_key(|&(time, ..)| time);
        Some(SortedPackets { packets, next: 0, walk })
    }

    fn next<'a>(&mut self, capture: &'a Capture) -> Step<'a> {
        let Some(&(time, header, number)) = self.packets.get(self.next) else {
            return Step::End;
        };
        self.next += 1;
        let number = u64::from(number);
        match PacketReader::at(capture, header, number, time).next(capture) {
            Step::Packet(packet) => Step::Packet(Packet {
                time,
                record: if capture.is_merged() { FileOffset::numbered(number) } else { header },
                ..packet
            }),
            other => other,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::traffic::capture::LinkType;

    /// Observes enough packets to count as disorder, each two seconds older than the first. The
    /// last one ends at byte `done`.
    fn late(done: u64) -> DisorderDetector {
        let mut detector = DisorderDetector::default();
        for number in 1..=1 + u64::from(MIN_LATE_PACKETS) {
            let packet = Packet {
                number,
                number_in_file: number,
                time: if number == 1 { 2 * MAX_REORDER_NANOS } else { 0 },
                link: LinkType(1),
                bytes: &[],
                original_len: 0,
                record: FileOffset::default(),
                header: FileOffset::default(),
                place: FileOffset::default(),
            };
            detector.observe(&packet, || done);
        }
        detector
    }

    #[test]
    fn disorder_is_always_reported_but_only_sorted_near_the_start() {
        let mut early = late(DETECTION_BYTES);
        assert!(early.requires_sorting);
        let mut later = late(DETECTION_BYTES + 1);
        assert!(!later.requires_sorting);
        for detector in [&mut early, &mut later] {
            assert_eq!(detector.take(), Some(Disorder { packet: 2 }));
            assert_eq!(detector.take(), None);
        }
    }
}
