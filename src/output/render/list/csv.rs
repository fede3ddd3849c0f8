//! Writes exchanges as CSV (RFC 4180).
//!
//! Columns have their JSON names and values, so numbers carry no unit and times include the date.
//! Lists of simple strings are separated by spaces; other compound values are written as JSON.

use serde_json::Value as Json;

use super::{
    cache::{ColumnGroup, value_key},
    json::ValueWriter,
};
use crate::analysis::model::ExchangeFields;
use crate::analysis::query::{Bodies, Column, ColumnSource, default_columns};
use crate::output::render::text::csv_text;
use crate::source::session::{Exchange, Index, Session};

/// Writes the selected columns as CSV.
#[derive(Clone, Debug)]
pub struct ColumnCsv {
    columns: Vec<Column>,
    groups: Vec<ColumnGroup>,
    values: ValueWriter,
}

impl ColumnCsv {
    /// A writer for `columns`, or for the default columns.
    pub fn new(columns: Option<Vec<Column>>) -> ColumnCsv {
        let columns = columns.unwrap_or_else(default_columns);
        ColumnCsv { groups: ColumnGroup::partition(&columns), columns, values: ValueWriter::new() }
    }

    /// The header line.
    pub fn head(&self) -> String {
        let names: Vec<String> = self.columns.iter().map(|c| csv_text(&c.member)).collect();
        names.join(",") + "\r\n"
    }

    /// Appends the line of `exchange`.
    pub fn line(
        &mut self,
        out: &mut Vec<u8>,
        session: &Session,
        index: &Index,
        exchange: &Exchange,
    ) {
        let fields = ExchangeFields { session, index, exchange };
        let mut bodies = Bodies::new(fields);
        let mut scratch = Vec::new();
        for group in &mut self.groups {
            let key = value_key(group.decided_by, index, exchange);
            group.cache.push(out, key, |out| {
                let columns = self.columns.get(group.columns.clone()).unwrap_or_default();
                for (idx, column) in group.columns.clone().zip(columns) {
                    if idx > 0 {
                        out.push(b',');
                    }
                    let mut to_json = |value| {
                        scratch.clear();
                        self.values.push(&mut scratch, fields, value);
                        // The JSON was just written, so it is valid.
                        serde_json::from_slice(&scratch).unwrap_or_default()
                    };
                    let json = match &column.source {
                        ColumnSource::Field(field) => to_json(fields.value(*field)),
                        ColumnSource::Computed(field) => to_json(field.value(fields)),
                        ColumnSource::BodyPath(path) => path.value(&mut bodies),
                    };
                    out.extend_from_slice(cell(&json).as_bytes());
                }
            });
        }
        out.extend_from_slice(b"\r\n");
    }
}

/// Converts a value to a CSV field. Numbers bypass formula escaping, so negative ones stay numeric.
pub(super) fn cell(json: &Json) -> String {
    match json {
        Json::Null => String::new(),
        Json::Bool(_) | Json::Number(_) => json.to_string(),
        Json::String(text) => csv_text(text),
        Json::Array(list) => {
            let texts: Option<Vec<&str>> =
                list.iter().map(|item| item.as_str().filter(|text| is_word(text))).collect();
            match texts {
                Some(texts) => csv_text(&texts.join(" ")),
                None => csv_text(&json.to_string()),
            }
        }
        Json::Object(_) => csv_text(&json.to_string()),
    }
}

/// Whether a string can be an item of a space-separated list without being mistaken for several
/// items or for JSON.
fn is_word(text: &str) -> bool {
    !text.is_empty() && !text.starts_with('[') && !text.contains(char::is_whitespace)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn converts_json_values_to_csv_fields() {
        for (json, shown) in [
            (json!(null), ""),
            (json!(-1), "-1"),
            (json!(4.7), "4.7"),
            (json!("=a"), "'=a"),
            (json!(["a", "b"]), "a b"),
            (json!([]), ""),
            (json!(["=a", "b"]), "'=a b"),
            (json!(["a b", "c"]), r#""[""a b"",""c""]""#),
            (json!([1, 2]), "\"[1,2]\""),
            (json!([""]), r#""[""""]""#),
            (json!(["[a]", "b"]), r#""[""[a]"",""b""]""#),
            (json!(["a\tb"]), r#""[""a\tb""]""#),
            (json!({"a": 1}), r#""{""a"":1}""#),
        ] {
            assert_eq!(cell(&json), shown);
        }
    }
}
