//! Prints `list` rows from a growing input as exchanges complete.
//!
//! Rows appear in exchange order. Each waits for its response for a bounded time, and only while it
//! is in the window. If the response arrives later,
//! the row is printed again, because slow exchanges matter most in a live capture.

use std::{
    collections::VecDeque,
    time::{Duration, Instant},
};

use super::rows::RowWriter;
use crate::cli::support::{
    capture_notes::RelayNote, indexing::IndexingDone, interrupt::Interrupt, output::Output,
};
use crate::source::session::{Exchange, Session};

/// How long a row waits for its response. Consumer long polls take 500 ms by default.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);

/// How often the index is checked for new rows.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Maximum number of rows formatted before the index lock is released.
const MAX_ROWS_PER_LOCK: usize = 1000;

/// Maximum number of rows still watched for a late response. The oldest are dropped first.
const MAX_OVERDUE_ROWS: usize = 10_000;

/// Prints rows until the input ends.
pub(super) fn print_rows(
    session: &Session,
    done: &IndexingDone,
    writer: &mut RowWriter,
    relay_note: &mut RelayNote<'_>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let mut interrupt = Interrupt::register()?;
    let mut arrivals = ArrivalTimes::default();
    let mut overdue = OverdueRows::default();
    let mut printed = 0;
    let mut is_note_pending = writer.filters_topics();
    loop {
        let ended = done.wait(POLL_INTERVAL);
        let due = session.due();
        arrivals.record(session.index().len());
        let is_ready = |exchange: &Exchange| {
            let n = exchange.n as usize;
            let is_overdue = n <= due.n_exchanges || arrivals.age(n) >= RESPONSE_TIMEOUT;
            ended || exchange.is_complete() || is_overdue
        };
        let n_earlier = printed;
        let result = overdue.print(session, writer, output).and_then(|()| {
            print_ready(session, writer, output, &mut printed, &mut overdue, is_ready)
        });
        if ended || result.is_err() || writer.is_limit_reached() {
            session.stop();
            return result;
        }
        if is_note_pending
            && let Some(note) = writer.unnamed_topic_note(session, n_earlier + 1..=printed)
        {
            output.note(&note);
            is_note_pending = false;
        }
        relay_note.poll(session, output);
        session.release(due);
        arrivals.forget(printed);
        interrupt.poll(session);
    }
}

/// Prints the rows after `printed` up to the first that is not ready.
fn print_ready(
    session: &Session,
    writer: &mut RowWriter,
    output: &mut Output,
    printed: &mut usize,
    overdue: &mut OverdueRows,
    is_ready: impl Fn(&Exchange) -> bool,
) -> anyhow::Result<()> {
    // Return in time to release them, however fast more arrive.
    let len = session.index().len();
    loop {
        // Buffer the rows so that the lock is not held while writing to a slow reader.
        let mut text = Vec::new();
        let index = session.index();
        let ready: Vec<Exchange> = (*printed + 1..=len.min(*printed + MAX_ROWS_PER_LOCK))
            .map_while(|n| index.exchange(n))
            .take_while(|exchange| is_ready(exchange))
            .collect();
        writer.write(session, &index, &ready, &mut text)?;
        for exchange in ready.iter().filter(|exchange| may_change(exchange)) {
            overdue.add(exchange, writer.matches(session, &index, exchange));
        }
        drop(index);
        if ready.is_empty() {
            return Ok(());
        }
        *printed += ready.len();
        std::io::Write::write_all(output.raw(), &text)?;
        output.flush()?;
        if writer.is_limit_reached() {
            return Ok(());
        }
    }
}

/// Whether a row may need reprinting. Brokers sometimes respond even if no response is expected.
fn may_change(exchange: &Exchange) -> bool {
    !exchange.is_complete() || exchange.response.is_none()
}

/// A row that became due before its response arrived.
#[derive(Debug)]
struct OverdueRow {
    n: usize,
    is_printed: bool,
    /// Whether the exchange was already complete.
    was_complete: bool,
}

/// The rows that are watched for a late response.
#[derive(Debug, Default)]
struct OverdueRows {
    expecting: VecDeque<OverdueRow>,
    /// Rows that expect no response. Kept separately because a producer may send nothing else.
    one_way: VecDeque<OverdueRow>,
}

impl OverdueRows {
    fn add(&mut self, exchange: &Exchange, is_printed: bool) {
        let rows = if exchange.answered { &mut self.expecting } else { &mut self.one_way };
        rows.push_back(OverdueRow {
            n: exchange.n as usize,
            is_printed,
            was_complete: exchange.is_complete(),
        });
        if rows.len() > MAX_OVERDUE_ROWS {
            rows.pop_front();
        }
    }

    /// Prints the rows whose responses have arrived.
    fn print(
        &mut self,
        session: &Session,
        writer: &mut RowWriter,
        output: &mut Output,
    ) -> anyhow::Result<()> {
        let mut text = Vec::new();
        let index = session.index();
        let (mut reprinted, mut first_printed) = (Vec::new(), Vec::new());
        for rows in [&mut self.expecting, &mut self.one_way] {
            rows.retain_mut(|row| match index.exchange(row.n) {
                Some(exchange) if row.has_changed(&exchange) => {
                    let is_final = !may_change(&exchange);
                    let is_printed = row.is_printed || writer.matches(session, &index, &exchange);
                    let list = if row.is_printed { &mut reprinted } else { &mut first_printed };
                    list.push(exchange);
                    (row.is_printed, row.was_complete) = (is_printed, true);
                    !is_final
                }
                exchange => exchange.is_some(),
            });
        }
        writer.rewrite(session, &index, &reprinted, &mut text);
        writer.write(session, &index, &first_printed, &mut text)?;
        drop(index);
        if !text.is_empty() {
            std::io::Write::write_all(output.raw(), &text)?;
            output.flush()?;
        }
        Ok(())
    }
}

impl OverdueRow {
    /// Whether the exchange has been updated since the row became due.
    fn has_changed(&self, exchange: &Exchange) -> bool {
        exchange.is_complete() && (exchange.response.is_some() || !self.was_complete)
    }
}

/// The time at which the index first reached each length.
#[derive(Debug, Default)]
struct ArrivalTimes(VecDeque<(usize, Instant)>);

impl ArrivalTimes {
    fn record(&mut self, len: usize) {
        if self.0.back().is_none_or(|&(previous, _)| previous < len) {
            self.0.push_back((len, Instant::now()));
        }
    }

    fn age(&self, n: usize) -> Duration {
        let idx = self.0.partition_point(|&(len, _)| len < n);
        self.0.get(idx).map_or(Duration::ZERO, |(_, at)| at.elapsed())
    }

    fn forget(&mut self, printed: usize) {
        while self.0.front().is_some_and(|&(len, _)| len <= printed) && self.0.len() > 1 {
            self.0.pop_front();
        }
    }
}
