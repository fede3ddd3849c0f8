//! Draws the pager: a title and lines, one of which is selected.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use unicode_width::UnicodeWidthStr;

use super::{HEADER_ROWS, Pager};
use crate::tui::{
    PageId,
    widgets::{DrawContext, ansi, draw_title, end_title, text_at, title_width},
};

/// Width of the margin that holds the link marker.
const MARGIN: u16 = 2;

/// The number of visible lines in a pager that occupies `area`.
pub(super) fn height(area: Rect) -> usize {
    usize::from(area.height).saturating_sub(HEADER_ROWS).max(1)
}

/// The width available to a line.
pub(super) fn line_width(area: Rect) -> usize {
    usize::from(area.width.saturating_sub(MARGIN))
}

pub(crate) fn draw_pager(ui: DrawContext<'_>, pager: &Pager, area: Rect, buffer: &mut Buffer) {
    let area = area.intersection(buffer.area);
    ratatui::widgets::Widget::render(ratatui::widgets::Clear, area, buffer);
    let title = pager.text.as_ref().map_or("loading ...", |text| &text.title);
    let body = draw_title(ui.theme, true, title, area, buffer);
    let mut is_truncated = false;
    let shown = pager.lines().iter().enumerate().skip(pager.scroll);
    for (row, (idx, line)) in (0..body.height).zip(shown) {
        let marker = if line.link.is_some() { "›" } else { " " };
        text_at(buffer, body, 0, row, marker, ui.theme.dim());
        let inner = Rect {
            x: body.x + MARGIN.min(body.width),
            width: body.width.saturating_sub(MARGIN),
            ..body
        };
        is_truncated |= ansi::draw(buffer, inner, row, &line.text, pager.hscroll, ui.theme);
        if idx == pager.cursor {
            let line = Rect { y: body.y + row, height: 1, ..body };
            buffer.set_style(line, ui.theme.selection());
        }
    }
    let hint = match &pager.page {
        PageId::Layout(..) | PageId::Diff(..) => "Esc back, n/p next/previous version",
        PageId::Encoding(_) if !is_truncated => "Esc back",
        _ if is_truncated => "Esc back, Enter follows a link, → scrolls",
        _ => "Esc back, Enter follows a link",
    };
    if title.width() + hint.width() + 4 < title_width(area) {
        end_title(buffer, area, hint, ui.theme.accent());
    }
    if pager.text.as_ref().is_some_and(|text| text.lines.is_empty()) {
        text_at(buffer, body, 2, 0, "nothing to show", Style::new());
    }
}
