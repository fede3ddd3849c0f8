//! Converts groups of hex digits to bytes.
//!
//! If no group is longer than two digits, each group is one byte. Otherwise all digits are
//! concatenated across groups and lines, since groups can have any size and lines can wrap
//! anywhere; the total must then be even.

use std::ops::Range;

use super::bytes::{byte, hex_value, slice};
use crate::text::hextext::findings::{RawError, RawPart};

/// A token of hex text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Cell {
    /// Digits without their prefix.
    Digits(Range<usize>),
    /// Omitted bytes: their number, if known, and the marker's text offset.
    Gap(Option<u64>, usize),
    /// A blank line.
    Break,
}

/// Decodes the cells. Fails if a digit is missing.
pub(crate) fn join<'a>(
    code: &[u8],
    cells: impl Iterator<Item = &'a Cell> + Clone,
    confidence: u8,
) -> Result<RawPart, RawError> {
    let mut part = RawPart::default();
    let short = widths(cells.clone()).all(|width| width <= 2);
    let mut pending: Option<usize> = None;
    for cell in cells.clone() {
        match cell {
            Cell::Gap(len, at) if pending.is_none() => part.push_gap(*len, *at),
            Cell::Gap(_, at) => return Err(odd_digits_error(code, cells, *at, confidence)),
            Cell::Break => {
                if pending.is_none() {
                    part.breaks.push(part.bytes.len());
                }
            }
            Cell::Digits(range) if short => {
                let value = slice(code, range.clone())
                    .iter()
                    .fold(0, |value, &digit| value << 4 | hex_value(digit));
                part.push(value, range.start);
            }
            Cell::Digits(range) => {
                for at in range.clone() {
                    match pending.take() {
                        None => pending = Some(at),
                        Some(high) => {
                            let value =
                                hex_value(byte(code, high)) << 4 | hex_value(byte(code, at));
                            part.push(value, high);
                        }
                    }
                }
            }
        }
    }
    match pending {
        None => Ok(part),
        Some(at) => Err(odd_digits_error(code, cells, at, confidence)),
    }
}

fn widths<'a>(cells: impl Iterator<Item = &'a Cell>) -> impl Iterator<Item = usize> {
    cells.filter_map(|cell| match cell {
        Cell::Digits(range) => Some(range.len()),
        _ => None,
    })
}

/// Builds the error for an odd digit count, pointing at the first odd-length group or else the last
/// digit.
fn odd_digits_error<'a>(
    code: &[u8],
    cells: impl Iterator<Item = &'a Cell> + Clone,
    last: usize,
    confidence: u8,
) -> RawError {
    let mut digits = 0;
    let mut groups = 0;
    let mut first = None;
    for cell in cells {
        if let Cell::Digits(range) = cell {
            digits += range.len();
            groups += 1;
            if range.len() % 2 == 1 && first.is_none() {
                first = Some(range.clone());
            }
        }
    }
    let found = match &first {
        Some(group) if groups > 1 => {
            let text = slice(code, group.start..group.end.min(group.start + 32));
            format!(
                "an odd number of hex digits ({digits}); the group `{}` has {}",
                String::from_utf8_lossy(text),
                group.len()
            )
        }
        _ => format!("an odd number of hex digits ({digits})"),
    };
    RawError {
        at: first.filter(|_| groups > 1).map_or(last, |group| group.start),
        confidence,
        found,
        expected: "two hex digits for each byte".into(),
    }
}

/// If a word is almost entirely hex, returns the index of its first invalid character.
///
/// Only long words qualify, since many short natural-language words are nearly hex.
pub(crate) fn first_typo(word: &[u8]) -> Option<usize> {
    if word.len() < 16 {
        return None;
    }
    let digits = word.iter().filter(|b| b.is_ascii_hexdigit()).count();
    let decimals = word.iter().filter(|b| b.is_ascii_digit()).count();
    let bad = word.iter().position(|b| !b.is_ascii_hexdigit())?;
    (digits * 10 >= word.len() * 9 && decimals * 4 >= word.len()).then_some(bad)
}

/// Builds the error for a character that is not a hex digit.
pub(crate) fn invalid_digit_error(code: &[u8], at: usize, confidence: u8) -> RawError {
    let bytes = slice(code, at..code.len().min(at + 4));
    let found = bytes.utf8_chunks().next().and_then(|chunk| chunk.valid().chars().next());
    let found = match found {
        Some(char::REPLACEMENT_CHARACTER) => {
            "U+FFFD, which replaces bytes that a text decoder discarded".into()
        }
        Some(c @ ('O' | 'o' | 'l' | 'I')) => format!("the letter `{c}`"),
        Some(c) => format!("`{c}`"),
        None => "a byte that is not a valid character".into(),
    };
    RawError { at, confidence, found, expected: "a hex digit (0-9, a-f)".into() }
}

/// Whether the cells are the groups of a UUID.
pub(crate) fn is_uuid(cells: &[Cell]) -> bool {
    widths(cells.iter()).eq([8, 4, 4, 4, 12])
}

/// Returns the number of digits in a run, and whether it is almost certainly data.
pub(crate) fn assess(code: &[u8], cells: &[Cell]) -> (usize, bool) {
    let mut digits = 0;
    let mut pairs = 0;
    let mut groups = 0;
    let mut letters = 0;
    let mut zeros = false;
    for cell in cells {
        let Cell::Digits(range) = cell else { continue };
        let text = slice(code, range.clone());
        zeros |= digits == 0 && text.starts_with(b"0");
        digits += text.len();
        groups += 1;
        pairs += usize::from(text.len() == 2);
        letters += text.iter().filter(|digit| digit.is_ascii_alphabetic()).count();
    }
    // Require a decimal digit, to exclude words such as `added` and `decade`.
    let hexlike = digits > letters && (zeros || letters > 0);
    let is_certain = !is_uuid(cells)
        && ((digits >= 16 && hexlike)
            || (digits >= 8 && zeros && digits > letters)
            || (pairs >= 4 && pairs == groups));
    (digits, is_certain)
}
