//! Writes records as table rows, JSON lines, CSV or raw values.

mod json;
mod table;

pub(crate) use table::RecordTable;

use super::csv::cell;
use crate::analysis::model::{RecordRow, RecordValue};
use crate::analysis::query::{ListColumn, RecordColumn};
use crate::output::render::text::csv_text;
use json::RecordJson;

/// A text format with its columns. Each thread uses its own.
#[derive(Clone, Debug)]
pub(crate) enum RecordText {
    Table(RecordTable),
    Json(RecordJson),
    Csv(Vec<RecordColumn>, RecordJson),
    Raw {
        columns: Vec<RecordColumn>,
        delimiter: Vec<u8>,
        /// Whether to escape the bytes, as a terminal requires.
        is_escaped: bool,
    },
}

impl RecordText {
    pub(crate) fn json(columns: Vec<RecordColumn>) -> RecordText {
        RecordText::Json(RecordJson::new(columns))
    }

    pub(crate) fn csv(columns: Vec<RecordColumn>) -> RecordText {
        RecordText::Csv(columns, RecordJson::new(Vec::new()))
    }

    /// Appends the header line, if the format has one.
    pub(crate) fn head(&self, out: &mut Vec<u8>) {
        match self {
            RecordText::Table(table) => table.head(out),
            RecordText::Csv(columns, _) => {
                let names = columns.iter().map(|column| csv_text(column.member()));
                out.extend_from_slice(names.collect::<Vec<_>>().join(",").as_bytes());
                out.extend_from_slice(b"\r\n");
            }
            RecordText::Json(_) | RecordText::Raw { .. } => {}
        }
    }

    /// Appends one record.
    pub(crate) fn push(&mut self, out: &mut Vec<u8>, row: &RecordRow<'_>) {
        match self {
            RecordText::Table(table) => table.row(out, row),
            RecordText::Json(json) => json.line(out, row),
            RecordText::Csv(columns, json) => {
                for (idx, column) in columns.iter().enumerate() {
                    out.extend((idx > 0).then_some(b','));
                    push_csv(out, json, column.value(row));
                }
                out.extend_from_slice(b"\r\n");
            }
            RecordText::Raw { columns, delimiter, is_escaped } => {
                for (idx, column) in columns.iter().enumerate() {
                    out.extend((idx > 0).then_some(b'\t'));
                    match column.value(row) {
                        RecordValue::Bytes(bytes) if !*is_escaped => out.extend_from_slice(bytes),
                        value => table::push_value(out, value),
                    }
                }
                out.extend_from_slice(delimiter);
            }
        }
    }
}

/// Appends a value's JSON form as a CSV field.
fn push_csv(out: &mut Vec<u8>, json: &mut RecordJson, value: RecordValue<'_>) {
    let text = match &value {
        RecordValue::Null => return,
        RecordValue::Bool(_) | RecordValue::Int(_) => return json.value(out, value),
        RecordValue::Text(text) => csv_text(text),
        RecordValue::Json(fields) => cell(fields),
        RecordValue::Exact(part) if part.digits().is_some() => part.to_string(),
        // Long decimals are strings, and a list of strings has a form of its own.
        RecordValue::Exact(part)
            if part
                .json
                .as_array()
                .is_some_and(|list| list.iter().all(|item| item.is_string())) =>
        {
            cell(part.json)
        }
        RecordValue::Exact(part) => csv_text(&part.to_string()),
        _ => {
            let from = out.len();
            json.value(out, value);
            // The JSON was just written, so it is valid.
            let written = serde_json::from_slice(out.get(from..).unwrap_or_default());
            out.truncate(from);
            cell(&written.unwrap_or_default())
        }
    };
    out.extend_from_slice(text.as_bytes());
}
