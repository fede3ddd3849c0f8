//! Draws the sorted column of a table as bars.

use crate::tui::source::tables::model::{
    Sizing, SortKey, SortOrder, TableColumn, TableData, TableRow,
};

/// Width of the longest bar.
const BAR_WIDTH: f64 = 16.0;

/// Sets the text of the cells in [`TableData::bar_column`], if there is one. Returns the columns to
/// show, in which the bars have the title of the figure that they draw.
pub(super) fn draw_bars(data: &mut TableData, sort: Option<SortOrder>) -> Vec<TableColumn> {
    let mut columns = data.columns.clone();
    let Some(bar_column) = data.bar_column else { return columns };
    let is_figure = |&idx: &usize| {
        idx > bar_column && data.columns.get(idx).is_some_and(|it| it.sizing == Sizing::Number)
    };
    let drawn = sort.map(|sort| sort.column).filter(is_figure).unwrap_or(bar_column);
    if let Some((bars, figure)) = columns.get_mut(bar_column).zip(data.columns.get(drawn)) {
        (bars.title, bars.short_title) = (figure.title, figure.short_title);
    }
    let value = |row: &TableRow| match row.cells.get(drawn).map(|cell| cell.key) {
        Some(SortKey::Number(value)) => value,
        _ => 0,
    };
    let highest = data.rows.iter().map(value).max().unwrap_or(0).max(1);
    for row in &mut data.rows {
        let len = (value(row) as f64 / highest as f64 * BAR_WIDTH).ceil() as usize;
        if let Some(cell) = row.cells.get_mut(bar_column) {
            cell.text = "━".repeat(len).into();
        }
    }
    columns
}
