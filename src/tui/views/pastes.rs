//! The list of pasted messages, above the tree and the grid.

use std::mem;

use ratatui::{buffer::Buffer, layout::Rect};

use super::{
    DONE, Frame, MessageList, MouseInput, PaneContent, Response, View,
    hints::{
        self, BACK, COMMAND, COMMENT, COPY, DESCRIPTIONS, EDIT, HELP, NEXT_PREVIOUS, PANE, PROBLEM,
        QUIT, SAVE, SEARCH, lacks_descriptions,
    },
    list_keys, panes,
};
use crate::tui::{
    Effect, Pane, PastedHit, Pattern, Skipped, Step, Task,
    comparison::Operand,
    keys::{Action, Hint},
    layout::{LIST_HEADER_ROWS, ListShare},
    message::OpenMessage,
    overlay::{Help, Overlay},
    pastes::{PasteListWidget, Pastes},
    prompt::{Command, PromptKind},
    shared::Shared,
    tab::Tab,
};

/// On a lower screen, the list of a pasted exchange gives its rows to a diagnosis until it gets the focus.
const MIN_HEIGHT_FOR_BOTH: u16 = 30;

/// The keys that the help lists, although the hints have no room for them.
const RARE_KEYS: [Hint; 5] = [
    (&[Action::Compare], "compare"),
    (&[Action::Inspect], "inspect"),
    (&[Action::Undo], "undo"),
    (&[Action::Tab(Tab::Reference)], "reference"),
    COMMAND,
];

/// While it is open, the selected message is in the panes.
#[derive(Debug)]
pub(crate) struct PastesView {
    pub pastes: Pastes,
}

impl PastesView {
    /// Takes the messages that an earlier view has left.
    pub(crate) fn open(shared: &mut Shared) -> PastesView {
        shared.panes.close();
        PastesView { pastes: mem::take(&mut shared.closed_pastes) }
    }

    /// Replaces the open message with message `nth`.
    pub(crate) fn show(&mut self, nth: usize, shared: &mut Shared) -> Effect {
        self.pastes.close(&mut shared.panes);
        if self.pastes.open(nth, &mut shared.panes) { shared.redecode() } else { Effect::None }
    }

    /// Opens message `nth`, or the last one, unless it is already open.
    fn show_if_other(&mut self, nth: usize, shared: &mut Shared) -> Effect {
        match nth.min(self.pastes.len().saturating_sub(1)) {
            nth if nth == self.pastes.selected() => Effect::None,
            nth => self.show(nth, shared),
        }
    }

    fn move_selection(&mut self, rows: isize, shared: &mut Shared) -> Response {
        self.select(self.pastes.selected().saturating_add_signed(rows), shared)
    }

    /// Goes to the next problem of the open message, and after its last to another message.
    fn next_problem(&mut self, step: Step, shared: &mut Shared) -> Response {
        if panes::select_next_problem(step, shared) {
            return Response::NONE;
        }
        let pastes = &self.pastes;
        let mut all = (0..pastes.len()).filter(|&nth| pastes.has_problem(nth));
        let next = pastes.next_with_problem(step).or_else(|| match step {
            Step::Forward => all.next(),
            Step::Back => all.next_back(),
        });
        let response = next.map_or(Response::NONE, |nth| self.select(nth, shared));
        shared.restart_problems(step);
        response
    }

    /// Opens the next message that has a problem.
    fn next_faulty(&mut self, step: Step, shared: &mut Shared) -> Response {
        let Some(nth) = self.pastes.next_with_problem(step) else {
            shared.notify("no further message with a problem");
            return Response::NONE;
        };
        shared.panes.jump_to_problem_on_open();
        self.select(nth, shared)
    }

    /// Goes to the next comment of the open message, and after its last to another message.
    fn next_comment(&mut self, step: Step, shared: &mut Shared) -> Response {
        let mut response = Response::NONE;
        if !shared.panes.message_mut().is_some_and(|it| it.select_next_comment(step)) {
            let Some(nth) = self.pastes.next_with_comment(shared.panes.secrecy(), step) else {
                shared.notify("no further comment");
                return response;
            };
            response = self.select(nth, shared);
            shared.panes.message_mut().map(|it| it.select_first_comment(step));
        }
        shared.layout.leave_list_for(Pane::Tree);
        response
    }

    /// Moves the focus to match `at` of the `len` in the open message, and says which it is.
    fn report_match(&self, (at, len): (usize, usize), shared: &mut Shared) {
        shared.search.confirm_pattern();
        shared.layout.leave_list_for(Pane::Tree);
        shared.notify(if self.pastes.len() > 1 {
            format!("{at} of {len} in message {}", self.pastes.selected() + 1)
        } else {
            format!("{at} of {len} here")
        });
    }
}

impl MessageList for PastesView {
    fn nouns(&self, _: &Shared) -> (&'static str, &'static str) {
        ("message", "messages")
    }

    fn len(&self, _: &Shared) -> usize {
        self.pastes.len()
    }

    fn tab_label(&self, _: &Shared) -> Option<&'static str> {
        Some("pasted")
    }

    fn summary(&self) -> Option<String> {
        Some(self.pastes.summary())
    }

    fn pastes(&self) -> Option<&Pastes> {
        Some(&self.pastes)
    }

    fn select(&mut self, nth: usize, shared: &mut Shared) -> Response {
        Response::Effect(self.show_if_other(nth, shared))
    }

    fn operands(&mut self, indexes: [usize; 2], shared: &mut Shared) -> Option<[Operand; 2]> {
        let selected = self.pastes.selected();
        let [first, second] = indexes.map(|nth| {
            self.show(nth, shared);
            self.operand(shared)
        });
        self.show(selected, shared);
        Some([first?, second?])
    }

    fn search_next(
        &mut self,
        pattern: &Pattern,
        step: Step,
        shared: &mut Shared,
    ) -> Option<Effect> {
        let Some(message) = shared.panes.message_mut() else {
            return Some(Effect::None);
        };
        let next = message.next_field_match(pattern, step);
        if let Some(nth) = next.and_then(|at| message.select_field_match(pattern, at)) {
            self.report_match(nth, shared);
            return Some(Effect::None);
        }
        let search = self.pastes.search(message, pattern.clone(), shared.search.secrecy(), step);
        shared.search.set_progress(Some(0));
        Some(Effect::Run(Task::SearchPasted(search)))
    }

    fn on_hit(&mut self, hit: Result<PastedHit, Skipped>, shared: &mut Shared) -> Effect {
        let hit = match hit {
            Ok(hit) => hit,
            Err(skipped) => {
                if shared.search.retry_as_field()
                    && let Some(pattern) = shared.search.pattern().cloned()
                {
                    return self
                        .search_next(&pattern, Step::Forward, shared)
                        .unwrap_or(Effect::None);
                }
                shared.notify(
                    skipped.qualify("not found in the pasted messages", shared.search.pattern()),
                );
                return Effect::None;
            }
        };
        shared.panes.jump_on_open(hit.matches.get(hit.at).copied());
        let effect = self.show_if_other(hit.nth, shared);
        shared.panes.apply_pending_jump();
        self.report_match((hit.at + 1, hit.matches.len()), shared);
        if let Some(message) = shared.panes.message_mut() {
            message.select_field_match(&hit.pattern, hit.at);
            // Search again, because the bytes may have been edited in the meantime.
            let spans = hit.pattern.find_all(&message.tree);
            message.set_matches(hit.pattern, spans);
        }
        effect
    }

    fn observe(&mut self, shared: &Shared) {
        self.pastes.observe(shared.panes.message());
    }
}

impl View for PastesView {
    fn tab(&self) -> Option<Tab> {
        Some(Tab::Exchanges)
    }

    fn perform(&mut self, action: Action, shared: &mut Shared, frame: &Frame) -> Option<Response> {
        let is_in_list = shared.layout.focus == Pane::Exchanges;
        if is_in_list && let Some(rows) = panes::rows_moved(action, shared, frame) {
            return Some(self.move_selection(rows, shared));
        }
        Some(match action {
            Action::Quit => Response::Quit,
            Action::NextExchange => self.move_selection(1, shared),
            Action::PreviousExchange => self.move_selection(-1, shared),
            Action::NextProblem if !is_in_list => self.next_problem(Step::Forward, shared),
            Action::PreviousProblem if !is_in_list => self.next_problem(Step::Back, shared),
            Action::NextProblem => self.next_faulty(Step::Forward, shared),
            Action::PreviousProblem => self.next_faulty(Step::Back, shared),
            Action::Next(target) if target.is_problem() => self.next_faulty(Step::Forward, shared),
            Action::Previous(target) if target.is_problem() => self.next_faulty(Step::Back, shared),
            Action::NextBookmark => self.next_comment(Step::Forward, shared),
            Action::PreviousBookmark => self.next_comment(Step::Back, shared),
            Action::Bookmark => {
                shared.notify(no_bookmarks(shared));
                Response::NONE
            }
            Action::RemovePaste if shared.panes.message().is_some_and(OpenMessage::is_unsaved) => {
                shared.open_prompt(PromptKind::ConfirmRemove, "");
                Response::NONE
            }
            Action::RemovePaste => Response::RemovePaste,
            Action::OtherSide | Action::Pasted => {
                let next = (self.pastes.selected() + 1) % self.pastes.len();
                Response::Effect(self.show(next, shared))
            }
            _ => {
                let response = list_keys::perform(action, false, shared, frame);
                return response.or_else(|| panes::perform(action, shared, frame));
            }
        })
    }

    fn execute(
        &mut self,
        command: &Command,
        shared: &mut Shared,
    ) -> Option<Result<Response, String>> {
        match command {
            Command::Bookmark(_) => shared.notify(no_bookmarks(shared)),
            Command::Bookmarks => match &self
                .pastes
                .comment_lines(shared.panes.message(), shared.panes.secrecy())[..]
            {
                [] => shared.notify(no_bookmarks(shared)),
                lines => {
                    shared.overlay = Some(Overlay::notice("comments: Esc closes".to_owned(), lines))
                }
            },
            _ => return None,
        }
        Some(Ok(Response::NONE))
    }

    fn step_back(&mut self, shared: &mut Shared, frame: &Frame) -> Option<Response> {
        if let Some(effect) = shared.cancel_work() {
            return Some(Response::Effect(effect));
        }
        if shared.layout.back() {
            return DONE;
        }
        let is_on_first_pane = shared.layout.focus == Pane::Exchanges || !frame.content.has_list;
        shared.layout.focus = Pane::Exchanges;
        if shared.has_capture() {
            return None;
        }
        if is_on_first_pane {
            shared.notify("there is no capture to go back to; q quits");
        }
        DONE
    }

    fn on_mouse(&mut self, input: MouseInput, area: Rect, shared: &mut Shared) -> Response {
        match input {
            MouseInput::Wheel { rows, .. } => self.move_selection(rows, shared),
            MouseInput::Sideways(_) => Response::NONE,
            MouseInput::Click { at, is_double } => {
                let Some(row) = usize::from(at.y - area.y).checked_sub(LIST_HEADER_ROWS) else {
                    return Response::NONE;
                };
                if is_double {
                    panes::enter_message(shared, false);
                }
                self.select(self.pastes.at_visible_row(row), shared)
            }
        }
    }

    fn hints(&self, shared: &Shared, frame: &Frame) -> Vec<Hint> {
        let pastes = &self.pastes;
        let mut hints = vec![HELP];
        let has_pane_before = match shared.layout.focus {
            Pane::Exchanges => false,
            Pane::Tree => frame.content.has_list,
            Pane::Grid => true,
        };
        hints.extend((has_pane_before || shared.has_capture()).then_some(BACK));
        hints.extend(hints::diagnosis(shared));
        if pastes.len() > 1 {
            hints.push((NEXT_PREVIOUS, "message"));
        }
        let is_in_message = shared.layout.focus != Pane::Exchanges;
        hints.push(COPY);
        hints.extend(is_in_message.then_some(EDIT));
        hints.extend([SAVE, PANE]);
        hints.extend(is_in_message.then_some(COMMENT));
        if shared.panes.message().is_some_and(OpenMessage::has_problems)
            || (0..pastes.len()).any(|nth| pastes.has_problem(nth))
        {
            hints.push(PROBLEM);
        }
        if is_in_message {
            hints.push((&[Action::DecodeAs], "decode as"));
            hints.push((&[Action::Whole], "full value"));
            hints.push((&[Action::SetValue], "set"));
        } else {
            hints.extend(lacks_descriptions(shared, frame).then_some(DESCRIPTIONS));
        }
        hints.extend([SEARCH, (&[Action::RemovePaste], "remove")]);
        hints.extend(hints::within_message(shared));
        hints.extend([COMMAND, QUIT]);
        hints
    }

    fn help(&self, shared: &Shared, mut hints: Vec<Hint>) -> Help {
        hints.extend(Vec::from_iter(RARE_KEYS.into_iter().filter(|key| !hints.contains(key))));
        panes::help("pasted messages", shared, hints)
    }

    fn draw(&self, shared: &Shared, frame: &Frame, buffer: &mut Buffer) {
        let widget = PasteListWidget {
            pastes: &self.pastes,
            open: shared.panes.message(),
            has_capture: shared.has_capture(),
        };
        widget.draw(shared.draw_context(), frame.areas.exchanges, buffer);
    }

    fn panes(&self, shared: &Shared) -> Option<PaneContent> {
        let (layout, list_len) = (&shared.layout, self.pastes.len());
        let list_share = if list_len == 1 {
            ListShare::Nothing
        } else if layout.size.1 < MIN_HEIGHT_FOR_BOTH
            && layout.enlarged() != Pane::Exchanges
            && self.pastes.is_one_faulty_exchange()
        {
            ListShare::Heading(1)
        } else {
            ListShare::Normal
        };
        Some(PaneContent {
            is_captured: false,
            is_paired: false,
            is_fitted: true,
            list_len,
            list_share,
            has_list: list_len > 1,
            ..PaneContent::of_list(shared)
        })
    }

    fn scroll_to_selection(&mut self, _: &mut Shared, frame: &Frame) {
        let height = usize::from(frame.areas.exchanges.height).saturating_sub(LIST_HEADER_ROWS);
        self.pastes.scroll_to_selection(height);
    }

    fn message_label(&self, _: &Shared) -> Option<&str> {
        Some(self.pastes.label())
    }

    fn close(mut self: Box<Self>, shared: &mut Shared) {
        self.pastes.close(&mut shared.panes);
        self.pastes.observe(None);
        self.pastes.reset_scroll();
        shared.panes.invalidate();
        shared.closed_pastes = self.pastes;
    }

    fn has_edits(&self) -> bool {
        self.pastes.has_edits()
    }

    fn reference_row(&self, shared: &Shared) -> Option<String> {
        Some(shared.panes.message()?.decoded.as_ref()?.api.to_string())
    }

    fn operand(&self, shared: &Shared) -> Option<Operand> {
        panes::snapshot(format!("paste {}", self.pastes.selected() + 1), shared)
    }
}

fn no_bookmarks(shared: &Shared) -> String {
    let key = shared.keymap.name_of(Action::Comment);
    format!("a paste has comments instead of bookmarks: {key} writes one on the selected field")
}
