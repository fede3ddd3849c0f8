//! Makes an outline: one streaming pass counts the content of each batch, and a batch that may have a
//! problem or a secret is then decoded alone to find them.

use std::{ops::Range, sync::Arc};

use super::{
    Outline,
    batch::{Batch, ProblemPath, RecordsField, Totals},
    buffers::BufferTable,
};
use crate::message::tree::{
    Builder, NodeId, NodeProblem, Tree,
    budget::{TreeBudget, weight},
    builder::{Depth, Skipped},
    payloads::topic_named_by,
    secrets::{self, Damage, Log},
};
use crate::protocol::event::{
    Descend, DynSink, FieldRef, Node, Problem, RejectedAt, Role, Section, Severity, Shape, Sink,
    Value,
};
use crate::protocol::records::MAGIC_AT;
use crate::protocol::schema::secrets::connect;
use crate::protocol::wire::{BufferId, Span};

/// The slots that problems in deferred batches leave for the batches that are opened.
const MIN_FREE_SLOTS: usize = 8192;

impl Builder {
    /// Like [`Builder::decode`], but the tree is an outline if it would exceed `budget`.
    pub(crate) fn decode_within<T>(
        self,
        budget: TreeBudget<'_>,
        bytes: Vec<u8>,
        decode: impl Fn(&[u8], &mut Builder) -> T,
    ) -> (Tree, T) {
        let cluster = self.capture_cluster();
        let run = |mut builder: Builder, max_weight| {
            builder.set_depth(Depth::BatchesUpTo(max_weight));
            let result = decode(&bytes, &mut builder);
            (builder, result)
        };
        let is_large = weight(0, bytes.len()) > budget.max_weight;
        let (mut builder, mut result) = run(self, if is_large { 0 } else { budget.max_weight });
        if !is_large && !builder.skipped.batches.is_empty() {
            let fresh = cluster.map_or_else(|| Builder::new(Vec::new()), Builder::with_cluster);
            (builder, result) = run(fresh, 0);
        }
        builder.set_frame(bytes);
        let skipped = std::mem::take(&mut builder.skipped);
        let mut tree = if skipped.batches.is_empty() {
            builder.finish()
        } else {
            builder.into_unmasked().scanned(skipped, budget.stop)
        };
        tree.max_weight = budget.max_weight;
        (tree, result)
    }
}

impl Tree {
    /// Completes a tree that lacks the content of the `skipped` batches.
    fn scanned(mut self, skipped: Skipped, stop: &dyn Fn() -> bool) -> Tree {
        self.outline = Outline { fields: self.records_fields(&skipped), ..Outline::default() };
        let mut batches: Vec<Batch> = Vec::with_capacity(skipped.batches.len());
        let (mut totals, mut damage, mut unusual) =
            (Totals::default(), Damage::default(), Vec::new());
        for place in skipped.batches.iter().take_while(|_| !stop()) {
            let previous = batches.last().filter(|it| it.field_idx == place.field_idx);
            let magic = previous.and_then(|it| self.raw_bytes(self.span(it.node)).get(MAGIC_AT));
            let batch = Batch {
                node: place.node,
                field_idx: place.field_idx,
                previous_magic: magic.map_or(2, |magic| magic.cast_signed()),
                before: totals,
                ..Batch::default()
            };
            let field = self.outline.fields.get(place.field_idx as usize);
            let mut counter = Counter {
                batch: batch.clone(),
                start: self.span(place.node).at,
                is_unusual: field.is_some_and(|it| it.log == Log::Metadata),
                damage,
                gaps: Vec::new(),
                awaits_key: false,
            };
            self.replay(&batch, &mut DynSink(&mut counter));
            totals.n_decompressed += counter.batch.own.n_decompressed;
            totals.n_buffers += counter.batch.own.n_buffers;
            totals.n_ordinals += counter.batch.own.n_ordinals;
            damage = counter.damage;
            self.gaps.extend(counter.gaps);
            unusual.extend(counter.is_unusual.then_some((batches.len(), place.n_problems_before)));
            batches.push(counter.batch);
        }
        self.gaps.sort_unstable_by_key(|gap| gap.start);
        (self.outline.n_buffers, self.outline.damage) = (totals.n_buffers, damage.with(&self));
        let mut findings = Findings::new(&mut self);
        for (idx, n_problems_before) in unusual.into_iter().take_while(|_| !stop()) {
            if let Some(batch) = batches.get_mut(idx) {
                findings.keep_outer_problems(&mut self, n_problems_before);
                findings.add_batch(&mut self, batch);
            }
        }
        findings.keep_outer_problems(&mut self, usize::MAX);
        self.buffers = findings.buffers.buffers;
        if let Some(frame) = self.buffers.first_mut() {
            frame.nodes = 0..self.entries.len() as u32;
        }
        self.outline.batches = batches;
        self.secrets = secrets::find_in_outline(&self, self.outline.damage);
        self.add_secrets(findings.secrets);
        self
    }

    fn records_fields(&self, skipped: &Skipped) -> Arc<[RecordsField]> {
        let (mut topic, mut log) = (None, Log::of(self));
        let mut nodes = self.nodes().peekable();
        let fields = skipped.fields.iter().map(|(node, set)| {
            while let Some(id) = nodes.next_if(|id| id < node) {
                topic = topic_named_by(self, id).unwrap_or(topic);
                log = log.after(self, id);
            }
            RecordsField { set: set.clone(), topic: topic.map(str::to_owned), log }
        });
        fields.collect()
    }
}

/// Counts the content of one batch.
struct Counter {
    batch: Batch,
    start: usize,
    /// Whether the batch may have a problem, a secret, a gap or cluster metadata.
    is_unusual: bool,
    damage: Damage,
    gaps: Vec<Range<usize>>,
    /// Whether a message has begun that counts as a record only if it has a key field.
    awaits_key: bool,
}

impl Counter {
    #[inline]
    fn count(&mut self, node: &Node, buffer: BufferId, at: usize) {
        self.batch.n_nodes = self.batch.n_nodes.saturating_add(1);
        if self.awaits_key && node.name == "key" {
            self.awaits_key = false;
            self.batch.n_records += 1;
        }
        if self.batch.header_len.is_none()
            && node.section == Section::Record
            && buffer == BufferId::FRAME
        {
            self.batch.header_len = u8::try_from(at - self.start).ok();
        }
    }
}

impl Sink for Counter {
    fn enter(&mut self, node: &Node, buffer: BufferId, at: usize) -> Descend {
        self.count(node, buffer, at);
        match (node.role, node.shape) {
            (Role::Record | Role::Message, _) => {
                self.awaits_key = node.role == Role::Message;
                self.batch.n_records += u32::from(!self.awaits_key);
                self.batch.own.n_ordinals += 1;
            }
            // The compressed value of a message, which is then no record itself.
            (Role::Compressed, _) if node.name == "value" => {
                self.batch.n_records = self.batch.n_records.saturating_sub(1);
            }
            (_, Shape::Body { .. }) => self.is_unusual = true,
            _ => {}
        }
        Descend::Into
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        self.count(node, span.buffer, span.at);
        self.is_unusual |= secrets::may_be_secret(node, value);
        self.damage.note(node, value, span);
        if node.role == Role::NotCaptured {
            self.gaps.push(span.at..span.end());
        }
    }

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, problem: Problem) {
        self.is_unusual = true;
        self.damage.is_malformed |= problem.severity == Severity::Error;
    }

    fn rejection(&mut self, _: RejectedAt, problem: Problem) {
        self.problem(problem);
    }

    fn buffer(&mut self, _: BufferId, _: Span, bytes: &Arc<Vec<u8>>) {
        self.batch.own.n_buffers += 1;
        self.batch.own.n_decompressed += bytes.len();
        self.is_unusual |= connect::may_contain_secrets(bytes);
    }
}

/// Merges what the trees of batches show into their outline.
struct Findings {
    /// The problems outside batches that are not in the outline again, with their former indexes.
    outer_problems: std::iter::Peekable<std::iter::Enumerate<std::vec::IntoIter<NodeProblem>>>,
    outer_rejections: Vec<usize>,
    buffers: BufferTable,
    secrets: Vec<Span>,
}

impl Findings {
    fn new(outline: &mut Tree) -> Findings {
        Findings {
            outer_problems: std::mem::take(&mut outline.problems)
                .into_iter()
                .enumerate()
                .peekable(),
            outer_rejections: std::mem::take(&mut outline.causes.rejections),
            buffers: BufferTable::new(outline),
            secrets: Vec::new(),
        }
    }

    /// Puts the problems outside batches back, up to index `end`.
    fn keep_outer_problems(&mut self, outline: &mut Tree, end: usize) {
        while let Some((idx, found)) = self.outer_problems.next_if(|(idx, _)| *idx < end) {
            push_problem(outline, found, self.outer_rejections.binary_search(&idx).is_ok());
        }
    }

    fn add_batch(&mut self, outline: &mut Tree, batch: &mut Batch) {
        let Some(part) = outline.build_batch(batch, Depth::All, outline.outline.damage) else {
            return;
        };
        let tree = &part.tree;
        let mut paths = Vec::new();
        for (idx, found) in tree.problems.iter().enumerate() {
            let mut problem = found.problem.clone();
            let number = tree.buffer_number(problem.span.buffer);
            if number < outline.first_slot() || self.buffers.n_free() > MIN_FREE_SLOTS {
                problem.span = self.buffers.span(tree, problem.span);
                paths.push(ProblemPath {
                    span: outline.within_batch(batch, tree, found.problem.span),
                    code: problem.code,
                    within_batch: path_within(tree, part.node, found).into(),
                });
            } else {
                (problem.span, problem.place) = (outline.span(batch.node), FieldRef::Here);
            }
            let is_rejection = tree.causes.rejections.binary_search(&idx).is_ok();
            push_problem(outline, NodeProblem { problem, node: batch.node }, is_rejection);
        }
        batch.paths = (!tree.problems.is_empty()).then(|| Arc::new(paths));
        Arc::make_mut(&mut outline.own_cluster).merge(&tree.own_cluster);
        self.secrets.extend(tree.secrets.iter().filter(|span| span.buffer == BufferId::FRAME));
    }
}

fn push_problem(outline: &mut Tree, found: NodeProblem, is_rejection: bool) {
    outline.causes.rejections.extend(is_rejection.then_some(outline.problems.len()));
    outline.problems.push(found);
}

/// What the path of a problem adds to that of `batch`.
fn path_within(tree: &Tree, batch: NodeId, found: &NodeProblem) -> String {
    tree.problem_path(found).get(tree.path(batch).len()..).unwrap_or_default().to_owned()
}
