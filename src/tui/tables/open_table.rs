//! One table with its selection and sort order, which both survive a refresh.

use super::{bars::draw_bars, order::sorted, refresh::Refresh};
use crate::output::render::wording::cells::align_units;
use crate::tui::{
    source::records::RowFields,
    source::tables::model::{RowValues, SortKey, SortOrder, TableData, TableId, TableRow},
    suggest::unknown_name,
    timeline::TimelineView,
    widgets::table::Table,
};

/// A table that has been opened, for one filter.
#[derive(Debug)]
pub(crate) struct OpenTable {
    pub id: TableId,
    pub(super) filter: String,
    /// Text that a row must contain to be listed, in lower case.
    pub(super) wanted: String,
    /// The id of the row to select once the table has been built.
    awaited_row: Option<String>,
    /// Whether a row has been chosen. Until then, the findings stay on the worst, which is the first.
    pub has_chosen_row: bool,
    /// Whether to scroll the selected row to the middle.
    pub(super) is_centring: bool,
    pub(super) refresh: Refresh,
    /// The exchange number that the first build has reached; 0 before it has reported any.
    pub(super) progress: usize,
    /// `None` until the first build has finished.
    pub(super) data: Option<TableData>,
    pub(super) grid: Table,
    /// Shown above the findings.
    pub(super) timeline: Option<TimelineView>,
    /// The user's sort order, which replaces that of `data`.
    pub chosen_sort: Option<SortOrder>,
    /// Indexes into the rows of `data`, in display order.
    order: Vec<usize>,
}

impl OpenTable {
    pub(super) fn new(id: TableId, filter: String) -> OpenTable {
        let mut grid = Table::new(&[]);
        // The reference starts with a number, which says little without the name after it.
        grid.n_pinned += usize::from(id.is_reference());
        OpenTable {
            id,
            filter,
            awaited_row: None,
            has_chosen_row: false,
            is_centring: false,
            wanted: String::new(),
            refresh: Refresh::default(),
            progress: 0,
            data: None,
            grid,
            timeline: None,
            chosen_sort: None,
            order: Vec::new(),
        }
    }

    /// Replaces the content, and selects the same row in it.
    pub(crate) fn set_data(&mut self, mut data: TableData) {
        align_units(data.rows.iter_mut().map(|row| &mut row.cells).collect());
        let mut rows = data.rows.iter();
        let selected = match self.selected() {
            Some(_) if self.id == TableId::Findings && !self.has_chosen_row => None,
            Some(old) => rows.position(|row| row.id == old.id),
            None => data.initial_row,
        };
        self.is_centring = self.data.is_none() && data.initial_row.is_some();
        self.data = Some(data);
        self.measure();
        self.reorder();
        if let Some(idx) = selected {
            self.select_index(idx);
        }
        if let Some(id) = self.awaited_row.take() {
            self.select_id(id);
        }
    }

    /// Selects the row with this `id`, if there is one now or after the first build.
    pub(crate) fn select_id(&mut self, id: String) {
        self.select_first(|row| row.id == id);
        self.has_chosen_row = true;
        self.is_centring = self.id != TableId::Findings;
        if self.data.is_none() {
            self.awaited_row = Some(id);
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.order.len()
    }

    /// The row at a position in display order.
    pub(super) fn row(&self, position: usize) -> Option<&TableRow> {
        self.data.as_ref()?.rows.get(*self.order.get(position)?)
    }

    pub(crate) fn selected(&self) -> Option<&TableRow> {
        self.row(self.grid.selected()?)
    }

    /// The index of the selected row in the order that the rows were built.
    pub(crate) fn selected_index(&self) -> Option<usize> {
        self.order.get(self.grid.selected()?).copied()
    }

    pub(crate) fn select_index(&mut self, idx: usize) {
        if let Some(position) = self.order.iter().position(|&it| it == idx) {
            self.grid.select(position);
        }
    }

    /// Selects the first row, in the order that they were built, that is `wanted`.
    pub(crate) fn select_first(&mut self, wanted: impl Fn(&TableRow) -> bool) {
        let mut rows = self.data.iter().flat_map(|data| &data.rows);
        if let Some(idx) = rows.position(wanted) {
            self.select_index(idx);
        }
    }

    /// Selects the next (`direction` 1) or previous (-1) row that is `wanted`, wrapping around.
    /// Returns false if there is none.
    pub(crate) fn select_next(
        &mut self,
        direction: isize,
        wanted: impl Fn(&TableRow) -> bool,
    ) -> bool {
        let from = self.grid.selected().unwrap_or(0).cast_signed();
        let len = self.len().cast_signed();
        let mut positions =
            (1..=len).map(|n| (from + direction * n).rem_euclid(len).cast_unsigned());
        let found = positions.find(|&position| self.row(position).is_some_and(&wanted));
        found.inspect(|&position| self.grid.select(position)).is_some()
    }

    /// The placeholder, if the table was built without rows.
    pub(crate) fn why_empty(&self) -> Option<&str> {
        let data = self.data.as_ref().filter(|data| data.rows.is_empty())?;
        Some(&data.placeholder)
    }

    /// The caveat about the whole table.
    pub(crate) fn note(&self) -> Option<&str> {
        self.data.as_ref()?.note.as_deref()
    }

    /// The values of the listed rows, in display order.
    pub(crate) fn listed_values(&self) -> Vec<RowValues> {
        let rows = (0..self.len()).filter_map(|position| self.row(position));
        rows.filter(|row| !row.values.is_empty()).map(|row| row.values.clone()).collect()
    }

    /// The cells of the selected row, then its details as one field.
    pub(crate) fn selected_fields(&self) -> Option<RowFields> {
        let (data, row) = (self.data.as_ref()?, self.selected()?);
        let cells = data.columns.iter().zip(&row.cells);
        let cells = cells.map(|(column, cell)| (column.title.to_owned(), cell.text.to_string()));
        let details = row.details.iter().map(|it| match it.label.as_str() {
            "" => it.text.clone(),
            label => format!("{label}: {}", it.text),
        });
        let details = details.collect::<Vec<_>>().join("\n");
        Some(RowFields::new(cells.chain([("details".to_owned(), details)]), &row.values.json()))
    }

    pub(crate) fn wanted(&self) -> &str {
        &self.wanted
    }

    /// Lists only the rows with `text` in a cell, or all if it is empty.
    pub(crate) fn narrow(&mut self, text: &str) {
        let selected = self.selected_index().filter(|_| text.is_empty());
        self.wanted = text.to_lowercase();
        self.reorder();
        self.grid.select(0);
        if let Some(idx) = selected {
            self.select_index(idx);
        }
    }

    pub(super) fn sort(&self) -> Option<SortOrder> {
        self.chosen_sort.or(self.data.as_ref()?.sort)
    }

    /// Sorts by the next column that has content. The default order follows the last one.
    pub(super) fn sort_by_next_column(&mut self) {
        let first = self.chosen_sort.map_or(0, |sort| sort.column + 1);
        let current = self.sort().map(|sort| sort.column);
        let mut columns = self.grid.filled_columns();
        let next = columns.find(|&column| column >= first && Some(column) != current);
        drop(columns);
        self.set_sort(next.map(|column| self.initial_order(column)));
    }

    /// Sorts by `column`, or reverses the order if that is the current one.
    pub(super) fn sort_by(&mut self, column: usize) {
        self.set_sort(Some(match self.sort() {
            Some(sort) if sort.column == column => {
                SortOrder { is_descending: !sort.is_descending, ..sort }
            }
            _ => self.initial_order(column),
        }));
    }

    /// Sorts by the column with this title, descending if it starts with `-`. An empty name
    /// restores the default order.
    pub(crate) fn sort_by_name(&mut self, name: &str) -> Result<(), String> {
        let title = name.trim_prefix('-');
        let columns = self.data.iter().flat_map(|data| &data.columns);
        let column = columns.clone().position(|column| column.has_title(title));
        let titles = columns.map(|column| column.title);
        if column.is_none() && !name.is_empty() {
            return Err(unknown_name("column", title, titles));
        }
        self.set_sort(
            column.map(|column| SortOrder { column, is_descending: name.starts_with('-') }),
        );
        Ok(())
    }

    /// Selects the next (`direction` 1) or previous (-1) row with the lower-case text `wanted` in
    /// a cell or, failing that, in its details. Returns false if there is none.
    pub(crate) fn find(&mut self, wanted: &str, direction: isize) -> bool {
        let has = |text: &str| text.to_lowercase().contains(wanted);
        self.select_next(direction, |row| row.has_text(wanted))
            || self.select_next(direction, |row| row.details.iter().any(|it| has(&it.text)))
    }

    /// Numbers start with the largest, and text with the first in the alphabet.
    fn initial_order(&self, column: usize) -> SortOrder {
        let rows = self.data.iter().flat_map(|data| &data.rows);
        let mut cells = rows.filter_map(|row| row.cells.get(column));
        SortOrder {
            column,
            is_descending: cells.any(|cell| matches!(cell.key, SortKey::Number(_))),
        }
    }

    pub(crate) fn set_sort(&mut self, sort: Option<SortOrder>) {
        self.chosen_sort = sort;
        if self.data.as_ref().is_some_and(|data| data.bar_column.is_some()) {
            self.measure();
        }
        self.reorder();
        self.grid.select(0);
    }

    /// Draws the bars, if there are any, and fits the columns to their cells.
    fn measure(&mut self) {
        let Some(data) = &mut self.data else { return };
        let columns = draw_bars(data, self.chosen_sort);
        self.grid.set_columns(&columns);
        for row in &data.rows {
            self.grid.measure(&row.cells);
        }
    }

    fn reorder(&mut self) {
        let sort = self.sort();
        let rows: &[TableRow] = self.data.as_ref().map_or(&[], |data| &data.rows);
        self.order = sorted(rows, sort);
        if !self.wanted.is_empty() {
            self.order.retain(|&idx| rows.get(idx).is_some_and(|row| row.has_text(&self.wanted)));
        }
        self.grid.set_len(self.order.len());
        self.grid.sorted = sort.map(|sort| (sort.column, sort.is_descending));
    }
}
