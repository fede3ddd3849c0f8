//! Detects the input's character encoding, and whether it is text at all.
//!
//! UTF-16 is recognised by its byte order mark or by consisting only of ASCII. Anything else must
//! be UTF-8, although a long text may contain a few invalid bytes.

use crate::text::hextext::outcome::NotText;

/// Minimum number of characters for UTF-16 without a byte order mark.
const MIN_UTF16_CHARS: usize = 8;

/// Input of several lines is still text with this many control characters, however short it is.
const MAX_STRAYS: usize = 3;

/// Decodes the input as text, or returns the byte that shows it to be binary.
pub(super) fn decode(input: &[u8]) -> Result<String, NotText> {
    if let Some(source) = utf16(input) {
        return Ok(source);
    }
    match std::str::from_utf8(input) {
        Ok(source) => match binary_marker(input) {
            Some(not_text) => Err(not_text),
            None => Ok(source.to_owned()),
        },
        Err(error) => lenient(input, error.valid_up_to()),
    }
}

/// Decodes UTF-16, which PowerShell writes.
fn utf16(input: &[u8]) -> Option<String> {
    let (marked, unit): (_, fn([u8; 2]) -> u16) = match input {
        [0xff, 0xfe, rest @ ..] => (Some(rest), u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => (Some(rest), u16::from_be_bytes),
        [_, 0, ..] => (None, u16::from_le_bytes),
        _ => (None, u16::from_be_bytes),
    };
    let (pairs, odd) = marked.unwrap_or(input).as_chunks::<2>();
    if !odd.is_empty() {
        return None;
    }
    let is_ascii = |unit: u16| matches!(unit, 0x09 | 0x0a | 0x0d | 0x20..=0x7e);
    let is_all_ascii =
        pairs.len() >= MIN_UTF16_CHARS && pairs.iter().all(|pair| is_ascii(unit(*pair)));
    if marked.is_none() && !is_all_ascii {
        return None;
    }
    let text = char::decode_utf16(pairs.iter().map(|pair| unit(*pair)))
        .collect::<Result<String, _>>()
        .ok()?;
    (!text.contains('\0')).then_some(text)
}

fn is_control(byte: u8) -> bool {
    byte < 0x20 && !matches!(byte, b'\t' | b'\n' | b'\r' | 0x07 | 0x08 | 0x0b | 0x0c | 0x1b)
}

/// Returns the control character that shows the input to be binary, even if it is valid UTF-8.
fn binary_marker(input: &[u8]) -> Option<NotText> {
    let at = input.iter().position(|&byte| is_control(byte))?;
    let count = input.iter().filter(|&&byte| is_control(byte)).count();
    // A log may print a few. A single line with a NUL is more likely a PLAIN token.
    let is_rare = count * 200 < input.len();
    let has_lines = input.trim_ascii().contains(&b'\n');
    let is_stray = at >= 16
        && if has_lines { is_rare || count <= MAX_STRAYS } else { is_rare && !input.contains(&0) };
    let byte = input.get(at).copied()?;
    (!is_stray).then_some(NotText { at, byte })
}

/// Decodes almost valid UTF-8 (a Latin-1 comment, a truncated character), or rejects it as binary.
fn lenient(input: &[u8], at: usize) -> Result<String, NotText> {
    let byte = input.get(at).copied().unwrap_or_default();
    let not_text = NotText { at, byte };
    if let Some(found) = binary_marker(input) {
        return Err(found);
    }
    // A message without a NUL is rare, but a fragment such as a varint is not. In text, invalid
    // bytes are few and do not occur at the start.
    let mut text = String::with_capacity(input.len());
    let mut invalid = 0;
    for chunk in input.utf8_chunks() {
        text.push_str(chunk.valid());
        if !chunk.invalid().is_empty() {
            invalid += chunk.invalid().len();
            // Avoid U+FFFD, which is reserved for pastes that were already corrupted.
            text.push('\u{bf}');
        }
    }
    if at < 16 || invalid * 100 > input.len() {
        return Err(not_text);
    }
    Ok(text)
}
