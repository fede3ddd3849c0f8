//! A period of time, and a set of periods.

use std::{collections::BTreeMap, ops::RangeInclusive};

/// A period in nanoseconds since 1970. It includes both ends, so it can be a single instant.
///
/// `i64::MIN` and `i64::MAX` stand for a start before the capture and an end after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Period {
    pub(crate) start: i64,
    pub(crate) end: i64,
}

impl Period {
    pub(crate) const ALWAYS: Period = Period::new(i64::MIN, i64::MAX);

    pub(crate) const fn new(start: i64, end: i64) -> Period {
        Period { start, end }
    }

    /// The period that consists of one instant.
    pub(crate) fn at(time: i64) -> Period {
        Period::new(time, time)
    }

    /// The duration in nanoseconds, which is negative if the period is empty.
    pub(crate) fn length(self) -> i64 {
        self.end.saturating_sub(self.start)
    }

    /// Whether the period ends before it starts, as the intersection of disjoint periods does.
    pub(crate) fn is_empty(self) -> bool {
        self.end < self.start
    }

    pub(crate) fn contains(self, time: i64) -> bool {
        self.start <= time && time <= self.end
    }

    pub(crate) fn overlaps(self, other: Period) -> bool {
        !self.intersection(other).is_empty()
    }

    pub(crate) fn intersection(self, other: Period) -> Period {
        Period::new(self.start.max(other.start), self.end.min(other.end))
    }

    /// The shortest period that contains both periods, and any time between them.
    pub(crate) fn union(self, other: Period) -> Period {
        Period::new(self.start.min(other.start), self.end.max(other.end))
    }
}

impl From<&RangeInclusive<i64>> for Period {
    fn from(times: &RangeInclusive<i64>) -> Period {
        Period::new(*times.start(), *times.end())
    }
}

/// Whether something at `effect` can be a reaction to something at `cause`: it comes at most `limit`
/// later, and never earlier.
pub(crate) fn is_reaction(cause: i64, effect: i64, limit: i64) -> bool {
    (0..=limit).contains(&effect.saturating_sub(cause))
}

/// The items whose time lies in `period`. `items` must be sorted by time.
pub(crate) fn during<T>(items: &[(i64, T)], period: Period) -> impl Iterator<Item = &T> {
    let n_earlier = items.partition_point(|&(time, _)| time < period.start);
    let later = items.iter().skip(n_earlier);
    later.map_while(move |(time, item)| period.contains(*time).then_some(item))
}

/// Merges the periods of each key.
pub(crate) fn periods_by_key<K: Ord>(
    periods: impl Iterator<Item = (K, Period)>,
) -> BTreeMap<K, Periods> {
    let mut by_key: BTreeMap<K, Vec<Period>> = BTreeMap::new();
    periods.for_each(|(key, period)| by_key.entry(key).or_default().push(period));
    by_key.into_iter().map(|(key, own)| (key, Periods::from_iter(own))).collect()
}

/// A set of points in time, stored as sorted, disjoint periods.
#[derive(Clone, Debug, Default)]
pub(crate) struct Periods(Vec<Period>);

impl FromIterator<Period> for Periods {
    fn from_iter<I: IntoIterator<Item = Period>>(periods: I) -> Periods {
        let mut periods: Vec<_> = periods.into_iter().filter(|period| !period.is_empty()).collect();
        periods.sort_by_key(|period| period.start);
        periods.dedup_by(|later, earlier| {
            let overlaps = later.overlaps(*earlier);
            if overlaps {
                *earlier = earlier.union(*later);
            }
            overlaps
        });
        Periods(periods)
    }
}

impl Periods {
    /// Their total duration.
    pub(crate) fn length(&self) -> i64 {
        self.0.iter().map(|period| period.length()).fold(0, i64::saturating_add)
    }

    pub(crate) fn end(&self) -> Option<i64> {
        self.0.last().map(|period| period.end)
    }

    pub(crate) fn contains(&self, time: i64) -> bool {
        self.within(Period::at(time)).next().is_some()
    }

    /// The parts of the set that lie within `period`, in time order.
    pub(crate) fn within(&self, period: Period) -> impl Iterator<Item = Period> {
        let n_past = self.0.partition_point(|own| own.end < period.start);
        let rest = self.0.get(n_past..).unwrap_or_default();
        rest.iter().map(move |own| own.intersection(period)).take_while(|part| !part.is_empty())
    }

    pub(crate) fn overlaps(&self, period: Period) -> bool {
        self.within(period).next().is_some()
    }
}
