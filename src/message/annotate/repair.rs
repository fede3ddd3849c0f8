//! Applies a diagnosis: repairs one mistake after another, and decodes the result each time.
//!
//! Invariant: repaired bytes decode without errors as what the original was supposed to be, and
//! their records are ones that the receiver accepts.

use crate::message::tree::{NoRepair, NodeId, RepairStep, Repaired, Tree};
use crate::protocol::decode::{Choice, Doubt, Fix, Repair, choose_repair};
use crate::protocol::event::{Role, Value};
use crate::protocol::wire::{BufferId, Edit};

/// Mistakes repaired in one message. Each faulty record batch counts as one.
const MAX_STEPS: usize = 256;

/// Bytes decoded again for one message, beyond what [`MIN_STEPS`] need.
const MAX_DECODED_BYTES: usize = 4 << 20;

/// Enough for a mistake in the message, one in its records, and the checksums.
const MIN_STEPS: usize = 3;

const WRONG_CHECKSUM: &str = "the CRC does not match the bytes that it covers; if they are \
                              damaged, the new CRC hides that";

/// Decodes and diagnoses the result of a fix: one tree for each message in it.
pub(super) type Examine<'a> = &'a dyn Fn(&Fix, &[u8]) -> (Vec<Tree>, Vec<Repair>);

/// Repairs the message of `tree`, whose diagnosis is `repairs`.
pub(super) fn repair(
    tree: &Tree,
    repairs: &[Repair],
    examine: Examine<'_>,
) -> Result<Repaired, NoRepair> {
    let mut repaired = Repaired { has_secrets: tree.has_secrets(), ..Repaired::default() };
    let mut fix = step(tree, repairs, &mut repaired)?;
    let max_steps = (MAX_DECODED_BYTES / repaired.bytes.len().max(1)).clamp(MIN_STEPS, MAX_STEPS);
    loop {
        let (trees, repairs) = examine(&fix, &repaired.bytes);
        repaired.has_secrets |= trees.iter().any(Tree::has_secrets);
        let is_valid = |tree: &Tree| tree.unrepaired() == NoRepair::Valid;
        fix = match trees.as_slice() {
            _ if repairs.is_empty() && trees.iter().all(is_valid) => return Ok(repaired),
            [next] if repaired.steps.len() < max_steps => step(next, &repairs, &mut repaired)?,
            _ => return Err(tree.unrepaired()),
        };
    }
}

/// Makes the most likely repair or, if nothing else is wrong, corrects the checksums.
fn step(tree: &Tree, repairs: &[Repair], repaired: &mut Repaired) -> Result<Fix, NoRepair> {
    let bytes = tree.buffers().first().map(|frame| frame.bytes.as_slice());
    let bytes = bytes.unwrap_or_default();
    let unknown = || match repairs.first() {
        Some(best) => NoRepair::Unknown(best.message.clone()),
        None => tree.unrepaired(),
    };
    let message = |repair: &Repair| repair.message.clone();
    let (fix, result) = match choose_repair(repairs, bytes) {
        Choice::Apply(fix, result) => (fix.clone(), result),
        Choice::Ambiguous(tied) => return Err(NoRepair::Ambiguous(tied)),
        Choice::Doubtful(doubt) => {
            let candidates = repairs.iter().map(message).collect();
            return Err(match doubt {
                Doubt::Implausible => NoRepair::Implausible(candidates),
                Doubt::RemovesData => NoRepair::RemovesData(candidates),
            });
        }
        Choice::Unknown if repairs.is_empty() => {
            let edits = Vec::from_iter(tree.nodes().filter_map(|id| checksum_edit(tree, id)));
            let result = Edit::apply(&edits, bytes).ok_or_else(unknown)?;
            (Fix::of(edits), result)
        }
        Choice::Unknown => return Err(unknown()),
    };
    if result == bytes {
        return Err(unknown());
    }
    let changes = fix.edits.iter().filter_map(|edit| {
        let old = bytes.get(edit.range.clone())?;
        (old != edit.replacement).then(|| (edit.clone(), old.to_vec()))
    });
    repaired.steps.push(RepairStep {
        reason: repairs.first().map_or(WRONG_CHECKSUM.to_owned(), message),
        changes: changes.collect(),
        alternatives: repairs.iter().skip(1).map(message).collect(),
    });
    repaired.bytes = result;
    Ok(fix)
}

/// The edit for node `id`, if it is a wrong checksum outside compressed data.
fn checksum_edit(tree: &Tree, id: NodeId) -> Option<Edit> {
    let Role::Checksum { computed } = tree.node(id)?.role else {
        return None;
    };
    let (computed, span) = (computed?, tree.span(id));
    let is_wrong = matches!(tree.value(id)?, Value::Uint32(stored) if stored != computed);
    (is_wrong && span.buffer == BufferId::FRAME)
        .then(|| Edit::new(span.at..span.end(), computed.to_be_bytes()))
}
