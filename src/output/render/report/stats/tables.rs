//! Statistics tables as text.

use std::fmt::{self, Write};

use super::{
    cells::name,
    chart::{self, Glyphs, chart},
    columns::{Figures, HOST_COLUMNS, entity_column, host_cells, key_cells, key_columns},
    text_table::{Fit, LineWidth, write_table},
};
use crate::analysis::stats::{By, EntityTable, HostRow, Supplement, Table};
use crate::output::render::text::{Palette, wrap};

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

/// Writes one table, with columns for shared exchanges and accepted records.
pub(crate) fn table_text(
    out: &mut impl Write,
    table: &Table,
    supplement: &Supplement,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    fit: Fit<'_>,
) -> fmt::Result {
    let bold = palette.title();
    if table.by == By::Time {
        writeln!(out, "{bold}{}{bold:#}", chart::title(table))?;
        return chart(out, table, supplement, palette, glyphs, fit.width.columns());
    }
    writeln!(out, "{bold}{}{bold:#}", title(table.by))?;
    let shown = shown(table, row_limit);
    let visible = table.rows.iter().take(shown);
    let visible = visible.map(|row| (row, supplement.attribution(row)));
    let rows = visible.clone().map(|(row, attribution)| {
        Figures::of_row(table.by, row, supplement).cells_after(key_cells(row, attribution))
    });
    let columns = Figures::columns_after(key_columns(table.by), fit.sort);
    write_table(out, &columns, rows, fit, palette)?;
    if shown < table.rows.len() {
        writeln!(out, "  {}", glyphs.and_more(table.rows.len() - shown))?;
    }
    let is_shared = visible.filter_map(|(_, of)| of).any(|of| of.shared_exchanges > 0);
    if is_shared { shared_note(out, title(table.by), palette, fit.width) } else { Ok(()) }
}

/// Writes the table of groups or transactional ids.
pub(crate) fn entity_table_text(
    out: &mut impl Write,
    table: &EntityTable,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    fit: Fit<'_>,
) -> fmt::Result {
    let key = entity_column(table.entity);
    let title = format!("{}s", key.title);
    let bold = palette.title();
    writeln!(out, "{bold}{title}{bold:#}")?;
    let shown = row_limit.of(table.rows.len());
    let visible = table.rows.iter().take(shown);
    let rows = visible.clone().map(|row| {
        Figures::of_entity(&row.tally, row.precisions, row.shared_exchanges)
            .cells_after(vec![name(&row.id)])
    });
    let columns = Figures::columns_after(vec![key], fit.sort);
    write_table(out, &columns, rows, fit, palette)?;
    if shown < table.rows.len() {
        writeln!(out, "  {}", glyphs.and_more(table.rows.len() - shown))?;
    }
    if visible.map(|row| row.shared_exchanges).any(|n| n > 0) {
        shared_note(out, &title, palette, fit.width)
    } else {
        Ok(())
    }
}

/// Writes the table of client hosts.
pub(crate) fn host_table_text(
    out: &mut impl Write,
    rows: &[HostRow<'_>],
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    fit: Fit<'_>,
) -> fmt::Result {
    let (bold, shown) = (palette.title(), row_limit.of(rows.len()));
    writeln!(out, "{bold}hosts{bold:#}")?;
    let columns = Figures::columns_after(HOST_COLUMNS.into(), fit.sort);
    write_table(out, &columns, rows.iter().take(shown).map(host_cells), fit, palette)?;
    if shown < rows.len() {
        writeln!(out, "  {}", glyphs.and_more(rows.len() - shown))?;
    }
    Ok(())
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
        By::Error => "errors",
        By::Time => "times",
    }
}
