//! Syntax highlighting for JSON-like text. Other text passes through unhighlighted and unchanged.

use std::fmt;

use crate::output::render::text::Markup;

/// The syntactic class of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TokenKind {
    Plain,
    /// A string followed by a colon.
    Key,
    String,
    /// A number, keyword or type name.
    Word,
    Comment,
}

impl TokenKind {
    fn class(self) -> Option<&'static str> {
        match self {
            TokenKind::Plain => None,
            TokenKind::Key => Some("k"),
            TokenKind::String => Some("s"),
            TokenKind::Word => Some("w"),
            TokenKind::Comment => Some("o"),
        }
    }
}

/// Writes a highlighted code block; `label` is its accessible name.
pub fn code(out: &mut dyn fmt::Write, label: &str, text: &str) -> fmt::Result {
    write!(
        out,
        "<pre class=\"code\" tabindex=\"0\" role=\"region\" aria-label=\"{}\">",
        Markup(label)
    )?;
    let mut lines = text.trim_end().lines().peekable();
    while let Some(line) = lines.next() {
        for (kind, token) in tokens(line) {
            match kind.class() {
                Some(class) => write!(out, "<span class=\"{class}\">{}</span>", Markup(token))?,
                None => write!(out, "{}", Markup(token))?,
            }
        }
        if lines.peek().is_some() {
            writeln!(out)?;
        }
    }
    writeln!(out, "</pre>")
}

/// Splits a line into tokens.
fn tokens(line: &str) -> Vec<(TokenKind, &str)> {
    let mut tokens = Vec::new();
    let mut rest = line;
    while let Some(first) = rest.chars().next() {
        let (kind, len) = match first {
            '"' => {
                let len = string_len(rest);
                let after = rest.get(len..).unwrap_or_default();
                let kind = if after.trim_start().starts_with(':') {
                    TokenKind::Key
                } else {
                    TokenKind::String
                };
                (kind, len)
            }
            '/' if rest.starts_with("//") => (TokenKind::Comment, rest.len()),
            c if is_word(c) => {
                let len = rest.find(|c| !is_word(c)).unwrap_or(rest.len());
                (TokenKind::Word, len)
            }
            _ => {
                let starts = |(at, c): (usize, char)| {
                    let after = rest.get(at..).unwrap_or_default();
                    (c == '"' || is_word(c) || after.starts_with("//")).then_some(at)
                };
                let len = rest.char_indices().skip(1).find_map(starts);
                (TokenKind::Plain, len.unwrap_or(rest.len()))
            }
        };
        let (token, after) = rest.split_at_checked(len).unwrap_or((rest, ""));
        tokens.push((kind, token));
        rest = after;
    }
    tokens
}

fn is_word(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '-' | '.' | '_' | '+')
}

/// The length of the quoted string at the start of `line`, or of the line if it is unterminated.
fn string_len(line: &str) -> usize {
    let mut is_escaped = false;
    for (at, c) in line.char_indices().skip(1) {
        match c {
            '"' if !is_escaped => return at + 1,
            '\\' => is_escaped = !is_escaped,
            _ => is_escaped = false,
        }
    }
    line.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_cover_the_whole_line() {
        for line in [
            r#"  { "name": "Topics", "type": "[]string", "about": "Say \"x\" // no comment." },"#,
            r#"  "validVersions": "0-5", // trailing "text""#,
            r#""open"#,
            "/ é-1.5e3 / //",
            "",
        ] {
            let joined: String = tokens(line).into_iter().map(|(_, token)| token).collect();
            assert_eq!(joined, line);
        }
    }

    #[test]
    fn classifies_keys_strings_words_and_comments() {
        let kinds: Vec<_> = tokens(r#"{ "a": "b", "c" : -1, true } // "d""#)
            .into_iter()
            .filter(|(kind, _)| *kind != TokenKind::Plain)
            .collect();
        assert_eq!(
            kinds,
            [
                (TokenKind::Key, "\"a\""),
                (TokenKind::String, "\"b\""),
                (TokenKind::Key, "\"c\""),
                (TokenKind::Word, "-1"),
                (TokenKind::Word, "true"),
                (TokenKind::Comment, "// \"d\""),
            ]
        );
    }

    #[test]
    fn code_is_escaped() {
        let mut out = String::new();
        code(&mut out, "a", "\"</pre><script>\": <b>\n").unwrap();
        assert!(!out.contains("<script>") && !out.contains("<b>"), "{out}");
    }
}
