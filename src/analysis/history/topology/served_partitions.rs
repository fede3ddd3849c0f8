//! Identifies brokers that advertise host names, by the partitions that they serve.
//!
//! Only a partition's leader accepts writes, and a consumer without a rack fetches only from the
//! leader. So if 10.0.0.7 acknowledges a write to orders-0 while Metadata names broker 2 as its
//! leader, then 10.0.0.7 is broker 2.
//!
//! Invariant: a server that serves the partitions of several brokers, as a proxy may, gets no id.

use std::{collections::BTreeSet, sync::Arc};

use foldhash::HashMap;

use super::{Node, Topic, TopicPartition, Topology, canonical_server};
use crate::protocol::event::SECOND;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Endpoint, Exchange, Index, PartitionReader, PartitionRules, Session};

/// Metadata must name the leader within this time before a request, and no other leader within
/// this time after it. Clients can follow a leader before they refresh Metadata (KIP-951).
const STABLE_LEADER: i64 = 5 * SECOND;

/// For each server and list of topics, only one exchange in this interval is decoded.
const SAMPLE_INTERVAL: i64 = SECOND;

/// The node ids of the servers that their addresses do not identify.
pub(super) fn node_ids(
    topology: &Topology,
    session: &Session,
    index: &Index,
) -> HashMap<Endpoint, i32> {
    let mut leaders: HashMap<Endpoint, BTreeSet<Node>> = index
        .connections()
        .iter()
        .filter(|connection| connection.n_exchanges > 0)
        .map(|connection| canonical_server(connection.server))
        .filter(|&server| {
            !topology.node_ids.has(server) && topology.first_listing(server).is_some()
        })
        .map(|server| (server, BTreeSet::new()))
        .collect();
    leaders.retain(|&server, _| topology.shared_listeners(server).is_none());
    if leaders.is_empty() {
        return HashMap::default();
    }
    let rules = PartitionRules { stops_at_damage: true, ..PartitionRules::default() };
    let mut reader = PartitionReader::new(session, rules).distinguishing(&topology.instances);
    let mut next_samples = HashMap::default();
    for exchange in index.exchanges() {
        let server = canonical_server(exchange.server());
        if exchange.records > 0
            && exchange.latency().is_some_and(|latency| latency < STABLE_LEADER)
            && index.errors(&exchange).is_empty()
            && let Some(nodes) = leaders.get_mut(&server)
        {
            let next_sample = next_samples.entry((server, exchange.topics)).or_insert(i64::MIN);
            if exchange.time() >= *next_sample {
                *next_sample = exchange.time().saturating_add(SAMPLE_INTERVAL);
                nodes.extend(served_leaders(topology, &mut reader, &exchange));
            }
        }
    }
    let identified = leaders.into_iter().filter_map(|(server, nodes)| {
        let node = nodes.first().filter(|_| nodes.len() == 1)?;
        let has_host_name = topology.brokers.addresses.get(node)?.contains(&(None, server.port));
        has_host_name.then_some((server, i32::try_from(node.id).ok()?))
    });
    identified.collect()
}

/// The leaders of the partitions in a successful Produce or Fetch.
fn served_leaders(
    topology: &Topology,
    reader: &mut PartitionReader<'_>,
    exchange: &Exchange,
) -> Vec<Node> {
    // Reads the message that has no records. A forgotten partition of a fetch is not a row.
    let direction = match exchange.api_key() {
        ApiKey::PRODUCE => Direction::Response,
        ApiKey::FETCH => Direction::Request,
        _ => return Vec::new(),
    };
    if reader.read(exchange, direction).has_rack() {
        return Vec::new();
    }
    let leaders = reader.body.rows.iter().filter_map(|row| {
        let name = Arc::clone(reader.topic_name(row.partition)?);
        let topic = Topic { name, instance: reader.instance(row.partition.topic) };
        let partition = TopicPartition { topic, index: row.partition.index };
        let id = leader_by_epoch(topology, &partition, row.leader_epoch, exchange.time())
            .or_else(|| stable_leader(topology, &partition, exchange.time()))?;
        (id >= 0).then_some(Node { cluster: partition.topic.instance.cluster, id })
    });
    leaders.collect()
}

/// The leader at `time`, if epochs prove it however much later Metadata arrives. A broker serves a
/// fetch only in the `expected` leader epoch, and a partition in epoch 0 has had only one leader.
fn leader_by_epoch(
    topology: &Topology,
    partition: &TopicPartition,
    expected: Option<i64>,
    time: i64,
) -> Option<i64> {
    let state = topology.state_at(partition, time)?;
    let epoch = state.row.epoch?;
    let is_first_leader = epoch == 0 && time <= state.last_time;
    expected.map_or(is_first_leader, |expected| expected == epoch).then_some(state.row.leader)
}

fn stable_leader(topology: &Topology, partition: &TopicPartition, time: i64) -> Option<i64> {
    let state = topology.state_at(partition, time)?;
    let later = topology.state_at(partition, time.saturating_add(STABLE_LEADER))?;
    let is_current = (state.time..=state.last_time.saturating_add(STABLE_LEADER)).contains(&time);
    (is_current && later.row.leader == state.row.leader).then_some(state.row.leader)
}
