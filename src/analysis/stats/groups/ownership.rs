//! Finds the partitions that a rebalance leaves without an owner.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use super::{
    Assigned, AssignmentTarget, Epoch, Event, Group, GroupEventKind, GroupKind,
    rebalance::{Rebalance, Trigger},
};

/// How long members may take to reconcile an assignment: `group.consumer.max.heartbeat.interval.ms`.
const RECONCILIATION: i64 = 15_000_000_000;

/// The highest epoch in which a KIP-848 group can have its first member.
const MAX_INITIAL_EPOCH: i64 = 2;

/// Fills in [`Rebalance::unowned`] wherever the capture shows every member's assignment.
pub(super) fn add_unowned(group: &Group, rebalances: &mut [Rebalance]) {
    let mut owners = Owners::default();
    // No response lists the members of a KIP-848 group. All are known only if the capture has the
    // group's start and the trigger of every epoch.
    let mut has_all_members = (group.epochs.first()).is_some_and(|e| e.number <= MAX_INITIAL_EPOCH);
    let is_start = |event: &Event| matches!(event.what, GroupEventKind::Began { .. });
    let mut periods = group.events.chunk_by(|_, next| !is_start(next)).peekable();
    while let Some(events) = periods.next() {
        let Some(GroupEventKind::Began { epoch: at }) = events.first().map(|event| &event.what)
        else {
            continue;
        };
        let (Some(epoch), Some(rebalance)) = (group.epochs.get(*at), rebalances.get_mut(*at))
        else {
            continue;
        };
        let next = periods.peek().and_then(|events| events.first());
        let end = next.map_or(i64::MAX, |event| event.time);
        has_all_members &= rebalance.trigger != Trigger::Unknown;
        events.iter().for_each(|event| owners.assign(event));
        let members = match group.kind {
            Some(GroupKind::Classic) => {
                is_fully_synced(epoch, events).then(|| epoch.members.clone())
            }
            Some(GroupKind::Consumer) if has_all_members => {
                let members: Vec<usize> = owners.by_member.keys().copied().collect();
                let all = members.iter().filter_map(|&at| group.members.get(at));
                let end = all.map(|member| member.last).fold(end, i64::min);
                (end.saturating_sub(epoch.start) >= RECONCILIATION).then_some(members)
            }
            _ => None,
        };
        rebalance.unowned = members.and_then(|members| owners.unowned(group, &members, epoch));
        events.iter().for_each(|event| owners.release(event));
    }
}

/// Whether the generation was assigned, and each member received either its part or an error.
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
        && epoch.members.iter().all(|at| answered.contains(at))
}

/// The last assignment of each member, and every partition that was ever assigned.
#[derive(Default)]
struct Owners<'g> {
    by_member: HashMap<usize, &'g [Assigned]>,
    known: BTreeMap<&'g str, BTreeSet<i32>>,
}

impl<'g> Owners<'g> {
    fn assign(&mut self, event: &'g Event) {
        let assignment: &[Assigned] = match &event.what {
            GroupEventKind::Joined {
                assignment: Some(assignment),
                ..
            }
            | GroupEventKind::Assigned {
                assignment: Some(assignment),
                ..
            }
            | GroupEventKind::Moved {
                assignment: Some(assignment),
                ..
            } => assignment,
            GroupEventKind::AssignedNothing { .. } => &[],
            _ => return,
        };
        self.by_member
            .extend(event.member.map(|at| (at, assignment)));
        for (topic, partition) in partitions(assignment) {
            self.known.entry(topic).or_default().insert(partition);
        }
    }

    fn release(&mut self, event: &Event) {
        if let (GroupEventKind::Left { .. } | GroupEventKind::Gone { .. }, Some(member)) =
            (&event.what, event.member)
        {
            self.by_member.remove(&member);
        }
    }

    /// The known partitions of subscribed topics that none of `members` has.
    fn unowned(&self, group: &Group, members: &[usize], epoch: &Epoch) -> Option<Vec<Assigned>> {
        let (mut owned, mut subscribed) = (HashSet::new(), HashSet::new());
        for at in members {
            let member = group.members.get(*at).filter(|member| !member.has_gaps)?;
            owned.extend(partitions(self.by_member.get(at)?));
            let topics = member
                .join_at(epoch.start)
                .and_then(|join| join.subscription.as_ref());
            subscribed.extend(topics.into_iter().flatten().map(|topic| &**topic));
        }
        let topics = self
            .known
            .iter()
            .filter(|(topic, _)| subscribed.contains(**topic));
        let unowned = topics.filter_map(|(&topic, known)| {
            let free = known.iter().filter(|&&at| !owned.contains(&(topic, at)));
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
    topics.flat_map(|(topic, partitions)| partitions.iter().map(move |&at| (topic, at)))
}
