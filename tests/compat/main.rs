//! Compatibility with the releases that `README.md` in this directory lists.

#![allow(clippy::indexing_slicing, clippy::panic, clippy::unwrap_used)]

#[rustfmt::skip]
mod api;
mod api_0dcb9ccc;
#[rustfmt::skip]
mod api_cb30822;
mod api_d92e9c1a;
mod api_ed731b91;
mod api_fcd2ec30;
#[rustfmt::skip]
mod api_fd521c98;
mod command_line;
mod proxy;
mod stored_files;
