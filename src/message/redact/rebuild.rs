//! Builds the redacted tree by replaying the approved nodes over buffers of filler.

use std::{collections::HashMap, ops::Range, sync::Arc};

use super::{
    FILLER,
    policy::{Action, Data},
    serialize::checksum,
};
use crate::message::tree::{Builder, NodeId, Tree};
use crate::protocol::event::{Code, Meaning, Node, Prefix, Problem, Role, Shape, Sink, Value};
use crate::protocol::wire::{BufferId, Span, gaps};

/// A redacted tree, and the node in it of each deferred batch that remains.
pub(super) struct Rebuilt {
    pub tree: Tree,
    pub batches: HashMap<NodeId, NodeId>,
}

/// Builds the redacted tree over `frame` and the decompressed `buffers`, which are redacted already.
pub(super) fn rebuild(
    tree: &Tree,
    actions: &[Action],
    frame: Arc<Vec<u8>>,
    buffers: Vec<Vec<u8>>,
) -> Rebuilt {
    let buffers = Vec::from_iter([frame].into_iter().chain(buffers.into_iter().map(Arc::new)));
    let mut sink = Builder::with_buffers_of(tree, &buffers);
    let problems = problems(tree, actions);
    let mut replay = Replay { tree, actions, buffers, problems, batches: HashMap::new() };
    replay.node(NodeId::ROOT, &mut sink);
    let mut redacted = sink.finish_copy_of(tree);
    // Filler can match a schema, and would show as made-up fields.
    redacted.keep_payloads_opaque();
    Rebuilt { tree: redacted, batches: replay.batches }
}

/// The redacted bytes of the buffers from `first` on. Every CRC is replaced, because a short value could
/// be guessed from it.
pub(super) fn redacted_buffers(tree: &Tree, actions: &[Action], first: BufferId) -> Vec<Vec<u8>> {
    let originals = tree.buffers().iter().zip((0..=u16::MAX).map(BufferId)).skip(first.0.into());
    let mut buffers =
        Vec::from_iter(originals.map(|(it, id)| filler(it.raw_bytes.len(), tree.gaps_in(id))));
    for (id, &action) in tree.nodes().zip(actions) {
        let span = match action {
            Action::Keep if tree.value(id).is_some() && !tree.overlaps_gap(tree.span(id)) => {
                tree.span(id)
            }
            Action::Overwrite { prefix, .. } => Span { len: prefix, ..tree.span(id) },
            _ => continue,
        };
        if let Some(target) = slice_mut(&mut buffers, first, span) {
            target.copy_from_slice(tree.raw_bytes(span));
        }
    }
    for (id, _) in tree.nodes().zip(actions).filter(|(_, action)| **action == Action::Keep) {
        let bytes = checksummed(tree, id).and_then(|span| slice_mut(&mut buffers, first, span));
        checksum(tree, id, bytes.unwrap_or_default());
    }
    buffers
}

fn filler(len: usize, missing: &[Range<usize>]) -> Vec<u8> {
    let mut bytes = gaps::zeroed(len, gaps::n_captured(0..len, missing));
    for part in gaps::captured(0..len, missing) {
        bytes.get_mut(part).unwrap_or_default().fill(FILLER);
    }
    bytes
}

fn slice_mut(buffers: &mut [Vec<u8>], first: BufferId, span: Span) -> Option<&mut [u8]> {
    buffers.get_mut(usize::from(span.buffer.0.checked_sub(first.0)?))?.get_mut(span.at..span.end())
}

/// If node `id` is a CRC, the bytes from it to the end of its batch, if that is complete.
fn checksummed(tree: &Tree, id: NodeId) -> Option<Span> {
    let Role::Checksum { computed } = tree.node(id)?.role else {
        return None;
    };
    let field = tree.span(id);
    if computed.is_none() {
        return Some(field);
    }
    Some(Span::new(field.buffer, field.at, tree.span(tree.parent(id)?).end()))
}

/// The problems by the innermost node that remains, without text that can quote removed bytes.
fn problems(tree: &Tree, actions: &[Action]) -> HashMap<NodeId, Vec<Problem>> {
    let is_misaligned = actions.contains(&Action::Discard);
    let mut problems: HashMap<_, Vec<_>> = HashMap::new();
    for found in tree.problems() {
        let mut nodes = std::iter::once(found.node).chain(tree.ancestors(found.node));
        let node = nodes.find(|id| actions.get(id.idx()) == Some(&Action::Keep));
        let keeps_text = match found.problem.code {
            // The builder adds these notes again.
            Code::ErrorVersion => continue,
            Code::Gap | Code::Masked | Code::Orphan => true,
            Code::TrailingBytes
            | Code::FrameSize
            | Code::PartialBatch
            | Code::Inconsistent
            | Code::VersionFallback
            | Code::Bound => !is_misaligned,
            _ => false,
        };
        let mut problem = found.problem.clone();
        if !keeps_text {
            "details redacted".clone_into(&mut problem.message);
        }
        problems.entry(node.unwrap_or(NodeId::ROOT)).or_default().push(problem);
    }
    problems
}

struct Replay<'a> {
    tree: &'a Tree,
    actions: &'a [Action],
    buffers: Vec<Arc<Vec<u8>>>,
    problems: HashMap<NodeId, Vec<Problem>>,
    batches: HashMap<NodeId, NodeId>,
}

impl Replay<'_> {
    fn node(&mut self, id: NodeId, sink: &mut Builder) {
        let (Some(node), Some(action)) = (self.tree.node(id), self.actions.get(id.idx())) else {
            return;
        };
        let span = self.tree.span(id);
        match (action, self.tree.raw_value(id)) {
            (Action::Keep, Some(value)) => match self.checksum(id) {
                Some((role, crc)) => sink.value(&Node { role, ..*node }, Value::Uint32(crc), span),
                None => sink.value(node, value, span),
            },
            (Action::Keep, None) => self.compound(id, node, sink),
            (Action::Overwrite { .. }, _) => self.overwritten(id, node, sink),
            (Action::Discard | Action::Skip, _) => {}
        }
    }

    /// The role and value of node `id` in the redacted bytes, if it is a CRC.
    fn checksum(&self, id: NodeId) -> Option<(Role, u32)> {
        checksum(self.tree, id, &mut self.bytes(checksummed(self.tree, id)?).to_vec())
    }

    fn compound(&mut self, id: NodeId, node: &Node, sink: &mut Builder) {
        let span = self.tree.span(id);
        let actions = self.actions;
        let is_discarded = |id: &NodeId| actions.get(id.idx()) == Some(&Action::Discard);
        let mut children = self.tree.children(id).peekable();
        let shape = match node.shape {
            // The version was read from a header that is discarded.
            Shape::Message { .. } if children.peek().is_some_and(is_discarded) => {
                Shape::Message { version: -1 }
            }
            shape => shape,
        };
        self.batches.extend(self.tree.deferred(id).map(|_| (id, sink.next_id())));
        sink.enter(&Node { shape, ..*node }, span.buffer, span.at);
        while let Some(child) = children.next() {
            if is_discarded(&child) {
                let last = std::iter::from_fn(|| children.next_if(is_discarded)).last();
                let (first, last) = (self.tree.span(child), self.tree.span(last.unwrap_or(child)));
                self.discarded(node, Span::new(first.buffer, first.at, last.end()), sink);
            } else {
                self.node(child, sink);
            }
        }
        for problem in self.problems.get(&id).into_iter().flatten() {
            sink.problem(problem.clone());
        }
        sink.leave(span.end());
    }

    fn overwritten(&self, id: NodeId, node: &Node, sink: &mut Builder) {
        let filler = self.bytes(self.tree.value_span(id));
        let (shape, value) = match self.tree.raw_value(id) {
            Some(Value::String(_, prefix)) => (node.shape, Value::String(filler, prefix)),
            Some(Value::Bytes(_, prefix)) => (node.shape, Value::Bytes(filler, prefix)),
            // A bytes field whose content was decoded: its first child is the length.
            _ => {
                let length = self.tree.field(id, "length");
                let prefix = match length.and_then(|length| self.tree.raw_value(length)) {
                    Some(Value::Varint(_)) => Prefix::Varint,
                    Some(Value::Uvarint(_)) => Prefix::Compact,
                    Some(Value::Int32(_)) => Prefix::Int32,
                    _ => Prefix::None,
                };
                (Shape::Leaf { ty: "bytes" }, Value::Bytes(filler, prefix))
            }
        };
        let is_compressed = matches!(
            self.actions.get(id.idx()),
            Some(Action::Overwrite { data: Data::Compressed, .. })
        );
        let about = if is_compressed { "the compressed bytes, redacted" } else { node.about };
        sink.value(&Node { shape, about, ..*node }, value, self.tree.span(id));
    }

    fn discarded(&self, parent: &Node, span: Span, sink: &mut Builder) {
        let node = Node {
            name: "undecoded",
            index: None,
            shape: Shape::Leaf { ty: "bytes" },
            role: Role::Undecoded,
            meaning: Meaning::Plain,
            section: parent.section,
            about: "redacted, because these bytes could not be decoded reliably",
        };
        let missing = self.tree.gaps_in(span.buffer);
        let gap = Node::not_captured(parent.section);
        let mut parts =
            Vec::from_iter(gaps::captured(span.at..span.end(), missing).map(|it| (it, &node)));
        parts.extend(gaps::missing(span.at..span.end(), missing).map(|it| (it, &gap)));
        parts.sort_unstable_by_key(|(range, _)| range.start);
        for (range, node) in parts {
            let span = Span::new(span.buffer, range.start, range.end);
            sink.value(node, Value::Bytes(self.bytes(span), Prefix::None), span);
        }
    }

    fn bytes(&self, span: Span) -> &[u8] {
        let buffer = self.buffers.get(usize::from(span.buffer.0));
        buffer.and_then(|buffer| buffer.get(span.at..span.end())).unwrap_or_default()
    }
}
