//! Runs TCP reassembly over the capture again, so that segments fall into the same connections as
//! during indexing, whatever the port reuse, address translation or packet order.

use std::collections::{HashMap, VecDeque};
use std::ops::ControlFlow;

use crate::source::session::{
    Index, Session,
    pipeline::{MorePackets, OrderedPackets, PacketOrder, SegmentBatch, SegmentReader},
};
use crate::traffic::capture::{Capture, FileOffset, Piece};
use crate::traffic::flow::{
    Both, Close, End, Endpoint, FlowId, GapCause, NextBatch, Reassembler, Receiver, Run,
    StreamStats,
};
use crate::traffic::net::Segment;

/// Consecutive empty batches before an indexed packet of a growing input is given up.
const MAX_POLLS: usize = 200;

/// What the reassembler reports about one direction of a connection.
pub(super) enum Event<'a> {
    /// A segment, and whether all of its payload was captured before.
    Segment(&'a Segment, bool),
    /// No segment has the `len` bytes from `seq`.
    Lost { seq: u32, len: u64 },
}

/// Receives the one-based number of the connection, the sender and the event.
type Visitor<'a> = &'a mut dyn FnMut(u32, End, Event<'_>) -> ControlFlow<()>;

/// Passes the events of all connections to `visit`, until it breaks or `stop` returns true.
pub(super) fn replay(
    session: &Session,
    index: &Index,
    stop: &dyn Fn() -> bool,
    visit: Visitor<'_>,
) {
    let capture = &session.capture;
    capture.before_reread();
    let packets = match session.packet_order.get() {
        Some(PacketOrder::Timestamp) => OrderedPackets::in_timestamp_order(capture),
        _ => OrderedPackets::in_window(capture),
    };
    let mut reader =
        SegmentReader::new(capture, &session.options.ports, packets).with_rules(session.rules);
    let (mut flows, mut batch) = (Reassembler::new(), SegmentBatch::default());
    let mut observer =
        Observer { capture, visit, is_done: false, unopened: None, numbers: Vec::new() };
    if capture.horizon().packet > 0 {
        let unopened = observer.unopened.insert(HashMap::new());
        for (connection, n) in index.numbered_connections() {
            let (client, server) = (connection.client, connection.server);
            let ends = match connection.client_end() {
                End::A => (client, server),
                End::B => (server, client),
            };
            unopened.entry(ends).or_default().push_back(n);
        }
    }
    // In timestamp order, every packet counts as read from the start.
    let is_sorted = session.packet_order.get() == Some(&PacketOrder::Timestamp);
    let mut n_polls = 0;
    while !observer.is_done && !stop() {
        reader.fill(&mut batch);
        let next = match batch.more {
            MorePackets::Yes => NextBatch::AtOnce,
            MorePackets::Later | MorePackets::No => NextBatch::Unknown,
        };
        flows.push_all(&batch.segments, &batch.senders, next, &mut observer);
        n_polls = match batch.more {
            MorePackets::Later if batch.segments.is_empty() => n_polls + 1,
            _ => 0,
        };
        let is_complete = !is_sorted && batch.packets_read >= index.n_packets();
        if batch.more == MorePackets::No || is_complete || n_polls == MAX_POLLS {
            return flows.finish_all(&mut observer);
        }
    }
}

struct Observer<'a, 'v> {
    capture: &'a Capture,
    visit: Visitor<'v>,
    is_done: bool,
    /// If the first packets were discarded, connections are recognised by their endpoints.
    unopened: Option<HashMap<(Endpoint, Endpoint), VecDeque<u32>>>,
    /// The number in the index of each flow.
    numbers: Vec<Option<u32>>,
}

impl Observer<'_, '_> {
    fn report(&mut self, flow: FlowId, from: End, event: Event<'_>) {
        if let Some(&Some(n)) = self.numbers.get(flow.idx()) {
            self.is_done = self.is_done || (self.visit)(n, from, event).is_break();
        }
    }
}

impl Receiver for Observer<'_, '_> {
    fn assigned(&mut self, flow: FlowId, from: End, segment: &Segment, is_duplicate: bool) {
        self.report(flow, from, Event::Segment(segment, is_duplicate));
    }

    fn skipped(&mut self, flow: FlowId, from: End, seq: u32, len: u64) {
        self.report(flow, from, Event::Lost { seq, len });
    }

    fn bytes(&self, place: FileOffset, len: u32) -> &[u8] {
        self.capture.bytes(place, len as usize)
    }

    fn opened(&mut self, flow: FlowId, ends: Both<Endpoint>, _: Option<End>) {
        self.numbers.push(match &mut self.unopened {
            Some(unopened) => unopened.get_mut(&(ends.a, ends.b)).and_then(VecDeque::pop_front),
            None => Some(flow.0 + 1),
        });
    }

    fn started(&mut self, _: FlowId, _: End, _: bool) {}
    fn data(&mut self, _: FlowId, _: End, _: Run) {}
    fn gap(&mut self, _: FlowId, _: End, _: u64, _: GapCause) {}
    fn conflict(&mut self, _: FlowId, _: End, _: Piece) {}
    fn closed(&mut self, _: FlowId, _: End, _: Close) {}
    fn finished(&mut self, _: FlowId, _: Both<StreamStats>) {}
}
