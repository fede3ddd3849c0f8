//! The two plaintext streams of a connection and their Kafka protocol state.

use super::backlog::Backlog;
use crate::source::session::{
    index::{Connection, Unframed},
    stream_event::{StreamEvent, end_of, side_of},
    tls::Plaintext,
};
use crate::traffic::flow::{Both, End, GapCause, Run, StreamStats};
use crate::traffic::kafka::{Conversation, Frame, Hints, Side};

/// The state of a connection above the transport.
pub(super) struct KafkaStreams {
    /// Zero-based position of the connection in the index.
    pub(super) connection_idx: u32,
    pub(super) conversation: Conversation,
    pub(super) backlogs: Both<Backlog>,
    /// Evidence of which side is the server, from the TCP handshake and the configured ports.
    pub(super) hints: Hints,
    pub(super) framed: Both<Framed>,
}

/// The bytes of one direction that belong to messages.
#[derive(Clone, Copy, Default)]
pub(super) struct Framed {
    pub(super) len: u64,
    /// Those among them that were not captured.
    lost: u64,
}

impl KafkaStreams {
    pub(super) fn backlog(&self, side: Side) -> &Backlog {
        self.backlogs.of(end_of(side))
    }

    /// Counts the bytes of a message in the backlog.
    pub(super) fn count(&mut self, frame: &Frame) {
        let backlog = self.backlog(frame.side);
        let range = frame.at..frame.end().min(backlog.end());
        let (len, lost) = (range.end - range.start, backlog.n_lost(range));
        let framed = self.framed.of_mut(end_of(frame.side));
        framed.len += len;
        framed.lost += lost;
    }

    /// Stores the `counts` of the flow layer in `connection`, with the bytes that are in no message.
    /// While the connection `is_open`, its backlogs may still become messages.
    pub(super) fn publish(
        &self,
        counts: Both<StreamStats>,
        is_open: bool,
        connection: &mut Connection,
    ) {
        let unframed = |end: End| {
            let (counts, backlog) = (counts.of(end), self.backlogs.of(end));
            // The lengths of plaintext cannot be compared with those of TLS records.
            if connection.tls.is_some() {
                return Unframed { skipped: 0, lost: counts.lost };
            }
            let waiting = if is_open { backlog.range() } else { 0..0 };
            let Framed { len, lost } = *self.framed.of(end);
            let len = len + (waiting.end - waiting.start);
            let lost = lost + backlog.n_lost(waiting);
            Unframed {
                skipped: counts.bytes.saturating_sub(len - lost),
                lost: counts.lost.saturating_sub(lost),
            }
        };
        let unframed = Both { a: unframed(End::A), b: unframed(End::B) };
        connection.set_counts(counts, unframed);
        let responses = self.backlogs.of(connection.client_end().other());
        connection.is_in_response = is_open && !responses.is_empty();
        connection.is_stalled = false;
    }

    /// See [`Backlog::discard_before`].
    pub(super) fn discard_before(&mut self, packet: u64) -> u64 {
        self.backlogs.a.discard_before(packet) + self.backlogs.b.discard_before(packet)
    }

    /// Applies an event of an unencrypted connection.
    pub(super) fn apply(&mut self, event: StreamEvent) {
        match event {
            StreamEvent::Started { from, from_start } => {
                let at = self.backlogs.of(from).end();
                self.conversation.start(side_of(from), at, from_start);
            }
            StreamEvent::Data { from, run } => self.push(from, run),
            StreamEvent::Gap { from, len, cause } => self.push_gap(from, len, cause),
            StreamEvent::Closed { from } => self.conversation.close(side_of(from)),
        }
    }

    /// Applies the output of the TLS stage.
    pub(super) fn apply_decrypted(&mut self, events: impl Iterator<Item = Plaintext>) {
        for event in events {
            match event {
                Plaintext::Started { from } => self.conversation.start(side_of(from), 0, true),
                Plaintext::Data { from, run } => self.push(from, run),
                Plaintext::Gap { from, len } => self.push_gap(from, len, GapCause::Segment),
                Plaintext::PossibleGap { from, is_possible } => {
                    let at = self.backlogs.of(from).end();
                    self.conversation.set_tail_uncertain(side_of(from), at, is_possible);
                }
                Plaintext::Closed { from } => self.conversation.close(side_of(from)),
            }
        }
    }

    fn push(&mut self, from: End, run: Run) {
        let other_end = self.backlogs.of(from.other()).end();
        self.backlogs.of_mut(from).push(run, other_end);
    }

    fn push_gap(&mut self, from: End, len: u64, cause: GapCause) {
        let other_end = self.backlogs.of(from.other()).end();
        self.backlogs.of_mut(from).push_lost(len, cause, other_end);
    }
}
