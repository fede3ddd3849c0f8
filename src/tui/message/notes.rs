//! The notes that `decode` would print for the open message: how it was identified, what else it
//! could be, and what is wrong with the pasted text.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};

use crate::analysis::model::escape_unquoted;
use crate::message::tree::Tree;
use crate::output::render::wrap;
use crate::tui::{
    TextLine, ViewText,
    widgets::{DrawContext, text_at},
};

const LABEL: &str = "note: ";

/// The notes of `tree`, wrapped to `width` columns.
pub(crate) fn note_lines(tree: &Tree, width: u16) -> impl Iterator<Item = String> {
    let width = usize::from(width).saturating_sub(LABEL.len() + 1);
    tree.notes().iter().flat_map(move |note| {
        let lines = note.lines().flat_map(move |line| wrap(&escape_unquoted(line), width));
        lines.enumerate().map(|(idx, line)| {
            let label = if idx == 0 { LABEL } else { "" };
            format!("{label:0$}{line}", LABEL.len())
        })
    })
}

/// All notes of `tree`, for the pager.
pub(crate) fn notes_view(tree: &Tree, width: u16) -> ViewText {
    // The pager has a margin and a scrollbar.
    let lines = note_lines(tree, width.saturating_sub(4));
    ViewText {
        title: "notes about this message".to_owned(),
        lines: lines.map(|text| TextLine { text, link: None }).collect(),
    }
}

/// Draws as many lines as fit, and says so if there are more.
pub(crate) fn draw_notes(ui: DrawContext<'_>, tree: &Tree, area: Rect, buffer: &mut Buffer) {
    let mut lines = note_lines(tree, area.width).peekable();
    for row in 0..area.height {
        let Some(line) = lines.next() else {
            return;
        };
        if row + 1 == area.height && lines.peek().is_some() {
            text_at(buffer, area, 0, row, "... N shows all notes", ui.theme.dim());
        } else {
            text_at(buffer, area, 0, row, &line, Style::new());
        }
    }
}
