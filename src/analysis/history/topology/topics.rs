//! Follows topics through deletion and creation, and partitions through their leaders and replicas.

use std::{fmt, sync::Arc};

use foldhash::HashMap;
use uuid::Uuid;

use super::{
    admin::{AdminAction, AdminOperation},
    metadata::{MetadataSnapshot, Node, PartitionRow, TopicRow},
};
use crate::source::session::{TopicInstance, TopicInstances};

/// A topic of one cluster, from its creation to its deletion.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Topic {
    pub(crate) name: Arc<str>,
    pub(crate) instance: TopicInstance,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct TopicPartition {
    pub(crate) topic: Topic,
    pub(crate) index: i32,
}

impl fmt::Display for TopicPartition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.topic.name, self.index)
    }
}

/// A leader and replicas, from the first Metadata response that reported them.
pub(crate) struct PartitionState {
    pub(crate) n: u32,
    pub(crate) time: i64,
    /// The last response that reported them.
    pub(crate) last_n: u32,
    pub(crate) last_time: i64,
    pub(crate) row: PartitionRow,
    /// The indexes of the topic and the partition in the first response.
    place: (usize, usize),
}

impl PartitionState {
    pub(crate) fn has_leader(&self) -> bool {
        self.row.leader >= 0
    }

    /// The path of one of its fields in the response.
    pub(crate) fn field(&self, name: &str) -> String {
        let (topic_idx, partition_idx) = self.place;
        format!("Topics[{topic_idx}].Partitions[{partition_idx}].{name}")
    }
}

/// The first report of a partition's new leader, whose id is negative if there is none.
pub(crate) struct LeaderMove {
    pub(crate) n: u32,
    pub(crate) time: i64,
    pub(crate) partition: TopicPartition,
    pub(crate) from: Node,
    pub(crate) to: Node,
}

/// What is known of the latest topic with some name.
#[derive(Default)]
struct Life {
    /// When each generation after the first began.
    starts: Vec<i64>,
    exists: bool,
    /// Whether the generation began with a deletion, and no creation has been seen since.
    awaits_creation: bool,
    id: Option<Uuid>,
}

impl Life {
    fn begin_generation(&mut self, time: i64) {
        self.starts.push(time);
        (self.exists, self.id) = (false, None);
    }

    fn apply(&mut self, action: &AdminAction) {
        match (&action.operation, self.starts.last_mut()) {
            (AdminOperation::DeleteTopic, _) => {
                self.begin_generation(action.time);
                self.awaits_creation = true;
            }
            // Brokers serve a deleted topic for a moment longer.
            (AdminOperation::CreateTopic, Some(start)) if self.awaits_creation => {
                (*start, self.awaits_creation) = (action.time, false);
            }
            (AdminOperation::CreateTopic, _) if self.exists => self.begin_generation(action.time),
            _ => {}
        }
    }
}

/// Finds where a name begins to stand for another topic: at a deletion, a creation or a new id.
pub(super) fn add_generations(
    snapshots: &[MetadataSnapshot],
    actions: &[AdminAction],
    instances: &mut TopicInstances,
) {
    let mut lives: HashMap<(usize, Arc<str>), Life> = HashMap::default();
    let mut actions = actions.iter().peekable();
    let snapshots = snapshots.iter().filter(|snapshot| !snapshot.is_repeat);
    for snapshot in snapshots.map(Some).chain([None]) {
        let time = snapshot.map_or(i64::MAX, |snapshot| snapshot.time);
        while let Some(action) = actions.next_if(|action| action.time <= time) {
            let key = (action.cluster, Arc::clone(&action.name));
            lives.entry(key).or_default().apply(action);
        }
        let Some(snapshot) = snapshot else { break };
        let cluster = snapshot.cluster();
        for topic in snapshot.topics().iter().filter(|row| !row.partitions.is_empty()) {
            let life = lives.entry((cluster, Arc::clone(&topic.name))).or_default();
            if let Some(id) = topic.id.filter(|&id| !instances.by_id.contains_key(&(cluster, id))) {
                if life.id.is_some() {
                    life.begin_generation(time);
                }
                let generation = life.starts.len();
                let instance = TopicInstance { cluster, generation };
                instances.by_id.insert((cluster, id), instance);
                (life.id, life.awaits_creation) = (Some(id), false);
            }
            life.exists = true;
        }
    }
    let replaced = lives.into_iter().filter(|(_, life)| !life.starts.is_empty());
    instances.generations = replaced.map(|(key, life)| (key, life.starts)).collect();
}

/// The states of all partitions, and the leader moves in time order.
pub(super) fn partitions(
    snapshots: &[MetadataSnapshot],
    instances: &TopicInstances,
) -> (HashMap<TopicPartition, Vec<PartitionState>>, Vec<LeaderMove>) {
    let mut partitions: HashMap<_, Vec<PartitionState>> = HashMap::default();
    let mut moves = Vec::new();
    for snapshot in snapshots.iter().filter(|snapshot| !snapshot.is_repeat) {
        let (n, time, cluster) = (snapshot.exchange.n, snapshot.time, snapshot.cluster());
        for (topic_idx, of_topic) in snapshot.topics().iter().enumerate() {
            let topic = snapshot.topic(of_topic, instances);
            for (partition_idx, row) in of_topic.partitions.iter().enumerate() {
                let (topic, index) = (topic.clone(), row.index);
                let partition = TopicPartition { topic, index };
                let states = partitions.entry(partition.clone()).or_default();
                let mut row = row.clone();
                if let Some(last) = states.last_mut() {
                    // Older versions have no epoch, and a broker that lags behind reports an old one.
                    row.epoch = row.epoch.or(last.row.epoch);
                    if row.epoch < last.row.epoch {
                        continue;
                    }
                    if row == last.row {
                        (last.last_n, last.last_time) = (n, time);
                        continue;
                    }
                    let [from, to] = [last.row.leader, row.leader].map(|id| Node { cluster, id });
                    moves.extend((from != to).then_some(LeaderMove {
                        n,
                        time,
                        partition,
                        from,
                        to,
                    }));
                }
                states.push(PartitionState {
                    n,
                    time,
                    last_n: n,
                    last_time: time,
                    row,
                    place: (topic_idx, partition_idx),
                });
            }
        }
    }
    (partitions, moves)
}

impl MetadataSnapshot {
    /// The topic that one of its rows describes.
    pub(crate) fn topic(&self, row: &TopicRow, instances: &TopicInstances) -> Topic {
        let by_id = row.id.and_then(|id| instances.by_id.get(&(self.cluster(), id))).copied();
        let by_name = || instances.named(self.cluster(), &row.name, self.time);
        Topic { name: Arc::clone(&row.name), instance: by_id.unwrap_or_else(by_name) }
    }
}
