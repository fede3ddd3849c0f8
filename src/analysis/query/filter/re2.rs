//! Compiles the RE2 patterns of CEL's `matches` with the `regex` crate.
//!
//! Unlike that crate, RE2 keeps `\d`, `\s`, `\w` and `\b` to ASCII, and has `\Q...\E`.

use regex::Regex;

pub(super) fn compile(pattern: &str) -> Result<Regex, regex::Error> {
    let mut translated = String::new();
    let mut rest = pattern;
    while let Some((before, escape)) = rest.split_once('\\') {
        translated.push_str(before);
        let mut chars = escape.chars();
        let letter = chars.next();
        rest = chars.as_str();
        // Character classes nest in the `regex` crate, so the ASCII replacements are valid inside
        // brackets too.
        match letter {
            Some('d') => translated.push_str("[0-9]"),
            Some('D') => translated.push_str("[^0-9]"),
            Some('s') => translated.push_str(r"[\t\n\f\r\x20]"),
            Some('S') => translated.push_str(r"[^\t\n\f\r\x20]"),
            Some('w') => translated.push_str("[0-9A-Za-z_]"),
            Some('W') => translated.push_str("[^0-9A-Za-z_]"),
            // Word boundaries keep their backslash, so that inside brackets they remain an error.
            Some('b') if !rest.starts_with('{') => translated.push_str(r"(?-u:\b)"),
            Some('B') => translated.push_str(r"(?-u:\B)"),
            Some('Q') => {
                let (literal, after) = rest.split_once(r"\E").unwrap_or((rest, ""));
                translated.push_str(&regex::escape(literal));
                rest = after;
            }
            other => {
                translated.push('\\');
                translated.extend(other);
            }
        }
    }
    Regex::new(&(translated + rest))
}
