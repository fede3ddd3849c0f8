//! The proxy: config.
