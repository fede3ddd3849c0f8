//! The hints that several views have.

use super::Frame;
use crate::tui::{
    Pane, Side,
    keys::{Action, Arrow, Hint},
    shared::Shared,
};

pub(crate) const HELP: Hint = (&[Action::Help], "help");
pub(crate) const SELECT: Hint = (&[Action::Select(Arrow::Right)], "select");
pub(crate) const QUIT: Hint = (&[Action::Quit], "quit");
pub(crate) const DESCRIPTIONS: Hint = (&[Action::Meanings], "descriptions");
pub(super) const SEARCH: Hint = (&[Action::Search], "search");
pub(super) const FILTER: Hint = (&[Action::Filter], "filter");
pub(super) const COMMAND: Hint = (&[Action::Command], "command");
pub(super) const COMMENT: Hint = (&[Action::Comment], "comment");
pub(super) const COPY: Hint = (&[Action::Copy], "copy");
pub(super) const SAVE: Hint = (&[Action::Save], "save");
pub(super) const OPEN: Hint = (&[Action::Open], "open");
pub(super) const PANE: Hint = (&[Action::NextPane], "pane");
pub(super) const EDIT: Hint = (&[Action::Edit], "edit");
pub(super) const SORT: Hint = (&[Action::Sort, Action::OrderByColumn], "sort");
pub(super) const BACK: Hint = (&[Action::Back], "back");
pub(super) const CLOSE: Hint = (&[Action::Quit], "back");
pub(super) const PROBLEM: Hint = (&[Action::NextProblem], "problem");

pub(super) const NEXT_PREVIOUS: &[Action] = &[Action::NextExchange, Action::PreviousExchange];

/// The keys that act on the rows of every view.
pub(super) const ROW_KEYS: [Hint; 3] = [(&[Action::Whole], "view"), COPY, SAVE];

pub(crate) fn lacks_descriptions(shared: &Shared, frame: &Frame) -> bool {
    shared.panes.lacks_room_for_descriptions(frame.areas.tree)
}

pub(super) fn other_side(side: Side) -> Hint {
    (&[Action::OtherSide], side.other().name())
}

pub(super) fn follow(follows: bool) -> Hint {
    (&[Action::Follow], if follows { "unfollow" } else { "follow" })
}

pub(super) fn routine(is_hidden: bool) -> Hint {
    (&[Action::HideRoutine], if is_hidden { "show routine" } else { "hide routine" })
}

/// The keys of the tree or the grid, whatever message they show.
pub(super) fn within_message(shared: &Shared) -> Vec<Hint> {
    let zoom: Hint = (&[Action::Zoom], "maximise");
    match shared.layout.focus {
        Pane::Exchanges => Vec::new(),
        Pane::Tree => vec![
            (&[Action::Toggle], "fold"),
            (&[Action::ToggleAll], "(un)fold all"),
            DESCRIPTIONS,
            zoom,
        ],
        Pane::Grid => vec![SELECT, (&[Action::ThroughCodec], "decompressed"), zoom],
    }
}

/// The keys that choose a reading of the open message and repair it, if they apply.
pub(super) fn diagnosis(shared: &Shared) -> Vec<Hint> {
    let (Some(message), false) = (shared.panes.message(), shared.panes.is_editing()) else {
        return Vec::new();
    };
    let has_choice = !message.tree.readings().is_empty() || message.tree.shown_reading().is_none();
    let can_repair = message.tree.repaired().is_ok()
        || message.has_shifted_bytes()
        || message.tree.has_repair() && message.tree.shown_reading().is_some();
    let hints: [(bool, Hint); 2] = [
        (has_choice && message.tree.n_readings() > 0, (&[Action::NextReading], "next reading")),
        (can_repair, (&[Action::Repair], "repair")),
    ];
    hints.into_iter().filter_map(|(applies, hint)| applies.then_some(hint)).collect()
}
