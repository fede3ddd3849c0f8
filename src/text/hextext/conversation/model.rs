//! The notation-independent form of a conversation.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use super::clock::Timestamp;
use crate::text::hextext::{findings::RawPart, outcome::Family};

/// Maximum number of skipped connections that a remark names.
const MAX_NAMED: usize = 4;

/// The port of a broker whose address the dump omits.
const PLACEHOLDER_BROKER_PORT: u16 = 9092;

/// Clients whose addresses the dump omits get consecutive ports from this range.
const PLACEHOLDER_CLIENT_PORTS: std::ops::Range<usize> = 10_001..60_001;

/// The data that a dump shows, in the order in which it was transferred.
#[derive(Debug)]
pub(crate) struct Conversation {
    pub(crate) notation: &'static str,
    pub(super) family: Family,
    pub(crate) connections: Vec<Connection>,
    pub(crate) chunks: Vec<Chunk>,
    /// Whether the user chose these connections, so that they are shown whatever they carry.
    pub(super) is_selected: bool,
    /// Caveats about information that the notation does not record.
    pub(super) caveat: Option<&'static str>,
    /// How to make the tool print all bytes.
    pub(super) truncation_advice: Option<&'static str>,
}

/// One end of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Side {
    /// The traced process, or the peer that the dump shows first.
    Local,
    Remote,
}

/// A socket, channel or other source of chunks.
#[derive(Clone, Debug, Default)]
pub(crate) struct Connection {
    /// What the dump calls it, such as `descriptor 5`.
    pub(super) name: String,
    pub(super) local: Option<SocketAddr>,
    pub(super) remote: Option<SocketAddr>,
    /// The side that connected: as stated by the dump, or else the one that sends requests.
    pub(super) client: Option<Side>,
    /// Whether the dump shows the connection from its first byte.
    pub(crate) is_from_start: bool,
    /// Whether it has Kafka's framing.
    pub(crate) is_kafka: bool,
    /// Whether it has TLS records.
    pub(crate) is_tls: bool,
}

/// The bytes of one read or write.
#[derive(Debug)]
pub(crate) struct Chunk {
    /// Index into [`Conversation::connections`].
    pub(crate) connection: usize,
    pub(crate) sender: Side,
    pub(crate) time: Option<Timestamp>,
    pub(crate) data: RawPart,
    /// Whether the sender closed the connection after these bytes.
    pub(crate) is_last: bool,
}

impl Conversation {
    pub(super) fn new(notation: &'static str, family: Family) -> Conversation {
        Conversation {
            notation,
            family,
            connections: Vec::new(),
            chunks: Vec::new(),
            is_selected: false,
            caveat: None,
            truncation_advice: None,
        }
    }

    /// Adds a connection and returns its index.
    pub(super) fn open(&mut self, connection: Connection) -> usize {
        self.connections.push(connection);
        self.connections.len() - 1
    }

    /// Adds a chunk and returns its index.
    pub(super) fn push(
        &mut self,
        connection: usize,
        sender: Side,
        time: Option<Timestamp>,
        data: RawPart,
    ) -> usize {
        self.chunks.push(Chunk { connection, sender, time, data, is_last: false });
        self.chunks.len() - 1
    }

    /// Records that `sender` closed its end.
    pub(super) fn close(&mut self, connection: usize, sender: Side, time: Option<Timestamp>) {
        self.chunks.push(Chunk {
            connection,
            sender,
            time,
            data: RawPart::default(),
            is_last: true,
        });
    }

    /// The text offset of the first byte.
    pub(super) fn first_offset(&self) -> Option<usize> {
        let mut chunks = self.chunks.iter();
        chunks.find_map(|chunk| chunk.data.offsets.first().copied())
    }

    /// What the user should know if only the connections that satisfy `is_shown` are used.
    pub(crate) fn remarks(&self, is_shown: impl Fn(&Connection) -> bool) -> Vec<String> {
        let mut skipped = std::collections::BTreeSet::new();
        let mut has_gaps = false;
        for chunk in &self.chunks {
            match self.connections.get(chunk.connection) {
                Some(connection) if is_shown(connection) => has_gaps |= !chunk.data.gaps.is_empty(),
                Some(connection) if !chunk.data.bytes.is_empty() => {
                    skipped.insert(connection.name.as_str());
                }
                _ => {}
            }
        }
        let mut remarks = Vec::from_iter(self.caveat.map(str::to_owned));
        if !skipped.is_empty() {
            let names = Vec::from_iter(skipped.iter().copied().take(MAX_NAMED)).join(", ");
            let more = match skipped.len().saturating_sub(MAX_NAMED) {
                0 => String::new(),
                n => format!(" and {n} more"),
            };
            remarks.push(format!("skipped data that is not Kafka on {names}{more}"));
        }
        let advice = self.truncation_advice.filter(|_| has_gaps);
        remarks.extend(advice.map(str::to_owned));
        remarks
    }
}

impl Side {
    pub(crate) fn peer(self) -> Side {
        match self {
            Side::Local => Side::Remote,
            Side::Remote => Side::Local,
        }
    }
}

impl Connection {
    pub(super) fn named(name: String) -> Connection {
        Connection { name, ..Connection::default() }
    }

    pub(crate) fn client(&self) -> Side {
        self.client.unwrap_or(Side::Local)
    }

    /// Whether the dump gives both addresses.
    pub(crate) fn has_addresses(&self) -> bool {
        self.local.is_some() && self.remote.is_some()
    }

    /// The source and destination of what `sender` sends on connection number `idx`. Addresses that
    /// the dump omits are taken from the ranges reserved for documentation (RFC 5737, RFC 3849).
    pub(crate) fn endpoints(&self, idx: usize, sender: Side) -> (SocketAddr, SocketAddr) {
        let is_ipv6 = self.local.or(self.remote).is_some_and(|it| it.is_ipv6());
        let address = |side: Side| {
            let stated = match side {
                Side::Local => self.local,
                Side::Remote => self.remote,
            };
            let ports = PLACEHOLDER_CLIENT_PORTS;
            let (host, port) = if side == self.client() {
                (1, (ports.start + idx % ports.len()) as u16)
            } else {
                (2, PLACEHOLDER_BROKER_PORT)
            };
            let ip: IpAddr = if is_ipv6 {
                Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, host.into()).into()
            } else {
                Ipv4Addr::new(192, 0, 2, host).into()
            };
            stated.unwrap_or(SocketAddr::new(ip, port))
        };
        (address(sender), address(sender.peer()))
    }
}
