//! A text table that sizes its columns to their content and omits empty ones.

use std::fmt::{self, Write};

use unicode_width::UnicodeWidthStr;

use super::cells::{FIRST_OPTIONAL_RANK, Sizing, TableCell, TableColumn};
use crate::output::render::{
    names::Names,
    text::{ColumnWidth, MAX_ALIGNED_WIDTH, Palette, fit_columns, wrap},
};

/// The width available for a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineWidth {
    /// Tables are unlimited; the chart uses this many columns.
    Free(usize),
    /// Lines must fit a terminal of this many columns.
    Bound(usize),
}

impl LineWidth {
    /// The width for content that fills the line.
    pub(super) fn columns(self) -> usize {
        match self {
            LineWidth::Free(columns) | LineWidth::Bound(columns) => columns,
        }
    }
}

/// The width of the lines of a report, and the names that may be shortened to fit it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fit<'n> {
    pub(crate) width: LineWidth,
    pub(crate) names: &'n Names,
}

impl Fit<'_> {
    /// For a table that is never fitted.
    pub(crate) const UNLIMITED: Fit<'static> = Fit::without_names(LineWidth::Free(0));

    pub(crate) const fn without_names(width: LineWidth) -> Fit<'static> {
        Fit { width, names: Names::NONE }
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
    fit: Fit<'_>,
    palette: Palette,
) -> fmt::Result {
    let rows = Vec::from_iter(rows);
    let table = TextTable::measured(columns, &rows);
    let available = match fit.width {
        LineWidth::Free(_) => None,
        LineWidth::Bound(columns) => Some(columns.saturating_sub(INDENT)),
    };
    let (layout, dim) = (table.layout(available), palette.dim());
    writeln!(out, "  {dim}{}{dim:#}", layout.line(&table.titles(), fit.names))?;
    for row in &rows {
        writeln!(out, "  {}", layout.line(row, fit.names))?;
    }
    let hidden = Vec::from_iter(layout.hidden.iter().map(|column| column.title));
    let note = format!("too narrow for {}; --wide shows all columns", hidden.join(", "));
    let lines = available.filter(|_| !hidden.is_empty()).map(|width| wrap(&note, width));
    lines.iter().flatten().try_for_each(|line| writeln!(out, "  {dim}{line}{dim:#}"))
}

/// Each column with the width of its widest cell.
#[derive(Debug)]
pub(crate) struct TextTable(Vec<(TableColumn, usize)>);

/// The columns of a [`TextTable`] for one width.
pub(crate) struct TextLayout {
    /// The index, sizing and width of each column that is shown.
    shown: Vec<(usize, Sizing, usize)>,
    /// The columns that did not fit, although they are not optional.
    hidden: Vec<TableColumn>,
    is_fitted: bool,
}

impl TextTable {
    pub(crate) fn measured(columns: &[TableColumn], rows: &[Vec<TableCell>]) -> TextTable {
        let measured = columns.iter().enumerate().map(|(idx, &column)| {
            let cells = rows.iter().filter_map(|row| row.get(idx));
            (column, cells.map(|cell| cell.text.width()).max().unwrap_or(0))
        });
        TextTable(measured.collect())
    }

    pub(crate) fn titles(&self) -> Vec<TableCell> {
        Vec::from_iter(self.0.iter().map(|(column, _)| TableCell::text(column.title)))
    }

    /// Fits the columns into the `available` cells, if given. Optional columns are hidden before
    /// any text is shortened, and the others only if the line would overflow.
    pub(crate) fn layout(&self, available: Option<usize>) -> TextLayout {
        let filled =
            Vec::from_iter(self.0.iter().enumerate().filter(|(_, (_, widest))| *widest > 0));
        let key_width = TableColumn::key_width(&self.0, available.unwrap_or(0));
        let widths = filled.iter().map(|&(_, &(column, widest))| {
            let max = available.map_or(MAX_ALIGNED_WIDTH, |_| usize::MAX);
            let full = widest.min(max).max(column.title.len());
            let min = match column.sizing {
                _ if column.is_long_key(widest) => key_width,
                Sizing::Text { .. } => MIN_TEXT_WIDTH.max(column.title.len()),
                Sizing::Number | Sizing::Address => full,
            };
            let is_optional = column.hide_rank >= FIRST_OPTIONAL_RANK;
            let TableColumn { hide_rank, .. } = column;
            ColumnWidth { min: full.min(min), preferred: full, full, hide_rank, is_optional }
        });
        let widths = Vec::from_iter(widths);
        let mut fitted = fit_columns(&widths, GAP.len(), available.unwrap_or(usize::MAX));
        let (mut shown, mut hidden) = (Vec::new(), Vec::new());
        for (nth, &(idx, &(column, _))) in filled.iter().enumerate() {
            match fitted.iter().position(|&(other, _)| other == nth) {
                Some(position) => shown.push((idx, column.sizing, fitted.remove(position).1)),
                None => hidden.extend((column.hide_rank < FIRST_OPTIONAL_RANK).then_some(column)),
            }
        }
        TextLayout { shown, hidden, is_fitted: available.is_some() }
    }
}

impl TextLayout {
    pub(crate) fn line(&self, cells: &[TableCell], names: &Names) -> String {
        let padded = self.shown.iter().map(|&(idx, sizing, width)| {
            let text = cells.get(idx).map_or("", |cell| cell.text.as_str());
            let text = if self.is_fitted { names.fit(text, width) } else { text.into() };
            let pad = " ".repeat(width.saturating_sub(text.width()));
            match sizing {
                Sizing::Number => format!("{pad}{text}"),
                Sizing::Text { .. } | Sizing::Address => format!("{text}{pad}"),
            }
        });
        Vec::from_iter(padded).join(GAP).trim_end().to_owned()
    }
}
