//! Learns the cluster of each broker from Metadata responses, one exchange at a time. Topic names,
//! offsets and producer ids are unique only within a cluster, and offsets and sequence numbers start
//! again when a topic is recreated.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use uuid::Uuid;

use super::{record::Provenance, transactions::PartitionKey};
use crate::protocol::event::{Node, Scope, Value};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{
    ClientClusters, Endpoint, Exchange, Session, TopicInstance, TopicInstances, host_address,
};

/// The clusters that the Metadata responses so far have shown.
#[derive(Debug, Default)]
pub(super) struct Clusters {
    /// The number of each cluster, by cluster id.
    numbers: HashMap<Vec<u8>, usize>,
    instances: TopicInstances,
    clients: ClientClusters,
    /// The cluster and id of each topic, and the cluster and name of those with an id.
    topic_ids: HashSet<(usize, Uuid)>,
    topic_names: HashSet<(usize, Arc<str>)>,
}

impl Clusters {
    /// Number of clusters, brokers, clients and topics that are remembered.
    pub(super) fn len(&self) -> usize {
        self.numbers.len()
            + self.instances.servers.len()
            + self.clients.len()
            + self.topic_ids.len()
    }

    /// Reads the cluster id, brokers and topic ids of a Metadata response, and ignores other exchanges.
    pub(super) fn add(&mut self, session: &Session, exchange: &Exchange) {
        let Some(response) = exchange.response.filter(|_| exchange.api_key() == ApiKey::METADATA)
        else {
            return;
        };
        let mut cluster_id = Vec::new();
        let mut servers = vec![response.source];
        let mut address = None;
        let (mut name, mut topics) = (None, Vec::new());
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
            ("Name", Value::String(text, _)) => name = str::from_utf8(text).ok().map(Arc::from),
            ("TopicId", Value::Uuid(id)) if !id.is_nil() => {
                topics.extend(name.take().zip(Some(id)))
            }
            _ => {}
        };
        let scope = Scope { enters: |node| node.name != "Partitions", ..Scope::OUTER };
        session.visit_fields(exchange, Direction::Response, scope, &mut read);
        if cluster_id.is_empty() || exchange.problems > 0 {
            return;
        }
        let n_clusters = self.numbers.len();
        let cluster = *self.numbers.entry(cluster_id).or_insert(n_clusters);
        for server in servers {
            self.instances.add_server(server, response.time, cluster);
        }
        self.clients.add(exchange, cluster);
        for (name, id) in topics {
            if self.topic_ids.insert((cluster, id))
                && let Some(known) = self.topic_names.replace((cluster, name))
            {
                self.instances.generations.entry(known).or_default().push(response.time);
            }
        }
    }

    /// The partition of some records in a cluster.
    pub(super) fn partition(&self, cluster: usize, provenance: &Provenance) -> PartitionKey {
        let instance = match (provenance.topic.as_deref(), provenance.time) {
            (Some(name), Some(time)) if !self.instances.generations.is_empty() => {
                self.instances.named(cluster, name, time)
            }
            _ => TopicInstance { cluster, generation: 0 },
        };
        PartitionKey::new(instance, provenance)
    }

    /// The number of the cluster that answers an exchange.
    pub(super) fn cluster_of(&self, exchange: &Exchange) -> usize {
        self.clients.cluster_of(&self.instances, exchange)
    }
}
