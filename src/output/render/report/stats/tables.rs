//! Statistics tables as text.

use std::fmt::{self, Write};

use super::{
    cells::FIRST_OPTIONAL_RANK,
    chart::{Glyphs, chart},
    columns::{Figures, key_cells, key_columns},
    text_table::{Fit, LineWidth, write_table},
};
use crate::analysis::stats::{By, Precisions, Table};
use crate::output::render::text::{Palette, wrap};
use crate::source::session::Entity;

/// How many rows of a table are shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowLimit {
    /// The first rows, followed by a count of the omitted ones.
    Top(usize),
    All,
}

impl RowLimit {
    /// How many of `n` rows are shown.
    pub(super) fn of(self, n: usize) -> usize {
        match self {
            RowLimit::Top(limit) => n.min(limit),
            RowLimit::All => n,
        }
    }
}

/// The number of rows shown. The chart is never truncated, since a missing bar would suggest no
/// traffic.
pub(super) fn shown(table: &Table, row_limit: RowLimit) -> usize {
    match table.by {
        By::Time => table.rows.len(),
        _ => row_limit.of(table.rows.len()),
    }
}

/// Writes one table. `total` has the precisions of the totals over all exchanges.
pub(crate) fn table_text(
    out: &mut impl Write,
    table: &Table,
    total: Precisions,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    fit: Fit<'_>,
) -> fmt::Result {
    if table.by == By::Time {
        return chart(out, table, total, palette, glyphs, fit);
    }
    let bold = palette.title();
    writeln!(out, "{bold}{}{bold:#}", title(table.by))?;
    let shown = shown(table, row_limit);
    let mut visible = table.rows.iter().take(shown);
    let rows =
        visible.clone().map(|row| Figures::of_row(table.by, row).cells_after(key_cells(row)));
    let mut keys = key_columns(table.by);
    if visible.clone().any(|row| row.partition_trouble().is_some()) {
        // The brokers of such a partition, and how old that is, matter more than its figures.
        for column in keys.iter_mut().filter(|column| column.hide_rank > 0) {
            column.hide_rank = if column.hide_rank < FIRST_OPTIONAL_RANK { 1 } else { 2 };
        }
    }
    let columns = Figures::columns_after(keys, fit.sort);
    write_table(out, &columns, rows, fit, palette)?;
    if shown < table.rows.len() {
        writeln!(out, "  {}", glyphs.and_more(table.rows.len() - shown))?;
    }
    let is_shared = visible.any(|row| row.tally.shared_exchanges > 0);
    if is_shared { shared_note(out, title(table.by), palette, fit.width) } else { Ok(()) }
}

/// Explains the `shared` column of the table of `subjects`.
fn shared_note(
    out: &mut impl Write,
    subjects: &str,
    palette: Palette,
    line_width: LineWidth,
) -> fmt::Result {
    let dim = palette.dim();
    let note = format!("shared: exchanges with several {subjects}, counted in full for each");
    let lines = match line_width {
        LineWidth::Bound(columns) => wrap(&note, columns.saturating_sub(2)),
        LineWidth::Free(_) => vec![note],
    };
    lines.iter().try_for_each(|line| writeln!(out, "  {dim}{line}{dim:#}"))
}

fn title(by: By) -> &'static str {
    match by {
        By::Api => "APIs",
        By::Client => "clients",
        By::Topic => "topics",
        By::Partition => "partitions",
        By::Connection => "connections",
        By::Server => "servers",
        By::Host => "hosts",
        By::Error => "errors",
        By::Time => "times",
        By::Entity(Entity::Group) => "groups",
        By::Entity(Entity::TransactionalId) => "transactional ids",
    }
}
