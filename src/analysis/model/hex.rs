//! Formats bytes as hex digits.

use std::fmt;

/// Bytes formatted at a time, in a buffer on the stack.
const CHUNK_LEN: usize = 256;

/// Displays bytes as lowercase hex digits.
pub fn hex(bytes: &[u8]) -> impl fmt::Display {
    Hex(move || std::iter::once(bytes))
}

/// Displays a sequence of byte slices as hex, in bounded memory.
pub(super) struct Hex<F>(pub(super) F);

impl<F: Fn() -> I, I: Iterator<Item: AsRef<[u8]>>> fmt::Display for Hex<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut pairs = [[0; 2]; CHUNK_LEN];
        for bytes in self.0() {
            for chunk in bytes.as_ref().chunks(CHUNK_LEN) {
                for (pair, &byte) in pairs.iter_mut().zip(chunk) {
                    *pair = digits(byte);
                }
                let text = pairs.get(..chunk.len()).unwrap_or_default().as_flattened();
                f.write_str(str::from_utf8(text).map_err(|_| fmt::Error)?)?;
            }
        }
        Ok(())
    }
}

/// Appends `bytes` as hex digits; much faster than `write!` per byte.
pub(super) fn push_hex(text: &mut String, bytes: &[u8]) {
    text.extend(bytes.iter().flat_map(|&byte| digits(byte)).map(char::from));
}

fn digits(byte: u8) -> [u8; 2] {
    let digit = |nibble: u8| match nibble {
        ..10 => b'0' + nibble,
        _ => b'a' - 10 + nibble,
    };
    [digit(byte >> 4), digit(byte & 0xf)]
}
