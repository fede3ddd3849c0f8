//! The fields and bytes of a message that are marked apart from the selection: those of a TCP
//! segment, or those that differ from another message.

use crate::message::tree::{NodeId, Renumbering, Tree};
use crate::protocol::wire::{BufferId, Span};

#[derive(Debug, Default)]
pub(crate) struct Highlights {
    /// Ascending.
    nodes: Vec<NodeId>,
    /// Ascending and disjoint.
    spans: Vec<Span>,
    /// This message's node in each row of the table of differences.
    pub linked: Vec<Option<NodeId>>,
    /// Whether the grid marks the first byte of each TCP segment.
    pub shows_segment_starts: bool,
}

impl Highlights {
    pub(crate) fn new(mut nodes: Vec<NodeId>, mut spans: Vec<Span>) -> Highlights {
        nodes.sort_unstable();
        spans.sort_unstable_by_key(|span| (span.buffer, span.at));
        Highlights { nodes, spans, ..Highlights::default() }
    }

    /// Whether a list of segments or differences marks the bytes.
    pub(in crate::tui::message) fn is_linked(&self) -> bool {
        self.shows_segment_starts || !self.spans.is_empty()
    }

    pub(super) fn renumber(&mut self, ids: &Renumbering) {
        let nodes = self.nodes.iter_mut().chain(self.linked.iter_mut().flatten());
        nodes.for_each(|id| *id = ids.of(*id));
    }

    pub(in crate::tui::message) fn has_byte(&self, buffer: BufferId, at: usize) -> bool {
        let is_before = |span: &Span| (span.buffer, span.end()) <= (buffer, at);
        let span = self.spans.get(self.spans.partition_point(is_before));
        span.is_some_and(|span| span.contains(buffer, at))
    }

    /// Whether node `id` is marked or, if it is folded, hides a node that is.
    pub(in crate::tui::message) fn has_node(
        &self,
        tree: &Tree,
        id: NodeId,
        is_folded: bool,
    ) -> bool {
        let next = self.nodes.get(self.nodes.partition_point(|&it| it < id));
        next.is_some_and(|&next| {
            next == id || is_folded && tree.after(id).is_none_or(|end| next < end)
        })
    }
}
