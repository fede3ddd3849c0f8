//! The proxy: ports.
