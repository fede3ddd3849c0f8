//! Finds members whose application did not poll within `max.poll.interval.ms`.
//!
//! Only Java's classic consumer gives a poll timeout as its reason for leaving. Other consumers
//! leave without a reason, or just stop sending heartbeats, and join again at their
//! next poll. A consumer that was closed does not come back on the same connection or with the same
//! member id. If there is no next poll, a pause in the consumer's fetches may show the stall. A
//! member's poll interval is the rebalance timeout that it announced.

use std::collections::{HashMap, HashSet};

use super::{Event, Group, GroupEventKind, GroupKind, JoinRequest, Member, Moment};
use crate::analysis::history::defaults::{
    AUTO_COMMIT_INTERVAL, CLASSIC_HEARTBEAT_INTERVAL, MIN_SESSION_TIMEOUT,
};
use crate::protocol::event::MILLISECOND;
use crate::protocol::schema::error_codes::REBALANCE_IN_PROGRESS;

/// The precision of clients' poll timers. A commit within this time before a leave is part of
/// leaving, and does not show that the application was polling.
const TOLERANCE: i64 = 1_000 * MILLISECOND;

/// One occasion on which a member exceeded its poll interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PollTimeout {
    /// Index into the group's members.
    pub(crate) member: usize,
    /// The number of the exchange that shows the poll timeout.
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
    /// The member gave the poll timeout as its reason for leaving.
    Stated,
    /// The member stalled and left without a reason.
    Left,
    /// The member stalled, stopped sending heartbeats and came back.
    Paused,
    /// The member kept its session alive but did not rejoin before a rebalance timed out.
    MissedRebalance,
}

/// Returns the group's poll timeouts in time order.
pub(super) fn poll_timeouts(group: &Group) -> Vec<PollTimeout> {
    let search = PollTimeoutSearch::new(group);
    let mut timeouts = Vec::new();
    let mut stalled_connections = HashSet::new();
    for event in &group.events {
        let member = event.member.and_then(|member_idx| group.members.get(member_idx));
        let connection = member.and_then(|member| Some(member.last_request?.0));
        let is_recurrent = connection.is_some() && stalled_connections.contains(&connection);
        if let Some(timeout) = search.at_event(event, is_recurrent) {
            stalled_connections.insert(connection);
            timeouts.push(timeout);
        }
    }
    timeouts.extend((0..group.members.len()).filter_map(|member_idx| {
        search.of_static_member(member_idx).or_else(|| search.of_late_leave(member_idx))
    }));
    timeouts.sort_by_key(|timeout| timeout.time);
    timeouts
}

struct PollTimeoutSearch<'g> {
    group: &'g Group,
    /// The join requests of new members in time order, by connection.
    new_joins: HashMap<u32, Vec<(&'g JoinRequest, &'g Member)>>,
    /// The members whose last event is an error, which explains why they join again.
    rejected: HashSet<usize>,
}

impl<'g> PollTimeoutSearch<'g> {
    fn new(group: &'g Group) -> PollTimeoutSearch<'g> {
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
                (GroupEventKind::Failed(failure), Some(member_idx))
                    if failure.code != REBALANCE_IN_PROGRESS =>
                {
                    rejected.insert(member_idx)
                }
                (_, Some(member_idx)) => rejected.remove(&member_idx),
            };
        }
        PollTimeoutSearch { group, new_joins, rejected }
    }

    /// The poll timeout that a member's leave or eviction shows, if any. `is_recurrent` says that
    /// the same consumer has timed out before, so weaker evidence is enough.
    fn at_event(&self, event: &Event, is_recurrent: bool) -> Option<PollTimeout> {
        let member_idx = event.member?;
        let member = self.group.members.get(member_idx)?;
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
                let has_missed =
                    waited >= (interval - CLASSIC_HEARTBEAT_INTERVAL).max(interval / 2);
                // A killed member's session may not have expired either, but only a running member
                // sends heartbeats in the second half of the rebalance.
                let has_answered = *since - epoch.asked? > waited / 2;
                (is_alive && has_missed && has_answered)
                    .then_some(PollTimeoutSign::MissedRebalance)?
            }
            _ => return None,
        };
        Some(self.timeout(member_idx, member, Moment::new(event.time, event.n), sign))
    }

    /// Finds a poll timeout of a static member of a classic group. Such a member sends no
    /// LeaveGroup: it omits its next heartbeat, and later returns with a new member id.
    fn of_static_member(&self, member_idx: usize) -> Option<PollTimeout> {
        let member = self.group.members.get(member_idx)?;
        member.instance_id.as_ref()?;
        let (_, n) = member.last_request?;
        let has_timed_out = self.group.kind == Some(GroupKind::Classic)
            && member.left.is_none()
            && !self.rejected.contains(&member_idx)
            && self.has_stalled(member, member.last, CLASSIC_HEARTBEAT_INTERVAL + TOLERANCE);
        let sign = PollTimeoutSign::Paused;
        has_timed_out.then(|| self.timeout(member_idx, member, Moment::new(member.last, n), sign))
    }

    /// Finds a poll timeout of librdkafka in a consumer group (KIP-848). It stops its heartbeats when
    /// the poll interval ends, and leaves only at the next poll, by when it may have been evicted. A
    /// frozen process also leaves late, but its commits stop together with its heartbeats.
    fn of_late_leave(&self, member_idx: usize) -> Option<PollTimeout> {
        let member = self.group.members.get(member_idx)?;
        let (n, silence) = member.silence_before_eviction?;
        if member.refused_leave != Some(n) || silence.length() < MIN_SESSION_TIMEOUT {
            return None;
        }
        let moment = Moment::new(silence.start, n);
        let timeout = self.timeout(member_idx, member, moment, PollTimeoutSign::Paused);
        let interval = nanos(timeout.interval_ms?);
        let last_commit = last_progress(member, silence.end)?;
        let usual_gap = last_commit - last_progress(member, last_commit + TOLERANCE)?;
        // The last heartbeat precedes the end of the interval, and an automatic commit may follow the
        // last poll.
        let least =
            interval.saturating_sub(member.heartbeat_interval.saturating_add(AUTO_COMMIT_INTERVAL));
        let most = interval.saturating_add(AUTO_COMMIT_INTERVAL + TOLERANCE);
        let idle = silence.start - last_commit;
        let has_stalled = (least.max(interval / 2)..=most).contains(&idle) && idle / 2 > usual_gap;
        (has_stalled && timeout.absence.is_some()).then_some(timeout)
    }

    fn timeout(
        &self,
        member_idx: usize,
        member: &Member,
        moment: Moment,
        sign: PollTimeoutSign,
    ) -> PollTimeout {
        let Moment { time, n } = moment;
        let rejoin = self.rejoin(member, time);
        let announced_later = rejoin.and_then(|(_, successor)| successor.rebalance_timeout_ms);
        PollTimeout {
            member: member_idx,
            n,
            time,
            sign,
            interval_ms: member.rebalance_timeout_ms.or(announced_later),
            absence: rejoin.map(|(join, _)| join.time - time),
        }
    }

    /// Whether a member that dropped out at `time`, or up to `tolerance` later, had committed
    /// nothing new for its poll interval and then rejoined for the same topics. A commit in the
    /// background may follow the last poll by `auto.commit.interval.ms`.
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
        let progress = last_progress(member, time);
        let is_idle = progress
            .is_none_or(|commit| time - commit + AUTO_COMMIT_INTERVAL + tolerance >= interval);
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
        let assigned = n_earlier.checked_sub(1).and_then(|idx| epochs.get(idx)?.settled);
        let expiry = assigned
            .zip(member.rebalance_timeout_ms)
            .map(|(assigned, ms)| assigned.saturating_add(nanos(ms)));
        expiry.is_some_and(|expiry| (expiry..=expiry.saturating_add(TOLERANCE)).contains(&time))
    }

    /// The first request after `time` with which a member's consumer joins anew, under the same
    /// member id or on the same connection, and the member that the consumer then becomes.
    fn rejoin<'m>(
        &'m self,
        member: &'m Member,
        time: i64,
    ) -> Option<(&'m JoinRequest, &'m Member)> {
        let n_earlier = member.joins.partition_point(|join| join.time <= time);
        let with_same_id = member.joins.iter().skip(n_earlier).find(|join| join.is_new);
        with_same_id.map(|join| (join, member)).or_else(|| {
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
    let progress = last_progress(member, time);
    pause.is_some_and(|pause| {
        pause.end == time
            && time - pause.start >= (interval - TOLERANCE).max(interval / 2)
            && progress
                .is_none_or(|commit| commit - pause.start <= AUTO_COMMIT_INTERVAL + TOLERANCE)
    })
}

/// When a member last committed new offsets before it began to leave at `time`.
fn last_progress(member: &Member, time: i64) -> Option<i64> {
    let n_earlier = member.progress.partition_point(|&commit| commit < time - TOLERANCE);
    member.progress.get(n_earlier.checked_sub(1)?).copied()
}

fn nanos(ms: i64) -> i64 {
    ms.saturating_mul(MILLISECOND)
}
