//! Prints the records of a growing capture as their exchanges complete.
//!
//! A fetched record is printed when its response arrives. Produced records wait a bounded time for
//! their outcome, and stay in order so that a retry follows the first attempt. A table on a terminal is
//! in time order, so that a record is produced before it is fetched.

use std::{
    collections::VecDeque,
    mem,
    ops::ControlFlow,
    time::{Duration, Instant},
};

use super::{
    select::{Selection, Totals},
    source::{Source, Window},
    writer::Writer,
};
use crate::cli::support::{
    capture_notes::{RelayNote, unnamed_topic_note},
    indexing::IndexingDone,
    interrupt::Interrupt,
    output::Output,
};
use crate::message::tree::Secrecy;
use crate::protocol::schema::ApiKey;
use crate::source::record_scan::{History, Scanner, Visitor};
use crate::source::session::{Exchange, Index, Session, unresolved_note};

/// How long produced records wait for their response.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);

/// In time order, how long fetched records wait for earlier writes. A broker may answer the consumer just
/// before the producer.
const REORDER_TIMEOUT: Duration = Duration::from_millis(250);

/// How often the index is checked for new exchanges.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Maximum number of fetches that await a response. The oldest are given up first.
const MAX_PENDING_FETCHES: usize = 10_000;

/// Prints rows until the input ends or the limit is reached. Losses are reported as they occur.
pub(super) fn print_rows(
    session: &Session,
    done: &IndexingDone,
    selection: Selection<'_>,
    secrecy: Secrecy,
    writer: &mut Writer,
    relay_note: &mut RelayNote<'_>,
    output: &mut Output,
) -> anyhow::Result<Totals> {
    let mut interrupt = Interrupt::register()?;
    let is_by_time = writer.table().is_some() && output.is_terminal();
    let mut pending = Pending { is_by_time, ..Pending::default() };
    let mut history = History::default();
    let mut totals = Totals::default();
    let (mut has_warned, mut n_released) = (false, 0);
    if let Some(table) = writer.table() {
        table.expect_more();
    }
    loop {
        let has_ended = done.wait(POLL_INTERVAL);
        let due = session.due();
        let mut exchanges = pending.take_ready(&session.index(), has_ended, due.n_exchanges);
        relay_note.poll(session, output);
        for exchange in &exchanges {
            history.add_exchange(session, &session.index(), exchange);
        }
        if is_by_time {
            exchanges.sort_by_key(record_time);
        }
        let ready = Ready {
            session,
            scanner: Scanner { history: &history, secrecy },
            exchanges: &exchanges,
        };
        let limit = selection.limit - totals.n_rows;
        let written = writer.write_all(&ready, Selection { limit, ..selection }, output)?;
        output.flush()?;
        written.report_losses(output);
        totals.n_seen += written.n_seen;
        totals.n_rows += written.n_rows;
        totals.undecided += written.undecided;
        if has_ended || totals.n_rows >= selection.limit {
            return Ok(totals);
        }
        if !has_warned && let Some(note) = topic_id_note(session, selection, &exchanges, &written) {
            output.note(&note);
            has_warned = true;
        }
        session.release(due);
        if mem::replace(&mut n_released, due.n_exchanges) < due.n_exchanges {
            history.discard(due.n_exchanges);
        }
        interrupt.poll(session);
    }
}

/// Explains a topic id: as soon as one is seen, or when a filter by topic has left out its records.
fn topic_id_note(
    session: &Session,
    selection: Selection<'_>,
    exchanges: &[Exchange],
    written: &Totals,
) -> Option<String> {
    let index = session.index();
    let Some(filter) = selection.filter.filter(|filter| filter.uses_topic()) else {
        return unresolved_note(&index);
    };
    if written.n_rows == written.n_seen {
        return None;
    }
    let mut with_records = exchanges.iter().filter(|exchange| exchange.records > 0);
    with_records.find_map(|it| unnamed_topic_note(&index, it, |id| filter.quotes_topic(id)))
}

/// When the message with the records of an exchange was sent.
fn record_time(exchange: &Exchange) -> i64 {
    match (exchange.api_key(), exchange.response) {
        (ApiKey::PRODUCE, _) | (_, None) => exchange.time(),
        (_, Some(response)) => response.time,
    }
}

/// The exchanges that have been indexed but not printed.
#[derive(Default)]
struct Pending {
    is_by_time: bool,
    n_seen: usize,
    /// Produce requests and the ends of transactions, with the time when each was first seen.
    writes: VecDeque<(usize, Instant)>,
    /// Fetches, and responses that may belong to one.
    reads: VecDeque<usize>,
}

impl Pending {
    /// Removes the exchanges that are ready to print, in order. The first `n_due` are about to leave
    /// the window.
    fn take_ready(&mut self, index: &Index, has_ended: bool, n_due: usize) -> Vec<Exchange> {
        let now = Instant::now();
        for n in self.n_seen + 1..=index.len() {
            let api = index.exchange(n).and_then(|exchange| exchange.api);
            match api.map(|(key, _)| ApiKey(key)) {
                Some(ApiKey::PRODUCE | ApiKey::END_TXN) => self.writes.push_back((n, now)),
                None | Some(ApiKey::FETCH | ApiKey::SHARE_FETCH) => self.reads.push_back(n),
                Some(_) => {}
            }
        }
        self.n_seen = index.len();
        let is_final = |exchange: &Exchange| has_ended || exchange.is_complete();
        let mut ready = Vec::new();
        while let Some(&(n, since)) = self.writes.front()
            && let Some(exchange) = index.exchange(n)
            && (is_final(&exchange) || n <= n_due || now - since >= RESPONSE_TIMEOUT)
        {
            ready.push(exchange);
            self.writes.pop_front();
        }
        let awaited = self.writes.front().and_then(|&(n, since)| {
            let is_awaited = self.is_by_time && now - since < REORDER_TIMEOUT;
            if is_awaited { index.exchange(n) } else { None }
        });
        let is_ready = |read: &Exchange| {
            let is_held = awaited.is_some_and(|write| write.time() <= record_time(read));
            is_final(read) && (!is_held || read.n as usize <= n_due)
        };
        self.reads.retain(|&n| {
            let exchange = index.exchange(n);
            ready.extend(exchange.filter(is_ready));
            exchange.is_some_and(|exchange| !is_ready(&exchange))
        });
        let n_excess = self.reads.len().saturating_sub(MAX_PENDING_FETCHES);
        let given_up = self.reads.drain(..n_excess);
        ready.extend(given_up.filter_map(|n| index.exchange(n)));
        ready.sort_unstable_by_key(|exchange| exchange.n);
        ready
    }
}

/// Exchanges to print, each as a chunk. Indexing continues between them.
struct Ready<'r> {
    session: &'r Session,
    scanner: Scanner<'r>,
    exchanges: &'r [Exchange],
}

impl Source for Ready<'_> {
    fn windows(&self, process: &mut dyn FnMut(Window<'_>) -> ControlFlow<()>) {
        let _ = process(Window {
            n_chunks: self.exchanges.len(),
            visit: &|chunk, visitor| match self.exchanges.get(chunk) {
                Some(exchange) => {
                    let index = self.session.index();
                    let scanner = self.scanner;
                    scanner.exchange(self.session, &index, exchange, visitor)
                }
                None => ControlFlow::Continue(()),
            },
        });
    }

    fn visit_last(&self, _: &mut dyn Visitor) {}
}
