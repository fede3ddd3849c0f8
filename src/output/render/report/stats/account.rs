//! The tables of the accounts from which `check` derives its findings. Each is built once, for the
//! text and JSON of `stats` and for the TUI.

use std::fmt::{self, Write};

use serde_json::Value as Json;

use super::{
    cells::{TableCell, TableColumn},
    chart::Glyphs,
    headline::PARTIAL_NOTE,
    tables::RowLimit,
    text_table::{Fit, LineWidth, write_table},
};
use crate::analysis::history::ExchangeFilter;
use crate::output::render::text::{Palette, wrap};
use crate::source::session::{Index, Session};

/// Builds the table of the exchanges that the filter selects.
pub(crate) type AccountBuilder = fn(&Session, &Index, ExchangeFilter<'_>) -> AccountTable;

/// All text is escaped.
#[derive(Debug, Default)]
pub(crate) struct AccountTable {
    /// What a row is, in the singular, such as `partition`.
    pub noun: &'static str,
    /// A column whose cells are all empty is omitted.
    pub columns: Vec<TableColumn>,
    /// The most important first.
    pub rows: Vec<AccountRow>,
    /// How to read the table, or what it lacks.
    pub note: Option<String>,
    /// Whether the last cell is a paragraph. A terminal then shows sections instead of columns.
    pub ends_in_paragraph: bool,
}

/// The `note` of a table, which also explains the marks if it `has_marks`.
pub(super) fn note(note: &str, has_marks: bool) -> Option<String> {
    Some(if has_marks { format!("{note} Here {PARTIAL_NOTE}.") } else { note.to_owned() })
}

#[derive(Debug, Default)]
pub(crate) struct AccountRow {
    /// Identifies the row while the input grows.
    pub id: String,
    pub cells: Vec<TableCell>,
    /// The cells of a line that text adds below the row.
    pub second_line: Option<Vec<TableCell>>,
    /// Labelled paragraphs, which the TUI shows for the selected row.
    pub details: Vec<(&'static str, String)>,
    /// The numbers of the exchanges that the row leads to in the TUI, in any order.
    pub exchanges: Vec<u32>,
    /// An object that starts with `type`.
    pub json: Json,
    pub topic: Option<String>,
    /// In text, the rows with the greatest come first.
    pub weight: (bool, i64),
}

impl AccountTable {
    /// The table as text shows it: in its own order, and without topics that are not `is_wanted`.
    pub(crate) fn for_text(mut self, is_wanted: impl Fn(&str) -> bool) -> AccountTable {
        self.rows.retain(|row| row.topic.as_deref().is_none_or(&is_wanted));
        self.rows.sort_by_key(|row| std::cmp::Reverse(row.weight));
        self
    }
}

pub(crate) fn account_text(
    out: &mut impl Write,
    table: &AccountTable,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    fit: Fit<'_>,
) -> fmt::Result {
    let shown = row_limit.of(table.rows.len());
    let rows = table.rows.iter().take(shown);
    if let (LineWidth::Bound(width), true) = (fit.width, table.ends_in_paragraph) {
        write_sections(out, rows, width, palette)?;
    } else {
        let lines = rows.flat_map(|row| [&row.cells].into_iter().chain(&row.second_line));
        write_table(out, &table.columns, lines.cloned(), fit, palette)?;
    }
    if shown < table.rows.len() {
        writeln!(out, "  {}", glyphs.and_more(table.rows.len() - shown))?;
    }
    let (dim, width) = (palette.dim(), fit.width.columns().saturating_sub(2));
    let mut note = table.note.iter().flat_map(|note| wrap(note, width));
    note.try_for_each(|line| writeln!(out, "  {dim}{line}{dim:#}"))
}

/// Writes the first cell as a heading, unless it is that of the row before. The other cells of a row
/// follow in one line, and then its paragraph.
fn write_sections<'r>(
    out: &mut impl Write,
    rows: impl Iterator<Item = &'r AccountRow>,
    width: usize,
    palette: Palette,
) -> fmt::Result {
    let mut last_heading = None;
    for row in rows {
        let [heading, facts @ .., paragraph] = &row.cells[..] else { continue };
        let is_new = last_heading.replace(&heading.text) != Some(&heading.text);
        let facts = facts.iter().filter(|cell| cell.has_value()).map(|cell| cell.text.as_str());
        let parts = [
            (2, if is_new { heading.text.as_str() } else { "" }, palette.title()),
            (4, &Vec::from_iter(facts).join("; "), Default::default()),
            (6, paragraph.text.as_str(), Default::default()),
        ];
        for (indent, text, style) in parts.into_iter().filter(|(_, text, _)| !text.is_empty()) {
            for line in wrap(text, width.saturating_sub(indent)) {
                writeln!(out, "{:indent$}{style}{line}{style:#}", "")?;
            }
        }
    }
    Ok(())
}
