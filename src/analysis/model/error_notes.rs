//! Finds the distinct Kafka error codes in a decoded message.

use std::collections::BTreeSet;

use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Code, Node, Problem, Role, Severity, Shape, Value};
use crate::protocol::explain::ErrorCode;
use crate::protocol::wire::Span;

/// A distinct error code in a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ErrorNote {
    pub code: ErrorCode,
    /// The first field that has the error code.
    pub node: NodeId,
    /// Number of fields that have the error code.
    pub count: usize,
}

/// The distinct known error codes in `tree`, in order of first appearance.
pub fn error_notes(tree: &Tree) -> Vec<ErrorNote> {
    let misread = MisreadRegion::of(tree);
    let is_misread = |node| {
        misread.as_ref().is_some_and(|found| found.covers(tree, node)) || tree.is_guessed(node)
    };
    let mut notes: Vec<ErrorNote> = Vec::new();
    for node in tree.nodes() {
        let is_error = tree.node(node).is_some_and(|node| node.role == Role::ErrorCode);
        let Some(Value::Int16(code)) = tree.value(node).filter(|_| is_error) else {
            continue;
        };
        let code = ErrorCode(code);
        if code == ErrorCode::NONE || code.name().is_none() || is_misread(node) {
            continue;
        }
        match notes.iter_mut().find(|note| note.code == code) {
            Some(note) => note.count += 1,
            None => notes.push(ErrorNote { code, node, count: 1 }),
        }
    }
    notes
}

/// The region misdecoded because of the diagnosed encoding mistake, where error codes are
/// unreliable: the rest of the message, or of the bytes field that contains the mistake. A wrong
/// frame size alone does not affect any field.
#[derive(Debug)]
pub(crate) struct MisreadRegion {
    mistake: Span,
    covers_message: bool,
    /// Node indexes of the bytes fields whose content an encoding mistake makes unreliable.
    contents: BTreeSet<usize>,
}

impl MisreadRegion {
    /// The part of a message that an encoding mistake makes unreliable; `None` if none was
    /// diagnosed.
    pub(crate) fn of(tree: &Tree) -> Option<MisreadRegion> {
        let mut problems = tree.problems().iter().filter(|_| !tree.is_recovered());
        let mistake = problems.find(|found| found.problem.code == Code::Diagnosis)?;
        let mut misread = MisreadRegion {
            mistake: mistake.problem.span,
            covers_message: false,
            contents: BTreeSet::new(),
        };
        for found in tree.problems() {
            let Problem { severity, code, .. } = found.problem;
            if severity == Severity::Error && code != Code::FrameSize {
                match enclosing_content(tree, found.node) {
                    Some(id) => misread.contents.extend([id.idx()]),
                    None => misread.covers_message = true,
                }
            }
        }
        Some(misread)
    }

    pub(crate) fn covers(&self, tree: &Tree, node: NodeId) -> bool {
        let is_in_one = || ancestors(tree, node).any(|id| self.contents.contains(&id.idx()));
        // Decompressed data has the position of the field that it came from.
        let mut spans = ancestors(tree, node).map(|id| tree.span(id));
        let span = spans.find(|span| span.buffer == self.mistake.buffer);
        span.is_some_and(|span| self.mistake.at <= span.at) && (self.covers_message || is_in_one())
    }
}

/// The innermost enclosing bytes field that has decoded content.
fn enclosing_content(tree: &Tree, id: NodeId) -> Option<NodeId> {
    let is_content =
        |node: &Node| matches!(node.shape, Shape::Content { .. }) || node.role == Role::Records;
    ancestors(tree, id).find(|&id| tree.node(id).is_some_and(is_content))
}

/// A node and its ancestors, innermost first.
fn ancestors(tree: &Tree, id: NodeId) -> impl Iterator<Item = NodeId> {
    std::iter::successors(Some(id), |&id| tree.parent(id))
}
