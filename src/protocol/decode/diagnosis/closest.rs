//! Reports the closest match when no repair explains every byte, and recognises truncated messages.

use serde_json::json;

use super::{Case, Repair, attempt::Attempt, cost};
use crate::protocol::decode::{
    limits,
    trial::{Ending, Interpretation},
};
use crate::protocol::encode;
use crate::protocol::event::n_bytes;
use crate::protocol::schema::{Direction, Plan};
use crate::protocol::wire::{BufferId, Span};

/// Maximum number of missing bytes that is treated as truncation. If the size prefix is absent, the
/// API key and version of any request except Produce read as a larger size.
const MAX_MISSING_BYTES: usize = 0xffff;

impl Case<'_> {
    /// Whether the message is merely truncated: the size prefix says so, the bytes present are
    /// plausible, and the remaining fields could fill the missing bytes.
    pub(super) fn is_truncated(&self) -> bool {
        let (Some(interpretation), Some(baseline), Some(size)) =
            (self.expected, &self.baseline, self.size())
        else {
            return false;
        };
        let len = self.bytes.len();
        let missing = usize::try_from(size + 4)
            .ok()
            .and_then(|full_len| full_len.checked_sub(len))
            .filter(|missing| self.start == 4 && (1..=MAX_MISSING_BYTES).contains(missing));
        let Some(missing) = missing.filter(|_| baseline.ending == Ending::Truncated) else {
            return false;
        };
        // Zeros are the shortest encoding of the remaining fields.
        let mut bytes = self.bytes.to_vec();
        bytes.resize(len + missing, 0);
        let padded = interpretation.trace(&bytes, &[]);
        let can_fill_size = padded.ending == Ending::Exact || baseline.may_be_longer(&padded);
        baseline.penalty() == 0
            && padded.ending != Ending::Truncated
            && padded.at >= len
            && can_fill_size
    }

    /// Returns the closest partial explanation, if any is close enough.
    pub(super) fn closest(&self, partial: &[Attempt]) -> Option<Repair> {
        let baseline = self.baseline.as_ref()?;
        let expected = self.expected?;
        let len = self.bytes.len();
        if baseline.body == Some(len) {
            return Some(Repair::new(
                Span::new(BufferId::FRAME, len, len),
                format!("the message ends after its header, but {} has a body", expected.body.name),
                cost::CERTAIN,
            ));
        }
        let body = baseline.body.unwrap_or(0);
        let min_len = encode::body(expected.body, &json!({})).map_or(0, |defaults| defaults.len());
        if self.has_correct_size() && baseline.body.is_some() && len - body < min_len {
            let Plan { name, version, .. } = expected.body;
            let message = format!(
                "the body has only {}, but the smallest {name} version {version} has {min_len}",
                n_bytes((len - body) as u64)
            );
            return Some(Repair::new(
                Span::new(BufferId::FRAME, body, len),
                message,
                cost::CERTAIN,
            ));
        }
        // Truncation is the only problem, and the decoder has already reported it.
        if baseline.is_truncated(len) && baseline.implausibility == 0 {
            return None;
        }
        let truncated = || self.truncated_without_header().or_else(|| self.truncated(partial));
        self.may_be_truncated().then(truncated).flatten().or_else(|| {
            match (self.closest_version(), self.furthest(partial)) {
                // Prefer another version to a mistake if it decodes at least as far.
                (Some((end, version)), Some((at, _))) if end >= at => Some(version),
                (_, Some((_, mistake))) => Some(mistake),
                (version, None) => version.map(|(_, version)| version),
            }
        })
    }

    /// Whether the message may be incomplete, given its size prefix.
    fn may_be_truncated(&self) -> bool {
        let actual = self.bytes.len() as i64 - 4;
        self.start != 4 || self.size().is_none_or(|size| size > actual)
    }

    /// Checks for a truncated response body without a header.
    fn truncated_without_header(&self) -> Option<Repair> {
        let expected = self.expected.filter(|_| self.direction == Direction::Response)?;
        let interpretation = Interpretation { start: 0, header: None, ..expected };
        let outcome = interpretation.walk(self.bytes, &[]);
        let valid_end = self.baseline.as_ref()?.valid_end();
        let is_truncated = outcome.ending == Ending::Truncated && outcome.implausibility == 0;
        (is_truncated
            && outcome.text > 0
            && outcome.valid_end() >= valid_end + limits::MIN_PROGRESS)
            .then(|| {
                Repair::new(
                    Span::new(BufferId::FRAME, 0, 0),
                    "the response header is missing: the bytes are the start of the body"
                        .to_owned(),
                    cost::CERTAIN,
                )
            })
    }

    /// Finds one mistake with which the bytes are a valid but truncated message.
    fn truncated(&self, partial: &[Attempt]) -> Option<Repair> {
        let baseline = self.baseline.as_ref()?;
        let len = self.bytes.len();
        let valid_end = baseline.valid_end();
        partial
            .iter()
            .filter(|attempt| {
                let outcome = &attempt.outcome;
                !attempt.is_forced_fit()
                    && outcome.is_truncated(len)
                    && outcome.implausibility == 0
                    && outcome.at >= valid_end + limits::MIN_PROGRESS
            })
            .min_by_key(|attempt| (attempt.cost(), attempt.span().at))
            .and_then(|attempt| self.explanation(attempt))
            .map(|repair| Repair {
                message: format!(
                    "{}; otherwise the bytes are valid up to where they are truncated",
                    repair.message
                ),
                ..repair
            })
    }

    /// Finds one mistake with which decoding gets much further, and the offset that it reaches.
    fn furthest(&self, partial: &[Attempt]) -> Option<(usize, Repair)> {
        let baseline = self.baseline.as_ref()?;
        let len = self.bytes.len();
        let is_far = |at: usize| at >= baseline.valid_end() + limits::MIN_PROGRESS && 2 * at > len;
        partial
            .iter()
            .filter(|attempt| {
                let outcome = &attempt.outcome;
                !attempt.is_forced_fit()
                    && outcome.implausibility == 0
                    && is_far(outcome.valid_end())
                    && outcome.text > baseline.text
            })
            .max_by_key(|attempt| (attempt.outcome.valid_end(), std::cmp::Reverse(attempt.cost())))
            .and_then(|attempt| {
                let at = attempt.outcome.valid_end();
                let then = match attempt.outcome.ending {
                    Ending::Trailing => format!("leaves {} unread", n_bytes((len - at) as u64)),
                    Ending::Truncated if attempt.outcome.is_truncated(len) => {
                        format!("runs out of bytes at 0x{at:04x}")
                    }
                    _ => format!("fails at 0x{at:04x}"),
                };
                let repair = self.explanation(attempt)?;
                let message = format!(
                    "no known mistake explains every byte; closest match: {}, after which \
                     decoding {then}",
                    repair.message
                );
                Some((at, Repair { message, ..repair }))
            })
    }

    /// Finds the version that consumes the most bytes, and the offset at which it ends.
    fn closest_version(&self) -> Option<(usize, Repair)> {
        let expected = self.expected?;
        let body = self.baseline.as_ref()?.body?;
        let len = self.bytes.len() - body;
        let Some(Ok(definition)) = self.catalogue.definition(expected.body.name) else {
            return None;
        };
        let (left, version, end) = definition
            .ever
            .iter()
            .filter_map(|version| {
                let plan = self.catalogue.plan(expected.body.name, version)?;
                let interpretation = Interpretation { start: body, header: None, body: plan };
                let outcome = interpretation.walk(self.bytes, &[]);
                (outcome.ending == Ending::Trailing).then_some((
                    self.bytes.len() - outcome.at,
                    version,
                    outcome.at,
                ))
            })
            .min()?;
        let repair = || {
            Repair::new(
                Span::new(BufferId::FRAME, end, self.bytes.len()),
                match version == expected.body.version {
                    true => format!(
                        "no known mistake explains every byte; closest match: the message ends at \
                     0x{end:04x}, leaving {} unread",
                        n_bytes(left as u64)
                    ),
                    false => format!(
                        "no known mistake explains every byte; closest match: version {version}, \
                     leaving {} unread",
                        n_bytes(left as u64)
                    ),
                },
                cost::CERTAIN,
            )
        };
        (left > 0 && left <= len / 2).then(|| (end, repair()))
    }
}
