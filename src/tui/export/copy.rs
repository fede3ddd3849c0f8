//! Formats the selected field or the message for the clipboard.

use std::fmt::{self, Write};

use super::osc52::MAX_CLIPBOARD_BYTES;
use crate::analysis::model::{Truncation, Wording, escape, json_message, node_text};
use crate::message::tree::Tree;
use crate::output::render::{Palette, Parts, message, write_json};
use crate::protocol::event::Value;
use crate::tui::message::OpenMessage;

/// A format that can be copied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CopyFormat {
    Value,
    Path,
    /// The selected field as hex. The other notations of bytes are of the whole message.
    FieldHex,
    Hex,
    C,
    Go,
    Rust,
    Java,
    Python,
    Json,
    Annotated,
}

/// The copy menu: shortcut, format and label.
pub(crate) const COPY_MENU: [(char, CopyFormat, &str); 11] = [
    ('m', CopyFormat::Hex, "message as hex"),
    ('v', CopyFormat::Value, "field value"),
    ('p', CopyFormat::Path, "field path"),
    ('h', CopyFormat::FieldHex, "field bytes as hex"),
    ('c', CopyFormat::C, "message as a C array"),
    ('g', CopyFormat::Go, "message as a Go literal"),
    ('r', CopyFormat::Rust, "message as a Rust literal"),
    ('a', CopyFormat::Java, "message as a Java literal"),
    ('y', CopyFormat::Python, "message as a Python literal"),
    ('n', CopyFormat::Json, "message as JSON"),
    ('t', CopyFormat::Annotated, "message as annotated text"),
];

/// Formats the entry in row `row` of the copy menu. Returns the text and a confirmation.
///
/// # Errors
/// The selection cannot be copied in that format, or is too large.
pub(crate) fn copy(message: &OpenMessage, row: usize) -> Result<(String, String), String> {
    let &(_, format, label) = COPY_MENU.get(row).ok_or("nothing to copy")?;
    confirmed(text(message, format)?, label)
}

/// Returns `text`, which `label` describes, and a confirmation that it was copied.
///
/// # Errors
/// The text is too large.
pub(crate) fn confirmed(text: String, label: &str) -> Result<(String, String), String> {
    if text.len() > MAX_CLIPBOARD_BYTES {
        return Err(format!(
            "{} bytes exceed the terminal clipboard limit of {MAX_CLIPBOARD_BYTES}; save to a \
             file instead",
            text.len()
        ));
    }
    // "Sent", not "copied": terminals do not acknowledge OSC 52.
    let n_chars = text.chars().count();
    let notice = format!("sent the {label} to the terminal's clipboard, {n_chars} characters");
    Ok((text, notice))
}

fn text(message: &OpenMessage, format: CopyFormat) -> Result<String, &'static str> {
    match format {
        CopyFormat::Value => value(message),
        CopyFormat::Path => Ok(message.tree.path(message.selected())),
        CopyFormat::Json => json(message).ok_or("this message has no JSON form"),
        CopyFormat::Annotated => {
            let mut text = String::new();
            // Writing to a `String` cannot fail.
            let _ = write_annotated(&mut text, &message.tree);
            Ok(text)
        }
        CopyFormat::FieldHex => field_hex(message),
        format => literal(message, format),
    }
}

fn value(open: &OpenMessage) -> Result<String, &'static str> {
    let id = open.selected();
    if open.tree.is_hidden(id) {
        return Err(SECRET_ERROR);
    }
    match open.tree.value(id) {
        // Escape control characters, which could drive the terminal that the text is pasted into.
        Some(Value::String(text, _)) => Ok(match std::str::from_utf8(text) {
            Ok(text) if !text.chars().any(char::is_control) => text.to_owned(),
            _ => escape(text),
        }),
        Some(Value::Int8(n)) => Ok(n.to_string()),
        Some(Value::Int16(n)) => Ok(n.to_string()),
        Some(Value::Int32(n) | Value::Varint(n)) => Ok(n.to_string()),
        Some(Value::Int64(n) | Value::Varlong(n)) => Ok(n.to_string()),
        Some(Value::Uint16(n)) => Ok(n.to_string()),
        Some(Value::Uint32(n) | Value::Uvarint(n)) => Ok(n.to_string()),
        _ => node_text(&open.tree, id, Wording::Counted, Truncation::Wide)
            .and_then(|columns| columns.value)
            .ok_or("this node has no value of its own; copy the message as JSON instead"),
    }
}

fn literal(open: &OpenMessage, format: CopyFormat) -> Result<String, &'static str> {
    if !open.tree.hidden().is_empty() {
        return Err(SECRET_ERROR);
    }
    if open.has_holes() {
        return Err(GAP_ERROR);
    }
    // Only a tree that is up to date says which bytes are secret.
    if !open.is_decoded() {
        return Err("the edited message is still being decoded");
    }
    Ok(format_bytes(open.frame(), format))
}

fn field_hex(open: &OpenMessage) -> Result<String, &'static str> {
    let span = open.span();
    let is_secret = |hidden: &crate::protocol::wire::Span| {
        hidden.buffer == span.buffer && hidden.at < span.end() && span.at < hidden.end()
    };
    if open.tree.hidden().iter().any(is_secret) {
        return Err(SECRET_ERROR);
    }
    if open.tree.overlaps_gap(span) {
        return Err(GAP_ERROR);
    }
    Ok(format_bytes(open.tree.bytes(span), CopyFormat::Hex))
}

const GAP_ERROR: &str = "some of these bytes were not captured; only captured fields can be copied";

/// The error for copying or saving a hidden secret.
pub(crate) const SECRET_ERROR: &str =
    "this contains a secret; show secrets first to copy or save it";

fn format_bytes(bytes: &[u8], format: CopyFormat) -> String {
    let list = |byte: &dyn Fn(u8) -> String| {
        let texts: Vec<String> = bytes.iter().map(|&value| byte(value)).collect();
        texts.join(", ")
    };
    let hex = |byte: u8| format!("0x{byte:02x}");
    match format {
        CopyFormat::C => format!("{{ {} }}", list(&hex)),
        CopyFormat::Go => format!("[]byte{{{}}}", list(&hex)),
        CopyFormat::Rust => format!("[{}]", list(&|byte| format!("0x{byte:02x}u8"))),
        // Java bytes are signed.
        CopyFormat::Java => {
            let signed = |byte: u8| match byte {
                0x80.. => format!("(byte) 0x{byte:02x}"),
                _ => format!("0x{byte:02x}"),
            };
            format!("new byte[] {{ {} }}", list(&signed))
        }
        CopyFormat::Python => {
            let mut text = "b\"".to_owned();
            for byte in bytes {
                let _ = write!(text, "\\x{byte:02x}");
            }
            text + "\""
        }
        _ => bytes.iter().fold(String::new(), |mut text, byte| {
            let _ = write!(text, "{byte:02x}");
            text
        }),
    }
}

fn json(open: &OpenMessage) -> Option<String> {
    let line = json_message(&open.tree, &open.head()?);
    let mut text = Vec::new();
    write_json(&mut text, &line).ok()?;
    String::from_utf8(text).ok()
}

/// Writes the tree, problems and grid as `show` prints them.
pub(crate) fn write_annotated(out: &mut impl Write, tree: &Tree) -> fmt::Result {
    message(out, tree, Parts::All, Truncation::Wide, Palette::Plain, |_| None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::message::tests::open;

    #[test]
    fn formats_byte_literals_for_each_language() {
        let formats = [
            (CopyFormat::Hex, "007fff"),
            (CopyFormat::C, "{ 0x00, 0x7f, 0xff }"),
            (CopyFormat::Go, "[]byte{0x00, 0x7f, 0xff}"),
            (CopyFormat::Rust, "[0x00u8, 0x7fu8, 0xffu8]"),
            (CopyFormat::Java, "new byte[] { 0x00, 0x7f, (byte) 0xff }"),
            (CopyFormat::Python, "b\"\\x00\\x7f\\xff\""),
        ];
        for (format, text) in formats {
            assert_eq!(format_bytes(&[0, 0x7f, 0xff], format), text);
        }
    }

    #[test]
    fn copies_the_selected_field() {
        let mut message = open(2);
        let name = message.tree.nodes().find(|&id| message.tree.path(id) == "Topics[1].Name");
        message.select(name.unwrap());
        assert_eq!(text(&message, CopyFormat::Value).unwrap(), "topic-1");
        assert_eq!(text(&message, CopyFormat::Path).unwrap(), "Topics[1].Name");
        assert_eq!(text(&message, CopyFormat::FieldHex).unwrap(), "0007746f7069632d31");
        assert!(text(&message, CopyFormat::Annotated).unwrap().contains("\"topic-1\""));
        let json = text(&message, CopyFormat::Json).unwrap();
        assert!(json.contains(r#""Name":"topic-1""#), "{json}");
    }

    #[test]
    fn menu_shortcuts_are_unique() {
        let mut letters = COPY_MENU.map(|(letter, _, _)| letter).to_vec();
        letters.sort_unstable();
        letters.dedup();
        assert_eq!(letters.len(), COPY_MENU.len());
    }
}
