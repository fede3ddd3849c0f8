//! Finds the distinct Kafka error codes in a decoded message, and what explains each.

use std::collections::BTreeSet;

use super::escape_unquoted;
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Code, Node, Problem, Role, Severity, Shape, Value};
use crate::protocol::explain::{ErrorCode, ErrorTexts};
use crate::protocol::schema::ApiKey;
use crate::protocol::wire::Span;

/// The characters of an ErrorMessage that a sentence quotes.
const MAX_QUOTED_CHARS: usize = 500;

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
    for node in tree.notable_nodes() {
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

/// What explains the error code in one field.
pub(crate) struct ErrorExplanation {
    /// The ErrorMessage beside the code, masked but not escaped; `None` if it is null or empty.
    pub message: Option<String>,
    pub texts: ErrorTexts,
}

impl ErrorExplanation {
    /// For `code`, the value of node `id`.
    pub(crate) fn of(tree: &Tree, id: NodeId, code: ErrorCode) -> ErrorExplanation {
        let message = error_message(tree, id);
        let texts = code.texts(tree.api().unwrap_or(ApiKey::UNKNOWN), message.as_deref());
        ErrorExplanation { message, texts }
    }

    /// The message for a terminal, as in `ErrorMessage: "Topic 'a' already exists."`.
    pub(crate) fn quotation(&self) -> Option<String> {
        let mut chars = self.message.as_deref()?.chars();
        let start = String::from_iter(chars.by_ref().take(MAX_QUOTED_CHARS));
        let more = if chars.next().is_some() { "..." } else { "" };
        Some(format!("ErrorMessage: \"{}{more}\"", escape_unquoted(&start)))
    }
}

/// The text that belongs to the error code `id`: AcknowledgeErrorMessage for AcknowledgeErrorCode.
fn error_message(tree: &Tree, id: NodeId) -> Option<String> {
    let name = format!("{}ErrorMessage", tree.node(id)?.name.strip_suffix("ErrorCode")?);
    let field = tree.field(tree.parent(id)?, &name)?;
    match tree.value(field)? {
        Value::String(text @ [_, ..], _) if !tree.is_guessed(field) => {
            Some(String::from_utf8_lossy(text).into_owned())
        }
        _ => None,
    }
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
