//! Follows partitions from one member of a group to the next.

use std::collections::{HashMap, HashSet};

use super::MIN_WAIT;
use crate::analysis::history::groups::{Assigned, AssignmentTarget, Event, Group, GroupKind, Task};

/// A topic or subtopology, and a partition.
type Partition<'g> = (&'g str, i32);

/// Tracks each member's latest assignment and the events in which members gained partitions.
#[derive(Default)]
pub(super) struct Moves<'g> {
    /// The last assignment of each member.
    owned: HashMap<usize, HashSet<Partition<'g>>>,
    /// The events that gave each partition to a member, in time order.
    gains: HashMap<Partition<'g>, Vec<&'g Event>>,
    /// The events that gave a member any partition.
    all_gains: Vec<&'g Event>,
}

impl<'g> Moves<'g> {
    /// Records a member's assignment, and returns whether the member lost a partition; `None` for
    /// its first captured assignment.
    pub(super) fn assign(
        &mut self,
        member_idx: usize,
        assignment: &'g [Assigned],
        event: &'g Event,
    ) -> Option<bool> {
        let now: HashSet<Partition<'g>> = assignment.iter().flat_map(partitions).collect();
        let before = self.owned.get(&member_idx);
        let mut gained = now
            .iter()
            .filter(|partition| before.is_none_or(|before| !before.contains(*partition)))
            .peekable();
        self.all_gains.extend(gained.peek().map(|_| event));
        for &partition in gained {
            self.gains.entry(partition).or_default().push(event);
        }
        let has_lost = before.map(|before| !before.is_subset(&now));
        self.owned.insert(member_idx, now);
        has_lost
    }

    /// Whether an assignment of the member was captured.
    pub(super) fn knows(&self, member_idx: usize) -> bool {
        self.owned.contains_key(&member_idx)
    }

    /// The event that first gave another member a partition of one that was heard `last` at that time.
    pub(super) fn next_owner(
        &self,
        group: &Group,
        member_idx: usize,
        last: i64,
    ) -> Option<&'g Event> {
        let new_owner = |event: &Event| group.members.get(event.member?);
        let is_share = group.kind == Some(GroupKind::Share);
        let next_gain = |partition: &Partition<'g>| {
            let gains = self.gains.get(partition)?;
            let (earlier, later) = gains.split_at_checked(count_until(gains, last))?;
            let other = earlier.iter().rfind(|event| event.member != Some(member_idx));
            let is_shared = is_share
                && other
                    .and_then(|event| new_owner(event))
                    .is_some_and(|member| member.last > last);
            later.first().filter(|_| !is_shared)
        };
        let gain = match self.owned.get(&member_idx) {
            Some(owned) => {
                owned.iter().filter_map(next_gain).min_by_key(|event| (event.time, event.n))
            }
            None if is_share => None,
            None => self.all_gains.get(count_until(&self.all_gains, last + MIN_WAIT)),
        }?;
        (gain.member != Some(member_idx)).then_some(gain)
    }

    /// The partitions in `gain` that may have been a member's.
    pub(super) fn left_behind(&self, member_idx: usize, gain: &'g Event) -> Vec<(Box<str>, i32)> {
        let owned = self.owned.get(&member_idx);
        let gained = gain.assignment().into_iter().flatten().flat_map(partitions);
        let moved = gained.filter(|partition| owned.is_none_or(|it| it.contains(partition)));
        moved.map(|(topic, index)| (topic.into(), index)).collect()
    }
}

fn count_until(events: &[&Event], time: i64) -> usize {
    events.partition_point(|event| event.time <= time)
}

/// The partitions that a member is to process.
fn partitions(assigned: &Assigned) -> impl Iterator<Item = Partition<'_>> {
    let name = match &assigned.of {
        AssignmentTarget::Topic(topic) => Some(&**topic),
        AssignmentTarget::Subtopology { id, task } => (*task == Task::Active).then_some(&**id),
    };
    assigned.partitions.iter().filter_map(move |&partition| Some((name?, partition)))
}
