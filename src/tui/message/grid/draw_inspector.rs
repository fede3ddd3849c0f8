//! Draws the data inspector. It reads a selected range from its first byte, and marks the types of
//! exactly that width.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Modifier, Style},
    widgets::{Clear, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::inspector::inspect;
use crate::output::render::{GridByte, cut_to_width};
use crate::tui::message::open::open_message::OpenMessage;
use crate::tui::widgets::{DrawContext, add_to_title, draw_title, text_at};

/// Number of bytes inspected, which is enough for any type.
const MAX_BYTES: usize = 64;

/// The columns at which the value starts, and the value in the other byte order.
const VALUE_X: usize = 11;
const MIN_SWAPPED_X: usize = 23;
const MAX_SWAPPED_X: usize = 33;

/// The width of the lowest int64.
const SWAPPED_WIDTH: usize = 20;

pub(in crate::tui::message) fn draw(
    ui: DrawContext<'_>,
    message: &OpenMessage,
    area: Rect,
    buffer: &mut Buffer,
) {
    let area = area.intersection(buffer.area);
    if area.is_empty() {
        return;
    }
    Clear.render(area, buffer);
    let range = message.range();
    let at = range.map_or(message.byte, |range| range.at);
    draw_title(ui.theme, false, &format!("at {}", message.offset_label(at)), area, buffer);
    text_at(buffer, area, 0, 0, "┌", ui.theme.faint());
    let width = usize::from(area.width);
    let swapped_x = width.saturating_sub(SWAPPED_WIDTH).clamp(MIN_SWAPPED_X, MAX_SWAPPED_X);
    add_to_title(buffer, area, swapped_x as u16 - 1, " swapped", ui.theme.title(false));
    // Stop at a hidden secret or at uncaptured bytes, so that no value includes them.
    let bytes = message.grid_bytes(at, MAX_BYTES).into_iter();
    let shown = Vec::from_iter(bytes.map_while(GridByte::shown));
    for (y, entry) in (1..area.height).zip(inspect(&shown)) {
        if range.is_some_and(|range| entry.width == Some(range.len)) {
            text_at(buffer, area, 0, y, &format!("▸{}", entry.name), ui.theme.title(true));
        } else {
            text_at(buffer, area, 0, y, "│", ui.theme.faint());
            text_at(buffer, area, 1, y, entry.name, ui.theme.dim());
        }
        // A long value uses the blank space after its name and that of the other byte order.
        let x = width.saturating_sub(entry.value.width()).clamp(entry.name.len() + 2, VALUE_X);
        let value = cut_to_width(&entry.value, width.saturating_sub(x));
        let bold = Style::new().add_modifier(Modifier::BOLD);
        let end = text_at(buffer, area, x as u16, y, &value, bold);
        let x = swapped_x.max(usize::from(end) + 1);
        let swapped = cut_to_width(&entry.swapped, width.saturating_sub(x));
        text_at(buffer, area, x as u16, y, &swapped, Style::new());
    }
}
