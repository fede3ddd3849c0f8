//! The layers that lie on a screen: a search and a filter. Esc removes the latest one before it
//! leaves the screen, and `n` and `N` step through the matches of a search while it is active.

use ratatui::crossterm::event::{KeyCode, KeyEvent};

use super::{App, Screen};
use crate::tui::{
    Effect, Pane,
    keys::{Action, Key},
    tab::Tab,
};

/// The keys that an active search borrows: their default actions, and what they do instead.
const SEARCH_KEYS: [(char, Action, Action); 2] =
    [('n', Action::NextExchange, Action::NextHit), ('N', Action::Notes, Action::PreviousHit)];

/// A screen, its tab, and the number of tables and text views that lead to it.
type Place = (Screen, Tab, usize);

#[derive(Debug, Default)]
pub(super) struct Layers {
    /// Where the active search was started.
    search: Option<Place>,
    /// Whether a pane was maximised or the inspector was open by then.
    is_search_above_zoom: bool,
    /// Where the filter of the exchanges was entered.
    filter: Option<Place>,
}

impl App {
    /// Whether a search is active on this screen.
    pub(super) fn is_searching(&self) -> bool {
        self.layers.search == Some(self.place())
    }

    /// Makes the search of this screen the active one.
    pub(super) fn activate_search(&mut self) {
        if !self.is_searching() {
            self.end_search();
            self.layers.search = Some(self.place());
        }
        self.layers.is_search_above_zoom = self.is_zoomed_or_inspecting();
    }

    pub(super) fn end_search(&mut self) {
        self.layers.search = None;
        self.search.end();
    }

    pub(super) fn note_filter_place(&mut self) {
        self.layers.filter = Some(self.place());
    }

    /// The key that an active search has borrowed for `action`.
    pub(super) fn search_key(&self, action: Action) -> Option<Key> {
        let (key, ..) = self.borrowed_keys().find(|&(.., instead)| instead == action)?;
        Some(Key::Char(key))
    }

    /// Whether an active search has borrowed the key of `action`.
    pub(super) fn is_displaced(&self, action: Action) -> bool {
        self.borrowed_keys().any(|(_, default, _)| default == action)
    }

    /// Performs `action`, the binding of `event`, unless a layer has a use for that key.
    pub(super) fn perform_key(&mut self, event: KeyEvent, action: Action) -> Effect {
        if self.overlay.is_some() {
            return self.perform(action);
        }
        // In the grid, Enter goes back too, but only to the tree.
        let is_to_tree = self.bound_pane() == Pane::Grid && event.code == KeyCode::Enter;
        if action == Action::Back
            && !is_to_tree
            && let Some(effect) = self.remove_layer()
        {
            return effect;
        }
        let borrowed = self
            .borrowed_keys()
            .find(|&(key, default, _)| default == action && event.code == KeyCode::Char(key));
        self.perform(borrowed.map_or(action, |(.., instead)| instead))
    }

    /// Removes the latest restriction of the exchange list, or else a mark for a comparison.
    pub(super) fn remove_list_layer(&mut self) -> Option<Effect> {
        if self.list.scope.time_mark.take().is_some() {
            return Some(Effect::None);
        }
        if let Some(effect) = self.list.leave_connection() {
            self.search.update_list_marks(&self.list);
            return Some(effect);
        }
        let query = match self.list.time_range() {
            Some(_) => self.list.with_filter(self.list.filter_without_range()),
            None if !self.list.query().is_all() => self.list.cleared(),
            None => return self.marked.take().map(|_| Effect::None),
        };
        Some(self.set_query(query))
    }

    /// Ends the search, or else clears a filter that belongs to the records or the table.
    fn remove_layer(&mut self) -> Option<Effect> {
        if self.records.search_progress().is_some() {
            return None;
        }
        if self.is_searching() {
            if self.is_zoomed_or_inspecting() && !self.layers.is_search_above_zoom {
                return None;
            }
            return self.cancel_work().or_else(|| {
                self.end_search();
                Some(Effect::None)
            });
        }
        let is_filtered = match self.screen() {
            Screen::Records => !self.records.is_tracing() && !self.records.filter().is_empty(),
            Screen::Linked if self.layout.focus != Pane::Exchanges => false,
            Screen::Table if self.tables.is_zoomed() => false,
            _ if self.filters_rows_by_text() => !self.tables.top()?.wanted().is_empty(),
            Screen::Table => {
                self.layers.filter == Some(self.place()) && !self.list.query().filter.is_empty()
            }
            _ => false,
        };
        is_filtered.then(|| self.perform(Action::ClearFilter))
    }

    /// A key that the user has bound to something else is not borrowed.
    fn borrowed_keys(&self) -> impl Iterator<Item = (char, Action, Action)> {
        SEARCH_KEYS.into_iter().filter(|&(key, default, _)| {
            self.is_searching() && self.keymap.key_of(default) == Some(Key::Char(key))
        })
    }

    fn is_zoomed_or_inspecting(&self) -> bool {
        !self.screen().covers_panes() && (self.layout.zoomed || self.layout.show_inspector)
    }

    fn place(&self) -> Place {
        let n_tables = if self.tables.is_shown() { self.tables.depth() } else { 0 };
        (self.screen(), self.current_tab(), n_tables + self.pagers.depth())
    }
}
