//! Tests of the library and the program from outside.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::unwrap_used
)]

mod apache;
mod architecture;
mod audit;
mod batches;
mod bounds;
mod broken;
mod browser;
mod browsing;
mod captured;
mod check;
mod columns;
mod completion;
mod diagnosis;
mod edits;
mod encode;
mod error_column;
mod examples;
mod export;
mod fields;
mod filter;
mod fuzz;
mod groups;
mod holes;
mod inputs;
mod json;
#[path = "../fuzz/layers/mod.rs"]
mod layers;
mod leaks;
mod library;
mod line_ends;
mod list;
mod markup;
mod mistaken;
mod mistakes;
mod names;
mod overwrite;
mod parquet;
mod pasted;
mod payload;
mod payload_records;
mod pictures;
mod program;
mod pty;
mod records;
mod records_broken;
mod recovery;
mod redaction;
mod reference;
mod releases;
mod screens;
mod secrets;
mod segments;
mod site;
mod sizes;
mod states;
mod stats;
mod terminal;
mod timed;
mod traffic;
mod transcripts;
mod vectors;
