//! Reads who owns what from the assignments in a timeline: for how long each member held its
//! partitions, and which partitions a rebalance left without an owner.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use super::{
    Assigned, AssignmentTarget, Epoch, Event, Group, GroupEventKind, GroupKind, MAX_INITIAL_EPOCH,
    Member, Moment,
    rebalance::{Rebalance, Trigger},
};
use crate::analysis::history::{defaults::CONSUMER_MAX_HEARTBEAT_INTERVAL, periods::Period};
use crate::protocol::schema::error_codes::{
    FENCED_INSTANCE_ID, FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID,
};

/// How long KIP-848 members may take to receive a new assignment: the longest heartbeat interval.
const RECONCILIATION: i64 = CONSUMER_MAX_HEARTBEAT_INTERVAL;

/// The errors with which a coordinator tells a consumer that its membership has ended.
pub(super) const EVICTIONS: [i16; 3] = [UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, FENCED_INSTANCE_ID];

/// The period in which a member holds one assignment.
pub(crate) struct AssignmentPeriod<'g> {
    /// Index into [`Group::members`].
    pub(crate) member: usize,
    pub(crate) period: Period,
    /// The assigned partitions; `None` if they were assigned before the capture began.
    pub(crate) assignment: Option<&'g [Assigned]>,
    pub(crate) n: Option<u32>,
    /// The JoinGroup request with which the member asked for its next assignment.
    pub(crate) rejoin: Option<Moment>,
    /// The exchange in which the member left or learnt of its eviction, if the assignment ended so.
    pub(crate) departure: Option<u32>,
}

/// A generation of a classic group in which the capture shows every member's assignment.
pub(crate) struct GenerationAssignments<'g> {
    pub(crate) period: Period,
    /// The first exchange that shows the generation.
    pub(crate) n: u32,
    /// For each topic, the member that subscribes to it and stays longest.
    pub(crate) subscribers: BTreeMap<&'g str, usize>,
}

/// The periods in which each member held each of its assignments, sorted by start.
pub(crate) fn assignment_periods(group: &Group) -> Vec<AssignmentPeriod<'_>> {
    let earlier = group.members.iter().enumerate().filter(|(_, member)| {
        member.last_request.is_some()
            && member.joins.first().is_none_or(|join| !join.is_new && member.first < join.time)
    });
    let mut assignments: Vec<_> =
        earlier.map(|(member, _)| AssignmentPeriod::new(member, None)).collect();
    let mut latest: HashMap<usize, usize> =
        assignments.iter().map(|assignment| assignment.member).zip(0..).collect();
    let is_classic = group.kind == Some(GroupKind::Classic);
    let mut n_superseded = 0;
    for event in &group.events {
        if let GroupEventKind::Began { epoch } = event.what
            && let Some(epoch) = group.epochs.get(epoch).filter(|_| is_classic)
        {
            for assignment in assignments.iter_mut().skip(n_superseded) {
                assignment.end_by(epoch.settled.unwrap_or(epoch.start));
            }
            n_superseded = assignments.len();
        }
        let Some(member) = event.member else {
            continue;
        };
        if let Some(assignment) = latest.get(&member).and_then(|&idx| assignments.get_mut(idx)) {
            assignment.update(event);
        }
        if event.assignment().is_some() {
            latest.insert(member, assignments.len());
            assignments.push(AssignmentPeriod::new(member, Some(event)));
        }
    }
    for assignment in assignments.iter_mut().filter(|_| is_classic) {
        let member = group.members.get(assignment.member);
        if let Some((replaced, _)) = member.and_then(|member| member.replaced) {
            assignment.end_by(replaced);
        }
        assignment.rejoin = member.and_then(|member| first_join(member, assignment.period));
    }
    assignments
}

impl<'g> AssignmentPeriod<'g> {
    fn new(member: usize, event: Option<&'g Event>) -> AssignmentPeriod<'g> {
        AssignmentPeriod {
            member,
            period: Period::new(event.map_or(i64::MIN, |event| event.time), i64::MAX),
            assignment: event.and_then(Event::assignment),
            n: event.map(|event| event.n),
            rejoin: None,
            departure: None,
        }
    }

    /// The topic name and index of each assigned partition; empty if the assignment was not
    /// captured.
    pub(crate) fn partitions(&self) -> impl Iterator<Item = (&'g str, i32)> + use<'g> {
        partitions(self.assignment.unwrap_or_default())
    }

    /// Ends the period if `event` removes the member from the group or replaces its assignment.
    fn update(&mut self, event: &Event) {
        let is_departure = match &event.what {
            GroupEventKind::Left { .. } => true,
            GroupEventKind::Failed(failure) if EVICTIONS.contains(&failure.code) => true,
            GroupEventKind::Gone { .. } | GroupEventKind::Assigned { .. } => false,
            // A new epoch may complete a revocation that began before the capture.
            GroupEventKind::Moved { .. } if self.assignment.is_none() => false,
            _ if event.assignment().is_some() => false,
            _ => return,
        };
        if is_departure && event.time < self.period.end {
            self.departure = Some(event.n);
        }
        self.end_by(event.time);
    }

    fn end_by(&mut self, time: i64) {
        self.period.end = self.period.end.min(time);
    }
}

fn first_join(member: &Member, period: Period) -> Option<Moment> {
    let n_earlier = member.joins.partition_point(|join| join.time < period.start);
    let join = member.joins.get(n_earlier)?;
    (join.time < period.end).then_some(Moment::new(join.time, join.n))
}

/// The generations of a classic group whose assignments were all captured, in time order.
pub(crate) fn generation_assignments(group: &Group) -> Vec<GenerationAssignments<'_>> {
    let epochs = group.epoch_events().filter(|_| group.kind == Some(GroupKind::Classic));
    let generations = epochs.filter_map(|(epoch_idx, events, end)| {
        let epoch = group.epochs.get(epoch_idx)?;
        let assigned: HashSet<usize> = events
            .iter()
            .filter(|event| event.assignment().is_some())
            .filter_map(|event| event.member)
            .collect();
        if !epoch.is_complete || !epoch.members.iter().all(|idx| assigned.contains(idx)) {
            return None;
        }
        // A static member may have been replaced, and its replacement stays longer.
        let members = epoch.members.iter().filter_map(|&idx| {
            let holder = group.holder(idx, end);
            Some((group.members.get(holder)?.last, holder, group.members.get(idx)?))
        });
        let mut members = Vec::from_iter(members);
        members.sort_by_key(|&(last, ..)| last);
        let mut subscribers = BTreeMap::new();
        for (_, holder, member) in members {
            subscribers.extend(subscription(member, epoch).map(|topic| (topic, holder)));
        }
        let has_left = |event: &&Event| matches!(event.what, GroupEventKind::Left { .. });
        let end = events.iter().find(has_left).map_or(end, |left| left.time);
        Some(GenerationAssignments {
            period: Period::new(epoch.settled?, end),
            n: epoch.n,
            subscribers,
        })
    });
    generations.collect()
}

/// The topics with which a member joined an epoch.
fn subscription<'g>(member: &'g Member, epoch: &Epoch) -> impl Iterator<Item = &'g str> + use<'g> {
    let topics = member.join_at(epoch.start).and_then(|join| join.subscription.as_ref());
    topics.into_iter().flatten().map(|topic| &**topic)
}

/// Fills in [`Rebalance::unowned`] wherever the capture shows every member's assignment.
pub(super) fn add_unowned(group: &Group, rebalances: &mut [Rebalance]) {
    let mut owners = LatestAssignments::default();
    // No response lists the members of a KIP-848 group. All are known only if the capture has the
    // group's start and the trigger of every epoch.
    let mut has_all_members =
        group.epochs.first().is_some_and(|epoch| epoch.number <= MAX_INITIAL_EPOCH);
    for (epoch_idx, events, end) in group.epoch_events() {
        let (Some(epoch), Some(rebalance)) =
            (group.epochs.get(epoch_idx), rebalances.get_mut(epoch_idx))
        else {
            continue;
        };
        has_all_members &= rebalance.trigger != Trigger::Unknown;
        events.iter().for_each(|event| owners.assign(group, event));
        let members = match group.kind {
            Some(GroupKind::Classic) => {
                is_fully_synced(epoch, events).then(|| epoch.members.clone())
            }
            Some(GroupKind::Consumer) if has_all_members => {
                // Listing the members only for an epoch that lasts a heartbeat interval keeps the cost
                // linear, because every member sends a heartbeat in such an epoch.
                let end = owners.by_last_seen.first().map_or(end, |&(last, _)| last.min(end));
                let is_reconciled = end.saturating_sub(epoch.start) >= RECONCILIATION;
                is_reconciled.then(|| owners.by_member.keys().copied().collect())
            }
            _ => None,
        };
        rebalance.unowned = members.and_then(|members| owners.unowned(group, &members, epoch));
        events.iter().for_each(|event| owners.release(group, event));
    }
}

/// Whether a generation's SyncGroup phase ended, with an assignment or an error for every member.
fn is_fully_synced(epoch: &Epoch, events: &[Event]) -> bool {
    let is_outcome = |event: &&Event| match event.what {
        GroupEventKind::Assigned { epoch: number, .. }
        | GroupEventKind::AssignedNothing { epoch: number } => number == epoch.number,
        GroupEventKind::Failed(_) => true,
        _ => false,
    };
    let outcomes = events.iter().filter(is_outcome);
    let answered: HashSet<usize> = outcomes.filter_map(|event| event.member).collect();
    epoch.is_complete
        && epoch.settled.is_some()
        && epoch.members.iter().all(|member_idx| answered.contains(member_idx))
}

/// The last assignment of each member, and every partition that was ever assigned.
#[derive(Default)]
struct LatestAssignments<'g> {
    by_member: HashMap<usize, &'g [Assigned]>,
    /// The time of each current member's last request in the capture, and the member's index.
    by_last_seen: BTreeSet<(i64, usize)>,
    known: BTreeMap<&'g str, BTreeSet<i32>>,
}

impl<'g> LatestAssignments<'g> {
    fn assign(&mut self, group: &Group, event: &'g Event) {
        let Some(assignment) = event.assignment() else {
            return;
        };
        if let Some(member_idx) = event.member
            && let Some(member) = group.members.get(member_idx)
        {
            self.by_member.insert(member_idx, assignment);
            self.by_last_seen.insert((member.last, member_idx));
        }
        for (topic, partition) in partitions(assignment) {
            self.known.entry(topic).or_default().insert(partition);
        }
    }

    fn release(&mut self, group: &Group, event: &Event) {
        if matches!(event.what, GroupEventKind::Left { .. } | GroupEventKind::Gone { .. })
            && let Some(member_idx) = event.member
            && let Some(member) = group.members.get(member_idx)
        {
            self.by_member.remove(&member_idx);
            self.by_last_seen.remove(&(member.last, member_idx));
        }
    }

    /// The partitions of subscribed topics that once had an owner, but are assigned to none of
    /// `members`; `None` if a member's assignment may be missing from the capture.
    fn unowned(&self, group: &Group, members: &[usize], epoch: &Epoch) -> Option<Vec<Assigned>> {
        let mut owned = HashSet::new();
        let mut subscribed = HashSet::new();
        for member_idx in members {
            let member = group.members.get(*member_idx).filter(|member| !member.has_gaps)?;
            owned.extend(partitions(self.by_member.get(member_idx)?));
            subscribed.extend(subscription(member, epoch));
        }
        let topics = self.known.iter().filter(|(topic, _)| subscribed.contains(**topic));
        let unowned = topics.filter_map(|(&topic, known)| {
            let free = known.iter().filter(|&&index| !owned.contains(&(topic, index)));
            let partitions: Vec<i32> = free.copied().collect();
            let of = AssignmentTarget::Topic(topic.into());
            (!partitions.is_empty()).then_some(Assigned { of, partitions })
        });
        Some(unowned.collect())
    }
}

fn partitions(assignment: &[Assigned]) -> impl Iterator<Item = (&str, i32)> {
    let topics = assignment.iter().filter_map(|assigned| match &assigned.of {
        AssignmentTarget::Topic(topic) => Some((&**topic, &assigned.partitions)),
        AssignmentTarget::Subtopology { .. } => None,
    });
    topics.flat_map(|(topic, partitions)| partitions.iter().map(move |&index| (topic, index)))
}
