//! Translates the operators and quotes of SQL, Wireshark and shells to CEL, and finds the structure
//! of text that does not parse.

use std::sync::LazyLock;

use regex::{Captures, Regex};

/// A string literal, a two-word operator, a word, or a run of operator characters.
static TOKEN: LazyLock<Option<Regex>> = LazyLock::new(|| {
    let strings = r#""(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'"#;
    Regex::new(&format!(r"{strings}|(?i-u:is not |not in )|[A-Za-z0-9_.:-]+|[=<>!~]+|&+|\|+")).ok()
});

/// `text` with CEL's operators and quotes, and with its last string and brackets closed.
pub(super) fn normalised(text: &str) -> String {
    let mut text = text.trim().to_owned();
    if !text.contains(['"', '\'']) {
        text = text.replace(['“', '”', '‘', '’', '`'], "\"");
    }
    text.extend(scan(&text).1.into_iter().rev());
    let Some(token) = TOKEN.as_ref() else {
        return text;
    };
    let translate = |found: &Captures<'_>| {
        let token = found.get(0).map_or("", |token| token.as_str());
        match token.to_ascii_lowercase().as_str() {
            "=" | "===" | "eq" | "is" => "==",
            "<>" | "!==" | "ne" => "!=",
            "is not " => "!= ",
            "not in " => "not in ",
            "gt" => ">",
            "lt" => "<",
            "=>" | "ge" => ">=",
            "=<" | "le" => "<=",
            "~" | "=~" => " matches ",
            "&" | "and" => "&&",
            "|" | "or" => "||",
            "not" => "!",
            _ => token,
        }
        .to_owned()
    };
    token.replace_all(&text, translate).into_owned()
}

/// `text` with every byte inside a string or brackets replaced by `_`, so offsets are the same.
pub(super) fn top_level(text: &str) -> String {
    scan(text).0
}

/// Returns `text` with the content of strings and brackets masked, and the closing delimiters that
/// `text` lacks, innermost last.
fn scan(text: &str) -> (String, Vec<char>) {
    let mut masked = String::new();
    let mut open = Vec::new();
    let mut is_escaped = false;
    for c in text.chars() {
        let depth = open.len();
        let is_string = matches!(open.last(), Some('"' | '\''));
        match c {
            _ if is_escaped => is_escaped = false,
            '\\' if is_string => is_escaped = true,
            _ if open.last() == Some(&c) => open.truncate(depth - 1),
            _ if is_string => {}
            '"' | '\'' => open.push(c),
            '(' => open.push(')'),
            '[' => open.push(']'),
            '{' => open.push('}'),
            _ => {}
        }
        match depth.min(open.len()) {
            0 => masked.push(c),
            _ => masked.push_str(&"_".repeat(c.len_utf8())),
        }
    }
    (masked, open)
}
