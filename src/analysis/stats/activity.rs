//! Request rate and errors over time, for charts.

use super::timeline::Axis;
use crate::source::session::{Exchange, Index};

/// The exchanges that started in one cell of a chart's time axis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Interval {
    pub(crate) exchanges: Count,
    /// The exchanges with an error code.
    pub(crate) errors: Count,
}

/// A number of exchanges, and the exchange number of the first of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Count {
    pub(crate) value: u64,
    pub(crate) n: Option<u32>,
}

impl Count {
    fn add(&mut self, exchange: &Exchange) {
        self.value += 1;
        self.n.get_or_insert(exchange.n);
    }
}

/// Counts `exchanges` in each cell of a chart's time axis.
pub(crate) fn activity(
    index: &Index,
    exchanges: impl Iterator<Item = Exchange>,
    axis: &Axis,
) -> Vec<Interval> {
    let mut intervals = vec![Interval::default(); axis.n_cells];
    for exchange in exchanges {
        let Some(interval) = intervals.get_mut(axis.cell_at(exchange.time())) else {
            continue;
        };
        interval.exchanges.add(&exchange);
        if !index.errors(&exchange).is_empty() {
            interval.errors.add(&exchange);
        }
    }
    intervals
}
