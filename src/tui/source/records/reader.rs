//! Visits the records of single exchanges for a background task, to format or search them.

use std::{
    collections::HashSet,
    ops::ControlFlow,
    sync::{Arc, PoisonError, RwLock},
    time::{Duration, Instant},
};

use super::{
    index::{RecordId, RecordIndex},
    row::RecordRow,
};
use crate::message::tree::Secrecy;
use crate::source::record_scan::{History, Loss, Record, Scanner, Visitor};
use crate::tui::source::{Exchanges, Pattern, Step, record_input::RecordInput};

/// Time between two progress reports.
pub(super) const PROGRESS_INTERVAL: Duration = Duration::from_millis(100);

/// The retries and aborted transactions found so far. All tasks share it, and scans extend it.
#[derive(Clone, Debug, Default)]
pub(crate) struct SharedHistory(Arc<RwLock<PartialHistory>>);

#[derive(Debug, Default)]
struct PartialHistory {
    history: History,
    n_exchanges: usize,
    is_numbering_final: bool,
}

/// The context of one task.
pub(crate) struct RecordReader<'a> {
    pub exchanges: &'a dyn Exchanges,
    pub history: &'a SharedHistory,
    pub secrecy: Secrecy,
    /// Whether the task has been cancelled.
    pub stop: &'a dyn Fn() -> bool,
}

impl RecordReader<'_> {
    /// Formats the records in `ids`, which is sorted. One that no longer exists gets a blank row.
    pub(crate) fn rows(&self, ids: &[RecordId]) -> Vec<(RecordId, RecordRow)> {
        let mut rows: Vec<_> = ids.iter().map(|&id| (id, RecordRow::default())).collect();
        for rows in rows.chunk_by_mut(|(one, _), (other, _)| one.idx == other.idx) {
            let Some(&(last, _)) = rows.last() else {
                continue;
            };
            self.visit(last.idx, &mut |id, record| {
                let at = rows.binary_search_by_key(&id, |&(id, _)| id);
                if let Some((_, row)) = at.ok().and_then(|at| rows.get_mut(at)) {
                    *row = RecordRow::new(id, record);
                }
                id < last
            });
        }
        rows
    }

    /// Finds the nearest record after or before row `from` whose key or value matches, wrapping
    /// around. `progress` receives the number of records searched.
    pub(crate) fn search(
        &self,
        index: &RecordIndex,
        from: usize,
        pattern: &Pattern,
        step: Step,
        progress: &mut dyn FnMut(usize),
    ) -> Option<RecordId> {
        if let Some(sorted) = &index.sorted {
            return self.search_sorted(sorted, from, pattern, step, progress);
        }
        let len = index.len();
        let (mut n_searched, mut last_report) = (0, Instant::now());
        while n_searched < len && !(self.stop)() {
            let row = nth_row(from, n_searched, step, len);
            // Search the rest of that row's exchange at once.
            let idx = index.get(row)?.idx;
            let rows = match (step, index.rows_of(idx)) {
                (Step::Forward, all) => row..all.end,
                (Step::Back, all) => all.start..row + 1,
            };
            let mut found = None;
            self.visit(idx, &mut |id, record| {
                if is_match(record, pattern) {
                    let row = index.row_of(id);
                    if rows.contains(&row) && index.get(row) == Some(id) {
                        found = Some(id);
                    }
                }
                found.is_none() || step == Step::Back
            });
            if found.is_some() {
                return found;
            }
            n_searched += rows.len();
            if last_report.elapsed() > PROGRESS_INTERVAL {
                progress(n_searched);
                last_report = Instant::now();
            }
        }
        None
    }

    /// Searches a sorted list, in which the records of an exchange are scattered. Exchanges are read
    /// once each, in the order of their nearest rows.
    fn search_sorted(
        &self,
        sorted: &[RecordId],
        from: usize,
        pattern: &Pattern,
        step: Step,
        progress: &mut dyn FnMut(usize),
    ) -> Option<RecordId> {
        let (mut read, mut matches) = (HashSet::new(), HashSet::new());
        let (len, mut last_report) = (sorted.len(), Instant::now());
        for n_searched in (0..len).take_while(|_| !(self.stop)()) {
            let wanted = *sorted.get(nth_row(from, n_searched, step, len))?;
            if read.insert(wanted.idx) {
                self.visit(wanted.idx, &mut |id, record| {
                    matches.extend(is_match(record, pattern).then_some(id));
                    true
                });
            }
            if matches.contains(&wanted) {
                return Some(wanted);
            }
            if last_report.elapsed() > PROGRESS_INTERVAL {
                progress(n_searched);
                last_report = Instant::now();
            }
        }
        None
    }

    pub(super) fn input(&self) -> Option<&dyn RecordInput> {
        self.exchanges.record_input()
    }

    /// Passes the records of exchange `idx` to `on_record` while it returns true. Returns whether
    /// any could not be read.
    pub(super) fn visit(
        &self,
        idx: usize,
        on_record: &mut dyn FnMut(RecordId, &Record<'_>) -> bool,
    ) -> bool {
        let Some(input) = self.input().filter(|_| !(self.stop)()) else {
            return false;
        };
        let partial = self
            .history
            .0
            .read()
            .unwrap_or_else(PoisonError::into_inner);
        let scanner = Scanner {
            history: &partial.history,
            secrecy: self.secrecy,
        };
        let mut visitor = Adapter {
            on_record: |record: &Record<'_>| {
                let nth = record.ordinal;
                on_record(RecordId { idx, nth }, record) && !(self.stop)()
            },
            has_loss: false,
        };
        input.visit(idx, scanner, &mut visitor);
        visitor.has_loss
    }

    /// Extends the history towards the first `len` exchanges, and returns how many it covers.
    pub(super) fn extend_history(&self, len: usize) -> usize {
        let Some(input) = self.input() else {
            return 0;
        };
        loop {
            let mut partial = self
                .history
                .0
                .write()
                .unwrap_or_else(PoisonError::into_inner);
            if input.is_numbering_final() && !partial.is_numbering_final {
                *partial = PartialHistory::default();
                partial.is_numbering_final = true;
            }
            let idx = partial.n_exchanges;
            if idx >= len || (self.stop)() || !input.add_to(&mut partial.history, idx) {
                return idx;
            }
            partial.n_exchanges += 1;
        }
    }
}

/// The row to search after `n_searched` others, starting next to `from` and wrapping around.
fn nth_row(from: usize, n_searched: usize, step: Step, len: usize) -> usize {
    match step {
        Step::Forward => (from + 1 + n_searched) % len,
        Step::Back => (from + len - 1 - n_searched) % len,
    }
}

fn is_match(record: &Record<'_>, pattern: &Pattern) -> bool {
    let mut parts = [record.key, record.value].into_iter().flatten();
    parts.any(|bytes| pattern.is_in(bytes))
}

/// Makes a visitor of a closure, and notes losses.
struct Adapter<F> {
    on_record: F,
    has_loss: bool,
}

impl<F: FnMut(&Record<'_>) -> bool> Visitor for Adapter<F> {
    fn record(&mut self, record: &Record<'_>) -> ControlFlow<()> {
        match (self.on_record)(record) {
            true => ControlFlow::Continue(()),
            false => ControlFlow::Break(()),
        }
    }

    fn loss(&mut self, _: Loss) {
        self.has_loss = true;
    }
}
