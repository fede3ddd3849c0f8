//! The object tree as JSON, as specified in docs/JSON.md.
//!
//! A tree has a node for every few bytes and a `serde_json::Value` is a hundred times the size of a
//! node, so nodes are serialised as they are visited.

use serde::ser::{Serialize, SerializeMap, Serializer};

use super::value::{NodeValue, Scalar};
use crate::analysis::model::{
    data_text::Truncation,
    node_text::{Wording, stored_node_text},
};
use crate::message::tree::{NodeId, Tree};

/// A node and its descendants.
pub(super) struct Subtree<'a>(pub(super) &'a Tree, pub(super) NodeId);

impl Serialize for Subtree<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let &Subtree(tree, id) = self;
        if let Some(part) = tree.batch_tree(id) {
            return Subtree(&part.tree, part.node).serialize(serializer);
        }
        let Some(columns) = stored_node_text(tree, id, Wording::Counted, Truncation::Wide) else {
            return serializer.serialize_unit();
        };
        let span = tree.span(id);
        let mut node = serializer.serialize_map(None)?;
        node.serialize_entry("name", &columns.name)?;
        node.serialize_entry("type", &columns.ty)?;
        match tree.value(id) {
            None if tree.payload_value(id).is_some() || tree.is_interpreted(id) => {
                node.serialize_entry("value", &NodeValue(tree, id))?;
            }
            value => {
                let is_known = tree.is_hidden(id) || !tree.overlaps_gap(span);
                node.serialize_entry("value", &if is_known { value.map(Scalar) } else { None })?;
            }
        }
        node.serialize_entry("text", &columns.value)?;
        node.serialize_entry("offset", &span.at)?;
        node.serialize_entry("size", &span.len)?;
        node.serialize_entry("buffer", &tree.buffer_number(span.buffer))?;
        node.serialize_entry("about", &columns.meaning)?;
        node.serialize_entry("children", &Children(tree, id))?;
        node.end()
    }
}

struct Children<'a>(&'a Tree, NodeId);

impl Serialize for Children<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let &Children(tree, id) = self;
        serializer.collect_seq(tree.children(id).map(|child| Subtree(tree, child)))
    }
}
