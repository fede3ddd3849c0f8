//! The table of records, or the trace of one record, which is pushed on top of it or of a message.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};

use super::{
    DONE, Frame, MouseInput, NO_ROWS, Response, STILL_RUNNING, View,
    hints::{self, CLOSE, COMMAND, FILTER, HELP, OPEN, ROW_KEYS, SEARCH, SORT},
    list_keys,
};
use crate::analysis::query::conjunction;
use crate::tui::{
    Pane, Pattern, Step,
    export::ListedRows,
    keys::{Action, Hint},
    layers::{ChosenSort, Place},
    overlay::{Help, legend},
    prompt::{Command, PromptKind},
    shared::Shared,
    source::records::{RecordRow, RowFields},
    source::tables::model::SegmentScope,
    tab::Tab,
};

/// The rows are in [`Shared::records`], where the scan, the filter and the selection outlast the view.
#[derive(Debug)]
pub(crate) struct RecordsView;

impl View for RecordsView {
    fn tab(&self) -> Option<Tab> {
        Some(Tab::Records)
    }

    fn perform(&mut self, action: Action, shared: &mut Shared, frame: &Frame) -> Option<Response> {
        let records = &mut shared.records;
        match action {
            Action::Quit | Action::Earlier => {
                return self.step_back(shared, frame).or(Some(Response::Close));
            }
            Action::Records => return Some(Response::CloseRecords),
            Action::Open | Action::Toggle => {
                let location = records.selected_for(action).and_then(|row| row.location);
                return location.map(Response::Record).or(DONE);
            }
            Action::TraceRecord if !records.is_tracing() => {
                let location = records.selected_for(action).and_then(|row| row.location);
                return location.map(|it| Response::Trace(it.id)).or(DONE);
            }
            Action::Filter => {
                let filter = records.shorthand.abbreviate(records.filter()).to_owned();
                shared.open_prompt_with_default(PromptKind::RecordFilter, &filter);
            }
            Action::ClearFilter => return Some(Response::Records(String::new())),
            Action::FilterLikeThis => {
                if let Some(row) = records.selected_for(action) {
                    let condition = row.key_condition.clone();
                    let filter = conjunction(records.filter(), &condition);
                    shared.open_prompt(PromptKind::RecordFilter, &filter);
                }
            }
            Action::Search => shared.open_prompt(PromptKind::RecordSearch, ""),
            Action::NextHit | Action::PreviousHit => {
                let step = if action == Action::NextHit { Step::Forward } else { Step::Back };
                if let Some(notice) = records.find_next(step) {
                    shared.notify(notice);
                }
            }
            Action::HideRoutine => {
                let hides_routine = !records.hides_routine();
                records.choose_routine(hides_routine);
                // The other tabs follow.
                if shared.list.hides_routine() != hides_routine && !shared.list.has_batches() {
                    return Some(list_keys::toggle_routine(false, shared));
                }
            }
            Action::Secrets => shared.toggle_secrets(),
            _ => return records.perform(action, frame.area).then_some(Response::NONE),
        }
        DONE
    }

    fn step_back(&mut self, shared: &mut Shared, _: &Frame) -> Option<Response> {
        shared.records.cancel_search().then_some(Response::NONE)
    }

    /// A click selects a record, and another opens it.
    fn on_mouse(&mut self, input: MouseInput, area: Rect, shared: &mut Shared) -> Response {
        match input {
            MouseInput::Wheel { rows, .. } => shared.records.move_cursor(rows),
            MouseInput::Click { at, .. } if shared.records.click(at, area) => {
                return Response::Perform(Action::Open);
            }
            _ => {}
        }
        Response::NONE
    }

    fn hints(&self, shared: &Shared, _: &Frame) -> Vec<Hint> {
        let records = &shared.records;
        let mut hints = vec![HELP];
        if shared.is_indexing() {
            hints.push(hints::follow(records.is_following()));
        }
        hints.extend([OPEN, FILTER, SEARCH]);
        hints.extend(ROW_KEYS);
        hints.push((&[Action::TraceRecord], if records.is_tracing() { "next" } else { "trace" }));
        if !shared.list.has_batches() || records.has_hidden_routine() {
            hints.push(hints::routine(records.hides_routine()));
        }
        hints.extend([SORT, (&[Action::FilterLikeThis], "same key"), COMMAND, CLOSE]);
        hints
    }

    fn help(&self, shared: &Shared, hints: Vec<Hint>) -> Help {
        Help::new("records tab", self.bound_pane(shared), hints).with_legends(&[legend::NAMES])
    }

    fn draw(&self, shared: &Shared, frame: &Frame, buffer: &mut Buffer) {
        let ui = shared.draw_context();
        shared.records.draw(ui, shared.status.len, shared.list.has_ended, frame.area, buffer);
    }

    fn bound_pane(&self, _: &Shared) -> Pane {
        Pane::Tree
    }

    fn details(&self, shared: &Shared, _: &Frame) -> Option<Vec<(String, Style)>> {
        let details = shared.records.selected().map(RecordRow::details);
        Some(details.into_iter().flatten().map(|text| (text, Style::new())).collect())
    }

    fn close(self: Box<Self>, shared: &mut Shared) {
        shared.records.end_trace();
    }

    fn search(&mut self, text: &str, shared: &mut Shared) -> Option<Result<(), String>> {
        // Records have no field paths, so a leading dot is text.
        let is_text = text.starts_with('.');
        let pattern = if is_text { Ok(Pattern::Text(text.into())) } else { Pattern::parse(text) };
        Some(pattern.map(|pattern| shared.records.search(pattern)))
    }

    fn is_on_rows(&self, shared: &Shared) -> bool {
        !shared.records.is_tracing()
    }

    fn filter<'s>(&self, shared: &'s Shared, _: Place) -> &'s str {
        shared.records.filter()
    }

    fn sort(&self, shared: &Shared) -> Option<ChosenSort> {
        let records = &shared.records;
        if records.is_tracing() { None } else { records.sort().map(ChosenSort::Records) }
    }

    fn clear_sort(&mut self, shared: &mut Shared) -> Response {
        shared.records.set_sort(None);
        Response::NONE
    }

    fn execute(
        &mut self,
        command: &Command,
        shared: &mut Shared,
    ) -> Option<Result<Response, String>> {
        match command {
            Command::Follow => Some(Ok(Response::Perform(Action::Follow))),
            Command::Sort(name) => Some(shared.records.sort_by_name(name).map(|()| Response::NONE)),
            _ => None,
        }
    }

    fn stays_open_for(&self, command: &Command) -> bool {
        matches!(command, Command::Search(_))
    }

    fn row_noun(&self, _: &Shared) -> Option<&'static str> {
        Some("record")
    }

    fn selected_fields(&self, action: Action, shared: &mut Shared) -> Option<RowFields> {
        shared.records.fields_for(action)
    }

    fn listed_rows(&self, shared: &Shared) -> Result<ListedRows, &'static str> {
        let (index, history) = shared.records.listed().ok_or(STILL_RUNNING)?;
        if index.len() > 0 { Ok(ListedRows::Records(index, history)) } else { Err(NO_ROWS) }
    }

    fn selected_segments(&self, shared: &Shared) -> Option<SegmentScope> {
        let location = shared.records.selected()?.location?;
        Some(SegmentScope::Message(location.id.idx, location.side))
    }
}
