//! Notes without a comment marker beside the rows of a list: `12, size ends`, `107, 'k'`.

use std::ops::Range;

use super::List;
use super::casts::{call, cast, character};
use crate::text::hextext::lex::bytes::{byte, line_start, slice, word_end};

/// Maximum length of a note, and of the row before it.
const MAX_LEN: usize = 200;

/// Returns the end of the note that follows `separator`, the text after the list's last element.
pub(super) fn end(code: &[u8], list: &List, separator: Range<usize>) -> Option<usize> {
    let at = separator.end;
    let first = byte(code, at);
    let may_start = first.is_ascii_alphabetic() || b"('\":|=<".contains(&first) || first >= 0x80;
    if list.elements == 0 || !may_start || !matches!(byte(code, at - 1), b' ' | b'\t') {
        return None;
    }
    let between = slice(code, separator.clone());
    let has_comma = between.trim_ascii() == b",";
    let is_separated = has_comma || between.trim_ascii().is_empty() && list.open.is_some();
    if !is_separated || between.contains(&b'\n') {
        return None;
    }
    let rest = slice(code, at..code.len().min(at + MAX_LEN));
    let len = memchr::memchr(b'\n', rest).or((rest.len() < MAX_LEN).then_some(rest.len()))?;
    let note = slice(rest, 0..len).trim_ascii_end();
    let row_start = line_start(code, separator.start, MAX_LEN);
    let is_row = list.open.is_some_and(|open| open >= row_start)
        || starts_with_number(slice(code, row_start..at));
    let next = slice(code, at + len..code.len().min(at + len + MAX_LEN)).trim_ascii_start();
    let is_last = matches!(next, [] | [b']' | b'}' | b')', ..]);
    let is_continued = starts_with_number(next) || is_last && list.notes > 0;
    (is_row && is_continued && !is_code(code, at..at + note.len(), list, has_comma))
        .then_some(at + len)
}

fn starts_with_number(text: &[u8]) -> bool {
    matches!(text.trim_ascii_start(), [b'0'..=b'9', ..] | [b'-', b'0'..=b'9', ..])
}

/// Whether the text is more elements or the end of the list rather than a note.
fn is_code(code: &[u8], range: Range<usize>, list: &List, has_comma: bool) -> bool {
    let (at, text) = (range.start, slice(code, range.clone()));
    let count = |set: &[u8]| text.iter().filter(|byte| set.contains(byte)).count();
    let word = slice(code, at..word_end(code, at));
    let is_element = match byte(code, at) {
        // A character is a note if it repeats the number before it.
        b'\'' => character(code, at).is_some_and(|(value, end)| {
            !has_comma || end < range.end || list.part.bytes.last() != Some(&value)
        }),
        b'(' => cast(code, at).is_some(),
        b'<' => text.starts_with(b"<repeats"),
        _ => {
            call(code, at, false).is_some()
                || text.starts_with(b"b'")
                || word.len() == 2 && word.iter().all(u8::is_ascii_hexdigit)
        }
    };
    is_element || text.ends_with(b",") || count(b")]}") > count(b"([{")
}
