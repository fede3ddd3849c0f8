//! Executes what is entered in a prompt: filters, searches and `:` commands.

use ratatui::crossterm::event::{KeyCode, KeyEvent};

use super::{App, hints};
use crate::analysis::query::{Filter, QueryError, RecordFilter, Sort, shorthand::Shorthand};
use crate::tui::{
    Effect, Pane, Query, Side, Step, Target, Task,
    export::RowFormat,
    keys::Action,
    prompt::{Command, PromptEvent, PromptKind, parse_command},
    reference::{LayoutId, MessageLayout},
    shared::{NO_MESSAGE, Notice},
    source::BATCH_COLUMNS,
    suggest::unknown_name,
    views::{ListView, RecordsView, TableView},
};

/// Why an input was rejected, as the lines to show above the prompt, and any error in a query.
struct InputError(Vec<String>, Option<Box<QueryError>>);

impl From<String> for InputError {
    fn from(message: String) -> InputError {
        InputError(vec![message], None)
    }
}

impl From<&str> for InputError {
    fn from(message: &str) -> InputError {
        message.to_owned().into()
    }
}

impl From<QueryError> for InputError {
    fn from(error: QueryError) -> InputError {
        let mut lines = vec![error.to_string()];
        lines.extend(error.pointer().lines().map(str::to_owned));
        InputError(lines, Some(Box::new(error)))
    }
}

impl App {
    pub(super) fn on_prompt_key(&mut self, event: KeyEvent) -> Effect {
        // Take the prompt, because executing its input may open another.
        let Some(mut prompt) = self.shared.prompt.take() else {
            return Effect::None;
        };
        if (prompt.kind, event.code) == (PromptKind::SaveAs, KeyCode::Up)
            && self.shared.has_packets()
        {
            self.open_save_menu();
            return Effect::None;
        }
        let action = self.shared.keymap.action(None, event, self.shared.layout.focus);
        let is_start = prompt.kind == PromptKind::Start;
        match action {
            Some(Action::Exit) if prompt.kind == PromptKind::ConfirmQuit => return Effect::Quit,
            Some(Action::Quit) if is_start && prompt.text().is_empty() => {
                return self.perform(Action::Quit);
            }
            _ => {}
        }
        let tree = self.shared.panes.message().map(|message| message.tree.as_ref());
        let complete = |kind, before: &str| self.shared.completer.complete(kind, before, tree);
        match prompt.key(event, &complete) {
            PromptEvent::Edited if is_start => self.narrow_to_typed(&prompt.text()),
            PromptEvent::Edited => {}
            PromptEvent::NoCompletion => self.notify("no completions"),
            PromptEvent::Cancelled => {
                if is_start {
                    self.narrow_to_typed("");
                }
                return Effect::None;
            }
            PromptEvent::Entered(line) => match self.submit(prompt.kind, &line) {
                Ok(effect) => {
                    // Plain text that narrows a table is not a filter expression, so it stays out
                    // of the filter history.
                    // Nor does a value belong in a file, since it may be a password.
                    let is_private = match prompt.kind {
                        PromptKind::Filter => self.filters_rows_by_text(),
                        PromptKind::Command => matches!(parse_command(&line), Ok(Command::Set(_))),
                        _ => false,
                    };
                    if !is_private {
                        self.shared.history.edit().push(prompt.kind, &line);
                    }
                    return effect;
                }
                Err(InputError(lines, error)) => {
                    prompt.error = lines;
                    prompt.suggestion = error.and_then(|error| error.corrected(&line));
                }
            },
        }
        self.shared.prompt = Some(prompt);
        Effect::None
    }

    /// Why a filter may match less than the user expects.
    pub(super) fn filter_warning(&self, filter: &Filter) -> Option<String> {
        let unresolved = match self.n_unresolved_topic_ids {
            n if n == 0 || !filter.uses_topics() => None,
            1 => Some("1 topic id is unresolved and matches no name; see --topic-ids".to_owned()),
            n => Some(format!("{n} topic ids are unresolved and match no name; see --topic-ids")),
        };
        filter.warnings().first().map(ToString::to_string).or(unresolved)
    }

    /// Whether the top view is a table whose filter is the text that a row must contain.
    fn filters_rows_by_text(&self) -> bool {
        self.views.top().table().is_some_and(|pane| pane.text_filter(&self.shared.tables).is_some())
    }

    fn submit(&mut self, kind: PromptKind, line: &str) -> Result<Effect, InputError> {
        if self.filters_rows_by_text()
            && let Some(Command::Filter(text)) = match kind {
                PromptKind::Filter => Some(Command::Filter(line.trim().to_owned())),
                PromptKind::Command => parse_command(line).ok(),
                _ => None,
            }
        {
            self.narrow_table(&text);
            return Ok(Effect::None);
        }
        if let Some(effect) = self.submit_for_batches(kind, line)? {
            return Ok(effect);
        }
        let text = line.trim().to_owned();
        let is_yes = text.eq_ignore_ascii_case("y");
        let command = match kind {
            PromptKind::Filter => Command::Filter(text),
            PromptKind::RecordFilter => Command::Records(text),
            PromptKind::Search | PromptKind::RecordSearch => Command::Search(line.to_owned()),
            PromptKind::Start => match self.submit_start_field(text)? {
                Some(command) => command,
                None => return Ok(Effect::None),
            },
            PromptKind::Note => Command::Bookmark(line.to_owned()),
            PromptKind::Comment => return Ok(self.write_comment(&text)?),
            PromptKind::Value => Command::Set(text),
            PromptKind::SaveAs => Command::Save(text),
            PromptKind::SavePayload => {
                return Ok(Effect::Run(Task::Save(
                    self.shared.saver.start_payload(&text, self.shared.panes.secrecy())?,
                )));
            }
            PromptKind::SaveCapture => return Ok(self.save_capture(&text)?),
            PromptKind::OfferSave => return Ok(self.on_save_offer(is_yes)),
            PromptKind::DecodeAs => Command::As(text),
            PromptKind::ConfirmQuit if is_yes => Command::ForceQuit,
            PromptKind::ConfirmRemove if is_yes => return Ok(self.remove_paste()),
            PromptKind::ConfirmQuit | PromptKind::ConfirmRemove => return Ok(Effect::None),
            PromptKind::ConfirmOverwrite => {
                let request = self.shared.saver.confirm_overwrite(is_yes);
                if request.is_none() {
                    self.notify("nothing was saved");
                }
                return Ok(request.map(Task::Save).map_or(Effect::None, Effect::Run));
            }
            PromptKind::Command => return self.execute_in_view(parse_command(line)?),
        };
        self.execute(command)
    }

    /// Offers a `:` command to the top view. One that acts on the list first closes what covers that.
    fn execute_in_view(&mut self, command: Command) -> Result<Effect, InputError> {
        if let Some(result) = self.views.top_mut().execute(&command, &mut self.shared) {
            return Ok(self.respond(result?));
        }
        let view = self.views.top();
        let saves_rows = |name| RowFormat::of(name).is_some_and(|it| it != RowFormat::Text);
        let keeps_views = match &command {
            Command::Filter(filter) if view.is::<RecordsView>() => {
                return self.execute(Command::Records(filter.clone()));
            }
            Command::Save(name) if saves_rows(name) => true,
            command if self.views.are_panes_borrowed() && command.acts_on_message() => true,
            command => view.stays_open_for(command) || !command.acts_on_panes(),
        };
        if !keeps_views {
            self.views.close_covers(&mut self.shared);
            if self.views.shows_records() && !matches!(command, Command::Theme(_)) {
                self.views.close_records(&mut self.shared);
            }
        }
        self.execute(command)
    }

    /// Handles the prompt input that differs for batches; returns `None` for other input.
    fn submit_for_batches(
        &mut self,
        kind: PromptKind,
        line: &str,
    ) -> Result<Option<Effect>, String> {
        if !self.shared.list.has_batches()
            || !self.views.lists_input() && matches!(parse_command(line), Ok(Command::Bookmarks))
            || !matches!(kind, PromptKind::Command | PromptKind::Filter)
        {
            return Ok(None);
        }
        let command = match kind {
            PromptKind::Command => parse_command(line)?,
            _ => Command::Filter(line.to_owned()),
        };
        let view = self.views.top();
        let effect = match command {
            Command::Offset(offset) if self.views.lists_input() => {
                self.shared.seek(Target::Packet(offset as u64), Step::Forward)
            }
            Command::Sort(sort) if !view.is::<TableView>() && !view.is::<RecordsView>() => {
                let name = sort.trim_prefix('-');
                let names = BATCH_COLUMNS.iter().map(|column| column.name);
                if !sort.is_empty() && !names.clone().any(|known| known == name) {
                    return Err(unknown_name("column", name, names));
                }
                self.set_query(self.shared.list.with_sort(sort))
            }
            Command::Filter(_) if view.is::<RecordsView>() => return Ok(None),
            Command::Filter(_) | Command::Bookmarks => {
                return Err(ListView::NO_BATCH_FILTER.to_owned());
            }
            Command::Packet(_) | Command::Columns(_) | Command::Field(_) => {
                return Err("this command applies only to captures".to_owned());
            }
            _ => return Ok(None),
        };
        self.views.close_covers(&mut self.shared);
        self.views.close_records(&mut self.shared);
        Ok(Some(effect))
    }

    fn execute(&mut self, command: Command) -> Result<Effect, InputError> {
        Ok(match command {
            Command::Filter(filter) if is_about_records(&filter) => {
                self.show_records(Some(filter));
                Effect::None
            }
            Command::Records(word) => {
                let filter =
                    match self.shared.completer.expand_record_name(&word, self.input_state()) {
                        Some(filter) => {
                            self.shared.records.shorthand =
                                Shorthand { word, filter: filter.clone() };
                            filter
                        }
                        None => word,
                    };
                if !filter.is_empty() {
                    let filter = RecordFilter::parse(&filter)?;
                    self.shared.notice =
                        filter.warnings().first().map(ToString::to_string).map(Notice::Text);
                }
                self.show_records(Some(filter));
                Effect::None
            }
            Command::Filter(word) => {
                let early = self.shared.completer.expand_early(&word, self.input_state());
                let part = || self.shared.completer.expand_part(&word, self.input_state());
                let shorthand = match early.clone().or_else(part) {
                    Some(shorthand) => shorthand,
                    None => Shorthand { filter: self.shared.completer.expand_name(&word)?, word },
                };
                self.shared.live.look_up_later(early);
                let query = self.shared.list.with_filter(shorthand.filter.clone());
                let effect = self.apply_query(query)?;
                self.shared.list.scope.shorthand = shorthand;
                self.shared.layers.filter = Some(self.views.place());
                // End the earlier search, so that Esc removes the new filter first.
                self.shared.end_search();
                effect
            }
            Command::Sort(sort) => {
                let list = &self.shared.list;
                self.apply_query(list.with_sort(list.sort_by_title(sort)))?
            }
            Command::Search(text) => self.start_search(&text)?,
            Command::Go(idx) => self.go_to_number(idx)?,
            Command::Time(target) => self.shared.seek(target, Step::Forward),
            Command::Packet(number) => self.shared.seek(Target::Packet(number), Step::Forward),
            Command::Offset(at) | Command::ByteOffset(at) => self.go_to_offset(at)?,
            Command::Path(path) => self.go_to_path(&path)?,
            Command::Show(view) => self.open_page(view),
            Command::ShowResponse(api, version) => {
                let response = MessageLayout::new(api, version, Side::Response);
                self.open_layout(LayoutId::Message(response), None)
            }
            Command::Table(id) => self.open_table(id),
            Command::Compare(indexes) => {
                self.compare_numbers(indexes)?;
                Effect::None
            }
            Command::Pasted => self.perform(Action::Pasted),
            Command::Decode(text) => Effect::Run(Task::Decode(self.paste_request(text))),
            Command::Open(paths) => self.open_paths(paths),
            Command::CompareWith(paths) => self.open_baseline(paths)?,
            Command::Save(arguments) => self.save(&arguments)?,
            Command::Quit => self.quit(),
            Command::ForceQuit => Effect::Quit,
            Command::As(line) => match self.shared.panes.decode_as(&line)? {
                Some(excerpt) => Effect::Run(Task::Decode(excerpt)),
                None => self.shared.redecode(),
            },
            Command::Set(text) => self.set_value(&text)?,
            Command::Bookmark(note) => {
                if let Some(idx) = self.shared.list.selected_exchange() {
                    self.shared.bookmarks.set(idx, note);
                }
                Effect::SaveBookmarks
            }
            Command::Bookmarks => self.apply_query(Query {
                filter: self.shared.bookmarks.filter().ok_or("no bookmarks; b sets one")?,
                ..Query::default()
            })?,
            Command::Columns(names) => {
                self.shared.list.set_columns(&names, self.shared.history.edit())?;
                Effect::None
            }
            Command::Field(path) => {
                let notice = self.shared.toggle_field_column(&path)?;
                self.notify(notice);
                Effect::None
            }
            Command::Follow => {
                self.shared.toggle_follow();
                Effect::None
            }
            Command::Theme(theme) => {
                self.shared.theme = theme;
                Effect::None
            }
            Command::Help => {
                self.shared.overlay = Some(hints::help(self));
                Effect::None
            }
        })
    }

    /// Validates a query and applies it to the list.
    fn apply_query(&mut self, query: Query) -> Result<Effect, InputError> {
        let warning = match query.filter.as_str() {
            "" => None,
            filter => self.filter_warning(&Filter::parse(filter)?),
        };
        if !query.sort.is_empty() {
            Sort::parse(&query.sort)?;
        }
        self.shared.notice = warning.map(Notice::Text);
        Ok(self.set_query(query))
    }

    fn go_to_number(&mut self, idx: usize) -> Result<Effect, String> {
        self.views.list().check_number(idx, &self.shared)?;
        let response = self.views.list_mut().select(idx, &mut self.shared);
        Ok(self.respond(response))
    }

    fn set_value(&mut self, text: &str) -> Result<Effect, String> {
        let n_enclosing = self.shared.panes.message_mut().ok_or(NO_MESSAGE)?.set_value(text)?;
        let undo = self.shared.keymap.name_of(Action::Undo);
        self.notify(match n_enclosing {
            0 => format!("set; {undo} undoes"),
            1 => format!("set, with 1 length or checksum; {undo} undoes"),
            _ => format!("set, with {n_enclosing} lengths or checksums; {undo} undoes"),
        });
        // Undo works only in the message.
        self.shared.layout.leave_list_for(Pane::Tree);
        Ok(self.shared.redecode())
    }

    fn go_to_offset(&mut self, at: usize) -> Result<Effect, String> {
        let message = self.shared.panes.message_mut().ok_or(NO_MESSAGE)?;
        message.select_offset(at)?;
        self.shared.layout.leave_list_for(Pane::Grid);
        Ok(Effect::None)
    }

    fn go_to_path(&mut self, path: &str) -> Result<Effect, String> {
        let message = self.shared.panes.message_mut().ok_or(NO_MESSAGE)?;
        message.open_path(&path.to_lowercase());
        let field = message.find_field(path);
        message.select(field.ok_or_else(|| format!("the message has no field {path}"))?);
        self.shared.layout.leave_list_for(Pane::Tree);
        Ok(Effect::None)
    }
}

/// Whether a filter tests the content of records, and so is valid only for the records view.
fn is_about_records(filter: &str) -> bool {
    let mut words = filter.split(|c: char| !c.is_alphanumeric() && c != '_');
    words.any(|word| matches!(word, "key" | "value" | "header" | "headers"))
        && Filter::parse(filter).is_err()
        && RecordFilter::parse(filter).is_ok()
}
