//! A text table that sizes its columns to their content and omits empty ones.

use std::{
    borrow::Cow,
    fmt::{self, Write},
};

use unicode_width::UnicodeWidthStr;

use super::cells::{FIRST_OPTIONAL_RANK, Sizing, TableCell, TableColumn};
use crate::output::render::text::{ColumnWidth, Palette, cut_to_width, fit_columns};

/// The maximum width of a text column. A longer cell, such as a very long client id, shifts the
/// rest of its own row only.
const MAX_TEXT_WIDTH: usize = 60;

/// The width available for a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineWidth {
    /// Tables are unlimited; the chart uses this many columns.
    Free(usize),
    /// Lines must fit a terminal of this many columns.
    Bound(usize),
}

impl LineWidth {
    /// For a table that is never fitted.
    pub(super) const UNLIMITED: LineWidth = LineWidth::Free(0);

    /// The width for content that fills the line.
    pub(super) fn columns(self) -> usize {
        match self {
            LineWidth::Free(columns) | LineWidth::Bound(columns) => columns,
        }
    }
}

/// Text columns are not shrunk below this.
const MIN_TEXT_WIDTH: usize = 12;

/// Spaces before the first column.
const INDENT: usize = 2;
const GAP: &str = "  ";

/// Writes a table of escaped cells, omitting columns that are empty in every row.
pub(super) fn write_table(
    out: &mut impl Write,
    columns: &[TableColumn],
    rows: impl Iterator<Item = Vec<TableCell>>,
    line_width: LineWidth,
    palette: Palette,
) -> fmt::Result {
    let rows = Vec::from_iter(rows);
    let (shown, dim) = (layout(columns, &rows, line_width), palette.dim());
    let line = |cells: &[TableCell]| line(columns, &shown, cells, line_width);
    let titles = Vec::from_iter(columns.iter().map(|it| TableCell::text(it.title)));
    writeln!(out, "  {dim}{}{dim:#}", line(&titles))?;
    rows.iter().try_for_each(|row| writeln!(out, "  {}", line(row)))
}

/// The index and width of each column that is shown. Optional columns are hidden before any
/// text is truncated.
fn layout(
    columns: &[TableColumn],
    rows: &[Vec<TableCell>],
    line_width: LineWidth,
) -> Vec<(usize, usize)> {
    let filled = columns.iter().enumerate().filter_map(|(idx, column)| {
        let cells = rows.iter().filter_map(|row| row.get(idx));
        let widest = cells.map(|cell| cell.text.width()).max().unwrap_or(0);
        let (min, max) = match column.sizing {
            Sizing::Text { .. } => (MIN_TEXT_WIDTH, MAX_TEXT_WIDTH),
            Sizing::Number => (usize::MAX, usize::MAX),
        };
        let full = widest.min(max).max(column.title.len());
        let is_optional = column.hide_rank >= FIRST_OPTIONAL_RANK;
        let width = ColumnWidth {
            min: full.min(min),
            preferred: full,
            full,
            hide_rank: if is_optional { column.hide_rank } else { 0 },
            is_optional,
        };
        (widest > 0).then_some((idx, width))
    });
    let (indexes, widths): (Vec<_>, Vec<_>) = filled.unzip();
    let available = match line_width {
        LineWidth::Free(_) => usize::MAX,
        LineWidth::Bound(columns) => columns.saturating_sub(INDENT),
    };
    let shown = fit_columns(&widths, GAP.len(), available).into_iter();
    Vec::from_iter(shown.filter_map(|(nth, width)| Some((*indexes.get(nth)?, width))))
}

fn line(
    columns: &[TableColumn],
    shown: &[(usize, usize)],
    cells: &[TableCell],
    line_width: LineWidth,
) -> String {
    let padded = shown.iter().map(|&(idx, width)| {
        let text = cells.get(idx).map_or("", |cell| cell.text.as_str());
        let text = match line_width {
            LineWidth::Free(_) => Cow::Borrowed(text),
            LineWidth::Bound(_) => Cow::Owned(cut_to_width(text, width)),
        };
        let pad = " ".repeat(width.saturating_sub(text.width()));
        match columns.get(idx).map(|column| column.sizing) {
            Some(Sizing::Number) => format!("{pad}{text}"),
            _ => format!("{text}{pad}"),
        }
    });
    Vec::from_iter(padded).join(GAP).trim_end().to_owned()
}
