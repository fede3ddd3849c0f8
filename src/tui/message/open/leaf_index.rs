//! Maps byte offsets to leaf nodes, and subtrees to their error codes.
//!
//! The leaves of a tree tile each buffer in order, so a lookup is a binary search, and memory use
//! depends on the number of nodes rather than the number of bytes.

use super::error_codes::error_code;

use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::Section;
use crate::protocol::wire::BufferId;

/// The leaf nodes of each buffer, sorted by offset.
#[derive(Clone, Debug)]
pub(in crate::tui::message) struct LeafIndex {
    buffers: Vec<BufferLeaves>,
    /// The non-zero error codes, in wire order.
    errors: Vec<NodeId>,
}

/// The leaf that a byte belongs to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::tui::message) struct ByteOwner {
    pub section: Section,
    /// The position of the leaf among those of its buffer.
    pub ordinal: usize,
    pub node: NodeId,
    pub is_error: bool,
}

#[derive(Clone, Debug, Default)]
struct BufferLeaves {
    leaves: Vec<NodeId>,
    /// A bit set of the sections that occur in the buffer.
    sections: u8,
}

impl LeafIndex {
    pub(in crate::tui::message) fn new(tree: &Tree) -> LeafIndex {
        let mut buffers = vec![BufferLeaves::default(); tree.buffers().len()];
        let mut errors = Vec::new();
        for id in tree.nodes() {
            let span = tree.span(id);
            if span.len == 0 || tree.children(id).next().is_some() {
                continue;
            }
            let section = tree.node(id).map_or_default(|node| node.section);
            if error_code(tree, id).is_some() {
                errors.push(id);
            }
            if let Some(entry) = buffers.get_mut(usize::from(span.buffer.0)) {
                entry.leaves.push(id);
                entry.sections |= 1 << section as u8;
            }
        }
        LeafIndex { buffers, errors }
    }

    /// The non-zero error codes in the subtree of `id`.
    pub(in crate::tui::message) fn errors_in(&self, tree: &Tree, id: NodeId) -> &[NodeId] {
        let before = |limit| self.errors.partition_point(|&error| error < limit);
        let end = tree.after(id).map_or(self.errors.len(), before);
        self.errors.get(before(id)..end).unwrap_or_default()
    }

    /// Whether a node is a non-zero error code.
    pub(in crate::tui::message) fn is_error(&self, id: NodeId) -> bool {
        self.errors.binary_search(&id).is_ok()
    }

    /// The innermost node that contains byte `at` of `buffer`.
    pub(in crate::tui::message) fn at(
        &self,
        tree: &Tree,
        buffer: BufferId,
        at: usize,
    ) -> Option<NodeId> {
        let leaf = self.leaves_from(tree, buffer, at).next();
        leaf.map(|(_, id)| id)
            .filter(|&id| tree.span(id).contains(buffer, at))
            // Fall back to a tree walk if the leaves do not tile the buffer.
            .or_else(|| self.has_leaves(buffer).then(|| tree.at(buffer, at))?)
    }

    fn has_leaves(&self, buffer: BufferId) -> bool {
        self.buffers.get(usize::from(buffer.0)).is_some_and(|entry| !entry.leaves.is_empty())
    }

    /// The owner of each of the `len` bytes from `at`.
    pub(in crate::tui::message) fn owners(
        &self,
        tree: &Tree,
        buffer: BufferId,
        at: usize,
        len: usize,
    ) -> Vec<ByteOwner> {
        let mut owners = vec![ByteOwner::default(); len];
        for (ordinal, id) in self.leaves_from(tree, buffer, at) {
            let span = tree.span(id);
            let Some(first) = span.at.checked_sub(at).or(Some(0)).filter(|&at| at < len) else {
                break;
            };
            let end = span.end().saturating_sub(at).min(len);
            if let (Some(node), Some(run)) = (tree.node(id), owners.get_mut(first..end)) {
                run.fill(ByteOwner {
                    section: node.section,
                    ordinal,
                    node: id,
                    is_error: self.is_error(id),
                });
            }
        }
        owners
    }

    /// Whether a section occurs in a buffer.
    pub(in crate::tui::message) fn has(&self, buffer: BufferId, section: Section) -> bool {
        let entry = self.buffers.get(usize::from(buffer.0));
        entry.is_some_and(|entry| entry.sections >> section as u8 & 1 == 1)
    }

    /// The leaves from the one that contains byte `at` onwards, with their ordinals.
    fn leaves_from(
        &self,
        tree: &Tree,
        buffer: BufferId,
        at: usize,
    ) -> impl Iterator<Item = (usize, NodeId)> + use<'_> {
        let leaves =
            self.buffers.get(usize::from(buffer.0)).map_or_default(|entry| entry.leaves.as_slice());
        let first = leaves.partition_point(|&id| tree.span(id).end() <= at);
        (first..).zip(leaves.iter().skip(first).copied())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::output::render;
    use crate::tui::message::tests::metadata;

    #[test]
    fn agrees_with_the_tree() {
        let tree = metadata(5);
        let leaves = LeafIndex::new(&tree);
        let sections =
            render::sections_up_to(&tree, BufferId::FRAME, tree.buffer_len(BufferId::FRAME));
        for at in 0..sections.len() {
            assert_eq!(leaves.at(&tree, BufferId::FRAME, at), tree.at(BufferId::FRAME, at));
            let len = (sections.len() - at).min(16);
            let owners = leaves.owners(&tree, BufferId::FRAME, at, len);
            let found: Vec<Section> = owners.iter().map(|owner| owner.section).collect();
            assert_eq!(found, sections[at..at + len]);
        }
        assert!(leaves.has(BufferId::FRAME, Section::Response));
        assert!(!leaves.has(BufferId::FRAME, Section::Record));
        assert!(!leaves.has(BufferId(1), Section::Response));
    }
}
