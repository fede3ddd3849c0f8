//! Compares two messages. Their differences are a table, which is linked to both trees and grids.

use std::collections::HashSet;

use super::{
    DecodedMessage, Side,
    message::{Highlights, MessageId, MessagePanes, OpenMessage},
    source::tables::{
        differences::{MAX_DIFFERENCES, differences_table},
        model::TableData,
    },
    tables::OpenTable,
};
use crate::message::compare::{differences, differences_in_parts, key_fields};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::wire::Span;

/// One of the two messages.
#[derive(Clone, Debug)]
pub(super) struct Operand {
    /// For example `exchange 18`.
    pub label: String,
    /// `None` if the message is pasted, edited or from the reference.
    captured: Option<MessageId>,
    content: Content,
    /// What stands for it in another input, where its number means another message.
    copy: Option<Box<Operand>>,
}

#[derive(Clone, Debug)]
enum Content {
    /// Waiting to be decoded.
    Pending,
    NotCaptured,
    Decoded(Box<DecodedMessage>),
}

#[derive(Debug)]
pub(super) struct Comparison {
    operands: [Operand; 2],
    /// The side of the exchanges that is compared.
    side: Side,
    requested: Option<MessageId>,
    /// The row that the trees were last moved to.
    linked_row: Option<usize>,
    /// For each row, whether it stands for all differences of a deferred batch.
    is_batch_row: Vec<bool>,
}

impl Operand {
    pub(super) fn captured(noun: &str, (idx, side): MessageId) -> Operand {
        Operand {
            label: format!("{noun} {}", idx + 1),
            captured: Some((idx, side)),
            content: Content::Pending,
            copy: None,
        }
    }

    /// A copy of `message` as it is now.
    pub(super) fn snapshot(label: String, message: &OpenMessage) -> Operand {
        let message = DecodedMessage {
            tree: Tree::clone(&message.tree),
            decoded: message.decoded.clone(),
            origins: Vec::new(),
            files: Vec::new(),
            comments: Vec::new(),
        };
        Operand { label, captured: None, content: Content::Decoded(Box::new(message)), copy: None }
    }

    /// Keeps a copy of the `open` message, which is this one of `input`.
    pub(super) fn with_copy(self, open: Option<&OpenMessage>, input: &str) -> Operand {
        let label = format!("{} of {input}", self.label);
        let copy = open.map(|message| Box::new(Operand::snapshot(label, message)));
        Operand { copy, ..self }
    }

    /// The same message, to be compared with one of another input.
    pub(super) fn for_other_input(&self) -> Option<Operand> {
        match &self.copy {
            Some(copy) => Some(Operand::clone(copy)),
            None => self.captured.is_none().then(|| self.clone()),
        }
    }

    /// Whether it is message `id` of the input, or has its own content.
    pub(super) fn is_loaded(&self, id: Option<MessageId>) -> bool {
        self.captured.is_none() || self.captured == id
    }

    fn exchange(&self) -> Option<usize> {
        self.captured.map(|(idx, _)| idx)
    }

    fn is_pending(&self) -> bool {
        matches!(self.content, Content::Pending)
    }
}

impl Comparison {
    /// Compares exchanges on the side that was shown when the first of them was chosen.
    pub(super) fn new(operands: [Operand; 2]) -> Comparison {
        let (_, side) = operands.iter().find_map(|operand| operand.captured).unwrap_or_default();
        Comparison { operands, side, requested: None, linked_row: None, is_batch_row: Vec::new() }
    }

    /// The comparison of the other sides, if both messages are from exchanges.
    pub(super) fn of_other_side(&self) -> Option<Comparison> {
        let operands = self.operands.each_ref().map(|operand| Operand {
            label: operand.label.clone(),
            captured: operand.exchange().map(|idx| (idx, self.side.other())),
            content: Content::Pending,
            copy: None,
        });
        let are_captured = operands.iter().all(|operand| operand.captured.is_some());
        are_captured.then(|| Comparison::new(operands))
    }

    pub(super) fn side(&self) -> Side {
        self.side
    }

    /// The next message to decode.
    pub(super) fn next_request(&mut self) -> Option<MessageId> {
        let missing = self.operands.iter().find(|operand| operand.is_pending())?;
        let wanted = (missing.exchange()?, self.side);
        (self.requested.replace(wanted) != Some(wanted)).then_some(wanted)
    }

    /// Takes a decoded message. Returns whether it was one of the two.
    pub(super) fn accept(&mut self, id: MessageId, message: Option<DecodedMessage>) -> bool {
        let mut pending = self.operands.iter_mut().filter(|operand| operand.is_pending());
        let operand = pending.find(|operand| operand.exchange() == Some(id.0));
        let Some(operand) = operand.filter(|_| id.1 == self.side) else {
            return false;
        };
        operand.content = match message {
            Some(message) => Content::Decoded(Box::new(message)),
            None => Content::NotCaptured,
        };
        self.requested = None;
        true
    }

    /// Opens both messages in `panes` and returns their differences; `None` until both are decoded.
    pub(super) fn show(&mut self, panes: &mut MessagePanes) -> Option<TableData> {
        let [first, second] = &self.operands;
        let [mut first, mut second] = match (&first.content, &second.content) {
            (Content::Pending, _) | (_, Content::Pending) => return None,
            (Content::NotCaptured, _) => return Some(self.nothing_to_compare(first)),
            (_, Content::NotCaptured) => return Some(self.nothing_to_compare(second)),
            (Content::Decoded(first), Content::Decoded(second)) => {
                with_first_differences_open([first, second]).map(|message| panes.prepare(message))
            }
        };
        let table = self.compare(&mut first, &mut second);
        panes.open_pair(first, second);
        Some(table)
    }

    /// Replaces the selected row of a deferred batch with the batch's differences. Returns `None` for
    /// any other row.
    pub(super) fn open_batch(
        &mut self,
        table: &mut OpenTable,
        panes: &mut MessagePanes,
    ) -> Option<()> {
        let row =
            table.selected_index().filter(|&row| self.is_batch_row.get(row) == Some(&true))?;
        let [first, second] = panes.ordered_pair_mut()?;
        let open = |message: &mut OpenMessage| {
            let batch = (*message.highlights.linked.get(row)?)?;
            Some(message.open_batch(batch))
        };
        let (batch, _) = (open(first)?, open(second)?);
        table.set_data(self.compare(first, second));
        // Earlier batches may have been closed to make room, which moves the rows.
        let is_inside = |id: NodeId| first.tree.batch_around(id).is_some_and(|it| it.node == batch);
        let moved = first.highlights.linked.iter().position(|id| id.is_some_and(is_inside));
        table.select_index(moved.unwrap_or(row));
        Some(())
    }

    /// Marks the differences in both messages, and returns their table.
    fn compare(&mut self, first: &mut OpenMessage, second: &mut OpenMessage) -> TableData {
        let labels = self.operands.each_ref().map(|operand| operand.label.as_str());
        let differences = differences(&first.tree, &second.tree);
        let pairs = differences.iter().map(|it| (it.from, it.to));
        first.highlights = highlights(&first.tree, &second.tree, pairs.clone());
        second.highlights = highlights(&second.tree, &first.tree, pairs.map(|(a, b)| (b, a)));
        let trees = [&*first.tree, &*second.tree];
        let table = differences_table(labels, [&first.tree, &second.tree], &differences);
        self.is_batch_row = differences.iter().map(|it| it.is_whole_batch(trees)).collect();
        [first.label, second.label] = labels.map(|label| Some(label.to_owned()));
        let listed = differences.iter().take(MAX_DIFFERENCES).map(|it| (it.from, it.to));
        (first.highlights.linked, second.highlights.linked) = listed.unzip();
        self.linked_row = None;
        table
    }

    fn nothing_to_compare(&self, missing: &Operand) -> TableData {
        let (label, side) = (&missing.label, self.side.name());
        TableData {
            title: "nothing to compare".into(),
            placeholder: format!("{label} has no {side} in the capture"),
            ..TableData::default()
        }
    }

    /// Makes the table and the trees agree, following whichever has moved.
    pub(super) fn link(&mut self, table: &mut OpenTable, panes: &mut MessagePanes) {
        match table.selected_index() {
            row if row == self.linked_row => self.follow_cursor(table, panes),
            row => self.follow_row(row, panes),
        }
    }

    /// Moves both trees to the difference in `row`.
    fn follow_row(&mut self, row: Option<usize>, panes: &mut MessagePanes) {
        self.linked_row = row;
        panes.pair_mut().into_iter().for_each(|message| self.select_linked_node(message));
    }

    /// Moves the table and the other tree to the difference at the cursor of the active tree.
    fn follow_cursor(&mut self, table: &mut OpenTable, panes: &mut MessagePanes) {
        let Some(message) = panes.message() else {
            return;
        };
        let cursor = Some(message.selected());
        if let Some(idx) = message.highlights.linked.iter().position(|&node| node == cursor) {
            table.select_index(idx);
        }
        if table.selected_index() != self.linked_row {
            self.linked_row = table.selected_index();
            let [_, other] = panes.pair_mut();
            self.select_linked_node(other);
        }
    }

    fn select_linked_node(&self, message: Option<&mut OpenMessage>) {
        if let Some((message, row)) = message.zip(self.linked_row)
            && let Some(&Some(node)) = message.highlights.linked.get(row)
        {
            message.select_centred(node);
        }
    }
}

/// Copies of two messages in which the first batches that differ are open. A later one that differs
/// is one difference until it is opened.
fn with_first_differences_open([first, second]: [&DecodedMessage; 2]) -> [DecodedMessage; 2] {
    let mut copies = [first.clone(), second.clone()];
    let [from, to] = [first, second].map(|message| message.tree.shown());
    if (from.is_outline() || to.is_outline())
        && let Some(part) = differences_in_parts(from, to).next()
    {
        let [first, second] = &mut copies;
        (first.tree, second.tree) = (part.from.into_owned(), part.to.into_owned());
    }
    copies
}

/// Marks the first node of each pair in `tree`. Of a field that has the same size in `other`, only
/// the bytes that differ are marked, and of an element that contains differences, only its key.
fn highlights(
    tree: &Tree,
    other: &Tree,
    pairs: impl Iterator<Item = (Option<NodeId>, Option<NodeId>)>,
) -> Highlights {
    let pairs = Vec::from_iter(pairs.filter_map(|(id, other_id)| Some((id?, other_id))));
    let containers: HashSet<_> = pairs.iter().flat_map(|&(id, _)| tree.ancestors(id)).collect();
    let (mut nodes, mut spans) = (Vec::new(), Vec::<Span>::new());
    for (id, other_id) in pairs {
        nodes.push(id);
        if containers.contains(&id) {
            spans.extend(key_fields(tree, id).into_iter().map(|field| tree.span(field)));
            continue;
        }
        let span = tree.span(id);
        // Marking single bytes would tell where two secrets agree.
        let is_comparable =
            |it: &Span| it.len == span.len && !tree.hides_any(span) && !other.hides_any(*it);
        let Some(other_span) = other_id.map(|id| other.span(id)).filter(is_comparable) else {
            spans.push(span);
            continue;
        };
        let (own_bytes, other_bytes) = (tree.masked(span), other.masked(other_span));
        let bytes = (span.at..).zip(own_bytes.iter().zip(other_bytes.iter()));
        for (at, _) in bytes.filter(|(_, (byte, other))| byte != other) {
            match spans.last_mut() {
                Some(last) if (last.buffer, last.end()) == (span.buffer, at) => last.len += 1,
                _ => spans.push(Span::new(span.buffer, at, at + 1)),
            }
        }
    }
    Highlights::new(nodes, spans)
}
