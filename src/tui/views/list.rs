//! The list of exchanges, or of the batches of log segments, above the tree and the grid. It is at
//! the bottom of the stack, and is pushed again to show the exchanges of a row or a record.

use std::{borrow::Cow, collections::HashSet};

use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
};

use super::{
    DONE, Frame, MouseInput, NO_ROWS, PaneContent, Response, STILL_RUNNING, View,
    hints::{
        self, BACK, COMMAND, COMMENT, COPY, DESCRIPTIONS, EDIT, FILTER, HELP, NEXT_PREVIOUS, OPEN,
        PANE, PROBLEM, QUIT, ROW_KEYS, SAVE, SEARCH, lacks_descriptions,
    },
    list_keys, panes,
};
use crate::tui::{
    Pane, Query, Step, Target,
    comparison::Operand,
    export::ListedRows,
    keys::{Action, Hint},
    layers::{ChosenSort, Place},
    layout::LIST_HEADER_ROWS,
    list::{Hidden, ListWidget},
    message::OpenMessage,
    overlay::{Help, legend},
    shared::{Notice, Shared},
    source::{records::RowFields, tables::model::SegmentScope},
    tab::Tab,
};

/// On a narrower screen the list has few rows, so the key that maximises it is among the first.
const SMALL_SCREEN_WIDTH: u16 = 100;

/// The keys that the footer leaves to the help.
const RARE_KEYS: [Hint; 2] = [(&[Action::Segments], "segments"), (&[Action::Compare], "compare")];

/// The sort orders of batches that the `sort` action cycles through.
const BATCH_SORTS: [&str; 4] = ["-bytes", "-records", "-notes", ""];

#[derive(Debug, Default)]
pub(crate) enum ListView {
    #[default]
    Bottom,
    /// Opened from the row of a table.
    OfRow(Excursion),
    /// Opened from a record of the exchange with this index.
    OfRecord(usize),
}

/// A visit to the exchanges of a row.
#[derive(Debug)]
pub(crate) struct Excursion {
    pub tab: Tab,
    /// The query of the list before the visit.
    pub previous: Query,
    /// The filter that selects the exchanges; `None` if they are a fixed set.
    pub filter: Option<String>,
}

impl ListView {
    pub(crate) const NO_BATCH_FILTER: &str = "batches cannot be filtered; / searches them";
}

impl View for ListView {
    fn tab(&self) -> Option<Tab> {
        Some(Tab::Exchanges)
    }

    fn perform(&mut self, action: Action, shared: &mut Shared, frame: &Frame) -> Option<Response> {
        if shared.list.has_batches()
            && let Some(response) = perform_on_batches(action, shared)
        {
            return Some(response);
        }
        if shared.layout.focus == Pane::Exchanges
            && let Some(rows) = panes::rows_moved(action, shared, frame)
        {
            shared.list.move_selection(rows);
            return DONE;
        }
        match action {
            Action::Quit if frame.can_resume_records => {
                shared.layout.focus = Pane::Exchanges;
                return Some(Response::Close);
            }
            Action::Quit => return Some(Response::Quit),
            Action::Earlier if frame.can_resume_records => return Some(Response::Close),
            Action::NextExchange => shared.list.move_selection(1),
            Action::PreviousExchange => shared.list.move_selection(-1),
            Action::NextProblem => return Some(next_problem(Step::Forward, shared)),
            Action::PreviousProblem => return Some(next_problem(Step::Back, shared)),
            Action::OtherSide => choose_other_side(shared, frame.content),
            _ => {
                let response = list_keys::perform(action, true, shared, frame);
                return response.or_else(|| panes::perform(action, shared, frame));
            }
        }
        DONE
    }

    fn step_back(&mut self, shared: &mut Shared, frame: &Frame) -> Option<Response> {
        if let Some(effect) = shared.cancel_work() {
            return Some(Response::Effect(effect));
        }
        if shared.layout.back() {
            return DONE;
        }
        let was_in_list = shared.layout.focus == Pane::Exchanges;
        shared.layout.focus = Pane::Exchanges;
        if frame.can_resume_records {
            return None;
        }
        if !was_in_list {
            return DONE;
        }
        if frame.table_to_resume.is_some() {
            return Some(Response::ResumeTable);
        }
        let leave = frame.has_input_below.then_some(Response::Quit);
        self.remove_restriction(shared, frame.place).or(leave).or(DONE)
    }

    fn on_mouse(&mut self, input: MouseInput, area: Rect, shared: &mut Shared) -> Response {
        match input {
            MouseInput::Wheel { rows, .. } => shared.list.move_selection(rows),
            MouseInput::Sideways(by) => shared.list.move_column_cursor(by, area),
            MouseInput::Click { at, is_double } if at.y == area.y + 1 => {
                return click_header(at, is_double, area, shared);
            }
            MouseInput::Click { at, is_double } => {
                if let Some(row) = usize::from(at.y - area.y).checked_sub(LIST_HEADER_ROWS) {
                    if is_double {
                        panes::enter_message(shared, true);
                    }
                    shared.list.select_visible(row);
                }
            }
        }
        Response::NONE
    }

    fn hints(&self, shared: &Shared, frame: &Frame) -> Vec<Hint> {
        let mut hints = vec![HELP];
        if !shared.has_capture() {
            hints.push((&[Action::Tab(Tab::Reference)], "APIs"));
            if shared.closed_pastes.has_messages() {
                hints.push((&[Action::Pasted], "pasted"));
            }
            hints.extend([COMMAND, QUIT]);
            return hints;
        }
        if shared.layout.focus == Pane::Exchanges {
            if let Some(tab) = frame.table_to_resume {
                hints.insert(0, (&[Action::Back], tab.labels().0));
            }
        } else if !frame.can_resume_records {
            hints.push(BACK);
        }
        if shared.list.has_batches() {
            hints.extend(batch_hints(shared, frame));
        } else {
            hints.extend(exchange_hints(shared, frame));
        }
        hints.extend([COMMAND, QUIT]);
        hints
    }

    fn help(&self, shared: &Shared, mut hints: Vec<Hint>) -> Help {
        if !shared.has_capture() {
            return Help::new("start screen", shared.layout.focus, hints);
        }
        if shared.has_packets() && shared.layout.focus == Pane::Exchanges {
            hints.extend(RARE_KEYS);
        }
        let help = panes::help(&format!("{} list", shared.list.unit.singular()), shared, hints);
        if shared.list.has_batches() {
            return help;
        }
        help.with_legends(&[legend::LIST, legend::NAMES])
    }

    fn draw(&self, shared: &Shared, frame: &Frame, buffer: &mut Buffer) {
        let widget = ListWidget {
            list: &shared.list,
            title: &shared.title,
            placeholder: empty_list_text(shared),
            bookmarks: &shared.bookmarks,
            matches: shared.search.list_marks(),
            matching_exchanges: shared.search.matching_exchanges(),
        };
        widget.draw(shared.draw_context(), frame.areas.exchanges, buffer);
    }

    fn panes(&self, shared: &Shared) -> Option<PaneContent> {
        Some(PaneContent::of_list(shared))
    }

    fn filter<'s>(&self, shared: &'s Shared, _: Place) -> &'s str {
        if shared.has_packets() { &shared.list.query().filter } else { "" }
    }

    fn sort(&self, shared: &Shared) -> Option<ChosenSort> {
        let sort = &shared.list.query().sort;
        (shared.has_packets() && !sort.is_empty()).then(|| ChosenSort::Exchanges(sort.clone()))
    }

    fn clear_sort(&mut self, shared: &mut Shared) -> Response {
        Response::Query(shared.list.with_sort(String::new()))
    }

    fn row_noun(&self, shared: &Shared) -> Option<&'static str> {
        let is_in_list = shared.has_capture() && shared.layout.focus == Pane::Exchanges;
        is_in_list.then(|| shared.list.unit.singular())
    }

    fn selected_fields(&self, action: Action, shared: &mut Shared) -> Option<RowFields> {
        let list = &shared.list;
        let (exchange, row) = (list.selected_exchange()?, list.selected_row()?);
        let cells = list.columns.all().iter().enumerate().map(|(idx, column)| {
            let text = list.columns.text(idx, exchange, row);
            (column.title().to_owned(), text.unwrap_or("").to_owned())
        });
        let mut row = RowFields { wait: list.selected_wait(), ..RowFields::of_cells(cells) };
        if action == Action::Whole {
            let messages = shared.panes.visible(true).filter(|&((idx, _), _)| idx == exchange);
            let comments = messages.flat_map(|(_, message)| &message.packet_comments);
            // A recorder may write the same comment on every packet.
            let mut seen = HashSet::new();
            let distinct = comments.filter(|comment| seen.insert(&comment.text));
            row.fields
                .extend(distinct.map(|it| (format!("comment on {}", it.subject), it.text.clone())));
        }
        Some(row)
    }

    fn listed_rows(&self, shared: &Shared) -> Result<ListedRows, &'static str> {
        let list = &shared.list;
        if list.query_progress().is_some() {
            return Err(STILL_RUNNING);
        }
        let listed: Vec<usize> = match list.listed() {
            Some(members) => members.iter().map(|&idx| idx as usize).collect(),
            None => (0..list.len()).collect(),
        };
        if listed.is_empty() {
            return Err(NO_ROWS);
        }
        let names = list.columns.all().iter().map(|it| it.name.clone());
        Ok(ListedRows::Exchanges(listed, names.collect()))
    }

    fn selected_segments(&self, shared: &Shared) -> Option<SegmentScope> {
        let (idx, side) = PaneContent::of_list(shared).message?;
        Some(SegmentScope::Message(idx, side))
    }

    fn operand(&self, shared: &Shared) -> Option<Operand> {
        panes::captured_operand(PaneContent::of_list(shared).message?, shared)
    }
}

impl ListView {
    /// Removes the latest restriction of the list, or else a mark for a comparison.
    fn remove_restriction(&mut self, shared: &mut Shared, place: Place) -> Option<Response> {
        if shared.list.scope.time_mark.take().is_some() {
            return DONE;
        }
        if self.sort(shared).is_some()
            && shared.layers.is_sort_latest(place, self.filter(shared, place))
        {
            return Some(self.clear_sort(shared));
        }
        if let Some(effect) = shared.list.leave_connection() {
            shared.search.update_list_marks(&shared.list);
            return Some(Response::Effect(effect));
        }
        let list = &shared.list;
        Some(Response::Query(match list.time_range() {
            Some(_) => list.with_filter(list.filter_without_range()),
            None if !list.query().is_all() => list.cleared(),
            None => return shared.marked.take().and(DONE),
        }))
    }
}

/// Handles the actions that differ for batches; returns `None` for others.
fn perform_on_batches(action: Action, shared: &mut Shared) -> Option<Response> {
    match action {
        Action::OtherSide | Action::BothSides => shared.notify("a batch has no other side"),
        Action::Filter | Action::FilterLikeThis => shared.notify(ListView::NO_BATCH_FILTER),
        Action::FieldAsColumn => shared.notify("fields of batches cannot be columns"),
        Action::Sort => {
            let current = shared.list.query().sort.as_str();
            let mut later = BATCH_SORTS.into_iter().skip_while(|sort| *sort != current);
            let next = later.nth(1).unwrap_or(BATCH_SORTS[0]);
            return Some(Response::Query(shared.list.with_sort(next.to_owned())));
        }
        _ => return None,
    }
    DONE
}

/// Goes to the next problem of the focused message, and after its last to another message.
fn next_problem(step: Step, shared: &mut Shared) -> Response {
    if shared.layout.focus == Pane::Exchanges {
        Response::Effect(shared.seek(Target::Trouble, step))
    } else if panes::select_next_problem(step, shared) {
        Response::NONE
    } else if shared.has_capture() {
        Response::Effect(shared.seek_from(shared.listed_side(), Target::Trouble, step))
    } else {
        shared.restart_problems(step);
        Response::NONE
    }
}

/// Switches sides, for all exchanges of this API. Within a pair, it only moves the focus.
fn choose_other_side(shared: &mut Shared, content: PaneContent) {
    content.switch_side(shared);
    if let Some(row) = shared.list.selected_row()
        && row.has_request
        && !content.is_paired
    {
        shared.panes.choice.choose_side(row, content.side.other());
    }
}

/// A click on a header sorts by its column, and a double click on its edge fits the column.
fn click_header(at: Position, is_double: bool, area: Rect, shared: &mut Shared) -> Response {
    let (layout, x) = (shared.list.column_layout(area), usize::from(at.x - area.x));
    if let Some(column) = layout.boundary_at(x) {
        shared.list.columns.cursor = column.idx;
        if is_double {
            shared.notice = shared.list.fit_column(shared.history.edit()).map(Notice::Text);
        }
    } else if let Some(column) = layout.at(x) {
        shared.list.columns.cursor = column.idx;
        return list_keys::sort_by_cursor_column(shared);
    }
    Response::NONE
}

fn records_hint(frame: &Frame) -> Hint {
    if frame.can_resume_records {
        (&[Action::Back], "records")
    } else {
        (&[Action::Tab(Tab::Records)], "records")
    }
}

fn batch_hints(shared: &Shared, frame: &Frame) -> Vec<Hint> {
    let mut hints = vec![PANE, (NEXT_PREVIOUS, "batch"), records_hint(frame), SEARCH];
    hints.extend(hints::diagnosis(shared));
    hints.push(PROBLEM);
    hints.extend(ROW_KEYS);
    hints.extend(hints::within_message(shared));
    hints
}

fn exchange_hints(shared: &Shared, frame: &Frame) -> Vec<Hint> {
    // The way back to the records view must fit a narrow screen.
    let mut hints = Vec::from_iter(frame.can_resume_records.then(|| records_hint(frame)));
    if shared.is_indexing() {
        hints.push(hints::follow(shared.list.follows));
    }
    hints.extend(hints::diagnosis(shared));
    match shared.layout.focus {
        Pane::Exchanges => hints.extend(in_list(shared, frame)),
        Pane::Tree | Pane::Grid => hints.extend(in_message(shared, frame)),
    }
    hints
}

fn in_list(shared: &Shared, frame: &Frame) -> Vec<Hint> {
    let query = shared.list.query();
    let sort = if query.sort.is_empty() { "slowest" } else { "sort" };
    let routine = match list_keys::next_hidden(true, shared) {
        Hidden::Uneventful => (&[Action::HideRoutine][..], "hide more"),
        next => hints::routine(next == Hidden::Nothing),
    };
    let mut hints = vec![OPEN, hints::other_side(frame.content.side), FILTER, SEARCH];
    if !query.is_all() {
        hints.push((&[Action::ClearFilter], "clear"));
    }
    let zoom: Hint = (&[Action::Zoom], if shared.layout.zoomed { "restore" } else { "maximise" });
    let is_small = shared.layout.size.0 < SMALL_SCREEN_WIDTH;
    hints.push(SAVE);
    hints.extend(is_small.then_some(zoom));
    hints.extend(lacks_descriptions(shared, frame).then_some(DESCRIPTIONS));
    hints.extend::<[Hint; 2]>([(&[Action::Sort], sort), routine]);
    hints.extend((!is_small).then_some(zoom));
    if shared.counts().n_flagged > 0 {
        hints.push((&[Action::NextProblem], "next flagged"));
    }
    hints.push(PANE);
    hints.extend(ROW_KEYS.into_iter().take(2));
    hints.push((&[Action::OnlyConnection], "this connection"));
    hints
}

fn in_message(shared: &Shared, frame: &Frame) -> Vec<Hint> {
    let mut hints = vec![PANE, COPY, SAVE];
    let message = shared.panes.message();
    if message.is_some_and(|it| it.record_around(it.selected()).is_some()) {
        hints.push((&[Action::TraceRecord], "trace record"));
    }
    hints.extend::<[Hint; 5]>([
        hints::other_side(frame.content.side),
        (NEXT_PREVIOUS, "exchange"),
        (&[Action::Whole], "full value"),
        SEARCH,
        FILTER,
    ]);
    if shared.counts().n_flagged > 0 || message.is_some_and(OpenMessage::has_problems) {
        hints.push(PROBLEM);
    }
    hints.extend([COMMENT, EDIT]);
    hints.extend(hints::within_message(shared));
    hints
}

/// Explains why the list would be empty and what to do about it.
fn empty_list_text(shared: &Shared) -> Cow<'_, str> {
    let total = shared.status.len;
    if let Some(text) = shared.status.failure.as_ref().or(shared.status.absence.as_ref()) {
        text.into()
    } else if let Some(n) = shared.list.query_progress() {
        format!("scanning {}, {n} of {total} so far; F shows all", shared.list.unit.plural()).into()
    } else if total > 0 && shared.list.hidden() != Hidden::Nothing {
        let key = shared.keymap.name_of(Action::HideRoutine);
        let has_relays = shared.traffic.traffic().is_some_and(|traffic| traffic.has_relays);
        let kinds = if has_relays { "routine and relayed" } else { "routine" };
        format!("nothing to list with {kinds} traffic hidden: {key} shows it, f edits the filter")
            .into()
    } else if total > 0 {
        "no exchanges match the filter: f edits it, F shows all".into()
    } else if let Some(text) = shared.live.placeholder() {
        text.into()
    } else if shared.is_indexing() {
        if shared.list.has_batches() {
            "reading batches ...".into()
        } else {
            "looking for Kafka messages ...".into()
        }
    } else {
        let key = shared.keymap.name_of(Action::Tab(Tab::Reference));
        format!("no capture: {key} opens the API reference; paste hex to decode it").into()
    }
}
