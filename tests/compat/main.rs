//! Compatibility with the releases at commits 48b6b2d, cb30822 and fd521c98. See `README.md` in
//! this directory.

#![allow(clippy::indexing_slicing, clippy::panic, clippy::unwrap_used)]

#[rustfmt::skip]
mod api;
#[rustfmt::skip]
mod api_cb30822;
#[rustfmt::skip]
mod api_fd521c98;
mod command_line;
mod stored_files;
