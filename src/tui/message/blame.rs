//! The bytes that are at fault in a malformed message, and the fields that were misread after them.

use super::{leaf_index::LeafIndex, open_message::OpenMessage};
use crate::analysis::model::MisreadRegion;
use crate::message::tree::{NodeId, NodeProblem, Tree};
use crate::protocol::event::{Code, FieldRef, Problem, Role, Severity};
use crate::protocol::wire::Span;

/// The fault of one message.
#[derive(Debug)]
pub(super) struct Blame {
    /// Empty where bytes are missing.
    pub span: Span,
    /// The field at the start of `span`, or else the one before `missing_row`.
    pub node: NodeId,
    pub missing_row: Option<MissingRow>,
    misread: Option<MisreadRegion>,
}

/// The absent field at which decoding stopped. Elsewhere an absent field has a node, which was
/// decoded from the bytes that follow it.
#[derive(Debug)]
pub(super) struct MissingRow {
    pub name: String,
    pub span: Span,
    pub parent: NodeId,
    /// The node on the row above.
    pub after: NodeId,
}

impl Blame {
    /// Returns `None` for a message that is not malformed.
    pub(super) fn of(tree: &Tree, leaves: &LeafIndex) -> Option<Blame> {
        let span = root_cause(tree)?.span;
        let leaf = leaves.at(tree, span.buffer, span.at);
        let is_undecoded = |id| tree.node(id).is_some_and(|node| node.role == Role::Undecoded);
        let has_no_node = leaf.is_none_or(|leaf| span.len == 0 && is_undecoded(leaf));
        let missing_row = has_no_node.then(|| MissingRow::at(tree, span));
        let node = missing_row.as_ref().map(|row| row.after).or(leaf)?;
        Some(Blame { span, node, missing_row, misread: MisreadRegion::of(tree) })
    }
}

impl MissingRow {
    fn at(tree: &Tree, span: Span) -> MissingRow {
        let is_here = |found: &&NodeProblem| {
            let Problem { code, span: rest, .. } = found.problem;
            code != Code::Diagnosis && (rest.buffer, rest.at) == (span.buffer, span.at)
        };
        let found = tree.problems().iter().find(is_here);
        let parent = found.map_or(NodeId::ROOT, |found| found.node);
        let name = match found.map(|found| found.problem.place) {
            Some(FieldRef::Field(name)) => name.to_owned(),
            Some(FieldRef::Element(index)) => format!("[{index}]"),
            Some(FieldRef::Here) | None => "bytes".to_owned(),
        };
        let precedes = |&id: &NodeId| {
            let own = tree.span(id);
            own.buffer != span.buffer || own.at < span.at || own.len == 0
        };
        let after = tree.descendants(parent).take_while(precedes).last().unwrap_or(parent);
        MissingRow { name, span: Span { len: 0, ..span }, parent, after }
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
            && self.missing_row_after(id).is_none()
    }

    /// The row of an absent field that follows that of node `id`.
    pub(super) fn missing_row_after(&self, id: NodeId) -> Option<&MissingRow> {
        self.blame.as_ref()?.missing_row.as_ref().filter(|row| row.after == id)
    }

    /// The empty span of node `id`, if it is an absent field that was decoded from later bytes.
    pub(super) fn missing_at(&self, id: NodeId) -> Option<Span> {
        let blame = self.blame.as_ref().filter(|blame| blame.missing_row.is_none())?;
        (blame.node == id && blame.span.len == 0).then_some(blame.span)
    }

    /// Whether node `id` is a list whose count is absent, so that it was read from later bytes.
    pub(super) fn lacks_count(&self, id: NodeId) -> bool {
        let is_count = |role| matches!(role, Role::TaggedCount | Role::Length { .. });
        self.tree.children(id).next().is_some_and(|first| {
            self.missing_at(first).is_some()
                && self.tree.node(first).is_some_and(|node| is_count(node.role))
        })
    }

    /// The path of the selected field.
    pub(crate) fn selected_path(&self) -> String {
        let missing = self.missing_row_after(self.selected()).filter(|_| self.is_on_missing_row);
        missing.map_or_else(|| self.tree.path(self.selected()), |row| row.name.clone())
    }

    /// Whether the selection is an absent field, which has neither a value nor bytes.
    pub(crate) fn selects_missing(&self) -> bool {
        self.is_on_missing_row || self.missing_at(self.selected()).is_some()
    }

    /// Whether node `id` follows the fault and is probably not what the sender meant.
    pub(super) fn is_misread(&self, id: NodeId) -> bool {
        self.blame.as_ref().is_some_and(|blame| {
            let region = blame.misread.as_ref();
            let follows = id > blame.node || self.missing_at(id).is_some();
            follows && region.is_some_and(|region| region.covers(&self.tree, id))
        })
    }
}
