//! Performs one task on the exchanges, and reports its progress and result.

use std::time::{Duration, Instant};

use super::typed_paths::{is_path, resembles_path};
use crate::analysis::history::waits::TransferTime;
use crate::analysis::model::ExchangeFields;
use crate::message::tree::{Secrecy, TreeBudget};
use crate::tui::{
    Exchanges, MatchCount, Msg, PasteRequest, Pattern, Query, QueryResult, SaveRequest, Side, Task,
    effect::{RecordReply, RowSearchReply, TableReply},
    export::list_directory,
    source::message_search,
    source::records::{RecordReader, scan},
    source::row_search::row_matches,
    source::tables::build::{build, build_changes, selected_exchanges, with_input},
    source::tables::changes::Baseline,
    source::tables::model::TableId,
    source::{MAX_MATCHES, PastedInput, RowInfo, explain_log_numbers, reference_page},
    task::RecordRequest,
};

/// Time between two progress reports.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(100);

/// Time between two batches of computed cells.
const CELL_BATCH_INTERVAL: Duration = Duration::from_millis(20);

/// Performs `task` and passes its progress and results to `send`. A slow task ends early once `stop`
/// returns true.
pub fn perform(
    exchanges: &dyn Exchanges,
    task: Task,
    stop: &dyn Fn() -> bool,
    send: &mut dyn FnMut(Msg),
) {
    Job { exchanges, stop, send }.perform(task);
}

/// The context for performing one task.
struct Job<'a> {
    exchanges: &'a dyn Exchanges,
    stop: &'a dyn Fn() -> bool,
    send: &'a mut dyn FnMut(Msg),
}

impl Job<'_> {
    fn perform(mut self, task: Task) {
        let (exchanges, stop) = (self.exchanges, self.stop);
        match task {
            Task::Save(request) => self.save(request),
            Task::FindMatches { idx, side, pattern, secrecy } => {
                let spans = exchanges.find_matches(idx, side, &pattern, secrecy).spans;
                self.send_unless_cancelled(Msg::Matches { idx, side, pattern, spans });
            }
            Task::Count { pattern, secrecy, from } => self.count(&pattern, secrecy, from),
            Task::Reread(request) => {
                let message = exchanges.reread(&request, TreeBudget::USUAL).map(Box::new);
                (self.send)(Msg::Reread { id: request.id, bytes: request.bytes, message });
            }
            Task::Open { idx, side } => {
                let message =
                    exchanges.message(idx, side, TreeBudget { stop, ..TreeBudget::USUAL });
                let message = message.map(|message| Box::new(message.with_first_record()));
                // `None` would say that the message was not captured.
                if message.is_some() || !stop() {
                    (self.send)(Msg::Opened { idx, side, message });
                }
            }
            Task::Decode(request) => (self.send)(read_paste(exchanges, &request)),
            Task::Seek { from, target, step } => {
                let found = exchanges.seek(&from, target, step, stop);
                let found = found.ok_or_else(|| exchanges.explain_failed_seek(target, stop));
                self.send_unless_cancelled(Msg::SeekResult(target, found));
            }
            Task::Search { from, pattern, secrecy, step } => {
                let mut progress = |n| (self.send)(Msg::Searching(n));
                let found = message_search::search(
                    exchanges,
                    &from,
                    &pattern,
                    secrecy,
                    step,
                    stop,
                    &mut progress,
                );
                self.send_unless_cancelled(Msg::Searched(found));
            }
            Task::SearchPasted(search) => {
                let mut progress = |n| (self.send)(Msg::Searching(n));
                let found = search.run(exchanges, stop, &mut progress);
                self.send_unless_cancelled(Msg::SearchedPasted(found));
            }
            Task::Query { query, so_far } => self.run_query(&query, so_far),
            Task::CollectValues => {
                if let Some(values) = exchanges.observed_values(stop) {
                    (self.send)(Msg::Values(values));
                }
            }
            Task::ListDirectory(directory) => {
                let names = list_directory(&directory, stop);
                self.send_unless_cancelled(Msg::Directory(directory, names));
            }
            Task::ComputeCells { names, exchanges: wanted } => self.compute_cells(&names, &wanted),
            Task::RenderPage { view, width } => {
                let text = reference_page(&view, width).unwrap_or_else(|| exchanges.notes(width));
                self.send_unless_cancelled(Msg::PageText(view, text));
            }
            Task::Records { ticket, request, history, secrecy } => {
                let reader = RecordReader { exchanges, history: &history, secrecy, stop };
                read_records(&reader, request, &mut |reply| {
                    self.send_unless_cancelled(Msg::Records(ticket, reply));
                });
            }
            Task::FindRow { ticket, search } => {
                let mut send = |reply| self.send_unless_cancelled(Msg::RowSearch(ticket, reply));
                let hit = search.run(exchanges, stop, &mut |n| send(RowSearchReply::Progress(n)));
                send(RowSearchReply::Found(hit));
            }
            Task::CountRows { ticket, pattern, from } => self.count_rows(ticket, &pattern, from),
            Task::BuildTable { ticket, id, filter, baseline } => {
                self.build_table(ticket, &id, &filter, baseline.as_ref())
            }
            Task::SelectInTimeline { ticket, selection, filter } => {
                let numbers = selected_exchanges(exchanges, &selection, &filter, stop);
                self.send_unless_cancelled(Msg::Table(ticket, TableReply::Selected(numbers)));
            }
            Task::CountTraffic(mut scan) => {
                if let Some(session) = exchanges.session() {
                    scan.advance(session, stop);
                }
                self.send_unless_cancelled(Msg::Traffic(scan));
            }
            Task::ShortenNames(sets) => {
                let names = sets.names();
                names.prepare(stop);
                self.send_unless_cancelled(Msg::Names(names));
            }
            Task::ComputeInfo(wanted) => self.compute_info(wanted),
            Task::ExplainTransfer(transfer) => {
                let Some(session) = exchanges.session() else { return };
                let times = with_input(session, None, stop, &mut |_| {}, |input| {
                    TransferTime::of_all(session, input.index, &[transfer], stop)
                });
                for time in times {
                    self.send_unless_cancelled(Msg::Transfer(transfer, time.summary(&transfer)));
                }
            }
        }
    }

    /// Sends a result unless the job was cancelled, in which case it may be incomplete.
    fn send_unless_cancelled(&mut self, msg: Msg) {
        if !(self.stop)() {
            (self.send)(msg);
        }
    }

    fn save(self, request: SaveRequest) {
        let mut progress = |n_bytes| (self.send)(Msg::Saving(n_bytes));
        let result = request.write(self.exchanges, self.stop, &mut progress);
        (self.send)(Msg::Saved { name: request.name, result });
    }

    /// Runs a query and sends partial results.
    fn run_query(self, query: &Query, so_far: QueryResult) {
        let mut found = |result| {
            (self.send)(Msg::QueryResult { query: query.clone(), result });
        };
        let result = self.exchanges.run_query(query, so_far, self.stop, &mut found);
        if let Err(error) = result {
            (self.send)(Msg::InvalidQuery(error));
        }
    }

    /// Computes cells and sends them in batches, so that the first ones appear quickly.
    fn compute_cells(self, names: &[String], wanted: &[usize]) {
        let mut cells = Vec::new();
        let mut last_report = Instant::now();
        let mut send = |cells| {
            let names = names.to_vec();
            (self.send)(Msg::Cells { names, cells });
        };
        let mut filled = |idx, texts: Vec<String>| {
            cells.push((idx, texts));
            if last_report.elapsed() > CELL_BATCH_INTERVAL {
                send(std::mem::take(&mut cells));
                last_report = Instant::now();
            }
        };
        self.exchanges.cells(names, wanted, self.stop, &mut filled);
        send(cells);
    }

    /// Counts the matches of `pattern`, starting at exchange `from`.
    fn count(self, pattern: &Pattern, secrecy: Secrecy, from: usize) {
        let n_matches = |idx| {
            [Side::Request, Side::Response]
                .map(|it| self.exchanges.find_matches(idx, it, pattern, secrecy).spans.len())
        };
        count_matches(self.exchanges, from, n_matches, self.stop, &mut |count| {
            (self.send)(Msg::Counted(pattern.clone(), count));
        });
    }

    fn count_rows(mut self, ticket: u64, pattern: &Pattern, from: usize) {
        let (exchanges, stop) = (self.exchanges, self.stop);
        let n_matches = |idx| [usize::from(row_matches(exchanges, idx, pattern))];
        count_matches(exchanges, from, n_matches, stop, &mut |count| {
            let reply = RowSearchReply::Counted(pattern.clone(), count);
            self.send_unless_cancelled(Msg::RowSearch(ticket, reply));
        });
    }

    fn build_table(mut self, ticket: u64, id: &TableId, filter: &str, baseline: Option<&Baseline>) {
        let (exchanges, stop) = (self.exchanges, self.stop);
        let mut send = |reply| self.send_unless_cancelled(Msg::Table(ticket, reply));
        let mut last_report = Instant::now();
        let progress = &mut |n: usize| {
            // Reading the clock for every exchange would slow the build down.
            if n.is_multiple_of(64) && last_report.elapsed() > PROGRESS_INTERVAL {
                send(TableReply::Progress(n));
                last_report = Instant::now();
            }
        };
        let built = match baseline {
            Some(baseline) => build_changes(exchanges, baseline, filter, stop, progress),
            None => build(exchanges, id, filter, stop, progress),
        };
        send(TableReply::Built(Box::new(built)));
    }

    fn compute_info(mut self, wanted: Vec<usize>) {
        let (exchanges, stop) = (self.exchanges, self.stop);
        let forms = wanted.into_iter().take_while(|_| !stop()).filter_map(|idx| {
            let session = exchanges.session()?;
            let index = &session.index();
            let exchange = &index.exchange(idx + 1)?;
            Some((idx, RowInfo::of(ExchangeFields { session, index, exchange })))
        });
        self.send_unless_cancelled(Msg::Info(forms.collect()));
    }
}

/// Reads pasted text as paths if it can, else as `kafscope list` does, else as `kafscope decode`.
fn read_paste(exchanges: &dyn Exchanges, paste: &PasteRequest) -> Msg {
    let text = paste.text.as_str();
    if paste.mode.is_none() && is_path(text) {
        return Msg::PastedPaths(text.to_owned());
    }
    // Leading flags name the type of the bytes.
    let conversation = paste.stated_mode().is_none().then(|| PastedInput::conversation(text));
    if let Some(input) = conversation.flatten() {
        return Msg::PastedConversation(input);
    }
    let messages = exchanges.pasted(paste, TreeBudget::USUAL);
    match messages.is_err().then(|| explain_log_numbers(text)) {
        Some(Some(lines)) => Msg::LogNumbers(lines),
        Some(None) if resembles_path(text) => Msg::PastedPaths(text.to_owned()),
        _ => Msg::Pasted(messages),
    }
}

fn read_records(
    reader: &RecordReader<'_>,
    request: RecordRequest,
    send: &mut dyn FnMut(RecordReply),
) {
    match request {
        RecordRequest::Scan(selection, state) => {
            scan(reader, &selection, state, &mut |part| send(RecordReply::Scanned(Box::new(part))));
        }
        RecordRequest::Rows(ids) => send(RecordReply::Rows(reader.rows(&ids))),
        RecordRequest::Fields(id) => send(RecordReply::Fields(Box::new(reader.fields(id)))),
        RecordRequest::Search(index, pattern) => {
            let found = reader.search(&index, &pattern, &mut |n| send(RecordReply::Searching(n)));
            send(RecordReply::Searched(found));
        }
    }
}

/// Counts the matches from exchange `from` on, and sends partial counts. `n_matches` returns the number
/// in each searched part of an exchange.
fn count_matches<const N: usize>(
    exchanges: &dyn Exchanges,
    from: usize,
    n_matches: impl Fn(usize) -> [usize; N],
    stop: &dyn Fn() -> bool,
    send: &mut dyn FnMut(MatchCount),
) {
    let len = exchanges.status().len;
    let mut counted = MatchCount::default();
    let mut last_report = Instant::now();
    for idx in from.max(exchanges.n_discarded())..len {
        if stop() {
            return;
        }
        let places = n_matches(idx);
        let n_places: usize = places.iter().sum();
        counted.n_places += n_places;
        counted.is_cut |= places.contains(&MAX_MATCHES);
        if n_places > 0 {
            counted.exchanges.extend(u32::try_from(idx));
        }
        if last_report.elapsed() > PROGRESS_INTERVAL {
            counted.examined = idx + 1;
            send(std::mem::take(&mut counted));
            last_report = Instant::now();
        }
    }
    counted.examined = len.max(from);
    counted.done = true;
    send(counted);
}
