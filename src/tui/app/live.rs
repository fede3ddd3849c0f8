//! Applies the command line's filter and exchange, and follows the state of a live capture.

use std::mem;

use super::App;
use crate::analysis::query::shorthand::Rows;
use crate::platform::signals::CAN_SUSPEND;
use crate::source::session::Session;
use crate::traffic::capture::{LiveStatus, size_text};
use crate::tui::{Effect, Launch, Pane, Task, list::Hidden, prompt::InputState, shared::Shared};

impl App {
    /// Applies `launch` and returns the effect that runs its filter.
    pub(in crate::tui) fn launch(&mut self, launch: &Launch) -> Effect {
        self.shared.saver.input_files = launch.input_files.clone();
        self.shared.saver.is_volatile = launch.is_volatile;
        self.shared.live.monitor.clone_from(&launch.live);
        self.shared.live.wanted_exchange = launch.exchange;
        self.shared.live.shorthand.clone_from(&launch.shorthand);
        self.shared.list.scope.shorthand = launch.shorthand.clone().unwrap_or_default();
        self.shared.live.follows_by_default = launch.follows;
        self.shared.list.follows = launch.follows;
        if launch.follows {
            self.shared.list.hide(Hidden::RoutineByDefault);
        } else if launch.filter.is_empty() {
            return Effect::None;
        }
        self.set_query(self.shared.list.with_filter(launch.filter.clone()))
    }

    /// Lists the batches of `n_partitions` partitions instead of exchanges.
    pub(in crate::tui) fn list_batches(&mut self, n_partitions: usize) {
        let Shared { list, search, records, tables, .. } = &mut self.shared;
        list.list_batches(n_partitions);
        (search.unit, records.unit, tables.unit) = (list.unit, list.unit, list.unit);
    }

    pub(super) fn input_state(&self) -> InputState {
        if self.shared.live.is_live && self.shared.is_indexing() {
            InputState::Open
        } else {
            InputState::Fixed
        }
    }

    /// Asks for the names of the input once it has been indexed, if the filter is a bare word.
    pub(super) fn request_names(&mut self) -> Option<Effect> {
        let is_due = self.shared.live.shorthand.is_some()
            && self.shared.status.len > 0
            && !self.shared.is_indexing();
        (is_due && !mem::replace(&mut self.shared.live.has_requested_names, true))
            .then_some(Effect::Run(Task::CollectValues))
    }

    /// Replaces a provisional bare word with what it names, if it is still the filter.
    pub(super) fn resolve_names(&mut self) -> Effect {
        let filter = &self.shared.list.query().filter;
        let provisional =
            self.shared.live.shorthand.take_if(|_| self.shared.live.has_requested_names);
        let Some(provisional) = provisional.filter(|it| filter.contains(&it.filter)) else {
            return Effect::None;
        };
        if let Some(part) = self.shared.completer.expand_part(&provisional.word, self.input_state())
        {
            let resolved = filter.replacen(&provisional.filter, &part.filter, 1);
            self.shared.list.scope.shorthand = part;
            return self.shared.list.set_query(self.shared.list.with_filter(resolved));
        }
        match provisional.update(filter, Rows::Exchanges, self.shared.completer.names()) {
            Ok(resolved) => {
                if *filter == provisional.filter {
                    self.shared.list.scope.shorthand.filter.clone_from(&resolved);
                }
                self.shared.list.set_query(self.shared.list.with_filter(resolved))
            }
            Err(error) => {
                self.notify(format!("filter: {error}"));
                Effect::None
            }
        }
    }

    /// Opens the exchange of the command line if it is now known. Returns whether it is.
    pub(in crate::tui) fn open_wanted_exchange(&mut self) -> bool {
        let (len, is_indexing) = (self.shared.status.len, self.shared.is_indexing());
        let is_filtering = || self.shared.list.resume_query().is_some();
        let is_known = |idx: &mut usize| (*idx < len || !is_indexing) && !is_filtering();
        let Some(idx) = self.shared.live.wanted_exchange.take_if(is_known) else {
            return false;
        };
        let (noun, nouns) = (self.shared.list.unit.singular(), self.shared.list.unit.plural());
        if idx < len {
            self.jump_to(idx);
            self.shared.layout.focus = Pane::Tree;
            self.scroll_to_selection();
        } else if len > 0 {
            let n = idx + 1;
            self.notify(format!("there is no {noun} {n}; {nouns} are numbered 1 to {len}"));
        }
        true
    }

    /// Records the state of the capture program. Returns whether it has changed.
    pub(in crate::tui) fn set_live_status(&mut self, status: Option<LiveStatus>) -> bool {
        let has_changed = self.shared.live.status != status;
        // If the file of `--write` is incomplete, the spool has the only copy.
        self.shared.saver.is_volatile |=
            status.as_ref().is_some_and(|it| it.copy_failure.is_some());
        let n_known = self.shared.live.information().len();
        self.shared.list.has_ended = status.as_ref().is_some_and(|it| it.has_ended);
        self.shared.live.status = status;
        let news = self.shared.live.information().get(n_known..).unwrap_or_default();
        if !news.is_empty() {
            self.notify(news.join("; "));
        }
        has_changed
    }

    /// Records how far a live input has come. Returns whether more traffic has been lost.
    pub(in crate::tui) fn follow_live_input(&mut self, session: &Session) -> bool {
        let index = session.index();
        self.shared.live.is_live = true;
        self.shared.live.window = session.capture().window();
        self.shared.live.window_warning = session.window_warning();
        self.shared.saver.n_packets =
            index.n_packets() - session.capture().horizon().packet.saturating_sub(1);
        let has_changed = self.shared.list.discard(index.n_discarded());
        if has_changed {
            self.shared.search.update_list_marks(&self.shared.list);
        }
        let premature_end = session.capture().premature_end(index.times());
        let has_ended = self.shared.live.premature_end != premature_end;
        self.shared.live.premature_end = premature_end;
        has_changed || has_ended
    }

    /// Records that a capture which is not live was cut short. Returns whether that is news.
    pub(in crate::tui) fn note_incomplete_input(&mut self, session: &Session) -> bool {
        let message = session.capture().limit_report().message();
        let is_news = self.shared.live.premature_end.as_deref() != message;
        if is_news {
            self.shared.live.premature_end = message.map(str::to_owned);
        }
        is_news
    }

    /// Whether the process may be suspended. If not, says why.
    pub(in crate::tui) fn allows_suspending(&mut self, launch: &Launch) -> bool {
        let is_proxy = launch.any_live().is_some_and(|live| live.status().is_proxy());
        if is_proxy {
            self.notify("not suspended, because that would stall the proxy's clients");
        } else if !CAN_SUSPEND {
            self.notify("this system cannot suspend a process");
        }
        CAN_SUSPEND && !is_proxy
    }

    /// Says that the oldest exchanges are gone.
    pub(super) fn discard_notice(&self) -> Option<String> {
        let size = size_text(self.shared.live.window?.bytes());
        let n = Some(self.shared.list.n_discarded()).filter(|&n| n > 0)?;
        Some(format!("oldest {n} discarded (window {size})"))
    }
}
