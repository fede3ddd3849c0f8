//! The dialogues for saving a message, rows or a capture, and for quitting with something unsaved.

use std::io;

use super::App;
use crate::tui::{
    Effect, Task,
    export::{
        CaptureChoice, CaptureScope, ListedExchanges, MESSAGE_KEY, RowFormat, SECRET_ERROR,
        SaveOutcome, has_saved_pastes, is_capture_name, is_pastes_name, parse_flags, save_menu,
    },
    overlay::Overlay,
    pastes::{Pastes, PastesFile},
    prompt::PromptKind,
    shared::NO_MESSAGE,
    source::tables::findings::ROUTINE,
    tab::Tab,
    views::{LinkedView, ListView, TableView, TextView},
};

/// The key, format name and file extension of each way of saving rows.
const ROW_CHOICES: [(char, &str, &str); 2] = [('c', "CSV", "csv"), ('n', "JSON lines", "json")];
const TEXT_CHOICE: (char, &str, &str) = ('t', "text", "txt");

const PAYLOAD_KEY: char = 'v';

impl App {
    /// Asks for the message's file name in the tree and the grid, and opens the menu elsewhere
    /// and for a finding, a key or a value.
    pub(super) fn on_save_key(&mut self) {
        if self.views.top().row_noun(&self.shared).is_some()
            || self.shown_finding().is_some()
            || self.shown_payload().is_some()
        {
            self.open_save_menu()
        } else {
            self.prompt_for_message()
        }
    }

    /// The row id of the finding that is selected, or whose evidence is listed.
    fn shown_finding(&self) -> Option<String> {
        let table = self.views.top().downcast::<TableView>();
        let id = match self.views.evidence() {
            Some(link) => &link.list.finding,
            None if self.views.tab() == Tab::Findings => {
                &table?.pane.selected(&self.shared.tables)?.id
            }
            None => return None,
        };
        (self.shared.has_packets() && id != ROUTINE).then(|| id.clone())
    }

    /// The name of the key or value that is selected in a visible tree.
    fn shown_payload(&self) -> Option<&str> {
        if self.covers_panes() {
            return None;
        }
        let message = self.shared.panes.message()?;
        Some(message.tree.name(message.selected_payload()?))
    }

    /// Offers first what the screen shows: a finding, packets in the exchange list, and rows
    /// elsewhere.
    pub(super) fn open_save_menu(&mut self) {
        let is_text = self.views.top().is::<TextView>();
        let choices: &[_] = if is_text { &[TEXT_CHOICE] } else { &ROW_CHOICES };
        let rows = self.views.top().row_noun(&self.shared).into_iter().flat_map(|noun| {
            let suffix = if noun.ends_with("ch") { "es" } else { "s" };
            let label = move |format| format!("the listed {noun}{suffix} as {format}");
            choices.iter().map(move |&(key, format, _)| (key, label(format)))
        });
        let listed = self.listed_exchanges();
        let mut menu = if self.shared.has_packets() { save_menu(&listed) } else { Vec::new() };
        // In the pager, a name that ends in .txt stands for its text.
        if !is_text && (!menu.is_empty() || self.shared.panes.message().is_some()) {
            menu.push((MESSAGE_KEY, "the open message, as bytes, text or HTML".to_owned()));
        }
        let at = if self.shows_exchanges() || listed.finding.is_some() { menu.len() } else { 0 };
        menu.splice(at..at, rows);
        if let Some(name) = self.shown_payload() {
            menu.push((PAYLOAD_KEY, format!("the selected {name}, as its exact bytes")));
            if self.views.top().row_noun(&self.shared).is_none() && listed.finding.is_none() {
                menu.sort_by_key(|&(key, _)| (key != PAYLOAD_KEY, key != MESSAGE_KEY));
            }
        }
        self.shared.overlay = Some(Overlay::save_menu(menu));
    }

    pub(super) fn on_save_menu(&mut self, key: char) {
        let mut row_choices = ROW_CHOICES.into_iter().chain([TEXT_CHOICE]);
        if let Some((_, _, extension)) = row_choices.find(|choice| choice.0 == key) {
            let view = self.views.top();
            let name = if view.is::<LinkedView>() {
                "rows"
            } else if view.is::<ListView>() && self.shared.list.has_batches() {
                "batches"
            } else {
                self.views.tab().labels().0
            };
            self.shared
                .open_prompt_with_default(PromptKind::SaveAs, &format!("{name}.{extension}"));
        } else if key == PAYLOAD_KEY {
            self.prompt_for_payload();
        } else if key == MESSAGE_KEY {
            self.shared.list.follows = false;
            self.prompt_for_message();
        } else if let Some(choice) = CaptureChoice::for_key(key) {
            self.shared.list.follows &= choice.scope != CaptureScope::Selected;
            self.shared.saver.choose(choice);
            self.prompt_for_capture("");
        }
    }

    fn prompt_for_message(&mut self) {
        let Some(message) = self.shared.panes.message() else {
            return self.notify("cannot save: no message is open");
        };
        let name = match self.listed_pastes().filter(|pastes| pastes.has_comments()) {
            Some(Pastes { file: Some((file, _)), .. }) if has_saved_pastes(file) => file.clone(),
            Some(_) => "pastes.hex".to_owned(),
            None => self.numbered(format!("{}.txt", message.name().replace(' ', "-"))),
        };
        self.shared.open_prompt_with_default(PromptKind::SaveAs, &name);
        if self.shared.has_packets() {
            self.annotate_prompt("↑ saves a capture or a redacted excerpt instead".to_owned());
        }
    }

    fn prompt_for_payload(&mut self) {
        let selected =
            self.shared.panes.message().and_then(|it| Some((it, it.selected_payload()?)));
        let Some((message, id)) = selected else {
            return self.notify("cannot save: no key or value is selected");
        };
        let name = self.numbered(format!("{}.bin", message.tree.name(id)));
        match self.shared.saver.choose_payload(message, id) {
            Ok(()) => self.shared.open_prompt_with_default(PromptKind::SavePayload, &name),
            Err(reason) => self.notify(reason),
        }
    }

    /// A file name after the number of the open exchange, if there is one.
    fn numbered(&self, name: String) -> String {
        match self.content().message {
            Some((idx, _)) if self.content().is_captured => format!("{}-{name}", idx + 1),
            _ => name,
        }
    }

    fn prompt_for_capture(&mut self, name: &str) {
        let choice = self.shared.saver.choice.unwrap_or_default();
        self.shared.open_prompt(PromptKind::SaveCapture, name);
        self.annotate_prompt(format!(
            "{}; the default name is {}",
            choice.describe(&self.listed_exchanges()),
            choice.default_name()
        ));
    }

    fn annotate_prompt(&mut self, note: String) {
        if let Some(prompt) = &mut self.shared.prompt {
            prompt.note = note;
        }
    }

    fn listed_exchanges(&self) -> ListedExchanges {
        ListedExchanges {
            members: self.shared.list.members().cloned(),
            total: self.shared.status.len.saturating_sub(self.shared.list.n_discarded()),
            selected: self.shared.list.selected_exchange(),
            is_complete: self.shared.list.query_progress().is_none(),
            finding: self.shown_finding(),
            secrecy: self.shared.panes.secrecy(),
        }
    }

    /// Executes `:save`, whose flags or file extension may select a capture.
    pub(super) fn save(&mut self, arguments: &str) -> Result<Effect, String> {
        let (choice, name) = parse_flags(arguments)?;
        let is_rows = RowFormat::of(name)
            .is_some_and(|format| format != RowFormat::Text || self.views.top().is::<TextView>());
        if choice.is_none() && is_rows {
            let rows = self.views.top().listed_rows(&self.shared)?;
            let request = self.shared.saver.start_rows(rows, name, self.shared.panes.secrecy())?;
            return Ok(Effect::Run(Task::Save(request)));
        }
        if choice.is_none() && is_pastes_name(name) {
            return self.save_pastes(name);
        }
        if choice.is_none() && !is_capture_name(name) {
            return Ok(Effect::Run(Task::Save(
                self.shared.saver.start(self.shared.panes.message(), name)?,
            )));
        }
        self.shared.saver.ensure_idle()?;
        self.shared.saver.choose(choice.unwrap_or_default());
        self.save_capture(name)
    }

    /// Saves all pastes as commented hex or, if they are not on the screen, the open message.
    fn save_pastes(&mut self, name: &str) -> Result<Effect, String> {
        let (open, secrecy) = (self.shared.panes.message(), self.shared.panes.secrecy());
        let file = match self.listed_pastes() {
            Some(pastes) => pastes.to_file(open, secrecy)?,
            None => {
                PastesFile::of_message(open.ok_or(NO_MESSAGE)?.saved_form()?.ok_or(SECRET_ERROR)?)
            }
        };
        Ok(Effect::Run(Task::Save(self.shared.saver.start_pastes(file, name, secrecy)?)))
    }

    /// The pasted messages, if the panes show one of them.
    fn listed_pastes(&self) -> Option<&Pastes> {
        if self.views.are_panes_borrowed() { None } else { self.views.list().pastes() }
    }

    /// Saves the packets that were chosen last.
    pub(super) fn save_capture(&mut self, name: &str) -> Result<Effect, String> {
        if !self.shared.has_packets() {
            return Err("no capture is open; save a message as .bin, .txt or .html".to_owned());
        }
        let listed = self.listed_exchanges();
        Ok(Effect::Run(Task::Save(self.shared.saver.start_capture(&listed, name)?)))
    }

    pub(super) fn on_saved(&mut self, name: &str, result: io::Result<usize>) -> Effect {
        let has_packets = self.shared.saver.choice.is_some_and(|choice| !choice.is_redacted);
        if let Some(monitor) =
            self.shared.live.monitor.as_ref().filter(|_| has_packets && result.is_ok())
        {
            monitor.set_saved();
        }
        let is_payload = self.shared.saver.is_saving_payload();
        match self.shared.saver.finish(name, result) {
            SaveOutcome::Finished(notice) => self.notify(notice),
            SaveOutcome::ReadyToQuit(notice) => {
                self.notify(notice);
                return self.quit_unless_edited();
            }
            SaveOutcome::FileExists => self.shared.open_prompt(PromptKind::ConfirmOverwrite, ""),
            SaveOutcome::Failed(error) => {
                self.notify(&error);
                // Offer the name for correction, unless the user is typing something else.
                if self.shared.prompt.is_none() {
                    match self.shared.saver.choice {
                        Some(_) => self.prompt_for_capture(name),
                        None if is_payload => {
                            self.shared.open_prompt(PromptKind::SavePayload, name)
                        }
                        None => self.shared.open_prompt(PromptKind::SaveAs, name),
                    }
                    if let Some(prompt) = &mut self.shared.prompt {
                        prompt.error = vec![error];
                    }
                }
            }
        }
        Effect::None
    }

    /// Quits, after offering to save traffic that would be lost.
    pub(super) fn quit(&mut self) -> Effect {
        if !self.shared.saver.has_unsaved_traffic() {
            return self.quit_unless_edited();
        }
        self.shared.open_prompt(PromptKind::OfferSave, "");
        Effect::None
    }

    /// Handles the answer to the offer that [`Self::quit`] makes.
    pub(super) fn on_save_offer(&mut self, is_accepted: bool) -> Effect {
        if !is_accepted {
            return self.quit_unless_edited();
        }
        self.shared.saver.choose(CaptureChoice::default());
        self.shared.saver.quits_when_saved = true;
        self.prompt_for_capture("");
        Effect::None
    }

    /// Quits, after asking for confirmation if any edit or written comment is stored nowhere.
    fn quit_unless_edited(&mut self) -> Effect {
        if !self.has_edits() {
            return Effect::Quit;
        }
        self.shared.open_prompt(PromptKind::ConfirmQuit, "");
        Effect::None
    }

    pub(super) fn has_edits(&self) -> bool {
        self.shared.panes.has_edits()
            || self.shared.has_unstored_comments
                && self.shared.bookmarks.all_comments().next().is_some()
            || self.shared.closed_pastes.has_edits()
            || self.shared.edited_layouts.has_edits()
            || self.views.iter().any(|view| view.has_edits())
    }
}
