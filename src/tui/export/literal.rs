//! Writes bytes as hex or as a literal of a programming language.

use crate::analysis::model::hex;

/// Bytes in each line of a list: half a row of the grid.
const LIST_LINE_BYTES: usize = 8;

/// Bytes in each line of a Python literal: a row of the grid.
const STRING_LINE_BYTES: usize = 16;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Notation {
    Hex,
    C,
    Go,
    Rust,
    Java,
    Python,
}

impl Notation {
    pub(super) fn name(self) -> &'static str {
        match self {
            Notation::Hex => "hex",
            Notation::C => "a C array",
            Notation::Go => "a Go literal",
            Notation::Rust => "a Rust literal",
            Notation::Java => "a Java literal",
            Notation::Python => "a Python literal",
        }
    }

    /// Hex is one word. A literal is one expression, wrapped into indented lines if it is long.
    pub(super) fn format(self, bytes: &[u8]) -> String {
        let plain = |byte: &u8| format!("0x{byte:02x}");
        match self {
            Notation::Hex => hex(bytes).to_string(),
            Notation::C => list("{ ", bytes, plain, " }"),
            Notation::Go => list("[]byte{", bytes, plain, "}"),
            Notation::Rust => list("[", bytes, |byte| format!("0x{byte:02x}u8"), "]"),
            Notation::Java => list("new byte[] { ", bytes, signed, " }"),
            Notation::Python if bytes.len() <= STRING_LINE_BYTES => byte_string(bytes),
            Notation::Python => {
                let lines: Vec<String> = bytes.chunks(STRING_LINE_BYTES).map(byte_string).collect();
                format!("(\n    {}\n)", lines.join("\n    "))
            }
        }
    }
}

fn list(open: &str, bytes: &[u8], element: fn(&u8) -> String, close: &str) -> String {
    let line = |bytes: &[u8]| bytes.iter().map(element).collect::<Vec<_>>().join(", ");
    if bytes.len() <= LIST_LINE_BYTES {
        return format!("{open}{}{close}", line(bytes));
    }
    let lines: Vec<String> = bytes.chunks(LIST_LINE_BYTES).map(line).collect();
    // Go requires the trailing comma, and the other languages allow it.
    format!("{}\n    {},\n{}", open.trim_end(), lines.join(",\n    "), close.trim_start())
}

/// Java's bytes are signed.
fn signed(byte: &u8) -> String {
    match byte {
        0x80.. => format!("(byte) 0x{byte:02x}"),
        _ => format!("0x{byte:02x}"),
    }
}

fn byte_string(bytes: &[u8]) -> String {
    let escapes: Vec<String> = bytes.iter().map(|byte| format!("\\x{byte:02x}")).collect();
    format!("b\"{}\"", escapes.concat())
}
