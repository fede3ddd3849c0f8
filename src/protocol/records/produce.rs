//! What a broker requires of a Produce request, whatever the topic.

use std::ops::Range;

use super::{
    Codec,
    decompress::{Decompressed, linked_lz4_flag},
    header::{
        ATTRIBUTES_AT, BASE_SEQUENCE_AT, BatchHeader, LOG_OVERHEAD, MAGIC_AT, RECORDS_COUNT_AT,
        declared_len,
    },
    plausible::{holds_records, looks_like_records, why_not_records},
};
use crate::protocol::event::{Code, FieldRef, Node, Problem, RejectedAt, Severity, Sink, Walker};
use crate::protocol::wire::{Cursor, Span};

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
        if !holds_records(bytes) {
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

impl<S: Sink> Walker<'_, S> {
    /// Reports null records in a request, on which brokers fail. It is only a note, because the
    /// definition allows them.
    pub(crate) fn reject_null_records(&mut self, node: &Node, span: Span) {
        let message = "the records are null, but brokers require records for each partition";
        let problem = Problem::error(Code::UnexpectedNull, node, span, message);
        self.rejection(RejectedAt::Content, Problem { severity: Severity::Note, ..problem });
    }

    /// Checks the header of a produced `batch`, as `UnifiedLog`, `LogValidator` and `KafkaApis` do.
    pub(super) fn check_produced_header(&mut self, batch: &Cursor<'_>) {
        let Some(header) = BatchHeader::of(batch.rest()) else {
            return;
        };
        let lacks_transactional_id = self.lacks_transactional_id();
        let mut reject = |name, at: usize, len: usize, message: String| {
            let span = Span::new(batch.buffer(), batch.at() + at, batch.at() + at + len);
            self.reject_value(FieldRef::Field(name), span, message);
        };
        let (offset, sequence) = (header.base_offset(), header.base_sequence());
        if offset != 0 {
            let message = format!("base_offset is {offset}, but brokers require 0 from a producer");
            reject("base_offset", 0, 8, message);
        }
        if header.attributes().is_control() {
            let message = "brokers do not accept a control batch from a producer";
            reject("attributes", ATTRIBUTES_AT, 2, message.to_owned());
        } else if header.attributes().is_transactional() && lacks_transactional_id {
            let message = "the batch is transactional, so brokers require a TransactionalId in \
                           the request, but it is null";
            reject("attributes", ATTRIBUTES_AT, 2, message.to_owned());
        }
        if header.producer_id() >= 0 && sequence < 0 {
            let message = format!(
                "base_sequence is {sequence}, but brokers require at least 0 with a producer id"
            );
            reject("base_sequence", BASE_SEQUENCE_AT, 4, message);
        }
        if header.records_count() == 0 {
            let message = "records_count is 0, but brokers require at least one record";
            reject("records_count", RECORDS_COUNT_AT, 4, message.to_owned());
        }
    }

    /// Checks the produced LZ4 data `bytes` at `span`, as `Lz4BlockInputStream` does.
    pub(super) fn check_produced_lz4(&mut self, bytes: &[u8], span: Span, output: &Decompressed) {
        if let Some(at) = linked_lz4_flag(bytes) {
            let message = "the lz4 frame has linked blocks, but brokers require independent ones \
                           (bit 5 of its flags)";
            let flags = Span { at: span.at + at, len: 1, ..span };
            self.reject_value(FieldRef::Here, flags, message.to_owned());
        }
        if let Some(frame) = &output.later_lz4_frame {
            let message =
                "found records after the first lz4 frame, but brokers read only one frame";
            let frame = Span { at: span.at + frame.start, len: frame.len(), ..span };
            self.reject_value(FieldRef::Here, frame, message.to_owned());
        }
    }

    /// Reports a well-formed value because of which a broker rejects the request.
    pub(crate) fn reject_value(&mut self, place: impl Into<FieldRef>, span: Span, message: String) {
        self.reject_value_as(Severity::Error, place, span, message);
    }

    /// Like [`Walker::reject_value`], with another severity.
    pub(crate) fn reject_value_as(
        &mut self,
        severity: Severity,
        place: impl Into<FieldRef>,
        span: Span,
        message: String,
    ) {
        let problem = Problem::error(Code::Inconsistent, place, span, message);
        self.rejection(RejectedAt::Content, Problem { severity, ..problem });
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
