//! A set of points in time, stored as sorted, disjoint periods.

use std::ops::RangeInclusive;

/// A period in nanoseconds since 1970.
pub(crate) type Period = RangeInclusive<i64>;

#[derive(Clone, Debug, Default)]
pub(crate) struct Periods(Vec<Period>);

impl FromIterator<Period> for Periods {
    fn from_iter<I: IntoIterator<Item = Period>>(periods: I) -> Periods {
        let mut periods: Vec<_> = periods.into_iter().filter(|period| !period.is_empty()).collect();
        periods.sort_by_key(|period| *period.start());
        periods.dedup_by(|later, earlier| {
            let overlaps = later.start() <= earlier.end();
            if overlaps {
                *earlier = *earlier.start()..=*later.end().max(earlier.end());
            }
            overlaps
        });
        Periods(periods)
    }
}

impl Periods {
    pub(crate) fn contains(&self, time: i64) -> bool {
        self.within(time..=time).next().is_some()
    }

    /// The parts that lie within `period`, in time order.
    pub(crate) fn within(&self, period: Period) -> impl Iterator<Item = Period> {
        let (start, end) = period.into_inner();
        let n_past = self.0.partition_point(|own| *own.end() < start);
        let rest = self.0.get(n_past..).unwrap_or_default().iter();
        rest.map(move |own| start.max(*own.start())..=end.min(*own.end()))
            .take_while(|part| !part.is_empty())
    }
}
