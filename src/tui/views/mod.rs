//! The screens of the TUI. Each is a [`View`] with its own state, keys, hints and drawing, and the
//! [`ViewStack`] says which one is shown.
//!
//! Invariant: a view changes only itself and [`Shared`]. To open or close one, it returns a [`Response`].

mod hints;
mod layout;
mod linked;
mod list;
mod list_keys;
mod loan;
mod message_list;
mod panes;
mod pastes;
mod records;
mod stack;
mod table;
mod text;

use std::{any::Any, fmt};

use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    style::Style,
};

use super::{
    Effect, PageId, Pane, Query, Side, Step,
    comparison::{Comparison, Operand},
    export::ListedRows,
    keys::{Action, Hint},
    layers::{ChosenSort, Place},
    layout::{Areas, ListShare, WholePair},
    message::MessageId,
    overlay::Help,
    prompt::Command,
    reference::{LayoutId, LayoutPage, MessageLayout},
    shared::Shared,
    source::records::{RecordId, RecordLocation, RowFields},
    source::tables::model::{RowTarget, SegmentScope},
    tab::Tab,
    tables::TablePane,
};

pub(super) use hints::{DESCRIPTIONS, HELP, QUIT, SELECT, lacks_descriptions};
pub(super) use layout::LayoutView;
pub(super) use linked::{Link, LinkedView};
pub(super) use list::{Excursion, ListView};
pub(super) use list_keys::{hidden, toggle_routine};
pub(super) use message_list::MessageList;
pub(super) use panes::{find_in_message, scroll_tree};
use pastes::PastesView;
pub(super) use records::RecordsView;
pub(super) use stack::ViewStack;
pub(super) use table::TableView;
pub(super) use text::TextView;

/// The result of a handler that has nothing more to ask for.
const DONE: Option<Response> = Some(Response::NONE);

const NO_ROWS: &str = "no rows are listed";
const STILL_RUNNING: &str = "the list is still being scanned; try again when it is complete";
const NO_PATTERN: &str = "no search pattern; / starts a search";

/// What fills the terminal between the header and the status line.
pub(super) trait View: Any + fmt::Debug {
    /// The tab that it belongs to; `None` for that of the view below all text pages.
    fn tab(&self) -> Option<Tab>;

    /// Handles a key. `None` gives the key the meaning that it has on every screen.
    fn perform(&mut self, action: Action, shared: &mut Shared, frame: &Frame) -> Option<Response>;

    /// Goes back within the view, as by ending a zoom. `None` closes the view.
    fn step_back(&mut self, shared: &mut Shared, frame: &Frame) -> Option<Response>;

    /// Handles the mouse in `area`: the whole view, or its part above the tree and the grid.
    fn on_mouse(&mut self, input: MouseInput, area: Rect, shared: &mut Shared) -> Response;

    /// Its keys, most useful first, with the one that exits last.
    fn hints(&self, shared: &Shared, frame: &Frame) -> Vec<Hint>;

    /// The help, opened on `hints`.
    fn help(&self, shared: &Shared, hints: Vec<Hint>) -> Help;

    /// Draws all but the tree and the grid.
    fn draw(&self, shared: &Shared, frame: &Frame, buffer: &mut Buffer);

    /// What the tree and the grid show; `None` if the view covers them.
    fn panes(&self, _shared: &Shared) -> Option<PaneContent> {
        None
    }

    /// What the title of the tree calls the message, in place of its side.
    fn message_label(&self, shared: &Shared) -> Option<&str> {
        shared.list.has_batches().then_some("batch")
    }

    /// Whether it has messages of its own in the tree and the grid, in place of those below.
    fn borrows_panes(&self) -> bool {
        false
    }

    /// The pane whose key bindings apply.
    fn bound_pane(&self, shared: &Shared) -> Pane {
        shared.layout.focus
    }

    /// What the status line says about the selection; `None` for the facts of the selected field.
    fn details(&self, _shared: &Shared, _frame: &Frame) -> Option<Vec<(String, Style)>> {
        None
    }

    /// Brings the selection into sight, after every update.
    fn scroll_to_selection(&mut self, _shared: &mut Shared, _frame: &Frame) {}

    /// Gives back what it has taken from `shared`.
    fn close(self: Box<Self>, _shared: &mut Shared) {}

    /// Whether quitting would lose edits that it holds.
    fn has_edits(&self) -> bool {
        false
    }

    fn table(&self) -> Option<&TablePane> {
        None
    }

    // Searches, filters, sorts and commands.

    /// Starts a search for `text`. `None` leaves that to the search of messages.
    fn search(&mut self, _text: &str, _shared: &mut Shared) -> Option<Result<(), String>> {
        None
    }

    /// Whether going back removes its filter and its sort before [`Self::step_back`].
    fn is_on_rows(&self, _shared: &Shared) -> bool {
        false
    }

    /// The filter that going back can remove; empty if there is none.
    fn filter<'s>(&self, _shared: &'s Shared, _place: Place) -> &'s str {
        ""
    }

    /// The order of its rows, unless that is the default.
    fn sort(&self, _shared: &Shared) -> Option<ChosenSort> {
        None
    }

    fn clear_sort(&mut self, _shared: &mut Shared) -> Response {
        Response::NONE
    }

    /// Executes a `:` command that has a meaning of its own here.
    fn execute(
        &mut self,
        _command: &Command,
        _shared: &mut Shared,
    ) -> Option<Result<Response, String>> {
        None
    }

    /// Whether it stays open for a command that otherwise acts on the list and its message.
    fn stays_open_for(&self, _command: &Command) -> bool {
        false
    }

    // The selection, for the keys that act alike on every screen.

    /// What the rows with the focus are; `None` if a message has the focus, or nothing does.
    fn row_noun(&self, _shared: &Shared) -> Option<&'static str> {
        None
    }

    /// The selected row. If it must be loaded first, `action` is performed again after that.
    fn selected_fields(&self, _action: Action, _shared: &mut Shared) -> Option<RowFields> {
        None
    }

    /// All rows, in their order.
    fn listed_rows(&self, _shared: &Shared) -> Result<ListedRows, &'static str> {
        Err(NO_ROWS)
    }

    fn selected_segments(&self, _shared: &Shared) -> Option<SegmentScope> {
        None
    }

    /// The id of the row in the reference that is about its own selected message.
    fn reference_row(&self, _shared: &Shared) -> Option<String> {
        None
    }

    fn selected_layout(&self, shared: &Shared) -> Option<LayoutId> {
        self.panes(shared)?;
        MessageLayout::of(shared.panes.message()?).map(LayoutId::Message)
    }

    /// The open message, for a comparison.
    fn operand(&self, _shared: &Shared) -> Option<Operand> {
        None
    }
}

impl dyn View {
    pub(super) fn is<T: View>(&self) -> bool {
        self.downcast::<T>().is_some()
    }

    pub(super) fn downcast<T: View>(&self) -> Option<&T> {
        <dyn Any>::downcast_ref(self)
    }

    pub(super) fn downcast_mut<T: View>(&mut self) -> Option<&mut T> {
        <dyn Any>::downcast_mut(self)
    }
}

/// What a view asks for after it has handled an input.
#[derive(Debug)]
pub(super) enum Response {
    Effect(Effect),
    /// Perform another action, as if its key had been pressed.
    Perform(Action),
    /// Close this view.
    Close,
    /// Leave the input: for the one below it, or else for the shell.
    Quit,
    /// Give the exchange list this filter and sort order.
    Query(Query),
    /// Select this exchange in the list.
    Exchange(usize),
    /// Show this message in the list, with the same bytes selected.
    Message(MessageId),
    /// Show the first comment of this message in this direction.
    Comment(MessageId, Step),
    /// Show a record in its message.
    Record(RecordLocation),
    /// List the records that match this filter.
    Records(String),
    /// List every occurrence of a record.
    Trace(RecordId),
    /// Remove the selected paste.
    RemovePaste,
    /// Close the records, with any trace.
    CloseRecords,
    /// Return from the exchanges of a row to that row.
    ResumeTable,
    /// Open what a row of a table stands for.
    Row(RowTarget),
    Page(PageId),
    /// Open a page in place of this view.
    ReplaceWith(PageId),
    Layout(LayoutId, Option<LayoutPage>),
    Segments(SegmentScope),
    Comparison(Box<Comparison>),
}

impl Response {
    const NONE: Response = Response::Effect(Effect::None);
}

/// A mouse event, as a view sees it.
#[derive(Clone, Copy, Debug)]
pub(super) enum MouseInput {
    /// The wheel moves `rows` down.
    Wheel {
        at: Position,
        rows: isize,
    },
    /// One step to the left (-1) or right.
    Sideways(isize),
    Click {
        at: Position,
        is_double: bool,
    },
}

/// Where a view is: on the screen and in the stack.
#[derive(Clone, Copy, Debug)]
pub(super) struct Frame {
    pub areas: Areas,
    /// The area of a view that covers the panes.
    pub area: Rect,
    /// What the panes show, even if they are covered.
    pub content: PaneContent,
    pub place: Place,
    /// Whether another view lies between this one and the exchange list.
    pub has_view_below: bool,
    pub has_input_below: bool,
    /// Whether the list is still on the exchange of a record that was opened.
    pub can_resume_records: bool,
    /// The tab of the table whose row the list is showing.
    pub table_to_resume: Option<Tab>,
}

/// What the tree and the grid show, and what is above them.
#[derive(Clone, Copy, Debug)]
pub(super) struct PaneContent {
    pub message: Option<MessageId>,
    pub side: Side,
    /// Whether the panes show `message`, and not a pasted or made-up one.
    pub is_captured: bool,
    /// Whether two messages are shown.
    pub is_paired: bool,
    /// How they fit, if they are sized to their contents.
    pub whole_pair: Option<WholePair>,
    /// Whether the panes are sized to the message, which suits one that stands alone.
    pub is_fitted: bool,
    pub list_len: usize,
    pub list_share: ListShare,
    /// Whether the part above the panes can have the focus.
    pub has_list: bool,
    /// Whether the focus goes from there to the grid, and not to the tree.
    pub is_grid_first: bool,
}

impl PaneContent {
    /// The selected exchange of the list.
    fn of_list(shared: &Shared) -> PaneContent {
        let side = shared.listed_side();
        PaneContent {
            message: shared.list.selected_exchange().map(|idx| (idx, side)),
            side,
            is_captured: true,
            is_paired: shared.layout.allows_pair() && !shared.list.has_batches(),
            whole_pair: None,
            is_fitted: false,
            list_len: shared.list.len(),
            list_share: ListShare::Normal,
            has_list: true,
            is_grid_first: false,
        }
    }
}
