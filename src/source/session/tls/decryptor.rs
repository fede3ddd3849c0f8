//! Decrypts stream events and appends the plaintext to the capture's spool, where later stages can
//! refer to it like any captured bytes.

use std::mem;
use std::ops::Range;
use std::vec::Drain;

use super::connection::{CiphertextStream, TlsConnection};
use super::decrypted_records::{DecryptedRecord, DecryptedRecords};
use super::keyring::Keyring;
use crate::source::session::{
    index::{Index, Subject},
    stream_event::{StreamEvent, side_of},
};
use crate::traffic::capture::{Capture, Piece};
use crate::traffic::flow::{End, Run};
use crate::traffic::tls::{Event, Output, Peer};

/// The length assumed for a gap of unknown size. It exceeds every message size, so no message is
/// considered to continue after the gap.
const UNKNOWN_GAP_LEN: u64 = 1 << 31;

/// An event of the decrypted stream.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Plaintext {
    /// The stream starts at offset 0. Records missed before the capture began follow as a gap.
    Started { from: End },
    /// The next bytes, located in the spool.
    Data { from: End, run: Run },
    /// The next `len` bytes are lost.
    Gap { from: End, len: u64 },
    /// Whether data may be missing at this point. Only a later record can settle that.
    PossibleGap { from: End, is_possible: bool },
    /// The sender closed its direction.
    Closed { from: End },
}

/// Feeds events to the TLS state machine of a connection and collects the plaintext.
pub(super) struct Decryptor<'a> {
    capture: &'a Capture,
    records: &'a DecryptedRecords,
    /// The state machine's output buffer, shared by all connections.
    output: Output,
    plaintext: Vec<Plaintext>,
    is_spool_error_reported: bool,
}

impl<'a> Decryptor<'a> {
    pub(super) fn new(capture: &'a Capture, records: &'a DecryptedRecords) -> Decryptor<'a> {
        Decryptor {
            capture,
            records,
            output: Output::default(),
            plaintext: Vec::new(),
            is_spool_error_reported: false,
        }
    }

    /// The plaintext collected since the last call.
    pub(super) fn take_plaintext(&mut self) -> Drain<'_, Plaintext> {
        self.plaintext.drain(..)
    }

    pub(super) fn decrypt(
        &mut self,
        connection: &mut TlsConnection,
        event: StreamEvent,
        keyring: &Keyring,
        index: &mut Index,
    ) {
        let (peer, keys) = (connection.peer(event.sender()), keyring.log());
        match event {
            StreamEvent::Started { from, from_start } => {
                self.plaintext.push(Plaintext::Started { from });
                if !from_start {
                    connection.tls.set_joined_midstream(peer);
                }
            }
            StreamEvent::Closed { from } => self.plaintext.push(Plaintext::Closed { from }),
            StreamEvent::Gap { from, len, .. } => {
                let len = len - connection.skip_proxy_header(from, len);
                connection.streams.of_mut(from).push_gap(len);
                connection.outline.is_partial = true;
                connection.tls.lost(peer, len, keys, &mut self.output);
            }
            StreamEvent::Data { from, run } => {
                let skipped = connection.skip_proxy_header(from, run.piece.len.into());
                let piece = run.piece.skip(skipped as u32);
                let seq = run.seq.wrapping_add(skipped as u32);
                connection.streams.of_mut(from).push(piece, seq);
                let bytes = self.capture.bytes(piece.place, piece.len as usize);
                connection.outline.push(peer, bytes, piece.time);
                connection.tls.push(peer, bytes, keys, &mut self.output);
            }
        }
        self.collect_output(connection, keyring, index);
    }

    /// Ends `peer`'s wait for the other hello; `is_early` if that hello may still arrive.
    pub(super) fn resume(
        &mut self,
        connection: &mut TlsConnection,
        peer: Peer,
        is_early: bool,
        keyring: &Keyring,
        index: &mut Index,
    ) {
        let keys = keyring.log();
        connection.tls.resume(peer, is_early, keys, &mut self.output);
        self.collect_output(connection, keyring, index);
    }

    /// Converts the state machine's output into plaintext events and notes, and clears it.
    fn collect_output(
        &mut self,
        connection: &mut TlsConnection,
        keyring: &Keyring,
        index: &mut Index,
    ) {
        let mut output = mem::take(&mut self.output);
        for event in &output.events {
            match event {
                Event::Data { from, record, plain } => {
                    let from = connection.end(*from);
                    let stream = connection.streams.of_mut(from);
                    let bytes = output.plain.get(plain.clone()).unwrap_or_default();
                    let len = bytes.len() as u64;
                    let event = match self.spool(stream, record, bytes, index) {
                        Some(run) => Plaintext::Data { from, run },
                        None => Plaintext::Gap { from, len },
                    };
                    stream.plaintext_len += len;
                    self.plaintext.push(event);
                }
                Event::Lost { from, len } => {
                    let (from, len) = (connection.end(*from), len.unwrap_or(UNKNOWN_GAP_LEN));
                    connection.streams.of_mut(from).plaintext_len += len;
                    self.plaintext.push(Plaintext::Gap { from, len });
                }
                &Event::Alert { from, alert } => {
                    if alert.level > 1 {
                        connection.outline.alert.get_or_insert((from, alert));
                    }
                    let (idx, side) = (connection.connection_idx, side_of(connection.end(from)));
                    index.add_sender_note(idx, side, |from| Subject::TlsAlert { from, alert });
                }
            }
        }
        output.clear();
        self.output = output;
        for peer in [Peer::Client, Peer::Server] {
            let (from, consumed) = (connection.end(peer), connection.tls.position(peer));
            connection.streams.of_mut(from).release(consumed);
            let is_possible = connection.tls.is_tail_uncertain(peer);
            self.plaintext.push(Plaintext::PossibleGap { from, is_possible });
        }
        connection.update_index(keyring, index);
    }

    /// Stores the plaintext of the record at the stream offsets `record`; `None` if that fails.
    fn spool(
        &mut self,
        stream: &mut CiphertextStream,
        record: &Range<u64>,
        bytes: &[u8],
        index: &mut Index,
    ) -> Option<Run> {
        let place = match self.capture.store_derived(bytes) {
            Ok(place) => place,
            Err(error) => {
                if !mem::replace(&mut self.is_spool_error_reported, true) {
                    let message = error.to_string();
                    index.add_capture_note(Subject::NotKept { message });
                }
                return None;
            }
        };
        let (first_at, first) = stream.piece_at(record.start)?;
        let (_, last) = stream.piece_at(record.end - 1)?;
        let start = first.place.plus(record.start - first_at);
        let len = u16::try_from(bytes.len()).ok()?;
        let seq = stream.first_seq.wrapping_add(record.start as u32);
        let wire = (seq, u16::try_from(record.end - record.start).ok()?);
        let entry = DecryptedRecord::new(place, len, wire, stream.plaintext_len, start, last);
        stream.last_record = self.records.push(stream.last_record, entry);
        Some(Run {
            piece: Piece { place, record: place, len: len.into(), ..last },
            seq: stream.plaintext_len as u32,
        })
    }
}
