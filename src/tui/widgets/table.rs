//! A table of selectable rows under a title bar and column headers.
//!
//! The table owns its cursor, scroll position and column widths, but no rows: it asks its owner for
//! the visible ones when it draws, so there can be any number of them.

use std::{borrow::Cow, ops::Range};

use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    style::Style,
    widgets::{Clear, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{DrawContext, draw_title, draw_wrapped, scroll_to_show, scrollbar, text_at};
use crate::output::render::{ColumnWidth, cut_to_width, fit_columns};
use crate::tui::{Theme, keys::Action};

pub(crate) use crate::tui::source::tables::model::{Sizing, TableColumn, Tone};

/// Rows above the first data row: the title bar and the column headers.
pub(crate) const HEADER_ROWS: u16 = 2;

/// From this width, columns are two cells apart instead of one, unless that would hide a column.
const WIDE_GAP_FROM: usize = 120;

/// The content of a cell. The text must already be escaped.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Cell {
    pub text: String,
    pub tone: Tone,
}

impl Tone {
    pub(crate) fn style(self, theme: Theme) -> Style {
        match self {
            Tone::Normal => Style::new(),
            Tone::Dim => theme.dim(),
            Tone::Warning => theme.warning(),
            Tone::Error => theme.error(),
        }
    }
}

impl Cell {
    pub(crate) fn new(text: impl Into<String>, tone: Tone) -> Cell {
        Cell { text: text.into(), tone }
    }
}

/// The state of a table. Every `area` is that of the entire table, including its title bar.
#[derive(Clone, Debug)]
pub(crate) struct Table {
    /// Each column and the width of its widest cell.
    columns: Vec<(TableColumn, usize)>,
    len: usize,
    cursor: usize,
    /// The first visible row.
    scroll: usize,
    /// Number of columns scrolled out on the left.
    n_skipped: usize,
    /// The column that the rows are sorted by, which is never hidden, and whether they descend.
    pub sorted: Option<(usize, bool)>,
    /// The columns of record data, which lose their end even if they contain a name.
    pub verbatim: Vec<usize>,
}

/// A visible column.
#[derive(Clone, Copy, Debug)]
struct Slot {
    idx: usize,
    column: TableColumn,
    /// Offset from the left edge of the table.
    x: usize,
    width: usize,
    /// Cells before the next column.
    gap: usize,
}

impl Slot {
    /// The offset at which `text` starts. Numbers are right-aligned.
    fn start_of(&self, text: &str) -> u16 {
        let indent = match self.column.sizing {
            Sizing::Number => self.width.saturating_sub(text.width()),
            Sizing::Text { .. } | Sizing::Address => 0,
        };
        u16::try_from(self.x + indent).unwrap_or(u16::MAX)
    }
}

impl Table {
    pub(crate) fn new(columns: &[TableColumn]) -> Table {
        Table {
            columns: columns.iter().map(|&column| (column, 0)).collect(),
            len: 0,
            cursor: 0,
            scroll: 0,
            n_skipped: 0,
            sorted: None,
            verbatim: Vec::new(),
        }
    }

    /// Replaces the columns and forgets their widths.
    pub(crate) fn set_columns(&mut self, columns: &[TableColumn]) {
        self.columns = columns.iter().map(|&column| (column, 0)).collect();
    }

    /// The indexes of the columns that have content.
    pub(crate) fn filled_columns(&self) -> impl Iterator<Item = usize> {
        let columns = self.columns.iter().enumerate();
        columns.filter(|(_, it)| it.1 > 0).map(|(idx, _)| idx)
    }

    /// Whether scrolling right would reveal a column.
    pub(crate) fn has_hidden_columns(&self, area: Rect) -> bool {
        let candidates = self.filled_columns().filter(|&idx| idx >= self.n_skipped);
        self.layout(self.width_for_columns(area)).len() < candidates.count()
    }

    /// The column whose header is at this screen position.
    pub(crate) fn header_at(&self, at: Position, area: Rect) -> Option<usize> {
        let mut slots = self.layout(self.width_for_columns(area)).into_iter();
        let x = usize::from(at.x.saturating_sub(area.x));
        let slot = slots.find(|slot| x < slot.x + slot.width + slot.gap);
        slot.filter(|_| at.y == area.y + 1).map(|slot| slot.idx)
    }

    /// Sets the number of rows.
    pub(crate) fn set_len(&mut self, len: usize) {
        self.len = len;
        self.select(self.cursor);
    }

    /// The selected row; `None` if there are no rows.
    pub(crate) fn selected(&self) -> Option<usize> {
        (self.cursor < self.len).then_some(self.cursor)
    }

    /// Selects `row`, or the last row.
    pub(crate) fn select(&mut self, row: usize) {
        self.cursor = row.min(self.len.saturating_sub(1));
    }

    pub(crate) fn move_cursor(&mut self, by: isize) {
        self.select(self.cursor.saturating_add_signed(by));
    }

    /// Widens the columns for a row.
    pub(crate) fn measure_texts<'a>(&mut self, texts: impl Iterator<Item = &'a str>) {
        for ((_, width), text) in self.columns.iter_mut().zip(texts) {
            *width = text.width().max(*width);
        }
    }

    /// Performs a movement action. Returns false for any other.
    pub(crate) fn navigate(&mut self, action: Action, area: Rect) -> bool {
        let page = (height(area).cast_signed() - 1).max(1);
        match action {
            Action::Up => self.move_cursor(-1),
            Action::Down => self.move_cursor(1),
            Action::PageUp => self.move_cursor(-page),
            Action::PageDown => self.move_cursor(page),
            Action::Top => self.select(0),
            Action::Bottom => self.select(usize::MAX),
            Action::Left | Action::ScrollLeft => self.n_skipped = self.n_skipped.saturating_sub(1),
            Action::Right | Action::ScrollRight => {
                self.n_skipped = (self.n_skipped + 1).min(self.columns.len().saturating_sub(1));
            }
            _ => return false,
        }
        true
    }

    /// Selects the row at screen row `y`. Returns whether it was already selected.
    pub(crate) fn click(&mut self, y: u16, area: Rect) -> bool {
        let row = y.checked_sub(area.y + HEADER_ROWS);
        let Some(row) = row.and_then(|row| self.visible(area).nth(usize::from(row))) else {
            return false;
        };
        std::mem::replace(&mut self.cursor, row) == row
    }

    pub(crate) fn scroll_to_cursor(&mut self, area: Rect) {
        self.scroll = scroll_to_show(self.scroll, self.cursor, height(area), self.len);
    }

    /// The rows on the screen, or the selected one if there is no space for any.
    pub(crate) fn visible(&self, area: Rect) -> Range<usize> {
        self.scroll..self.len.min(self.scroll + height(area).max(1))
    }

    /// Draws the table, or `placeholder` if it has no rows. `cells` returns `None` for a row that
    /// is still loading.
    pub(crate) fn draw<'a>(
        &self,
        ui: DrawContext<'_>,
        (title, placeholder): (&str, &str),
        cells: impl Fn(usize) -> Option<&'a [Cell]>,
        area: Rect,
        buffer: &mut Buffer,
    ) {
        let visible = self.visible(area);
        let area = area.intersection(buffer.area);
        Clear.render(area, buffer);
        let title = ui.names.shorten_title(title, usize::from(area.width.saturating_sub(1)));
        let mut body = draw_title(ui.theme, true, &title, area, buffer);
        if self.len == 0 {
            draw_wrapped(buffer, body, &[(placeholder, Style::new())], "");
            return;
        }
        let slots = self.layout(self.width_for_columns(area));
        for slot in &slots {
            self.draw_heading(ui.theme, slot, body, buffer);
        }
        if self.len > height(area) {
            let scrolled = scrollbar::Scrolled { len: self.len, first: self.scroll, marks: &[] };
            let rows =
                Rect { y: body.y.saturating_add(1), height: body.height.saturating_sub(1), ..body };
            scrollbar::draw(ui.theme, &scrolled, rows, buffer);
            body.width = body.width.saturating_sub(scrollbar::WIDTH);
        }
        for (y, row) in (1..body.height).zip(visible) {
            let (cells, is_selected) = (cells(row), row == self.cursor);
            draw_line(&slots, body, y, buffer, |slot| {
                let Some(cell) = cells.and_then(|cells| cells.get(slot.idx)) else {
                    return ("…".into(), Style::new());
                };
                let text = if self.verbatim.contains(&slot.idx) {
                    cut_to_width(&cell.text, slot.width).into()
                } else {
                    ui.names.fit(&cell.text, slot.width)
                };
                (text, cell.tone.style(ui.theme))
            });
            if is_selected {
                let line = Rect::new(body.x, body.y + y, body.width, 1);
                ui.theme.paint_selection(true, line, buffer);
            }
        }
    }

    /// Draws the title of a column. The sort arrow may use the gap, so that sorting moves nothing.
    fn draw_heading(&self, theme: Theme, slot: &Slot, area: Rect, buffer: &mut Buffer) {
        let arrow = self.arrow(slot.idx);
        let to_edge = usize::from(area.width).saturating_sub(slot.x + arrow.width());
        // The full title leaves a blank before the next one.
        let room = slot.width.min(slot.width + slot.gap - 1 - arrow.width().min(slot.width));
        let title = if slot.column.title.width() <= room.min(to_edge) {
            slot.column.title
        } else {
            slot.column.short_title
        };
        let text = format!("{}{arrow}", cut_to_width(title, to_edge));
        let style = if arrow.is_empty() { theme.dim() } else { theme.notice() };
        text_at(buffer, area, slot.start_of(&text), 0, &text, style);
    }

    /// The mark after the title of a column.
    fn arrow(&self, column: usize) -> &'static str {
        match self.sorted {
            Some((idx, true)) if idx == column => "↓",
            Some((idx, false)) if idx == column => "↑",
            _ => "",
        }
    }

    /// The width of `area` without the scrollbar, if there is one.
    fn width_for_columns(&self, area: Rect) -> usize {
        usize::from(if self.len > height(area) {
            area.width.saturating_sub(scrollbar::WIDTH)
        } else {
            area.width
        })
    }

    /// Fits the columns that have content into `available` cells.
    fn layout(&self, available: usize) -> Vec<Slot> {
        let columns = self.columns.iter().enumerate().skip(self.n_skipped);
        let filled = Vec::from_iter(columns.filter(|(_, (_, content))| *content > 0));
        let key_width = TableColumn::key_width(&self.columns, available);
        let widths = filled.iter().map(|&(idx, &(column, content))| {
            let is_sorted = self.sorted.is_some_and(|(sorted, _)| sorted == idx);
            let full = content.max(column.title.width());
            let (min, preferred) = match column.sizing {
                // On a narrow screen, content needs the space more than the titles of numbers do.
                Sizing::Number if available < WIDE_GAP_FROM => (content, content),
                Sizing::Number | Sizing::Address => (content, full),
                Sizing::Text { min }
                    if column.is_long_key(content) && !self.verbatim.contains(&idx) =>
                {
                    (content.min(min.max(key_width)), full)
                }
                Sizing::Text { min } => (content.min(min), full),
            };
            ColumnWidth {
                min: min.max(column.short_title.width()),
                preferred,
                full,
                hide_rank: if is_sorted { 0 } else { column.hide_rank.saturating_add(1) },
                is_optional: false,
            }
        });
        let widths = Vec::from_iter(widths);
        let [tight, loose] = [1, 2].map(|gap| fit_columns(&widths, gap, available));
        let (shown, gap) = if available >= WIDE_GAP_FROM && loose.len() == tight.len() {
            (loose, 2)
        } else {
            (tight, 1)
        };
        let mut next = 0;
        let slots = shown.into_iter().filter_map(|(nth, width)| {
            let &(idx, &(column, _)) = filled.get(nth)?;
            let x = next;
            next += width + gap;
            Some(Slot { idx, column, x, width, gap })
        });
        slots.collect()
    }
}

/// The number of data rows that fit in `area`.
fn height(area: Rect) -> usize {
    usize::from(area.height.saturating_sub(HEADER_ROWS))
}

/// Draws row `y` of `area` with the text and style that `content` returns for each column.
fn draw_line<'a>(
    slots: &[Slot],
    area: Rect,
    y: u16,
    buffer: &mut Buffer,
    content: impl Fn(&Slot) -> (Cow<'a, str>, Style),
) {
    for slot in slots {
        let (text, style) = content(slot);
        text_at(buffer, area, slot.start_of(&text), y, &text, style);
    }
}
