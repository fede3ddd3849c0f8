//! Writes terminal-safe JSON: invisible and control characters become `\uXXXX`.

use std::io;

use serde::Serialize;
use serde_json::{
    Value as Json,
    ser::{Formatter, Serializer},
};

use crate::analysis::model::{is_hidden, is_plain};

/// Writes `value` as JSON on one line. It parses to the same value as plain `serde_json` output,
/// which escapes only C0 controls and so could still manipulate a terminal.
pub fn write_json(out: impl io::Write, value: &impl Serialize) -> serde_json::Result<()> {
    value.serialize(&mut Serializer::with_formatter(out, EscapingFormatter))
}

/// A value as escaped, single-line JSON.
pub(in crate::output::render) fn compact_json(value: &Json) -> String {
    let mut line = Vec::new();
    // Writing to memory cannot fail.
    let _ = write_json(&mut line, value);
    String::from_utf8(line).unwrap_or_default()
}

/// Appends an object member's name and the colon after it.
pub(crate) fn push_name(out: &mut Vec<u8>, name: &str) {
    push_string(out, name);
    out.push(b':');
}

/// The members of the object `first`, followed by those of the object `more`.
pub(crate) fn merged(mut first: Json, more: Json) -> Json {
    if let (Json::Object(first), Json::Object(more)) = (&mut first, more) {
        first.extend(more);
    }
    first
}

/// Appends any JSON value.
pub fn push_json(out: &mut Vec<u8>, value: &Json) {
    // Writing to memory cannot fail.
    let _ = write_json(out, value);
}

/// Appends a JSON string.
#[inline]
pub(in crate::output::render) fn push_string(out: &mut Vec<u8>, text: &str) {
    if is_plain(text) {
        out.push(b'"');
        out.extend_from_slice(text.as_bytes());
        out.push(b'"');
    } else {
        let _ = write_json(out, &text);
    }
}

struct EscapingFormatter;

impl Formatter for EscapingFormatter {
    fn write_string_fragment<W>(&mut self, out: &mut W, fragment: &str) -> io::Result<()>
    where
        W: ?Sized + io::Write,
    {
        // Without an early exit, the loop is vectorised.
        if fragment.bytes().fold(true, |all, byte| all & matches!(byte, b' '..=b'~')) {
            return out.write_all(fragment.as_bytes());
        }
        let mut utf8 = [0; 4];
        let mut utf16 = [0; 2];
        for c in fragment.chars() {
            if is_hidden(c) {
                for unit in c.encode_utf16(&mut utf16) {
                    write!(out, "\\u{unit:04x}")?;
                }
            } else {
                out.write_all(c.encode_utf8(&mut utf8).as_bytes())?;
            }
        }
        Ok(())
    }
}

/// The name of the boolean that marks the member `name` as a figure from partial data.
pub(in crate::output::render) fn partial_member(name: &str) -> String {
    format!("{}_partial", name.trim_suffix("_ms"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn push_string_matches_the_serialiser() {
        for text in ["", "orders", "a\"b\\c", "\u{1b}[2J", "日本\n", "\u{202e}"] {
            let (mut pushed, mut serialised) = (Vec::new(), Vec::new());
            push_string(&mut pushed, text);
            write_json(&mut serialised, &text).unwrap();
            assert_eq!(pushed, serialised);
        }
    }

    #[test]
    fn escapes_control_characters_losslessly() {
        let text = "a\x1b\x7f\u{9b}\u{202e}\u{e0001}日本\"\\";
        let mut line = Vec::new();
        write_json(&mut line, &text).unwrap();
        let line = String::from_utf8(line).unwrap();
        assert_eq!(line, "\"a\\u001b\\u007f\\u009b\\u202e\\udb40\\udc01日本\\\"\\\\\"");
        assert_eq!(serde_json::from_str::<String>(&line).unwrap(), text);
    }
}
