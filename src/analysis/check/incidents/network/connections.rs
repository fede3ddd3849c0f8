//! The TCP connections and connection attempts of a capture, by server.

use std::{
    collections::{BTreeMap, HashSet},
    net::{IpAddr, Ipv4Addr},
    ops::RangeInclusive,
};

use crate::analysis::check::{
    findings::Occurrence,
    incidents::{
        incident::Scope,
        traffic::{ClientKey, Traffic},
    },
};
use crate::source::session::{Close, Connection, Endpoint, Exchange, Handshake, Index, Timeline};

/// The ports on which undecrypted TLS is taken to be Kafka without further evidence.
const CONVENTIONAL_PORTS: RangeInclusive<u16> = 9092..=9096;

/// All connections of a capture.
pub(super) struct Connections<'a> {
    /// In the order in which they were opened. The keys are [`canonical`].
    pub(super) by_server: BTreeMap<Endpoint, Vec<Link<'a>>>,
}

/// A connection or connection attempt, with its TCP events and exchanges.
pub(super) struct Link<'a> {
    pub(super) n: u32,
    pub(super) connection: &'a Connection,
    pub(super) tcp: &'a Timeline,
    index: &'a Index,
    pub(super) exchange_numbers: Vec<u32>,
}

impl<'a> Connections<'a> {
    pub(super) fn of(traffic: &Traffic<'a>) -> Connections<'a> {
        let index = traffic.index;
        let numbered = index.connections().iter().zip(index.timelines()).zip(1..);
        let mut links: Vec<Link<'a>> = numbered
            .map(|((connection, tcp), n)| Link {
                n,
                connection,
                tcp,
                index,
                exchange_numbers: Vec::new(),
            })
            .collect();
        for exchange in (1..=index.len()).filter_map(|n| index.exchange_inlined(n)) {
            if let Some(link) = links.get_mut(exchange.connection as usize - 1) {
                link.exchange_numbers.push(exchange.n);
            }
        }
        // A client tries every address of a name such as `localhost`, although the broker may
        // listen on only one address family.
        let family = |link: &Link<'_>| {
            (
                link.connection.server.port,
                link.connection.server.addr.is_ipv6(),
            )
        };
        let reached = links.iter().filter(|link| link.is_established());
        let reached: HashSet<(u16, bool)> = reached.map(family).collect();
        links.retain(|link| {
            let (port, is_ipv6) = family(link);
            reached.contains(&(port, is_ipv6)) || !reached.contains(&(port, !is_ipv6))
        });
        links.sort_by_key(|link| link.tcp.start);
        let mut by_server: BTreeMap<Endpoint, Vec<Link<'a>>> = BTreeMap::new();
        for link in links {
            let mut server = link.connection.server;
            server.addr = canonical(server.addr);
            by_server.entry(server).or_default().push(link);
        }
        Connections { by_server }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &Link<'a>> {
        self.by_server.values().flatten()
    }
}

/// The same address for both loopback addresses, and for an IPv4 address and its IPv6 mapping.
pub(super) fn canonical(address: IpAddr) -> IpAddr {
    match address {
        IpAddr::V6(address) if address.is_loopback() => Ipv4Addr::LOCALHOST.into(),
        _ => address.to_canonical(),
    }
}

/// Whether the connections to one server show that it is a broker.
pub(super) fn is_broker(links: &[Link<'_>]) -> bool {
    links.iter().any(|link| {
        link.connection.n_exchanges > 0
            || link.has_tls_session() && CONVENTIONAL_PORTS.contains(&link.connection.server.port)
    })
}

/// The client ids, topics and brokers of some connections.
pub(super) fn scope_of(traffic: &Traffic<'_>, links: &[&Link<'_>]) -> Scope {
    let mut seen = HashSet::new();
    let exchanges = links.iter().flat_map(|link| link.exchanges());
    let distinct: Vec<Exchange> = exchanges
        .filter(|exchange| seen.insert((exchange.client_id, exchange.topics)))
        .collect();
    let servers: HashSet<Endpoint> = links.iter().map(|link| link.connection.server).collect();
    Scope {
        brokers: servers.iter().map(Endpoint::to_string).collect(),
        ..traffic.scope(&distinct)
    }
}

impl Link<'_> {
    pub(super) fn exchanges(&self) -> impl DoubleEndedIterator<Item = Exchange> {
        let numbers = self.exchange_numbers.iter();
        numbers.filter_map(|&n| self.index.exchange(n as usize))
    }

    pub(super) fn client<'t>(&self, traffic: &Traffic<'t>) -> ClientKey<'t> {
        let named = self.exchanges().find(|exchange| exchange.request.is_some());
        let unnamed = ClientKey {
            id: "",
            address: Some(self.connection.client.addr),
        };
        named.map_or(unnamed, |exchange| traffic.client(&exchange))
    }

    pub(super) fn is_established(&self) -> bool {
        matches!(
            self.tcp.handshake,
            Handshake::Completed | Handshake::NotCaptured
        )
    }

    /// Whether the attempt was refused or timed out.
    pub(super) fn has_failed(&self) -> bool {
        matches!(self.tcp.handshake, Handshake::Refused | Handshake::TimedOut)
    }

    /// Whether the server answered a ClientHello.
    pub(super) fn has_tls_session(&self) -> bool {
        self.connection.tls.is_some_and(|tls| tls.chosen.is_some())
    }

    /// Whether both directions were captured from the handshake on, without gaps.
    pub(super) fn is_fully_captured(&self) -> bool {
        let counts = [self.connection.counts.a, self.connection.counts.b];
        self.tcp.handshake == Handshake::Completed
            && counts.iter().all(|sent| sent.packets > 0 && sent.lost == 0)
    }

    /// Whether the server accepted the connection and certainly sent no data on it.
    pub(super) fn is_server_silent(&self) -> bool {
        self.is_fully_captured() && self.connection.counts.b.bytes == 0
    }

    /// When the server last sent data.
    pub(super) fn last_heard(&self) -> Option<i64> {
        *self.tcp.last_data.of(self.connection.client_end().other())
    }

    /// When and how the server ended the connection, if it did so before the client.
    pub(super) fn server_close(&self) -> Option<(i64, Close)> {
        let (time, end, close) = self.tcp.close?;
        (end != self.connection.client_end()).then_some((time, close))
    }

    /// When the client ended the connection, if it did so before the server.
    pub(super) fn client_close(&self) -> Option<i64> {
        let (time, end, _) = self.tcp.close?;
        (end == self.connection.client_end()).then_some(time)
    }

    /// Evidence that concerns the connection rather than one of its exchanges.
    pub(super) fn occurrence(&self, time: i64, detail: String) -> Occurrence {
        Occurrence {
            connection: Some(self.n),
            time: Some(time),
            detail,
            ..Occurrence::default()
        }
    }

    /// The number of an exchange that succeeded. An incident accounts for the errors of the exchanges
    /// that it cites, so one that causes no errors cites only these.
    pub(super) fn number_if_successful(&self, exchange: &Exchange) -> Option<u32> {
        let is_complete = exchange.response.is_some() || !exchange.answered;
        (is_complete && self.index.errors(exchange).is_empty()).then_some(exchange.n)
    }

    /// Evidence of an attempt that led to no response.
    pub(super) fn failed_attempt(&self) -> Occurrence {
        let outcome = match self.tcp.handshake {
            Handshake::Refused => "was refused",
            Handshake::TimedOut => "timed out",
            _ => "was accepted but not served",
        };
        let detail = format!("connection to {} {outcome}", self.connection.server);
        self.occurrence(self.tcp.start, detail)
    }
}

/// What became of some failed attempts, as a verb phrase.
pub(super) fn outcome(attempts: &[&Link<'_>]) -> &'static str {
    let are_all = |handshake| attempts.iter().all(|link| link.tcp.handshake == handshake);
    if are_all(Handshake::Refused) {
        "refused"
    } else if are_all(Handshake::TimedOut) {
        "timed out"
    } else {
        "failed"
    }
}
