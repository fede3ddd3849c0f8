//! The bytes that are at fault in a malformed message, and the fields that were misread after them.

use super::{leaf_index::LeafIndex, open_message::OpenMessage};
use crate::analysis::model::MisreadRegion;
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Code, Problem, Severity};
use crate::protocol::wire::Span;

/// The fault of one message.
#[derive(Debug)]
pub(super) struct Blame {
    /// Never empty: where bytes are missing, the byte in their place or else the last one.
    pub span: Span,
    /// The field at the start of `span`.
    pub node: NodeId,
    misread: Option<MisreadRegion>,
}

impl Blame {
    /// Returns `None` for a message that is not malformed.
    pub(super) fn of(tree: &Tree, leaves: &LeafIndex) -> Option<Blame> {
        let span = root_cause(tree)?.span;
        let buffer = tree.buffers().get(usize::from(span.buffer.0))?;
        let at = span.at.min(buffer.bytes.len().checked_sub(1)?);
        Some(Blame {
            span: Span { at, len: span.len.max(1), ..span },
            node: leaves.at(tree, span.buffer, at)?,
            misread: MisreadRegion::of(tree),
        })
    }
}

/// The most likely diagnosis or else the first error. A wrong checksum comes last, because it does
/// not say which byte is wrong. Bytes that the capture lacks are no fault of the message.
pub(crate) fn root_cause(tree: &Tree) -> Option<&Problem> {
    let problems = tree.problems().iter().map(|found| &found.problem);
    let diagnosis = problems.clone().find(|problem| problem.code == Code::Diagnosis);
    let errors =
        problems.filter(|problem| problem.severity == Severity::Error && problem.code != Code::Gap);
    diagnosis.or_else(|| errors.min_by_key(|problem| problem.code == Code::Checksum))
}

impl OpenMessage {
    /// Whether node `id` is the field at fault, or is folded and hides it.
    pub(super) fn is_blamed(&self, id: NodeId) -> bool {
        let row = self.blame.as_ref().map(|blame| self.folding.row_of(&self.tree, blame.node));
        row.and_then(|row| self.rows().get(row)) == Some(&id)
    }

    /// Whether node `id` follows the fault and is probably not what the sender meant.
    pub(super) fn is_misread(&self, id: NodeId) -> bool {
        self.blame.as_ref().is_some_and(|blame| {
            let region = blame.misread.as_ref();
            id > blame.node && region.is_some_and(|region| region.covers(&self.tree, id))
        })
    }
}
