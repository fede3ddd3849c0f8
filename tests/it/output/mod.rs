//! Results as text and files.

mod column_fitting;
mod encodings;
mod error_column;
mod export;
mod finding_markdown;
mod html_checker;
mod html_chromium;
mod html_copying;
mod html_overview;
mod json;
mod output_limits;
mod parquet;
mod printed_tree;
mod reference;
mod site;
mod terminal_width;
