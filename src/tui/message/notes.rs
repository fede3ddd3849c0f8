//! The lines under the grid: what is wrong with the open message, how it was identified, and what
//! else it could be. `decode` prints the same.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use unicode_width::UnicodeWidthStr;

use crate::analysis::model::{Truncation, escape_str, escape_unquoted, range_in};
use crate::message::tree::Tree;
use crate::output::render::{
    cut_to_width, problem_label, reading_lines, receiver_lines, wrap, wrap_anywhere,
};
use crate::protocol::event::Severity;
use crate::tui::{
    PageText, TextLine,
    widgets::{DrawContext, text_at},
};

const LABEL: &str = "note: ";

pub(crate) fn has_notes(tree: &Tree) -> bool {
    !tree.notes().is_empty() || tree.root_cause().is_some() || !tree.readings().is_empty()
}

/// The faults of `tree` or else its first error, and the readings of a guess. Lines are wrapped to
/// `width` columns, and carry the severity that colours them.
pub(crate) fn cause_lines(tree: &Tree, width: u16) -> Vec<(String, Option<Severity>)> {
    let readings = reading_lines(tree, ":").into_iter();
    let is_list = readings.as_slice().iter().any(|line| line.is_selected);
    // The rows of a shown guess say its faults, so its readings are enough.
    let shows_faults = readings.len() == 0 || !tree.is_recovered();
    let faults = fault_lines(tree, width).filter(|_| shows_faults);
    let readings = readings.map(|line| {
        let severity = (line.is_selected || !is_list).then_some(Severity::Warning);
        (cut_to_width(&line.text, width.into()), severity)
    });
    faults.chain(readings).collect()
}

fn fault_lines(tree: &Tree, width: u16) -> impl Iterator<Item = (String, Option<Severity>)> {
    tree.root_causes().into_iter().flat_map(move |cause| {
        let (label, severity) = problem_label(tree, cause);
        let text =
            format!("{label} {}: {}", range_in(tree, cause.span), escape_str(&cause.message));
        wrap_anywhere(&text, width.into()).into_iter().map(move |line| (line, Some(severity)))
    })
}

/// The notes, wrapped to `width` columns.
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

/// All these lines, the faults of a shown guess and where a receiver fails, for the pager.
pub(crate) fn notes_view(tree: &Tree, width: u16) -> PageText {
    // The pager has a margin and a scrollbar.
    let width = width.saturating_sub(4);
    let readings = reading_lines(tree, ":").into_iter().map(|line| line.text);
    let consequences = tree.consequences().map(|(_, summary)| summary);
    let failures = receiver_lines(tree, Truncation::Short).map(|(_, line)| line);
    let rest = readings.chain(consequences).chain(failures);
    let rest = rest.flat_map(|text| {
        // Wrapping would collapse the spaces that align the readings.
        if text.width() <= width.into() { vec![text] } else { wrap_anywhere(&text, width.into()) }
    });
    let lines =
        fault_lines(tree, width).map(|(line, _)| line).chain(rest).chain(note_lines(tree, width));
    PageText {
        title: "notes about this message".to_owned(),
        lines: lines.map(TextLine::plain).collect(),
    }
}

/// Draws as many lines as fit, and says so if there are more.
pub(crate) fn draw_notes(ui: DrawContext<'_>, tree: &Tree, area: Rect, buffer: &mut Buffer) {
    let mut cause = cause_lines(tree, area.width);
    // The list of readings ends the causes. It scrolls to keep its selection above the last line.
    let n_below = reading_lines(tree, "").iter().rev().position(|line| line.is_selected);
    let n_needed = n_below.map_or(0, |n_below| cause.len() - n_below.saturating_sub(1));
    let n_hidden = n_needed.saturating_sub(area.height.max(2).into());
    let cause = cause.split_off(n_hidden).into_iter();
    // The causes keep the last line if they end there.
    let is_filled = cause.len() == usize::from(area.height);
    let notes = note_lines(tree, area.width).map(|line| (line, None));
    let mut lines = cause.chain(notes).peekable();
    for row in 0..area.height {
        let Some((line, severity)) = lines.next() else {
            return;
        };
        if row + 1 == area.height && !is_filled && lines.peek().is_some() {
            text_at(buffer, area, 0, row, "... N in the tree shows all notes", ui.theme.dim());
        } else {
            let style = severity.map_or(Style::new(), |severity| ui.theme.severity(severity));
            text_at(buffer, area, 0, row, &line, style);
        }
    }
}
