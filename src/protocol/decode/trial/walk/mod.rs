//! Walks a schema over the bytes while tolerating given mistakes, to test whether they then fit
//! exactly.

mod length;
mod tagged;
mod value;

use super::{
    Interpretation,
    mistake::{Mistake, Scope, Site, Tolerance},
    trace::{Checkpoint, Decision, EmbeddedContent, SuspectLength, Trace, TraceSummary},
    wording,
};
use crate::protocol::schema::{FieldPlan, StructPlan, TypePlan};
use crate::protocol::wire::{BufferId, Cursor, Span};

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
#[derive(Clone, Debug)]
pub(in crate::protocol::decode) struct AppliedMistake {
    /// The first occurrence.
    pub span: Span,
    pub text: String,
    pub n_occurrences: usize,
    pub site: Site,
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
    excess_count_at: Option<usize>,
}

impl Outcome {
    /// The offset up to which the bytes are valid, ending at any impossible count.
    pub(in crate::protocol::decode) fn valid_end(&self) -> usize {
        self.excess_count_at.unwrap_or(self.at)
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
        let last = self
            .decisions
            .iter()
            .map(|decision| decision.step)
            .max()
            .unwrap_or(0);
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

enum Stop {
    Truncated,
    Invalid,
}

struct TrialWalker<'a> {
    cursor: Cursor<'a>,
    tolerances: &'a [Tolerance],
    in_body: bool,
    n_decisions: usize,
    /// The site of the mistake being applied.
    site: Option<Site>,
    trace: Option<Trace>,
    /// Checkpoints of the baseline decode, usable up to decision `unchanged`.
    checkpoints: &'a [Checkpoint],
    unchanged: usize,
    n_skipped: usize,
    applied: Vec<Option<AppliedMistake>>,
    implausibility: u32,
    unusual: u32,
    text: usize,
    declared: Option<i64>,
    excess_count_at: Option<usize>,
}

impl Interpretation {
    /// Runs a trial decode, skipping ahead with the baseline's `checkpoints` where possible.
    pub(in crate::protocol::decode) fn run(
        self,
        bytes: &[u8],
        tolerances: &[Tolerance],
        checkpoints: &[Checkpoint],
        trace: Option<Trace>,
    ) -> Outcome {
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        // If `start` is out of range, the cursor stays at offset 0.
        let _ = cursor.take(self.start);
        let mut walk = TrialWalker {
            cursor,
            tolerances,
            in_body: false,
            n_decisions: 0,
            site: None,
            trace,
            checkpoints,
            unchanged: unchanged(tolerances),
            n_skipped: 0,
            applied: vec![None; tolerances.len()],
            implausibility: 0,
            unusual: 0,
            text: 0,
            declared: None,
            excess_count_at: None,
        };
        let mut body = None;
        let header = match self.header {
            Some(header) => walk.structure(&header.body),
            None => Ok(()),
        };
        let header_text = walk.text;
        let read = header.and_then(|()| {
            body = Some(walk.cursor.at());
            walk.in_body = true;
            walk.structure(&self.body.body)
        });
        let TraceSummary {
            decisions,
            checkpoints,
            contents,
            suspect_lengths,
        } = walk.trace.map(Trace::end).unwrap_or_default();
        Outcome {
            ending: match read {
                Ok(()) if walk.cursor.left() == 0 => Ending::Exact,
                Ok(()) => Ending::Trailing,
                Err(Stop::Truncated) => Ending::Truncated,
                Err(Stop::Invalid) => Ending::Invalid,
            },
            at: walk.cursor.at(),
            body,
            implausibility: walk.implausibility,
            unusual: walk.unusual,
            text: walk.text,
            header_text,
            applied: walk.applied,
            decisions,
            checkpoints,
            contents,
            suspect_lengths,
            n_read: walk.cursor.at() - walk.n_skipped,
            declared: walk.declared,
            excess_count_at: walk.excess_count_at,
        }
    }
}

/// The number of leading decisions that `tolerances` cannot affect.
fn unchanged(tolerances: &[Tolerance]) -> usize {
    let steps = tolerances.iter().map(|tolerance| match tolerance.scope {
        Scope::Step(step) => step,
        Scope::Site(_) | Scope::All(_) | Scope::Everywhere => 0,
    });
    steps.min().unwrap_or(0)
}

impl TrialWalker<'_> {
    /// Records a decision and returns the mistake to apply there, with the index of its tolerance.
    fn decide(&mut self, site: Site) -> Option<(usize, Mistake)> {
        let step = self.n_decisions;
        self.n_decisions += 1;
        if let Some(trace) = &mut self.trace {
            if self.implausibility > 0 {
                trace.save_history();
            }
            trace.note(Decision { step, site });
        }
        if self.tolerances.is_empty() {
            return None;
        }
        let in_body = self.in_body;
        self.tolerances
            .iter()
            .position(|tolerance| {
                let in_scope = match tolerance.scope {
                    Scope::Step(wanted) => wanted == step,
                    Scope::Site(wanted) => wanted == site,
                    Scope::All(class) => in_body && class.includes(site),
                    Scope::Everywhere => true,
                };
                in_scope && tolerance.mistake.can_occur_at(site)
            })
            .and_then(|idx| {
                self.site = Some(site);
                Some((idx, self.tolerances.get(idx)?.mistake))
            })
    }

    /// Records that tolerance `idx` applied. Only the first occurrence is described.
    fn record_use(&mut self, idx: usize, span: Span, text: impl FnOnce() -> String) {
        match (self.applied.get_mut(idx), self.site) {
            (Some(Some(applied)), _) => applied.n_occurrences += 1,
            (Some(none), Some(site)) => {
                *none = Some(AppliedMistake {
                    span,
                    text: text(),
                    n_occurrences: 1,
                    site,
                });
            }
            _ => {}
        }
    }

    fn here(&self, len: usize) -> Span {
        Span {
            buffer: BufferId::FRAME,
            at: self.cursor.at(),
            len,
        }
    }

    fn take(&mut self, len: usize) -> Result<&[u8], Stop> {
        self.cursor.take(len).map_err(|_| Stop::Truncated)
    }

    fn uvarint(&mut self) -> Result<u32, Stop> {
        match self.cursor.uvarint() {
            Ok(number) => Ok(number),
            Err(_) if self.cursor.left() < 5 => Err(Stop::Truncated),
            Err(_) => Err(Stop::Invalid),
        }
    }

    /// Reads an integer of `size` bytes.
    fn int(&mut self, size: usize) -> Result<i64, Stop> {
        let cursor = &mut self.cursor;
        match size {
            1 => cursor.i8().map(i64::from),
            2 => cursor.i16().map(i64::from),
            4 => cursor.i32().map(i64::from),
            _ => cursor.i64(),
        }
        .map_err(|_| Stop::Truncated)
    }

    fn structure(&mut self, plan: &'static StructPlan) -> Result<(), Stop> {
        let mut fields = plan.fields.iter();
        while let Some(field) = fields.next() {
            match self.decide(Site::Field(field)) {
                Some((idx, Mistake::Swapped)) => {
                    let next = fields.next().ok_or(Stop::Invalid)?;
                    let from = self.cursor.at();
                    self.content(next, plan.name, None)?;
                    let span = self.cursor.since(from);
                    self.content(field, plan.name, None)?;
                    self.record_use(idx, span, || wording::swapped(field, next));
                }
                wrong => self.content(field, plan.name, wrong)?,
            }
        }
        self.tagged_fields(plan)
    }

    fn field(&mut self, plan: &'static FieldPlan, owner: &str) -> Result<(), Stop> {
        let wrong = self.decide(Site::Field(plan));
        self.content(plan, owner, wrong)
    }

    fn content(
        &mut self,
        plan: &'static FieldPlan,
        owner: &str,
        mut wrong: Option<(usize, Mistake)>,
    ) -> Result<(), Stop> {
        match wrong {
            Some((idx, Mistake::FieldMissing)) => {
                let span = self.here(0);
                self.record_use(idx, span, || wording::field_missing(plan, owner));
                return Ok(());
            }
            Some((idx, Mistake::Extra(len))) => {
                let span = self.here(len);
                self.take(len)?;
                self.record_use(idx, span, || wording::extra(plan, len));
                wrong = None;
            }
            _ => {}
        }
        if let Some(size) = plan.int_size() {
            return self.number(plan, size, wrong);
        }
        match &plan.ty {
            TypePlan::Bool => self.bool(plan, wrong),
            TypePlan::Float64 => self.float(),
            TypePlan::Uuid => self.id(plan, wrong),
            TypePlan::String => self.text(plan, wrong),
            TypePlan::Struct(structure) => {
                if plan.nullable {
                    match wrong {
                        Some((idx, Mistake::PresenceMissing)) => {
                            let span = self.here(0);
                            self.record_use(idx, span, || wording::presence_missing(plan));
                        }
                        _ => match self.int(1)? {
                            marker if marker == i64::from(plan.null_marker()) => return Ok(()),
                            1 => {}
                            _ => return Err(Stop::Invalid),
                        },
                    }
                }
                self.structure(structure)
            }
            TypePlan::Array(element) => {
                let count = self.length(plan, 4, wrong)?;
                self.elements(element, plan.node.name, count)
            }
            _ => {
                let length = match wrong {
                    Some((idx, Mistake::LengthMissing)) => self.batch(plan, idx)?,
                    _ => self.length(plan, 4, wrong)?,
                };
                self.bytes(plan, length)
            }
        }
    }

    fn elements(
        &mut self,
        element: &'static FieldPlan,
        owner: &str,
        count: usize,
    ) -> Result<(), Stop> {
        if element.is_zero_sized() && count > 0 {
            return Err(Stop::Invalid);
        }
        let array = self.n_decisions;
        for idx in self.resume_array(array)?..count {
            let from = self.cursor.at();
            let checkpoint = Checkpoint {
                array,
                idx,
                step: self.n_decisions,
                at: from,
                implausibility: self.implausibility,
                unusual: self.unusual,
                text: self.text,
            };
            if let Some(trace) = &mut self.trace {
                trace.note_checkpoint(checkpoint);
            }
            self.field(element, owner)?;
            // A mistake can make elements empty; stop rather than loop over a huge count.
            if self.cursor.at() == from {
                return Err(Stop::Invalid);
            }
        }
        Ok(())
    }

    /// Resumes from the array's last checkpoint that the tolerances do not affect, and returns the
    /// index of the next element.
    fn resume_array(&mut self, array: usize) -> Result<usize, Stop> {
        let checkpoint = self
            .checkpoints
            .iter()
            .rev()
            .find(|checkpoint| checkpoint.array == array && checkpoint.step <= self.unchanged);
        let Some(&checkpoint) = checkpoint else {
            return Ok(0);
        };
        let len = checkpoint.at.saturating_sub(self.cursor.at());
        self.take(len)?;
        self.n_skipped += len;
        self.n_decisions = checkpoint.step;
        self.implausibility = checkpoint.implausibility;
        self.unusual = checkpoint.unusual;
        self.text = checkpoint.text;
        Ok(checkpoint.idx)
    }
}
