//! The reasons why a paste cannot be decoded at all.

use std::fmt;

use super::log_numbers::ExplainedNumber;
use crate::text::hextext::ParseError;

/// Why a paste yields no items. The message does not name the input; callers prefix that.
#[derive(Clone, Debug)]
pub(crate) enum PasteError {
    /// The input is empty or only whitespace.
    Empty,
    /// The text is not in any supported notation.
    Syntax(ParseError),
    /// The input is a capture file.
    Capture,
    /// The input is a hex dump of a capture file in the named format.
    CaptureDump { format: &'static str },
    /// The input is the described text file of a broker.
    BrokerText(&'static str),
    /// The text contains no bytes, only log lines with numbers that were read from the wire.
    LogNumbers(Vec<ExplainedNumber>),
    /// The bytes are too short for the int16 that precedes the structure.
    MissingPrefix { structure: &'static str, len: usize },
    /// The bytes start with the record type of a different coordinator key.
    WrongRecordType { structure: &'static str, expected: i16, found: i16 },
    /// The bytes start with a version that the structure does not have.
    UnknownVersion { structure: &'static str, version: i16 },
}

impl fmt::Display for PasteError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PasteError::Empty => f.write_str("input is empty; expected hex text or raw bytes"),
            PasteError::Syntax(error) => error.fmt(f),
            PasteError::Capture => f.write_str(
                "input is a packet capture, not a message; use `kafscope list` to read it",
            ),
            PasteError::CaptureDump { format } => write!(
                f,
                "input is a hex dump of a {format} capture, not of a message; convert it to a \
                 file with `xxd -r` (`xxd -r -p` for plain hex) and run `kafscope list` on that"
            ),
            PasteError::BrokerText(description) => {
                write!(f, "input is {description}; it is plain text and has no bytes to decode")
            }
            PasteError::LogNumbers(_) => f.write_str(
                "input contains no bytes, only numbers in log lines; `kafscope decode` explains \
                 them",
            ),
            PasteError::MissingPrefix { structure, len } => write!(
                f,
                "{structure} is stored after an int16 prefix, but the input has only {len} bytes"
            ),
            PasteError::WrongRecordType { structure, expected, found } => write!(
                f,
                "{structure} has record type {expected}, but the bytes start with type {found}"
            ),
            PasteError::UnknownVersion { structure, version } => {
                write!(f, "the bytes start with version {version}, which {structure} does not have")
            }
        }
    }
}

impl std::error::Error for PasteError {}
