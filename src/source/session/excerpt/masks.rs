//! Decides which bytes of each TCP stream remain in a masked excerpt.
//!
//! Invariant: a payload starts as filler, and only what the screens show is copied into it: the
//! unmasked bytes of selected messages, the headers of the others, a PROXY header, TLS, and the
//! signature of another protocol.

use std::{io, ops::Range};

use super::{Changes, message_mask::MessageMask};
use crate::message::redact::FILLER;
use crate::parallel::map_in_order;
use crate::source::session::{
    Direction, Exchange, Index, Protocol, ResetCause, Session,
    rewrite::{
        connections::{Connections, Opening},
        skeleton::Skeleton,
        stream::StreamMap,
    },
};
use crate::traffic::net::{Flags, Segment};

const DIRECTIONS: [Direction; 2] = [Direction::Request, Direction::Response];

/// How much of an exchange an excerpt has.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Presence {
    Selected,
    /// It is not selected, but has bytes in a packet that is written.
    Incidental,
    Absent,
}

/// The masks of all connections.
pub(super) struct Masks(Connections<ConnectionMask>);

struct ConnectionMask {
    opening: Opening,
    is_tls: bool,
    requests: StreamMask,
    responses: StreamMask,
}

/// One direction of a connection. Positions count from its first message.
struct StreamMask {
    positions: StreamMap,
    /// The ranges that remain, in order.
    kept: Vec<Range<i64>>,
    /// The CRCs that change, in order.
    checksums: Vec<(i64, [u8; 4])>,
    /// The messages that have such a CRC, in order.
    checksummed: Vec<Range<i64>>,
    /// The length of its PROXY header, until the start of the stream has been seen.
    proxy_header_len: Option<u64>,
    /// Where that header ends.
    content_start: i64,
    /// Present if the stream has no messages.
    skeleton: Option<Skeleton>,
}

impl Masks {
    /// Finds what to mask in each exchange, and counts it in `changes`.
    pub(super) fn new(
        session: &Session,
        presence: impl Fn(&Exchange) -> Presence + Sync,
        changes: &mut Changes,
        stop: &dyn Fn() -> bool,
    ) -> io::Result<Masks> {
        let index = session.index();
        let numbers = index.numbers();
        let numbered = index.numbered_connections();
        let mut connections =
            Vec::from_iter(numbered.filter_map(|(_, n)| ConnectionMask::new(&index, n)));
        // Lock the index for one exchange at a time, so that live input is still indexed.
        drop(index);
        let exchanges = numbers.take_while(|_| !stop()).filter_map(|n| session.index().exchange(n));
        let size = |exchange: &Exchange| {
            let messages = exchange.request.iter().chain(&exchange.response);
            messages.map(|message| message.captured as usize).sum()
        };
        let mask = |exchange: &Exchange| {
            let presence = presence(exchange);
            let mask = |direction| match presence {
                Presence::Selected => MessageMask::of_secrets(session, exchange, direction),
                Presence::Incidental => MessageMask::of_body(session, exchange, direction),
                Presence::Absent => None,
            };
            (presence, DIRECTIONS.map(mask))
        };
        map_in_order(exchanges, size, mask, |exchange, (presence, masks)| {
            let position = session.index().connection_position(exchange.connection);
            let Some(connection) = position.and_then(|it| connections.get_mut(it)) else {
                return Ok(());
            };
            changes.n_unselected +=
                usize::from(presence == Presence::Incidental && !connection.is_tls);
            for (direction, mask) in DIRECTIONS.into_iter().zip(masks) {
                if let Some(mask) = &mask {
                    changes.n_compressed += mask.n_compressed;
                    changes.n_malformed += usize::from(mask.is_malformed);
                }
                connection.add(exchange, direction, mask);
            }
            Ok(())
        })?;
        Ok(Masks(Connections::new(connections.into_iter().map(|mut connection| {
            connection.requests.finish();
            connection.responses.finish();
            (connection.opening, connection)
        }))))
    }

    /// The masked `payload` of a segment; `None` if it stays as it is. Call this for every segment,
    /// in the order of the capture, and with an empty payload for those that are not written.
    pub(super) fn apply(&mut self, segment: &Segment, payload: &[u8]) -> Option<Vec<u8>> {
        let filler = || vec![FILLER; payload.len()];
        let masked = if segment.flags.has(Flags::RST) {
            // The proxy records in a RST why a connection failed.
            ResetCause::parse(payload).is_none().then(filler)
        } else {
            match self.0.find(segment) {
                Some(connection) if connection.is_tls => None,
                Some(connection) => connection.sender_of(segment).apply(segment, payload),
                None => Some(filler()),
            }
        };
        masked.filter(|masked| masked != payload)
    }
}

impl ConnectionMask {
    fn new(index: &Index, n: u32) -> Option<ConnectionMask> {
        let info = index.connection(n)?;
        let stream = |proxy_header_len| StreamMask {
            positions: StreamMap::identity(),
            kept: Vec::new(),
            checksums: Vec::new(),
            checksummed: Vec::new(),
            proxy_header_len,
            content_start: i64::MIN,
            skeleton: Some(Skeleton::new(info.protocol.filter(|_| info.from_start))),
        };
        Some(ConnectionMask {
            opening: Opening::new(info, index.timeline(n)),
            is_tls: info.tls.is_some() || info.protocol == Some(Protocol::Tls),
            requests: stream(index.proxy_header(n).map(|header| header.len)),
            responses: stream(None),
        })
    }

    /// Adds a message, of which nothing remains without a `mask`.
    fn add(&mut self, exchange: &Exchange, direction: Direction, mask: Option<MessageMask>) {
        let Some(message) = exchange.message(direction) else {
            return;
        };
        self.opening.observe(message);
        let stream = match direction {
            Direction::Request => &mut self.requests,
            Direction::Response => &mut self.responses,
        };
        stream.skeleton = None;
        let start = stream.positions.advance(message.seq);
        let Some(MessageMask { kept, checksums, .. }) = mask else {
            return;
        };
        for part in kept {
            stream.keep(start + part.start as i64..start + part.end as i64);
        }
        if !checksums.is_empty() {
            stream.checksummed.push(start..start + i64::from(message.size));
        }
        stream.checksums.extend(checksums.into_iter().map(|(at, crc)| (start + at as i64, crc)));
    }

    fn sender_of(&mut self, segment: &Segment) -> &mut StreamMask {
        if segment.ends() == self.opening.ends { &mut self.requests } else { &mut self.responses }
    }
}

impl StreamMask {
    fn keep(&mut self, range: Range<i64>) {
        match self.kept.last_mut() {
            Some(last) if last.end == range.start => last.end = range.end,
            _ => self.kept.push(range),
        }
    }

    /// Call this after all messages have been added.
    fn finish(&mut self) {
        self.positions.finish();
        self.kept.sort_unstable_by_key(|range| range.start);
        self.checksums.sort_unstable();
        self.checksummed.sort_unstable_by_key(|range| range.start);
    }

    /// The masked `payload`; `None` if all of it remains.
    fn apply(&mut self, segment: &Segment, payload: &[u8]) -> Option<Vec<u8>> {
        let start = self.locate(segment);
        let end = start + payload.len() as i64;
        let kept = overlapping(&self.kept, start..end, Range::clone);
        let checksums =
            overlapping(&self.checksums, start..end, |&(at, crc)| at..at + crc.len() as i64);
        let is_kept = kept.first().is_some_and(|range| range.start <= start && end <= range.end);
        // Zeros, as in a keep-alive or an empty SASL token, tell nothing and may be a size. A new CRC
        // counts on asterisks in their place.
        let keeps_zeros = || overlapping(&self.checksummed, start..end, Range::clone).is_empty();
        if is_kept && checksums.is_empty() || payload.iter().all(|&byte| byte == 0) && keeps_zeros()
        {
            return None;
        }
        let part = |range: Range<i64>| {
            let (from, to) = (range.start.max(start), range.end.min(end));
            (from, payload.get((from - start) as usize..(to - start) as usize).unwrap_or_default())
        };
        let mut masked = vec![FILLER; payload.len()];
        if let Some(skeleton) = &mut self.skeleton {
            let (at, content) = part(self.content_start..end);
            overlay(&mut masked, at - start, &skeleton.redact(at, content));
        }
        for (at, bytes) in kept.iter().cloned().map(part) {
            overlay(&mut masked, at - start, bytes);
        }
        for (at, crc) in checksums {
            overlay(&mut masked, at - start, crc);
        }
        Some(masked)
    }

    /// The position of a segment's payload. The first payload also locates the PROXY header.
    fn locate(&mut self, segment: &Segment) -> i64 {
        // A SYN may belong to an earlier attempt with unrelated sequence numbers.
        let start = if segment.flags.has(Flags::SYN) {
            self.positions.position(segment.seq.wrapping_add(1))
        } else {
            self.positions.advance(segment.seq)
        };
        if segment.payload.len > 0
            && let Some(len) = self.proxy_header_len.take()
        {
            self.content_start = start + len as i64;
            self.kept.insert(0, start..self.content_start);
        }
        start
    }
}

/// Those of the sorted `items` whose range overlaps `wanted`.
fn overlapping<T>(items: &[T], wanted: Range<i64>, range: impl Fn(&T) -> Range<i64>) -> &[T] {
    let first = items.partition_point(|item| range(item).end <= wanted.start);
    let end = items.partition_point(|item| range(item).start < wanted.end);
    items.get(first..end).unwrap_or_default()
}

/// Copies the part of `bytes` that falls in `target` if they start at offset `at` of it.
fn overlay(target: &mut [u8], at: i64, bytes: &[u8]) {
    let targets = target.iter_mut().skip(at.max(0) as usize);
    let sources = bytes.iter().skip((-at).max(0) as usize);
    targets.zip(sources).for_each(|(target, source)| *target = *source);
}
