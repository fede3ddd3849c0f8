//! Describes a TCP segment by a feature, such as "the first RST on connection 3". The index stores
//! only the first packet of each message, so finding any other segment reads the capture again.

use std::{cmp::Reverse, ops::ControlFlow};

use foldhash::HashMap;

use super::Renumbering;
use crate::protocol::schema::Direction;
use crate::source::session::{AnalysisFlag, Exchange, Index, Session, TcpFlags, TcpSegment};

/// A TCP segment, or another packet of the capture.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct SegmentRef {
    connection: Option<u32>,
    locator: Locator,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Locator {
    Packet(u64),
    /// The first packet of a message of an exchange.
    Message(Option<u32>, Direction),
    Search(Search),
}

/// The first segment from `sender`, at or after `since`, that shows `sign`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Search {
    sign: Sign,
    /// [`Direction::Request`] for the client; `None` for either end.
    sender: Option<Direction>,
    since: i64,
}

/// The feature by which a TCP segment is searched for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::analysis::check) enum Sign {
    Any,
    Data,
    /// TCP payload that is not part of any Kafka message.
    Unframed,
    /// FIN or RST.
    Close,
    Retransmission,
    ZeroWindow,
    /// The segment follows uncaptured bytes, preferably a gap of exactly this length.
    AfterGap(u64),
    Truncated,
}

impl SegmentRef {
    /// The first segment of a connection that shows `sign`.
    pub(in crate::analysis::check) fn first(
        connection: u32,
        sign: Sign,
        sender: impl Into<Option<Direction>>,
    ) -> SegmentRef {
        SegmentRef::next(connection, sign, sender, i64::MIN)
    }

    /// The first TCP segment of a connection that shows `sign` at or after the time `since`.
    pub(in crate::analysis::check) fn next(
        connection: u32,
        sign: Sign,
        sender: impl Into<Option<Direction>>,
        since: i64,
    ) -> SegmentRef {
        let sender = sender.into();
        SegmentRef {
            connection: Some(connection),
            locator: Locator::Search(Search { sign, sender, since }),
        }
    }

    /// The last TCP segment with new data from `sender`, such as a fatal TLS alert.
    pub(in crate::analysis::check) fn last_data(
        index: &Index,
        connection: u32,
        sender: Direction,
    ) -> SegmentRef {
        let client = index.connection(connection).map(|connection| connection.client_end());
        let end = client.map(|client| match sender {
            Direction::Request => client,
            Direction::Response => client.other(),
        });
        let time = end.and_then(|end| *index.timeline(connection)?.last_data.of(end));
        SegmentRef::next(connection, Sign::Data, sender, time.unwrap_or(i64::MIN))
    }

    /// The first FIN or RST from either end.
    pub(in crate::analysis::check) fn close(connection: u32) -> SegmentRef {
        SegmentRef::first(connection, Sign::Close, None)
    }

    pub(in crate::analysis::check) fn numbered(connection: Option<u32>, packet: u64) -> SegmentRef {
        let locator = Locator::Packet(packet);
        SegmentRef { connection, locator }
    }

    /// The first TCP segment of a message. For a response whose transfer took longer than the wait
    /// for its first byte, this is the last segment.
    pub(super) fn of_message(exchange: &Exchange, side: Direction) -> Option<SegmentRef> {
        let message = exchange.message(side)?;
        let is_rest_late = side == Direction::Response
            && exchange
                .latency()
                .is_some_and(|wait| message.last_time - message.time > wait.max(0));
        Some(if is_rest_late {
            SegmentRef::next(exchange.connection, Sign::Data, side, message.last_time)
        } else {
            SegmentRef {
                connection: Some(exchange.connection),
                locator: Locator::Message(Some(exchange.n), side),
            }
        })
    }

    /// The number of the segment's connection; `None` for a packet that was not read as TCP.
    pub(crate) fn connection(&self) -> Option<u32> {
        self.connection
    }

    /// The segment's packet number, from 1. If no segment fits the description, returns a nearby
    /// packet of the same connection. This may read the whole capture again.
    pub(crate) fn packet(&self, session: &Session, index: &Index) -> Option<u64> {
        packets(session, index, [self].into_iter()).pop()?
    }

    pub(super) fn renumber(&mut self, exchange: Renumbering<'_>, connection: Renumbering<'_>) {
        self.connection = self.connection.and_then(connection);
        if let Locator::Message(n, _) = &mut self.locator {
            *n = n.and_then(exchange);
        }
    }
}

/// Finds the packet number of each TCP segment, reading the capture at most once.
pub(super) fn packets<'s>(
    session: &Session,
    index: &Index,
    segments: impl Iterator<Item = &'s SegmentRef>,
) -> Vec<Option<u64>> {
    let mut packets = Vec::new();
    let mut by_connection: HashMap<u32, ConnectionSearches> = HashMap::default();
    for (idx, segment) in segments.enumerate() {
        packets.push(match segment.locator {
            Locator::Packet(packet) => Some(packet),
            Locator::Message(n, side) => n
                .and_then(|n| index.exchange(n as usize))
                .and_then(|exchange| Some(exchange.message(side)?.packet)),
            Locator::Search(search) => {
                if let Some(connection) = segment.connection {
                    by_connection.entry(connection).or_default().waiting.push((idx, search));
                }
                None
            }
        });
    }
    if by_connection.is_empty() {
        return packets;
    }
    for searches in by_connection.values_mut() {
        searches.waiting.sort_by_key(|(_, search)| Reverse(search.since));
    }
    let mut record = |idx: usize, packet: Option<u64>| {
        if let Some(slot) = packets.get_mut(idx) {
            *slot = packet;
        }
    };
    let connections: Vec<_> = by_connection.keys().copied().collect();
    session.visit_segments(index, connections, &|| false, &mut |segment| {
        if let Some(searches) = by_connection.get_mut(&segment.connection) {
            searches.observe(&segment, &mut record);
            if searches.waiting.is_empty() && searches.open.is_empty() {
                by_connection.remove(&segment.connection);
            }
        }
        if by_connection.is_empty() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    });
    for searches in by_connection.values() {
        for &(idx, _) in &searches.waiting {
            record(idx, searches.last_packet);
        }
    }
    packets
}

/// The unfinished searches for TCP segments of one connection, each with the index of its result.
#[derive(Default)]
struct ConnectionSearches {
    /// The searches whose start time is after the current packet, latest first.
    waiting: Vec<(usize, Search)>,
    /// The running searches, each with how well its best segment so far matches.
    open: Vec<(usize, Search, Option<Fit>)>,
    /// The sender and length of the gaps since the last packet.
    gaps: Vec<(Direction, u64)>,
    last_packet: Option<u64>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    SameConnection,
    Similar,
    Exact,
}

impl ConnectionSearches {
    fn observe(&mut self, segment: &TcpSegment, record: &mut impl FnMut(usize, Option<u64>)) {
        let Some(packet) = segment.packet else {
            self.gaps.push((segment.direction, segment.analysis.len));
            return;
        };
        let n_waiting = self.waiting.partition_point(|(_, search)| search.since > packet.time);
        let due = self.waiting.drain(n_waiting..);
        self.open.extend(due.map(|(idx, search)| (idx, search, None)));
        self.open.retain_mut(|(idx, search, best)| {
            let fit = search.fit(segment, packet.flags, &self.gaps);
            if Some(fit) > *best {
                *best = Some(fit);
                record(*idx, Some(packet.number));
            }
            fit != Fit::Exact
        });
        self.gaps.clear();
        self.last_packet = Some(packet.number);
    }
}

impl Search {
    fn fit(self, segment: &TcpSegment, flags: TcpFlags, gaps: &[(Direction, u64)]) -> Fit {
        use AnalysisFlag::*;
        let is_sender = |direction| self.sender.is_none_or(|sender| sender == direction);
        let has =
            |is_wanted: fn(&AnalysisFlag) -> bool| segment.analysis.flags.iter().any(is_wanted);
        let shows_sign = match self.sign {
            Sign::Any => true,
            Sign::Data => segment.analysis.len > 0,
            Sign::Unframed => {
                let framed = segment.carried.iter().map(|part| part.range.len() as u64);
                !has(|flag| *flag == KeepAlive) && framed.sum::<u64>() < segment.analysis.len
            }
            Sign::Close => flags.has(TcpFlags::FIN) || flags.has(TcpFlags::RST),
            Sign::Retransmission => has(|flag| {
                matches!(flag, Retransmission | FastRetransmission | SpuriousRetransmission)
            }),
            Sign::ZeroWindow => has(|flag| *flag == ZeroWindow),
            Sign::Truncated => has(|flag| matches!(flag, Truncated(_))),
            // An acknowledgment from the other end can reveal a gap too.
            Sign::AfterGap(wanted) => {
                let sender_gaps = gaps.iter().filter(|&&(direction, _)| is_sender(direction));
                let fits = sender_gaps
                    .map(|&(_, len)| if len == wanted { Fit::Exact } else { Fit::Similar });
                return fits.max().unwrap_or(Fit::SameConnection);
            }
        };
        if shows_sign && is_sender(segment.direction) { Fit::Exact } else { Fit::SameConnection }
    }
}
