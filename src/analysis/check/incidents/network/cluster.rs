//! What Metadata responses say about the brokers' addresses and the partition leaders over time.

use std::{
    cell::{OnceCell, RefCell},
    collections::HashMap,
    net::{IpAddr, Ipv4Addr},
};

use super::connections::canonical;
use crate::analysis::check::{
    findings::{Occurrence, occurrence_at},
    incidents::traffic::Traffic,
};
use crate::analysis::stats::Fields;
use crate::protocol::event::SECOND;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Endpoint, Exchange};

/// Responses of equal size on one connection are decoded only this often, which bounds the cost of
/// a metadata storm. A broker that leaves or joins changes the size.
const SAMPLING_INTERVAL: i64 = SECOND;

/// Decodes the Metadata responses on first use, which a healthy capture never needs.
pub(super) struct LazyCluster<'t, 'a> {
    traffic: &'t Traffic<'a>,
    cluster: OnceCell<Cluster>,
}

impl<'t, 'a> LazyCluster<'t, 'a> {
    pub(super) fn new(traffic: &'t Traffic<'a>) -> Self {
        let cluster = OnceCell::new();
        LazyCluster { traffic, cluster }
    }

    pub(super) fn get(&self) -> &Cluster {
        self.cluster.get_or_init(|| Cluster::of(self.traffic))
    }
}

/// The history of the clusters in a capture.
#[derive(Default)]
pub(super) struct Cluster {
    /// In time order.
    pub(super) views: Vec<View>,
    /// In time order.
    pub(super) moves: Vec<LeaderMove>,
    /// The latest leader and its epoch.
    leaders: HashMap<Partition, (Node, i64)>,
    /// The time of the last view that omits each node, found on first use.
    last_omissions: RefCell<HashMap<Node, Option<i64>>>,
}

/// A broker: the number of its cluster within the capture, and its node id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Node {
    cluster: usize,
    pub(super) id: i64,
}

/// The cluster number, topic and partition index.
pub(super) type Partition = (usize, String, i64);

/// The brokers in one Metadata response.
pub(super) struct View {
    pub(super) exchange: Exchange,
    pub(super) time: i64,
    /// The [`canonical`] address that received it.
    pub(super) client: IpAddr,
    pub(super) listeners: Vec<Listener>,
}

/// An advertised address.
pub(super) struct Listener {
    pub(super) node: Node,
    pub(super) host: String,
    pub(super) port: u16,
    /// `None` for a host name, which a capture cannot resolve.
    pub(super) address: Option<IpAddr>,
}

/// The first report of a partition's new leader, whose id is negative if there is none.
pub(super) struct LeaderMove {
    pub(super) exchange: Exchange,
    pub(super) time: i64,
    pub(super) partition: Partition,
    pub(super) from: Node,
    pub(super) to: Node,
}

impl Cluster {
    fn of(traffic: &Traffic<'_>) -> Cluster {
        let mut sampled: HashMap<u32, (u32, i64)> = HashMap::new();
        let mut responses = Vec::new();
        for exchange in traffic.of_api(ApiKey::METADATA) {
            let Some(response) = exchange.response else {
                continue;
            };
            let is_repeat = sampled
                .get(&exchange.connection)
                .is_some_and(|&(size, time)| {
                    size == response.size && response.time - time < SAMPLING_INTERVAL
                });
            if !is_repeat {
                sampled.insert(exchange.connection, (response.size, response.time));
                responses.push((response.time, response.destination.addr, exchange));
            }
        }
        responses.sort_by_key(|&(time, ..)| time);
        let mut cluster = Cluster::default();
        let mut numbers: HashMap<String, usize> = HashMap::new();
        for (time, client, exchange) in responses {
            let Some(response) = traffic.response(&exchange) else {
                continue;
            };
            let (id, next) = (
                response.text("ClusterId").unwrap_or_default(),
                numbers.len(),
            );
            let number = *numbers.entry(id.to_owned()).or_insert(next);
            let listeners = response.rows("Brokers");
            let view = View {
                exchange,
                time,
                client: canonical(client),
                listeners: listeners
                    .filter_map(|row| Listener::of(number, row))
                    .collect(),
            };
            cluster.add_leaders(number, &response, &view);
            cluster.views.push(view);
        }
        cluster
    }

    fn add_leaders(&mut self, cluster: usize, response: &Fields, view: &View) {
        for topic in response.rows("Topics") {
            let Some(name) = topic.text("Name") else {
                continue;
            };
            for row in topic.rows("Partitions") {
                let (Some(index), Some(id)) = (row.int("PartitionIndex"), row.int("LeaderId"))
                else {
                    continue;
                };
                let (to, epoch) = (Node { cluster, id }, row.int("LeaderEpoch").unwrap_or(-1));
                let partition = (cluster, name.to_owned(), index);
                let known = self.leaders.entry(partition.clone()).or_insert((to, epoch));
                // A broker that lags behind reports an older epoch.
                if (0..known.1).contains(&epoch) {
                    continue;
                }
                let (from, _) = std::mem::replace(known, (to, epoch));
                if from != to {
                    let (exchange, time) = (view.exchange, view.time);
                    self.moves.push(LeaderMove {
                        exchange,
                        time,
                        partition,
                        from,
                        to,
                    });
                }
            }
        }
    }

    /// The views from `time` on.
    pub(super) fn views_from(&self, time: i64) -> &[View] {
        let first = self.views.partition_point(|view| view.time < time);
        self.views.get(first..).unwrap_or_default()
    }

    /// Whether any view from `time` on omits `node`.
    pub(super) fn omits_from(&self, time: i64, node: Node) -> bool {
        let last = || Some(self.views.iter().rfind(|view| view.omits(node))?.time);
        *self
            .last_omissions
            .borrow_mut()
            .entry(node)
            .or_insert_with(last)
            >= Some(time)
    }

    /// The partitions that `node` leads according to the last Metadata about them.
    pub(super) fn still_led_by(&self, node: Node) -> impl Iterator<Item = &Partition> {
        let leaders = self.leaders.iter();
        leaders.filter_map(move |(partition, &(leader, _))| (leader == node).then_some(partition))
    }
}

impl View {
    /// Whether the view is of the cluster of `node` and does not list it.
    pub(super) fn omits(&self, node: Node) -> bool {
        let mut nodes = self.listeners.iter().map(|listener| listener.node);
        !self.listeners.is_empty()
            && nodes.all(|other| other.cluster == node.cluster && other != node)
    }

    /// The listeners that `server` may be: the one with its address, or else the host names with
    /// its port.
    pub(super) fn listeners_at(&self, server: Endpoint) -> Vec<&Listener> {
        let with = |address: Option<IpAddr>| -> Vec<&Listener> {
            let listeners = self.listeners.iter();
            listeners
                .filter(|at| (at.address, at.port) == (address, server.port))
                .collect()
        };
        let exact = with(Some(server.addr));
        if exact.is_empty() { with(None) } else { exact }
    }

    pub(super) fn occurrence(&self, detail: String) -> Occurrence {
        Occurrence {
            time: Some(self.time),
            detail,
            ..occurrence_at(&self.exchange)
        }
    }
}

impl Listener {
    fn of(cluster: usize, row: &Fields) -> Option<Listener> {
        let (id, host) = (row.int("NodeId")?, row.text("Host")?);
        let address = match host {
            // Connecting to the wildcard address reaches the local host.
            "localhost" | "0.0.0.0" => Some(Ipv4Addr::LOCALHOST.into()),
            _ => host.trim_matches(['[', ']']).parse().ok().map(canonical),
        };
        Some(Listener {
            node: Node { cluster, id },
            host: host.to_owned(),
            port: row.int("Port")?.try_into().ok()?,
            address,
        })
    }
}
