//! Guesses the format of application keys and values. The result is only a hint for display.

use std::fmt::Write;

use serde_json::Value as Json;
use uuid::Uuid;

use super::{ContentFormat, limits, value};
use crate::protocol::event::{Topic, n_bytes};
use crate::protocol::value_format::{Framing, SchemaId, is_plausible_protobuf};

/// Describes `bytes` to complete the phrase "looks like"; `None` if no format is recognised. Quoted
/// text is not escaped, so the caller must escape it.
pub fn guess(bytes: &[u8]) -> Option<String> {
    if bytes.is_empty() {
        return None;
    }
    if let Some(text) = text(bytes) {
        return Some(describe_text(text));
    }
    // Such a record starts with 1, as a schema's GUID does.
    if bytes.starts_with(&[1])
        && let ContentFormat::Structure(record) = value(Topic::ClusterMetadata, None, bytes)
    {
        return Some(format!("{} (try --topic __cluster_metadata)", record.plan.name));
    }
    match (integer(bytes), schema(bytes)) {
        // Many 64-bit integers also have the form of a schema id prefix.
        (Some(integer), Some(schema)) => Some(format!("{integer} or {schema}")),
        (integer, schema) => integer.or(schema).or_else(|| uuid(bytes)).or_else(|| protobuf(bytes)),
    }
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

/// Whether `bytes` is text in no recognised format.
pub(crate) fn is_plain_text(bytes: &[u8]) -> bool {
    text(bytes).is_some_and(|text| text_format(text).is_none())
}

fn describe_text(text: &str) -> String {
    if let Some(format) = text_format(text) {
        return format.to_owned();
    }
    let mut shown: String = text.chars().take(MAX_QUOTED_CHARS).collect();
    if shown.len() < text.len() {
        shown.push_str("...");
    }
    format!("text '{shown}'")
}

fn text_format(text: &str) -> Option<&'static str> {
    let trimmed = text.trim();
    let is_json =
        || text.len() >= limits::MAX_JSON_BYTES || serde_json::from_str::<Json>(trimmed).is_ok();
    match trimmed.as_bytes() {
        [b'{', .., b'}'] if is_json() => Some("a JSON object"),
        [b'[', .., b']'] if is_json() => Some("a JSON array"),
        [b'<', .., b'>'] => Some("XML"),
        _ if trimmed.len() == 36 && Uuid::try_parse(trimmed).is_ok() => Some("a UUID as text"),
        _ => None,
    }
}

/// Maximum number of characters to quote.
const MAX_QUOTED_CHARS: usize = 40;

fn schema(bytes: &[u8]) -> Option<String> {
    let framing = Framing::parse(bytes)?;
    if matches!(framing.id, SchemaId::Number(_)) && !framing.id.is_plausible() {
        return None;
    }
    let mut text = format!("schema {}", framing.id);
    let mut data = framing.rest.rest();
    if let Some((indexes, rest)) = framing.as_protobuf() {
        let path: Vec<String> = indexes.iter().map(usize::to_string).collect();
        let _ = write!(text, ", message {} if protobuf", path.join("."));
        data = rest;
    }
    if !data.is_empty() {
        let _ = write!(text, ", {}", n_bytes(data.len() as u64));
    }
    Some(text)
}

fn protobuf(bytes: &[u8]) -> Option<String> {
    /// Shorter data too often parses by chance.
    const MIN_LEN: usize = 5;
    let is_likely = bytes.len() >= MIN_LEN && is_plausible_protobuf(bytes);
    is_likely.then(|| "Protobuf (try --value-schema protobuf)".to_owned())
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
