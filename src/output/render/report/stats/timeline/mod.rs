//! The timeline as rows of cells for the TUI and `stats`, as JSON, and in words.

mod chart;
mod json;
mod text;
pub(crate) mod wording;

pub(crate) use chart::{Chart, ChartRow, Columns, level};
pub(crate) use json::timeline_json;
pub(crate) use text::timeline_text;
