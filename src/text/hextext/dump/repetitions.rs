//! Finds the text in which a tool repeats the bytes of a row: the ASCII column of `ngrep -x`, which has
//! no offsets to end its rows, and the further lines of `od -tx1 -c`. It may look like hex or a comment.

use std::{borrow::Cow, ops::Range};

use super::cells::{self, CELL_FORMATS, ROW_LEN};
use crate::text::hextext::lex::bytes::{hex_value, line_end, slice};

/// Replaces the repetitions in `code` with spaces, so that offsets are preserved.
pub(in crate::text::hextext) fn blank(code: &[u8]) -> Cow<'_, [u8]> {
    let mut blanked = Cow::Borrowed(code);
    for range in find(code) {
        blanked.to_mut().get_mut(range).unwrap_or_default().fill(b' ');
    }
    blanked
}

fn find(code: &[u8]) -> Vec<Range<usize>> {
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
        && (cells::characters(line, start..line.len()).is_some()
            || line.len() == row.len() && !may_continue(row, line, start))
}

/// Whether `line` may be the next bytes of a wrapped `row`: it has hex in the same columns from `start`,
/// and is not the same bytes in another format.
fn may_continue(row: &[u8], line: &[u8], start: usize) -> bool {
    let cells = hex_cells(row, start);
    if cells.is_empty() || !hex_cells(line, start).starts_with(&cells) {
        return false;
    }
    let (above, own) = (readings(row, &cells), readings(line, &cells));
    above == own || !above.iter().any(|bytes| own.contains(bytes))
}

/// The equally wide groups of hex digits with which `line` continues from `start`.
fn hex_cells(line: &[u8], start: usize) -> Vec<Range<usize>> {
    let (mut cells, mut at) = (Vec::<Range<usize>>::new(), start);
    for word in slice(line, start..line.len()).split(u8::is_ascii_whitespace) {
        if !word.is_empty() {
            let has_width = cells.first().is_none_or(|first| first.len() == word.len());
            if !has_width || !word.iter().all(u8::is_ascii_hexdigit) {
                break;
            }
            cells.push(at..at + word.len());
        }
        at += word.len() + 1;
    }
    cells
}

/// The bytes of the cells of a line, in each format that fits them all.
fn readings(line: &[u8], words: &[Range<usize>]) -> Vec<Vec<u8>> {
    let numbers = CELL_FORMATS.into_iter().map(|format| cells::decode(format, line, words));
    numbers
        .filter(|row| row.ends.len() == words.len())
        .map(|row| row.bytes.iter().map(|&(byte, _)| byte).collect())
        .collect()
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
