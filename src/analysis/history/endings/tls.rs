//! Recognises a failed TLS handshake by its alert, or by the sizes of its encrypted records.

use std::fmt;

use super::{MAX_REACTION, TcpConnection};
use crate::analysis::history::periods::is_reaction;
use crate::source::session::{Alert, Outline, Peer, Version};

/// A TLS record with a certificate has more than this many bytes; a key exchange or a first Kafka
/// request has fewer.
const MIN_CERTIFICATE_LEN: u16 = 300;

/// A failed TLS connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TlsFailure {
    pub(crate) is_from_client: bool,
    /// The alert, if it could be read. Otherwise the failure is inferred from record sizes.
    pub(crate) alert: Option<Alert>,
    /// Whether there was an alert, readable or not.
    pub(crate) has_alert: bool,
    pub(crate) cause: TlsCause,
}

/// The likely cause of a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum TlsCause {
    UnknownCa,
    Expired,
    /// The client rejected the broker's certificate, and the alert does not say why.
    BrokerCertificate,
    NoClientCertificate,
    ClientCertificate,
    Version,
    Cipher,
    ServerName,
    Other,
}

impl TlsFailure {
    pub(super) fn of(connection: &TcpConnection<'_>) -> Option<TlsFailure> {
        let outline = connection.records_before_close()?;
        let facts = connection.info.tls.unwrap_or_default();
        let is_tls13 = facts.chosen.is_some_and(|(version, _)| version == Version::TLS13);
        let is_client = |record: &(Peer, u16)| record.0 == Peer::Client;
        let sent: Vec<_> = outline.encrypted().filter(is_client).map(|(_, len)| len).collect();
        let has_certificate = if is_tls13 {
            sent.iter().any(|&len| len > MIN_CERTIFICATE_LEN)
        } else {
            outline.handshake().filter(is_client).skip(1).any(|(_, len)| len > MIN_CERTIFICATE_LEN)
        };
        let client_certificate = if has_certificate {
            TlsCause::ClientCertificate
        } else {
            TlsCause::NoClientCertificate
        };
        let failure = |is_from_client, has_alert, cause| TlsFailure {
            is_from_client,
            alert: outline.alert.map(|(_, alert)| alert),
            has_alert,
            cause,
        };
        if let Some((from, alert)) = outline.alert {
            // The alert codes are defined in RFC 8446 section 6.
            let cause = match (from, alert.description) {
                (_, 70) => TlsCause::Version,
                (Peer::Client, 48) => TlsCause::UnknownCa,
                (Peer::Client, 45) => TlsCause::Expired,
                (Peer::Client, 42..=46) => TlsCause::BrokerCertificate,
                (Peer::Server, 40 | 71) if facts.chosen.is_none() => TlsCause::Cipher,
                (Peer::Server, 116) => TlsCause::NoClientCertificate,
                (Peer::Server, 40..=46 | 48) => client_certificate,
                (Peer::Server, 112) => TlsCause::ServerName,
                _ => TlsCause::Other,
            };
            return Some(failure(from == Peer::Client, true, cause));
        }
        connection.tcp.close?;
        let is_whole =
            connection.is_fully_captured() && !outline.is_partial && connection.has_tls_session();
        if !is_whole || !connection.is_kafka || connection.info.n_exchanges > 0 {
            return None;
        }
        let is_alert = |len: &u16| is_tls13 && !facts.is_decrypted && Outline::is_alert_len(*len);
        let is_only_alert = |lens: &[u16]| matches!(lens, [len] if is_alert(len));
        let replies: Vec<_> = outline
            .encrypted()
            .skip_while(|record| !is_client(record))
            .filter(|record| !is_client(record))
            .map(|(_, len)| len)
            .collect();
        if is_only_alert(&sent) {
            return Some(failure(true, true, TlsCause::BrokerCertificate));
        }
        // A broker that accepts the handshake sends a session ticket or a response.
        // Its alert may also answer the `close_notify` of a client that did not wait for those.
        let has_client_left = sent.get(1).is_some_and(is_alert)
            || outline.until_alert(is_tls13).1.is_some_and(|alert| alert.from == Peer::Client);
        if has_client_left {
            return None;
        }
        if is_only_alert(&replies) {
            return Some(failure(false, true, client_certificate));
        }
        // Node.js closes without an alert once it has seen the certificate. In TLS 1.3 it has then
        // not sent its Finished message, as a client that accepts the certificate has.
        let has_certificate = !is_tls13 || outline.encrypted().any(|record| !is_client(&record));
        let heard = outline.last_time(Peer::Server)?;
        let is_prompt = is_reaction(heard, connection.client_close()?, MAX_REACTION);
        (has_certificate && sent.is_empty() && is_prompt)
            .then(|| failure(true, false, TlsCause::BrokerCertificate))
    }
}

impl fmt::Display for TlsFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sender = if self.is_from_client { "client" } else { "broker" };
        match (self.alert, self.has_alert) {
            (Some(alert), _) => write!(f, "{alert} from the {sender}"),
            (None, true) => write!(f, "probable alert from the {sender}"),
            (None, false) => f.write_str("closed after the certificate"),
        }
    }
}
