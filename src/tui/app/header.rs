//! Supplies the header with the state that it displays, and handles clicks on it and the choice of
//! a time range.

use std::ops::RangeInclusive;

use ratatui::{
    buffer::Buffer,
    crossterm::event::{MouseButton, MouseEvent, MouseEventKind},
    layout::Rect,
};

use super::{App, Screen};
use crate::analysis::trouble::Counts;
use crate::output::render::time_of_day;
use crate::tui::{
    Effect, Pane, Target,
    header::{Summary, SummaryClick, TabBar},
    keys::Action,
    source::traffic::Traffic,
    tab::Tab,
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
            None => self
                .tab_bar()
                .tab_at(ui, self.layout.size.0, x)
                .map(|tab| SummaryClick::Perform(Action::Tab(tab))),
        };
        match click {
            Some(SummaryClick::Perform(Action::HideRoutine)) => self.toggle_routine(),
            Some(SummaryClick::Perform(action)) => self.perform(action),
            Some(SummaryClick::Period(origin, idx)) => {
                let base = self.list.filter_without_range();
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
        let (ui, area) = (self.draw_context(), self.summary_area());
        let Some(here) = area.and_then(|area| self.summary().times_at(ui, area, x)) else {
            return Effect::None;
        };
        self.notice = None;
        let TimeDrag { origin, base } = drag;
        let times = *origin.start().min(here.start())..=*origin.end().max(here.end());
        self.show_time_range(base, times)
    }

    /// Marks the time of the selected exchange. The second mark sets the filter.
    pub(super) fn mark_time(&mut self) -> Effect {
        let row = self.list.selected_row().filter(|_| !self.pastes.is_shown());
        let Some(time) = row.and_then(|row| row.time) else {
            self.notify("select an exchange of a capture to mark its time");
            return Effect::None;
        };
        let Some(other) = self.list.scope.time_mark.take() else {
            self.list.scope.time_mark = Some(time);
            let (time, key) = (time_of_day(time), self.keymap.name_of(Action::MarkTime));
            self.notify(format!("marked {time}; select the other end and press {key}"));
            return Effect::None;
        };
        let base = self.list.filter_without_range();
        self.show_time_range(base, time.min(other)..=time.max(other))
    }

    pub(super) fn cycle_time_format(&mut self) {
        if self.screen() != Screen::Exchanges {
            return self.notify("only the list of exchanges has other time formats");
        }
        let number = self.list.selected_exchange().map(|idx| idx + 1);
        let selected = number.zip(self.list.selected_row().and_then(|row| row.time));
        self.list.time_format = self.list.time_format.next(selected);
        self.notify(format!("time: {}", self.list.time_format.description()));
    }

    fn show_time_range(&mut self, base: String, times: RangeInclusive<i64>) -> Effect {
        let duration = self.traffic.traffic().and_then(Traffic::duration);
        let query = self.list.with_time_range(base, times, duration);
        self.set_query(query)
    }

    /// The second row of the header, if the screen has space for it.
    pub(super) fn summary_area(&self) -> Option<Rect> {
        self.layout.header().rows().nth(1)
    }

    /// What the exchanges are, with the findings as far as they are known.
    pub(super) fn counts(&self) -> Counts {
        let own = self.traffic.traffic().map(|traffic| traffic.counts).unwrap_or_default();
        self.findings_summary().map_or(own, |findings| own.corrected(findings.correction))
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
        let traffic = self.traffic.traffic().filter(|_| description.is_none());
        Summary {
            traffic,
            time_range: self.list.time_range(),
            selected: self.list.selected_row().and_then(|row| row.time),
            counts: self.counts(),
            next_error: if is_in_list {
                Action::NextProblem
            } else {
                Action::Next(Target::Trouble)
            },
            has_findings_tab: description.is_none() && self.has_tab(Tab::Findings),
            findings: self.findings_summary(),
            timeline: self.tables.timeline(),
            hidden: self.hidden(),
            is_list: self.screen() == Screen::Exchanges,
            has_discarded: self.list.n_discarded() > 0,
            description,
        }
    }

    fn tab_bar(&self) -> TabBar {
        let tabs = Tab::ALL.into_iter();
        TabBar {
            current: self.current_tab(),
            disabled: tabs.filter(|&tab| !self.has_tab(tab)).collect(),
            list_label: self
                .pastes
                .is_shown()
                .then_some("pasted")
                .or(self.list.has_batches().then_some("batches")),
        }
    }
}
