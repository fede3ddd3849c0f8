//! Lays out, resizes, chooses and fills the columns of the list. `area` is the list's pane, and a
//! returned string is a notice for the status line.

use ratatui::layout::Rect;

use super::columns::{ColumnLayout, Columns, ListColumn};
use super::{ExchangeList, SLOWEST_FIRST, with_indexes};
use crate::analysis::{model::ExchangeField, query::Sort};
use crate::tui::{Effect, History, Task, widgets::scrollbar};

impl ExchangeList {
    pub(crate) fn column_layout(&self, area: Rect) -> ColumnLayout {
        self.columns.layout(width_for_columns(area), self.sort_column())
    }

    /// The title that the screen shows above `column`.
    pub(super) fn column_title(&self, column: &ListColumn) -> String {
        if self.shows_last_byte(column) {
            ExchangeField::LatencyLastMs.heading().to_owned()
        } else if column.is(ExchangeField::Time) {
            self.time_format.title()
        } else {
            column.title().to_owned()
        }
    }

    /// Whether a column shows the time to the last byte in place of the latency. It does while that is
    /// the sort key, because the list would otherwise look unsorted.
    pub(super) fn shows_last_byte(&self, column: &ListColumn) -> bool {
        column.name == "latency" && self.query().sort == SLOWEST_FIRST
    }

    /// Replaces the title of a column in `sort` by its name. The end of a field's path is enough.
    pub(crate) fn sort_by_title(&self, sort: String) -> String {
        if sort.is_empty() || Sort::parse(&sort).is_ok() {
            return sort;
        }
        let (sign, wanted) = sort.strip_prefix('-').map_or(("", sort.as_str()), |rest| ("-", rest));
        let wanted = wanted.trim_start_matches(['…', '.']).to_lowercase();
        let found = self.columns.all().iter().find(|column| {
            let title = self.column_title(column).to_lowercase();
            title == wanted || title.ends_with(&format!(".{wanted}"))
        });
        match found {
            Some(column) if self.shows_last_byte(column) => {
                format!("{sign}{}", SLOWEST_FIRST.trim_start_matches('-'))
            }
            Some(column) => format!("{sign}{}", column.name),
            None => sort,
        }
    }

    /// The cells that the named column has on the screen.
    pub(crate) fn width_of(&self, name: &str, area: Rect) -> usize {
        let is_named = |idx: usize| self.columns.all().get(idx).is_some_and(|it| it.is_named(name));
        let mut visible = self.column_layout(area).columns.into_iter();
        visible.find(|column| is_named(column.idx)).map_or(0, |column| column.width)
    }

    pub(crate) fn move_column_cursor(&mut self, by: isize, area: Rect) {
        let sorted = self.sort_column().to_owned();
        self.columns.move_cursor(by, width_for_columns(area), &sorted);
    }

    /// Changes the width of the cursor column by `by` cells.
    pub(crate) fn widen_column(&mut self, by: isize, area: Rect) -> Option<String> {
        let idx = self.columns.cursor;
        let layout = self.column_layout(area);
        let width = match layout.columns.iter().find(|visible| visible.idx == idx) {
            Some(visible) => visible.width,
            None => self.columns.all().get(idx)?.natural_width(),
        };
        self.resize_column(idx, width.saturating_add_signed(by))
    }

    /// Makes column `idx` end at screen column `x`.
    pub(crate) fn drag_column(&mut self, idx: usize, x: u16, area: Rect) -> Option<String> {
        let layout = self.column_layout(area);
        let start = layout.columns.iter().find(|visible| visible.idx == idx)?.x;
        let end = usize::from(x.saturating_sub(area.x));
        self.resize_column(idx, end.saturating_sub(start))
    }

    /// Returns the cursor column to automatic width or, if it already has that, fits it to the
    /// loaded rows.
    pub(crate) fn fit_column(&mut self, history: &mut History) -> Option<String> {
        let idx = self.columns.cursor;
        if let Some(name) = self.columns.reset_width(idx) {
            history.remove_width(name);
            return Some(format!("column {name} has automatic width"));
        }
        let rows = with_indexes(&self.query, self.first_row, &self.rows);
        let width = self.columns.content_width(idx, rows)?;
        let notice = self.resize_column(idx, width);
        self.save_widths(history);
        notice
    }

    /// Records the fixed column widths for the next run.
    pub(crate) fn save_widths(&self, history: &mut History) {
        // Batch columns share names with exchange columns, but not their widths.
        for column in self.columns.all().iter().filter(|_| !self.has_batches()) {
            if let Some(width) = column.width {
                history.set_width(&column.name, width);
            }
        }
    }

    /// Replaces the columns. An empty list restores the default columns and widths.
    pub(crate) fn set_columns(
        &mut self,
        names: &[String],
        history: &mut History,
    ) -> Result<(), String> {
        self.columns = if names.is_empty() {
            history.clear_widths();
            Columns::default()
        } else {
            Columns::parse(names, &self.columns)?
        };
        self.columns.restore_widths(|name| history.width(name));
        self.measure_columns();
        self.columns.fit_numbers(self.total);
        self.save_widths(history);
        Ok(())
    }

    /// Adds the named column, or removes it if it is present.
    pub(crate) fn toggle_column(
        &mut self,
        name: &str,
        history: &mut History,
    ) -> Result<String, String> {
        let is_present = self.columns.all().iter().any(|column| column.name == name);
        let (sign, verb) = if is_present { ('-', "removed") } else { ('+', "added") };
        self.set_columns(&[format!("{sign}{name}")], history)?;
        Ok(format!("{verb} column {name}"))
    }

    /// Requests the computed cells that the loaded rows are missing.
    pub(crate) fn request_cells(&mut self) -> Option<Effect> {
        let names = self.columns.computed_names();
        if names.is_empty() {
            return None;
        }
        let rows = with_indexes(&self.query, self.first_row, &self.rows);
        let exchanges = self.columns.missing(rows)?;
        Some(Effect::Run(Task::ComputeCells { names, exchanges }))
    }

    /// The loaded rows whose `info`, guessed API or wait must be computed.
    pub(crate) fn request_info(&mut self) -> Option<Vec<usize>> {
        let (has_info, selected) =
            (self.columns.info_position().is_some(), self.selected_exchange());
        let rows = with_indexes(&self.query, self.first_row, &self.rows);
        self.columns.info.missing(
            rows.filter(|&(idx, row)| has_info || !row.has_request || Some(idx) == selected),
        )
    }

    fn resize_column(&mut self, idx: usize, width: usize) -> Option<String> {
        let (name, width) = self.columns.resize(idx, width)?;
        Some(format!("column {name} is {width} wide"))
    }

    /// The name of the column that shows the sort key.
    fn sort_column(&self) -> &str {
        match self.query().sort.as_str() {
            SLOWEST_FIRST => "latency",
            sort => sort.trim_start_matches('-'),
        }
    }
}

/// The width of the pane without its scrollbar. The columns stay in place when that disappears.
fn width_for_columns(area: Rect) -> usize {
    usize::from(area.width.saturating_sub(scrollbar::WIDTH))
}
