//! Edit mode and "decode as" in the active pane. After a change, the caller must have the message
//! decoded again.

use ratatui::crossterm::event::KeyEvent;

use super::{
    grid::hex_editor::EditCursor,
    open::{cache::MessageId, decode_as::decode_as, open_message::OpenMessage},
    panes::MessagePanes,
};
use crate::message::annotate::Interpretation;
use crate::tui::{DecodedMessage, PasteRequest, keys::Action};

impl MessagePanes {
    pub(crate) fn is_editing(&self) -> bool {
        self.edit_cursor.is_some()
    }

    /// Enters edit mode if possible. Returns the reason if not, or else any caveat.
    pub(crate) fn start_editing(&mut self) -> Option<&'static str> {
        let message = self.active.as_mut()?;
        message.leave_start_for_frame();
        if let Err(reason) = message.check_editable() {
            return Some(reason);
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
    pub(crate) fn decode_as(&mut self, line: &str) -> Result<Option<PasteRequest>, String> {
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
        if let Some(message) = message.filter(|message| message.raw_frame() == bytes) {
            let DecodedMessage { mut tree, decoded, .. } = decoded;
            if *message.interpretation() != Interpretation::Captured {
                tree.show_strict();
            }
            let unedited = message.unedited.clone().filter(|_| message.is_unmodified());
            let (tree, decoded) = unedited.unwrap_or_else(|| (tree.into_shown().into(), decoded));
            message.replace_tree(tree, decoded, secrecy);
        }
    }

    /// Whether any captured message has edited bytes, or an open paste is unsaved.
    pub(crate) fn has_edits(&self) -> bool {
        let other = self.other.as_ref().and_then(|(_, message)| message.as_ref());
        let is_lost =
            if self.active_id.is_some() { OpenMessage::is_edited } else { OpenMessage::is_unsaved };
        self.active.iter().chain(other).any(is_lost) || self.cache.has_edits()
    }
}
