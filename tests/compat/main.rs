//! Compatibility with release 0.1.0 (commit 48b6b2d). See `README.md` in this directory.

#![allow(clippy::indexing_slicing, clippy::panic, clippy::unwrap_used)]

#[rustfmt::skip]
mod api;
mod command_line;
mod stored_files;
