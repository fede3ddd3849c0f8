//! Finds whether the definition of a field allows null, which its node does not say.

use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::Shape;
use crate::protocol::schema::{Catalogue, FieldPlan, StructPlan, TypePlan};

/// Returns `None` for a field without a definition, such as that of a record.
pub(super) fn is_nullable(tree: &Tree, id: NodeId) -> Option<bool> {
    Some(field_plan(tree, id)?.nullable)
}

fn field_plan(tree: &Tree, id: NodeId) -> Option<&'static FieldPlan> {
    let (node, parent) = (tree.node(id)?, tree.parent(id)?);
    if node.index.is_some() {
        let TypePlan::Array(element) = &field_plan(tree, parent)?.ty else { return None };
        return Some(element);
    }
    let owner = struct_plan(tree, parent)?;
    let mut fields = owner.fields.iter().chain(owner.tagged.iter().map(|(_, field)| field));
    fields.find(|field| field.node.name == node.name)
}

fn struct_plan(tree: &Tree, id: NodeId) -> Option<&'static StructPlan> {
    let node = tree.node(id)?;
    match node.shape {
        Shape::Body { version } => Some(&Catalogue::current().plan(node.name, version)?.body),
        Shape::TaggedFields { .. } | Shape::TaggedField { .. } => {
            struct_plan(tree, tree.parent(id)?)
        }
        _ => match &field_plan(tree, id)?.ty {
            TypePlan::Struct(plan) => Some(plan),
            _ => None,
        },
    }
}
