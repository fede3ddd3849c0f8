//! Maps byte offsets to leaf nodes.
//!
//! The leaves of a tree tile each buffer in order, so a lookup is a binary search, and memory use
//! depends on the number of nodes rather than the number of bytes.

use crate::{
    event::Section,
    tree::{NodeId, Tree},
    wire::BufferId,
};

/// The leaf nodes of each buffer, sorted by offset.
#[derive(Clone, Debug)]
pub(super) struct LeafIndex {
    buffers: Vec<BufferLeaves>,
}

#[derive(Clone, Debug, Default)]
struct BufferLeaves {
    leaves: Vec<NodeId>,
    /// A bit set of the sections that occur in the buffer.
    sections: u8,
}

impl LeafIndex {
    pub(super) fn new(tree: &Tree) -> LeafIndex {
        let mut buffers = vec![BufferLeaves::default(); tree.buffers().len()];
        for id in tree.nodes() {
            let span = tree.span(id);
            if span.len == 0 || tree.children(id).next().is_some() {
                continue;
            }
            let section = tree.node(id).map(|node| node.section).unwrap_or_default();
            if let Some(entry) = buffers.get_mut(usize::from(span.buffer.0)) {
                entry.leaves.push(id);
                entry.sections |= 1 << section as u8;
            }
        }
        LeafIndex { buffers }
    }

    /// The innermost node that contains byte `at` of `buffer`.
    pub(super) fn at(&self, tree: &Tree, buffer: BufferId, at: usize) -> Option<NodeId> {
        let leaf = self.leaves_from(tree, buffer, at).next();
        leaf.filter(|&id| tree.span(id).contains(buffer, at))
            // Fall back to a tree walk if the leaves do not tile the buffer.
            .or_else(|| tree.at(buffer, at))
    }

    /// The section of each of the `len` bytes from `at`.
    pub(super) fn sections(
        &self,
        tree: &Tree,
        buffer: BufferId,
        at: usize,
        len: usize,
    ) -> Vec<Section> {
        let mut sections = vec![Section::default(); len];
        for id in self.leaves_from(tree, buffer, at) {
            let span = tree.span(id);
            let Some(first) = span.at.checked_sub(at).or(Some(0)).filter(|&at| at < len) else {
                break;
            };
            let end = span.end().saturating_sub(at).min(len);
            if let (Some(node), Some(run)) = (tree.node(id), sections.get_mut(first..end)) {
                run.fill(node.section);
            }
        }
        sections
    }

    /// Whether a section occurs in a buffer.
    pub(super) fn has(&self, buffer: BufferId, section: Section) -> bool {
        let entry = self.buffers.get(usize::from(buffer.0));
        entry.is_some_and(|entry| entry.sections >> section as u8 & 1 == 1)
    }

    /// The leaves from the one that contains byte `at` onwards.
    fn leaves_from(
        &self,
        tree: &Tree,
        buffer: BufferId,
        at: usize,
    ) -> impl Iterator<Item = NodeId> + use<'_> {
        let leaves = self
            .buffers
            .get(usize::from(buffer.0))
            .map(|entry| entry.leaves.as_slice())
            .unwrap_or_default();
        let first = leaves.partition_point(|&id| tree.span(id).end() <= at);
        leaves.iter().skip(first).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{render, tui::message::tests::metadata};

    #[test]
    fn agrees_with_the_tree() {
        let tree = metadata(5);
        let leaves = LeafIndex::new(&tree);
        let sections = render::sections(&tree, BufferId::FRAME);
        for at in 0..sections.len() {
            assert_eq!(
                leaves.at(&tree, BufferId::FRAME, at),
                tree.at(BufferId::FRAME, at)
            );
            let len = (sections.len() - at).min(16);
            assert_eq!(
                leaves.sections(&tree, BufferId::FRAME, at, len),
                sections[at..at + len]
            );
        }
        assert!(leaves.has(BufferId::FRAME, Section::Response));
        assert!(!leaves.has(BufferId::FRAME, Section::Record));
        assert!(!leaves.has(BufferId(1), Section::Response));
    }
}
