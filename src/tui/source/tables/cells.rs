//! Columns, cells and details that several tables share.

use super::model::{Detail, TableCell, Tone};
use crate::analysis::model::escape_unquoted;
use crate::output::render::{time_of_day, wording};
use crate::protocol::event::Text;
use crate::protocol::explain::ErrorCode;

pub(super) use crate::output::render::wording::cells::{
    address_column, bytes, count, errors, name, number, number_column, text, text_column,
};

pub(super) fn duration(nanos: Option<i64>) -> TableCell {
    nanos
        .map_or_else(TableCell::missing, |nanos| TableCell::number(wording::duration(nanos), nanos))
}

/// The time of day, to the millisecond.
pub(super) fn time(nanos: i64) -> TableCell {
    let mut text = time_of_day(nanos);
    text.truncate("00:00:00.000".len());
    TableCell::number(text, nanos).toned(Tone::Dim)
}

/// The labelled texts that are not empty.
pub(super) fn details<'a>(
    texts: impl IntoIterator<Item = (&'a str, impl Into<String>)>,
) -> Vec<Detail> {
    let texts = texts.into_iter().map(|(label, text)| Detail::new(label, text));
    texts.filter(|detail| !detail.text.is_empty()).collect()
}

const MAX_LISTED: usize = 8;

/// The cell that lists the first few of `names`, or counts them as `noun`s.
pub(super) fn names<'a>(names: impl Iterator<Item = &'a Text>, noun: &str) -> TableCell {
    wording::cells::name_list(
        &Vec::from_iter(names.map(|name| name.escaped(escape_unquoted))),
        MAX_LISTED,
        noun,
    )
}

/// Lists the first few of `items`.
pub(super) fn list(items: impl IntoIterator<Item = Text>) -> Text {
    Text::list(MAX_LISTED, items).escaped(escape_unquoted)
}

/// The meaning of an error code and what to do about it.
pub(super) fn error_details(code: i16) -> Vec<Detail> {
    let code = ErrorCode(code);
    details([
        ("meaning", code.meaning().unwrap_or_default().to_owned()),
        ("fix", code.advice().unwrap_or_default().to_owned()),
    ])
}
