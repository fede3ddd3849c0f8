//! Guesses the format of application keys and values. The result is only a hint for display.

use std::fmt::Write;

use serde_json::Value as Json;
use uuid::Uuid;

use super::{limits, protobuf};
use crate::wire::{BufferId, Cursor};

/// Describes `bytes` to complete the phrase "looks like"; `None` if no format is recognised. Quoted
/// text is not escaped, so the caller must escape it.
pub fn guess(bytes: &[u8]) -> Option<String> {
    if bytes.is_empty() {
        return None;
    }
    if let Some(text) = text(bytes) {
        return Some(describe_text(text));
    }
    // A small integer also has the form of a schema id prefix, and is more likely.
    integer(bytes)
        .or_else(|| schema(bytes))
        .or_else(|| uuid(bytes))
}

/// The start of `bytes`, if it is printable text.
fn text(bytes: &[u8]) -> Option<&str> {
    let start = bytes.get(..limits::MAX_TEXT_SAMPLE).unwrap_or(bytes);
    let text = match std::str::from_utf8(start) {
        Ok(text) => text,
        // The sample may end inside a character.
        Err(error) if start.len() < bytes.len() && error.error_len().is_none() => {
            std::str::from_utf8(start.get(..error.valid_up_to())?).ok()?
        }
        Err(_) => return None,
    };
    let is_readable = |c: char| !c.is_control() || matches!(c, '\n' | '\r' | '\t');
    text.chars().all(is_readable).then_some(text)
}

fn describe_text(text: &str) -> String {
    let trimmed = text.trim();
    let kind = match trimmed.as_bytes() {
        [b'{', .., b'}'] => Some("a JSON object"),
        [b'[', .., b']'] => Some("a JSON array"),
        [b'<', .., b'>'] => return "XML".to_owned(),
        _ => None,
    };
    if let Some(kind) = kind {
        let is_json =
            text.len() >= limits::MAX_JSON_BYTES || serde_json::from_str::<Json>(trimmed).is_ok();
        if is_json {
            return kind.to_owned();
        }
    }
    if trimmed.len() == 36 && Uuid::try_parse(trimmed).is_ok() {
        return "a UUID as text".to_owned();
    }
    let mut shown: String = text.chars().take(MAX_QUOTED_CHARS).collect();
    if shown.len() < text.len() {
        shown.push_str("...");
    }
    format!("text '{shown}'")
}

/// Maximum number of characters to quote.
const MAX_QUOTED_CHARS: usize = 40;

/// A key or value in Schema Registry framing: a zero byte, the schema id and the serialised data.
#[derive(Clone, Debug)]
pub(crate) struct RegistryValue<'a> {
    pub schema_id: u32,
    /// The path of the message within its schema, if the data is valid protobuf.
    pub protobuf_path: Option<String>,
    /// The bytes after the id and any protobuf message indexes.
    pub data: &'a [u8],
}

impl RegistryValue<'_> {
    /// Splits `bytes` if they start with the magic byte and a plausible schema id.
    pub(crate) fn parse(bytes: &[u8]) -> Option<RegistryValue<'_>> {
        /// Ids are assigned sequentially from 1, so larger values are implausible.
        const MAX_SCHEMA_ID: u32 = 10_000_000;
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        if cursor.u8() != Ok(0) {
            return None;
        }
        let schema_id = cursor.u32().ok();
        Some(RegistryValue {
            schema_id: schema_id.filter(|id| (1..MAX_SCHEMA_ID).contains(id))?,
            protobuf_path: protobuf_message(&mut cursor),
            data: cursor.rest(),
        })
    }
}

fn schema(bytes: &[u8]) -> Option<String> {
    let value = RegistryValue::parse(bytes)?;
    let mut text = format!("schema {}, ", value.schema_id);
    if let Some(path) = &value.protobuf_path {
        let _ = write!(text, "message {path} if protobuf, ");
    }
    let _ = match value.data.len() {
        1 => write!(text, "1 byte"),
        left => write!(text, "{left} bytes"),
    };
    Some(text)
}

/// Reads the indexes that select a message within a protobuf schema. A single 0 means the first.
fn protobuf_message(cursor: &mut Cursor<'_>) -> Option<String> {
    /// Maximum message nesting; few schemas exceed three levels.
    const MAX_NESTING: i32 = 8;
    let mut ahead = *cursor;
    let count = ahead
        .varint()
        .ok()
        .filter(|n| (0..=MAX_NESTING).contains(n))?;
    let mut path = String::new();
    for _ in 0..count {
        let index = ahead
            .varint()
            .ok()
            .filter(|index| (0..1000).contains(index))?;
        if !path.is_empty() {
            path.push('.');
        }
        let _ = write!(path, "{index}");
    }
    if count == 0 {
        path.push('0');
    }
    if ahead.left() == 0 || !protobuf::is_message(ahead) {
        return None;
    }
    *cursor = ahead;
    Some(path)
}

fn integer(bytes: &[u8]) -> Option<String> {
    if let Ok(bytes) = <[u8; 4]>::try_from(bytes) {
        return Some(format!("int32 {}", i32::from_be_bytes(bytes)));
    }
    let bytes = <[u8; 8]>::try_from(bytes).ok()?;
    Some(format!("int64 {}", i64::from_be_bytes(bytes)))
}

fn uuid(bytes: &[u8]) -> Option<String> {
    let uuid = Uuid::from_slice(bytes).ok()?;
    let is_standard =
        uuid.get_variant() == uuid::Variant::RFC4122 && (1..=8).contains(&uuid.get_version_num());
    is_standard.then(|| format!("UUID {uuid}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn looks(bytes: &[u8]) -> String {
        guess(bytes).unwrap_or_default()
    }

    #[test]
    fn recognises_common_formats() {
        assert_eq!(looks(b"{\"a\": [1]}"), "a JSON object");
        assert_eq!(looks(b" [1,2]\n"), "a JSON array");
        assert_eq!(looks(b"{broken"), "text '{broken'");
        assert_eq!(looks(b"<a/>"), "XML");
        assert_eq!(looks(b"key-7"), "text 'key-7'");
        assert_eq!(looks("Zoë".as_bytes()), "text 'Zoë'");
        assert_eq!(looks(&[0, 0, 0, 42]), "int32 42");
        assert_eq!(looks(&[0, 0, 0, 0, 0, 0, 1, 0]), "int64 256");
        assert_eq!(looks(&[0, 0, 0, 0, 17, 2, b'a']), "schema 17, 2 bytes");
        assert_eq!(looks(&[]), "");
        assert_eq!(looks(&[0xff; 7]), "");
    }

    #[test]
    fn reports_protobuf_message_indexes() {
        assert_eq!(
            looks(&[0, 0, 0, 0, 17, 0, 0x0a, 2, b'h', b'i']),
            "schema 17, message 0 if protobuf, 4 bytes"
        );
        assert_eq!(
            looks(&[0, 0, 0, 0, 17, 4, 2, 0, 0x0a, 1, b'h']),
            "schema 17, message 1.0 if protobuf, 3 bytes"
        );
    }

    #[test]
    fn recognises_textual_and_binary_uuids() {
        let uuid = Uuid::from_u128(0x550e_8400_e29b_41d4_a716_4466_5544_0000);
        assert_eq!(looks(uuid.to_string().as_bytes()), "a UUID as text");
        assert_eq!(looks(uuid.as_bytes()), format!("UUID {uuid}"));
        assert_eq!(looks(&[0xff; 16]), "");
    }

    #[test]
    fn accepts_a_sample_that_ends_inside_a_character() {
        let text = "ë".repeat(limits::MAX_TEXT_SAMPLE);
        assert!(looks(text.as_bytes()).starts_with("text "));
        let text = format!("x{text}");
        assert!(looks(text.as_bytes()).starts_with("text "));
    }
}
