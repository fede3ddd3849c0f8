//! The lines under the grid: what is wrong with the open message, how it was identified, and what
//! else it could be. `decode` prints the same.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};

use super::blame::root_cause;
use crate::analysis::model::{escape_str, escape_unquoted, range};
use crate::message::tree::Tree;
use crate::output::render::wrap;
use crate::protocol::event::Code;
use crate::tui::{
    TextLine, ViewText,
    widgets::{DrawContext, text_at, wrap_anywhere},
};

const LABEL: &str = "note: ";

pub(crate) fn has_notes(tree: &Tree) -> bool {
    !tree.notes().is_empty() || root_cause(tree).is_some()
}

/// The diagnosis of `tree` or else its first error, wrapped to `width` columns.
pub(crate) fn cause_lines(tree: &Tree, width: u16) -> Vec<String> {
    let Some(cause) = root_cause(tree) else {
        return Vec::new();
    };
    let label = if cause.code == Code::Diagnosis { "diagnosis" } else { "error" };
    let text = format!("{label} {}: {}", range(cause.span), escape_str(&cause.message));
    wrap_anywhere(&text, usize::from(width))
}

/// The less likely diagnoses and the notes of `tree`, wrapped to `width` columns.
pub(crate) fn note_lines(tree: &Tree, width: u16) -> impl Iterator<Item = String> {
    let width = usize::from(width).saturating_sub(LABEL.len() + 1);
    let problems = tree.problems().iter().map(|found| &found.problem);
    let diagnoses = problems.filter(|problem| problem.code == Code::Diagnosis);
    let alternatives = diagnoses.skip(1).map(|problem| &problem.message);
    alternatives.chain(tree.notes()).flat_map(move |note| {
        let lines = note.lines().flat_map(move |line| wrap(&escape_unquoted(line), width));
        lines.enumerate().map(|(idx, line)| {
            let label = if idx == 0 { LABEL } else { "" };
            format!("{label:0$}{line}", LABEL.len())
        })
    })
}

/// All these lines, for the pager.
pub(crate) fn notes_view(tree: &Tree, width: u16) -> ViewText {
    // The pager has a margin and a scrollbar.
    let width = width.saturating_sub(4);
    let consequences = tree.consequences().map(|(_, summary)| summary);
    let lines = cause_lines(tree, width).into_iter().chain(consequences);
    let lines = lines.chain(note_lines(tree, width));
    ViewText {
        title: "notes about this message".to_owned(),
        lines: lines.map(TextLine::plain).collect(),
    }
}

/// Draws as many lines as fit, and says so if there are more.
pub(crate) fn draw_notes(ui: DrawContext<'_>, tree: &Tree, area: Rect, buffer: &mut Buffer) {
    let cause = cause_lines(tree, area.width).into_iter().map(|line| (line, ui.theme.error()));
    let notes = note_lines(tree, area.width).map(|line| (line, Style::new()));
    let mut lines = cause.chain(notes).peekable();
    for row in 0..area.height {
        let Some((line, style)) = lines.next() else {
            return;
        };
        if row + 1 == area.height && lines.peek().is_some() {
            text_at(buffer, area, 0, row, "... N in the tree shows all notes", ui.theme.dim());
        } else {
            text_at(buffer, area, 0, row, &line, style);
        }
    }
}
