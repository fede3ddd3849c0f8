//! The sink that builds a [`Tree`] from decoder events.

use std::sync::Arc;

use uuid::Uuid;

use super::{
    Buffer, CutString, Entry, NodeId, NodeProblem, Secrecy, Stored, Tree, budget::weight, secrets,
};
use crate::protocol::event::{
    Code, Descend, FieldRef, Node, Problem, RecordSet, RejectedAt, Role, Section, Severity, Shape,
    Sink, Value,
};
use crate::protocol::explain::{Cluster, ErrorCode, FactCollector, version_note};
use crate::protocol::schema::secrets::secret_fields;
use crate::protocol::wire::{BufferId, Span};

/// Collects decoder events; [`Builder::finish`] returns the tree.
#[derive(Debug)]
pub struct Builder {
    tree: Tree,
    /// The open compound nodes, outermost first, each with the body that enclosed it.
    open: Vec<(NodeId, Body)>,
    /// The innermost open message body.
    body: Body,
    listener: FactCollector,
    depth: Depth,
    n_decompressed: usize,
    pub(super) skipped: Skipped,
}

/// How far a builder descends into records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Depth {
    All,
    /// Batches are skipped once the tree is heavier than this.
    BatchesUpTo(usize),
    BatchHeaders,
}

/// The batches that a builder has skipped.
#[derive(Debug, Default)]
pub(super) struct Skipped {
    /// The `records` fields whose batches can be skipped.
    pub fields: Vec<(NodeId, RecordSet)>,
    pub batches: Vec<SkippedBatch>,
}

#[derive(Debug)]
pub(super) struct SkippedBatch {
    pub node: NodeId,
    pub field_idx: u32,
    pub n_problems_before: usize,
}

/// Enough for the ancestors of a batch.
const TYPICAL_DEPTH: usize = 8;

/// The name and version of a message body.
type Body = (&'static str, i16);

impl Builder {
    /// Creates a builder for the events of decoding `bytes`.
    pub fn new(bytes: Vec<u8>) -> Builder {
        Builder {
            tree: Tree {
                entries: Vec::new(),
                notable: Vec::new(),
                buffers: vec![Buffer::new(Arc::new(bytes), None, 0)],
                problems: Vec::new(),
                causes: Default::default(),
                secrets: Vec::new(),
                partly_masked: Default::default(),
                has_request: false,
                gaps: Vec::new(),
                cut_string: None,
                secrecy: Secrecy::default(),
                notes: Vec::new(),
                comments: Arc::default(),
                omissions: Default::default(),
                own_cluster: Arc::default(),
                capture_cluster: None,
                assigned_offsets: Vec::new(),
                payloads: Default::default(),
                repair: None,
                choice: Default::default(),
                diagnosis: Default::default(),
                outline: Default::default(),
                max_weight: usize::MAX,
            },
            open: Vec::new(),
            body: ("", 0),
            listener: FactCollector::default(),
            depth: Depth::All,
            n_decompressed: 0,
            skipped: Skipped::default(),
        }
    }

    /// Runs `decode` on `bytes` with a new builder; returns the tree and the result of `decode`.
    pub fn build<T>(bytes: Vec<u8>, decode: impl FnOnce(&[u8], &mut Builder) -> T) -> (Tree, T) {
        Builder::new(Vec::new()).decode(bytes, decode)
    }

    /// A builder for a copy of `tree` whose buffers have other `contents`.
    pub(crate) fn with_buffers_of(tree: &Tree, contents: &[Arc<Vec<u8>>]) -> Builder {
        let mut builder = Builder::with_cluster_of(tree);
        let buffers = tree.buffers.iter().zip(contents);
        builder.set_buffers(
            buffers.map(|(it, bytes)| Buffer { raw_bytes: Arc::clone(bytes), ..it.clone() }),
        );
        builder
    }

    /// A builder for another message from the same capture as `tree`.
    fn with_cluster_of(tree: &Tree) -> Builder {
        tree.capture_cluster.clone().map_or_else(|| Builder::new(Vec::new()), Builder::with_cluster)
    }

    /// Creates a builder that resolves topic ids and node ids with a capture's cluster metadata.
    pub fn with_cluster(cluster: Arc<Cluster>) -> Builder {
        let mut builder = Builder::new(Vec::new());
        builder.tree.capture_cluster = Some(cluster);
        builder
    }

    /// Runs `decode` on `bytes` with this builder; returns the tree and the result of `decode`.
    pub fn decode<T>(
        self,
        bytes: Vec<u8>,
        decode: impl FnOnce(&[u8], &mut Builder) -> T,
    ) -> (Tree, T) {
        let mut builder = self;
        let result = decode(&bytes, &mut builder);
        builder.set_frame(bytes);
        (builder.finish(), result)
    }

    /// Names the topic of standalone batches, which decides what is secret in them.
    pub(crate) fn set_topic(&mut self, topic: Option<&str>) {
        self.tree.set_topic(topic);
    }

    /// Finishes a copy of `original`, whose deferred batches may have gaps that no event has told of.
    pub(crate) fn finish_copy_of(mut self, original: &Tree) -> Tree {
        self.tree.gaps.clone_from(&original.gaps);
        self.finish_reading_of(original)
    }

    /// Finishes another reading of the message of `other`.
    pub(super) fn finish_reading_of(mut self, other: &Tree) -> Tree {
        self.tree.has_request = other.has_request;
        self.finish()
    }

    /// Returns the tree of the events received so far.
    pub fn finish(mut self) -> Tree {
        self.tree.secrets = secrets::find(&self.tree);
        self.tree
    }

    /// A builder for about `n_nodes` of the message of `tree`.
    pub(super) fn for_part_of(tree: &Tree, depth: Depth, n_nodes: usize) -> Builder {
        let mut builder = Builder { depth, ..Builder::with_cluster_of(tree) };
        builder.set_buffers(tree.buffers.first().cloned());
        builder.tree.secrecy = tree.secrecy;
        if depth == Depth::All {
            builder.reserve(n_nodes);
        }
        builder
    }

    pub(super) fn capture_cluster(&self) -> Option<Arc<Cluster>> {
        self.tree.capture_cluster.clone()
    }

    /// Allocates the arena for `n_nodes` at once.
    pub(crate) fn reserve(&mut self, n_nodes: usize) {
        self.tree.entries.reserve(n_nodes + TYPICAL_DEPTH);
    }

    pub(super) fn set_depth(&mut self, depth: Depth) {
        self.depth = depth;
    }

    pub(super) fn set_frame(&mut self, bytes: Vec<u8>) {
        if let Some(frame) = self.tree.buffers.first_mut() {
            frame.raw_bytes = Arc::new(bytes);
        }
    }

    /// Takes over the buffers of another tree, before any event.
    pub(super) fn set_buffers(&mut self, buffers: impl IntoIterator<Item = Buffer>) {
        self.tree.buffers = buffers.into_iter().map(|it| Buffer { nodes: 0..0, ..it }).collect();
    }

    /// Like [`Builder::finish`], for a caller that finds the secrets itself.
    pub(super) fn into_unmasked(self) -> Tree {
        self.tree
    }

    /// Whether the content of the compound `id`, which starts at `at`, is left out.
    fn skips(&mut self, id: NodeId, node: &Node, at: usize) -> bool {
        let Depth::BatchesUpTo(max_weight) = self.depth else {
            return self.depth == Depth::BatchHeaders && node.section == Section::Record;
        };
        let field = self.skipped.fields.last().map(|(field, _)| *field);
        let is_skipped = matches!(node.role, Role::Batch | Role::Message)
            && self.tree.parent(id) == field
            && weight(self.tree.len(), at + self.n_decompressed) > max_weight;
        if is_skipped {
            self.skipped.batches.push(SkippedBatch {
                node: id,
                field_idx: self.skipped.fields.len().saturating_sub(1) as u32,
                n_problems_before: self.tree.problems.len(),
            });
        }
        is_skipped
    }

    /// The id that the next node gets.
    pub(crate) fn next_id(&self) -> NodeId {
        NodeId(self.tree.entries.len() as u32)
    }

    /// Adds a note if the error code has a special meaning in this message version.
    fn note_version(&mut self, node: &Node, code: i16, span: Span) {
        let (name, version) = self.body;
        if let Some(message) = version_note(name, version, ErrorCode(code)) {
            self.problem(Problem {
                severity: Severity::Note,
                code: Code::ErrorVersion,
                span,
                place: FieldRef::from(node),
                message,
            });
        }
    }

    #[inline(always)]
    fn push(&mut self, node: Node, stored: Stored, span: Span) -> NodeId {
        let id = self.next_id();
        let entry = self.tree.entries.push_mut(Entry {
            node,
            stored,
            span,
            parent: self.open.last().map_or(NodeId::ROOT, |&(id, _)| id),
            end: id.0 + 1,
        });
        if entry.is_notable() {
            self.tree.notable.push(id);
        }
        let buffer = self.tree.buffers.get_mut(usize::from(span.buffer.0));
        if let Some(nodes) = buffer.map(|buffer| &mut buffer.nodes) {
            if nodes.end == 0 {
                nodes.start = id.0;
            }
            nodes.end = id.0 + 1;
        }
        id
    }
}

impl Sink for Builder {
    fn enter(&mut self, node: &Node, buffer: BufferId, at: usize) -> Descend {
        let id = self.push(*node, Stored::Compound, Span::new(buffer, at, at));
        self.open.push((id, self.body));
        self.listener.boundary();
        if let Shape::Body { version } = node.shape {
            self.body = (node.name, version);
        }
        if self.skips(id, node, at) { Descend::Skip } else { Descend::Into }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        let stored = match value {
            Value::String(text, prefix) => Stored::String(prefix, text.len() as u32),
            Value::Bytes(bytes, prefix) => Stored::Bytes(prefix, bytes.len() as u32),
            Value::Null(prefix) => Stored::Inline(Value::Null(prefix)),
            Value::Bool(value) => Stored::Inline(Value::Bool(value)),
            Value::Int8(value) => Stored::Inline(Value::Int8(value)),
            Value::Int16(value) => Stored::Inline(Value::Int16(value)),
            Value::Int32(value) => Stored::Inline(Value::Int32(value)),
            Value::Int64(value) => Stored::Inline(Value::Int64(value)),
            Value::Uint16(value) => Stored::Inline(Value::Uint16(value)),
            Value::Uint32(value) => Stored::Inline(Value::Uint32(value)),
            Value::Uvarint(value) => Stored::Inline(Value::Uvarint(value)),
            Value::Varint(value) => Stored::Inline(Value::Varint(value)),
            Value::Varlong(value) => Stored::Inline(Value::Varlong(value)),
            Value::Float64(value) => Stored::Inline(Value::Float64(value)),
            Value::Uuid(value) => Stored::Inline(Value::Uuid(value)),
        };
        self.push(*node, stored, span);
        match node.role {
            Role::NotCaptured => self.tree.gaps.push(span.at..span.end()),
            role => {
                if let Some(fact) = self.listener.value(role, value) {
                    Arc::make_mut(&mut self.tree.own_cluster).learn(fact);
                }
            }
        }
        if let (Role::ErrorCode, Value::Int16(code)) = (node.role, value)
            && code != 0
        {
            self.note_version(node, code, span);
        }
    }

    fn leave(&mut self, at: usize) {
        let end = self.tree.entries.len() as u32;
        self.listener.boundary();
        let Some((id, body)) = self.open.pop() else {
            return;
        };
        self.body = body;
        if let Some(entry) = self.tree.entries.get_mut(id.idx()) {
            entry.end = end;
            entry.span = Span::new(entry.span.buffer, entry.span.at, at);
        }
    }

    fn problem(&mut self, problem: Problem) {
        let node = self.open.last().map_or(NodeId::ROOT, |&(id, _)| id);
        self.tree.problems.push(NodeProblem { problem, node });
    }

    fn rejection(&mut self, _: RejectedAt, problem: Problem) {
        self.tree.causes.rejections.push(self.tree.problems.len());
        self.problem(problem);
    }

    #[allow(private_interfaces, reason = "as in the trait")]
    fn record_set(&mut self, describe: &dyn Fn() -> RecordSet) {
        // The rules for a message with credentials read all of its leaves.
        if let (Depth::BatchesUpTo(..usize::MAX), Some(&(field, _))) =
            (self.depth, self.open.last())
            && secret_fields(self.body.0).is_none()
        {
            self.skipped.fields.push((field, describe()));
        }
    }

    fn short_string(&mut self, node: &Node, text: Span, declared_len: usize) {
        if text.buffer == BufferId::FRAME {
            let parent = self.open.last().map_or(NodeId::ROOT, |&(id, _)| id);
            let path = self.tree.path_within(parent, node.into());
            self.tree.cut_string =
                Some(Box::new(CutString { node: *node, path, text, declared_len }));
        }
    }

    fn topic_name(&self, id: Uuid) -> Option<&str> {
        self.tree.cluster().topic(id)
    }

    fn buffer(&mut self, buffer: BufferId, source: Span, bytes: &Arc<Vec<u8>>) {
        // Buffers are numbered in order of arrival.
        debug_assert_eq!(usize::from(buffer.0), self.tree.buffers.len());
        self.tree.buffers.push(Buffer::new(Arc::clone(bytes), Some(source), buffer.0.into()));
        self.n_decompressed += bytes.len();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::event::{Meaning, Section};

    #[test]
    fn nodes_in_returns_only_the_nodes_of_that_buffer() {
        let node = Node {
            name: "",
            index: None,
            shape: Shape::Leaf { ty: "int8" },
            role: Role::Plain,
            meaning: Meaning::Plain,
            section: Section::Request,
            about: "",
        };
        let mut builder = Builder::new(vec![0; 4]);
        let (frame, inner) = (BufferId::FRAME, BufferId(1));
        builder.enter(&node, frame, 0);
        builder.buffer(inner, Span::new(frame, 0, 1), &Arc::new(vec![0; 2]));
        builder.enter(&node, inner, 0);
        builder.value(&node, Value::Int8(0), Span::new(inner, 0, 1));
        builder.value(&node, Value::Int8(0), Span::new(inner, 1, 2));
        builder.leave(2);
        builder.value(&node, Value::Int8(0), Span::new(frame, 1, 2));
        builder.leave(4);
        let tree = builder.finish();
        let idxs = |buffer| tree.nodes_in(buffer).map(NodeId::idx).collect::<Vec<_>>();
        assert_eq!(idxs(frame), [0, 4]);
        assert_eq!(idxs(inner), [1, 2, 3]);
        assert!(idxs(BufferId(2)).is_empty());
    }
}
