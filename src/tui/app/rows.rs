//! The keys that view, copy, compare and save the selection alike in every view, and their menus.

use super::App;
use crate::tui::{
    Effect,
    comparison::{Comparison, Operand},
    export::{confirmed, copy},
    keys::Action,
    overlay::{Overlay, OverlayEvent},
    source::records::RowFields,
    views::{Link, TextView},
};

impl App {
    /// Handles those of the keys that no view overrides. Returns `false` for others.
    pub(super) fn perform_on_rows(&mut self, action: Action) -> bool {
        let view = self.views.top();
        match (action, view.row_noun(&self.shared)) {
            (Action::Save, _) => self.on_save_key(),
            (Action::Whole | Action::Copy, Some(noun)) => {
                if let Some(row) = view.selected_fields(action, &mut self.shared) {
                    self.shared.overlay = Some(self.row_overlay(action, noun, row));
                }
            }
            _ => return false,
        }
        true
    }

    pub(super) fn on_overlay_event(&mut self, event: OverlayEvent) -> Effect {
        if !matches!(event, OverlayEvent::StayOpen) {
            self.shared.overlay = None;
        }
        let copied = match (event, self.shared.panes.message()) {
            (OverlayEvent::Copy(format), Some(message)) => copy(message, format),
            (OverlayEvent::CopyText { name, text }, _) => confirmed(text, &name),
            (OverlayEvent::Save(key), _) => {
                self.on_save_menu(key);
                return Effect::None;
            }
            (OverlayEvent::Perform(action), _) => return self.perform(action),
            _ => return Effect::None,
        };
        let (effect, notice) = match copied {
            Ok((text, notice)) => (Effect::Copy(text), notice),
            Err(error) => (Effect::None, error),
        };
        self.notify(notice);
        effect
    }

    fn row_overlay(&self, action: Action, noun: &str, row: RowFields) -> Overlay {
        if action == Action::Whole {
            return Overlay::row(format!("{noun}: Esc closes"), &row);
        }
        let whole = match self.views.top().downcast::<TextView>() {
            Some(view) => ("text".to_owned(), view.pager.plain_text()),
            None => (format!("{noun} as JSON"), row.json),
        };
        Overlay::copy_menu_of([whole].into_iter().chain(row.fields).collect())
    }

    /// Marks the open message, or compares it with the marked one.
    pub(super) fn compare_selection(&mut self) {
        let Some(second) = self.views.top().operand(&self.shared) else {
            return self.notify("select a message to compare it with another");
        };
        match self.shared.marked.take() {
            None => {
                let panes = &self.shared.panes;
                let open = if second.is_loaded(panes.loaded()) { panes.message() } else { None };
                self.shared.marked = Some(second.with_copy(open, self.input_name()));
            }
            Some(first) if first.label == second.label => self.notify("comparison cancelled"),
            Some(first) => self.compare([first, second]),
        }
    }

    /// Compares two exchanges, or two pasted messages while those are listed.
    pub(super) fn compare_numbers(&mut self, indexes: [usize; 2]) -> Result<(), String> {
        self.views.return_panes(&mut self.shared);
        let list = self.views.list_mut();
        indexes.iter().try_for_each(|&idx| list.check_number(idx, &self.shared))?;
        if let Some(operands) = list.operands(indexes, &mut self.shared) {
            self.compare(operands);
        }
        Ok(())
    }

    fn compare(&mut self, operands: [Operand; 2]) {
        self.open_linked(Link::Comparison(Box::new(Comparison::new(operands))));
    }
}
