//! Finds members whose application did not poll within `max.poll.interval.ms`.
//!
//! Only Java's classic consumer says so. Any other leaves without a reason, or stops sending
//! heartbeats if it is static, and joins again at its next poll. A consumer that was closed does
//! not come back on the same connection or with the same member id. If there is no next poll,
//! a pause in its fetches may show the stall.

use std::collections::{HashMap, HashSet};

use super::{Event, Group, GroupEventKind, GroupKind, JoinRequest, Member};
use crate::protocol::event::MILLISECOND;
use crate::protocol::schema::error_codes::REBALANCE_IN_PROGRESS;

/// The default `auto.commit.interval.ms`: how long after the last poll its offsets can be committed
/// in the background.
const AUTO_COMMIT_INTERVAL: i64 = 5_000 * MILLISECOND;

/// The default `heartbeat.interval.ms`: how long before it gave up a static member was last seen.
const HEARTBEAT_INTERVAL: i64 = 3_000 * MILLISECOND;

/// A commit this close to a leave is part of leaving. Also the precision of clients' poll timers.
const TOLERANCE: i64 = 1_000 * MILLISECOND;

/// One occasion on which a member exceeded its poll interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PollTimeout {
    /// Index into the group's members.
    pub(crate) member: usize,
    /// The exchange that shows it, and its time in nanoseconds since 1970.
    pub(crate) n: u32,
    pub(crate) time: i64,
    pub(crate) sign: PollTimeoutSign,
    /// The rebalance timeout that the member announced.
    pub(crate) interval_ms: Option<i64>,
    /// Nanoseconds until the consumer asked to join again.
    pub(crate) absence: Option<i64>,
}

/// How a poll timeout shows in the capture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PollTimeoutSign {
    /// The member gave it as its reason for leaving.
    Stated,
    /// The member stalled and left without a reason.
    Left,
    /// A static member stalled, stopped sending heartbeats and came back.
    Paused,
    /// The member kept its session alive but did not rejoin before a rebalance timed out.
    MissedRebalance,
}

/// Returns the group's poll timeouts in time order.
pub(super) fn poll_timeouts(group: &Group) -> Vec<PollTimeout> {
    let finder = Finder::new(group);
    let mut timeouts = Vec::new();
    let mut stalled_connections = HashSet::new();
    for event in &group.events {
        let member = event.member.and_then(|at| group.members.get(at));
        let connection = member.and_then(|member| Some(member.last_request?.0));
        let is_recurrent = connection.is_some() && stalled_connections.contains(&connection);
        if let Some(timeout) = finder.at_event(event, is_recurrent) {
            stalled_connections.insert(connection);
            timeouts.push(timeout);
        }
    }
    timeouts.extend((0..group.members.len()).filter_map(|at| finder.of_static_member(at)));
    timeouts.sort_by_key(|timeout| timeout.time);
    timeouts
}

struct Finder<'g> {
    group: &'g Group,
    /// The join requests of new members in time order, by connection.
    new_joins: HashMap<u32, Vec<(&'g JoinRequest, &'g Member)>>,
    /// The members whose last event is an error, which explains why they join again.
    rejected: HashSet<usize>,
}

impl<'g> Finder<'g> {
    fn new(group: &'g Group) -> Finder<'g> {
        let mut new_joins: HashMap<u32, Vec<_>> = HashMap::new();
        for member in &group.members {
            for join in member.joins.iter().filter(|join| join.is_new) {
                new_joins.entry(join.connection).or_default().push((join, member));
            }
        }
        for joins in new_joins.values_mut() {
            joins.sort_by_key(|(join, _)| join.time);
        }
        let mut rejected = HashSet::new();
        for event in &group.events {
            match (&event.what, event.member) {
                (GroupEventKind::Gone { .. }, _) | (_, None) => continue,
                (GroupEventKind::Failed(failure), Some(at))
                    if failure.code != REBALANCE_IN_PROGRESS =>
                {
                    rejected.insert(at)
                }
                (_, Some(at)) => rejected.remove(&at),
            };
        }
        Finder { group, new_joins, rejected }
    }

    /// `is_recurrent` says that the member's consumer has timed out before.
    fn at_event(&self, event: &Event, is_recurrent: bool) -> Option<PollTimeout> {
        let at = event.member?;
        let member = self.group.members.get(at)?;
        let sign = match &event.what {
            GroupEventKind::Left { reason: Some(reason), .. } => {
                let phrases = ["poll timeout", "poll interval", "max.poll"];
                let is_stated = phrases.iter().any(|phrase| reason.contains(phrase));
                is_stated.then_some(PollTimeoutSign::Stated)?
            }
            GroupEventKind::Left { reason: None, .. } => {
                let has_stalled = self.has_stalled(member, event.time, TOLERANCE)
                    || has_stopped_fetching(member, event.time)
                    || (is_recurrent && self.left_on_expiry(member, event.time));
                has_stalled.then_some(PollTimeoutSign::Left)?
            }
            GroupEventKind::Gone { since, timeout_ms } => {
                let is_alive = event.time - since < nanos((*timeout_ms)?);
                let epochs = &self.group.epochs;
                let epoch = epochs.get(epochs.partition_point(|epoch| epoch.start < event.time))?;
                let waited = event.time - epoch.asked?;
                // The coordinator's timer starts up to a heartbeat before the first rejoin.
                let interval = nanos(member.rebalance_timeout_ms?);
                let has_missed = waited >= (interval - HEARTBEAT_INTERVAL).max(interval / 2);
                // A killed member is also recent, but has sent nothing during the rebalance.
                let has_answered = *since - epoch.asked? > waited / 2;
                (is_alive && has_missed && has_answered)
                    .then_some(PollTimeoutSign::MissedRebalance)?
            }
            _ => return None,
        };
        Some(self.timeout(at, member, (event.time, event.n), sign))
    }

    /// A static member of a classic group sends no LeaveGroup, and returns with a new member id.
    fn of_static_member(&self, at: usize) -> Option<PollTimeout> {
        let member = self.group.members.get(at)?;
        member.instance_id.as_ref()?;
        let (_, n) = member.last_request?;
        let has_timed_out = self.group.kind == Some(GroupKind::Classic)
            && member.left.is_none()
            && !self.rejected.contains(&at)
            && self.has_stalled(member, member.last, HEARTBEAT_INTERVAL + TOLERANCE);
        let sign = PollTimeoutSign::Paused;
        has_timed_out.then(|| self.timeout(at, member, (member.last, n), sign))
    }

    fn timeout(
        &self,
        at: usize,
        member: &Member,
        (time, n): (i64, u32),
        sign: PollTimeoutSign,
    ) -> PollTimeout {
        let rejoin = self.rejoin(member, time);
        let announced_later = rejoin.and_then(|(_, successor)| successor.rebalance_timeout_ms);
        PollTimeout {
            member: at,
            n,
            time,
            sign,
            interval_ms: member.rebalance_timeout_ms.or(announced_later),
            absence: rejoin.map(|(join, _)| join.time - time),
        }
    }

    /// Whether a member that gave up at `time`, or up to `tolerance` later, had made no progress
    /// for its poll interval and then came back for the same topics.
    fn has_stalled(&self, member: &Member, time: i64, tolerance: i64) -> bool {
        let Some((rejoin, successor)) = self.rejoin(member, time) else {
            return false;
        };
        let interval = member.rebalance_timeout_ms.or(successor.rebalance_timeout_ms);
        let Some(interval) = interval.filter(|&ms| ms > 0).map(nanos) else {
            return false;
        };
        let earlier = member.joins.partition_point(|join| join.time <= time);
        let mut earlier = member.joins.iter().take(earlier);
        let joined = earlier.rfind(|join| join.is_new).map(|join| join.time);
        let membership = time - joined.unwrap_or(member.first);
        let n_commits = member.progress.partition_point(|&at| at < time - TOLERANCE);
        let progress = n_commits.checked_sub(1).and_then(|at| member.progress.get(at));
        let is_idle =
            progress.is_none_or(|at| time - at + AUTO_COMMIT_INTERVAL + tolerance >= interval);
        // An application can commit while it works through the records of its first poll.
        let is_first_poll = joined.is_some() && membership <= interval + AUTO_COMMIT_INTERVAL;
        let has_resubscribed =
            member.join_at(time).is_some_and(|join| rejoin.changes_subscription(join));
        membership >= (interval - tolerance).max(interval / 2)
            && (is_first_poll || (is_idle && !member.has_gaps))
            && !has_resubscribed
    }

    /// Whether the member left exactly one poll interval after the group's last assignment.
    fn left_on_expiry(&self, member: &Member, time: i64) -> bool {
        let epochs = &self.group.epochs;
        let n_earlier = epochs.partition_point(|epoch| epoch.start <= time);
        let assigned = n_earlier.checked_sub(1).and_then(|at| epochs.get(at)?.settled);
        let expiry =
            assigned.zip(member.rebalance_timeout_ms).map(|(at, ms)| at.saturating_add(nanos(ms)));
        expiry.is_some_and(|expiry| (expiry..=expiry.saturating_add(TOLERANCE)).contains(&time))
    }

    /// The same consumer's next request to join as a new member, and that member.
    fn rejoin<'m>(
        &'m self,
        member: &'m Member,
        time: i64,
    ) -> Option<(&'m JoinRequest, &'m Member)> {
        let n_earlier = member.joins.partition_point(|join| join.time <= time);
        let own = member.joins.iter().skip(n_earlier).find(|join| join.is_new);
        own.map(|join| (join, member)).or_else(|| {
            let (connection, _) = member.last_request?;
            let joins = self.new_joins.get(&connection)?;
            joins.get(joins.partition_point(|(join, _)| join.time <= time)).copied()
        })
    }
}

/// Whether the member neither fetched nor committed for a poll interval before it left at `time`.
fn has_stopped_fetching(member: &Member, time: i64) -> bool {
    let Some(interval) = member.rebalance_timeout_ms.filter(|&ms| ms > 0).map(nanos) else {
        return false;
    };
    let pauses = &member.fetch_pauses;
    let pause = pauses.get(pauses.partition_point(|pause| pause.end < time));
    let n_commits = member.progress.partition_point(|&at| at < time - TOLERANCE);
    let progress = n_commits.checked_sub(1).and_then(|at| member.progress.get(at));
    pause.is_some_and(|pause| {
        pause.end == time
            && time - pause.start >= (interval - TOLERANCE).max(interval / 2)
            && progress.is_none_or(|at| at - pause.start <= AUTO_COMMIT_INTERVAL + TOLERANCE)
    })
}

fn nanos(ms: i64) -> i64 {
    ms.saturating_mul(MILLISECOND)
}
