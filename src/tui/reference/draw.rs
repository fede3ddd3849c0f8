//! Draws the line above a layout: its API, the direction and the versions to choose from.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use unicode_width::UnicodeWidthStr;

use super::LayoutId;
use crate::tui::widgets::{DrawContext, text_at};

const HEADING: &str = "versions";

pub(crate) fn draw_versions(ui: DrawContext<'_>, id: LayoutId, area: Rect, buffer: &mut Buffer) {
    let mut x = text_at(buffer, area, 0, 0, &title(id), ui.theme.notice());
    x = text_at(buffer, area, x, 0, HEADING, ui.theme.dim());
    for version in listed_versions(id, area) {
        let style = if version == id.version { Style::new() } else { ui.theme.dim() };
        x = text_at(buffer, area, x, 0, &label(id, version), style);
    }
}

/// The layout whose version is drawn in screen column `x`.
pub(crate) fn version_at(id: LayoutId, area: Rect, x: u16) -> Option<LayoutId> {
    let mut rest = usize::from(x.checked_sub(area.x)?).checked_sub(versions_start(id))?;
    for version in listed_versions(id, area) {
        match rest.checked_sub(label(id, version).width()) {
            Some(after) => rest = after,
            None => return id.at_version(version),
        }
    }
    None
}

fn title(id: LayoutId) -> String {
    format!(" {} v{} {}  ", id.api, id.version, id.side.name())
}

fn versions_start(id: LayoutId) -> usize {
    title(id).width() + HEADING.len()
}

fn label(id: LayoutId, version: i16) -> String {
    if version == id.version { format!("[{version}]") } else { format!(" {version} ") }
}

/// If not all versions fit, the list starts late enough to include the chosen one.
fn listed_versions(id: LayoutId, area: Rect) -> impl Iterator<Item = i16> {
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
