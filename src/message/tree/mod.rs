//! The object tree of a decoded message, with lookups between nodes, bytes and field paths.
//!
//! Nodes are stored in an arena in wire order, so a parent precedes its children and a subtree is a
//! contiguous range. The tree owns its bytes. [`Builder`] constructs it. Within this crate, the tree
//! of a large message is an outline, whose batches are decoded when they are needed.

mod assigned_offsets;
mod budget;
mod builder;
mod causes;
mod comments;
mod cut_string;
mod misread_text;
mod notable;
mod outline;
mod path;
mod payloads;
mod readings;
mod recovered;
mod repair;
mod row_fault;
mod secrets;
mod undo;
mod violations;

pub(crate) use assigned_offsets::AssignedOffset;
pub use budget::TreeBudget;
pub use builder::Builder;
pub(crate) use comments::{Comment, Omission, Omissions, Place};
pub(crate) use cut_string::CutString;
pub(crate) use outline::{Batch, BatchTree, Renumbering};
pub(crate) use readings::{MAX_READINGS, Reading, ReadingType, TypeGuess};
pub(crate) use recovered::Recovery;
pub(crate) use repair::{NoRepair, RepairStep, Repaired};
pub(crate) use row_fault::RowFault;
pub(crate) use secrets::{Awaited, has_added_credentials};
pub use secrets::{Secrecy, SecretSigns};

use std::{ops::Range, sync::Arc};

use crate::protocol::event::{Code, Node, Prefix, Problem, Role, Section, Severity, Shape, Value};
use crate::protocol::explain::{Cluster, ClusterLookup};
use crate::protocol::schema::{ApiKey, Catalogue};
use crate::protocol::wire::{BufferId, Span};

/// Identifies a node within one tree.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(u32);

impl NodeId {
    /// The ancestor of all other nodes.
    pub const ROOT: NodeId = NodeId(0);

    /// The node's position in wire order.
    pub fn idx(self) -> usize {
        self.0 as usize
    }
}

/// The bytes of a message, or decompressed content within it. Spans point into buffers.
#[derive(Clone, Debug)]
pub struct Buffer {
    pub raw_bytes: Arc<Vec<u8>>,
    /// The compressed bytes that this buffer came from; `None` for the message itself.
    pub source: Option<Span>,
    /// The smallest range of node indices that covers the nodes in this buffer.
    nodes: Range<u32>,
    /// What outputs call it.
    number: u32,
}

impl Buffer {
    fn new(raw_bytes: Arc<Vec<u8>>, source: Option<Span>, number: u32) -> Buffer {
        Buffer { raw_bytes, source, nodes: 0..0, number }
    }

    pub(crate) fn len(&self) -> usize {
        self.raw_bytes.len()
    }
}

/// A problem and the node that it is attached to.
#[derive(Clone, Debug)]
pub struct NodeProblem {
    pub problem: Problem,
    /// The innermost compound node that was open when the problem was reported.
    pub node: NodeId,
}

/// A decoded message or structure.
#[derive(Clone, Debug)]
pub struct Tree {
    entries: Vec<Entry>,
    /// See [`Tree::notable_nodes`]. Whatever replaces `entries` must replace this too.
    notable: Vec<NodeId>,
    buffers: Vec<Buffer>,
    problems: Vec<NodeProblem>,
    causes: causes::Causes,
    /// Secret bytes, sorted by buffer and offset.
    secrets: Vec<Span>,
    partly_masked: secrets::PartlyMasked,
    /// Whether this is a response whose whole request is known, and with it the secrets that it may quote.
    has_request: bool,
    /// Byte ranges that were not captured, in order.
    gaps: Vec<Range<usize>>,
    cut_string: Option<Box<CutString>>,
    secrecy: Secrecy,
    /// Remarks on how the bytes were obtained or identified, which are not problems.
    notes: Vec<String>,
    /// Sorted by their bytes, and at most one for each range.
    comments: Arc<[Comment]>,
    omissions: Omissions,
    /// Cluster metadata learned from this message.
    own_cluster: Arc<Cluster>,
    /// Cluster metadata learned from the whole capture.
    capture_cluster: Option<Arc<Cluster>>,
    assigned_offsets: Vec<AssignedOffset>,
    payloads: payloads::Payloads,
    /// The result of applying the diagnosis, if there was one.
    repair: Option<Arc<Result<Repaired, NoRepair>>>,
    diagnosis: recovered::Diagnosis,
    choice: readings::Choice,
    outline: outline::Outline,
    /// The budget within which it was decoded.
    max_weight: usize,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    node: Node,
    stored: Stored,
    span: Span,
    parent: NodeId,
    /// One past the index of the last node in the subtree.
    end: u32,
}

/// A node's value. Strings and bytes are not copied out of the buffer.
#[derive(Clone, Copy, Debug)]
enum Stored {
    Compound,
    /// A value that borrows nothing.
    Inline(Value<'static>),
    /// The last `len` bytes of the span are text.
    String(Prefix, u32),
    /// The last `len` bytes of the span are the content.
    Bytes(Prefix, u32),
    /// Text that the bytes do not end with, such as an enum symbol. It is in the node's detail.
    Text,
}

impl Tree {
    /// Number of nodes.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Whether the tree has no nodes.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// All nodes in wire order.
    pub fn nodes(&self) -> impl DoubleEndedIterator<Item = NodeId> + use<> {
        (0..self.entries.len() as u32).map(NodeId)
    }

    /// The nodes of one buffer in wire order. Only that buffer's index range is scanned, because a
    /// message may have thousands of buffers.
    pub fn nodes_in(&self, buffer: BufferId) -> impl Iterator<Item = NodeId> + '_ {
        self.buffers
            .get(usize::from(buffer.0))
            .map_or_default(|buffer| buffer.nodes.clone())
            .map(NodeId)
            .filter(move |&id| self.span(id).buffer == buffer)
    }

    /// The description of a node.
    pub fn node(&self, id: NodeId) -> Option<&Node> {
        self.entry(id).map(|entry| &entry.node)
    }

    /// The name of a section in legends. A standalone structure uses [`Section::Response`] for its
    /// colour, but is labelled with its own name. So does one in the bytes of a request.
    pub(crate) fn section_name(&self, section: Section) -> &'static str {
        match self.node(NodeId::ROOT) {
            Some(root) if section == Section::Response && root.name.ends_with("Request") => {
                "embedded data"
            }
            Some(root) if section == Section::Response && !root.name.ends_with("Response") => {
                root.name
            }
            _ => section.name(),
        }
    }

    /// The byte range of a node.
    pub fn span(&self, id: NodeId) -> Span {
        self.entry(id).map_or_default(|entry| entry.span)
    }

    /// Like [`Tree::value`], even if it is secret.
    #[inline]
    pub(crate) fn raw_value(&self, id: NodeId) -> Option<Value<'_>> {
        let entry = self.entry(id)?;
        let content = |len: u32| {
            let bytes = self.raw_bytes(entry.span);
            bytes
                .len()
                .checked_sub(len as usize)
                .map_or(bytes, |at| bytes.get(at..).unwrap_or_default())
        };
        match entry.stored {
            Stored::Compound => None,
            Stored::Inline(value) => Some(value),
            Stored::String(prefix, len) => Some(Value::String(content(len), prefix)),
            Stored::Bytes(prefix, len) => Some(Value::Bytes(content(len), prefix)),
            Stored::Text => {
                let text = self.detail(id)?.text.as_deref()?;
                Some(Value::String(text.as_bytes(), Prefix::None))
            }
        }
    }

    /// The enclosing compound node; `None` for the root.
    pub fn parent(&self, id: NodeId) -> Option<NodeId> {
        (id != NodeId::ROOT).then(|| self.entry(id).map(|entry| entry.parent))?
    }

    /// The direct children of a node.
    pub fn children(&self, id: NodeId) -> impl Iterator<Item = NodeId> + '_ {
        let end = self.subtree_end(id);
        let first = NodeId(id.0 + 1);
        std::iter::successors((first.0 < end).then_some(first), move |&child| {
            let next = self.subtree_end(child);
            (next < end).then_some(NodeId(next))
        })
    }

    /// All descendants of a node, in wire order.
    pub(crate) fn descendants(&self, id: NodeId) -> impl ExactSizeIterator<Item = NodeId> + use<> {
        (id.0 + 1..self.subtree_end(id)).map(NodeId)
    }

    /// The compounds that enclose a node, innermost first.
    pub(crate) fn ancestors(&self, id: NodeId) -> impl Iterator<Item = NodeId> {
        std::iter::successors(self.parent(id), |&id| self.parent(id))
    }

    /// The child with this name.
    pub(crate) fn field(&self, id: NodeId, name: &str) -> Option<NodeId> {
        self.children(id).find(|&child| self.node(child).is_some_and(|node| node.name == name))
    }

    /// The content of a non-null string or bytes leaf, even if it is secret.
    pub(crate) fn raw_data(&self, id: NodeId) -> Option<&[u8]> {
        match self.raw_value(id)? {
            Value::String(bytes, _) | Value::Bytes(bytes, _) => Some(bytes),
            _ => None,
        }
    }

    /// The span of a string or bytes field without its length prefix; empty for other nodes.
    pub(crate) fn value_span(&self, id: NodeId) -> Span {
        let span = self.span(id);
        let len = self.raw_data(id).unwrap_or_else(|| self.raw_content(id)).len();
        Span::new(span.buffer, span.end() - len.min(span.len), span.end())
    }

    /// The node that follows the subtree of `id` in wire order.
    pub fn after(&self, id: NodeId) -> Option<NodeId> {
        let end = self.subtree_end(id);
        ((end as usize) < self.entries.len()).then_some(NodeId(end))
    }

    /// The number of ancestors of a node.
    pub fn depth(&self, id: NodeId) -> usize {
        self.ancestors(id).count()
    }

    /// The innermost node that contains byte `at` of `buffer`.
    pub fn at(&self, buffer: BufferId, at: usize) -> Option<NodeId> {
        let root = self.entries.iter().position(|entry| entry.span.contains(buffer, at))?;
        let mut id = NodeId(root as u32);
        loop {
            let inner = self.children(id).find(|&child| self.span(child).contains(buffer, at));
            match inner {
                Some(child) => id = child,
                None => return Some(id),
            }
        }
    }

    /// All buffers. The first is the message itself.
    pub fn buffers(&self) -> &[Buffer] {
        &self.buffers
    }

    /// The number of bytes in a buffer.
    pub(crate) fn buffer_len(&self, buffer: BufferId) -> usize {
        self.buffers.get(usize::from(buffer.0)).map_or(0, Buffer::len)
    }

    /// The number of bytes of the message itself.
    pub(crate) fn frame_len(&self) -> usize {
        self.buffer_len(BufferId::FRAME)
    }

    /// The bytes of a span, even secret ones; empty if it exceeds its buffer.
    pub fn raw_bytes(&self, span: Span) -> &[u8] {
        self.buffers
            .get(usize::from(span.buffer.0))
            .and_then(|buffer| buffer.raw_bytes.get(span.at..span.end()))
            .unwrap_or_default()
    }

    /// The bytes of a [`Shape::Content`] node after its length prefix; empty for other nodes.
    pub fn raw_content(&self, id: NodeId) -> &[u8] {
        let Some(Shape::Content { len, .. }) = self.node(id).map(|node| node.shape) else {
            return &[];
        };
        let bytes = self.raw_bytes(self.span(id));
        let from = bytes.len().saturating_sub(len);
        bytes.get(from..).unwrap_or_default()
    }

    /// The uncaptured range that contains byte `at`; `None` if that byte was captured.
    pub fn gap_at(&self, buffer: BufferId, at: usize) -> Option<Span> {
        let gaps = self.gaps_in(buffer);
        let gap = gaps.get(gaps.partition_point(|gap| gap.end <= at))?;
        gap.contains(&at).then(|| Span::new(buffer, gap.start, gap.end))
    }

    /// Whether any byte of `span` was not captured.
    pub fn overlaps_gap(&self, span: Span) -> bool {
        let gaps = self.gaps_in(span.buffer);
        gaps.get(gaps.partition_point(|gap| gap.end <= span.at))
            .is_some_and(|gap| gap.start < span.end())
    }

    /// The uncaptured ranges of a buffer, in order. Only the frame has any.
    pub(crate) fn gaps_in(&self, buffer: BufferId) -> &[Range<usize>] {
        if buffer == BufferId::FRAME { &self.gaps } else { &[] }
    }

    /// Whether any byte of the message was not captured.
    pub fn has_gaps(&self) -> bool {
        !self.gaps.is_empty()
    }

    /// The topic names and broker addresses known for this message.
    pub fn cluster(&self) -> ClusterLookup<'_> {
        ClusterLookup { here: Some(&self.own_cluster), elsewhere: self.capture_cluster.as_deref() }
    }

    pub(crate) fn notes(&self) -> &[String] {
        &self.notes
    }

    pub(crate) fn add_note(&mut self, note: String) {
        self.update_other_reading(|other| other.add_note(note.clone()));
        self.notes.push(note);
    }

    /// All problems, in wire order.
    pub fn problems(&self) -> &[NodeProblem] {
        &self.problems
    }

    /// Whether the message violates the protocol. Errors inside records do not count: a bad batch
    /// checksum does not make the enclosing message malformed.
    pub fn has_errors(&self) -> bool {
        self.decoding_problems()
            .any(|found| found.problem.severity == Severity::Error && !self.concerns_records(found))
    }

    /// Whether there is any decoding error, or any problem in an embedded structure. Unlike
    /// [`Tree::has_errors`], this includes records.
    pub fn needs_diagnosis(&self) -> bool {
        let is_misencoded = |found: &NodeProblem| match found.problem.code {
            Code::Embedded => true,
            Code::VersionFallback => found.problem.severity == Severity::Error,
            _ => false,
        };
        self.decoding_problems().any(|found| found.problem.severity == Severity::Error)
            || self.problems.iter().any(is_misencoded)
    }

    fn concerns_records(&self, found: &NodeProblem) -> bool {
        std::iter::successors(Some(found.node), |&id| self.parent(id)).any(|id| self.is_records(id))
    }

    /// Whether a node holds batches, or is a `records` field that holds something else.
    fn is_records(&self, id: NodeId) -> bool {
        self.node(id).is_some_and(|node| {
            node.role == Role::Records || matches!(node.shape, Shape::Leaf { ty: "records" })
        })
    }

    /// The API of a request or response.
    pub(crate) fn api(&self) -> Option<ApiKey> {
        let definition = Catalogue::current().definition(self.node(NodeId::ROOT)?.name)?.ok()?;
        definition.api_key.map(ApiKey)
    }

    /// Adds a problem that concerns the whole message.
    pub fn add_problem(&mut self, problem: Problem) {
        self.update_other_reading(|other| other.add_problem(problem.clone()));
        self.problems.push(NodeProblem { problem, node: NodeId::ROOT });
    }

    /// Adds a problem of the field `id` that makes its description untrue, and replaces that.
    pub(crate) fn contradict(&mut self, id: NodeId, about: &'static str, problem: Problem) {
        if let Some(entry) = self.entries.get_mut(id.idx()) {
            entry.node.about = about;
            let idx =
                self.problems.partition_point(|found| found.problem.span.at < problem.span.at);
            self.problems.insert(idx, NodeProblem { problem, node: entry.parent });
            self.causes.make_room_at(idx);
        }
    }

    fn entry(&self, id: NodeId) -> Option<&Entry> {
        self.entries.get(id.idx())
    }

    fn subtree_end(&self, id: NodeId) -> u32 {
        self.entry(id).map_or(id.0 + 1, |entry| entry.end)
    }
}
