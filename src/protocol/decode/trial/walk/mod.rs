//! Walks a schema over the bytes while tolerating given mistakes, to test whether they then fit
//! exactly.

mod length;
mod outcome;
mod tagged;
mod value;

use super::{
    Interpretation,
    mistake::{Mistake, Scope, Site, Tolerance},
    trace::{Checkpoint, Decision, Trace, TraceSummary},
    wording,
};
use crate::protocol::encode::default_bytes;
use crate::protocol::schema::{FieldPlan, Plan, StructPlan, TypePlan};
use crate::protocol::wire::{BufferId, Cursor, Edit, Span};

pub(in crate::protocol::decode) use outcome::{AppliedMistake, Ending, Outcome};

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
    /// The body that is being decoded.
    message: &'static Plan,
    /// The edits that undo the mistakes so far, if they are wanted and all are known.
    edits: Option<Vec<Edit>>,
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
        let mut walk = TrialWalker::new(self, bytes, tolerances);
        (walk.checkpoints, walk.trace) = (checkpoints, trace);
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
        let TraceSummary { decisions, checkpoints, contents, suspect_lengths } =
            walk.trace.map(Trace::end).unwrap_or_default();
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

    /// The edits, in order, after which `bytes` need none of `tolerances`.
    pub(in crate::protocol::decode) fn corrections(
        self,
        bytes: &[u8],
        tolerances: &[Tolerance],
    ) -> Option<Vec<Edit>> {
        let mut walk = TrialWalker::new(self, bytes, tolerances);
        walk.edits = Some(Vec::new());
        if let Some(header) = self.header {
            walk.structure(&header.body).ok()?;
        }
        walk.in_body = true;
        walk.structure(&self.body.body).ok()?;
        let mut edits = walk.edits?;
        edits.sort_by_key(|edit| edit.range.start);
        Some(edits)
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

impl<'a> TrialWalker<'a> {
    fn new(interpretation: Interpretation, bytes: &'a [u8], tolerances: &'a [Tolerance]) -> Self {
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        // If `start` is out of range, the cursor stays at offset 0.
        let _ = cursor.take(interpretation.start);
        TrialWalker {
            cursor,
            tolerances,
            in_body: false,
            n_decisions: 0,
            site: None,
            trace: None,
            checkpoints: &[],
            unchanged: unchanged(tolerances),
            n_skipped: 0,
            applied: vec![None; tolerances.len()],
            implausibility: 0,
            unusual: 0,
            text: 0,
            declared: None,
            excess_count_at: None,
            message: interpretation.body,
            edits: None,
        }
    }

    /// Records a decision and returns the mistake to apply there, with the index of its tolerance.
    fn decide(&mut self, site: Site) -> Option<(usize, Mistake)> {
        let step = self.n_decisions;
        self.n_decisions += 1;
        if let Some(trace) = &mut self.trace {
            if self.implausibility > 0 {
                trace.save_history();
            }
            trace.note(Decision { step, site, at: self.cursor.at() });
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
                *none = Some(AppliedMistake { span, text: text(), n_occurrences: 1, site });
            }
            _ => {}
        }
    }

    /// Records what `span` should have been, if edits are wanted.
    fn correct(&mut self, span: Span, bytes: impl FnOnce() -> Option<Vec<u8>>) {
        self.add_edit(|| Some(Edit::new(span.at..span.end(), bytes()?)));
    }

    fn add_edit(&mut self, edit: impl FnOnce() -> Option<Edit>) {
        if let Some(edits) = &mut self.edits {
            match edit() {
                Some(edit) => edits.push(edit),
                None => self.edits = None,
            }
        }
    }

    fn here(&self, len: usize) -> Span {
        Span { buffer: BufferId::FRAME, at: self.cursor.at(), len }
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
                    let (from, rest) = (self.cursor.at(), self.cursor.rest());
                    self.content(next, plan.name, None)?;
                    let span = self.cursor.since(from);
                    self.content(field, plan.name, None)?;
                    self.record_use(idx, span, || wording::swapped(field, next));
                    let both = self.cursor.since(from);
                    self.correct(both, || {
                        Some([rest.get(span.len..both.len)?, rest.get(..span.len)?].concat())
                    });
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
                let message = self.message;
                self.add_edit(|| Some(Edit::placeholder(span.at, default_bytes(message, plan)?)));
                return Ok(());
            }
            Some((idx, Mistake::Extra(len))) => {
                let span = self.here(len);
                self.take(len)?;
                self.record_use(idx, span, || wording::extra(plan, len));
                self.correct(span, || Some(Vec::new()));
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
                            self.correct(span, || Some(vec![1]));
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
                    Some((idx, Mistake::ExtraBeforeBatch)) => self.displaced_batch(plan, idx)?,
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
