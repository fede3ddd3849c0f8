//! Draws the data inspector.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Modifier, Style},
    widgets::{Clear, Widget},
};

use super::{inspector::inspect, open_message::OpenMessage};
use crate::output::render::cut_to_width;
use crate::tui::widgets::{DrawContext, text_at};

/// Number of bytes inspected, which is enough for any type.
const MAX_BYTES: usize = 64;

pub(super) fn draw(ui: DrawContext<'_>, message: &OpenMessage, area: Rect, buffer: &mut Buffer) {
    let area = area.intersection(buffer.area);
    if area.is_empty() {
        return;
    }
    Clear.render(area, buffer);
    let title = format!("▌at {}", message.offset_label());
    let row = Rect { height: 1, ..area };
    buffer.set_style(row, ui.theme.title(false));
    text_at(buffer, area, 0, 0, &title, ui.theme.title(false));
    text_at(buffer, area, 33, 0, "swapped", ui.theme.title(false));
    let from = message.byte;
    let bytes = message.bytes();
    let end = bytes.len().min(from.saturating_add(MAX_BYTES));
    // Stop at a hidden secret or at uncaptured bytes, so that no value includes them.
    let end = (from..end)
        .find(|&at| {
            message.tree.hides(message.buffer(), at)
                || message.tree.gap_at(message.buffer(), at).is_some()
        })
        .unwrap_or(end);
    let shown = bytes.get(from..end).unwrap_or_default();
    for (y, entry) in (1..area.height).zip(inspect(shown)) {
        text_at(buffer, area, 0, y, "│", ui.theme.faint());
        text_at(buffer, area, 1, y, entry.name, ui.theme.dim());
        let available = usize::from(area.width.saturating_sub(11));
        let width = match entry.swapped.is_empty() {
            true => available,
            false => 21,
        };
        let bold = Style::new().add_modifier(Modifier::BOLD);
        text_at(buffer, area, 11, y, &cut_to_width(&entry.value, width), bold);
        text_at(buffer, area, 33, y, &entry.swapped, Style::new());
    }
}
