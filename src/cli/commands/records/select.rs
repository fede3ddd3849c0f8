//! Filters the records of a source on several threads, and delivers their rows in order.
//!
//! Invariant: a buffer of rows is bounded, however many records a chunk decompresses to. A worker
//! stops when its buffer is full, and the writing thread then streams the rest of the chunk.

use std::{io, ops::ControlFlow};

use super::source::{Source, Window};
use crate::analysis::model::RecordRow;
use crate::analysis::query::{RecordFilter, RecordSort, SortKey, UndecidedCounts};
use crate::cli::support::{filter::warn_skipped, output::Output};
use crate::parallel::write_in_order_on;
use crate::protocol::event::counted;
use crate::source::record_scan::{Loss, Mark, OwnedRecord, Record, Visitor};

/// The size at which a buffer of rows is full.
const MAX_BUFFER_BYTES: usize = 4 << 20;

/// More threads would wait for the writer, and each holds several buffers.
const MAX_THREADS: usize = 8;

/// The losses that are described; the rest are counted.
const MAX_LOSSES: usize = 20;

/// Which records to write, and in what order.
#[derive(Clone, Copy)]
pub(super) struct Selection<'a> {
    pub(super) filter: Option<&'a RecordFilter>,
    pub(super) omits_control: bool,
    pub(super) sort: Option<&'a RecordSort>,
    pub(super) limit: usize,
}

/// A buffer of rows in some format. An empty one is cloned for each chunk in flight.
pub(super) trait Rows: Clone + Send + Sync {
    fn push(&mut self, row: &RecordRow<'_>);

    /// The approximate size in bytes.
    fn size(&self) -> usize;
}

/// Takes the rows out of a buffer.
pub(super) type Deliver<'d, R> = &'d mut dyn FnMut(&mut R) -> io::Result<()>;

/// What has been read.
#[derive(Debug, Default)]
pub(super) struct Totals {
    pub(super) n_seen: usize,
    pub(super) n_rows: usize,
    /// Records with a value that the filter could not decode or compare.
    pub(super) undecided: UndecidedCounts,
    /// Records whose sort key needs a schema that is missing, or is beyond a limit.
    n_unsorted: usize,
    losses: Vec<Loss>,
    n_losses: usize,
    has_met_limit: bool,
}

impl Totals {
    fn add(&mut self, more: Totals) {
        self.n_seen += more.n_seen;
        self.n_rows += more.n_rows;
        self.undecided += more.undecided;
        self.n_losses += more.n_losses;
        self.has_met_limit |= more.has_met_limit;
        self.losses.extend(more.losses);
        self.losses.truncate(MAX_LOSSES);
    }

    /// Reports the losses and the undecided records that have not been reported.
    pub(super) fn report(&mut self, output: &mut Output) {
        if self.n_unsorted > 0 {
            output.left_out.record(&format!(
                "--sort could not decode {}, because of a limit or a schema that the registry did not give",
                counted(self.n_unsorted, "record")
            ));
        }
        let unreported = std::mem::take(self);
        (self.n_seen, self.n_rows) = (unreported.n_seen, unreported.n_rows);
        unreported.report_losses(output);
        warn_skipped(unreported.undecided, "record", output);
    }

    /// Prints the losses to standard error, and records those that a limit caused.
    pub(super) fn report_losses(&self, output: &mut Output) {
        if self.has_met_limit {
            output.left_out.record("some records exceed the limit on decompression");
        }
        for loss in &self.losses {
            output.report(&loss.to_string());
        }
        let n_more = self.n_losses - self.losses.len();
        if n_more > 0 {
            output.report(&format!(
                "records could not be read in {n_more} more places; run check for details"
            ));
        }
    }
}

impl Selection<'_> {
    /// Delivers the rows of the matching records in input order, up to the limit.
    pub(super) fn stream<R: Rows>(
        self,
        source: &dyn Source,
        empty: &R,
        deliver: Deliver<'_, R>,
    ) -> io::Result<Totals> {
        let (mut totals, mut result) = (Totals::default(), Ok(()));
        source.windows(&mut |window| {
            result = self.stream_window(&window, empty, deliver, &mut totals);
            if result.is_ok() && totals.n_rows < self.limit {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        });
        result.map(|()| totals)
    }

    fn stream_window<R: Rows>(
        self,
        window: &Window<'_>,
        empty: &R,
        deliver: Deliver<'_, R>,
        totals: &mut Totals,
    ) -> io::Result<()> {
        let new_part =
            || Part { rows: empty.clone(), chunk: 0, totals: Totals::default(), is_finished: true };
        let fill = |(): &mut (), chunk: usize, part: &mut Part<R>| {
            let mut filler = Filler::new(self, &mut part.rows, None);
            part.is_finished = (window.visit)(chunk, &mut filler).is_continue();
            (part.chunk, part.totals) = (chunk, filler.totals);
        };
        let mut is_limit_reached = false;
        let write = |part: &mut Part<R>| {
            let mut done = std::mem::take(&mut part.totals);
            if done.n_rows > self.limit - totals.n_rows {
                // The limit falls inside this chunk.
                (part.rows, part.is_finished, done) = (empty.clone(), false, Totals::default());
            }
            let n_skipped = done.n_seen;
            totals.add(done);
            if !part.is_finished && totals.n_rows < self.limit {
                let limit = self.limit - totals.n_rows;
                let rest = Selection { limit, ..self };
                let mut filler = Filler::new(rest, &mut part.rows, Some(&mut *deliver));
                filler.n_skipped = n_skipped;
                let _ = (window.visit)(part.chunk, &mut filler);
                filler.result?;
                totals.add(filler.totals);
            }
            deliver(&mut part.rows)?;
            is_limit_reached = totals.n_rows >= self.limit;
            // Only an error stops the workers.
            if is_limit_reached { Err(io::ErrorKind::Other.into()) } else { Ok(()) }
        };
        let result = write_in_order_on(MAX_THREADS, window.n_chunks, || (), new_part, fill, write);
        if is_limit_reached { Ok(()) } else { result }
    }

    /// Copies of the matching records, sorted and limited. With a limit, memory use is
    /// proportional to it.
    pub(super) fn collect(self, source: &dyn Source) -> io::Result<(Vec<OwnedRecord>, Totals)> {
        let order = |all: &mut Vec<(SortKey, OwnedRecord)>| {
            if let Some(sort) = self.sort {
                all.sort_by(|(a, _), (b, _)| sort.compare(a, b));
            }
            all.truncate(self.limit);
        };
        let limit = self.sort.map_or(self.limit, |_| usize::MAX);
        let empty = Copies { sort: self.sort, records: Vec::new(), size: 0, n_unsorted: 0 };
        let (mut all, mut n_unsorted) = (Vec::new(), 0);
        let mut totals = Selection { limit, ..self }.stream(source, &empty, &mut |copies| {
            all.append(&mut copies.records);
            copies.size = 0;
            n_unsorted += std::mem::take(&mut copies.n_unsorted);
            if all.len() / 2 > self.limit {
                order(&mut all);
            }
            Ok(())
        })?;
        order(&mut all);
        (totals.n_rows, totals.n_unsorted) = (all.len(), n_unsorted);
        Ok((all.into_iter().map(|(_, record)| record).collect(), totals))
    }
}

/// The result of one chunk.
struct Part<R> {
    rows: R,
    chunk: usize,
    totals: Totals,
    is_finished: bool,
}

/// Adds the matching records of a chunk to a buffer.
struct Filler<'a, R> {
    selection: Selection<'a>,
    rows: &'a mut R,
    /// Empties a full buffer. Without it, the visit stops instead.
    deliver: Option<Deliver<'a, R>>,
    /// The records still to pass over, because a worker has handled them.
    n_skipped: usize,
    totals: Totals,
    result: io::Result<()>,
}

impl<'a, R> Filler<'a, R> {
    fn new(selection: Selection<'a>, rows: &'a mut R, deliver: Option<Deliver<'a, R>>) -> Self {
        Filler { selection, rows, deliver, n_skipped: 0, totals: Totals::default(), result: Ok(()) }
    }
}

impl<R: Rows> Visitor for Filler<'_, R> {
    fn record(&mut self, record: &Record<'_>) -> ControlFlow<()> {
        let Selection { filter, limit, .. } = self.selection;
        if self.n_skipped > 0 {
            self.n_skipped -= 1;
            return ControlFlow::Continue(());
        }
        if self.totals.n_rows >= limit {
            return ControlFlow::Break(());
        }
        self.totals.n_seen += 1;
        let row = RecordRow::new(record);
        if self.selection.omits_control && record.marks.has(Mark::Control) {
            return ControlFlow::Continue(());
        }
        let decision = filter.map_or(Ok(true), |filter| filter.decide(&row));
        if let Err(reason) = decision {
            self.totals.undecided.count(reason);
        }
        if decision != Ok(true) {
            return ControlFlow::Continue(());
        }
        self.rows.push(&row);
        self.totals.n_rows += 1;
        if self.rows.size() >= MAX_BUFFER_BYTES {
            let Some(deliver) = &mut self.deliver else {
                return ControlFlow::Break(());
            };
            self.result = deliver(self.rows);
        }
        match self.result {
            Ok(()) => ControlFlow::Continue(()),
            Err(_) => ControlFlow::Break(()),
        }
    }

    fn loss(&mut self, loss: Loss) {
        if self.n_skipped == 0 {
            self.totals.n_losses += 1;
            self.totals.has_met_limit |= loss.is_beyond_limit;
            if self.totals.losses.len() < MAX_LOSSES {
                self.totals.losses.push(loss);
            }
        }
    }
}

/// Copies of records, with their sort keys.
#[derive(Clone)]
struct Copies<'a> {
    sort: Option<&'a RecordSort>,
    records: Vec<(SortKey, OwnedRecord)>,
    size: usize,
    n_unsorted: usize,
}

impl Rows for Copies<'_> {
    fn push(&mut self, row: &RecordRow<'_>) {
        let key = self.sort.map_or(SortKey::Missing, |sort| sort.key(row));
        self.n_unsorted += usize::from(self.sort.is_some_and(|sort| sort.lacks_key(row)));
        self.records.push((key, OwnedRecord::new(row.record)));
        self.size += size_of::<OwnedRecord>() + row.record.value.map_or(0, <[u8]>::len);
    }

    fn size(&self) -> usize {
        self.size
    }
}
