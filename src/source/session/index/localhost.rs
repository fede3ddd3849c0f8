//! Gives one address to a client that connects to `localhost` over both IPv4 and IPv6, as librdkafka
//! does. A client that uses only `::1` keeps that address.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use foldhash::{HashMap, HashSet};

use super::Connection;

/// A connection may start with a few responses to requests that were not captured.
const MAX_EXAMINED: u32 = 8;

/// The clients on loopback. A client id is given as in an index row.
#[derive(Clone, Debug, Default)]
pub(super) struct Localhost {
    /// The client ids that came from 127.0.0.1.
    v4_ids: HashSet<u32>,
    /// The client id of each connection from `::1`.
    v6_connections: HashMap<u32, u32>,
}

impl Localhost {
    /// Adds a request on connection `n`.
    #[inline(always)]
    pub(super) fn add(&mut self, n: u32, connection: &Connection, client_id: u32) {
        if connection.n_exchanges > MAX_EXAMINED {
            return;
        }
        if connection.client.addr == Ipv4Addr::LOCALHOST {
            self.v4_ids.insert(client_id);
        } else if connection.client.addr == Ipv6Addr::LOCALHOST {
            self.v6_connections.insert(n, client_id);
        }
    }

    /// The address of the client that opened connection `n` from `source`.
    pub(super) fn address(&self, n: u32, source: IpAddr) -> IpAddr {
        let has_both = source == Ipv6Addr::LOCALHOST
            && self.v6_connections.get(&n).is_some_and(|id| self.v4_ids.contains(id));
        if has_both { Ipv4Addr::LOCALHOST.into() } else { source }
    }

    pub(super) fn retain(&mut self, is_kept: impl Fn(&u32) -> bool) {
        self.v6_connections.retain(|n, _| is_kept(n));
    }
}
