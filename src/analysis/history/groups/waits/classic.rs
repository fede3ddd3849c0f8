//! Finds the rebalances of a classic group that waited for one member. The coordinator answers no
//! JoinGroup until every member has rejoined, left or timed out, and no SyncGroup until the leader
//! has sent the assignment.

use std::collections::{HashMap, HashSet};

use super::{Holdup, MIN_WAIT, MemberWait};
use crate::analysis::history::{
    defaults::CONSUMER_HEARTBEAT_INTERVAL,
    groups::{Epoch, Event, Group, GroupEventKind, Member, classic::first_join},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Index, Status};

/// The longest that a busy coordinator takes to answer JoinGroup once the last member has joined.
const COMPLETION: i64 = 2 * SECOND;

pub(super) fn waits(group: &Group, index: &Index) -> Vec<MemberWait> {
    let search = WaitSearch::new(group, index);
    let mut waits = Vec::new();
    let mut since = i64::MIN;
    for epoch in &group.epochs {
        waits.extend(search.before(epoch, since));
        since = epoch.start;
    }
    waits.extend(search.unfinished(since));
    // Do not blame the session timeout of a member whose LeaveGroup may be among uncaptured bytes.
    waits.retain(|wait| {
        let member = wait.member.and_then(|member_idx| group.members.get(member_idx));
        wait.holdup != Holdup::Session || member.is_some_and(|member| !may_have_left(member, index))
    });
    let generations = group.epoch_events();
    waits.extend(generations.filter_map(|(epoch, events, _)| search.for_leader(epoch, events)));
    waits
}

/// Whether the capture may lack bytes that a member sent after its last captured request.
fn may_have_left(member: &Member, index: &Index) -> bool {
    member.last_request.is_some_and(|(n, _)| {
        let last_gap = index.timeline(n).and_then(|timeline| timeline.jumps.last());
        index.connection(n).is_some_and(|connection| connection.counts.a.lost > 0)
            && last_gap.is_none_or(|gap| *gap.end() > member.last)
    })
}

struct WaitSearch<'g> {
    group: &'g Group,
    index: &'g Index,
    /// The members whose requests were captured, sorted by when they left or last renewed their
    /// session. Each entry holds that time, the member's index and the member.
    by_end: Vec<(i64, usize, &'g Member)>,
}

/// The join phase of a rebalance.
struct JoinPhase {
    /// The start of the previous generation.
    since: i64,
    /// From the first JoinGroup request to the responses, or to the end of the capture.
    period: Period,
    joined: HashSet<usize>,
}

impl<'g> WaitSearch<'g> {
    fn new(group: &'g Group, index: &'g Index) -> WaitSearch<'g> {
        // The start of a generation renews the sessions of its members.
        let renewed: HashMap<usize, i64> = group
            .epochs
            .iter()
            .flat_map(|epoch| epoch.members.iter().map(|&member_idx| (member_idx, epoch.start + 1)))
            .collect();
        let members = group.members.iter().enumerate();
        let ends = members.filter_map(|(member_idx, member)| {
            let last =
                member.last_accepted()?.max(renewed.get(&member_idx).copied().unwrap_or(i64::MIN));
            Some((member.left.unwrap_or(last), member_idx, member))
        });
        let mut by_end: Vec<_> = ends.collect();
        by_end.sort_by_key(|&(end, ..)| end);
        WaitSearch { group, index, by_end }
    }

    /// The wait for one member that delayed the start of a generation, if any. The previous
    /// generation started at `since`.
    fn before(&self, epoch: &Epoch, since: i64) -> Option<MemberWait> {
        let phase = JoinPhase {
            since,
            period: Period::new(epoch.asked?, epoch.start),
            joined: epoch.members.iter().copied().collect(),
        };
        let joins: Vec<_> = epoch
            .members
            .iter()
            .filter_map(|&member_idx| {
                let member = self.group.members.get(member_idx)?;
                Some((member.join_at(epoch.start)?, member_idx, member))
            })
            .filter(|(join, ..)| join.time > since)
            .collect();
        let (first, ..) = joins.iter().min_by_key(|(join, ..)| join.time)?;
        let &(last, last_idx, last_member) = joins.iter().max_by_key(|(join, ..)| join.time)?;
        let after_last = epoch.start - last.time;
        let is_long = phase.period.length() >= MIN_WAIT;
        let (holdup, member) =
            if is_long && after_last <= COMPLETION && last_member.first < phase.period.start {
                (Holdup::Rejoin, Some(last_idx))
            } else if let Some(awaited) = self.awaited_member(&phase) {
                awaited
            } else if is_long && after_last > CONSUMER_HEARTBEAT_INTERVAL && epoch.number > 1 {
                // While members keep arriving, an empty group extends its initial delay.
                (Holdup::Unseen, None)
            } else {
                return self.takeover(&phase, epoch);
            };
        Some(MemberWait { period: phase.period, is_over: true, n: first.n, member, holdup })
    }

    /// The wait of the JoinGroup requests that are still open when the capture ends.
    fn unfinished(&self, since: i64) -> Option<MemberWait> {
        let events = &self.group.events;
        let later = events.get(events.partition_point(|event| event.time <= since)..)?;
        let is_open = |event: &&Event| {
            let exchange = self.index.exchange(event.n as usize);
            let unanswered = exchange.filter(|exchange| exchange.status == Status::Unanswered);
            let connection =
                unanswered.and_then(|exchange| self.index.connection(exchange.connection));
            matches!(event.what, GroupEventKind::Asked { .. })
                && connection.is_some_and(|connection| {
                    connection.counts.b.packets > 0
                        && connection.counts.a.close.or(connection.counts.b.close).is_none()
                })
        };
        let open: Vec<_> = later.iter().filter(is_open).collect();
        let (first, (_, end)) = open.first().zip(self.index.times())?;
        let previous = (since > i64::MIN).then_some(since);
        let start =
            first_join(self.index, later, &self.index.exchange(first.n as usize)?, previous);
        let phase = JoinPhase {
            since,
            period: Period::new(start, end),
            joined: open.iter().filter_map(|event| event.member).collect(),
        };
        if phase.period.length() < MIN_WAIT {
            return None;
        }
        let (holdup, member) = self.awaited_member(&phase).unwrap_or((Holdup::Unseen, None));
        Some(MemberWait { period: phase.period, is_over: false, n: first.n, member, holdup })
    }

    /// The member that held up a join phase without ever joining: the phase ended only when that
    /// member left or timed out.
    fn awaited_member(&self, phase: &JoinPhase) -> Option<(Holdup, Option<usize>)> {
        let end = phase.period.end;
        self.absent(phase).find_map(|(last, member_idx, member)| {
            let (holdup, min_wait) = match member.left {
                Some(left) if end - left > COMPLETION => return None,
                _ if end - last <= CONSUMER_HEARTBEAT_INTERVAL => (Holdup::Rejoin, MIN_WAIT),
                // A member whose session expired well before the join phase ended did not hold it
                // up, unless uncaptured heartbeats renewed the session.
                _ if !member.has_gaps
                    && expiry(member, last).is_some_and(|expiry| expiry < end - COMPLETION) =>
                {
                    return None;
                }
                // If a member's session timeout is unknown, blame the member only for a wait that
                // is too long for a healthy rebalance. If the timeout is known, one heartbeat
                // interval is enough.
                _ if member.session_timeout_ms.is_none() => (Holdup::Session, MIN_WAIT),
                _ => (Holdup::Session, CONSUMER_HEARTBEAT_INTERVAL),
            };
            (phase.period.length() >= min_wait).then_some((holdup, Some(member_idx)))
        })
    }

    /// The period in which a silent member's partitions went unread, if the expiry of its session
    /// started the rebalance. Static members are exempt, because they keep their partitions on
    /// purpose.
    fn takeover(&self, phase: &JoinPhase, epoch: &Epoch) -> Option<MemberWait> {
        let joined = phase.joined.iter();
        let oldest = joined
            .filter_map(|&member_idx| Some(self.group.members.get(member_idx)?.first))
            .min()?;
        let (last, member_idx, _) = self.absent(phase).find(|&(last, _, member)| {
            let is_timely = |expiry: i64| {
                (-COMPLETION..=MIN_WAIT).contains(&epoch.start.saturating_sub(expiry))
            };
            member.left.is_none()
                && member.instance_id.is_none()
                && !member.has_gaps
                && !member.progress.is_empty()
                && oldest < last + CONSUMER_HEARTBEAT_INTERVAL
                && epoch.start - last >= MIN_WAIT
                && expiry(member, last).is_none_or(is_timely)
        })?;
        Some(MemberWait {
            period: Period::new(last, epoch.start),
            is_over: true,
            n: epoch.n,
            member: Some(member_idx),
            holdup: Holdup::Takeover,
        })
    }

    /// The members of the previous generation that did not rejoin, the most recently active first.
    fn absent<'f>(
        &'f self,
        phase: &'f JoinPhase,
    ) -> impl Iterator<Item = (i64, usize, &'g Member)> + 'f {
        let until = |time: i64| self.by_end.partition_point(|&(end, ..)| end <= time);
        let ended = self.by_end.get(until(phase.since)..until(phase.period.end));
        let ended = ended.unwrap_or_default().iter().rev().copied();
        ended.filter(|(_, member_idx, member)| {
            !phase.joined.contains(member_idx) && !member.is_replaced_by(phase.period.end)
        })
    }

    /// The wait for a leader that was slow to send its assignment, from the start of the generation
    /// to the first SyncGroup response.
    fn for_leader(&self, epoch: usize, events: &[Event]) -> Option<MemberWait> {
        let epoch = self.group.epochs.get(epoch)?;
        let syncs: Vec<_> = events
            .iter()
            .filter_map(|event| {
                let exchange = self.index.exchange(event.n as usize)?;
                (exchange.api_key() == ApiKey::SYNC_GROUP).then_some((event, exchange.time()))
            })
            .collect();
        let &(first, sent) = syncs.first()?;
        let leader = self.group.members.get(epoch.leader?)?;
        // Blame the leader only if its SyncGroup request was late or missing. A slow coordinator or
        // a late follower also delays the first response.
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

/// When the session of a member that was last heard at `last` ends.
fn expiry(member: &Member, last: i64) -> Option<i64> {
    let timeout = member.session_timeout_ms?.saturating_mul(MILLISECOND);
    Some(last.saturating_add(timeout))
}
