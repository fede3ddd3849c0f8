//! Groups adjacent string literals that form one value.
//!
//! Joined are juxtaposed literals (`b'..' b'..'`), concatenations (`"..." + "..."`), appends to one
//! variable (`req+='..'`), and strings that gdb splits at a repeated character. Any other comma or
//! word separates two values.

use crate::text::hextext::{
    findings::RawPart,
    lex::{
        bytes::{byte, line_start, slice},
        gdb_repeats,
        scan::{Scan, StringLiteral},
        unescape::{self, EscapeRules},
    },
};

/// The relation between two adjacent strings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Link {
    /// One value.
    Same,
    /// Two values.
    Separate,
}

/// Yields the runs of adjacent strings that form one value.
pub(super) fn chains<'a>(scan: &'a Scan<'_>) -> impl Iterator<Item = &'a [StringLiteral]> {
    scan.strings.chunk_by(|left, right| link(scan, left, right) == Link::Same)
}

/// Like [`chains`], but also joins across variables, and lists of characters such as `'\x00', 't'`.
pub(super) fn chains_with_characters<'a>(
    scan: &'a Scan<'_>,
) -> impl Iterator<Item = &'a [StringLiteral]> {
    scan.strings.chunk_by(|left, right| {
        link(scan, left, right) == Link::Same
            || has_variable_between(scan, left, right)
            || slice(&scan.code, left.end()..right.start).trim_ascii() == b","
                && is_character(scan, left)
                && is_character(scan, right)
    })
}

/// Whether a variable is appended between two strings: `+ topic +`, or `req << topic; req <<`.
pub(super) fn has_variable_between(
    scan: &Scan,
    left: &StringLiteral,
    right: &StringLiteral,
) -> bool {
    let text = slice(&scan.code, left.end()..right.start).trim_ascii();
    if let [b'+', operand @ .., b'+'] = text {
        return operand.iter().any(u8::is_ascii_alphabetic)
            && !operand.iter().any(|b| b",;=".contains(b));
    }
    let statements = text.split(|byte| matches!(byte, b'\n' | b';')).map(<[u8]>::trim_ascii);
    let mut statements = statements.filter(|it| !it.is_empty()).rev();
    let append = statements.next().filter(|it| it.ends_with(b"<<") || it.ends_with(b"+="));
    let mut earlier = statements.peekable();
    append
        .is_some_and(|append| earlier.peek().is_some() && earlier.all(|it| it.starts_with(append)))
}

/// Whether a string encodes exactly one byte.
fn is_character(scan: &Scan, string: &StringLiteral) -> bool {
    // The longest form is `\u{000000}`.
    if string.body.len() > 10 {
        return false;
    }
    let mut part = RawPart::default();
    let read = unescape::append(scan, string.body.clone(), EscapeRules::Common, &mut part);
    read.is_ok() && part.bytes.len() == 1
}

fn link(scan: &Scan, left: &StringLiteral, right: &StringLiteral) -> Link {
    let between = slice(&scan.code, left.end()..right.start);
    let text = between.trim_ascii();
    let joined = text
        .iter()
        .all(|byte| byte.is_ascii_whitespace() || matches!(byte, b'+' | b'.' | b'\\' | b'&'));
    if joined || is_repeated(scan, left, right) {
        return Link::Same;
    }
    // `req+='...'`, `req += "..."`, `export req+=...`
    let appended =
        text.strip_suffix(b"+=").or_else(|| text.strip_suffix(b"<<")).is_some_and(|name| {
            let name = name.trim_ascii();
            let name = name.trim_prefix(b";").trim_ascii_start();
            !name.is_empty()
                && name.len() <= 64
                && name.iter().all(|b| b.is_ascii_alphanumeric() || b"_$ ".contains(b))
        });
    if appended { Link::Same } else { Link::Separate }
}

/// Whether gdb split one value into these strings: `"\000\004", '\000' <repeats 16 times>, "t"`.
fn is_repeated(scan: &Scan, left: &StringLiteral, right: &StringLiteral) -> bool {
    let left_repeat = gdb_repeats::at(&scan.code, left.end());
    let from = left_repeat.map_or(left.end(), |(_, end)| end);
    let between = slice(&scan.code, from..right.start).trim_ascii();
    between == b"," && (left_repeat.is_some() || gdb_repeats::at(&scan.code, right.end()).is_some())
}

/// Returns the label before a string on its line: `reqHex: "`, `response = "`.
pub(super) fn label(scan: &Scan, first: &StringLiteral) -> Option<std::ops::Range<usize>> {
    let before = scan.strings.partition_point(|string| string.start < first.start);
    let before = before.checked_sub(1).and_then(|idx| scan.strings.get(idx));
    let start = line_start(&scan.code, first.start, 160).max(before.map_or(0, StringLiteral::end));
    let text = slice(&scan.code, start..first.start);
    let mark = text.iter().rposition(|byte| matches!(byte, b'=' | b':'))?;
    // `req+=` names the same variable as `req=`.
    let end = if mark > 0 && byte(text, mark - 1) == b'+' { mark - 1 } else { mark };
    let from = text
        .iter()
        .take(end)
        .rposition(|byte| matches!(byte, b',' | b';' | b'{' | b'('))
        .map_or(0, |at| at + 1);
    let words = slice(text, from..end);
    words.iter().any(u8::is_ascii_alphabetic).then_some(start + from..start + end)
}
