//! Shows strings and bytes, as far as there is room for them.

use std::fmt::Write;

use super::{escape::escape, hex::push_hex, length_note::length_note};
use crate::protocol::event::{Prefix, Value, counted};
use crate::protocol::value_format::interpret::as_text;

/// How long values and field descriptions ("meanings") are truncated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Truncation {
    /// Truncate meanings to 78 characters, and values other than short strings to 64.
    Short,
    /// Truncate values, and fit lines to this width: a field's description fills the rest or is
    /// dropped.
    Fit(usize),
    /// Do not truncate.
    Wide,
}

/// Limit on a value even with [`Truncation::Wide`]: a small batch can decompress to a value of a hundred
/// megabytes, which is useless as one line.
pub(crate) const MAX_WIDE_VALUE_BYTES: usize = 1 << 20;

pub(crate) const MAX_VALUE_CHARS: usize = 64;
pub(super) const MAX_HEX_BYTES: usize = 16;

pub(super) fn string(text: &[u8], prefix: Prefix, truncation: Truncation) -> String {
    let note = length_note(prefix, Some(text.len()));
    match truncation {
        Truncation::Short | Truncation::Fit(_) => {
            // A character is at most 4 bytes, so the rest need not be escaped.
            let start = text.get(..4 * MAX_VALUE_CHARS).unwrap_or(text);
            format!("\"{}\"{note}", ellipsize(escape(start), MAX_VALUE_CHARS))
        }
        Truncation::Wide => match text.get(..MAX_WIDE_VALUE_BYTES) {
            Some(start) if start.len() < text.len() => {
                format!("\"{}\"...{note}", escape(complete_characters(start)))
            }
            _ => format!("\"{}\"{note}", escape(text)),
        },
    }
}

/// Drops an incomplete UTF-8 sequence from the end of `text`.
pub(super) fn complete_characters(text: &[u8]) -> &[u8] {
    match std::str::from_utf8(text) {
        Err(error) if error.error_len().is_none() => {
            text.get(..error.valid_up_to()).unwrap_or(text)
        }
        _ => text,
    }
}

pub(super) fn bytes(bytes: &[u8], prefix: Prefix, truncation: Truncation) -> String {
    if is_quoted(Value::Bytes(bytes, prefix)) {
        return string(bytes, prefix, truncation);
    }
    let limit = match truncation {
        Truncation::Short | Truncation::Fit(_) => MAX_HEX_BYTES,
        Truncation::Wide => MAX_WIDE_VALUE_BYTES,
    };
    let shown = bytes.get(..limit).unwrap_or(bytes);
    let mut text = String::with_capacity(2 * shown.len() + 32);
    if bytes.is_empty() {
        text.push_str("empty");
    } else {
        text.push_str("0x");
        push_hex(&mut text, shown);
    }
    if shown.len() < bytes.len() {
        text.push_str("...");
    }
    match prefix {
        Prefix::None => {
            let _ = write!(text, " ({})", counted(bytes.len(), "byte"));
        }
        _ => text.push_str(&length_note(prefix, Some(bytes.len()))),
    }
    text
}

/// Whether a value is shown as text in quotes.
pub(crate) fn is_quoted(value: Value<'_>) -> bool {
    match value {
        Value::String(..) => true,
        Value::Bytes(bytes, prefix) => prefix != Prefix::None && is_text(bytes),
        _ => false,
    }
}

/// Whether as much of `bytes` as any output shows is text.
fn is_text(bytes: &[u8]) -> bool {
    let bytes = match bytes.get(..MAX_WIDE_VALUE_BYTES) {
        Some(start) => complete_characters(start),
        None => bytes,
    };
    !bytes.is_empty() && as_text(bytes).is_some()
}

/// Truncates to `limit` characters, ending in `...` if anything was removed.
pub(super) fn ellipsize(text: String, limit: usize) -> String {
    if text.len() <= limit || text.chars().count() <= limit {
        return text;
    }
    let mut short: String = text.chars().take(limit - 3).collect();
    short.push_str("...");
    short
}
