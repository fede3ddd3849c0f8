//! A range of bytes that is selected in the grid, regardless of fields.
//!
//! It reaches from an anchor to the cursor, and includes both. Any other move of the cursor ends it.

use ratatui::layout::{Position, Rect};

use super::{grid::draw_grid, open::open_message::OpenMessage, panes::MessagePanes};
use crate::protocol::wire::Span;
use crate::tui::keys::Arrow;

impl OpenMessage {
    pub(crate) fn range(&self) -> Option<Span> {
        let anchor = self.anchor?;
        Some(Span::new(self.buffer(), anchor.min(self.byte), anchor.max(self.byte) + 1))
    }

    /// The bytes of the range or, without one, of the selected field.
    pub(crate) fn selection(&self) -> Span {
        self.range().unwrap_or_else(|| self.span())
    }

    /// Starts or extends the range with a move of the grid cursor.
    fn extend_range(&mut self, move_cursor: impl FnOnce(&mut OpenMessage)) {
        // The cursor of an empty field can lie just past the last byte.
        let last = self.buffer_len().checked_sub(1);
        let anchor = last.map(|last| self.anchor.unwrap_or(self.byte).min(last));
        move_cursor(self);
        self.anchor = anchor;
    }
}

impl MessagePanes {
    /// Extends the range by one byte or row of a grid that occupies `area`.
    pub(crate) fn extend_range(&mut self, arrow: Arrow, area: Rect) {
        let Some(message) = self.message_mut() else {
            return;
        };
        message.extend_range(|message| match arrow {
            Arrow::Left => message.select_byte(message.byte.saturating_sub(1)),
            Arrow::Right => message.select_byte(message.byte + 1),
            Arrow::Up => draw_grid::move_cursor(message, area, -1),
            Arrow::Down => draw_grid::move_cursor(message, area, 1),
        });
    }

    /// Whether a grid that occupies `area` shows a byte at `at`.
    pub(crate) fn has_byte_at(&self, area: Rect, at: Position) -> bool {
        self.message().is_some_and(|message| draw_grid::byte_at(message, area, at).is_some())
    }

    /// Extends the range to the pointer, which may have left the grid.
    pub(crate) fn drag_range(&mut self, area: Rect, at: Position) {
        let Some(message) = self.message_mut() else {
            return;
        };
        let byte = draw_grid::nearest_byte(message, area, at);
        // A click that slips within its byte stays a click.
        if byte != message.byte {
            message.extend_range(|message| message.select_byte(byte));
        }
    }

    pub(crate) fn clear_range(&mut self) {
        if let Some(message) = self.message_mut() {
            message.anchor = None;
        }
    }
}
