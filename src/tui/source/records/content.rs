//! Keys and values in the form that the `records` command prints.

use std::sync::LazyLock;

use crate::analysis::model::{
    RecordField, RecordRow, RecordValue, escape, escape_controls, escape_payload, hex,
};
use crate::analysis::query::{ListColumn, RecordColumn, RecordDefaults};
use crate::output::render::RecordText;
use crate::protocol::records::Payload;
use crate::protocol::value_format::interpret::as_text;
use crate::source::record_scan::Record;

/// Bytes of a key, value or header that a cell shows. No screen is wider.
const MAX_SHOWN_BYTES: usize = 512;

/// The columns of the command's table.
static TABLE_COLUMNS: LazyLock<Vec<RecordColumn>> = LazyLock::new(|| default_columns(true, false));

/// A key, value or header.
pub(super) enum Content<'a> {
    Bytes(&'a [u8]),
    /// The decoded fields or the type of a control record, as escaped text.
    Decoded(String),
}

impl<'a> Content<'a> {
    pub(super) fn key(record: &Record<'a>) -> Option<Content<'a>> {
        Content::of(record, RecordField::Key, record.key)
    }

    pub(super) fn value(record: &Record<'a>) -> Option<Content<'a>> {
        Content::of(record, RecordField::Value, record.value)
    }

    /// The key or value to sort by. Guessed numbers and times are big-endian, so their bytes sort
    /// better than their digits.
    pub(super) fn sortable(record: &Record<'a>, payload: Payload) -> Option<Content<'a>> {
        let (field, bytes) = match payload {
            Payload::Key => (RecordField::Key, record.key?),
            Payload::Value => (RecordField::Value, record.value?),
        };
        match RecordRow::new(record).interpreted(payload) {
            Some(_) if as_text(bytes).is_none() => Some(Content::Bytes(bytes)),
            _ => Content::of(record, field, Some(bytes)),
        }
    }

    fn of(record: &Record<'_>, field: RecordField, bytes: Option<&'a [u8]>) -> Option<Content<'a>> {
        let (bytes, row) = (bytes?, RecordRow::new(record));
        let column = TABLE_COLUMNS.iter().find(|it| it.member() == field.name())?;
        if matches!(column.value(&row), RecordValue::Bytes(_)) {
            return Some(Content::Bytes(bytes));
        }
        let mut format = RecordText::Raw {
            columns: vec![column.clone()],
            delimiter: Vec::new(),
            is_escaped: true,
        };
        let mut text = Vec::new();
        format.push(&mut text, &row);
        Some(Content::Decoded(String::from_utf8(text).ok()?))
    }

    /// What searching and sorting compare.
    pub(super) fn as_bytes(&self) -> &[u8] {
        match self {
            Content::Bytes(bytes) => bytes,
            Content::Decoded(text) => text.as_bytes(),
        }
    }

    /// The start, on one line. Empty bytes differ visibly from null.
    pub(super) fn cell(self) -> String {
        let all = self.as_bytes();
        let start = all.get(..MAX_SHOWN_BYTES).unwrap_or(all);
        let mut text = match &self {
            Content::Decoded(_) => String::from_utf8_lossy(start).into_owned(),
            Content::Bytes([] | b"null") => format!("\"{}\"", escape(all)),
            Content::Bytes(_) if as_text(all).is_none() => format!("0x{}", hex(start)),
            Content::Bytes(_) => escape_payload(start, all),
        };
        text.extend((start.len() < all.len()).then_some('…'));
        text
    }

    /// All of it, keeping line breaks, tabs and backslashes.
    pub(super) fn full(self) -> String {
        match self {
            Content::Decoded(text) => text,
            Content::Bytes(bytes) => match as_text(bytes) {
                Some(text) => escape_controls(text),
                None => format!("0x{}", hex(bytes)),
            },
        }
    }
}

/// The writer of `records --csv`, or else of `records --json`.
pub(crate) fn record_format(is_csv: bool) -> RecordText {
    if is_csv {
        RecordText::csv(default_columns(false, true))
    } else {
        RecordText::json(default_columns(false, false))
    }
}

fn default_columns(is_table: bool, has_fixed_columns: bool) -> Vec<RecordColumn> {
    let defaults = RecordDefaults {
        is_table,
        has_fixed_columns,
        is_stored: false,
        has_schemas: RecordRow::has_schemas(),
    };
    defaults.columns(None).unwrap_or_default()
}
