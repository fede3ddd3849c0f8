//! Measures the total lag of each group over time.
//!
//! A partition's lag is the end of its log less the committed offset, as in
//! `kafka-consumer-groups.sh`. Without commits, it counts from the fetch offset.

use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
};

use foldhash::HashMap;

use super::{axis::Axis, lane::Sample};
use crate::analysis::history::{
    ExchangeFilter, History,
    defaults::AUTO_COMMIT_INTERVAL,
    offsets::{Log, Position, Timeline as LogEnds, latest},
};
use crate::protocol::event::SECOND;
use crate::source::session::Partition;

/// A healthy consumer commits a record within `auto.commit.interval.ms` and a second. Lag is drawn
/// only once its oldest record has waited longer.
const OVERDUE: i64 = AUTO_COMMIT_INTERVAL + SECOND;

/// What a group's lane measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LagScope {
    /// All of its partitions, at all times.
    Group,
    /// The partitions in each selected exchange, at the time of its response.
    Exchanges,
}

/// The change of a group's total lag in one time slot.
#[derive(Default)]
struct Step {
    lag: i64,
    overdue: i64,
    /// The time and number of the last exchange that showed a fetched or committed offset.
    stated: (i64, u32),
}

pub(super) struct Lags<'h, 'a> {
    history: &'h History<'a>,
    slots: Axis,
    logs: HashMap<Partition, Vec<&'h Log>>,
    /// The end of each log over time, by partition and by whether the consumer is `read_committed`.
    ends: HashMap<(Partition, bool), LogEnds>,
}

impl<'h, 'a> Lags<'h, 'a> {
    pub(super) fn new(history: &'h History<'a>, slots: Axis) -> Self {
        let mut logs: HashMap<_, Vec<_>> = HashMap::default();
        for (&(_, partition), log) in &history.offsets().logs {
            logs.entry(partition).or_default().push(log);
        }
        Lags { history, slots, logs, ends: HashMap::default() }
    }

    /// The lag of a group, in time order. A partition's lag stops growing at the last fetch or
    /// commit, because the partition may have moved to a member that is not captured. For a group
    /// with a finding, the lag keeps growing until `troubled_until`.
    pub(super) fn of(&mut self, group: &str, troubled_until: Option<i64>) -> Vec<Sample> {
        let mut steps = BTreeMap::new();
        let (slots, mut last) = (self.slots, i64::MIN);
        for partition in self.partitions(group) {
            let (positions, last_active) = self.positions(group, partition);
            let until = troubled_until.unwrap_or(i64::MIN).max(last_active);
            add_steps(&mut steps, slots, &positions, self.ends(group, partition, until), until);
            last = last.max(until);
        }
        let mut total = Step::default();
        let next_starts = steps.keys().skip(1).map(|&slot| self.slots.start_of(slot));
        let ends = next_starts.map(|start| start - 1).chain([last]);
        let samples = steps.iter().zip(ends).map(|((&slot, step), end)| {
            total.lag = total.lag.saturating_add(step.lag);
            total.overdue = total.overdue.saturating_add(step.overdue);
            total.stated = total.stated.max(step.stated);
            Sample {
                start: self.slots.start_of(slot),
                end,
                value: total.lag,
                height: total.overdue,
                n: total.stated.1,
                request: None,
            }
        });
        samples.collect()
    }

    /// For each exchange that `keep` selects and that states an offset of the group or the end of a
    /// log, the lag of those partitions. `troubled_until` is as in [`Self::of`].
    pub(super) fn of_exchanges(
        &mut self,
        group: &str,
        troubled_until: Option<i64>,
        keep: ExchangeFilter<'_>,
    ) -> Vec<Sample> {
        let index = self.history.index;
        let mut samples = BTreeMap::new();
        for partition in self.partitions(group) {
            let (positions, last_active) = self.positions(group, partition);
            let until = troubled_until.unwrap_or(i64::MIN).max(last_active);
            let mut numbers = BTreeSet::from_iter(self.stated(group, partition).map(|it| it.n));
            let ends = self.ends(group, partition, until);
            numbers.extend(ends.0.iter().filter(|end| end.time <= until).map(|end| end.n));
            let exchanges = numbers.into_iter().filter_map(|n| index.exchange(n as usize));
            for exchange in exchanges.filter(|exchange| keep(exchange)) {
                let (n, time) =
                    (exchange.n, exchange.response.map_or(exchange.time(), |it| it.last_time));
                let at = latest(&positions, time).map(|position| Position { time, ..position });
                if let Some(own) = at.and_then(|at| ends.sample(at)) {
                    let empty =
                        Sample { start: time, end: time, value: 0, height: 0, n, request: None };
                    let total = samples.entry(n).or_insert(empty);
                    total.value = total.value.saturating_add(own.lag);
                    if own.delay > OVERDUE {
                        total.height = total.height.saturating_add(own.lag);
                    }
                }
            }
        }
        samples.into_values().collect()
    }

    /// Makes each of `samples` cite a fetch or commit of the group that `keep` selects. None is left
    /// if it selects none.
    pub(super) fn cite_selected(
        &self,
        samples: &mut Vec<Sample>,
        group: &str,
        keep: ExchangeFilter<'_>,
    ) {
        let is_kept = |n: u32| self.history.index.exchange(n as usize).is_some_and(|it| keep(&it));
        let selected = LazyCell::new(|| {
            let partitions = self.partitions(group).into_iter();
            let stated = partitions.flat_map(|partition| self.stated(group, partition));
            BTreeSet::from_iter(stated.filter(|it| is_kept(it.n)).map(|it| (it.time, it.n)))
        });
        samples.retain_mut(|sample| {
            if is_kept(sample.n) {
                return true;
            }
            let earlier = selected.range(..=(sample.start, u32::MAX)).next_back();
            earlier.or(selected.first()).inspect(|&&(_, n)| sample.n = n).is_some()
        });
    }

    /// The partitions that a group commits or fetches.
    fn partitions(&self, group: &str) -> BTreeSet<Partition> {
        let committed = self.history.offsets().committed.get(group).into_iter();
        let fetched = self.history.fetch_attribution().fetches.get(group).into_iter();
        committed
            .flat_map(|it| it.keys())
            .chain(fetched.flat_map(|it| it.keys()))
            .copied()
            .collect()
    }

    /// The end of a partition's log, with the isolation level that a group has at `time`.
    fn ends(&mut self, group: &str, partition: Partition, time: i64) -> &LogEnds {
        let (offsets, attribution) = (self.history.offsets(), self.history.fetch_attribution());
        let fetcher = attribution.fetcher(offsets, group, partition, time);
        let is_read_committed = fetcher.is_some_and(|fetcher| fetcher.is_read_committed);
        let logs = self.logs.get(&partition).map_or(&[][..], Vec::as_slice);
        let ends = self.ends.entry((partition, is_read_committed));
        ends.or_insert_with(|| LogEnds::of(logs, is_read_committed))
    }

    /// The offsets that a group fetches or commits in a partition.
    fn stated(&self, group: &str, partition: Partition) -> impl Iterator<Item = &Position> {
        self.fetched(group, partition).chain(self.history.offsets().commits(group, partition))
    }

    /// The offsets from which a group fetches a partition.
    fn fetched(&self, group: &str, partition: Partition) -> impl Iterator<Item = &Position> {
        let fetched = &self.history.offsets().fetched;
        let connections = self.history.fetch_attribution().fetches_of(group, partition).iter();
        connections.filter_map(move |&(_, n)| fetched.get(&(n, partition))).flatten()
    }

    /// A group's offsets in a partition in time order, and the time of its last fetch or commit
    /// there.
    fn positions(&self, group: &str, partition: Partition) -> (Vec<Position>, i64) {
        let offsets = self.history.offsets();
        let mut positions = Vec::from_iter(self.fetched(group, partition).copied());
        positions.sort_by_key(|position| position.time);
        let commits = offsets.commits(group, partition);
        let latest = positions.last().into_iter().chain(commits.last());
        let last_active = latest.map(|position| position.time).max();
        if let Some(first) = commits.first() {
            positions.retain(|fetch| fetch.time < first.time && fetch.offset <= first.offset);
            positions.extend(commits);
        }
        (positions, last_active.unwrap_or(i64::MIN))
    }
}

/// Adds the changes in one partition's lag to `steps`. The lag is measured once in each time slot
/// in which the group's offset or the end of the log moves.
fn add_steps(
    steps: &mut BTreeMap<usize, Step>,
    slots: Axis,
    positions: &[Position],
    ends: &LogEnds,
    until: i64,
) {
    let first_after = |positions: &[Position], time: i64| {
        let later = positions.get(positions.partition_point(|position| position.time <= time));
        later.map(|position| position.time)
    };
    let mut lag = 0;
    let mut overdue = 0;
    let mut next = positions.first().map(|first| first.time);
    while let Some(change) = next.filter(|&change| change <= until) {
        let slot = slots.cell_at(change);
        let time = (slots.start_of(slot + 1) - 1).min(until).max(change);
        if let Some(stated) = latest(positions, time)
            && let Some(sample) = ends.sample(Position { time, ..stated })
        {
            let now_overdue = if sample.delay > OVERDUE { sample.lag } else { 0 };
            let step = steps.entry(slot).or_default();
            step.lag = step.lag.saturating_add(sample.lag - lag);
            step.overdue = step.overdue.saturating_add(now_overdue - overdue);
            step.stated = step.stated.max((stated.time, stated.n));
            lag = sample.lag;
            overdue = now_overdue;
        }
        let changes = [first_after(positions, time), first_after(&ends.0, time)];
        next = changes.into_iter().flatten().min();
    }
}
