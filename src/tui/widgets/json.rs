//! Lays JSON text out in lines. Only white space changes, so numbers, escapes and repeated members stay as
//! they are.

use serde::de::IgnoredAny;
use unicode_width::UnicodeWidthStr;

use crate::analysis::model::escape_user_input;
use crate::output::render::wrap_anywhere;

/// Levels of nesting that are indented, so that the text grows only in proportion.
const MAX_INDENT: usize = 16;

/// The escaped lines of `json`, which may lack its end. It is indented if it then fits whole into `width`
/// and `height`, and otherwise breaks between members.
pub(crate) fn fitted(json: &str, width: usize, height: usize) -> Vec<String> {
    let lines = Vec::from_iter(indented(json).unwrap_or_default().lines().map(escape_user_input));
    if (1..=height).contains(&lines.len()) && lines.iter().all(|line| line.width() <= width) {
        return lines;
    }
    let mut lines: Vec<String> = Vec::new();
    // No string has a line break, so those of pretty-printed JSON are mere white space.
    let json = String::from_iter(json.lines().map(str::trim_ascii));
    for member in members(&json).map(escape_user_input) {
        match lines.last_mut() {
            Some(last) if last.width() + member.width() <= width => last.push_str(&member),
            _ => lines.extend(wrap_anywhere(member.trim_start(), width)),
        }
    }
    lines
}

/// Splits `json` after each comma that is not in a string.
fn members(json: &str) -> impl Iterator<Item = &str> {
    let (mut is_in_string, mut is_escaped) = (false, false);
    json.split_inclusive(move |c| {
        is_in_string ^= c == '"' && !is_escaped;
        is_escaped = c == '\\' && !is_escaped;
        c == ',' && !is_in_string
    })
}

/// Indents the JSON object or array that `text` ends with.
pub(crate) fn indented(text: &str) -> Option<String> {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_is_indented_only_if_it_fits_whole() {
        let json = r#"{"id":1234567,"note":"a\",b","at":17}"#;
        assert_eq!(fitted(json, 24, 5).len(), 5);
        assert_eq!(fitted(json, 24, 4), [r#"{"id":1234567,"#, r#""note":"a\",b","at":17}"#]);
        assert_eq!(
            fitted(r#"{"id":1234567,"count":12"#, 16, 9),
            [r#"{"id":1234567,"#, r#""count":12"#]
        );
        assert_eq!(fitted("{\n  \"a\": 1,\n  \"b\": 2\n}", 8, 2), [r#"{"a": 1,"#, r#""b": 2}"#]);
    }
}
