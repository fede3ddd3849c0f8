//! Non-panicking access to text by offset, and hex digit values.

use std::ops::Range;

/// The byte at `at`, or 0 past the end. Normalised text never contains a NUL.
pub(crate) fn byte(code: &[u8], at: usize) -> u8 {
    code.get(at).copied().unwrap_or(0)
}

/// The bytes in `range`, or an empty slice if it is out of bounds.
pub(crate) fn slice(code: &[u8], range: Range<usize>) -> &[u8] {
    code.get(range).unwrap_or_default()
}

/// Offset of the end of the line that contains `at`.
pub(crate) fn line_end(code: &[u8], at: usize) -> usize {
    let rest = code.get(at..).unwrap_or_default();
    memchr::memchr(b'\n', rest).map_or(code.len(), |len| at + len)
}

/// Offset of the start of the line that contains `at`, searching back at most `limit` bytes.
pub(crate) fn line_start(code: &[u8], at: usize, limit: usize) -> usize {
    let floor = at.saturating_sub(limit);
    memchr::memrchr(b'\n', slice(code, floor..at)).map_or(floor, |back| floor + back + 1)
}

/// End of the run of letters, digits and underscores at `at`.
pub(crate) fn word_end(code: &[u8], at: usize) -> usize {
    let rest = code.get(at..).unwrap_or_default();
    let len = rest.iter().take_while(|byte| byte.is_ascii_alphanumeric() || **byte == b'_').count();
    at + len
}

/// Decodes two hex digits.
pub(crate) fn hex_pair([high, low]: &[u8; 2]) -> u8 {
    hex_value(*high) << 4 | hex_value(*low)
}

/// The value of a hex digit, or 0 for any other character.
pub(crate) fn hex_value(digit: u8) -> u8 {
    char::from(digit).to_digit(16).unwrap_or(0) as u8
}
