//! The documented library API.

mod library;
