//! A record as escaped text, short enough to keep for every row around the screen.

use std::net::IpAddr;

use unicode_width::UnicodeWidthStr;

use super::{
    content::{Content, record_format},
    index::RecordId,
    row_fields::RowFields,
};
use crate::analysis::model::{
    self, RecordField, RecordValue, escape_unquoted, hex, is_hidden, timestamp,
};
use crate::analysis::query::text_literal;
use crate::protocol::event::Text;
use crate::protocol::explain::ErrorCode;
use crate::protocol::records::Payload;
use crate::protocol::value_format::interpret;
use crate::source::record_scan::{Flow, Mark, Outcome, Record};
use crate::tui::source::Side;

/// Headers that are formatted.
const MAX_SHOWN_HEADERS: usize = 16;

/// Bytes that a generated filter compares, so that it stays short enough to edit.
pub(crate) const MAX_COMPARED_BYTES: usize = 256;

/// The message that holds a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RecordLocation {
    pub id: RecordId,
    pub side: Side,
}

/// A formatted record.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecordRow {
    /// `None` if the record no longer exists.
    pub location: Option<RecordLocation>,
    /// When it was captured or, for a stored record, its timestamp; in nanoseconds.
    pub time: Option<i64>,
    pub direction: &'static str,
    pub client_id: Option<String>,
    pub host: Option<IpAddr>,
    pub topic: Option<Text>,
    pub partition: Option<i32>,
    pub offset: Option<i64>,
    pub age_ms: Option<i64>,
    pub key: Option<String>,
    pub value: Option<String>,
    /// The widths of the key and the value if they are interpreted, or else 0.
    pub interpreted_widths: [usize; 2],
    pub headers: String,
    /// The marks, then the broker's answer.
    pub outcome: String,
    /// Whether it was rejected, aborted or corrupt.
    pub is_failed: bool,
    /// A record filter for its key.
    pub key_condition: String,
}

impl RecordRow {
    pub(super) fn new(id: RecordId, record: &Record<'_>) -> RecordRow {
        let provenance = record.provenance;
        let side = match provenance.direction {
            Flow::Fetched => Side::Response,
            Flow::Produced | Flow::Stored => Side::Request,
        };
        let fields = model::RecordRow::new(record);
        let key = Content::key(record).map(Content::cell);
        let mut value = Content::value(record).map(Content::cell);
        let width = |payload, cell: Option<&str>| {
            fields.interpreted(payload).and(cell).map_or(0, UnicodeWidthStr::width)
        };
        let key_width = width(Payload::Key, key.as_deref());
        let mut value_width = width(Payload::Value, value.as_deref());
        if let Some(note) = fields.failure_note() {
            let text = format!("{} {}", escape_unquoted(&note), value.as_deref().unwrap_or("null"));
            value_width = text.width();
            value = Some(text);
        }
        RecordRow {
            location: Some(RecordLocation { id, side }),
            time: shown_time(record),
            direction: provenance.direction.name(),
            client_id: provenance.client_id.as_deref().map(escape_unquoted),
            host: provenance.host(),
            topic: fields.topic_text().map(|topic| topic.escaped(escape_unquoted)),
            partition: provenance.partition,
            offset: record.offset,
            age_ms: record.age_ms(),
            key,
            value,
            interpreted_widths: [key_width, value_width],
            headers: headers(record, Content::cell)
                .take(MAX_SHOWN_HEADERS)
                .collect::<Vec<_>>()
                .join(", "),
            outcome: outcome_text(record),
            is_failed: matches!(record.outcome, Some(Outcome::Failed(_)))
                || record.marks.has(Mark::Aborted)
                || record.marks.has(Mark::Corrupt),
            key_condition: key_condition(record.key),
        }
    }

    /// The parts of the status line: what a narrow table truncates, content first.
    pub(crate) fn details(&self) -> Vec<String> {
        let labelled =
            |label: &str, text: Option<&str>| text.map(|text| format!("{label}: {text}"));
        let parts = [
            Some(self.outcome.clone()),
            labelled("key", self.key.as_deref()),
            labelled("value", self.value.as_deref()),
            labelled("headers", Some(self.headers.as_str()).filter(|it| !it.is_empty())),
            labelled("client", self.client_id.as_deref()),
            labelled("topic", self.topic.as_deref()),
        ];
        parts.into_iter().flatten().collect()
    }
}

/// When a record was captured or, if it is stored, its timestamp; in nanoseconds.
pub(super) fn shown_time(record: &Record<'_>) -> Option<i64> {
    let stored_time = || record.timestamp?.checked_mul(1_000_000);
    record.provenance.time.or_else(stored_time)
}

/// The marks of a record, then the broker's answer.
pub(super) fn outcome_text(record: &Record<'_>) -> String {
    let answer = record.outcome.map(|outcome| match outcome {
        Outcome::Acknowledged => "ok".to_owned(),
        Outcome::Failed(code) => ErrorCode(code).to_string(),
        Outcome::Unacknowledged => "acks=0".to_owned(),
        Outcome::Unknown => "no response".to_owned(),
    });
    let outcome = record.marks.names().map(str::to_owned).chain(answer);
    outcome.collect::<Vec<_>>().join(", ")
}

/// Every cell of a record in full, content first, with why that could not be decoded.
pub(super) fn fields(record: &Record<'_>) -> RowFields {
    let row = model::RecordRow::new(record);
    let full = |content: Option<Content<'_>>| content.map_or("null".to_owned(), Content::full);
    let field = |field: RecordField| {
        let text = match field.value(&row) {
            RecordValue::Int(number) => number.to_string(),
            RecordValue::Time(nanos) => timestamp(nanos).to_string(),
            RecordValue::Text(text) => escape_unquoted(&text),
            _ => String::new(),
        };
        (field.name(), text)
    };
    let headers: Vec<String> = headers(record, Content::full).collect();
    let fields = [
        ("key", full(Content::key(record))),
        field(RecordField::KeyError),
        ("value", full(Content::value(record))),
        field(RecordField::ValueError),
        ("headers", headers.join("\n")),
        field(RecordField::Topic),
        field(RecordField::Partition),
        field(RecordField::Offset),
        field(RecordField::RecordTime),
        ("outcome", outcome_text(record)),
        field(RecordField::Direction),
        field(RecordField::ClientId),
        field(RecordField::Exchange),
        field(RecordField::Batch),
        field(RecordField::Time),
        field(RecordField::AgeMs),
    ];
    let mut json = Vec::new();
    record_format(false).push(&mut json, &row);
    let fields = fields.into_iter().filter(|(_, text)| !text.is_empty());
    RowFields {
        fields: fields.map(|(name, text)| (name.to_owned(), text)).collect(),
        json: String::from_utf8_lossy(json.trim_ascii_end()).into_owned(),
        wait: None,
    }
}

fn headers<'a>(
    record: &Record<'a>,
    text: fn(Content<'a>) -> String,
) -> impl Iterator<Item = String> {
    let topic = record.provenance.topic.as_deref();
    record.headers.iter().map(move |(key, value)| {
        let value = value.map_or("null".to_owned(), |value| {
            interpret::header_text(topic, key, value).unwrap_or_else(|| text(Content::Bytes(value)))
        });
        format!("{}={value}", text(Content::Bytes(key)))
    })
}

fn key_condition(key: Option<&[u8]>) -> String {
    let Some(key) = key else {
        return "key == null".to_owned();
    };
    match (key.get(..MAX_COMPARED_BYTES), std::str::from_utf8(key)) {
        (Some(start), _) => format!("key_hex.startsWith(\"{}\")", hex(start)),
        (None, Ok(text)) if !text.chars().any(is_hidden) => {
            format!("key == {}", text_literal(text))
        }
        (None, _) => format!("key_hex == \"{}\"", hex(key)),
    }
}
