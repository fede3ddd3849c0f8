//! A vertical scrollbar that also marks problems, bookmarks and search matches.
//!
//! When the content scrolls, a mark has nothing to do with the row beside it. So marks then cross
//! the track, which is shaded, and stand only for rows that are out of view.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Color, Style},
};

use super::text_at;
use crate::tui::theme::Theme;

/// Width of the bar and the gap before it.
pub(crate) const WIDTH: u16 = 2;

/// The scroll position and the marks to draw.
pub(crate) struct Scrolled<'a> {
    /// Total number of rows.
    pub len: usize,
    /// The first visible row.
    pub first: usize,
    /// Sorted row numbers for each kind of mark. Where marks coincide, the earlier kind wins.
    pub marks: &'a [(Mark, &'a [usize])],
}

/// A kind of scrollbar mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mark {
    Problem,
    Bookmark,
    /// A search match.
    Hit,
}

/// Draws the bar in the last column of `area`. Draws nothing if all rows fit and none is marked.
pub(crate) fn draw(theme: Theme, scrolled: &Scrolled<'_>, area: Rect, buffer: &mut Buffer) {
    let height = usize::from(area.height);
    let has_marks = scrolled.marks.iter().any(|(_, rows)| !rows.is_empty());
    if height == 0 || area.width == 0 || (scrolled.len <= height && !has_marks) {
        return;
    }
    let len = scrolled.len.max(height);
    let cell = |row: usize| (row * height / len).min(height - 1);
    let thumb = cell(scrolled.first)..=cell(scrolled.first + height - 1);
    let x = area.width - 1;
    let scrolls = scrolled.len > height;
    let in_view = scrolled.first..scrolled.first + height;
    for y in 0..height {
        let is_thumb = thumb.contains(&y) && scrolls;
        let is_here = |rows: &[usize]| {
            let from = rows.partition_point(|&row| cell(row) < y);
            let mut here = rows.iter().skip(from).take_while(|&&row| cell(row) == y);
            here.any(|row| !scrolls || !in_view.contains(row))
        };
        let mark = scrolled.marks.iter().find(|(_, rows)| is_here(rows));
        let (symbol, style) = match (mark, is_thumb) {
            (Some((Mark::Problem, _)), _) if scrolls => ("╬", theme.error()),
            (Some((Mark::Problem, _)), _) => ("!", theme.error()),
            (Some((Mark::Bookmark, _)), _) => ("┿", theme.ansi(Color::Yellow)),
            (Some((Mark::Hit, _)), _) => ("╪", theme.ansi(Color::Cyan)),
            (None, true) => ("┃", theme.dim()),
            (None, false) => ("│", theme.faint()),
        };
        let style = Style { bg: if scrolls { theme.track() } else { None }, ..style };
        text_at(buffer, area, x, u16::try_from(y).unwrap_or(u16::MAX), symbol, style);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bar(len: usize, first: usize, marks: &[usize]) -> String {
        marked(len, first, marks, &[])
    }

    fn marked(len: usize, first: usize, marks: &[usize], hits: &[usize]) -> String {
        let area = Rect::new(0, 0, 3, 5);
        let mut buffer = Buffer::empty(area);
        let scrolled = Scrolled { len, first, marks: &[(Mark::Problem, marks), (Mark::Hit, hits)] };
        draw(Theme::Plain, &scrolled, area, &mut buffer);
        (0..5).map(|y| buffer[(2, y)].symbol().to_owned()).collect()
    }

    #[test]
    fn thumb_shows_the_scroll_position() {
        assert_eq!(bar(10, 0, &[]), "┃┃┃││");
        assert_eq!(bar(10, 5, &[]), "││┃┃┃");
        assert_eq!(bar(1_000_000, 999_995, &[]), "││││┃");
        assert_eq!(bar(1_000_000, 0, &[400_000]), "┃│╬││");
        assert_eq!(bar(1_000_000, 0, &[3]), "┃││││");
    }

    #[test]
    fn content_that_fits_shows_only_marks() {
        assert_eq!(bar(5, 0, &[]), "     ");
        assert_eq!(bar(5, 0, &[4]), "││││!");
        assert_eq!(marked(5, 0, &[4], &[2, 4]), "││╪│!");
    }
}
