//! Replaces a value in JSON. The bytes of its node also have its name and the punctuation around it.

use std::ops::Range;

use serde::de::IgnoredAny;
use serde_json::{Deserializer, Value as Json};

/// The value in the `bytes` of a node, as it is written.
pub(super) fn value_text(bytes: &[u8]) -> Option<String> {
    String::from_utf8(bytes.get(value_range(bytes)?)?.to_vec()).ok()
}

/// The `bytes` of a node with the value `text`. A string needs no quotes where there was one.
pub(super) fn with_value(bytes: &[u8], text: &str) -> Result<Vec<u8>, String> {
    let range = value_range(bytes).ok_or("select a member or an element of the JSON")?;
    let is_bare_string = bytes.get(range.start) == Some(&b'"') && !text.starts_with('"');
    let value = if is_bare_string && text != "null" {
        Json::from(text).to_string()
    } else {
        text.to_owned()
    };
    serde_json::from_str::<IgnoredAny>(&value).map_err(|error| format!("invalid JSON: {error}"))?;
    let mut bytes = bytes.to_vec();
    bytes.splice(range, value.into_bytes());
    Ok(bytes)
}

fn value_range(bytes: &[u8]) -> Option<Range<usize>> {
    let first = next_token(bytes, 0)?;
    let is_name = bytes.get(first.end..)?.trim_ascii_start().starts_with(b":");
    if is_name { next_token(bytes, first.end) } else { Some(first) }
}

/// The first name or value from offset `from` on.
fn next_token(bytes: &[u8], from: usize) -> Option<Range<usize>> {
    let is_separator = |byte: &&u8| byte.is_ascii_whitespace() || b",:".contains(byte);
    let start = from + bytes.get(from..)?.iter().take_while(is_separator).count();
    let mut values = Deserializer::from_slice(bytes.get(start..)?).into_iter::<IgnoredAny>();
    values.next()?.ok()?;
    Some(start..start + values.byte_offset())
}
