//! Former names that other layers still use.

pub(crate) use super::RedactionReport as Report;
