//! Drawing primitives shared by all components: titles, clipped and wrapped text, scrollbars and
//! tables.

pub(crate) mod ansi;
pub(crate) mod json;
pub(crate) mod scrollbar;
pub(crate) mod scrolled_line;
pub(crate) mod table;

use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use textwrap::{
    core::{Fragment, Word, break_words},
    wrap_algorithms::wrap_first_fit,
};
use unicode_width::UnicodeWidthStr;

use super::{Pane, TerminalColours, Theme, keys::Keymap, layout::ScreenLayout};
pub(crate) use crate::output::render::truncate_start;
use crate::output::render::{Names, cut_between_facts};

/// A file name in a title is never truncated to fewer cells than this.
const MIN_NAME_WIDTH: usize = 12;

/// The cells of a title's rule before its text.
pub(crate) const TITLE_INDENT: u16 = 2;

/// The global state that every component needs for drawing.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DrawContext<'a> {
    pub theme: Theme,
    pub colours: TerminalColours,
    pub keymap: &'a Keymap,
    pub focus: Pane,
    pub screen: Rect,
    pub names: &'a Names,
}

impl<'a> DrawContext<'a> {
    pub(crate) fn new(
        theme: Theme,
        keymap: &'a Keymap,
        layout: &ScreenLayout,
        names: &'a Names,
    ) -> DrawContext<'a> {
        let colours = TerminalColours::default();
        DrawContext { theme, colours, keymap, focus: layout.focus, screen: layout.screen(), names }
    }

    /// Paints all cells of `row` as selected. Call it after drawing the row's text.
    pub(crate) fn paint_selection(self, focused: bool, row: Rect, buffer: &mut Buffer) {
        if focused {
            return buffer.set_style(row, self.theme.selection());
        }
        for at in row.positions() {
            if let Some(cell) = buffer.cell_mut(at) {
                cell.set_style(self.theme.muted_selection(cell.fg, self.colours));
            }
        }
    }
}

/// Adjusts the scroll offset `first` so that `row` is among the `height` visible rows, and so
/// that no space is left empty after the last of `len` rows.
pub(crate) fn scroll_to_show(first: usize, row: usize, height: usize, len: usize) -> usize {
    let first = first.min(len.saturating_sub(height));
    if row < first { row } else { first.max((row + 1).saturating_sub(height.max(1))) }
}

/// Joins a file name and a suffix, truncating the start of the name to fit the title of `area`.
pub(crate) fn title_text(name: &str, suffix: &str, area: Rect) -> String {
    let available = title_width(area).saturating_sub(suffix.width());
    format!("{}{suffix}", truncate_start(name, available.max(MIN_NAME_WIDTH)))
}

/// The cells that the text of a title may have.
pub(crate) fn title_width(area: Rect) -> usize {
    area.width.saturating_sub(TITLE_INDENT).into()
}

/// Draws a pane's title into a rule in the first row of `area`, and returns the area below it.
pub(crate) fn draw_title(
    theme: Theme,
    focused: bool,
    text: &str,
    area: Rect,
    buffer: &mut Buffer,
) -> Rect {
    let rule = if focused { "━" } else { "─" }.repeat(area.width.into());
    text_at(buffer, area, 0, 0, &rule, Style::reset().patch(theme.rule(focused)));
    let text = cut_between_facts(text, title_width(area));
    add_to_title(buffer, area, TITLE_INDENT - 1, &format!(" {text}"), theme.title(focused));
    Rect { y: area.y.saturating_add(1), height: area.height.saturating_sub(1), ..area }
}

/// Draws `text` and a space over the rule of a title, and returns the column of that space.
pub(crate) fn add_to_title(
    buffer: &mut Buffer,
    area: Rect,
    column: u16,
    text: &str,
    style: Style,
) -> u16 {
    let end = text_at(buffer, area, column, 0, text, Style::reset().patch(style));
    text_at(buffer, area, end, 0, " ", Style::reset());
    end
}

/// Draws `text` near the right end of a title's rule.
pub(crate) fn end_title(buffer: &mut Buffer, area: Rect, text: &str, style: Style) {
    let width = u16::try_from(text.width()).unwrap_or(u16::MAX).saturating_add(3);
    add_to_title(buffer, area, area.width.saturating_sub(width), &format!(" {text}"), style);
}

/// Draws `text` at a column and row of `area`, clipped to it. Returns the column after the text.
pub(crate) fn text_at(
    buffer: &mut Buffer,
    area: Rect,
    column: u16,
    row: u16,
    text: &str,
    style: Style,
) -> u16 {
    // The terminal may have shrunk before the resize event has been handled.
    let area = area.intersection(buffer.area);
    if row >= area.height || column >= area.width {
        return column;
    }
    let available = usize::from(area.width - column);
    let (end, _) = buffer.set_stringn(area.x + column, area.y + row, text, available, style);
    end.saturating_sub(area.x)
}

/// Draws `parts` two cells apart, word-wrapped over `area`. If they overflow, the last line ends with
/// an ellipsis and `more`. Returns the number of lines used.
pub(crate) fn draw_wrapped(
    buffer: &mut Buffer,
    area: Rect,
    parts: &[(&str, Style)],
    more: &str,
) -> u16 {
    let words = styled_words(parts, area.width);
    let mut lines = wrap_first_fit(&words, &[area.width.into()]).into_iter();
    let mut n_lines = 0;
    while n_lines < area.height
        && let Some(line @ [_, ..]) = lines.next()
    {
        let is_last = n_lines + 1 == area.height;
        let cut = if is_last { lines.next().and_then(<[_]>::first) } else { None };
        let mut x = 0;
        for word in line.iter().chain(cut) {
            x = text_at(buffer, area, x, n_lines, &word.word, word.style).saturating_add(word.gap);
        }
        if let Some(word) = cut {
            let end = format!("…{more}");
            let x = area.width.saturating_sub(u16::try_from(end.width()).unwrap_or(0));
            text_at(buffer, area, x, n_lines, &end, Style::reset().patch(word.style));
        }
        n_lines += 1;
    }
    n_lines
}

/// The number of lines of `width` cells that [`draw_wrapped`] needs for `parts`.
pub(crate) fn wrapped_height(parts: &[(&str, Style)], width: u16) -> usize {
    wrap_first_fit(&styled_words(parts, width), &[width.into()]).len()
}

#[derive(Debug)]
struct StyledWord<'t> {
    word: Word<'t>,
    style: Style,
    /// The cells between it and the next word.
    gap: u16,
}

impl Fragment for StyledWord<'_> {
    fn width(&self) -> f64 {
        Fragment::width(&self.word)
    }

    fn whitespace_width(&self) -> f64 {
        self.gap.into()
    }

    fn penalty_width(&self) -> f64 {
        0.0
    }
}

/// The words of `parts`. One that is longer than a line counts as several.
fn styled_words<'t>(parts: &[(&'t str, Style)], width: u16) -> Vec<StyledWord<'t>> {
    let mut styled = Vec::new();
    for &(text, style) in parts.iter().filter(|(text, _)| !text.is_empty()) {
        let words = break_words(text.split(' ').map(Word::from), width.into());
        styled.extend(words.into_iter().map(|word| StyledWord { word, style, gap: 1 }));
        if let Some(last) = styled.last_mut() {
            last.gap = 2;
        }
    }
    styled
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overflowing_text_ends_in_an_ellipsis() {
        let area = Rect::new(0, 0, 10, 2);
        let shown = |text: &str| {
            let mut buffer = Buffer::empty(area);
            draw_wrapped(&mut buffer, area, &[(text, Style::new())], "");
            let row = |y| -> String { (0..10).map(|x| buffer[(x, y)].symbol()).collect() };
            [row(0), row(1)]
        };
        assert_eq!(shown("one two three four"), ["one two   ", "three four"]);
        assert_eq!(shown("one two three fours"), ["one two   ", "three fou…"]);
        assert_eq!(shown("one two threefours x"), ["one two   ", "threefour…"].map(|s| s));
    }

    #[test]
    fn truncates_either_end() {
        let title = |columns| {
            title_text("/a/long/way/to/x.pcap", ": exchange 1 of 9", Rect::new(0, 0, columns, 1))
        };
        assert_eq!(title(80), "/a/long/way/to/x.pcap: exchange 1 of 9");
        assert_eq!(title(35), "…g/way/to/x.pcap: exchange 1 of 9");
        assert_eq!(truncate_start("Topics[0].Name", 8), "…0].Name");
        assert_eq!(truncate_start("Name", 4), "Name");
        assert_eq!(truncate_start("日本語", 4), "…語");
        assert_eq!(truncate_start("Name", 1), "…");
    }
}
