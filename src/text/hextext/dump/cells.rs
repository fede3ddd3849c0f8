//! Decodes the cells of a dump row as bytes or words in a given radix and byte order.

use std::ops::Range;

use crate::text::hextext::lex::{
    bytes::{byte, hex_value, slice},
    unescape,
};

/// The bytes in a full row of most tools.
pub(super) const ROW_LEN: usize = 16;

/// The format of a dump's cells.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CellFormat {
    /// Hex digits in byte order.
    Hex,
    /// Little-endian hex words (`hexdump`, `od -x`, `xxd -e`).
    LittleHex,
    /// Octal bytes.
    Octal,
    /// Little-endian two-byte octal words (`od`).
    OctalWords,
    /// Decimal bytes, signed or not.
    Decimal,
    /// Decimal words of two bytes (`hexdump -d`, `od -d`).
    DecimalWords,
    /// Binary digits.
    Binary,
    /// Characters and escapes, four columns each (`od -c`).
    Characters,
}

/// The numeric formats, in the order they are tried.
pub(super) const CELL_FORMATS: [CellFormat; 7] = [
    CellFormat::Hex,
    CellFormat::LittleHex,
    CellFormat::Octal,
    CellFormat::OctalWords,
    CellFormat::Decimal,
    CellFormat::DecimalWords,
    CellFormat::Binary,
];

/// The bytes of a row.
#[derive(Clone, Debug, Default)]
pub(super) struct DecodedRow {
    /// Each byte with its offset in the text.
    pub(super) bytes: Vec<(u8, usize)>,
    /// For each cell, the cumulative byte count and its end offset in the text. The row can be
    /// split after any cell.
    pub(super) ends: Vec<(usize, usize)>,
    /// Word size: the number of bytes in the first cell.
    pub(super) word: usize,
}

/// Decodes cells up to the first one that does not match the format.
pub(super) fn decode(format: CellFormat, code: &[u8], cells: &[Range<usize>]) -> DecodedRow {
    let mut decoded = DecodedRow::default();
    for cell in cells {
        // The last row of `xxd -e` may consist of a single partial word.
        let is_partial =
            format == CellFormat::LittleHex && cells.len() == 1 && matches!(cell.len(), 2 | 6);
        let format = if is_partial { CellFormat::Hex } else { format };
        let from = decoded.bytes.len();
        if push(format, code, cell, &mut decoded.bytes).is_none() {
            break;
        }
        if is_partial && let Some(piece) = decoded.bytes.get_mut(from..) {
            piece.reverse();
        }
        if decoded.ends.is_empty() {
            decoded.word = decoded.bytes.len();
        }
        decoded.ends.push((decoded.bytes.len(), cell.end));
    }
    decoded
}

fn push(
    format: CellFormat,
    code: &[u8],
    cell: &Range<usize>,
    bytes: &mut Vec<(u8, usize)>,
) -> Option<()> {
    let digits = slice(code, cell.clone());
    match format {
        CellFormat::Hex | CellFormat::LittleHex => {
            let even = digits.len().is_multiple_of(2) && digits.iter().all(u8::is_ascii_hexdigit);
            if !even || (format == CellFormat::LittleHex && !matches!(digits.len(), 4 | 8 | 16)) {
                // The last word of `xxd -e` may be partial.
                if format != CellFormat::LittleHex || !even || digits.len() > 16 || bytes.is_empty()
                {
                    return None;
                }
            }
            let pair =
                |at: usize| (hex_value(byte(code, at)) << 4 | hex_value(byte(code, at + 1)), at);
            let pairs = cell.clone().step_by(2).map(pair);
            if format == CellFormat::Hex {
                bytes.extend(pairs);
            } else {
                bytes.extend(pairs.rev());
            }
        }
        // gdb prints octal with exactly one leading zero instead of padding.
        CellFormat::Octal => {
            let is_octal = digits.len() == 3 || digits.starts_with(b"0") && digits.len() <= 4;
            let value = value(digits, 8, digits.len()).filter(|_| is_octal)?;
            bytes.push((u8::try_from(value).ok()?, cell.start));
        }
        CellFormat::Decimal => {
            let (negative, magnitude) = match digits {
                [b'-', rest @ ..] => (true, rest),
                _ => (false, digits),
            };
            if magnitude.len() > 3 {
                return None;
            }
            let value = u8::try_from(value(magnitude, 10, magnitude.len())?).ok()?;
            bytes.push((if negative { value.wrapping_neg() } else { value }, cell.start));
        }
        CellFormat::OctalWords | CellFormat::DecimalWords => {
            let value = match format {
                CellFormat::OctalWords => value(digits, 8, 6)?,
                // `od` pads a word with spaces.
                _ if slice(code, cell.end.saturating_sub(5)..cell.end).trim_ascii_start()
                    == digits =>
                {
                    value(digits, 10, digits.len())?
                }
                _ => return None,
            };
            let [low, high] = u16::try_from(value).ok()?.to_le_bytes();
            bytes.extend([(low, cell.start), (high, cell.start)]);
        }
        CellFormat::Binary => bytes.push((u8::try_from(value(digits, 2, 8)?).ok()?, cell.start)),
        CellFormat::Characters => return None,
    }
    Some(())
}

fn value(digits: &[u8], radix: u32, len: usize) -> Option<u32> {
    if digits.len() != len || digits.is_empty() {
        return None;
    }
    digits.iter().try_fold(0u32, |value, &digit| {
        value.checked_mul(radix)?.checked_add(char::from(digit).to_digit(radix)?)
    })
}

/// Decodes the four-column cells that `od -c` and `hexdump -c` print after the offset.
pub(super) fn characters(code: &[u8], text: Range<usize>) -> Option<DecodedRow> {
    let mut decoded = DecodedRow { word: 1, ..DecodedRow::default() };
    let trimmed = slice(code, text.clone()).trim_ascii_end();
    // Trailing spaces within a cell count, but the padding of `hexdump`'s last row does not.
    let end = (text.start + trimmed.len().div_ceil(4) * 4).min(text.end);
    // `hexdump -c` prints one extra space after the offset.
    let first = text.start + (end - text.start) % 4;
    for at in (first..end).step_by(4) {
        let cell = slice(code, at..at + 4);
        let value = match cell {
            [b' ', b' ', b' ', c @ 0x20..=0x7e] => *c,
            [b' ', b' ', b'\\', b'0'] => 0,
            [b' ', b' ', b'\\', letter] => unescape::simple(*letter)?,
            [b' ', digits @ ..] => u8::try_from(value(digits, 8, 3)?).ok()?,
            _ => return None,
        };
        decoded.bytes.push((value, at + cell.iter().take_while(|b| **b == b' ').count().min(3)));
        decoded.ends.push((decoded.bytes.len(), at + 4));
    }
    (!decoded.bytes.is_empty()).then_some(decoded)
}

/// Like [`characters`], for a row that is known to have `len` bytes. Its last cells are blank if they
/// are spaces, and may have been trimmed.
pub(super) fn characters_up_to(code: &[u8], text: Range<usize>, len: usize) -> Option<DecodedRow> {
    let is_blank = slice(code, text.clone()).trim_ascii().is_empty();
    let mut decoded =
        if is_blank { DecodedRow::default() } else { characters(code, text.clone())? };
    for n_bytes in decoded.bytes.len() + 1..=len {
        decoded.bytes.push((b' ', text.end.min(text.start + 4 * n_bytes - 1)));
        decoded.ends.push((n_bytes, text.end));
    }
    Some(decoded)
}
