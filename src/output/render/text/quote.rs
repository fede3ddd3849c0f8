//! Escapes arbitrary text for HTML, XML, Markdown and CSV.
//!
//! The result cannot terminate its context or affect the text around it. In every format, invisible
//! and control characters are written as `\u{...}`.

use std::fmt::{self, Write};

use crate::analysis::model::is_hidden;

/// Displays text escaped for HTML or XML. It is safe both between tags and in quoted attributes.
pub struct Markup<T>(pub T);

impl<T: AsRef<str>> fmt::Display for Markup<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = self.0.as_ref();
        let mut from = 0;
        for (at, c) in text.char_indices() {
            let reference = match c {
                '&' => "&amp;",
                '<' => "&lt;",
                '>' => "&gt;",
                '"' => "&quot;",
                '\'' => "&#39;",
                // Old parsers treated the backtick as an attribute quote.
                '`' => "&#96;",
                ' '..='~' => continue,
                _ if needs_escape(c) => "",
                _ => continue,
            };
            f.write_str(text.get(from..at).unwrap_or_default())?;
            match reference {
                "" => push_visible(f, c)?,
                reference => f.write_str(reference)?,
            }
            from = at + c.len_utf8();
        }
        f.write_str(text.get(from..).unwrap_or_default())
    }
}

/// A Markdown code span for a table cell, where `|` must be escaped even in code. Outside a table
/// the backslash would be visible.
pub(in crate::output::render) fn markdown_cell(text: &str) -> String {
    markdown_code(text).replace('|', "\\|")
}

/// A Markdown code span, inside which nothing becomes a link, mention or markup.
pub(in crate::output::render) fn markdown_code(text: &str) -> String {
    let text = visible(text).replace('\n', " ");
    if text.is_empty() {
        return text;
    }
    let ticks = "`".repeat(longest_run(&text, '`') + 1);
    // Pad, or a backtick at either end would join the delimiter and a space would be stripped.
    let space = if text.starts_with(['`', ' ']) || text.ends_with(['`', ' ']) { " " } else { "" };
    format!("{ticks}{space}{text}{space}{ticks}")
}

/// Writes `text` as a fenced code block, with a fence longer than any backtick run in it.
pub(in crate::output::render) fn markdown_block(out: &mut dyn Write, text: &str) -> fmt::Result {
    let fence = "`".repeat((longest_run(text, '`') + 1).max(3));
    let end = if text.is_empty() || text.ends_with('\n') { "" } else { "\n" };
    writeln!(out, "{fence}text\n{text}{end}{fence}")
}

/// Quotes text as a CSV field (RFC 4180). Text that a spreadsheet would treat as a formula is
/// prefixed with an apostrophe.
pub fn csv_text(text: &str) -> String {
    let text = visible(text).replace('\n', "\\n");
    // Some spreadsheets also accept the full-width forms.
    let signs = ['=', '+', '-', '@', '\u{ff1d}', '\u{ff0b}', '\u{ff0d}', '\u{ff20}'];
    // Where the list separator is a semicolon, a cell starts after each one, despite the quotes.
    let cells = text.split(';').enumerate().map(|(idx, cell)| {
        let start = match idx {
            0 => cell,
            _ => cell.trim_start_matches(['"', ' ']),
        };
        if start.starts_with(signs) { format!("'{cell}") } else { cell.to_owned() }
    });
    let text = if text.contains(';') || text.starts_with(signs) {
        cells.collect::<Vec<_>>().join(";")
    } else {
        text
    };
    if text.contains(['"', ',', ';']) || text.starts_with(' ') || text.ends_with(' ') {
        format!("\"{}\"", text.replace('"', "\"\""))
    } else {
        text
    }
}

/// Escapes all invisible characters except line feeds.
fn visible(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '\n' => out.push(c),
            // Writing to memory cannot fail.
            _ if needs_escape(c) => drop(push_visible(&mut out, c)),
            _ => out.push(c),
        }
    }
    out
}

fn push_visible(out: &mut dyn Write, c: char) -> fmt::Result {
    write!(out, "\\u{{{:x}}}", u32::from(c))
}

/// Whether a character is invisible or not allowed in HTML or XML.
fn needs_escape(c: char) -> bool {
    is_hidden(c) || u32::from(c) & 0xfffe == 0xfffe || matches!(c, '\u{fdd0}'..='\u{fdef}')
}

/// The length of the longest run of `wanted`.
fn longest_run(text: &str, wanted: char) -> usize {
    let runs = text.split(|c| c != wanted);
    runs.map(|run| run.chars().count()).max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn markup(text: &str) -> String {
        Markup(text).to_string()
    }

    #[test]
    fn markup_cannot_end_an_element_or_attribute() {
        for (text, html) in [
            ("<script>alert(1)</script>", "&lt;script&gt;alert(1)&lt;/script&gt;"),
            ("\" onload=\"x", "&quot; onload=&quot;x"),
            ("' onload='x", "&#39; onload=&#39;x"),
            ("]]>&lt;!--", "]]&gt;&amp;lt;!--"),
            ("a`b", "a&#96;b"),
            ("orders 日本", "orders 日本"),
        ] {
            assert_eq!(markup(text), html);
        }
    }

    #[test]
    fn invisible_characters_are_escaped_in_every_format() {
        let text = "\u{202e}txt\0\u{1b}[2J\u{feff}\u{2066}\u{ffff}";
        let shown = "\\u{202e}txt\\u{0}\\u{1b}[2J\\u{feff}\\u{2066}\\u{ffff}";
        assert_eq!(markup(text), shown);
        assert_eq!(markdown_code(text), format!("`{shown}`"));
        assert_eq!(csv_text(text), shown);
        assert_eq!(markup("a\nb\tc"), "a\\u{a}b\\u{9}c");
    }

    #[test]
    fn markdown_code_cannot_be_ended_by_its_content() {
        for (text, code) in [
            ("", ""),
            ("orders", "`orders`"),
            ("a|b", "`a|b`"),
            ("a`b", "``a`b``"),
            ("``", "``` `` ```"),
            ("<b>@me #1", "`<b>@me #1`"),
        ] {
            assert_eq!(markdown_code(text), code);
        }
        assert_eq!(markdown_cell("a|`b"), "``a\\|`b``");
        let mut block = String::new();
        markdown_block(&mut block, "a\n`````\n```").unwrap();
        assert_eq!(block, "``````text\na\n`````\n```\n``````\n");
        block.clear();
        markdown_block(&mut block, "a\n").unwrap();
        assert_eq!(block, "```text\na\n```\n");
    }

    #[test]
    fn csv_fields_are_quoted_and_never_formulas() {
        for (text, cell) in [
            ("orders", "orders"),
            ("=1+1", "'=1+1"),
            ("@SUM(A1,B1)", "\"'@SUM(A1,B1)\""),
            ("-x", "'-x"),
            ("\u{ff1d}1", "'\u{ff1d}1"),
            ("\t=1", "\\u{9}=1"),
            ("a,\"b\"", "\"a,\"\"b\"\"\""),
            ("a\r\nb", "a\\u{d}\\nb"),
            (" =1", "\" =1\""),
        ] {
            assert_eq!(csv_text(text), cell);
        }
    }
}
