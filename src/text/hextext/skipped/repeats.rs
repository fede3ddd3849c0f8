//! Recognises a line that shows a row's bytes again in another format, as `od -tx1 -c` prints it. It
//! compares the line with the bytes that were read, and shares no rule with the parser of such dumps.

use super::{RADIXES, style::number, words::Word};

/// Whether `line` has a word for each byte of `row`, or for each little-endian number in it.
pub(super) fn is_repeat(line: &[Word<'_>], row: &[u8]) -> bool {
    let is_pair = |word: &Word<'_>, byte: u8| {
        word.text.len() == 2 && number(word.text, 16) == Some(byte.into())
    };
    // The same hex pairs may as well be the next row.
    let is_equal = line.len() == row.len() && line.iter().zip(row).all(|(a, &b)| is_pair(a, b));
    !is_equal && [1, 2, 4, 8].into_iter().any(|width| has_cells(line, row.chunks(width)))
}

fn has_cells<'c>(line: &[Word<'_>], mut cells: impl Iterator<Item = &'c [u8]>) -> bool {
    let mut words = line.iter().peekable();
    // Spaces and punctuation are no words.
    let is_wordless =
        |cell: &[u8]| matches!(cell, [it] if *it == b' ' || it.is_ascii_punctuation());
    cells.all(|cell| words.next_if(|word| spells(word.text, cell)).is_some() || is_wordless(cell))
        && words.next().is_none()
}

/// Whether `word` is the value of `cell`, its character, or the escape or name of one.
fn spells(word: &[u8], cell: &[u8]) -> bool {
    let value = cell.iter().rev().fold(0, |sum, &byte| sum << 8 | i128::from(byte));
    let signed = value - (1 << (8 * cell.len()));
    let is_value = |stated| stated == value || stated == signed;
    RADIXES.into_iter().filter_map(|radix| number(word, radix)).any(is_value)
        || word == cell
        || matches!(cell, [byte] if !byte.is_ascii_graphic()) && number(word, 16).is_none()
}
