//! Recognises connections on which the client's `security.protocol` is not that of the listener.
//!
//! The signs are a TLS alert in reply to plaintext, ILLEGAL_SASL_STATE, and a close after a
//! ClientHello or after the first request that needs authentication.

use std::fmt;

use super::{Reason, TcpConnection, declared::offers};
use crate::analysis::history::{fields::fields, usable::usable_exchange};
use crate::protocol::schema::{ApiKey, Direction, error_codes::ILLEGAL_SASL_STATE};
use crate::source::session::{Exchange, Protocol, Session};

/// Ports up to this number belong to other services, so TLS that fails there says nothing about Kafka.
pub(crate) const MAX_WELL_KNOWN_PORT: u16 = 1023;

/// The content type of a TLS alert, which precedes the major version 3 (RFC 8446 section 5.1).
const TLS_ALERT: u8 = 21;

/// How the protocols of client and listener differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Mismatch {
    PlaintextToTls,
    TlsToPlaintext,
    MissingSasl,
    UnexpectedSasl,
}

/// The security protocols that a port is seen to serve on its successful connections.
#[derive(Default)]
struct Listener {
    serves_tls: bool,
    serves_plaintext: bool,
    serves_sasl: bool,
    serves_without_sasl: bool,
    /// It closes connections before it has received a byte, as a balancer without a broker does.
    closes_unread: bool,
}

/// Marks the connections to one server that failed on a mismatch of security protocols.
pub(super) fn explain(session: &Session, connections: &mut [TcpConnection<'_>]) {
    let listener = Listener::of(connections);
    for connection in connections.iter_mut().filter(|connection| connection.ending.reason.is_none())
    {
        let found = tls_rejection(connection, &listener)
            .or_else(|| sasl_rejection(session, connection, &listener));
        connection.ending.reason =
            found.map(|(kind, is_conclusive)| Reason::Mismatch(kind, is_conclusive));
    }
}

impl Mismatch {
    /// The exchange that the listener rejected.
    pub(crate) fn rejected(self, connection: &TcpConnection<'_>) -> Option<Exchange> {
        match self {
            Mismatch::PlaintextToTls | Mismatch::TlsToPlaintext => connection.exchanges().next(),
            Mismatch::MissingSasl | Mismatch::UnexpectedSasl => first_request(connection),
        }
    }
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Mismatch::PlaintextToTls => "plaintext to a TLS port",
            Mismatch::TlsToPlaintext => "TLS to a plaintext port",
            Mismatch::MissingSasl => "no SASL on a SASL port",
            Mismatch::UnexpectedSasl => "SASL on a port without SASL",
        })
    }
}

impl Listener {
    fn of(connections: &[TcpConnection<'_>]) -> Listener {
        let mut listener = Listener::default();
        for connection in connections {
            listener.closes_unread |= connection.is_dropped() && connection.tcp.is_closed_unread;
            listener.serves_tls |= connection.has_tls_session();
            listener.serves_plaintext |= connection.info.tls.is_none()
                && connection.exchanges().any(|exchange| exchange.response.is_some());
            // Gaps in the responses do not matter: the first request after ApiVersions shows
            // whether the client used SASL.
            if let Some(first) = first_request(connection)
                && connection.info.from_start
                && connection.info.counts.a.lost == 0
                && connection
                    .exchanges()
                    .any(|exchange| exchange.n >= first.n && exchange.response.is_some())
                && !connection.index.sent_errors(&first).contains(&ILLEGAL_SASL_STATE)
            {
                listener.serves_sasl |= is_api(&first, ApiKey::SASL_HANDSHAKE);
                listener.serves_without_sasl |= !is_api(&first, ApiKey::SASL_HANDSHAKE);
            }
        }
        listener
    }
}

fn is_api(exchange: &Exchange, api: ApiKey) -> bool {
    exchange.api.is_some_and(|(key, _)| key == api.0)
}

/// The first exchange after ApiVersions, which every listener answers before authentication.
fn first_request(connection: &TcpConnection<'_>) -> Option<Exchange> {
    connection.exchanges().find(|exchange| !is_api(exchange, ApiKey::API_VERSIONS))
}

fn tls_rejection(connection: &TcpConnection<'_>, listener: &Listener) -> Option<(Mismatch, bool)> {
    let info = connection.info;
    let client = connection.info.client_end();
    let sent = *connection.tcp.head.of(client);
    let received = *connection.tcp.head.of(client.other());
    // A server that has received nothing has not judged the protocol.
    let is_dropped = connection.is_dropped() && !connection.tcp.is_closed_unread;
    Some(if connection.starts_with_tls() {
        // A plaintext broker reads a TLS record header as a request size above
        // `socket.request.max.bytes`, and closes the connection.
        let may_be_broker = listener.serves_plaintext
            || info.server.port > MAX_WELL_KNOWN_PORT && !listener.closes_unread;
        if !is_dropped || !may_be_broker || listener.serves_tls {
            return None;
        }
        (Mismatch::TlsToPlaintext, listener.serves_plaintext)
    } else if matches!(received, Some([TLS_ALERT, 3, _])) {
        // The TLS alert can arrive before the client's bytes are recognised as Kafka. Two leading
        // zero bytes are then taken for a request's size prefix.
        let is_frame = info.protocol == Some(Protocol::TlsAlert) && matches!(sent?, [0, 0, _]);
        if info.n_exchanges == 0 && !is_frame {
            return None;
        }
        (Mismatch::PlaintextToTls, true)
    } else {
        let is_tls_only = listener.serves_tls && !listener.serves_plaintext;
        if !is_dropped || !is_tls_only || info.n_exchanges == 0 {
            return None;
        }
        (Mismatch::PlaintextToTls, true)
    })
}

fn sasl_rejection(
    session: &Session,
    connection: &TcpConnection<'_>,
    listener: &Listener,
) -> Option<(Mismatch, bool)> {
    let first = first_request(connection).filter(|_| connection.info.from_start)?;
    let is_illegal = connection.index.sent_errors(&first).contains(&ILLEGAL_SASL_STATE);
    Some(if is_api(&first, ApiKey::SASL_HANDSHAKE) {
        if !is_illegal {
            return None;
        }
        (Mismatch::UnexpectedSasl, true)
    } else {
        // A write with `acks=0` never gets a response, so a close after such a write counts only if
        // other connections show that the port uses SASL.
        let is_closed = connection.is_fully_captured()
            && connection.server_close().is_some_and(|(closed, _)| first.time() <= closed)
            && !connection.tcp.is_closed_unread
            && connection
                .exchanges()
                .all(|exchange| exchange.n < first.n || exchange.response.is_none())
            && (first.answered || listener.serves_sasl);
        let is_suspect = (is_closed || is_illegal)
            && !listener.serves_without_sasl
            && !is_api(&first, ApiKey::SASL_AUTHENTICATE)
            && is_supported(session, connection, &first, listener);
        if !is_suspect {
            return None;
        }
        (Mismatch::MissingSasl, listener.serves_sasl || is_illegal)
    })
}

/// Whether a request is well-formed and has a version that the broker supports. Otherwise the
/// broker would close the connection even without SASL.
fn is_supported(
    session: &Session,
    connection: &TcpConnection<'_>,
    exchange: &Exchange,
    listener: &Listener,
) -> bool {
    let is_valid =
        exchange.problems == 0 && exchange.request.is_some_and(|sent| sent.is_fully_captured());
    let Some((key, version)) = exchange.api.filter(|_| is_valid) else {
        return false;
    };
    let Some(handshake) =
        connection.exchanges().take_while(|earlier| earlier.n < exchange.n).last()
    else {
        // Some clients skip ApiVersions, and start with Metadata.
        return listener.serves_sasl || ApiKey(key) == ApiKey::METADATA;
    };
    let usable = usable_exchange(session, &handshake);
    let response = usable.and_then(|usable| fields(session, &usable, Direction::Response));
    response.and_then(|response| offers(&response, key, version)) == Some(true)
}
