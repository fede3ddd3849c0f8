//! Request rate, latency and errors over time, for charts.

use super::{is_intended_wait, time_buckets::Buckets};
use crate::source::session::{Exchange, Index, Session};

/// Consecutive intervals of equal length.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Activity {
    /// Nanoseconds since 1970.
    pub(crate) start: i64,
    /// The length of an interval in nanoseconds.
    pub(crate) width: i64,
    pub(crate) intervals: Vec<Interval>,
}

/// The exchanges that started in one interval.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Interval {
    pub(crate) exchanges: Measure,
    /// The exchanges with an error code.
    pub(crate) errors: Measure,
    /// The longest wait for the last byte of a response in nanoseconds, apart from intended waits.
    pub(crate) latency: Measure,
}

/// A value, and the exchange that illustrates it: the first one counted, or the maximum.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Measure {
    pub(crate) value: i64,
    pub(crate) n: Option<u32>,
}

impl Measure {
    fn count(&mut self, exchange: &Exchange) {
        self.value += 1;
        self.n.get_or_insert(exchange.n);
    }
}

/// Divides `exchanges` into at most `max_intervals` intervals; `None` if there are none.
pub(crate) fn activity(
    session: &Session,
    index: &Index,
    exchanges: impl Iterator<Item = Exchange> + Clone,
    max_intervals: usize,
) -> Option<Activity> {
    let times = exchanges.clone().map(|exchange| exchange.time());
    let (first, last) = times
        .map(|time| (time, time))
        .reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)))?;
    let buckets = Buckets::covering(first, last, max_intervals);
    let mut intervals = vec![Interval::default(); buckets.count];
    for exchange in exchanges {
        let Some(interval) = intervals.get_mut(buckets.of(exchange.time())) else {
            continue;
        };
        interval.exchanges.count(&exchange);
        if !index.errors(&exchange).is_empty() {
            interval.errors.count(&exchange);
        }
        if let Some(value) = exchange.latency_to_last()
            && value > interval.latency.value
            && !is_intended_wait(session, &exchange)
        {
            let n = Some(exchange.n);
            interval.latency = Measure { value, n };
        }
    }
    Some(Activity {
        start: buckets.start,
        width: buckets.width,
        intervals,
    })
}
