//! The TLS state of one connection.

use std::collections::VecDeque;
use std::{mem, time::Instant};

use super::keyring::Keyring;
use crate::source::session::{
    index::{Index, Subject, TlsFacts},
    stream_event::StreamEvent,
};
use crate::traffic::capture::Piece;
use crate::traffic::flow::{Both, End};
use crate::traffic::tls::{DecryptionFailure, Outline, Peer, Tls};

/// A connection that started with a TLS hello.
pub(crate) struct TlsConnection {
    pub(super) tls: Tls,
    pub(super) outline: Outline,
    /// Zero-based position of the connection in the index.
    pub(super) connection_idx: u32,
    client: End,
    pub(super) streams: Both<CiphertextStream>,
    /// Bytes of the PROXY protocol header that remain to be skipped.
    proxy_header_left: Both<u64>,
    /// The client random whose secrets were last looked up.
    pub(super) requested_random: Option<[u8; 32]>,
    /// When that was, and the session id in a ServerHello that waits for them.
    pub(super) requested_at: Instant,
    pub(super) session_id: Option<Box<[u8]>>,
    /// Buffered events of both directions; `Some` while the connection waits for secrets.
    pub(super) awaiting_secrets: Option<Vec<StreamEvent>>,
    pub(super) n_awaiting_bytes: u64,
    /// Buffered events of the direction that waits for the peer's hello.
    pub(super) awaiting_hello: Vec<StreamEvent>,
    /// The facts last written to the index.
    reported: TlsFacts,
}

impl TlsConnection {
    pub(crate) fn new(connection_idx: u32, client: End, proxy_header_len: Both<u64>) -> Self {
        TlsConnection {
            tls: Tls::new(),
            outline: Outline::default(),
            connection_idx,
            client,
            streams: Both::default(),
            proxy_header_left: proxy_header_len,
            requested_random: None,
            requested_at: Instant::now(),
            session_id: None,
            awaiting_secrets: None,
            n_awaiting_bytes: 0,
            awaiting_hello: Vec::new(),
            reported: TlsFacts::default(),
        }
    }

    /// Turns buffered data from the packets before `packet` into gaps.
    pub(crate) fn discard_before(&mut self, packet: u64) {
        let events = self.awaiting_secrets.iter_mut().flatten();
        events.chain(&mut self.awaiting_hello).for_each(|event| event.discard_before(packet));
    }

    pub(super) fn peer(&self, end: End) -> Peer {
        if end == self.client { Peer::Client } else { Peer::Server }
    }

    pub(super) fn end(&self, peer: Peer) -> End {
        match peer {
            Peer::Client => self.client,
            Peer::Server => self.client.other(),
        }
    }

    /// Returns how many of the next `len` bytes from `from` belong to the PROXY protocol header.
    pub(super) fn skip_proxy_header(&mut self, from: End, len: u64) -> u64 {
        let left = self.proxy_header_left.of_mut(from);
        let skipped = len.min(*left);
        *left -= skipped;
        skipped
    }

    pub(super) fn facts(&self) -> TlsFacts {
        TlsFacts {
            chosen: self.tls.selected().or(self.tls.decrypted_with()),
            is_decrypted: self.tls.decrypted_with().is_some(),
            refusal: self.tls.failure(),
        }
    }

    /// Writes the handshake details and the decryption status to the index, if they have changed.
    pub(super) fn update_index(&mut self, keyring: &Keyring, index: &mut Index) {
        let (facts, idx) = (self.facts(), self.connection_idx);
        if facts == self.reported {
            return;
        }
        let before = mem::replace(&mut self.reported, facts);
        if let Some(connection) = index.connection_mut(idx) {
            connection.tls = Some(facts);
        }
        if let Some(name) = self.tls.server_name() {
            index.set_server_name(idx + 1, name);
        }
        if let Some(random) = self.tls.client_random() {
            index.set_key_log_ids(idx + 1, [random, self.tls.session_id()]);
        }
        match facts.refusal {
            None | Some(DecryptionFailure::NoSession) => {}
            // Without any secrets, other reasons for not decrypting are irrelevant.
            Some(_) if before.refusal.is_some() || keyring.is_empty() => {}
            Some(refusal) => index.add_connection_note(idx, Subject::NotDecrypted { refusal }),
        }
    }
}

/// One direction of a TLS connection. Tracks the packets that its records are in.
#[derive(Default)]
pub(super) struct CiphertextStream {
    len: u64,
    /// The TCP sequence number of stream offset 0.
    pub(super) first_seq: u32,
    /// The segments that hold unprocessed records, each with its stream offset.
    pieces: VecDeque<(u64, Piece)>,
    /// The number of this direction's last entry in `DecryptedRecords`; 0 for none.
    pub(super) last_record: u32,
    /// The length of the plaintext so far, including gaps.
    pub(super) plaintext_len: u64,
}

impl CiphertextStream {
    pub(super) fn push(&mut self, piece: Piece, seq: u32) {
        self.first_seq = seq.wrapping_sub(self.len as u32);
        if piece.len > 0 {
            self.pieces.push_back((self.len, piece));
        }
        self.len += u64::from(piece.len);
    }

    pub(super) fn push_gap(&mut self, len: u64) {
        self.len += len;
    }

    /// The segment that holds byte `at`, with its stream offset.
    pub(super) fn piece_at(&self, at: u64) -> Option<(u64, Piece)> {
        let after = self.pieces.partition_point(|(start, _)| *start <= at);
        let (start, piece) = *self.pieces.get(after.checked_sub(1)?)?;
        (at < start + u64::from(piece.len)).then_some((start, piece))
    }

    /// Drops the segments that end at or before offset `to`.
    pub(super) fn release(&mut self, to: u64) {
        while let Some((start, piece)) = self.pieces.front() {
            if start + u64::from(piece.len) > to {
                break;
            }
            self.pieces.pop_front();
        }
    }
}
