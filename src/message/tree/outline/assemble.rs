//! Builds an outline again with other batches open. Everything outside them is copied.

use super::{
    batch::{Batch, BatchTree},
    buffers::BufferTable,
};
use crate::message::tree::{Entry, NodeId, NodeProblem, Tree, notable, payloads::Payloads};
use crate::protocol::wire::{BufferId, Span};

/// The new id of each node of a tree. The nodes of a batch that was closed have that of the batch.
pub(crate) struct Renumbering(Vec<NodeId>);

impl Renumbering {
    fn for_tree(tree: &Tree) -> Renumbering {
        Renumbering(vec![NodeId::ROOT; tree.len()])
    }

    pub(crate) fn of(&self, old: NodeId) -> NodeId {
        self.0.get(old.idx()).copied().unwrap_or(NodeId::ROOT)
    }

    fn set(&mut self, old: NodeId, new: NodeId) {
        if let Some(id) = self.0.get_mut(old.idx()) {
            *id = new;
        }
    }
}

impl Tree {
    /// This outline with exactly the batches open that are wanted. `is_wanted` is asked in wire order,
    /// and is told how many nodes the open batches have so far.
    pub(crate) fn with_open(
        &self,
        mut is_wanted: impl FnMut(&Batch, usize) -> bool,
    ) -> (Tree, Renumbering) {
        let mut assembler = Assembler {
            is_wanted: &mut is_wanted,
            entries: Vec::with_capacity(self.len()),
            buffers: BufferTable::new(self),
            payloads: self.payloads.without_nodes(),
            secrets: Vec::new(),
            batches: Vec::with_capacity(self.batches().len()),
            n_open_nodes: 0,
            opened_problems: Vec::new(),
        };
        let mut problems = self.problems.clone();
        for found in &mut problems {
            found.problem.span = assembler.buffers.span(self, found.problem.span);
        }
        let mut ids = Renumbering::for_tree(self);
        assembler.copy(self, NodeId::ROOT, NodeId::ROOT, &mut ids);
        assembler.copy_secrets(self);
        for found in &mut problems {
            found.node = assembler.node_of(found, ids.of(found.node));
        }
        let mut tree = Tree {
            notable: notable::of(&assembler.entries),
            entries: assembler.entries,
            buffers: assembler.buffers.buffers,
            problems,
            payloads: assembler.payloads,
            outline: super::Outline { batches: assembler.batches, ..self.outline.copied(|_| None) },
            causes: self.causes.clone(),
            secrets: Vec::new(),
            gaps: self.gaps.clone(),
            cut_string: self.cut_string.clone(),
            notes: self.notes.clone(),
            comments: self.comments.clone(),
            own_cluster: self.own_cluster.clone(),
            capture_cluster: self.capture_cluster.clone(),
            assigned_offsets: self.assigned_offsets.clone(),
            repair: self.repair.clone(),
            diagnosis: self.diagnosis.clone(),
            choice: self.choice.clone(),
            partly_masked: Default::default(),
            ..*self
        };
        tree.diagnosis.faults.iter_mut().for_each(|(id, _)| *id = ids.of(*id));
        let in_frame = self.secrets.iter().filter(|span| span.buffer == BufferId::FRAME);
        tree.set_secrets(in_frame.copied().chain(assembler.secrets).collect());
        (tree, ids)
    }
}

struct Assembler<'a> {
    is_wanted: &'a mut dyn FnMut(&Batch, usize) -> bool,
    entries: Vec<Entry>,
    buffers: BufferTable,
    payloads: Payloads,
    /// The secrets in decompressed buffers.
    secrets: Vec<Span>,
    batches: Vec<Batch>,
    n_open_nodes: usize,
    /// The problems of each batch that has been opened, by its new id.
    opened_problems: Vec<(NodeId, Vec<NodeProblem>)>,
}

impl Assembler<'_> {
    /// Adds node `id` of `from`, the outline or the tree of a batch, with its descendants.
    fn copy(&mut self, from: &Tree, id: NodeId, parent: NodeId, ids: &mut Renumbering) {
        let next = from.batches().get(self.batches.len());
        let Some(batch) = next.filter(|batch| batch.node == id) else {
            return self.copy_with_children(from, id, parent, ids);
        };
        let node = self.next_id();
        let mut is_open = (self.is_wanted)(batch, self.n_open_nodes);
        let part = if is_open { from.batch_tree(id) } else { None };
        let has_ids = |part: &BatchTree| part.tree.buffers.len() <= self.buffers.n_free();
        match part.filter(has_ids) {
            Some(part) => self.open(&part, parent),
            None if is_open && batch.is_open => self.copy_with_children(from, id, parent, ids),
            None => {
                is_open = false;
                self.push(from, id, parent);
                from.descendants(id).for_each(|inner| ids.set(inner, node));
            }
        }
        ids.set(id, node);
        self.n_open_nodes += self.entries.len() - node.idx() - 1;
        self.batches.push(Batch { node, is_open, ..batch.clone() });
    }

    fn copy_with_children(
        &mut self,
        from: &Tree,
        id: NodeId,
        parent: NodeId,
        ids: &mut Renumbering,
    ) {
        let node = self.push(from, id, parent);
        ids.set(id, node);
        for child in from.children(id) {
            self.copy(from, child, node, ids);
        }
        let end = self.next_id().0;
        if let Some(entry) = self.entries.get_mut(node.idx()) {
            entry.end = end;
        }
    }

    fn open(&mut self, part: &BatchTree, parent: NodeId) {
        let (node, mut ids) = (self.next_id(), Renumbering::for_tree(&part.tree));
        self.copy_with_children(&part.tree, part.node, parent, &mut ids);
        self.copy_secrets(&part.tree);
        let mut problems = part.tree.problems.clone();
        for found in &mut problems {
            found.node = ids.of(found.node);
            found.problem.span = self.buffers.span(&part.tree, found.problem.span);
        }
        self.opened_problems.push((node, problems));
    }

    /// Adds one node without children, and its buffer if it is the first in that.
    fn push(&mut self, from: &Tree, id: NodeId, parent: NodeId) -> NodeId {
        let node = self.next_id();
        let Some(entry) = from.entry(id) else {
            return node;
        };
        let span = self.buffers.span(from, entry.span);
        self.entries.push(Entry { span, parent, end: node.0 + 1, ..*entry });
        self.payloads.copy_node(&from.payloads, id, node);
        let idx = usize::from(span.buffer.0);
        let is_first = self.buffers.buffers.get(idx).is_some_and(|it| it.nodes.is_empty());
        let content = from.buffers.get(usize::from(entry.span.buffer.0)).filter(|_| is_first);
        let source = content.and_then(|it| it.source).map(|it| self.buffers.span(from, it));
        if let Some(buffer) = self.buffers.buffers.get_mut(idx) {
            if let Some(content) = content {
                (buffer.raw_bytes, buffer.source) = (content.raw_bytes.clone(), source);
                buffer.nodes.start = node.0;
            }
            buffer.nodes.end = node.0 + 1;
        }
        node
    }

    /// Adds the secrets of `from` in the decompressed buffers that have been copied.
    fn copy_secrets(&mut self, from: &Tree) {
        for &secret in from.secrets.iter().filter(|span| span.buffer != BufferId::FRAME) {
            let id = self.buffers.open_id(from.buffer_number(secret.buffer));
            self.secrets.extend(id.map(|buffer| Span { buffer, ..secret }));
        }
    }

    /// The node for a problem that was at `node`, which may be a batch that has been opened.
    fn node_of(&self, found: &NodeProblem, node: NodeId) -> NodeId {
        let idx = self.opened_problems.binary_search_by_key(&node, |(batch, _)| *batch);
        let Some((_, problems)) = idx.ok().and_then(|idx| self.opened_problems.get(idx)) else {
            return node;
        };
        let key = |it: &NodeProblem| (it.problem.span, it.problem.code, it.problem.place);
        problems.iter().find(|it| key(it) == key(found)).map_or(node, |it| it.node)
    }

    fn next_id(&self) -> NodeId {
        NodeId(self.entries.len() as u32)
    }
}
