//! The protocol between the state and the runtime: [`Msg`] goes in and [`Effect`] comes out.

use std::{io, path::PathBuf, sync::Arc};

use ratatui::crossterm::event::{KeyEvent, MouseEvent};

use super::{
    DecodedMessage, Hit, Lane, MatchCount, PageId, PageText, PastedHit, Pattern, Query,
    QueryResult, Row, Side, Skipped, Status, Target, Task,
    source::records::{Hits, RecordId, RecordRow, RowFields, ScanPart},
    source::{PastedInput, RowInfo, tables::build::BuiltTable, traffic::TrafficScan},
};
use crate::analysis::history::waits::Transfer;
use crate::analysis::query::{ObservedValues, QueryError};
use crate::output::render::Names;
use crate::protocol::wire::Span;
use crate::tui::source::tables::changes::OtherCapture;

/// An input to [`App::update`](super::App::update): a terminal event or a result of a [`Task`].
#[derive(Debug)]
#[allow(private_interfaces, reason = "tests pass such results on without looking inside")]
pub enum Msg {
    Key(KeyEvent),
    Mouse(MouseEvent),
    /// Text pasted into the terminal.
    Paste(String),
    /// The new width and height of the terminal.
    Resize(u16, u16),
    /// Indexing has progressed.
    Status(Status),
    /// The result of [`Task::Open`]; `message` is `None` if the message was not captured.
    Opened {
        idx: usize,
        side: Side,
        message: Option<Box<DecodedMessage>>,
    },
    /// The visible rows of the list, starting at position `first`.
    Rows {
        first: usize,
        rows: Vec<Row>,
    },
    /// The result of [`Task::Seek`]: an exchange and side, or why there is none.
    SeekResult(Target, Result<(usize, Side), String>),
    /// The number of exchanges or pasted messages searched so far.
    Searching(usize),
    /// The result of [`Task::Search`].
    Searched(Result<Hit, Skipped>),
    /// The result of [`Task::SearchPasted`].
    SearchedPasted(Result<PastedHit, Skipped>),
    /// The matches that [`Task::Count`] has found since its last report.
    Counted(Pattern, MatchCount),
    /// The result of [`Task::FindMatches`].
    Matches {
        idx: usize,
        side: Side,
        pattern: Pattern,
        spans: Vec<Span>,
    },
    /// A partial or final result of [`Task::Query`].
    QueryResult {
        query: Query,
        result: QueryResult,
    },
    /// The result of [`Task::CollectValues`].
    Values(ObservedValues),
    /// The result of [`Task::ListDirectory`]: the directory and its entries.
    Directory(String, Vec<String>),
    /// The query of [`Task::Query`] is invalid.
    InvalidQuery(QueryError),
    /// A batch of cells from [`Task::ComputeCells`], by exchange index.
    Cells {
        names: Vec<String>,
        cells: Vec<(usize, Vec<String>)>,
    },
    /// The result of [`Task::RenderPage`].
    PageText(PageId, PageText),
    /// The result of [`Task::Decode`]: the messages, or why there are none.
    Pasted(Result<Vec<DecodedMessage>, String>),
    /// Pasted text is a dump of traffic.
    PastedConversation(PastedInput),
    /// Pasted text names files.
    PastedPaths(String),
    /// Pasted text or an opened file is log lines, whose numbers have these explanations.
    LogNumbers(Vec<String>),
    /// The paths that the user has asked for hold messages, which are shown like a paste.
    FileOpened {
        name: String,
        paths: Vec<PathBuf>,
        messages: Vec<DecodedMessage>,
    },
    /// The capture that `:diff` has asked for.
    Baseline(OtherCapture),
    /// Why those paths cannot be shown.
    OpenFailed(String),
    /// The result of [`Task::Reread`].
    Reread {
        id: Option<(usize, Side)>,
        bytes: Arc<Vec<u8>>,
        message: Option<Box<DecodedMessage>>,
    },
    /// The number of bytes that [`Task::Save`] has written so far.
    Saving(usize),
    /// The result of [`Task::Save`]: the size of the file, or the error.
    Saved {
        name: String,
        result: io::Result<usize>,
    },
    /// A result of the [`Task::Records`] with this ticket.
    Records(u64, RecordReply),
    /// A result of the [`Task::FindRow`] or [`Task::CountRows`] with this ticket.
    RowSearch(u64, RowSearchReply),
    /// A result of the [`Task::BuildTable`] or [`Task::SelectInTimeline`] with this ticket.
    Table(u64, TableReply),
    /// The result of [`Task::CountTraffic`].
    Traffic(Box<TrafficScan>),
    /// The result of [`Task::ShortenNames`].
    Names(Names),
    /// The result of [`Task::ComputeInfo`], by exchange index.
    Info(Vec<(usize, RowInfo)>),
    /// The result of [`Task::ExplainTransfer`].
    Transfer(Transfer, String),
    /// Why a task has no result: its thread panicked, or could not start.
    Failed(String),
}

#[derive(Debug)]
pub(super) enum RecordReply {
    Scanned(Box<ScanPart>),
    Rows(Vec<(RecordId, RecordRow)>),
    /// The number of records searched so far.
    Searching(usize),
    Searched(Hits),
    Fields(Box<RowFields>),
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

/// What [`App::update`](super::App::update) asks the event loop to do.
#[derive(Clone, Debug)]
pub enum Effect {
    None,
    Quit,
    /// Hand a task to the thread of its lane.
    Run(Task),
    /// Cancel the work in a lane.
    Stop(Lane),
    /// Write the bookmarks to their file.
    SaveBookmarks,
    /// Put text on the clipboard.
    Copy(String),
    /// Restore the terminal and suspend the process.
    Suspend,
}

/// For tests. A task holds snapshots that have no equality, so [`Effect::Run`] equals nothing.
#[cfg(feature = "internals")]
impl PartialEq for Effect {
    fn eq(&self, other: &Effect) -> bool {
        match (self, other) {
            (Effect::Stop(lane), Effect::Stop(other)) => lane == other,
            (Effect::Copy(text), Effect::Copy(other)) => text == other,
            (Effect::None, Effect::None)
            | (Effect::Quit, Effect::Quit)
            | (Effect::SaveBookmarks, Effect::SaveBookmarks)
            | (Effect::Suspend, Effect::Suspend) => true,
            _ => false,
        }
    }
}
