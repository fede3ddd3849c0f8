//! The text of the pop-up that shows one row in full.

use serde::de::IgnoredAny;
use unicode_width::UnicodeWidthStr;

use crate::analysis::model::escape_user_input;

/// Maximum number of characters shown of a value, which suffices for Kafka's default limit of 1 MB
/// as indented JSON.
const MAX_VALUE_CHARS: usize = 4 << 20;

/// What stands for a tab.
const TAB: &str = "    ";

/// Levels of nesting that are indented, so that the text grows only in proportion.
const MAX_INDENT: usize = 16;

/// Each field's name, beside the lines of its text. JSON is indented.
pub(super) fn lines(fields: &[(String, String)]) -> Vec<(String, String)> {
    let width = fields.iter().map(|(name, _)| name.width()).max();
    let width = width.unwrap_or(0) + 2;
    let mut lines = Vec::new();
    for (name, text) in fields {
        let text = displayed(text);
        for (nth, line) in text.lines().enumerate() {
            let name = if nth == 0 { name.as_str() } else { "" };
            lines.push((format!("{name:width$}"), line.to_owned()));
        }
    }
    lines
}

/// The escaped lines of a value with any JSON indented, cut at [`MAX_VALUE_CHARS`].
pub(super) fn displayed(text: &str) -> String {
    let mut value = indented(text).unwrap_or_else(|| text.to_owned());
    if let Some((end, _)) = value.char_indices().nth(MAX_VALUE_CHARS) {
        value.truncate(end);
        value.push('…');
    }
    Vec::from_iter(value.lines().map(|line| escape_user_input(&line.replace('\t', TAB)))).join("\n")
}

/// Indents the JSON object or array that `text` ends with. Only white space changes, so numbers,
/// escapes and repeated members stay as they are.
fn indented(text: &str) -> Option<String> {
    let (prefix, json) = text.split_at(text.find(['{', '['])?);
    if !prefix.is_empty() && json.starts_with('[') {
        return None;
    }
    serde_json::from_str::<IgnoredAny>(json).ok()?;
    let (mut out, mut depth) = (prefix.to_owned(), 0usize);
    let (mut is_in_string, mut previous) = (false, ' ');
    for c in json.chars() {
        if is_in_string {
            out.push(c);
            is_in_string = c != '"' || previous == '\\';
            previous = if previous == '\\' { ' ' } else { c };
        } else if !c.is_whitespace() {
            let (was_opened, closes) = (matches!(previous, '{' | '['), matches!(c, '}' | ']'));
            depth = depth + usize::from(was_opened) - usize::from(closes);
            if previous == ',' || was_opened != closes {
                out.push('\n');
                out.push_str(&"  ".repeat(depth.min(MAX_INDENT)));
            }
            out.push(c);
            out.extend((c == ':').then_some(' '));
            (is_in_string, previous) = (c == '"', c);
        }
    }
    Some(out)
}
