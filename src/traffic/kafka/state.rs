//! The state shared by the stages of a conversation, and the transitions that span its parts.

use super::correlate::{Correlator, RequestLoss};
use super::detect::{Classification, OtherProtocol};
use super::stream::{Mode, PerSide, Stream};
use super::{Rules, Side, StreamEvent};
use crate::protocol::schema::Catalogue;

/// Everything established about a connection so far.
#[derive(Debug)]
pub(super) struct ConnectionState {
    pub(super) catalogue: &'static Catalogue,
    rules: Rules,
    pub(super) streams: PerSide<Stream>,
    pub(super) classification: Classification,
    pub(super) correlator: Correlator,
}

impl ConnectionState {
    pub(super) fn new(catalogue: &'static Catalogue, rules: Rules) -> ConnectionState {
        ConnectionState {
            catalogue,
            rules,
            streams: PerSide::default(),
            classification: Classification::default(),
            correlator: Correlator::new(catalogue),
        }
    }

    /// Whether to recover messages that have a wrong size, version or correlation id.
    #[inline]
    pub(super) fn tolerates_mistakes(&self) -> bool {
        self.rules == Rules::Current
    }

    /// The client's side; `None` until the connection is known to be Kafka.
    #[inline]
    pub(super) fn client(&self) -> Option<Side> {
        self.classification.client()
    }

    /// Classifies the connection as Kafka, with `confidence` in percent.
    pub(super) fn accept_as_kafka(&mut self, client: Side, confidence: u8) -> StreamEvent {
        self.classification.set_kafka(client, confidence);
        if !self.streams[client].is_lossless() {
            self.correlator.lose_requests(RequestLoss::BeforeCapture);
        }
        for side in Side::BOTH {
            let stream = &mut self.streams[side];
            match (stream.mode(), stream.position()) {
                (Mode::Start, Some(at)) => stream.resume_framing(at),
                // Bytes rejected while the roles were unknown may be acceptable now.
                _ => stream.restart_resync(),
            }
        }
        StreamEvent::Client { side: client }
    }

    /// Classifies the connection as another protocol and ignores the rest of it.
    pub(super) fn reject_as(&mut self, other: OtherProtocol) -> StreamEvent {
        for side in Side::BOTH {
            self.streams[side].ignore_rest();
        }
        self.classification.set_other(other)
    }

    /// Drops the hint that one side is a broker, and searches both streams again without it.
    pub(super) fn discard_server_hint(&mut self) {
        self.classification.discard_server_hint();
        for side in Side::BOTH {
            self.streams[side].restart_resync();
        }
    }

    /// Records that an unknown number of messages from `side` were lost, starting at offset `at`.
    pub(super) fn lose_messages(&mut self, side: Side, at: u64) {
        if self.client() == Some(side) {
            self.correlator.lose_requests(RequestLoss::From(at))
        } else {
            self.correlator.lose_responses(at)
        }
    }
}
