//! The rows and bytes that are at fault in a malformed message, and those that are doubtful.

use ratatui::style::Style;

use super::{leaf_index::LeafIndex, open_message::OpenMessage};

use crate::analysis::model::MisreadRegion;
use crate::message::tree::{NodeId, NodeProblem, Tree};
use crate::protocol::event::{Problem, Role};
use crate::protocol::wire::{BufferId, Span};
use crate::tui::theme::Theme;

/// The faults of a recovered tree, or the root cause of the errors in a strict one.
#[derive(Debug, Default)]
pub(in crate::tui::message) struct Faults {
    /// In document order.
    pub rows: Vec<NodeId>,
    /// Sorted by their end. An empty one is the place of missing bytes.
    spans: Vec<Span>,
    /// What a strict tree decoded after the fault.
    misread: Option<MisreadRegion>,
}

impl Faults {
    pub(in crate::tui::message) fn of(tree: &Tree, leaves: &LeafIndex) -> Faults {
        let Some(cause) = tree.root_cause() else {
            return Faults::default();
        };
        if !tree.is_recovered() {
            let span = cause.problem.span;
            let rows = Vec::from_iter(leaves.at(tree, span.buffer, span.at));
            return Faults { rows, spans: vec![span], misread: MisreadRegion::of(tree) };
        }
        let blamed = tree.root_causes().into_iter().filter_map(|Problem { span, .. }| {
            let id = leaves.at(tree, span.buffer, span.at)?;
            (tree.span(id) == *span && tree.fault(id).is_none()).then_some((id, *span))
        });
        let faults = tree.faults().iter().map(|(id, fault)| (*id, fault.span));
        let (mut rows, mut spans): (Vec<_>, Vec<_>) = faults.chain(blamed).unzip();
        rows.sort_unstable();
        spans.sort_by_key(|span| (span.buffer, span.end(), span.at));
        Faults { rows, spans, misread: None }
    }

    pub(in crate::tui::message) fn has_byte(&self, buffer: BufferId, at: usize) -> bool {
        let idx = self.spans.partition_point(|span| (span.buffer, span.end()) <= (buffer, at));
        self.spans.get(idx).is_some_and(|span| span.contains(buffer, at))
    }

    pub(in crate::tui::message) fn lacks_bytes_before(&self, buffer: BufferId, at: usize) -> bool {
        let key = |span: &Span| (span.buffer, span.end(), span.at);
        self.spans.binary_search_by_key(&(buffer, at, at), key).is_ok()
    }
}

impl OpenMessage {
    /// Whether node `id` is at fault, or is folded and hides a node that is.
    pub(in crate::tui::message) fn is_faulty(&self, id: NodeId) -> bool {
        let rows = &self.faults.rows;
        rows.get(rows.partition_point(|&row| row < id)).is_some_and(|&next| {
            self.rows().get(self.folding.row_of(&self.tree, next)) == Some(&id)
        })
    }

    /// The style of the rows and bytes that are at fault.
    pub(in crate::tui::message) fn fault_style(&self, theme: Theme) -> Style {
        if self.tree.is_guess() { theme.warning() } else { theme.error() }
    }

    /// Whether node `id` may not be what the sender meant. Undecoded bytes claim no meaning.
    pub(in crate::tui::message) fn is_doubtful(&self, id: NodeId) -> bool {
        let tree = &self.tree;
        let is_misread = self.faults.misread.as_ref().is_some_and(|region| {
            self.faults.rows.first().is_some_and(|&fault| id > fault) && region.covers(tree, id)
        });
        (is_misread || tree.is_guessed(id)) && !self.is_undecoded(id)
    }

    pub(in crate::tui::message) fn is_undecoded(&self, id: NodeId) -> bool {
        self.tree.node(id).is_some_and(|node| node.role == Role::Undecoded)
    }

    /// The node that shows a problem. One after the last byte is shown at that byte.
    pub(in crate::tui::message) fn node_of(&self, found: &NodeProblem) -> NodeId {
        if self.tree.fault(found.node).is_some() {
            return found.node;
        }
        let Span { buffer, at, .. } = found.problem.span;
        let leaf = |at| self.leaves.at(&self.tree, buffer, at);
        leaf(at).or_else(|| leaf(at.checked_sub(1)?)).unwrap_or(found.node)
    }
}
