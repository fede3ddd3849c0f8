//! The result of a trial decode.

use crate::protocol::decode::trial::{
    scope::Site,
    trace::{Checkpoint, Decision, EmbeddedContent, SuspectLength},
};
use crate::protocol::wire::Span;

/// How a trial decode ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::protocol::decode) enum Ending {
    /// The last field ended at the last byte.
    Exact,
    /// Bytes remain after the last field.
    Trailing,
    /// A field needs more bytes than remain.
    Truncated,
    /// A value is impossible.
    Invalid,
}

/// A tolerated mistake that occurred.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::protocol::decode) struct AppliedMistake {
    /// The first occurrence.
    pub span: Span,
    pub n_occurrences: usize,
    pub site: Site,
    /// Whether it is an added field that consists of the zeros at the end of the message.
    pub is_padding: bool,
}

/// The result of a trial decode.
#[derive(Clone, Debug)]
pub(in crate::protocol::decode) struct Outcome {
    pub ending: Ending,
    /// Offset at which decoding ended.
    pub at: usize,
    /// Offset of the body, if it was reached.
    pub body: Option<usize>,
    /// Total score of values that do not occur in real messages.
    pub implausibility: u32,
    /// Total score of values that are possible but unusual.
    pub unusual: u32,
    /// Offset after the first value that real messages do not have.
    pub implausible_at: Option<usize>,
    /// Bytes of readable text, which is evidence for the interpretation.
    pub text: usize,
    /// The part of `text` that is in the header.
    pub header_text: usize,
    /// For each tolerance, where it applied, if at all.
    pub applied: Vec<Option<AppliedMistake>>,
    /// The first decision at each site and the last ones before the end. Empty unless traced.
    pub decisions: Vec<Decision>,
    /// States from which other trials can resume. Empty unless traced.
    pub checkpoints: Vec<Checkpoint>,
    /// Bytes fields with a known inner format. Empty unless traced.
    pub contents: Vec<EmbeddedContent>,
    /// Lengths that may be wrong. Empty unless traced.
    pub suspect_lengths: Vec<SuspectLength>,
    /// Bytes read, excluding those skipped by resuming from a checkpoint.
    pub n_read: usize,
    /// The length that ended the decode, if one did.
    pub declared: Option<i64>,
    /// Offset of the first array count that exceeds the remaining bytes.
    pub(super) excess_count_at: Option<usize>,
}

impl Outcome {
    /// The offset up to which the bytes are valid, ending at any impossible count.
    pub(in crate::protocol::decode) fn valid_end(&self) -> usize {
        self.excess_count_at.unwrap_or(self.at)
    }

    /// The offset up to which the bytes are valid and their values plausible.
    pub(in crate::protocol::decode) fn plausible_end(&self) -> usize {
        self.valid_end().min(self.implausible_at.unwrap_or(usize::MAX))
    }

    /// The cost that implausible and unusual values add to an explanation.
    pub(in crate::protocol::decode) fn penalty(&self) -> u32 {
        self.implausibility + self.unusual
    }

    /// Whether the bytes are a valid prefix of a longer message.
    pub(in crate::protocol::decode) fn is_truncated(&self, len: usize) -> bool {
        self.ending == Ending::Truncated && self.declared.is_none() && len - self.at < 16
    }

    /// Whether `padded` has a variable-length field after the point at which this decode ended.
    pub(in crate::protocol::decode) fn may_be_longer(&self, padded: &Outcome) -> bool {
        let last = self.decisions.iter().map(|decision| decision.step).max().unwrap_or(0);
        let is_variable_length = |site: Site| match site {
            Site::Field(field) => field.fixed_length().is_some(),
            Site::End(plan) => plan.flexible,
        };
        // Include the last decision if its length has not been read.
        let from = match self.declared {
            Some(_) => last + 1,
            None => last,
        };
        padded
            .decisions
            .iter()
            .any(|decision| decision.step >= from && is_variable_length(decision.site))
    }

    /// Whether every byte was consumed and every tolerance applied.
    pub(in crate::protocol::decode) fn explains(&self) -> bool {
        self.ending == Ending::Exact && self.all_applied()
    }

    pub(in crate::protocol::decode) fn all_applied(&self) -> bool {
        self.applied.iter().all(Option::is_some)
    }
}
