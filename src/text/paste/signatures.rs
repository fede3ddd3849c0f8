//! Recognises file types, other protocols and compression formats by their first bytes, and text.

use crate::protocol::records::Codec;
use crate::traffic::capture::{Format, file_type};
use crate::traffic::kafka::Protocol;

/// The name of the file type or protocol that `bytes` start like.
pub(super) fn foreign(bytes: &[u8]) -> Option<&'static str> {
    file_type(bytes)
        .or_else(|| Format::detect(bytes).map(|_| "packet capture"))
        .or_else(|| Protocol::detect(bytes).map(Protocol::name))
}

/// The codec whose signature `bytes` start with. A raw Snappy block has none.
pub(super) fn codec(bytes: &[u8]) -> Option<Codec> {
    match bytes {
        [0x1f, 0x8b, 8, ..] => Some(Codec::Gzip),
        [0x82, b'S', b'N', b'A', b'P', b'P', b'Y', 0, ..] => Some(Codec::Snappy),
        [0x04, 0x22, 0x4d, 0x18, ..] => Some(Codec::Lz4),
        [0x28, 0xb5, 0x2f, 0xfd, ..] => Some(Codec::Zstd),
        _ => None,
    }
}

/// Bytes that are all printable, which no Kafka message is.
#[derive(Clone, Copy, Debug)]
pub(super) enum Printable {
    /// An object or array.
    Json,
    /// Starts like JSON, but has a syntax error at this position of the text.
    InvalidJson {
        line: usize,
        column: usize,
    },
    Text,
}

impl Printable {
    /// Shorter numbers are printable too often.
    const MIN_LEN: usize = 4;

    pub(super) fn of(bytes: &[u8]) -> Option<Printable> {
        let text = std::str::from_utf8(bytes).ok()?;
        let is_control = |c: char| c.is_control() && !matches!(c, '\t' | '\n' | '\r');
        if bytes.len() < Self::MIN_LEN || text.contains(is_control) {
            return None;
        }
        Some(
            match (bytes.trim_ascii_start(), serde_json::from_str::<serde::de::IgnoredAny>(text)) {
                ([b'{' | b'[', ..], Ok(_)) => Printable::Json,
                ([b'{', ..], Err(error)) => {
                    Printable::InvalidJson { line: error.line(), column: error.column() }
                }
                _ => Printable::Text,
            },
        )
    }

    /// The label of the bytes, which appears as `name` in the JSON output.
    pub(super) fn name(self) -> &'static str {
        match self {
            Printable::Json => "JSON",
            Printable::InvalidJson { .. } | Printable::Text => "text",
        }
    }
}
