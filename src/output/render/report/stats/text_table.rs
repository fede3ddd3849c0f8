//! A text table that sizes its columns to their content and omits empty ones.

use std::{
    borrow::Cow,
    fmt::{self, Write},
};

use unicode_width::UnicodeWidthStr;

use crate::output::render::text::{Palette, cut_to_width};

/// The maximum width of a text column. A longer cell, such as a very long client id, shifts the
/// rest of its own row only.
const MAX_TEXT_WIDTH: usize = 60;

/// The alignment of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Align {
    Left,
    Right,
}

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

/// Text columns are not shrunk below this.
const MIN_TEXT_WIDTH: usize = 12;

/// Spaces before the first column.
const INDENT: usize = 2;
const GAP: &str = "  ";

/// A table under construction.
#[derive(Debug)]
pub(super) struct TextTable {
    headings: Vec<(&'static str, Align)>,
    rows: Vec<Vec<String>>,
    line_width: LineWidth,
    /// Columns to drop, in this order, when the table does not fit.
    droppable: &'static [&'static str],
}

/// The index and width of a visible column.
type VisibleColumn = (usize, usize);

impl TextTable {
    pub(super) fn new(headings: Vec<(&'static str, Align)>) -> TextTable {
        TextTable {
            headings,
            rows: Vec::new(),
            line_width: LineWidth::Free(0),
            droppable: &[],
        }
    }

    /// Limits the table to `line_width`, dropping the named columns if necessary.
    pub(super) fn within(
        self,
        line_width: LineWidth,
        droppable: &'static [&'static str],
    ) -> TextTable {
        TextTable {
            line_width,
            droppable,
            ..self
        }
    }

    /// Adds a row of cells that are already escaped.
    pub(super) fn push(&mut self, cells: Vec<String>) {
        self.rows.push(cells);
    }

    /// Writes the table, omitting columns that are empty in every row.
    pub(super) fn write(&self, out: &mut impl Write, palette: Palette) -> fmt::Result {
        let mut columns: Vec<VisibleColumn> = (0..self.headings.len())
            .filter_map(|column| {
                let cells = self.rows.iter().filter_map(|row| row.get(column));
                let widest = cells.map(|cell| cell.width()).max().unwrap_or(0);
                let (headings, align) = self.headings.get(column)?;
                let width = match align {
                    Align::Left => widest.min(MAX_TEXT_WIDTH),
                    Align::Right => widest,
                };
                (widest > 0).then_some((column, width.max(headings.len())))
            })
            .collect();
        if let LineWidth::Bound(line_width) = self.line_width {
            self.fit(&mut columns, line_width);
        }
        let dim = palette.dim();
        let headings: Vec<String> = self
            .headings
            .iter()
            .map(|(headings, _)| (*headings).into())
            .collect();
        writeln!(out, "  {dim}{}{dim:#}", self.line(&columns, &headings))?;
        for row in &self.rows {
            writeln!(out, "  {}", self.line(&columns, row))?;
        }
        Ok(())
    }

    /// Drops optional columns, then shrinks the widest text columns, until the table fits.
    fn fit(&self, columns: &mut Vec<VisibleColumn>, line_width: usize) {
        let total_width = |columns: &[VisibleColumn]| {
            let widths: usize = columns.iter().map(|(_, width)| width).sum();
            INDENT + widths + columns.len().saturating_sub(1) * GAP.len()
        };
        let headings = |column: usize| self.headings.get(column).copied();
        for droppable in self.droppable {
            if total_width(columns) <= line_width {
                return;
            }
            columns
                .retain(|&(column, _)| headings(column).is_none_or(|(name, _)| name != *droppable));
        }
        while total_width(columns) > line_width {
            let texts = columns.iter_mut().filter(|(column, _)| {
                headings(*column).is_some_and(|(_, align)| align == Align::Left)
            });
            match texts.max_by_key(|(_, width)| *width) {
                Some((_, width)) if *width > MIN_TEXT_WIDTH => *width -= 1,
                _ => return,
            }
        }
    }

    fn line(&self, columns: &[VisibleColumn], cells: &[String]) -> String {
        let mut line = String::new();
        for (idx, &(column, width)) in columns.iter().enumerate() {
            let text = cells.get(column).map_or("", String::as_str);
            let text = match self.line_width {
                LineWidth::Free(_) => Cow::Borrowed(text),
                LineWidth::Bound(_) => Cow::Owned(cut_to_width(text, width)),
            };
            let align = self
                .headings
                .get(column)
                .map_or(Align::Left, |(_, align)| *align);
            let pad = width.saturating_sub(text.width());
            if idx > 0 {
                line.push_str(GAP);
            }
            if align == Align::Right {
                line.extend(std::iter::repeat_n(' ', pad));
            }
            line.push_str(&text);
            if align == Align::Left {
                line.extend(std::iter::repeat_n(' ', pad));
            }
        }
        line.truncate(line.trim_end().len());
        line
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn narrow_tables_drop_and_truncate_columns() {
        let headings = [
            ("client id", Align::Left),
            ("sent", Align::Right),
            ("errors", Align::Right),
        ];
        let mut rows = TextTable::new(headings.into());
        rows.push(vec![
            "a client with a long name".to_owned(),
            "12345".to_owned(),
            "3".to_owned(),
        ]);
        let mut lines = |line_width| {
            rows.line_width = line_width;
            rows.droppable = &["sent"];
            let mut text = String::new();
            rows.write(&mut text, Palette::Plain).unwrap();
            text.lines().map(str::to_owned).collect::<Vec<_>>()
        };
        assert_eq!(
            lines(LineWidth::Free(0))[1],
            "  a client with a long name  12345       3"
        );
        assert_eq!(
            lines(LineWidth::Bound(42))[1],
            "  a client with a long name  12345       3"
        );
        assert_eq!(
            lines(LineWidth::Bound(40))[1],
            "  a client with a long name       3"
        );
        assert_eq!(
            lines(LineWidth::Bound(30))[1],
            "  a client with a lon…       3"
        );
        assert_eq!(lines(LineWidth::Bound(10))[0], "  client id     errors");
    }

    #[test]
    fn an_overlong_cell_shifts_only_its_own_row() {
        let mut rows = TextTable::new(vec![("client id", Align::Left), ("errors", Align::Right)]);
        rows.push(vec!["short".to_owned(), "3".to_owned()]);
        rows.push(vec!["x".repeat(300), "4".to_owned()]);
        let mut text = String::new();
        rows.write(&mut text, Palette::Plain).unwrap();
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines[0].len(), 2 + MAX_TEXT_WIDTH + 2 + 6);
        assert_eq!(lines[1].len(), lines[0].len());
        assert!(lines[2].ends_with("x       4"), "{text}");
    }
}
