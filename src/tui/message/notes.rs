//! The lines under the grid: what is wrong with the open message, how it was identified, and what
//! else it could be. `decode` prints the same.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};

use super::faults::{causes, diagnoses, root_cause};
use crate::analysis::model::{Truncation, escape_str, escape_unquoted, range};
use crate::message::tree::Tree;
use crate::output::render::{problem_label, receiver_lines, wrap};
use crate::protocol::event::Severity;
use crate::tui::{
    TextLine, ViewText,
    widgets::{DrawContext, text_at, wrap_anywhere},
};

const LABEL: &str = "note: ";

pub(crate) fn has_notes(tree: &Tree) -> bool {
    !tree.notes().is_empty() || root_cause(tree).is_some()
}

/// The faults of `tree`, or else its first error, and then where a receiver fails. Lines are
/// wrapped to `width` columns, and those of a fault carry the severity that colours them.
pub(crate) fn cause_lines(tree: &Tree, width: u16) -> Vec<(String, Option<Severity>)> {
    let causes = causes(tree).into_iter().map(|cause| {
        let (label, severity) = problem_label(tree, cause);
        (format!("{label} {}: {}", range(cause.span), escape_str(&cause.message)), Some(severity))
    });
    let receiver = receiver_lines(tree, Truncation::Short).take(1).map(|text| (text, None));
    let lines = causes.chain(receiver).flat_map(|(text, severity)| {
        wrap_anywhere(&text, width.into()).into_iter().map(move |line| (line, severity))
    });
    lines.collect()
}

/// The further errors and the alternatives of a guess, and the notes, wrapped to `width` columns.
pub(crate) fn note_lines(tree: &Tree, width: u16) -> impl Iterator<Item = String> {
    let errors = receiver_lines(tree, Truncation::Short).skip(1);
    let errors = errors.flat_map(move |text| wrap_anywhere(&text, width.into()));
    let width = usize::from(width).saturating_sub(LABEL.len() + 1);
    let (_, alternatives) = diagnoses(tree);
    let alternatives = alternatives.into_iter().map(|problem| &problem.message);
    let notes = alternatives.chain(tree.notes()).flat_map(move |note| {
        let lines = note.lines().flat_map(move |line| wrap(&escape_unquoted(line), width));
        lines.enumerate().map(|(idx, line)| {
            let label = if idx == 0 { LABEL } else { "" };
            format!("{label:0$}{line}", LABEL.len())
        })
    });
    errors.chain(notes)
}

/// All these lines, for the pager.
pub(crate) fn notes_view(tree: &Tree, width: u16) -> ViewText {
    // The pager has a margin and a scrollbar.
    let width = width.saturating_sub(4);
    let consequences = tree.consequences().map(|(_, summary)| summary);
    let lines = cause_lines(tree, width).into_iter().map(|(line, _)| line).chain(consequences);
    let lines = lines.chain(note_lines(tree, width));
    ViewText {
        title: "notes about this message".to_owned(),
        lines: lines.map(TextLine::plain).collect(),
    }
}

/// Draws as many lines as fit, and says so if there are more.
pub(crate) fn draw_notes(ui: DrawContext<'_>, tree: &Tree, area: Rect, buffer: &mut Buffer) {
    let cause = cause_lines(tree, area.width).into_iter();
    let notes = note_lines(tree, area.width).map(|line| (line, None));
    let mut lines = cause.chain(notes).peekable();
    for row in 0..area.height {
        let Some((line, severity)) = lines.next() else {
            return;
        };
        if row + 1 == area.height && lines.peek().is_some() {
            text_at(buffer, area, 0, row, "... N in the tree shows all notes", ui.theme.dim());
        } else {
            let style = severity.map_or(Style::new(), |severity| ui.theme.severity(severity));
            text_at(buffer, area, 0, row, &line, style);
        }
    }
}
