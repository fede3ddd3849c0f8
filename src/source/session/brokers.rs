//! Finds the node id of the broker at a server address.
//!
//! Invariant: an address that several nodes may have belongs to none. Ids are unique only within a
//! cluster.

use std::{
    collections::HashMap,
    net::{IpAddr, Ipv4Addr},
};

use super::{Endpoint, Index, Session};
use crate::protocol::explain::Address;

impl Session {
    /// The node id of the broker that serves a connection. While the capture is being indexed, a
    /// later message may still supply a missing id.
    pub(crate) fn broker_of(&self, index: &Index, connection: u32) -> Option<i32> {
        let server = index.connection(connection)?.server;
        self.broker_at(index, server, index.server_name(connection))
    }

    /// The node id of the broker at `server`, which a client may have called `server_name` in TLS.
    pub(crate) fn broker_at(
        &self,
        index: &Index,
        server: Endpoint,
        server_name: Option<&str>,
    ) -> Option<i32> {
        let cluster = self.cluster();
        let listeners: Vec<_> = cluster.listeners_on(server.port).collect();
        // Returns `None` if no listener matches, and `Some(None)` if those of several nodes do.
        let nodes = |is_match: &dyn Fn(&Address) -> bool| {
            let matching = listeners.iter().filter(|(_, address)| is_match(address));
            let mut nodes = matching.map(|&(node, _)| node);
            let first = nodes.next()?;
            Some(nodes.all(|node| node == first).then_some(first))
        };
        let named = |name: &str| nodes(&|address| address.host.eq_ignore_ascii_case(name));
        // A capture cannot resolve an advertised host name. The port still identifies the broker,
        // unless another server, such as a bootstrap address, uses the same port. A relay and the server
        // behind it are one.
        let by_port = || {
            let node = nodes(&|address| host_address(&address.host).is_none())??;
            let (own, mut servers) =
                (canonical_server(server), index.servers_on(server.port).map(canonical_server));
            let is_sole = servers.clone().any(|it| it == own)
                && servers.all(|it| it == own || self.relays(index).links(it, own));
            Some(is_sole.then_some(node))
        };
        // A proxy can serve all brokers at one address, and route by the server name.
        server_name
            .and_then(named)
            .or_else(|| {
                nodes(&|address| host_address(&address.host) == Some(canonical(server.addr)))
            })
            .or_else(|| named(&self.capture().host(server.addr)?))
            .or_else(by_port)?
    }
}

impl Index {
    /// The node id that was inferred for a server which no advertised address identifies.
    pub(crate) fn inferred_broker(&self, server: Endpoint) -> Option<i32> {
        self.inferred_brokers.get()?.get(&canonical_server(server)).copied()
    }

    /// Stores the node ids that `infer` returns, unless that has been done.
    pub(crate) fn set_inferred_brokers(&self, infer: impl FnOnce() -> HashMap<Endpoint, i32>) {
        self.inferred_brokers.get_or_init(infer);
    }
}

/// The [`canonical`] address of an advertised host; `None` for a host name.
pub(crate) fn host_address(host: &str) -> Option<IpAddr> {
    match host {
        // Connecting to the wildcard address reaches the local host.
        "localhost" | "0.0.0.0" => Some(Ipv4Addr::LOCALHOST.into()),
        _ => host.trim_matches(['[', ']']).parse().ok().map(canonical),
    }
}

/// Normalises an address for comparison: `::1` becomes 127.0.0.1, and an IPv4-mapped IPv6 address
/// becomes its IPv4 address.
pub(crate) fn canonical(address: IpAddr) -> IpAddr {
    match address {
        IpAddr::V6(address) if address.is_loopback() => Ipv4Addr::LOCALHOST.into(),
        _ => address.to_canonical(),
    }
}

/// `server` with its [`canonical`] IP address.
pub(crate) fn canonical_server(server: Endpoint) -> Endpoint {
    Endpoint { addr: canonical(server.addr), ..server }
}
