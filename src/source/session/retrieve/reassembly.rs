//! Reassembles one message by rereading the packets that carried it.

use std::ops::Range;

use super::{frame::framing, nat_aliases::NatAliases};
use crate::protocol::decode::Framing;
use crate::protocol::wire::gaps;
use crate::source::session::{
    index::{MAX_UNCAPTURED_BYTES, Message},
    tls::DecryptedRecords,
};
use crate::traffic::capture::{Capture, FileOffset, Packet, PacketReader, Step};
use crate::traffic::net::{Flags, Segment, SegmentParser};

/// The bytes of a message and the packets that they came from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReassembledMessage {
    /// The frame, starting with the size prefix. Uncaptured bytes are zero, and masked ones asterisks.
    pub bytes: Vec<u8>,
    /// Ranges of `bytes` that were not captured or are masked, in order.
    pub missing: Vec<Range<usize>>,
    /// The origins of the captured ranges, in order.
    pub origins: Vec<Origin>,
}

/// A range of a message that arrived in one packet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Origin {
    /// Range in the message.
    pub range: Range<usize>,
    /// The packet number, counted over all inputs.
    pub packet: u64,
    /// The packet number within its own input.
    pub packet_in_file: u64,
    /// The packet timestamp, in nanoseconds since the Unix epoch.
    pub time: i64,
    /// The index of the input.
    pub file: usize,
    /// The offset of the first byte of the range in that input.
    pub offset: u64,
    /// The location of the packet record.
    pub header: FileOffset,
}

/// Packets to read beyond the last known location of a message. An IP fragment is only released
/// once the fragment with the TCP header has been read, which may come later.
const MAX_EXTRA_PACKETS: usize = 256;

/// Reassembles a message.
pub(crate) fn reassemble(
    capture: &Capture,
    decrypted: &DecryptedRecords,
    aliases: &NatAliases,
    message: &Message,
) -> ReassembledMessage {
    let captured = message.captured as usize;
    let size = (message.size as usize).min(captured + MAX_UNCAPTURED_BYTES);
    if message.place.is_derived() {
        return reassemble_decrypted(capture, decrypted, message, size);
    }
    if message.is_in_one_packet() {
        let payload = capture.bytes(message.place, captured);
        let range = 0..payload.len();
        let bytes =
            gaps::copy(payload, 0..size, (range.end < size).then_some(range.end..size).as_slice());
        let mut reassembled = ReassembledMessage {
            bytes,
            missing: Vec::new(),
            origins: vec![Origin {
                range,
                packet: message.packet,
                time: message.time,
                file: message.place.file(),
                offset: message.place.offset(),
                ..locate_packet(capture, message.last, message.packet, message.time, message.place)
            }],
        };
        reassembled.compute_missing();
        return reassembled;
    }
    // Absolute packet numbers are only known in advance for merged files.
    let mut walk = PacketReader::at(capture, message.place, 0, message.time);
    let mut reader = SegmentParser::new();
    let mut reassembled = ReassembledMessage {
        bytes: gaps::zeroed(size, message.captured as usize),
        ..ReassembledMessage::default()
    };
    let mut packet_log = PacketLog::default();
    let mut n_filled = 0;
    let mut n_extra = 0;
    while n_filled < captured {
        let Step::Packet(packet) = walk.next(capture) else {
            break;
        };
        if packet.record > message.last {
            n_extra += 1;
            if n_extra > MAX_EXTRA_PACKETS {
                break;
            }
        }
        packet_log.push(&packet);
        let mut next = reader.read(&packet);
        while let Some(segment) = next {
            if aliases.matches(segment.ends(), (message.source, message.destination)) {
                n_filled += reassembled.fill(capture, message, &segment);
            }
            next = reader.released();
        }
    }
    packet_log.annotate(&mut reassembled.origins);
    if message.place.number().is_none() {
        // The reader counted from zero; rebase on the known number of the first packet.
        let first = reassembled.origins.first().map(|first| first.packet);
        let shift = first.map_or(0, |first| message.packet.wrapping_sub(first));
        for origin in &mut reassembled.origins {
            origin.packet = origin.packet.wrapping_add(shift);
            origin.packet_in_file = origin.packet;
        }
    }
    reassembled.compute_missing();
    reassembled
}

/// Reassembles a decrypted message. Its origins are the TLS records that held it.
fn reassemble_decrypted(
    capture: &Capture,
    decrypted: &DecryptedRecords,
    message: &Message,
    size: usize,
) -> ReassembledMessage {
    let mut reassembled = ReassembledMessage {
        bytes: gaps::zeroed(size, message.captured as usize),
        ..ReassembledMessage::default()
    };
    let Some(first) = decrypted.containing(message.place) else {
        reassembled.compute_missing();
        return reassembled;
    };
    // `message.place` is in the record that holds the first available byte, which may not be the
    // first byte of the message. `message.seq` is the low 32 bits of the message's offset.
    let before = i64::from((first.at as u32).wrapping_sub(message.seq) as i32);
    let start = (first.at as i64).saturating_sub(before);
    let end = start.saturating_add(size as i64);
    for entry in decrypted.chain_from(first, |entry| entry.at as i64 >= end) {
        let at = entry.at as i64 - start;
        let from = at.clamp(0, size as i64);
        let to = (at + i64::from(entry.len)).clamp(from, size as i64);
        let place = entry.place.plus((from - at) as u64);
        let bytes = capture.bytes(place, (to - from) as usize);
        let range = from as usize..from as usize + bytes.len();
        if range.is_empty() {
            continue;
        }
        if let Some(to) = reassembled.bytes.get_mut(range.clone()) {
            to.copy_from_slice(bytes);
        }
        reassembled.origins.push(Origin {
            range,
            packet: entry.packet,
            time: entry.time,
            file: entry.record.file(),
            offset: entry.record.offset(),
            ..locate_packet(capture, entry.packet_record, entry.packet, entry.time, entry.payload)
        });
    }
    reassembled.compute_missing();
    reassembled
}

/// Finds the packet that holds `place`, reading from the record `from` with the given number and
/// timestamp. Only `packet_in_file` and `header` of the result are set.
fn locate_packet(
    capture: &Capture,
    from: FileOffset,
    number: u64,
    time: i64,
    place: FileOffset,
) -> Origin {
    let mut walk = PacketReader::at(capture, from, number, time);
    let packets = std::iter::from_fn(|| match walk.next(capture) {
        Step::Packet(packet) => Some(packet),
        Step::Pending | Step::End => None,
    });
    let holds = |packet: &Packet<'_>| {
        let end = packet.place.plus(packet.bytes.len() as u64);
        (packet.place..end).contains(&place)
    };
    // An IP fragment may come after the record `from`.
    let packet = packets.take(MAX_EXTRA_PACKETS).find(holds);
    packet.map_or(Origin::default(), |packet| Origin {
        packet_in_file: packet.number_in_file,
        header: packet.header,
        ..Origin::default()
    })
}

/// The number, number within its file and record location of each packet read, in order.
#[derive(Default)]
struct PacketLog(Vec<(u64, u64, FileOffset)>);

impl PacketLog {
    fn push(&mut self, packet: &Packet<'_>) {
        self.0.push((packet.number, packet.number_in_file, packet.header));
    }

    /// Fills in the packet details of `origins`.
    fn annotate(&self, origins: &mut [Origin]) {
        for origin in origins {
            let idx = self.0.binary_search_by_key(&origin.packet, |(number, ..)| *number);
            if let Some(&(_, number, header)) = idx.ok().and_then(|idx| self.0.get(idx)) {
                origin.packet_in_file = number;
                origin.header = header;
            }
        }
    }
}

impl ReassembledMessage {
    /// Whether some of the `missing` bytes were captured, but are masked.
    pub(crate) fn has_masks(&self) -> bool {
        let n_captured: usize = self.origins.iter().map(|origin| origin.range.len()).sum();
        self.missing.iter().map(Range::len).sum::<usize>() + n_captured > self.bytes.len()
    }

    /// A message of which no byte is available.
    pub(in crate::source::session) fn missing(message: &Message) -> ReassembledMessage {
        let mut missing = ReassembledMessage {
            bytes: gaps::zeroed((message.size as usize).min(MAX_UNCAPTURED_BYTES), 0),
            ..ReassembledMessage::default()
        };
        missing.compute_missing();
        missing
    }

    /// The framing with which to decode `bytes`.
    pub(super) fn framing(&self) -> Framing<'_> {
        framing(&self.missing)
    }

    /// Copies the message bytes in `segment` that are still missing; returns their number.
    fn fill(&mut self, capture: &Capture, message: &Message, segment: &Segment) -> usize {
        if segment.flags.has(Flags::RST) {
            return 0;
        }
        let seq =
            if segment.flags.has(Flags::SYN) { segment.seq.wrapping_add(1) } else { segment.seq };
        let at = i64::from(seq.wrapping_sub(message.seq) as i32);
        let payload = segment.payload;
        let mut n_filled = 0;
        let end = (at + i64::from(payload.len)).clamp(0, self.bytes.len() as i64) as usize;
        let mut from = at.max(0) as usize;
        // Origins are sorted and disjoint, and most segments belong after all of them.
        let last = self.origins.last();
        let mut idx = if last.is_none_or(|last| last.range.end <= from) {
            self.origins.len()
        } else {
            self.origins.partition_point(|origin| origin.range.end <= from)
        };
        while from < end {
            // Fill the space before the next range that is already present.
            let next = self.origins.get(idx).map(|origin| origin.range.clone());
            let next = next.filter(|range| range.start < end);
            let until = next.as_ref().map_or(end, |range| range.start.max(from));
            if from < until {
                let place = payload.place.plus((from as i64 - at) as u64);
                let bytes = capture.bytes(place, until - from);
                if let Some(to) = self.bytes.get_mut(from..from + bytes.len()) {
                    to.copy_from_slice(bytes);
                }
                n_filled += until - from;
                let origin = Origin {
                    range: from..until,
                    packet: payload.packet,
                    time: payload.time,
                    file: place.file(),
                    offset: place.offset(),
                    ..Origin::default()
                };
                self.origins.insert(idx, origin);
                idx += 1;
            }
            idx += 1;
            from = next.map_or(end, |range| range.end);
        }
        n_filled
    }

    fn compute_missing(&mut self) {
        let mut at = 0;
        for origin in &self.origins {
            if origin.range.start > at {
                self.missing.push(at..origin.range.start);
            }
            at = at.max(origin.range.end);
        }
        if at < self.bytes.len() {
            self.missing.push(at..self.bytes.len());
        }
    }
}
