//! Columns, cells and details that several tables share.

use super::model::{Detail, Sizing, TableCell, TableColumn, Tone};
use crate::output::render::{time_of_day, wording};
use crate::protocol::explain::ErrorCode;

/// A text column that is truncated to no fewer than `min` cells.
pub(super) const fn text_column(title: &'static str, min: usize, hide_rank: u8) -> TableColumn {
    TableColumn {
        title,
        short_title: title,
        sizing: Sizing::Text { min },
        hide_rank,
    }
}

pub(super) const fn number_column(
    title: &'static str,
    short_title: &'static str,
    hide_rank: u8,
) -> TableColumn {
    TableColumn {
        title,
        short_title,
        sizing: Sizing::Number,
        hide_rank,
    }
}

/// A text cell that sorts last if it is empty.
pub(super) fn text(text: impl Into<String>) -> TableCell {
    match text.into() {
        text if text.is_empty() => TableCell::missing(),
        text => TableCell::text(text),
    }
}

pub(super) fn number<N: TryInto<i64> + ToString>(n: N) -> TableCell {
    TableCell::number(n.to_string(), n)
}

/// A count that is blank if it is zero.
pub(super) fn count(n: u64) -> TableCell {
    match n {
        0 => TableCell::number("", 0),
        n => number(n),
    }
}

pub(super) fn errors(n: u64) -> TableCell {
    count(n).toned(Tone::Error)
}

pub(super) fn bytes(n: u64) -> TableCell {
    TableCell::number(wording::bytes(n), n)
}

pub(super) fn duration(nanos: Option<i64>) -> TableCell {
    nanos.map_or_else(TableCell::missing, |nanos| {
        TableCell::number(wording::duration(nanos), nanos)
    })
}

/// The time of day, to the millisecond.
pub(super) fn time(nanos: i64) -> TableCell {
    let mut text = time_of_day(nanos);
    text.truncate("00:00:00.000".len());
    TableCell::number(text, nanos).toned(Tone::Dim)
}

/// The labelled texts that are not empty.
pub(super) fn details<'a>(texts: impl IntoIterator<Item = (&'a str, String)>) -> Vec<Detail> {
    let texts = texts.into_iter().filter(|(_, text)| !text.is_empty());
    texts
        .map(|(label, text)| Detail::new(label, text))
        .collect()
}

/// Joins the first few of `items`, and counts the rest.
pub(super) fn list(items: impl IntoIterator<Item = String>, separator: &str) -> String {
    const MAX_LISTED: usize = 8;
    let mut items = items.into_iter();
    let listed = Vec::from_iter(items.by_ref().take(MAX_LISTED)).join(separator);
    match items.count() {
        0 => listed,
        n => format!("{listed} and {n} more"),
    }
}

/// The meaning of an error code and what to do about it.
pub(super) fn error_details(code: i16) -> Vec<Detail> {
    let code = ErrorCode(code);
    details([
        ("meaning", code.meaning().unwrap_or_default().to_owned()),
        ("fix", code.advice().unwrap_or_default().to_owned()),
    ])
}
