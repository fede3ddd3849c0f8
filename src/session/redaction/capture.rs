//! Writes a redacted capture in two passes. The first redacts the selected messages into a spool
//! file. The second replaces each original packet with one that carries the corresponding part of
//! the spool, so retransmissions and timing survive and no original payload byte is copied.

use std::{
    collections::{HashMap, HashSet},
    fs::File,
    io::{self, Read, Seek, SeekFrom, Write},
    ops::Range,
};

use super::{
    packet::{PacketWriter, Payload, tcp_header},
    stream::StreamMap,
};
use crate::{
    capture::Packet,
    flow::{EndpointPairs, Nat},
    net::{Ends, Flags, Hop, Segment, SegmentParser},
    redact::{RedactionReport, Serialized, serialize},
    session::{
        DecodedMessage, Direction, Exchange, Kind, Session,
        packet_scan::{PacketScan, WriteOptions},
    },
};

/// Bounds the uncaptured length that one segment may claim; above any offloaded segment.
const MAX_MISSING: usize = 1 << 20;

/// What was removed or changed in a redacted capture.
#[derive(Default)]
pub(crate) struct RedactedCapture {
    pub(crate) report: RedactionReport,
    /// Packets that contributed nothing to the output.
    pub(crate) omitted_packets: u64,
    /// TLS connections that were written as plaintext.
    pub(crate) decrypted_connections: usize,
}

/// Writes the exchanges with these numbers as a redacted capture.
pub(crate) fn write_redacted_capture(
    session: &Session,
    numbers: &[usize],
    out: impl Write,
    options: WriteOptions<'_>,
) -> io::Result<RedactedCapture> {
    let mut result = RedactedCapture::default();
    let mut spool = tempfile::tempfile()?;
    let mut connections = redact_messages(
        session,
        numbers,
        &mut spool,
        &mut result.report,
        options.stop,
    )?;
    let all = connections.0.values().flatten();
    result.decrypted_connections = all.filter(|it| it.is_tls && it.has_selected).count();

    let scan = PacketScan::new(session);
    let packets = || scan.packets().take_while(|_| !(options.stop)());
    let mut writer = PacketWriter::new(out, packets(), options.format)?;
    let (mut reader, mut pairs, mut nat) = (
        SegmentParser::new(),
        EndpointPairs::default(),
        Nat::default(),
    );
    for packet in packets() {
        let mut is_written = false;
        let first = reader.read(&packet);
        for mut segment in first
            .into_iter()
            .chain(std::iter::from_fn(|| reader.released()))
        {
            if !segment.matches_ports(&session.options.ports) {
                continue;
            }
            let mut sender = pairs.sender(&segment);
            let is_nat_copy = nat
                .undo(&mut segment, &mut sender, Hop::of(&packet))
                .is_some();
            if let Some(connection) = connections.find(&segment) {
                let original = Original {
                    packet,
                    segment,
                    is_nat_copy,
                };
                is_written |= connection.write(&original, &mut spool, &mut writer)?;
            }
        }
        result.omitted_packets += u64::from(!is_written);
    }
    writer.finish()?;
    Ok(result)
}

fn redact_messages(
    session: &Session,
    numbers: &[usize],
    spool: &mut File,
    report: &mut RedactionReport,
    stop: &dyn Fn() -> bool,
) -> io::Result<Connections> {
    // Lock the index for one exchange at a time, so that live input is still indexed.
    let len = session.index().len();
    let exchanges = || {
        (1..=len)
            .take_while(|_| !stop())
            .filter_map(|n| session.index().exchange(n))
    };
    let selected: HashSet<usize> = numbers.iter().copied().collect();
    // A raw SASL token can only be recognised after the handshake and tokens before it.
    let tokens =
        exchanges().filter(|it| it.kind == Kind::SaslToken && selected.contains(&(it.n as usize)));
    let last_token: HashMap<u32, u32> = tokens.map(|token| (token.connection, token.n)).collect();
    let mut by_number: HashMap<u32, Connection> = HashMap::new();
    for exchange in exchanges() {
        let index = session.index();
        let Some(info) = index.connection(exchange.connection) else {
            continue;
        };
        let connection = by_number
            .entry(exchange.connection)
            .or_insert_with(|| Connection::new(info));
        drop(index);
        let is_selected = selected.contains(&(exchange.n as usize))
            || last_token
                .get(&exchange.connection)
                .is_some_and(|&token| exchange.n < token);
        connection.has_selected |= is_selected;
        connection.has_unselected |= !is_selected;
        for direction in [Direction::Request, Direction::Response] {
            if let Some(start) = connection.locate(&exchange, direction)
                && is_selected
                && let Some(message) = session.redacted_message(&exchange, direction, report)
            {
                connection.add(direction, start, &message, spool)?;
            }
        }
    }
    Ok(Connections::new(by_number.into_values().collect()))
}

/// Connections by client and server address, in the order in which they used those addresses.
struct Connections(HashMap<Ends, Vec<Connection>>);

impl Connections {
    fn new(mut connections: Vec<Connection>) -> Connections {
        connections.sort_by_key(|connection| connection.first_packet);
        let mut by_ends: HashMap<Ends, Vec<Connection>> = HashMap::new();
        for mut connection in connections {
            connection.requests.map.finish();
            connection.responses.map.finish();
            by_ends.entry(connection.ends).or_default().push(connection);
        }
        Connections(by_ends)
    }

    /// The connection of a segment, if any of its exchanges is selected.
    fn find(&mut self, segment: &Segment) -> Option<&mut Connection> {
        let both = [segment.ends(), (segment.destination, segment.source)];
        let ends = both.into_iter().find(|ends| self.0.contains_key(ends))?;
        let connections = self.0.get_mut(&ends)?;
        let number = segment.payload.packet;
        let started = connections.partition_point(|connection| connection.first_packet <= number);
        let is_opening = segment.flags.has(Flags::SYN) && !segment.flags.has(Flags::ACK);
        let connection = if is_opening && started < connections.len() {
            let next = connections.get_mut(started)?;
            next.first_packet = number;
            next
        } else {
            connections.get_mut(started.saturating_sub(1))?
        };
        connection.has_selected.then_some(connection)
    }
}

struct Connection {
    /// Client and server.
    ends: Ends,
    first_packet: u64,
    is_tls: bool,
    has_selected: bool,
    has_unselected: bool,
    requests: Stream,
    responses: Stream,
}

#[derive(Default)]
struct Stream {
    map: StreamMap,
    /// The highest redacted position written so far.
    sent: i64,
    /// For TLS, the plaintext of the records that each packet completes.
    plaintext: HashMap<u64, Vec<Range<i64>>>,
}

/// A segment of the original capture.
struct Original<'a> {
    packet: Packet<'a>,
    segment: Segment,
    /// Whether it was already captured on the other side of address translation.
    is_nat_copy: bool,
}

/// Where a segment lies in the redacted stream.
struct Placement {
    start: i64,
    captured: Vec<Range<i64>>,
    /// The end, including bytes that the snap length cut off.
    end: i64,
}

impl Connection {
    fn new(info: &crate::session::Connection) -> Connection {
        let stream = |lost| Stream {
            map: StreamMap::new(lost),
            ..Stream::default()
        };
        Connection {
            ends: (info.client, info.server),
            first_packet: u64::MAX,
            is_tls: info.tls.is_some(),
            has_selected: false,
            has_unselected: false,
            requests: stream(info.counts.a.lost),
            responses: stream(info.counts.b.lost),
        }
    }

    /// The stream of a direction, and the opposite one.
    fn streams(&mut self, direction: Direction) -> (&mut Stream, &mut Stream) {
        match direction {
            Direction::Request => (&mut self.requests, &mut self.responses),
            Direction::Response => (&mut self.responses, &mut self.requests),
        }
    }

    /// The position of a message in its stream.
    fn locate(&mut self, exchange: &Exchange, direction: Direction) -> Option<i64> {
        let message = exchange.message(direction)?;
        self.first_packet = self.first_packet.min(message.packet);
        Some(self.streams(direction).0.map.advance(message.seq))
    }

    /// Spools a redacted message that replaces the original at `start`.
    fn add(
        &mut self,
        direction: Direction,
        start: i64,
        message: &DecodedMessage,
        spool: &mut File,
    ) -> io::Result<()> {
        let is_tls = self.is_tls;
        let (stream, _) = self.streams(direction);
        let in_stream = |range: Range<usize>| start + range.start as i64..start + range.end as i64;
        let origins = &message.gathered.origins;
        for origin in origins.iter().filter(|_| is_tls) {
            stream
                .plaintext
                .entry(origin.packet)
                .or_default()
                .push(in_stream(origin.range.clone()));
        }
        let Serialized { bytes, resized } = serialize(&message.tree)?;
        let captured_end = origins.last().map_or(0, |origin| origin.range.end);
        let spool_start = spool.stream_position()?;
        let (mut read, mut written) = (0, 0);
        for (range, new_len) in resized.into_iter().chain([(captured_end..captured_end, 0)]) {
            let unchanged = read..range.start;
            read = range.end;
            for (len, range) in [(unchanged.len(), unchanged), (new_len, range)] {
                stream
                    .map
                    .replace(in_stream(range), len, spool_start + written as u64);
                written += len;
            }
        }
        let captured = bytes.get(..written);
        spool
            .write_all(captured.ok_or_else(|| io::Error::other("a redacted message is too short"))?)
    }

    /// Writes the counterpart of a segment. Returns whether it has one.
    fn write(
        &mut self,
        original: &Original<'_>,
        spool: &mut File,
        writer: &mut PacketWriter<impl Write>,
    ) -> io::Result<bool> {
        let Original {
            packet,
            segment,
            is_nat_copy,
        } = original;
        let (is_tls, keeps_acks) = (self.is_tls, !self.is_tls && !self.has_unselected);
        let (stream, peer) = self.streams(match segment.ends() == self.ends {
            true => Direction::Request,
            false => Direction::Response,
        });
        let placement = match is_tls {
            true => stream.place_plaintext(segment),
            false => stream.place(segment),
        };
        let mut tcp = tcp_header(packet, segment)?;
        if tcp.ack {
            let acknowledged = if is_tls {
                peer.sent
            } else {
                let position = peer.map.position(segment.ack);
                peer.map.translate(position)
            };
            tcp.acknowledgment_number = peer.map.seq(acknowledged);
        }
        if *is_nat_copy && !is_tls && placement.end <= stream.sent {
            return Ok(false);
        }
        let mut payloads = stream.read(&placement, spool)?;
        let is_ack = segment.payload.len == 0 && segment.missing == 0;
        if payloads.is_empty() && (tcp.syn || tcp.fin || tcp.rst || is_ack && keeps_acks) {
            let position = if tcp.fin {
                placement.end
            } else {
                placement.start
            };
            payloads.push((position, Payload::default()));
        }
        let (count, has_fin) = (payloads.len(), tcp.fin);
        for (nth, (position, payload)) in (1..).zip(payloads) {
            tcp.sequence_number = stream.map.seq(position - i64::from(tcp.syn));
            tcp.fin = has_fin && nth == count;
            writer.write(
                &Packet {
                    time: segment.payload.time,
                    ..*packet
                },
                segment.ends(),
                &tcp,
                payload,
            )?;
        }
        stream.sent = stream.sent.max(placement.end);
        Ok(count > 0)
    }
}

impl Stream {
    fn place(&mut self, segment: &Segment) -> Placement {
        let start = match segment.flags.has(Flags::SYN) {
            // A SYN may belong to an earlier attempt with unrelated sequence numbers.
            true => self.map.position(segment.seq.wrapping_add(1)).min(0),
            false if segment.flags.has(Flags::RST) => self.map.position(segment.seq),
            false => self.map.advance(segment.seq),
        };
        let captured_end = start + i64::from(segment.payload.len);
        let end = captured_end + i64::from(segment.missing);
        if segment.flags.has(Flags::FIN) {
            self.map.set_fin(end);
        }
        let [start, captured_end, end] =
            [start, captured_end, end].map(|at| self.map.translate(at));
        Placement {
            start,
            captured: std::iter::once(start..captured_end).collect(),
            end,
        }
    }

    fn place_plaintext(&mut self, segment: &Segment) -> Placement {
        let mut captured = self
            .plaintext
            .remove(&segment.payload.packet)
            .unwrap_or_default();
        captured.sort_by_key(|range| range.start);
        for range in &mut captured {
            *range = self.map.translate(range.start)..self.map.translate(range.end);
        }
        Placement {
            start: if segment.flags.has(Flags::SYN) {
                0
            } else {
                self.sent
            },
            end: captured.last().map_or(self.sent, |range| range.end),
            captured,
        }
    }

    /// The contiguous payloads of a segment, each with its position.
    fn read(&self, placement: &Placement, spool: &mut File) -> io::Result<Vec<(i64, Payload)>> {
        let mut payloads: Vec<(i64, Payload)> = Vec::new();
        let mut end = None;
        let parts = placement
            .captured
            .iter()
            .flat_map(|range| self.map.content(range.clone()));
        for (part, offset) in parts {
            let mut bytes = vec![0; (part.end - part.start) as usize];
            spool.seek(SeekFrom::Start(offset))?;
            spool.read_exact(&mut bytes)?;
            match payloads.last_mut() {
                Some((_, last)) if end == Some(part.start) => last.bytes.extend(bytes),
                _ => payloads.push((part.start, Payload { bytes, missing: 0 })),
            }
            end = Some(part.end);
        }
        // What remains of the segment is written as cut off by the snap length.
        if let (Some((_, last)), Some(end)) = (payloads.last_mut(), end) {
            last.missing = usize::try_from(placement.end - end)
                .unwrap_or(0)
                .min(MAX_MISSING);
        }
        Ok(payloads)
    }
}
