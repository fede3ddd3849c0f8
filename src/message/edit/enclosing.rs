//! Updates the lengths, sizes and checksums that enclose changed bytes.
//!
//! A length grows by as much as its content, so one that was wrong stays wrong by as much. Bytes that
//! are inserted between two fields count as the end of the first.

use std::ops::Range;

use super::{
    splice::{Bias, Splice},
    wire_form::{encoded_like, integer, length},
};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::decode::Edit;
use crate::protocol::event::{Prefix, Role, Shape, Value};
use crate::protocol::records::Polynomial;
use crate::protocol::wire::{BufferId, Span};

/// The edits that `bytes` need, which `splices` have made of those of `tree`. They are sorted from the
/// last to the first. The field at `replaced` has its new length already. Returns `None` if a length
/// would exceed its type.
pub(crate) fn enclosing_edits(
    tree: &Tree,
    splices: &[Splice],
    bytes: &[u8],
    replaced: Option<Span>,
) -> Option<Vec<Edit>> {
    let outline = Follower { tree, splices, bytes, replaced, edits: Vec::new() };
    let batches = tree.deferred_batches().map(|batch| batch.node);
    let opened = tree.opening(&Vec::from_iter(batches.filter(|&id| outline.is_changed(id))));
    let mut follower = Follower { tree: &opened, ..outline };
    follower.visit(NodeId::ROOT)?;
    Some(follower.edits)
}

/// Whether leaf `id` states the number of bytes after it in its parent.
pub(super) fn is_size(tree: &Tree, id: NodeId) -> bool {
    let role_of = |id| tree.node(id).map(|node| node.role);
    let is_in_entry =
        matches!(tree.parent(id).and_then(role_of), Some(Role::Batch | Role::Message));
    tree.node(id).is_some_and(|node| match node.role {
        Role::FrameSize | Role::Size { .. } => true,
        Role::Encoding => matches!(node.name, "length" | "size"),
        _ => is_in_entry && matches!(node.name, "batch_length" | "message_size"),
    })
}

struct Follower<'a> {
    tree: &'a Tree,
    splices: &'a [Splice],
    bytes: &'a [u8],
    replaced: Option<Span>,
    edits: Vec<Edit>,
}

impl Follower<'_> {
    /// Adds the edits within node `id`, and returns by how many bytes they lengthen it.
    fn visit(&mut self, id: NodeId) -> Option<i64> {
        let (tree, span) = (self.tree, self.tree.span(id));
        let is_deleted = self.range(span).is_empty();
        if span.buffer != BufferId::FRAME
            || Some(span) == self.replaced
            || is_deleted
            || !self.is_changed(id)
        {
            return Some(0);
        }
        if let Some(value) = tree.raw_value(id) {
            return self.visit_leaf(id, value);
        }
        let (n_outer_edits, mut growth) = (self.edits.len(), 0);
        for child in Vec::from_iter(tree.children(id)).into_iter().rev() {
            // The size prefix has a compound of its own.
            let is_frame = tree.node(child)?.shape == Shape::Frame;
            let child = if is_frame { tree.children(child).next().unwrap_or(child) } else { child };
            let (own, role) = (tree.span(child), tree.node(child)?.role);
            let rest = Span::new(span.buffer, own.end(), span.end());
            growth += match role {
                Role::Checksum { computed: Some(_) } => {
                    self.update_checksum(id, own, n_outer_edits)?
                }
                Role::Length { .. } => {
                    let is_deleted = |it: &NodeId| {
                        tree.span(*it).len > 0 && self.range(tree.span(*it)).is_empty()
                    };
                    self.add(child, -(tree.children(id).filter(is_deleted).count() as i64))?
                }
                _ if is_size(tree, child) => {
                    self.add(child, growth + self.content_len(rest) - rest.len as i64)?
                }
                _ => self.visit(child)?,
            };
        }
        Some(growth)
    }

    fn visit_leaf(&mut self, id: NodeId, value: Value<'_>) -> Option<i64> {
        let (Value::String(_, prefix) | Value::Bytes(_, prefix)) = value else {
            return Some(0);
        };
        let (span, content) = (self.tree.span(id), self.tree.value_span(id));
        let len = self.content_len(content);
        if prefix == Prefix::None || len == content.len as i64 {
            return Some(0);
        }
        let stored = length(prefix, len.try_into().ok()?)?;
        Some(self.replace(Span::new(span.buffer, span.at, content.at), stored))
    }

    /// Adds `difference` to the number in leaf `id`.
    fn add(&mut self, id: NodeId, difference: i64) -> Option<i64> {
        if difference == 0 || self.tree.is_missing(id) {
            return Some(0);
        }
        let value = self.tree.raw_value(id)?;
        let stored = encoded_like(value, integer(value)?.0 + difference)?;
        Some(self.replace(self.tree.span(id), stored))
    }

    /// Computes the checksum at `own`, which covers the rest of `entry` with the edits in it so far.
    fn update_checksum(&mut self, entry: NodeId, own: Span, n_outer_edits: usize) -> Option<i64> {
        let start = self.moved(own.end(), Bias::Before);
        let end = self.moved(self.tree.span(entry).end(), Bias::After);
        let mut covered = self.bytes.get(start..end)?.to_vec();
        for Edit { range, replacement, .. } in self.edits.get(n_outer_edits..)? {
            let range = range.start.checked_sub(start)?..range.end.checked_sub(start)?;
            Splice::make(&mut covered, &Edit::new(range, replacement.clone()));
        }
        let is_batch = self.tree.node(entry)?.role == Role::Batch;
        let polynomial = if is_batch { Polynomial::Crc32c } else { Polynomial::Crc32 };
        Some(self.replace(own, polynomial.of(&covered).to_be_bytes().to_vec()))
    }

    /// Replaces the bytes that were at `span`, and returns how many more there are.
    fn replace(&mut self, span: Span, stored: Vec<u8>) -> i64 {
        let range = self.range(span);
        let growth = stored.len() as i64 - range.len() as i64;
        if self.bytes.get(range.clone()) != Some(&stored) {
            self.edits.push(Edit::new(range, stored));
        }
        growth
    }

    fn is_changed(&self, id: NodeId) -> bool {
        let span = self.tree.span(id);
        let range = self.moved(span.at, Bias::After)..self.moved(span.end(), Bias::After);
        self.bytes.get(range) != Some(self.tree.raw_bytes(span))
    }

    /// Where the bytes of `span` are now, without any that were inserted at its ends.
    fn range(&self, span: Span) -> Range<usize> {
        let start = self.moved(span.at, Bias::After);
        start..self.moved(span.end(), Bias::Before).max(start)
    }

    /// The length of what was `span`, with the bytes that were inserted at its ends.
    fn content_len(&self, span: Span) -> i64 {
        self.moved(span.end(), Bias::After) as i64 - self.moved(span.at, Bias::Before) as i64
    }

    fn moved(&self, offset: usize, bias: Bias) -> usize {
        self.splices.iter().fold(offset, |offset, splice| splice.moved(offset, bias))
    }
}
