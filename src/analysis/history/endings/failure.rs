//! Decides whether a connection failed: its handshake never completed, or it ended before the server
//! had served it. The detectors and `stats --by endings` share this definition.
//!
//! A port probe, a short-lived client and a server that closes idle connections are not failures.

use super::{MAX_REACTION, TcpConnection};
use crate::analysis::history::periods::is_reaction;
use crate::protocol::event::MILLISECOND;
use crate::source::session::{Handshake, Peer, Version};

/// The most encrypted records that a client sends until it has logged in: three of the handshake,
/// ApiVersions, SaslHandshake and three SASL tokens.
const MAX_LOGIN_RECORDS: usize = 8;

/// Half of KafkaJS's default `connectionTimeout`, which includes both handshakes. A client that closes
/// sooner has stopped for another reason.
const MIN_CONNECT_TIMEOUT: i64 = 500 * MILLISECOND;

/// How a connection failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ConnectionFailure {
    Refused,
    /// The handshake never completed, although the client kept trying.
    TimedOut,
    /// Its only SYN has no answer in the capture. A client stops like that on an ICMP error, but also
    /// if another address answers first.
    Ignored,
    /// The server closed it without sending anything.
    Dropped,
    /// The client closed it while its first request or ClientHello had no response.
    Unanswered,
    /// The server closed it in reaction to one of the first encrypted requests.
    ClosedAfterTls,
}

impl ConnectionFailure {
    pub(super) fn of(
        connection: &TcpConnection<'_>,
        capture_end: i64,
    ) -> Option<ConnectionFailure> {
        match connection.tcp.handshake {
            Handshake::Refused => Some(ConnectionFailure::Refused),
            Handshake::TimedOut => Some(ConnectionFailure::TimedOut),
            Handshake::Sent => {
                let is_overdue = capture_end - connection.tcp.start > MAX_REACTION;
                (is_overdue && connection.tcp.close.is_none()).then_some(ConnectionFailure::Ignored)
            }
            _ if !connection.is_fully_captured() => None,
            _ if is_dropped(connection) => Some(ConnectionFailure::Dropped),
            _ if is_unanswered(connection) => Some(ConnectionFailure::Unanswered),
            _ => is_closed_after_tls(connection).then_some(ConnectionFailure::ClosedAfterTls),
        }
    }
}

fn is_dropped(connection: &TcpConnection<'_>) -> bool {
    if !connection.is_server_silent() || connection.server_close().is_none() {
        return false;
    }
    // A server may close a connection that stays unused, but not at once.
    let is_unused = connection.info.counts.a.bytes == 0 || connection.has_proxy_header();
    connection.ending.pending.is_some()
        || connection.starts_with_tls()
        || connection.info.n_exchanges == 0
            && is_unused
            && connection.is_closed_upon(connection.tcp.start)
}

fn is_unanswered(connection: &TcpConnection<'_>) -> bool {
    let Some(closed) = connection.client_close() else {
        return false;
    };
    // A tool such as nc closes its direction at once, and still reads the response.
    let has_waited = connection.last_sent().is_some_and(|sent| closed - sent >= MAX_REACTION);
    let has_given_up = has_waited && connection.pending_at(closed).is_some()
        || connection.starts_with_tls() && closed - connection.tcp.start >= MIN_CONNECT_TIMEOUT;
    connection.is_server_silent() && connection.ending.pending.is_some()
        || connection.tcp.is_closed_unread && has_given_up
}

fn is_closed_after_tls(connection: &TcpConnection<'_>) -> bool {
    let (Some((closed, ..)), Some(facts)) = (connection.tcp.close, connection.info.tls) else {
        return false;
    };
    let outline = connection.records_before_close();
    let Some(outline) = outline.filter(|outline| !facts.is_decrypted && !outline.is_partial) else {
        return false;
    };
    let is_tls13 = facts.chosen.is_some_and(|(version, _)| version == Version::TLS13);
    let (records, alert) = outline.until_alert(is_tls13);
    let mut sent = records.iter().filter(|record| record.from == Peer::Client);
    // In TLS 1.3, the client's first encrypted record ends the handshake.
    let n_sent = sent.clone().count();
    // An HTTPS server answers one request, and then closes.
    let is_cut_short = match n_sent.saturating_sub(is_tls13.into()) {
        0 => false,
        1 => records.last().is_some_and(|last| last.from == Peer::Client),
        _ => n_sent <= MAX_LOGIN_RECORDS,
    };
    // Either end may send its FIN first once it has the other's `close_notify`.
    let (is_by_server, ended) = match alert {
        Some(alert) => (alert.from == Peer::Server, alert.time),
        None => (connection.server_close().is_some(), closed),
    };
    is_cut_short
        && is_by_server
        && sent.next_back().is_some_and(|last| is_reaction(last.time, ended, MAX_REACTION))
}
