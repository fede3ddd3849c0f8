//! The state of a TLS connection that both directions share.

use super::epoch::Negotiated;
use super::record_stream::RecordStream;
use super::{DecryptionFailure, Event, Output, Peer};

/// Both record streams, the handshake parameters, and the work spent so far.
#[derive(Default)]
pub(super) struct ConnectionState {
    pub(super) client: RecordStream,
    pub(super) server: RecordStream,
    pub(super) negotiated: Negotiated,
    /// The first failure in either direction.
    pub(super) failure: Option<DecryptionFailure>,
    /// Bytes received in both directions.
    pub(super) input_len: u64,
    /// Bytes processed by authentication attempts that failed.
    pub(super) failed_work: u64,
}

impl ConnectionState {
    pub(super) fn stream(&self, peer: Peer) -> &RecordStream {
        match peer {
            Peer::Client => &self.client,
            Peer::Server => &self.server,
        }
    }

    pub(super) fn stream_mut(&mut self, peer: Peer) -> &mut RecordStream {
        match peer {
            Peer::Client => &mut self.client,
            Peer::Server => &mut self.server,
        }
    }

    /// Whether the next record from `peer` could still be its hello message.
    pub(super) fn may_send_hello(&self, peer: Peer) -> bool {
        let stream = self.stream(peer);
        stream.is_at_start() && !stream.is_abandoned
    }

    /// Reports `len` undecryptable bytes from `from` as lost. Otherwise that direction would look
    /// silent next to one that is decrypted.
    pub(super) fn report_undecrypted(&self, from: Peer, len: u64, output: &mut Output) {
        if len > 0 && self.negotiated.decrypted_with.is_some() {
            let len = Some(len);
            output.events.push(Event::Lost { from, len });
        }
    }
}
