//! Dispatches clicks, drags and the wheel to the component under the pointer.

use ratatui::{
    crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind},
    layout::{Position, Rect},
};

use super::{App, Notice, Screen, Subject, header::TimeDrag};
use crate::tui::{
    Effect, Pane,
    keys::Action,
    layout::{Divider, LIST_HEADER_ROWS},
    reference::version_at,
    widgets::DrawContext,
};

/// Rows moved by one notch of the wheel.
const WHEEL_ROWS: isize = 3;

/// The state needed to recognise drags and double clicks.
#[derive(Debug, Default)]
pub(super) struct MouseState {
    dragging: Option<DragHandle>,
    pub time_drag: Option<TimeDrag>,
    last_click: Option<Position>,
}

#[derive(Clone, Copy, Debug)]
enum DragHandle {
    Divider(Divider),
    /// The right edge of the list column with this index.
    Column(usize),
    /// The moving end of a range of bytes in the grid.
    Range,
}

impl MouseState {
    /// Records a click and returns whether it is the second in the same cell.
    fn click(&mut self, at: Position) -> bool {
        let is_double = self.last_click == Some(at);
        self.last_click = (!is_double).then_some(at);
        is_double
    }
}

impl App {
    /// Gives a clicked pane its room. The tree waits until it can grow without moving its selection.
    pub(super) fn grow_clicked_pane(&mut self) {
        let is_in_tree = self.layout.focus == Pane::Tree && self.layout.enlarged() != Pane::Tree;
        let y = if is_in_tree { self.panes.selected_y(self.areas().tree) } else { None };
        if let Some((hold, y)) = self.layout.follow_focus().zip(y)
            && !self.panes.scroll_selection_to(y, self.areas().tree)
        {
            self.layout.keep_holding(hold);
        }
    }

    pub(super) fn on_mouse(&mut self, event: MouseEvent) -> Effect {
        let at = Position::new(event.column, event.row);
        let is_press = matches!(event.kind, MouseEventKind::Down(_));
        match (event.kind, &self.mouse.time_drag) {
            (MouseEventKind::Drag(_), Some(drag)) => return self.drag_time(drag.clone(), at.x),
            (MouseEventKind::Down(_) | MouseEventKind::Up(_), _) => self.mouse.time_drag = None,
            _ => {}
        }
        match &self.overlay {
            Some(overlay) if is_press => {
                return self.on_overlay_event(overlay.click(self.draw_context(), at));
            }
            Some(_) => return Effect::None,
            None if is_press && self.layout.header().contains(at) => {
                return self.on_header_mouse(event);
            }
            None => {}
        }
        if self.screen().covers_panes() {
            self.layout.follow_focus();
        }
        match self.screen() {
            Screen::Pager => self.on_pager_mouse(event),
            Screen::Table => self.on_table_mouse(event),
            Screen::Records => self.on_records_mouse(event),
            _ => self.on_panes_mouse(event),
        }
    }

    fn on_panes_mouse(&mut self, event: MouseEvent) -> Effect {
        let at = Position::new(event.column, event.row);
        let is_press = matches!(event.kind, MouseEventKind::Down(_));
        if self.track_drag(event.kind, at) {
            return Effect::None;
        }
        if is_press && self.areas().is_on_other_side(at) {
            // Clicking the inactive side makes it the active one.
            self.switch_side();
        }
        let areas = self.areas();
        if areas.is_on_other_side(at) {
            if let Some(by) = horizontal_scroll(event) {
                let ui =
                    DrawContext::new(self.theme, &self.keymap, &self.layout, self.traffic.names());
                self.panes.scroll_horizontally(ui, &areas, true, by);
            } else if let Some(rows) = vertical_scroll(event) {
                self.panes.move_other_cursor(at, rows, &areas);
            }
            return Effect::None;
        }
        match Pane::ALL.into_iter().find(|&pane| areas.pane(pane).contains(at)) {
            Some(pane) => self.on_pane_mouse(event, pane, areas.pane(pane)),
            None => Effect::None,
        }
    }

    /// Starts, continues or ends a drag. Returns whether that consumed the event.
    fn track_drag(&mut self, kind: MouseEventKind, at: Position) -> bool {
        match (kind, self.mouse.dragging) {
            (MouseEventKind::Down(MouseButton::Left), _) => {
                self.mouse.dragging = self.handle_at(at)
            }
            (MouseEventKind::Drag(MouseButton::Left), Some(handle)) => {
                let areas = self.areas();
                match handle {
                    DragHandle::Divider(divider) => self.layout.drag(&areas, divider, at),
                    DragHandle::Range => self.panes.drag_range(areas.grid, at),
                    DragHandle::Column(idx) => {
                        let notice = self.list.drag_column(idx, at.x, areas.exchanges);
                        self.notice = notice.map(Notice::Text).or(self.notice.take());
                    }
                }
                return true;
            }
            (MouseEventKind::Up(_), Some(handle)) => {
                self.mouse.dragging = None;
                if matches!(handle, DragHandle::Column(_)) {
                    self.list.save_widths(self.history.edit());
                }
            }
            _ => {}
        }
        false
    }

    fn handle_at(&self, at: Position) -> Option<DragHandle> {
        let areas = self.areas();
        let list = areas.exchanges;
        let has_columns = matches!(self.screen(), Screen::Exchanges | Screen::Batches);
        if list.contains(at) && at.y == list.y + 1 && has_columns {
            let layout = self.list.column_layout(list);
            let column = layout.boundary_at(usize::from(at.x - list.x))?;
            return Some(DragHandle::Column(column.idx));
        }
        Divider::at(&areas, at).map(DragHandle::Divider)
    }

    fn on_pager_mouse(&mut self, event: MouseEvent) -> Effect {
        let row = event.row.saturating_sub(self.layout.screen().y);
        let Some(pager) = self.pagers.top_mut() else {
            return Effect::None;
        };
        if let Some(rows) = vertical_scroll(event) {
            pager.move_cursor(rows);
        } else if event.kind == MouseEventKind::Down(MouseButton::Left) && pager.click(row) {
            return self.follow_link();
        }
        Effect::None
    }

    fn on_table_mouse(&mut self, event: MouseEvent) -> Effect {
        if let Some(rows) = vertical_scroll(event) {
            self.wheel_table(Position::new(event.column, event.row), rows);
        } else if event.kind == MouseEventKind::Down(MouseButton::Left) {
            return self.click_table(Position::new(event.column, event.row));
        }
        Effect::None
    }

    /// A click selects a record, and another opens it.
    fn on_records_mouse(&mut self, event: MouseEvent) -> Effect {
        if let Some(rows) = vertical_scroll(event) {
            self.records.move_cursor(rows);
        } else if event.kind == MouseEventKind::Down(MouseButton::Left)
            && self.records.click(Position::new(event.column, event.row), self.pager_area())
        {
            return self.perform(Action::Open);
        }
        Effect::None
    }

    fn on_pane_mouse(&mut self, event: MouseEvent, pane: Pane, area: Rect) -> Effect {
        let at = Position::new(event.column, event.row);
        if let (Pane::Exchanges, Some(&Subject::Layout(id, _))) = (pane, self.subject()) {
            let is_click = event.kind == MouseEventKind::Down(MouseButton::Left);
            let chosen = version_at(id, area, at.x).filter(|_| is_click);
            return chosen.map_or(Effect::None, |id| self.open_layout(id, None));
        }
        if let Some(by) = horizontal_scroll(event) {
            self.scroll_horizontally(pane, by);
        } else if let Some(rows) = vertical_scroll(event) {
            return self.move_cursor(pane, rows);
        } else if event.kind == MouseEventKind::Down(MouseButton::Left) {
            self.layout.focus_in_place(pane);
            let is_double = self.mouse.click(at);
            if is_double && pane == Pane::Exchanges {
                // This opens the row, like a key.
                self.layout.follow_focus();
            }
            if pane == Pane::Grid && self.panes.has_byte_at(area, at) {
                self.mouse.dragging.get_or_insert(DragHandle::Range);
            }
            match pane {
                Pane::Exchanges if self.detour.is_some() => {
                    let ui = DrawContext::new(
                        self.theme,
                        &self.keymap,
                        &self.layout,
                        self.traffic.names(),
                    );
                    if self.tables.click(ui, at, area) && is_double {
                        self.open_linked_row();
                    }
                }
                Pane::Exchanges => return self.click_list(area, at, is_double),
                Pane::Tree | Pane::Grid => self.panes.click(pane, area, at, is_double),
            }
        }
        Effect::None
    }

    /// A click selects a row, and a double click also moves the focus to its message.
    fn click_list(&mut self, area: Rect, at: Position, is_double: bool) -> Effect {
        if at.y == area.y + 1 && !self.pastes.is_shown() {
            return self.click_column_header(area, at, is_double);
        }
        let Some(row) = usize::from(at.y - area.y).checked_sub(LIST_HEADER_ROWS) else {
            return Effect::None;
        };
        if is_double {
            self.enter_message();
        }
        if self.pastes.is_shown() {
            return self.select_pasted(self.pastes.at_visible_row(row));
        }
        self.list.select_visible(row);
        Effect::None
    }

    /// A click on a header sorts by its column, and a double click on its edge fits the column.
    fn click_column_header(&mut self, area: Rect, at: Position, is_double: bool) -> Effect {
        if let Some(DragHandle::Column(idx)) = self.mouse.dragging {
            self.list.columns.cursor = idx;
            if is_double {
                self.notice = self.list.fit_column(self.history.edit()).map(Notice::Text);
            }
            return Effect::None;
        }
        let layout = self.list.column_layout(area);
        let Some(column) = layout.at(usize::from(at.x - area.x)) else {
            return Effect::None;
        };
        self.list.columns.cursor = column.idx;
        self.sort_by_cursor_column()
    }
}

/// The rows that a wheel event moves down.
fn vertical_scroll(event: MouseEvent) -> Option<isize> {
    match event.kind {
        MouseEventKind::ScrollUp => Some(-WHEEL_ROWS),
        MouseEventKind::ScrollDown => Some(WHEEL_ROWS),
        _ => None,
    }
}

/// The direction of a horizontal wheel event, or of a vertical one with Shift held.
fn horizontal_scroll(event: MouseEvent) -> Option<isize> {
    let with_shift = event.modifiers.contains(KeyModifiers::SHIFT);
    match event.kind {
        MouseEventKind::ScrollLeft => Some(-1),
        MouseEventKind::ScrollRight => Some(1),
        MouseEventKind::ScrollUp if with_shift => Some(-1),
        MouseEventKind::ScrollDown if with_shift => Some(1),
        _ => None,
    }
}
