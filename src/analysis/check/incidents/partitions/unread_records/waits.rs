//! Finds the periods in which records lay unread in a partition, and what kept the group from
//! reading them.
//!
//! For example, a group has received `orders-0` up to offset 100 at 5 s, and fetches no more. The
//! log ends at 102 at 8 s, and at 160 when the capture stops at 40 s. So 60 records waited, the
//! oldest for 32 s. The owner's state gives the reason: a member that still sends heartbeats has
//! stopped fetching, and a member that sends nothing has died or frozen.

use std::{cell::OnceCell, collections::BTreeMap, net::IpAddr};

use foldhash::{HashMap, HashSet};

use super::{
    activity::Activity,
    progress::{Pause, advances, pauses},
};
use crate::analysis::history::{
    FetchAttribution, OwnershipPeriod, OwnershipState, PartitionOwners,
    defaults::{AUTO_COMMIT_INTERVAL, REQUEST_TIMEOUT},
    groups::{GroupEventKind, JobOutcome, LogEnds, Member},
    offsets::{ClientKey, LogView, Offsets, Position, RecordCount, Timeline, latest},
    periods::Period,
};
use crate::source::session::{Index, Partition};

/// Records that are never read are reported after three automatic commit intervals (15 s). By then
/// a member has also learnt of any new assignment (`group.consumer.max.heartbeat.interval.ms`).
pub(super) const MIN_WAIT: i64 = 3 * AUTO_COMMIT_INTERVAL;
/// Records that are read in the end are a warning only if they waited for `request.timeout.ms`.
const MIN_RESOLVED_WAIT: i64 = REQUEST_TIMEOUT;
/// A member that sends heartbeats has stopped reading only if its pause is this many times as long
/// as its longest other pause. A consumer that polls every 20 s is reported after 60 s.
const PAUSE_FACTOR: i64 = 3;

/// What keeps records from being read.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Obstacle {
    Unassigned,
    NoMembers,
    SilentOwner,
    Rebalance,
    NotFetched,
    FailedFetches,
    /// The client has fetched ahead into a queue, from which the application takes nothing.
    NotProcessed,
}

/// Records that lay unread in one partition.
pub(super) struct Wait {
    pub(super) partition: Partition,
    pub(super) obstacle: Obstacle,
    pub(super) ownership: OwnershipPeriod,
    pub(super) period: Period,
    /// The first and the last observation of an offset beyond what the group had read.
    pub(super) observed_ends: [Position; 2],
    pub(super) records: RecordCount,
    /// The exchange with the last failed fetch.
    pub(super) failure: Option<u32>,
    /// Whether the owner may have paused on purpose: it resumed by itself, or set the whole topic
    /// aside while it read others.
    pub(super) may_be_intended: bool,
    /// Whether a fetch had failed before the last part of the wait.
    pub(super) has_failed_early: bool,
    /// Whether the group went on reading afterwards.
    pub(super) has_ended: bool,
    /// Whether the wait ended before [`MIN_RESOLVED_WAIT`].
    pub(super) is_brief: bool,
    /// Whether the group made no progress in the partition since the owner was assigned it.
    pub(super) is_unstarted: bool,
    /// How many records were appended to the partition during the wait.
    n_arrived: i64,
    /// How many records the owner had received before the wait, and may still have been processing.
    n_held: i64,
}

/// Finds the periods in which one group left records unread.
pub(super) struct UnreadSearch<'s> {
    index: &'s Index,
    offsets: &'s Offsets<'s>,
    attribution: &'s FetchAttribution<'s>,
    owners: &'s PartitionOwners<'s>,
    log_ends: &'s LogEnds<'s>,
    group: &'s str,
    capture: Period,
    activity: Activity<'s>,
    /// By client host, the times of commits that advanced but still left old records unread.
    backlog_commits: OnceCell<HashMap<Option<IpAddr>, Vec<i64>>>,
}

impl<'s> UnreadSearch<'s> {
    pub(super) fn new(
        index: &'s Index,
        offsets: &'s Offsets<'_>,
        attribution: &'s FetchAttribution<'_>,
        owners: &'s PartitionOwners<'_>,
        log_ends: &'s LogEnds<'_>,
    ) -> UnreadSearch<'s> {
        let (start, end) = index.times().unwrap_or_default();
        UnreadSearch {
            index,
            offsets,
            attribution,
            owners,
            log_ends,
            group: &owners.group().id,
            capture: Period::new(start, end),
            activity: Activity::of(offsets, attribution, owners),
            backlog_commits: OnceCell::new(),
        }
    }

    /// The periods, in all partitions of the group's topics, in which records lay unread long
    /// enough to report, and that `is_reported` accepts.
    pub(super) fn waits(&self, mut is_reported: impl FnMut(&Wait) -> bool) -> Vec<Wait> {
        let partitions = self.owners.partitions.iter().copied();
        let mut waits: Vec<_> = partitions.clone().flat_map(|at| self.unfetched(at)).collect();
        // A member that does not fetch may still be processing earlier records. Allow it half the
        // producers' speed: a member that holds 100 records is reported once 200 more have arrived.
        let mut balances: BTreeMap<usize, i64> = BTreeMap::new();
        for wait in waits.iter().filter(|wait| wait.obstacle == Obstacle::NotFetched) {
            let balance = balances.entry(wait.ownership.member).or_default();
            *balance = balance.saturating_add((wait.n_arrived / 2).saturating_sub(wait.n_held));
        }
        waits.retain(|wait| {
            let may_be_busy = wait.obstacle == Obstacle::NotFetched
                && balances.get(&wait.ownership.member) < Some(&0);
            !may_be_busy && is_reported(wait)
        });
        // Only a wait that is reported displaces another of its partition.
        let lasting = waits.iter().filter(|wait| !wait.is_brief);
        let unfetched: HashSet<_> = lasting.map(|wait| wait.partition).collect();
        let others = partitions.filter(|at| !unfetched.contains(at));
        waits.extend(others.filter_map(|at| self.unprocessed(at)).filter(is_reported));
        waits
    }

    /// The periods in which a partition had new records that the group did not receive.
    fn unfetched(&self, partition: Partition) -> Vec<Wait> {
        let connections = self.attribution.fetches_of(self.group, partition);
        let pauses = pauses(self.offsets, self.group, partition, connections);
        let is_long = |pause: &&Pause| pause.period.intersection(self.capture).length() >= MIN_WAIT;
        let long: Vec<_> = pauses.iter().filter(is_long).collect();
        let Some(ends) = long.first().and_then(|_| self.timeline(partition)) else {
            return Vec::new();
        };
        let periods = self.owners.of(partition, self.attribution);
        let mut by_wait: Vec<_> = pauses
            .iter()
            .filter_map(|pause| {
                let first = self.growth(partition, ends, pause, pause.period).first()?;
                Some((
                    Period::new(first.time, pause.period.end.min(self.capture.end)).length(),
                    pause,
                ))
            })
            .collect();
        by_wait.sort_by_key(|&(waited, _)| waited);
        let mut waits = Vec::new();
        for pause in long {
            // One other pause does not make a habit of a pause that ended, which is only a note.
            let mut others = by_wait.iter().rev().filter(|(_, other)| other.period != pause.period);
            let other = others.nth(usize::from(pause.resumed_at.is_some()));
            let min_pause = other.map_or(0, |(waited, _)| waited.saturating_mul(PAUSE_FACTOR));
            let n_over =
                periods.partition_point(|ownership| ownership.period.end <= pause.period.start);
            let during = periods
                .iter()
                .skip(n_over)
                .take_while(|ownership| ownership.period.start < pause.period.end);
            let found = during.filter_map(|ownership| self.wait(partition, ends, pause, ownership));
            waits.extend(found.filter(|wait| {
                wait.obstacle != Obstacle::NotFetched || wait.period.length() >= min_pause
            }));
        }
        waits
    }

    /// The records that lay unread while the group made no progress (`pause`) and the partition's
    /// owner stayed in one state (`ownership`); `None` if they waited only briefly or for a
    /// harmless reason.
    fn wait(
        &self,
        partition: Partition,
        ends: &Timeline,
        pause: &Pause,
        ownership: &OwnershipPeriod,
    ) -> Option<Wait> {
        let position = pause.position.or(ends.0.first().map(|end| end.offset))?;
        // If the group resumes at a later offset, the records in between did not wait: they were
        // skipped, or read on a connection that was not captured.
        if pause.resumed_at.is_some_and(|offset| offset > position) {
            return None;
        }
        let mut period = pause.period.intersection(ownership.period).intersection(self.capture);
        if ownership.state == OwnershipState::Assigned {
            period.start = period.start.max(self.busy_until(ownership, period.end));
        }
        let observed_ends = self.growth(partition, ends, pause, period);
        let first = *observed_ends.first()?;
        let last = *observed_ends.last()?;
        period.start = first.time;
        let is_final = pause.resumed_at.is_none()
            && (ownership.state != OwnershipState::Assigned || ownership.period.end == i64::MAX);
        // Require an append or a commit in the middle of the wait. Without either, the partition
        // may have moved to a broker that was not captured, and back.
        let middle = Period::new(
            period.start.saturating_add(AUTO_COMMIT_INTERVAL),
            period.end.saturating_sub(AUTO_COMMIT_INTERVAL),
        );
        let is_confirmed = [observed_ends, self.offsets.commits(self.group, partition)]
            .map(|positions| latest(positions, middle.end))
            .into_iter()
            .any(|position| position.is_some_and(|position| middle.start <= position.time));
        if period.length() < MIN_WAIT
            || !is_confirmed
            || self.activity.may_read_by_id(partition, middle.start)
        {
            return None;
        }
        let failure = self.last_failure(partition, Period::new(pause.period.start, period.end));
        let obstacle = match ownership.state {
            OwnershipState::Assigned if failure.is_some() => Obstacle::FailedFetches,
            // If the group keeps fetching, the broker is withholding records that are not committed
            // or replicated yet.
            _ if self.is_fetched(partition, middle) => return None,
            // A response that was only partly captured may have delivered the records.
            OwnershipState::Assigned if self.is_requested(partition, middle) => return None,
            OwnershipState::Assigned if self.is_delegated(partition) => return None,
            OwnershipState::Assigned if self.is_own_output(partition, ownership, last) => {
                return None;
            }
            OwnershipState::Assigned => Obstacle::NotFetched,
            OwnershipState::Rebalancing => Obstacle::Rebalance,
            OwnershipState::Unassigned => Obstacle::Unassigned,
            _ if self.has_unknown_successor(partition, period) => return None,
            OwnershipState::Silent => Obstacle::SilentOwner,
            OwnershipState::NoMembers if self.may_have_left_on_purpose(ownership) => return None,
            OwnershipState::NoMembers => Obstacle::NoMembers,
        };
        let has_resumed = pause.resumed_at.is_some() && ownership.period.contains(pause.period.end);
        let is_set_aside = self.client(ownership).is_some_and(|client| {
            self.activity.reads_only_other_topics(client, partition.topic, middle.end)
        });
        let before = latest(&ends.0, first.time.saturating_sub(1)).unwrap_or(first);
        let log = self.log(partition, period.start);
        Some(Wait {
            partition,
            obstacle,
            ownership: ownership.clone(),
            period,
            observed_ends: [first, last],
            records: log.count(position..last.offset),
            failure: failure.filter(|_| obstacle == Obstacle::FailedFetches),
            has_failed_early: self
                .last_failure(partition, Period::new(pause.period.start, middle.end))
                .is_some(),
            may_be_intended: obstacle == Obstacle::NotFetched && (has_resumed || is_set_aside),
            has_ended: pause.resumed_at.is_some(),
            is_brief: !is_final && period.length() < MIN_RESOLVED_WAIT,
            is_unstarted: pause.period.start < ownership.period.start,
            n_arrived: log.count(before.offset..last.offset).most,
            n_held: self.log(partition, pause.period.start).count(pause.held.clone()).most,
        })
    }

    /// The last or else the longest period in which a member's regular commits stopped, if it went
    /// on receiving records.
    fn unprocessed(&self, partition: Partition) -> Option<Wait> {
        let steps = advances(self.offsets.commits(self.group, partition));
        self.uncommitted(partition, &steps, None).or_else(|| {
            let gaps = steps.iter().map(|(from, to)| Period::new(from.time, to.time)).enumerate();
            let (idx, gap) = gaps.max_by_key(|(_, gap)| gap.length())?;
            let mut events = self.owners.group().events.iter().filter(|it| gap.contains(it.time));
            let has_failed = events.any(|event| matches!(event.what, GroupEventKind::Failed(_)));
            self.uncommitted(partition, steps.get(..idx).filter(|_| !has_failed)?, Some(gap.end))
        })
    }

    /// The wait after the commits in `steps`, until the next one at `resumed`. It continues when the
    /// client's queue is full and it fetches no more.
    fn uncommitted(
        &self,
        partition: Partition,
        steps: &[(Position, Position)],
        resumed: Option<i64>,
    ) -> Option<Wait> {
        let &[_, .., (_, committed)] = steps else {
            return None;
        };
        let end = resumed.unwrap_or(i64::MAX);
        let group =
            self.offsets.groups.get(self.group).filter(|group| !group.has_truncated_commits)?;
        let stored = group.stored.get(&partition)?;
        let &(_, connection) = self
            .attribution
            .fetches_of(self.group, partition)
            .iter()
            .rfind(|(start, _)| *start < end)?;
        let deliveries = &self.offsets.readings.get(&(connection, partition))?.deliveries;
        let last = deliveries.iter().rfind(|delivery| delivery.end.time < end)?.end;
        let log = self.log(partition, committed.time);
        let first_record = log.first_record(committed.offset..last.offset)?;
        let n_earlier = deliveries.partition_point(|delivery| delivery.end.time <= committed.time);
        let mut later = deliveries.iter().skip(n_earlier).map(|delivery| delivery.end);
        let first = later.find(|end| end.offset > first_record)?;
        let interval =
            steps.iter().map(|(from, to)| Period::new(from.time, to.time).length()).max()?;
        let advance = |(from, to): &(Position, Position)| {
            self.log(partition, from.time).count(from.offset..to.offset).most
        };
        let n_records = log.count(committed.offset..last.offset).most;
        let period = Period::new(first.time, last.time);
        if resumed.is_none() && stored.attempted > Some(committed.offset)
            || period.length() < interval.saturating_mul(PAUSE_FACTOR).max(MIN_WAIT)
            || n_records < steps.iter().map(advance).max()?.max(1).saturating_mul(PAUSE_FACTOR)
        {
            return None;
        }
        let periods = self.owners.of(partition, self.attribution);
        let ownership = periods.into_iter().rfind(|it| it.period.start <= first.time)?;
        let is_owner = ownership.state == OwnershipState::Assigned && ownership.period.end >= end;
        let log_end = self.timeline(partition).and_then(|ends| latest(&ends.0, end));
        let last =
            log_end.filter(|end| end.time > last.time && end.offset > last.offset).unwrap_or(last);
        let records = log.count(committed.offset..last.offset);
        (is_owner && self.busy_until(&ownership, end) < first.time).then_some(Wait {
            partition,
            obstacle: Obstacle::NotProcessed,
            ownership,
            period: Period::new(first.time, last.time),
            observed_ends: [first, last],
            records,
            failure: None,
            has_failed_early: false,
            may_be_intended: resumed.is_some(),
            has_ended: resumed.is_some(),
            is_brief: false,
            is_unstarted: false,
            n_arrived: records.most,
            n_held: 0,
        })
    }

    /// The observations within `period` of a log growing beyond the first record after the offset at
    /// which a group paused. The first known log end does not count: the group may already be at that
    /// offset, which an idle incremental fetch session would not show.
    fn growth<'t>(
        &self,
        partition: Partition,
        ends: &'t Timeline,
        pause: &Pause,
        period: Period,
    ) -> &'t [Position] {
        let n_earlier = ends.0.partition_point(|end| end.time <= period.start).max(1);
        let n_begun = ends.0.partition_point(|end| end.time < period.end);
        let observed = ends.0.get(n_earlier..n_begun).unwrap_or_default();
        let position = pause.position.or(ends.0.first().map(|end| end.offset));
        let first_record = position.zip(observed.last()).and_then(|(position, last)| {
            self.log(partition, period.start).first_record(position..last.offset)
        });
        let is_early = |end: &Position| first_record.is_none_or(|offset| end.offset <= offset);
        observed.get(observed.partition_point(is_early)..).unwrap_or_default()
    }

    fn log(&self, partition: Partition, time: i64) -> LogView<'s> {
        self.attribution.log_for(self.offsets, self.group, partition, time)
    }

    /// The end of a partition's log over time, at the group's isolation level. If no fetch shows
    /// that level, `read_committed` is assumed, so records in open transactions do not count as
    /// unread.
    fn timeline(&self, partition: Partition) -> Option<&Timeline> {
        let fetcher = self.attribution.fetcher(self.offsets, self.group, partition, i64::MAX);
        self.log_ends.timeline(partition, fetcher.is_none_or(|fetcher| fetcher.is_read_committed))
    }

    fn member(&self, ownership: &OwnershipPeriod) -> Option<&Member> {
        self.owners.group().members.get(ownership.member)
    }

    fn client(&self, ownership: &OwnershipPeriod) -> Option<ClientKey<'s>> {
        let (_, n) = self.member(ownership)?.last_request?;
        Some(ClientKey::of(self.index, &self.index.exchange(n as usize)?))
    }

    /// Whether the owner itself wrote the records up to `end`, to a topic that is not the group's
    /// input: the group commits other topics, but not this one. An example is a changelog, which is
    /// read only to recover.
    fn is_own_output(
        &self,
        partition: Partition,
        ownership: &OwnershipPeriod,
        end: Position,
    ) -> bool {
        let committed = &self.activity.committed_topics;
        !committed.is_empty()
            && !committed.contains(&partition.topic)
            && self
                .last_writer(partition, end)
                .is_some_and(|writer| Some(writer) == self.client(ownership))
    }

    /// The client whose records were appended last when a response showed `end`.
    fn last_writer(&self, partition: Partition, end: Position) -> Option<ClientKey<'s>> {
        let broker = self.index.exchange(end.n as usize)?.server();
        let log = self.offsets.logs.get(&((broker.addr, broker.port), partition))?;
        let produce = self.index.exchange(latest(&log.appends, end.time)?.n as usize)?;
        Some(ClientKey::of(self.index, &produce))
    }

    /// The last time before `limit` at which the owner's host committed part of a backlog. A
    /// lagging consumer may work on one partition at a time, which `consumer-lag` reports instead.
    fn busy_until(&self, ownership: &OwnershipPeriod, limit: i64) -> i64 {
        let by_host = self.backlog_commits.get_or_init(|| self.backlog_commits());
        let times = self
            .member(ownership)
            .and_then(|member| by_host.get(&member.host))
            .map_or(&[][..], Vec::as_slice);
        let last = times.partition_point(|&time| time < limit).checked_sub(1);
        last.and_then(|idx| times.get(idx).copied()).unwrap_or(i64::MIN)
    }

    fn backlog_commits(&self) -> HashMap<Option<IpAddr>, Vec<i64>> {
        let mut by_host: HashMap<Option<IpAddr>, Vec<i64>> = HashMap::default();
        for (&partition, commits) in self.offsets.committed.get(self.group).into_iter().flatten() {
            if !self.owners.is_in_cluster(self.offsets, partition) {
                continue;
            }
            let ends = self.timeline(partition);
            for (_, commit) in advances(commits) {
                let sample = ends.and_then(|ends| ends.sample(commit));
                if sample.is_some_and(|sample| sample.delay >= AUTO_COMMIT_INTERVAL)
                    && let Some(exchange) = self.index.exchange(commit.n as usize)
                {
                    let host = self.index.client_address(exchange.connection);
                    by_host.entry(host).or_default().push(commit.time);
                }
            }
        }
        by_host.values_mut().for_each(|times| times.sort_unstable());
        by_host
    }

    fn last_failure(&self, partition: Partition, period: Period) -> Option<u32> {
        let connections = self.attribution.fetches_of(self.group, partition).iter();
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
        let mut connections = self.attribution.fetches_of(self.group, partition).iter();
        connections.any(|&(_, connection)| {
            let mut times = [period.start, period.end].into_iter();
            times.any(|time| self.offsets.is_fetching(connection, partition, time))
        })
    }

    /// Whether the group asked for the partition in the last [`MIN_WAIT`] of `period`.
    fn is_requested(&self, partition: Partition, period: Period) -> bool {
        let since = period.start.max(period.end.saturating_sub(MIN_WAIT));
        self.attribution.fetches_of(self.group, partition).iter().any(|&(_, connection)| {
            let positions = self.offsets.fetched.get(&(connection, partition));
            let last = positions.and_then(|positions| latest(positions, period.end));
            last.is_some_and(|last| last.time >= since)
        })
    }

    /// Whether only clients outside the group fetch the partition. In some frameworks a driver
    /// joins the group, and separate executors fetch the records.
    fn is_delegated(&self, partition: Partition) -> bool {
        self.activity.fetched_topics.is_empty()
            && self.attribution.fetches_without_group.contains_key(&partition)
    }

    /// Whether a client of unknown group began to fetch the partition in `period`, and so may be
    /// its new owner.
    fn has_unknown_successor(&self, partition: Partition, period: Period) -> bool {
        let starts = self.attribution.fetches_without_group.get(&partition);
        starts.into_iter().flatten().any(|&(time, _)| period.contains(time))
    }

    /// Whether the last owner may be a job that is done, or somebody looking at some records. An
    /// evicted member is neither.
    fn may_have_left_on_purpose(&self, ownership: &OwnershipPeriod) -> bool {
        self.member(ownership).is_some_and(|member| {
            member.left.is_some() && member.job_outcome != JobOutcome::Abandoned
        })
    }
}
