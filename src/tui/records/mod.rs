//! The records: a table of all records, or of those that match a filter. Tracing a record
//! covers that table with another, of every Produce and Fetch that carries the record.

mod columns;
mod key_cut;
mod list;
mod search;
mod sort;
mod title;

use std::sync::Arc;

use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
};

use super::{
    Pattern, Step, Task,
    effect::RecordReply,
    keys::Action,
    list::Unit,
    source::records::{
        RecordId, RecordIndex, RecordRow, RecordSelection, RecordSort, RowFields, SharedHistory,
    },
    task::RecordRequest,
    widgets::DrawContext,
};
use crate::analysis::{history::SharedIds, query::shorthand::Shorthand};
use crate::message::tree::Secrecy;
use list::{Anchor, RecordList};
use search::RecordSearch;
use title::title;

/// The list and the trace. The list is kept while its view is closed.
#[derive(Debug, Default)]
pub(super) struct RecordLists {
    pub shared_ids: Arc<SharedIds>,
    /// What holds the records.
    pub unit: Unit,
    /// The bare word that was last entered as the filter.
    pub shorthand: Shorthand,
    /// `None` until the list is first shown.
    list: Option<RecordList>,
    /// The user's filter, while the list shows the records of a table's row instead.
    own_filter: Option<String>,
    trace: Option<RecordList>,
    search: RecordSearch,
    /// An action on the selected record that is waiting for its row to load.
    deferred: Option<Action>,
    fields: FieldsLoad,
    history: SharedHistory,
    last_ticket: u64,
    /// Whether the user wants routine records hidden. Until then they are, unless nothing is left.
    routine_choice: Option<bool>,
    /// Whether the exchange list hides routine traffic.
    is_routine_traffic_hidden: bool,
}

/// The selected record in full, which is loaded only for the deferred action.
#[derive(Debug, Default)]
enum FieldsLoad {
    #[default]
    Idle,
    Wanted(RecordId),
    Running(u64),
    Loaded(Box<RowFields>),
}

// Opening and closing.
impl RecordLists {
    /// Shows the list as it was left or, the first time, at the records of exchange `idx` or, if
    /// it `follows`, at the newest.
    pub(super) fn show(&mut self, idx: usize, follows: bool) {
        self.end_trace();
        if self.list.is_none() {
            let anchor =
                if follows { Anchor::Newest } else { Anchor::Record(RecordId { idx, nth: 0 }) };
            self.start_list(RecordSelection::All, None, anchor);
        }
    }

    fn start_list(&mut self, selection: RecordSelection, sort: Option<RecordSort>, anchor: Anchor) {
        let mut list = RecordList::new(selection, sort, anchor, self.unit);
        list.set_hides_routine(self.routine_choice.unwrap_or(true));
        self.list = Some(list);
    }

    /// The filter of the list; empty if there is none.
    pub(super) fn filter(&self) -> &str {
        match self.list.as_ref().map(|list| &list.selection) {
            Some(RecordSelection::Filter(filter)) => filter,
            _ => "",
        }
    }

    /// Shows the records that match a valid filter, or all if it is empty.
    pub(super) fn set_filter(&mut self, filter: String) {
        self.own_filter = None;
        let selected = self.top().and_then(RecordList::selected_id);
        let selection =
            if filter.is_empty() { RecordSelection::All } else { RecordSelection::Filter(filter) };
        // A new filter starts at its first match; removing one keeps the selection.
        let anchor = selected.filter(|_| selection == RecordSelection::All);
        let anchor = if self.is_following() {
            Anchor::Newest
        } else {
            anchor.map_or(Anchor::Top, Anchor::Record)
        };
        self.end_trace();
        let sort = self.list.as_ref().and_then(|list| list.sort);
        self.start_list(selection, sort, anchor);
    }

    /// Shows the records that the `filter` of a table's row selects, or else returns to the user's filter.
    pub(super) fn follow_row(&mut self, filter: Option<String>) {
        let own_filter = self.own_filter.take();
        if let Some(filter) = filter {
            let own_filter = own_filter.unwrap_or_else(|| self.filter().to_owned());
            self.set_filter(filter);
            self.own_filter = Some(own_filter);
        } else if let Some(filter) = own_filter {
            self.set_filter(filter);
        }
    }

    /// Lists every occurrence of a record in time order, and selects the one after it.
    pub(super) fn trace(&mut self, id: RecordId) {
        self.end_trace();
        let selection = RecordSelection::SameAs(id);
        let mut trace =
            RecordList::new(selection, Some(RecordSort::TIME), Anchor::AfterOrigin, self.unit);
        trace.set_hides_routine(self.routine_choice.unwrap_or(true));
        self.trace = Some(trace);
    }

    pub(super) fn is_tracing(&self) -> bool {
        self.trace.is_some()
    }

    pub(super) fn is_following(&self) -> bool {
        self.top().is_some_and(|list| list.anchor == Anchor::Newest)
    }

    pub(super) fn hides_routine(&self) -> bool {
        self.top().is_some_and(|list| list.hides_routine)
    }

    pub(super) fn has_hidden_routine(&self) -> bool {
        self.top().is_some_and(|list| list.overview.hidden().is_some())
    }

    /// Follows each change of the exchange list's setting.
    pub(super) fn set_hides_routine(&mut self, hides_routine: bool) {
        if std::mem::replace(&mut self.is_routine_traffic_hidden, hides_routine) != hides_routine {
            self.choose_routine(hides_routine);
        }
    }

    pub(super) fn choose_routine(&mut self, hides_routine: bool) {
        self.routine_choice = Some(hides_routine);
        for list in self.list.iter_mut().chain(&mut self.trace) {
            list.set_hides_routine(hides_routine);
        }
    }

    /// Returns whether a search was running.
    pub(super) fn cancel_search(&mut self) -> bool {
        self.search.cancel()
    }

    pub(super) fn end_trace(&mut self) {
        self.trace = None;
        self.search.cancel();
        self.list.iter_mut().for_each(RecordList::cancel_rows);
    }

    /// The list on the screen.
    fn top(&self) -> Option<&RecordList> {
        self.trace.as_ref().or(self.list.as_ref())
    }

    fn top_mut(&mut self) -> Option<&mut RecordList> {
        self.trace.as_mut().or(self.list.as_mut())
    }
}

// Input.
impl RecordLists {
    /// Performs an action that concerns only the rows. Returns `false` for any other.
    pub(super) fn perform(&mut self, action: Action, area: Rect) -> bool {
        let is_tracing = self.is_tracing();
        let Some(list) = self.top_mut() else {
            return false;
        };
        let (len, row) = (list.index.len(), list.table.selected().unwrap_or(0));
        match action {
            Action::Sort => {
                let sort = sort::by_next_column(list.sort, list.table.filled_columns());
                self.set_sort(sort);
                return true;
            }
            Action::OrderByColumn => {
                let column = list.sort.map_or(0, |sort| sort.column as usize);
                let sort = sort::by_column(list.sort, column);
                self.set_sort(sort);
                return true;
            }
            Action::Follow if list.anchor != Anchor::Newest => {
                if list.sort.is_some() {
                    list.set_sort(None);
                }
                list.table.select(usize::MAX);
                list.anchor = Anchor::Newest;
                return true;
            }
            Action::Follow => {}
            Action::TraceRecord if is_tracing => list.table.select((row + 1) % len.max(1)),
            _ if list.table.navigate(action, area) => {}
            _ => return false,
        }
        list.anchor = Anchor::Cursor;
        true
    }

    /// Goes to the next or previous match of the search. Returns any notice.
    pub(super) fn find_next(&mut self, step: Step) -> Option<String> {
        let list = self.trace.as_mut().or(self.list.as_mut())?;
        self.search.step(step, list)
    }

    pub(super) fn move_cursor(&mut self, by: isize) {
        if let Some(list) = self.top_mut() {
            list.table.move_cursor(by);
            list.anchor = Anchor::Cursor;
        }
    }

    /// Sorts by a column title, descending if it starts with `-`.
    pub(super) fn sort_by_name(&mut self, name: &str) -> Result<(), String> {
        self.set_sort(sort::by_name(name, self.unit)?);
        Ok(())
    }

    pub(super) fn sort(&self) -> Option<RecordSort> {
        self.top()?.sort
    }

    pub(super) fn set_sort(&mut self, sort: Option<RecordSort>) {
        self.search.cancel();
        if let Some(list) = self.top_mut() {
            list.set_sort(sort);
        }
    }

    /// Sorts by a header or selects a record. Returns whether that was already selected.
    pub(super) fn click(&mut self, at: Position, area: Rect) -> bool {
        if let Some(list) = self.top()
            && let Some(column) = list.table.header_at(at, area)
        {
            self.set_sort(sort::by_column(list.sort, column));
            return false;
        }
        self.top_mut().is_some_and(|list| {
            list.anchor = Anchor::Cursor;
            list.table.click(at.y, area)
        })
    }

    /// Looks for the next record whose key or value matches.
    pub(super) fn search(&mut self, pattern: Pattern) {
        self.search = RecordSearch::new(pattern);
    }

    /// The selected record, once it has been loaded.
    pub(super) fn selected(&self) -> Option<&RecordRow> {
        self.top()?.selected_row()
    }

    /// The record for `action` to act on. If the selection is about to change or is still loading,
    /// the action is kept for [`Self::take_deferred`] instead, so that typing ahead works.
    pub(super) fn selected_for(&mut self, action: Action) -> Option<&RecordRow> {
        if !self.is_settled() {
            self.deferred = Some(action);
            return None;
        }
        self.selected()
    }

    /// The selected record in full. Until that is loaded, `action` is deferred.
    pub(super) fn fields_for(&mut self, action: Action) -> Option<RowFields> {
        if let FieldsLoad::Loaded(fields) = std::mem::take(&mut self.fields) {
            return Some(*fields);
        }
        let id = self.selected_for(action)?.location?.id;
        (self.deferred, self.fields) = (Some(action), FieldsLoad::Wanted(id));
        None
    }

    /// The listed records and their history; `None` while they are being scanned.
    pub(super) fn listed(&self) -> Option<(Arc<RecordIndex>, SharedHistory)> {
        let list = self.top().filter(|list| list.progress().is_none())?;
        Some((Arc::clone(&list.index), self.history.clone()))
    }

    /// The deferred action, once it can be performed.
    pub(super) fn take_deferred(&mut self) -> Option<Action> {
        let is_loading = matches!(self.fields, FieldsLoad::Wanted(_) | FieldsLoad::Running(_));
        let is_ready = self.is_settled() && !is_loading;
        self.deferred.take_if(|_| is_ready)
    }

    pub(super) fn cancel_deferred(&mut self) {
        (self.deferred, self.fields) = (None, FieldsLoad::Idle);
    }

    fn is_settled(&self) -> bool {
        self.top().is_none_or(|list| {
            let is_empty = list.progress().is_none() && list.selected_id().is_none();
            self.search.progress().is_none() && (is_empty || list.selected_row().is_some())
        })
    }
}

// Background work.
impl RecordLists {
    /// Notes that exchanges have been added or completed, or secrets shown or hidden.
    pub(super) fn invalidate(&mut self) {
        let lists = self.list.iter_mut().chain(&mut self.trace);
        lists.for_each(RecordList::invalidate);
    }

    /// The next task that the list on the screen needs.
    pub(super) fn next_task(&mut self, area: Rect, secrecy: Secrecy) -> Option<Task> {
        let ticket = self.last_ticket + 1;
        let list = self.trace.as_mut().or(self.list.as_mut())?;
        let request = if let FieldsLoad::Wanted(id) = self.fields {
            self.fields = FieldsLoad::Running(ticket);
            RecordRequest::Fields(id)
        } else {
            list.request_rows(ticket, area)
                .or_else(|| list.request_scan(ticket))
                .or_else(|| self.search.request(ticket, list))?
        };
        self.last_ticket = ticket;
        Some(Task::Records { ticket, request, history: self.history.clone(), secrecy })
    }

    /// Applies the output of a task, and returns any notice.
    pub(super) fn apply(&mut self, ticket: u64, reply: RecordReply) -> Option<String> {
        let mut lists = self.trace.iter_mut().chain(&mut self.list);
        match reply {
            RecordReply::Scanned(part) => {
                let list = lists.find(|list| list.is_scanned_by(ticket))?;
                list.add(*part);
                if self.routine_choice.is_none() && list.is_all_hidden() {
                    list.set_hides_routine(false);
                }
            }
            RecordReply::Rows(rows) => lists.next()?.set_rows(ticket, rows),
            RecordReply::Searching(n_searched) => self.search.set_progress(ticket, n_searched),
            RecordReply::Searched(found) => {
                return self.search.finish(ticket, found, lists.next()?);
            }
            RecordReply::Fields(fields) => {
                if matches!(self.fields, FieldsLoad::Running(running) if running == ticket) {
                    self.fields = FieldsLoad::Loaded(fields);
                }
            }
        }
        None
    }

    /// Number of records searched, while a search is running.
    pub(super) fn search_progress(&self) -> Option<usize> {
        self.search.progress()
    }
}

// Display.
impl RecordLists {
    pub(super) fn scroll_to_cursor(&mut self, area: Rect) {
        let shared_ids = Arc::clone(&self.shared_ids);
        if let Some(list) = self.top_mut() {
            list.scroll_to_cursor(area, &shared_ids);
        }
    }

    /// Draws the view. `n_exchanges` is the total for the progress display.
    pub(super) fn draw(
        &self,
        ui: DrawContext<'_>,
        n_exchanges: usize,
        has_ended: bool,
        area: Rect,
        buffer: &mut Buffer,
    ) {
        let Some(list) = self.top() else {
            return;
        };
        let placeholder = match (&list.selection, list.progress()) {
            (_, Some(_)) => String::new(),
            (_, None) if list.is_all_hidden() => format!(
                "no records to list with {} traffic hidden: {} shows it",
                list.overview.hidden().unwrap_or_default(),
                ui.keymap.name_of(Action::HideRoutine)
            ),
            (RecordSelection::All, None) => "no records found".to_owned(),
            (RecordSelection::SameAs(_), None) => "this record cannot be traced".to_owned(),
            (RecordSelection::Filter(_), None) => format!(
                "no records match the filter: {} edits it, {} shows all",
                ui.keymap.name_of(Action::Filter),
                ui.keymap.name_of(Action::ClearFilter)
            ),
        };
        list.draw(ui, (&title(list, n_exchanges, has_ended), &placeholder), area, buffer);
    }
}
