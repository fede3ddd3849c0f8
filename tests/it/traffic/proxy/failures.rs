//! The proxy: failures.
