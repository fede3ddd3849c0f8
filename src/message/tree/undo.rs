//! Maps the tree of edited bytes back onto the bytes that were sent. Inserted bytes become a missing
//! row, removed bytes a row of their own, and replaced bytes a row that says what was written.
//!
//! Invariant: the leaves of the result cover every sent byte once, in order.

use std::{ops::Range, sync::Arc};

use super::{Buffer, Builder, NodeId, NodeProblem, RowFault, Tree, repair::leading_hex};
use crate::protocol::decode::{
    Edit, EditEffect, EditMap, EditSite, PlacedEdit, numbers_in, other_field,
};
use crate::protocol::event::{
    Code, Meaning, Node, Prefix, Problem, Role, Section, Shape, Sink, Value,
};
use crate::protocol::records::Polynomial;
use crate::protocol::wire::{BufferId, Cursor, Span};

/// The tree of `sent`, given the tree of what `edits` made of those bytes.
pub(super) fn undo(edited: &Tree, edits: &[Edit], sent: &Arc<Vec<u8>>) -> Tree {
    let map = EditMap::new(edits);
    let edited = &*edited.opening_edited(&map);
    let mut builder = Builder::new(Vec::new());
    let decompressed = edited.buffers.iter().skip(1).map(|buffer| Buffer {
        source: buffer.source.map(|source| map.span(source)),
        ..buffer.clone()
    });
    builder.set_buffers([Buffer::new(Arc::clone(sent), None, 0)].into_iter().chain(decompressed));
    let mut undo = Undo {
        edited,
        sent,
        map: &map,
        removals: map.removals().rev().collect(),
        builder,
        at: 0,
        copies: vec![None; edited.len()],
        faults: Vec::new(),
    };
    undo.node(NodeId::ROOT);
    undo.finish()
}

struct Undo<'a> {
    edited: &'a Tree,
    sent: &'a [u8],
    map: &'a EditMap<'a>,
    /// The removals that have no row yet, the next one last.
    removals: Vec<&'a PlacedEdit<'a>>,
    builder: Builder,
    /// The offset of the first sent byte that no leaf covers yet.
    at: usize,
    /// For each node of `edited`, its node in the result.
    copies: Vec<Option<NodeId>>,
    faults: Vec<(NodeId, RowFault)>,
}

impl<'a> Undo<'a> {
    /// Copies a subtree. Recursion is bounded by the schema's nesting.
    fn node(&mut self, id: NodeId) {
        let (tree, span) = (self.edited, self.edited.span(id));
        let Some(&node) = tree.node(id) else {
            return;
        };
        if span.buffer != BufferId::FRAME {
            return self.decompressed(id, &node);
        }
        let is_field = tree.value(id).is_some()
            || matches!(
                node.shape,
                Shape::Array { .. } | Shape::Struct { .. } | Shape::Content { .. }
            );
        let insertion = self.map.insertion_of(span).filter(|_| is_field && id != NodeId::ROOT);
        let is_moved = insertion.is_some_and(Edit::is_move);
        let is_leaf = tree.value(id).is_some() || insertion.is_some();
        self.removed_rows(node.section, |removal| {
            let is_here = match removal.edit.site {
                EditSite::Unknown => id != NodeId::ROOT,
                EditSite::Field { name, .. } => is_leaf || name == node.name,
                EditSite::End(_) => is_leaf,
            };
            is_here && (removal.range.start <= span.at || is_moved)
        });
        self.note_copy(id);
        let sent_span = self.map.span(span);
        if let Some(fault) = tree.fault(id) {
            self.mark(RowFault { span: self.map.span(fault.span), ..fault.clone() });
        }
        match (insertion, tree.raw_value(id)) {
            (Some(edit), _) if !is_moved => {
                let size = (self.sent.len() as u32).to_be_bytes();
                let due = if node.role == Role::FrameSize { &size } else { tree.raw_bytes(span) };
                return self.missing(node, RowFault::missing(edit, due));
            }
            (Some(edit), _)
                if self.faults.last().is_none_or(|(_, last)| !last.span.covers(sent_span)) =>
            {
                self.mark(RowFault::moved(edit, sent_span));
            }
            _ => {}
        }
        match tree.raw_value(id) {
            Some(value) => self.leaf(id, node, value),
            None => self.compound(id, node),
        }
    }

    /// Copies a subtree of decompressed data, which no edit touches.
    fn decompressed(&mut self, id: NodeId, node: &Node) {
        let (tree, span) = (self.edited, self.edited.span(id));
        self.note_copy(id);
        if let Some(value) = tree.raw_value(id) {
            return self.builder.value(node, value, span);
        }
        self.builder.enter(node, span.buffer, span.at);
        tree.children(id).for_each(|child| self.node(child));
        self.builder.leave(span.end());
    }

    fn missing(&mut self, node: Node, fault: RowFault) {
        let role = if is_length(node.role) { node.role } else { Role::Plain };
        let node = Node { role, meaning: Meaning::Plain, ..node };
        self.mark(fault);
        self.push(&node, Value::Null(Prefix::None), self.at);
    }

    fn compound(&mut self, id: NodeId, mut node: Node) {
        let (tree, map) = (self.edited, self.map);
        if let Shape::Content { len, .. } = &mut node.shape {
            *len = map.span(tree.value_span(id)).len;
        }
        self.builder.enter(&node, BufferId::FRAME, self.at);
        if tree.deferred(id).is_some() {
            self.at = map.span(tree.span(id)).end();
        }
        let mut children = Vec::from_iter(tree.children(id));
        let is_moved =
            |&child: &NodeId| map.insertion_of(tree.span(child)).is_some_and(Edit::is_move);
        if children.iter().any(is_moved) {
            children.sort_by_key(|&child| {
                let span = map.span(tree.span(child));
                (span.at, span.end())
            });
        }
        children.into_iter().for_each(|child| self.node(child));
        let ty = match node.shape {
            Shape::Struct { ty, .. } => ty,
            _ => node.name,
        };
        self.removed_rows(node.section, |removal| {
            id == NodeId::ROOT
                || removal.edit.site == EditSite::End(ty)
                    && removal.range.start <= tree.span(id).end()
        });
        self.builder.leave(self.at);
    }

    fn leaf(&mut self, id: NodeId, mut node: Node, mut value: Value<'a>) {
        let span = self.edited.span(id);
        let end = if span.len == 0 { self.at } else { self.map.span(span).end().max(self.at) };
        if let Value::String(content, _) | Value::Bytes(content, _) = &mut value {
            let len = self.map.span(self.edited.value_span(id)).len.min(end - self.at);
            *content = self.bytes(end - len..end);
        }
        if let Some(placed) = self.map.first_inside(span)
            && (self.bytes(self.at..end) != self.edited.raw_bytes(span)
                || node.role == Role::FrameSize)
        {
            value = self.edited_value(id, placed, value, end);
        }
        match (&mut node.role, value) {
            (Role::Checksum { computed: Some(computed) }, Value::Uint32(stored))
                if *computed != stored =>
            {
                *computed = self.checksum(id, end).unwrap_or(*computed);
            }
            (Role::Size { bytes }, _) => {
                let content = Span { at: span.end(), len: *bytes as usize, ..span };
                *bytes = self.map.span(content).len as u32;
            }
            _ => {}
        }
        self.push(&node, value, end);
    }

    /// Marks the leaf `id`, which has `value` after the edit, and returns the value to show.
    fn edited_value(
        &mut self,
        id: NodeId,
        placed: &PlacedEdit<'_>,
        value: Value<'a>,
        end: usize,
    ) -> Value<'a> {
        let (edit, written) = (placed.edit, self.bytes(placed.edit.range.clone()));
        let as_sent = read_like(value, self.bytes(self.at..end));
        if edit.effect == EditEffect::Consequence {
            return as_sent.unwrap_or(value);
        }
        let is_length = self.edited.node(id).is_some_and(|node| is_length(node.role));
        // The expected size prefix counts the bytes that were sent, not the repaired ones.
        let size = (self.sent.len() - end) as i32;
        let (value, edit) = match self.edited.node(id).map(|node| node.role) {
            Some(Role::FrameSize) => {
                (Value::Int32(size), &Edit::new(edit.range.clone(), size.to_be_bytes()))
            }
            _ => (value, edit),
        };
        let fault = RowFault::replaced(edit, written);
        let (value, fault) = match (value, as_sent.zip(integer(value))) {
            (_, Some((as_sent, expected)))
                if is_length || !numbers_in(written).any(|it| it == expected) =>
            {
                (as_sent, fault.with_note(format!("expected {expected}")))
            }
            (Value::String([], prefix) | Value::Bytes([], prefix), _)
                if is_null(prefix, written) =>
            {
                (Value::Null(prefix), fault.with_note("not nullable"))
            }
            (Value::String(..) | Value::Bytes(..), _)
                if placed.range.end <= self.edited.value_span(id).at
                    && !placed.range.is_empty() =>
            {
                (value, RowFault::wrong_length(edit, written))
            }
            // Show a wrong length as its bytes, since the decoded number comes from the repair.
            _ if is_length => {
                let note = format!("expected {}", leading_hex(&edit.replacement));
                (Value::Bytes(written, Prefix::None), fault.with_note(note))
            }
            _ => (value, fault),
        };
        self.mark(fault);
        value
    }

    /// The checksum of the sent bytes from `from` to the end of the batch or message around `id`.
    fn checksum(&self, id: NodeId, from: usize) -> Option<u32> {
        let entry = self.edited.parent(id)?;
        let polynomial = match self.edited.node(entry)?.role {
            Role::Batch => Polynomial::Crc32c,
            _ => Polynomial::Crc32,
        };
        Some(polynomial.of(self.sent.get(from..self.map.span(self.edited.span(entry)).end())?))
    }

    /// Adds a row for each removal that starts at the next sent byte, while `is_due` accepts it.
    fn removed_rows(&mut self, section: Section, is_due: impl Fn(&PlacedEdit<'_>) -> bool) {
        while let Some(&removal) = self.removals.last() {
            let edit = removal.edit;
            let is_covered = edit.range.start < self.at;
            if !is_covered && (edit.range.start > self.at || !is_due(removal)) {
                return;
            }
            self.removals.pop();
            if !is_covered {
                self.removed_row(edit, section);
            }
        }
    }

    fn removed_row(&mut self, edit: &Edit, section: Section) {
        let mut node = Node {
            name: "unexpected",
            index: None,
            shape: Shape::Leaf { ty: "bytes" },
            role: Role::Undecoded,
            meaning: Meaning::Plain,
            section,
            about: "",
        };
        match edit.effect {
            EditEffect::RemovesField(other, _) => {
                self.mark(RowFault::other_field(edit, other));
                if other_field(other, self.sent, edit.range.clone(), &mut self.builder) {
                    self.at = edit.range.end;
                    return;
                }
                node.name = other.plan.node.name;
            }
            EditEffect::Unread => node.name = "undecoded",
            _ => self.mark(RowFault::unexpected(edit)),
        }
        let bytes = self.bytes(edit.range.clone());
        self.push(&node, Value::Bytes(bytes, Prefix::None), edit.range.end);
    }

    /// Adds a leaf for the sent bytes up to `end`.
    fn push(&mut self, node: &Node, value: Value<'_>, end: usize) {
        self.builder.value(node, value, Span::new(BufferId::FRAME, self.at, end));
        self.at = end;
    }

    /// Gives the next node a fault, in place of any that it has.
    fn mark(&mut self, fault: RowFault) {
        let id = self.builder.next_id();
        self.faults.pop_if(|(marked, _)| *marked == id);
        self.faults.push((id, fault));
    }

    /// Records that the next node is the copy of `id`.
    fn note_copy(&mut self, id: NodeId) {
        if let Some(copy) = self.copies.get_mut(id.idx()) {
            *copy = Some(self.builder.next_id());
        }
    }

    fn bytes(&self, range: Range<usize>) -> &'a [u8] {
        self.sent.get(range).unwrap_or_default()
    }

    /// Completes the tree with the problems that concern sent bytes.
    fn finish(self) -> Tree {
        let mut tree = self.builder.finish_reading_of(self.edited);
        let is_partial =
            self.map.removals().any(|removal| removal.edit.effect == EditEffect::Unread);
        tree.problems.clear();
        tree.causes.rejections.clear();
        for (idx, NodeProblem { problem, node }) in self.edited.problems.iter().enumerate() {
            let span = self.map.span(problem.span);
            let copy = self.copies.get(node.idx()).copied().flatten();
            let Some(node) = copy.filter(|_| span.len > 0 || problem.span.len == 0) else {
                continue;
            };
            // A partial diagnosis cuts off the bytes that it cannot read, which causes these
            // errors.
            if is_partial && matches!(problem.code, Code::Short | Code::ImpossibleCount) {
                continue;
            }
            if problem.code == Code::Checksum && has_valid_checksum(&tree, node, span) {
                continue;
            }
            if self.edited.causes.rejections.binary_search(&idx).is_ok() {
                tree.causes.rejections.push(tree.problems.len());
            }
            tree.problems.push(NodeProblem { problem: Problem { span, ..problem.clone() }, node });
        }
        tree.add_secrets(self.edited.secrets.iter().map(|&span| self.map.span(span)).collect());
        tree.diagnosis.faults = self.faults;
        // A batch with faulty rows stays open, since its bytes alone do not give those rows.
        tree.outline = self.edited.outline.copied(|id| {
            let copy = self.copies.get(id.idx()).copied().flatten();
            if self.edited.is_edited(id, self.map) { None } else { copy }
        });
        tree.max_weight = self.edited.max_weight;
        tree
    }
}

/// Whether the child of `entry` at `span` is a checksum that matches.
fn has_valid_checksum(tree: &Tree, entry: NodeId, span: Span) -> bool {
    tree.children(entry).filter(|&id| tree.span(id) == span).any(|id| {
        match tree.node(id).map(|node| node.role).zip(tree.raw_value(id)) {
            Some((Role::Checksum { computed }, Value::Uint32(stored))) => computed == Some(stored),
            _ => false,
        }
    })
}

/// Whether a number of this role describes the bytes after it, and is not data.
fn is_length(role: Role) -> bool {
    matches!(
        role,
        Role::FrameSize
            | Role::Length { .. }
            | Role::Size { .. }
            | Role::TaggedCount
            | Role::Encoding
    )
}

/// Whether `written` is the length prefix of a null value.
fn is_null(prefix: Prefix, written: &[u8]) -> bool {
    matches!(
        (prefix, written),
        (Prefix::Compact, [0])
            | (Prefix::Int16, [0xff, 0xff])
            | (Prefix::Int32, [0xff, 0xff, 0xff, 0xff])
    )
}

/// Reads all of `bytes` as an integer of the same type as `value`.
fn read_like(value: Value<'_>, bytes: &[u8]) -> Option<Value<'static>> {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let read = match value {
        Value::Int8(_) => cursor.i8().map(Value::Int8),
        Value::Int16(_) => cursor.i16().map(Value::Int16),
        Value::Int32(_) => cursor.i32().map(Value::Int32),
        Value::Uvarint(_) => cursor.uvarint().map(Value::Uvarint),
        Value::Varint(_) => cursor.varint().map(Value::Varint),
        _ => return None,
    };
    read.ok().filter(|_| cursor.left() == 0)
}

fn integer(value: Value<'_>) -> Option<i64> {
    match value {
        Value::Int8(number) => Some(number.into()),
        Value::Int16(number) => Some(number.into()),
        Value::Int32(number) | Value::Varint(number) => Some(number.into()),
        Value::Uvarint(number) => Some(number.into()),
        _ => None,
    }
}
