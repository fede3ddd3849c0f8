//! The brokers that served connections, and how many of the advertised brokers the capture shows.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use crate::analysis::history::{History, endings::TcpConnection, topology::Node};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Endpoint, Exchange, host_address};

pub(crate) struct Served<'a> {
    by_broker: BTreeMap<Node, Vec<&'a TcpConnection<'a>>>,
    servers_by_host: BTreeMap<IpAddr, BTreeSet<Endpoint>>,
    /// The connections to servers that act as one broker, but whose node id is unknown. A bootstrap
    /// address is not among them.
    pub(super) unidentified: Vec<&'a TcpConnection<'a>>,
    /// The number of brokers that Metadata lists or, without Metadata, that other responses name.
    pub(crate) n_listed: usize,
    /// The number of listed brokers that have traffic of clients or, if no broker is listed, of servers.
    pub(crate) n_seen: usize,
    /// The node ids of the listed brokers that certainly have none, in ascending order.
    pub(crate) unseen: Vec<i32>,
}

impl<'a> Served<'a> {
    pub(super) fn of(history: &History<'a>) -> Served<'a> {
        let topology = &history.topology;
        let mut by_broker: BTreeMap<_, Vec<_>> = BTreeMap::new();
        let mut unidentified = Vec::new();
        let mut servers = BTreeSet::new();
        let mut servers_by_host: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
        for connection in &history.endings.connections {
            let is_decoded = connection.info.n_exchanges > 0;
            if !is_decoded && !connection.is_kafka && !connection.has_tls_session() {
                continue;
            }
            let server = connection.server();
            servers.extend(is_decoded.then_some(server));
            let is_advertised = || {
                let mut addresses = topology.brokers.addresses.values();
                addresses.any(|addresses| addresses.contains(&(Some(server.addr), server.port)))
            };
            let has_work = || {
                let mut apis = connection.exchanges().map(|exchange| exchange.api_key());
                apis.any(|api| !api.is_start_up())
            };
            // Another cluster may have the address later, and a bootstrap precedes the Metadata that
            // shows the change.
            let time = connection.last_heard().unwrap_or(connection.tcp.start);
            match topology.broker_of(connection.n, connection.info.server, time) {
                Some(node) => by_broker.entry(node).or_default().push(connection),
                None if is_decoded && (has_work() || is_advertised()) => {
                    unidentified.push(connection);
                }
                None => continue,
            }
            servers_by_host.entry(connection.host()).or_default().insert(server);
        }
        let mut served = Served {
            by_broker,
            servers_by_host,
            unidentified,
            n_listed: 0,
            n_seen: 0,
            unseen: Vec::new(),
        };
        served.count_brokers(history);
        if served.n_listed == 0 {
            served.n_seen = servers.len();
        }
        served
    }

    /// Whether a listed broker has no traffic of clients in the capture.
    pub(crate) fn lacks_brokers(&self) -> bool {
        self.n_seen < self.n_listed
    }

    /// Whether the brokers are known, and each has traffic of clients in the capture.
    pub(crate) fn has_all_brokers(&self) -> bool {
        self.n_listed > 0 && !self.lacks_brokers()
    }

    /// Whether the capture shows the client of connection `n` with only one of several brokers. A capture
    /// on a broker's host has all brokers for the clients on that host, but not for the others.
    pub(crate) fn may_hide_other_paths(&self, history: &History<'_>, n: u32) -> bool {
        let servers =
            history.endings.connection(n).and_then(|it| self.servers_by_host.get(&it.host()));
        self.n_listed > 1 && servers.is_none_or(|servers| servers.len() < 2)
    }

    pub(crate) fn has_clients(&self, history: &History<'_>, node: Node) -> bool {
        self.connections(node).iter().any(|it| !it.is_between_brokers(history))
    }

    fn count_brokers(&mut self, history: &History<'_>) {
        let cluster = history.session.cluster();
        // Metadata lists every running broker. Other responses also name controllers.
        let listed = &history.topology.brokers.addresses;
        if listed.is_empty() {
            self.unseen.extend(cluster.node_ids());
            self.n_listed = self.unseen.len();
        } else {
            let unseen = listed.keys().filter(|&&node| !self.has_clients(history, node));
            self.unseen = unseen.filter_map(|node| i32::try_from(node.id).ok()).collect();
            self.n_listed = listed.len();
        }
        self.unseen.sort_unstable();
        // A server without a node id may be any broker that advertises a host name or shares the
        // server's address. Such brokers are counted, but not listed as lacking traffic.
        let servers: BTreeSet<_> = self
            .unidentified
            .iter()
            .filter(|it| !it.is_between_brokers(history))
            .map(|it| it.server())
            .collect();
        let is_uncertain = |&id: &i32| {
            cluster.addresses(id).iter().any(|address| {
                let server =
                    host_address(&address.host).map(|addr| Endpoint { addr, port: address.port });
                address.host.parse::<IpAddr>().is_err()
                    || server.is_some_and(|server| servers.contains(&server))
            })
        };
        let n_uncertain = self.unseen.iter().filter(|id| is_uncertain(id)).count();
        self.n_seen = self.n_listed - self.unseen.len() + servers.len().min(n_uncertain);
        self.unseen.retain(|id| !is_uncertain(id));
    }

    /// The connections that a broker served, in the order of their numbers.
    pub(crate) fn connections(&self, node: Node) -> &[&'a TcpConnection<'a>] {
        self.by_broker.get(&node).map_or(&[], Vec::as_slice)
    }

    /// Whether the capture shows traffic to a broker.
    pub(crate) fn is_captured(&self, node: Node) -> bool {
        self.by_broker.contains_key(&node) || self.n_seen == self.n_listed
    }

    /// The connections that a broker served on the port of `server` at another IP address, and on
    /// which it still responded at or after `time`.
    pub(crate) fn elsewhere(
        &self,
        node: Node,
        server: Endpoint,
        time: i64,
    ) -> impl Iterator<Item = &'a TcpConnection<'a>> {
        self.connections(node).iter().copied().filter(move |connection| {
            connection.server() != server
                && connection.server().port == server.port
                && connection.last_heard() >= Some(time)
        })
    }
}

impl TcpConnection<'_> {
    /// Whether the connection carries replication or other requests that only brokers send. It shows
    /// nothing of the server's clients.
    pub(crate) fn is_between_brokers(&self, history: &History<'_>) -> bool {
        let is_of_broker = |exchange: Exchange| match exchange.api_key() {
            ApiKey::FETCH => history.offsets().fetchers.get(&self.n).map(|it| it.is_replica),
            ApiKey::ADD_PARTITIONS_TO_TXN => Some(matches!(exchange.api, Some((_, 4..)))),
            ApiKey::WRITE_TXN_MARKERS | ApiKey::LEADER_AND_ISR | ApiKey::UPDATE_METADATA => {
                Some(true)
            }
            ApiKey::PRODUCE | ApiKey::METADATA => Some(false),
            _ => None,
        };
        self.exchanges().find_map(is_of_broker).unwrap_or(false)
    }
}
