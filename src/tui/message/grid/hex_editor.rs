//! Edit mode: turns key presses into changes to a message's bytes.

use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use crate::tui::keys::Action;
use crate::tui::message::open::open_message::OpenMessage;

/// The part of the current byte that the next key press overwrites.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::tui::message) enum EditCursor {
    Hex(Digit),
    /// The whole byte, typed in the ASCII column.
    Text,
}

/// One of the two hex digits of a byte.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::tui::message) enum Digit {
    High,
    Low,
}

impl EditCursor {
    pub(in crate::tui::message) const START: EditCursor = EditCursor::Hex(Digit::High);

    /// Overwrites bytes with a typed character. Returns false if the key is not valid input here,
    /// in which case it may be a key binding.
    pub(in crate::tui::message) fn type_key(
        &mut self,
        event: KeyEvent,
        message: &mut OpenMessage,
    ) -> bool {
        let has_modifier = event.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT);
        let (KeyCode::Char(c), false) = (event.code, has_modifier) else {
            return false;
        };
        let EditCursor::Hex(digit) = self else {
            let mut utf8 = [0; 4];
            let bytes = c.encode_utf8(&mut utf8).as_bytes();
            message.overwrite(bytes);
            message.advance_cursor(bytes.len());
            return true;
        };
        let Some(value) = c.to_digit(16).and_then(|value| u8::try_from(value).ok()) else {
            return false;
        };
        let old = message.raw_frame().get(message.byte).copied().unwrap_or(0);
        *digit = match digit {
            Digit::High => {
                message.overwrite(&[value << 4 | old & 0x0f]);
                Digit::Low
            }
            Digit::Low => {
                message.overwrite(&[old & 0xf0 | value]);
                if let Some(edit) = &mut message.edit {
                    edit.merge_last_changes();
                }
                message.advance_cursor(1);
                Digit::High
            }
        };
        true
    }

    /// Performs an editing action and returns whether the bytes changed.
    pub(in crate::tui::message) fn perform(
        &mut self,
        action: Action,
        message: &mut OpenMessage,
    ) -> bool {
        match action {
            Action::InsertByte => message.insert_byte(),
            Action::AppendByte => message.append_byte(),
            Action::DeleteByte => message.delete_byte(),
            Action::DeleteBefore if message.byte > 0 => {
                message.byte -= 1;
                message.delete_byte();
            }
            _ => {
                let is_text = (*self == EditCursor::Text) != (action == Action::OtherColumn);
                *self = if is_text { EditCursor::Text } else { EditCursor::START };
                return false;
            }
        }
        true
    }
}
