//! Compatibility with the releases at commits 48b6b2d and cb30822. See `README.md` in this directory.

#![allow(clippy::indexing_slicing, clippy::panic, clippy::unwrap_used)]

#[rustfmt::skip]
mod api;
#[rustfmt::skip]
mod api_cb30822;
mod command_line;
mod stored_files;
