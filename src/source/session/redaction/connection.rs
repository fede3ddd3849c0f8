//! Rewrites the segments of one TCP connection.

use std::{
    collections::HashMap,
    io::{self, Write},
    ops::Range,
};

use super::packet::{PacketWriter, Payload, tcp_header};
use super::spool::{Spool, SpoolWriter};
use crate::message::redact::Serialized;
use crate::protocol::wire::gaps;
use crate::source::session::{
    Direction, Exchange, Origin, Timeline,
    rewrite::{connections::Opening, segments::Original, skeleton::Skeleton, stream::StreamMap},
};
use crate::traffic::capture::{Capture, Packet, ResetCause};
use crate::traffic::net::{Flags, Segment};

/// Bounds the uncaptured length that one segment may claim; above any offloaded segment.
const MAX_MISSING: usize = 1 << 20;

pub(super) struct Connection {
    pub(super) opening: Opening,
    pub(super) is_decrypted: bool,
    pub(super) is_kept: bool,
    pub(super) has_unselected: bool,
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
    /// For TLS, the next sequence number, and the bytes that were missed since the last plaintext.
    next_seq: Option<u32>,
    n_missed: i64,
    /// Whether those became a gap before the FIN, which only the peer's ACK confirms.
    ends_in_gap: bool,
    /// Present if the stream has no messages.
    skeleton: Option<Skeleton>,
}

/// Where a segment lies in the redacted stream.
struct Placement {
    start: i64,
    captured: Vec<Range<i64>>,
    /// The end, including bytes that the snap length cut off.
    end: i64,
}

impl Placement {
    fn n_missing_from(&self, position: i64) -> usize {
        usize::try_from(self.end - position).unwrap_or(0).min(MAX_MISSING)
    }
}

impl Connection {
    pub(super) fn new(
        info: &crate::source::session::Connection,
        timeline: Option<&Timeline>,
    ) -> Connection {
        let is_decrypted = info.tls.is_some() && info.n_exchanges > 0;
        let protocol = info.protocol.filter(|_| info.from_start);
        let stream = |lost| Stream {
            map: StreamMap::new(lost),
            skeleton: (!is_decrypted).then(|| Skeleton::new(protocol)),
            ..Stream::default()
        };
        Connection {
            opening: Opening::new(info, timeline),
            is_decrypted,
            is_kept: false,
            has_unselected: false,
            requests: stream(info.counts.a.lost),
            responses: stream(info.counts.b.lost),
        }
    }

    /// Call this after all messages have been located and added.
    pub(super) fn finish(&mut self) {
        for stream in [&mut self.requests, &mut self.responses] {
            match stream.skeleton {
                Some(_) => stream.map = StreamMap::identity(),
                None => stream.map.finish(),
            }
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
    pub(super) fn locate(&mut self, exchange: &Exchange, direction: Direction) -> Option<i64> {
        let message = exchange.message(direction)?;
        self.opening.observe(message);
        let (stream, _) = self.streams(direction);
        stream.skeleton = None;
        Some(stream.map.advance(message.seq))
    }

    /// Spools a redacted message that replaces the original at `start`.
    pub(super) fn add(
        &mut self,
        direction: Direction,
        start: i64,
        Serialized { bytes, uncaptured, resized }: Serialized,
        origins: &[Origin],
        spool: &mut SpoolWriter,
    ) -> io::Result<()> {
        let is_decrypted = self.is_decrypted;
        let (stream, _) = self.streams(direction);
        let in_stream = |range: Range<usize>| start + range.start as i64..start + range.end as i64;
        for origin in origins.iter().filter(|_| is_decrypted) {
            stream
                .plaintext
                .entry(origin.packet)
                .or_default()
                .push(in_stream(origin.range.clone()));
        }
        let captured_end = origins.last().map_or(0, |origin| origin.range.end);
        let mut offset = spool.end();
        let (mut read, mut mapped) = (0, 0);
        for (range, new_len) in resized.into_iter().chain([(captured_end..captured_end, 0)]) {
            let unchanged = gaps::captured(read..range.start, &uncaptured).map(|it| (it.len(), it));
            read = range.end;
            for (len, part) in
                unchanged.chain([(new_len, range)]).filter(|(_, part)| !part.is_empty())
            {
                stream.map.replace(in_stream(mapped..part.start), part.start - mapped, None);
                mapped = part.end;
                stream.map.replace(in_stream(part), len, Some(offset));
                offset += len as u64;
            }
        }
        spool.append(&bytes)?;
        if spool.end() < offset {
            return Err(io::Error::other("a redacted message is too short"));
        }
        Ok(())
    }

    /// Writes the counterpart of a segment. Returns whether it has one.
    pub(super) fn write(
        &mut self,
        capture: &Capture,
        original: &Original<'_>,
        spool: &mut Spool,
        writer: &mut PacketWriter<impl Write>,
    ) -> io::Result<bool> {
        let Original { packet, segment, first_copy, .. } = original;
        let (is_decrypted, keeps_acks) =
            (self.is_decrypted, !self.is_decrypted && !self.has_unselected);
        let (stream, peer) = self.streams(if segment.ends() == self.opening.ends {
            Direction::Request
        } else {
            Direction::Response
        });
        let placement =
            if is_decrypted { stream.place_plaintext(segment) } else { stream.place(segment) };
        let mut tcp = tcp_header(packet, segment)?;
        if tcp.ack {
            let acknowledged = if is_decrypted {
                peer.sent
            } else {
                let position = peer.map.position(segment.ack);
                peer.map.translate(position)
            };
            tcp.acknowledgment_number = peer.map.seq(acknowledged);
        }
        if first_copy.is_some() && !is_decrypted && placement.end <= stream.sent {
            return Ok(false);
        }
        let is_ack = segment.payload.len == 0 && segment.missing == 0;
        let bytes = capture.bytes(segment.payload.place, segment.payload.len as usize);
        let cause = tcp.rst.then(|| ResetCause::parse(bytes)).flatten();
        let mut payloads = match (&mut stream.skeleton, cause) {
            (_, Some(cause)) => {
                let bytes = cause.redacted().payload();
                vec![(placement.start, Payload { bytes, missing: 0 })]
            }
            (Some(skeleton), _) if !is_ack && !tcp.rst => {
                let payload = Payload {
                    bytes: skeleton.redact(placement.start, bytes),
                    missing: MAX_MISSING.min(segment.missing as usize),
                };
                vec![(placement.start, payload)]
            }
            _ => stream.read(&placement, segment.missing > 0, spool)?,
        };
        if payloads.is_empty()
            && segment.missing > 0
            && keeps_acks
            && stream.map.has_started_by(placement.start)
        {
            let missing = placement.n_missing_from(placement.start);
            payloads.push((placement.start, Payload { bytes: Vec::new(), missing }));
        }
        if payloads.is_empty()
            && (tcp.syn || tcp.fin || tcp.rst || is_ack && (keeps_acks || peer.ends_in_gap))
        {
            let position = if tcp.fin { placement.end } else { placement.start };
            payloads.push((position, Payload::default()));
        }
        let (count, has_fin) = (payloads.len(), tcp.fin);
        for (nth, (position, payload)) in (1..).zip(payloads) {
            tcp.sequence_number = stream.map.seq(position - i64::from(tcp.syn));
            tcp.fin = has_fin && nth == count;
            writer.write(
                &Packet { time: segment.payload.time, ..*packet },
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
        Placement { start, captured: std::iter::once(start..captured_end).collect(), end }
    }

    fn place_plaintext(&mut self, segment: &Segment) -> Placement {
        let mut captured = self.plaintext.remove(&segment.payload.packet).unwrap_or_default();
        self.count_missed(segment);
        if !captured.is_empty() {
            self.n_missed = 0;
        } else if segment.flags.has(Flags::FIN) && self.map.keeps_gaps() {
            // Without this gap, a lost response would look like an unanswered request.
            self.ends_in_gap |= self.n_missed > 0;
            self.sent += std::mem::take(&mut self.n_missed);
        }
        captured.sort_by_key(|range| range.start);
        for range in &mut captured {
            *range = self.map.translate(range.start)..self.map.translate(range.end);
        }
        Placement {
            start: if segment.flags.has(Flags::SYN) { 0 } else { self.sent },
            end: captured.last().map_or(self.sent, |range| range.end),
            captured,
        }
    }

    fn count_missed(&mut self, segment: &Segment) {
        let n_skipped =
            self.next_seq.map_or(0, |next| segment.seq.wrapping_sub(next).cast_signed());
        if n_skipped >= 0 && !segment.flags.has(Flags::RST) {
            let has_flag = segment.flags.has(Flags::SYN) || segment.flags.has(Flags::FIN);
            let len =
                segment.payload.len.wrapping_add(segment.missing).wrapping_add(has_flag.into());
            self.next_seq = Some(segment.seq.wrapping_add(len));
            self.n_missed += i64::from(n_skipped) + i64::from(segment.missing);
        }
    }

    /// The contiguous payloads of a segment, each with its position.
    fn read(
        &self,
        placement: &Placement,
        is_truncated: bool,
        spool: &mut Spool,
    ) -> io::Result<Vec<(i64, Payload)>> {
        let mut payloads: Vec<(i64, Payload)> = Vec::new();
        let mut end = None;
        let parts = placement.captured.iter().flat_map(|range| self.map.content(range.clone()));
        for (part, offset) in parts {
            let bytes = spool.read(offset, (part.end - part.start) as usize)?;
            match payloads.last_mut() {
                Some((_, last)) if end == Some(part.start) => last.bytes.extend(bytes),
                _ => payloads.push((part.start, Payload { bytes: bytes.to_vec(), missing: 0 })),
            }
            end = Some(part.end);
        }
        // Bytes that are omitted from a whole segment look lost, which claims no snap length.
        if is_truncated && let (Some((_, last)), Some(end)) = (payloads.last_mut(), end) {
            last.missing = placement.n_missing_from(end);
        }
        Ok(payloads)
    }
}
