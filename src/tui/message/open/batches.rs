//! Opens the batches of an outline when the cursor is led into them, and closes those that were used
//! least recently.
//!
//! Invariant: the batch at the cursor and that of the first fault stay open.

use std::sync::Arc;

use super::{faults::Faults, leaf_index::LeafIndex, open_message::OpenMessage};

use crate::message::tree::{Batch, NodeId, Renumbering};
use crate::protocol::wire::{BufferId, Span};

impl OpenMessage {
    /// Opens node `id` if it is a deferred batch, and returns its id afterwards.
    pub(crate) fn open_batch(&mut self, id: NodeId) -> NodeId {
        self.open_batches(&[id]).map_or(id, |ids| ids.of(id))
    }

    /// Opens the batch that has the first byte of `address`, and returns the span of those bytes.
    pub(super) fn open_address(&mut self, address: Span) -> Option<Span> {
        if let Some(id) = self.tree.batch_at(address).map(|batch| batch.node) {
            self.open_batch(id);
        }
        self.tree.resolve(address)
    }

    /// The byte at the grid cursor, in the form that the matches of a search have.
    pub(crate) fn cursor_address(&self) -> Span {
        self.tree.address(&self.tree, Span::new(self.buffer(), self.byte, self.byte))
    }

    /// Opens the batch of the root cause, so that its row can be marked.
    pub(super) fn open_faulty_batch(&mut self) {
        if let Some(id) = self.tree.root_cause().map(|cause| cause.node) {
            self.open_batch(id);
        }
    }

    /// Opens as many batches from the cursor on as the budget allows.
    pub(super) fn open_batches_from_cursor(&mut self) {
        let selected = self.selected();
        let first = self.tree.batch_around(selected).map_or(selected, |batch| batch.node);
        let nodes = self.tree.batches().iter().map(|batch| batch.node);
        self.open_batches(&Vec::from_iter(nodes.filter(|&id| id >= first)));
    }

    /// Opens the batch that the lower-case field `path` is in, or else the first.
    pub(crate) fn open_path(&mut self, path: &str) {
        let tree = &self.tree;
        let nodes = || tree.batches().iter().map(|batch| batch.node);
        let is_indexed = |&id: &NodeId| {
            let index = tree.node(id).and_then(|node| node.index).unwrap_or(0);
            path.contains(&format!("[{index}]")) && path.starts_with(&tree.path(id).to_lowercase())
        };
        if let Some(id) = nodes().find(is_indexed).or(nodes().next()) {
            self.open_batch(id);
        }
    }

    /// Opens the batches among `wanted`, as far as the budget allows. Returns `None` if the tree stays
    /// as it is.
    pub(super) fn open_batches(&mut self, wanted: &[NodeId]) -> Option<Renumbering> {
        let tree = Arc::clone(&self.tree);
        wanted.iter().find_map(|&id| tree.deferred(id))?;
        let kept = self.batches_to_keep(wanted);
        let (opened, ids) = tree.with_open(|batch, _| kept.binary_search(&batch.node).is_ok());
        let (selected, row_in_pane) = (self.selected(), self.cursor.saturating_sub(self.scroll));
        self.leaves = LeafIndex::new(&opened);
        self.faults = Faults::of(&opened, &self.leaves);
        self.folding = self.folding.renumbered(&opened, &ids);
        self.cursor = self.folding.row_of(&opened, ids.of(selected));
        self.scroll = self.cursor.saturating_sub(row_in_pane);
        self.highlights.renumber(&ids);
        self.placed = ids.of(self.placed);
        self.offered = self.offered.map(|id| ids.of(id));
        self.subject = self.subject.map(|id| ids.of(id));
        self.tree = Arc::new(opened);
        Some(ids)
    }

    /// The nodes of the batches that are to be open, in order. Notes their use.
    fn batches_to_keep(&mut self, wanted: &[NodeId]) -> Vec<NodeId> {
        let tree = Arc::clone(&self.tree);
        let around = |id| tree.batch_around(id);
        let is_open = |batch: &&Batch| batch.is_open;
        let pinned = [Some(self.selected()), tree.root_cause().map(|cause| cause.node)];
        let pinned = pinned.into_iter().flatten().filter_map(around).filter(is_open);
        let at = |&at: &usize| tree.batch_at(Span::new(BufferId::FRAME, at, at));
        let recent =
            self.recent_batches.iter().filter_map(at).chain(tree.batches()).filter(is_open);
        let mut seen = foldhash::HashSet::default();
        let by_use = wanted.iter().copied().filter_map(around).chain(pinned.clone()).chain(recent);
        let by_use = by_use.filter(|batch| seen.insert(batch.node));
        let mut kept = Vec::from_iter(tree.leading_within(tree.budget().max_weight, by_use));
        self.recent_batches = kept.iter().map(|batch| tree.span(batch.node).at).collect();
        kept.extend(pinned);
        let mut nodes = Vec::from_iter(kept.iter().map(|batch| batch.node));
        nodes.sort_unstable();
        nodes
    }
}
