//! An open message: its tree, fold state and cursors.

use std::sync::{Arc, OnceLock};

use super::{
    edit_buffer::EditBuffer,
    editing::detected_interpretation,
    faults::Faults,
    folding::{FoldMode, Folding},
    highlights::Highlights,
    leaf_index::LeafIndex,
};

use crate::analysis::model::Wording;
use crate::message::annotate::Interpretation;
use crate::message::tree::{NodeId, NodeProblem, Omissions, Secrecy, Tree};
use crate::output::render::NeededWidths;
use crate::output::render::provenance::Comment;
use crate::protocol::decode::Decoded;
use crate::protocol::event::{Role, Section, Shape};
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::{InferredNames, Origin};
use crate::text::paste::EarlierRequest;
use crate::tui::{DecodedMessage, Pattern};

/// Whether the selection is still the one with which the grid first showed a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::tui::message) enum Opening {
    Pending,
    /// The selected node and the offset of the cursor.
    At((NodeId, usize)),
    Left,
}

/// A message shown in the object tree and the hex grid.
#[derive(Debug)]
pub(crate) struct OpenMessage {
    /// The recovered reading if there is one, unless the user has chosen the type.
    pub tree: Arc<Tree>,
    /// The decoded header; `None` for data that has none.
    pub decoded: Option<Decoded>,
    pub(in crate::tui::message) folding: Folding,
    pub(in crate::tui::message) leaves: LeafIndex,
    pub(in crate::tui::message) faults: Faults,
    /// Whether this is a paste or a layout, whose columns need not match those of other messages.
    pub(in crate::tui::message) is_standalone: bool,
    pub(in crate::tui::message) needed_widths: OnceLock<NeededWidths>,
    pub(in crate::tui::message) n_descriptions: OnceLock<usize>,
    /// The most rows that the tree has had. Edits never lower it, so the grid stays where it is.
    pub(in crate::tui::message) max_rows: usize,
    /// The number of faults before any edit, for the same reason.
    pub(in crate::tui::message) n_first_faults: usize,
    /// The first topic or partition of a captured message, until the cursor has moved there.
    pub(in crate::tui::message) subject: Option<NodeId>,
    pub(in crate::tui::message) inferred_names: Arc<InferredNames>,
    /// Whether the cursor is still where the message opened: on its root, body, subject or a record.
    pub(in crate::tui::message) is_at_start: bool,
    /// The tree row of the selected node.
    pub cursor: usize,
    /// The first visible tree row.
    pub scroll: usize,
    /// Horizontal scroll offset of the tree.
    pub(in crate::tui::message) hscroll: usize,
    /// Offset of the grid cursor in the selected node's buffer.
    pub byte: usize,
    /// The end of the selected range of bytes that stays while the grid cursor moves.
    pub(in crate::tui::message) anchor: Option<usize>,
    /// Whether the user is moving the grid cursor, so that the grid follows it instead of the field.
    pub(in crate::tui::message) follows_byte: bool,
    /// The first visible grid row.
    pub(in crate::tui::message) grid_scroll: usize,
    pub(in crate::tui::message) grid_opening: Opening,
    /// Whether the cursor is to be centred the next time the panes scroll.
    pub(in crate::tui::message) is_centring: bool,
    /// The offsets of the open batches, the most recently used first.
    pub(super) recent_batches: Vec<usize>,
    /// The last selection that the user did not make by moving the cursor.
    pub(super) placed: NodeId,
    /// A selection that later messages do not inherit, such as an error code.
    pub(in crate::tui::message) offered: Option<NodeId>,
    /// Index of the problem most recently jumped to.
    pub(in crate::tui::message) problem: Option<usize>,
    /// The edited frame, once the user has changed any byte.
    pub(in crate::tui::message) edit: Option<EditBuffer>,
    pub(in crate::tui::message) interpretation: Interpretation,
    /// What the message was first decoded as, which a pasted one stays however it is edited.
    pub(super) detected: Interpretation,
    /// The pasted request that a pasted response answers, however it is edited.
    pub request: Option<EarlierRequest>,
    /// The tree and the header before the first edit.
    pub(in crate::tui::message) unedited: Option<(Arc<Tree>, Option<Decoded>)>,
    /// Whether the user has been asked to confirm the repair of this tree.
    pub(super) is_repair_offered: bool,
    /// The first tree, if it has secrets, which another interpretation might not recognise.
    pub(super) with_secrets: Option<Tree>,
    origins: Vec<Origin>,
    files: Vec<String>,
    /// The pcapng comments on its packets, which only `v` shows.
    pub packet_comments: Vec<Comment>,
    /// The gaps around a pasted message, which stay however it is edited.
    pub(super) omissions: Omissions,
    /// The search pattern and its matches, once they are known.
    pub(in crate::tui::message) matches: Option<(Pattern, Vec<Span>)>,
    pub highlights: Highlights,
    /// Replaces the side in the title of the tree.
    pub label: Option<String>,
    /// How values and descriptions are worded until the message is changed.
    pub unedited_wording: Wording,
}

impl OpenMessage {
    pub(crate) fn new(message: DecodedMessage) -> OpenMessage {
        let DecodedMessage { tree, decoded, origins, files, comments } = message;
        let tree = tree.into_shown();
        let leaves = LeafIndex::new(&tree);
        let mut message = OpenMessage {
            folding: Folding::new(&tree, FoldMode::BySize),
            n_first_faults: tree.faults().len(),
            faults: Faults::of(&tree, &leaves),
            leaves,
            is_standalone: false,
            needed_widths: OnceLock::new(),
            n_descriptions: OnceLock::new(),
            max_rows: tree.n_whole_nodes(),
            subject: None,
            inferred_names: Arc::default(),
            is_at_start: true,
            detected: detected_interpretation(tree.strict(), decoded.as_ref()),
            with_secrets: tree.strict().has_secrets().then(|| tree.clone()),
            omissions: tree.omissions(),
            request: None,
            unedited: None,
            is_repair_offered: false,
            tree: tree.into(),
            decoded,
            cursor: 0,
            scroll: 0,
            hscroll: 0,
            byte: 0,
            anchor: None,
            follows_byte: false,
            grid_scroll: 0,
            grid_opening: Opening::Pending,
            is_centring: false,
            recent_batches: Vec::new(),
            placed: NodeId::ROOT,
            offered: None,
            problem: None,
            edit: None,
            interpretation: Interpretation::Captured,
            origins,
            files,
            packet_comments: comments,
            matches: None,
            highlights: Highlights::default(),
            label: None,
            unedited_wording: Wording::Counted,
        };
        message.open_faulty_batch();
        // The body is usually of more interest than the header.
        message.start_at(message.body().unwrap_or_default());
        message
    }

    /// Shows or hides secrets. Copies the tree if it is shared.
    pub(crate) fn set_secrecy(&mut self, secrecy: Secrecy) {
        Arc::make_mut(&mut self.tree).set_secrecy(secrecy);
    }

    /// The selected node.
    pub(crate) fn selected(&self) -> NodeId {
        self.rows().get(self.cursor).copied().unwrap_or(NodeId::ROOT)
    }

    /// The span of the selected node.
    pub(crate) fn span(&self) -> Span {
        self.tree.span(self.selected())
    }

    /// The buffer that the grid shows.
    pub(crate) fn buffer(&self) -> BufferId {
        self.span().buffer
    }

    /// The number of bytes that the grid shows.
    pub(crate) fn buffer_len(&self) -> usize {
        match self.buffer() {
            BufferId::FRAME => self.frame_len(),
            buffer => self.tree.buffer_len(buffer),
        }
    }

    /// An offset in the grid as `0x0012`, or as `1:0x0012` in a decompressed buffer.
    pub(crate) fn offset_label(&self, at: usize) -> String {
        match self.tree.buffer_number(self.buffer()) {
            0 => format!("0x{at:04x}"),
            nth => format!("{nth}:0x{at:04x}"),
        }
    }

    /// The packet and file that the byte at the cursor came from; `None` for uncaptured,
    /// decompressed or edited bytes.
    pub(crate) fn origin(&self) -> Option<(&Origin, &str)> {
        if self.buffer() != BufferId::FRAME || self.is_edited() {
            return None;
        }
        let idx = self.origins.partition_point(|origin| origin.range.end <= self.byte);
        let origin = self.origins.get(idx)?;
        let file = self.files.get(origin.file).map_or("", String::as_str);
        origin.range.contains(&self.byte).then_some((origin, file))
    }

    /// Whether byte `at` of the current buffer is the first of the message in its packet.
    pub(in crate::tui::message) fn starts_packet(&self, at: usize) -> bool {
        let found = self.origins.binary_search_by_key(&at, |it| it.range.start);
        self.buffer() == BufferId::FRAME && found.is_ok()
    }

    /// The number of the packet in which the message starts.
    pub(crate) fn first_packet(&self) -> Option<u64> {
        Some(self.origins.first()?.packet)
    }

    /// Whether the capture was merged from several files.
    pub(crate) fn has_several_files(&self) -> bool {
        self.files.len() > 1
    }

    pub(crate) fn wording(&self) -> Wording {
        if self.is_unmodified() { self.unedited_wording } else { Wording::Counted }
    }

    /// Whether a section occurs in the current buffer.
    pub(crate) fn has_section(&self, section: Section) -> bool {
        self.leaves.has(self.buffer(), section)
    }

    /// The node on each row of the tree.
    pub(crate) fn rows(&self) -> &[NodeId] {
        self.folding.rows()
    }

    pub(crate) fn is_unfolded(&self, id: NodeId) -> bool {
        self.folding.is_unfolded(id)
    }

    /// Whether some bytes of the message were not captured.
    pub(crate) fn has_holes(&self) -> bool {
        self.tree.has_gaps()
    }

    pub(crate) fn has_children(&self, id: NodeId) -> bool {
        self.tree.deferred(id).is_some()
            || self.tree.children(id).any(|child| self.folding.is_listed(&self.tree, child))
    }

    /// Whether node `id` is the root or the body, which the title of the tree names.
    pub(in crate::tui::message) fn is_whole(&self, id: NodeId) -> bool {
        let shape = self.tree.node(id).map(|node| node.shape);
        self.tree.parent(id).is_none_or(|parent| {
            parent == NodeId::ROOT && matches!(shape, Some(Shape::Body { .. }))
        })
    }

    /// The name of the body structure, which messages must share for their nodes to correspond.
    pub(crate) fn kind(&self) -> &'static str {
        let is_body = |id: &NodeId| {
            let node = self.tree.node(*id);
            node.is_some_and(|node| matches!(node.shape, Shape::Body { .. }))
        };
        let body = self.tree.children(NodeId::ROOT).find(is_body);
        let node = self.tree.node(body.unwrap_or(NodeId::ROOT));
        node.map_or("", |node| node.name)
    }

    /// Whether the matches of `pattern` are known.
    pub(crate) fn has_matches_for(&self, pattern: &Pattern) -> bool {
        self.matches.as_ref().is_some_and(|(known, _)| known == pattern)
    }

    pub(crate) fn set_matches(&mut self, pattern: Pattern, spans: Vec<Span>) {
        self.matches = Some((pattern, spans));
    }

    /// The field with this path or, failing that, the first whose path contains it. Ignores case.
    pub(crate) fn find_field(&self, path: &str) -> Option<NodeId> {
        let wanted = path.to_lowercase();
        let path_of = |id| self.tree.path(id).to_lowercase();
        let exact = self.tree.nodes().find(|&id| path_of(id) == wanted);
        exact.or_else(|| self.tree.nodes().find(|&id| path_of(id).contains(&wanted)))
    }

    /// Moves the tree cursor by `rows`.
    pub(crate) fn move_cursor(&mut self, rows: isize) {
        self.select_row(self.cursor.saturating_add_signed(rows));
    }

    /// Moves the tree cursor to `row`, or to the last row.
    pub(crate) fn select_row(&mut self, row: usize) {
        self.cursor = row.min(self.rows().len().saturating_sub(1));
        self.byte = self.span().at;
        self.anchor = None;
        self.follows_byte = false;
        self.is_at_start = false;
    }

    /// Moves the grid cursor to `at` in the current buffer and selects the innermost node there.
    pub(crate) fn select_byte(&mut self, at: usize) {
        let at = at.min(self.buffer_len().saturating_sub(1));
        if self.buffer() == BufferId::FRAME {
            self.open_address(Span::new(BufferId::FRAME, at, at));
        }
        if let Some(id) = self.leaves.at(&self.tree, self.buffer(), at) {
            self.select(id);
        }
        self.byte = at;
        self.follows_byte = true;
    }

    /// Selects and centres the innermost node at an address in any buffer.
    pub(crate) fn select_in(&mut self, buffer: BufferId, at: usize) {
        let Some(Span { buffer, at, .. }) = self.open_address(Span::new(buffer, at, at)) else {
            return;
        };
        if let Some(id) = self.leaves.at(&self.tree, buffer, at) {
            self.select(id);
            (self.byte, self.is_centring) = (at, true);
        }
    }

    /// Selects a node, unfolding its ancestors.
    pub(crate) fn select(&mut self, id: NodeId) {
        self.folding.reveal(&self.tree, id);
        self.select_row(self.folding.row_of(&self.tree, id));
    }

    /// Folds or unfolds the selected node.
    pub(crate) fn toggle(&mut self) {
        let id = self.selected();
        if !self.unfold_node(id) {
            self.folding.fold(&self.tree, id);
        }
    }

    /// Unfolds the selected node or, if it is already unfolded, selects its first child.
    pub(crate) fn unfold(&mut self) {
        let id = self.selected();
        if self.has_children(id) && !self.unfold_node(id) {
            self.select_row(self.cursor + 1);
        }
    }

    /// Unfolds a node and returns whether it was folded.
    fn unfold_node(&mut self, id: NodeId) -> bool {
        let was_folded = !self.is_unfolded(id);
        let id = self.open_batch(id);
        self.folding.unfold(&self.tree, id);
        was_folded
    }

    /// Folds the selected node or, if it is folded or a leaf, selects its parent.
    pub(crate) fn fold(&mut self) {
        let id = self.selected();
        if self.has_children(id) && self.folding.fold(&self.tree, id) {
            return;
        }
        if let Some(parent) = self.tree.parent(id) {
            self.select(parent);
        }
    }

    /// Unfolds everything or, if nothing is folded, folds everything below the body.
    /// Returns false if some batches stay folded, because they exceed the budget.
    pub(crate) fn toggle_all(&mut self) -> bool {
        let is_at_limit =
            |id| self.folding.mode() == FoldMode::Unfolded && self.tree.deferred(id).is_some();
        let is_open =
            |&id: &NodeId| self.is_unfolded(id) || !self.has_children(id) || is_at_limit(id);
        let mode =
            if self.rows().iter().all(is_open) { FoldMode::Folded } else { FoldMode::Unfolded };
        if mode == FoldMode::Unfolded {
            self.open_batches_from_cursor();
        }
        let id = self.selected();
        self.folding.reset(&self.tree, mode);
        self.select_row(self.folding.row_of(&self.tree, id));
        mode == FoldMode::Folded || self.tree.deferred_batches().next().is_none()
    }

    /// Whether the user has moved the cursor to a field other than an error since the last call.
    pub(in crate::tui::message) fn take_field_choice(&mut self) -> bool {
        let id = self.selected();
        std::mem::replace(&mut self.placed, id) != id
            && !self.leaves.is_error(id)
            && !self.is_faulty(id)
    }

    /// The name of the message's API; empty for other data.
    pub(in crate::tui::message) fn api_name(&self) -> String {
        let api = self.decoded.as_ref().map(|decoded| decoded.api.to_string());
        api.unwrap_or_default()
    }

    /// The problem most recently jumped to, while the cursor is still on it.
    pub(crate) fn current_problem(&self) -> Option<&NodeProblem> {
        let found = self.tree.problems().get(self.problem?)?;
        (self.place_of(found) == (self.selected(), self.byte)).then_some(found)
    }

    pub(in crate::tui::message) fn body(&self) -> Option<NodeId> {
        self.tree.nodes().find(|&id| {
            let node = self.tree.node(id);
            node.is_some_and(|node| matches!(node.shape, Shape::Body { .. }))
        })
    }

    /// Selects a node as the place where reading starts.
    pub(in crate::tui::message) fn start_at(&mut self, id: NodeId) {
        self.select(id);
        self.is_at_start = true;
    }

    /// Whether the cursor is still on a struct or array on which the message has opened.
    pub(in crate::tui::message) fn is_at_opening_struct(&self) -> bool {
        let id = self.selected();
        self.is_at_start && self.tree.value(id).is_none() && !self.is_payload(id)
    }

    /// Whether node `id` is a key or value that an application wrote.
    pub(in crate::tui::message) fn is_payload(&self, id: NodeId) -> bool {
        self.tree.node(id).is_some_and(|node| node.role == Role::Payload)
    }

    /// The bytes that the grid marks. Those of a whole paste or layout would all be marked.
    pub(in crate::tui::message) fn marked_span(&self) -> Option<Span> {
        if self.is_standalone && self.selected() == NodeId::ROOT {
            return self.range();
        }
        Some(self.range().or_else(|| self.match_at_cursor()).unwrap_or_else(|| self.span()))
    }

    /// Whether the message has a fault or an error code.
    pub(crate) fn has_problems(&self) -> bool {
        !self.tree.problems().is_empty()
            || !self.leaves.errors_in(&self.tree, NodeId::ROOT).is_empty()
    }

    /// The text or bytes that a search matched at the cursor, if a leaf is selected.
    fn match_at_cursor(&self) -> Option<Span> {
        let (_, spans) = self.matches.as_ref().filter(|(pattern, _)| !pattern.is_field())?;
        let cursor = self.cursor_address();
        let found =
            spans.binary_search_by_key(&(cursor.buffer, cursor.at), |it| (it.buffer, it.at));
        self.tree.resolve(*spans.get(found.ok()?)?).filter(|_| !self.has_children(self.selected()))
    }
}

#[cfg(test)]
mod tests {
    use crate::tui::message::tests::open;

    #[test]
    fn folding_all_selects_the_visible_ancestor() {
        let mut message = open(200);
        message.toggle_all();
        assert_eq!(message.rows().len(), message.tree.len());
        message.select_row(message.tree.len() - 1);
        message.toggle_all();
        assert_eq!(message.cursor, message.rows().len() - 1);
        assert!(message.rows().len() < 10);
    }
}
