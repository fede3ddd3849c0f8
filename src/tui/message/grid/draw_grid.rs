//! Draws the hex grid with its ASCII column and legend.

use std::ops::Range;

use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    style::{Modifier, Style},
};

use unicode_width::UnicodeWidthStr;

use super::{
    grid_shades::Shades,
    hex_editor::{Digit, EditCursor},
};
use crate::analysis::model::range_in;
use crate::output::render::{BYTES_PER_ROW, GridByte, LEGEND, label_width};
use crate::protocol::event::Section;
use crate::tui::message::{
    open::{
        leaf_index::ByteOwner,
        open_message::{OpenMessage, Opening},
    },
    scroll_marks::ScrollMarks,
};
use crate::tui::{
    Pane,
    keys::Action,
    layout::GRID_HEADER_ROWS,
    widgets::{
        DrawContext, TITLE_INDENT, add_to_title, draw_title, scroll_to_show,
        scrollbar::{self, Mark},
        text_at,
    },
};

/// Stands between two bytes, like a proofreader's caret.
const MISSING_BYTES: &str = "^";

/// The width of a full grid for a buffer of `len` bytes.
pub(in crate::tui::message) const fn width(len: usize) -> u16 {
    let mut digits = 4;
    let mut rest = len.saturating_sub(1) >> 16;
    while rest > 0 {
        digits += 1;
        rest >>= 4;
    }
    // Offset, gap, three cells per byte, gap and `|`, ASCII column, `|`, scrollbar.
    digits + 1 + 3 * BYTES_PER_ROW as u16 + 3 + BYTES_PER_ROW as u16 + 1 + scrollbar::WIDTH
}

/// The number of bytes per row in a grid that occupies `area`.
fn bytes_per_row(message: &OpenMessage, area: Rect) -> usize {
    RowLayout::of(message.buffer_len(), area.width).bytes
}

/// The number of rows that a full grid needs for the largest buffer of `message`.
pub(in crate::tui::message) fn max_rows(message: &OpenMessage) -> usize {
    match message.tree.buffers() {
        [_] => message.frame_len().div_ceil(BYTES_PER_ROW),
        // There may be thousands of buffers, and decompressed data is seldom short.
        _ => usize::MAX,
    }
}

/// Scrolls a grid that occupies `area` as little as it takes to show the marked bytes. If they do not
/// fit, they start on its top row, unless that would hide the cursor. A message opens at its first byte
/// if the selection then starts in view, and otherwise at the row where that starts.
pub(in crate::tui::message) fn scroll_to_selection(message: &mut OpenMessage, area: Rect) {
    let per_row = bytes_per_row(message, area);
    let (cursor, n_rows) = (message.byte / per_row, message.buffer_len().div_ceil(per_row));
    let height = usize::from(area.height).saturating_sub(GRID_HEADER_ROWS);
    let place = (message.selected(), message.byte);
    if height > 0 && message.grid_opening == Opening::Pending {
        message.grid_opening = Opening::At(place);
    }
    if message.grid_opening == Opening::At(place) {
        let first = message.marked_span().map_or(cursor, |span| span.at / per_row);
        let top = if first.max(cursor) < height { 0 } else { first };
        message.grid_scroll = scroll_to_show(top, cursor, height, n_rows);
        return;
    }
    if message.grid_opening != Opening::Pending {
        message.grid_opening = Opening::Left;
    }
    let mut top = message.grid_scroll;
    if message.is_centring {
        top = cursor.saturating_sub(height.saturating_sub(1) / 2);
    }
    if !message.follows_byte
        && let Some(span) = message.marked_span()
        && !message.is_at_opening_struct()
        && cursor < span.at / per_row + height
    {
        top = scroll_to_show(top, span.end().saturating_sub(1) / per_row, height, n_rows);
        top = top.min(span.at / per_row);
    }
    message.grid_scroll = scroll_to_show(top, cursor, height, n_rows);
}

/// Moves the cursor of a grid that occupies `area` by `rows`.
pub(in crate::tui::message) fn move_cursor(message: &mut OpenMessage, area: Rect, rows: isize) {
    let bytes = rows.saturating_mul(bytes_per_row(message, area).cast_signed());
    message.select_byte(message.byte.saturating_add_signed(bytes));
}

/// The layout of one grid row. A narrow grid has fewer bytes per row, so that none are clipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct RowLayout {
    /// Number of digits in the offset label.
    digits: usize,
    /// Bytes per row.
    bytes: usize,
    /// Start of the hex column.
    hex: u16,
    /// Start of the ASCII column, if it fits.
    text: Option<u16>,
    /// Whether the `|` after the ASCII column fits.
    is_closed: bool,
    /// Total width, including the scrollbar.
    width: u16,
}

impl RowLayout {
    /// The widest layout for a buffer of `len` bytes that fits in `available` cells.
    fn of(len: usize, available: u16) -> RowLayout {
        let digits = label_width(len);
        let hex = digits as u16 + 1;
        let lengths = (0..=BYTES_PER_ROW.ilog2()).map(|shift| BYTES_PER_ROW >> shift);
        let mut layouts = lengths.flat_map(|bytes| RowLayout::variants(digits, hex, bytes));
        let shortest =
            RowLayout { digits, bytes: 1, hex, text: None, is_closed: false, width: hex + 4 };
        layouts.find(|layout| layout.width <= available).unwrap_or(shortest)
    }

    /// The layouts for `bytes` per row, widest first: full, compact, and without the ASCII column.
    /// At the maximum row length, halving the row is preferred to dropping that column.
    fn variants(digits: usize, hex: u16, bytes: usize) -> impl Iterator<Item = RowLayout> {
        let n = bytes as u16;
        // One extra cell for the cursor bracket after the last byte.
        let end = hex + 3 * n + 1;
        let layout = RowLayout { digits, bytes, hex, text: None, is_closed: false, width: end + 1 };
        let full = RowLayout {
            text: Some(end + 2),
            is_closed: true,
            width: end + 2 + n + 1 + scrollbar::WIDTH,
            ..layout
        };
        let compact = RowLayout { text: Some(end + 1), width: end + 1 + n + 1, ..layout };
        let hex_only = (bytes < BYTES_PER_ROW).then_some(layout);
        [full, compact].into_iter().chain(hex_only)
    }
}

/// The offset of the byte at screen position `at`, in a grid that occupies `area`.
pub(crate) fn byte_at(message: &OpenMessage, area: Rect, at: Position) -> Option<usize> {
    let len = message.buffer_len();
    let layout = RowLayout::of(len, area.width);
    let row = usize::from(at.y.checked_sub(area.y)?).checked_sub(GRID_HEADER_ROWS)?;
    let column = at.x.checked_sub(area.x)?;
    let inside = match layout.text {
        Some(text) if column >= text => usize::from(column - text),
        _ => usize::from(column.checked_sub(layout.hex)?) / 3,
    };
    let byte = (message.grid_scroll + row) * layout.bytes + inside;
    (inside < layout.bytes && byte < len).then_some(byte)
}

/// The offset of the byte closest to `at`. Above and below the grid, that is in the next hidden row,
/// so that dragging there scrolls.
pub(in crate::tui::message) fn nearest_byte(
    message: &OpenMessage,
    area: Rect,
    at: Position,
) -> usize {
    let len = message.buffer_len();
    let layout = RowLayout::of(len, area.width);
    let y = usize::from(at.y.min(area.bottom()).saturating_sub(area.y));
    let row = match y.checked_sub(GRID_HEADER_ROWS) {
        Some(visible) => message.grid_scroll + visible,
        None => message.grid_scroll.saturating_sub(1),
    };
    let column = at.x.saturating_sub(area.x);
    let inside = match layout.text {
        Some(text) if column >= text => column - text,
        _ => column.saturating_sub(layout.hex) / 3,
    };
    (row * layout.bytes + usize::from(inside).min(layout.bytes - 1)).min(len.saturating_sub(1))
}

/// Draws the grid. `edit_cursor` is set in edit mode.
pub(in crate::tui::message) fn draw(
    ui: DrawContext<'_>,
    message: Option<&OpenMessage>,
    edit_cursor: Option<EditCursor>,
    area: Rect,
    buffer: &mut Buffer,
) {
    if area.is_empty() {
        return;
    }
    let Some(message) = message else {
        draw_title(ui.theme, ui.focus == Pane::Grid, "bytes", area, buffer);
        return;
    };
    let body = draw_header(ui, message, edit_cursor.is_some(), area, buffer);
    let len = message.buffer_len();
    let layout = RowLayout::of(len, body.width);
    draw_scrollbar(ui, message, layout, body, buffer);
    let grid = Grid { ui, message, edit_cursor, shades: Shades::new(ui, message), body, layout };
    grid.draw_column_numbers(buffer);
    for y in 1..body.height {
        let start = (message.grid_scroll + usize::from(y) - 1) * layout.bytes;
        if start >= len {
            break;
        }
        grid.row(y, start, &message.grid_bytes(start, layout.bytes), buffer);
    }
}

/// Draws the scrollbar directly next to the bytes, even in a wider pane.
fn draw_scrollbar(
    ui: DrawContext<'_>,
    message: &OpenMessage,
    layout: RowLayout,
    body: Rect,
    buffer: &mut Buffer,
) {
    let rows = Rect {
        y: body.y.saturating_add(1),
        height: body.height.saturating_sub(1),
        width: body.width.min(layout.width),
        ..body
    };
    let marks = ScrollMarks::for_grid(message, layout.bytes);
    let bar = scrollbar::Scrolled {
        len: message.buffer_len().div_ceil(layout.bytes),
        first: message.grid_scroll,
        marks: &[(Mark::Problem, &marks.problems), (Mark::Hit, &marks.matches)],
    };
    scrollbar::draw(ui.theme, &bar, rows, buffer);
}

/// The part of the grid below its title. `y` coordinates count from the row of column numbers.
struct Grid<'a> {
    ui: DrawContext<'a>,
    edit_cursor: Option<EditCursor>,
    message: &'a OpenMessage,
    shades: Shades<'a>,
    body: Rect,
    layout: RowLayout,
}

impl Grid<'_> {
    fn draw_column_numbers(&self, buffer: &mut Buffer) {
        let dim = self.ui.theme.dim();
        for column in 0..self.layout.bytes {
            let x = self.layout.hex + 3 * column as u16 + 1;
            text_at(buffer, self.body, x, 0, &format!("{column:X}"), dim);
        }
    }

    /// Draws the row that starts at offset `start`.
    fn row(&self, y: u16, start: usize, bytes: &[GridByte], buffer: &mut Buffer) {
        let Grid { message, body, layout, .. } = *self;
        let digits = layout.digits;
        let dim = self.ui.theme.dim();
        text_at(buffer, body, 0, y, &format!("{start:0digits$x}"), dim);
        let owners = message.leaves.owners(&message.tree, message.buffer(), start, bytes.len());
        let mut previous = None;
        for (at, (&byte, &owner)) in (start..).zip(bytes.iter().zip(&owners)) {
            self.byte(y, at, byte, owner, previous, buffer);
            previous = Some(owner);
        }
        if let Some(text) = layout.text {
            text_at(buffer, body, text - 1, y, "|", dim);
            if layout.is_closed {
                text_at(buffer, body, text + bytes.len() as u16, y, "|", dim);
            }
        }
        if (start..start + bytes.len()).contains(&message.byte) {
            self.draw_cursor(y, self.column(message.byte), buffer);
        }
        self.mark_missing(y, start..start + bytes.len(), buffer);
    }

    /// Marks the places of missing bytes before those of `row`, and after the last of all.
    fn mark_missing(&self, y: u16, row: Range<usize>, buffer: &mut Buffer) {
        let Grid { ui, message, body, layout, .. } = *self;
        let end = row.end + usize::from(row.end == message.buffer_len());
        let style = ui.theme.selected_fault(message.fault_style(ui.theme));
        for at in row.start..end {
            if message.faults.lacks_bytes_before(message.buffer(), at) {
                let x = layout.hex + 3 * (at - row.start) as u16;
                text_at(buffer, body, x, y, MISSING_BYTES, style);
            }
        }
    }

    /// Draws the byte at offset `at` in hex and in ASCII. `previous` owns the byte to its left.
    fn byte(
        &self,
        y: u16,
        at: usize,
        byte: GridByte,
        owner: ByteOwner,
        previous: Option<ByteOwner>,
        buffer: &mut Buffer,
    ) {
        let Grid { ui, message, body, .. } = *self;
        let style = self.shades.byte(at, owner);
        let gap = previous.map_or(Style::new(), |previous| self.shades.gap(at, owner, previous));
        let column = self.column(at);
        let x = self.layout.hex + 3 * column;
        if message.highlights.shows_segment_starts && message.starts_packet(at) {
            text_at(buffer, body, x, y, "│", ui.theme.warning())
        } else {
            text_at(buffer, body, x, y, " ", gap)
        };
        text_at(buffer, body, x + 1, y, &byte.to_string(), style);
        if let Some(text) = self.layout.text {
            text_at(buffer, body, text + column, y, &byte.ascii().to_string(), style);
        }
    }

    /// The index of offset `at` within its row.
    fn column(&self, at: usize) -> u16 {
        (at % self.layout.bytes) as u16
    }

    /// Brackets the cursor, so that it is visible on terminals without styles, and underlines the
    /// cell being edited.
    fn draw_cursor(&self, y: u16, column: u16, buffer: &mut Buffer) {
        let Grid { ui, body, .. } = *self;
        if ui.focus != Pane::Grid {
            return;
        }
        let bold = Style::new().add_modifier(Modifier::BOLD);
        let x = self.layout.hex + 3 * column;
        let bracket = bold.remove_modifier(Modifier::UNDERLINED);
        text_at(buffer, body, x, y, "[", bracket);
        text_at(buffer, body, x + 3, y, "]", bracket);
        let edited = match self.edit_cursor {
            None => return,
            // Without an ASCII column, underline the hex digits instead.
            Some(EditCursor::Text) => {
                self.layout.text.map_or((x + 1, 2), |text| (text + column, 1))
            }
            Some(EditCursor::Hex(Digit::High)) => (x + 1, 1),
            Some(EditCursor::Hex(Digit::Low)) => (x + 2, 1),
        };
        let area = Rect {
            x: body.x.saturating_add(edited.0),
            y: body.y.saturating_add(y),
            width: edited.1,
            height: 1,
        };
        buffer.set_style(
            area.intersection(body).intersection(buffer.area),
            bold.add_modifier(Modifier::UNDERLINED).remove_modifier(Modifier::REVERSED),
        );
    }
}

/// Draws the title, which names the buffer, and the legend. Returns the area below them.
fn draw_header(
    ui: DrawContext<'_>,
    message: &OpenMessage,
    is_editing: bool,
    area: Rect,
    buffer: &mut Buffer,
) -> Rect {
    let n = message.tree.n_buffers();
    let len = message.buffer_len();
    let key = |action| ui.keymap.name_of(action);
    let text = match (n, message.tree.buffer_number(message.buffer())) {
        _ if message.range().is_some() && ui.focus != Pane::Exchanges => {
            format!(
                "{} selected  {} copies",
                range_in(&message.tree, message.selection()),
                key(Action::Copy)
            )
        }
        _ if is_editing => {
            format!("bytes ({len})  editing, {} ends", key(Action::EndEditing))
        }
        (0 | 1, _) => format!("bytes ({len})"),
        // In a list, the key of the next buffer has another meaning.
        (_, 0) if ui.focus == Pane::Exchanges => format!("bytes ({len})"),
        (2, 0) => format!("bytes ({len})  {}: decompressed", key(Action::NextBuffer)),
        (n, 0) => format!("bytes ({len})  {}: {} decompressed", key(Action::NextBuffer), n - 1),
        (2, _) => format!("decompressed ({len})  {}: source field", key(Action::ThroughCodec)),
        (n, nth) => format!(
            "decompressed {nth} of {} ({len})  {}: source field",
            n - 1,
            key(Action::ThroughCodec)
        ),
    };
    let body = draw_title(ui.theme, ui.focus == Pane::Grid, &text, area, buffer);
    let from = u16::try_from(text.width() + 2).unwrap_or(u16::MAX).saturating_add(TITLE_INDENT);
    legend(ui, message, area, from, buffer);
    body
}

/// Draws the section legend after the title, abbreviated if the full names do not fit.
fn legend(ui: DrawContext<'_>, message: &OpenMessage, area: Rect, from: u16, buffer: &mut Buffer) {
    const SEPARATOR: &str = ", ";
    let sections: Vec<Section> =
        LEGEND.into_iter().filter(|&section| message.has_section(section)).collect();
    let available = usize::from(area.width.saturating_sub(from));
    let full_name = |section| message.tree.section_name(section);
    let needed: usize = sections.iter().map(|&it| full_name(it).len() + SEPARATOR.len()).sum();
    let has_room = needed <= available + SEPARATOR.len();
    let mut x = from - 2;
    for section in sections {
        // A short name is one word, and needs no comma.
        let (separator, name) = if has_room {
            (SEPARATOR, full_name(section))
        } else {
            (" ", short_name(message, section))
        };
        x = add_to_title(buffer, area, x, if x < from { "  " } else { separator }, ui.theme.dim());
        x = add_to_title(buffer, area, x, name, ui.theme.region(section));
    }
}

fn short_name(message: &OpenMessage, section: Section) -> &'static str {
    match section {
        Section::Response if message.has_section(Section::Request) => "embedded",
        Section::Frame => "frame",
        Section::Header => "header",
        Section::Request | Section::Response => "body",
        Section::RecordBatch => "batch",
        Section::Record => "record",
        Section::TaggedFields => "tags",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uses_the_longest_row_that_fits() {
        let of = |available| {
            let layout = RowLayout::of(1_000, available);
            (layout.bytes, layout.text.is_some())
        };
        assert_eq!((of(200), of(75), of(72)), ((16, true), (16, true), (16, true)));
        assert_eq!((of(71), of(40)), ((8, true), (8, true)));
        assert_eq!((of(39), of(31)), ((8, false), (8, false)));
        assert_eq!((of(30), of(24)), ((4, true), (4, true)));
        // A large buffer has longer offset labels.
        assert_eq!(RowLayout::of(1 << 20, 40).text, None);
        assert_eq!(width(1_000), RowLayout::of(1_000, 200).width);
        for len in [1, 1_000, 1 << 20, 1 << 30] {
            for available in 14..200 {
                let layout = RowLayout::of(len, available);
                assert!(layout.width <= available, "{len} in {available}: {layout:?}");
            }
        }
    }
}
