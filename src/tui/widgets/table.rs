//! A table of selectable rows under a title bar and column headers.
//!
//! The table owns its cursor, scroll position and column widths, but no rows: it asks its owner for
//! the visible ones when it draws, so there can be any number of them.

use std::ops::Range;

use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    style::Style,
    widgets::{Clear, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{
    DrawContext, draw_title, draw_wrapped, scroll_to_show, scrollbar, text_at, title_width,
};
use crate::output::render::{
    ColumnWidth, Growth, cut_to_width,
    wording::{Slot, TextTable},
};
use crate::protocol::event::Text;
use crate::tui::{Theme, keys::Action};

pub(crate) use crate::tui::source::tables::model::{Sizing, TableCell, TableColumn, Tone};

/// Rows above the first data row: the title bar and the column headers.
pub(crate) const HEADER_ROWS: u16 = 2;

/// From this width, columns are two cells apart instead of one, unless that would hide a column or take
/// a quarter of the width of a text.
const WIDE_GAP_FROM: usize = 120;

/// From this width, two IPv6 addresses leave room for the main figures, so no address is hidden.
const ADDRESSES_FROM: usize = 190;

impl Tone {
    pub(crate) fn style(self, theme: Theme) -> Style {
        match self {
            Tone::Normal => Style::new(),
            Tone::Accent => theme.accent(),
            Tone::Dim => theme.dim(),
            Tone::Warning => theme.warning(),
            Tone::Error => theme.error(),
        }
    }
}

/// The state of a table. Every `area` is that of the entire table, including its title bar.
#[derive(Clone, Debug)]
pub(crate) struct Table {
    columns: TextTable,
    /// For each column, the mark that all of its cells share. It is `None` until the first cell.
    shared_marks: Vec<Option<&'static str>>,
    len: usize,
    cursor: usize,
    /// The first visible row.
    scroll: usize,
    /// Number of columns that stay when the table scrolls sideways.
    pub n_pinned: usize,
    /// Number of columns scrolled out behind those.
    n_skipped: usize,
    /// The column that the rows are sorted by, which is never hidden, and whether they descend.
    pub sorted: Option<(usize, bool)>,
}

/// A visible column.
#[derive(Clone, Copy, Debug)]
struct Placed {
    slot: Slot,
    /// The mark of a partial figure that the heading has instead of the cells.
    mark: &'static str,
    /// Offset from the left edge of the table.
    x: usize,
    /// Cells before the next column.
    gap: usize,
}

impl Placed {
    fn text(&self, cell: &TableCell, ui: DrawContext<'_>) -> String {
        if self.mark.is_empty() {
            return self.slot.text(cell, ui.names);
        }
        cell.text.trim_start_matches(self.mark).to_owned()
    }

    fn start_of(&self, text: &str) -> u16 {
        u16::try_from(self.x + self.slot.indent(text)).unwrap_or(u16::MAX)
    }
}

impl Table {
    pub(crate) fn new(columns: &[TableColumn]) -> Table {
        Table {
            columns: TextTable::measured(columns, &[]),
            shared_marks: vec![None; columns.len()],
            len: 0,
            cursor: 0,
            scroll: 0,
            n_pinned: 1,
            n_skipped: 0,
            sorted: None,
        }
    }

    /// Replaces the columns and forgets their widths.
    pub(crate) fn set_columns(&mut self, columns: &[TableColumn]) {
        self.columns = TextTable::measured(columns, &[]);
        self.shared_marks = vec![None; columns.len()];
    }

    /// The indexes of the columns that have content.
    pub(crate) fn filled_columns(&self) -> impl Iterator<Item = usize> {
        self.columns.filled().map(|(idx, ..)| idx)
    }

    fn is_scrolled_out(&self, idx: usize) -> bool {
        self.filled_columns().skip(self.n_pinned).take(self.n_skipped).any(|skipped| skipped == idx)
    }

    /// Whether scrolling right would reveal a column.
    pub(crate) fn has_hidden_columns(&self, area: Rect) -> bool {
        let candidates = self.filled_columns().filter(|&idx| !self.is_scrolled_out(idx));
        self.layout(self.width_for_columns(area)).len() < candidates.count()
    }

    /// The width of a column; 0 if it is hidden.
    pub(crate) fn column_width(&self, idx: usize, area: Rect) -> usize {
        let mut columns = self.layout(self.width_for_columns(area)).into_iter();
        columns.find(|it| it.slot.idx == idx).map_or(0, |it| it.slot.room.width)
    }

    /// The column whose header is at this screen position.
    pub(crate) fn header_at(&self, at: Position, area: Rect) -> Option<usize> {
        let mut columns = self.layout(self.width_for_columns(area)).into_iter();
        let x = usize::from(at.x.saturating_sub(area.x));
        let placed = columns.find(|it| x < it.x + it.slot.room.width + it.gap);
        placed.filter(|_| at.y == area.y + 1).map(|it| it.slot.idx)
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
    pub(crate) fn measure(&mut self, row: &[TableCell]) {
        self.columns.measure(row);
        for (shared, cell) in self.shared_marks.iter_mut().zip(row) {
            if !cell.text.is_empty() && *shared.get_or_insert(cell.mark) != cell.mark {
                *shared = Some("");
            }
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
                let max_skipped = self.filled_columns().count().saturating_sub(self.n_pinned + 1);
                self.n_skipped = (self.n_skipped + 1).min(max_skipped);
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
        (title, placeholder): (&Text, &str),
        cells: impl Fn(usize) -> Option<&'a [TableCell]>,
        area: Rect,
        buffer: &mut Buffer,
    ) {
        let visible = self.visible(area);
        let area = area.intersection(buffer.area);
        Clear.render(area, buffer);
        let title = ui.names.shorten(title, title_width(area));
        let mut body = draw_title(ui.theme, true, &title, area, buffer);
        if self.len == 0 {
            draw_wrapped(buffer, body, &[(placeholder, Style::new())], "");
            return;
        }
        let columns = self.layout(self.width_for_columns(area));
        for placed in &columns {
            self.draw_heading(ui.theme, placed, body, buffer);
        }
        if self.len > height(area) {
            let scrolled = scrollbar::Scrolled { len: self.len, first: self.scroll, marks: &[] };
            let rows =
                Rect { y: body.y.saturating_add(1), height: body.height.saturating_sub(1), ..body };
            scrollbar::draw(ui.theme, &scrolled, rows, buffer);
            body.width = body.width.saturating_sub(scrollbar::WIDTH);
        }
        for (y, row) in (1..body.height).zip(visible) {
            let cells = cells(row);
            for placed in &columns {
                let (text, style) = match cells.and_then(|cells| cells.get(placed.slot.idx)) {
                    Some(cell) => (placed.text(cell, ui), cell.tone.style(ui.theme)),
                    None => ("…".to_owned(), Style::new()),
                };
                text_at(buffer, body, placed.start_of(&text), y, &text, style);
            }
            if row == self.cursor {
                let line = Rect::new(body.x, body.y + y, body.width, 1);
                ui.paint_selection(true, line, buffer);
            }
        }
    }

    /// Draws the title of a column. The sort arrow may use the gap, so that sorting moves nothing.
    fn draw_heading(&self, theme: Theme, placed: &Placed, area: Rect, buffer: &mut Buffer) {
        let Slot { idx, column, room } = placed.slot;
        let arrow = self.arrow(idx);
        let to_edge = usize::from(area.width).saturating_sub(placed.x + arrow.width());
        // The full title leaves a blank before the next one.
        let room = room.width.min(room.width + placed.gap - 1 - arrow.width().min(room.width));
        let fits = placed.mark.width() + column.title.width() <= room.min(to_edge);
        let title = if fits { column.title } else { column.short_title };
        let text = format!("{}{}{arrow}", placed.mark, cut_to_width(title, to_edge));
        let style = if arrow.is_empty() { theme.dim() } else { theme.notice() };
        text_at(buffer, area, placed.start_of(&text), 0, &text, style);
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

    /// Fits the columns that have content into `available` cells. Marks move into the headings if that
    /// makes room for another column.
    fn layout(&self, available: usize) -> Vec<Placed> {
        let usual = self.place(available, &[]);
        let marks = self.columns.filled().filter_map(|(idx, column, content)| {
            let mark = (*self.shared_marks.get(idx)?)?;
            let saves_width = content.widest > column.short_title.width() + mark.width();
            (saves_width && !mark.is_empty()).then_some((idx, mark))
        });
        let marks = Vec::from_iter(marks);
        if marks.is_empty() {
            return usual;
        }
        let compact = self.place(available, &marks);
        if compact.len() > usual.len() { compact } else { usual }
    }

    /// `marks` are those that the headings have, by the index of their column.
    fn place(&self, available: usize, marks: &[(usize, &'static str)]) -> Vec<Placed> {
        let mark_of = |idx| marks.iter().find(|it| it.0 == idx).map_or("", |it| it.1);
        let wanted = |gap: usize, idx: usize, column: TableColumn, widest: usize| {
            let widest = widest - mark_of(idx).width();
            let is_sorted = self.sorted.is_some_and(|(sorted, _)| sorted == idx);
            let full = widest.max(column.title.width());
            let (min, preferred) = match column.sizing {
                // In a crowded table, content needs the space more than the titles of numbers do.
                Sizing::Number if gap == 1 => (widest, widest),
                Sizing::Number | Sizing::Address => (widest, full),
                Sizing::Text { min } => (widest.min(min), full),
            };
            let is_kept = column.sizing == Sizing::Address && available >= ADDRESSES_FROM;
            (!self.is_scrolled_out(idx)).then(|| ColumnWidth {
                min: min.max(column.short_title.width()),
                preferred,
                ample: full,
                full,
                hide_rank: if is_sorted || is_kept {
                    0
                } else {
                    column.hide_rank.saturating_add(1)
                },
                yields_to: Growth::Min,
            })
        };
        let with_gap = |gap| move |idx, column, widest| wanted(gap, idx, column, widest);
        let key_rank = self.columns.key_rank(1, available, &with_gap(1));
        let [tight, loose] =
            [1, 2].map(|gap| self.columns.slots(key_rank, gap, available, &with_gap(gap)));
        let cuts_text = loose.iter().zip(&tight).any(|(loose, tight)| {
            matches!(loose.column.sizing, Sizing::Text { .. })
                && 4 * loose.room.width <= 3 * tight.room.width
        });
        let (slots, gap) = if available >= WIDE_GAP_FROM && loose.len() == tight.len() && !cuts_text
        {
            (loose, 2)
        } else {
            (tight, 1)
        };
        let mut next = 0;
        let placed = slots.into_iter().map(|slot| {
            let x = next;
            next += slot.room.width + gap;
            Placed { slot, mark: mark_of(slot.idx), x, gap }
        });
        placed.collect()
    }
}

/// The number of data rows that fit in `area`.
fn height(area: Rect) -> usize {
    usize::from(area.height.saturating_sub(HEADER_ROWS))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::source::session::Precision;

    #[test]
    fn wide_gaps_give_way_to_a_name() {
        let number = TableColumn {
            title: "retransmits",
            short_title: "retx",
            sizing: Sizing::Number,
            hide_rank: 1,
        };
        let mut columns = vec![TableColumn { sizing: Sizing::Text { min: 14 }, ..number }];
        columns.extend([number; 10]);
        let mut row = vec![TableCell::placeholder("payment-gateway-7d9f8b6c-m8trv")];
        row.resize(columns.len(), TableCell::number("12345678", 1));
        let mut table = Table::new(&[]);
        table.set_columns(&columns);
        table.measure(&row);
        for (available, gap) in [(120, 1), (160, 2)] {
            let layout = table.layout(available);
            assert_eq!((layout[0].slot.room.width, layout[0].gap), (30, gap));
        }
    }

    #[test]
    fn a_wide_table_keeps_an_address_of_the_last_rank() {
        let column =
            |sizing, hide_rank| TableColumn { title: "", short_title: "", sizing, hide_rank };
        let mut columns = vec![column(Sizing::Number, 1); 4];
        columns.push(column(Sizing::Address, 10));
        let mut table = Table::new(&columns);
        table.measure(&vec![TableCell::text("x".repeat(41)); 5]);
        let last = |available| table.layout(available).last().unwrap().slot.idx;
        assert_eq!((last(178), last(198)), (3, 4));
    }

    #[test]
    fn shared_marks_move_into_the_headings_rather_than_hide_a_column() {
        let column =
            TableColumn { title: "p50", short_title: "p50", sizing: Sizing::Number, hide_rank: 1 };
        let cell = |precision| TableCell::number("9.097 ms", 9).marked(precision);
        let marks =
            |table: &Table, width| Vec::from_iter(table.layout(width).iter().map(|it| it.mark));
        let mut table = Table::new(&[]);
        table.set_columns(&[column; 2]);
        table.measure(&[cell(Precision::Approximate), cell(Precision::Approximate)]);
        assert_eq!(marks(&table, 19), ["", ""]);
        assert_eq!(marks(&table, 17), ["~", "~"]);
        table.measure(&[cell(Precision::Exact), cell(Precision::Approximate)]);
        assert_eq!(marks(&table, 18), ["", "~"]);
    }
}
