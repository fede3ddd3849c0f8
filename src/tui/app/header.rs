//! Supplies the header with the state that it displays, and handles clicks and drags on it.

use std::ops::RangeInclusive;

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
    source::tables::findings::Citation,
    tab::Tab,
    views::{hidden, toggle_routine},
};

/// A drag that began on the sparkline.
#[derive(Clone, Debug)]
pub(super) struct TimeDrag {
    /// The times of the cell where it began.
    origin: RangeInclusive<i64>,
    /// The filter that it narrows.
    base: String,
}

impl App {
    pub(super) fn draw_header(&self, buffer: &mut Buffer) {
        let ui = self.shared.draw_context();
        self.tab_bar().draw(ui, self.shared.layout.header(), buffer);
        if let Some(area) = self.summary_area() {
            self.summary().draw(ui, area, buffer);
        }
    }

    pub(super) fn on_header_mouse(&mut self, event: MouseEvent) -> Effect {
        if event.kind != MouseEventKind::Down(MouseButton::Left) || self.shared.prompt.is_some() {
            return Effect::None;
        }
        self.shared.notice = None;
        let (ui, x) = (self.shared.draw_context(), event.column);
        let click = match self.summary_area().filter(|area| area.y == event.row) {
            Some(area) => self.summary().click(ui, area, x),
            None => self
                .tab_bar()
                .tab_at(ui, self.shared.layout.size.0, x)
                .map(|tab| SummaryClick::Perform(Action::Tab(tab))),
        };
        match click {
            Some(SummaryClick::Perform(Action::HideRoutine)) => {
                let response = toggle_routine(self.shows_exchanges(), &mut self.shared);
                self.respond(response)
            }
            Some(SummaryClick::Perform(action)) => self.perform(action),
            Some(SummaryClick::Period(origin, idx)) => {
                let base = self.shared.list.filter_without_range();
                self.mouse.time_drag = Some(TimeDrag { origin, base });
                self.show_tab(Tab::Exchanges);
                if let Some(idx) = idx {
                    self.jump_to(idx);
                }
                Effect::None
            }
            None => Effect::None,
        }
    }

    /// Lists the exchanges between the start of `drag` and column `x` of the sparkline.
    pub(super) fn drag_time(&mut self, drag: TimeDrag, x: u16) -> Effect {
        let (ui, area) = (self.shared.draw_context(), self.summary_area());
        let Some(here) = area.and_then(|area| self.summary().times_at(ui, area, x)) else {
            return Effect::None;
        };
        self.shared.notice = None;
        let TimeDrag { origin, base } = drag;
        let times = *origin.start().min(here.start())..=*origin.end().max(here.end());
        let query = self.shared.with_time_range(base, times);
        self.set_query(query)
    }

    /// The second row of the header, if the screen has space for it.
    pub(super) fn summary_area(&self) -> Option<Rect> {
        self.shared.layout.header().rows().nth(1)
    }

    /// The finding that cites the selected exchange, if that is flagged.
    pub(super) fn citation(&self) -> Option<&Citation> {
        if !self.shows_exchanges() || !self.shared.list.selected_row()?.standing.is_flagged() {
            return None;
        }
        let n = u32::try_from(self.shared.list.selected_exchange()? + 1).ok()?;
        self.shared.tables.findings()?.citations.get(&n)
    }

    fn summary(&self) -> Summary<'_> {
        let own =
            if self.views.tab() == Tab::Exchanges { self.views.list().summary() } else { None };
        let is_in_list =
            self.views.tab() == Tab::Exchanges && self.shared.layout.focus == Pane::Exchanges;
        let description = own.or_else(|| {
            let text = "no capture: run kafscope FILE, or paste hex to decode it";
            (!self.shared.has_capture()).then(|| text.to_owned())
        });
        let traffic = self.shared.traffic.traffic().filter(|_| description.is_none());
        Summary {
            traffic,
            time_range: self.shared.list.time_range(),
            selected: self.shared.list.selected_row().and_then(|row| row.time),
            counts: self.shared.counts(),
            next_error: if is_in_list {
                Action::NextProblem
            } else {
                Action::Next(Target::Trouble)
            },
            has_findings_tab: description.is_none() && self.has_tab(Tab::Findings),
            findings: self.shared.tables.findings(),
            timeline: self.shared.tables.timeline(),
            hidden: hidden(self.shows_exchanges(), &self.shared),
            is_list: self.shows_exchanges(),
            has_discarded: self.shared.list.n_discarded() > 0,
            description,
        }
    }

    fn tab_bar(&self) -> TabBar {
        let current = self.views.tab();
        let has_list = self.shared.has_capture() || !self.views.lists_input();
        let is_useful = |tab| if tab == Tab::Exchanges { has_list } else { self.has_tab(tab) };
        TabBar {
            current,
            tabs: Tab::ALL.into_iter().filter(|&tab| tab == current || is_useful(tab)).collect(),
            list_label: self.views.list().tab_label(&self.shared),
        }
    }
}
