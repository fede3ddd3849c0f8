//! Draws the exchange list.

use std::borrow::Cow;

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Color, Modifier, Style},
};
use unicode_width::UnicodeWidthStr;

use super::{
    Bookmarks, ExchangeList, Hidden, SLOWEST_FIRST,
    columns::{ColumnLayout, guessed_api_cell},
};
use crate::analysis::model::{ExchangeField, escape_unquoted};
use crate::analysis::query::INFO;
use crate::analysis::trouble::Standing;
use crate::output::render::{CellRoom, cut_to_width, time_of_day};
use crate::protocol::event::{Form, Naming, Text};
use crate::tui::{
    Pane, Row,
    widgets::{
        DrawContext, draw_title, draw_wrapped,
        scrollbar::{self, Mark},
        table::Tone,
        text_at, title_text, truncate_start,
    },
};

/// Placeholder for a cell that is still being computed.
const PENDING_CELL: &str = "…";

/// The exchange list together with the outside state that it displays.
pub(crate) struct ListWidget<'a> {
    pub list: &'a ExchangeList,
    /// The name of the capture.
    pub title: &'a str,
    /// Shown instead of rows when the list is empty.
    pub placeholder: Cow<'a, str>,
    pub bookmarks: &'a Bookmarks,
    /// List positions that match the search.
    pub matches: &'a [usize],
    /// The sorted indexes of all exchanges that match the search.
    pub matching_exchanges: &'a [u32],
}

impl ListWidget<'_> {
    pub(crate) fn draw(&self, ui: DrawContext<'_>, area: Rect, buffer: &mut Buffer) {
        if area.is_empty() {
            return;
        }
        let list = self.list;
        let is_focused = ui.focus == Pane::Exchanges;
        let layout = list.column_layout(area);
        let text = title_text(self.title, &heading(list), area);
        let area = draw_title(ui.theme, is_focused, &text, area, buffer);
        if list.len() == 0 {
            draw_wrapped(buffer, area, &[(&self.placeholder, Style::new())], "");
            return;
        }
        let height = usize::from(area.height).saturating_sub(1);
        // The arrow for more columns is above the gap before the scrollbar.
        draw_header(
            ui,
            list,
            &layout,
            Rect { width: area.width.saturating_sub(1), ..area },
            buffer,
        );
        let area = self.draw_scrollbar(ui, area, buffer);
        for (position, row) in (list.first_row..).zip(&list.rows) {
            if !(list.scroll..list.scroll + height).contains(&position) {
                continue;
            }
            let y = 1 + u16::try_from(position - list.scroll).unwrap_or(u16::MAX);
            let line = Rect { y: area.y + y, height: 1, ..area };
            self.draw_row(ui, &layout, (position, row), line, buffer);
            if position == list.selected {
                ui.paint_selection(is_focused, line, buffer);
            }
        }
    }

    fn draw_row(
        &self,
        ui: DrawContext<'_>,
        layout: &ColumnLayout,
        (position, row): (usize, &Row),
        line: Rect,
        buffer: &mut Buffer,
    ) {
        let exchange = self.list.query.exchange_at(position);
        let is_bookmarked = exchange.is_some_and(|exchange| self.bookmarks.is_marked(exchange));
        let idx = exchange.and_then(|idx| u32::try_from(idx).ok());
        if idx.is_some_and(|idx| self.matching_exchanges.binary_search(&idx).is_ok()) {
            buffer.set_style(line, ui.theme.matching_row());
        }
        text_at(buffer, line, 0, 0, state_mark(row), ui.theme.warning());
        let mut shown = layout.columns.iter().filter_map(|it| self.list.columns.all().get(it.idx));
        let shows_errors = shown.any(|column| column.is(ExchangeField::Errors));
        let guessed_api = exchange.and_then(|it| self.list.columns.info.guessed_api(it));
        let only_lacks_request =
            guessed_api.is_some() && row.lacks_message && row.standing == Standing::Harmless;
        for visible in &layout.columns {
            let Some(column) = self.list.columns.all().get(visible.idx) else {
                continue;
            };
            let to_last =
                if self.list.shows_last_byte(column) { row.latency_to_last() } else { None };
            let text = to_last.as_deref().or_else(|| {
                let exchange = exchange.unwrap_or(usize::MAX);
                self.list.columns.text(visible.idx, exchange, row)
            });
            // A time loses digits of its fraction instead of ending in an ellipsis.
            let is_time = column.is(ExchangeField::Time);
            let seconds = row.time.filter(|_| is_time).and_then(|time| {
                let previous = position.checked_sub(self.list.first_row + 1);
                let previous = previous.and_then(|idx| self.list.rows.get(idx)?.time);
                self.list.time_format.cell(time, previous, self.list.time_scale, visible.width)
            });
            let text = seconds.as_deref().or(text).map(|text| match text.get(..visible.width) {
                Some(start) if is_time && start.len() >= "00:00:00".len() => {
                    start.trim_end_matches('.')
                }
                _ => text,
            });
            let info = (column.name == INFO).then(|| {
                let forms = exchange.and_then(|exchange| self.list.columns.info.forms(exchange));
                match forms {
                    Some(forms) => info_cell(ui, row, forms, shows_errors, visible.width),
                    None => {
                        let info = text.map_or_else(|| pending_info(row), Text::from);
                        ui.names.cell(&[info], CellRoom::for_info(visible.width))
                    }
                }
            });
            let text = info.as_deref().or(text);
            let style = match (column.name.as_str(), text) {
                (_, None) => ui.theme.dim(),
                (_, Some("")) => Style::new(),
                (INFO, _) if shows_errors || only_lacks_request => Style::new(),
                ("error" | INFO, _) => trouble_style(ui, row),
                ("n", _) if is_bookmarked => ui.theme.mark(),
                ("api", _) => ui.theme.family(row.family),
                ("latency", _) => Tone::of_latency(row.slow_latency.unwrap_or(0)).style(ui.theme),
                _ => Style::new(),
            };
            let fitted = match guessed_api {
                Some(api) if column.is(ExchangeField::Api) => {
                    Some(guessed_api_cell(api, visible.width))
                }
                _ => info.clone().or_else(|| column.aligned_sizes(row, visible.width)),
            };
            let text = match (fitted, text) {
                (Some(fitted), _) => fitted,
                _ if layout.shows_hosts && column.is(ExchangeField::ClientId) => {
                    ui.names.fit(&self.list.client_text(row), visible.width)
                }
                (_, Some("")) if layout.shows_server_ends && column.is_broker() => {
                    server_end(row.text(ExchangeField::Server), visible.width)
                }
                (_, Some(text)) => {
                    ui.names.cell(&[column.typed(text, row)], column.content.room(visible.width))
                }
                (_, None) => PENDING_CELL.to_owned(),
            };
            let text = aligned(&text, visible.width, column.is_right_aligned());
            let end = text_at(buffer, line, to_u16(visible.x), 0, &text, style);
            // Marks are characters in the gap, so that they survive the selection's colour.
            let (mark, style) = match column.name.as_str() {
                "n" if is_bookmarked => ("●", ui.theme.ansi(Color::Yellow)),
                "latency" if row.is_stalled => ("+", ui.theme.warning()),
                _ => continue,
            };
            text_at(buffer, line, end, 0, mark, style);
        }
    }

    /// Draws the scrollbar if the list is longer than its pane, and returns the remaining area.
    fn draw_scrollbar(&self, ui: DrawContext<'_>, area: Rect, buffer: &mut Buffer) -> Rect {
        let rows =
            Rect { y: area.y.saturating_add(1), height: area.height.saturating_sub(1), ..area };
        if self.list.len() <= usize::from(rows.height) {
            return area;
        }
        let positions = self.bookmarks.all().filter_map(|idx| self.list.listed_position(idx));
        let mut bookmarks: Vec<usize> = positions.collect();
        bookmarks.sort_unstable();
        let scrolled = scrollbar::Scrolled {
            len: self.list.len(),
            first: self.list.scroll,
            marks: &[(Mark::Bookmark, &bookmarks), (Mark::Hit, self.matches)],
        };
        scrollbar::draw(ui.theme, &scrolled, rows, buffer);
        Rect { width: area.width.saturating_sub(scrollbar::WIDTH), ..area }
    }
}

/// The cell of the `info` column. Unless the list `shows_errors`, what TCP did follows where there is
/// room.
fn info_cell(
    ui: DrawContext<'_>,
    row: &Row,
    forms: &[Form],
    shows_errors: bool,
    width: usize,
) -> String {
    let room = CellRoom::for_info(width);
    if shows_errors || row.tcp_analysis.is_empty() {
        return ui.names.first_fitting(forms, room);
    }
    let mut forms = forms.to_vec();
    let first_labelled = forms.iter().position(|form| form.naming != Naming::Whole);
    for idx in first_labelled.into_iter().chain([0]) {
        if let Some(full) = forms.get(idx) {
            let text = full.text.clone() + "; " + row.tcp_analysis.as_str();
            forms.insert(idx, Form { text, ..*full });
        }
    }
    ui.names.first_fitting(&forms, room)
}

/// What stands for `info` until it has been computed.
fn pending_info(row: &Row) -> Text {
    let errors = row.text(ExchangeField::Errors);
    if errors.is_empty() { row.topics.clone() } else { errors.into() }
}

fn trouble_style(ui: DrawContext<'_>, row: &Row) -> Style {
    match row.text(ExchangeField::Errors) {
        "" => Style::new(),
        _ if row.standing == Standing::Harmless => ui.theme.dim(),
        _ if row.lacks_message => ui.theme.warning(),
        _ => ui.theme.error(),
    }
}

/// The mark before a row's number, which needs no colour.
fn state_mark(row: &Row) -> &'static str {
    match row.standing {
        Standing::Evidence => "!",
        _ if row.tcp_analysis.is_empty() => "",
        _ => "~",
    }
}

/// The title text after the capture name: the selection, filter and sort order.
fn heading(list: &ExchangeList) -> String {
    let query = list.query();
    let (unit, mut text) = (list.unit.singular(), ": ".to_owned());
    match list.selected_exchange() {
        None if query.is_all() => text.push_str(list.unit.plural()),
        None => text.push_str(&format!("no {unit}")),
        Some(idx) if idx < list.n_discarded() => {
            text.push_str(&format!("{unit} {} (discarded)", idx + 1));
        }
        Some(idx) if list.members().is_none() || query.is_all() && list.len() == list.total => {
            text.push_str(&format!("{unit} {} of {}", idx + 1, list.total));
        }
        Some(idx) if query.filter.is_empty() && list.hidden() == Hidden::Nothing => {
            text.push_str(&format!("{unit} {}, {} of {}", idx + 1, list.selected + 1, list.len()))
        }
        Some(idx) => text.push_str(&format!(
            "{unit} {}, {} of {} ({} total)",
            idx + 1,
            list.selected + 1,
            list.len(),
            list.total
        )),
    }
    if let Some(label) = list.subset_label() {
        text.push_str(&format!(" in {label}"));
    }
    if !query.filter.is_empty() {
        text.push_str(&format!(", filter {}", escape_unquoted(list.filter_label())));
    }
    match query.sort.as_str() {
        "" => {}
        SLOWEST_FIRST => text.push_str(", slowest first"),
        sort => text.push_str(&format!(", sorted by {sort}")),
    }
    if let Some(time) = list.scope.time_mark {
        text.push_str(&format!(", marked {}", time_of_day(time)));
    }
    if list.follows && !list.has_ended {
        text.push_str(", following");
    }
    text
}

/// Draws the column headers, underlines the cursor column, and adds an arrow
/// at each edge that has more columns.
fn draw_header(
    ui: DrawContext<'_>,
    list: &ExchangeList,
    layout: &ColumnLayout,
    area: Rect,
    buffer: &mut Buffer,
) {
    for visible in &layout.columns {
        let Some(column) = list.columns.all().get(visible.idx) else {
            continue;
        };
        let is_relative = column.is(ExchangeField::Time) && list.time_format.is_relative();
        let title = list.column_title(column);
        let title = truncate_start(&title, visible.width);
        let title = aligned(&title, visible.width, column.is_right_aligned() || is_relative);
        let mut style = ui.theme.dim();
        if visible.idx == list.columns.cursor && ui.focus == Pane::Exchanges {
            style = style.add_modifier(Modifier::UNDERLINED);
        }
        text_at(buffer, area, to_u16(visible.x), 0, &title, style);
    }
    let first_end = layout.columns.first().map_or(0, |first| first.x + first.width);
    if layout.has_more_left {
        text_at(buffer, area, to_u16(first_end), 0, "◂", ui.theme.dim());
    }
    if layout.has_more_right {
        let edge = area.width.saturating_sub(1);
        text_at(buffer, area, edge, 0, "▸", ui.theme.dim());
    }
}

fn to_u16(x: usize) -> u16 {
    u16::try_from(x).unwrap_or(u16::MAX)
}

/// Pads or truncates `text` to exactly `width` cells.
fn aligned(text: &str, width: usize, right: bool) -> String {
    let text = cut_to_width(text, width);
    let pad = " ".repeat(width.saturating_sub(text.width()));
    if right { format!("{pad}{text}") } else { format!("{text}{pad}") }
}

/// The last group of digits of an address and its port, such as `…214:9092`, as far as they fit.
fn server_end(server: &str, width: usize) -> String {
    let mut separators = server.rmatch_indices(['.', ':']).skip(1);
    let end = separators.next().and_then(|(at, _)| server.get(at + 1..));
    let text = end.map_or_default(|end| format!("…{}", end.replace(']', "")));
    truncate_start(&text, width).into_owned()
}

#[cfg(test)]
mod tests {
    use super::server_end;

    #[test]
    fn any_address_has_an_end_that_fits() {
        assert_eq!(server_end("10.0.1.214:9092", 10), "…214:9092");
        assert_eq!(server_end("[2001:db8::3a1a]:9091", 10), "…3a1a:9091");
        assert_eq!(server_end("[2001:db8::3a1a]:19091", 10), "…a1a:19091");
    }
}
