//! Converts a text dump of traffic into a capture file, so that the capture pipeline can read it.
//!
//! Dumped packets are copied. The chunks of a conversation are wrapped in TCP segments, which are
//! truncated where the dump omits bytes. Whatever has to be made up is reported in a note.

use std::collections::{HashMap, HashSet};
use std::{hash::Hash, io};

use super::packets::{is_other_traffic, link_layer};
use crate::message::tree::Tree;
use crate::protocol::decode::Decoded;
use crate::protocol::event::Role;
use crate::protocol::schema::Direction;
use crate::protocol::wire::BufferId;
use crate::text::hextext::{self, Chunk, Clock, Connection, Conversation, Part, Side, Traffic};
use crate::text::paste::saved::is_saved_form;
use crate::traffic::capture::{
    CaptureWriter, InitialSeqs, LinkType, MadeUpSegment, Packet, SegmentKind, WriterProfile,
};

const MAX_PAYLOAD: usize = MadeUpSegment::MAX_PAYLOAD;

/// The most sequence numbers that one gap skips. A longer jump would look like a step backwards.
const MAX_GAP: u64 = 1 << 30;

/// A capture file made from a dump.
#[derive(Debug)]
pub(crate) struct DumpCapture {
    pub bytes: Vec<u8>,
    /// How the dump was read, and which addresses and times it does not state.
    pub notes: Vec<String>,
}

/// A packet before it is written.
struct DumpedPacket {
    time: i64,
    link: LinkType,
    bytes: Vec<u8>,
    n_missing: usize,
}

impl DumpCapture {
    /// Converts `input`. Returns `None` unless it is a dump of packets or of a conversation.
    pub(crate) fn convert(input: &[u8]) -> Option<DumpCapture> {
        if is_saved_form(input) {
            return None;
        }
        let mut notes = Vec::new();
        let (clock, packets) = match hextext::read_traffic(input)? {
            Traffic::Conversation(conversation) => from_conversation(&conversation, &mut notes),
            Traffic::Parts(parts, times) => {
                let (clock, times) = Clock::resolve(&times);
                (clock, from_packets(&parts, &times, &mut notes)?)
            }
        };
        let caveat = match clock {
            Clock::Absent => Some("the dump has no timestamps; all times and latencies are 0"),
            Clock::TimeOfDay => Some("the dump has no dates; 1970-01-01 UTC is a placeholder"),
            Clock::Local => Some("the dump has no time zone; its times are shown as UTC"),
            Clock::Utc => None,
        };
        notes.extend(caveat.map(str::to_owned));
        let bytes = write(&packets).ok()?;
        Some(DumpCapture { bytes, notes })
    }

    /// Wraps messages in packets. Each exchange gets a connection of its own, so that a wrong size
    /// prefix affects no other.
    pub(crate) fn of_messages<'a>(
        messages: impl Iterator<Item = (&'a Tree, &'a Decoded)>,
    ) -> io::Result<DumpCapture> {
        let (frames, headers): (Vec<_>, Vec<_>) =
            messages.map(|(tree, header)| (sized_frame(tree), header)).unzip();
        let (mut builder, connection) = (SegmentBuilder::new(&frames), Connection::default());
        let mut requests = HashMap::new();
        for (nth, ((frame, n_missing), header)) in frames.into_iter().zip(headers).enumerate() {
            let exchange = (header.api, header.correlation_id);
            let key = match header.direction {
                Direction::Request => {
                    requests.insert(exchange, nth);
                    (nth, connection.client())
                }
                Direction::Response => {
                    let request = requests.remove(&exchange);
                    (request.unwrap_or(nth), connection.client().peer())
                }
            };
            // A response without its request is only expected in the middle of a connection.
            builder.open(&connection, key.0, 0, key.1 == connection.client());
            builder.send_bytes(&connection, key, 0, &frame, n_missing);
        }
        let note = "the messages have no times or addresses; those shown are placeholders";
        Ok(DumpCapture { bytes: write(&builder.packets)?, notes: vec![note.to_owned()] })
    }
}

/// A message with a size prefix, up to its first gap, and the number of bytes after that.
fn sized_frame(tree: &Tree) -> (Vec<u8>, usize) {
    let bytes = tree.buffers().first().map_or(&[][..], |it| &it.raw_bytes);
    let mut nodes = tree.nodes().filter_map(|id| tree.node(id));
    let mut frame = if nodes.any(|node| node.role == Role::FrameSize) {
        Vec::new()
    } else {
        (bytes.len() as u32).to_be_bytes().to_vec()
    };
    let is_known = |&at: &usize| tree.gap_at(BufferId::FRAME, at).is_none();
    let n_known = (0..bytes.len()).take_while(is_known).count();
    frame.extend(bytes.iter().take(n_known));
    (frame, bytes.len() - n_known)
}

fn from_packets(
    parts: &[Part],
    times: &[i64],
    notes: &mut Vec<String>,
) -> Option<Vec<DumpedPacket>> {
    let mut packets = Vec::new();
    let mut unreadable = Vec::new();
    for (part, &time) in parts.iter().zip(times) {
        let Some((link, len)) = link_layer(part) else {
            if !is_other_traffic(part) {
                unreadable.extend(part.places.first());
            }
            continue;
        };
        let end = part.holes.first().map_or(part.bytes.len(), |gap| gap.at);
        packets.push(DumpedPacket {
            time,
            link,
            bytes: part.bytes.get(..end)?.to_vec(),
            n_missing: len.saturating_sub(end),
        });
    }
    if let Some(hextext::LineColumn { line, .. }) = unreadable.first() {
        notes.push(format!(
            "skipped {} of {} hex dumps that are not TCP packets, the first on line {line}",
            unreadable.len(),
            parts.len()
        ));
    }
    (!packets.is_empty()).then_some(packets)
}

fn from_conversation(
    conversation: &Conversation,
    notes: &mut Vec<String>,
) -> (Clock, Vec<DumpedPacket>) {
    // TLS is kept because a key log may decrypt it.
    let is_kept = |connection: &Connection| connection.is_kafka || connection.is_tls;
    let stamps: Vec<_> = conversation.chunks.iter().map(|chunk| chunk.time).collect();
    let (clock, times) = Clock::resolve(&stamps);
    let payloads = Vec::from_iter(conversation.chunks.iter().map(|chunk| &chunk.data.bytes));
    let mut builder = SegmentBuilder::new((&times, payloads));
    let mut has_placeholders = false;
    for (chunk, time) in conversation.chunks.iter().zip(times) {
        let connection = conversation.connections.get(chunk.connection);
        if let Some(connection) = connection.filter(|connection| is_kept(connection)) {
            has_placeholders |= !connection.has_addresses();
            builder.add(connection, chunk, time);
        }
    }
    let mut origin = format!("read as {} output; packets are reconstructed", conversation.notation);
    if has_placeholders {
        origin +=
            ", and addresses in 192.0.2.0/24 or 2001:db8::/32 and their ports are placeholders";
    }
    notes.push(origin);
    notes.extend(conversation.remarks(is_kept));
    (clock, builder.packets)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Segment<'a> {
    Syn,
    /// Payload, and the number of bytes after it that the dump omits.
    Data(&'a [u8], usize),
    Fin,
}

/// Wraps chunks in TCP segments.
#[derive(Default)]
struct SegmentBuilder {
    seqs: InitialSeqs,
    packets: Vec<DumpedPacket>,
    next_seq: HashMap<(usize, Side), u32>,
    closed: HashSet<(usize, Side)>,
}

impl SegmentBuilder {
    /// The same `content` always gives the same sequence numbers.
    fn new(content: impl Hash) -> SegmentBuilder {
        SegmentBuilder { seqs: InitialSeqs::new(content), ..SegmentBuilder::default() }
    }

    fn add(&mut self, connection: &Connection, chunk: &Chunk, time: i64) {
        let key = (chunk.connection, chunk.sender);
        self.open(connection, key.0, time, connection.is_from_start);
        for (range, gap) in chunk.data.spans() {
            let bytes = chunk.data.bytes.get(range).unwrap_or_default();
            let gap = gap.unwrap_or_else(|| rest_of_frame(bytes)).min(MAX_GAP) as usize;
            self.send_bytes(connection, key, time, bytes, gap);
        }
        if chunk.is_last && self.closed.insert(key) {
            self.send(connection, key, time, Segment::Fin);
        }
    }

    /// Starts connection number `idx`, unless it has been started.
    fn open(&mut self, connection: &Connection, idx: usize, time: i64, has_handshake: bool) {
        let client = connection.client();
        if self.next_seq.contains_key(&(idx, client)) {
            return;
        }
        let (client_seq, server_seq) = self.seqs.of(idx);
        self.next_seq.insert((idx, client), client_seq);
        self.next_seq.insert((idx, client.peer()), server_seq);
        if has_handshake {
            self.send(connection, (idx, client), time, Segment::Syn);
            self.send(connection, (idx, client.peer()), time, Segment::Syn);
        }
    }

    /// Sends `bytes`, followed by `gap` bytes that the dump omits.
    fn send_bytes(
        &mut self,
        connection: &Connection,
        key: (usize, Side),
        time: i64,
        bytes: &[u8],
        gap: usize,
    ) {
        let n_full = bytes.len() / MAX_PAYLOAD * MAX_PAYLOAD;
        let (full, tail) = bytes.split_at(n_full);
        for payload in full.chunks(MAX_PAYLOAD) {
            self.send(connection, key, time, Segment::Data(payload, 0));
        }
        let n_truncated = gap.min(MAX_PAYLOAD - tail.len());
        if tail.len() + n_truncated > 0 {
            self.send(connection, key, time, Segment::Data(tail, n_truncated));
        }
        // The rest of a long gap is lost segments, which an empty one reveals.
        if gap > n_truncated {
            self.skip(key, gap - n_truncated);
            for key in [key, (key.0, key.1.peer())] {
                self.send(connection, key, time, Segment::Data(&[], 0));
            }
        }
    }

    /// Advances a direction by `len` sequence numbers and returns the first.
    fn skip(&mut self, key: (usize, Side), len: usize) -> u32 {
        let next = self.next_seq.entry(key).or_default();
        std::mem::replace(next, next.wrapping_add(len as u32))
    }

    fn send(&mut self, connection: &Connection, key: (usize, Side), time: i64, segment: Segment) {
        let (idx, sender) = key;
        let (kind, bytes, n_missing): (_, &[u8], _) = match segment {
            Segment::Syn if sender == connection.client() => (SegmentKind::Syn, &[], 0),
            Segment::Syn => (SegmentKind::SynAck, &[], 0),
            Segment::Data(bytes, n_missing) => (SegmentKind::Data, bytes, n_missing),
            Segment::Fin => (SegmentKind::Fin, &[], 0),
        };
        let payload = [bytes, &vec![0; n_missing]].concat();
        let seq = self.skip(key, payload.len() + kind.n_flags());
        let ack = Some(self.skip((idx, sender.peer()), 0));
        let (from, to) = connection.endpoints(idx, sender);
        let segment = MadeUpSegment { from, to, seq, ack, kind };
        if let Some(mut bytes) = segment.packet(&payload) {
            bytes.truncate(bytes.len() - n_missing);
            bytes.shrink_to_fit();
            self.packets.push(DumpedPacket { time, link: MadeUpSegment::LINK, bytes, n_missing });
        }
    }
}

/// The length assumed for a gap of unstated length after `bytes`: what their frame still needs.
fn rest_of_frame(bytes: &[u8]) -> u64 {
    let size = bytes.first_chunk().copied().map_or(0, u32::from_be_bytes);
    (u64::from(size) + 4).saturating_sub(bytes.len() as u64).max(1)
}

fn write(packets: &[DumpedPacket]) -> io::Result<Vec<u8>> {
    let packets = packets.iter().map(|packet| Packet {
        original_len: (packet.bytes.len() + packet.n_missing) as u32,
        ..Packet::made_up(packet.time, packet.link, &packet.bytes)
    });
    let mut profile = WriterProfile::default();
    packets.clone().for_each(|packet| profile.observe(&packet));
    let mut file = Vec::new();
    let mut writer = CaptureWriter::new(&mut file, profile, &[])?;
    for packet in packets {
        writer.packet(&packet)?;
    }
    writer.finish()?;
    Ok(file)
}
