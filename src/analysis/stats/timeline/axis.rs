//! Divides a period into cells of equal length.

use std::ops::Range;

use crate::analysis::history::periods::Period;
use crate::analysis::stats::time_buckets::Buckets;

/// A time axis of one or more consecutive cells of equal length.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Axis {
    /// The start of the first cell, in nanoseconds since 1970.
    pub(crate) start: i64,
    /// The length of a cell in nanoseconds; positive.
    pub(crate) step: i64,
    pub(crate) n_cells: usize,
}

impl Axis {
    /// Divides `period` into `n_cells` cells that are as short as possible.
    pub(crate) fn covering(period: Period, n_cells: usize) -> Axis {
        let n_cells = n_cells.max(1);
        let length = period.length().max(0);
        Axis { start: period.start, step: (length / n_cells as i64).saturating_add(1), n_cells }
    }

    /// The period that a non-empty range of cells covers.
    pub(crate) fn period_of(&self, cells: Range<usize>) -> Period {
        Period::new(self.start_of(cells.start), self.start_of(cells.end).saturating_sub(1))
    }

    pub(crate) fn start_of(&self, cell: usize) -> i64 {
        self.start.saturating_add(self.step.saturating_mul(cell as i64))
    }

    /// The cell that contains `time`, or else the nearest.
    pub(crate) fn cell_at(&self, time: i64) -> usize {
        let cell = time.saturating_sub(self.start).max(0) / self.step;
        usize::try_from(cell).map_or(0, |cell| cell.min(self.n_cells - 1))
    }

    /// The cells that `period` overlaps.
    pub(crate) fn cells_of(&self, period: Period) -> Range<usize> {
        let Period { start, end } = period;
        if start > end || end < self.start || start >= self.start_of(self.n_cells) {
            0..0
        } else {
            self.cell_at(start)..self.cell_at(end) + 1
        }
    }

    /// At most `limit` round times within the axis, and the interval between them.
    pub(crate) fn ticks(&self, limit: usize) -> (Vec<i64>, i64) {
        let period = self.period_of(0..self.n_cells);
        let round = Buckets::covering(period.start, period.end, limit + 1);
        let time_of = |nth| round.start.saturating_add(round.width.saturating_mul(nth as i64));
        let times = (0..round.count).map(time_of);
        let times = times.filter(|&time| period.contains(time));
        (times.collect(), round.width)
    }
}
