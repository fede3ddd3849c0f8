//! Chooses the nodes that get a row if a tree has too many: cited fields, named topics, elements with an
//! error code, the start of the first batch, everything outside batches, the batches that are faulty,
//! cited or of a named topic, and then the first records. Rows stay in wire order.

use std::{borrow::Cow, iter};

use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Role, Severity, Shape, Value, counted};
use crate::protocol::explain::base64;

/// The decompressed bytes of the batches that are opened are at most this base plus a multiple of the
/// message's size.
const OPEN_BYTES_BASE: usize = 128 << 20;
const OPEN_BYTES_PER_BYTE: usize = 8;

/// The fields of each enclosing struct that are shown with a cited or faulty node.
const MAX_CONTEXT_FIELDS: usize = 32;

/// Enough for the header and the first record of a batch, so that the shortest tree has a key and a value.
const FIRST_BATCH_ROWS: usize = 40;

/// Whether the user has asked about the topic with this name, or with this id in base64.
pub(crate) type IsNamed<'a> = &'a dyn Fn(&str) -> bool;

/// `tree` with the first batches of the named topics open.
pub(super) fn opened_for_topics<'t>(
    tree: &'t Tree,
    is_named: IsNamed<'_>,
    max_rows: usize,
) -> Cow<'t, Tree> {
    if tree.deferred_batches().next().is_none() {
        return Cow::Borrowed(tree);
    }
    let nodes = named_topics(tree, is_named).flat_map(|id| tree.descendants(id));
    let batches = tree.leading_within(max_rows, nodes.filter_map(|id| tree.deferred(id)));
    tree.opening(&Vec::from_iter(batches.map(|batch| batch.node)))
}

/// `tree` with the batches open that [`Rows::select`] would choose for `max_rows`.
pub(crate) fn opened_for_rows(tree: &Tree, max_rows: usize) -> Cow<'_, Tree> {
    if tree.deferred_batches().next().is_none() {
        return Cow::Borrowed(tree);
    }
    let faulty = tree.faulty_batches().into_iter().filter_map(|id| tree.batch_around(id));
    let faulty = Vec::from_iter(tree.leading_within(max_rows, faulty).map(|batch| batch.node));
    let max_bytes = OPEN_BYTES_BASE + OPEN_BYTES_PER_BYTE * tree.span(NodeId::ROOT).len;
    let mut n_bytes = 0;
    let (opened, _) = tree.with_open(|batch, n_nodes| {
        n_bytes += batch.n_decompressed();
        batch.is_open
            || n_nodes < max_rows && n_bytes <= max_bytes
            || faulty.binary_search(&batch.node).is_ok()
    });
    Cow::Owned(opened)
}

/// The nodes of a tree that have a row. A deferred batch has none.
pub(crate) struct Rows<'t> {
    tree: &'t Tree,
    /// By node; `None` if all have one.
    is_shown: Option<Vec<bool>>,
    n_shown: usize,
    last: NodeId,
}

/// What a list of children has at one place.
pub(crate) enum Row {
    Node(NodeId),
    /// Successive nodes without a row, from this one on, as in `79 more batches with 19750 records`.
    /// There is no text at the end of a tree, where the total says it.
    Omitted(NodeId, Option<String>),
}

impl<'t> Rows<'t> {
    /// Every node, also a deferred batch.
    pub(crate) fn all(tree: &'t Tree) -> Rows<'t> {
        Rows { tree, is_shown: None, n_shown: tree.len(), last: NodeId::ROOT }
    }

    /// About `max_rows` nodes, and those that are `cited`.
    pub(crate) fn select(tree: &'t Tree, max_rows: usize, cited: &[NodeId]) -> Rows<'t> {
        Rows::select_with_topics(tree, max_rows, cited, &|_| false)
    }

    pub(super) fn select_with_topics(
        tree: &'t Tree,
        max_rows: usize,
        cited: &[NodeId],
        is_named: IsNamed<'_>,
    ) -> Rows<'t> {
        if tree.len() <= max_rows && tree.deferred_batches().next().is_none() {
            return Rows::all(tree);
        }
        let mut rows =
            Rows { is_shown: Some(vec![false; tree.len()]), n_shown: 0, ..Rows::all(tree) };
        let cited = cited.iter().copied();
        rows.add(cited.clone().flat_map(|id| with_context(tree, id)), usize::MAX);
        let max_rows = max_rows.saturating_add(rows.n_shown);
        let topics = Vec::from_iter(named_topics(tree, is_named));
        let failed = Vec::from_iter(failed_elements(tree));
        // Together they leave some rows to the header and the first record.
        let max_preferred = max_rows - (max_rows - rows.n_shown) / 5;
        for elements in [&topics, &failed] {
            rows.add(elements.iter().flat_map(|&id| with_context(tree, id)), max_preferred);
            rows.add(elements.iter().flat_map(|&id| outside_batches(tree, id)), max_preferred);
        }
        if let Some(first) = tree.nodes().position(|id| tree.is_entry(id)) {
            rows.add(tree.nodes().take(first + FIRST_BATCH_ROWS), max_rows);
        }
        rows.add(outside_batches(tree, NodeId::ROOT), max_rows);
        let faulty = Vec::from_iter(faulty_nodes(tree).filter(|&id| batch_of(tree, id).is_some()));
        rows.add(faulty.iter().flat_map(|&id| with_context(tree, id)), max_rows);
        let mut batches = Vec::from_iter(cited.chain(faulty).filter_map(|id| batch_of(tree, id)));
        batches.dedup();
        rows.add(batches.into_iter().chain(topics).flat_map(|id| tree.descendants(id)), max_rows);
        rows.add(tree.nodes(), max_rows);
        // A large key or value must not displace the rest of its record.
        let is_record = |&id: &NodeId| role_of(tree, id) == Role::Record && rows.has(id);
        let records = Vec::from_iter(tree.nodes().filter(is_record));
        let fields = records.into_iter().flat_map(|id| outside_payloads(tree, id));
        rows.add(fields, max_rows.saturating_add(max_rows / 10));
        rows
    }

    /// Gives rows to `nodes`, each of which follows its parent, until there are `max_rows`.
    fn add(&mut self, nodes: impl Iterator<Item = NodeId>, max_rows: usize) {
        for id in nodes.filter(|&id| self.tree.deferred(id).is_none()) {
            if self.n_shown >= max_rows {
                return;
            }
            if let Some(is_shown @ false) =
                self.is_shown.as_mut().and_then(|it| it.get_mut(id.idx()))
            {
                *is_shown = true;
                self.n_shown += 1;
                self.last = self.last.max(id);
            }
        }
    }

    pub(crate) fn has(&self, id: NodeId) -> bool {
        self.is_shown.as_ref().is_none_or(|is_shown| is_shown.get(id.idx()) == Some(&true))
    }

    pub(crate) fn children(&self, parent: NodeId) -> impl Iterator<Item = Row> {
        let mut children = self.tree.children(parent).peekable();
        iter::from_fn(move || {
            let first = children.next()?;
            if self.has(first) {
                return Some(Row::Node(first));
            }
            let rest = iter::from_fn(|| children.next_if(|&id| !self.has(id)));
            let run = Vec::from_iter(iter::once(first).chain(rest));
            let is_described = first < self.last || self.tree.is_entry(first);
            Some(Row::Omitted(first, is_described.then(|| self.describe(&run))))
        })
    }

    fn describe(&self, run: &[NodeId]) -> String {
        let tree = self.tree;
        let n_records = run.iter().map(|&id| tree.n_records(id)).sum::<usize>();
        let has = |role| run.iter().filter(|&&id| role_of(tree, id) == role).count();
        match (has(Role::Batch), has(Role::Message) + has(Role::Record)) {
            (0, 0) => counted(run.len(), "more row"),
            (0, _) => counted(n_records, "more record"),
            (1, _) => format!("1 more batch with {}", counted(n_records, "record")),
            (n_batches, _) => {
                format!("{n_batches} more batches with {}", counted(n_records, "record"))
            }
        }
    }

    /// All that has no row, as in `1000 more nodes`.
    pub(crate) fn omitted(&self) -> Option<String> {
        self.is_shown.as_ref()?;
        let tree = self.tree;
        if tree.deferred_batches().all(|batch| batch.n_records == 0) {
            return Some(format!("{} more nodes", tree.n_whole_nodes() - self.n_shown));
        }
        let is_outermost =
            |&id: &NodeId| !self.has(id) && tree.parent(id).is_some_and(|it| self.has(it));
        let n_records: usize = tree.nodes().filter(is_outermost).map(|id| tree.n_records(id)).sum();
        Some(counted(n_records, "more record"))
    }
}

fn role_of(tree: &Tree, id: NodeId) -> Role {
    tree.node(id).map_or_default(|node| node.role)
}

/// Node `root` and its descendants, without those below a node that `is_closed`.
fn walk(
    tree: &Tree,
    root: NodeId,
    is_closed: impl Fn(NodeId) -> bool,
) -> impl Iterator<Item = NodeId> {
    let next = move |&id: &NodeId| {
        let child = if is_closed(id) { None } else { tree.children(id).next() };
        child.or_else(|| tree.after(id))
    };
    iter::successors(Some(root), next).take_while(move |&id| Some(id) != tree.after(root))
}

fn outside_batches(tree: &Tree, root: NodeId) -> impl Iterator<Item = NodeId> {
    walk(tree, root, |id| tree.is_entry(id)).filter(|&id| !tree.is_entry(id))
}

fn outside_payloads(tree: &Tree, record: NodeId) -> impl Iterator<Item = NodeId> {
    walk(tree, record, |id| role_of(tree, id) == Role::Payload)
}

/// The elements that are about a named topic or its configs.
fn named_topics(tree: &Tree, is_named: IsNamed<'_>) -> impl Iterator<Item = NodeId> {
    let names = outside_batches(tree, NodeId::ROOT).filter(move |&id| match tree.value(id) {
        Some(Value::String(name, _)) => {
            let is_topic = role_of(tree, id) == Role::TopicName || tree.name(id) == "ResourceName";
            is_topic && str::from_utf8(name).is_ok_and(is_named)
        }
        Some(Value::Uuid(uuid)) if role_of(tree, id) == Role::TopicId => {
            tree.cluster().topic(uuid).is_some_and(is_named) || is_named(&base64(uuid))
        }
        _ => false,
    });
    names.map(|id| element_of(tree, id))
}

fn failed_elements(tree: &Tree) -> impl Iterator<Item = NodeId> {
    let has_failed = |&id: &NodeId| {
        role_of(tree, id) == Role::ErrorCode && tree.value(id) != Some(Value::Int16(0))
    };
    outside_batches(tree, NodeId::ROOT).filter(has_failed).map(|id| element_of(tree, id))
}

/// The array element that has field `id`, or else the field.
fn element_of(tree: &Tree, id: NodeId) -> NodeId {
    let is_element = |&parent: &NodeId| tree.node(parent).is_some_and(|it| it.index.is_some());
    tree.parent(id).filter(is_element).unwrap_or(id)
}

/// The outermost batch or message that is, or contains, node `id`.
fn batch_of(tree: &Tree, id: NodeId) -> Option<NodeId> {
    iter::once(id).chain(tree.ancestors(id)).filter(|&id| tree.is_entry(id)).last()
}

/// The rows of faults, and the nodes that have a warning or an error.
fn faulty_nodes(tree: &Tree) -> impl Iterator<Item = NodeId> {
    let problems = tree.problems().iter().filter(|found| found.problem.severity > Severity::Note);
    let nodes = problems.map(|found| {
        let span = found.problem.span;
        let mut children = tree.children(found.node);
        children.find(|&id| tree.span(id).contains(span.buffer, span.at)).unwrap_or(found.node)
    });
    tree.faults().iter().map(|(id, _)| *id).chain(nodes)
}

/// Node `id` and its ancestors, outermost first, each with the leaves that say which element it is.
fn with_context(tree: &Tree, id: NodeId) -> impl Iterator<Item = NodeId> {
    let chain = Vec::from_iter(iter::once(id).chain(tree.ancestors(id)));
    chain.into_iter().rev().flat_map(|outer| {
        let is_list =
            tree.node(outer).is_some_and(|node| matches!(node.shape, Shape::Array { .. }));
        let fields = tree.children(outer).take(if is_list { 1 } else { MAX_CONTEXT_FIELDS });
        iter::once(outer).chain(fields.filter(|&field| tree.value(field).is_some()))
    })
}
