//! The layers that lie on a screen: a search, a filter and a sort. Esc removes the latest one before
//! it leaves the screen, and `n` and `N` step through the matches of a search while it is active.

use ratatui::crossterm::event::{KeyCode, KeyEvent};

use super::{App, Screen};
use crate::tui::{
    Effect, Pane,
    keys::{Action, Key},
    source::{records::RecordSort, tables::model::SortOrder},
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
    /// The filter that each screen had when it was sorted. Any other filter is newer than the sort.
    filters_under_sort: Vec<(Place, String)>,
    is_sort_above_search: bool,
}

/// The order that the user has chosen for the rows of a screen.
#[derive(Debug, PartialEq)]
pub(super) enum ChosenSort {
    Exchanges(String),
    Records(RecordSort),
    Table(SortOrder),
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
        self.layers.is_sort_above_search = false;
        self.layers.is_search_above_zoom = self.is_zoomed_or_inspecting();
    }

    pub(super) fn end_search(&mut self) {
        self.layers.search = None;
        self.search.end();
    }

    pub(super) fn note_filter_place(&mut self) {
        self.layers.filter = Some(self.place());
    }

    /// This screen, and its order unless that is the default.
    pub(super) fn chosen_sort(&self) -> (Place, Option<ChosenSort>) {
        let sort = match self.screen() {
            Screen::Exchanges if !self.list.query().sort.is_empty() => {
                Some(ChosenSort::Exchanges(self.list.query().sort.clone()))
            }
            Screen::Records if !self.records.is_tracing() => {
                self.records.sort().map(ChosenSort::Records)
            }
            Screen::Table | Screen::Linked => {
                self.tables.top().and_then(|it| it.chosen_sort).map(ChosenSort::Table)
            }
            _ => None,
        };
        (self.place(), sort)
    }

    /// Makes the sort the latest layer if it differs from an earlier [`Self::chosen_sort`].
    pub(super) fn note_sort_change(&mut self, before: &(Place, Option<ChosenSort>)) {
        let (place, sort) = self.chosen_sort();
        if place == before.0 && sort != before.1 {
            let filter = self.layer_filter().to_owned();
            self.layers.filters_under_sort.retain(|(other, _)| *other != place);
            self.layers.filters_under_sort.push((place, filter));
            self.layers.is_sort_above_search |= self.is_searching();
        }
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
        if let Some(effect) = self.remove_latest_sort() {
            return Some(effect);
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

    /// Removes the latest layer. Without a search, the exchange list is left to [`Self::back`].
    fn remove_layer(&mut self) -> Option<Effect> {
        if self.records.search_progress().is_some() {
            return None;
        }
        if self.is_searching() {
            if self.is_zoomed_or_inspecting() && !self.layers.is_search_above_zoom {
                return None;
            }
            if self.layers.is_sort_above_search
                && let Some(effect) = self.remove_latest_sort()
            {
                return Some(effect);
            }
            return self.cancel_work().or_else(|| {
                self.end_search();
                Some(Effect::None)
            });
        }
        let is_on_rows = match self.screen() {
            Screen::Records => !self.records.is_tracing(),
            Screen::Linked => self.layout.focus == Pane::Exchanges,
            Screen::Table => !self.tables.is_zoomed(),
            _ => false,
        };
        if !is_on_rows {
            return None;
        }
        let is_filtered = !self.layer_filter().is_empty();
        self.remove_latest_sort().or_else(|| is_filtered.then(|| self.perform(Action::ClearFilter)))
    }

    /// Restores the default order, unless a filter was entered after the sort.
    fn remove_latest_sort(&mut self) -> Option<Effect> {
        let (place, sort) = self.chosen_sort();
        let filter = self.layer_filter().to_owned();
        if !filter.is_empty() && !self.layers.filters_under_sort.contains(&(place, filter)) {
            return None;
        }
        match sort? {
            ChosenSort::Exchanges(_) => {
                return Some(self.set_query(self.list.with_sort(String::new())));
            }
            ChosenSort::Records(_) => self.records.set_sort(None),
            ChosenSort::Table(_) => self.tables.top_mut()?.set_sort(None),
        }
        Some(Effect::None)
    }

    /// The filter that Esc can remove on this screen; empty if there is none.
    fn layer_filter(&self) -> &str {
        match self.screen() {
            Screen::Records => self.records.filter(),
            _ if self.filters_rows_by_text() => self.tables.top().map_or("", |it| it.wanted()),
            Screen::Table if self.layers.filter == Some(self.place()) => &self.list.query().filter,
            Screen::Exchanges => &self.list.query().filter,
            _ => "",
        }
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
