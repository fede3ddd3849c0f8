//! Compatibility with release 0.1.0 (commit 48b6b2d): `cargo test --test compat`.

#[rustfmt::skip]
mod api;
