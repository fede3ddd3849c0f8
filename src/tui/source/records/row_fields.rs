//! A row of any screen as named fields, for viewing in full and copying.

use serde_json::{Map, Value as Json};

use crate::output::render::push_json;

/// One row. Its texts are safe to display, except that they may contain line feeds.
#[derive(Clone, Debug, Default)]
pub(crate) struct RowFields {
    /// The name and text of each field that is not empty.
    pub fields: Vec<(String, String)>,
    /// The row as one line of JSON.
    pub json: String,
}

impl RowFields {
    pub(crate) fn new(fields: impl IntoIterator<Item = (String, String)>) -> RowFields {
        let mut fields: Vec<(String, String)> = fields.into_iter().collect();
        let members = fields.iter().map(|(name, text)| (name.clone(), cell_json(text)));
        let mut json = Vec::new();
        push_json(&mut json, &Json::Object(members.collect::<Map<_, _>>()));
        fields.retain(|(_, text)| !text.is_empty());
        RowFields { fields, json: String::from_utf8(json).unwrap_or_default() }
    }
}

/// The text of a cell as null if it is empty, as a number if it is an integer, or else as a string.
pub(crate) fn cell_json(text: &str) -> Json {
    match text.parse::<i64>() {
        Ok(number) if number.to_string() == text => number.into(),
        _ if text.is_empty() => Json::Null,
        _ => text.into(),
    }
}
