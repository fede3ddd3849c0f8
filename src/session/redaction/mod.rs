//! Writes a capture in which the selected messages are redacted and all other payload is omitted.

mod capture;
mod packet;
mod stream;

pub(crate) use capture::write_redacted_capture;
