//! The owner, committed offset and lag of each partition of each group at the end of the capture,
//! as `kafka-consumer-groups.sh --describe` would list them.

use std::collections::{BTreeMap, BTreeSet};

use crate::analysis::history::{
    FetchAttribution, History, OwnershipState, PartitionOwners,
    groups::{Group, GroupAnalysis, GroupKind, assignment_periods},
    offsets::{Consumer, Detail, Ends, Offsets, Position, Progress},
    topology::{Topic, TopicPartition, Topology},
};
use crate::source::session::{Endpoint, Partition};

/// The partitions of one group.
pub(crate) struct GroupOffsets {
    pub(crate) id: Box<str>,
    coordinators: Vec<Endpoint>,
    /// Those that it subscribes to, reads or commits.
    pub(crate) topics: BTreeSet<String>,
    /// The highest lag first. Empty for a share group, which neither owns nor commits them.
    pub(crate) partitions: Vec<PartitionOffsets>,
}

/// One partition of a group.
#[derive(Default)]
pub(crate) struct PartitionOffsets {
    /// As in `orders-0`.
    pub(crate) label: String,
    pub(crate) owner: Owner,
    pub(crate) progress: Progress,
    /// The lag at its first commit and at its last.
    pub(crate) trend: Option<(i64, i64)>,
}

/// The member that owns a partition.
#[derive(Default)]
pub(crate) enum Owner {
    #[default]
    Unknown,
    /// The name of a member, which is the last owner or a subscriber if the state has no owner.
    Current(String, OwnershipState),
    /// The last known owner. Its successor may not have been captured.
    Former(String),
}

impl GroupOffsets {
    /// Whether these are the offsets of `group`. Two clusters can have a group with the same id.
    pub(crate) fn is_of(&self, group: &Group) -> bool {
        let mut coordinators = group.coordinators.iter();
        self.id == group.id && coordinators.all(|it| self.coordinators.contains(&it.endpoint))
    }

    /// The sum of the known lags, and whether that is all of them; `None` if none is known.
    pub(crate) fn lag(&self) -> Option<(i64, bool)> {
        let lags = || self.partitions.iter().map(|row| row.progress.lag());
        let total = lags().flatten().reduce(i64::saturating_add)?;
        Some((total, lags().all(|lag| lag.is_some())))
    }
}

/// Reads the whole capture, because a filter could hide the last commit.
pub(crate) fn group_offsets(history: &History<'_>) -> Vec<GroupOffsets> {
    let (index, topology, groups) = (history.index, &history.topology, history.groups());
    // The end of a log is after the last batch written, which the history's offsets do not measure.
    let offsets = Offsets::collect(history.session, index, topology, &|_| true, Detail::Writes);
    let ownership = FetchAttribution::new(topology, &offsets);
    let mut listed: BTreeMap<&Topic, Vec<i32>> = BTreeMap::new();
    for at in topology.partitions.keys() {
        listed.entry(&at.topic).or_default().push(at.index);
    }
    let mut reader = Reader {
        topology,
        offsets: &offsets,
        ownership: &ownership,
        listed,
        growth: offsets.growth(),
        ends: Ends::new(&offsets),
        end: index.times().map_or(0, |(_, last)| last),
    };
    let duties = PartitionOwners::of_groups(history, &offsets, &ownership);
    let mut duties = duties.iter().peekable();
    let described = groups.iter().map(|group| {
        let own = duties.next_if(|duties| std::ptr::eq(duties.group(), group));
        reader.describe(group, own)
    });
    described.collect()
}

struct Reader<'r, 'a> {
    topology: &'r Topology,
    offsets: &'r Offsets<'a>,
    ownership: &'r FetchAttribution<'a>,
    /// The partitions that Metadata lists for each topic.
    listed: BTreeMap<&'r Topic, Vec<i32>>,
    growth: BTreeMap<Partition, (Position, Position)>,
    ends: Ends<'r, 'a>,
    /// The time of the last exchange.
    end: i64,
}

impl Reader<'_, '_> {
    fn describe(&mut self, group: &Group, duties: Option<&PartitionOwners<'_>>) -> GroupOffsets {
        let analysis = GroupAnalysis::of(group);
        let coordinators: Vec<_> = group.coordinators.iter().map(|it| it.endpoint).collect();
        let cluster = group.cluster(self.topology);
        let mut owners = self.partitions(group, &analysis, cluster);
        let subscribed = group.members.iter().flat_map(|member| &member.topics);
        let mut topics = BTreeSet::from_iter(subscribed.map(ToString::to_string));
        topics.extend(owners.keys().map(|at| at.topic.name.to_string()));
        if group.kind == Some(GroupKind::Share) {
            owners.clear();
        }
        let mut partitions: Vec<_> = owners
            .into_iter()
            .map(|(at, owner)| {
                let topic = self.offsets.reader.number(&at.topic.name, at.topic.instance);
                let (label, index) = (at.to_string(), at.index);
                let Some(partition) = topic.map(|topic| Partition { topic, index }) else {
                    return PartitionOffsets { label, owner, ..PartitionOffsets::default() };
                };
                let progress = self.progress(&group.id, partition);
                PartitionOffsets {
                    label,
                    owner: self.owner(&analysis, duties, partition).unwrap_or_default(),
                    trend: self.trend(&group.id, partition, progress),
                    progress,
                }
            })
            .collect();
        partitions.sort_by_key(|row| std::cmp::Reverse(row.progress.lag()));
        GroupOffsets { id: group.id.clone(), coordinators, topics, partitions }
    }

    /// The partitions that a group reads or should read, with their owners in the last assignments.
    fn partitions(
        &self,
        group: &Group,
        analysis: &GroupAnalysis<'_>,
        cluster: usize,
    ) -> BTreeMap<TopicPartition, Owner> {
        let current = |name: &str| self.topology.topic(cluster, name, i64::MAX);
        let key = |topic, index| {
            let consumer = Consumer::Group(group.id.to_string());
            (consumer, Partition { topic, index })
        };
        let flows = self.ownership.flows.range(key(0, i32::MIN)..=key(usize::MAX, i32::MAX));
        let read = flows.map(|((_, at), _)| self.offsets.identity(*at));
        let read = read.filter(|at| at.topic == current(&at.topic.name));
        let mut all = BTreeMap::from_iter(read.map(|at| (at, Owner::Unknown)));
        for tenure in assignment_periods(group).iter().filter(|it| it.period.end == i64::MAX) {
            for (name, index) in tenure.partitions() {
                let (topic, member) = (current(name), analysis.member_name(tenure.member));
                let owner = Owner::Current(member.to_owned(), OwnershipState::Assigned);
                all.insert(TopicPartition { topic, index }, owner);
            }
        }
        // Members subscribe to whole topics, unlike clients that only commit.
        let subscribed = group.members.iter().filter(|member| member.left.is_none());
        let subscribed = subscribed.flat_map(|member| &member.topics);
        let mut topics = BTreeSet::from_iter(subscribed.map(|name| current(name)));
        if group.kind.is_some() {
            topics.extend(all.keys().map(|at| at.topic.clone()));
        }
        for topic in topics {
            for &index in self.listed.get(&topic).into_iter().flatten() {
                let topic = topic.clone();
                all.entry(TopicPartition { topic, index }).or_default();
            }
        }
        all
    }

    fn progress(&self, group: &str, partition: Partition) -> Progress {
        let key = (Consumer::Group(group.to_owned()), partition);
        let end = self.growth.get(&partition).map(|(_, high)| high.offset);
        let nothing = Default::default();
        let flow = self.ownership.flows.get(&key).unwrap_or(&nothing);
        Progress::of(self.offsets, (partition, end), Some(group), flow)
    }

    fn owner(
        &self,
        analysis: &GroupAnalysis<'_>,
        duties: Option<&PartitionOwners<'_>>,
        partition: Partition,
    ) -> Option<Owner> {
        let last = duties?.of(partition, self.ownership).pop()?;
        let name = analysis.member_name(last.member).to_owned();
        match last.state {
            state if last.period.end > self.end => Some(Owner::Current(name, state)),
            OwnershipState::Unassigned => None,
            _ => Some(Owner::Former(name)),
        }
    }

    fn trend(&mut self, group: &str, partition: Partition, of: Progress) -> Option<(i64, i64)> {
        let (first, last) = of.committed.filter(|(first, last)| first.n != last.n)?;
        let mut lag = |at: Position| {
            let fetcher = self.ownership.fetcher(self.offsets, (group, partition), at.time)?;
            Some(self.ends.sample(fetcher, partition, at)?.lag)
        };
        lag(first).zip(lag(last))
    }
}
