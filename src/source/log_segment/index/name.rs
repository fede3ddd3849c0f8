//! Parses the name of an index file, which gives its kind and base offset. The content has neither.

use std::path::Path;

use super::layout::IndexKind;
use crate::source::log_segment::name::OFFSET_DIGITS;
use crate::traffic::capture::Codec;

/// Suffixes that a broker adds during compaction and deletion, and those of manual copies.
const SUFFIXES: [&str; 7] = ["deleted", "swap", "cleaned", "tmp", "bak", "old", "orig"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct IndexName {
    pub(crate) kind: IndexKind,
    pub(crate) base_offset: Option<i64>,
    /// Whether the name ends in the extension of a compression format.
    pub(crate) is_compressed: bool,
}

impl IndexName {
    /// Parses a name such as `00000000000000005000.index.deleted`.
    pub(crate) fn of(path: &Path) -> Option<IndexName> {
        let name = path.file_name()?.to_string_lossy();
        let (mut stem, mut extension) = name.rsplit_once('.')?;
        let is_compressed = Codec::EXTENSIONS.contains(&extension);
        while SUFFIXES.contains(&extension) || Codec::EXTENSIONS.contains(&extension) {
            (stem, extension) = stem.rsplit_once('.')?;
        }
        let kind = match extension {
            "index" => IndexKind::Offset,
            "timeindex" => IndexKind::Time,
            "txnindex" => IndexKind::Transaction,
            "snapshot" => IndexKind::ProducerSnapshot,
            _ => return None,
        };
        // A copy may have text around the offset, as in `orders-0_00000000000000005000 (1)`.
        let digits = stem
            .split(|c: char| !c.is_ascii_digit())
            .find(|digits| digits.len() == OFFSET_DIGITS || digits.len() == stem.len())
            .or_else(|| remote_base_offset(stem));
        Some(IndexName {
            kind,
            base_offset: digits.and_then(|digits| digits.parse().ok()),
            is_compressed,
        })
    }
}

/// The digits before the segment id in the name of an index in tiered storage's cache, such as
/// `91000_q3Vx8hK2TkmH0c1bYw9ZrA`.
fn remote_base_offset(stem: &str) -> Option<&str> {
    /// The length of a UUID in Kafka's base64 form.
    const ID_LEN: usize = 22;
    let (digits, rest) = stem.split_once('_')?;
    let is_base64 = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_".contains(byte);
    let is_id = rest.bytes().take_while(is_base64).count() == ID_LEN;
    (is_id && digits.bytes().all(|byte| byte.is_ascii_digit())).then_some(digits)
}
