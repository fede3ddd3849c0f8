//! Element indexes in debugger and REPL output: `[10] = 0x00`, `10 => 0`, `10 = 0`, `10: 0`, and
//! the row labels of R (`[17]   0   0`) and gdb (`0x404028 <buf+8>:`).
//!
//! The list parser checks that indexes are consecutive.

use super::bytes::{byte, line_start, slice};

/// Maximum digits in an index.
const MAX_DIGITS: usize = 9;
/// Maximum length of the name before a bracketed index.
const MAX_NAME_LEN: usize = 40;

/// Maximum length of a line with an index and its element.
const MAX_LINE_LEN: usize = 80;

/// What an index refers to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum IndexKind {
    Element,
    /// The first element of a row.
    Row,
    /// The memory address of a row's first byte.
    Address,
}

/// A parsed index.
pub(crate) struct ElementIndex {
    pub(crate) value: u64,
    /// Offset of the element, or of the whitespace before it.
    pub(crate) end: usize,
    pub(crate) kind: IndexKind,
}

/// Parses the index at `at`. Less evidence is needed `within` a list.
pub(crate) fn at(code: &[u8], at: usize, within: bool) -> Option<ElementIndex> {
    let here = byte(code, at);
    if here.is_ascii_alphabetic() || here == b'_' {
        return named(code, at);
    }
    let bracket = usize::from(here == b'[');
    let start = at + bracket;
    if let Some(found) = address(code, at) {
        return Some(found);
    }
    let (value, mut end) = value(code, start)?;
    let is_delimited =
        at.checked_sub(1).is_none_or(|at| b" \t\r\n,([{|]".contains(&byte(code, at)));
    if !is_delimited {
        return None;
    }
    if bracket == 1 {
        if byte(code, end) != b']' {
            return None;
        }
        end += 1;
    }
    if let Some(end) = delimiter(code, end, bracket == 1) {
        return Some(ElementIndex { value, end, kind: IndexKind::Element });
    }
    // R labels each row with the index of its first element.
    let before = slice(code, line_start(code, at, 80)..at);
    let is_row = bracket == 1 && matches!(byte(code, end), b' ' | b'\t');
    let is_row = is_row && before.iter().all(u8::is_ascii_whitespace);
    (is_row && (within || value == 1)).then_some(ElementIndex { value, end, kind: IndexKind::Row })
}

/// Whether the line containing `at` and an adjacent line start with consecutive indexes, so that
/// the `=>` at `at` follows an index.
pub(crate) fn is_indexed_line(code: &[u8], at: usize) -> bool {
    let line_index = |start: usize| {
        let text = slice(code, start..code.len().min(start + MAX_LINE_LEN));
        let blanks = text.iter().take_while(|b| matches!(b, b' ' | b'\t')).count();
        let (value, end) = value(code, start + blanks)?;
        delimiter(code, end, false).map(|_| value)
    };
    let start = line_start(code, at, MAX_LINE_LEN);
    let Some(here) = line_index(start) else {
        return false;
    };
    let rest = slice(code, at..code.len().min(at + MAX_LINE_LEN));
    let next = memchr::memchr(b'\n', rest).and_then(|len| line_index(at + len + 1));
    let before = start.checked_sub(1);
    let before = before.and_then(|end| line_index(line_start(code, end, MAX_LINE_LEN)));
    next.is_some_and(|next| Some(next) == here.checked_add(1))
        || before.is_some_and(|before| Some(here) == before.checked_add(1))
}

/// `buf[10] = 0`.
fn named(code: &[u8], at: usize) -> Option<ElementIndex> {
    let name = slice(code, at..code.len().min(at + MAX_NAME_LEN));
    let len = name.iter().take_while(|b| b.is_ascii_alphanumeric() || b"_.->".contains(b)).count();
    if byte(code, at + len) != b'[' {
        return None;
    }
    let (value, end) = value(code, at + len + 1)?;
    let end = delimiter(code, end + 1, true).filter(|_| byte(code, end) == b']')?;
    Some(ElementIndex { value, end, kind: IndexKind::Element })
}

/// Maximum digits in an address.
const MAX_ADDRESS_DIGITS: usize = 16;

/// Parses the address before a row of gdb characters: `0x404028 <buf+8>:<tab>18 '\022'`.
fn address(code: &[u8], at: usize) -> Option<ElementIndex> {
    let text = slice(code, at..code.len().min(at + MAX_LINE_LEN));
    let start = line_start(code, at, MAX_LINE_LEN);
    let len = memchr::memchr(b'\t', text).filter(|_| start == at && text.starts_with(b"0x"))?;
    let label = text.get(..len)?.strip_suffix(b":")?;
    let is_label = label.ends_with(b">") || label.iter().all(u8::is_ascii_alphanumeric);
    let cell = text.get(len + 1..)?;
    let digits = cell.iter().take_while(|b| b.is_ascii_digit() || **b == b'-').count();
    let is_row = is_label && digits > 0 && cell.get(digits..)?.starts_with(b" '");
    let number = text.get(2..2 + MAX_ADDRESS_DIGITS).unwrap_or_default();
    let digits = number.iter().take_while(|b| b.is_ascii_hexdigit()).count();
    let number = std::str::from_utf8(number.get(..digits)?).ok()?;
    is_row.then_some(ElementIndex {
        value: u64::from_str_radix(number, 16).ok()?,
        end: at + len,
        kind: IndexKind::Address,
    })
}

fn value(code: &[u8], at: usize) -> Option<(u64, usize)> {
    // gdb prints indexes in the same radix as the elements.
    if let [b'0', b'x', digits @ ..] = slice(code, at..code.len().min(at + 2 + MAX_DIGITS)) {
        let len = digits.iter().take_while(|b| b.is_ascii_hexdigit()).count();
        let digits = std::str::from_utf8(digits.get(..len)?).ok()?;
        return Some((u64::from_str_radix(digits, 16).ok()?, at + 2 + len));
    }
    let text = slice(code, at..code.len().min(at + MAX_DIGITS + 1));
    let len = text.iter().take_while(|b| b.is_ascii_digit()).count();
    let digits = std::str::from_utf8(text.get(..len)?).ok()?;
    let is_padded = len > 1 && digits.starts_with('0');
    if len > MAX_DIGITS || is_padded {
        return None;
    }
    Some((digits.parse().ok()?, at + len))
}

/// Returns the end of the delimiter between an index and its element.
fn delimiter(code: &[u8], at: usize, in_brackets: bool) -> Option<usize> {
    let text = slice(code, at..code.len().min(at + 8));
    let blanks = text.iter().take_while(|b| **b == b' ').count();
    let at = at + blanks;
    match slice(code, at..at + 2) {
        b"=>" => Some(at + 2),
        b"==" => None,
        [b'=', _] => Some(at + 1),
        // A colon directly after the index, followed by a space: `{ 0: 0, 1: 18 }`.
        [b':', b' '] if blanks == 0 || in_brackets => Some(at + 1),
        _ => None,
    }
}
