//! Gives one address to a client that reaches a broker on its own host by several. librdkafka connects
//! to `localhost` over both IPv4 and IPv6. A client that bootstraps over loopback then connects to the
//! advertised address, and so from it.
//!
//! Two programs may share a client id. So a connection that does any work keeps a loopback address, and
//! so does one that no new connection follows.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use foldhash::HashMap;

use super::Connection;
use crate::protocol::event::SECOND;
use crate::protocol::schema::ApiKey;

/// A connection may start with a few responses to requests that were not captured.
const MAX_EXAMINED: u32 = 8;

/// How long a client takes from a lookup to its connection to the broker, in a process that is starting.
/// A producer takes longer if it has nothing to write yet, but keeps its first connection open.
const MAX_BOOTSTRAP: i64 = 3 * SECOND;

/// A client id is given as in an index row.
#[derive(Clone, Debug, Default)]
pub(super) struct Localhost {
    clients: HashMap<u32, Client>,
    /// The connections from loopback, by number.
    connections: HashMap<u32, Loopback>,
}

#[derive(Clone, Debug, Default)]
struct Client {
    uses_ipv4_loopback: bool,
    /// The addresses that are both ends of one of its connections. Merged captures may have several.
    own_addresses: Vec<IpAddr>,
    /// The connections from loopback that no other has followed yet.
    unfollowed: Vec<u32>,
}

#[derive(Clone, Debug)]
struct Loopback {
    client_id: u32,
    /// The time of its last examined request.
    asked: i64,
    /// How much later a connection to the advertised address followed.
    pause: Option<i64>,
    is_closed: bool,
}

impl Localhost {
    /// Adds a request on connection `n`.
    #[inline(always)]
    pub(super) fn add(&mut self, n: u32, connection: &Connection, client_id: u32, time: i64) {
        if connection.n_exchanges <= MAX_EXAMINED {
            self.examine(n, connection, client_id, time);
        }
    }

    fn examine(&mut self, n: u32, connection: &Connection, client_id: u32, time: i64) {
        let source = connection.client.addr;
        if source == Ipv4Addr::LOCALHOST || source == Ipv6Addr::LOCALHOST {
            let client = self.clients.entry(client_id).or_default();
            client.uses_ipv4_loopback |= source.is_ipv4();
            let loopback = self.connections.entry(n).or_insert_with(|| {
                client.unfollowed.push(n);
                Loopback { client_id, asked: time, pause: None, is_closed: false }
            });
            loopback.asked = time;
        } else if source == connection.server.addr && !source.is_loopback() {
            let client = self.clients.entry(client_id).or_default();
            if !client.own_addresses.contains(&source) {
                client.own_addresses.push(source);
            }
            if connection.from_start && connection.n_exchanges == 1 {
                let latest = client.unfollowed.last().copied();
                for earlier in client.unfollowed.drain(..) {
                    if let Some(loopback) = self.connections.get_mut(&earlier) {
                        let pause = time.saturating_sub(loopback.asked);
                        let is_followed = pause <= MAX_BOOTSTRAP
                            || Some(earlier) == latest && !loopback.is_closed;
                        loopback.pause = is_followed.then_some(pause);
                    }
                }
            }
        }
    }

    pub(super) fn close(&mut self, n: u32) {
        if let Some(loopback) = self.connections.get_mut(&n) {
            loopback.is_closed = true;
        }
    }

    /// The address of the client that opened connection `n`.
    pub(super) fn address(&self, n: u32, connection: &Connection) -> IpAddr {
        let source = connection.client.addr;
        if !source.is_loopback() {
            return source;
        }
        let Some(loopback) = self.connections.get(&n) else { return source };
        let Some(client) = self.clients.get(&loopback.client_id) else { return source };
        // A program that keeps asking is not one that waits for its first record.
        if let [own] = client.own_addresses[..]
            && let Some(pause) = loopback.pause
            && (pause <= MAX_BOOTSTRAP || connection.n_exchanges <= MAX_EXAMINED)
            && connection.apis.keys().all(|key| ApiKey(key).is_start_up())
        {
            return own;
        }
        if client.uses_ipv4_loopback { Ipv4Addr::LOCALHOST.into() } else { source }
    }

    pub(super) fn retain(&mut self, is_kept: impl Fn(&u32) -> bool) {
        self.connections.retain(|n, _| is_kept(n));
        self.clients.values_mut().for_each(|client| client.unfollowed.retain(&is_kept));
    }
}
