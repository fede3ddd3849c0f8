//! Finds the broker at an address that Metadata does not list, such as its listener for replication.

use std::{cell::OnceCell, collections::BTreeSet, net::IpAddr};

use foldhash::HashMap;

use crate::analysis::history::{
    History,
    topology::{Node, canonical_server},
};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Endpoint, PartitionReader, PartitionRules};

pub(super) struct Identities<'h, 'a> {
    history: &'h History<'a>,
    /// The brokers that serve at each host, or fetch from it as replicas.
    by_host: OnceCell<HashMap<IpAddr, BTreeSet<Node>>>,
}

impl<'h, 'a> Identities<'h, 'a> {
    pub(super) fn new(history: &'h History<'a>) -> Self {
        Identities { history, by_host: OnceCell::new() }
    }

    /// The broker at `server` or at the relay in front of it, or else the only one on its host, if the
    /// others have hosts of their own.
    pub(super) fn at(&self, server: Endpoint, time: i64) -> Option<Node> {
        let History { session, index, topology, .. } = self.history;
        let at_relay = || {
            let relay = session.relays(index).dedicated_relay(canonical_server(server))?;
            topology.broker_at(relay, time)
        };
        topology.broker_at(server, time).or_else(at_relay).or_else(|| {
            let by_host = self.by_host.get_or_init(|| self.by_host());
            let nodes =
                by_host.get(&server.addr).filter(|it| it.len() == 1 && by_host.len() > 1)?;
            nodes.first().copied()
        })
    }

    fn by_host(&self) -> HashMap<IpAddr, BTreeSet<Node>> {
        let History { session, endings, topology, .. } = self.history;
        let mut reader = PartitionReader::new(session, PartitionRules::default());
        let mut by_host: HashMap<IpAddr, BTreeSet<Node>> = HashMap::default();
        for connection in &endings.connections {
            if let Some(node) = topology.broker_at(connection.server(), connection.tcp.start) {
                by_host.entry(connection.server().addr).or_default().insert(node);
            }
            let mut requests = connection.exchanges().filter(|it| it.request.is_some());
            if let Some(fetch) = requests.find(|it| it.api_key() == ApiKey::FETCH)
                && let Some(id) = reader.read(&fetch, Direction::Request).replica_id
            {
                let node = Node { cluster: topology.cluster_of(&fetch), id: id.into() };
                by_host.entry(connection.host()).or_default().insert(node);
            }
        }
        by_host
    }
}
