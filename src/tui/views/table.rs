//! A table that fills the screen: findings, statistics, groups, transactions, connections or the
//! reference. Drilling down pushes another.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};

use super::{
    DONE, Frame, MouseInput, NO_PATTERN, NO_ROWS, Response, View,
    hints::{self, CLOSE, COMMAND, FILTER, HELP, OPEN, QUIT, ROW_KEYS, SEARCH, SORT},
    list_keys,
};
use crate::tui::{
    Pane,
    export::ListedRows,
    keys::{Action, Hint},
    layers::{ChosenSort, Place},
    overlay::{Help, legend},
    prompt::{Command, PromptKind},
    reference::LayoutId,
    shared::Shared,
    source::records::RowFields,
    source::tables::model::{RowTarget, SegmentScope, TableId},
    tab::Tab,
    tables::TablePane,
    timeline,
    widgets::DrawContext,
};

#[derive(Debug)]
pub(crate) struct TableView {
    pub pane: TablePane,
    tab: Tab,
}

impl TableView {
    /// The first table of a tab.
    pub(crate) fn new(id: TableId) -> TableView {
        let tab = match &id {
            TableId::Findings => Tab::Findings,
            id if id.is_statistics() => Tab::Stats,
            TableId::Groups => Tab::Groups,
            TableId::Transactions => Tab::Transactions,
            TableId::Connections => Tab::Connections,
            _ => Tab::Reference,
        };
        TableView::in_tab(id, tab)
    }

    pub(crate) fn in_tab(id: TableId, tab: Tab) -> TableView {
        TableView { pane: TablePane::new(id), tab }
    }

    /// Opens the target of the selected row or of the timeline, once there is one.
    pub(crate) fn open_row(&self, shared: &mut Shared) -> Response {
        let tables = &mut shared.tables;
        if self.pane.is_timeline_focused(tables) == Some(true) {
            let found = tables.take_listing();
            tables.is_open_deferred = found.is_none();
            match found {
                None => {}
                Some(set) if set.members.is_empty() => {
                    shared.notify(format!("no exchanges: {}", set.label));
                }
                Some(set) => return Response::Row(RowTarget::Exchanges(set)),
            }
            return Response::NONE;
        }
        tables.is_open_deferred = self.pane.is_loading(tables);
        let Some(table) = self.pane.table_mut(tables) else {
            return Response::NONE;
        };
        table.has_chosen_row = true;
        match table.selected().map(|row| row.target.clone()) {
            Some(Some(target)) => return Response::Row(target),
            Some(None) => shared.notify("this row has no exchanges"),
            None => {}
        }
        Response::NONE
    }

    /// Opens the selected row, or the exchanges under the cursor of the timeline.
    fn open_selection(&self, area: Rect, shared: &mut Shared) -> Response {
        if self.pane.is_timeline_focused(&shared.tables) == Some(true) {
            shared.tables.request_listing(&self.pane.id, area.width);
        }
        self.open_row(shared)
    }

    /// Whether going back would leave something on the screen.
    fn can_go_back(&self, shared: &Shared, frame: &Frame) -> bool {
        shared.has_capture() || frame.has_view_below || self.pane.is_zoomed()
    }

    /// Leaves the zoomed details. `None` if the table closes instead.
    fn end_zoom(&mut self, shared: &Shared, frame: &Frame) -> Option<Response> {
        let stays = self.pane.is_zoomed() || !self.can_go_back(shared, frame);
        self.pane.end_zoom();
        stays.then_some(Response::NONE)
    }
}

impl View for TableView {
    fn tab(&self) -> Option<Tab> {
        Some(self.tab)
    }

    fn perform(&mut self, action: Action, shared: &mut Shared, frame: &Frame) -> Option<Response> {
        if perform_on_rows(&self.pane, action, shared)
            || self.pane.perform_on_timeline(action, frame.area, &mut shared.tables)
        {
            return DONE;
        }
        match action {
            Action::Open => Some(self.open_selection(frame.area, shared)),
            Action::Quit if !self.can_go_back(shared, frame) => Some(Response::Quit),
            Action::Quit | Action::Earlier => {
                self.end_zoom(shared, frame).or(Some(Response::Close))
            }
            Action::HideRoutine if self.pane.id.is_reference() => {
                shared.notify("the reference has no routine traffic to hide");
                DONE
            }
            Action::HideRoutine => {
                let response = list_keys::toggle_routine(false, shared);
                if self.tab == Tab::Findings && shared.list.hides_routine() {
                    shared.notify(
                        "hiding routine traffic in the other tabs; findings cover all of it",
                    );
                }
                Some(response)
            }
            Action::ClearFilter if shared.list.query().filter.is_empty() => DONE,
            Action::Filter | Action::ClearFilter => {
                list_keys::perform(action, false, shared, frame)
            }
            _ => {
                self.pane.perform(action, frame.area, &mut shared.tables).then_some(Response::NONE)
            }
        }
    }

    fn step_back(&mut self, shared: &mut Shared, frame: &Frame) -> Option<Response> {
        if self.pane.perform_on_timeline(Action::Back, frame.area, &mut shared.tables) {
            return DONE;
        }
        self.end_zoom(shared, frame)
    }

    /// A click selects a row, and another opens it. The wheel acts on what is under the pointer.
    fn on_mouse(&mut self, input: MouseInput, area: Rect, shared: &mut Shared) -> Response {
        match input {
            MouseInput::Wheel { at, rows } => {
                if !self.pane.wheel_on_timeline(at, rows < 0, area, &mut shared.tables) {
                    self.pane.scroll(rows, area, &mut shared.tables);
                }
            }
            MouseInput::Click { at, .. } => {
                let names = shared.traffic.names();
                let ui = DrawContext::new(shared.theme, &shared.keymap, &shared.layout, names);
                if self.pane.click(ui, at, area, &mut shared.tables) {
                    return self.open_selection(area, shared);
                }
            }
            MouseInput::Sideways(_) => {}
        }
        Response::NONE
    }

    fn hints(&self, shared: &Shared, frame: &Frame) -> Vec<Hint> {
        let mut hints = vec![HELP];
        let is_timeline_focused = self.pane.is_timeline_focused(&shared.tables);
        if is_timeline_focused == Some(true) {
            hints.extend(timeline::help::KEYS.map(|(hint, _)| hint));
            return hints;
        }
        let row = self.pane.selected(&shared.tables);
        hints.extend(row.and_then(|row| row.target.as_ref()).map(|target| -> Hint {
            match target {
                RowTarget::Exchanges(_) | RowTarget::Filter(_) => {
                    (&[Action::Open], shared.list.unit.plural())
                }
                RowTarget::Table(TableId::Group(_)) => (&[Action::Open], "rebalances"),
                RowTarget::Evidence(_) => (&[Action::Open], "evidence"),
                _ => OPEN,
            }
        }));
        if is_timeline_focused.is_some() {
            hints.push((&[Action::NextPane], "timeline"));
        }
        let text_filter = self.pane.text_filter(&shared.tables);
        if !text_filter.unwrap_or(&shared.list.query().filter).is_empty() {
            hints.push((&[Action::ClearFilter], "all"));
        }
        if row.is_some_and(|row| row.connection.is_some()) {
            hints.push((&[Action::Segments], "segments"));
        }
        hints.extend([SORT, SEARCH]);
        if self.pane.has_hidden_columns(frame.area, &shared.tables) {
            hints.push((&[Action::ColumnRight], "more columns"));
        }
        hints.push(FILTER);
        hints.extend(ROW_KEYS);
        if text_filter.is_none() && self.tab != Tab::Findings {
            hints.push(hints::routine(shared.list.hides_routine()));
        }
        hints.extend([COMMAND, if self.can_go_back(shared, frame) { CLOSE } else { QUIT }]);
        hints
    }

    fn help(&self, shared: &Shared, hints: Vec<Hint>) -> Help {
        let is_timeline_focused = self.pane.is_timeline_focused(&shared.tables);
        let mut help = if is_timeline_focused == Some(true) {
            let mut help = Help::new("timeline", self.bound_pane(shared), hints);
            help.descriptions = &timeline::help::KEYS;
            help
        } else {
            Help::new(&format!("{} tab", self.tab.labels().0), self.bound_pane(shared), hints)
        };
        if is_timeline_focused.is_some() {
            help.legend = timeline::help::legend();
        }
        if self.tab == Tab::Reference { help } else { help.with_legends(&[legend::NAMES]) }
    }

    /// The details of the selected row may run on into the blank rows of the status.
    fn draw(&self, shared: &Shared, frame: &Frame, buffer: &mut Buffer) {
        let is_blank = |at| buffer.cell(at).is_some_and(|cell| cell.symbol() == " ");
        let blank = frame.areas.status.rows().take_while(|row| row.positions().all(is_blank));
        let spare_rows = u16::try_from(blank.count()).unwrap_or(0);
        if let Some(screen) = self.pane.screen(&shared.tables) {
            screen.draw(shared.draw_context(), shared.status.len, frame.area, spare_rows, buffer);
        }
    }

    fn bound_pane(&self, _: &Shared) -> Pane {
        Pane::Exchanges
    }

    fn details(&self, _: &Shared, _: &Frame) -> Option<Vec<(String, Style)>> {
        Some(Vec::new())
    }

    fn scroll_to_selection(&mut self, shared: &mut Shared, frame: &Frame) {
        self.pane.scroll_to_cursor(frame.area, &mut shared.tables);
    }

    fn table(&self) -> Option<&TablePane> {
        Some(&self.pane)
    }

    fn search(&mut self, text: &str, shared: &mut Shared) -> Option<Result<(), String>> {
        search_rows(&self.pane, text, shared);
        Some(Ok(()))
    }

    fn is_on_rows(&self, _: &Shared) -> bool {
        !self.pane.is_zoomed()
    }

    fn filter<'s>(&self, shared: &'s Shared, place: Place) -> &'s str {
        match self.pane.text_filter(&shared.tables) {
            Some(text) => text,
            None if shared.layers.filter == Some(place) => &shared.list.query().filter,
            None => "",
        }
    }

    fn sort(&self, shared: &Shared) -> Option<ChosenSort> {
        self.pane.table(&shared.tables)?.chosen_sort.map(ChosenSort::Table)
    }

    fn clear_sort(&mut self, shared: &mut Shared) -> Response {
        self.pane.clear_sort(&mut shared.tables);
        Response::NONE
    }

    fn execute(
        &mut self,
        command: &Command,
        shared: &mut Shared,
    ) -> Option<Result<Response, String>> {
        execute_on_rows(&self.pane, command, shared)
    }

    fn stays_open_for(&self, command: &Command) -> bool {
        matches!(command, Command::Filter(_) | Command::Search(_) | Command::Theme(_))
    }

    fn row_noun(&self, _: &Shared) -> Option<&'static str> {
        Some("row")
    }

    fn selected_fields(&self, _: Action, shared: &mut Shared) -> Option<RowFields> {
        self.pane.table(&shared.tables)?.selected_fields()
    }

    fn listed_rows(&self, shared: &Shared) -> Result<ListedRows, &'static str> {
        listed_rows(&self.pane, shared)
    }

    fn selected_segments(&self, shared: &Shared) -> Option<SegmentScope> {
        let number = self.pane.selected(&shared.tables)?.connection?;
        Some(SegmentScope::Connection { number, selected: None })
    }

    fn selected_layout(&self, shared: &Shared) -> Option<LayoutId> {
        match &self.pane.selected(&shared.tables)?.target {
            Some(RowTarget::Page(page)) => LayoutId::of_page(page),
            _ => None,
        }
    }
}

/// Handles the keys that search the rows of any table, or narrow them by text. Returns `false` for
/// others.
pub(super) fn perform_on_rows(pane: &TablePane, action: Action, shared: &mut Shared) -> bool {
    match (action, pane.text_filter(&shared.tables)) {
        (Action::NextHit, _) => find_row(pane, 1, shared),
        (Action::PreviousHit, _) => find_row(pane, -1, shared),
        (Action::ClearFilter, Some(_)) => pane.narrow("", &mut shared.tables),
        (Action::Filter, Some(text)) => {
            let text = text.to_owned();
            shared.open_prompt_with_default(PromptKind::Filter, &text);
            if let Some(prompt) = &mut shared.prompt {
                prompt.usage = "text that a row must contain; empty shows all";
            }
        }
        _ => return false,
    }
    true
}

pub(super) fn search_rows(pane: &TablePane, text: &str, shared: &mut Shared) {
    shared.history.edit().push(PromptKind::Search, text);
    find_row(pane, 1, shared);
}

/// Selects the next row that has the text of the latest search.
fn find_row(pane: &TablePane, direction: isize, shared: &mut Shared) {
    let Some(wanted) = shared.last_search().map(|text| text.to_lowercase()) else {
        return shared.notify(NO_PATTERN);
    };
    if !pane.table_mut(&mut shared.tables).is_some_and(|it| it.find(&wanted, direction)) {
        shared.notify(format!("no row contains {wanted}"));
    }
}

pub(super) fn execute_on_rows(
    pane: &TablePane,
    command: &Command,
    shared: &mut Shared,
) -> Option<Result<Response, String>> {
    let Command::Sort(name) = command else {
        return None;
    };
    Some(pane.table_mut(&mut shared.tables)?.sort_by_name(name).map(|()| Response::NONE))
}

pub(super) fn listed_rows(pane: &TablePane, shared: &Shared) -> Result<ListedRows, &'static str> {
    let table = pane.table(&shared.tables).filter(|it| it.len() > 0).ok_or(NO_ROWS)?;
    Ok(ListedRows::Table(table.listed_values()))
}
