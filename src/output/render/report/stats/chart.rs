//! A horizontal bar chart of one figure over time, with the share of errors highlighted.

use std::fmt::{self, Write};

use super::{
    cells::{TableCell, align_units, bytes, number},
    columns::quantile,
    date,
    text_table::{Fit, LineWidth},
    time_of_day,
};
use crate::analysis::stats::{By, Key, Precisions, Row, Sort, Table};
use crate::output::render::text::Palette;
use crate::protocol::event::{DAY, Severity, counted};

/// The character set for bars and ellipses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Glyphs {
    /// Block elements, with a resolution of an eighth of a column.
    Unicode,
    Ascii,
}

impl Glyphs {
    /// The line below a truncated table.
    pub(super) fn and_more(self, n: usize) -> String {
        match self {
            Glyphs::Unicode => format!("… and {n} more"),
            Glyphs::Ascii => format!("... and {n} more"),
        }
    }
}

/// The minimum width of the bar area, however narrow the terminal.
const MIN_BAR_WIDTH: usize = 10;

/// The maximum width of the bar area; longer bars are harder to compare.
const MAX_BAR_WIDTH: usize = 60;

/// Draws the figure of each time bucket by which `fit` sorts other tables.
pub(super) fn chart(
    out: &mut impl Write,
    table: &Table,
    total: Precisions,
    palette: Palette,
    glyphs: Glyphs,
    fit: Fit<'_>,
) -> fmt::Result {
    let sort = fit.sort.unwrap_or_default();
    let (bold, red, dim) = (palette.title(), palette.severity(Severity::Error), palette.dim());
    writeln!(out, "{bold}{} per {}{bold:#}", figure_name(sort), bucket_width(table.width))?;
    let value = |row: &Row| sort.rank(By::Time, row).0;
    let highest = table.rows.iter().map(value).max().unwrap_or(0).max(1);
    let mut figures = Vec::from_iter(table.rows.iter().map(|row| vec![figure(sort, row)]));
    if let LineWidth::Bound(_) = fit.width {
        align_units(figures.iter_mut().collect());
    }
    let figures = figures.concat();
    let digits = figures.iter().map(|cell| cell.text.chars().count()).max().unwrap_or(0);
    let labels: Vec<String> = labels(table);
    let label_width = labels.iter().map(String::len).max().unwrap_or(0);
    let most_errors = table.rows.iter().map(|row| row.tally.errors).max().unwrap_or(0);
    let counts_errors = most_errors > 0 && sort != Sort::Errors;
    let error_digits = digits.max(most_errors.to_string().len());
    let suffix_width =
        if counts_errors { error_digits + 11 + usize::from(total.errors.is_partial()) } else { 0 };
    let bar_width = (fit.width.columns().saturating_sub(label_width + digits + suffix_width + 6))
        .clamp(MIN_BAR_WIDTH, MAX_BAR_WIDTH);
    for ((row, label), figure) in table.rows.iter().zip(labels).zip(figures) {
        let (tally, precisions) = (&row.tally, row.tally.precisions);
        let is_count = matches!(sort, Sort::Exchanges | Sort::Errors);
        let n_errors = if is_count { tally.errors } else { 0 };
        let (good, bad) = bar(value(row), n_errors, highest, bar_width, glyphs);
        write!(out, "  {dim}{label:<label_width$}{dim:#}")?;
        let has_errors = counts_errors && tally.errors > 0;
        if tally.exchanges > 0 && (figure.has_value() || has_errors) {
            write!(out, "  {:>digits$}", figure.text.as_str())?;
        }
        if !good.is_empty() || !bad.is_empty() {
            write!(out, "  {good}")?;
        }
        if !bad.is_empty() {
            write!(out, "{red}{bad}{red:#}")?;
        }
        if has_errors {
            write!(out, "  {}{}", precisions.errors.mark(), counted(tally.errors, "error"))?;
        }
        writeln!(out)?;
    }
    Ok(())
}

fn figure_name(sort: Sort) -> &'static str {
    match sort {
        Sort::Exchanges => "exchanges",
        Sort::Bytes => "bytes",
        Sort::Latency => "p99 latency without waits",
        Sort::Errors => "errors",
    }
}

fn figure(sort: Sort, Row { tally, .. }: &Row) -> TableCell {
    let precisions = tally.precisions;
    match sort {
        Sort::Exchanges => number(tally.exchanges).marked(precisions.exchanges),
        Sort::Bytes => {
            bytes(tally.bytes()).marked(precisions.exchanges.and(precisions.response_bytes))
        }
        Sort::Latency => {
            quantile(By::Time.latency(tally), precisions.latency, |of| (of.p99, of.exact))
        }
        Sort::Errors => number(tally.errors).marked(precisions.errors),
    }
}

/// Formats a bucket width in the largest unit that divides it.
fn bucket_width(nanos: i64) -> String {
    const UNITS: [(i64, &str); 6] = [
        (DAY, "d"),
        (3_600_000_000_000, "h"),
        (60_000_000_000, "min"),
        (1_000_000_000, "s"),
        (1_000_000, "ms"),
        (1_000, "µs"),
    ];
    let fits = |&&(unit, _): &&(i64, &str)| nanos > 0 && nanos % unit == 0;
    match UNITS.iter().find(fits) {
        Some((unit, name)) => format!("{} {name}", nanos / unit),
        None => format!("{nanos} ns"),
    }
}

/// The bucket start times, at the precision of the bucket width. They include the date if the chart
/// spans several days.
fn labels(table: &Table) -> Vec<String> {
    let starts: Vec<i64> = table
        .rows
        .iter()
        .filter_map(|row| match row.key {
            Key::Time(start) => Some(start),
            _ => None,
        })
        .collect();
    let day = |time: Option<&i64>| time.map(|time| time.div_euclid(DAY));
    let is_one_day = day(starts.first()) == day(starts.last());
    // HH:MM:SS.mmmuuu
    let len = match table.width {
        0..1_000_000 => 15,
        1_000_000..1_000_000_000 => 12,
        1_000_000_000..60_000_000_000 => 8,
        _ => 5,
    };
    let label = |start: &i64| {
        let mut time = time_of_day(*start);
        time.truncate(len);
        if is_one_day { time } else { format!("{} {time}", date(*start)) }
    };
    starts.iter().map(label).collect()
}

/// The error-free and error parts of a bar. Any non-zero count is visible.
fn bar(n: u64, n_errors: u64, highest: u64, width: usize, glyphs: Glyphs) -> (String, String) {
    // One to seven eighths of a column.
    const PARTS: [char; 7] = ['▏', '▎', '▍', '▌', '▋', '▊', '▉'];
    // Counts are far below the range that an `f64` represents exactly.
    let length = |n: u64| n as f64 / highest as f64 * width as f64;
    if n == 0 {
        return (String::new(), String::new());
    }
    let (full, shade) = match glyphs {
        Glyphs::Unicode => ('█', '▒'),
        Glyphs::Ascii => ('#', 'x'),
    };
    if n_errors == 0 && glyphs == Glyphs::Unicode {
        let eighths = (length(n) * 8.0).round().max(1.0) as usize;
        let mut good: String = std::iter::repeat_n(full, eighths / 8).collect();
        good.extend(PARTS.get((eighths % 8).wrapping_sub(1)));
        return (good, String::new());
    }
    let all = length(n).round().max(1.0) as usize;
    let bad = match n_errors {
        0 => 0,
        n_errors => (length(n_errors).round().max(1.0) as usize).min(all),
    };
    (std::iter::repeat_n(full, all - bad).collect(), std::iter::repeat_n(shade, bad).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bars_are_proportional_and_mark_errors() {
        let both = |n, errors, glyphs| {
            let (good, bad) = bar(n, errors, 100, 20, glyphs);
            format!("{good}{bad}")
        };
        assert_eq!(both(100, 0, Glyphs::Unicode), "█".repeat(20));
        assert_eq!(both(12, 0, Glyphs::Unicode), "██▍");
        assert_eq!(both(1, 0, Glyphs::Unicode), "▎");
        assert_eq!(both(50, 25, Glyphs::Unicode), "█████▒▒▒▒▒");
        assert_eq!(both(50, 1, Glyphs::Ascii), "#########x");
        assert_eq!(both(1, 1, Glyphs::Ascii), "x");
        assert_eq!(both(0, 0, Glyphs::Ascii), "");
    }
}
