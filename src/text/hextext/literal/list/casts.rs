//! Syntax that marks the following number as a byte: `(byte)`, `byte(`, `std::byte{`, `.byte`,
//! and character literals.

use crate::text::hextext::lex::{
    bytes::{byte, hex_pair, line_start, slice, word_end},
    unescape,
};

/// Functions and constructors that convert a number to a byte.
const CALLS: [&[u8]; 16] = [
    b"byte", b"Byte", b"sbyte", b"uint8", b"int8", b"u8", b"i8", b"char", b"chr", b"Chr", b"CHR",
    b"uint8_t", b"int8_t", b"UInt8", b"Int8", b"Word8",
];

/// Assembler directives that start a line of bytes (case-insensitive).
const DIRECTIVES: [&[u8]; 7] = [b".byte", b".db", b"db", b"dc.b", b"fcb", b".ubyte", b"defb"];

/// Returns the end of the cast at `at`, such as `(byte)`.
pub(super) fn cast(code: &[u8], at: usize) -> Option<usize> {
    let inner = slice(code, at + 1..code.len().min(at + 24));
    let len = memchr::memchr(b')', inner)?;
    let name = inner.get(..len)?.trim_ascii();
    let known: [&[u8]; 9] = [
        b"byte",
        b"sbyte",
        b"char",
        b"unsigned char",
        b"signed char",
        b"uint8_t",
        b"int8_t",
        b"Byte",
        b"u8",
    ];
    known.contains(&name).then_some(at + 1 + len + 1)
}

/// Returns the end of the conversion call at `at`: `byte(`, `std::byte{`, `static_cast<char>(`.
/// `int(` is accepted only after an element index.
pub(super) fn call(code: &[u8], at: usize, is_indexed: bool) -> Option<usize> {
    let mut start = at;
    let mut end = word_end(code, at);
    let mut closing = 0;
    if slice(code, at..end) == b"static_cast" && byte(code, end) == b'<' {
        start = end + 1;
        let name = slice(code, start..code.len().min(start + 24));
        end = start + memchr::memchr(b'>', name)?;
        closing = 1;
    }
    let is_std = slice(code, start..start + 5) == b"std::";
    if is_std {
        start += 5;
        end = end.max(word_end(code, start));
    }
    let name = slice(code, start..end);
    let known = CALLS.contains(&name) || is_indexed && name == b"int";
    let open = end + closing;
    // `[]byte{` opens a list.
    let opens = byte(code, open) == b'(' || is_std && byte(code, open) == b'{';
    (known && opens).then_some(open + 1)
}

/// Returns the end of the assembler byte directive at `at`.
pub(super) fn directive(code: &[u8], at: usize) -> Option<usize> {
    let text = slice(code, at..code.len().min(at + 8));
    let len = text.iter().take_while(|b| b.is_ascii_alphabetic() || **b == b'.').count();
    let word = text.get(..len)?.to_ascii_lowercase();
    let before = slice(code, line_start(code, at, 80)..at).trim_ascii_end();
    let is_first = before.is_empty() || before.ends_with(b":");
    let is_blank = matches!(byte(code, at + len), b' ' | b'\t');
    (is_first && is_blank && DIRECTIVES.contains(&word.as_slice())).then_some(at + len)
}

/// Parses the character literal at `at`, returning its value and end: `'a'`, `'\n'`, `'\x00'`.
pub(super) fn character(code: &[u8], at: usize) -> Option<(u8, usize)> {
    let (value, end) = match (byte(code, at + 1), byte(code, at + 2)) {
        (b'\\', b'x') => {
            let (high, low) = (byte(code, at + 3), byte(code, at + 4));
            if !high.is_ascii_hexdigit() || !low.is_ascii_hexdigit() {
                return None;
            }
            (hex_pair(&[high, low]), at + 5)
        }
        (b'\\', first @ b'0'..=b'7') => {
            let more = slice(code, at + 3..at + 5);
            let more = more.iter().take_while(|b| matches!(b, b'0'..=b'7'));
            let (count, value) = more.fold((0, u16::from(first - b'0')), |(n, value), &digit| {
                (n + 1, value * 8 + u16::from(digit - b'0'))
            });
            (u8::try_from(value).ok()?, at + 3 + count)
        }
        (b'\\', letter @ (b'u' | b'U')) => {
            let is_braced = byte(code, at + 3) == b'{';
            let start = at + 3 + usize::from(is_braced);
            let digits = code.get(start..)?.iter().take(8);
            let end = start + digits.take_while(|b| b.is_ascii_hexdigit()).count();
            let digits = std::str::from_utf8(slice(code, start..end)).ok()?;
            let is_closed = is_braced && letter == b'u' && byte(code, end) == b'}';
            (u8::from_str_radix(digits, 16).ok()?, end + usize::from(is_closed))
        }
        (lead @ 0x80.., next) => (latin1(&[lead, next])?, at + 3),
        (b'\\', letter) => (unescape::simple(letter)?, at + 3),
        (plain @ 0x20..=0x7e, _) => (plain, at + 2),
        _ => return None,
    };
    (byte(code, end) == b'\'').then_some((value, end + 1))
}

/// The value of one UTF-8 character up to U+00FF, which Go, Java and Rust convert to one byte.
pub(super) fn latin1(character: &[u8]) -> Option<u8> {
    let character: char = std::str::from_utf8(character).ok()?.parse().ok()?;
    u8::try_from(character).ok()
}
