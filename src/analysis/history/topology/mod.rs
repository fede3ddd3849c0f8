//! The clusters in a capture over time: their brokers and topics, and the leader and replicas of
//! each partition.
//!
//! Invariant: clusters and topics are identified by id, as in Kafka. Two clusters at one address,
//! or two topics with one name, are kept apart.

mod admin;
mod brokers;
mod metadata;
mod node_ids;
mod served_partitions;
mod topics;

use std::{net::IpAddr, sync::Arc};

use foldhash::{HashMap, HashSet};

pub(crate) use crate::source::session::{canonical, canonical_server};
pub(crate) use admin::{AdminAction, AdminOperation, is_dry_run};
pub(crate) use brokers::Brokers;
pub(crate) use metadata::{Listener, MetadataSnapshot, Node};
pub(crate) use topics::{LeaderMove, PartitionState, Topic, TopicPartition};

use crate::source::session::{Endpoint, Exchange, Index, Session, TopicInstances};
use node_ids::NodeIds;

/// What Metadata responses and administrative requests say about the clusters.
#[derive(Default)]
pub(crate) struct Topology {
    /// The cluster ids in order of appearance. A cluster's position in this list is its number.
    pub(crate) cluster_ids: Vec<String>,
    /// The Metadata responses, in time order.
    pub(crate) snapshots: Vec<MetadataSnapshot>,
    pub(crate) brokers: Brokers,
    /// The successive states of each partition.
    pub(crate) partitions: HashMap<TopicPartition, Vec<PartitionState>>,
    /// The changes of partition leaders, in time order.
    pub(crate) moves: Vec<LeaderMove>,
    /// The successful administrative operations, in time order.
    pub(crate) actions: Vec<AdminAction>,
    pub(crate) instances: Arc<TopicInstances>,
    node_ids: NodeIds,
    /// The node ids that only the served partitions show, by [`canonical`] address.
    pub(super) inferred_ids: HashMap<Endpoint, i32>,
}

impl Topology {
    pub(crate) fn of(session: &Session, index: &Index) -> Arc<Topology> {
        session.derive(index, || Topology::read(session, index))
    }

    fn read(session: &Session, index: &Index) -> Topology {
        let mut instances = TopicInstances::default();
        let (cluster_ids, snapshots) = metadata::snapshots(session, index, &mut instances);
        let actions = admin::actions(session, index, &instances);
        topics::add_generations(&snapshots, &actions, &mut instances);
        let (partitions, moves) = topics::partitions(&snapshots, &instances);
        let mut topology = Topology {
            cluster_ids,
            brokers: Brokers::of(&snapshots),
            snapshots,
            partitions,
            moves,
            actions,
            instances: Arc::new(instances),
            node_ids: NodeIds::of(session, index),
            inferred_ids: HashMap::default(),
        };
        topology.inferred_ids = served_partitions::node_ids(&topology, session, index);
        topology.node_ids.add_servers(index, &topology.inferred_ids);
        topology
    }

    /// Reads only the clusters and their brokers, which is much faster than following every
    /// partition.
    pub(crate) fn of_brokers(session: &Session, index: &Index) -> Topology {
        let mut instances = TopicInstances::default();
        let (cluster_ids, snapshots) = metadata::snapshots(session, index, &mut instances);
        Topology {
            cluster_ids,
            brokers: Brokers::of(&snapshots),
            snapshots,
            instances: Arc::new(instances),
            node_ids: NodeIds::of(session, index),
            ..Topology::default()
        }
    }

    /// The number of the cluster that answers an exchange.
    pub(crate) fn cluster_of(&self, exchange: &Exchange) -> usize {
        match self.cluster_ids.len() {
            0 | 1 => 0,
            _ => self.instances.cluster_of(exchange.server(), exchange.time()),
        }
    }

    /// The numbers of the exchanges that created a topic. A dry run creates none.
    pub(crate) fn creations(&self) -> HashSet<u32> {
        let creations =
            self.actions.iter().filter(|it| it.operation == AdminOperation::CreateTopic);
        creations.map(|action| action.n).collect()
    }

    /// The topic that had `name` in a cluster at `time`.
    pub(crate) fn topic(&self, cluster: usize, name: &str, time: i64) -> Topic {
        Topic { name: name.into(), instance: self.instances.named(cluster, name, time) }
    }

    /// The Metadata responses at or after `time`.
    pub(crate) fn snapshots_from(&self, time: i64) -> &[MetadataSnapshot] {
        let first = self.snapshots.partition_point(|snapshot| snapshot.time < time);
        self.snapshots.get(first..).unwrap_or_default()
    }

    /// The leader moves from `time` on.
    pub(crate) fn moves_from(&self, time: i64) -> &[LeaderMove] {
        let first = self.moves.partition_point(|moved| moved.time < time);
        self.moves.get(first..).unwrap_or_default()
    }

    /// The state of a partition at `time`, or its first known state if that is later.
    pub(crate) fn state_at(
        &self,
        partition: &TopicPartition,
        time: i64,
    ) -> Option<&PartitionState> {
        let states = self.partitions.get(partition)?;
        let n_begun = states.partition_point(|state| state.time <= time);
        states.get(n_begun.saturating_sub(1))
    }

    /// The first Metadata response that lists a broker that may be at `server`.
    pub(crate) fn first_listing(&self, server: Endpoint) -> Option<&MetadataSnapshot> {
        self.snapshots.get(self.brokers.first_listing(server)?)
    }

    /// The address under which a host that connects from `source` to `server` asks for Metadata. They
    /// differ if it was told `localhost` by a remote broker, and so connects from 127.0.0.1.
    pub(crate) fn dialling_host(&self, source: IpAddr, server: Endpoint) -> IpAddr {
        let is_local = source.is_loopback() && server.addr.is_loopback();
        let listing = self.first_listing(server).filter(|snapshot| {
            is_local
                && !snapshot.is_relayed
                && snapshot.listeners_at(server).iter().any(|it| it.address.is_some())
        });
        listing.map_or(source, |snapshot| snapshot.client)
    }

    /// If several brokers advertise the address of `server`, returns their listeners and the
    /// Metadata response that lists them.
    pub(crate) fn shared_listeners(
        &self,
        server: Endpoint,
    ) -> Option<(&MetadataSnapshot, Vec<&Listener>)> {
        let snapshot = self.first_listing(server)?;
        let mut listeners = snapshot.listeners_at(server);
        listeners.sort_by_key(|listener| &listener.host);
        let mut by_host = listeners.chunk_by(|a, b| a.host == b.host);
        Some((snapshot, by_host.find(|same| same.len() > 1)?.to_vec()))
    }

    /// The broker at `server`; `None` if several brokers may have that address. `time` selects the
    /// cluster, in case one cluster replaced another at the address.
    pub(crate) fn broker_at(&self, server: Endpoint, time: i64) -> Option<Node> {
        self.with_cluster(self.node_ids.at(server)?, server, time)
    }

    /// The broker that serves connection `n` to `server`. The connection's TLS server name can
    /// identify the broker even if all brokers share the address.
    pub(crate) fn broker_of(&self, n: u32, server: Endpoint, time: i64) -> Option<Node> {
        self.with_cluster(self.node_ids.of_connection(n)?, server, time)
    }

    /// Adds the cluster to the node id of `server`. A server that sent no Metadata and is
    /// advertised by host name belongs to the only cluster that lists its node id with its port.
    fn with_cluster(&self, id: i32, server: Endpoint, time: i64) -> Option<Node> {
        let id = i64::from(id);
        let known = [server, canonical_server(server)]
            .into_iter()
            .map(|server| self.instances.cluster_of(server, time))
            .find(|&cluster| cluster != TopicInstances::UNKNOWN_CLUSTER);
        if let Some(cluster) = known {
            return Some(Node { cluster, id });
        }
        let mut listed =
            (0..self.cluster_ids.len()).map(|cluster| Node { cluster, id }).filter(|node| {
                self.brokers
                    .addresses
                    .get(node)
                    .is_some_and(|addresses| addresses.contains(&(None, server.port)))
            });
        listed.next().filter(|_| listed.next().is_none())
    }
}
