//! Decides whether a connection failed: its handshake never completed, or it ended before the server
//! had served it. The detectors and `stats --by endings` share this definition.
//!
//! A port probe, a short-lived client and a server that closes idle connections are not failures.

use super::{MAX_REACTION, TcpConnection};
use crate::source::session::{Handshake, Peer, Version};

/// The most encrypted records that a client sends until it has logged in: three of the handshake,
/// ApiVersions, SaslHandshake and three SASL tokens.
const MAX_LOGIN_RECORDS: usize = 8;

/// How a connection failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ConnectionFailure {
    Refused,
    /// The handshake never completed, although its SYN or SYN-ACK was retransmitted.
    TimedOut,
    /// The server closed it without sending anything.
    Dropped,
    /// The client closed it while its first request or ClientHello had no response.
    Unanswered,
    /// The server closed it in reaction to one of the first encrypted requests.
    ClosedAfterTls,
}

impl ConnectionFailure {
    pub(super) fn of(connection: &TcpConnection<'_>) -> Option<ConnectionFailure> {
        match connection.tcp.handshake {
            Handshake::Refused => Some(ConnectionFailure::Refused),
            Handshake::TimedOut => Some(ConnectionFailure::TimedOut),
            _ if !connection.is_fully_captured() => None,
            _ if is_dropped(connection) => Some(ConnectionFailure::Dropped),
            _ if is_unanswered(connection) => Some(ConnectionFailure::Unanswered),
            _ => is_closed_after_tls(connection).then_some(ConnectionFailure::ClosedAfterTls),
        }
    }
}

fn is_dropped(connection: &TcpConnection<'_>) -> bool {
    let Some((closed, _)) = connection.server_close().filter(|_| connection.is_server_silent())
    else {
        return false;
    };
    // A server may close a connection that stays unused, but not at once.
    let is_unused = connection.info.counts.a.bytes == 0 || connection.has_proxy_header();
    connection.ending.pending.is_some()
        || connection.starts_with_tls()
        || connection.info.n_exchanges == 0
            && is_unused
            && closed - connection.tcp.start < MAX_REACTION
}

fn is_unanswered(connection: &TcpConnection<'_>) -> bool {
    let Some(closed) = connection.client_close() else {
        return false;
    };
    // A tool such as nc closes its direction at once, and still reads the response.
    let has_waited = connection.last_sent().is_some_and(|sent| closed - sent >= MAX_REACTION);
    let is_request = connection.starts_with_tls() || connection.pending_at(closed).is_some();
    connection.is_server_silent() && connection.ending.pending.is_some()
        || connection.tcp.is_closed_unread && has_waited && is_request
}

fn is_closed_after_tls(connection: &TcpConnection<'_>) -> bool {
    let (Some((closed, ..)), Some(facts), Some(outline)) =
        (connection.tcp.close, connection.info.tls, connection.index.tls_outline(connection.n))
    else {
        return false;
    };
    let is_reaction = connection.tcp.resumed_by != Some(connection.info.client_end().other())
        && connection.last_sent().is_some_and(|sent| closed - sent <= MAX_REACTION);
    if !is_reaction || facts.is_decrypted || outline.is_partial {
        return false;
    }
    let is_tls13 = facts.chosen.is_some_and(|(version, _)| version == Version::TLS13);
    let (senders, first_closer) = outline.until_alert(is_tls13);
    // In TLS 1.3, the client's first encrypted record ends the handshake.
    let n_sent = senders.iter().filter(|&&sender| sender == Peer::Client).count();
    // An HTTPS server answers one request, and then closes.
    let is_cut_short = match n_sent.saturating_sub(is_tls13.into()) {
        0 => false,
        1 => senders.last() == Some(&Peer::Client),
        _ => n_sent <= MAX_LOGIN_RECORDS,
    };
    // Either end may send its FIN first once it has the other's `close_notify`. A server also sends
    // one in answer to a FIN.
    let answers_fin = connection.client_close().is_some() && connection.last_heard() > Some(closed);
    is_cut_short
        && !answers_fin
        && first_closer.map_or(connection.server_close().is_some(), |it| it == Peer::Server)
}
