//! Draws the lines above a layout: its API, the direction, the versions to choose from, and its facts.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use unicode_width::UnicodeWidthStr;

use super::{LayoutId, MessageLayout};
use crate::output::render::{embedded_structures, encodings::has_records};
use crate::tui::widgets::{DrawContext, text_at};

const HEADING: &str = "versions";

/// Cells between two facts.
const GAP: u16 = 2;

pub(crate) fn draw_heading(ui: DrawContext<'_>, id: LayoutId, area: Rect, buffer: &mut Buffer) {
    let LayoutId::Message(id) = id else {
        let x = text_at(buffer, area, 0, 0, " RecordBatch  ", ui.theme.notice());
        text_at(
            buffer,
            area,
            x,
            0,
            "from a producer; zigzag varints, no tagged fields",
            ui.theme.dim(),
        );
        return;
    };
    let mut x = text_at(buffer, area, 0, 0, &title(id), ui.theme.notice());
    x = text_at(buffer, area, x, 0, HEADING, ui.theme.dim());
    for version in listed_versions(id, area) {
        let style = if version == id.version { Style::new() } else { ui.theme.dim() };
        x = text_at(buffer, area, x, 0, &label(id, version), style);
    }
    let pointer = if has_records(id.api, id.version) {
        Some("records: see :layout RecordBatch".to_owned())
    } else {
        let structures = embedded_structures(id.api, id.version);
        structures.first().map(|name| format!("embedded: see :layout {name}"))
    };
    let room = usize::from(area.width.saturating_sub(x + GAP));
    if let Some(pointer) = pointer.filter(|pointer| pointer.len() <= room) {
        text_at(buffer, area, x + GAP, 0, &pointer, ui.theme.dim());
    }
    let mut x = 1;
    for (name, value) in id.facts().into_iter().flatten() {
        x = text_at(buffer, area, x, 1, name, ui.theme.dim());
        x = text_at(buffer, area, x + 1, 1, &value, Style::new()) + GAP;
    }
}

/// The layout whose version is drawn in screen column `x`.
pub(crate) fn version_at(id: MessageLayout, area: Rect, x: u16) -> Option<MessageLayout> {
    let mut rest = usize::from(x.checked_sub(area.x)?).checked_sub(versions_start(id))?;
    for version in listed_versions(id, area) {
        match rest.checked_sub(label(id, version).width()) {
            Some(after) => rest = after,
            None => return id.at_version(version),
        }
    }
    None
}

fn title(id: MessageLayout) -> String {
    format!(" {} v{} {}  ", id.api, id.version, id.side.name())
}

fn versions_start(id: MessageLayout) -> usize {
    title(id).width() + HEADING.len()
}

fn label(id: MessageLayout, version: i16) -> String {
    if version == id.version { format!("[{version}]") } else { format!(" {version} ") }
}

/// If not all versions fit, the list starts late enough to include the chosen one.
fn listed_versions(id: MessageLayout, area: Rect) -> impl Iterator<Item = i16> {
    let versions = id.versions();
    let mut free = usize::from(area.width).saturating_sub(versions_start(id));
    let up_to_chosen = versions.iter().filter(|&&version| version <= id.version);
    let fitting = up_to_chosen.rev().take_while(|&&version| {
        let rest = free.checked_sub(label(id, version).width());
        free = rest.unwrap_or(0);
        rest.is_some()
    });
    let first = fitting.last().copied().unwrap_or(id.version);
    versions.into_iter().filter(move |&version| version >= first)
}
