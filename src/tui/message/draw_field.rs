//! Draws the type, whole value and description of the selected field beside the grid.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Modifier, Style},
};
use unicode_width::UnicodeWidthChar;

use super::{
    open_message::OpenMessage,
    value_cell::{ValueCell, whole_characters},
};
use crate::analysis::model::{Truncation, escape, full_meaning, hex, is_quoted, node_text};
use crate::message::tree::NodeId;
use crate::output::render::{cut_to_width, wrap};
use crate::protocol::event::{Prefix, Role, Value};
use crate::protocol::wire::Span;
use crate::tui::{
    keys::Action,
    widgets::{DrawContext, text_at},
};

pub(super) fn draw(ui: DrawContext<'_>, message: &OpenMessage, area: Rect, buffer: &mut Buffer) {
    let (tree, id) = (&message.tree, message.selected());
    if area.is_empty() {
        return;
    }
    let Some(text) = node_text(tree, id, message.wording(), Truncation::Short) else {
        return;
    };
    let (width, height) = (usize::from(area.width), usize::from(area.height) - 1);
    let section = tree.node(id).map(|node| node.section).unwrap_or_default();
    let style = ui.theme.section(section).add_modifier(Modifier::BOLD);
    let x = text_at(buffer, area, 0, 0, &cut_to_width(&text.name, width), style) + 2;
    let ty = cut_to_width(&text.ty, width.saturating_sub(x.into()));
    text_at(buffer, area, x, 0, &ty, ui.theme.dim());

    let cell = ValueCell::new(message, id, text.value.as_deref());
    let value = content(message, id, width * height).unwrap_or_else(|| cell.text(usize::MAX));
    let mut value = break_anywhere(&value, width);
    let mut meaning = wrap(
        &full_meaning(tree, id, message.wording()).unwrap_or_default(),
        width,
    );
    // If both are long, they share the lines.
    let more = format!("… {} more", ui.keymap.name_of(Action::Whole));
    let n_lines = height.saturating_sub(meaning.len()).max(height.div_ceil(2));
    shorten(&mut value, n_lines, width, &more);
    shorten(&mut meaning, height - value.len(), width, &more);
    let style = match cell.has_error {
        true => ui.theme.error(),
        false => Style::new(),
    };
    let value = value.iter().map(|line| (line, style));
    let meaning = meaning.iter().map(|line| (line, ui.theme.dim()));
    for (y, (line, style)) in (1..).zip(value.chain(meaning)) {
        text_at(buffer, area, 0, y, line, style);
    }
}

/// The text or bytes in node `id`, if it has any, of which at least `n_cells` cells are returned.
fn content(message: &OpenMessage, id: NodeId, n_cells: usize) -> Option<String> {
    let tree = &message.tree;
    let span = tree.value_span(id);
    let is_data = tree.text_or_bytes(id).is_some() || tree.node(id)?.role == Role::Payload;
    if !is_data || span.len == 0 || tree.is_hidden(id) || tree.overlaps_gap(span) {
        return None;
    }
    // A character has at most four bytes.
    let len = span.len.min(4 * (n_cells + 1));
    let masked = tree.masked(Span { len, ..span });
    let text = match len < span.len {
        true => whole_characters(&masked),
        false => &masked,
    };
    match tree.value(id) {
        // The text of a JSON string or a number is not its bytes.
        Some(Value::String(text, _)) => {
            let start = text.get(..4 * (n_cells + 1)).map_or(text, whole_characters);
            Some(format!("\"{}\"", escape(start)))
        }
        None if is_quoted(Value::Bytes(text, Prefix::Varint)) => {
            Some(escape(text).replace("\\\"", "\""))
        }
        None => None,
        Some(value) if is_quoted(value) => Some(format!("\"{}\"", escape(text))),
        Some(_) => Some(format!("0x{}", hex(&masked))),
    }
}

fn break_anywhere(text: &str, width: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    let mut used = 0;
    for c in text.chars() {
        let cells = c.width().unwrap_or(0);
        match lines.last_mut() {
            Some(line) if used + cells <= width => line.push(c),
            _ => {
                lines.push(c.into());
                used = 0;
            }
        }
        used += cells;
    }
    lines
}

/// Keeps `n_lines` lines, and ends the last with `more` if there were others.
fn shorten(lines: &mut Vec<String>, n_lines: usize, width: usize, more: &str) {
    if lines.len() <= n_lines {
        return;
    }
    lines.truncate(n_lines);
    if let Some(last) = lines.last_mut() {
        let start = cut_to_width(last, width.saturating_sub(more.chars().count()));
        *last = format!("{}{more}", start.trim_end_matches('…'));
    }
}
