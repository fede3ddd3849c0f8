//! Problems found in the decoded data. A problem is an event with a location, not a Rust error.

use std::fmt;

use super::Node;
use crate::protocol::wire::Span;

/// The severity of a problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Severity {
    /// Normal, but worth knowing.
    Note,
    /// A protocol violation that does not prevent decoding.
    Warning,
    /// Malformed data.
    Error,
}

impl Severity {
    /// The word that outputs show.
    pub fn name(self) -> &'static str {
        match self {
            Severity::Note => "note",
            Severity::Warning => "warning",
            Severity::Error => "error",
        }
    }
}

impl Problem {
    /// Whether the content of a bytes field does not parse, so that its values may be misaligned.
    pub(crate) fn is_malformed_content(&self) -> bool {
        (self.severity, self.code) == (Severity::Warning, Code::Embedded)
    }
}

/// The kinds of problems. The names are part of the JSON contract.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Code {
    /// A value needs more bytes than remain.
    Short,
    /// Bytes remain after the last field.
    TrailingBytes,
    /// A varint has more bytes than its type allows.
    LongVarint,
    /// A length below the smallest that its type allows.
    NegativeLength,
    /// Null where the definition does not allow it.
    UnexpectedNull,
    /// A count is too large for the remaining bytes.
    ImpossibleCount,
    /// Text that is not UTF-8.
    InvalidUtf8,
    /// A bool that is neither 0 nor 1, a presence byte that is neither 1 nor -1.
    InvalidByte,
    /// Tagged fields out of order, or the same tag twice.
    TagOrder,
    /// A tagged field's size does not match its content.
    TagSize,
    /// An API key without a definition.
    UnknownApi,
    /// A version that the definition never had.
    UnknownVersion,
    /// The size prefix is not the number of bytes that follow.
    FrameSize,
    /// Bytes are missing from the capture.
    Gap,
    /// Asterisks have replaced the sender's bytes, as in an export.
    Masked,
    /// A response was decoded in a different version from its request.
    VersionFallback,
    /// A stored checksum differs from the computed one.
    Checksum,
    /// Compressed data is invalid.
    Decompression,
    /// A count, delta or size that other fields contradict.
    Inconsistent,
    /// Data was skipped because it exceeds one of kafscope's limits.
    Bound,
    /// A response whose request was not captured.
    Orphan,
    /// The mistake that would explain the other problems of a message.
    Diagnosis,
    /// A batch truncated by the sender, which is normal in Fetch responses.
    PartialBatch,
    /// Zeros after the last batch of a log segment.
    Preallocated,
    /// The content of a bytes field does not match its expected format.
    Embedded,
    /// An error code that has a different meaning, or none, in this API version.
    ErrorVersion,
}

impl Code {
    /// The name in outputs.
    pub fn name(self) -> &'static str {
        match self {
            Code::Short => "short",
            Code::TrailingBytes => "trailing-bytes",
            Code::LongVarint => "long-varint",
            Code::NegativeLength => "negative-length",
            Code::UnexpectedNull => "unexpected-null",
            Code::ImpossibleCount => "impossible-count",
            Code::InvalidUtf8 => "invalid-utf8",
            Code::InvalidByte => "invalid-byte",
            Code::TagOrder => "tag-order",
            Code::TagSize => "tag-size",
            Code::UnknownApi => "unknown-api",
            Code::UnknownVersion => "unknown-version",
            Code::FrameSize => "frame-size",
            Code::Gap => "gap",
            Code::Masked => "masked",
            Code::VersionFallback => "version-fallback",
            Code::Checksum => "checksum",
            Code::Decompression => "decompression",
            Code::Inconsistent => "inconsistent",
            Code::Bound => "bound",
            Code::Orphan => "orphan",
            Code::Diagnosis => "diagnosis",
            Code::PartialBatch => "partial-batch",
            Code::Preallocated => "preallocated",
            Code::Embedded => "embedded",
            Code::ErrorVersion => "error-version",
        }
    }
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The field that a problem concerns, relative to the innermost open compound.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldRef {
    /// The compound itself.
    Here,
    /// The field with this name.
    Field(&'static str),
    /// The array element with this index.
    Element(u32),
}

impl From<&Node> for FieldRef {
    fn from(node: &Node) -> FieldRef {
        match node.index {
            Some(index) => FieldRef::Element(index),
            None => FieldRef::Field(node.name),
        }
    }
}

/// A problem found while decoding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    pub severity: Severity,
    pub code: Code,
    /// The affected bytes; an empty span marks where bytes are missing.
    pub span: Span,
    /// The affected field.
    pub place: FieldRef,
    /// What was expected and what was found, in one sentence without a full stop.
    pub message: String,
}

impl Problem {
    pub(crate) fn error(
        code: Code,
        place: impl Into<FieldRef>,
        span: Span,
        message: impl Into<String>,
    ) -> Problem {
        let (place, message) = (place.into(), message.into());
        Problem { severity: Severity::Error, code, span, place, message }
    }

    /// The note for the asterisks in `span`.
    pub(crate) fn masked(span: Span) -> Problem {
        let message = "the sender's bytes are masked with asterisks, as in an export".to_owned();
        Problem {
            severity: Severity::Note,
            code: Code::Masked,
            span,
            place: FieldRef::Here,
            message,
        }
    }

    /// Turns a rejection into a note, because the broker's response shows that it was lenient.
    pub(crate) fn set_accepted(&mut self) {
        self.severity = Severity::Note;
        self.message.push_str("; this broker accepted the request");
    }
}

/// The stage at which the receiver rejects a message that decodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RejectedAt {
    /// A broker's check of the records' format against the version of a Produce request.
    Validation,
    /// Any later check, such as those before a broker appends a batch.
    Content,
}
