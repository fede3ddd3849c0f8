//! Explains a group's timeline: why it rebalanced, and what went wrong.

use std::{cmp::Reverse, collections::HashMap, ops::Range};

use super::{
    Group, GroupKind, Member, assignment_periods, loops,
    poll_timeouts::{PollTimeout, poll_timeouts},
    rebalance::Rebalance,
    triggers,
    waits::{MemberWait, waits},
};
use crate::analysis::history::{
    SharedIds,
    offsets::ClientKey,
    periods::{Period, Periods},
};
use crate::protocol::event::Text;
use crate::source::session::Index;

/// The rebalances and faults of a group. Strings from the wire are not escaped.
#[derive(Clone, Debug)]
pub(crate) struct GroupAnalysis<'g> {
    pub(crate) group: &'g Group,
    /// The rebalance that started each of the group's epochs, in the order of the epochs.
    pub(crate) rebalances: Vec<Rebalance>,
    /// The rebalance loops, each as a range of indexes into `rebalances`.
    pub(crate) loops: Vec<Range<usize>>,
    /// The occasions on which a member exceeded `max.poll.interval.ms`, in time order.
    pub(crate) poll_timeouts: Vec<PollTimeout>,
    member_names: Vec<Text>,
}

impl<'g> GroupAnalysis<'g> {
    pub(crate) fn of(group: &'g Group) -> GroupAnalysis<'g> {
        let poll_timeouts = poll_timeouts(group);
        let mut rebalances = triggers::rebalances(group, &poll_timeouts);
        assignment_periods::add_unowned(group, &mut rebalances);
        triggers::mark_second_rounds(group, &mut rebalances);
        GroupAnalysis {
            group,
            loops: loops::find(group, &rebalances),
            rebalances,
            poll_timeouts,
            member_names: member_names(group, &SharedIds::new(group.members.iter().map(client))),
        }
    }

    /// The periods in which the group waited unusually long for one member, sorted by start.
    pub(crate) fn waits(&self, index: &Index) -> Vec<MemberWait> {
        waits(self.group, index)
    }

    /// The periods from the trigger of each classic rebalance to its last assignment.
    pub(crate) fn rebalancing(&self) -> Periods {
        self.rebalances
            .iter()
            .zip(&self.group.epochs)
            .filter_map(|(rebalance, epoch)| {
                Some(Period::new(
                    rebalance.time.min(epoch.asked?),
                    epoch.settled.unwrap_or(epoch.start),
                ))
            })
            .collect()
    }

    /// Whether the group was in a rebalance loop at `time`.
    pub(crate) fn is_in_loop(&self, time: i64) -> bool {
        let epoch = self
            .group
            .epochs
            .partition_point(|epoch| epoch.start < time)
            .min(self.group.epochs.len().saturating_sub(1));
        let next = self.loops.partition_point(|range| range.end <= epoch);
        self.loops.get(next).is_some_and(|range| range.contains(&epoch))
    }

    /// A member's client id. If members share it, the end of the host follows, and then `#1`, `#2` and
    /// so on if they share that too.
    pub(crate) fn member_name(&self, member: usize) -> Text {
        self.member_names.get(member).cloned().unwrap_or_default()
    }

    /// The name of each member in JSON, which has the host apart.
    pub(crate) fn names_without_hosts(&self) -> Vec<Text> {
        member_names(self.group, &SharedIds::default())
    }

    /// A one-line description of what triggered the rebalance.
    pub(crate) fn cause(&self, rebalance: &Rebalance) -> Text {
        let member = rebalance.member.map(|member_idx| self.member_name(member_idx));
        rebalance.trigger.describe(member.unwrap_or_default())
    }

    /// Counts rebalances by trigger and client id, the most frequent first.
    pub(crate) fn count_causes(&self, rebalances: &[Rebalance]) -> Vec<(Text, usize)> {
        let mut counts: HashMap<Text, usize> = HashMap::new();
        for rebalance in rebalances {
            let member = rebalance.member.and_then(|member_idx| self.group.members.get(member_idx));
            let client = member.map_or("", |member| member.client());
            *counts.entry(rebalance.trigger.describe(Text::name(client))).or_default() += 1;
        }
        let mut counts: Vec<_> = counts.into_iter().collect();
        counts.sort_by(|a, b| (Reverse(a.1), &a.0).cmp(&(Reverse(b.1), &b.0)));
        counts
    }

    /// The number of rebalances, apart from the group's start-up. A classic group starts again at generation 1.
    pub(crate) fn n_rebalances(&self) -> usize {
        let first = self.rebalances.first();
        let is_start_up = first.is_some_and(|first| first.is_start_up(self.group));
        let n_new_runs = self.group.epochs.iter().skip(1).filter(|epoch| epoch.number == 1).count();
        let n_new_runs = if self.group.kind == Some(GroupKind::Classic) { n_new_runs } else { 0 };
        self.rebalances.len().saturating_sub(usize::from(is_start_up) + n_new_runs)
    }

    /// The number of partitions without an owner in the last epoch whose assignments are known.
    pub(crate) fn n_unowned(&self) -> usize {
        let mut known = self.rebalances.iter().filter_map(|rebalance| rebalance.unowned.as_ref());
        let topics = known.next_back().into_iter().flatten();
        topics.map(|topic| topic.partitions.len()).sum()
    }
}

fn member_names(group: &Group, shared: &SharedIds) -> Vec<Text> {
    let names = Vec::from_iter(group.members.iter().map(|member| shared.text(client(member))));
    // For each name: how many members have it, and how many of them are numbered so far.
    let mut counts: HashMap<&Text, (usize, usize)> = HashMap::new();
    for name in &names {
        counts.entry(name).or_default().0 += 1;
    }
    let numbered = names.iter().map(|name| match counts.get_mut(name) {
        Some((2.., nth)) => {
            *nth += 1;
            name.clone() + format!("#{nth}")
        }
        _ => name.clone(),
    });
    numbered.collect()
}

fn client(member: &Member) -> ClientKey<'_> {
    ClientKey { id: member.client(), address: member.host }
}
