//! Background work: the [`Task`] that a component asks for, and the [`Lane`] that runs it.
//!
//! A `ticket` identifies a request and comes back with its results, so that those of a superseded
//! one can be ignored.

use std::sync::Arc;

use super::{
    PageId, PasteRequest, PastedSearch, Pattern, Query, QueryResult, RereadRequest, SaveRequest,
    SeekOrigin, Side, Step, Target,
    source::records::{RecordId, RecordIndex, RecordSelection, ScanState, SharedHistory},
    source::{
        row_search::RowSearch,
        tables::{changes::Baseline, model::TableId},
        traffic::TrafficScan,
    },
};
use crate::analysis::history::waits::Transfer;
use crate::analysis::stats::timeline::Selection;
use crate::message::tree::Secrecy;
use crate::output::render::NameSets;

/// Work for a background thread, which reports with a [`Msg`](super::Msg).
#[derive(Clone, Debug)]
#[allow(private_interfaces, reason = "tests pass such tasks on without looking inside")]
pub enum Task {
    /// Decode one side of an exchange.
    Open { idx: usize, side: Side },
    /// Find the next exchange that matches `target`.
    Seek { from: SeekOrigin, target: Target, step: Step },
    /// Find the next match of a pattern in the capture.
    Search { from: SeekOrigin, pattern: Pattern, secrecy: Secrecy, step: Step },
    /// Find the next match of a pattern in the pasted messages.
    SearchPasted(PastedSearch),
    /// Count the matches of a pattern, starting at exchange `from`.
    Count { pattern: Pattern, secrecy: Secrecy, from: usize },
    /// Find all matches of a pattern in one message.
    FindMatches { idx: usize, side: Side, pattern: Pattern, secrecy: Secrecy },
    /// Run a query, resuming after `so_far`.
    Query { query: Query, so_far: QueryResult },
    /// Collect the values seen in the capture, for filter completion.
    CollectValues,
    /// List a directory, for file name completion.
    ListDirectory(String),
    /// Compute the cells of the named columns for these exchanges.
    ComputeCells { names: Vec<String>, exchanges: Vec<usize> },
    /// Render a view for a screen of this width.
    RenderPage { view: PageId, width: usize },
    /// Decode pasted text.
    Decode(PasteRequest),
    /// Decode an edited or reinterpreted message.
    Reread(RereadRequest),
    /// Write a message, rows or packets to a file.
    Save(SaveRequest),
    /// Read records for the records view.
    Records { ticket: u64, request: RecordRequest, history: SharedHistory, secrecy: Secrecy },
    /// Find the next row of the list that matches.
    FindRow { ticket: u64, search: RowSearch },
    /// Count the rows that match, starting at exchange `from`.
    CountRows { ticket: u64, pattern: Pattern, from: usize },
    /// Build a table of the exchanges that match a filter. Only that of changes has a baseline.
    BuildTable { ticket: u64, id: TableId, filter: String, baseline: Option<Baseline> },
    /// Find the exchanges that match a filter in some cells of the timeline.
    SelectInTimeline { ticket: u64, selection: Box<Selection>, filter: String },
    /// Count the exchanges that the scan has not seen.
    CountTraffic(Box<TrafficScan>),
    /// Shorten these names for every width.
    ShortenNames(Box<NameSets>),
    /// Word the `info` of the exchanges with these indexes for every width.
    ComputeInfo(Vec<usize>),
    /// Find what limited a slow transfer.
    ExplainTransfer(Transfer),
}

#[derive(Clone, Debug)]
pub(super) enum RecordRequest {
    /// Find the selected records in the exchanges that the earlier scans have not seen.
    Scan(RecordSelection, Box<ScanState>),
    /// Format these records.
    Rows(Vec<RecordId>),
    /// Format this record in full.
    Fields(RecordId),
    /// Find the listed records whose key or value matches.
    Search(Arc<RecordIndex>, Pattern),
}

/// A worker thread. A new task cancels the previous one in its lane, and none in any other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Lane {
    /// Captured and pasted messages.
    Open,
    Reread,
    /// The list's query, seeks, searches of messages, and text views.
    Query,
    Values,
    Directory,
    Cells,
    Matches,
    Count,
    Save,
    RecordScan,
    RecordTrace,
    RecordRows,
    RecordFields,
    RecordSearch,
    FindRow,
    CountRows,
    Table,
    /// The findings of the whole input, which no other table may cancel.
    Findings,
    Timeline,
    Traffic,
    Names,
    Info,
    Transfer,
}

impl Task {
    pub(super) fn lane(&self) -> Lane {
        match self {
            Task::Open { .. } | Task::Decode(_) => Lane::Open,
            Task::Reread(_) => Lane::Reread,
            Task::Query { .. }
            | Task::Seek { .. }
            | Task::Search { .. }
            | Task::SearchPasted(_)
            | Task::RenderPage { .. } => Lane::Query,
            Task::CollectValues => Lane::Values,
            Task::ListDirectory(_) => Lane::Directory,
            Task::ComputeCells { .. } => Lane::Cells,
            Task::FindMatches { .. } => Lane::Matches,
            Task::Count { .. } => Lane::Count,
            Task::Save(_) => Lane::Save,
            Task::Records { request, .. } => match request {
                RecordRequest::Scan(RecordSelection::SameAs(_), _) => Lane::RecordTrace,
                RecordRequest::Scan(..) => Lane::RecordScan,
                RecordRequest::Rows(_) => Lane::RecordRows,
                RecordRequest::Fields(_) => Lane::RecordFields,
                RecordRequest::Search(..) => Lane::RecordSearch,
            },
            Task::FindRow { .. } => Lane::FindRow,
            Task::CountRows { .. } => Lane::CountRows,
            Task::BuildTable { id: TableId::Findings, filter, .. } if filter.is_empty() => {
                Lane::Findings
            }
            Task::BuildTable { .. } => Lane::Table,
            Task::SelectInTimeline { .. } => Lane::Timeline,
            Task::CountTraffic(_) => Lane::Traffic,
            Task::ShortenNames(_) => Lane::Names,
            Task::ComputeInfo(_) => Lane::Info,
            Task::ExplainTransfer(_) => Lane::Transfer,
        }
    }
}

impl Lane {
    pub(super) const ALL: [Lane; 23] = [
        Lane::Open,
        Lane::Reread,
        Lane::Query,
        Lane::Values,
        Lane::Directory,
        Lane::Cells,
        Lane::Matches,
        Lane::Count,
        Lane::Save,
        Lane::RecordScan,
        Lane::RecordTrace,
        Lane::RecordRows,
        Lane::RecordFields,
        Lane::RecordSearch,
        Lane::FindRow,
        Lane::CountRows,
        Lane::Table,
        Lane::Findings,
        Lane::Timeline,
        Lane::Traffic,
        Lane::Names,
        Lane::Info,
        Lane::Transfer,
    ];

    /// Whether the lane's work may scan the whole input.
    pub(super) fn scans_input(self) -> bool {
        !matches!(
            self,
            Lane::Open
                | Lane::Reread
                | Lane::Directory
                | Lane::Cells
                | Lane::Matches
                | Lane::RecordRows
                | Lane::Info
        )
    }
}
