//! Integer literals of programming languages and assemblers: `0x1f`, `&H1F`, `$1F`, `#x1F`,
//! `16#1F#`, `1Fh`, `8'h1f`, `0b101`, `0o22`, `31`, with an optional type suffix (`31u8`,
//! `0x1fuy`).
//!
//! The caller checks the context and whether the value fits in a byte.

use std::ops::Range;

use super::bytes::{byte, slice, word_end};

/// The value of a literal.
pub(crate) enum Number {
    /// The text range of hex digits.
    Digits(Range<usize>),
    /// A value in another base.
    Value(u64),
    /// A decimal value, and its digits.
    Decimal(u64, Range<usize>),
}

/// A parsed literal and its suffix.
pub(crate) struct Literal {
    pub(crate) number: Number,
    /// Offset just past the suffix.
    pub(crate) end: usize,
    /// Whether the suffix denotes a byte type.
    pub(crate) typed: bool,
    /// Whether it is decimal with a `y` suffix: an F# signed byte, or a number of years.
    pub(crate) years: bool,
}

/// Hexadecimal prefixes.
const HEX_PREFIXES: [&[u8]; 11] =
    [b"0x", b"0X", b"&H", b"&h", b"#x", b"#X", b"#$", b"$", b"16#", b"16r", b"8'h"];

/// Prefixes for other radixes.
const RADIX_PREFIXES: [(&[u8], u32); 12] = [
    (b"0b", 2),
    (b"0B", 2),
    (b"#b", 2),
    (b"2#", 2),
    (b"8'b", 2),
    (b"&B", 2),
    (b"0o", 8),
    (b"0O", 8),
    (b"#o", 8),
    (b"8#", 8),
    (b"&O", 8),
    (b"8'd", 10),
];

/// Suffixes that do not denote a byte type.
const SUFFIXES: [&[u8]; 7] = [b"", b"u", b"U", b"L", b"l", b"UL", b"ul"];

/// Suffixes of bytes: Rust, F#, Nim.
const BYTE_SUFFIXES: [&[u8]; 6] = [b"u8", b"i8", b"_u8", b"_i8", b"uy", b"y"];

/// Reads the number at `at`.
pub(crate) fn read(code: &[u8], at: usize) -> Option<Literal> {
    let rest = slice(code, at..code.len().min(at + 4));
    if let Some(prefix) = HEX_PREFIXES.iter().find(|prefix| rest.starts_with(prefix)) {
        let start = at + prefix.len();
        let len = digits(code, start, 16);
        // `$` has many meanings, so require exactly two digits after it.
        let is_byte = !prefix.ends_with(b"$") || len == 2;
        return is_byte.then(|| suffixed(code, start, len, Number::Digits))?;
    }
    if let Some((prefix, radix)) =
        RADIX_PREFIXES.iter().find(|(prefix, _)| rest.starts_with(prefix))
    {
        let start = at + prefix.len();
        let found = suffixed(code, start, digits(code, start, *radix), |range| {
            Number::Value(value(code, range, *radix))
        });
        // `0b1h`, which is hex, begins like a binary number.
        return found.or_else(|| assembler(code, at));
    }
    let decimal = suffixed(code, at, digits(code, at, 10), |range| {
        Number::Decimal(value(code, range.clone(), 10), range)
    });
    decimal.or_else(|| assembler(code, at))
}

/// Reads MASM and NASM hex such as `0FFh`. The leading zero is often omitted.
pub(crate) fn assembler(code: &[u8], at: usize) -> Option<Literal> {
    let end = word_end(code, at);
    let word = slice(code, at..end);
    let [digits @ .., b'h' | b'H'] = word else {
        return None;
    };
    let is_hex = digits.iter().all(u8::is_ascii_hexdigit);
    // The zero that precedes a letter is not a nibble.
    let zero = usize::from(digits.len() == 3 && digits.starts_with(b"0"));
    (is_hex && matches!(digits.len() - zero, 1..=2)).then(|| Literal {
        number: Number::Digits(at + zero..end - 1),
        end,
        typed: false,
        years: false,
    })
}

fn suffixed(
    code: &[u8],
    start: usize,
    len: usize,
    number: impl FnOnce(Range<usize>) -> Number,
) -> Option<Literal> {
    if len == 0 {
        return None;
    }
    let after = start + len;
    let mut end = word_end(code, after);
    let suffix = slice(code, after..end);
    let mut typed = BYTE_SUFFIXES.contains(&suffix);
    if !typed && !SUFFIXES.contains(&suffix) {
        return None;
    }
    // Nim sets off its suffix with `'`; Ada and Visual Basic have a closing delimiter.
    match slice(code, end..end + 3) {
        b"'u8" | b"'i8" => {
            typed = true;
            end += 3;
        }
        [b'#' | b'&', ..] | [b'#' | b'&'] if suffix.is_empty() => {
            let opened = slice(code, start.saturating_sub(3)..start);
            let closes = match byte(code, end) {
                b'#' => opened.ends_with(b"#"),
                _ => opened.ends_with(b"&H") || opened.ends_with(b"&h"),
            };
            end += usize::from(closes);
        }
        _ => {}
    }
    let conversion = conversion(code, end);
    typed |= conversion > 0;
    end += conversion;
    let number = number(start..after);
    Some(Literal {
        years: suffix == b"y" && matches!(number, Number::Decimal(..)),
        number,
        end,
        typed,
    })
}

fn digits(code: &[u8], at: usize, radix: u32) -> usize {
    let rest = code.get(at..).unwrap_or_default();
    rest.iter().take_while(|&&digit| char::from(digit).is_digit(radix)).count()
}

/// Parses digits, saturating on overflow: the result is still a number, though not a byte.
fn value(code: &[u8], range: Range<usize>, radix: u32) -> u64 {
    let text = std::str::from_utf8(slice(code, range)).unwrap_or_default();
    u64::from_str_radix(text, radix).unwrap_or(u64::MAX)
}

/// Length of the byte conversion at `at`, as in `0x86.toByte()`; 0 if there is none.
fn conversion(code: &[u8], at: usize) -> usize {
    let known: [&[u8]; 6] =
        [b".toByte()", b".toUByte()", b".toByte", b".byteValue()", b" as u8", b" as i8"];
    let rest = slice(code, at..code.len().min(at + 16));
    let found = known.iter().find(|call| rest.starts_with(call));
    found.map_or(0, |call| call.len())
}
