//! Remembers the view state and edits of messages that have been closed.

use std::collections::HashMap;

use super::{edit_buffer::EditBuffer, open_message::OpenMessage, view_state::ViewState};

use crate::message::annotate::Interpretation;
use crate::tui::Side;

/// Identifies a captured message by exchange index and side.
pub(crate) type MessageId = (usize, Side);

#[derive(Debug, Default)]
pub(in crate::tui::message) struct MessageCache {
    /// The last view state of each message type.
    view_states: HashMap<&'static str, ViewState>,
    /// The edits of captured messages that are not open.
    edits: HashMap<MessageId, (EditBuffer, Interpretation)>,
}

impl MessageCache {
    /// Keeps the view state and edits of a captured message.
    pub(in crate::tui::message) fn store(&mut self, id: MessageId, mut message: OpenMessage) {
        self.store_view_state(&message);
        if let Some(edits) = message.take_edits() {
            self.edits.insert(id, edits);
        }
    }

    pub(in crate::tui::message) fn store_view_state(&mut self, message: &OpenMessage) {
        if message.offered != Some(message.selected()) {
            self.view_states.insert(message.kind(), ViewState::of(message));
        }
    }

    /// Applies the view state of the last message of the same type.
    pub(in crate::tui::message) fn restore_view_state(&self, message: &mut OpenMessage) {
        if let Some(state) = self.view_states.get(message.kind()) {
            state.apply(message);
        }
        message.placed = message.selected();
    }

    /// Moves the stored edits of `id` into `message`. Returns whether there were any that apply.
    pub(in crate::tui::message) fn restore_edits(
        &mut self,
        id: MessageId,
        message: Option<&mut OpenMessage>,
    ) -> bool {
        let edits = self.edits.remove(&id);
        message.zip(edits).is_some_and(|(message, edits)| message.restore_edits(edits))
    }

    pub(in crate::tui::message) fn has_edits(&self) -> bool {
        self.edits.values().any(|(buffer, _)| buffer.is_changed())
    }
}
