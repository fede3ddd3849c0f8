//! Lays out and draws a table: the bar of its siblings or its timeline, its rows and the selected row's details.

use std::ops::Range;

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::Modifier,
    widgets::{Clear, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{details, open_table::OpenTable};
use crate::analysis::model::escape_user_input;
use crate::output::render::cut_between_facts;
use crate::protocol::event::Text;
use crate::tui::{
    keys::Action,
    list::Unit,
    source::tables::model::{TableId, TableRow},
    widgets::{DrawContext, draw_title, table::HEADER_ROWS, text_at},
};

/// Rows whose details decide the height of the detail area, so that it stays put while scrolling.
const SAMPLED_ROWS: usize = 16;

/// The rows that essential details leave to the table.
const MIN_ROWS: u16 = 4;

/// Below this height there is no detail area.
const MIN_HEIGHT_FOR_DETAILS: u16 = 9;

/// The parts of the screen.
pub(super) struct Areas {
    pub siblings: Rect,
    pub preface: Rect,
    pub timeline: Rect,
    pub grid: Rect,
    pub details: Rect,
}

/// A table and the state that affects how it looks.
#[derive(Clone, Copy)]
pub(crate) struct Screen<'a> {
    pub table: &'a OpenTable,
    pub unit: Unit,
    /// The first visible line of details, while they fill the screen.
    pub zoom: Option<usize>,
}

impl<'a> Screen<'a> {
    pub(super) fn siblings(self) -> Vec<(&'static str, TableId)> {
        if self.unit == Unit::Batch && !self.table.id.is_reference() {
            Vec::new()
        } else {
            self.table.id.siblings()
        }
    }

    /// The details get up to two fifths of `area`, and whatever the rows do not need. Essential ones get
    /// all but a few rows, and go before the timeline.
    pub(super) fn areas(self, area: Rect) -> Areas {
        let (siblings, body) = split(area, u16::from(!self.siblings().is_empty()));
        let view = self.table.timeline.as_ref().filter(|_| self.zoom.is_none());
        let len = u16::try_from(self.table.len().max(2)).unwrap_or(u16::MAX);
        let min_grid = HEADER_ROWS + len.min(MIN_ROWS);
        let essential = self.essential_height(body.width).min(body.height.saturating_sub(min_grid));
        let reserved = MIN_HEIGHT_FOR_DETAILS.max(min_grid + essential);
        let room = body.height.saturating_sub(reserved).max(1).min(body.height / 6);
        let (preface, body) =
            split(body, u16::try_from(self.preface().len()).map_or(room, |len| len.min(room)));
        let height = view.map_or(0, |view| view.height(body.height, reserved));
        let (timeline, body) = split(body, height);
        if self.table.id.is_linked() {
            // The status line has the details.
            return Areas { siblings, preface, timeline, grid: body, details: Rect::default() };
        }
        let limit = usize::from(body.height) * 2 / 5;
        let sampled = (0..SAMPLED_ROWS).map(|position| self.table.row(position));
        let wanted = sampled.map(|row| self.lines(row, body.width).take(limit).count());
        let height = match wanted.max().unwrap_or(0) {
            _ if self.zoom.is_some() => HEADER_ROWS + 1,
            _ if body.height < MIN_HEIGHT_FOR_DETAILS => body.height,
            0 if self.n_detail_lines(body.width) == 0 => body.height,
            wanted => {
                let reserved =
                    u16::try_from((wanted + 1).max(3).min(limit)).unwrap_or(0).max(essential);
                (body.height - reserved).min(len.saturating_add(HEADER_ROWS))
            }
        };
        let (grid, details) = split(body, height);
        Areas { siblings, preface, timeline, grid, details }
    }

    fn preface(self) -> &'a [String] {
        match (&self.table.data, self.zoom) {
            (Some(data), None) => &data.preface,
            _ => &[],
        }
    }

    fn draw_preface(self, ui: DrawContext<'_>, area: Rect, buffer: &mut Buffer) {
        let n_more = self.preface().len().saturating_sub(area.height.into());
        for (y, line) in (0..area.height).zip(self.preface()) {
            let more = if y + 1 == area.height && n_more > 0 {
                format!(" (+{n_more})")
            } else {
                String::new()
            };
            let line =
                cut_between_facts(line, usize::from(area.width).saturating_sub(1 + more.len()));
            text_at(buffer, area, 1, y, &(line + &more), ui.theme.notice());
        }
    }

    /// The lines of the first rows' essential details, with the rule above them, less the one that
    /// runs on into the blank status line.
    fn essential_height(self, width: u16) -> u16 {
        let rows = (0..SAMPLED_ROWS).filter_map(|position| self.table.row(position));
        let heights = rows.filter(|row| row.n_essential > 0).map(|row| {
            details::lines(None, &row.details, width)
                .take_while(|line| line.nth < row.n_essential)
                .count()
        });
        heights.max().unwrap_or(0).try_into().unwrap_or(u16::MAX)
    }

    pub(super) fn n_detail_lines(self, width: u16) -> usize {
        self.lines(self.table.selected(), width).count()
    }

    /// Each sibling with its label and its columns in the bar, which starts with a key hint.
    pub(super) fn sibling_spans(self, ui: DrawContext<'_>) -> Vec<(Range<u16>, String, TableId)> {
        let cells = |text: &str| u16::try_from(text.width()).unwrap_or(0);
        let mut x = cells(&ui.keymap.name_of(Action::NextPane)) + 2;
        // The bar starts late enough for the table's own label, and the one after it, to fit.
        let siblings = self.siblings();
        let n_wanted = siblings.iter().position(|(_, id)| *id == self.table.id);
        let widths = siblings.iter().take(n_wanted.map_or(0, |at| at + 2));
        let mut free = Some(ui.screen.width.saturating_sub(x));
        let hidden = widths.rev().filter(|(label, _)| {
            free = free.and_then(|free| free.checked_sub(cells(label) + 2));
            free.is_none()
        });
        let n_hidden = hidden.count().min(n_wanted.unwrap_or(0));
        let spans = siblings.into_iter().skip(n_hidden).map(|(label, id)| {
            let (start, label) = (x, format!(" {label} "));
            x += cells(&label);
            (start..x, label, id)
        });
        spans.collect()
    }

    /// Draws the table. `total` is the number of exchanges, for the progress display.
    pub(crate) fn draw(
        self,
        ui: DrawContext<'_>,
        total: usize,
        area: Rect,
        spare_rows: u16,
        buffer: &mut Buffer,
    ) {
        let (table, mut areas) = (self.table, self.areas(area));
        if !areas.details.is_empty() {
            areas.details.height += spare_rows;
        }
        Clear.render(area.intersection(buffer.area), buffer);
        let key = ui.keymap.name_of(Action::NextPane);
        text_at(buffer, areas.siblings, 1, 0, &key, ui.theme.key());
        for (span, label, id) in self.sibling_spans(ui) {
            let style = if id == table.id {
                ui.theme.notice().add_modifier(Modifier::UNDERLINED)
            } else {
                ui.theme.dim()
            };
            if span.end >= areas.siblings.width && id != table.id {
                text_at(buffer, areas.siblings, span.start, 0, "▸", ui.theme.dim());
                break;
            }
            text_at(buffer, areas.siblings, span.start + 1, 0, label.trim(), style);
        }
        self.draw_preface(ui, areas.preface, buffer);
        let cells = |position| Some(table.row(position)?.cells.as_slice());
        let placeholder = match &table.data {
            Some(data) if data.rows.is_empty() => &data.placeholder,
            Some(_) => "no rows contain this text",
            None => "",
        };
        let texts = (&self.title(total), placeholder);
        table.grid.draw(ui, texts, cells, areas.grid, buffer);
        if let Some(view) = &table.timeline {
            view.draw(ui, table.selected_index(), areas.timeline, buffer);
            if view.has_focus {
                draw_title(ui.theme, false, texts.0, areas.grid, buffer);
            }
        }
        let lines = self.lines(table.selected(), area.width);
        let lines = lines.skip(self.zoom.unwrap_or(0));
        details::draw(ui, lines, self.zoom.is_some(), areas.details, buffer);
    }

    fn lines(
        self,
        row: Option<&'a TableRow>,
        width: u16,
    ) -> impl Iterator<Item = details::Line<'a>> {
        let note = self.table.data.as_ref().and_then(|data| data.note.as_deref());
        details::lines(note, row.map_or(&[], |row| &row.details), width)
    }

    fn title(self, total: usize) -> Text {
        let table = self.table;
        let mut title = match (&table.data, table.progress) {
            (Some(data), _) => data.title.clone(),
            (None, 0) => "loading ...".into(),
            (None, n) => format!("loading, at {} {n} of {total}", self.unit.singular()).into(),
        };
        if !table.filter.is_empty() {
            title += format!(", filter {}", escape_user_input(&table.filter));
        }
        if !table.wanted.is_empty() {
            title += format!(", containing {}", escape_user_input(&table.wanted));
        }
        if table.refresh.is_partial() {
            title += ", updating";
        }
        if let Some(position) = table.grid.selected() {
            title += format!(", row {} of {}", position + 1, table.len());
        }
        title
    }
}

/// The first `height` rows of `area`, and the rest.
fn split(area: Rect, height: u16) -> (Rect, Rect) {
    let height = height.min(area.height);
    let rest = Rect { y: area.y + height, height: area.height - height, ..area };
    (Rect { height, ..area }, rest)
}
