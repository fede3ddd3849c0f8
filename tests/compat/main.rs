//! Compatibility with the releases that `README.md` in this directory lists.

#![allow(clippy::indexing_slicing, clippy::panic, clippy::unwrap_used)]

#[rustfmt::skip]
mod api;
mod command_line;
mod proxy;
mod stored_files;
