//! Interprets what Kafka's serialisers, Connect and Spring write, for tables and the object tree.
//!
//! Invariant: filters and the values in JSON, CSV and Parquet do not depend on this module.

mod connect;
mod digits;
mod headers;
mod serializers;

use serde_json::Value as Json;

pub(crate) use connect::{LogicalValues, logical_values};
pub(crate) use headers::{exception, header_field, header_text};

use super::{Content, Decoded, Field, Format, Header, Sources, WHOLE, decode, field::TimeUnit};
use crate::protocol::records::Payload;

/// Nanoseconds per millisecond and per microsecond.
const MILLIS: i64 = 1_000_000;
const MICROS: i64 = 1_000;

/// A key or value as a table shows it; `None` if it has no interpretation.
pub(crate) fn cell<'h>(
    topic: Option<&str>,
    payload: Payload,
    bytes: &[u8],
    headers: impl IntoIterator<Item = Header<'h>>,
) -> Option<Json> {
    // Most records end here, without being decoded.
    if !may_apply(payload, bytes) || !is_enabled(topic, payload) {
        return None;
    }
    match decode(topic, payload, bytes, headers, WHOLE) {
        Some(Decoded { data: Ok(root), format, .. }) => match logical_values(&root) {
            Some(values) => connect::payload(root, values).map(digits::exact),
            None => (format == Some(Format::Json) && may_be_rounded(bytes))
                .then(|| digits::exact(root.content)),
        },
        decoded => {
            let Guess { field, rival } = Guess::of(payload, bytes, decoded.as_ref())?;
            // A table has no room for the rival. A window's time is too unlikely to have one.
            let is_settled = rival.is_none() || matches!(field.content, Content::Object(_));
            is_settled.then(|| format!("(guess) {}", serializers::text(&field)).into())
        }
    }
}

/// A quick test that passes whenever [`cell`] has a result.
pub(crate) fn may_apply(payload: Payload, bytes: &[u8]) -> bool {
    connect::starts_envelope(bytes)
        || serializers::guess(payload, bytes).is_some()
        || may_be_rounded(bytes)
}

/// Without schemas, a table shows the bytes of JSON, which have all digits.
fn may_be_rounded(bytes: &[u8]) -> bool {
    Sources::current().has_schemas() && digits::may_be_rounded(bytes)
}

/// Whether the topic holds application data that the user has not asked to see as bytes.
pub(crate) fn is_enabled(topic: Option<&str>, payload: Payload) -> bool {
    let sources = Sources::current();
    !sources.is_opaque(topic, Payload::Value) && !sources.is_opaque(topic, payload)
}

/// What one of Kafka's serialisers has probably written.
pub(crate) struct Guess {
    pub field: Field,
    /// What else the bytes could well be.
    rival: Option<String>,
}

impl Guess {
    /// Guesses the serialiser, unless `decoded` explains the bytes better.
    pub(crate) fn of(payload: Payload, bytes: &[u8], decoded: Option<&Decoded>) -> Option<Guess> {
        let field = serializers::guess(payload, bytes)?;
        let rival = match decoded {
            None => serializers::rival(bytes),
            // A schema id is better evidence than the few fixed bits of a UUID.
            Some(Decoded { is_guess: true, has_schema: false, data: Err(why), .. })
                if field.ty != serializers::UUID =>
            {
                Some(format!("not decoded: {why}"))
            }
            Some(_) => return None,
        };
        Some(Guess { field, rival })
    }

    /// Marks the guess, and names any rival.
    pub(crate) fn remark(&self) -> String {
        let rival = self.rival.as_ref().map(|rival| format!(", or else {rival}"));
        format!("the format is a guess: {}{}", self.field.ty, rival.unwrap_or_default())
    }
}

/// A big-endian two's complement integer of one to eight bytes.
fn integer(bytes: &[u8]) -> Option<i64> {
    let (first, rest) = bytes.split_first().filter(|_| bytes.len() <= size_of::<i64>())?;
    let append = |high: i64, &byte: &u8| (high << 8) | i64::from(byte);
    Some(rest.iter().fold(first.cast_signed().into(), append))
}

fn timestamp(millis: i64) -> Content {
    Content::Time(millis, TimeUnit::SinceEpoch(MILLIS))
}

/// `None` for invalid UTF-8, control characters that text does not use, or a lone one, which is a number.
pub(crate) fn as_text(bytes: &[u8]) -> Option<&str> {
    if let [0..b' '] = bytes {
        return None;
    }
    let is_binary = |byte: &u8| *byte < b' ' && !b"\t\n\r\x1b".contains(byte);
    str::from_utf8(bytes).ok().filter(|_| !bytes.iter().any(is_binary))
}

/// The unescaped text of a scalar; empty for other content.
pub(crate) fn scalar_text(content: &Content) -> String {
    match content {
        Content::Int(number) => number.to_string(),
        Content::Float(number) => format!("{number:?}"),
        Content::Time(count, unit) => unit.format(*count).unwrap_or_else(|| count.to_string()),
        Content::Text(text) | Content::Decimal(text) | Content::JsonFloat(_, text) => text.clone(),
        Content::Bytes(bytes) => {
            let hex = Content::Bytes(bytes.clone()).into_json();
            format!("0x{}", hex.as_str().unwrap_or_default())
        }
        _ => String::new(),
    }
}
