//! A table of TCP segments, evidence or differences, above a tree and a grid that follow its
//! selection.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};

use super::{
    DONE, Frame, MouseInput, PaneContent, Response, View,
    hints::{self, CLOSE, COPY, HELP, NEXT_PREVIOUS, OPEN, PANE, PROBLEM, ROW_KEYS, SEARCH},
    loan::Loan,
    panes, table,
};
use crate::analysis::check::Pointer;
use crate::tui::{
    Pane, Step,
    comparison::{Comparison, Operand},
    evidence::EvidenceLink,
    export::ListedRows,
    keys::{Action, Hint},
    layers::{ChosenSort, Place},
    layout::ListShare,
    message::MessageId,
    overlay::{Help, legend},
    prompt::Command,
    shared::Shared,
    source::records::RowFields,
    source::tables::model::{SegmentScope, TableData, TableId, TableRow, Tone},
    tab::Tab,
    tables::TablePane,
    tcp_segments::SegmentLink,
    widgets::DrawContext,
};

#[derive(Debug)]
pub(crate) struct LinkedView {
    link: Link,
    pane: TablePane,
    tab: Tab,
    loan: Loan,
}

/// What ties the table to the message.
#[derive(Debug)]
pub(crate) enum Link {
    Segments(SegmentScope, SegmentLink),
    Evidence(EvidenceLink),
    Comparison(Box<Comparison>),
}

impl Link {
    pub(crate) fn segments(scope: SegmentScope) -> Link {
        let message = match scope {
            SegmentScope::Message(idx, side) => Some((idx, side)),
            SegmentScope::Connection { selected, .. } => selected,
            SegmentScope::Packet(_) | SegmentScope::Evidence(_) => None,
        };
        Link::Segments(scope, SegmentLink::new(message))
    }

    fn message(&self) -> Option<MessageId> {
        match self {
            Link::Segments(_, link) => link.message,
            Link::Evidence(link) => link.message(),
            Link::Comparison(_) => None,
        }
    }

    /// The TCP segment that the selected piece of evidence points at.
    fn cited_segment(&self) -> Option<SegmentScope> {
        let Link::Evidence(link) = self else {
            return None;
        };
        match link.piece()?.evidence.pointer {
            Pointer::Segment(segment) => Some(SegmentScope::Evidence(segment)),
            Pointer::Field(_) => None,
        }
    }
}

impl LinkedView {
    pub(crate) fn open(link: Link, tab: Tab, shared: &mut Shared) -> LinkedView {
        let id = match link {
            Link::Segments(scope, _) => TableId::Segments(scope),
            Link::Evidence(_) => TableId::Evidence,
            Link::Comparison(_) => TableId::Differences,
        };
        shared.tables.open(&id, &[]);
        let loan = Loan::take(shared, Pane::Exchanges);
        let mut view = LinkedView { link, pane: TablePane::new(id), tab, loan };
        view.fill(shared);
        view
    }

    /// Supplies the rows that no task builds. Those of a comparison wait for both its messages.
    pub(crate) fn fill(&mut self, shared: &mut Shared) {
        let data = match &mut self.link {
            Link::Segments(..) => None,
            Link::Evidence(it) => Some(TableData { initial_row: Some(it.row), ..it.list.table() }),
            Link::Comparison(comparison) => comparison.show(&mut shared.panes),
        };
        if let Some((table, data)) = self.pane.table_mut(&mut shared.tables).zip(data) {
            table.set_data(data);
        }
    }

    /// Makes the table and the message agree.
    ///
    /// # Errors
    /// There are no segments to list, for the given reason.
    pub(crate) fn synchronise(&mut self, shared: &mut Shared) -> Result<(), String> {
        let is_complete = !shared.is_indexing();
        let Some(table) = self.pane.table_mut(&mut shared.tables) else {
            return Ok(());
        };
        match &mut self.link {
            Link::Segments(_, link) => match table.why_empty() {
                Some(reason) if is_complete => return Err(reason.to_owned()),
                _ => link.link(table, &mut shared.panes),
            },
            Link::Evidence(link) => link.link(table, &mut shared.panes),
            Link::Comparison(comparison) => comparison.link(table, &mut shared.panes),
        }
        Ok(())
    }

    pub(crate) fn evidence(&self) -> Option<&EvidenceLink> {
        if let Link::Evidence(link) = &self.link { Some(link) } else { None }
    }

    pub(crate) fn comparison_mut(&mut self) -> Option<&mut Comparison> {
        if let Link::Comparison(comparison) = &mut self.link { Some(comparison) } else { None }
    }

    fn perform_in_table(
        &mut self,
        action: Action,
        area: Rect,
        shared: &mut Shared,
    ) -> Option<Response> {
        let movement = match action {
            Action::NextProblem | Action::PreviousProblem => {
                let direction = if action == Action::NextProblem { 1 } else { -1 };
                let table = self.pane.table_mut(&mut shared.tables);
                if !table.is_some_and(|it| it.select_next(direction, is_flagged)) {
                    shared.notify("no row has a problem");
                }
                return DONE;
            }
            Action::ScrollLeft => Action::Left,
            Action::ScrollRight => Action::Right,
            action if action.is_move() => action,
            _ => return None,
        };
        self.pane.perform(movement, area, &mut shared.tables);
        DONE
    }

    /// Goes from a difference or a piece of evidence to its field or segment, and from a segment to
    /// its message in the exchange list. A batch lists its differences instead.
    fn open_row(&mut self, shared: &mut Shared) -> Response {
        if let Some(scope) = self.link.cited_segment() {
            return Response::Segments(scope);
        }
        match (&mut self.link, self.pane.table_mut(&mut shared.tables)) {
            (Link::Segments(_, link), table) => {
                let row = table.and_then(|table| table.selected());
                match link.message {
                    Some(id) if row.is_some_and(|row| !row.carried.is_empty()) => {
                        return Response::Message(id);
                    }
                    _ => shared.notify("this segment carries no part of a message"),
                }
            }
            (Link::Comparison(comparison), Some(table)) => {
                if comparison.open_batch(table, &mut shared.panes).is_none() {
                    shared.layout.focus = Pane::Tree;
                }
            }
            _ => shared.layout.focus = Pane::Tree,
        }
        Response::NONE
    }

    fn show_other_side(&mut self, shared: &mut Shared) -> Option<Response> {
        let has_sides = !shared.list.has_batches();
        match &mut self.link {
            Link::Comparison(comparison) => match comparison.of_other_side() {
                Some(other) if has_sides => return Some(Response::Comparison(Box::new(other))),
                _ => shared.panes.swap_pair(),
            },
            Link::Evidence(link) if has_sides => link.switch_side(),
            Link::Evidence(_) => {}
            Link::Segments(_, link) => {
                let scope =
                    link.message.map(|(idx, side)| SegmentScope::Message(idx, side.other()));
                return scope.map(Response::Segments).or(DONE);
            }
        }
        DONE
    }
}

impl View for LinkedView {
    fn tab(&self) -> Option<Tab> {
        Some(self.tab)
    }

    fn perform(&mut self, action: Action, shared: &mut Shared, frame: &Frame) -> Option<Response> {
        let (area, is_in_table) = (frame.areas.exchanges, self.is_on_rows(shared));
        if is_in_table && let Some(response) = self.perform_in_table(action, area, shared) {
            return Some(response);
        }
        let is_comparison = matches!(self.link, Link::Comparison(_));
        match action {
            Action::Quit | Action::Earlier => return Some(Response::Close),
            Action::NextHit if !is_in_table => panes::find_in_message(Step::Forward, shared),
            Action::PreviousHit if !is_in_table => panes::find_in_message(Step::Back, shared),
            Action::Open => return Some(self.open_row(shared)),
            Action::OtherSide => return self.show_other_side(shared),
            Action::Compare if is_comparison => shared.panes.swap_pair(),
            // The table of differences has the values too.
            Action::Secrets if is_comparison => {
                shared.toggle_secrets();
                self.fill(shared);
            }
            Action::Edit | Action::DecodeAs | Action::Undo | Action::Redo | Action::Repair => {
                shared.notify("the message cannot be changed here");
            }
            Action::NextExchange
            | Action::PreviousExchange
            | Action::Sort
            | Action::OrderByColumn
            | Action::ColumnLeft
            | Action::ColumnRight => {
                self.pane.perform(action, area, &mut shared.tables);
            }
            action if table::perform_on_rows(&self.pane, action, shared) => {}
            action => return panes::perform(action, shared, frame),
        }
        DONE
    }

    fn step_back(&mut self, shared: &mut Shared, _: &Frame) -> Option<Response> {
        if !shared.layout.back() {
            if self.is_on_rows(shared) {
                return None;
            }
            shared.layout.focus = Pane::Exchanges;
        }
        DONE
    }

    fn on_mouse(&mut self, input: MouseInput, area: Rect, shared: &mut Shared) -> Response {
        match input {
            MouseInput::Wheel { rows, .. } => self.pane.scroll(rows, area, &mut shared.tables),
            MouseInput::Sideways(by) => {
                let action = if by < 0 { Action::Left } else { Action::Right };
                self.pane.perform(action, area, &mut shared.tables);
            }
            MouseInput::Click { at, is_double } => {
                let names = shared.traffic.names();
                let ui = DrawContext::new(shared.theme, &shared.keymap, &shared.layout, names);
                if self.pane.click(ui, at, area, &mut shared.tables) && is_double {
                    return self.open_row(shared);
                }
            }
        }
        Response::NONE
    }

    fn hints(&self, shared: &Shared, frame: &Frame) -> Vec<Hint> {
        let mut hints = vec![HELP];
        let (is_in_table, other_side) =
            (self.is_on_rows(shared), hints::other_side(frame.content.side));
        match &self.link {
            Link::Evidence(_) => {
                if is_in_table {
                    let place = self.link.cited_segment().map_or("field", |_| "segment");
                    hints.push((&[Action::Open], place));
                }
                hints.extend::<[Hint; 7]>([
                    (NEXT_PREVIOUS, "evidence"),
                    (&[Action::Save], "share"),
                    (&[Action::Tab(Tab::Exchanges)], "exchange"),
                    PANE,
                    (&[Action::Segments], "segments"),
                    other_side,
                    COPY,
                ]);
            }
            Link::Comparison(comparison) => hints.extend::<[Hint; 4]>([
                (&[Action::Compare], "other message"),
                PANE,
                hints::other_side(comparison.side()),
                (NEXT_PREVIOUS, "difference"),
            ]),
            Link::Segments(scope, _) => {
                let is_message = matches!(scope, SegmentScope::Message(..));
                let next = if is_message { "connection" } else { "message" };
                hints.extend(is_in_table.then_some(OPEN));
                hints.extend::<[Hint; 4]>([PROBLEM, (&[Action::Segments], next), PANE, other_side]);
                hints.extend(ROW_KEYS.into_iter().rev());
            }
        }
        hints.push(SEARCH);
        hints.extend(hints::within_message(shared));
        hints.push(CLOSE);
        hints
    }

    fn help(&self, shared: &Shared, hints: Vec<Hint>) -> Help {
        let help = panes::help("table", shared, hints);
        match self.link {
            Link::Segments(..) => help.with_legends(&[legend::SEGMENTS]),
            Link::Comparison(_) => help,
            _ => help.with_legends(&[legend::NAMES]),
        }
    }

    fn draw(&self, shared: &Shared, frame: &Frame, buffer: &mut Buffer) {
        if let Some(screen) = self.pane.screen(&shared.tables) {
            screen.draw(shared.draw_context(), shared.status.len, frame.areas.exchanges, 0, buffer);
        }
    }

    fn panes(&self, shared: &Shared) -> Option<PaneContent> {
        let message = self.link.message();
        let is_comparison = matches!(self.link, Link::Comparison(_));
        let is_segments = matches!(self.link, Link::Segments(..));
        let (side, list_share) = match message {
            None if is_comparison => (shared.panes.active_side(), ListShare::Normal),
            None => (Default::default(), ListShare::All),
            Some((_, side)) if is_segments => (side, ListShare::Large),
            Some((_, side)) => (side, ListShare::Normal),
        };
        Some(PaneContent {
            message,
            side,
            is_captured: !is_comparison,
            is_paired: is_comparison && shared.layout.allows_compared_pair(),
            whole_pair: None,
            is_fitted: false,
            list_len: self.pane.table(&shared.tables).map_or(0, |table| table.len()),
            list_share,
            has_list: true,
            is_grid_first: is_segments,
        })
    }

    fn borrows_panes(&self) -> bool {
        true
    }

    fn details(&self, shared: &Shared, _: &Frame) -> Option<Vec<(String, Style)>> {
        if !self.is_on_rows(shared) {
            return None;
        }
        let note = self.pane.table(&shared.tables).and_then(|table| table.note());
        let mut parts = Vec::from_iter(note.map(|note| (note.to_owned(), shared.theme.notice())));
        let details = self.pane.selected(&shared.tables).into_iter().flat_map(|row| &row.details);
        parts.extend(details.map(|it| {
            let text = format!("{} {}", it.label, it.text);
            (text.trim_start().to_owned(), it.tone.style(shared.theme))
        }));
        Some(parts)
    }

    fn scroll_to_selection(&mut self, shared: &mut Shared, frame: &Frame) {
        self.pane.scroll_to_cursor(frame.areas.exchanges, &mut shared.tables);
    }

    fn close(self: Box<Self>, shared: &mut Shared) {
        shared.tables.forget(&self.pane.id);
        self.loan.give_back(shared);
    }

    fn has_edits(&self) -> bool {
        self.loan.has_edits()
    }

    fn table(&self) -> Option<&TablePane> {
        Some(&self.pane)
    }

    fn search(&mut self, text: &str, shared: &mut Shared) -> Option<Result<(), String>> {
        if !self.is_on_rows(shared) {
            return None;
        }
        table::search_rows(&self.pane, text, shared);
        Some(Ok(()))
    }

    fn is_on_rows(&self, shared: &Shared) -> bool {
        shared.layout.focus == Pane::Exchanges
    }

    fn filter<'s>(&self, shared: &'s Shared, _: Place) -> &'s str {
        self.pane.text_filter(&shared.tables).unwrap_or_default()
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
        table::execute_on_rows(&self.pane, command, shared)
    }

    fn row_noun(&self, shared: &Shared) -> Option<&'static str> {
        self.is_on_rows(shared).then_some("row")
    }

    fn selected_fields(&self, _: Action, shared: &mut Shared) -> Option<RowFields> {
        self.pane.table(&shared.tables)?.selected_fields()
    }

    fn listed_rows(&self, shared: &Shared) -> Result<ListedRows, &'static str> {
        table::listed_rows(&self.pane, shared)
    }

    /// From the segments of a message, the key goes on to its connection, and back.
    fn selected_segments(&self, shared: &Shared) -> Option<SegmentScope> {
        let selected = self.link.message();
        if let Link::Segments(SegmentScope::Message(..), _) = self.link {
            let number = self.pane.selected(&shared.tables)?.connection?;
            return Some(SegmentScope::Connection { number, selected });
        }
        self.link.cited_segment().or(selected.map(|(idx, side)| SegmentScope::Message(idx, side)))
    }

    fn operand(&self, shared: &Shared) -> Option<Operand> {
        panes::captured_operand(self.link.message()?, shared)
    }
}

fn is_flagged(row: &TableRow) -> bool {
    row.cells.iter().any(|cell| matches!(cell.tone, Tone::Warning | Tone::Error))
}
