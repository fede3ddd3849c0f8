//! Drives the `kafka` layer to find messages: in a connection's backlog (the general path), or
//! directly in a segment that holds complete messages (the fast path).

use foldhash::{HashMap, HashSet};

use super::backlog::{BacklogWindow, Scratch, SegmentAt};
use super::rows::RowWriter;
use super::streams::KafkaStreams;
use crate::source::session::{index::Index, stream_event::side_of};
use crate::traffic::flow::{Both, End, Endpoint, Run, StreamStats};
use crate::traffic::kafka::{ExchangeId, Hints, Side, StreamEvent};

/// The confidence, in percent, at which a connection's server is remembered as a broker.
const MIN_BROKER_CONFIDENCE: u8 = 80;

/// Ended connections that are kept in case their server turns out to be a broker.
const MAX_UNDECIDED_CONNECTIONS: usize = 1024;

/// The most bytes that such a connection may have carried.
const MAX_UNDECIDED_BYTES: u64 = 1 << 16;

/// The framing state shared by all connections.
#[derive(Default)]
pub(super) struct Framer {
    /// Addresses that have acted as Kafka servers.
    brokers: HashSet<Endpoint>,
    /// Ended connections that may hold a faulty request, by server, with their final counts.
    undecided: HashMap<Endpoint, Vec<(KafkaStreams, Both<StreamStats>)>>,
    n_undecided: usize,
    scratch: Both<Scratch>,
    /// The connection whose bytes are in `scratch`.
    scratch_owner: Option<u32>,
}

impl Framer {
    /// The general path: indexes all messages that can be framed in the backlogs.
    pub(super) fn index_backlog(
        &mut self,
        streams: &mut KafkaStreams,
        rows: &mut RowWriter<'_, '_, '_>,
    ) {
        loop {
            if self.scratch_owner != Some(streams.connection_idx) {
                self.scratch_owner = Some(streams.connection_idx);
                self.scratch.a.invalidate();
                self.scratch.b.invalidate();
            }
            let hints = self.hints(streams, rows.index);
            let mut a = BacklogWindow {
                capture: rows.capture,
                backlog: &mut streams.backlogs.a,
                scratch: &mut self.scratch.a,
            };
            let mut b = BacklogWindow {
                capture: rows.capture,
                backlog: &mut streams.backlogs.b,
                scratch: &mut self.scratch.b,
            };
            let next_row = ExchangeId(rows.index.len() as u32);
            let Some(event) = streams.conversation.next(&mut a, &mut b, hints, next_row) else {
                break;
            };
            if let StreamEvent::Client { side } = event
                && streams.conversation.confidence() >= MIN_BROKER_CONFIDENCE
                && let Some(server) = rows.index.endpoint(streams.connection_idx, side.other())
            {
                self.add_broker(server, rows);
            }
            if let Some(frame) = event.frame() {
                streams.count(frame);
            }
            rows.record(streams, &event);
        }
    }

    /// Keeps an ended connection that would be Kafka if its server were a known broker.
    pub(super) fn retain_if_undecided(
        &mut self,
        streams: KafkaStreams,
        counts: Both<StreamStats>,
        index: &Index,
    ) {
        if let Some(side) = streams.conversation.possible_server()
            && let Some(server) = index.endpoint(streams.connection_idx, side)
            && !self.brokers.contains(&server)
            && self.n_undecided < MAX_UNDECIDED_CONNECTIONS
            && counts.a.bytes + counts.b.bytes <= MAX_UNDECIDED_BYTES
        {
            self.n_undecided += 1;
            let connections = self.undecided.entry(server).or_default();
            connections.push((streams, counts));
        }
    }

    /// Whether a connection is Kafka, or was opened to a known broker. A connection is classified
    /// only once its first request is complete.
    pub(super) fn expects_kafka(&self, streams: &KafkaStreams, index: &Index) -> bool {
        let hints = self.hints(streams, index);
        streams.conversation.client().is_some()
            || hints.initiator.is_some() && hints.server.is_some()
    }

    /// Gives up the ended connections that have bytes in packets before `packet`, or are `finished`.
    pub(super) fn discard_before(&mut self, packet: u64, finished: &[u32]) {
        self.undecided.retain(|_, connections| {
            connections.retain_mut(|(streams, _)| {
                let is_finished = finished.binary_search(&streams.connection_idx).is_ok();
                streams.discard_before(packet) == 0 && !is_finished
            });
            !connections.is_empty()
        });
        self.n_undecided = self.undecided.values().map(Vec::len).sum();
    }

    /// Remembers a broker, and reconsiders the earlier connections to it.
    fn add_broker(&mut self, server: Endpoint, rows: &mut RowWriter<'_, '_, '_>) {
        if !self.brokers.insert(server) {
            return;
        }
        for (mut streams, counts) in self.undecided.remove(&server).unwrap_or_default() {
            self.n_undecided -= 1;
            self.index_backlog(&mut streams, rows);
            rows.finish_connection(&mut streams, counts);
        }
    }

    /// The connection's own hints, completed from the known brokers while the roles are unclear.
    fn hints(&self, streams: &KafkaStreams, index: &Index) -> Hints {
        let mut hints = streams.hints;
        if streams.conversation.client().is_none() && hints.server.is_none() {
            let is_broker = |side| {
                let endpoint = index.endpoint(streams.connection_idx, side);
                endpoint.is_some_and(|endpoint| self.brokers.contains(&endpoint))
            };
            // The initiator is never the server, even if a broker used its port earlier.
            hints.server = Side::BOTH.into_iter().find(|&side| {
                is_broker(side)
                    && match hints.initiator {
                        Some(initiator) => initiator != side,
                        None => !is_broker(side.other()),
                    }
            });
        }
        hints
    }
}

/// The fast path: indexes the message at offset `skip` of a segment and returns its length, or
/// `None` if the general path is needed. `payload` holds the bytes of `run`, and the backlog of
/// `from` must be empty.
#[inline(always)]
pub(super) fn index_in_segment<'a>(
    streams: &mut KafkaStreams,
    from: End,
    (run, payload): (&Run, &'a [u8]),
    skip: u32,
    rows: &mut RowWriter<'_, '_, 'a>,
) -> Option<u32> {
    let segment =
        SegmentAt { at: streams.backlogs.of(from).end(), seq: run.seq, piece: &run.piece };
    let bytes = payload.get(skip as usize..)?;
    let other_end = streams.backlogs.of(from.other()).end();
    let connection_idx = streams.connection_idx;
    let confidence = streams.conversation.confidence();
    let len = streams.conversation.next_in_segment(
        side_of(from),
        (segment.at + u64::from(skip), bytes),
        other_end,
        ExchangeId(rows.index.len() as u32),
        #[inline(always)]
        |event| rows.record_in_segment(connection_idx, event, &segment, bytes),
    )?;
    streams.framed.of_mut(from).len += u64::from(len);
    if streams.conversation.confidence() != confidence {
        rows.update_confidence(streams);
    }
    if skip + len == run.piece.len {
        let backlog = streams.backlogs.of_mut(from);
        backlog.skip_consumed(run.piece.len.into());
    }
    Some(len)
}
