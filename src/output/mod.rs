//! Results to text and files. Trees, rows and findings enter, and text, JSON, CSV, Parquet, HTML,
//! Markdown or SVG leaves.

pub mod render;
#[cfg(feature = "application")]
pub(crate) mod site;
