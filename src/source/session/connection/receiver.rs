//! Keeps the state of the open connections and dispatches the flow layer's events to them.

use super::framer::{Framer, index_in_segment};
use super::rows::RowWriter;
use super::streams::KafkaStreams;
use super::transport::Transport;
use crate::protocol::wire::prefetch;
use crate::source::session::{
    Options,
    index::{Connection, Index, Subject},
    stream_event::{StreamEvent, side_of},
    tls::TlsStage,
};
use crate::traffic::capture::{Capture, FileOffset, Piece};
use crate::traffic::flow::{
    Both, Close, End, Endpoint, FlowId, GapCause, OpenFlow, Receiver, Run, SparseVec, StreamStats,
};
use crate::traffic::kafka::{Conversation, Hints, Rules, Side};
use crate::traffic::net::headers_ending_at;

/// Enough bytes for a typical message header.
const PREFETCH_LEN: usize = 48;

/// The open connections and the framing state that they share.
pub(crate) struct ConnectionTable<'a> {
    options: &'a Options,
    rules: Rules,
    /// Indexed by flow id.
    slots: SparseVec<Option<Box<OpenConnection>>>,
    framer: Framer,
    /// Earlier packets have been discarded.
    first_packet: u64,
}

struct OpenConnection {
    transport: Transport,
    streams: KafkaStreams,
}

impl<'a> ConnectionTable<'a> {
    pub(crate) fn new(options: &'a Options, rules: Rules) -> ConnectionTable<'a> {
        ConnectionTable {
            options,
            rules,
            slots: SparseVec::default(),
            framer: Framer::default(),
            first_packet: 0,
        }
    }

    /// Whether an incomplete message of `flow` has bytes from packets before `packet`.
    pub(crate) fn has_backlog_before(&self, flow: FlowId, packet: u64) -> bool {
        let Some(Some(connection)) = self.slots.get(flow.idx()) else {
            return false;
        };
        let Both { a, b } = &connection.streams.backlogs;
        a.starts_before(packet) || b.starts_before(packet)
    }

    /// Forgets the packets before `packet`, and the `finished` connections. Returns the number of
    /// bytes that incomplete Kafka messages lose.
    pub(crate) fn discard_before(&mut self, packet: u64, finished: &[u32], index: &Index) -> u64 {
        self.first_packet = packet;
        self.slots.remove(finished);
        self.framer.discard_before(packet, finished);
        let mut n_bytes = 0;
        for idx in self.slots.indexes() {
            let Some(Some(connection)) = self.slots.get_mut(idx as usize) else {
                continue;
            };
            match &mut connection.transport {
                Transport::Undetected(all) => {
                    all.iter_mut().for_each(|it| it.discard_before(packet))
                }
                Transport::Tls(tls) => tls.discard_before(packet),
                Transport::Plaintext => {}
            }
            let is_kafka = self.framer.expects_kafka(&connection.streams, index);
            n_bytes += connection.streams.discard_before(packet) * u64::from(is_kafka);
        }
        n_bytes
    }

    /// Brings the counts of an open connection in the index up to date.
    pub(crate) fn publish(&self, flow: OpenFlow, index: &mut Index) {
        if let Some(Some(open)) = self.slots.get(flow.id.idx())
            && let Some(connection) = index.connection_mut(open.streams.connection_idx)
        {
            open.streams.publish(flow.counts, true, connection);
            connection.is_stalled = flow.is_stalled;
        }
    }

    /// The position of a flow's connection in the index.
    fn connection_idx(&self, flow: FlowId) -> Option<u32> {
        Some(self.slots.get(flow.idx())?.as_ref()?.streams.connection_idx)
    }

    /// The side that uses one of the configured server ports, if exactly one does.
    fn server_by_port(&self, ends: &Both<Endpoint>) -> Option<Side> {
        let is_server = |endpoint: &Endpoint| self.options.ports.contains(&endpoint.port);
        match (is_server(&ends.a), is_server(&ends.b)) {
            (true, false) => Some(Side::A),
            (false, true) => Some(Side::B),
            _ => None,
        }
    }
}

/// Connects the flow layer to the later stages for the duration of one batch of segments.
pub(crate) struct FlowReceiver<'w, 's, 'a> {
    connections: &'w mut ConnectionTable<'a>,
    tls: &'w mut TlsStage<'a>,
    rows: RowWriter<'w, 's, 'a>,
    input: InputCache<'a>,
}

impl<'w, 's, 'a> FlowReceiver<'w, 's, 'a> {
    pub(crate) fn new(
        connections: &'w mut ConnectionTable<'a>,
        tls: &'w mut TlsStage<'a>,
        rows: RowWriter<'w, 's, 'a>,
    ) -> Self {
        FlowReceiver { connections, tls, rows, input: InputCache::default() }
    }

    /// Decrypts the connections that waited for lines which a live key log now has.
    pub(crate) fn use_new_secrets(&mut self) {
        if !self.tls.has_new_secrets() {
            return;
        }
        let ConnectionTable { slots, framer, .. } = &mut *self.connections;
        for idx in slots.indexes() {
            if let Some(Some(connection)) = slots.get_mut(idx as usize)
                && let Transport::Tls(tls) = &mut connection.transport
            {
                let streams = &mut connection.streams;
                streams.apply_decrypted(self.tls.retry(tls, self.rows.index));
                framer.index_backlog(streams, &mut self.rows);
            }
        }
    }

    /// The general path: passes an event through the connection's transport and backlog.
    #[inline(never)]
    fn dispatch(&mut self, flow: FlowId, mut event: StreamEvent) {
        // Out-of-order data may have waited for longer than the window.
        event.discard_before(self.connections.first_packet);
        let ConnectionTable { slots, framer, .. } = &mut *self.connections;
        if let Some(Some(connection)) = slots.get_mut(flow.idx()) {
            let OpenConnection { transport, streams } = &mut **connection;
            transport.process(event, streams, self.tls, framer, &mut self.rows);
        }
    }

    /// Tries the fast path for the message at offset `skip` of a segment; returns its length.
    #[inline(always)]
    fn try_fast_path(&mut self, flow: FlowId, from: End, run: &Run, skip: u32) -> Option<u32> {
        let slot = self.connections.slots.get_mut(flow.idx())?;
        let OpenConnection { transport, streams } = slot.as_deref_mut()?;
        if !matches!(transport, Transport::Plaintext)
            || !streams.backlogs.of(from).is_empty()
            || run.piece.packet < self.connections.first_packet
        {
            return None;
        }
        let payload = self.input.bytes(&run.piece, self.rows.capture)?;
        index_in_segment(streams, from, (run, payload), skip, &mut self.rows)
    }

    /// Most segments hold one message, so this case is compiled without the loop.
    #[inline(never)]
    fn index_first_message(&mut self, flow: FlowId, from: End, run: &Run) -> Option<u32> {
        self.try_fast_path(flow, from, run, 0)
    }

    /// Indexes the messages after the first `skip` bytes of a segment.
    #[inline(never)]
    fn index_remaining_messages(&mut self, flow: FlowId, from: End, run: &Run, mut skip: u32) {
        while skip < run.piece.len {
            match self.try_fast_path(flow, from, run, skip) {
                Some(len) => skip += len,
                None => return self.dispatch(flow, StreamEvent::Data { from, run: *run }),
            }
        }
    }
}

impl Receiver for FlowReceiver<'_, '_, '_> {
    fn opened(&mut self, flow: FlowId, ends: Both<Endpoint>, initiator: Option<End>) {
        let hints = Hints {
            initiator: initiator.map(side_of),
            server: self.connections.server_by_port(&ends),
        };
        // Clients use ephemeral ports, which are high.
        let lower_port = if ends.a.port < ends.b.port { Side::A } else { Side::B };
        let likely_server = hints.server.unwrap_or(lower_port);
        let client = hints.initiator.unwrap_or(likely_server.other());
        let connection = Connection::new(ends, client, initiator.is_some());
        let streams = KafkaStreams {
            connection_idx: self.rows.index.add_connection(connection),
            conversation: Conversation::with_rules(
                self.connections.options.catalogue,
                self.connections.rules,
            ),
            backlogs: Both::default(),
            hints,
            framed: Both::default(),
        };
        let slots = &mut self.connections.slots;
        while slots.next_idx() <= flow.idx() {
            slots.push(None);
        }
        if let Some(slot) = slots.get_mut(flow.idx()) {
            let transport = Transport::Undetected(Vec::new());
            *slot = Some(Box::new(OpenConnection { transport, streams }));
        }
    }

    /// Another thread may have read the packet, in which case it is not in this core's cache.
    #[inline(always)]
    fn expect_data(&self, piece: &Piece) {
        let rest = self.input.rest(piece.place);
        if let Some(header) = rest.and_then(<[u8]>::first_chunk::<PREFETCH_LEN>) {
            prefetch(header);
        }
    }

    #[inline(always)]
    fn expect_flow(&mut self, flow: FlowId) {
        if let Some(Some(connection)) = self.connections.slots.get(flow.idx()) {
            prefetch::<OpenConnection>(connection);
        }
    }

    fn started(&mut self, flow: FlowId, from: End, from_start: bool) {
        self.dispatch(flow, StreamEvent::Started { from, from_start });
    }

    #[inline(always)]
    fn data(&mut self, flow: FlowId, from: End, run: Run) {
        match self.index_first_message(flow, from, &run) {
            Some(len) if len == run.piece.len => {}
            Some(len) => self.index_remaining_messages(flow, from, &run, len),
            None => self.dispatch(flow, StreamEvent::Data { from, run }),
        }
    }

    fn gap(&mut self, flow: FlowId, from: End, len: u64, lost: GapCause) {
        if let Some(idx) = self.connections.connection_idx(flow) {
            let subject = |from| Subject::Gap { from, len, lost };
            self.rows.index.add_sender_note(idx, side_of(from), subject);
            self.dispatch(flow, StreamEvent::Gap { from, len, cause: lost });
        }
    }

    fn undelivered(&mut self, flow: FlowId, from: End, len: u64) {
        self.dispatch(flow, StreamEvent::Gap { from, len, cause: GapCause::Segment });
    }

    fn conflict(&mut self, flow: FlowId, from: End, piece: Piece) {
        if let Some(idx) = self.connections.connection_idx(flow) {
            let packet = piece.packet;
            let subject = |from| Subject::Conflict { from, packet };
            self.rows.index.add_sender_note(idx, side_of(from), subject);
        }
    }

    fn closed(&mut self, flow: FlowId, from: End, close: Close) {
        if let Some(idx) = self.connections.connection_idx(flow) {
            self.rows.index.record_close(idx, side_of(from));
        }
        // Data sent before a reset can still appear after it, so only a FIN ends the stream.
        if close == Close::Fin {
            self.dispatch(flow, StreamEvent::Closed { from });
        }
    }

    fn finished(&mut self, flow: FlowId, counts: Both<StreamStats>) {
        let ConnectionTable { slots, framer, .. } = &mut *self.connections;
        let Some(connection) = slots.get_mut(flow.idx()).and_then(Option::take) else {
            return;
        };
        let OpenConnection { transport, mut streams } = *connection;
        transport.finish(&mut streams, self.tls, framer, &mut self.rows);
        for side in Side::BOTH {
            streams.conversation.close(side);
        }
        framer.index_backlog(&mut streams, &mut self.rows);
        self.rows.finish_connection(&mut streams, counts);
        framer.retain_if_undecided(streams, counts, self.rows.index);
    }

    fn capture(&self) -> Option<&Capture> {
        Some(self.rows.capture)
    }

    fn window(&self, end: FileOffset, ack: u32) -> Option<u16> {
        let mut headers = headers_ending_at(self.rows.capture, end);
        let header = headers.find(|header| header.acknowledgment_number() == ack)?;
        Some(header.window_size())
    }

    fn bytes(&self, place: FileOffset, len: u32) -> &[u8] {
        self.rows.capture.bytes(place, len as usize)
    }
}

/// The remainder of the input file that held the previous segment. The next segment is usually in
/// it too, which saves a lookup in the capture.
#[derive(Default)]
struct InputCache<'a> {
    start: FileOffset,
    bytes: &'a [u8],
}

impl<'a> InputCache<'a> {
    /// The bytes of `piece`; `None` if the file has been truncated.
    #[inline(always)]
    fn bytes(&mut self, piece: &Piece, capture: &'a Capture) -> Option<&'a [u8]> {
        let len = piece.len as usize;
        if let Some(bytes) = self.rest(piece.place).and_then(|rest| rest.get(..len)) {
            return Some(bytes);
        }
        self.move_to(piece.place, capture);
        self.bytes.get(..len)
    }

    /// The cached bytes from `place` onwards.
    #[inline(always)]
    fn rest(&self, place: FileOffset) -> Option<&'a [u8]> {
        let at = place.to_bits().wrapping_sub(self.start.to_bits());
        self.bytes.get(usize::try_from(at).ok()?..)
    }

    #[cold]
    fn move_to(&mut self, place: FileOffset, capture: &'a Capture) {
        self.start = place;
        self.bytes = capture.bytes(place, usize::MAX);
    }
}
