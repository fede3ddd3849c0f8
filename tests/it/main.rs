//! Integration tests of the library and the program, in the groups of `src/`. Tests share code only
//! through `support`.

#![allow(clippy::expect_used, clippy::indexing_slicing, clippy::panic, clippy::unwrap_used)]

mod analysis;
mod api;
mod architecture;
mod cli;
mod files;
mod fuzz;
mod message;
mod output;
mod protocol;
mod source;
mod support;
mod text;
mod traffic;
mod tui;

#[path = "../fuzz/layers/mod.rs"]
mod layers;

// The fuzz targets have it at their crate root too.
use support::audit;
