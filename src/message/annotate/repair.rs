//! Applies a diagnosis one step after another, and decodes the result each time. That gives the
//! faults of a message, its recovered tree and its repair.
//!
//! Invariant: repaired bytes decode without errors as what the original was supposed to be, and
//! their records are ones that the receiver accepts.

use std::sync::Arc;

use super::preservation::keeps_values;
use crate::message::tree::{Batch, NoRepair, NodeId, Recovery, RepairStep, Repaired, Tree};
use crate::protocol::decode::{
    Confidence, DiagnosisNote, Doubt, Edit, EditEffect, EditMap, Fix, Repair, diagnosis_note,
};
use crate::protocol::event::{Code, Role, Value};
use crate::protocol::wire::{BufferId, Span};

/// Steps for one message. Each faulty record batch takes one.
const MAX_STEPS: usize = 256;

/// Bytes decoded again for one message, beyond what [`MIN_STEPS`] need.
const MAX_DECODED_BYTES: usize = 4 << 20;

/// Enough for a mistake in the message, one in its records, and the checksums.
const MIN_STEPS: usize = 3;

const WRONG_CHECKSUM: &str = "the CRC does not match the bytes that it covers; if they are \
                              damaged, the new CRC hides that";

const UPDATED_CHECKSUM: &str = "the CRC was right, and is updated for the new bytes";

/// Decodes and diagnoses the result of a fix: one tree for each message in it.
pub(super) type Examine<'a> = dyn Fn(&Fix, &[u8]) -> (Vec<Tree>, Vec<Repair>) + 'a;

/// One fix, and the diagnosis that proposed it. Checksums are corrected without a diagnosis.
struct Step {
    bytes: Arc<Vec<u8>>,
    repairs: Vec<Repair>,
    fix: Fix,
    /// The trees of the fixed bytes. Dropped once a later step can be shown on the sent bytes.
    trees: Vec<Tree>,
    has_secrets: bool,
}

/// The steps that were taken for a message, and where they ended.
struct Steps {
    taken: Vec<Step>,
    bytes: Arc<Vec<u8>>,
    /// The diagnosis of `bytes`, which was not applied.
    remaining: Vec<Repair>,
}

/// Adds the diagnosis `repairs` to `tree`, with the resulting faults, recovered tree and repair.
pub(super) fn apply(tree: &mut Tree, repairs: Vec<Repair>, examine: &Examine<'_>) {
    let steps = Steps::take(tree, repairs, examine);
    steps.report(tree);
    let mut repair = steps.repair(tree);
    let checksum_idx = steps.taken.iter().position(|step| step.repairs.is_empty());
    if let Some(recovery) = steps.into_recovery() {
        tree.set_recovery(recovery);
    }
    if let Some(step) = checksum_idx.and_then(|idx| repair.as_mut().ok()?.steps.get_mut(idx))
        && tree.shown().problems().iter().all(|found| found.problem.code != Code::Checksum)
    {
        step.reason = UPDATED_CHECKSUM.to_owned();
    }
    tree.set_repair(repair);
}

/// Adds the diagnosis `repairs` to `tree` without applying it.
pub(super) fn report(tree: &mut Tree, repairs: Vec<Repair>) {
    Steps { taken: Vec::new(), bytes: Arc::default(), remaining: repairs }.report(tree);
}

impl Steps {
    fn take(tree: &Tree, repairs: Vec<Repair>, examine: &Examine<'_>) -> Steps {
        let bytes = tree.buffers().first().map_or_default(|frame| Arc::clone(&frame.raw_bytes));
        let max_steps = (MAX_DECODED_BYTES / bytes.len().max(1)).clamp(MIN_STEPS, MAX_STEPS);
        let mut steps = Steps { taken: Vec::new(), bytes, remaining: repairs };
        while steps.taken.len() < max_steps
            && let Some((mut fix, result)) = steps.next_fix(tree)
            && result != *steps.bytes
        {
            let (trees, repairs) = examine(&fix, &result);
            if let [tree] = trees.as_slice()
                && !keeps_values(&fix.edits, &steps.bytes, tree)
            {
                fix.loss.get_or_insert(Doubt::RemovesData);
            }
            let step = Step {
                has_secrets: trees.iter().any(Tree::has_secrets),
                bytes: std::mem::replace(&mut steps.bytes, Arc::new(result)),
                repairs: std::mem::replace(&mut steps.remaining, repairs),
                fix,
                trees,
            };
            if let Some(previous) = steps.taken.last_mut()
                && previous.is_drawable()
                && step.is_drawable()
            {
                previous.trees.clear();
            }
            steps.taken.push(step);
        }
        steps
    }

    /// The most likely fix or, if nothing else is wrong, the one that corrects the checksums.
    fn next_fix(&self, original: &Tree) -> Option<(Fix, Vec<u8>)> {
        let [tree] = self.trees(original) else {
            return None;
        };
        let fix = match self.remaining.first() {
            Some(best) => best.fix.clone()?,
            None => Fix::of(checksum_edits(tree)),
        };
        Edit::apply(&fix.edits, &self.bytes).map(|result| (fix, result))
    }

    /// The trees after the last step.
    fn trees<'a>(&'a self, original: &'a Tree) -> &'a [Tree] {
        self.taken.last().map_or(std::slice::from_ref(original), |step| &step.trees)
    }

    /// The leading steps whose result can be shown on the bytes that were sent.
    fn drawable(&self) -> &[Step] {
        self.taken.split_at(self.taken.iter().take_while(|step| step.is_drawable()).count()).0
    }

    /// Adds each fault at its offset in the original bytes, and marks the errors that it causes.
    fn report(&self, tree: &mut Tree) {
        let drawable = self.drawable();
        let diagnoses = self.taken.iter().map(|step| &step.repairs);
        let diagnoses = diagnoses.chain([&self.remaining]).take(drawable.len() + 1);
        let maps = Vec::from_iter(drawable.iter().map(|step| EditMap::new(&step.fix.edits)));
        let mut notes: Vec<DiagnosisNote> = Vec::new();
        let mut doubt_at = None;
        for (n_earlier, repairs) in diagnoses.enumerate() {
            let original = |span: Span| {
                maps.iter().take(n_earlier).rev().fold(span, |span, map| map.span(span))
            };
            let Some(best) = repairs.first() else {
                break;
            };
            if best.confidence == Confidence::Low {
                doubt_at
                    .get_or_insert(original(Span { at: best.doubt_at, len: 0, ..best.span }).at);
            }
            let confidence = doubt_at.map_or(Confidence::High, |_| Confidence::Low);
            tree.set_confidence(confidence, doubt_at.unwrap_or(0));
            let mut note = diagnosis_note(best, confidence);
            // The same mistake in many batches is reported once.
            if notes.iter().all(|known| known.summary.message != note.summary.message) {
                for problem in note.faults.iter_mut().chain([&mut note.summary]) {
                    problem.span = original(problem.span);
                }
                notes.push(note);
            }
        }
        match (drawable.last().or(self.taken.first()), notes.first()) {
            (Some(step), Some(_)) => tree.attribute_by_repair(&step.trees),
            (None, Some(first)) => tree.attribute_by_position(first.summary.span),
            (_, None) => {}
        }
        notes.into_iter().for_each(|note| tree.add_diagnosis(note));
    }

    fn repair(&self, original: &Tree) -> Result<Repaired, NoRepair> {
        let steps = self.taken.iter().map(Step::approved).collect::<Result<Vec<_>, _>>()?;
        if let Some(best) = self.remaining.first() {
            return Err(NoRepair::Unknown(best.message.clone()));
        }
        let mut edits = self.taken.iter().flat_map(|step| &step.fix.edits);
        let has_default = edits.any(|edit| edit.effect == EditEffect::Placeholder);
        for tree in self.trees(original) {
            match (tree.unrepaired(), tree.unrepaired_encoding(), self.taken.first()) {
                (state, _, None) | (_, state @ NoRepair::Unknown(_), _) => return Err(state),
                // The receiver would reject the default.
                (NoRepair::Unknown(_), _, Some(step)) if has_default => {
                    return Err(NoRepair::Declined(Doubt::InventsValue, step.reason()));
                }
                _ => {}
            }
        }
        let has_secrets = original.has_secrets() || self.taken.iter().any(|step| step.has_secrets);
        let doubt = self.taken.iter().find_map(|step| Some((step.fix.doubt?, step.reason())));
        Ok(Repaired { bytes: self.bytes.to_vec(), steps, has_secrets, doubt })
    }

    fn into_recovery(mut self) -> Option<Recovery> {
        self.taken.truncate(self.drawable().len());
        let edited = self.taken.last_mut()?.trees.pop()?;
        let steps = self.taken.into_iter().map(|step| (step.fix.edits, step.bytes));
        Some(Recovery { steps: steps.collect(), edited })
    }
}

impl Step {
    fn is_drawable(&self) -> bool {
        !self.repairs.is_empty() && self.fix.is_drawable()
    }

    fn reason(&self) -> String {
        self.repairs.first().map_or(WRONG_CHECKSUM, |best| &best.message).to_owned()
    }

    /// The report of this step, or why it may not be part of a repair.
    fn approved(&self) -> Result<RepairStep, NoRepair> {
        if self.fix.is_partial {
            return Err(NoRepair::Unknown(self.reason()));
        }
        if let Some(loss) = self.fix.loss {
            return Err(NoRepair::Declined(loss, self.reason()));
        }
        let changes = self.fix.edits.iter().filter_map(|edit| {
            let old = self.bytes.get(edit.range.clone())?;
            (old != edit.replacement).then(|| (edit.clone(), old.to_vec()))
        });
        Ok(RepairStep { reason: self.reason(), changes: changes.collect() })
    }
}

fn checksum_edits(tree: &Tree) -> Vec<Edit> {
    let mut edits = Vec::new();
    for id in tree.nodes() {
        edits.extend(checksum_edit(tree, id));
        if tree.deferred(id).is_some_and(Batch::has_problems) {
            edits.extend(tree.batch_header_tree(id).iter().flat_map(|it| checksum_edits(&it.tree)));
        }
    }
    edits
}

/// The edit for node `id`, if it is a wrong checksum outside compressed data.
fn checksum_edit(tree: &Tree, id: NodeId) -> Option<Edit> {
    let Role::Checksum { computed } = tree.node(id)?.role else {
        return None;
    };
    let (computed, span) = (computed?, tree.span(id));
    let is_wrong = matches!(tree.raw_value(id)?, Value::Uint32(stored) if stored != computed);
    (is_wrong && span.buffer == BufferId::FRAME)
        .then(|| Edit::new(span.at..span.end(), computed.to_be_bytes()))
}
