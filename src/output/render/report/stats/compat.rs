//! Public functions of release 0.1.0 that the crate no longer calls.

use std::fmt::{self, Write};

use super::{
    Fit, Glyphs, LineWidth, RowLimit, TimelineStyle, groups::timeline_text, table_text,
    tables::shown, total_text,
};
use crate::analysis::history::groups::GroupAnalysis;
use crate::analysis::model::Truncation;
use crate::analysis::stats::{By, Group, Row, Stats, Supplement, Table};
use crate::output::render::text::Palette;

/// Writes a group's summary, its members and up to `row_limit` events.
pub fn group_text(
    out: &mut impl Write,
    group: &Group,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    truncation: Truncation,
) -> fmt::Result {
    let style = TimelineStyle {
        palette,
        glyphs,
        row_limit,
        truncation,
        folds_loops: false,
        fit: Fit::UNLIMITED,
    };
    timeline_text(out, &GroupAnalysis::of(group), style)
}

/// A line of the report, with the table row that it shows, if any.
#[derive(Clone, Debug)]
pub struct StatsLine<'s> {
    pub text: String,
    pub subject: Option<(&'s Table, &'s Row)>,
}

/// Writes the totals and every non-empty table.
pub fn stats_text(
    out: &mut impl Write,
    stats: &Stats,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    line_width: LineWidth,
) -> fmt::Result {
    let (supplement, fit) = (&Supplement::default(), Fit::without_names(line_width));
    total_text(out, stats, supplement.total, line_width)?;
    for table in stats.tables.iter().filter(|table| !table.rows.is_empty()) {
        writeln!(out)?;
        table_text(out, table, supplement, palette, glyphs, row_limit, fit)?;
    }
    Ok(())
}

/// The lines of [`stats_text`], each linked to its table row.
pub fn stats_lines(
    stats: &Stats,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    line_width: LineWidth,
) -> Vec<StatsLine<'_>> {
    let (supplement, fit) = (&Supplement::default(), Fit::without_names(line_width));
    let mut text = String::new();
    // Writing to memory cannot fail.
    let _ = total_text(&mut text, stats, supplement.total, line_width);
    let mut lines: Vec<StatsLine<'_>> = plain_lines(&text).collect();
    for table in stats.tables.iter().filter(|table| !table.rows.is_empty()) {
        let mut text = String::from("\n");
        let _ = table_text(&mut text, table, supplement, palette, glyphs, row_limit, fit);
        let rows = table.rows.iter().take(shown(table, row_limit));
        let subjects = std::iter::repeat_n(None, 1 + header_lines(table.by))
            .chain(rows.map(|row| Some((table, row))))
            .chain(std::iter::repeat(None));
        let about = |(line, subject)| StatsLine { subject, ..line };
        lines.extend(plain_lines(&text).zip(subjects).map(about));
    }
    lines
}

fn plain_lines<'s>(text: &str) -> impl Iterator<Item = StatsLine<'s>> {
    text.lines().map(|line| StatsLine { text: line.to_owned(), subject: None })
}

/// The number of lines above a table's first row: the title and, except for the chart, the
/// headings.
fn header_lines(by: By) -> usize {
    match by {
        By::Time => 1,
        _ => 2,
    }
}
