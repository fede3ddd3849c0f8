//! Draws a horizontally scrolled line, with an ellipsis at each edge where it is clipped.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::text_at;

/// Styled text at offset `x` in a line.
#[derive(Clone, Debug)]
pub(crate) struct Segment {
    pub x: usize,
    pub text: String,
    pub style: Style,
}

const ELLIPSIS: &str = "…";

/// The total width of a line.
pub(crate) fn width(segments: &[Segment]) -> usize {
    let ends = segments.iter().filter(|segment| !segment.text.is_empty());
    ends.map(|segment| segment.x + segment.text.width()).max().unwrap_or(0)
}

/// Draws a line in row `row` of `area`, skipping its first `skip` cells.
pub(crate) fn draw(
    buffer: &mut Buffer,
    area: Rect,
    row: u16,
    segments: &[Segment],
    skip: usize,
    edge: Style,
) {
    let end = skip + usize::from(area.width);
    for segment in segments {
        let (hidden, shown) = skip_cells(&segment.text, skip.saturating_sub(segment.x));
        let x = (segment.x + hidden).saturating_sub(skip);
        if !shown.is_empty()
            && let Ok(x) = u16::try_from(x)
        {
            text_at(buffer, area, x, row, shown, segment.style);
        }
    }
    let has_text = |segment: &&Segment| !segment.text.trim().is_empty();
    if segments.iter().filter(has_text).any(|segment| segment.x < skip) {
        text_at(buffer, area, 0, row, ELLIPSIS, edge);
    }
    if width(segments) > end {
        text_at(buffer, area, area.width.saturating_sub(1), row, ELLIPSIS, edge);
    }
}

/// Skips the first `columns` cells of `text`. Returns the number of cells skipped, which is one
/// more if a wide character straddles the boundary, and the remaining text.
fn skip_cells(text: &str, columns: usize) -> (usize, &str) {
    let mut hidden = 0;
    for (at, c) in text.char_indices() {
        // A zero-width character belongs to the character before it.
        let width = c.width().unwrap_or(0);
        if hidden >= columns && (width > 0 || columns == 0) {
            return (hidden, text.get(at..).unwrap_or_default());
        }
        hidden += width;
    }
    (hidden, "")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(skip: usize) -> String {
        let area = Rect::new(0, 0, 8, 1);
        let mut buffer = Buffer::empty(area);
        let segment = |x, text: &str| Segment { x, text: text.to_owned(), style: Style::new() };
        let segments = [segment(0, "name"), segment(6, "日本語"), segment(14, "end")];
        draw(&mut buffer, area, 0, &segments, skip, Style::new());
        let cells = (0..8).map(|x| buffer[(x, 0)].symbol().to_owned());
        cells.collect::<String>().trim_end().to_owned()
    }

    #[test]
    fn clipped_edges_show_an_ellipsis() {
        // A wide character occupies two cells, the second of which is blank.
        assert_eq!(line(0), "name  日…");
        assert_eq!(line(2), "…e  日 本…");
        assert_eq!(line(7), "…本 語   …");
        assert_eq!(line(10), "…   end");
    }

    #[test]
    fn skips_whole_characters() {
        assert_eq!(skip_cells("abc", 0), (0, "abc"));
        assert_eq!(skip_cells("abc", 2), (2, "c"));
        assert_eq!(skip_cells("日本", 1), (2, "本"));
        assert_eq!(skip_cells("e\u{301}x", 1), (1, "x"));
        assert_eq!(skip_cells("abc", 9), (3, ""));
    }
}
