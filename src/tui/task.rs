//! Background work that [`Effect`](super::Effect) cannot express, because its variants are fixed by
//! the released API. [`Task`] and [`TaskOutput`] are opaque, so new kinds of work belong here.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use crate::analysis::{model::ExchangeFields, stats::timeline::Selection};
use crate::message::tree::Secrecy;
use crate::output::render::{NameSets, Names};

use super::{
    Exchanges, Hit, MatchCount, Pattern,
    source::records::{
        Hits, RecordId, RecordIndex, RecordReader, RecordRow, RecordSelection, RowFields, ScanPart,
        ScanState, SharedHistory, scan,
    },
    source::row_search::{RowSearch, row_matches},
    source::tables::{
        build::{BuiltTable, build, selected_exchanges},
        model::TableId,
    },
    source::traffic::TrafficScan,
    source::{MAX_MATCHES, RowInfo},
};

/// Time between two progress reports.
pub(super) const PROGRESS_INTERVAL: Duration = Duration::from_millis(100);

/// Background work that [`App::next_task`](super::App::next_task) asks the runtime to do.
#[derive(Debug)]
pub struct Task {
    pub(super) lane: TaskLane,
    /// Identifies the request, so that the output of a superseded one can be ignored.
    pub(super) ticket: u64,
    pub(super) request: TaskRequest,
    pub(super) history: SharedHistory,
    pub(super) secrecy: Secrecy,
}

/// A partial or final result of a [`Task`], for
/// [`App::apply_output`](super::App::apply_output).
#[derive(Debug)]
pub struct TaskOutput {
    pub(super) ticket: u64,
    pub(super) reply: TaskReply,
}

/// A worker thread for tasks. A new task cancels the previous one in its lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TaskLane {
    Scan,
    Trace,
    Rows,
    Fields,
    Search,
    FindRow,
    CountRows,
    Table,
    Findings,
    Timeline,
    Traffic,
    Names,
    Info,
}

impl TaskLane {
    pub(super) const ALL: [TaskLane; 13] = [
        TaskLane::Scan,
        TaskLane::Trace,
        TaskLane::Rows,
        TaskLane::Fields,
        TaskLane::Search,
        TaskLane::FindRow,
        TaskLane::CountRows,
        TaskLane::Table,
        TaskLane::Findings,
        TaskLane::Timeline,
        TaskLane::Traffic,
        TaskLane::Names,
        TaskLane::Info,
    ];
}

#[derive(Debug)]
pub(super) enum TaskRequest {
    /// Find the selected records in the exchanges that the earlier scans have not seen.
    Scan(RecordSelection, Box<ScanState>),
    /// Format these records.
    Rows(Vec<RecordId>),
    /// Format this record in full.
    Fields(RecordId),
    /// Find the listed records whose key or value matches.
    Search(Arc<RecordIndex>, Pattern),
    /// Find the next row of the list that matches.
    FindRow(RowSearch),
    /// Count the rows that match, from the exchange with this index on.
    CountRows(Pattern, usize),
    /// Build a table of the exchanges that match a filter.
    Table(TableId, String),
    /// Find the exchanges that match a filter in some cells of the timeline.
    Timeline(Box<Selection>, String),
    /// Count the exchanges that the scan has not seen.
    Traffic(Box<TrafficScan>),
    /// Shorten these names for every width.
    Names(NameSets),
    /// Word the `info` of the exchanges with these indexes for every width.
    Info(Vec<usize>),
}

#[derive(Debug)]
pub(super) enum TaskReply {
    Scanned(Box<ScanPart>),
    Rows(Vec<(RecordId, RecordRow)>),
    /// The number of records searched so far.
    Searching(usize),
    Searched(Hits),
    RowSearch(RowSearchReply),
    Fields(RowFields),
    Table(TableReply),
    Traffic(Box<TrafficScan>),
    Names(Names),
    /// By exchange index.
    Info(Vec<(usize, RowInfo)>),
}

#[derive(Debug)]
pub(super) enum RowSearchReply {
    /// The number of rows searched so far.
    Progress(usize),
    Found(Option<Hit>),
    Counted(Pattern, MatchCount),
}

#[derive(Debug)]
pub(super) enum TableReply {
    /// The exchange number that the build has reached.
    Progress(usize),
    Built(Box<BuiltTable>),
    /// The numbers of the exchanges in some cells of the timeline.
    Selected(Vec<u32>),
}

impl Task {
    /// A task that reads no records.
    pub(super) fn new(lane: TaskLane, ticket: u64, request: TaskRequest) -> Task {
        Task {
            lane,
            ticket,
            request,
            history: SharedHistory::default(),
            secrecy: Secrecy::default(),
        }
    }

    pub(super) fn traffic(scan: Box<TrafficScan>) -> Task {
        Task::new(TaskLane::Traffic, 0, TaskRequest::Traffic(scan))
    }

    pub(super) fn names(sets: NameSets) -> Task {
        Task::new(TaskLane::Names, 0, TaskRequest::Names(sets))
    }

    pub(super) fn info(exchanges: Vec<usize>) -> Task {
        Task::new(TaskLane::Info, 0, TaskRequest::Info(exchanges))
    }

    /// Performs the task and passes its output to `send`. It ends early once `stop` returns true.
    pub fn perform(
        self,
        exchanges: &dyn Exchanges,
        stop: &dyn Fn() -> bool,
        send: &mut dyn FnMut(TaskOutput),
    ) {
        let ticket = self.ticket;
        let mut send = |reply| {
            // The result of a cancelled task may be incomplete.
            if !stop() {
                send(TaskOutput { ticket, reply });
            }
        };
        let reader =
            RecordReader { exchanges, history: &self.history, secrecy: self.secrecy, stop };
        match self.request {
            TaskRequest::Scan(selection, state) => {
                scan(&reader, &selection, state, &mut |part| {
                    send(TaskReply::Scanned(Box::new(part)));
                });
            }
            TaskRequest::Rows(ids) => send(TaskReply::Rows(reader.rows(&ids))),
            TaskRequest::Fields(id) => send(TaskReply::Fields(reader.fields(id))),
            TaskRequest::Search(index, pattern) => {
                let mut progress = |n_searched| send(TaskReply::Searching(n_searched));
                let found = reader.search(&index, &pattern, &mut progress);
                send(TaskReply::Searched(found));
            }
            TaskRequest::FindRow(search) => {
                let mut progress = |n| send(TaskReply::RowSearch(RowSearchReply::Progress(n)));
                let hit = search.run(exchanges, stop, &mut progress);
                send(TaskReply::RowSearch(RowSearchReply::Found(hit)));
            }
            TaskRequest::CountRows(pattern, from) => {
                let n_matches = |idx| [usize::from(row_matches(exchanges, idx, &pattern))];
                count_matches(exchanges, from, n_matches, stop, &mut |count| {
                    send(TaskReply::RowSearch(RowSearchReply::Counted(pattern.clone(), count)));
                });
            }
            TaskRequest::Traffic(mut scan) => {
                if let Some(session) = exchanges.session() {
                    scan.advance(session, stop);
                }
                send(TaskReply::Traffic(scan));
            }
            TaskRequest::Names(sets) => {
                let names = sets.names();
                names.prepare(stop);
                send(TaskReply::Names(names));
            }
            TaskRequest::Info(wanted) => {
                let forms = wanted.into_iter().take_while(|_| !stop()).filter_map(|idx| {
                    let session = exchanges.session()?;
                    let index = &session.index();
                    let exchange = &index.exchange(idx + 1)?;
                    Some((idx, RowInfo::of(ExchangeFields { session, index, exchange })))
                });
                send(TaskReply::Info(forms.collect()));
            }
            TaskRequest::Timeline(selection, filter) => {
                let numbers = selected_exchanges(exchanges, &selection, &filter, stop);
                send(TaskReply::Table(TableReply::Selected(numbers)));
            }
            TaskRequest::Table(id, filter) => {
                let mut last_report = Instant::now();
                let built = build(exchanges, &id, &filter, stop, &mut |n| {
                    // Reading the clock for every exchange would slow the build down.
                    if n.is_multiple_of(64) && last_report.elapsed() > PROGRESS_INTERVAL {
                        send(TaskReply::Table(TableReply::Progress(n)));
                        last_report = Instant::now();
                    }
                });
                send(TaskReply::Table(TableReply::Built(Box::new(built))));
            }
        }
    }
}

/// Counts the matches from exchange `from` on, and sends partial counts. `n_matches` returns the number
/// in each searched part of an exchange.
pub(super) fn count_matches<const N: usize>(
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
