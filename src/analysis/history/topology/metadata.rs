//! Reads the Metadata responses, and finds the cluster of each server. Responses with the same body
//! are decoded once, which bounds the cost of a metadata storm.

use std::{fmt, net::IpAddr, sync::Arc};

use foldhash::{HashMap, HashSet};
use uuid::Uuid;

use crate::analysis::history::{
    fields::{Fields, fields},
    usable::usable_exchange,
};
use crate::protocol::event::SECOND;
use crate::protocol::schema::{ApiKey, Direction, error_codes::UNKNOWN_TOPIC_OR_PARTITION};
use crate::source::session::{
    ClientClusters, Endpoint, Exchange, Index, Relays, Session, SharedClusterIds, Splits,
    TopicInstances, canonical, host_address,
};

/// If a connection keeps receiving the same Metadata response, only one response per interval
/// updates the partitions' states.
const REPEAT_INTERVAL: i64 = SECOND;

/// The first version of Metadata whose response has a cluster id (KIP-78).
const CLUSTER_ID_VERSION: i16 = 2;

/// A broker: the number of its cluster within the capture, and its node id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Node {
    pub(crate) cluster: usize,
    pub(crate) id: i64,
}

/// One Metadata response.
pub(crate) struct MetadataSnapshot {
    pub(crate) exchange: Exchange,
    pub(crate) time: i64,
    /// The [`canonical`] address of the client that received the response.
    pub(crate) client: IpAddr,
    /// Whether that client is a relay, which passed the response on.
    pub(super) is_relayed: bool,
    /// Whether the same connection received an identical response within [`REPEAT_INTERVAL`].
    pub(super) is_repeat: bool,
    body: Arc<Body>,
}

/// The brokers and topics of a Metadata response, in wire order.
struct Body {
    cluster: usize,
    listeners: Vec<Listener>,
    topics: Vec<TopicRow>,
}

/// An advertised address.
#[derive(Clone)]
pub(crate) struct Listener {
    pub(crate) node: Node,
    pub(crate) host: String,
    pub(crate) port: u16,
    /// The IP address; `None` if the broker advertises a host name, which a capture cannot resolve.
    pub(crate) address: Option<IpAddr>,
}

pub(crate) struct TopicRow {
    pub(crate) name: Arc<str>,
    pub(crate) id: Option<Uuid>,
    /// Whether the broker says that there is no such topic.
    pub(crate) is_unknown: bool,
    pub(crate) partitions: Vec<PartitionRow>,
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) struct PartitionRow {
    pub(crate) index: i32,
    /// The leader's node id, which is negative if the partition has no leader.
    pub(crate) leader: i64,
    pub(crate) epoch: Option<i64>,
    pub(crate) replicas: Arc<[i64]>,
    /// The node ids of the in-sync replicas, in ascending order.
    pub(crate) isr: Arc<[i64]>,
}

/// Returns the cluster ids and the Metadata responses in time order, and records the cluster of
/// each server in `instances`.
pub(super) fn snapshots(
    session: &Session,
    index: &Index,
    instances: &mut TopicInstances,
) -> (Vec<String>, Vec<MetadataSnapshot>) {
    let answered = index
        .exchanges()
        .filter(|exchange| exchange.api_key() == ApiKey::METADATA && exchange.response.is_some());
    let mut exchanges: Vec<_> = answered
        .map(|exchange| {
            // Responses too old to have a cluster id are read last, when newer responses have shown
            // the cluster of their server.
            let lacks_id = exchange.api < Some((ApiKey::METADATA.0, CLUSTER_ID_VERSION));
            (lacks_id, exchange.response.map(|response| response.time), exchange.n)
        })
        .collect();
    exchanges.sort_unstable();
    let read = |instances: &mut TopicInstances, splits: Splits| {
        let mut reader = Reader {
            relays: session.relays(index),
            session,
            instances,
            splits,
            clusters: Vec::new(),
            bodies: HashMap::default(),
            last_new: HashMap::default(),
            node_lists: HashSet::default(),
        };
        let exchanges = exchanges.iter().filter_map(|&(.., n)| index.exchange(n as usize));
        let mut snapshots = Vec::from_iter(exchanges.filter_map(|it| reader.snapshot(it)));
        snapshots.sort_by_key(|snapshot| snapshot.time);
        (Vec::from_iter(reader.clusters.into_iter().map(|(id, _)| id)), snapshots)
    };
    let (mut cluster_ids, mut snapshots) = read(instances, Splits::default());
    let splits = splits(&cluster_ids, &snapshots);
    if !splits.is_empty() {
        *instances = TopicInstances::default();
        (cluster_ids, snapshots) = read(instances, splits);
    }
    if cluster_ids.len() > 1 {
        add_unlisted_servers(index, &snapshots, instances);
    }
    (cluster_ids, snapshots)
}

fn splits(cluster_ids: &[String], snapshots: &[MetadataSnapshot]) -> Splits {
    let (mut shared, mut seen) = (SharedClusterIds::default(), HashSet::default());
    for snapshot in snapshots {
        let server = snapshot.exchange.server();
        if seen.insert((server, snapshot.body_id()))
            && let Some(id) = cluster_ids.get(snapshot.cluster())
        {
            let listeners = snapshot.listeners().iter().map(|it| (it.host.clone(), it.port));
            let topics = snapshot.topics().iter().filter_map(|it| Some((it.id?, it.name.clone())));
            shared.add(id, server, listeners, topics);
        }
    }
    shared.splits()
}

/// A broker with a host name that answers no Metadata request belongs to the cluster of its
/// clients, if they agree.
fn add_unlisted_servers(
    index: &Index,
    snapshots: &[MetadataSnapshot],
    instances: &mut TopicInstances,
) {
    const UNKNOWN: usize = TopicInstances::UNKNOWN_CLUSTER;
    let mut clients = ClientClusters::default();
    for snapshot in snapshots {
        clients.add(&snapshot.exchange, snapshot.cluster());
    }
    let mut clusters = HashMap::default();
    for exchange in index.exchanges().filter(|it| !instances.servers.contains_key(&it.server())) {
        let cluster = clients.cluster_of(instances, &exchange);
        if cluster != UNKNOWN {
            let common = clusters.entry(exchange.server()).or_insert(cluster);
            *common = if *common == cluster { cluster } else { UNKNOWN };
        }
    }
    for (server, cluster) in clusters {
        instances.add_server(server, i64::MIN, cluster);
    }
}

struct Reader<'r> {
    session: &'r Session,
    relays: Arc<Relays>,
    instances: &'r mut TopicInstances,
    splits: Splits,
    /// The id of each cluster, and which of the clusters with that id it is.
    clusters: Vec<(String, usize)>,
    /// The decoded responses, by the hash of their version and bytes.
    bodies: HashMap<u64, Arc<Body>>,
    /// For each connection, the hash and time of the last Metadata response that was not a repeat.
    last_new: HashMap<u32, (u64, i64)>,
    node_lists: HashSet<Arc<[i64]>>,
}

impl Reader<'_> {
    fn snapshot(&mut self, exchange: Exchange) -> Option<MetadataSnapshot> {
        let response = usable_exchange(self.session, &exchange)?.response?;
        let time = response.time;
        let hash = self.session.response_hash(&exchange)?;
        let last = self.last_new.get(&exchange.connection);
        let is_repeat = last
            .is_some_and(|&(last, at)| last == hash && time.saturating_sub(at) < REPEAT_INTERVAL);
        if !is_repeat {
            self.last_new.insert(exchange.connection, (hash, time));
        }
        if !self.bodies.contains_key(&hash) {
            let fields = fields(self.session, &exchange, Direction::Response)?;
            let cluster = match fields.text("ClusterId").filter(|id| !id.is_empty()) {
                Some(id) => self.number_of(id, exchange.server()),
                None => self.instances.cluster_of(response.source, time),
            };
            let body = self.body(cluster, &fields);
            self.bodies.insert(hash, Arc::new(body));
        }
        let body = Arc::clone(self.bodies.get(&hash)?);
        let listed = body.listeners.iter().filter_map(|listener| {
            let addr = listener.address?;
            let port = listener.port;
            Some(Endpoint { addr, port })
        });
        for server in listed.chain([response.source]) {
            self.instances.add_server(server, time, body.cluster);
        }
        Some(MetadataSnapshot {
            exchange,
            time,
            client: canonical(response.destination.addr),
            is_relayed: self.relays.is_upstream(exchange.connection),
            is_repeat,
            body,
        })
    }

    fn number_of(&mut self, id: &str, server: Endpoint) -> usize {
        let split = self.splits.get(&(id.to_owned(), server));
        let cluster = (id.to_owned(), split.copied().unwrap_or(0));
        self.clusters.iter().position(|known| *known == cluster).unwrap_or_else(|| {
            self.clusters.push(cluster);
            self.clusters.len() - 1
        })
    }

    fn body(&mut self, cluster: usize, response: &Fields) -> Body {
        let listeners = response.rows("Brokers");
        let topics = response.rows("Topics").map(|topic| TopicRow {
            name: topic.text("Name").unwrap_or_default().into(),
            id: topic.id("TopicId").filter(|id| !id.is_nil()),
            is_unknown: topic.int("ErrorCode") == Some(UNKNOWN_TOPIC_OR_PARTITION.into()),
            partitions: topic.rows("Partitions").filter_map(|row| self.partition(row)).collect(),
        });
        Body {
            cluster,
            topics: topics.collect(),
            listeners: listeners.filter_map(|row| Listener::of(cluster, row)).collect(),
        }
    }

    fn partition(&mut self, row: &Fields) -> Option<PartitionRow> {
        let mut isr: Vec<_> = row.ints("IsrNodes").collect();
        isr.sort_unstable();
        Some(PartitionRow {
            index: row.int("PartitionIndex")?.try_into().ok()?,
            leader: row.int("LeaderId")?,
            epoch: row.int("LeaderEpoch").filter(|&epoch| epoch >= 0),
            replicas: self.shared(row.ints("ReplicaNodes").collect()),
            isr: self.shared(isr),
        })
    }

    fn shared(&mut self, nodes: Vec<i64>) -> Arc<[i64]> {
        if let Some(known) = self.node_lists.get(nodes.as_slice()) {
            return Arc::clone(known);
        }
        let nodes = Arc::<[i64]>::from(nodes);
        self.node_lists.insert(Arc::clone(&nodes));
        nodes
    }
}

impl MetadataSnapshot {
    pub(crate) fn cluster(&self) -> usize {
        self.body.cluster
    }

    /// Equal for the responses with the same content.
    pub(crate) fn body_id(&self) -> usize {
        Arc::as_ptr(&self.body).addr()
    }

    pub(crate) fn listeners(&self) -> &[Listener] {
        &self.body.listeners
    }

    pub(crate) fn listener(&self, node: Node) -> Option<&Listener> {
        self.listeners().iter().find(|listener| listener.node == node)
    }

    pub(crate) fn topics(&self) -> &[TopicRow] {
        &self.body.topics
    }

    /// Whether this Metadata response describes the cluster of `node` and does not list that
    /// broker.
    pub(crate) fn omits(&self, node: Node) -> bool {
        !self.listeners().is_empty()
            && self.cluster() == node.cluster
            && self.listener(node).is_none()
    }

    /// The advertised listeners that `server` may be: those with its IP address and port or, if
    /// there are none, all host names with its port.
    pub(crate) fn listeners_at(&self, server: Endpoint) -> Vec<&Listener> {
        let with = |address: Option<IpAddr>| -> Vec<&Listener> {
            self.listeners()
                .iter()
                .filter(|listener| (listener.address, listener.port) == (address, server.port))
                .collect()
        };
        let exact = with(Some(server.addr));
        if exact.is_empty() { with(None) } else { exact }
    }
}

impl Listener {
    fn of(cluster: usize, row: &Fields) -> Option<Listener> {
        let id = row.int("NodeId")?;
        let host = row.text("Host")?;
        Some(Listener {
            node: Node { cluster, id },
            host: host.to_owned(),
            port: row.int("Port")?.try_into().ok()?,
            address: host_address(host),
        })
    }
}

impl fmt::Display for Listener {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.host, self.port)
    }
}
