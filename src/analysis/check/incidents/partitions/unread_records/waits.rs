//! Finds the periods in which records lay unread in a partition, and what stood in the way.

use std::{cell::OnceCell, collections::BTreeMap, net::IpAddr};

use foldhash::HashMap;

use super::progress::{Pause, advances, pauses};
use crate::analysis::history::{
    FetchAttribution, OwnershipPeriod, OwnershipState, PartitionOwners,
    groups::{JobOutcome, LogEnds, Member},
    offsets::{COMMIT_INTERVAL, Offsets, Position, Timeline, latest},
    periods::Period,
};
use crate::protocol::event::SECOND;
use crate::source::session::{Index, Partition};

/// A wait lasts if it outlasts three automatic commits, and the longest interval in which a member
/// learns of a new assignment (`group.consumer.max.heartbeat.interval.ms`).
const MIN_WAIT: i64 = 3 * COMMIT_INTERVAL;
/// One that ends by itself must outlast `request.timeout.ms`, like an error that is resolved.
const MIN_RESOLVED_WAIT: i64 = 30 * SECOND;
/// A live member has stopped only if it pauses this many times as long as it does otherwise.
const RHYTHM_FACTOR: i64 = 3;
/// Fewer offsets can be transaction markers, which an application does not commit.
const MIN_UNCOMMITTED: i64 = 10;

/// What keeps records from being read.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Obstacle {
    Unassigned,
    NoMembers,
    SilentOwner,
    Rebalance,
    NotFetched,
    FailedFetches,
    /// The client fetches ahead into a queue, from which the application takes nothing.
    NotProcessed,
}

/// Records that lay unread in one partition.
pub(super) struct Wait {
    pub(super) partition: Partition,
    pub(super) obstacle: Obstacle,
    pub(super) duty: OwnershipPeriod,
    pub(super) period: Period,
    /// The first and the last sign of the records.
    pub(super) signs: [Position; 2],
    pub(super) n_records: i64,
    /// The exchange with the last failed fetch.
    pub(super) failure: Option<u32>,
    /// How many records arrived during the wait, and how many the owner held before it.
    arrived_and_held: (i64, i64),
}

/// Looks for waits in one group.
pub(super) struct Search<'s> {
    index: &'s Index,
    offsets: &'s Offsets<'s>,
    ownership: &'s FetchAttribution<'s>,
    duties: &'s PartitionOwners<'s>,
    log_ends: &'s LogEnds<'s>,
    group: &'s str,
    capture: Period,
    /// By host, the times of the commits that advance through a backlog.
    backlog_commits: OnceCell<HashMap<Option<IpAddr>, Vec<i64>>>,
}

impl<'s> Search<'s> {
    pub(super) fn new(
        index: &'s Index,
        offsets: &'s Offsets<'_>,
        ownership: &'s FetchAttribution<'_>,
        duties: &'s PartitionOwners<'_>,
        log_ends: &'s LogEnds<'_>,
    ) -> Search<'s> {
        let (start, end) = index.times().unwrap_or_default();
        Search {
            index,
            offsets,
            ownership,
            duties,
            log_ends,
            group: &duties.group().id,
            capture: Period::new(start, end),
            backlog_commits: OnceCell::new(),
        }
    }

    /// The lasting waits in all partitions of the group's topics.
    pub(super) fn waits(&self) -> Vec<Wait> {
        let mut waits = Vec::new();
        for &partition in &self.duties.partitions {
            let unfetched = self.unfetched(partition);
            if unfetched.is_empty() {
                waits.extend(self.unprocessed(partition));
            }
            waits.extend(unfetched);
        }
        // A member may be working through what it holds, at half the speed of the producers.
        let mut balances: BTreeMap<usize, i64> = BTreeMap::new();
        for wait in waits.iter().filter(|it| it.obstacle == Obstacle::NotFetched) {
            let (arrived, held) = wait.arrived_and_held;
            let balance = balances.entry(wait.duty.member).or_default();
            *balance = balance.saturating_add((arrived / 2).saturating_sub(held));
        }
        waits.retain(|wait| {
            wait.obstacle != Obstacle::NotFetched || balances.get(&wait.duty.member) >= Some(&0)
        });
        waits
    }

    /// The waits of records that the group did not receive.
    fn unfetched(&self, partition: Partition) -> Vec<Wait> {
        let connections = self.ownership.fetches_of(self.group, partition);
        let pauses = pauses(self.offsets, (self.group, partition), connections);
        let is_long = |pause: &&Pause| pause.period.intersection(self.capture).length() >= MIN_WAIT;
        let long: Vec<_> = pauses.iter().filter(is_long).collect();
        let Some(ends) = long.first().and_then(|_| self.timeline(partition)) else {
            return Vec::new();
        };
        let duties = self.duties.of(partition, self.ownership);
        let mut resolved: Vec<_> = pauses
            .iter()
            .filter_map(|pause| {
                let first = growth(ends, pause, pause.period).first()?;
                let waited = Period::new(first.time, pause.period.end).length();
                pause.resumed_at.map(|_| (waited, pause.period.start))
            })
            .collect();
        resolved.sort_unstable();
        let mut waits = Vec::new();
        for pause in long {
            let other = resolved.iter().rev().find(|(_, start)| *start != pause.period.start);
            let rhythm = other.map_or(0, |(waited, _)| waited.saturating_mul(RHYTHM_FACTOR));
            let n_over = duties.partition_point(|duty| duty.period.end <= pause.period.start);
            let during = duties.iter().skip(n_over);
            let during = during.take_while(|duty| duty.period.start < pause.period.end);
            let found = during.filter_map(|duty| self.wait((partition, ends), pause, duty));
            waits.extend(found.filter(|wait| {
                wait.obstacle != Obstacle::NotFetched || wait.period.length() >= rhythm
            }));
        }
        waits
    }

    /// The wait in the part of a pause that has one state, if it lasts.
    fn wait(
        &self,
        (partition, ends): (Partition, &Timeline),
        pause: &Pause,
        duty: &OwnershipPeriod,
    ) -> Option<Wait> {
        let position = pause.position.or(ends.0.first().map(|end| end.offset))?;
        // Otherwise they were read where the capture does not show it, or were skipped.
        if pause.resumed_at.is_some_and(|offset| offset > position) {
            return None;
        }
        let mut period = pause.period.intersection(duty.period).intersection(self.capture);
        if duty.state == OwnershipState::Assigned {
            period.start = period.start.max(self.busy_until(duty, period.end));
        }
        let signs = growth(ends, pause, period);
        let (first, last) = (*signs.first()?, *signs.last()?);
        period.start = first.time;
        let is_final = pause.resumed_at.is_none()
            && (duty.state != OwnershipState::Assigned || duty.period.end == i64::MAX);
        let min_wait = if is_final { MIN_WAIT } else { MIN_RESOLVED_WAIT };
        // The partition may have moved to a broker that was not captured, and back.
        let middle = Period::new(
            period.start.saturating_add(COMMIT_INTERVAL),
            period.end.saturating_sub(COMMIT_INTERVAL),
        );
        let is_confirmed = [signs, self.offsets.commits(self.group, partition)]
            .map(|seen| latest(seen, middle.end))
            .into_iter()
            .any(|seen| seen.is_some_and(|seen| middle.start <= seen.time));
        if period.length() < min_wait || !is_confirmed {
            return None;
        }
        let failure = self.last_failure(partition, Period::new(pause.period.start, period.end));
        let obstacle = match duty.state {
            OwnershipState::Assigned if failure.is_some() => Obstacle::FailedFetches,
            // The broker withholds the records, which are not committed or replicated yet.
            _ if self.is_fetched(partition, middle) => return None,
            OwnershipState::Assigned if self.is_delegated(partition) => return None,
            OwnershipState::Assigned => Obstacle::NotFetched,
            OwnershipState::Rebalancing => Obstacle::Rebalance,
            OwnershipState::Unassigned => Obstacle::Unassigned,
            _ if self.has_unknown_successor(partition, period) => return None,
            OwnershipState::Silent => Obstacle::SilentOwner,
            OwnershipState::NoMembers if self.may_have_left_on_purpose(duty) => return None,
            OwnershipState::NoMembers => Obstacle::NoMembers,
        };
        let before = latest(&ends.0, first.time.saturating_sub(1)).unwrap_or(first);
        Some(Wait {
            partition,
            obstacle,
            duty: duty.clone(),
            period,
            signs: [first, last],
            n_records: last.offset.saturating_sub(position),
            failure: failure.filter(|_| obstacle == Obstacle::FailedFetches),
            arrived_and_held: (last.offset.saturating_sub(before.offset), pause.n_held),
        })
    }

    /// The wait of records that a member receives after it has stopped its regular commits.
    fn unprocessed(&self, partition: Partition) -> Option<Wait> {
        let steps = advances(self.offsets.commits(self.group, partition));
        let &[_, .., (_, committed)] = steps.as_slice() else {
            return None;
        };
        let group = self.offsets.groups.get(self.group);
        let group = group.filter(|group| !group.has_truncated_commits)?;
        let stored = group.stored.get(&partition)?;
        let &(_, connection) = self.ownership.fetches_of(self.group, partition).last()?;
        let deliveries = &self.offsets.readings.get(&(connection, partition))?.deliveries;
        let n_earlier = deliveries.partition_point(|it| it.end.time <= committed.time);
        let (first, last) = (deliveries.get(n_earlier)?.end, deliveries.last()?.end);
        let interval =
            steps.iter().map(|(from, to)| Period::new(from.time, to.time).length()).max()?;
        let stride = steps.iter().map(|(from, to)| to.offset - from.offset).max()?;
        let n_records = last.offset.saturating_sub(committed.offset);
        let period = Period::new(first.time, last.time);
        if stored.attempted > Some(committed.offset)
            || period.length() < interval.saturating_mul(RHYTHM_FACTOR).max(MIN_WAIT)
            || n_records < stride.saturating_mul(RHYTHM_FACTOR).max(MIN_UNCOMMITTED)
        {
            return None;
        }
        let duty = self.duties.of(partition, self.ownership).pop()?;
        let is_owner = duty.state == OwnershipState::Assigned
            && duty.period.start <= first.time
            && duty.period.end == i64::MAX;
        (is_owner && self.busy_until(&duty, i64::MAX) < first.time).then_some(Wait {
            partition,
            obstacle: Obstacle::NotProcessed,
            duty,
            period,
            signs: [first, last],
            n_records,
            failure: None,
            arrived_and_held: (n_records, 0),
        })
    }

    /// The ends of a log as the group may read it. Without a fetch, open transactions may hold it back.
    fn timeline(&self, partition: Partition) -> Option<&Timeline> {
        let fetcher = self.ownership.fetcher(self.offsets, (self.group, partition), i64::MAX);
        self.log_ends.timeline(partition, fetcher.is_none_or(|it| it.is_read_committed))
    }

    fn member(&self, duty: &OwnershipPeriod) -> Option<&Member> {
        self.duties.group().members.get(duty.member)
    }

    /// The last time up to `limit` at which the owner's host was working through a backlog, which it
    /// may do one partition at a time. That is `consumer-lag`.
    fn busy_until(&self, duty: &OwnershipPeriod, limit: i64) -> i64 {
        let by_host = self.backlog_commits.get_or_init(|| self.backlog_commits());
        let times = self.member(duty).and_then(|member| by_host.get(&member.host));
        let times = times.map_or(&[][..], Vec::as_slice);
        let last = times.partition_point(|&time| time < limit).checked_sub(1);
        last.and_then(|idx| times.get(idx).copied()).unwrap_or(i64::MIN)
    }

    fn backlog_commits(&self) -> HashMap<Option<IpAddr>, Vec<i64>> {
        let mut by_host: HashMap<Option<IpAddr>, Vec<i64>> = HashMap::default();
        for (&partition, commits) in self.offsets.committed.get(self.group).into_iter().flatten() {
            if !self.duties.is_in_cluster(self.offsets, partition) {
                continue;
            }
            let ends = self.timeline(partition);
            for (_, commit) in advances(commits) {
                let sample = ends.and_then(|ends| ends.sample(commit));
                if sample.is_some_and(|sample| sample.delay >= COMMIT_INTERVAL)
                    && let Some(exchange) = self.index.exchange(commit.n as usize)
                {
                    let host = exchange.request.map(|request| request.source.addr);
                    by_host.entry(host).or_default().push(commit.time);
                }
            }
        }
        by_host.values_mut().for_each(|times| times.sort_unstable());
        by_host
    }

    fn last_failure(&self, partition: Partition, period: Period) -> Option<u32> {
        let connections = self.ownership.fetches_of(self.group, partition).iter();
        let failures = connections.filter_map(|&(_, connection)| {
            let failures = &self.offsets.readings.get(&(connection, partition))?.failures;
            let n_earlier = failures.partition_point(|&(time, _)| time < period.end);
            failures.get(n_earlier.checked_sub(1)?)
        });
        let &(time, n) = failures.max()?;
        (period.start <= time).then_some(n)
    }

    /// Whether a fetch of the group includes the partition at either end of `period`.
    fn is_fetched(&self, partition: Partition, period: Period) -> bool {
        let mut connections = self.ownership.fetches_of(self.group, partition).iter();
        connections.any(|&(_, connection)| {
            let mut times = [period.start, period.end].into_iter();
            times.any(|time| self.offsets.is_fetching(connection, partition, time))
        })
    }

    /// Whether only clients outside the group fetch the partition, as the executors of a framework
    /// do whose driver is the member.
    fn is_delegated(&self, partition: Partition) -> bool {
        !self.ownership.fetches.contains_key(self.group)
            && self.ownership.fetches_without_group.contains_key(&partition)
    }

    /// Whether a client began to fetch the partition whose group the capture does not show.
    fn has_unknown_successor(&self, partition: Partition, period: Period) -> bool {
        let starts = self.ownership.fetches_without_group.get(&partition);
        starts.into_iter().flatten().any(|&(time, _)| period.contains(time))
    }

    /// Whether the last owner may be a job that is done, or somebody looking at some records. An
    /// evicted member is neither.
    fn may_have_left_on_purpose(&self, duty: &OwnershipPeriod) -> bool {
        self.member(duty).is_some_and(|member| {
            member.left.is_some() && member.job_outcome != JobOutcome::Abandoned
        })
    }
}

/// The times within `period` at which a log was seen to grow beyond the position of a pause. Its
/// first known end is no such sign, since an idle fetch session would not show who is there already.
fn growth<'t>(ends: &'t Timeline, pause: &Pause, period: Period) -> &'t [Position] {
    let is_early = |end: &Position| end.time <= period.start || Some(end.offset) <= pause.position;
    let first = ends.0.partition_point(is_early).max(1);
    let last = ends.0.partition_point(|end| end.time < period.end);
    ends.0.get(first..last).unwrap_or_default()
}
