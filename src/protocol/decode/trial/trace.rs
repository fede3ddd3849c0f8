//! Records the decisions of a trial decode, which are the positions at which the search tries
//! mistakes.

use super::scope::Site;
use crate::protocol::decode::limits;
use crate::protocol::schema::{FieldPlan, TypePlan};
use crate::protocol::wire::Span;

/// One visit to a site. `step` counts decisions from the start of the message.
#[derive(Clone, Copy, Debug)]
pub(in crate::protocol::decode) struct Decision {
    pub step: usize,
    pub site: Site,
    /// Offset of the field, or of the struct's tagged fields.
    pub at: usize,
    /// The number of untagged fields that follow in the same struct.
    pub n_later: usize,
    /// Whether this is the first visit to the site.
    pub is_first: bool,
    /// Whether an enclosing array has several elements.
    pub is_repeated: bool,
}

/// The evidence for and against the values read so far; see [`Outcome`](super::Outcome).
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::protocol::decode) struct Scores {
    pub implausibility: u32,
    pub unusual: u32,
    pub implausible_at: Option<usize>,
    pub text: usize,
}

/// The walker's state before an array element. A later trial that agrees up to this point can
/// resume here.
#[derive(Clone, Copy, Debug)]
pub(in crate::protocol::decode) struct Checkpoint {
    /// The number of decisions before the array, which identifies it.
    pub array: usize,
    pub idx: usize,
    /// The number of decisions before the element.
    pub step: usize,
    pub at: usize,
    /// The length of the preceding element.
    pub previous_len: usize,
    pub scores: Scores,
}

/// A length that is negative or exceeds the remaining bytes.
#[derive(Clone, Copy, Debug)]
pub(in crate::protocol::decode) struct SuspectLength {
    /// The decision that read the length.
    pub step: usize,
    /// Offset after the length.
    pub at: usize,
    pub declared: i64,
}

/// The content of a bytes field, without its length prefix.
#[derive(Clone, Copy, Debug)]
pub(in crate::protocol::decode) struct EmbeddedContent {
    pub span: Span,
    pub plan: &'static FieldPlan,
}

/// A bounded log of a trial decode.
#[derive(Default)]
pub(in crate::protocol::decode) struct Trace {
    firsts: Vec<Decision>,
    recent: Vec<Decision>,
    checkpoints: Vec<Checkpoint>,
    /// The recent history at the first implausible value. A wrong string length can swallow later
    /// fields, so decoding may fail long after the mistake.
    suspects: Option<(Vec<Decision>, Vec<Checkpoint>)>,
    contents: Vec<EmbeddedContent>,
    suspect_lengths: Vec<SuspectLength>,
}

/// The result of a finished trace.
#[derive(Default)]
pub(in crate::protocol::decode) struct TraceSummary {
    /// The first decision at each site, those before the first implausible value, and the most
    /// recent ones, in order.
    pub decisions: Vec<Decision>,
    /// The checkpoints before the first implausible value, and the most recent ones, in order.
    pub checkpoints: Vec<Checkpoint>,
    pub contents: Vec<EmbeddedContent>,
    pub suspect_lengths: Vec<SuspectLength>,
}

impl Trace {
    pub(in crate::protocol::decode) fn note(&mut self, decision: Decision) {
        let is_new = self.firsts.len() < limits::MAX_TRACED_SITES
            && !self.firsts.iter().any(|first| first.site == decision.site);
        if is_new {
            self.firsts.push(Decision { is_first: true, ..decision });
            return;
        }
        if self.recent.len() >= 2 * limits::MAX_TRACED_STEPS {
            self.recent.drain(..limits::MAX_TRACED_STEPS);
        }
        self.recent.push(decision);
    }

    /// Saves the recent history, the first time that a value is implausible.
    pub(in crate::protocol::decode) fn save_history(&mut self) {
        if self.suspects.is_none() {
            let last = |len: usize| len.saturating_sub(limits::MAX_FOLLOW_UP_STEPS);
            let decision = self.recent.iter().skip(last(self.recent.len()));
            let checkpoints = self.checkpoints.iter().skip(last(self.checkpoints.len()));
            self.suspects = Some((decision.copied().collect(), checkpoints.copied().collect()));
        }
    }

    pub(in crate::protocol::decode) fn note_checkpoint(&mut self, checkpoint: Checkpoint) {
        if self.checkpoints.len() >= 2 * limits::MAX_TRACED_STEPS {
            self.checkpoints.drain(..limits::MAX_TRACED_STEPS);
        }
        self.checkpoints.push(checkpoint);
    }

    /// Records embedded content, to be diagnosed separately.
    pub(in crate::protocol::decode) fn note_content(&mut self, content: EmbeddedContent) {
        let is_known =
            content.plan.inside.is_some() || matches!(content.plan.ty, TypePlan::Records);
        if is_known && content.span.len > 0 && self.contents.len() < limits::MAX_DIAGNOSED_CONTENTS
        {
            self.contents.push(content);
        }
    }

    /// Records a suspect length. The latest is always kept, because it may end the decode.
    pub(in crate::protocol::decode) fn note_suspect_length(&mut self, length: SuspectLength) {
        if self.suspect_lengths.len() >= limits::MAX_SUSPECT_LENGTHS {
            self.suspect_lengths.pop();
        }
        self.suspect_lengths.push(length);
    }

    pub(in crate::protocol::decode) fn end(self) -> TraceSummary {
        let (suspects, mut checkpoints) = self.suspects.unwrap_or_default();
        let mut decisions = self.firsts;
        decisions.extend(suspects.into_iter().chain(self.recent));
        decisions.sort_by_key(|decision| decision.step);
        decisions.dedup_by_key(|decision| decision.step);
        checkpoints.extend(self.checkpoints);
        checkpoints.sort_by_key(|checkpoint| checkpoint.step);
        TraceSummary {
            decisions,
            checkpoints,
            contents: self.contents,
            suspect_lengths: self.suspect_lengths,
        }
    }
}
