//! Supplies the header with the state that it displays, and handles clicks on it.

use ratatui::{
    buffer::Buffer,
    crossterm::event::{MouseButton, MouseEvent, MouseEventKind},
    layout::Rect,
};

use super::App;
use crate::tui::{
    Effect, Pane, Target,
    header::{Summary, SummaryClick, TabBar},
    keys::Action,
    tab::Tab,
};

impl App {
    pub(super) fn draw_header(&self, buffer: &mut Buffer) {
        let ui = self.draw_context();
        self.tab_bar().draw(ui, self.layout.header(), buffer);
        if let Some(area) = self.summary_area() {
            self.summary().draw(ui, area, buffer);
        }
    }

    pub(super) fn on_header_mouse(&mut self, event: MouseEvent) -> Effect {
        if event.kind != MouseEventKind::Down(MouseButton::Left) || self.prompt.is_some() {
            return Effect::None;
        }
        self.notice = None;
        let (ui, x) = (self.draw_context(), event.column);
        let click = match self.summary_area().filter(|area| area.y == event.row) {
            Some(area) => self.summary().click(ui, area, x),
            None => (self.tab_bar().tab_at(ui, self.layout.size.0, x))
                .map(|tab| SummaryClick::Perform(Action::Tab(tab))),
        };
        match click {
            Some(SummaryClick::Perform(Action::HideRoutine)) => {
                self.perform_in_panes(Action::HideRoutine)
            }
            Some(SummaryClick::Perform(action)) => self.perform(action),
            Some(SummaryClick::Select(idx)) => {
                self.show_tab(Tab::Exchanges);
                self.jump_to((idx, self.panes.choice.side));
                Effect::None
            }
            None => Effect::None,
        }
    }

    /// The second row of the header, if the screen has space for it.
    pub(super) fn summary_area(&self) -> Option<Rect> {
        self.layout.header().rows().nth(1)
    }

    fn summary(&self) -> Summary<'_> {
        let is_pasted = self.pastes.is_shown() && self.current_tab() == Tab::Exchanges;
        let is_in_list =
            self.current_tab() == Tab::Exchanges && self.layout.focus == Pane::Exchanges;
        let description = if is_pasted {
            Some(self.pastes.summary())
        } else if !self.has_capture() {
            Some("no capture: run kafscope FILE, or paste hex to decode it".to_owned())
        } else {
            None
        };
        Summary {
            traffic: self.traffic.traffic().filter(|_| description.is_none()),
            selected: self.list.selected_row().and_then(|row| row.time),
            next_error: match is_in_list {
                true => Action::NextProblem,
                false => Action::Next(Target::Error),
            },
            has_findings_tab: description.is_none() && self.has_tab(Tab::Findings),
            findings: self.findings_summary(),
            hides_routine: self.list.hides_routine(),
            description,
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
