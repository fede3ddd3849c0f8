//! Tracks which tree nodes are unfolded and the resulting rows.
//!
//! A message can have a million nodes, so folding or unfolding a node updates only the rows below
//! it.
//!
//! Invariant: `rows` holds exactly the listed nodes with no folded ancestor, in document order.

use std::collections::HashMap;

use crate::message::tree::{NodeId, Renumbering, Tree};
use crate::protocol::event::{Role, Shape};
use crate::protocol::wire::BufferId;

/// Trees with at most this many nodes start unfolded.
const MAX_UNFOLDED_NODES: usize = 400;

/// In such a tree, each of more partitions than this starts as one row, unless the tree has an error.
const MAX_UNFOLDED_PARTITIONS: u32 = 4;

/// In larger trees, arrays with more elements than this start folded.
const MAX_UNFOLDED_ELEMENTS: u32 = 16;

/// In larger trees, this many levels start unfolded.
const UNFOLDED_LEVELS: usize = 4;

/// Levels that stay unfolded after "fold all": the message and its direct children.
const ALWAYS_UNFOLDED_LEVELS: usize = 2;

/// The fold state of nodes that have not been toggled individually.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::tui::message) enum FoldMode {
    /// Depends on the size of the message.
    #[default]
    BySize,
    Unfolded,
    Folded,
}

/// The fold state of one tree.
#[derive(Clone, Debug)]
pub(in crate::tui::message) struct Folding {
    /// A bit set indexed by node.
    unfolded: Vec<u64>,
    rows: Vec<NodeId>,
    mode: FoldMode,
    /// Nodes toggled individually since the last reset.
    overrides: HashMap<NodeId, bool>,
    /// Where the problems start, ascending.
    problems: Vec<(BufferId, usize)>,
}

impl Folding {
    pub(in crate::tui::message) fn new(tree: &Tree, mode: FoldMode) -> Folding {
        let spans = tree.problems().iter().map(|found| found.problem.span);
        let mut problems = Vec::from_iter(spans.map(|span| (span.buffer, span.at)));
        problems.sort_unstable();
        let mut folding = Folding {
            problems,
            unfolded: Vec::new(),
            rows: Vec::new(),
            mode,
            overrides: HashMap::new(),
        };
        folding.reset(tree, mode);
        folding
    }

    /// Applies `mode` to all nodes.
    pub(in crate::tui::message) fn reset(&mut self, tree: &Tree, mode: FoldMode) {
        self.mode = mode;
        self.overrides.clear();
        self.unfolded.clear();
        self.unfolded.resize(tree.len().div_ceil(64), 0);
        if mode == FoldMode::Unfolded || (mode == FoldMode::BySize && !is_large(tree)) {
            self.unfolded.fill(u64::MAX);
            if mode == FoldMode::BySize && !tree.has_errors() && tree.faults().is_empty() {
                let partitions = tree.nodes().filter(|&id| is_one_of_many_partitions(tree, id));
                partitions.for_each(|id| self.set_unfolded(id, false));
            }
        } else {
            self.unfold_top_levels(tree, mode);
        }
        self.list_rows(tree);
    }

    /// The same state for `tree`, in which other batches are open.
    pub(super) fn renumbered(&self, tree: &Tree, ids: &Renumbering) -> Folding {
        let mut folding = Folding::new(tree, self.mode);
        for (id, is_open) in self.overrides().map(|(id, is_open)| (ids.of(id), is_open)) {
            if tree.deferred(id).is_none() {
                folding.set_unfolded(id, is_open);
                folding.overrides.insert(id, is_open);
            }
        }
        folding.list_rows(tree);
        folding
    }

    /// Derives the rows from the folds. A deferred batch is always folded.
    fn list_rows(&mut self, tree: &Tree) {
        tree.deferred_batches().for_each(|batch| self.set_unfolded(batch.node, false));
        self.rows = self.visible(tree, NodeId::ROOT);
        if !tree.is_empty() {
            self.rows.insert(0, NodeId::ROOT);
        }
    }

    /// Folded subtrees are skipped, so this takes no longer for a large tree.
    fn unfold_top_levels(&mut self, tree: &Tree, mode: FoldMode) {
        let levels = match mode {
            FoldMode::Folded => ALWAYS_UNFOLDED_LEVELS,
            _ => UNFOLDED_LEVELS,
        };
        let mut next = (!tree.is_empty()).then_some(NodeId::ROOT);
        while let Some(id) = next {
            let is_open =
                tree.depth(id) < levels && (mode == FoldMode::Folded || is_short(tree, id));
            self.set_unfolded(id, is_open);
            next = if is_open {
                tree.children(id).next().or_else(|| tree.after(id))
            } else {
                tree.after(id)
            };
        }
    }

    /// The visible nodes.
    pub(in crate::tui::message) fn rows(&self) -> &[NodeId] {
        &self.rows
    }

    /// Whether a node can have a row. The punctuation of JSON has none unless it has a problem.
    pub(in crate::tui::message) fn is_listed(&self, tree: &Tree, id: NodeId) -> bool {
        if !tree.is_syntax(id) {
            return true;
        }
        let span = tree.span(id);
        let idx = self.problems.partition_point(|&start| start < (span.buffer, span.at));
        self.problems.get(idx).is_some_and(|&(buffer, at)| span.contains(buffer, at))
    }

    pub(in crate::tui::message) fn mode(&self) -> FoldMode {
        self.mode
    }

    /// The nodes toggled individually, and whether each is unfolded.
    pub(super) fn overrides(&self) -> impl Iterator<Item = (NodeId, bool)> {
        self.overrides.iter().map(|(&id, &is_open)| (id, is_open))
    }

    pub(in crate::tui::message) fn is_unfolded(&self, id: NodeId) -> bool {
        self.unfolded.get(id.idx() / 64).is_some_and(|word| word >> (id.idx() % 64) & 1 == 1)
    }

    /// The row of a node or, if it is hidden, of its nearest visible ancestor.
    pub(in crate::tui::message) fn row_of(&self, tree: &Tree, id: NodeId) -> usize {
        std::iter::successors(Some(id), |&id| tree.parent(id))
            .find_map(|id| self.rows.binary_search(&id).ok())
            .unwrap_or(0)
    }

    /// Unfolds a node and returns whether it was folded.
    pub(in crate::tui::message) fn unfold(&mut self, tree: &Tree, id: NodeId) -> bool {
        if self.is_unfolded(id) || tree.deferred(id).is_some() {
            return false;
        }
        self.set_unfolded(id, true);
        self.overrides.insert(id, true);
        if let Ok(row) = self.rows.binary_search(&id) {
            let below = self.visible(tree, id);
            self.rows.splice(row + 1..row + 1, below);
        }
        true
    }

    /// Folds a node and returns whether it was unfolded.
    pub(in crate::tui::message) fn fold(&mut self, tree: &Tree, id: NodeId) -> bool {
        if !self.is_unfolded(id) {
            return false;
        }
        self.set_unfolded(id, false);
        self.overrides.insert(id, false);
        if let Ok(row) = self.rows.binary_search(&id) {
            let end = match tree.after(id) {
                Some(after) => self.rows.partition_point(|&below| below < after),
                None => self.rows.len(),
            };
            self.rows.drain(row + 1..end);
        }
        true
    }

    /// Unfolds all ancestors of a node.
    pub(super) fn reveal(&mut self, tree: &Tree, id: NodeId) {
        let ancestors = std::iter::successors(tree.parent(id), |&id| tree.parent(id));
        let folded: Vec<NodeId> = ancestors.filter(|&id| !self.is_unfolded(id)).collect();
        // Innermost first, so that rows are inserted only once, when the outermost is unfolded.
        for id in folded {
            self.unfold(tree, id);
        }
    }

    fn set_unfolded(&mut self, id: NodeId, is_open: bool) {
        if let Some(word) = self.unfolded.get_mut(id.idx() / 64) {
            let bit = 1 << (id.idx() % 64);
            if is_open { *word |= bit } else { *word &= !bit }
        }
    }

    /// The visible descendants of a node.
    fn visible(&self, tree: &Tree, id: NodeId) -> Vec<NodeId> {
        let end = tree.after(id);
        let mut rows = Vec::new();
        let mut next = self.is_unfolded(id).then(|| tree.children(id).next()).flatten();
        while let Some(id) = next.filter(|&id| end.is_none_or(|end| id < end)) {
            rows.extend(self.is_listed(tree, id).then_some(id));
            next = if self.is_unfolded(id) {
                tree.children(id).next().or_else(|| tree.after(id))
            } else {
                tree.after(id)
            };
        }
        rows
    }
}

/// Whether `tree` starts with its deeper levels folded.
pub(in crate::tui::message) fn is_large(tree: &Tree) -> bool {
    if tree.batches().len() > MAX_UNFOLDED_NODES {
        return true;
    }
    // An open batch counts as it did while it was deferred, so that opening it changes no fold.
    let batches = tree.batches().iter();
    let n_shown =
        batches.clone().map(|batch| 1 + tree.descendants(batch.node).len()).sum::<usize>();
    let n_counted = batches.map(|batch| batch.n_nodes as usize).sum::<usize>();
    tree.len() - n_shown + n_counted > MAX_UNFOLDED_NODES
}

/// Whether node `id` is a struct with a partition index, in a long array.
fn is_one_of_many_partitions(tree: &Tree, id: NodeId) -> bool {
    let parent = tree.parent(id).and_then(|parent| tree.node(parent));
    let is_index = |field| tree.node(field).is_some_and(|node| node.role == Role::Partition);
    matches!(parent.map(|node| node.shape), Some(Shape::Array { len: Some(len), .. }) if len > MAX_UNFOLDED_PARTITIONS)
        && tree.children(id).any(is_index)
}

fn is_short(tree: &Tree, id: NodeId) -> bool {
    match tree.node(id).map(|node| node.shape) {
        Some(Shape::Array { len, .. }) => len.is_some_and(|len| len <= MAX_UNFOLDED_ELEMENTS),
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::message::tests::{metadata, slow_rows};

    #[test]
    fn incremental_rows_match_a_full_traversal() {
        let tree = metadata(40);
        assert!(tree.len() > MAX_UNFOLDED_NODES);
        let mut folding = Folding::new(&tree, FoldMode::BySize);
        let check = |folding: &Folding| {
            assert_eq!(folding.rows(), slow_rows(&tree, |id| folding.is_unfolded(id)));
        };
        check(&folding);
        let mut state = 7_usize;
        for step in 0..2_000 {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            let nth = (state >> 33) % tree.len();
            let id = tree.nodes().nth(nth).unwrap();
            match step % 3 {
                0 => drop(folding.unfold(&tree, id)),
                1 => drop(folding.fold(&tree, id)),
                _ => {
                    folding.reveal(&tree, id);
                    assert!(folding.rows().contains(&id));
                }
            }
            check(&folding);
        }
        for mode in [FoldMode::Unfolded, FoldMode::Folded, FoldMode::BySize] {
            folding.reset(&tree, mode);
            check(&folding);
        }
    }
}
