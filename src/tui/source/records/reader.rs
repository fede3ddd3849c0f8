//! Visits the records of single exchanges for a background task, to format or search them.

use std::{
    collections::HashMap,
    ops::ControlFlow,
    sync::Arc,
    time::{Duration, Instant},
};

use parking_lot::RwLock;

use super::{
    content::Content,
    index::{RecordId, RecordIndex},
    row::{RecordRow, fields},
    row_fields::RowFields,
};
use crate::analysis::model;
use crate::message::tree::Secrecy;
use crate::protocol::records::Payload;
use crate::protocol::value_format::interpret;
use crate::source::record_scan::{History, Loss, Mark, Record, Scanner, Visitor};
use crate::tui::source::{Exchanges, Pattern, Skipped, record_input::RecordInput};

/// Time between two progress reports.
pub(super) const PROGRESS_INTERVAL: Duration = Duration::from_millis(100);

/// The retries and aborted transactions found so far. All tasks share it, and scans extend it.
#[derive(Clone, Debug, Default)]
pub(crate) struct SharedHistory(Arc<RwLock<PartialHistory>>);

#[derive(Debug, Default)]
struct PartialHistory {
    history: History,
    n_exchanges: usize,
    n_discarded: usize,
    is_numbering_final: bool,
}

/// The rows that match a search, each list in ascending order.
#[derive(Debug, Default)]
pub(crate) struct Hits {
    /// Those whose whole key matches.
    pub exact: Vec<usize>,
    pub others: Vec<usize>,
    pub skipped: Skipped,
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

    /// A record in full; no fields if it no longer exists.
    pub(crate) fn fields(&self, wanted: RecordId) -> RowFields {
        let mut found = RowFields::default();
        self.visit(wanted.idx, &mut |id, record| {
            if id == wanted {
                found = fields(record);
            }
            id < wanted
        });
        found
    }

    /// Finds the listed records whose key or value matches, as bytes or as decoded text. `progress`
    /// receives the number of records searched.
    pub(crate) fn search(
        &self,
        index: &RecordIndex,
        pattern: &Pattern,
        progress: &mut dyn FnMut(usize),
    ) -> Hits {
        let len = match pattern {
            Pattern::Text(text) | Pattern::Path(text) => text.len(),
            Pattern::Bytes(bytes) => bytes.len(),
        };
        let literal = pattern.literal();
        let (mut hits, mut n_searched, mut last_report) = (Hits::default(), 0usize, Instant::now());
        self.visit_listed(index, &mut |row, record| {
            let fields = model::RecordRow::new(record);
            let note = fields.failure_note();
            let may_show = |payload| {
                literal.as_ref().is_none_or(|literal| fields.may_show(payload, literal))
                    || fields
                        .bytes(payload)
                        .is_some_and(|bytes| interpret::may_apply(payload, bytes))
            };
            if note.is_some() || may_show(Payload::Key) || may_show(Payload::Value) {
                let (key, value) = (Content::key(record), Content::value(record));
                let keys = [record.key, decoded(key.as_ref())].into_iter().flatten();
                let values =
                    [record.value, decoded(value.as_ref()), note.as_deref().map(str::as_bytes)];
                let is_exact = |key: &[u8]| key.len() == len && pattern.is_in(key);
                if keys.clone().any(is_exact) {
                    hits.exact.push(row);
                } else if keys.chain(values.into_iter().flatten()).any(|it| pattern.is_in(it)) {
                    hits.others.push(row);
                }
            }
            if record.marks.has(Mark::Masked) {
                hits.skipped = Skipped::MaskedBytes;
            }
            n_searched += 1;
            if n_searched.is_multiple_of(64) && last_report.elapsed() > PROGRESS_INTERVAL {
                progress(n_searched);
                last_report = Instant::now();
            }
            true
        });
        hits.exact.sort_unstable();
        hits.others.sort_unstable();
        hits
    }

    /// Passes each listed record and its row to `on_record` while that returns true. Each exchange
    /// is read once, so the order is that of the capture even if the list is sorted.
    pub(crate) fn visit_listed(
        &self,
        index: &RecordIndex,
        on_record: &mut dyn FnMut(usize, &Record<'_>) -> bool,
    ) {
        let sorted = index.sorted.as_ref();
        let sorted: Option<HashMap<_, _>> =
            sorted.map(|ids| ids.iter().copied().zip(0..).collect());
        let mut is_wanted = true;
        for idx in index.exchanges() {
            self.visit(idx, &mut |id, record| {
                let row = match &sorted {
                    Some(rows) => rows.get(&id).copied(),
                    None => Some(index.row_of(id)).filter(|&row| index.get(row) == Some(id)),
                };
                is_wanted = row.is_none_or(|row| on_record(row, record));
                is_wanted
            });
            if !is_wanted {
                return;
            }
        }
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
        let partial = self.history.0.read();
        let scanner = Scanner { history: &partial.history, secrecy: self.secrecy };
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
        let n_discarded = self.exchanges.n_discarded();
        loop {
            let mut partial = self.history.0.write();
            if input.is_numbering_final() && !partial.is_numbering_final {
                *partial = PartialHistory::default();
                partial.is_numbering_final = true;
            }
            if n_discarded > partial.n_discarded {
                partial.history.discard(n_discarded);
                partial.n_discarded = n_discarded;
                partial.n_exchanges = partial.n_exchanges.max(n_discarded);
            }
            let idx = partial.n_exchanges;
            if idx >= len || (self.stop)() || !input.add_to(&mut partial.history, idx) {
                return idx;
            }
            partial.n_exchanges += 1;
        }
    }
}

fn decoded<'a>(content: Option<&'a Content<'_>>) -> Option<&'a [u8]> {
    let content = content.filter(|it| matches!(it, Content::Decoded(_)));
    content.map(Content::as_bytes)
}

/// Makes a visitor of a closure, and notes losses.
struct Adapter<F> {
    on_record: F,
    has_loss: bool,
}

impl<F: FnMut(&Record<'_>) -> bool> Visitor for Adapter<F> {
    fn record(&mut self, record: &Record<'_>) -> ControlFlow<()> {
        if (self.on_record)(record) { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    }

    fn loss(&mut self, _: Loss) {
        self.has_loss = true;
    }
}
