//! The state of the message panes: which messages are open or being loaded.
//!
//! When request and response are side by side, the *active* one is the one that the grid and the
//! keys apply to. Switching sides swaps it with the other.

use ratatui::{
    buffer::Buffer,
    crossterm::event::KeyEvent,
    layout::{Position, Rect},
};

use super::{
    cache::{MessageCache, MessageId},
    decode_as::decode_as,
    draw_grid, draw_inspector,
    draw_tree::{self, TreeOptions, TreePane},
    hex_editor::EditCursor,
    open_message::OpenMessage,
    pending_jump::PendingJump,
};
use crate::{
    tree::Secrecy,
    tui::{
        DecodedMessage, Pane, Row, Side, Step,
        keys::Action,
        layout::{Areas, GRID_HEADER_ROWS, TREE_HEADER_ROWS},
        widgets::{DrawContext, scroll_to_show},
    },
    wire::{BufferId, Span},
};

/// Cells by which one key press scrolls the tree horizontally.
const HSCROLL_STEP: usize = 8;

/// The tree and grid panes. Methods that return a `&'static str` return a notice for the user.
#[derive(Debug, Default)]
pub(crate) struct MessagePanes {
    /// The side that the user prefers to see.
    pub side: Side,
    pub tree_options: TreeOptions,
    active: Option<OpenMessage>,
    /// The identity of `active`, even after it has been invalidated; `None` for a pasted message.
    active_id: Option<MessageId>,
    /// The captured message that is loaded and up to date, or known not to have been captured.
    loaded: Option<MessageId>,
    /// The message most recently requested for the active pane.
    requested: Option<MessageId>,
    /// The exchange's list row at the time of loading. If the row changes, so has the exchange.
    loaded_row: Option<Row>,
    /// The second message of a side-by-side pair; the inner `None` means it was not captured.
    other: Option<(MessageId, Option<OpenMessage>)>,
    requested_other: Option<MessageId>,
    pending: PendingJump,
    cache: MessageCache,
    /// Set in edit mode.
    edit_cursor: Option<EditCursor>,
    secrecy: Secrecy,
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
    pub(crate) fn other_mut(&mut self) -> Option<&mut OpenMessage> {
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
        self.loaded.map_or(self.side, |(_, side)| side)
    }

    /// The side to show for `row`: the preferred one, or the response if there is no request.
    pub(crate) fn side_for(&self, row: Option<&Row>) -> Side {
        match (self.side, row) {
            (Side::Request, Some(row)) if !row.has_request && row.has_response => Side::Response,
            (side, _) => side,
        }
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
        if !is_paired || self.loaded != self.requested {
            return None;
        }
        let other = self.other_side_id();
        if self.other.as_ref().map(|(id, _)| *id) == other || self.requested_other == other {
            return None;
        }
        self.requested_other = Some(other?);
        other
    }

    /// The other side of the loaded exchange.
    pub(crate) fn other_side_id(&self) -> Option<MessageId> {
        self.loaded.map(|(idx, side)| (idx, side.other()))
    }

    /// Forgets a request whose result arrived after the selection had moved on.
    pub(crate) fn discard_request(&mut self, id: MessageId) {
        self.requested.take_if(|requested| *requested == id);
    }

    /// Makes a captured message the active one. Returns whether it has edits to be decoded.
    pub(crate) fn open(
        &mut self,
        id: MessageId,
        decoded: Option<DecodedMessage>,
        row: Option<&Row>,
    ) -> bool {
        self.close();
        (self.loaded, self.requested, self.active_id) = (Some(id), Some(id), Some(id));
        self.loaded_row = row.cloned();
        self.active = decoded.map(|decoded| self.prepare(decoded));
        let has_edits = self.cache.restore_edits(id, self.active.as_mut());
        self.apply_pending_jump();
        has_edits
    }

    /// Shows a captured message next to the active one.
    pub(crate) fn open_other(&mut self, id: MessageId, decoded: Option<DecodedMessage>) {
        self.requested_other = None;
        if let Some((previous_id, Some(previous))) = self.other.take() {
            self.cache.store(previous_id, previous);
        }
        self.other = Some((id, decoded.map(|decoded| self.prepare(decoded))));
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
        self.active = None;
        self.invalidate();
    }

    /// Makes the selected exchange load again.
    pub(crate) fn invalidate(&mut self) {
        (self.loaded, self.requested) = (None, None);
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
        if let Some((other_id, other)) = self.other.as_mut().filter(|(other, _)| *other == id) {
            std::mem::swap(&mut self.active, other);
            other_id.1 = other_id.1.other();
            (self.loaded, self.requested, self.active_id) = (Some(id), Some(id), Some(id));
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
            Action::ToggleAll => message.toggle_all(),
            Action::NextBuffer if !message.select_buffer(Step::Forward) => return Err(NO_BUFFER),
            Action::PreviousBuffer if !message.select_buffer(Step::Back) => return Err(NO_BUFFER),
            Action::ThroughCodec if !message.toggle_decompressed() => {
                return Err("no compressed data at the cursor");
            }
            _ => {}
        }
        Ok(())
    }

    /// Moves the cursor of the tree or the grid by `rows`.
    pub(crate) fn move_cursor(&mut self, pane: Pane, rows: isize, areas: &Areas) {
        match (pane, &mut self.active) {
            (Pane::Tree, Some(message)) => message.move_cursor(rows),
            (Pane::Grid, Some(message)) => {
                let per_row = draw_grid::bytes_per_row(message, areas.grid);
                let bytes = rows.saturating_mul(per_row.cast_signed());
                message.select_byte(message.byte.saturating_add_signed(bytes));
            }
            _ => {}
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
        } else if let Some(row) = usize::from(at.y - area.y).checked_sub(TREE_HEADER_ROWS)
            && message.scroll + row < message.rows().len()
        {
            message.select_row(message.scroll + row);
            if is_double {
                message.toggle();
            }
        }
    }

    /// Scrolls the active or the other tree one step left (`by` < 0) or right. Returns false if
    /// all its lines fit.
    pub(crate) fn scroll_horizontally(
        &mut self,
        ui: DrawContext<'_>,
        areas: &Areas,
        is_other: bool,
        by: isize,
    ) -> bool {
        let (message, area) = match (is_other, &mut self.other) {
            (false, _) => (self.active.as_mut(), areas.tree),
            (true, other) => (other.as_mut().and_then(|(_, it)| it.as_mut()), areas.other),
        };
        let Some(message) = message else {
            return true;
        };
        let max = draw_tree::overflow(ui, &self.tree_options, message, area);
        message.hscroll = match by {
            ..0 => message.hscroll.min(max).saturating_sub(HSCROLL_STEP),
            _ => (message.hscroll + HSCROLL_STEP).min(max),
        };
        max > 0
    }

    /// Scrolls every pane so that its cursor is visible.
    pub(crate) fn scroll_to_cursor(&mut self, areas: &Areas) {
        let height = |area: Rect, header| usize::from(area.height).saturating_sub(header);
        if let Some(message) = &mut self.active {
            message.scroll_tree(height(areas.tree, TREE_HEADER_ROWS));
            let per_row = draw_grid::bytes_per_row(message, areas.grid);
            let (row, n_rows) = (
                message.byte / per_row,
                message.bytes().len().div_ceil(per_row),
            );
            let height = height(areas.grid, GRID_HEADER_ROWS);
            message.grid_scroll = scroll_to_show(message.grid_scroll, row, height, n_rows);
        }
        if let Some(message) = self.other_mut() {
            message.scroll_tree(height(areas.other, TREE_HEADER_ROWS));
        }
    }
}

// Editing. After a change, the caller must have the message decoded again.
impl MessagePanes {
    pub(crate) fn is_editing(&self) -> bool {
        self.edit_cursor.is_some()
    }

    /// Enters edit mode if possible. Returns the reason if not, or else any caveat.
    pub(crate) fn start_editing(&mut self) -> Option<&'static str> {
        let message = self.active.as_ref()?;
        if message.buffer() != BufferId::FRAME {
            return Some("decompressed data cannot be edited, only the message itself");
        }
        if message.has_holes() {
            return Some("this message cannot be edited because some bytes were not captured");
        }
        self.edit_cursor = Some(EditCursor::START);
        (!message.tree.hidden().is_empty()).then_some("secrets stay hidden while you edit them")
    }

    pub(crate) fn stop_editing(&mut self) {
        self.edit_cursor = None;
    }

    /// Types a character in edit mode. Returns false if the key is not valid input.
    pub(crate) fn type_key(&mut self, event: KeyEvent) -> bool {
        let target = self.edit_cursor.as_mut().zip(self.active.as_mut());
        target.is_some_and(|(cursor, message)| cursor.type_key(event, message))
    }

    /// Performs an action of edit mode and returns whether the bytes changed.
    pub(crate) fn edit(&mut self, action: Action) -> bool {
        match (&mut self.edit_cursor, &mut self.active) {
            (Some(cursor), Some(message)) if action != Action::EndEditing => {
                cursor.perform(action, message)
            }
            _ => {
                self.stop_editing();
                false
            }
        }
    }

    /// Gives the active message the interpretation that `line` describes, or returns text to paste.
    pub(crate) fn decode_as(&mut self, line: &str) -> Result<Option<String>, String> {
        let side = self.active_side();
        let message = self.active.as_mut().ok_or("no message is open")?;
        decode_as(message, line, side)
    }

    /// Shows the result of decoding `bytes` again, unless they have been edited since. `id` is
    /// `None` for a pasted message.
    pub(crate) fn set_redecoded(
        &mut self,
        id: Option<MessageId>,
        bytes: &[u8],
        decoded: DecodedMessage,
    ) {
        let secrecy = self.secrecy;
        let message = match id {
            Some(id) => self.find_mut(id),
            None => self.active.as_mut().filter(|_| self.loaded.is_none()),
        };
        if let Some(message) = message.filter(|message| message.frame() == bytes) {
            message.replace_tree(decoded.tree.into(), decoded.decoded, secrecy);
        }
    }

    /// Whether any open or captured message has edited bytes.
    pub(crate) fn has_edits(&self) -> bool {
        let other = self
            .other
            .as_ref()
            .and_then(|(_, message)| message.as_ref());
        self.active.iter().chain(other).any(OpenMessage::is_edited) || self.cache.has_edits()
    }
}

// Display.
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
        let other = self
            .other
            .as_mut()
            .and_then(|(_, message)| message.as_mut());
        for message in self.active.iter_mut().chain(other) {
            message.set_secrecy(secrecy);
        }
        notice
    }

    /// The width of a full grid for the active message.
    pub(crate) fn grid_width(&self) -> u16 {
        draw_grid::width(self.message().map_or(0, |message| message.bytes().len()))
    }

    /// Draws the trees and the grid. `side` is the side selected in the list.
    pub(crate) fn draw(
        &self,
        ui: DrawContext<'_>,
        side: Side,
        label: Option<&'static str>,
        has_selection: bool,
        areas: &Areas,
        buffer: &mut Buffer,
    ) {
        let active = TreePane {
            message: self.message(),
            options: &self.tree_options,
            side,
            is_active: true,
            label,
            is_loading: has_selection,
            is_loaded: self.loaded.is_some(),
        };
        draw_tree::draw(ui, &active, areas.tree, buffer);
        if let Some(((_, side), message)) = &self.other {
            let other = TreePane {
                message: message.as_ref(),
                side: *side,
                is_active: false,
                is_loaded: true,
                ..active
            };
            draw_tree::draw(ui, &other, areas.other, buffer);
        }
        draw_grid::draw(ui, self.message(), self.edit_cursor, areas.grid, buffer);
    }

    pub(crate) fn draw_inspector(&self, ui: DrawContext<'_>, area: Rect, buffer: &mut Buffer) {
        if let Some(message) = self.message() {
            draw_inspector::draw(ui, message, area, buffer);
        }
    }
}
