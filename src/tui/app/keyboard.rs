//! Dispatches a key press to the prompt, the overlay, the hex editor or the top view, and has the keys
//! that mean the same in every view.

use ratatui::crossterm::event::KeyEvent;

use super::{App, hints};
use crate::tui::{
    Effect, PageId, Pane, Step,
    keys::Action,
    prompt::PromptKind,
    reference::{LayoutId, LayoutPage},
    tab::Tab,
    views::{Link, RecordsView},
    widgets::DrawContext,
};

impl App {
    pub(super) fn on_key(&mut self, event: KeyEvent) -> Effect {
        self.shared.notice = None;
        self.shared.records.cancel_deferred();
        self.shared.live.wanted_exchange = None;
        self.shared.tables.is_open_deferred = false;
        if self.shared.prompt.is_some() {
            return self.on_prompt_key(event);
        }
        let action = self.shared.keymap.action(None, event, self.shared.layout.focus);
        if action == Some(Action::Exit) {
            return self.quit();
        }
        let ui = DrawContext::new(
            self.shared.theme,
            &self.shared.keymap,
            &self.shared.layout,
            self.shared.traffic.names(),
        );
        if let Some(result) =
            self.shared.overlay.as_mut().and_then(|it| it.menu_key(ui, event, action))
        {
            return self.on_overlay_event(result);
        }
        if self.shared.layout.focus != Pane::Grid {
            // A mouse click has moved the focus.
            self.shared.panes.stop_editing();
        }
        if self.shared.panes.is_editing() && self.shared.overlay.is_none() && !self.covers_panes() {
            return self.on_edit_key(event);
        }
        self.on_bound_key(event)
    }

    fn on_edit_key(&mut self, event: KeyEvent) -> Effect {
        let is_changed = self.shared.panes.type_key(event)
            || match self.shared.keymap.action_while_editing(event) {
                Some(action) if action.is_edit() => self.shared.panes.edit(action),
                Some(action @ (Action::Undo | Action::Redo)) => {
                    // Returns the edit cursor to the first digit of a half-typed byte.
                    self.shared.panes.edit(action);
                    return self.perform(action);
                }
                Some(action) => return self.perform(action),
                None => false,
            };
        if is_changed { self.shared.redecode() } else { Effect::None }
    }

    /// Looks a key up in the keymap, collecting two-key sequences.
    fn on_bound_key(&mut self, event: KeyEvent) -> Effect {
        let first = self.pending_key.take();
        if first.is_none()
            && let Some(first) = self.shared.keymap.sequence_start(event)
        {
            self.pending_key = Some(first);
            return Effect::None;
        }
        if let Some(action) =
            self.shared.keymap.action(first, event, self.views.top().bound_pane(&self.shared))
        {
            return self.perform_key(event, action);
        }
        if self.views.top().is::<RecordsView>()
            && self.shared.keymap.action(first, event, Pane::Exchanges)
                == Some(Action::OrderByColumn)
        {
            return self.perform(Action::OrderByColumn);
        }
        let Some(row) = self.shared.keymap.in_any_scope(first, event) else {
            return Effect::None;
        };
        // These work on every screen, unless the user has bound their keys to something else there.
        if let action @ (Action::Save | Action::Whole | Action::Copy) = row.binding.action {
            return self.perform(action);
        }
        if self.covers_panes() {
            return Effect::None;
        }
        // The title of the grid offers it, whichever pane has the focus.
        if row.binding.action == Action::ThroughCodec {
            return self.perform(Action::ThroughCodec);
        }
        // Explain where the key would have worked.
        let (help, scope) = (row.binding.help, row.binding.scope.description());
        self.notify(format!("{}: {help} (only {scope})", row.name()));
        Effect::None
    }

    /// Offers `action` to the overlay, then to the top view, and then gives it its general meaning.
    pub(super) fn perform(&mut self, action: Action) -> Effect {
        if let Some(overlay) = self.shared.overlay.as_mut().filter(|_| action != Action::Suspend) {
            let ui = DrawContext::new(
                self.shared.theme,
                &self.shared.keymap,
                &self.shared.layout,
                self.shared.traffic.names(),
            );
            let event = overlay.perform(ui, action);
            return self.on_overlay_event(event);
        }
        match action {
            Action::NextHit | Action::PreviousHit if self.shared.last_search().is_some() => {
                self.activate_search();
            }
            Action::ClearFilter if self.is_searching() => self.shared.end_search(),
            _ => {}
        }
        if action == Action::Back {
            return self.back();
        }
        if self.perform_on_rows(action) {
            return Effect::None;
        }
        if matches!(action, Action::Next(target) if target.is_problem())
            && self.views.tab() != Tab::Exchanges
            && self.shared.has_capture()
        {
            self.show_tab(Tab::Exchanges);
        }
        let frame = self.frame();
        match self.views.top_mut().perform(action, &mut self.shared, &frame) {
            Some(response) => self.respond(response),
            None => self.perform_anywhere(action),
        }
    }

    /// Handles the actions that work in every view that has no meaning of its own for them.
    fn perform_anywhere(&mut self, action: Action) -> Effect {
        let shared = &mut self.shared;
        match action {
            Action::Exit => return self.quit(),
            Action::Suspend => return Effect::Suspend,
            Action::Help => self.shared.overlay = Some(hints::help(self)),
            Action::NextTheme => {
                shared.theme = shared.theme.next();
                shared.notify(format!("theme: {}", shared.theme.name()));
            }
            Action::Search => shared.open_prompt(PromptKind::Search, ""),
            Action::NextHit => return self.search_next(Step::Forward),
            Action::PreviousHit => return self.search_next(Step::Back),
            Action::Command => shared.open_prompt(PromptKind::Command, ""),
            Action::Tab(tab) => return self.show_tab(tab),
            Action::Show(shortcut) => return self.toggle_table(shortcut.into()),
            Action::Records => self.show_records(None),
            Action::RemovePaste => self.notify("only a pasted message can be removed"),
            Action::Pasted => return self.show_pasted(),
            Action::Notes => return self.open_page(PageId::Notes),
            Action::Segments => self.open_selected_segments(),
            Action::Comment => self.prompt_for_comment(),
            Action::Compare => self.compare_selection(),
            Action::WireDiagram => return self.open_selected_layout(Some(LayoutPage::WireDiagram)),
            Action::Schema => return self.open_selected_layout(Some(LayoutPage::Schema)),
            Action::Example => return self.open_selected_layout(None),
            _ => {}
        }
        Effect::None
    }

    fn open_selected_segments(&mut self) {
        if !self.shared.has_packets() {
            return self.notify("only a packet capture has TCP segments");
        }
        match self.views.top().selected_segments(&self.shared) {
            Some(scope) => self.open_linked(Link::segments(scope)),
            None => {
                self.notify("select an exchange, a record or a connection to list its TCP segments")
            }
        }
    }

    /// Opens a page about the selected API or message, or else its example.
    fn open_selected_layout(&mut self, page: Option<LayoutPage>) -> Effect {
        let Some(mut id) = self.views.top().selected_layout(&self.shared) else {
            self.notify("select an API or a message to see its layout");
            return Effect::None;
        };
        if let LayoutId::Message(message) = &mut id {
            message.is_example = page.is_none();
        }
        self.open_layout(id, page)
    }
}
