//! A row of any screen as named fields, for viewing in full and copying.

use serde_json::Value as Json;

use crate::output::render::{ExchangeWait, push_json};

/// One row. Its texts are safe to display, except that they may contain line feeds.
#[derive(Clone, Debug, Default)]
pub(crate) struct RowFields {
    /// The name and text of each field that is not empty.
    pub fields: Vec<(String, String)>,
    /// The row as one line of JSON.
    pub json: String,
    /// For an exchange, where its time went.
    pub wait: Option<ExchangeWait>,
}

impl RowFields {
    pub(crate) fn new(fields: impl IntoIterator<Item = (String, String)>, values: &Json) -> Self {
        let fields = fields.into_iter().filter(|(_, text)| !text.is_empty()).collect();
        let mut json = Vec::new();
        push_json(&mut json, values);
        RowFields { fields, json: String::from_utf8(json).unwrap_or_default(), wait: None }
    }

    /// A row of which only the text is at hand.
    pub(crate) fn of_cells(cells: impl IntoIterator<Item = (String, String)>) -> Self {
        let cells = Vec::from_iter(cells);
        let values = Json::from_iter(cells.iter().map(|(name, text)| (name, cell_json(text))));
        RowFields::new(cells, &values)
    }
}

/// The text of a cell as null if it is empty, as a number if it is an integer, or else as a string.
fn cell_json(text: &str) -> Json {
    match text.parse::<i64>() {
        Ok(number) if number.to_string() == text => number.into(),
        _ if text.is_empty() => Json::Null,
        _ => text.into(),
    }
}
