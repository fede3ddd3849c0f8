//! The public driver: feeds both directions of a connection through record framing and decryption.

use super::decryptor::RecordDecryptor;
use super::keylog::KeyLog;
use super::record_stream::HelloWait;
use super::state::ConnectionState;
use super::suite::{Suite, Version};
use super::{DecryptionFailure, Output, Peer, limits};

/// Decrypts one TLS connection.
#[derive(Default)]
pub struct Tls {
    state: ConnectionState,
}

impl Tls {
    /// A connection that has not received any bytes.
    pub fn new() -> Tls {
        Tls::default()
    }

    /// The ClientHello random, which identifies the session in a key log.
    pub fn client_random(&self) -> Option<&[u8; 32]> {
        self.state.negotiated.client_random.as_ref()
    }

    /// The session id in the ServerHello, which identifies a TLS 1.2 session too; empty for none.
    pub(crate) fn session_id(&self) -> &[u8] {
        self.state.negotiated.session_id()
    }

    /// The server name (SNI) in the ClientHello.
    pub fn server_name(&self) -> Option<&str> {
        self.state.negotiated.server_name.as_deref()
    }

    /// The version and cipher suite in the ServerHello.
    pub fn selected(&self) -> Option<(Version, Suite)> {
        self.state.negotiated.selected()
    }

    /// The version and cipher suite of the first decrypted record.
    pub fn decrypted_with(&self) -> Option<(Version, Suite)> {
        self.state.negotiated.decrypted_with
    }

    /// Why the connection, or one direction of it, cannot be decrypted.
    pub fn failure(&self) -> Option<DecryptionFailure> {
        self.state.failure
    }

    /// Stream offset just past the last consumed record of `from`. Later events never refer to
    /// earlier bytes.
    pub fn position(&self, from: Peer) -> u64 {
        self.state.stream(from).position()
    }

    /// Announces that the start of the stream of `from` may not have been captured.
    pub fn set_joined_midstream(&mut self, from: Peer) {
        self.state.stream_mut(from).loss.possible = limits::MAX_SEQUENCE_TRIALS;
    }

    /// Whether `from` is waiting for the peer's hello message, which determines its keys. In
    /// captures merged from different clocks, that hello can appear after the records that depend
    /// on it. Push nothing more for `from` until [`Tls::resume`].
    pub fn is_waiting(&self, from: Peer) -> bool {
        self.state.stream(from).is_waiting
    }

    /// Whether `from` is waiting for a hello message that has now arrived, or no longer can.
    pub fn can_resume(&self, from: Peer) -> bool {
        self.is_waiting(from)
            && (self.state.negotiated.has_hello(from.other())
                || !self.state.may_send_hello(from.other()))
    }

    /// Makes `from` stop waiting, permanently. `is_early` means that the hello may still arrive.
    pub fn resume(&mut self, from: Peer, is_early: bool, keys: &KeyLog, output: &mut Output) {
        let stream = self.state.stream_mut(from);
        stream.is_waiting = false;
        stream.hello_wait = if is_early { HelloWait::Overflowed } else { HelloWait::Finished };
        self.advance(from, keys, output);
    }

    /// Whether application data from `from` may be missing after the output so far. The next
    /// decrypted record, if there is one, settles that.
    pub fn is_tail_uncertain(&self, from: Peer) -> bool {
        self.state.stream(from).is_tail_uncertain()
    }

    /// Processes the next bytes sent by `from`.
    pub fn push(&mut self, from: Peer, bytes: &[u8], keys: &KeyLog, output: &mut Output) {
        self.state.input_len += bytes.len() as u64;
        if self.is_waiting(from) {
            self.resume(from, true, keys, output);
        }
        self.state.stream_mut(from).push(bytes);
        self.advance(from, keys, output);
    }

    /// Records that the next `len` bytes sent by `from` are missing.
    pub fn lost(&mut self, from: Peer, len: u64, keys: &KeyLog, output: &mut Output) {
        if self.is_waiting(from) {
            self.resume(from, true, keys, output);
        }
        self.state.stream_mut(from).lost(len);
        if self.state.stream(from).is_abandoned {
            self.state.report_undecrypted(from, len, output);
        }
        self.advance(from, keys, output);
    }

    /// Ends the connection. If records failed and none was decrypted, that counts as a failure
    /// however few they were.
    pub fn finish(&mut self) {
        let has_failed = self.state.client.n_failed + self.state.server.n_failed > 0;
        if has_failed && self.state.negotiated.decrypted_with.is_none() {
            self.state.failure.get_or_insert(DecryptionFailure::Unauthentic);
        }
    }

    /// Processes the buffered records of `from`.
    fn advance(&mut self, from: Peer, keys: &KeyLog, output: &mut Output) {
        let state = &mut self.state;
        let buffer = state.stream_mut(from).take_buffer();
        let mut n_consumed = 0;
        while let Some(rest) = buffer.get(n_consumed..) {
            if state.stream(from).is_abandoned {
                state.stream_mut(from).consume(rest.len());
                n_consumed = buffer.len();
                state.report_undecrypted(from, rest.len() as u64, output);
                break;
            }
            let item = state.stream(from).next(rest);
            let Some(len) = RecordDecryptor::new(state, from, keys, output).process(item) else {
                break;
            };
            state.stream_mut(from).consume(len);
            n_consumed += len;
        }
        state.stream_mut(from).restore_buffer(buffer, n_consumed);
    }
}
