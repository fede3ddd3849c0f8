//! Unwraps text embedded in a JSON or log string, such as a dump with `\n` between rows or
//! `b'\\x00'`.
//!
//! Each string is moved onto its own lines with one level of escaping removed; positions still map
//! back to the paste. Byte escapes (`\x00`, `\u0000`) are left for the string parser.

use crate::text::hextext::{
    lex::{
        bytes::{byte, slice},
        scan::{self, ScanMode, StringLiteral},
    },
    normalise::NormalisedText,
};

/// Maximum nesting: enough for a log line inside a container log inside a report.
pub(crate) const MAX_DEPTH: usize = 3;

/// Unwraps one level of the strings in any of `quotes`. Returns `None` if none contains embedded text.
pub(crate) fn unwrap_strings(text: &NormalisedText, quotes: &[u8]) -> Option<NormalisedText> {
    let code = text.bytes();
    memchr::memchr(b'\\', code)?;
    let scan = scan::scan(code, text.substitutions(), ScanMode::CommentsAsText);
    let is_text = |string: &&StringLiteral| {
        quotes.contains(&string.quote)
            && string.closed
            && string.prefix.is_empty()
            && embeds_text(slice(code, string.body.clone()))
    };
    let mut edit = text.edit();
    let mut is_unwrapped = false;
    for string in scan.strings.iter().filter(is_text) {
        is_unwrapped = true;
        edit.replace(string.prefix.end..string.body.start, b"\n");
        let mut at = string.body.start;
        while let Some(len) = memchr::memchr(b'\\', slice(code, at..string.body.end)) {
            at += len;
            let unescaped: &[u8] = match byte(code, at + 1) {
                b'n' => b"\n",
                b't' => b"\t",
                b'r' => b"\r",
                b'"' => b"\"",
                b'\'' if string.quote == b'\'' => b"'",
                b'\\' => b"\\",
                b'/' => b"/",
                _ => {
                    at += 2;
                    continue;
                }
            };
            edit.replace(at..at + 2, unescaped);
            at += 2;
        }
        edit.replace(string.body.end..string.end(), b"\n");
    }
    is_unwrapped.then(|| edit.finish())
}

/// Whether the text has byte escapes at the outer level, in which case `\n` may be data too.
pub(crate) fn has_byte_escapes(text: &NormalisedText) -> bool {
    let code = text.bytes();
    let mut at = 0;
    while let Some(len) = memchr::memchr(b'\\', code.get(at..).unwrap_or_default()) {
        at += len;
        if is_byte_escape(byte(code, at + 1)) {
            return true;
        }
        at += 2;
    }
    false
}

fn is_byte_escape(letter: u8) -> bool {
    matches!(letter, b'x' | b'u' | b'0'..=b'7')
}

/// Whether a string contains an escaped line break or a doubly escaped sequence.
fn embeds_text(body: &[u8]) -> bool {
    let mut at = 0;
    while let Some(len) = memchr::memchr(b'\\', body.get(at..).unwrap_or_default()) {
        at += len;
        match byte(body, at + 1) {
            b'n' => return true,
            b'\\' if byte(body, at + 2) == b'n' => return true,
            b'\\' if is_byte_escape(byte(body, at + 2)) => return true,
            _ => at += 2,
        }
    }
    false
}
