//! Describes every segment of some connections, and the ranges that the capture lacks.

use std::collections::VecDeque;
use std::ops::{ControlFlow, Range};

use foldhash::HashMap;

use super::carried::MessageMap;
use super::replay::{Event, replay};
use crate::protocol::schema::Direction;
use crate::source::session::{Index, Session, Timeline};
use crate::traffic::capture::{Capture, FileOffset, PacketReader, Piece, Step};
use crate::traffic::flow::{
    AnalysisFlag, Both, End, MAX_TAP_DISTANCE, SegmentAnalysis, TcpAnalyser, is_tap_copy,
};
use crate::traffic::net::{Flags, Segment};
use crate::traffic::tls::Alert;

/// Packets of merged inputs that are read in sequence rather than skipped by seeking.
const MAX_SKIPPED_PACKETS: u64 = 4096;

/// A TLS record header, an alert level and a description (RFC 8446, sections 5.1 and 6).
const ALERT_RECORD_LEN: usize = 7;
const ALERT_CONTENT_TYPE: u8 = 21;

/// A TCP segment, or a range of bytes that the capture lacks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TcpSegment {
    /// The one-based number of its connection.
    pub connection: u32,
    /// `None` for a lost range.
    pub packet: Option<SegmentPacket>,
    /// [`Direction::Request`] if the client sent it.
    pub direction: Direction,
    pub analysis: SegmentAnalysis,
    /// The parts of messages in it, in stream order.
    pub carried: Vec<Carried>,
    /// The unencrypted TLS alert that is its whole payload, with the bytes of that record.
    pub alert: Option<(Alert, [u8; ALERT_RECORD_LEN])>,
}

/// The packet of a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SegmentPacket {
    pub number: u64,
    /// The index of the input.
    pub file: usize,
    pub number_in_file: u64,
    /// The packet record.
    pub header: FileOffset,
    /// Nanoseconds since the Unix epoch.
    pub time: i64,
    /// Nanoseconds since the previous segment of the connection.
    pub delta: Option<i64>,
    pub flags: Flags,
    /// Whether all of its payload was captured before.
    pub is_duplicate: bool,
    /// Whether another tap has seen this very packet.
    pub is_tap_copy: bool,
}

/// Bytes of the message that an exchange has in the direction of the segment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Carried {
    /// The one-based number of the exchange.
    pub exchange: u32,
    pub range: Range<usize>,
}

impl TcpSegment {
    /// Whether it has bytes of this message.
    pub(crate) fn carries(&self, exchange: u32, direction: Direction) -> bool {
        self.direction == direction && self.carried.iter().any(|it| it.exchange == exchange)
    }
}

impl Session {
    /// Passes the segments of the connections with these numbers to `visit`, in capture order,
    /// until it breaks or `stop` returns true. A lost range precedes the segment that reveals it.
    pub(crate) fn visit_segments(
        &self,
        index: &Index,
        connections: impl IntoIterator<Item = u32>,
        stop: &dyn Fn() -> bool,
        visit: &mut dyn FnMut(TcpSegment) -> ControlFlow<()>,
    ) {
        let mut listers = self.listers(index, connections, stop);
        let mut numbers = FileNumbers::default();
        replay(self, index, stop, &mut |n, from, event| {
            let (Some(lister), Event::Segment(segment, is_duplicate)) =
                (listers.get_mut(&n), event)
            else {
                return ControlFlow::Continue(());
            };
            let mut listed = lister.describe(&self.capture, from, segment, is_duplicate);
            if let Some(packet) = listed.packet.as_mut().filter(|_| self.capture.is_merged()) {
                (packet.number_in_file, packet.header) =
                    numbers.find(&self.capture, &segment.payload);
            }
            let ack = segment.flags.has(Flags::ACK).then_some(segment.ack);
            for (end, reached) in [(from.other(), ack), (from, Some(segment.seq))] {
                while let Some(lost) = reached.and_then(|seq| lister.lost_before(end, seq)) {
                    visit(lost)?;
                }
            }
            visit(listed)
        });
    }

    /// The number of the connection that a packet belongs to.
    pub(crate) fn connection_of_packet(
        &self,
        index: &Index,
        packet: u64,
        stop: &dyn Fn() -> bool,
    ) -> Option<u32> {
        let mut found = None;
        replay(self, index, stop, &mut |n, _, event| match event {
            Event::Segment(segment, _) if segment.payload.packet == packet => {
                found = Some(n);
                ControlFlow::Break(())
            }
            _ => ControlFlow::Continue(()),
        });
        found
    }

    /// Finds the messages and the lost ranges of the connections.
    fn listers(
        &self,
        index: &Index,
        connections: impl IntoIterator<Item = u32>,
        stop: &dyn Fn() -> bool,
    ) -> HashMap<u32, Lister> {
        let (mut listers, mut may_have_gaps) = (HashMap::default(), false);
        for n in connections {
            let Some(connection) = index.connection(n) else {
                continue;
            };
            // The counts are final only once there is a timeline.
            let timeline = index.timeline(n);
            may_have_gaps |= timeline.is_none_or(|it| *it == Timeline::default())
                || connection.counts.a.gaps > 0
                || connection.counts.b.gaps > 0;
            listers.insert(n, Lister::new(n, connection.client_end()));
        }
        for exchange in index.exchanges().take_while(|_| !stop()) {
            if let Some(lister) = listers.get_mut(&exchange.connection) {
                let client = lister.client;
                for (end, message) in
                    [(client, exchange.request), (client.other(), exchange.response)]
                {
                    if let Some(message) = message {
                        let map = lister.messages.of_mut(end);
                        map.add(exchange.n, &message, &self.decrypted);
                    }
                }
            }
        }
        for lister in listers.values_mut() {
            lister.messages.a.finish();
            lister.messages.b.finish();
        }
        // Only later packets show whether a hole is ever filled, so this takes a pass of its own.
        if may_have_gaps {
            replay(self, index, stop, &mut |n, from, event| {
                if let Event::Lost { seq, len } = event
                    && let Some(lister) = listers.get_mut(&n)
                {
                    lister.lost.of_mut(from).push_back((seq, len));
                }
                ControlFlow::Continue(())
            });
        }
        listers
    }
}

/// Describes the segments of one connection.
struct Lister {
    connection: u32,
    client: End,
    analyser: TcpAnalyser,
    messages: Both<MessageMap>,
    /// The start and length of the lost ranges that have not been listed.
    lost: Both<VecDeque<(u32, u64)>>,
    /// The last segments, latest first.
    recent: VecDeque<Segment>,
}

impl Lister {
    fn new(connection: u32, client: End) -> Lister {
        Lister {
            connection,
            client,
            analyser: TcpAnalyser::default(),
            messages: Both::default(),
            lost: Both::default(),
            recent: VecDeque::new(),
        }
    }

    fn describe(
        &mut self,
        capture: &Capture,
        from: End,
        segment: &Segment,
        is_duplicate: bool,
    ) -> TcpSegment {
        let (flags, piece) = (segment.flags, segment.payload);
        let header = segment.header(capture);
        let is_tap_copy = is_tap_copy(segment, self.recent.iter(), capture);
        let analysis = if is_tap_copy {
            self.analyser.describe(from, segment, header.as_ref())
        } else {
            self.analyser.analyse(from, segment, header.as_ref(), is_duplicate)
        };
        let has_data = !flags.has(Flags::RST) && !analysis.flags.contains(&AnalysisFlag::KeepAlive);
        let first = segment.seq.wrapping_add(flags.has(Flags::SYN).into());
        let previous = self.recent.front().map(|previous| previous.payload.time);
        self.recent.truncate(MAX_TAP_DISTANCE - 1);
        self.recent.push_front(*segment);
        TcpSegment {
            packet: Some(SegmentPacket {
                number: piece.packet,
                file: piece.place.file(),
                number_in_file: piece.packet,
                header: piece.record,
                time: piece.time,
                delta: previous.map(|previous| piece.time.saturating_sub(previous)),
                flags,
                is_duplicate,
                is_tap_copy,
            }),
            alert: alert(capture, piece),
            ..self.range(from, has_data.then_some(first), analysis)
        }
    }

    /// Takes the next lost range of `from` if it starts before `reached`.
    fn lost_before(&mut self, from: End, reached: u32) -> Option<TcpSegment> {
        let queue = self.lost.of_mut(from);
        queue.front().filter(|(seq, _)| reached.wrapping_sub(*seq) as i32 > 0)?;
        let (seq, len) = queue.pop_front()?;
        let analysis = SegmentAnalysis {
            seq: self.analyser.relative(from, seq),
            len,
            flags: vec![AnalysisFlag::Lost],
            ..SegmentAnalysis::default()
        };
        Some(self.range(from, Some(seq), analysis))
    }

    /// The bytes from `first`, if they are stream data, without a packet.
    fn range(&mut self, from: End, first: Option<u32>, analysis: SegmentAnalysis) -> TcpSegment {
        let found = first.map(|seq| self.messages.of_mut(from).find(seq, analysis.len));
        let carried = found.into_iter().flatten();
        TcpSegment {
            connection: self.connection,
            packet: None,
            alert: None,
            direction: if from == self.client { Direction::Request } else { Direction::Response },
            analysis,
            carried: Vec::from_iter(carried.map(|(exchange, range)| Carried { exchange, range })),
        }
    }
}

fn alert(capture: &Capture, payload: Piece) -> Option<(Alert, [u8; ALERT_RECORD_LEN])> {
    let record: [u8; ALERT_RECORD_LEN] =
        capture.bytes(payload.place, payload.len as usize).try_into().ok()?;
    match record {
        [ALERT_CONTENT_TYPE, 3, _, 0, 2, content @ ..] => Some((Alert::read(&content)?, record)),
        _ => None,
    }
}

/// Looks up the numbers that packets of merged inputs have in their own files.
#[derive(Default)]
struct FileNumbers {
    reader: PacketReader,
    /// The number of the packet last read, and its number and record in its own file.
    last: (u64, (u64, FileOffset)),
}

impl FileNumbers {
    fn find(&mut self, capture: &Capture, piece: &Piece) -> (u64, FileOffset) {
        let number = piece.packet;
        if !(self.last.0..self.last.0 + MAX_SKIPPED_PACKETS).contains(&number) {
            self.reader =
                PacketReader::at(capture, FileOffset::numbered(number), number, piece.time);
            self.last = Default::default();
        }
        while self.last.0 < number
            && let Step::Packet(packet) = self.reader.next(capture)
        {
            self.last = (packet.number, (packet.number_in_file, packet.header));
        }
        self.last.1
    }
}
