//! Finds the non-zero error codes of a message.

use crate::analysis::history::ErrorClass;
use crate::analysis::model::ErrorExplanation;
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Role, Section, Value};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

/// A field with a non-zero error code.
#[derive(Clone, Copy)]
pub(crate) struct ErrorField {
    pub id: NodeId,
    pub code: ErrorCode,
    /// Whether every healthy client gets it, as MEMBER_ID_REQUIRED.
    pub is_protocol_step: bool,
}

/// The first error code of `tree`, preferring one that is not a normal step of the protocol. Record
/// batches, which may be large, are skipped.
pub(crate) fn main_error(tree: &Tree) -> Option<ErrorField> {
    let next = |&id: &NodeId| match tree.node(id)?.section {
        Section::RecordBatch => tree.after(id),
        _ => tree.children(id).next().or_else(|| tree.after(id)),
    };
    let api = tree.api().unwrap_or(ApiKey::UNKNOWN);
    let errors = std::iter::successors(Some(NodeId::ROOT), next).filter_map(|id| {
        let code = error_code(tree, id)?;
        let is_protocol_step = ErrorClass::of(api, code.0).is_protocol_step();
        Some(ErrorField { id, code, is_protocol_step })
    });
    errors.min_by_key(|error| error.is_protocol_step)
}

/// What explains node `id`, if it is a non-zero error code.
pub(crate) fn explain_error(tree: &Tree, id: NodeId) -> Option<ErrorExplanation> {
    Some(ErrorExplanation::of(tree, id, error_code(tree, id)?))
}

/// The value of node `id`, if it is a non-zero error code.
pub(super) fn error_code(tree: &Tree, id: NodeId) -> Option<ErrorCode> {
    if tree.node(id)?.role != Role::ErrorCode {
        return None;
    }
    match tree.value(id)? {
        Value::Int16(code) if code != 0 => Some(ErrorCode(code)),
        _ => None,
    }
}
