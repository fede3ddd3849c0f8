//! The outline of a large message: a tree in which a batch is one node until it is opened.
//!
//! `batch_tree` decodes one deferred batch with only its ancestors, which is how JSON, filters and
//! search stream. `with_open` copies the outline with other batches open, and says how the nodes were
//! renumbered. Beyond some 53,000 buffers their ids are reused, so print `Tree::buffer_number`, and pass
//! a `Tree::address` between two outlines of a message.
//!
//! Invariant: whichever batches are open, the problems, the masks and the numbers of the buffers are
//! those of the whole tree.

mod assemble;
mod batch;
mod buffers;
mod scan;
#[cfg(test)]
mod tests;

pub(crate) use assemble::Renumbering;
pub(crate) use batch::{Batch, BatchTree};

use std::{borrow::Cow, sync::Arc};

use super::{NodeId, NodeProblem, Tree, budget::TreeBudget, secrets::Damage};
use crate::protocol::decode::EditMap;
use crate::protocol::event::{Role, Severity};
use crate::protocol::wire::Span;
use batch::RecordsField;

/// What the scan of a message has noted. It is empty in a whole tree.
#[derive(Clone, Debug, Default)]
pub(super) struct Outline {
    fields: Arc<[RecordsField]>,
    /// The batches that can be opened and closed, in wire order.
    batches: Vec<Batch>,
    damage: Damage,
    /// The number of buffers that all batches decompress to.
    n_buffers: u32,
    derivation: Option<Derivation>,
}

/// Where the batches of a changed copy of an outline come from.
#[derive(Clone, Debug)]
struct Derivation {
    original: Arc<Tree>,
    change: ChangeBatch,
}

/// Given the tree of a batch and the frame of the copy, makes the tree of that batch in the copy.
type ChangeBatch = fn(&Tree, &Arc<Vec<u8>>) -> Tree;

impl Outline {
    /// Follows a rebuild of the arena.
    pub(super) fn renumber(&mut self, new_id: impl Fn(NodeId) -> NodeId) {
        self.batches.iter_mut().for_each(|batch| batch.node = new_id(batch.node));
    }

    /// The outline for a copy of the tree, with the batches for which `copy` gives a node.
    pub(super) fn copied(&self, copy: impl Fn(NodeId) -> Option<NodeId>) -> Outline {
        let batches = self.batches.iter();
        let batches = batches.filter_map(|it| Some(Batch { node: copy(it.node)?, ..it.clone() }));
        let (fields, derivation) = (Arc::clone(&self.fields), self.derivation.clone());
        Outline { fields, batches: batches.collect(), derivation, ..*self }
    }

    /// Masks in batches that are opened later what `other`, a reading of the same frame, would.
    pub(super) fn mask_like(&mut self, other: &Outline) {
        if !other.batches.is_empty() {
            self.damage = other.damage;
        }
    }
}

impl Tree {
    /// Whether batches can be opened and closed.
    pub(crate) fn is_outline(&self) -> bool {
        !self.outline.batches.is_empty()
    }

    /// The budget for other trees of this message.
    pub(crate) fn budget(&self) -> TreeBudget<'static> {
        TreeBudget::of(self.max_weight)
    }

    /// Makes this changed copy of `original` an outline. `copy` gives the node for each of its deferred
    /// batches that remains.
    pub(crate) fn derive_batches_from(
        &mut self,
        original: Tree,
        copy: impl Fn(NodeId) -> Option<NodeId>,
        change: ChangeBatch,
    ) {
        self.outline = original.outline.copied(|id| original.deferred(id).and_then(|_| copy(id)));
        self.max_weight = original.max_weight;
        self.outline.derivation = Some(Derivation { original: Arc::new(original), change });
    }

    /// The batches of an outline, open or not.
    pub(crate) fn batches(&self) -> &[Batch] {
        &self.outline.batches
    }

    pub(crate) fn deferred_batches(&self) -> impl Iterator<Item = &Batch> {
        self.batches().iter().filter(|batch| !batch.is_open)
    }

    /// The batch of an outline that is, or contains, node `id`.
    pub(crate) fn batch_around(&self, id: NodeId) -> Option<&Batch> {
        let batches = self.batches();
        let batch = batches.get(batches.partition_point(|it| it.node <= id).checked_sub(1)?)?;
        (id.0 < self.subtree_end(batch.node)).then_some(batch)
    }

    /// The batch that node `id` stands for, if it is not open.
    #[inline]
    pub(crate) fn deferred(&self, id: NodeId) -> Option<&Batch> {
        if !self.is_outline() || !self.is_entry(id) {
            return None;
        }
        self.batch_around(id).filter(|batch| !batch.is_open)
    }

    /// Whether node `id` is a batch or an entry of a message set.
    pub(crate) fn is_entry(&self, id: NodeId) -> bool {
        self.node(id).is_some_and(|node| matches!(node.role, Role::Batch | Role::Message))
    }

    /// The batches of an outline that have a warning or an error, in wire order.
    pub(crate) fn faulty_batches(&self) -> Vec<NodeId> {
        let faulty = self.problems.iter().filter(|found| found.problem.severity > Severity::Note);
        let mut nodes =
            Vec::from_iter(faulty.filter_map(|it| Some(self.batch_around(it.node)?.node)));
        nodes.dedup();
        nodes
    }

    /// The first of `batches`, up to the one with which they reach `max_weight`.
    pub(crate) fn leading_within<'t>(
        &self,
        max_weight: usize,
        batches: impl Iterator<Item = &'t Batch>,
    ) -> impl Iterator<Item = &'t Batch> {
        let mut total = 0;
        batches.take_while(move |batch| {
            let fits = total < max_weight;
            total += self.weight_of(batch);
            fits
        })
    }

    /// The number of nodes with those of deferred batches, whose keys and values count as one.
    pub(crate) fn n_whole_nodes(&self) -> usize {
        let inner = self.deferred_batches().map(|batch| batch.n_nodes.saturating_sub(1) as usize);
        self.len() + inner.sum::<usize>()
    }

    /// This tree with the batches at `nodes` open as well.
    pub(crate) fn opening(&self, nodes: &[NodeId]) -> Cow<'_, Tree> {
        let mut nodes = nodes.to_vec();
        nodes.retain(|&id| self.deferred(id).is_some());
        if nodes.is_empty() {
            return Cow::Borrowed(self);
        }
        nodes.sort_unstable();
        let is_wanted =
            |batch: &Batch, _| batch.is_open || nodes.binary_search(&batch.node).is_ok();
        Cow::Owned(self.with_open(is_wanted).0)
    }

    /// This tree of edited bytes, with the batches open that the edits in `map` touch.
    pub(crate) fn opening_edited(&self, map: &EditMap<'_>) -> Cow<'_, Tree> {
        let nodes = self.deferred_batches().map(|batch| batch.node);
        self.opening(&Vec::from_iter(nodes.filter(|&id| self.is_edited(id, map))))
    }

    /// Whether an edit in `map` is within node `id`, or next to it.
    pub(super) fn is_edited(&self, id: NodeId, map: &EditMap<'_>) -> bool {
        let span = self.span(id);
        map.first_inside(Span::new(span.buffer, span.at.saturating_sub(1), span.end() + 1))
            .is_some()
    }

    /// The number of records at or below node `id`. A compressed message only wraps others, and a
    /// partial one is not decoded as far as its key.
    pub(crate) fn n_records(&self, id: NodeId) -> usize {
        let count = |id| match (self.deferred(id), self.node(id).map(|node| node.role)) {
            (Some(batch), _) => batch.n_records as usize,
            (None, Some(Role::Record)) => 1,
            (None, Some(Role::Message)) => {
                let fields = || self.children(id).filter_map(|field| self.node(field));
                let has_key = fields().any(|field| field.name == "key");
                usize::from(has_key && fields().all(|field| field.role != Role::Compressed))
            }
            (None, _) => 0,
        };
        std::iter::once(id).chain(self.descendants(id)).map(count).sum()
    }

    /// The nodes of records and messages in wire order, each with the number of ordinals that it
    /// takes. A deferred batch takes those of its records.
    pub(crate) fn record_ordinals(&self) -> impl Iterator<Item = (NodeId, u32)> {
        self.nodes().filter_map(|id| match (self.deferred(id), self.node(id)?.role) {
            (Some(batch), _) => Some((id, batch.own.n_ordinals)),
            (None, Role::Record | Role::Message) => Some((id, 1)),
            (None, _) => None,
        })
    }

    /// The path of a problem in a deferred batch.
    pub(super) fn deferred_path(&self, found: &NodeProblem) -> Option<String> {
        let batch = self.deferred(found.node)?;
        let key = (self.within_batch(batch, self, found.problem.span), found.problem.code);
        let known = batch.paths.as_deref()?.iter().find(|it| (it.span, it.code) == key)?;
        Some(self.path(found.node) + &known.within_batch)
    }
}
