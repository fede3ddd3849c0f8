//! The clusters in a capture over time: their brokers and topics, and the leader and replicas of
//! each partition.
//!
//! Invariant: things are identified as Kafka does. A cluster and a topic have an id, and two with the
//! same name or address are not the same.

mod admin;
mod brokers;
mod metadata;
mod topics;

use std::sync::Arc;

use foldhash::HashMap;

pub(crate) use crate::source::session::canonical;
pub(crate) use admin::{AdminAction, AdminOperation};
pub(crate) use brokers::Brokers;
pub(crate) use metadata::{Listener, MetadataSnapshot, Node};
pub(crate) use topics::{LeaderMove, PartitionState, Topic, TopicPartition};

use crate::source::session::{Endpoint, Exchange, Index, Session, TopicInstances};

/// What Metadata responses and administrative requests say about the clusters.
#[derive(Default)]
pub(crate) struct Topology {
    /// The id of each cluster that has one, by its number.
    pub(crate) cluster_ids: Vec<String>,
    /// In time order.
    pub(crate) snapshots: Vec<MetadataSnapshot>,
    pub(crate) brokers: Brokers,
    /// The successive states of each partition.
    pub(crate) partitions: HashMap<TopicPartition, Vec<PartitionState>>,
    /// In time order.
    pub(crate) moves: Vec<LeaderMove>,
    /// The successful ones, in time order.
    pub(crate) actions: Vec<AdminAction>,
    pub(crate) instances: Arc<TopicInstances>,
}

impl Topology {
    pub(crate) fn of(session: &Session, index: &Index) -> Topology {
        let mut instances = TopicInstances::default();
        let (cluster_ids, snapshots) = metadata::snapshots(session, index, &mut instances);
        let actions = admin::actions(session, index, &instances);
        topics::add_generations(&snapshots, &actions, &mut instances);
        let (partitions, moves) = topics::partitions(&snapshots, &instances);
        Topology {
            cluster_ids,
            brokers: Brokers::of(&snapshots),
            snapshots,
            partitions,
            moves,
            actions,
            instances: Arc::new(instances),
        }
    }

    /// Only the clusters and their brokers, which take much less to read.
    pub(crate) fn of_brokers(session: &Session, index: &Index) -> Topology {
        let mut instances = TopicInstances::default();
        let (cluster_ids, snapshots) = metadata::snapshots(session, index, &mut instances);
        Topology {
            cluster_ids,
            brokers: Brokers::of(&snapshots),
            snapshots,
            instances: Arc::new(instances),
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

    /// The topic that had `name` in a cluster at `time`.
    pub(crate) fn topic(&self, cluster: usize, name: &str, time: i64) -> Topic {
        Topic { name: name.into(), instance: self.instances.named(cluster, name, time) }
    }

    /// The views from `time` on.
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
    pub(crate) fn state_at(&self, at: &TopicPartition, time: i64) -> Option<&PartitionState> {
        let states = self.partitions.get(at)?;
        let n_begun = states.partition_point(|state| state.time <= time);
        states.get(n_begun.saturating_sub(1))
    }

    /// The first view that lists a broker at `server`.
    pub(crate) fn first_listing(&self, server: Endpoint) -> Option<&MetadataSnapshot> {
        self.snapshots.get(self.brokers.first_listing(server)?)
    }

    /// The listeners at `server` and their view, if several brokers advertise that one address.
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

    /// The broker at `server`. Among several that Metadata lists with its port, it is the one that
    /// leaves the cluster first after `time`.
    pub(crate) fn broker_at(&self, server: Endpoint, time: i64) -> Option<Node> {
        let listeners = self.first_listing(server)?.listeners_at(server);
        if let [only] = listeners.as_slice() {
            return Some(only.node);
        }
        let departures = listeners.iter().filter_map(|listener| {
            let omitted = self.brokers.first_omission(listener.node, time)?;
            Some((omitted, listener.node))
        });
        departures.min().map(|(_, node)| node)
    }
}
