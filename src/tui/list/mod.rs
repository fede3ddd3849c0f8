//! The exchange list: its query, selection, visible rows and columns, with bookmarks and the jump
//! list.
//!
//! A *position* is a row number in the filtered and sorted list. An *index* (`idx`) identifies an
//! exchange in the capture. Both start at 0.

mod active_query;
mod bookmarks;
mod column_actions;
mod columns;
mod draw;
mod jump_list;
mod scope;
mod time;
mod unit;
mod window;

use crate::analysis::history::{SharedIds, offsets::ClientKey};
use crate::analysis::model::ExchangeField;
use crate::output::render::ExchangeWait;
use crate::protocol::event::Text;
use std::{slice, sync::Arc};

use unicode_width::UnicodeWidthStr;

use super::{Effect, Lane, Query, QueryResult, Row, Task, widgets::scroll_to_show};
use active_query::ActiveQuery;
use time::TimeFormat;

pub(super) use super::source::SLOWEST_FIRST;
pub(super) use active_query::Hidden;
pub(super) use bookmarks::Anchor;
pub use bookmarks::Bookmarks;
pub(super) use columns::Columns;
pub(super) use draw::ListWidget;
pub(super) use jump_list::{JumpList, JumpLocation};
pub(super) use time::TimeScale;
pub(super) use unit::Unit;

/// The sort orders that the `sort` action cycles through. The `:sort` command accepts any column.
const SORT_PRESETS: [&str; 8] =
    [SLOWEST_FIRST, "latency", "-bytes", "api", "client_id", "-records", "-problems", ""];

/// The state of the exchange list.
#[derive(Debug, Default)]
pub(super) struct ExchangeList {
    query: ActiveQuery,
    /// Number of exchanges in the capture, before filtering.
    total: usize,
    /// Position of the selected exchange.
    selected: usize,
    /// Position of the first visible exchange.
    scroll: usize,
    /// The loaded rows, starting at position `first_row`.
    rows: Vec<Row>,
    first_row: usize,
    /// The widest cells of the whole capture. Until they are known, the loaded rows are measured.
    widest: Option<Row>,
    pub shared_ids: Arc<SharedIds>,
    /// The exchange to keep selected while a query delivers partial results, or has none.
    anchor: Option<usize>,
    /// The selected exchange and its row, if it has left the window. Its message stays open.
    discarded: Option<(usize, Option<Row>)>,
    /// Whether the selection has jumped since the list last scrolled to it.
    has_jumped: bool,
    /// Whether the selection moves to each newly indexed exchange.
    pub follows: bool,
    /// Whether the capture program has ended, so that nothing is left to follow.
    pub has_ended: bool,
    pub columns: Columns,
    pub unit: Unit,
    pub scope: scope::Scope,
    pub time_format: TimeFormat,
    pub time_scale: TimeScale,
}

// Selection and scrolling.
impl ExchangeList {
    /// Lists the batches of `n_partitions` partitions instead of exchanges.
    pub(super) fn list_batches(&mut self, n_partitions: usize) {
        self.unit = Unit::Batch;
        self.columns = Columns::for_batches(n_partitions);
    }

    pub(super) fn has_batches(&self) -> bool {
        self.unit == Unit::Batch
    }

    /// Number of listed exchanges.
    pub(super) fn len(&self) -> usize {
        self.query.len(self.total)
    }

    pub(super) fn selected_position(&self) -> usize {
        self.selected
    }

    pub(super) fn selected_exchange(&self) -> Option<usize> {
        if let Some((idx, _)) = self.discarded {
            return Some(idx);
        }
        let idx = self.query.exchange_at(self.selected)?;
        (self.selected < self.len() && idx < self.total).then_some(idx)
    }

    /// The row of the selected exchange, once it has been loaded.
    pub(super) fn selected_row(&self) -> Option<&Row> {
        match &self.discarded {
            Some((_, row)) => row.as_ref(),
            None => self.rows.get(self.selected.checked_sub(self.first_row)?),
        }
    }

    /// The forms of the selected exchange's `info`, longest first, once they have been computed; `None`
    /// without that column.
    pub(super) fn selected_info(&self) -> Option<Vec<Text>> {
        self.columns.info_forms(self.selected_exchange()?)
    }

    /// Where the time of the selected exchange went, once that has been computed.
    pub(super) fn selected_wait(&self) -> Option<ExchangeWait> {
        self.columns.info.wait(self.selected_exchange()?)
    }

    /// The client id of a row, with the end of its host if the id is shared.
    pub(super) fn client_text(&self, row: &Row) -> Text {
        self.shared_ids.text(ClientKey { id: row.text(ExchangeField::ClientId), address: row.host })
    }

    /// The position of an exchange or, if it is filtered out, of the next one that is listed.
    pub(super) fn position_of(&self, idx: usize) -> usize {
        self.query.position_of(idx)
    }

    /// The position of an exchange; `None` if the query hides it.
    pub(super) fn listed_position(&self, idx: usize) -> Option<usize> {
        let position = self.position_of(idx);
        (self.query.exchange_at(position) == Some(idx)).then_some(position)
    }

    /// Moves the selection and stops following.
    pub(super) fn move_selection(&mut self, by: isize) {
        (self.follows, self.discarded) = (false, None);
        self.select(self.selected.saturating_add_signed(by));
    }

    /// Selects the `row`th visible row.
    pub(super) fn select_visible(&mut self, row: usize) {
        (self.follows, self.discarded) = (false, None);
        self.select(self.scroll + row);
    }

    /// Selects an exchange, clearing the query if that hides it. Returns whether it did.
    pub(super) fn reveal(&mut self, idx: usize) -> bool {
        let is_hidden = self.listed_position(idx).is_none();
        if is_hidden {
            self.query.clear();
        }
        self.anchor = None;
        (self.selected, self.discarded, self.has_jumped) = (self.position_of(idx), None, true);
        is_hidden
    }

    pub(super) fn toggle_follow(&mut self) {
        self.follows = !self.follows;
        if self.follows {
            self.discarded = None;
            self.select(usize::MAX);
        }
    }

    /// Clamps the selection to the list and scrolls it into `height` visible rows. A jump further
    /// than to the next row outside them centres it.
    pub(super) fn scroll_to_selection(&mut self, height: usize) {
        self.select(self.selected);
        let is_near =
            (self.scroll.saturating_sub(1)..=self.scroll + height).contains(&self.selected);
        if std::mem::take(&mut self.has_jumped) && !is_near {
            self.scroll = self.selected.saturating_sub(height / 2);
        }
        self.scroll = scroll_to_show(self.scroll, self.selected, height, self.len());
    }

    /// The first visible position and the indexes of up to `height` exchanges from there. They
    /// start one earlier if the first row shows the time since that.
    pub(super) fn wanted_rows(&self, height: usize) -> (usize, Vec<usize>) {
        let first =
            self.scroll.saturating_sub((self.time_format == TimeFormat::SincePrevious).into());
        let positions = first..self.len().min(self.scroll + height);
        let exchanges = positions.filter_map(|position| self.query.exchange_at(position));
        (first, exchanges.collect())
    }

    pub(super) fn set_rows(&mut self, first: usize, rows: Vec<Row>) {
        (self.first_row, self.rows) = (first, rows);
        self.measure_columns();
    }

    /// Sizes the columns for the whole capture, so that scrolling and sorting move none of them.
    pub(super) fn set_widest(&mut self, widest: Row) {
        self.widest = Some(widest);
        self.measure_columns();
    }

    fn measure_columns(&mut self) {
        let rows = self.widest.as_ref().map_or(self.rows.as_slice(), slice::from_ref);
        self.columns.observe_rows(rows);
        self.columns.widest_shared_id = self.shared_ids.widest().width();
    }

    fn select(&mut self, position: usize) {
        self.selected = position.min(self.len().saturating_sub(1));
    }
}

// Filtering and sorting.
impl ExchangeList {
    pub(super) fn query(&self) -> &Query {
        &self.query.query
    }

    pub(super) fn hidden(&self) -> Hidden {
        self.query.hidden()
    }

    /// Whether the user has chosen to hide routine traffic, which the other tabs then hide too.
    pub(super) fn hides_routine(&self) -> bool {
        matches!(self.hidden(), Hidden::Routine | Hidden::Uneventful)
    }

    /// Hides exchanges whatever the filter. Takes effect with the next query.
    pub(super) fn hide(&mut self, hidden: Hidden) {
        self.query.hidden = hidden;
    }

    /// The listed exchanges; `None` when the query selects everything.
    pub(super) fn members(&self) -> Option<&Arc<Vec<u32>>> {
        self.query.members()
    }

    /// Number of exchanges examined, while the query is running.
    pub(super) fn query_progress(&self) -> Option<usize> {
        self.query.progress()
    }

    /// Updates the number of exchanges, and resumes the query if there are new ones.
    pub(super) fn set_total(&mut self, total: usize) -> Option<Effect> {
        self.total = total;
        self.columns.fit_numbers(total);
        if self.follows {
            self.select(usize::MAX);
        }
        Some(Effect::Run(Task::Query {
            so_far: self.query.resume_point(total)?,
            query: self.query.effective(),
        }))
    }

    /// Continues the query after a search or seek, which runs in the same lane and so cancels it.
    pub(super) fn resume_query(&self) -> Option<Effect> {
        Some(Effect::Run(Task::Query {
            so_far: self.query.unfinished(self.total)?,
            query: self.query.effective(),
        }))
    }

    /// Hides exchanges anew, because the findings have changed.
    pub(super) fn apply_findings(&mut self) -> Option<Effect> {
        self.query.invalidate().then(|| self.resume_query())?
    }

    /// Replaces the query. A new filter keeps the selection; a new sort order starts at the top.
    pub(super) fn set_query(&mut self, query: Query) -> Effect {
        self.discarded = None;
        let selected = self.anchor.take().or(self.selected_exchange());
        // Only a change of the sort order keeps a subset.
        if let Some((label, members)) = self.query.take_subset()
            && query.filter.is_empty()
            && query.sort != self.query().sort
        {
            let selected = selected.and_then(|idx| u32::try_from(idx).ok());
            let stop = self.show_subset(label, members, selected);
            if query.sort.is_empty() {
                return stop;
            }
        }
        if query.is_all() && self.query.hidden_with(&query) == Hidden::Nothing {
            self.query.clear();
            (self.selected, self.has_jumped) =
                (selected.map_or(0, |idx| self.position_of(idx)), true);
            return Effect::Stop(Lane::Query);
        }
        let is_resorted = query.sort != self.query().sort && !query.sort.is_empty();
        self.query.start(query);
        self.anchor = selected.filter(|_| !is_resorted);
        if is_resorted {
            self.selected = 0;
        }
        Effect::Run(Task::Query { query: self.query.effective(), so_far: QueryResult::default() })
    }

    /// Lists exactly `members`, which are ascending, and selects one of them or else the first.
    pub(super) fn show_subset(
        &mut self,
        label: String,
        members: Arc<Vec<u32>>,
        selected: Option<u32>,
    ) -> Effect {
        self.query.set_subset(label, members);
        (self.anchor, self.follows, self.discarded) = (None, false, None);
        self.rows.clear();
        self.select(selected.map_or(0, |idx| self.position_of(idx as usize)));
        Effect::Stop(Lane::Query)
    }

    /// The name of the subset that is listed, if there is one.
    pub(super) fn subset_label(&self) -> Option<&str> {
        self.query.subset_label()
    }

    /// Replaces the query, and any subset.
    pub(super) fn leave_subset(&mut self, query: Query) -> Effect {
        self.query.take_subset();
        self.set_query(query)
    }

    /// Stores a result unless its query is stale. Returns true if it is final and empty.
    pub(super) fn set_result(&mut self, query: &Query, result: QueryResult) -> bool {
        if *query != self.query.effective() {
            return false;
        }
        let done = result.done;
        // A resumed query may add or remove rows above the selection.
        let kept = self
            .selected_exchange()
            .filter(|_| self.query().sort.is_empty() || self.query.is_stale());
        let line = self.selected.saturating_sub(self.scroll);
        self.query.set_result(result);
        if self.follows {
            self.select(usize::MAX);
        } else if let Some(idx) = self.anchor.or(kept) {
            self.select(self.position_of(idx));
            self.scroll = self.selected.saturating_sub(line);
        }
        // The next filter starts from the place that an empty list has lost.
        if done && self.len() > 0 {
            self.anchor = None;
        }
        done && self.len() == 0
    }

    /// The current query with another filter.
    pub(super) fn with_filter(&self, filter: String) -> Query {
        let sort = self.query().sort.clone();
        Query { filter, sort }
    }

    /// The current query with another sort order.
    pub(super) fn with_sort(&self, sort: String) -> Query {
        let filter = self.query().filter.clone();
        Query { filter, sort }
    }

    /// The current query without its filter or, if it has none, without its sort order.
    pub(super) fn cleared(&self) -> Query {
        if self.query().filter.is_empty() {
            Query::default()
        } else {
            self.with_filter(String::new())
        }
    }

    /// The current query with the next of `SORT_PRESETS`.
    pub(super) fn with_next_sort_preset(&self) -> Query {
        let current = SORT_PRESETS.iter().position(|sort| *sort == self.query().sort);
        let next = current.map_or(0, |at| (at + 1) % SORT_PRESETS.len());
        self.with_sort(SORT_PRESETS.get(next).copied().unwrap_or_default().to_owned())
    }

    /// The current query sorted by the cursor column: ascending, then descending, then unsorted.
    pub(super) fn sorted_by_cursor_column(&self) -> Option<Query> {
        let column = self.columns.cursor_name()?;
        let current = self.query().sort.as_str();
        Some(self.with_sort(match current.strip_prefix('-') {
            Some(descending) if descending == column => String::new(),
            None if current == column => format!("-{column}"),
            _ => column.to_owned(),
        }))
    }
}

/// Pairs `rows`, which start at position `first`, with their exchange indexes.
fn with_indexes<'a>(
    query: &'a ActiveQuery,
    first: usize,
    rows: &'a [Row],
) -> impl Iterator<Item = (usize, &'a Row)> {
    let rows = (first..).zip(rows);
    rows.filter_map(|(position, row)| Some((query.exchange_at(position)?, row)))
}
