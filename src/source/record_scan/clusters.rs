//! Learns the cluster of each broker from Metadata responses, one exchange at a time. Topic names,
//! offsets and producer ids are unique only within a cluster.

use foldhash::HashMap;

use crate::protocol::event::{Node, Scope, Value};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{
    ClientClusters, Endpoint, Exchange, Session, TopicInstances, host_address,
};

/// The clusters that the Metadata responses so far have shown.
#[derive(Debug, Default)]
pub(super) struct Clusters {
    /// The number of each cluster, by cluster id.
    numbers: HashMap<Vec<u8>, usize>,
    instances: TopicInstances,
    clients: ClientClusters,
}

impl Clusters {
    /// Number of clusters, brokers and clients that are remembered.
    pub(super) fn len(&self) -> usize {
        self.numbers.len() + self.instances.servers.len() + self.clients.len()
    }

    /// Reads the cluster id and brokers of a Metadata response, and ignores other exchanges.
    pub(super) fn add(&mut self, session: &Session, exchange: &Exchange) {
        let Some(response) = exchange.response.filter(|_| exchange.api_key() == ApiKey::METADATA)
        else {
            return;
        };
        let mut cluster_id = Vec::new();
        let mut servers = vec![response.source];
        let mut address = None;
        let mut read = |node: &Node, value: Value<'_>, _| match (node.name, value) {
            ("ClusterId", Value::String(id, _)) => cluster_id = id.to_vec(),
            ("Host", Value::String(host, _)) => {
                address = str::from_utf8(host).ok().and_then(host_address)
            }
            ("Port", Value::Int32(port)) => {
                if let Some(addr) = address
                    && let Ok(port) = u16::try_from(port)
                {
                    servers.push(Endpoint { addr, port });
                }
            }
            _ => {}
        };
        let without_topics = Scope { enters: |node| node.name != "Topics", ..Scope::OUTER };
        session.visit_fields(exchange, Direction::Response, without_topics, &mut read);
        if cluster_id.is_empty() || exchange.problems > 0 {
            return;
        }
        let n_clusters = self.numbers.len();
        let cluster = *self.numbers.entry(cluster_id).or_insert(n_clusters);
        for server in servers {
            self.instances.add_server(server, response.time, cluster);
        }
        self.clients.add(exchange, cluster);
    }

    /// The number of the cluster that answers an exchange.
    pub(super) fn cluster_of(&self, exchange: &Exchange) -> usize {
        self.clients.cluster_of(&self.instances, exchange)
    }
}
