//! Draws text that contains the SGR escape sequences used by the CLI renderers.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Color, Modifier, Style},
};

use unicode_width::UnicodeWidthStr;

use super::text_at;
use crate::tui::theme::Theme;

/// Draws a line in row `row` of `area`, skipping its first `skip` characters. Returns whether it
/// was truncated, which an ellipsis indicates.
pub(crate) fn draw(
    buffer: &mut Buffer,
    area: Rect,
    row: u16,
    line: &str,
    skip: usize,
    theme: Theme,
) -> bool {
    let mut style = Style::new();
    let mut column = 0_u16;
    let mut to_skip = skip;
    let mut needed = 0;
    for part in parts(line) {
        match part {
            Part::Sgr(codes) => style = apply_sgr(style, codes, theme),
            Part::Text(text) => {
                // Skip the characters that are scrolled out.
                let hidden = text.chars().count().min(to_skip);
                to_skip -= hidden;
                let shown: String = text.chars().skip(hidden).collect();
                needed += shown.width();
                column = text_at(buffer, area, column, row, &shown, style);
            }
        }
    }
    let is_truncated = needed > usize::from(area.width);
    if is_truncated {
        let last = area.width.saturating_sub(1);
        text_at(buffer, area, last, row, "…", theme.dim());
    }
    is_truncated
}

/// Removes the escape sequences from a line.
pub(crate) fn strip(line: &str) -> String {
    let texts = parts(line).filter_map(|part| match part {
        Part::Text(text) => Some(text),
        Part::Sgr(_) => None,
    });
    texts.collect()
}

enum Part<'a> {
    Text(&'a str),
    /// The parameters between `ESC [` and `m`.
    Sgr(&'a str),
}

fn parts(line: &str) -> impl Iterator<Item = Part<'_>> {
    let mut rest = line;
    std::iter::from_fn(move || {
        if rest.is_empty() {
            return None;
        }
        if let Some(sequence) = rest.strip_prefix("\x1b[")
            && let Some((codes, after)) = sequence.split_once('m')
        {
            rest = after;
            return Some(Part::Sgr(codes));
        }
        let end = rest
            .char_indices()
            .skip(1)
            .find(|&(_, c)| c == '\x1b')
            .map_or(rest.len(), |(at, _)| at);
        let (text, after) = rest.split_at(end);
        rest = after;
        Some(Part::Text(text))
    })
}

/// Applies SGR parameters to a style. Only those that the renderers emit are supported.
fn apply_sgr(style: Style, codes: &str, theme: Theme) -> Style {
    let mut style = style;
    for code in codes.split(';') {
        style = match code.parse::<u8>().unwrap_or(0) {
            0 => Style::new(),
            1 => style.add_modifier(Modifier::BOLD),
            2 => style.patch(theme.dim()),
            4 => style.add_modifier(Modifier::UNDERLINED),
            31 => style.patch(theme.ansi(Color::Red)),
            32 => style.patch(theme.ansi(Color::Green)),
            33 => style.patch(theme.ansi(Color::Yellow)),
            34 => style.patch(theme.ansi(Color::Blue)),
            35 => style.patch(theme.ansi(Color::Magenta)),
            36 => style.patch(theme.ansi(Color::Cyan)),
            90 => style.patch(theme.dim()),
            95 => style.patch(theme.section(crate::protocol::event::Section::TaggedFields)),
            _ => style,
        };
    }
    style
}
