//! The state of the message panes: which messages are open or being loaded.
//!
//! When request and response are side by side, the *active* one is the one that the keys and the
//! status line apply to. Switching sides swaps it with the other.

use ratatui::layout::{Position, Rect};

use super::{
    grid::{draw_grid, hex_editor::EditCursor},
    open::{
        cache::{MessageCache, MessageId},
        folding::FoldMode,
        open_message::OpenMessage,
        pending_jump::PendingJump,
        side_choice::SideChoice,
    },
    tree::{tree_options::TreeOptions, tree_window::TreeWindow},
};
use crate::message::tree::{NodeId, Secrecy};
use crate::protocol::wire::Span;
use crate::tui::{DecodedMessage, Pane, Row, Side, Step, keys::Action, layout::Areas};

/// The tree and grid panes. Methods that return a `&'static str` return a notice for the user.
#[derive(Debug, Default)]
pub(crate) struct MessagePanes {
    pub choice: SideChoice,
    pub tree_options: TreeOptions,
    pub(super) active: Option<OpenMessage>,
    /// The identity of `active`, even after it has been invalidated; `None` for a pasted message.
    pub active_id: Option<MessageId>,
    /// The captured message that is loaded and up to date, or known not to have been captured.
    pub(super) loaded: Option<MessageId>,
    /// The message most recently requested for the active pane.
    requested: Option<MessageId>,
    /// The exchange's list row at the time of loading. If the row changes, so has the exchange.
    loaded_row: Option<Row>,
    /// The second message of a side-by-side pair; the inner `None` means it was not captured.
    pub(super) other: Option<(MessageId, Option<OpenMessage>)>,
    /// The place of the active message, if the pair is not an exchange.
    pub(super) pair_side: Side,
    /// Whether `other` must be loaded again.
    is_other_stale: bool,
    requested_other: Option<MessageId>,
    pending: PendingJump,
    pub(super) cache: MessageCache,
    /// Set in edit mode.
    pub(super) edit_cursor: Option<EditCursor>,
    pub(super) secrecy: Secrecy,
}

// Loading and closing messages.
impl MessagePanes {
    /// The active message.
    pub(crate) fn message(&self) -> Option<&OpenMessage> {
        self.active.as_ref()
    }

    pub(crate) fn message_mut(&mut self) -> Option<&mut OpenMessage> {
        self.active.as_mut()
    }

    /// The inactive message of a pair.
    pub(super) fn other_mut(&mut self) -> Option<&mut OpenMessage> {
        self.other.as_mut()?.1.as_mut()
    }

    /// The open message with this identity, on either side.
    pub(crate) fn find_mut(&mut self, id: MessageId) -> Option<&mut OpenMessage> {
        match &mut self.other {
            _ if self.loaded == Some(id) => self.active.as_mut(),
            Some((other_id, message)) if *other_id == id => message.as_mut(),
            _ => None,
        }
    }

    /// Removes the marks of a search.
    pub(crate) fn clear_matches(&mut self) {
        let other = self.other.as_mut().and_then(|(_, message)| message.as_mut());
        for message in self.active.as_mut().into_iter().chain(other) {
            message.matches = None;
        }
    }

    /// The captured messages on the screen, active one first.
    pub(crate) fn visible(
        &self,
        is_paired: bool,
    ) -> impl Iterator<Item = (MessageId, &OpenMessage)> {
        let other = self.other.as_ref().filter(|_| is_paired);
        let other = other.and_then(|(id, message)| Some((*id, message.as_ref()?)));
        self.loaded.zip(self.message()).into_iter().chain(other)
    }

    pub(crate) fn loaded(&self) -> Option<MessageId> {
        self.loaded
    }

    pub(crate) fn active_side(&self) -> Side {
        self.active_id.map_or(self.pair_side, |(_, side)| side)
    }

    /// The next message to load so that `wanted`, and its other side if paired, are shown.
    pub(crate) fn next_request(
        &mut self,
        wanted: Option<MessageId>,
        is_paired: bool,
    ) -> Option<MessageId> {
        if wanted.is_some() && self.loaded != wanted && self.requested != wanted {
            self.requested = wanted;
            // The worker thread drops a pending request when it gets a new one.
            self.requested_other = None;
            return wanted;
        }
        if !is_paired || self.loaded != wanted {
            return None;
        }
        let other = self.other_side_id();
        if other.is_some_and(|id| self.is_other(id)) || self.requested_other == other {
            return None;
        }
        // This request supersedes any other.
        (self.requested, self.requested_other) = (wanted, Some(other?));
        other
    }

    /// Whether `id` is the inactive message, and up to date.
    fn is_other(&self, id: MessageId) -> bool {
        !self.is_other_stale && self.other.as_ref().is_some_and(|(other, _)| *other == id)
    }

    /// The other side of the loaded exchange.
    pub(crate) fn other_side_id(&self) -> Option<MessageId> {
        self.loaded.map(|(idx, side)| (idx, side.other()))
    }

    /// Forgets a request whose result arrived after the selection had moved on.
    pub(crate) fn discard_request(&mut self, id: MessageId) {
        self.requested.take_if(|requested| *requested == id);
        self.requested_other.take_if(|requested| *requested == id);
    }

    /// Makes a captured message the active one. Returns whether it has edits to be decoded.
    pub(crate) fn open(
        &mut self,
        id: MessageId,
        decoded: Option<DecodedMessage>,
        row: Option<&Row>,
    ) -> bool {
        if matches!(self.other, Some(((_, side), _)) if side == id.1) {
            // The sides change places. The old message stays until its replacement has loaded.
            self.close_other();
            let previous = self.active_id.take_if(|(_, side)| *side != id.1);
            self.other = previous.map(|previous| (previous, self.active.take()));
        }
        self.close();
        self.choice.arrive_at(id.0);
        (self.loaded, self.requested, self.active_id) = (Some(id), Some(id), Some(id));
        self.loaded_row = row.cloned();
        if id.1 == Side::Request && decoded.as_ref().is_some_and(|it| it.tree.problems().is_empty())
        {
            self.choice.valid_request = Some(id.0);
        }
        self.active = decoded.map(|decoded| self.prepare_captured(id, decoded));
        let has_edits = self.cache.restore_edits(id, self.active.as_mut());
        self.apply_pending_jump();
        has_edits
    }

    /// Shows a captured message next to the active one. Returns it if it has edits to be decoded.
    pub(crate) fn open_other(
        &mut self,
        id: MessageId,
        decoded: Option<DecodedMessage>,
    ) -> Option<&OpenMessage> {
        (self.requested_other, self.is_other_stale) = (None, false);
        self.close_other();
        let mut message = decoded.map(|decoded| self.prepare_captured(id, decoded));
        let has_edits = self.cache.restore_edits(id, message.as_mut());
        let (_, message) = self.other.insert((id, message));
        message.as_ref().filter(|_| has_edits)
    }

    fn close_other(&mut self) {
        if let Some((id, Some(message))) = self.other.take() {
            self.cache.store(id, message);
        }
    }

    /// Like [`Self::prepare`], and selects the first of these that the message has: the field that the
    /// user chose for its API, a fault, an error code, a record, and a topic or partition.
    fn prepare_captured(&self, (_, side): MessageId, decoded: DecodedMessage) -> OpenMessage {
        let mut message = self.prepare(decoded);
        message.find_subject();
        let lacks_field = message.offered.is_some();
        if self.choice.has_field(&message.api_name()) && !lacks_field && !message.is_at_start {
            return message;
        }
        if message.select_blamed() || side == Side::Response && message.select_first_error() {
            return message;
        }
        // The row of a stored batch describes its header.
        if message.body().is_some() {
            message.start_at_first_record();
        }
        if lacks_field {
            message.offered = Some(message.selected());
        }
        message
    }

    /// Makes a pasted message the active one.
    pub(crate) fn open_pasted(&mut self, message: Option<OpenMessage>) {
        self.active = message;
        self.invalidate();
        self.apply_pending_jump();
    }

    /// Wraps a message for display, with the view state of the last message of its type.
    pub(crate) fn prepare(&self, decoded: DecodedMessage) -> OpenMessage {
        let mut message = OpenMessage::new(decoded);
        message.set_secrecy(self.secrecy);
        self.cache.restore_view_state(&mut message);
        message
    }

    /// Like [`Self::prepare`], for a message that is read from its root, or from its fault.
    pub(crate) fn prepare_pasted(&self, decoded: DecodedMessage) -> OpenMessage {
        let mut message = self.prepare(decoded);
        message.is_standalone = true;
        if message.is_at_start || message.tree.root_cause().is_some() {
            message.select_blamed_or_root();
        }
        message
    }

    /// Like [`Self::prepare`], for a message that is read from its root, with no field folded.
    pub(crate) fn prepare_unfolded(&self, decoded: DecodedMessage) -> OpenMessage {
        let mut message = OpenMessage::new(decoded);
        message.set_secrecy(self.secrecy);
        message.is_standalone = true;
        message.folding.reset(&message.tree, FoldMode::Unfolded);
        message.start_at(NodeId::ROOT);
        message
    }

    /// Closes the active captured message, remembering its view state and edits.
    pub(crate) fn close(&mut self) {
        self.edit_cursor = None;
        if let (Some(message), Some(id)) = (self.active.take(), self.active_id.take()) {
            self.cache.store(id, message);
        }
    }

    /// Closes the active pasted message and returns it, so that the caller can keep its edits.
    pub(crate) fn take_pasted(&mut self) -> Option<OpenMessage> {
        (self.edit_cursor, self.active_id) = (None, None);
        let message = self.active.take()?;
        self.cache.store_view_state(&message);
        Some(message)
    }

    /// Empties the panes when there is no exchange to show.
    pub(crate) fn clear(&mut self) {
        self.close();
        self.close_other();
        self.active = None;
        self.invalidate();
    }

    /// Makes the selected exchange load again.
    pub(crate) fn invalidate(&mut self) {
        (self.loaded, self.requested, self.requested_other) = (None, None, None);
        self.is_other_stale = true;
    }

    /// Reloads exchange `idx` if its row has changed, as when its response has just been indexed.
    pub(crate) fn check_row(&mut self, idx: usize, row: &Row) {
        if self.loaded.is_some_and(|(loaded, _)| loaded == idx)
            && self.loaded_row.get_or_insert_with(|| row.clone()) != row
        {
            self.invalidate();
        }
    }

    /// Swaps the two messages of a pair if the inactive one is `id`.
    pub(crate) fn activate_other(&mut self, id: MessageId) {
        if self.other_side_id() == Some(id)
            && self.is_other(id)
            && let Some((other_id, other)) = &mut self.other
        {
            std::mem::swap(&mut self.active, other);
            other_id.1 = other_id.1.other();
            (self.loaded, self.requested, self.active_id) = (Some(id), Some(id), Some(id));
            self.edit_cursor = None;
            self.apply_pending_jump();
        }
    }

    /// Notes a field that the user has selected in the `wanted` message, or makes that message the
    /// active one if it is already loaded as the other side.
    pub(crate) fn settle(&mut self, wanted: MessageId) {
        if self.loaded != Some(wanted) {
            self.activate_other(wanted);
        } else if self.active.as_mut().is_some_and(OpenMessage::take_field_choice) {
            self.choose_selected_field();
        }
    }

    /// Makes other exchanges of this API open on the selected field.
    pub(crate) fn choose_selected_field(&mut self) {
        if let (Some(id), Some(message)) = (self.loaded, &self.active) {
            self.choice.choose_field(id, message.api_name());
        }
    }

    /// Shows the error of failed exchange `idx`, unless the user has chosen a place within it.
    pub(crate) fn show_error(&mut self, idx: usize) {
        if self.choice.is_pinned(idx) {
            return;
        }
        self.choice.follow_errors();
        if let Some(response) = self.find_mut((idx, Side::Response)) {
            response.select_first_error();
        }
    }
}

// Navigation.
impl MessagePanes {
    /// Sets where the cursor goes in the next message that is opened.
    pub(crate) fn jump_on_open(&mut self, span: Option<Span>) {
        self.pending.span = span;
    }

    /// Makes the cursor go to the worst problem in the next message that is opened.
    pub(crate) fn jump_to_problem_on_open(&mut self) {
        self.pending.to_problem = true;
    }

    /// Selects the record with this ordinal in message `id`, now or once that has loaded.
    pub(crate) fn jump_to_record(&mut self, id: MessageId, ordinal: u32) {
        self.pending.record = Some((id, ordinal));
        if self.loaded == Some(id) {
            self.apply_pending_jump();
        }
    }

    /// Performs the pending jump in the active message.
    pub(crate) fn apply_pending_jump(&mut self) {
        self.pending.apply(self.loaded, self.active.as_mut());
    }

    /// Performs a folding, cursor or buffer action in `pane`.
    pub(crate) fn navigate(&mut self, action: Action, pane: Pane) -> Result<(), &'static str> {
        const NO_BUFFER: &str = "this message has no compressed data";
        let message = self.active.as_mut().ok_or("no message is open")?;
        match action {
            Action::Left if pane == Pane::Tree => message.fold(),
            Action::Right if pane == Pane::Tree => message.unfold(),
            Action::Left => message.select_byte(message.byte.saturating_sub(1)),
            Action::Right => message.select_byte(message.byte + 1),
            Action::Toggle => message.toggle(),
            Action::ToggleAll if !message.toggle_all() => {
                return Err(
                    "only the batches from the cursor on are unfolded, as many as fit in memory",
                );
            }
            Action::NextBuffer if !message.select_buffer(Step::Forward) => return Err(NO_BUFFER),
            Action::PreviousBuffer if !message.select_buffer(Step::Back) => return Err(NO_BUFFER),
            Action::ThroughCodec if !message.toggle_decompressed() => {
                return Err("no compressed data at the cursor");
            }
            _ => {}
        }
        Ok(())
    }

    /// Moves the cursor of the tree or the grid by `rows` rows of the screen.
    pub(crate) fn move_cursor(&mut self, pane: Pane, rows: isize, areas: &Areas) {
        match (pane, &mut self.active) {
            (Pane::Tree, Some(message)) => {
                let window = TreeWindow::new(&self.tree_options, message, areas.tree);
                message.move_cursor(window.rows_in(rows));
            }
            (Pane::Grid, Some(message)) => draw_grid::move_cursor(message, areas.grid, rows),
            _ => {}
        }
    }

    /// Moves the cursor of the inactive tree or grid, whichever is at `at`, by `rows`.
    pub(crate) fn move_other_cursor(&mut self, at: Position, rows: isize, areas: &Areas) {
        match self.other_mut() {
            Some(message) if areas.other.contains(at) => message.move_cursor(rows),
            Some(message) => draw_grid::move_cursor(message, areas.other_grid, rows),
            None => {}
        }
    }

    /// Selects the node or byte at `at` in `pane`. A double click in the tree toggles the node.
    pub(crate) fn click(&mut self, pane: Pane, area: Rect, at: Position, is_double: bool) {
        let Some(message) = &mut self.active else {
            return;
        };
        if pane == Pane::Grid {
            if let Some(byte) = draw_grid::byte_at(message, area, at) {
                message.select_byte(byte);
            }
        } else if let Some(id) = TreeWindow::new(&self.tree_options, message, area).node_at(at.y) {
            message.select(id);
            if is_double {
                message.toggle();
            }
        }
    }
}

// Secrets.
impl MessagePanes {
    pub(crate) fn secrecy(&self) -> Secrecy {
        self.secrecy
    }

    pub(crate) fn toggle_secrets(&mut self) -> &'static str {
        let (secrecy, notice) = match self.secrecy {
            Secrecy::Hide => (Secrecy::Show, "secrets are shown"),
            Secrecy::Show => (Secrecy::Hide, "secrets are hidden"),
        };
        self.secrecy = secrecy;
        let other = self.other.as_mut().and_then(|(_, message)| message.as_mut());
        for message in self.active.iter_mut().chain(other) {
            message.set_secrecy(secrecy);
        }
        notice
    }
}
