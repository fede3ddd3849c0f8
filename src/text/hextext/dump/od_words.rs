//! Decimal machine words without offsets, as printed by `od -An -t d4` or `-t u2`.
//!
//! The text must contain only such numbers, and they must either be aligned in `od`'s columns or
//! form a complete frame. `od` uses host byte order without indicating it, so both orders become
//! candidates, little-endian first.

use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::bytes::{line_end, slice},
    outcome::Family,
};

/// Minimum number of words, to avoid false positives.
const MIN_WORDS: usize = 3;

/// `(word size in bytes, column width)` for signed and unsigned output.
const COLUMNS: [(usize, usize); 6] = [(2, 7), (2, 6), (4, 12), (4, 11), (8, 21), (8, 21)];

/// A number, with its text offset and its end column.
struct Word {
    value: i128,
    at: usize,
    end: usize,
    /// Index of the number within its line.
    nth: usize,
}

#[derive(Clone, Copy)]
enum ByteOrder {
    Little,
    Big,
}

/// Finds words and returns whether there are any.
pub(crate) fn find(code: &[u8], found: &mut Findings) -> bool {
    let Some(cells) = cells(code).filter(|cells| cells.len() >= MIN_WORDS) else {
        return false;
    };
    // If all numbers fit in a byte, the list parser handles them.
    if cells.iter().all(|cell| (-128..256).contains(&cell.value)) {
        return false;
    }
    let fits = |size: usize| cells.iter().all(|cell| fits_in(size, cell.value));
    let column = COLUMNS.iter().find(|(size, width)| {
        let in_column = |cell: &Word| cell.end == (cell.nth + 1) * width;
        fits(*size) && cells.iter().all(in_column)
    });
    let smallest = [2, 4, 8].into_iter().find(|&size| fits(size));
    let Some(size) = column.map(|(size, _)| *size).or(smallest) else {
        return false;
    };
    let orders =
        [ByteOrder::Little, ByteOrder::Big].map(|order| (order, to_part(&cells, size, order)));
    let is_frame = |(_, part): &(ByteOrder, RawPart)| part.is_frame();
    if column.is_none() && !orders.iter().any(is_frame) {
        return false;
    }
    for (order, part) in orders {
        let (confidence, evidence) = match order {
            ByteOrder::Little => {
                (confidence::LITTLE_ENDIAN_OD_WORDS, "little-endian as od prints it")
            }
            ByteOrder::Big => (confidence::BIG_ENDIAN_OD_WORDS, "big-endian"),
        };
        found.add(RawCandidate {
            family: Family::List,
            notation: "od words",
            is_table: false,
            confidence,
            evidence: format!("each number is a word of {size} bytes, {evidence}"),
            parts: vec![part],
            warnings: Vec::new(),
            comments: Vec::new(),
        });
    }
    true
}

/// Parses all numbers, or returns `None` if the text contains anything else.
fn cells(code: &[u8]) -> Option<Vec<Word>> {
    let mut cells = Vec::new();
    let mut start = 0;
    while start < code.len() {
        let end = line_end(code, start);
        let line = slice(code, start..end);
        let mut nth = 0;
        let mut after = 0;
        for word in line.split(u8::is_ascii_whitespace) {
            let from = after;
            after = from + word.len() + 1;
            if word.is_empty() {
                continue;
            }
            let digits = word.trim_prefix(b"-");
            let is_number = digits.iter().all(u8::is_ascii_digit) && digits.len() <= 20;
            // Padded numbers are hex or octal.
            if !is_number || digits.len() > 1 && digits.starts_with(b"0") {
                return None;
            }
            cells.push(Word {
                value: std::str::from_utf8(word).ok()?.parse().ok()?,
                at: start + from,
                end: from + word.len(),
                nth,
            });
            nth += 1;
        }
        start = end + 1;
    }
    Some(cells)
}

/// Whether a value fits in `size` bytes, signed or unsigned.
fn fits_in(size: usize, value: i128) -> bool {
    let bits = 8 * size as u32;
    (-(1_i128 << (bits - 1))..1_i128 << bits).contains(&value)
}

fn to_part(cells: &[Word], size: usize, order: ByteOrder) -> RawPart {
    let mut part = RawPart::default();
    for cell in cells {
        let bytes = cell.value.to_le_bytes();
        let word = bytes.get(..size).unwrap_or_default().iter();
        match order {
            ByteOrder::Little => word.for_each(|&b| part.push(b, cell.at)),
            ByteOrder::Big => word.rev().for_each(|&b| part.push(b, cell.at)),
        }
    }
    trim_padding(&mut part, size);
    part
}

/// Removes the zeros that pad the last word, if the size prefix shows them to be padding.
fn trim_padding(part: &mut RawPart, size: usize) {
    let Some(declared) = part.bytes.first_chunk().copied().map(u32::from_be_bytes) else {
        return;
    };
    let len = (declared as usize).saturating_add(4);
    let padding = part.bytes.get(len..).unwrap_or_default();
    if (1..size).contains(&padding.len()) && padding.iter().all(|b| *b == 0) {
        part.truncate(len);
    }
}
