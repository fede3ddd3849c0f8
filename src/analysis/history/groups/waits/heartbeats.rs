//! Finds the partitions of a consumer, share or Streams group that waited for one member. The
//! coordinator moves a partition only when the owner has acknowledged the revocation, left or timed
//! out; the other partitions are not held up.

use std::collections::{HashMap, HashSet};

use super::{Holdup, MIN_WAIT, MemberWait};
use crate::analysis::history::{
    defaults::{
        CONSUMER_HEARTBEAT_INTERVAL, CONSUMER_MAX_HEARTBEAT_INTERVAL, CONSUMER_MAX_SESSION_TIMEOUT,
    },
    groups::{Assigned, AssignmentTarget, Event, Group, GroupEventKind, GroupKind, Member, Task},
    periods::Period,
};
use crate::source::session::Index;

/// The longest time from a member's last heartbeat until another member has its partitions: the
/// longest session timeout, plus the wait for the heartbeat that delivers the assignment.
const MAX_TAKEOVER: i64 = CONSUMER_MAX_SESSION_TIMEOUT + CONSUMER_MAX_HEARTBEAT_INTERVAL;

/// A topic or subtopology, and a partition.
type Partition<'g> = (&'g str, i32);

pub(super) fn waits(group: &Group, index: &Index) -> Vec<MemberWait> {
    let mut waits = Vec::new();
    let mut moves = Moves::default();
    for event in &group.events {
        let (Some(member_idx), Some(assignment)) = (event.member, event.assignment()) else {
            continue;
        };
        let has_lost = moves.assign(member_idx, assignment, event);
        let member = group.members.get(member_idx).filter(|member| !member.has_gaps);
        if group.kind != Some(GroupKind::Share) {
            waits.extend(member.and_then(|member| revocation(member, event, has_lost)));
        }
    }
    let end = index.times().map_or(i64::MIN, |(_, end)| end);
    for (member_idx, member) in group.members.iter().enumerate() {
        waits.extend(moves.takeover(group, member_idx, end));
        let withheld = member.withheld.iter();
        waits.extend(withheld.filter(|wait| wait.duration() >= MIN_WAIT).cloned());
    }
    waits
}

/// The wait for a member to acknowledge a revocation, which is a smaller assignment in an unchanged
/// member epoch. `has_lost` says whether the assignment in `event` took partitions from the member;
/// it is `None` if the previous assignment was not captured.
fn revocation(member: &Member, event: &Event, has_lost: Option<bool>) -> Option<MemberWait> {
    let GroupEventKind::Moved { from, to, .. } = event.what else {
        return None;
    };
    let reports = &member.ownership_reports;
    let n_earlier = reports.partition_point(|report| report.time < event.time);
    let acknowledged = reports.get(n_earlier).map(|report| report.time);
    // A coordinator repeats the unchanged assignment when a heartbeat request has all its fields.
    let is_repeated = n_earlier
        .checked_sub(1)
        .and_then(|idx| reports.get(idx))
        .is_some_and(|report| report.n == event.n);
    let is_revocation = has_lost.unwrap_or(acknowledged.is_some() && !is_repeated);
    let last = member.last_accepted()?;
    let wait = MemberWait {
        period: Period::new(event.time, acknowledged.map_or(last, |time| time.min(last))),
        is_over: acknowledged.is_some() || member.left.is_some() || last < member.last,
        n: event.n,
        member: event.member,
        holdup: Holdup::Revocation,
    };
    (from == Some(to) && is_revocation && wait.duration() >= MIN_WAIT).then_some(wait)
}

/// Tracks each member's latest assignment and the events in which members gained partitions.
#[derive(Default)]
struct Moves<'g> {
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
    fn assign(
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

    /// The period from a member's last heartbeat until its partitions went to another member that
    /// was already waiting in the group.
    fn takeover(&self, group: &Group, member_idx: usize, capture_end: i64) -> Option<MemberWait> {
        let member = group.members.get(member_idx)?;
        let last = member.last_accepted()?;
        if member.left.is_some()
            || member.has_gaps
            || capture_end - last <= CONSUMER_MAX_HEARTBEAT_INTERVAL
        {
            return None;
        }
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
        let was_waiting = gain.member != Some(member_idx)
            && gain.time - new_owner(gain)?.first > CONSUMER_HEARTBEAT_INTERVAL;
        (was_waiting && (MIN_WAIT..=MAX_TAKEOVER).contains(&(gain.time - last))).then_some(
            MemberWait {
                period: Period::new(last, gain.time),
                is_over: true,
                n: gain.n,
                member: Some(member_idx),
                holdup: Holdup::Takeover,
            },
        )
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
