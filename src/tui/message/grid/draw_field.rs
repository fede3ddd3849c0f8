//! Draws the value of the selected field beside the grid, and its description unless its row has it.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Modifier, Style},
};

use crate::analysis::model::{Truncation, escape, full_meaning, hex, is_quoted, node_text};
use crate::message::tree::NodeId;
use crate::output::render::{EQUALS, Names, cut_to_width, wrap_anywhere};
use crate::protocol::event::{Prefix, Role, Value};
use crate::protocol::wire::Span;
use crate::tui::message::{
    open::open_message::OpenMessage,
    tree::value_cell::{ValueCell, whole_characters},
};
use crate::tui::{
    Pane,
    keys::Action,
    widgets::{DrawContext, draw_wrapped, json, text_at, wrapped_height},
};

/// The parts of the selected field that its row cuts or omits. The others are empty.
#[derive(Default)]
pub(crate) struct FieldText {
    pub value: String,
    pub meaning: String,
}

impl FieldText {
    /// What the `cells` of the row lack. The value is uncut for at least `n_cells` cells.
    pub(in crate::tui::message) fn beyond(
        message: &OpenMessage,
        cells: &[String],
        n_cells: usize,
    ) -> FieldText {
        let (tree, id) = (&message.tree, message.selected());
        let mut meaning = full_meaning(tree, id, message.wording()).unwrap_or_default();
        // `value of the record` only repeats the name.
        if message.is_payload(id) && tree.node(id).is_some_and(|it| it.about.starts_with(&meaning))
        {
            meaning.clear();
        }
        let [value, meaning] = [whole_value(message, n_cells), meaning].map(|text| {
            if cells.iter().any(|cell| shows(cell, &text)) { String::new() } else { text }
        });
        FieldText { value, meaning }
    }
}

/// Whether `cell` is `text`, or a value that starts with it.
fn shows(cell: &str, text: &str) -> bool {
    cell == text || cell.strip_prefix(EQUALS).is_some_and(|value| value.starts_with(text))
}

/// Returns the part of `area` that is left.
pub(in crate::tui::message) fn draw(
    ui: DrawContext<'_>,
    message: &OpenMessage,
    FieldText { mut value, meaning }: FieldText,
    area: Rect,
    buffer: &mut Buffer,
) -> Rect {
    let (tree, id) = (&message.tree, message.selected());
    // The row and the line below the grid state a fault.
    if (tree.value(id).is_some() || message.is_payload(id)) && tree.fault(id).is_none() {
        value = whole_value(message, area.area() as usize);
    }
    if area.is_empty() || value.is_empty() && meaning.is_empty() {
        return area;
    }
    let Some(text) = node_text(tree, id, message.wording(), Truncation::Short) else {
        return area;
    };
    let (width, height) = (usize::from(area.width), usize::from(area.height) - 1);
    let section = tree.node(id).map_or_default(|node| node.section);
    let style = ui.theme.section(section).add_modifier(Modifier::BOLD);
    let x = text_at(buffer, area, 0, 0, &cut_to_width(&text.name, width), style) + 2;
    let ty = cut_to_width(&text.ty, width.saturating_sub(x.into()));
    text_at(buffer, area, x, 0, &ty, ui.theme.dim());

    let wrapped =
        |text: &str| if text.is_empty() { Vec::new() } else { wrap_anywhere(text, width) };
    let mut meaning = wrapped(&meaning);
    let mut value = match json_text(message, id, area.area() as usize) {
        Some(text) => json::fitted(&text, width, height.saturating_sub(meaning.len())),
        None => wrapped(&value),
    };
    // If both are long, they share the lines.
    // In the list of a capture, that key shows the row instead.
    let more = if ui.focus == Pane::Exchanges && !message.is_standalone {
        "…".to_owned()
    } else {
        format!("… {} more", ui.keymap.name_of(Action::Whole))
    };
    let n_lines = height.saturating_sub(meaning.len()).max(height.div_ceil(2));
    shorten(&mut value, n_lines, width, &more);
    shorten(&mut meaning, height - value.len(), width, &more);
    let style = if message.leaves.is_error(id) || message.is_faulty(id) {
        ui.theme.error()
    } else {
        Style::new()
    };
    let n_text = value.len() + meaning.len();
    // The heading precedes the text, and a blank line follows it.
    let n_used = u16::try_from(1 + n_text + n_text.min(1)).unwrap_or(u16::MAX);
    let value = value.iter().map(|line| (line, style));
    let meaning_style = if tree.is_commented(id) { ui.theme.comment() } else { ui.theme.dim() };
    let meaning = meaning.iter().map(|line| (line, meaning_style));
    for (y, (line, style)) in (1..).zip(value.chain(meaning)) {
        text_at(buffer, area, 0, y, line, style);
    }
    Rect { y: area.y.saturating_add(n_used), height: area.height.saturating_sub(n_used), ..area }
}

/// Draws the descriptions of other rows after their names, each once, as far as they fit whole.
pub(in crate::tui::message) fn draw_descriptions(
    ui: DrawContext<'_>,
    message: &OpenMessage,
    descriptions: impl Iterator<Item = (NodeId, String)>,
    mut area: Rect,
    buffer: &mut Buffer,
) {
    let mut drawn = Vec::new();
    for (id, text) in descriptions {
        let Some(node) = message.tree.node(id) else { continue };
        let parts = [(node.name, ui.theme.section(node.section)), (&text, ui.theme.dim())];
        if drawn.contains(&text) || wrapped_height(&parts, area.width) > area.height.into() {
            continue;
        }
        let n_lines = draw_wrapped(buffer, area, &parts, "");
        area = Rect { y: area.y + n_lines, height: area.height - n_lines, ..area };
        drawn.push(text);
    }
}

/// The start of a key or value that is a JSON object or array, uncut for at least `n_cells` cells.
fn json_text(message: &OpenMessage, id: NodeId, n_cells: usize) -> Option<String> {
    let bytes = data(message, id, n_cells)?;
    let text = std::str::from_utf8(whole_characters(&bytes)).ok()?;
    let is_json = message.tree.value(id).is_none() && text.starts_with(['{', '[']);
    is_json.then(|| text.to_owned())
}

/// The value of the selected field, uncut for at least `n_cells` cells.
fn whole_value(message: &OpenMessage, n_cells: usize) -> String {
    let id = message.selected();
    content(message, id, n_cells).unwrap_or_else(|| {
        let text = node_text(&message.tree, id, message.wording(), Truncation::Short);
        let printed = text.and_then(|text| text.value);
        let value =
            ValueCell::new(message, id, printed.as_deref()).text.fitted(usize::MAX, Names::NONE);
        value.trim_prefix(EQUALS).to_owned()
    })
}

/// The masked bytes of node `id`, if it is text or bytes, of which at least `n_cells` cells are returned.
fn data(message: &OpenMessage, id: NodeId, n_cells: usize) -> Option<Vec<u8>> {
    let tree = &message.tree;
    let span = tree.value_span(id);
    let is_data = matches!(tree.value(id), Some(Value::String(..) | Value::Bytes(..)))
        || tree.node(id)?.role == Role::Payload;
    if !is_data
        || tree.fault(id).is_some()
        || span.len == 0
        || tree.is_all_hidden(id)
        || tree.overlaps_gap(span)
    {
        return None;
    }
    // A character has at most four bytes.
    Some(tree.masked(Span { len: span.len.min(4 * (n_cells + 1)), ..span }).to_vec())
}

/// Those bytes as escaped text, or else as hex.
fn content(message: &OpenMessage, id: NodeId, n_cells: usize) -> Option<String> {
    let (tree, masked) = (&message.tree, data(message, id, n_cells)?);
    let is_cut = masked.len() < tree.value_span(id).len;
    let text = if is_cut { whole_characters(&masked) } else { &masked };
    let is_text = is_quoted(Value::Bytes(text, Prefix::Varint));
    match tree.value(id) {
        // The text of a JSON string or a number is not its bytes.
        Some(Value::String(text, _)) => {
            let start = text.get(..4 * (n_cells + 1)).map_or(text, whole_characters);
            Some(format!("\"{}\"", escape(start)))
        }
        None => is_text.then(|| escape(text).replace("\\\"", "\"")),
        Some(_) if is_text => Some(format!("\"{}\"", escape(text))),
        Some(_) => Some(format!("0x{}", hex(&masked))),
    }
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
