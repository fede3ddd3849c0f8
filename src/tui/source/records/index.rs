//! Locates the rows of a list of records without holding their content.
//!
//! Consecutive records of an exchange share one entry, so memory grows with the number of exchanges
//! rather than of records.

use std::ops::Range;

/// Identifies a record. Ids are in capture order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct RecordId {
    /// Zero-based exchange index.
    pub idx: usize,
    /// The [ordinal](crate::source::record_scan::Record::ordinal) of the record in its message.
    pub nth: u32,
}

/// Consecutive records of one exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Run {
    pub idx: usize,
    pub first: u32,
    pub len: u32,
}

impl Run {
    /// Appends a record to `runs`, extending the last run if possible.
    pub(super) fn push(runs: &mut Vec<Run>, id: RecordId) {
        match runs.last_mut() {
            Some(last) if last.idx == id.idx && last.positions().end == id.nth => last.len += 1,
            _ => runs.push(Run { idx: id.idx, first: id.nth, len: 1 }),
        }
    }

    fn positions(&self) -> Range<u32> {
        self.first..self.first + self.len
    }
}

/// Maps between row numbers and records.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecordIndex {
    /// Each run in order, with the row of its first record.
    runs: Vec<(usize, Run)>,
    /// If the list is sorted, its rows, which may be fewer than the records in `runs`.
    pub sorted: Option<Vec<RecordId>>,
}

impl RecordIndex {
    /// Number of rows.
    pub(crate) fn len(&self) -> usize {
        self.sorted.as_ref().map_or(self.n_records(), Vec::len)
    }

    /// Number of records, including those beyond the limit of a sorted list.
    pub(crate) fn n_records(&self) -> usize {
        let last = self.runs.last();
        last.map_or(0, |(row, run)| row + run.len as usize)
    }

    /// The record in `row`.
    pub(crate) fn get(&self, row: usize) -> Option<RecordId> {
        if let Some(sorted) = &self.sorted {
            return sorted.get(row).copied();
        }
        let after = self.runs.partition_point(|&(start, _)| start <= row);
        let (start, run) = self.runs.get(after.checked_sub(1)?)?;
        let nth = run.positions().nth(row - start)?;
        Some(RecordId { idx: run.idx, nth })
    }

    /// The row of a record or, if it is not listed, of the next one that is; in a sorted list, of
    /// the first row that was captured after it.
    pub(crate) fn row_of(&self, id: RecordId) -> usize {
        if let Some(sorted) = &self.sorted {
            let later = || sorted.iter().position(|&it| it > id);
            return sorted.iter().position(|&it| it == id).or_else(later).unwrap_or(sorted.len());
        }
        let is_before =
            |(_, run): &(usize, Run)| (run.idx, run.positions().end) <= (id.idx, id.nth);
        match self.runs.get(self.runs.partition_point(is_before)) {
            Some((row, run)) if run.idx == id.idx => {
                row + id.nth.saturating_sub(run.first) as usize
            }
            Some((row, _)) => *row,
            None => self.len(),
        }
    }

    /// The exchanges that have listed records, in capture order.
    pub(super) fn exchanges(&self) -> Vec<usize> {
        let mut all: Vec<usize> = match &self.sorted {
            Some(sorted) => sorted.iter().map(|id| id.idx).collect(),
            None => self.runs.iter().map(|(_, run)| run.idx).collect(),
        };
        all.sort_unstable();
        all.dedup();
        all
    }

    /// Removes the records of the exchanges in `replaced`, which is sorted, and adds `runs`.
    pub(crate) fn merge(&mut self, replaced: &[usize], mut runs: Vec<Run>) {
        let changed = runs.iter().map(|run| run.idx);
        let Some(first) = changed.chain(replaced.first().copied()).min() else {
            return;
        };
        let n_unchanged = self.runs.partition_point(|(_, run)| run.idx < first);
        let later = self.runs.drain(n_unchanged..).map(|(_, run)| run);
        runs.extend(later.filter(|run| replaced.binary_search(&run.idx).is_err()));
        runs.sort_by_key(|run| (run.idx, run.first));
        for run in runs {
            self.runs.push((self.n_records(), run));
        }
    }
}
