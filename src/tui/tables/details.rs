//! Wraps and draws the details of the selected row.

use ratatui::{buffer::Buffer, layout::Rect};
use unicode_width::UnicodeWidthStr;

use crate::output::render::wrap;
use crate::tui::{
    keys::Action,
    source::tables::model::{Detail, Tone},
    widgets::{DrawContext, text_at},
};

/// Cells between a label and its text.
const LABEL_GAP: usize = 2;

/// Longer lines are hard to read.
const MAX_LINE_WIDTH: usize = 160;

/// One screen line of details.
pub(super) struct Line<'a> {
    label: &'a str,
    indent: usize,
    text: String,
    tone: Tone,
}

/// Wraps a table's note and a row's details to `width` cells, with the labels in a margin.
pub(super) fn lines<'a>(
    note: Option<&'a str>,
    details: &'a [Detail],
    width: u16,
) -> impl Iterator<Item = Line<'a>> {
    let width = usize::from(width).min(MAX_LINE_WIDTH);
    let labels = details.iter().map(|detail| detail.label.width());
    let margin = (labels.max().unwrap_or(0) + LABEL_GAP).min(width / 2);
    let details = details.iter();
    let details = details.map(|it| (it.label.as_str(), it.text.as_str(), it.tone));
    let note = note.map(|note| ("", note, Tone::Warning));
    let paragraphs = note.into_iter().chain(details);
    paragraphs.flat_map(move |(label, text, tone)| {
        let indent = if label.is_empty() { 0 } else { margin };
        let available = width.saturating_sub(indent).max(1);
        // Wrapping would collapse the spaces of aligned text.
        let texts = match text.width() <= available {
            true => vec![text.to_owned()],
            false => wrap_long_words(text, available),
        };
        texts.into_iter().enumerate().map(move |(n, text)| Line {
            label: if n == 0 { label } else { "" },
            indent,
            text,
            tone,
        })
    })
}

/// Like [`wrap`], but also breaks words that are longer than a line.
fn wrap_long_words(text: &str, width: usize) -> Vec<String> {
    let lines = wrap(text, width).into_iter();
    let lines = lines.flat_map(|line| {
        let chars: Vec<char> = line.chars().collect();
        let parts = chars.chunks(width).map(String::from_iter);
        parts.collect::<Vec<_>>()
    });
    lines.collect()
}

/// Draws a rule in the first row of `area` and `lines` below it. The rule says if some do not fit.
pub(super) fn draw<'a>(
    ui: DrawContext<'_>,
    mut lines: impl Iterator<Item = Line<'a>>,
    is_zoomed: bool,
    area: Rect,
    buffer: &mut Buffer,
) {
    let rule = "─".repeat(usize::from(area.width));
    text_at(buffer, area, 0, 0, &rule, ui.theme.faint());
    for (y, line) in (1..area.height).zip(lines.by_ref()) {
        text_at(buffer, area, 0, y, line.label, ui.theme.dim());
        let x = u16::try_from(line.indent).unwrap_or(u16::MAX);
        text_at(buffer, area, x, y, &line.text, line.tone.style(ui.theme));
    }
    if lines.next().is_some() {
        let hint = match is_zoomed {
            true => format!(" {} scrolls ", ui.keymap.name_of(Action::Down)),
            false => format!(" {} shows more ", ui.keymap.name_of(Action::Zoom)),
        };
        let x = usize::from(area.width).saturating_sub(hint.width() + 1);
        let x = u16::try_from(x).unwrap_or(0);
        text_at(buffer, area, x, 0, &hint, ui.theme.notice());
    }
}
