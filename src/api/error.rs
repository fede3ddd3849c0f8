//! The library's one error type.

use std::fmt;

/// An input that cannot be opened or parsed at all.
///
/// Malformed Kafka traffic is never an error. It is reported by
/// [`Message::problems`](crate::Message::problems).
#[derive(Clone, Debug, thiserror::Error)]
#[error("{message}")]
#[non_exhaustive]
pub struct Error {
    kind: ErrorKind,
    message: String,
}

/// The input that an [`Error`] concerns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// A capture is unreadable, is in no supported format, or exceeds a limit.
    Capture,
    /// The TLS key log is unreadable or contains no secrets.
    KeyLog,
    /// A filter expression is invalid.
    Filter,
    /// The text or bytes to decode, or the options for them, are invalid.
    Decode,
}

impl Error {
    pub(super) fn new(kind: ErrorKind, cause: impl fmt::Display) -> Error {
        let message = cause.to_string();
        Error { kind, message }
    }

    /// The input that the error concerns.
    pub fn kind(&self) -> ErrorKind {
        self.kind
    }
}
