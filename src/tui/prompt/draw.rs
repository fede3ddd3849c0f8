//! Draws the prompt at the bottom of the screen, with its error or completions above it.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Modifier, Style},
    widgets::{Clear, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::editor::Prompt;
use crate::analysis::model::escape_user_input;
use crate::output::render::{cut_to_width, wrap};
use crate::tui::widgets::{DrawContext, text_at};

/// Maximum number of completions shown.
const MAX_COMPLETIONS: usize = 12;

pub(crate) fn draw_prompt(ui: DrawContext<'_>, prompt: &Prompt, buffer: &mut Buffer) {
    let screen = ui.screen.intersection(buffer.area);
    let lines_above = lines_above(prompt, usize::from(screen.width));
    let height = u16::try_from(lines_above.len() + 1).unwrap_or(u16::MAX).min(screen.height);
    let area = Rect { y: screen.bottom() - height, height, ..screen };
    Clear.render(area, buffer);
    let style = if prompt.error.is_empty() { ui.theme.dim() } else { ui.theme.error() };
    for (row, line) in (0..height.saturating_sub(1)).zip(&lines_above) {
        let line = cut_to_width(line, usize::from(area.width));
        text_at(buffer, area, 0, row, &line, style);
    }
    let row = height.saturating_sub(1);
    let (before, after) = prompt.split_at_cursor();
    let label = prompt.kind.label();
    // Scroll a long line so that the cursor stays visible.
    let available = usize::from(area.width).saturating_sub(label.width() + 2);
    let before: String = {
        let text = escape_user_input(&before);
        let hidden = text.chars().count().saturating_sub(available);
        text.chars().skip(hidden).collect()
    };
    let after = escape_user_input(&after);
    let x = text_at(buffer, area, 0, row, label, ui.theme.title(true));
    let style = if prompt.is_default { ui.theme.dim() } else { Style::new() };
    let x = text_at(buffer, area, x, row, &before, style);
    let mut rest = after.chars();
    let under = rest.next().map_or(" ".to_owned(), String::from);
    let cursor = Style::new().add_modifier(Modifier::REVERSED);
    let x = text_at(buffer, area, x, row, &under, cursor);
    let x = text_at(buffer, area, x, row, rest.as_str(), Style::new());
    if before.is_empty() && after.is_empty() {
        let available = usize::from(area.width.saturating_sub(x + 1));
        let usage = cut_to_width(prompt.usage, available);
        text_at(buffer, area, x + 1, row, &usage, ui.theme.dim());
    }
}

/// The lines shown above the input.
fn lines_above(prompt: &Prompt, width: usize) -> Vec<String> {
    match prompt.error.as_slice() {
        [] => {}
        [sentence] => return wrap(sentence, width.max(1)),
        // The input and the carets under it must not be wrapped.
        [message, input, carets, correction @ ..] => {
            let fitted = |line: &String| {
                if line.width() > width { wrap(line, width.max(1)) } else { vec![line.clone()] }
            };
            let above = fitted(message).into_iter();
            let above = above.chain([input.clone(), carets.clone()]);
            let hint = prompt.suggestion.as_ref().map(|_| "  Tab accepts it".to_owned());
            let below = correction.iter().flat_map(fitted).chain(hint);
            return above.chain(below).collect();
        }
        lines => return lines.to_vec(),
    }
    match prompt.completions() {
        Some((completions, at)) => {
            let words: Vec<String> = completions
                .iter()
                .enumerate()
                .skip(at.saturating_sub(2))
                .take(MAX_COMPLETIONS)
                .map(|(idx, completion)| {
                    if idx == at {
                        format!("[{}]", completion.trim_end())
                    } else {
                        completion.trim_end().to_owned()
                    }
                })
                .collect();
            let words = escape_user_input(&words.join("  "));
            vec![format!("{} of {}: {words}", at + 1, completions.len())]
        }
        None if prompt.note.is_empty() => Vec::new(),
        None => wrap(&prompt.note, width.max(1)),
    }
}
