//! A TCP connection with its exchanges, and how it ended.

use std::collections::{BTreeSet, HashMap};
use std::{net::IpAddr, sync::LazyLock};

use super::{ConnectionFailure, Ending, MAX_REACTION, Outcome, Reason};
use crate::analysis::history::periods::{Period, is_reaction};
use crate::protocol::event::{MILLISECOND, SECOND, Topic};
use crate::protocol::schema::ApiKey;
use crate::source::session::{
    Close, Connection, Endpoint, Exchange, Handshake, Index, Outline, Peer, Protocol, Session,
    StallCause, Status, Timeline, canonical, canonical_server,
};

/// How long data must stay unacknowledged for a connection to count as abandoned: two
/// retransmissions at Linux's minimum timeout, after 200 ms and another 400 ms.
const MIN_ABANDONED: i64 = 600 * MILLISECOND;

/// The content type of a TLS handshake record, which precedes the major version 3 (RFC 8446 section 5.1).
const TLS_HANDSHAKE: u8 = 22;

/// A response that has paused for this long is no longer taken to be arriving.
const MAX_RESPONSE_PAUSE: i64 = 5 * SECOND;

/// The timeline of a connection that is still being indexed.
static UNFINISHED: LazyLock<Timeline> = LazyLock::new(Timeline::default);

/// A connection or connection attempt, with its TCP events and exchanges.
#[derive(Clone)]
pub(crate) struct TcpConnection<'a> {
    pub(crate) n: u32,
    pub(crate) info: &'a Connection,
    pub(crate) tcp: &'a Timeline,
    pub(crate) index: &'a Index,
    pub(crate) exchange_numbers: Vec<u32>,
    /// When each of their responses began. Reading these from the index would miss the cache each time.
    pub(crate) response_times: Vec<i64>,
    /// Whether the connection has Kafka exchanges, or is TLS to a broker, or to a port or host name
    /// typical of Kafka.
    pub(crate) is_kafka: bool,
    /// Whether its server is the listener of a KRaft controller, which serves no partitions.
    pub(crate) is_to_controller: bool,
    /// Whether the connection ends at a sidecar on the client's host, and not at `info.server`.
    pub(crate) is_redirected: bool,
    /// Whether a relay opened it to carry the messages of another captured connection, or tried to.
    pub(crate) is_relayed: bool,
    /// Whether live input has recent data that may hold responses, but that has yet to be framed.
    pub(crate) is_receiving: bool,
    pub(crate) ending: Ending,
}

impl<'a> TcpConnection<'a> {
    /// All connections, without the reasons for their endings.
    pub(super) fn all(session: &Session, index: &'a Index) -> Vec<TcpConnection<'a>> {
        let (redirected, relays) = (session.redirected(), session.relays(index));
        let is_encrypted_kafka = encrypted_kafka_test(index);
        let connection = |(info, n): (&'a Connection, u32)| TcpConnection {
            n,
            info,
            tcp: index.timeline(n).unwrap_or(&UNFINISHED),
            index,
            exchange_numbers: Vec::with_capacity(info.n_exchanges as usize),
            response_times: Vec::with_capacity(info.n_exchanges as usize),
            is_kafka: info.n_exchanges > 0 || is_encrypted_kafka(info, n),
            is_redirected: redirected.contains(&(info.client, info.server)),
            is_relayed: relays.is_upstream(n),
            is_to_controller: false,
            is_receiving: false,
            ending: Ending::default(),
        };
        let mut connections: Vec<_> = index.numbered_connections().map(connection).collect();
        for exchange in index.exchanges() {
            let position = index.connection_position(exchange.connection);
            if let Some(connection) = position.and_then(|position| connections.get_mut(position)) {
                connection.exchange_numbers.push(exchange.n);
                connection.response_times.extend(exchange.response.map(|it| it.time));
            }
        }
        if !relays.is_empty() {
            mark_attempts_of_relays(&mut connections);
        }
        let finished = connections.iter().filter(|connection| connection.is_finished());
        let capture = finished
            .map(|connection| Period::new(connection.tcp.start, connection.tcp.end))
            .reduce(Period::union)
            .unwrap_or(Period::at(0));
        for connection in &mut connections {
            let is_recent = |heard: i64| capture.end.saturating_sub(heard) < MAX_RESPONSE_PAUSE;
            connection.is_receiving = connection.info.is_stalled
                || connection.info.is_in_response && connection.last_heard().is_none_or(is_recent);
            connection.ending = connection.find_ending(capture.start);
            connection.ending.failure = ConnectionFailure::of(connection, capture.end);
        }
        connections
    }

    /// Whether one of its first requests is one that only a controller answers.
    pub(super) fn has_quorum_traffic(&self) -> bool {
        /// Enough to get past the negotiation of versions and the login.
        const N_EXAMINED: usize = 10;
        self.exchanges().take(N_EXAMINED).any(|exchange| match exchange.api_key() {
            ApiKey::VOTE
            | ApiKey::BEGIN_QUORUM_EPOCH
            | ApiKey::END_QUORUM_EPOCH
            | ApiKey::BROKER_REGISTRATION
            | ApiKey::BROKER_HEARTBEAT => true,
            ApiKey::FETCH => {
                exchange.is_accepted()
                    && self
                        .index
                        .topics(&exchange)
                        .any(|name| Topic::named(name.as_bytes()) == Topic::ClusterMetadata)
            }
            _ => false,
        })
    }

    fn find_ending(&self, capture_start: i64) -> Ending {
        let open = || self.open_exchanges();
        let pending = open().filter(|exchange| exchange.answered).last();
        let last_sent = self.last_sent();
        let heard = self.last_heard();
        // Requests with `acks=0` and encrypted ones are not known to await a response.
        let cause = pending.or_else(|| open().next());
        let sent =
            cause.map(|exchange| exchange.time()).or(last_sent.filter(|_| last_sent > heard));
        let is_abandoned = self.is_abandoned(sent);
        let sent =
            sent.filter(|&sent| pending.is_some() || is_abandoned || self.is_closed_upon(sent));
        let closed = self.tcp.close.map(|(time, ..)| time);
        let end = sent.into_iter().chain(closed).min().filter(|_| self.is_established());
        let earlier =
            self.exchanges().rev().filter_map(|exchange| Some(exchange.request?.last_time));
        let previous = earlier.chain(last_sent).find(|&time| Some(time) < end);
        let active = previous.max(heard).or(self.info.from_start.then_some(self.tcp.start));
        Ending {
            outcome: match (self.tcp.handshake, self.server_close(), self.tcp.close) {
                (Handshake::Refused, ..) => Outcome::Refused,
                (Handshake::TimedOut, ..) => Outcome::TimedOut,
                (Handshake::Sent, _, None) => Outcome::Connecting,
                (_, Some((_, how)), _) => Outcome::Server(how),
                _ if is_abandoned => Outcome::Abandoned,
                (.., Some((.., how))) => Outcome::Client(how),
                _ if self.info.is_closed_by_client() => Outcome::Client(Close::Fin),
                _ if self.info.is_closed_by_server() => Outcome::Server(Close::Fin),
                _ => Outcome::Open,
            },
            pending: pending.map(|exchange| exchange.n),
            sent,
            idle: end
                .filter(|_| self.is_finished() && (closed.is_some() || is_abandoned))
                .map(|end| end.saturating_sub(active.unwrap_or(capture_start)).max(0)),
            is_idle_partial: active.is_none(),
            failure: None,
            reason: None,
        }
    }

    /// Whether the client was still retransmitting what it `sent` when the connection or the
    /// capture ended.
    fn is_abandoned(&self, sent: Option<i64>) -> bool {
        let client = self.info.counts.a;
        let server = self.info.counts.b;
        let ends_in_retransmission = self.tcp.stalls.last().is_some_and(|stall| {
            (stall.cause, stall.sender) == (StallCause::Retransmission, self.info.client_end())
                && Some(stall.start) >= sent
                && (stall.end == self.tcp.end || client.close.is_some() && server.close.is_none())
        });
        // If no packet of the server was captured, one retransmission is enough, because the first
        // captured copy of the data may already have been a retransmission.
        (client.retransmits >= 2 && ends_in_retransmission
            || client.retransmits > 0 && server.packets == 0)
            && self.last_heard() < sent
            && sent.is_some_and(|sent| self.tcp.end - sent >= MIN_ABANDONED)
    }

    /// Whether the server closed the connection in reaction to something at `time`.
    pub(super) fn is_closed_upon(&self, time: i64) -> bool {
        self.server_close().is_some_and(|(closed, _)| is_reaction(time, closed, MAX_REACTION))
    }

    /// The TLS records that can explain the end: not those that one end sent after the other's close.
    pub(super) fn records_before_close(&self) -> Option<Outline> {
        let outline = self.index.tls_outline(self.n)?;
        Some(match (self.client_close(), self.server_close()) {
            (Some(closed), _) => outline.until(Peer::Server, closed),
            (_, Some((closed, _))) => outline.until(Peer::Client, closed),
            (None, None) => outline.clone(),
        })
    }

    pub(crate) fn has_alert_after_close(&self) -> bool {
        self.index.tls_outline(self.n).is_some_and(|outline| outline.alert.is_some())
            && self.records_before_close().is_some_and(|outline| outline.alert.is_none())
    }

    /// Whether the connection has its TCP events and counts. In a file, it gets them only at its end.
    pub(crate) fn is_finished(&self) -> bool {
        *self.tcp != *UNFINISHED
    }

    /// The last exchange that matters to the connection's end: the oldest request left unanswered,
    /// or else the final exchange.
    pub(crate) fn last_exchange(&self) -> Option<Exchange> {
        let n = self.ending.pending.or(self.exchange_numbers.last().copied())?;
        self.index.exchange(n as usize)
    }

    /// The last Produce request with `acks=0` before the server closed the connection, if it
    /// answered no later request.
    pub(crate) fn last_unacknowledged(&self) -> Option<Exchange> {
        let (closed, _) = self.server_close()?;
        self.open_exchanges().find(|exchange| {
            let is_complete = exchange.request.is_some_and(|sent| sent.last_time <= closed);
            exchange.api_key() == ApiKey::PRODUCE && !exchange.answered && is_complete
        })
    }

    /// The oldest request that certainly had no response at `time`. A broker may still respond after
    /// the client has closed the connection.
    pub(crate) fn pending_at(&self, time: i64) -> Option<Exchange> {
        let oldest = self
            .exchanges()
            .rev()
            .take_while(|exchange| exchange.response.is_none_or(|response| response.time > time))
            .filter(|exchange| {
                exchange.answered && exchange.api.is_some() && exchange.time() <= time
            })
            .last()?;
        let is_certain = matches!(oldest.status, Status::Answered | Status::Unanswered)
            && !self.tcp.is_one_sided
            && (oldest.response.is_some() || !self.is_receiving)
            && !self.has_dropped(Period::new(oldest.time(), time));
        is_certain.then_some(oldest)
    }

    /// Whether neither this request nor any later request on the connection was answered.
    pub(crate) fn is_pending(&self, exchange: &Exchange) -> bool {
        self.ending.pending.is_some_and(|n| n <= exchange.n)
    }

    pub(crate) fn exchanges(&self) -> impl DoubleEndedIterator<Item = Exchange> {
        self.index.numbered(self.exchange_numbers.iter().map(|&n| n as usize))
    }

    /// The exchanges after the last one with a response, latest first. There are none while live input
    /// has data that may answer them.
    pub(crate) fn open_exchanges(&self) -> impl Iterator<Item = Exchange> {
        let latest = self.exchanges().rev();
        latest.take_while(|exchange| exchange.response.is_none() && !self.is_receiving)
    }

    /// The client's [`canonical`] address.
    pub(crate) fn host(&self) -> IpAddr {
        canonical(self.info.client.addr)
    }

    /// The server, with its [`canonical`] address.
    pub(crate) fn server(&self) -> Endpoint {
        canonical_server(self.info.server)
    }

    pub(crate) fn is_established(&self) -> bool {
        matches!(self.tcp.handshake, Handshake::Completed | Handshake::NotCaptured)
    }

    /// Whether the attempt was refused or timed out.
    pub(crate) fn never_connected(&self) -> bool {
        matches!(
            self.ending.failure,
            Some(ConnectionFailure::Refused | ConnectionFailure::TimedOut)
        )
    }

    /// Whether the server accepted the connection, and closed it without sending anything.
    pub(crate) fn is_dropped(&self) -> bool {
        self.ending.failure == Some(ConnectionFailure::Dropped)
    }

    /// Whether the attempt timed out although the server answered its SYN.
    pub(crate) fn is_half_open(&self) -> bool {
        self.ending.failure == Some(ConnectionFailure::TimedOut) && self.info.counts.b.packets > 0
    }

    /// Whether the capture has the server's packets from its SYN-ACK on, and none of the client's.
    pub(super) fn has_only_server_side(&self) -> bool {
        self.tcp.lacks_syn && self.info.counts.a.packets == 0
    }

    pub(crate) fn starts_with_tls(&self) -> bool {
        matches!(self.tcp.head.of(self.info.client_end()), Some([TLS_HANDSHAKE, 3, _]))
    }

    pub(crate) fn has_proxy_header(&self) -> bool {
        self.index.proxy_header(self.n).is_some()
    }

    pub(crate) fn has_failed_tls(&self) -> bool {
        matches!(self.ending.reason, Some(Reason::Tls(_)))
    }

    /// When the client began to connect. The proxy records a failed attempt only at its end.
    pub(crate) fn attempt_start(&self) -> i64 {
        let cause = self.tcp.reset_cause.as_ref();
        let wait = cause.map_or(0, |cause| cause.wait.as_nanos() as i64);
        self.tcp.start.saturating_sub(wait)
    }

    /// Whether the connection looks as it would without kafscope's proxy: either the proxy
    /// forwarded it, or the broker refused it or let it time out.
    pub(crate) fn is_like_direct(&self) -> bool {
        let cause = self.tcp.reset_cause.as_ref();
        cause.is_none_or(|cause| self.never_connected() && !cause.is_skipped)
    }

    /// Whether the server answered a ClientHello.
    pub(crate) fn has_tls_session(&self) -> bool {
        self.info.tls.is_some_and(|tls| tls.chosen.is_some())
    }

    /// Whether both directions were captured from the handshake on, without gaps.
    pub(crate) fn is_fully_captured(&self) -> bool {
        let counts = [self.info.counts.a, self.info.counts.b];
        self.tcp.handshake == Handshake::Completed
            && counts.iter().all(|sent| sent.packets > 0 && sent.lost == 0)
    }

    /// Whether the server accepted the connection and certainly sent no data on it.
    pub(crate) fn is_server_silent(&self) -> bool {
        self.is_fully_captured() && self.info.counts.b.bytes == 0
    }

    /// When the client last sent data.
    pub(crate) fn last_sent(&self) -> Option<i64> {
        *self.tcp.last_data.of(self.info.client_end())
    }

    /// When the server last sent data.
    pub(crate) fn last_heard(&self) -> Option<i64> {
        *self.tcp.last_data.of(self.info.client_end().other())
    }

    /// When and how the server ended the connection, if it did so before the client.
    pub(crate) fn server_close(&self) -> Option<(i64, Close)> {
        let (time, end, close) = self.tcp.close?;
        (end != self.info.client_end()).then_some((time, close))
    }

    /// When the client ended the connection, if it did so before the server.
    pub(crate) fn client_close(&self) -> Option<i64> {
        let (time, end, _) = self.tcp.close?;
        (end == self.info.client_end()).then_some(time)
    }
}

/// A connection without exchanges is a relay's if only that has sent requests from its host to its server.
fn mark_attempts_of_relays(connections: &mut [TcpConnection<'_>]) {
    let mut is_only_relayed = HashMap::new();
    for used in connections.iter().filter(|it| it.info.n_exchanges > 0) {
        *is_only_relayed.entry((used.host(), used.server())).or_insert(true) &= used.is_relayed;
    }
    for connection in connections {
        let path = (connection.host(), connection.server());
        connection.is_relayed |= is_only_relayed.get(&path) == Some(&true);
    }
}

/// The numbers of the connections that may go to a broker although they have no exchange: encrypted
/// ones, and all others to their ports or to a typical one.
pub(crate) fn connections_to_brokers(index: &Index) -> impl Iterator<Item = u32> {
    let (is_encrypted_kafka, is_to_broker) = (encrypted_kafka_test(index), broker_test(index));
    let encrypted = index.numbered_connections().filter(|&(info, n)| is_encrypted_kafka(info, n));
    let mut ports = BTreeSet::from_iter(encrypted.map(|(info, _)| info.server.port));
    // An ingress serves HTTPS there too.
    ports.remove(&443);
    let to_brokers = index.numbered_connections().filter(move |&(info, n)| {
        ports.contains(&info.server.port) || is_encrypted_kafka(info, n) || is_to_broker(info, n)
    });
    to_brokers.map(|(_, n)| n)
}

/// Tells whether a connection with a number is TLS to a server that may be a broker, also by its name.
fn encrypted_kafka_test(index: &Index) -> impl Fn(&Connection, u32) -> bool {
    let is_to_broker = broker_test(index);
    move |info, n| {
        info.protocol == Some(Protocol::Tls)
            && (is_kafka_address(index.server_name(n), info.server.port) || is_to_broker(info, n))
    }
}

/// Tells whether a TLS connection with a number goes to a broker: a server or port with decrypted
/// exchanges, or a port that was given or is typical of Kafka. A name is not enough, since HTTPS to
/// `schema-registry.kafka.svc` has a typical one.
pub(crate) fn broker_test(index: &Index) -> impl Fn(&Connection, u32) -> bool {
    let decrypted =
        index.numbered_connections().filter(|(it, _)| it.n_exchanges > 0 && it.tls.is_some());
    let (mut ports, mut servers) = (BTreeSet::new(), BTreeSet::new());
    for (connection, n) in decrypted {
        ports.insert(connection.server.port);
        servers.extend([None, index.server_name(n)].map(|name| (connection.server, name)));
    }
    // An ingress serves HTTPS on the same port, and under other names on the same address.
    ports.remove(&443);
    ports.extend(index.given_ports());
    move |connection, n| {
        let (server, name) = (connection.server, index.server_name(n));
        ports.contains(&server.port)
            || servers.contains(&(server, name))
            || is_kafka_address(None, server.port)
    }
}

/// Whether TLS to this server name and port is Kafka by convention.
pub(crate) fn is_kafka_address(name: Option<&str>, port: u16) -> bool {
    // Ports 9092 to 9098 are used by Kafka, Confluent Cloud, Event Hubs and MSK, and by local
    // clusters with a leading digit, as in 19092. 9192 is Google's mTLS port; 9194 to 9198 and
    // 14001 to 14100 are MSK's public and multi-VPC ports; 25073 is DigitalOcean's.
    matches!(port % 10_000, 9092..=9098)
        || matches!(port, 9192 | 9194..=9198 | 14_001..=14_100 | 25_073)
        // On port 443, a host name with "kafka" may belong to a web console.
        || port != 443 && name.is_some_and(is_kafka_name)
}

/// Aiven assigns a port to each project, so only its host names identify Kafka.
pub(crate) fn is_kafka_name(name: &str) -> bool {
    name.contains("kafka") || name.ends_with(".aivencloud.com")
}
