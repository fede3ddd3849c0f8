//! [`App`] is what the views share, and their stack. It routes each message to the top view or to a
//! dialogue, and opens and closes views when they ask for that.
//!
//! Logic that concerns one view belongs in that view, not here.

mod back;
mod commenting;
mod draw;
mod field_status;
mod header;
mod hints;
mod inputs;
mod keyboard;
mod live;
mod mouse;
mod navigation;
mod pasting;
mod rows;
mod saving;
mod searching;
mod status_bar;
mod submit;
mod update;

use super::{
    Bookmarks, Config, Effect, History, TerminalColours, Theme,
    layout::{LayoutContent, ListShare, ScreenLayout, WholePair},
    message::{cause_lines, note_lines},
    shared::Shared,
    source::tables::model::TableId,
    tab::Tab,
    views::{Frame, ListView, PaneContent, ViewStack},
};
use inputs::Inputs;
pub(super) use inputs::{Purpose, Stacked};
use mouse::MouseState;

pub use draw::draw;

/// The complete state of the TUI.
#[derive(Debug)]
pub struct App {
    shared: Shared,
    views: ViewStack,
    inputs: Inputs,
    /// The first key of a two-key sequence.
    pending_key: Option<char>,
    mouse: MouseState,
    /// Number of topic ids that could not be resolved to a name.
    n_unresolved_topic_ids: usize,
}

impl App {
    /// Creates a TUI with no exchanges for a screen of the given size.
    pub fn new(title: String, width: u16, height: u16, coloured: bool) -> App {
        let theme = if coloured { Theme::Sixteen } else { Theme::Plain };
        let layout = ScreenLayout::new(width, height);
        App {
            shared: Shared { title, theme, layout, ..Shared::default() },
            views: ViewStack::default(),
            inputs: Inputs::default(),
            pending_key: None,
            mouse: MouseState::default(),
            n_unresolved_topic_ids: 0,
        }
    }

    /// Applies the user's settings, and reports any errors in them in the status line.
    pub fn configured(mut self, config: Config, theme: Theme) -> App {
        match config.errors.as_slice() {
            [] => {}
            [only] => self.notify(only),
            [first, _] => self.notify(format!("{first} (and 1 more error)")),
            [first, rest @ ..] => self.notify(format!("{first} (and {} more errors)", rest.len())),
        }
        self.shared.theme = theme;
        self.shared.keymap = config.keymap;
        self.shared.list.columns = config.exchange_columns;
        self.shared.panes.tree_options.columns = config.tree_columns;
        self
    }

    /// Says whether the terminal can show tints, and on which background.
    pub fn set_terminal_colours(&mut self, colours: TerminalColours) {
        self.shared.colours = colours;
    }

    /// The current bookmarks.
    pub fn bookmarks(&self) -> &Bookmarks {
        &self.shared.bookmarks
    }

    pub(super) fn bookmarks_mut(&mut self) -> &mut Bookmarks {
        &mut self.shared.bookmarks
    }

    /// Restores the bookmarks of an earlier run.
    pub fn set_bookmarks(&mut self, bookmarks: Bookmarks) {
        self.shared.bookmarks = bookmarks;
    }

    /// The current prompt history and column widths.
    pub fn history(&self) -> &History {
        self.shared.history.get()
    }

    /// Restores the prompt history and column widths of an earlier run.
    pub fn set_history(&mut self, history: History) {
        self.shared.list.columns.restore_widths(|name| history.width(name));
        self.shared.history.load(history);
    }

    /// Whether the history has changed since the last call, and so should be saved.
    pub fn take_history_changed(&mut self) -> bool {
        self.shared.history.take_changed()
    }

    /// Shows `notice` in the status line until the next key press.
    pub fn notify(&mut self, notice: impl Into<String>) {
        self.shared.notify(notice);
    }

    /// Labels the first `n_messages` pasted messages as coming from `file`.
    pub fn set_paste_file(&mut self, file: String, n_messages: usize) {
        let listed = self.views.pastes_mut();
        listed.unwrap_or(&mut self.shared.closed_pastes).file = Some((file, n_messages));
    }

    /// Opens the table of APIs.
    pub fn open_reference(&mut self) -> Effect {
        self.open_table(TableId::Apis)
    }

    /// The rows that the screen needs: the list position of the first, and their exchange indexes.
    /// The caller answers with [`Msg::Rows`](super::Msg::Rows).
    pub fn wanted_rows(&self) -> (usize, Vec<usize>) {
        self.shared.list.wanted_rows(usize::from(self.shared.layout.size.1))
    }

    pub(super) fn set_unresolved_topic_ids(&mut self, count: usize) {
        self.n_unresolved_topic_ids = count;
    }

    /// Whether the top view hides the tree and the grid.
    fn covers_panes(&self) -> bool {
        self.views.top().panes(&self.shared).is_none()
    }

    /// Whether the top view lists the exchanges of a packet capture.
    fn shows_exchanges(&self) -> bool {
        self.views.top().is::<ListView>() && self.shared.has_packets()
    }

    fn content(&self) -> PaneContent {
        self.views.panes(&self.shared)
    }

    /// Whether the list is still on the exchange of a record that was opened.
    fn can_resume_records(&self) -> bool {
        let visited = self.views.record_visit();
        visited.is_some() && visited == self.shared.list.selected_exchange()
    }

    /// The tab of the table whose row the list is still showing.
    fn table_to_resume(&self) -> Option<Tab> {
        let (excursion, list) = (self.views.excursion()?, &self.shared.list);
        let is_unchanged = match &excursion.filter {
            Some(filter) => *filter == list.query().filter,
            None => list.subset_label().is_some(),
        };
        (is_unchanged && self.views.lists_input()).then_some(excursion.tab)
    }

    /// Lays out the screen for the top view.
    fn frame(&self) -> Frame {
        let Shared { layout, panes, .. } = &self.shared;
        let (width, height) = layout.size;
        let tree = self.shared.noted_tree();
        let notes = tree.iter().flat_map(|tree| note_lines(tree, width));
        let content = self.content();
        // Panes under a table or the records have their usual sizes.
        let uncovered = self.views.under_text().panes(&self.shared);
        let is_fitted = uncovered.is_some_and(|it| it.is_fitted);
        let (beside, stacked) = match uncovered.and_then(|it| it.whole_pair) {
            Some(WholePair::Beside(rows)) => (Some(rows), None),
            Some(WholePair::Stacked(rows)) => (None, Some(rows)),
            None => (None, None),
        };
        let tree_rows = || beside.map_or_else(|| panes.tree_rows(width), |rows| rows.tree);
        let grid_rows = || beside.map(|rows| rows.grid).or_else(|| panes.grid_rows());
        let areas = layout.areas(LayoutContent {
            list_len: content.list_len,
            list_share: uncovered.map_or(ListShare::Normal, |it| it.list_share),
            cause_rows: tree.map_or(0, |tree| cause_lines(tree, width).len()),
            note_rows: notes.take(height.into()).count(),
            tree_rows: is_fitted.then(tree_rows),
            optional_tree_rows: panes.optional_tree_rows(width),
            grid_width: panes.grid_width(),
            grid_rows: if is_fitted { grid_rows() } else { None },
            is_paired: content.is_paired,
            stacked,
            active_side: panes.active_side(),
        });
        Frame {
            areas,
            area: areas.pager(layout.screen()),
            content,
            place: self.views.place(),
            has_view_below: self.views.has_view_below(),
            has_input_below: self.is_stacked(),
            can_resume_records: self.can_resume_records(),
            table_to_resume: self.table_to_resume(),
        }
    }
}
