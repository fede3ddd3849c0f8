//! Further inputs: opened paths, and pasted conversations and records. The runtime browses each in
//! another [`App`] on top of this one, whose edits and live traffic therefore stay.

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use super::App;
use crate::analysis::{model::escape_user_input, query::time_operand};
use crate::files::base_name;
use crate::output::render::wrap;
use crate::text::paste::{has_records, is_batches};
use crate::tui::{
    DecodedMessage, Effect, Launch, Msg, PageId, PageText, PasteRequest, TextLine,
    comparison::Operand,
    keys::Action,
    source::PastedInput,
    source::tables::changes::Baseline,
    tab::Tab,
    views::{ListView, RecordsView, TextView},
};

/// Ends the title of an input that is on top of another.
const WAY_BACK: &str = " (Esc goes back)";

/// The input that the runtime is asked to browse on top of this one.
#[derive(Debug)]
pub(in crate::tui) struct Stacked {
    pub input: Arc<PastedInput>,
    /// The tab to open it on.
    pub tab: Tab,
}

/// The place of an [`App`] in the stack of inputs.
#[derive(Debug, Default)]
pub(super) struct Inputs {
    /// Whether an input below this one has pasted messages.
    pub has_pastes_below: bool,
    request: Option<Stacked>,
    /// The filter with which the requested records are listed.
    record_filter: Option<String>,
    /// The latest paste, if it is a conversation.
    pub(super) conversation: Option<Arc<PastedInput>>,
    /// The tab that a stacked input was opened on; `None` if there is no input to go back to.
    opened_on: Option<Tab>,
    /// Whether quitting only returns to the input below.
    is_leaving: bool,
    /// How the input was made from text.
    notes: Vec<String>,
    opening: Option<OpenRequest>,
}

/// Paths that the user has asked for, until they are open.
#[derive(Debug)]
struct OpenRequest {
    /// The paths as they were typed or pasted.
    text: String,
    purpose: Purpose,
    is_started: bool,
}

/// Why paths are opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::tui) enum Purpose {
    Browse,
    Compare,
}

// The stack of inputs.
impl App {
    /// Applies what `launch` says about an input that was made from text.
    pub(in crate::tui) fn describe_input(&mut self, launch: &Launch) {
        if let Some(title) = &launch.title {
            base_name(title).clone_into(&mut self.shared.title);
        }
        self.inputs.notes.clone_from(&launch.notes);
        if !launch.notes.is_empty() {
            self.notify(launch.notes.join("; "));
        }
    }

    /// Adds the notes of [`Self::describe_input`] to those about the capture.
    pub(super) fn add_input_notes(&self, text: &mut PageText) {
        let information = self.shared.live.information().iter();
        let information = Vec::from_iter(information.map(|line| escape_user_input(line)));
        let notes = self.inputs.notes.iter().chain(&information);
        let notes = notes.flat_map(|note| self.wrapped(note));
        text.lines.splice(0..0, notes);
    }

    /// Continues the run of `below` with this input, on `tab`. Without one, there is no way back.
    pub(in crate::tui) fn stack_on(&mut self, below: &App, tab: Option<Tab>) -> Effect {
        self.take_settings(below);
        let inherited = &below.shared.saver.input_files;
        self.shared.saver.input_files.captures.extend_from_slice(&inherited.captures);
        self.shared.saver.input_files.auxiliary.extend_from_slice(&inherited.auxiliary);
        self.inputs.opened_on = tab;
        self.inputs.has_pastes_below =
            below.pastes().has_messages() || below.inputs.has_pastes_below;
        if tab.is_some() {
            self.shared.title.push_str(WAY_BACK);
        }
        if tab == Some(Tab::Records) {
            self.show_records(below.inputs.record_filter.clone());
        }
        self.finish_update(Effect::None)
    }

    /// Continues after the input `above` was closed, or quits if the user asked for that.
    pub(in crate::tui) fn resume_after(&mut self, above: &App) -> Effect {
        self.take_settings(above);
        self.inputs.is_leaving = false;
        let effect = if above.inputs.is_leaving { Effect::None } else { self.quit() };
        self.finish_update(effect)
    }

    fn take_settings(&mut self, other: &App) {
        (self.shared.theme, self.shared.layout.size) =
            (other.shared.theme, other.shared.layout.size);
        self.shared.colours = other.shared.colours;
        self.set_history(other.history().clone());
        self.shared.marked = other.shared.marked.as_ref().and_then(Operand::for_other_input);
    }

    pub(super) fn input_name(&self) -> &str {
        self.shared.title.trim_end_matches(WAY_BACK)
    }

    pub(in crate::tui) fn take_stacked(&mut self) -> Option<Stacked> {
        self.inputs.request.take()
    }

    /// Asks for the conversation that was pasted last.
    pub(super) fn open_conversation(&mut self) {
        let conversation = self.inputs.conversation.clone();
        self.inputs.request = conversation.map(|input| Stacked { input, tab: Tab::Exchanges });
    }

    pub(in crate::tui) fn is_stacked(&self) -> bool {
        self.inputs.opened_on.is_some()
    }

    /// Whether there is no capture, paste or edit to come back to.
    pub(in crate::tui) fn is_blank(&self) -> bool {
        !(self.shared.has_capture() || self.has_pastes() || self.has_edits() || self.is_stacked())
    }

    pub(super) fn has_pastes(&self) -> bool {
        self.pastes().has_messages() || self.inputs.conversation.is_some()
    }

    /// Returns to the input below, after asking for confirmation if there are edits.
    pub(super) fn leave_input(&mut self) -> Effect {
        self.inputs.is_leaving = true;
        self.quit()
    }

    /// Handles `msg`. Closing the records of pasted messages returns to those messages.
    pub(super) fn handle_in_stack(&mut self, msg: Msg) -> Effect {
        self.inputs.is_leaving &= self.shared.prompt.is_some();
        if let Some(effect) = self.cancel_opening(&msg).or_else(|| self.on_paste_field(&msg)) {
            return effect;
        }
        let was_on_records = self.views.top().is::<RecordsView>();
        let sort = self.chosen_sort();
        let effect = self.handle(msg);
        self.note_sort_change(&sort);
        let is_in_list = self.views.top().is::<ListView>();
        match self.inputs.opened_on {
            Some(Tab::Records) if was_on_records && is_in_list && !self.can_resume_records() => {
                self.leave_input()
            }
            _ => effect,
        }
    }
}

// Pasted records and log lines.
impl App {
    /// The request that decodes `text`, which may answer the requests of earlier pastes.
    pub(super) fn paste_request(&self, text: String) -> PasteRequest {
        let open = if self.views.lists_input() { None } else { self.shared.panes.message() };
        self.pastes().with_requests(text, open)
    }

    /// Whether pasted messages are listed, and some have records.
    pub(super) fn has_pasted_records(&self) -> bool {
        let open = if self.views.are_panes_borrowed() { None } else { self.shared.panes.message() };
        let listed = self.views.list().pastes();
        listed.is_some_and(|pastes| pastes.items(open).any(|(tree, _)| has_records(tree)))
    }

    /// Lists the records of the pasted messages, or of the pasted batches if one is selected.
    pub(super) fn show_pasted_records(&mut self, filter: Option<String>) {
        self.inputs.record_filter = filter;
        let open = self.shared.panes.message();
        let mut items: Vec<_> = self.pastes().items(open).collect();
        if open.is_some_and(|open| is_batches(&open.tree)) {
            items.retain(|(tree, _)| is_batches(tree));
        }
        match PastedInput::records(&items) {
            Ok(input) => {
                self.inputs.request = Some(Stacked { input: Arc::new(input), tab: Tab::Records })
            }
            Err(error) => self.notify(error),
        }
    }

    /// Shows the explanations of the numbers in pasted log lines.
    pub(super) fn explain_numbers(&mut self, lines: &[String]) {
        let text = PageText {
            title: "numbers in the pasted log lines".to_owned(),
            lines: lines.iter().flat_map(|line| self.wrapped(line)).collect(),
        };
        let top = self.views.top().downcast::<TextView>();
        if top.is_none_or(|view| view.pager.page != PageId::Notes) {
            self.views.push(TextView::new(PageId::Notes));
        }
        self.set_page_text(&PageId::Notes, text);
    }

    /// A paragraph that fits between the pager's margin and its scrollbar.
    fn wrapped(&self, text: &str) -> Vec<TextLine> {
        let width = usize::from(self.shared.layout.size.0).saturating_sub(4);
        let lines = wrap(text, width).into_iter().chain([String::new()]);
        lines.map(TextLine::plain).collect()
    }
}

// `:open` and pasted paths.
impl App {
    /// Asks the runtime to open the paths in `text`.
    pub(super) fn open_paths(&mut self, text: String) -> Effect {
        self.inputs.opening =
            Some(OpenRequest { text, purpose: Purpose::Browse, is_started: false });
        Effect::None
    }

    /// Asks the runtime for the capture that `text` names, to compare the open one with it.
    pub(super) fn open_baseline(&mut self, text: String) -> Result<Effect, &'static str> {
        if !self.shared.has_packets() {
            return Err("open a capture first, to compare it with another");
        }
        if !Path::new(&text).exists()
            && let Some(time) = time_operand(&text)
        {
            return Ok(self.show_changes(Baseline::Around(time)));
        }
        self.inputs.opening =
            Some(OpenRequest { text, purpose: Purpose::Compare, is_started: false });
        Ok(Effect::None)
    }

    /// The text and purpose of a request that the runtime has not seen yet.
    pub(in crate::tui) fn take_paths_to_open(&mut self) -> Option<(String, Purpose)> {
        let request = self.inputs.opening.as_mut().filter(|request| !request.is_started)?;
        request.is_started = true;
        Some((request.text.clone(), request.purpose))
    }

    pub(in crate::tui) fn is_opening(&self) -> bool {
        self.inputs.opening.is_some()
    }

    pub(in crate::tui) fn end_opening(&mut self) {
        self.inputs.opening = None;
    }

    /// What the status line says while paths are being opened.
    pub(super) fn opening_progress(&self) -> Option<String> {
        let text = escape_user_input(self.inputs.opening.as_ref()?.text.trim());
        Some(format!("opening {text}; Esc cancels"))
    }

    /// Gives up the request if `msg` is the key that goes back.
    pub(super) fn cancel_opening(&mut self, msg: &Msg) -> Option<Effect> {
        let Msg::Key(key) = msg else {
            return None;
        };
        if !self.is_opening() || self.takes_text() || self.shared.overlay.is_some() {
            return None;
        }
        if self.shared.keymap.action(None, *key, self.views.top().bound_pane(&self.shared))
            != Some(Action::Back)
        {
            return None;
        }
        self.end_opening();
        self.notify("cancelled; nothing was opened");
        Some(Effect::None)
    }

    /// Shows the messages of the file `name` like a paste, and keeps `paths` from being saved over.
    pub(super) fn show_file(
        &mut self,
        name: &str,
        paths: Vec<PathBuf>,
        messages: Vec<DecodedMessage>,
    ) -> Effect {
        self.shared.saver.input_files.captures.extend(paths);
        if self.pastes().has_messages() {
            self.notify(format!("added the messages of {name}"))
        } else {
            self.set_paste_file(escape_user_input(name), messages.len())
        }
        self.handle(Msg::Pasted(Ok(messages)))
    }
}
