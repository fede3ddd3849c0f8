//! The index's description of a TCP connection.

use std::fmt;
use std::net::SocketAddr;

use crate::protocol::schema::Direction;
use crate::traffic::flow::{Both, Close, End, Endpoint, StreamStats, Translation};
use crate::traffic::kafka::{Protocol, Side};
use crate::traffic::tls::{DecryptionFailure, Suite, Version};

/// The APIs that were requested on a connection. It has a bit for each key below 128.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ApiSet([u32; 4]);

impl ApiSet {
    /// Unlike `default`, this costs no call when an exchange is unpacked.
    pub(super) const EMPTY: ApiSet = ApiSet([0; 4]);

    pub(super) fn insert(&mut self, key: i16) {
        if let Some(word) = self.0.get_mut(key as usize / 32) {
            *word |= 1 << (key % 32);
        }
    }

    pub(super) fn keys(self) -> impl Iterator<Item = i16> {
        (0..128).filter(move |&key| self.contains(key))
    }

    pub(crate) fn contains(self, key: i16) -> bool {
        self.0.get(key as usize / 32).is_some_and(|word| word & (1 << (key % 32)) != 0)
    }
}

/// A TCP connection, Kafka or not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Connection {
    /// The endpoint that sends requests. Until that is known, it is the endpoint that opened the
    /// connection, or a guess based on the ports.
    pub client: Endpoint,
    pub server: Endpoint,
    /// Confidence that the protocol is Kafka, in percent; 0 if it is not, or is still undecided.
    pub confidence: u8,
    /// The protocol, if it is not Kafka; `None` for Kafka and while undecided.
    pub protocol: Option<Protocol>,
    /// The first four bytes of a connection that is not Kafka.
    pub first: Option<FirstBytes>,
    /// TLS details; `None` for plaintext, or if the start of the connection was not captured.
    pub tls: Option<TlsFacts>,
    /// Whether the start of the connection was captured.
    pub from_start: bool,
    /// Number of exchanges.
    pub n_exchanges: u32,
    /// Bytes, losses and retransmissions of the client (`a`) and the server (`b`).
    pub counts: Both<StreamStats>,
    /// The bytes of the client (`a`) and the server (`b`) that are in no message.
    pub(crate) unframed: Both<Unframed>,
    /// Whether live input ends within a message of the server.
    pub(crate) is_in_response: bool,
    /// Whether live input has data that reassembly holds back until a hole is filled.
    pub(crate) is_stalled: bool,
    /// Whether the client has sent the same correlation id twice in a row.
    pub(crate) reuses_ids: bool,
    pub(super) apis: ApiSet,
    client_side: Side,
    /// The side that closed first.
    closed_by: Option<Side>,
}

/// The bytes of one direction that belong to no message of the index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Unframed {
    /// Captured bytes, such as the rest of a message whose start was not captured.
    pub(crate) skipped: u64,
    /// Uncaptured bytes, which may have held whole messages.
    pub(crate) lost: u64,
}

impl super::Index {
    /// Records a FIN or RST that one `side` of a connection sent.
    pub(in crate::source::session) fn record_close(&mut self, idx: u32, side: Side) {
        if let Some(connection) = self.connection_mut(idx) {
            connection.closed_by.get_or_insert(side);
            self.localhost.close(idx + 1);
        }
    }
}

impl Connection {
    /// A connection on which nothing has been sent yet.
    pub(crate) fn new(ends: Both<Endpoint>, client: Side, from_start: bool) -> Connection {
        let mut connection = Connection {
            client: ends.a,
            server: ends.b,
            confidence: 0,
            protocol: None,
            first: None,
            tls: None,
            from_start,
            n_exchanges: 0,
            counts: Both::default(),
            unframed: Both::default(),
            is_in_response: false,
            is_stalled: false,
            reuses_ids: false,
            apis: ApiSet::default(),
            client_side: Side::A,
            closed_by: None,
        };
        connection.set_client_side(client);
        connection
    }

    /// Whether the server closed the connection first.
    pub fn is_closed_by_server(&self) -> bool {
        self.closed_by == Some(self.client_side.other())
    }

    /// Whether the client closed the connection first.
    pub fn is_closed_by_client(&self) -> bool {
        self.closed_by == Some(self.client_side)
    }

    /// Whether only the client's packets were captured. In a file, the packet counts stay zero until the
    /// connection has finished.
    #[inline(always)]
    pub(super) fn is_one_sided(&self) -> bool {
        self.counts.a.packets > 0 && self.counts.b.packets == 0
    }

    /// Which of the two endpoints, ordered by address, is considered the client.
    pub fn client_side(&self) -> Side {
        self.client_side
    }

    /// The client's end in the connection's timeline.
    pub(crate) fn client_end(&self) -> End {
        match self.client_side {
            Side::A => End::A,
            Side::B => End::B,
        }
    }

    pub(crate) fn set_client_side(&mut self, client: Side) {
        if self.client_side != client {
            std::mem::swap(&mut self.client, &mut self.server);
            self.client_side = client;
        }
    }

    /// Replaces translated endpoints with the original ones.
    pub(crate) fn rename(&mut self, translation: &Translation) {
        if (self.client, self.server) == translation.alias {
            (self.client, self.server) = translation.original;
        } else if (self.server, self.client) == translation.alias {
            (self.server, self.client) = translation.original;
        }
    }

    /// Stores the counts, which the flow layer orders by address instead of by role.
    pub(crate) fn set_counts(&mut self, counts: Both<StreamStats>, unframed: Both<Unframed>) {
        let (client, server) = (self.client_end(), self.client_end().other());
        self.counts = Both { a: *counts.of(client), b: *counts.of(server) };
        self.unframed = Both { a: *unframed.of(client), b: *unframed.of(server) };
    }

    /// How a direction ended; `None` if it is still open, has uncaptured bytes or uses TLS.
    pub(super) fn termination(&self, direction: Direction) -> Option<Termination> {
        let Both { a, b } = &self.counts;
        let (sender, receiver) = match direction {
            Direction::Request => (a, b),
            Direction::Response => (b, a),
        };
        if sender.lost > 0 || self.tls.is_some() {
            return None;
        }
        match (sender.close, receiver.close) {
            (Some(Close::Fin), _) => Some(Termination::Closed),
            (_, Some(Close::Reset)) => Some(Termination::Refused),
            (Some(Close::Reset), _) => Some(Termination::Aborted),
            (None, _) => None,
        }
    }
}

/// How a connection ended in the middle of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Termination {
    /// The sender of the message closed the connection (FIN).
    Closed,
    /// The sender of the message reset the connection (RST).
    Aborted,
    /// The receiver of the message reset the connection (RST).
    Refused,
}

/// The first four bytes sent on a connection that is not Kafka.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FirstBytes {
    /// The bytes as a broker would read them: as a frame size.
    pub size: i32,
    /// Whether the client sent them.
    pub is_clients: bool,
}

impl FirstBytes {
    /// The endpoint of `connection` that sent them.
    pub fn sender(self, connection: &Connection) -> Endpoint {
        if self.is_clients { connection.client } else { connection.server }
    }
}

/// The TLS parameters and decryption status of a connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TlsFacts {
    /// Version and cipher suite, from the ServerHello or inferred from the records.
    pub chosen: Option<(Version, Suite)>,
    /// Whether any record was decrypted.
    pub is_decrypted: bool,
    /// Why the connection, or one of its directions, is not decrypted.
    pub refusal: Option<DecryptionFailure>,
}

impl fmt::Display for TlsFacts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.chosen {
            Some((version, suite)) => write!(f, "{version}, {suite}"),
            None => f.write_str("TLS"),
        }
    }
}

/// The PROXY protocol header at the start of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProxyHeader {
    /// The original client; `None` if it is unknown or the connection is the proxy's own, as in a
    /// health check.
    pub client: Option<SocketAddr>,
    /// The first four bytes as a broker would read them: as a frame size.
    pub size: i32,
    pub(crate) len: u64,
}
