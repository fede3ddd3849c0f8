//! Learns the cluster of each broker from Metadata responses, one exchange at a time. Topic names,
//! offsets and producer ids are unique only within a cluster, and offsets and sequence numbers start
//! again when a topic is recreated.

use std::{collections::BTreeSet, sync::Arc};

use foldhash::{HashMap, HashSet};
use uuid::Uuid;

use super::{record::Provenance, transactions::PartitionKey};
use crate::protocol::event::{Node, Scope, Value};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{
    ClientClusters, Endpoint, Exchange, Index, Session, SharedClusterIds, Splits, TopicInstance,
    TopicInstances, host_address,
};

/// The clusters that the Metadata responses so far have shown.
#[derive(Debug, Default)]
pub(super) struct Clusters {
    /// The number of each cluster, by its id and its position among the clusters with that id.
    numbers: HashMap<(String, usize), usize>,
    shared_ids: SharedClusterIds,
    splits: Splits,
    instances: TopicInstances,
    clients: ClientClusters,
    /// The cluster and id of each topic, and the cluster and name of those with an id.
    topic_ids: HashSet<(usize, Uuid)>,
    topic_names: HashSet<(usize, Arc<str>)>,
}

/// What a Metadata response says about its cluster.
#[derive(Default)]
struct Metadata {
    cluster_id: String,
    /// The host and port of each broker.
    listeners: Vec<(String, u16)>,
    topics: Vec<(Uuid, Arc<str>)>,
}

impl Clusters {
    /// The clusters of all exchanges.
    pub(super) fn of(session: &Session, index: &Index) -> Clusters {
        let read = |mut clusters: Clusters| {
            index.exchanges().for_each(|exchange| clusters.add(session, &exchange));
            clusters
        };
        let clusters = read(Clusters::default());
        if clusters.numbers.keys().all(|&(_, position)| position == 0) {
            return clusters;
        }
        // Read again, so that the final splits apply from the start.
        let Clusters { shared_ids, splits, .. } = clusters;
        read(Clusters { shared_ids, splits, ..Clusters::default() })
    }

    /// Number of clusters, brokers, clients and topics that are remembered.
    pub(super) fn len(&self) -> usize {
        self.numbers.len()
            + self.instances.servers.len()
            + self.clients.len()
            + self.topic_ids.len()
    }

    /// Reads the cluster id, brokers and topic ids of a Metadata response, and ignores other exchanges.
    pub(super) fn add(&mut self, session: &Session, exchange: &Exchange) {
        let Some(response) = exchange.response else { return };
        let Some(Metadata { cluster_id, listeners, topics }) = Metadata::of(session, exchange)
        else {
            return;
        };
        let (server, time) = (response.source, response.time);
        self.shared_ids.add(&cluster_id, server, listeners.iter().cloned(), topics.iter().cloned());
        self.apply_splits(time);
        let cluster = self.number_of(cluster_id, server);
        let listed = listeners
            .into_iter()
            .filter_map(|(host, port)| Some(Endpoint { addr: host_address(&host)?, port }));
        for server in listed.chain([server]) {
            self.instances.add_server(server, time, cluster);
        }
        self.clients.add(exchange, cluster);
        for (id, name) in topics {
            if self.topic_ids.insert((cluster, id))
                && let Some(known) = self.topic_names.replace((cluster, name))
            {
                self.instances.generations.entry(known).or_default().push(time);
            }
        }
    }

    /// From `time` on, gives each server that has turned out to be in another cluster its new number.
    fn apply_splits(&mut self, time: i64) {
        let known = std::mem::replace(&mut self.splits, self.shared_ids.splits());
        let keys = known.keys().chain(self.splits.keys());
        let changed = keys.filter(|&key| known.get(key) != self.splits.get(key));
        for (cluster_id, server) in BTreeSet::from_iter(changed.cloned()) {
            let cluster = self.number_of(cluster_id, server);
            self.instances.add_server(server, time, cluster);
        }
    }

    fn number_of(&mut self, cluster_id: String, server: Endpoint) -> usize {
        let position = self.splits.get(&(cluster_id.clone(), server)).copied().unwrap_or(0);
        let n_clusters = self.numbers.len();
        *self.numbers.entry((cluster_id, position)).or_insert(n_clusters)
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

impl Metadata {
    /// `None` for any other exchange, and if the response is malformed or has no cluster id.
    fn of(session: &Session, exchange: &Exchange) -> Option<Metadata> {
        if exchange.api_key() != ApiKey::METADATA || exchange.problems > 0 {
            return None;
        }
        let mut metadata = Metadata::default();
        let (mut host, mut name) = (None, None);
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let mut read = |node: &Node, value: Value<'_>, _| match (node.name, value) {
            ("ClusterId", Value::String(id, _)) => metadata.cluster_id = text(id),
            ("Host", Value::String(bytes, _)) => host = Some(text(bytes)),
            ("Port", Value::Int32(port)) => {
                metadata.listeners.extend(host.take().zip(u16::try_from(port).ok()));
            }
            ("Name", Value::String(bytes, _)) => name = str::from_utf8(bytes).ok().map(Arc::from),
            ("TopicId", Value::Uuid(id)) if !id.is_nil() => {
                metadata.topics.extend(Some(id).zip(name.take()));
            }
            _ => {}
        };
        let scope = Scope { enters: |node| node.name != "Partitions", ..Scope::OUTER };
        session.raw_visit_fields(exchange, Direction::Response, scope, &mut read);
        (!metadata.cluster_id.is_empty()).then_some(metadata)
    }
}
