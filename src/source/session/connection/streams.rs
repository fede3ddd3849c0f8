//! The two plaintext streams of a connection and their Kafka protocol state.

use super::backlog::Backlog;
use crate::source::session::{
    stream_event::{StreamEvent, end_of, side_of},
    tls::Plaintext,
};
use crate::traffic::flow::{Both, End, Run};
use crate::traffic::kafka::{Conversation, Hints, Side};

/// The state of a connection above the transport.
pub(super) struct KafkaStreams {
    /// Zero-based position of the connection in the index.
    pub(super) connection_idx: u32,
    pub(super) conversation: Conversation,
    pub(super) backlogs: Both<Backlog>,
    /// Evidence of which side is the server, from the TCP handshake and the configured ports.
    pub(super) hints: Hints,
}

impl KafkaStreams {
    pub(super) fn backlog(&self, side: Side) -> &Backlog {
        self.backlogs.of(end_of(side))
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
            StreamEvent::Gap { from, len } => self.push_gap(from, len),
            StreamEvent::Closed { from } => self.conversation.close(side_of(from)),
        }
    }

    /// Applies the output of the TLS stage.
    pub(super) fn apply_decrypted(&mut self, events: impl Iterator<Item = Plaintext>) {
        for event in events {
            match event {
                Plaintext::Started { from } => self.conversation.start(side_of(from), 0, true),
                Plaintext::Data { from, run } => self.push(from, run),
                Plaintext::Gap { from, len } => self.push_gap(from, len),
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

    fn push_gap(&mut self, from: End, len: u64) {
        let other_end = self.backlogs.of(from.other()).end();
        self.backlogs.of_mut(from).push_lost(len, other_end);
    }
}
