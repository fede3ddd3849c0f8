//! Opens and removes pasted messages, and runs the field of the start screen, which takes a paste or
//! a name from the reference.

use ratatui::{
    buffer::Buffer,
    crossterm::event::{KeyCode, KeyModifiers, MouseEventKind},
    layout::{Position, Rect},
    style::Modifier,
};

use super::App;
use crate::output::render::encodings::Encoding;
use crate::protocol::{explain::ErrorCode, schema::ApiKey};
use crate::tui::{
    Effect, Msg, Pane,
    keys::{Action, Key, bindings},
    pastes::Pastes,
    prompt::{Command, PromptKind, parse_command},
    source::tables::model::{TableId, kip_number},
    tab::Tab,
    views::TableView,
    widgets::text_at,
};

// Pasted messages.
impl App {
    /// The pasted messages, whether or not they are listed.
    pub(super) fn pastes(&self) -> &Pastes {
        self.views.list().pastes().unwrap_or(&self.shared.closed_pastes)
    }

    /// Lists the pasted messages, and opens the one whose index `choose` returns.
    pub(super) fn open_pasted(&mut self, choose: impl FnOnce(&mut Pastes) -> usize) -> Effect {
        self.views.close_covers(&mut self.shared);
        self.views.close_records(&mut self.shared);
        let Some(view) = self.views.open_pastes(&mut self.shared) else {
            return Effect::None;
        };
        let nth = choose(&mut view.pastes);
        view.show(nth, &mut self.shared)
    }

    /// Returns to the latest paste, or asks for one.
    pub(super) fn show_pasted(&mut self) -> Effect {
        if self.inputs.conversation.is_some() && self.views.lists_input() {
            self.open_conversation();
            return Effect::None;
        }
        if !self.pastes().has_messages() {
            if self.inputs.has_pastes_below {
                self.notify("the pastes are under this input; q closes it")
            } else if self.shared.has_capture() {
                self.notify("nothing has been pasted; paste bytes to decode them")
            } else {
                self.prompt_for_paste("")
            }
            return Effect::None;
        }
        if self.views.lists_input() {
            self.shared.layout.focus = Pane::Tree;
        }
        self.open_pasted(|pastes| pastes.selected())
    }

    pub(super) fn remove_paste(&mut self) -> Effect {
        // Matches refer to messages by their position in the list.
        self.shared.end_search();
        self.views.close_pastes(&mut self.shared);
        self.shared.closed_pastes.remove_selected();
        self.notify("message removed");
        if self.shared.closed_pastes.has_messages() {
            return self.open_pasted(|pastes| pastes.selected());
        }
        self.shared.layout.focus = Pane::Exchanges;
        if self.shared.has_capture() { Effect::None } else { self.show_tab(Tab::Reference) }
    }
}

// The field of the start screen.
impl App {
    /// The row of the field, which replaces the summary while there is nothing to summarise.
    pub(super) fn paste_field(&self) -> Option<Rect> {
        self.summary_area().filter(|_| !self.shared.has_capture() && self.views.lists_input())
    }

    /// Whether keys are text for a prompt or the hex editor.
    pub(in crate::tui) fn takes_text(&self) -> bool {
        self.shared.prompt.is_some() || self.shared.panes.is_editing()
    }

    pub(super) fn prompt_for_paste(&mut self, typed: &str) {
        self.shared.open_prompt(PromptKind::Start, typed);
        self.narrow_to_typed(typed);
    }

    /// Narrows the start screen's list to the name that `typed` starts with, if it can be one.
    pub(super) fn narrow_to_typed(&mut self, typed: &str) {
        let word = typed.split([' ', ':']).next().unwrap_or_default();
        if !self.is_on_start_screen() {
            return;
        }
        if kip_number(typed).is_some() {
            self.narrow_reference(typed);
        } else {
            self.narrow_reference(if is_word(word) { word } else { "" });
        }
    }

    /// Narrows the list of APIs or that of errors, whichever alone has a name with `word`.
    fn narrow_reference(&mut self, word: &str) {
        let (apis, errors) = names_with(word);
        let (is_api, is_error) =
            (!apis.is_empty() || kip_number(word).is_some(), !errors.is_empty());
        let table = if is_api { TableId::Apis } else { TableId::Errors };
        if is_api != is_error && self.first_table() != Some(&table) {
            self.open_table(table);
        }
        self.narrow_table(word);
    }

    pub(super) fn narrow_table(&mut self, text: &str) {
        if let Some(pane) = self.views.under_text().table() {
            pane.narrow(text, &mut self.shared.tables);
        }
    }

    /// Whether there is nothing but the field and the lists of the reference.
    pub(super) fn is_on_start_screen(&self) -> bool {
        self.paste_field().is_some() && self.views.top().is::<TableView>()
    }

    /// The command for text typed in the field. A part of a name narrows the table instead.
    pub(super) fn submit_start_field(&mut self, text: String) -> Result<Option<Command>, String> {
        self.narrow_to_typed("");
        let is_name = |word: &str| is_word(word) && !word.chars().all(|c| c.is_ascii_hexdigit());
        let is_kip = kip_number(&text).is_some();
        if let Some((name, version)) = text.split_once([' ', ':'])
            && !is_kip
            && is_name(name)
            && version.trim_start_matches([' ', 'v', 'V']).parse::<u8>().is_ok()
        {
            return parse_command(&format!("layout {text}")).map(Some);
        }
        // One or two bytes are too few for a message, so such a number is an API key.
        if text.parse().is_ok_and(|key| ApiKey(key).name().is_some())
            && (text == "0" || !text.starts_with('0'))
        {
            return parse_command(&format!("layout {text}")).map(Some);
        }
        if !is_name(&text) && !is_kip {
            return Ok((!text.is_empty()).then_some(Command::Decode(text)));
        }
        let found = look_up(&text).or_else(|| look_up(self.only_name_with(&text)?));
        if found.is_none() {
            if !self.is_on_start_screen() {
                self.show_tab(Tab::Reference);
            }
            self.narrow_reference(&text);
        }
        Ok(found)
    }

    /// The name of an API or error, if it is the only one with `word` in the list that would be shown.
    fn only_name_with(&self, word: &str) -> Option<&'static str> {
        let (apis, errors) = names_with(word);
        let lists_errors = self.first_table() == Some(&TableId::Errors) && !errors.is_empty();
        let names = if apis.is_empty() || lists_errors { errors } else { apis };
        if let [only] = names[..] { Some(only) } else { None }
    }

    /// Whether the key `c` starts typing in the field instead of performing its action. Keys that
    /// the user has bound keep their actions.
    pub(super) fn types_in_field(&self, c: char) -> bool {
        let Some(row) = self.shared.keymap.in_any_scope(None, KeyCode::Char(c).into()) else {
            return c == '0' || c.is_ascii_alphanumeric() && self.is_on_start_screen();
        };
        let is_kept = match row.binding.action {
            // No API or error starts with `q`.
            Action::Quit | Action::Tab(Tab::Reference) => true,
            Action::Pasted if self.has_pastes() => true,
            action if self.is_displaced(action) => true,
            action => !bindings().any(|it| it.action == action && it.keys.contains(&Key::Char(c))),
        };
        !is_kept && c.is_ascii_alphanumeric() && self.is_on_start_screen()
    }

    /// Starts typing on a click, a letter or a digit.
    pub(super) fn on_paste_field(&mut self, msg: &Msg) -> Option<Effect> {
        let is_free =
            !self.takes_text() && self.shared.overlay.is_none() && self.pending_key.is_none();
        let area = self.paste_field().filter(|_| is_free)?;
        match msg {
            Msg::Key(key) if key.is_press() => {
                let is_plain = key.modifiers.difference(KeyModifiers::SHIFT).is_empty();
                let typed = key.code.as_char().filter(|&c| is_plain && self.types_in_field(c))?;
                self.shared.notice = None;
                self.prompt_for_paste(&typed.to_string());
            }
            Msg::Mouse(mouse)
                if matches!(mouse.kind, MouseEventKind::Down(_))
                    && self.is_on_start_screen()
                    && area.contains(Position::new(mouse.column, mouse.row)) =>
            {
                self.prompt_for_paste("");
            }
            _ => return None,
        }
        Some(Effect::None)
    }

    pub(super) fn draw_paste_field(&self, buffer: &mut Buffer) {
        let Some(area) = self.paste_field().filter(|_| self.is_on_start_screen()) else {
            return;
        };
        let key = self.shared.keymap.name_of(Action::Pasted);
        let open = format!("or {}open a file", self.shared.keymap.name_of(Action::Command));
        let field = if self.has_pastes() {
            format!("> paste hex here, {open}; {key} returns to the last paste")
        } else {
            let search = self.shared.keymap.name_of(Action::Search);
            format!("> paste hex or log lines here, type {search} and a name, {open}")
        };
        let x = text_at(buffer, area, 0, 0, " no capture  ", self.shared.theme.dim());
        let width = usize::from(area.width.saturating_sub(x));
        let style = self.shared.theme.key().add_modifier(Modifier::UNDERLINED);
        text_at(buffer, area, x, 0, &format!("{field:width$}"), style);
    }
}

/// The command that opens the API or error with this `name`.
fn look_up(name: &str) -> Option<Command> {
    ["layout", "error"].iter().find_map(|command| parse_command(&format!("{command} {name}")).ok())
}

/// The names in the table of APIs, and those of the errors, that contain `word`. If none does, an encoding
/// is also found by its summary.
fn names_with(word: &str) -> (Vec<&'static str>, Vec<&'static str>) {
    let has_word = |text: &&str| text.to_ascii_lowercase().contains(&word.to_ascii_lowercase());
    let pages = ApiKey::all().filter_map(ApiKey::name).chain(Encoding::ALL.map(Encoding::name));
    let mut pages = Vec::from_iter(pages.filter(has_word));
    let errors = Vec::from_iter(ErrorCode::all().filter_map(ErrorCode::name).filter(has_word));
    if pages.is_empty() && errors.is_empty() {
        pages.extend(Encoding::about(word).map(Encoding::name));
    }
    (pages, errors)
}

fn is_word(text: &str) -> bool {
    text.chars().all(|c| c.is_ascii_alphabetic() || c == '_')
}
