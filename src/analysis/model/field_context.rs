//! Adapts a tree to the rules in `explain` that interpret a field in the light of its neighbours.

use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Shape, Value};
use crate::protocol::explain::{FieldContext, FieldValue, state_note};

/// A note on what node `id` means given the other fields of its message.
pub(super) fn context_note(tree: &Tree, id: NodeId) -> Option<&'static str> {
    let name = tree.node(id)?.name;
    let ancestors = || std::iter::successors(tree.parent(id), |&id| tree.parent(id));
    let (message, version) =
        ancestors().find_map(|id| match tree.node(id).map(|node| (node.name, node.shape)) {
            Some((name, Shape::Body { version })) => Some((name, version)),
            _ => None,
        })?;
    let around = |wanted: &str| {
        for id in ancestors() {
            let shape = tree.node(id)?.shape;
            // Other elements of the same array are not in scope.
            if !matches!(shape, Shape::Array { .. })
                && let Some(seen) = find_field(tree, id, wanted)
            {
                return Some(seen);
            }
            if matches!(shape, Shape::Body { .. }) {
                break;
            }
        }
        None
    };
    let field = FieldContext { message, version, name, value: seen(tree, id), around: &around };
    let note = state_note(&field)?;
    (!tree.is_contradicted(id)).then_some(note)
}

/// Finds a field of a struct by name, including tagged fields.
fn find_field<'t>(tree: &'t Tree, id: NodeId, wanted: &str) -> Option<FieldValue<'t>> {
    tree.children(id).find_map(|child| {
        let node = tree.node(child)?;
        match node.shape {
            Shape::TaggedFields { .. } | Shape::TaggedField { .. } => {
                find_field(tree, child, wanted)
            }
            _ if node.name == wanted => seen(tree, child),
            _ => None,
        }
    })
}

fn seen(tree: &Tree, id: NodeId) -> Option<FieldValue<'_>> {
    Some(match (tree.value(id), tree.node(id)?.shape) {
        (None, Shape::Array { len, .. }) => {
            len.map_or(FieldValue::Null, |len| FieldValue::Number(len.into()))
        }
        (Some(Value::Null(_)), _) => FieldValue::Null,
        (Some(Value::Bool(value)), _) => FieldValue::Number(value.into()),
        (Some(Value::Int8(value)), _) => FieldValue::Number(value.into()),
        (Some(Value::Int16(value)), _) => FieldValue::Number(value.into()),
        (Some(Value::Int32(value)), _) => FieldValue::Number(value.into()),
        (Some(Value::Int64(value)), _) => FieldValue::Number(value),
        (Some(Value::String(text, _)), _) => FieldValue::Text(text),
        (Some(Value::Bytes(bytes, _)), _) => FieldValue::Text(bytes),
        _ => return None,
    })
}
