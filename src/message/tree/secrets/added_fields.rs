//! Finds the credentials in fields that only a loaded definition has. Nobody has judged those, so their
//! names decide.

use std::iter;

use super::{NodeId, Tree};
use crate::protocol::event::Shape;
use crate::protocol::schema::{Catalogue, is_credential_field};

/// Whether any loaded definition adds a field that is named like a credential.
#[inline]
pub(crate) fn has_added_credentials() -> bool {
    !Catalogue::current().with_added_credentials().is_empty()
}

/// The leaves of the added fields that are named like a credential, or are in a struct that is.
pub(super) fn added_credentials(tree: &Tree) -> impl Iterator<Item = NodeId> {
    let data = tree.notable_nodes().filter(|&id| tree.raw_data(id).is_some());
    data.filter(|&id| {
        let nodes = iter::once(id).chain(tree.ancestors(id)).filter_map(|id| tree.node(id));
        let mut fields = nodes
            .take_while(|node| !matches!(node.shape, Shape::Body { .. } | Shape::Message { .. }));
        tree.added_field(id).is_some()
            && fields.any(|node| node.index.is_none() && is_credential_field(node.name))
    })
}

impl Tree {
    /// The name of the field that the string or bytes `id` belong to, if only a loaded definition has it.
    pub(crate) fn added_field(&self, id: NodeId) -> Option<&'static str> {
        let node = self.node(id)?;
        let owners = || self.ancestors(id).filter_map(|owner| self.node(owner));
        let array = owners().find(|owner| matches!(owner.shape, Shape::Array { .. }));
        let field = if node.index.is_some() { array.unwrap_or(node) } else { node };
        let mut types = owners().filter_map(|owner| match owner.shape {
            Shape::Message { .. } | Shape::Body { .. } => Some(owner.name),
            Shape::Content { ty, .. } | Shape::Struct { ty, .. } => Some(ty),
            _ => None,
        });
        types.any(|ty| Catalogue::current().is_added_field(ty, field.name)).then_some(field.name)
    }
}
