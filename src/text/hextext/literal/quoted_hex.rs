//! Hex in quotes: `"00000012"`, `bytes.fromhex("00 00" "00 12")`, `hex2bin('...')`, `X'...'`.
//!
//! Each string value that has only hex digits and separators is one part. Short digit strings are
//! usually port numbers, so they need context that identifies them as hex.

use super::concatenation;
use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate},
    lex::{
        bytes::{byte, line_end, line_start, slice},
        ellipsis,
        hex::{self, Cell},
        scan::{Scan, StringLiteral},
    },
    outcome::Family,
};

struct HexString {
    cells: Vec<Cell>,
    digits: usize,
    /// Whether the context identifies it as hex.
    named: bool,
    label: Option<std::ops::Range<usize>>,
    start: usize,
    end: usize,
}

/// Finds hex in quotes.
pub(crate) fn find(scan: &Scan, found: &mut Findings) {
    let mut values: Vec<HexString> = Vec::new();
    for strings in concatenation::chains(scan) {
        let Some(value) = value(scan, strings, found) else {
            continue;
        };
        match values.last_mut() {
            // `"00", "12"`: a list with one string per byte.
            Some(last)
                if last.digits % 2 == 0 && value.digits <= 2 && adjoins(scan, last, &value) =>
            {
                last.cells.extend(value.cells);
                last.digits += value.digits;
                last.end = value.end;
            }
            _ => values.push(value),
        }
    }
    if are_fields(scan, &values) {
        values = join_fields(values);
    }
    let longest = values.iter().map(|value| value.digits).max().unwrap_or(0);
    values.retain(|value| value.named || value.digits >= 8 || value.digits == longest);
    values.retain(|value| value.digits > 0);
    let named = values.iter().any(|value| value.named);
    let zeros = values.iter().any(|value| starts_with_zeros(scan, value));
    let confidence = match longest {
        16.. if named || zeros => confidence::LONG_MARKED_QUOTED_HEX,
        16.. => confidence::LONG_QUOTED_HEX,
        8.. if named || zeros => confidence::MARKED_QUOTED_HEX,
        8.. => confidence::QUOTED_HEX,
        _ if named => confidence::SHORT_NAMED_QUOTED_HEX,
        _ => confidence::SHORT_QUOTED_HEX,
    };
    let mut parts = Vec::with_capacity(values.len());
    for value in &values {
        match hex::join(&scan.code, value.cells.iter(), confidence) {
            Ok(mut part) => {
                part.label = value.label.clone();
                parts.push(part);
            }
            Err(error) => return found.errors.push(error),
        }
    }
    let strings = parts.len();
    found.add(RawCandidate {
        family: Family::Hex,
        notation: "hex in quotes",
        is_table: false,
        confidence,
        evidence: match strings {
            1 => "hex digits only between the quotes".into(),
            _ => format!("{strings} strings of hex digits only"),
        },
        parts,
        warnings: Vec::new(),
        comments: scan.comments.clone(),
    });
}

/// Whether the values are the fields of one message in Markdown, each in backticks after its name
/// on its own line.
fn are_fields(scan: &Scan, values: &[HexString]) -> bool {
    let on_own_line = |pair: &[HexString]| match pair {
        [left, right] => slice(&scan.code, left.end..right.start).contains(&b'\n'),
        _ => true,
    };
    let is_field = |value: &HexString| {
        byte(&scan.code, value.start) == b'`'
            && value.label.is_some()
            && value.digits.is_multiple_of(2)
    };
    values.len() >= 2
        && values.iter().all(is_field)
        && values.windows(2).all(on_own_line)
        && values.iter().any(|value| (4..8).contains(&value.digits))
}

fn join_fields(values: Vec<HexString>) -> Vec<HexString> {
    let mut values = values.into_iter();
    let Some(mut joined) = values.next() else {
        return Vec::new();
    };
    joined.label = None;
    for value in values {
        joined.cells.extend(value.cells);
        joined.digits += value.digits;
        joined.end = value.end;
    }
    vec![joined]
}

fn adjoins(scan: &Scan, left: &HexString, right: &HexString) -> bool {
    let between = slice(&scan.code, left.end..right.start);
    between.iter().all(|b| b.is_ascii_whitespace() || *b == b',')
}

fn starts_with_zeros(scan: &Scan, value: &HexString) -> bool {
    match value.cells.first() {
        Some(Cell::Digits(range)) => slice(&scan.code, range.clone()).starts_with(b"00"),
        _ => false,
    }
}

fn value(scan: &Scan, strings: &[StringLiteral], found: &mut Findings) -> Option<HexString> {
    let mut cells = Vec::new();
    for string in strings {
        if let Err(bad) = split(&scan.code, string, &mut cells) {
            if let Some(at) = bad {
                found.errors.push(hex::invalid_digit_error(&scan.code, at, confidence::TYPO_ERROR));
            }
            return None;
        }
    }
    let first = strings.first()?;
    let last = strings.last()?;
    // `'0x0'` is a byte as `'0x00'` is.
    let is_byte = first.body.len() == 3 && slice(&scan.code, first.body.clone()).starts_with(b"0x");
    let digits = cells
        .iter()
        .map(|cell| match cell {
            Cell::Digits(range) => range.len() + usize::from(is_byte),
            _ => 0,
        })
        .sum();
    if hex::is_uuid(&cells) {
        return None;
    }
    let named = named(scan, first, last);
    // A short string with an odd digit count is an ordinary number.
    if digits % 2 == 1 && digits < 8 && !named {
        return None;
    }
    Some(HexString {
        cells,
        digits,
        named,
        label: concatenation::label(scan, first),
        start: first.start,
        end: last.end(),
    })
}

/// Whether the context indicates hex: `fromhex(`, `hexHeader =`, `pack('H*'`, `| xxd -r`.
fn named(scan: &Scan, first: &StringLiteral, last: &StringLiteral) -> bool {
    let before = slice(&scan.code, line_start(&scan.code, first.start, 80)..first.start);
    // Limit the length first: one line may be the whole paste and hold many strings.
    let rest = scan.code.get(last.end()..).unwrap_or_default();
    let after = rest.get(..40).unwrap_or(rest);
    let after = slice(after, 0..line_end(after, 0));
    let before = before.to_ascii_lowercase();
    let has = |text: &[u8], mark: &[u8]| memchr::memmem::find(text, mark).is_some();
    has(&before, b"hex") || has(&before, b"h*") || has(after, b"xxd") || {
        matches!(slice(&scan.code, first.prefix.clone()), b"x" | b"X" | b"h")
    }
}

/// Whether a string is hex with an even digit count, and too long to be a word.
pub(super) fn is_hex(code: &[u8], string: &StringLiteral) -> bool {
    let mut cells = Vec::new();
    let digits = |cells: &[Cell]| {
        let widths = cells.iter().map(|cell| match cell {
            Cell::Digits(range) => range.len(),
            _ => 0,
        });
        widths.sum::<usize>()
    };
    split(code, string, &mut cells).is_ok()
        && digits(&cells) >= 8
        && digits(&cells).is_multiple_of(2)
}

/// Splits a string body into cells. Fails if it is not hex, with the offset of the invalid
/// character if it nearly is.
fn split(code: &[u8], string: &StringLiteral, cells: &mut Vec<Cell>) -> Result<(), Option<usize>> {
    let body = slice(code, string.body.clone());
    let mut at = string.body.start;
    if body.starts_with(b"\\x") || body.starts_with(b"0x") || body.starts_with(b"0X") {
        at += 2;
    }
    while at < string.body.end {
        let rest = slice(code, at..string.body.end);
        let len = rest.iter().take_while(|b| b.is_ascii_hexdigit()).count();
        if len > 0 {
            cells.push(Cell::Digits(at..at + len));
            at += len;
            continue;
        }
        if matches!(byte(code, at), b'.' | b'[' | b'(' | b'<' | b'{' | 0xe2)
            && let Some((end, len)) = ellipsis::at(code, at).filter(|it| it.0 <= string.body.end)
        {
            cells.push(Cell::Gap(len, at));
            at = end;
            continue;
        }
        match byte(code, at) {
            b' ' | b'\t' | b'\r' | b'\n' | b':' | b'-' | b',' | b'_' | b'|' => at += 1,
            b'.' => return Err(None),
            _ => {
                let bad = hex::first_typo(body).filter(|_| at > string.body.start);
                return Err(bad.map(|_| at));
            }
        }
    }
    Ok(())
}
