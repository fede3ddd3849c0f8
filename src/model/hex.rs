//! Formats bytes as hex digits.

use std::fmt;

/// Displays bytes as lowercase hex digits.
pub fn hex(bytes: &[u8]) -> impl fmt::Display {
    Hex(move || std::iter::once(bytes))
}

/// Displays a sequence of byte slices as hex, in bounded memory.
pub(super) struct Hex<F>(pub(super) F);

impl<F: Fn() -> I, I: Iterator<Item: AsRef<[u8]>>> fmt::Display for Hex<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = String::new();
        for bytes in self.0() {
            for chunk in bytes.as_ref().chunks(4096) {
                text.clear();
                push_hex(&mut text, chunk);
                f.write_str(&text)?;
            }
        }
        Ok(())
    }
}

/// Appends `bytes` as hex digits; much faster than `write!` per byte.
pub(super) fn push_hex(text: &mut String, bytes: &[u8]) {
    let digit = |nibble: u8| match nibble {
        ..10 => char::from(b'0' + nibble),
        _ => char::from(b'a' - 10 + nibble),
    };
    for byte in bytes {
        text.push(digit(byte >> 4));
        text.push(digit(byte & 0xf));
    }
}
