//! The waits of a classic group. Its coordinator answers no JoinGroup until every member has
//! rejoined, left or timed out, and no SyncGroup until the leader has sent the assignment.

use std::collections::{HashMap, HashSet};

use super::{HEARTBEAT_INTERVAL, Holdup, MIN_WAIT, MemberWait};
use crate::analysis::history::{
    groups::{Epoch, Event, Group, GroupEventKind, Member},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Index, Status};

/// How soon a coordinator completes a rebalance once nothing holds it up, with room for load.
const COMPLETION: i64 = 2 * SECOND;

pub(super) fn waits(group: &Group, index: &Index) -> Vec<MemberWait> {
    let finder = Finder::new(group, index);
    let mut waits = Vec::new();
    let mut since = i64::MIN;
    for epoch in &group.epochs {
        waits.extend(finder.before(epoch, since));
        since = epoch.start;
    }
    waits.extend(finder.unfinished(since));
    // A member's leave may lie in a gap.
    waits.retain(|wait| {
        let member = wait.member.and_then(|at| group.members.get(at));
        wait.holdup != Holdup::Session || member.is_some_and(|member| !member.has_gaps)
    });
    let generations = group.epoch_events();
    waits.extend(generations.filter_map(|(epoch, events, _)| finder.for_leader(epoch, events)));
    waits
}

struct Finder<'g> {
    group: &'g Group,
    index: &'g Index,
    /// The members whose requests were captured, in order of when they last took part.
    by_end: Vec<(i64, usize, &'g Member)>,
}

/// The join phase of a rebalance.
struct Round {
    /// The start of the previous generation.
    since: i64,
    /// From the first JoinGroup request to the responses, or to the end of the capture.
    period: Period,
    joined: HashSet<usize>,
}

impl<'g> Finder<'g> {
    fn new(group: &'g Group, index: &'g Index) -> Finder<'g> {
        // The start of a generation renews the sessions of its members.
        let renewed: HashMap<usize, i64> = group
            .epochs
            .iter()
            .flat_map(|epoch| epoch.members.iter().map(|&at| (at, epoch.start + 1)))
            .collect();
        let members = group.members.iter().enumerate();
        let ends = members.filter_map(|(at, member)| {
            let last = member.last_accepted()?.max(renewed.get(&at).copied().unwrap_or(i64::MIN));
            Some((member.left.unwrap_or(last), at, member))
        });
        let mut by_end = Vec::from_iter(ends);
        by_end.sort_by_key(|&(end, ..)| end);
        Finder { group, index, by_end }
    }

    /// The wait that ended with the start of a generation.
    fn before(&self, epoch: &Epoch, since: i64) -> Option<MemberWait> {
        let round = Round {
            since,
            period: Period::new(epoch.asked?, epoch.start),
            joined: epoch.members.iter().copied().collect(),
        };
        let joins = epoch.members.iter().filter_map(|&at| {
            let member = self.group.members.get(at)?;
            Some((member.join_at(epoch.start)?, at, member))
        });
        let joins = Vec::from_iter(joins.filter(|(join, ..)| join.time > since));
        let (first, ..) = joins.iter().min_by_key(|(join, ..)| join.time)?;
        let &(last, last_at, last_member) = joins.iter().max_by_key(|(join, ..)| join.time)?;
        let after_last = epoch.start - last.time;
        let is_long = round.duration() >= MIN_WAIT;
        let (holdup, member) =
            if is_long && after_last <= COMPLETION && last_member.first < round.period.start {
                (Holdup::Rejoin, Some(last_at))
            } else if let Some(holder) = self.absent_holder(&round) {
                holder
            } else if is_long && after_last > HEARTBEAT_INTERVAL && epoch.number > 1 {
                // While members keep arriving, an empty group extends its initial delay.
                (Holdup::Unseen, None)
            } else {
                return self.takeover(&round, epoch);
            };
        Some(MemberWait { period: round.period, is_over: true, n: first.n, member, holdup })
    }

    /// The wait of the JoinGroup requests that are still open when the capture ends.
    fn unfinished(&self, since: i64) -> Option<MemberWait> {
        let events = &self.group.events;
        let later = events.get(events.partition_point(|event| event.time <= since)..)?;
        let is_open = |event: &&Event| {
            let exchange = self.index.exchange(event.n as usize);
            let unanswered = exchange.filter(|it| it.status == Status::Unanswered);
            let connection = unanswered.and_then(|it| self.index.connection(it.connection));
            matches!(event.what, GroupEventKind::Asked { .. })
                && connection.is_some_and(|it| {
                    it.counts.b.packets > 0 && it.counts.a.close.or(it.counts.b.close).is_none()
                })
        };
        let open: Vec<_> = later.iter().filter(is_open).collect();
        let (first, (_, end)) = open.first().zip(self.index.times())?;
        let round = Round {
            since,
            period: Period::new(first.time, end),
            joined: open.iter().filter_map(|event| event.member).collect(),
        };
        let (holdup, member) = (round.duration() >= MIN_WAIT)
            .then(|| self.absent_holder(&round).unwrap_or((Holdup::Unseen, None)))?;
        Some(MemberWait { period: round.period, is_over: false, n: first.n, member, holdup })
    }

    /// The member that did not join, and whose membership lasted as long as the round.
    fn absent_holder(&self, round: &Round) -> Option<(Holdup, Option<usize>)> {
        let end = round.period.end;
        self.absent(round).find_map(|(last, at, member)| {
            let (holdup, min_wait) = match member.left {
                Some(left) if end - left > COMPLETION => return None,
                _ if end - last <= HEARTBEAT_INTERVAL => (Holdup::Rejoin, MIN_WAIT),
                // In a gap, it may have been heard later than the capture shows.
                _ if !member.has_gaps
                    && expiry(member, last).is_some_and(|it| it < end - COMPLETION) =>
                {
                    return None;
                }
                // Without its timeout, only a wait that nothing else explains points to it.
                _ if member.session_timeout_ms.is_none() => (Holdup::Session, MIN_WAIT),
                _ => (Holdup::Session, HEARTBEAT_INTERVAL),
            };
            (round.duration() >= min_wait).then_some((holdup, Some(at)))
        })
    }

    /// The wait of a silent member's partitions, if its expiry started the round. A static member
    /// keeps its partitions on purpose.
    fn takeover(&self, round: &Round, epoch: &Epoch) -> Option<MemberWait> {
        let joined = round.joined.iter();
        let oldest = joined.filter_map(|&at| Some(self.group.members.get(at)?.first)).min()?;
        let (last, at, _) = self.absent(round).find(|&(last, _, member)| {
            let is_timely = |expiry: i64| {
                (-COMPLETION..=MIN_WAIT).contains(&epoch.start.saturating_sub(expiry))
            };
            member.left.is_none()
                && member.instance_id.is_none()
                && !member.has_gaps
                && !member.progress.is_empty()
                && oldest < last + HEARTBEAT_INTERVAL
                && epoch.start - last >= MIN_WAIT
                && expiry(member, last).is_none_or(is_timely)
        })?;
        Some(MemberWait {
            period: Period::new(last, epoch.start),
            is_over: true,
            n: epoch.n,
            member: Some(at),
            holdup: Holdup::Takeover,
        })
    }

    /// The members of the previous generation that did not join in a round, the latest first.
    fn absent<'f>(
        &'f self,
        round: &'f Round,
    ) -> impl Iterator<Item = (i64, usize, &'g Member)> + 'f {
        let until = |time: i64| self.by_end.partition_point(|&(end, ..)| end <= time);
        let ended = self.by_end.get(until(round.since)..until(round.period.end));
        let joined = round.joined.iter();
        let instances: HashSet<&str> =
            joined.filter_map(|&at| self.group.members.get(at)?.instance_id.as_deref()).collect();
        let ended = ended.unwrap_or_default().iter().rev().copied();
        ended.filter(move |(_, at, member)| {
            let is_replaced =
                member.instance_id.as_deref().is_some_and(|id| instances.contains(id));
            !round.joined.contains(at) && !is_replaced
        })
    }

    /// The wait between the start of a generation and its first answer to a SyncGroup.
    fn for_leader(&self, epoch: usize, events: &[Event]) -> Option<MemberWait> {
        let epoch = self.group.epochs.get(epoch)?;
        let syncs = events.iter().filter_map(|event| {
            let exchange = self.index.exchange(event.n as usize)?;
            (exchange.api_key() == ApiKey::SYNC_GROUP).then_some((event, exchange.time()))
        });
        let syncs = Vec::from_iter(syncs);
        let &(first, sent) = syncs.first()?;
        let leader = self.group.members.get(epoch.leader?)?;
        // Otherwise the time was the coordinator's, or that of a follower which asked late.
        let is_leader_late = match syncs.iter().find(|(event, _)| event.member == epoch.leader) {
            Some(&(_, sent)) => sent - epoch.start >= MIN_WAIT,
            None => first.time - sent >= MIN_WAIT,
        };
        let is_late = is_leader_late && !leader.has_gaps && first.time - epoch.start >= MIN_WAIT;
        is_late.then_some(MemberWait {
            period: Period::new(epoch.start, first.time),
            is_over: true,
            n: first.n,
            member: epoch.leader,
            holdup: Holdup::Sync,
        })
    }
}

impl Round {
    fn duration(&self) -> i64 {
        self.period.length()
    }
}

/// When the session of a member that was last heard at `last` ends.
fn expiry(member: &Member, last: i64) -> Option<i64> {
    let timeout = member.session_timeout_ms?.saturating_mul(MILLISECOND);
    Some(last.saturating_add(timeout))
}
