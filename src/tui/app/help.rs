//! Opens the help on the keys of the focused pane or screen.

use super::{
    App, Screen,
    hints::{HELP, current_hints},
};
use crate::tui::{
    Pane,
    keys::{Action, Hint},
    overlay::{Help, Overlay},
    timeline,
};

/// The keys of the exchange list that the footer leaves to the help.
const RARE_IN_LIST: [Hint; 2] =
    [(&[Action::Segments], "segments"), (&[Action::Compare], "compare")];

impl App {
    /// The help, opened on the keys of the focused pane or screen.
    pub(super) fn help(&self) -> Overlay {
        let is_timeline_focused =
            self.tables.is_timeline_focused().filter(|_| self.screen() == Screen::Table);
        let place = match (self.screen(), self.layout.focus) {
            _ if is_timeline_focused == Some(true) => "timeline".to_owned(),
            (Screen::Pager, _) => "text view".to_owned(),
            (Screen::Start, _) => "start screen".to_owned(),
            (Screen::Table | Screen::Records, _) => {
                format!("{} tab", self.current_tab().labels().0)
            }
            (_, Pane::Tree) => "object tree".to_owned(),
            (_, Pane::Grid) => "hex grid".to_owned(),
            (Screen::Linked | Screen::Layout, _) => "table".to_owned(),
            (Screen::Pastes, _) => "pasted messages".to_owned(),
            (Screen::Batches | Screen::Exchanges, _) => {
                format!("{} list", self.list.unit.singular())
            }
        };
        let mut hints = current_hints(self);
        hints.retain(|&hint| hint != HELP);
        if self.screen() == Screen::Exchanges && self.layout.focus == Pane::Exchanges {
            hints.extend(RARE_IN_LIST);
        }
        let mut help = Help::new(&place, self.bound_pane(), hints);
        help.has_capture = self.has_capture();
        let borrowed = |action| Some((action, self.search_key(action)?));
        help.borrowed_keys =
            [Action::NextHit, Action::PreviousHit].into_iter().filter_map(borrowed).collect();
        if let Some(is_focused) = is_timeline_focused {
            help.legend = timeline::help::legend();
            if is_focused {
                help.descriptions = &timeline::help::KEYS;
            }
        }
        Overlay::help(help)
    }
}
