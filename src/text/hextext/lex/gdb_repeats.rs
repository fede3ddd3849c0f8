//! gdb's marker for repeated elements: `0x0 <repeats 16 times>`.

use super::bytes::slice;

/// Maximum number of bytes that the repetitions in one paste may expand to.
pub(crate) const MAX_REPEATED_BYTES: usize = 1 << 24;

const PREFIX: &[u8] = b"<repeats ";
const SUFFIX: &[u8] = b" times>";

/// Parses the marker at `at`, after optional whitespace, returning the total element count and the
/// marker's end.
pub(crate) fn at(code: &[u8], at: usize) -> Option<(usize, usize)> {
    let text = slice(code, at..code.len().min(at + 48));
    let inner = text.trim_ascii_start();
    let inner = inner.strip_prefix(PREFIX)?;
    let len = inner.iter().take_while(|b| b.is_ascii_digit()).count();
    let number = std::str::from_utf8(inner.get(..len)?).ok()?.parse().ok()?;
    let after = inner.get(len..)?.strip_prefix(SUFFIX)?;
    Some((number, at + text.len() - after.len()))
}
