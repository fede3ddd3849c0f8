//! Decrypts records, choosing their keys and sequence numbers, and acts on their content.

use std::ops::Range;

use super::alert::Alert;
use super::epoch::{Epoch, Phase};
use super::handshake::{HandshakeMessage, HandshakeReassembler, HandshakeType};
use super::keylog::KeyLog;
use super::record::{ContentType, RecordHeader};
use super::record_cipher::DecryptedRecord;
use super::record_stream::{HelloWait, LostRecords, Record, RecordStream, StreamItem};
use super::state::ConnectionState;
use super::suite::{Suite, Version};
use super::{DecryptionFailure, Event, Output, Peer, limits};

/// Why a record was not decrypted.
enum DecryptError {
    /// No keys are available.
    NoKeys,
    /// The record fails authentication under every key that could be in use.
    Unauthentic,
}

/// Processes the records of one direction: tracks the handshake, changes keys and emits events.
pub(super) struct RecordDecryptor<'a> {
    state: &'a mut ConnectionState,
    from: Peer,
    keys: &'a KeyLog,
    output: &'a mut Output,
}

impl<'a> RecordDecryptor<'a> {
    pub(super) fn new(
        state: &'a mut ConnectionState,
        from: Peer,
        keys: &'a KeyLog,
        output: &'a mut Output,
    ) -> RecordDecryptor<'a> {
        RecordDecryptor { state, from, keys, output }
    }

    /// Processes the next item of the stream. Returns the number of bytes consumed, or `None` if the
    /// stream must wait.
    pub(super) fn process(&mut self, item: StreamItem<'_>) -> Option<usize> {
        let at = self.stream().position();
        match item {
            StreamItem::NeedMore => None,
            StreamItem::Noise { len, lost_sync } => {
                if lost_sync {
                    let stream = self.stream();
                    stream.start_search();
                    stream.loss.possible = stream.loss.possible.saturating_add(1);
                    self.count_failure(DecryptionFailure::NotTls);
                }
                Some(len)
            }
            StreamItem::Damaged { kind, len } => {
                self.process_damaged(kind);
                Some(len)
            }
            StreamItem::Record(record) => {
                self.process_record(record, at..at + record.len() as u64);
                (!self.stream().is_waiting).then_some(record.len())
            }
            StreamItem::Candidate(record) => {
                if !self.try_candidate(record, at..at + record.len() as u64) {
                    return Some(1);
                }
                if self.stream().is_waiting {
                    return None;
                }
                self.stream().set_boundary();
                Some(record.len())
            }
        }
    }

    fn stream(&mut self) -> &mut RecordStream {
        self.state.stream_mut(self.from)
    }

    /// Processes a record whose boundaries are certain.
    fn process_record(&mut self, record: Record<'_>, at: Range<u64>) {
        let is_tls13 = self.state.negotiated.is_tls13();
        let is_plaintext = self.stream().epoch.is_none();
        let Record { header, fragment } = record;
        match header.kind {
            // TLS 1.3 sends these only for middlebox compatibility.
            ContentType::CHANGE_CIPHER_SPEC if is_tls13 == Some(true) => {}
            ContentType::CHANGE_CIPHER_SPEC if is_plaintext => self.switch_tls12(),
            ContentType::HANDSHAKE if is_plaintext => self.process_handshake(fragment),
            ContentType::ALERT if is_plaintext || is_tls13 == Some(true) && fragment.len() == 2 => {
                self.process_alert(fragment);
            }
            _ => match self.decrypt(header, fragment, at) {
                Ok(()) => {}
                Err(DecryptError::NoKeys) => {
                    if self.wait_or_abandon() {
                        let len = fragment.len() as u64;
                        self.state.report_undecrypted(self.from, len, self.output);
                    }
                }
                Err(DecryptError::Unauthentic) => {
                    let stream = self.stream();
                    stream.loss.possible = stream.loss.possible.saturating_add(1);
                    self.count_failure(DecryptionFailure::Unauthentic);
                }
            },
        }
    }

    /// Accounts for a record that has missing bytes and so cannot be authenticated.
    fn process_damaged(&mut self, kind: ContentType) {
        let is_tls13 = self.state.negotiated.is_tls13() == Some(true);
        let stream = self.stream();
        stream.set_boundary();
        stream.handshake.reset();
        if kind == ContentType::CHANGE_CIPHER_SPEC && is_tls13 {
            return;
        }
        if stream.epoch.is_some() {
            stream.loss.certain += 1;
        } else {
            stream.loss.possible = stream.loss.possible.saturating_add(1);
        }
    }

    /// Processes a possible record found by a search. Returns whether it really is one.
    fn try_candidate(&mut self, record: Record<'_>, at: Range<u64>) -> bool {
        let Record { header, fragment } = record;
        let is_plaintext = self.stream().epoch.is_none();
        if header.kind == ContentType::CHANGE_CIPHER_SPEC {
            let is_valid = is_plaintext && fragment == [1];
            if is_valid {
                self.process_record(record, at);
            }
            return is_valid;
        }
        match self.decrypt(header, fragment, at) {
            Ok(()) => true,
            Err(_)
                if is_plaintext
                    && header.kind == ContentType::HANDSHAKE
                    && HandshakeReassembler::may_start(fragment) =>
            {
                self.process_handshake(fragment);
                true
            }
            Err(DecryptError::NoKeys) if header.kind == ContentType::APPLICATION_DATA => {
                let failure = self.missing_keys_cause();
                self.abandon(failure);
                false
            }
            Err(_) => false,
        }
    }

    /// Processes decrypted content, which occupies the plaintext buffer from index `from` on.
    fn process_content(&mut self, kind: ContentType, from: usize, at: Range<u64>) {
        let plain = from..self.output.plain.len();
        match kind {
            ContentType::APPLICATION_DATA => {
                self.stream().has_data = true;
                if !plain.is_empty() {
                    self.output.events.push(Event::Data { from: self.from, record: at, plain });
                }
                return;
            }
            ContentType::CHANGE_CIPHER_SPEC if self.state.negotiated.is_tls13() == Some(false) => {
                self.switch_tls12();
            }
            ContentType::ALERT | ContentType::HANDSHAKE => {
                let content = self.output.plain.split_off(from);
                match kind {
                    ContentType::ALERT => self.process_alert(&content),
                    _ => self.process_handshake(&content),
                }
            }
            _ => {}
        }
        self.output.plain.truncate(from);
    }

    fn process_alert(&mut self, content: &[u8]) {
        if let Some(alert) = Alert::read(content)
            && !alert.is_close()
        {
            self.output.events.push(Event::Alert { from: self.from, alert });
        }
    }

    fn process_handshake(&mut self, content: &[u8]) {
        let mut handshake = std::mem::take(&mut self.stream().handshake);
        handshake.push(content, |message| self.process_message(message));
        self.stream().handshake = handshake;
    }

    fn process_message(&mut self, message: HandshakeMessage) {
        match message {
            HandshakeMessage::ClientHello(hello) if self.from == Peer::Client => {
                self.state.negotiated.server_name = hello.server_name;
                self.state.negotiated.set_client_random(hello.random);
            }
            HandshakeMessage::ServerHello(hello) if self.from == Peer::Server => {
                let failure = if ![Version::TLS12, Version::TLS13].contains(&hello.version) {
                    Some(DecryptionFailure::Version(hello.version))
                } else if hello.suite.protection().is_none() {
                    Some(DecryptionFailure::Suite(hello.suite))
                } else {
                    hello.compressed.then_some(DecryptionFailure::Compressed)
                };
                self.state.negotiated.server_hello = Some(hello);
                self.state.negotiated.n_hellos += 1;
                if let Some(failure) = failure {
                    self.abandon(failure);
                }
            }
            HandshakeMessage::Other(HandshakeType::FINISHED) => {
                let ends = matches!(
                    &self.stream().epoch,
                    Some(epoch) if epoch.phase == Phase::Handshake
                );
                if ends {
                    self.switch_tls13();
                }
            }
            HandshakeMessage::Other(HandshakeType::KEY_UPDATE) => {
                let updates = matches!(
                    &self.stream().epoch,
                    Some(epoch) if matches!(epoch.phase, Phase::Application { .. })
                );
                if updates {
                    self.switch_tls13();
                }
            }
            _ => {}
        }
    }

    /// Switches to the next TLS 1.3 keys.
    fn switch_tls13(&mut self) {
        match self.next_epochs().into_iter().next() {
            Some((epoch, _)) => self.stream().epoch = Some(epoch),
            None => {
                let failure = self.missing_keys_cause();
                self.abandon(failure);
            }
        }
    }

    /// Switches to the keys negotiated by the TLS 1.2 handshake.
    fn switch_tls12(&mut self) {
        let epoch = self.state.negotiated.tls12_epoch(self.from, self.keys);
        match epoch {
            Some(epoch) => self.stream().epoch = Some(epoch),
            // A later data record will identify the session. The Finished record is skipped.
            None if self.state.negotiated.client_random.is_none() => {
                let stream = self.stream();
                stream.loss.possible = stream.loss.possible.saturating_add(1);
            }
            // The version is unknown without the ServerHello.
            None if self.state.negotiated.is_tls13().is_none()
                && !self.next_epochs().is_empty() => {}
            None => {
                self.wait_or_abandon();
            }
        }
    }

    /// Handles a record without keys: waits if the peer's hello message may still provide them, and
    /// otherwise abandons the direction. Returns whether it was abandoned.
    fn wait_or_abandon(&mut self) -> bool {
        let failure = self.missing_keys_cause();
        let awaited = matches!(
            (failure, self.from),
            (DecryptionFailure::NoServerHello, Peer::Client)
                | (DecryptionFailure::NoClientHello, Peer::Server)
        );
        if awaited
            && self.stream().hello_wait == HelloWait::Allowed
            && self.state.may_send_hello(self.from.other())
        {
            self.stream().is_waiting = true;
            return false;
        }
        self.abandon(failure);
        true
    }

    /// Explains why there are no keys for the next record.
    fn missing_keys_cause(&mut self) -> DecryptionFailure {
        match self.state.negotiated.missing_keys_cause(self.from, self.keys) {
            DecryptionFailure::NoServerHello | DecryptionFailure::NoClientHello
                if self.stream().hello_wait == HelloWait::Overflowed =>
            {
                DecryptionFailure::LateHello
            }
            failure => failure,
        }
    }

    fn next_epochs(&mut self) -> Vec<(Epoch, (Version, Suite))> {
        let phase = self.stream().epoch.as_ref().map(|epoch| &epoch.phase).cloned();
        let negotiated = &self.state.negotiated;
        negotiated.next_epochs(self.from, phase.as_ref(), self.keys)
    }

    /// Counts a failed record, and abandons the direction after too many.
    fn count_failure(&mut self, failure: DecryptionFailure) {
        let stream = self.stream();
        stream.n_failed += 1;
        if stream.n_failed > limits::MAX_CONSECUTIVE_FAILURES {
            self.abandon(failure);
        }
    }

    fn abandon(&mut self, failure: DecryptionFailure) {
        self.state.failure.get_or_insert(failure);
        self.stream().is_abandoned = true;
    }

    /// Decrypts a record and processes its content.
    fn decrypt(
        &mut self,
        header: RecordHeader,
        fragment: &[u8],
        at: Range<u64>,
    ) -> Result<(), DecryptError> {
        match self.decrypt_with_session(header, fragment, at.clone()) {
            Err(DecryptError::NoKeys) if self.identify_session(header, fragment) => {
                self.decrypt_with_session(header, fragment, at)
            }
            result => result,
        }
    }

    /// If the ClientHello is missing, finds the session whose secrets decrypt this record.
    fn identify_session(&mut self, header: RecordHeader, fragment: &[u8]) -> bool {
        if !self.has_only_server_hello() {
            return false;
        }
        let LostRecords { certain, possible } = self.stream().loss;
        let max_seq = certain.saturating_add(possible).min(limits::MAX_SEQUENCE_TRIALS_PER_SESSION);
        let mut plain = Vec::new();
        for random in self.keys.randoms().take(limits::MAX_SESSION_TRIALS) {
            self.state.negotiated.client_random = Some(*random);
            let mut epochs = self.next_epochs().into_iter();
            if epochs.any(|(epoch, _)| {
                let decrypted = epoch.cipher.decrypt(header, fragment, 0..=max_seq, &mut plain);
                decrypted.is_some()
            }) {
                return true;
            }
        }
        self.state.negotiated.client_random = None;
        self.charge_failure(limits::MAX_SESSION_TRIALS as u64, limits::KEY_DERIVATION_COST);
        false
    }

    /// Whether the ServerHello has been seen but the ClientHello has not.
    fn has_only_server_hello(&self) -> bool {
        self.state.negotiated.client_random.is_none()
            && self.state.negotiated.server_hello.is_some()
    }

    /// Tries the current keys and then their possible successors, allowing for lost records.
    fn decrypt_with_session(
        &mut self,
        header: RecordHeader,
        fragment: &[u8],
        at: Range<u64>,
    ) -> Result<(), DecryptError> {
        let from = self.output.plain.len();
        let stream = self.state.stream_mut(self.from);
        let LostRecords { certain, possible } = stream.loss;
        let possible = possible.min(limits::MAX_SEQUENCE_TRIALS);
        let plain = &mut self.output.plain;
        let mut has_keys = false;
        let mut in_use = None;
        if let Some(epoch) = &mut stream.epoch {
            has_keys = true;
            let expected = epoch.seq;
            let first = epoch.seq.saturating_add(certain);
            let seqs = first..=first.saturating_add(possible);
            in_use = epoch.cipher.decrypt(header, fragment, seqs, plain).map(|decrypted| {
                epoch.seq = decrypted.seq.saturating_add(1);
                (decrypted, expected, None)
            });
        }
        let (decrypted, expected, new_epoch) = match in_use {
            Some(found) => found,
            None => {
                let max_seq = certain.saturating_add(possible).min(limits::MAX_SEQUENCE_TRIALS);
                let next = self.next_epochs();
                has_keys |= !next.is_empty();
                let plain = &mut self.output.plain;
                let found = next.into_iter().find_map(|(mut epoch, suite)| {
                    let decrypted = epoch.cipher.decrypt(header, fragment, 0..=max_seq, plain)?;
                    epoch.seq = decrypted.seq.saturating_add(1);
                    Some((decrypted, 0, Some((epoch, suite))))
                });
                let Some(found) = found else {
                    if has_keys {
                        self.charge_failure(max_seq, fragment.len());
                        return Err(DecryptError::Unauthentic);
                    }
                    return Err(DecryptError::NoKeys);
                };
                found
            }
        };
        let DecryptedRecord { kind, seq } = decrypted;
        let phase = new_epoch.as_ref().map(|(epoch, _)| epoch.phase.clone());
        let stream = self.state.stream_mut(self.from);
        if kind == ContentType::APPLICATION_DATA {
            stream.note_overhead(at.end - at.start - (self.output.plain.len() - from) as u64);
        }
        let loss = stream.loss_before(self.from, expected, seq, at.start, phase);
        self.output.events.extend(loss);
        let selected = self.state.negotiated.selected();
        if self.state.negotiated.decrypted_with.is_none() {
            self.state.negotiated.decrypted_with =
                new_epoch.as_ref().map(|(_, suite)| *suite).or(selected);
        }
        if let Some((epoch, _)) = new_epoch {
            let stream = self.stream();
            stream.epoch = Some(epoch);
            stream.handshake.reset();
        }
        let stream = self.stream();
        stream.loss = LostRecords::default();
        stream.n_failed = 0;
        stream.decrypted_end = at.end;
        self.process_content(kind, from, at);
        Ok(())
    }

    /// Charges a failed attempt to the work budget, and abandons the direction if that is
    /// exhausted.
    fn charge_failure(&mut self, n_tries: u64, len: usize) {
        let cost = n_tries.saturating_add(2).saturating_mul(len as u64);
        self.state.failed_work = self.state.failed_work.saturating_add(cost);
        let allowed = self
            .state
            .input_len
            .saturating_mul(limits::WORK_BUDGET_PER_BYTE)
            .saturating_add(limits::BASE_WORK_BUDGET);
        if self.state.failed_work > allowed {
            self.abandon(DecryptionFailure::Unauthentic);
        }
    }
}
