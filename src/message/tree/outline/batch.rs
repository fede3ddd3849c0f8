//! What an outline knows of a batch, and the tree of that batch alone.

use std::sync::Arc;

use crate::message::tree::{
    Builder, NodeId, Tree,
    budget::weight,
    builder::Depth,
    secrets::{self, Damage, Log},
};
use crate::protocol::decode::{StoredEntry, resume_entry};
use crate::protocol::event::{Code, RecordSet, Section, Sink};
use crate::protocol::wire::{BufferId, Span, gaps};

/// A batch, or a top-level entry of a message set, in an outline.
#[derive(Clone, Debug, Default)]
pub(crate) struct Batch {
    pub node: NodeId,
    pub is_open: bool,
    /// Its nodes, without the fields of keys and values.
    pub n_nodes: u32,
    pub n_records: u32,
    /// The number of its bytes before those of the records, if it has any.
    pub(super) header_len: Option<u8>,
    pub(super) field_idx: u32,
    /// The format of the previous entry, which counts if this one ends before its own.
    pub(super) previous_magic: i8,
    /// The sums of the earlier batches of the message.
    pub(super) before: Totals,
    pub(super) own: Totals,
    pub(super) paths: Option<Arc<Vec<ProblemPath>>>,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Totals {
    pub n_decompressed: usize,
    pub n_buffers: u32,
    /// Records and messages, also those that wrap others.
    pub n_ordinals: u32,
}

/// The path of a problem, which a deferred batch has no nodes to derive from.
#[derive(Debug)]
pub(super) struct ProblemPath {
    /// The problem's span, with buffers and offsets in the frame counted from the start of the batch.
    pub span: Span,
    pub code: Code,
    pub within_batch: Box<str>,
}

/// A `records` field, and what the fields before it say about its batches.
#[derive(Debug)]
pub(super) struct RecordsField {
    pub set: RecordSet,
    pub topic: Option<String>,
    pub log: Log,
}

/// One batch of an outline. The tree has only its nodes and its ancestors.
pub(crate) struct BatchTree {
    pub tree: Tree,
    pub node: NodeId,
}

impl Batch {
    pub(crate) fn n_buffers(&self) -> u32 {
        self.own.n_buffers
    }

    /// The number of the last buffer before its own.
    pub(crate) fn n_buffers_before(&self) -> u32 {
        self.before.n_buffers
    }

    pub(crate) fn n_decompressed(&self) -> usize {
        self.own.n_decompressed
    }

    pub(crate) fn has_problems(&self) -> bool {
        self.paths.is_some()
    }
}

impl Tree {
    /// `span` of `part`, which is this tree or that of `batch`, in the form of [`ProblemPath::span`].
    pub(super) fn within_batch(&self, batch: &Batch, part: &Tree, span: Span) -> Span {
        match part.buffer_number(span.buffer).saturating_sub(batch.before.n_buffers) {
            0 => Span { at: span.at.saturating_sub(self.span(batch.node).at), ..span },
            nth => Span { buffer: BufferId(nth as u16), ..span },
        }
    }

    /// What opening `batch` counts for against a budget.
    pub(crate) fn weight_of(&self, batch: &Batch) -> usize {
        weight(batch.n_nodes as usize, self.span(batch.node).len.max(batch.n_decompressed()))
    }

    /// The bytes of the header and of the records of `batch`.
    pub(crate) fn sections_of(&self, batch: &Batch) -> [(Section, Span); 2] {
        let span = self.span(batch.node);
        let header = Span { len: batch.header_len.map_or(span.len, usize::from), ..span };
        let records = Span::new(span.buffer, header.end(), span.end());
        [(Section::RecordBatch, header), (Section::Record, records)]
    }

    /// Decodes node `id` if it is a deferred batch. Keys and values are decoded as in this tree.
    pub(crate) fn batch_tree(&self, id: NodeId) -> Option<BatchTree> {
        let mut part = self.opaque_batch_tree(id)?;
        self.decode_payloads_of(self.deferred(id)?, &mut part);
        Some(part)
    }

    /// Like [`Tree::batch_tree`], with keys and values as bytes.
    pub(crate) fn opaque_batch_tree(&self, id: NodeId) -> Option<BatchTree> {
        self.finished_batch(self.deferred(id)?, Depth::All)
    }

    /// Like [`Tree::batch_tree`], without the records.
    pub(crate) fn batch_header_tree(&self, id: NodeId) -> Option<BatchTree> {
        self.finished_batch(self.deferred(id)?, Depth::BatchHeaders)
    }

    /// Decodes the keys and values in `part`, the tree of `batch`, as they are in this tree.
    pub(crate) fn decode_payloads_of(&self, batch: &Batch, part: &mut BatchTree) {
        let n_own = part.tree.buffers.len();
        let field = self.outline.fields.get(batch.field_idx as usize);
        part.tree.decode_payloads_as_part_of(self, field.and_then(|it| it.topic.as_deref()));
        // Two numbers are reserved for the compressed key and value of each record.
        let first = self.outline.n_buffers + 1 + 2 * batch.before.n_ordinals;
        for (number, buffer) in (first..).zip(part.tree.buffers.iter_mut().skip(n_own)) {
            buffer.number = number;
        }
    }

    /// Decodes the deferred batch `id` as if it were a message, so that its offsets start at 0.
    pub(crate) fn batch_alone(&self, id: NodeId) -> Option<Tree> {
        let (batch, span) = (self.deferred(id)?, self.span(id));
        let records = self.node(self.parent(id)?)?;
        let bytes = gaps::copy(&self.buffers.first()?.raw_bytes, span.at..span.end(), &self.gaps);
        let (tree, ()) = Builder::build(bytes, |_, sink| {
            sink.enter(records, BufferId::FRAME, 0);
            self.replay_from(span.at, batch, sink);
            sink.leave(span.len);
        });
        Some(tree)
    }

    /// Decodes `batch` into `sink`.
    pub(crate) fn replay<S: Sink>(&self, batch: &Batch, sink: &mut S) {
        self.replay_from(0, batch, sink);
    }

    fn replay_from<S: Sink>(&self, origin: usize, batch: &Batch, sink: &mut S) {
        let (Some(field), Some(frame)) =
            (self.outline.fields.get(batch.field_idx as usize), self.buffers.first())
        else {
            return;
        };
        let span = self.span(batch.node);
        let entry = StoredEntry {
            range: span.at..span.end(),
            origin,
            index: self.node(batch.node).and_then(|node| node.index).unwrap_or(0),
            previous_magic: batch.previous_magic,
            n_decompressed: batch.before.n_decompressed,
        };
        resume_entry(&field.set, entry, &frame.raw_bytes, sink);
    }

    fn finished_batch(&self, batch: &Batch, depth: Depth) -> Option<BatchTree> {
        if let Some(derivation) = &self.outline.derivation {
            let original = &derivation.original;
            let part = original.finished_batch(original.batch_at(self.span(batch.node))?, depth)?;
            let mut tree = (derivation.change)(&part.tree, &self.buffers.first()?.raw_bytes);
            (tree.secrecy, tree.own_cluster) = (self.secrecy, Arc::clone(&self.own_cluster));
            return Some(BatchTree { tree, node: part.node });
        }
        let mut part = self.build_batch(batch, depth, self.outline.damage)?;
        part.tree.own_cluster = Arc::clone(&self.own_cluster);
        part.tree.comments = Arc::clone(&self.comments);
        part.tree.add_secrets(self.secrets_in(self.span(batch.node)).to_vec());
        Some(part)
    }

    /// The tree of `batch` with its own secrets and cluster metadata, in a message with `damage`.
    pub(super) fn build_batch(
        &self,
        batch: &Batch,
        depth: Depth,
        damage: Damage,
    ) -> Option<BatchTree> {
        let mut builder = Builder::for_part_of(self, depth, batch.n_nodes as usize);
        let ancestors = Vec::from_iter(self.ancestors(batch.node));
        for &id in ancestors.iter().rev() {
            builder.enter(self.node(id)?, BufferId::FRAME, self.span(id).at);
        }
        let node = builder.next_id();
        self.replay(batch, &mut builder);
        ancestors.iter().for_each(|&id| builder.leave(self.span(id).end()));
        let mut tree = builder.into_unmasked();
        for buffer in tree.buffers.iter_mut().skip(1) {
            buffer.number += batch.before.n_buffers;
        }
        let field = self.outline.fields.get(batch.field_idx as usize)?;
        tree.secrets = secrets::find_given(&tree, damage, field.log);
        Some(BatchTree { tree, node })
    }
}
