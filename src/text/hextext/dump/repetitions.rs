//! Finds the text in which a tool repeats the bytes of a row: the ASCII column of `ngrep -x`, which has
//! no offsets to end its rows, and the further lines of `od -tx1 -c`. It may look like hex or a comment.

use std::{borrow::Cow, ops::Range};

use super::cells::{self, ROW_LEN};
use crate::text::hextext::lex::bytes::{hex_value, line_end, slice};

/// `code` with spaces in place of that text.
pub(in crate::text::hextext) fn blank(code: &[u8]) -> Cow<'_, [u8]> {
    let mut blanked = Cow::Borrowed(code);
    for range in find(code) {
        blanked.to_mut().get_mut(range).unwrap_or_default().fill(b' ');
    }
    blanked
}

pub(in crate::text::hextext) fn find(code: &[u8]) -> Vec<Range<usize>> {
    let mut ranges = Vec::new();
    let (mut at, mut row, mut column) = (0, &[][..], None);
    while at < code.len() {
        let end = line_end(code, at);
        let line_start = at;
        while slice(code, at..end).starts_with(b"> ") {
            at += 2;
        }
        let line = slice(code, at..end);
        let text_end = at + line.trim_ascii_end().len();
        if continues_od_row(row, line) {
            ranges.push(at..text_end);
        } else {
            row = line;
            if let Some(start) = ascii_column(line.trim_ascii_end(), column) {
                column = Some(start);
                // With their quote marks, equal starts of rows would pass for the prefix of a log.
                ranges.push(line_start..at);
                ranges.push(at + start..text_end);
            }
        }
        at = end + 1;
    }
    ranges
}

/// Whether `line` has the cells of `row` in another format, below a blank offset. Without offsets,
/// it must have exactly the characters of a row of hex.
fn continues_od_row(row: &[u8], line: &[u8]) -> bool {
    let content = row.trim_ascii();
    let indent = row.len() - row.trim_ascii_start().len();
    let width = content.iter().take_while(|byte| byte.is_ascii_hexdigit()).count();
    if width == 2 {
        let value =
            |cell: &[u8]| u8::from_str_radix(str::from_utf8(cell.trim_ascii_end()).ok()?, 16).ok();
        let values = content.chunks(4).map(value);
        return values.clone().all(|it| it.is_some())
            && cells::characters_up_to(line, indent.saturating_sub(2)..line.len(), values.len())
                .is_some_and(|it| it.bytes.iter().map(|it| Some(it.0)).eq(values));
    }
    let start = indent + width;
    // In `od -c -tx1`, a row of spaces shows only its offset.
    let has_cells = content.get(width).map_or_else(|| spells_spaces(line), |&next| next == b' ');
    matches!(width, 6 | 7)
        && has_cells
        && line.get(..=start).is_some_and(|margin| margin.trim_ascii().is_empty())
        && (line.len() == row.len() || cells::characters(line, start..line.len()).is_some())
}

/// Whether every cell of `line` is the number of a space, as a byte or in a hex word.
fn spells_spaces(line: &[u8]) -> bool {
    let mut cells = line.split(u8::is_ascii_whitespace);
    cells.all(|cell| matches!(cell, b"" | b"20" | b"32" | b"040" | b"2020" | b"0020"))
}

/// Where `line` repeats its pairs of hex digits exactly. A short row must do so in the `known` column.
fn ascii_column(line: &[u8], known: Option<usize>) -> Option<usize> {
    let (mut rest, mut shown) = (line.trim_ascii_start(), Vec::new());
    while let [high, low, b' ', after @ ..] = rest
        && high.is_ascii_hexdigit()
        && low.is_ascii_hexdigit()
        && shown.len() < ROW_LEN
    {
        let byte = hex_value(*high) << 4 | hex_value(*low);
        shown.push(if matches!(byte, b' '..=b'~') { byte } else { b'.' });
        rest = after.trim_ascii_start();
        if after.starts_with(b" ") && rest == shown.trim_ascii() {
            let start = line.len().checked_sub(shown.trim_ascii_end().len())?;
            if start >= line.len() - after.len() && (shown.len() == ROW_LEN || known == Some(start))
            {
                return Some(start);
            }
        }
    }
    None
}
