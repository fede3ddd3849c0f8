//! Measures the total lag of each group over time.
//!
//! A partition's lag is the end of its log less the committed offset, as in
//! `kafka-consumer-groups.sh`. Without commits, it counts from the fetch offset. It is measured at
//! the selected exchanges, in the partitions whose offsets they state.

use std::collections::{BTreeMap, BTreeSet};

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

/// The change of a group's total lag in one time slot.
#[derive(Default)]
struct Step {
    lag: i64,
    overdue: i64,
    /// The time and number of the last exchange that showed a fetched or committed offset. `None` if
    /// the lag only ceased to be known, because an exchange that is not selected moved an offset.
    stated: Option<(i64, u32)>,
}

pub(super) struct Lags<'h, 'a> {
    history: &'h History<'a>,
    keep: ExchangeFilter<'h>,
    slots: Axis,
    logs: HashMap<Partition, Vec<&'h Log>>,
    /// The end of each log over time, by partition and by whether the consumer is `read_committed`.
    ends: HashMap<(Partition, bool), LogEnds>,
}

impl<'h, 'a> Lags<'h, 'a> {
    pub(super) fn new(history: &'h History<'a>, keep: ExchangeFilter<'h>, slots: Axis) -> Self {
        let mut logs: HashMap<_, Vec<_>> = HashMap::default();
        for (&(_, partition), log) in &history.offsets().logs {
            logs.entry(partition).or_default().push(log);
        }
        Lags { history, keep, slots, logs, ends: HashMap::default() }
    }

    /// The lag of a group, in time order. A partition's lag stops growing at the last fetch or
    /// commit, because the partition may have moved to a member that is not captured. For a group
    /// with a finding, the lag keeps growing until `troubled_until`.
    pub(super) fn of(&mut self, group: &str, troubled_until: Option<i64>) -> Vec<Sample> {
        let offsets = self.history.offsets();
        let attribution = self.history.fetch_attribution();
        let mut partitions = BTreeSet::new();
        if let Some(committed) = offsets.committed.get(group) {
            partitions.extend(committed.keys().copied());
        }
        if let Some(fetched) = attribution.fetches.get(group) {
            partitions.extend(fetched.keys().copied());
        }
        let (index, keep) = (self.history.index, self.keep);
        let is_kept = |at: &Position| index.exchange(at.n as usize).is_some_and(|it| keep(&it));
        let mut steps = BTreeMap::new();
        let mut last = i64::MIN;
        for partition in partitions {
            let (positions, last_active) = self.positions(group, partition, &is_kept);
            let until = troubled_until.unwrap_or(i64::MIN).max(last_active);
            let fetcher = attribution.fetcher(offsets, group, partition, until);
            let is_read_committed = fetcher.is_some_and(|fetcher| fetcher.is_read_committed);
            let logs = self.logs.get(&partition).map_or(&[][..], Vec::as_slice);
            let ends = self
                .ends
                .entry((partition, is_read_committed))
                .or_insert_with(|| LogEnds::of(logs, is_read_committed));
            add_steps(&mut steps, self.slots, &positions, ends, until, &is_kept);
            last = last.max(until);
        }
        let mut total = Step::default();
        let next_starts = steps.keys().skip(1).map(|&slot| self.slots.start_of(slot));
        let ends = next_starts.map(|start| start - 1).chain([last]);
        let samples = steps.iter().zip(ends).filter_map(|((&slot, step), end)| {
            total.lag = total.lag.saturating_add(step.lag);
            total.overdue = total.overdue.saturating_add(step.overdue);
            total.stated = total.stated.max(step.stated);
            let (_, n) = step.stated.and(total.stated)?;
            Some(Sample {
                start: self.slots.start_of(slot),
                end,
                value: total.lag,
                height: total.overdue,
                n,
                request: None,
            })
        });
        samples.collect()
    }

    /// A group's offsets in a partition in time order, and the time of its last fetch or commit
    /// there.
    fn positions(
        &self,
        group: &str,
        partition: Partition,
        is_kept: &impl Fn(&Position) -> bool,
    ) -> (Vec<Position>, i64) {
        let offsets = self.history.offsets();
        let attribution = self.history.fetch_attribution();
        let connections = attribution.fetches_of(group, partition).iter();
        let fetched = connections.filter_map(|&(_, n)| offsets.fetched.get(&(n, partition)));
        let mut positions: Vec<_> = fetched.flatten().copied().collect();
        positions.sort_by_key(|position| position.time);
        let commits = offsets.commits(group, partition);
        let latest = positions.last().into_iter().chain(commits.last());
        let last_active = latest.map(|position| position.time).max();
        if let Some(first) = commits.first()
            && commits.iter().any(is_kept)
        {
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
    is_kept: &impl Fn(&Position) -> bool,
) {
    // Once a consumer has fallen silent, only the exchanges of others can show its lag.
    let silent_from = positions.last().map_or(i64::MAX, |last| last.time);
    let is_shown = |end: &&Position| end.time > silent_from || is_kept(end);
    let mut previous = Step::default();
    let mut next = positions.first().map(|first| first.time);
    while let Some(change) = next.filter(|&change| change <= until) {
        let slot = slots.cell_at(change);
        let time = (slots.start_of(slot + 1) - 1).min(until).max(change);
        let now = latest(positions, time).filter(is_kept).and_then(|stated| {
            let sample = ends.sample(Position { time, ..stated })?;
            let overdue = if sample.delay > OVERDUE { sample.lag } else { 0 };
            Some(Step { lag: sample.lag, overdue, stated: Some((stated.time, stated.n)) })
        });
        if now.is_some() || previous.stated.is_some() {
            let now = now.unwrap_or_default();
            let step = steps.entry(slot).or_default();
            step.lag = step.lag.saturating_add(now.lag - previous.lag);
            step.overdue = step.overdue.saturating_add(now.overdue - previous.overdue);
            step.stated = step.stated.max(now.stated);
            previous = now;
        }
        let moved = after(positions, time).first().map(|position| position.time);
        let sooner = |end: &&Position| moved.is_none_or(|moved| end.time < moved);
        let grown = after(&ends.0, time).iter().take_while(sooner).find(is_shown);
        next = grown.map(|end| end.time).or(moved);
    }
}

fn after(positions: &[Position], time: i64) -> &[Position] {
    positions.get(positions.partition_point(|position| position.time <= time)..).unwrap_or_default()
}
