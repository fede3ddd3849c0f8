//! A table that sizes its columns to their content and omits empty ones.

use std::fmt::{self, Write};

use unicode_width::UnicodeWidthStr;

use super::cells::{FIRST_OPTIONAL_RANK, Sizing, TableCell, TableColumn, align_units};
use crate::analysis::stats::Sort;
use crate::output::render::{
    names::{CellRoom, ColumnContent, Names},
    text::{ColumnWidth, Growth, MAX_ALIGNED_WIDTH, Palette, fit_columns, wrap},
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
    /// The order that the user chose, whose columns are never hidden.
    pub(crate) sort: Option<Sort>,
}

impl Fit<'_> {
    /// For a table that is never fitted.
    pub(crate) const UNLIMITED: Fit<'static> = Fit::without_names(LineWidth::Free(0));

    pub(crate) const fn without_names(width: LineWidth) -> Fit<'static> {
        Fit { width, names: Names::NONE, sort: None }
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
    let mut rows = Vec::from_iter(rows);
    // A pipe keeps the exact figures.
    if let LineWidth::Bound(_) = fit.width {
        align_units(rows.iter_mut().collect());
    }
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

/// The columns of a table and what they contain. The commands and the TUI lay it out alike.
#[derive(Clone, Debug)]
pub(crate) struct TextTable(Vec<(TableColumn, ColumnContent)>);

/// From this width, the names of the first rank get the room of a key even if that hides a column.
const MIN_WIDE_TABLE: usize = 150;

/// Longer addresses leave no room for that, and are shortened before a column is hidden.
const MAX_IPV4_WIDTH: usize = "255.255.255.255:65535".len();

/// Takes the index of a column, the column and its widest cell. Returns `None` to leave it out.
type Wanted<'a> = &'a dyn Fn(usize, TableColumn, usize) -> Option<ColumnWidth>;

/// A column that is shown.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Slot {
    pub(crate) idx: usize,
    pub(crate) column: TableColumn,
    pub(crate) room: CellRoom,
}

/// The columns of a [`TextTable`] in printed lines.
pub(crate) struct TextLayout {
    shown: Vec<Slot>,
    /// The columns that did not fit, although they are not optional.
    hidden: Vec<TableColumn>,
    is_fitted: bool,
}

impl TextTable {
    pub(crate) fn measured(columns: &[TableColumn], rows: &[Vec<TableCell>]) -> TextTable {
        let mut table =
            TextTable(columns.iter().map(|&it| (it, ColumnContent::default())).collect());
        rows.iter().for_each(|row| table.measure(row));
        table
    }

    /// Widens the columns for a row.
    pub(crate) fn measure(&mut self, row: &[TableCell]) {
        for ((_, content), cell) in self.0.iter_mut().zip(row) {
            if cell.is_unknown {
                continue;
            }
            if cell.has_value() && cell.shorter.is_empty() {
                content.add(&cell.text);
            } else {
                content.widen(&cell.text);
            }
        }
    }

    pub(crate) fn titles(&self) -> Vec<TableCell> {
        Vec::from_iter(self.0.iter().map(|(column, _)| TableCell::text(column.title)))
    }

    /// The columns that have content, with their indexes.
    pub(crate) fn filled(&self) -> impl Iterator<Item = (usize, TableColumn, &ColumnContent)> {
        let columns = self.0.iter().enumerate().filter(|(_, (_, content))| content.widest > 0);
        columns.map(|(idx, (column, content))| (idx, *column, content))
    }

    /// The hide rank of the columns whose long names identify a row. If rank 0 has none, those of rank
    /// 1 stand in. The arguments are those of [`Self::slots`].
    pub(crate) fn key_rank(&self, gap: usize, available: usize, wanted: Wanted<'_>) -> u8 {
        if self.filled().any(|(_, it, content)| it.hide_rank == 0 && content.has_long_names()) {
            return 0;
        }
        let n_shown = |key_rank| self.slots(key_rank, gap, available, wanted).len();
        let has_long_addresses = self.filled().any(|(_, column, content)| {
            column.sizing == Sizing::Address && content.widest > MAX_IPV4_WIDTH
        });
        let is_wide = available >= MIN_WIDE_TABLE && !has_long_addresses;
        u8::from(is_wide || n_shown(1) == n_shown(0))
    }

    /// Fits columns into `available` cells, `gap` cells apart.
    pub(crate) fn slots(
        &self,
        key_rank: u8,
        gap: usize,
        available: usize,
        wanted: Wanted<'_>,
    ) -> Vec<Slot> {
        let is_key = |column: TableColumn, content: &ColumnContent| {
            column.hide_rank == key_rank && content.has_long_names()
        };
        let n_keys = self.filled().filter(|&(_, column, content)| is_key(column, content)).count();
        let columns = self.filled().filter_map(|(idx, column, content)| {
            let mut width = wanted(idx, column, content.widest)?;
            if is_key(column, content) {
                width.min = width.min.max(content.name_width(available, n_keys).min(width.full));
            }
            Some(((idx, column, content), width))
        });
        let (columns, widths): (Vec<_>, Vec<_>) = columns.unzip();
        let slots = fit_columns(&widths, gap, available).into_iter().filter_map(|(nth, width)| {
            let &(idx, column, content) = columns.get(nth)?;
            Some(Slot { idx, column, room: content.room(width) })
        });
        slots.collect()
    }

    /// The layout for lines of `available` cells, if given. Optional columns are hidden before any
    /// text is shortened, and the others only if the line would overflow.
    pub(crate) fn layout(&self, available: Option<usize>) -> TextLayout {
        let max_width = available.map_or(MAX_ALIGNED_WIDTH, |_| usize::MAX);
        let wanted = |_, column, widest: usize| {
            let TableColumn { title, sizing, hide_rank, .. } = column;
            let full = widest.min(max_width).max(title.len());
            let min = match sizing {
                Sizing::Text { .. } => MIN_TEXT_WIDTH.max(title.len()).min(full),
                Sizing::Address => MAX_IPV4_WIDTH.min(full),
                Sizing::Number => full,
            };
            let yields_to =
                if hide_rank >= FIRST_OPTIONAL_RANK { Growth::Preferred } else { Growth::Min };
            Some(ColumnWidth { min, preferred: full, ample: full, full, hide_rank, yields_to })
        };
        let width = available.unwrap_or(usize::MAX);
        let shown = self.slots(self.key_rank(GAP.len(), width, &wanted), GAP.len(), width, &wanted);
        let hidden = self.filled().filter(|&(idx, column, _)| {
            column.hide_rank < FIRST_OPTIONAL_RANK && shown.iter().all(|slot| slot.idx != idx)
        });
        let hidden = Vec::from_iter(hidden.map(|(_, column, _)| column));
        TextLayout { shown, hidden, is_fitted: available.is_some() }
    }
}

impl Slot {
    pub(crate) fn text(&self, cell: &TableCell, names: &Names) -> String {
        if !cell.shorter.is_empty() {
            let forms = [std::slice::from_ref(&cell.text), &cell.shorter].concat();
            names.cell(&forms, CellRoom::new(self.room.width))
        } else if cell.has_value() {
            names.cell(std::slice::from_ref(&cell.text), self.room)
        } else {
            names.fit(&cell.text, self.room.width)
        }
    }

    /// The blank cells before `text`. Numbers are right-aligned.
    pub(crate) fn indent(&self, text: &str) -> usize {
        match self.column.sizing {
            Sizing::Number => self.room.width.saturating_sub(text.width()),
            Sizing::Text { .. } | Sizing::Address => 0,
        }
    }
}

impl TextLayout {
    pub(crate) fn line(&self, cells: &[TableCell], names: &Names) -> String {
        let padded = self.shown.iter().map(|slot| {
            let text = match cells.get(slot.idx) {
                Some(cell) if self.is_fitted => slot.text(cell, names),
                cell => cell.map_or_default(|cell| cell.text.to_string()),
            };
            let before = slot.indent(&text);
            let after = slot.room.width.saturating_sub(before + text.width());
            format!("{:before$}{text}{:after$}", "", "")
        });
        Vec::from_iter(padded).join(GAP).trim_end().to_owned()
    }
}
