//! Compares the offsets and sizes of the fields of two messages.

use super::align::{Side, align};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Node, Section};
use crate::protocol::wire::{BufferId, Span};

/// A leaf field and its location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldLocation {
    pub id: NodeId,
    /// The field path; header fields start with `header.`.
    pub path: String,
    pub span: Span,
    pub section: Section,
}

/// A leaf field as it appears in each of two messages; `None` where it is absent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocationPair {
    pub from: Option<FieldLocation>,
    pub to: Option<FieldLocation>,
}

impl LocationPair {
    /// Whether the field's offset differs.
    pub fn is_moved(&self) -> bool {
        matches!((&self.from, &self.to), (Some(from), Some(to)) if from.span.at != to.span.at)
    }

    /// Whether the field's size differs.
    pub fn is_resized(&self) -> bool {
        matches!((&self.from, &self.to), (Some(from), Some(to)) if from.span.len != to.span.len)
    }
}

/// Pairs the leaves of two messages by path, in wire order.
pub fn location_pairs(from: &Tree, to: &Tree) -> Vec<LocationPair> {
    let (from, to) = (leaves(from), leaves(to));
    let first: Vec<&FieldLocation> = from.iter().collect();
    let second: Vec<&FieldLocation> = to.iter().collect();
    align(&first, &second, |location| location.path.as_str())
        .into_iter()
        .map(|side| match side {
            Side::First(from) => (Some(from), None),
            Side::Second(to) => (None, Some(to)),
            Side::Both(from, to) => (Some(from), Some(to)),
        })
        .map(|(from, to)| LocationPair { from: from.cloned(), to: to.cloned() })
        .collect()
}

/// The leaves of the message itself, excluding decompressed content.
fn leaves(tree: &Tree) -> Vec<FieldLocation> {
    tree.nodes_in(BufferId::FRAME)
        .filter(|&id| tree.value(id).is_some())
        .filter_map(|id| {
            let node: &Node = tree.node(id)?;
            Some(FieldLocation {
                id,
                path: path(tree, id),
                span: tree.span(id),
                section: node.section,
            })
        })
        .collect()
}

/// The path of a leaf, with one common name for request and response headers.
fn path(tree: &Tree, id: NodeId) -> String {
    let path = tree.path(id);
    match path.split_once('.') {
        Some(("RequestHeader" | "ResponseHeader", rest)) => format!("header.{rest}"),
        Some(("Frame", rest)) => rest.to_owned(),
        _ => path,
    }
}
