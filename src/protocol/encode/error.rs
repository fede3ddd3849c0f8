//! Encoding errors, each with the JSON path of the offending value.

use thiserror::Error;

/// Why JSON values cannot be encoded.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum EncodeError {
    /// The version has no field of that name.
    #[error("{path}: {message} has no such field in version {version}{}", suggestion(.nearest))]
    UnknownField {
        path: String,
        message: &'static str,
        version: i16,
        nearest: Option<&'static str>,
    },
    /// A batch or a part of one has no member of that name.
    #[error("{path}: {what} has no such member{}", suggestion(.nearest))]
    UnknownMember { path: String, what: &'static str, nearest: Option<&'static str> },
    /// The value does not fit the field's type, or contradicts another one.
    #[error("{path}: expected {expected}, found {found}")]
    WrongValue { path: String, expected: String, found: String },
    /// The JSON contains bytes that the decoder could not assign to a field.
    #[error(
        "{path}: cannot encode undecoded bytes: the original message was malformed or \
         truncated, so their position is unknown"
    )]
    Undecoded { path: String },
}

fn suggestion(nearest: &Option<&'static str>) -> String {
    nearest.map_or_default(|name| format!("; did you mean {name}?"))
}
