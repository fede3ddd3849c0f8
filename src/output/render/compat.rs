//! Renamed items of release 0.1.0, and public functions that the crate no longer calls.

use std::fmt::{self, Write};

use super::{Palette, Prose};
use crate::analysis::model::Truncation;
use crate::protocol::schema::ApiKey;

pub use super::{
    CellCache as Kept, Glyphs as Marks, LineWidth as Room, MessageSection as Sheet,
    PlanPair as Sides, RowLimit as Extent, UNCAPTURED_BYTE as LOST, cell_cache_key as cell_number,
    side_by_side_text as places_text,
};
pub use crate::analysis::model::{
    DEFAULT_COLUMNS as USUAL_COLUMNS, DecidedBy, DecodedAs as Head, ERROR_WORDS, ErrorNote,
    ExchangeField, ExchangeFields as Fields, FieldType, FieldValue, JsonLine, NodeText as Columns,
    PROBLEM_MEMBERS as PROBLEM, Presence as Standing, Truncation as Cut, Wording, date,
    error_notes, error_text, escape, escape_str, escape_unquoted as escape_sentence,
    escape_user_input as escape_typed, exchange_problems, hex, json_message, json_problems,
    node_text as columns, problem_position as place, range,
};

impl ExchangeField {
    #[deprecated(note = "renamed to `heading`")]
    #[doc(hidden)]
    pub fn head(self) -> &'static str {
        self.heading()
    }

    #[deprecated(note = "renamed to `presence`")]
    #[doc(hidden)]
    pub fn standing(self) -> Standing {
        self.presence()
    }
}

impl super::ColumnCells {
    #[deprecated(note = "renamed to `headings`")]
    #[doc(hidden)]
    pub fn heads(&self) -> Vec<String> {
        self.headings()
    }
}

impl super::ColumnTable {
    #[deprecated(note = "renamed to `omitted_columns`")]
    #[doc(hidden)]
    pub fn left_out(&self) -> &[String] {
        self.omitted_columns()
    }
}

/// Writes the purpose of an API, its callers and the releases that added or removed it.
pub fn api_purpose(out: &mut impl Write, api: ApiKey, palette: Palette) -> fmt::Result {
    Prose::new(Truncation::Short, palette).purpose(out, api)
}

/// Writes the names of the errors that the API is known to return, in alphabetical order.
pub fn related_errors(out: &mut impl Write, api: ApiKey, palette: Palette) -> fmt::Result {
    Prose::new(Truncation::Short, palette).errors(out, api)
}

/// Writes what each version changed.
pub fn version_history(out: &mut impl Write, api: ApiKey, palette: Palette) -> fmt::Result {
    Prose::new(Truncation::Short, palette).history(out, api)
}
