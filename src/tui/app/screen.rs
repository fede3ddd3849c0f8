//! Determines which screen is on top. Keys, the mouse, hints and drawing all match on it.

use super::{App, Subject};
use crate::tui::Pane;

/// What fills the terminal between the header and the status line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Screen {
    /// A text view.
    Pager,
    Table,
    Records,
    /// A message of the reference in the tree and the grid.
    Layout,
    /// A table of TCP segments, evidence or differences, above the tree and the grid that follow it.
    Linked,
    /// The pasted messages, above the tree and the grid.
    Pastes,
    /// There is neither a capture nor a pasted message to show.
    Start,
    /// The batches of log segments, above the tree and the grid.
    Batches,
    /// The exchange list, above the tree and the grid.
    Exchanges,
}

impl Screen {
    /// Whether the tree and the grid are hidden.
    pub(super) fn covers_panes(self) -> bool {
        matches!(self, Screen::Pager | Screen::Table | Screen::Records)
    }
}

impl App {
    /// The screen on top.
    pub(super) fn screen(&self) -> Screen {
        if self.pagers.is_open() { Screen::Pager } else { self.screen_under_pager() }
    }

    /// Whether the panes show the only pasted message, which needs no list.
    pub(super) fn shows_single_paste(&self) -> bool {
        self.screen_under_pager() == Screen::Pastes && self.pastes.len() == 1
    }

    /// Whether the list of a pasted exchange gives its rows to a diagnosis, until it gets the focus.
    pub(super) fn folds_paste_list(&self) -> bool {
        const MIN_HEIGHT_FOR_BOTH: u16 = 30;
        self.screen_under_pager() == Screen::Pastes
            && self.layout.size.1 < MIN_HEIGHT_FOR_BOTH
            && self.layout.enlarged() != Pane::Exchanges
            && self.pastes.is_one_faulty_exchange()
    }

    /// The screen that closing every text view would show.
    pub(super) fn screen_under_pager(&self) -> Screen {
        if let Some(subject) = self.subject() {
            match subject {
                Subject::Layout(..) => Screen::Layout,
                Subject::Segments(_) | Subject::Evidence(_) | Subject::Comparison(_) => {
                    Screen::Linked
                }
            }
        } else if self.tables.is_shown() {
            Screen::Table
        } else if self.records.is_shown() {
            Screen::Records
        } else if self.pastes.is_shown() {
            Screen::Pastes
        } else if !self.has_capture() {
            Screen::Start
        } else if self.list.has_batches() {
            Screen::Batches
        } else {
            Screen::Exchanges
        }
    }
}
