//! Escapes untrusted text so that it is safe to display.

use std::fmt::Write;

use serde::de::IgnoredAny;
use unicode_width::UnicodeWidthChar;

/// Converts bytes to text, escaping everything but printable UTF-8. Control and format characters,
/// which could move the cursor, hide text or change its direction, are always escaped.
pub fn escape(bytes: &[u8]) -> String {
    let mut out = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        push_escaped(&mut out, chunk.valid());
        for byte in chunk.invalid() {
            let _ = write!(out, "\\x{byte:02x}");
        }
    }
    out
}

/// Like [`escape`] for text that is known to be UTF-8.
pub fn escape_str(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    push_escaped(&mut out, text);
    out
}

/// Like [`escape_str`], but leaves double quotes unescaped, for text shown without quotes.
pub fn escape_unquoted(text: &str) -> String {
    escape_str(text).replace("\\\"", "\"")
}

/// Like [`escape_unquoted`], but also leaves backslashes unescaped, for paths and other text
/// that the user typed.
pub fn escape_user_input(text: &str) -> String {
    escape_unquoted(text).replace("\\\\", "\\")
}

/// Like [`escape_unquoted`] for the `start` of a record's key, value or header. If the `whole` is valid
/// JSON, its backslashes are escapes already, and are not doubled.
pub(crate) fn escape_payload(start: &[u8], whole: &[u8]) -> String {
    let text = escape(start).replace("\\\"", "\"");
    let has_escapes = start.contains(&b'\\') && serde_json::from_slice::<IgnoredAny>(whole).is_ok();
    if has_escapes { text.replace("\\\\", "\\") } else { text }
}

/// Escapes the control characters of a whole text, but not its line breaks and tabs.
pub(crate) fn escape_controls(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        if c.is_control() && !matches!(c, '\n' | '\r' | '\t') {
            out.extend(c.escape_unicode());
        } else {
            out.push(c);
        }
    }
    out
}

/// Appends `text`, escaped as by [`escape_str`].
fn push_escaped(out: &mut String, text: &str) {
    if is_plain(text) {
        out.push_str(text);
        return;
    }
    for c in text.chars() {
        match c {
            '\n' => out.push_str("\\n"),
            '\r' => out.push_str("\\r"),
            '\t' => out.push_str("\\t"),
            '"' | '\\' => out.extend(['\\', c]),
            ' '..='~' => out.push(c),
            _ if is_hidden(c) => {
                let _ = write!(out, "\\u{{{:x}}}", u32::from(c));
            }
            _ => out.push(c),
        }
    }
}

/// Whether `text` needs no escaping, either in a terminal or in JSON.
#[inline]
pub(crate) fn is_plain(text: &str) -> bool {
    // No early exit, so that the loop is vectorised.
    text.bytes().fold(true, |plain, byte| {
        plain & matches!(byte, b' '..=b'~') & (byte != b'"') & (byte != b'\\')
    })
}

/// Whether a character is invisible or affects the characters around it.
pub(crate) fn is_hidden(c: char) -> bool {
    c.is_control() || c.width().unwrap_or(0) == 0 || matches!(c, '\u{2028}' | '\u{2029}')
        // Bidirectional formatting characters.
        || matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unquoted_text_keeps_its_quotes() {
        assert_eq!(escape_unquoted("api == \"a\u{1b}\""), "api == \"a\\u{1b}\"");
    }

    #[test]
    fn escapes_terminal_control_characters() {
        assert_eq!(escape(b"a\x1b[2J\"b\\"), "a\\u{1b}[2J\\\"b\\\\");
        assert_eq!(escape(b"\xff\xc3\xa9"), "\\xff\u{e9}");
        assert_eq!(escape_str("\u{202e}x\u{7f}\u{9b}"), "\\u{202e}x\\u{7f}\\u{9b}");
        assert_eq!(escape_str("日本\n"), "日本\\n");
    }
}
