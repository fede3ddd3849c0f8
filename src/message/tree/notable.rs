//! Lists the nodes that a search through a whole tree can be looking for.
//!
//! Most nodes are plain numbers, and the structs and arrays around them. The arena of a large message
//! does not fit in the processor's cache, so each pass over all of it costs as much as building it.

use super::{Entry, NodeId, Stored, Tree};
use crate::protocol::event::{Role, Shape, Value};

impl Tree {
    /// The nodes in wire order, except structs, arrays, tagged fields and most numbers. The numbers
    /// that are left out have no role, or are lengths, partitions, broker ids, offsets, timestamps or
    /// the error code 0.
    pub(crate) fn notable_nodes(&self) -> impl Iterator<Item = NodeId> {
        self.notable.iter().copied()
    }

    pub(super) fn notable_entries(&self) -> impl Iterator<Item = (NodeId, &Entry)> {
        self.notable_nodes().filter_map(|id| Some((id, self.entry(id)?)))
    }
}

/// The notable nodes of an arena.
pub(super) fn of(entries: &[Entry]) -> Vec<NodeId> {
    let numbered = (0..).map(NodeId).zip(entries);
    numbered.filter(|(_, entry)| entry.is_notable()).map(|(id, _)| id).collect()
}

impl Entry {
    #[inline(always)]
    pub(super) fn is_notable(&self) -> bool {
        let has_plain_role = match self.node.role {
            Role::Plain
            | Role::Length { .. }
            | Role::TaggedCount
            | Role::Partition
            | Role::BrokerId
            | Role::Encoding
            | Role::Size { .. }
            | Role::Offset { .. }
            | Role::Timestamp { .. } => true,
            Role::ErrorCode => matches!(self.stored, Stored::Inline(Value::Int16(0))),
            _ => false,
        };
        !has_plain_role
            || !matches!(self.stored, Stored::Inline(_) | Stored::Compound)
            || matches!(
                self.node.shape,
                Shape::Message { .. } | Shape::Body { .. } | Shape::Content { .. }
            )
    }
}
