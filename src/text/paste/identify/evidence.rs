//! The score of each type that pasted bytes may have, and the evidence in decoded values.
//!
//! A score estimates, in bits, how much likelier the bytes are under a type than as unrelated
//! data. Zeros count for nothing, because binary data of every kind is full of them.

use std::cmp::Ordering;
use std::hash::{DefaultHasher, Hash, Hasher};

use crate::protocol::decode::Coverage;
use crate::protocol::event::{
    Code, Descend, Meaning, Node, Prefix, Problem, Role, Section, Severity, Shape, Sink, Value,
};
use crate::protocol::explain::errors_of;
use crate::protocol::rules::Violation;
use crate::protocol::schema::ApiKey;
use crate::protocol::wire::{BufferId, Span};

/// The score from which a type is shown instead of "not recognised as Kafka".
pub(crate) const CONVINCING: f32 = 24.0;

/// The score from which a type is worth naming as an alternative.
pub(crate) const POSSIBLE: f32 = 10.0;

/// By how much a type that is truncated or malformed must beat one that explains every byte.
pub(crate) const EXACT_MARGIN: f32 = 16.0;

/// The evidence that tells a layout from the many others that fit the same numbers.
pub(crate) const READABLE_STRINGS: &str = "readable strings";

pub(crate) const CORRECT_SIZE: &str = "a correct size prefix";

/// The evidence that records are where the layout has them.
pub(crate) const VALID_CHECKSUM: &str = "a valid checksum";

/// The evidence that a response has the type of the request before it.
pub(crate) const PRECEDING_REQUEST: &str = "the preceding request";

/// The evidence that a diagnosis explains the errors of a type.
pub(crate) const KNOWN_MISTAKE: &str = "a known encoding mistake";

/// Small numbers occur in all binary data. Beyond these totals they add only logarithmically.
const MAX_NUMBER_BITS_EXACT: f32 = 40.0;
const MAX_NUMBER_BITS_INEXACT: f32 = 12.0;

/// What counts against a layout that leaves a foreign error code, an absurd time or a broken rule.
const NONSENSE: f32 = 6.0;

/// The broken rules that count. A faulty broker breaks several, and its type is still the right one.
const MAX_BROKEN_RULES: usize = 2;

/// Record batches that are examined. More would cost time and not change the ranking.
const MAX_BATCHES: usize = 4;

/// The years 2005 to 2100 in milliseconds since the Unix epoch.
const TIMESTAMPS: std::ops::Range<i64> = 1_104_537_600_000..4_102_444_800_000;

/// What a type rests on, weakest first. Types are ranked by this, and then by their bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Basis {
    /// Its values are not convincing, or another type explains the bytes with fewer errors.
    Other,
    Values,
    /// The notes beside the bytes name its header.
    Noted,
    Header,
    /// It is the response to an earlier request.
    Answered,
    /// The caller or the text names it.
    Stated,
}

/// The evidence for one type.
#[derive(Clone, Debug)]
pub(crate) struct Score {
    pub bits: f32,
    pub coverage: Coverage,
    /// Whether there is an error that the layout does not show, such as a wrong size or checksum.
    pub has_error: bool,
    pub basis: Basis,
    /// The kinds of evidence in favour, as noun phrases.
    pub reasons: Vec<&'static str>,
    /// A hash of the fields that are not zero or empty. It is equal for versions with the same values.
    pub values: u64,
}

impl Score {
    /// A score for a type that has nothing to decode, such as a file signature.
    pub(crate) fn of(bits: f32, reason: &'static str) -> Score {
        Score {
            bits,
            coverage: Coverage::Exact,
            has_error: false,
            basis: if bits >= CONVINCING { Basis::Values } else { Basis::Other },
            reasons: vec![reason],
            values: 0,
        }
    }

    /// Whether the type holds however badly it fits.
    pub(crate) fn is_settled(&self) -> bool {
        self.basis >= Basis::Header
    }

    /// Orders the better score first.
    pub(crate) fn rank(&self, other: &Score) -> Ordering {
        other.basis.cmp(&self.basis).then(other.bits.total_cmp(&self.bits))
    }

    /// How well the type matches. It is exact only if it covers every byte without an error.
    pub(crate) fn fit(&self) -> Coverage {
        match self.coverage {
            Coverage::Exact if self.has_error => Coverage::Malformed,
            coverage => coverage,
        }
    }

    /// Adds evidence. `reason` is recorded if the evidence is in favour.
    pub(crate) fn add(&mut self, bits: f32, reason: &'static str) {
        self.bits += bits;
        if bits > 0.0 && !self.reasons.contains(&reason) {
            self.reasons.push(reason);
        }
    }

    /// Counts the rules that a response would break against its type.
    pub(crate) fn add_violations(&mut self, violations: &[Violation]) {
        let n_rules = violations.chunk_by(|one, next| std::ptr::eq(one.rule, next.rule)).count();
        self.bits -= NONSENSE * n_rules.min(MAX_BROKEN_RULES) as f32;
    }

    /// Adds the evidence of reading the first four of `bytes` as a size prefix.
    pub(crate) fn add_size_prefix(&mut self, bytes: &[u8], has_trailing_bytes: bool) {
        let Some((size, rest)) = bytes.split_first_chunk() else {
            return;
        };
        let size = u32::from_be_bytes(*size) as usize;
        self.has_error |= size != rest.len();
        let (bits, reason) = match (size.abs_diff(rest.len()), self.coverage) {
            _ if size < 4 => (-8.0, ""),
            (0, _) => (28.0, CORRECT_SIZE),
            (1..=8, Coverage::Exact) => (8.0, "a nearly correct size prefix"),
            (1..=8, _) => (16.0, "a nearly correct size prefix"),
            (_, Coverage::Exact) => (-8.0, ""),
            // The message cannot both lack bytes and end before the ones that are there.
            _ if has_trailing_bytes && size > rest.len() => (-8.0, ""),
            _ if (8..1 << 16).contains(&size) => (12.0, "a plausible size prefix"),
            _ if (8..1 << 24).contains(&size) => (4.0, "a plausible size prefix"),
            _ => (-8.0, ""),
        };
        self.add(bits, reason);
    }
}

/// A sink that adds up the evidence in the values of a decode.
pub(crate) struct Evidence<'a> {
    bytes: &'a [u8],
    /// Values that end after this offset are not counted.
    end: usize,
    /// The API whose error codes are expected.
    api: Option<ApiKey>,
    score: Score,
    number_bits: f32,
    n_batches: usize,
    values: DefaultHasher,
    /// Whether a size prefix precedes the bytes.
    pub follows_size: bool,
    /// The coverage that the reported problems imply.
    pub reported: Coverage,
}

impl<'a> Evidence<'a> {
    pub(crate) fn new(bytes: &'a [u8], end: usize, api: Option<ApiKey>) -> Evidence<'a> {
        Evidence {
            bytes,
            end,
            api,
            score: Score { reasons: Vec::new(), ..Score::of(0.0, "") },
            number_bits: 0.0,
            n_batches: 0,
            values: DefaultHasher::new(),
            follows_size: false,
            reported: Coverage::Exact,
        }
    }

    /// The score of the values and of the share of the bytes that they cover.
    pub(crate) fn finish(mut self, coverage: Coverage) -> Score {
        let unexplained = self.bytes.len().saturating_sub(self.end);
        let (bits, max_number_bits) = match coverage {
            Coverage::Exact => (12.0, MAX_NUMBER_BITS_EXACT),
            _ => (
                -8.0 * unexplained as f32 / self.bytes.len().max(1) as f32,
                MAX_NUMBER_BITS_INEXACT,
            ),
        };
        let excess = (self.number_bits - max_number_bits).max(0.0);
        let number_bits = self.number_bits - excess + (1.0 + excess).log2();
        self.score.add(number_bits, "plausible numbers");
        self.score.bits += bits;
        self.score.coverage = coverage;
        self.score.values = self.values.finish();
        self.score
    }

    fn string(&mut self, node: &Node, text: &[u8], prefix: Prefix, span: Span) {
        if text.is_empty() {
            let is_name = matches!(node.role, Role::TopicName | Role::GroupId);
            self.score.bits -= if is_name { 4.0 } else { 0.0 };
            return;
        }
        // In running text, any character reads as a compact length.
        let is_printable = |at| matches!(self.bytes.get(at), Some(b' '..=b'~'));
        let is_enclosed = [span.at.saturating_sub(1), span.end()]
            .into_iter()
            .all(|at| self.bytes.get(at).is_some_and(is_text));
        if is_enclosed && is_printable(span.at) {
            return;
        }
        // A length that ends in the middle of a word was probably not a length.
        let next = self.bytes.get(span.at + span.len);
        let weight = if next.is_some_and(u8::is_ascii_alphanumeric) { 0.25 } else { 1.0 };
        // Many protocols send a JSON document behind its length, and no name is one.
        let weight = if matches!(text, [b'{', .., b'}']) { weight / 4.0 } else { weight };
        let bits = weight * string_bits(text, prefix);
        self.score.add(bits, READABLE_STRINGS);
    }

    fn number(&mut self, node: &Node, number: i64, len: usize) {
        // The application chooses the timestamps of its records.
        let is_time =
            matches!(node.meaning, Meaning::Time(_)) && self.api.is_some() && self.n_batches == 0;
        match node.role {
            _ if number == 0 => {}
            Role::Checksum { computed } if computed == Some(number as u32) => {
                self.score.add(32.0, VALID_CHECKSUM);
            }
            Role::Checksum { .. } | Role::Length { .. } | Role::TaggedCount => {}
            // If a size was taken for the correlation id, the real one reads as a throttle time.
            Role::Throttle if !self.follows_size => {}
            Role::ErrorCode => self.error_code(number),
            Role::ApiKey if (1..128).contains(&number) => self.score.add(2.0, "known API keys"),
            Role::Port if (1024..1 << 16).contains(&number) => self.score.add(10.0, "a port"),
            _ if TIMESTAMPS.contains(&number) => self.score.add(16.0, "a plausible timestamp"),
            _ if is_time && number > 0 => self.score.bits -= NONSENSE,
            // Eight printable bytes are a string that this layout misreads.
            _ if number.to_be_bytes().iter().all(u8::is_ascii_graphic) => self.score.bits -= 8.0,
            _ if number == -1 => self.number_bits += len.min(4) as f32,
            _ => self.number_bits += small_number_bits(number, len),
        }
    }

    fn error_code(&mut self, code: i64) {
        let Some(api) = self.api else {
            return;
        };
        // Any API can fail with UNKNOWN_SERVER_ERROR or UNSUPPORTED_VERSION.
        if errors_of(api).any(|known| i64::from(known.0) == code) {
            self.score.add(3.0, "an error code of this API");
        } else if !matches!(code, -1 | 35) {
            self.score.bits -= NONSENSE;
        }
    }

    /// Records that the field `node` has a value at offset `at`. Framings differ in their start, so it
    /// counts from the end.
    fn note_value(&mut self, node: &Node, at: usize) {
        (node.name, self.bytes.len().saturating_sub(at)).hash(&mut self.values);
    }
}

/// Whether `byte` can occur in text.
pub(crate) fn is_text(byte: &u8) -> bool {
    *byte >= b' ' || byte.is_ascii_whitespace()
}

/// The evidence in the leading zeros of a number of `len` bytes.
pub(crate) fn small_number_bits(number: i64, len: usize) -> f32 {
    let n_significant = 8 - number.leading_zeros() as usize / 8;
    2.0 * len.saturating_sub(n_significant).min(3) as f32
}

/// The evidence in a length prefix followed by `text`.
pub(crate) fn string_bits(text: &[u8], prefix: Prefix) -> f32 {
    let is_readable = std::str::from_utf8(text).is_ok_and(|text| !text.contains(char::is_control));
    if text.is_empty() || !is_readable {
        return 0.0;
    }
    let length_bits = if prefix == Prefix::Int16 { 6.0 } else { 4.0 };
    length_bits + 2.0 * text.len().min(10) as f32
}

impl Sink for Evidence<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, at: usize) -> Descend {
        match (node.role, node.shape) {
            _ if at > self.end => return Descend::Skip,
            (Role::Compressed | Role::Record, _) => return Descend::Skip,
            (Role::Batch | Role::Message, _) => {
                self.n_batches += 1;
                if self.n_batches > MAX_BATCHES {
                    return Descend::Skip;
                }
            }
            (Role::Records, _) => {}
            (_, Shape::Content { len, .. }) if at > 0 && at + len <= self.bytes.len() => {
                self.score.add(12.0, "a valid embedded structure");
            }
            (_, Shape::Array { len: Some(len), .. }) => match len {
                0 => {}
                1..=1000 => {
                    self.number_bits += 3.0;
                    self.note_value(node, at);
                }
                _ => self.score.bits -= 6.0,
            },
            _ => {}
        }
        Descend::Into
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        // Correlation ids are arbitrary, and a request header is scored even if it is malformed.
        if span.at + span.len > self.end || node.section == Section::Header {
            return;
        }
        let is_set = match value {
            Value::String(content, _) | Value::Bytes(content, _) => !content.is_empty(),
            Value::Null(_) => false,
            _ => self
                .bytes
                .get(span.at..span.end())
                .is_some_and(|it| it.iter().any(|&byte| byte != 0)),
        };
        if is_set && !matches!(node.role, Role::Length { .. } | Role::Encoding) {
            self.note_value(node, span.at);
        }
        match value {
            Value::String(text, prefix) => self.string(node, text, prefix, span),
            Value::Int16(number) => self.number(node, number.into(), span.len),
            Value::Uint16(number) => self.number(node, number.into(), span.len),
            Value::Int32(number) => self.number(node, number.into(), span.len),
            Value::Uint32(number) => self.number(node, number.into(), span.len),
            Value::Int64(number) => self.number(node, number, span.len),
            Value::Null(Prefix::Int16 | Prefix::Int32) => self.number_bits += span.len as f32,
            Value::Uuid(id) if id.get_version_num() == 4 => self.number_bits += 6.0,
            _ => {}
        }
    }

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, problem: Problem) {
        self.score.has_error |= problem.severity == Severity::Error;
        match problem.code {
            Code::Checksum => {}
            Code::PartialBatch if self.reported == Coverage::Exact => {
                self.reported = Coverage::Truncated;
            }
            _ if problem.severity == Severity::Error => self.reported = Coverage::Malformed,
            _ => {}
        }
    }
}
