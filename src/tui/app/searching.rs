//! Starts searches, and moves the selection to their matches in the input.

use super::App;
use crate::tui::{
    Effect, Hit, Pane, PastedHit, Pattern, SeekOrigin, Side, Skipped, Step, Task,
    effect::RowSearchReply, search::Scope, shared::Notice, views::find_in_message,
};

impl App {
    /// Searches for `text` or, if it is empty, repeats the last search.
    pub(super) fn start_search(&mut self, text: &str) -> Result<Effect, String> {
        let repeated = if text.is_empty() { self.shared.last_search() } else { None };
        let text = repeated.as_deref().unwrap_or(text);
        if let Some(result) = self.views.top_mut().search(text, &mut self.shared) {
            result?;
            self.activate_search();
            return Ok(Effect::None);
        }
        let pattern = Pattern::parse(text)?;
        self.activate_search();
        self.shared.search.resume();
        let scope = self.search_scope(&pattern);
        let leaves_rows = self.shared.search.scope() == Scope::Rows && scope != Scope::Rows;
        if repeated.is_none() || self.shared.search.pattern() != Some(&pattern) || leaves_rows {
            self.shared.search.set_pattern(pattern, scope);
        }
        if self.views.are_panes_borrowed() {
            find_in_message(Step::Forward, &mut self.shared);
            return Ok(Effect::None);
        }
        Ok(self.search_next(Step::Forward))
    }

    /// What a new search for `pattern` examines first.
    fn search_scope(&self, pattern: &Pattern) -> Scope {
        let is_in_list = self.shows_exchanges() && self.shared.layout.focus == Pane::Exchanges;
        if is_in_list && pattern.is_plain_text() { Scope::Rows } else { Scope::Messages }
    }

    /// Looks for the next match of the search pattern.
    pub(super) fn search_next(&mut self, step: Step) -> Effect {
        self.shared.search.resume();
        let Some(pattern) = self.shared.search.pattern().cloned() else {
            self.notify("no search pattern; / starts a search");
            return Effect::None;
        };
        if let Some(effect) = self.views.list_mut().search_next(&pattern, step, &mut self.shared) {
            return effect;
        }
        if let (Step::Back, Some(idx)) = (step, self.shared.search.round.row_before()) {
            let effect = self.return_to_rows(idx);
            self.shared.notice = None;
            return effect;
        }
        if self.select_next_field(&pattern, step).is_some() {
            self.shared.search.confirm_pattern();
            self.shared.layout.leave_list_for(Pane::Tree);
            return Effect::None;
        }
        self.shared.search.start(pattern, self.shared.seek_origin(), step)
    }

    /// Selects the next field that matches in the open message, if there is one. A worker could not
    /// tell which is next, because it knows the cursor only as a byte.
    fn select_next_field(&mut self, pattern: &Pattern, step: Step) -> Option<()> {
        // A new search of the capture covers the entire message.
        if self.shared.search.is_new() || self.shared.panes.loaded() != self.content().message {
            return None;
        }
        let message = self.shared.panes.message_mut()?;
        let nth = message.select_field_match(pattern, message.next_field_match(pattern, step)?)?;
        let span = message.tree.address(&message.tree, message.span());
        match self.shared.panes.loaded() {
            Some((idx, side)) => self.shared.search.set_hit(Hit { idx, side, span, nth }),
            None => self.notify(format!("{} of {} here", nth.0, nth.1)),
        }
        Some(())
    }

    pub(super) fn on_row_search(&mut self, ticket: u64, reply: RowSearchReply) -> Effect {
        if !self.shared.search.is_current(ticket) {
            return Effect::None;
        }
        match reply {
            RowSearchReply::Progress(n_searched) => {
                self.shared.search.set_progress(Some(n_searched))
            }
            RowSearchReply::Counted(pattern, count) => {
                self.shared.search.add_count(&pattern, count, &self.shared.list);
            }
            RowSearchReply::Found(None) => {
                self.shared.search.set_scope(Scope::Fallback);
                return self.search_next(Step::Forward);
            }
            RowSearchReply::Found(Some(hit)) => {
                let origin = self.shared.search.visit_row(hit.idx);
                let Some((idx, pattern)) = origin.zip(self.shared.search.pattern().cloned()) else {
                    return self.select_matching_row(&hit);
                };
                let from = SeekOrigin { idx, side: Side::Request, ..self.shared.seek_origin() };
                return self.shared.search.start(pattern, from, Step::Forward);
            }
        }
        Effect::None
    }

    fn select_matching_row(&mut self, hit: &Hit) -> Effect {
        let notice = self.shared.search.finish(Ok(hit), &self.shared.list, self.shared.status.len);
        self.shared.notice = notice.map(Notice::Text);
        self.jump_to(hit.idx);
        self.shared.list.resume_query().unwrap_or(Effect::None)
    }

    /// Leaves the messages for the matching row of exchange `idx`.
    fn return_to_rows(&mut self, idx: usize) -> Effect {
        self.shared.search.set_scope(Scope::Rows);
        self.shared.layout.focus = Pane::Exchanges;
        self.select_matching_row(&Hit {
            idx,
            side: self.content().side,
            span: Hit::ROW,
            nth: (1, 1),
        })
    }

    /// Continues after the rows without a match in a message: beyond one that only repeats its row, or
    /// else at the first row.
    fn skip_row_hit(&mut self, hit: Option<Hit>) -> Option<Effect> {
        let Some(hit) = hit.filter(|hit| self.shared.search.round.skip_info_match(hit.idx)) else {
            return Some(self.return_to_rows(self.shared.search.round.first_row()?));
        };
        let (pattern, step) = (self.shared.search.pattern()?.clone(), self.shared.search.step());
        let (idx, side, buffer, byte) = (hit.idx, hit.side, hit.span.buffer.0, hit.span.at);
        let from = SeekOrigin { idx, side, buffer, byte, members: self.shared.list.listed() };
        Some(Effect::Run(Task::Search {
            from,
            pattern,
            secrecy: self.shared.search.secrecy(),
            step,
        }))
    }

    pub(super) fn on_hit(&mut self, hit: Result<Hit, Skipped>) -> Effect {
        if let Some(comment) = self.nearer_comment(hit.as_ref().ok()) {
            self.select_hit(&comment);
            self.shared.search.finish_in_comment(comment);
            self.shared.layout.leave_list_for(Pane::Tree);
            return Effect::None;
        }
        if self.shared.search.scope() == Scope::AfterRows
            && hit.as_ref().ok().is_none_or(|it| it.span == Hit::ROW)
        {
            return self.skip_row_hit(hit.ok()).unwrap_or(Effect::None);
        }
        if hit.is_err() && self.shared.search.retry_as_field() {
            self.shared.search.set_progress(None);
            return self.search_next(Step::Forward);
        }
        self.shared.notice = self
            .shared
            .search
            .finish(hit.as_ref(), &self.shared.list, self.shared.status.len)
            .map(Notice::Text);
        let Ok(hit) = hit else {
            return Effect::None;
        };
        self.select_hit(&hit);
        if hit.span != Hit::ROW || !matches!(self.shared.search.pattern(), Some(Pattern::Text(_))) {
            self.shared.layout.leave_list_for(Pane::Tree);
        }
        Effect::None
    }

    fn select_hit(&mut self, hit: &Hit) {
        self.shared.search.confirm_pattern();
        self.views.return_panes(&mut self.shared);
        self.shared.panes.jump_on_open(Some(hit.span));
        if self.shared.panes.loaded() == Some((hit.idx, hit.side)) {
            self.shared.panes.apply_pending_jump()
        } else {
            self.jump_to_side((hit.idx, hit.side))
        }
    }

    pub(super) fn on_pasted_hit(&mut self, hit: Result<PastedHit, Skipped>) -> Effect {
        self.shared.search.set_progress(None);
        if self.views.are_panes_borrowed() {
            return Effect::None;
        }
        self.views.list_mut().on_hit(hit, &mut self.shared)
    }
}
