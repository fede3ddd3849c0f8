//! Follows topics through deletion and creation, and partitions through their leaders and replicas.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use uuid::Uuid;

use super::{
    admin::{AdminAction, AdminOperation},
    metadata::{MetadataSnapshot, Node, PartitionRow, TopicRow},
};
use crate::protocol::event::Text;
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

impl TopicPartition {
    pub(crate) fn name_and_index(&self) -> (&str, i32) {
        (&self.topic.name, self.index)
    }
}

impl TopicPartition {
    pub(crate) fn text(&self) -> Text {
        Text::partition(&self.topic.name, self.index)
    }
}

/// The leader and replicas of a partition, with the first Metadata response that reported them.
pub(crate) struct PartitionState {
    pub(crate) n: u32,
    pub(crate) time: i64,
    /// The exchange number of the last Metadata response that reported the same leader and
    /// replicas.
    pub(crate) last_n: u32,
    pub(crate) last_time: i64,
    pub(crate) row: PartitionRow,
    /// Whether it names another leader without an election, as where each client is sent to a broker
    /// in its own zone.
    pub(crate) is_stand_in: bool,
    /// The indexes of the topic and the partition in the first response.
    place: (usize, usize),
}

impl PartitionState {
    pub(crate) fn has_leader(&self) -> bool {
        self.row.leader >= 0
    }

    /// The path of one of the partition's fields in the first Metadata response with this state.
    pub(crate) fn field(&self, name: &str) -> String {
        let (topic_idx, partition_idx) = self.place;
        format!("Topics[{topic_idx}].Partitions[{partition_idx}].{name}")
    }
}

/// The first Metadata response that shows a change of a partition's leader. A negative node id
/// stands for no leader.
#[derive(Clone)]
pub(crate) struct LeaderMove {
    pub(crate) n: u32,
    pub(crate) time: i64,
    pub(crate) partition: TopicPartition,
    pub(crate) from: Node,
    pub(crate) to: Node,
}

/// The history of one topic name in a cluster. Each recreation of the topic begins a generation.
#[derive(Default)]
struct NameHistory {
    /// The times at which the name began to stand for a new topic.
    starts: Vec<i64>,
    exists: bool,
    /// Whether the topic was deleted and has not been seen to be created again.
    awaits_creation: bool,
    id: Option<Uuid>,
}

impl NameHistory {
    fn begin_generation(&mut self, time: i64) {
        self.starts.push(time);
        self.exists = false;
        self.id = None;
    }

    fn apply(&mut self, action: &AdminAction) {
        match (&action.operation, self.starts.last_mut()) {
            (AdminOperation::DeleteTopic, _) => {
                self.begin_generation(action.time);
                self.awaits_creation = true;
            }
            // Brokers serve a deleted topic for a moment longer, so the new topic begins at its
            // creation rather than at the old topic's deletion.
            (AdminOperation::CreateTopic, Some(start)) if self.awaits_creation => {
                *start = action.time;
                self.awaits_creation = false;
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
    let mut histories: HashMap<(usize, Arc<str>), NameHistory> = HashMap::default();
    let mut actions = actions.iter().peekable();
    // Reading a response again changes nothing, unless an action has come in between.
    let mut seen = HashSet::default();
    let snapshots = snapshots.iter().filter(|snapshot| !snapshot.is_repeat);
    for snapshot in snapshots.map(Some).chain([None]) {
        let time = snapshot.map_or(i64::MAX, |snapshot| snapshot.time);
        while let Some(action) = actions.next_if(|action| action.time <= time) {
            let key = (action.cluster, Arc::clone(&action.name));
            histories.entry(key).or_default().apply(action);
            seen.clear();
        }
        let Some(snapshot) = snapshot else { break };
        if !seen.insert(snapshot.body_id()) {
            continue;
        }
        let cluster = snapshot.cluster();
        for topic in snapshot.topics().iter().filter(|row| !row.partitions.is_empty()) {
            let history = histories.entry((cluster, Arc::clone(&topic.name))).or_default();
            if let Some(id) = topic.id.filter(|&id| !instances.by_id.contains_key(&(cluster, id))) {
                if history.id.is_some() {
                    history.begin_generation(time);
                }
                let generation = history.starts.len();
                let instance = TopicInstance { cluster, generation };
                instances.by_id.insert((cluster, id), instance);
                history.id = Some(id);
                history.awaits_creation = false;
            }
            history.exists = true;
        }
    }
    let replaced = histories.into_iter().filter(|(_, history)| !history.starts.is_empty());
    instances.generations = replaced.map(|(key, history)| (key, history.starts)).collect();
}

/// The states of all partitions, and the leader moves in time order.
pub(super) fn partitions(
    snapshots: &[MetadataSnapshot],
    instances: &TopicInstances,
) -> (HashMap<TopicPartition, Vec<PartitionState>>, Vec<LeaderMove>) {
    let mut starts = Vec::from_iter(instances.generations.values().flatten().copied());
    starts.sort_unstable();
    let mut numbers: HashMap<TopicPartition, usize> = HashMap::default();
    let mut partitions: Vec<(TopicPartition, Vec<PartitionState>)> = Vec::new();
    // Equal responses have the same partitions until a topic begins a new generation.
    let mut numbers_by_body: HashMap<(usize, usize), Vec<usize>> = HashMap::default();
    let mut moves = Vec::new();
    for snapshot in snapshots.iter().filter(|snapshot| !snapshot.is_repeat) {
        let key = (snapshot.body_id(), starts.partition_point(|&start| start <= snapshot.time));
        let listed = numbers_by_body.entry(key).or_insert_with(|| {
            let number = |partition| {
                *numbers.entry(partition).or_insert_with_key(|partition| {
                    partitions.push((partition.clone(), Vec::new()));
                    partitions.len() - 1
                })
            };
            snapshot.partitions(instances).map(number).collect()
        });
        for ((place, row), &number) in snapshot.partition_rows().zip(&*listed) {
            if let Some((partition, states)) = partitions.get_mut(number) {
                moves.extend(add_state(states, partition, snapshot, row, place));
            }
        }
    }
    (partitions.into_iter().collect(), moves)
}

/// Adds what a Metadata response says of a partition to its `states`, and returns a change of leader.
fn add_state(
    states: &mut Vec<PartitionState>,
    partition: &TopicPartition,
    snapshot: &MetadataSnapshot,
    row: &PartitionRow,
    place: (usize, usize),
) -> Option<LeaderMove> {
    let (n, time, cluster) = (snapshot.exchange.n, snapshot.time, snapshot.cluster());
    let (mut epoch, mut is_stand_in, mut moved) = (row.epoch, false, None);
    if let Some(last) = states.last_mut() {
        // Old versions of Metadata have no leader epoch. A response with a lower epoch comes from a
        // broker that lags behind, and is ignored.
        let is_same_epoch = epoch.is_some() && epoch == last.row.epoch;
        epoch = epoch.or(last.row.epoch);
        if epoch < last.row.epoch {
            return None;
        }
        if epoch == last.row.epoch && row.has_same_brokers(&last.row) {
            (last.last_n, last.last_time) = (n, time);
            return None;
        }
        let [from, to] = [last.row.leader, row.leader].map(|id| Node { cluster, id });
        // An election raises the epoch, and so does the loss of a leader.
        is_stand_in =
            is_same_epoch && from != to && to.id >= 0 && snapshot.listener(from).is_some();
        if from != to && !is_stand_in {
            moved = Some(LeaderMove { n, time, partition: partition.clone(), from, to });
        }
    }
    let row = PartitionRow { epoch, ..row.clone() };
    states.push(PartitionState { n, time, last_n: n, last_time: time, row, is_stand_in, place });
    moved
}

impl PartitionRow {
    fn has_same_brokers(&self, other: &PartitionRow) -> bool {
        self.leader == other.leader && self.replicas == other.replicas && self.isr == other.isr
    }
}

impl MetadataSnapshot {
    /// The row of each partition, with the indexes of its topic and of itself.
    fn partition_rows(&self) -> impl Iterator<Item = ((usize, usize), &PartitionRow)> {
        self.topics().iter().enumerate().flat_map(|(topic_idx, topic)| {
            topic.partitions.iter().enumerate().map(move |(idx, row)| ((topic_idx, idx), row))
        })
    }

    /// The partition of each of the [`Self::partition_rows`].
    fn partitions(&self, instances: &TopicInstances) -> impl Iterator<Item = TopicPartition> {
        self.topics().iter().flat_map(|topic_row| {
            let topic = self.topic(topic_row, instances);
            let rows = topic_row.partitions.iter();
            rows.map(move |row| TopicPartition { topic: topic.clone(), index: row.index })
        })
    }

    /// The topic that a row of this Metadata response describes.
    pub(crate) fn topic(&self, row: &TopicRow, instances: &TopicInstances) -> Topic {
        let by_id = row.id.and_then(|id| instances.by_id.get(&(self.cluster(), id))).copied();
        let by_name = || instances.named(self.cluster(), &row.name, self.time);
        Topic { name: Arc::clone(&row.name), instance: by_id.unwrap_or_else(by_name) }
    }
}
