//! Supplies the header with the state that it displays, and handles clicks on it.

use ratatui::{
    buffer::Buffer,
    crossterm::event::{MouseButton, MouseEvent, MouseEventKind},
};

use super::App;
use crate::tui::{Effect, header::TabBar, tab::Tab};

impl App {
    pub(super) fn draw_header(&self, buffer: &mut Buffer) {
        self.tab_bar()
            .draw(self.draw_context(), self.layout.header(), buffer);
    }

    pub(super) fn on_header_mouse(&mut self, event: MouseEvent) -> Effect {
        if event.kind != MouseEventKind::Down(MouseButton::Left) || event.row > 0 {
            return Effect::None;
        }
        let (ui, width) = (self.draw_context(), self.layout.size.0);
        match self.tab_bar().tab_at(ui, width, event.column) {
            Some(tab) => self.show_tab(tab),
            None => Effect::None,
        }
    }

    fn tab_bar(&self) -> TabBar {
        let tabs = Tab::ALL.into_iter();
        TabBar {
            current: self.current_tab(),
            disabled: tabs.filter(|&tab| !self.has_tab(tab)).collect(),
            list_label: (self.pastes.is_shown().then_some("pasted"))
                .or(self.list.has_batches().then_some("batches")),
        }
    }
}
