//! Recognises file types, other protocols and compression formats by their first bytes.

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
