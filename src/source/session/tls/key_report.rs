//! End-of-capture notes about malformed key logs and TLS sessions that could not be decrypted.

use super::keyring::Keyring;
use crate::source::session::index::{Index, Subject, TlsFacts};
use crate::traffic::capture::Capture;
use crate::traffic::kafka::Protocol;
use crate::traffic::tls::DecryptionFailure;

/// Counts of finished TLS sessions.
#[derive(Default)]
pub(super) struct KeyReport {
    n_sessions: u64,
    n_without_secrets: u64,
}

impl KeyReport {
    pub(super) fn count(&mut self, session: TlsFacts) {
        self.n_sessions += 1;
        self.n_without_secrets += u64::from(session.refusal == Some(DecryptionFailure::NoSession));
    }

    pub(super) fn add_notes(&self, keyring: &Keyring, capture: &Capture, index: &mut Index) {
        let has_secrets = !keyring.is_empty() || !capture.secrets().is_empty();
        mark_missing_handshakes(index, has_secrets);
        for (name, parser) in keyring.parsers() {
            if let ([line, ..], n_bad) = parser.bad_lines() {
                index.add_capture_note(Subject::BadKeyLog {
                    name,
                    line: line.clone(),
                    n_more: n_bad - 1,
                });
            }
        }
        if self.n_without_secrets > 0 && !keyring.is_empty() || keyring.are_files_empty() {
            index.add_capture_note(Subject::NotInKeyLog {
                name: keyring.name(),
                n_unknown: self.n_without_secrets,
                n_sessions: self.n_sessions,
            });
        }
    }
}

/// Gives the reason for TLS connections whose handshake precedes the capture or was lost.
fn mark_missing_handshakes(index: &mut Index, has_secrets: bool) {
    let refusal = DecryptionFailure::NoClientHello;
    for idx in Vec::from_iter(index.numbered_connections().map(|(_, n)| n - 1)) {
        if let Some(connection) = index.connection_mut(idx)
            && connection.protocol == Some(Protocol::Tls)
            && connection.tls.is_none()
            && (!connection.from_start || connection.counts.a.lost > 0)
        {
            connection.tls = Some(TlsFacts { refusal: Some(refusal), ..TlsFacts::default() });
            if has_secrets {
                index.add_connection_note(idx, Subject::NotDecrypted { refusal });
            }
        }
    }
}
