//! The excerpts of `export --finding`.
