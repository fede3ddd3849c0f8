//! What a broker requires of the `records` of a Produce request, whatever the topic.

use std::ops::Range;

use super::{
    Codec,
    header::{ATTRIBUTES_AT, BatchHeader, LOG_OVERHEAD, MAGIC_AT, declared_len},
    plausible::{looks_like_records, why_not_records},
};
use crate::protocol::event::Code;

/// The first version that may carry zstd (KIP-110).
const MIN_ZSTD_VERSION: i16 = 7;

/// The rules of Kafka's `ProduceRequest.validateRecords` for one version of the request.
#[derive(Clone, Copy)]
pub(crate) struct ProduceRules {
    pub version: i16,
    /// The magic that the records must have. Brokers enforce it from the version that introduced
    /// record batches.
    pub format: Option<i8>,
}

/// Why a broker rejects the content of a `records` field.
pub(crate) struct Rejection {
    pub code: Code,
    /// The offending bytes of the content.
    pub range: Range<usize>,
    pub message: String,
}

impl ProduceRules {
    /// The rules for a `version` whose producers write records of magic `format`.
    pub(crate) fn new(version: i16, format: i8) -> ProduceRules {
        ProduceRules { version, format: Some(format).filter(|&format| format >= 2) }
    }

    /// Checks the whole content of a field.
    pub(crate) fn check(self, bytes: &[u8]) -> Option<Rejection> {
        if bytes.is_empty() {
            let message = "the records are empty, but brokers require exactly one batch per \
                           partition in this version (KIP-98)";
            return self.format.map(|_| inconsistent(0, 0, message));
        }
        if !looks_like_records(bytes) {
            let message = why_not_records(bytes);
            return Some(Rejection { code: Code::Embedded, range: 0..bytes.len(), message });
        }
        self.check_start(bytes)
    }

    /// Checks the leading `bytes` of a field that holds records.
    pub(crate) fn check_start(self, bytes: &[u8]) -> Option<Rejection> {
        let required = self.format?;
        if let Some(magic) = older_format(required, bytes) {
            let message = format!(
                "the records have magic {magic}, but brokers require magic {required} in this \
                 version (KIP-98)"
            );
            return Some(inconsistent(MAGIC_AT, 1, message));
        }
        if let Some(second) = second_batch(bytes) {
            let message = "found a second record batch, but brokers require exactly one per \
                           partition in this version (KIP-98)";
            return Some(inconsistent(second, LOG_OVERHEAD, message));
        }
        let header = BatchHeader::of(bytes).filter(|header| header.magic() == 2)?;
        let is_zstd = header.attributes().codec() == Some(Codec::Zstd);
        (is_zstd && self.version < MIN_ZSTD_VERSION).then(|| {
            let message = format!(
                "the batch uses zstd, which brokers accept only from version {MIN_ZSTD_VERSION} \
                 (KIP-110)"
            );
            inconsistent(ATTRIBUTES_AT, 2, message)
        })
    }
}

/// Why a broker does not append the well-formed batch at the start of `bytes`, according to Kafka's
/// `UnifiedLog` and `LogValidator`.
pub(crate) fn why_not_appended(bytes: &[u8]) -> Option<String> {
    let header = BatchHeader::of(bytes).filter(|header| header.magic() == 2)?;
    let base_offset = header.base_offset();
    let base_sequence = header.base_sequence();
    if base_offset != 0 {
        Some(format!("base_offset is {base_offset}, but brokers require 0 from a producer"))
    } else if header.records_count() == 0 {
        Some("records_count is 0, but brokers require at least one record".to_owned())
    } else if header.attributes().is_control() {
        Some("brokers do not accept a control batch from a producer".to_owned())
    } else if header.producer_id() >= 0 && base_sequence < 0 {
        Some(format!("base_sequence is {base_sequence}, but a producer id requires at least 0"))
    } else {
        None
    }
}

fn inconsistent(at: usize, len: usize, message: impl Into<String>) -> Rejection {
    Rejection { code: Code::Inconsistent, range: at..at + len, message: message.into() }
}

/// The magic of `bytes`, if they are records in a format older than `required`.
fn older_format(required: i8, bytes: &[u8]) -> Option<i8> {
    let magic = bytes.get(MAGIC_AT)?.cast_signed();
    ((0..required).contains(&magic) && looks_like_records(bytes)).then_some(magic)
}

/// The offset of a second batch after a complete batch of magic 2.
fn second_batch(bytes: &[u8]) -> Option<usize> {
    if bytes.get(MAGIC_AT) != Some(&2) {
        return None;
    }
    let end = declared_len(bytes)?;
    let rest = bytes.get(end..)?;
    (rest.len() > MAGIC_AT && looks_like_records(rest)).then_some(end)
}
