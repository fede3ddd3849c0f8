//! Lists what changed during a capture: brokers, topics, leaders, replicas and group members.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use foldhash::HashMap;

use super::{
    groups::{Event, Group, GroupEventKind, Member},
    offsets::Offsets,
    topology::{AdminOperation, Node, PartitionState, Topic, TopicPartition, Topology},
};
use crate::protocol::event::{SECOND, Text};

/// All changes to brokers, topics, partitions and groups, in time order.
#[derive(Default)]
pub(crate) struct Changes {
    pub(crate) all: Vec<Change>,
    /// For each broker, topic, partition or group, the ascending indexes of its changes in `all`.
    /// The key of a group includes its cluster.
    by_subject: HashMap<(Subject, Option<usize>), Vec<usize>>,
}

/// A change to a broker, topic, partition or group, dated by the first exchange that shows it. A
/// leader that moves at 10 s and is first named by Metadata at 12 s gives a change at 12 s.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Change {
    pub(crate) time: i64,
    /// The number of the first exchange that shows the change.
    pub(crate) n: u32,
    /// The path of the response field that shows the change, if there is such a field.
    pub(crate) field: Option<String>,
    pub(crate) subject: Subject,
    pub(crate) kind: ChangeKind,
    /// The cluster of a group. The other subjects include their cluster.
    group_cluster: Option<usize>,
}

/// The broker, topic, partition or group that changed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Subject {
    Broker(Node),
    Topic(Topic),
    Partition(TopicPartition),
    Group(Box<str>),
}

/// What changed. Brokers are given by node id, and members by client id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ChangeKind {
    BrokerJoined,
    BrokerLeft,
    Admin(AdminOperation),
    /// Metadata gives the topic's name a new id.
    Recreated,
    PartitionsAdded {
        from: i32,
        to: i32,
    },
    /// No message gives the name of this topic id. The name is inferred from a consumer that
    /// commits by name the offsets that it fetches by id.
    NameInferred(Arc<str>),
    LeaderMoved {
        from: i64,
        to: i64,
    },
    Reassigned(Arc<[i64]>),
    IsrChanged(Arc<[i64]>),
    MemberJoined(String),
    MemberLeft(String),
    MemberVanished(String),
    Rebalanced(i64),
}

/// A topic's partition count whenever new partitions appeared, with the state of the highest
/// partition. The key is the time and exchange number of the response.
type PartitionCounts<'t> = BTreeMap<(i64, u32), (i32, &'t PartitionState)>;

impl Changes {
    pub(super) fn of(topology: &Topology, groups: &[Group], offsets: &Offsets<'_>) -> Changes {
        let mut changes = Changes::default();
        changes.add_brokers(topology);
        changes.add_actions(topology);
        changes.add_topics(topology);
        for (partition, states) in &topology.partitions {
            for (before, now) in
                states.iter().zip(states.iter().skip(1)).filter(|(_, now)| !now.is_stand_in)
            {
                changes.add_state(partition, before, now);
            }
        }
        groups.iter().for_each(|group| changes.add_group(topology, group));
        for inferred in &offsets.inferred {
            let subject = Subject::Topic(offsets.topic(inferred.topic));
            let kind = ChangeKind::NameInferred(Arc::clone(&inferred.id));
            changes.add(inferred.proof.time, inferred.proof.n, None, subject, kind);
        }
        changes.all.sort_by(|a, b| (a.time, a.n, &a.subject).cmp(&(b.time, b.n, &b.subject)));
        for (change_idx, change) in changes.all.iter().enumerate() {
            if !matches!(change.kind, ChangeKind::NameInferred(_)) {
                let key = (change.subject.clone(), change.group_cluster);
                changes.by_subject.entry(key).or_default().push(change_idx);
            }
        }
        changes
    }

    /// The last change to any of `subjects`, or to the topic of a partition, at or before `time`.
    /// Groups are those of `cluster`.
    pub(crate) fn last_before(
        &self,
        subjects: &[Subject],
        cluster: usize,
        time: i64,
    ) -> Option<&Change> {
        let end = self.all.partition_point(|change| change.time <= time);
        let last_of = |subject: &Subject| {
            let group_cluster = matches!(subject, Subject::Group(_)).then_some(cluster);
            let indexes = self.by_subject.get(&(subject.clone(), group_cluster))?;
            let n_earlier = indexes.partition_point(|&change_idx| change_idx < end);
            indexes.get(n_earlier.checked_sub(1)?).copied()
        };
        let topic_changes = subjects.iter().filter_map(|subject| match subject {
            Subject::Partition(partition) => last_of(&Subject::Topic(partition.topic.clone())),
            _ => None,
        });
        self.all.get(subjects.iter().filter_map(last_of).chain(topic_changes).max()?)
    }

    /// Whether partitions were added to a topic.
    pub(crate) fn has_grown(&self, topic: &Topic) -> bool {
        let indexes = self.by_subject.get(&(Subject::Topic(topic.clone()), None));
        let mut changes = indexes.into_iter().flatten().filter_map(|&idx| self.all.get(idx));
        changes.any(|change| matches!(change.kind, ChangeKind::PartitionsAdded { .. }))
    }

    fn add(
        &mut self,
        time: i64,
        n: u32,
        field: Option<String>,
        subject: Subject,
        kind: ChangeKind,
    ) {
        self.all.push(Change { time, n, field, subject, kind, group_cluster: None });
    }

    fn add_brokers(&mut self, topology: &Topology) {
        let mut clusters: HashMap<usize, BTreeSet<Node>> = HashMap::default();
        for snapshot in &topology.snapshots {
            let now: BTreeSet<_> =
                snapshot.listeners().iter().map(|listener| listener.node).collect();
            if now.is_empty() {
                continue;
            }
            let before = clusters.insert(snapshot.cluster(), now.clone());
            for &node in before.iter().flat_map(|before| before.symmetric_difference(&now)) {
                let kind = if now.contains(&node) {
                    ChangeKind::BrokerJoined
                } else {
                    ChangeKind::BrokerLeft
                };
                let field = "Brokers".to_owned();
                self.add(
                    snapshot.time,
                    snapshot.exchange.n,
                    Some(field),
                    Subject::Broker(node),
                    kind,
                );
            }
        }
    }

    fn add_actions(&mut self, topology: &Topology) {
        for action in &topology.actions {
            let cluster = action.cluster;
            let time = action.time;
            let subject = match (&action.operation, action.name.parse()) {
                (AdminOperation::AlterBroker(_), Ok(id)) => Subject::Broker(Node { cluster, id }),
                (AdminOperation::AlterBroker(_), Err(_)) => continue,
                _ => Subject::Topic(topology.topic(cluster, &action.name, time)),
            };
            let kind = ChangeKind::Admin(action.operation.clone());
            self.add(time, action.n, Some(action.field.clone()), subject, kind);
        }
    }

    fn add_topics(&mut self, topology: &Topology) {
        let mut sizes: BTreeMap<&Topic, PartitionCounts<'_>> = BTreeMap::new();
        for (partition, states) in &topology.partitions {
            let Some(first) = states.first() else {
                continue;
            };
            let size = (partition.index.saturating_add(1), first);
            let topic_sizes = sizes.entry(&partition.topic).or_default();
            let largest = topic_sizes.entry((first.time, first.n)).or_insert(size);
            *largest = std::cmp::max_by_key(*largest, size, |size| size.0);
        }
        let is_creation = |change: &&Change| {
            matches!(change.kind, ChangeKind::Admin(AdminOperation::CreateTopic))
        };
        let created: BTreeSet<_> =
            self.all.iter().filter(is_creation).map(|change| change.subject.clone()).collect();
        for (topic, sizes) in sizes {
            let subject = Subject::Topic(topic.clone());
            let mut previous = None;
            for (to, state) in sizes.into_values() {
                let kind = match previous.replace(to) {
                    Some(from) if from < to => ChangeKind::PartitionsAdded { from, to },
                    None if topic.instance.generation > 0 && !created.contains(&subject) => {
                        ChangeKind::Recreated
                    }
                    _ => continue,
                };
                let field = Some(state.field("PartitionIndex"));
                self.add(state.time, state.n, field, subject.clone(), kind);
            }
        }
    }

    /// Records one change between two states of a partition: a new leader, or else new replicas, or
    /// else a new ISR.
    fn add_state(
        &mut self,
        partition: &TopicPartition,
        before: &PartitionState,
        now: &PartitionState,
    ) {
        let old = &before.row;
        let new = &now.row;
        let (field, kind) = if old.leader != new.leader {
            ("LeaderId", ChangeKind::LeaderMoved { from: old.leader, to: new.leader })
        } else if old.replicas != new.replicas {
            ("ReplicaNodes", ChangeKind::Reassigned(new.replicas.clone()))
        } else if old.isr != new.isr {
            ("IsrNodes", ChangeKind::IsrChanged(new.isr.clone()))
        } else {
            return;
        };
        let subject = Subject::Partition(partition.clone());
        self.add(now.time, now.n, Some(now.field(field)), subject, kind);
    }

    fn add_group(&mut self, topology: &Topology, group: &Group) {
        let mut members = BTreeSet::new();
        for event in &group.events {
            let member = event.member.and_then(|idx| group.members.get(idx));
            let name = || member.map_or("a member", |member| member.client()).to_owned();
            let kind = match &event.what {
                // The coordinator gives a new member of a classic group its member id before the
                // member may join.
                GroupEventKind::Named | GroupEventKind::Joined { .. }
                    if is_new(event, member) && members.insert(event.member) =>
                {
                    ChangeKind::MemberJoined(name())
                }
                GroupEventKind::Left { .. } => ChangeKind::MemberLeft(name()),
                GroupEventKind::Gone { .. } => ChangeKind::MemberVanished(name()),
                GroupEventKind::Began { epoch } => match group.epochs.get(*epoch) {
                    Some(epoch) => ChangeKind::Rebalanced(epoch.number),
                    None => continue,
                },
                _ => continue,
            };
            let cluster = match group.coordinators.first() {
                Some(coordinator) if topology.cluster_ids.len() > 1 => {
                    topology.instances.cluster_of(coordinator.endpoint, event.time)
                }
                _ => 0,
            };
            self.all.push(Change {
                time: event.time,
                n: event.n,
                field: None,
                subject: Subject::Group(group.id.clone()),
                kind,
                group_cluster: Some(cluster),
            });
        }
    }
}

/// Whether an event is the result of a member's first request, which tells a new member from one
/// that rejoins. For a join, the member must have first appeared at most 1 s before it sent the
/// request.
fn is_new(event: &Event, member: Option<&Member>) -> bool {
    match event.what {
        GroupEventKind::Joined { waited, .. } => {
            member.is_some_and(|member| member.first >= event.time.saturating_sub(waited + SECOND))
        }
        _ => true,
    }
}

impl ChangeKind {
    /// The name of this kind of change in JSON output.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            ChangeKind::BrokerJoined => "broker-joined",
            ChangeKind::BrokerLeft => "broker-left",
            ChangeKind::Admin(AdminOperation::CreateTopic) | ChangeKind::Recreated => "created",
            ChangeKind::Admin(AdminOperation::DeleteTopic) => "deleted",
            ChangeKind::Admin(AdminOperation::DeleteRecords) => "records-deleted",
            ChangeKind::Admin(_) => "configured",
            ChangeKind::PartitionsAdded { .. } => "partitions-added",
            ChangeKind::NameInferred(_) => "name-inferred",
            ChangeKind::LeaderMoved { .. } => "leader-moved",
            ChangeKind::Reassigned(_) => "reassigned",
            ChangeKind::IsrChanged(_) => "isr-changed",
            ChangeKind::MemberJoined(_) => "member-joined",
            ChangeKind::MemberLeft(_) => "member-left",
            ChangeKind::MemberVanished(_) => "member-vanished",
            ChangeKind::Rebalanced(_) => "rebalanced",
        }
    }
}

impl Subject {
    pub(crate) fn text(&self) -> Text {
        match self {
            Subject::Broker(node) => format!("broker {}", node.id).into(),
            Subject::Topic(topic) => Text::named("topic", &topic.name),
            Subject::Partition(partition) => "partition " + partition.text(),
            Subject::Group(id) => Text::named("group", id),
        }
    }
}

impl ChangeKind {
    /// The words that follow the name of what changed, such as `grew from 3 to 6 partitions`.
    pub(crate) fn text(&self) -> Text {
        use {AdminOperation::*, ChangeKind::*};
        Text::from(match self {
            MemberJoined(member) => return "was joined by " + Text::name(member),
            MemberLeft(member) => return "was left by " + Text::name(member),
            MemberVanished(member) => {
                return "lost " + Text::name(member) + ", which did not leave";
            }
            BrokerJoined => "appeared in Metadata".to_owned(),
            BrokerLeft => "disappeared from Metadata".to_owned(),
            Admin(CreateTopic) => "was created".to_owned(),
            Admin(DeleteTopic) => "was deleted".to_owned(),
            Admin(DeleteRecords) => "had its oldest records deleted on request".to_owned(),
            Admin(AlterTopic(names) | AlterBroker(names)) => {
                format!("was reconfigured ({})", names.join(", "))
            }
            Recreated => "was created again".to_owned(),
            PartitionsAdded { from, to } => format!("grew from {from} to {to} partitions"),
            NameInferred(id) => format!("is inferred to have the id {id}"),
            LeaderMoved { from, to: ..0 } => format!("lost its leader, broker {from}"),
            LeaderMoved { from: ..0, to } => format!("got broker {to} as its leader"),
            LeaderMoved { from, to } => format!("changed its leader from broker {from} to {to}"),
            Reassigned(replicas) => format!("was reassigned to the replicas {replicas:?}"),
            IsrChanged(isr) => format!("changed its in-sync replicas to {isr:?}"),
            Rebalanced(number) => format!("rebalanced to generation or epoch {number}"),
        })
    }
}

impl Change {
    pub(crate) fn text(&self) -> Text {
        self.subject.text() + " " + self.kind.text()
    }
}
