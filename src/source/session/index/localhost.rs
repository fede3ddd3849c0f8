//! Gives one address to a client that reaches a broker on its own host by several. librdkafka connects
//! to `localhost` over both IPv4 and IPv6. A client that bootstraps over loopback then connects to the
//! advertised address, and so from it. A client that uses only one address keeps it.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use foldhash::{HashMap, HashSet};

use super::Connection;

/// A connection may start with a few responses to requests that were not captured.
const MAX_EXAMINED: u32 = 8;

/// A client id is given as in an index row.
#[derive(Clone, Debug, Default)]
pub(super) struct Localhost {
    /// Each client id with each address that it came from.
    senders: HashSet<(u32, IpAddr)>,
    /// The client id of each connection from loopback.
    loopback_connections: HashMap<u32, u32>,
    /// The other addresses of the capturing host: those that are both ends of a connection.
    own_addresses: HashSet<IpAddr>,
}

impl Localhost {
    /// Adds a request on connection `n`.
    #[inline(always)]
    pub(super) fn add(&mut self, n: u32, connection: &Connection, client_id: u32) {
        if connection.n_exchanges > MAX_EXAMINED {
            return;
        }
        let source = connection.client.addr;
        self.senders.insert((client_id, source));
        if source == Ipv4Addr::LOCALHOST || source == Ipv6Addr::LOCALHOST {
            self.loopback_connections.insert(n, client_id);
        } else if source == connection.server.addr && !source.is_loopback() {
            self.own_addresses.insert(source);
        }
    }

    /// The address of the client that opened connection `n` from `source`.
    pub(super) fn address(&self, n: u32, source: IpAddr) -> IpAddr {
        if !source.is_loopback() {
            return source;
        }
        let Some(&id) = self.loopback_connections.get(&n) else { return source };
        let is_used = |address: &IpAddr| self.senders.contains(&(id, *address));
        let mut own = self.own_addresses.iter().copied().filter(is_used);
        // The captures of several hosts have a loopback interface each.
        if let (Some(address), None) = (own.next(), own.next()) {
            return address;
        }
        Some(Ipv4Addr::LOCALHOST.into()).filter(is_used).unwrap_or(source)
    }

    pub(super) fn retain(&mut self, is_kept: impl Fn(&u32) -> bool) {
        self.loopback_connections.retain(|n, _| is_kept(n));
    }
}
