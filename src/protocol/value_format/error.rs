//! The error that ends a walk, and the budget that bounds one.

use std::fmt;

use super::limits::{self, MAX_DEPTH};
use crate::protocol::event::{n_bytes, only_n_remain};
use crate::protocol::wire::{Cursor, ReadError};

/// Why the data does not match its format, or was not read to its end.
#[derive(Debug)]
pub(super) struct WalkError {
    /// Offset in the key or value.
    at: usize,
    /// Path of the field, with a leading dot.
    path: String,
    message: String,
    exceeds_limit: bool,
}

/// Why a key or value has no fields.
#[derive(Clone, Debug)]
pub(super) struct Undecoded {
    pub why: String,
    /// Whether the data may be valid, but is too large or too deep.
    pub exceeds_limit: bool,
}

impl From<String> for Undecoded {
    fn from(why: String) -> Undecoded {
        Undecoded { why, exceeds_limit: false }
    }
}

impl From<WalkError> for Undecoded {
    fn from(error: WalkError) -> Undecoded {
        Undecoded { why: error.to_string(), exceeds_limit: error.exceeds_limit }
    }
}

impl WalkError {
    pub(super) fn new(at: usize, message: impl Into<String>) -> WalkError {
        WalkError { at, path: String::new(), message: message.into(), exceeds_limit: false }
    }

    pub(super) fn beyond_limit(at: usize, message: String) -> WalkError {
        WalkError { exceeds_limit: true, ..WalkError::new(at, message) }
    }

    /// Prepends the name of an enclosing field to the path.
    pub(super) fn in_field(mut self, name: &str) -> WalkError {
        self.path = format!(".{name}{}", self.path);
        self
    }

    /// Prepends the index of an enclosing element to the path.
    pub(super) fn in_element(mut self, idx: usize) -> WalkError {
        self.path = format!("[{idx}]{}", self.path);
        self
    }
}

impl fmt::Display for WalkError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const MAX_PATH_CHARS: usize = 100;
        write!(f, "{} at byte {}", self.message, self.at)?;
        match self.path.trim_prefix('.') {
            "" => Ok(()),
            path if path.chars().count() <= MAX_PATH_CHARS => write!(f, " ({path})"),
            path => write!(f, " ({path:.MAX_PATH_CHARS$}...)"),
        }
    }
}

/// Reads a value of type `ty`.
#[inline]
pub(super) fn read<'a, T>(
    cursor: &mut Cursor<'a>,
    ty: &str,
    read: impl FnOnce(&mut Cursor<'a>) -> Result<T, ReadError>,
) -> Result<T, WalkError> {
    let at = cursor.at();
    read(cursor).map_err(|fault| {
        let message = match fault {
            ReadError::Short { needed, found } => {
                let (needed, found) = (n_bytes(needed), only_n_remain(found));
                format!("{ty} needs {needed}, but {found}")
            }
            ReadError::LongVarint { limit } => format!("{ty} is longer than {limit} bytes"),
        };
        WalkError::new(at, message)
    })
}

/// Validates text that ends at offset `end`.
pub(super) fn utf8(bytes: &[u8], end: usize) -> Result<&str, WalkError> {
    str::from_utf8(bytes).map_err(|error| {
        let at = end - bytes.len() + error.valid_up_to();
        WalkError::new(at, "string is not valid UTF-8")
    })
}

/// Most text is ASCII, which is quicker to check.
#[inline]
pub(super) fn is_utf8(bytes: &[u8]) -> bool {
    bytes.is_ascii() || str::from_utf8(bytes).is_ok()
}

/// Counts the fields of one walk.
#[derive(Clone, Copy)]
pub(super) struct Budget {
    max_fields: usize,
    n_fields: usize,
}

impl Budget {
    pub(super) fn new(cursor: &Cursor<'_>) -> Budget {
        Budget { max_fields: limits::max_fields(cursor.left()), n_fields: 0 }
    }

    /// Accounts for a field at offset `at`, nested `depth` levels deep.
    pub(super) fn spend(&mut self, depth: u32, at: usize) -> Result<(), WalkError> {
        let message = match self.try_spend(depth) {
            Some(()) => return Ok(()),
            None if depth > MAX_DEPTH => format!("nesting exceeds the limit of {MAX_DEPTH} levels"),
            None => format!("data exceeds the limit of {} fields", self.max_fields),
        };
        Err(WalkError::beyond_limit(at, message))
    }

    /// Like [`Budget::spend`], without the reason for a failure.
    #[inline]
    pub(super) fn try_spend(&mut self, depth: u32) -> Option<()> {
        self.n_fields += 1;
        (depth <= MAX_DEPTH && self.n_fields <= self.max_fields).then_some(())
    }
}
