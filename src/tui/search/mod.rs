//! The state of a search: the pattern, the current match, and a background count of all matches.

mod comments;
mod round;

use round::Round;

use super::{
    Effect, Hit, Lane, MatchCount, Pattern, SeekOrigin, Skipped, Step, Task,
    list::{ExchangeList, Hidden, Unit},
    message::{MessageId, MessagePanes},
    source::{MAX_MATCHES, row_search::RowSearch},
};
use crate::message::tree::Secrecy;
use crate::protocol::event::counted;
use crate::protocol::wire::Span;

/// Maximum number of marks on the list's scrollbar, which cannot resolve more.
const MAX_LIST_MARKS: usize = 4096;

/// The current search.
#[derive(Debug, Default)]
pub(super) struct Search {
    pub unit: Unit,
    pattern: Option<Pattern>,
    scope: Scope,
    /// Whether secrets are searched too.
    secrecy: Secrecy,
    /// The search of the rows that is yet to be started.
    queued: Option<RowSearch>,
    /// Identifies the tasks whose output still applies.
    ticket: u64,
    /// The pattern of the search that was ended, which can be resumed.
    ended: Option<Pattern>,
    /// The text that was not found, while `pattern` tries it as the name of a field.
    missing_text: Option<Pattern>,
    /// The most recent match in the capture.
    hit: Option<Hit>,
    /// Whether `hit` is a field that is yet to be selected, because its message is loading.
    is_field_pending: bool,
    is_backward: bool,
    /// Where the running search of the messages has started.
    origin: Option<comments::Origin>,
    /// Whether `hit` is in a comment, which no count includes.
    is_in_comment: bool,
    pub round: Round,
    /// Number of exchanges or pasted messages searched, while a search is running.
    progress: Option<usize>,
    tally: Option<Tally>,
    /// The message whose matches have been requested but have not arrived.
    requested_matches: Option<(MessageId, Pattern)>,
}

/// What a search examines.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Scope {
    #[default]
    Messages,
    Rows,
    /// The messages, because no row matches.
    Fallback,
    /// The messages, because all rows that match have been visited.
    AfterRows,
}

/// The number of matches of a pattern in the entire capture.
#[derive(Clone, Debug)]
struct Tally {
    pattern: Pattern,
    /// The sum of the partial counts so far.
    count: MatchCount,
    state: TallyState,
    /// The list positions to mark on the scrollbar.
    marks: Vec<usize>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TallyState {
    Counting,
    Done,
    Cancelled,
}

impl Search {
    pub(super) fn pattern(&self) -> Option<&Pattern> {
        self.pattern.as_ref()
    }

    pub(super) fn set_pattern(&mut self, pattern: Pattern, scope: Scope) {
        self.pattern = Some(pattern);
        self.missing_text = None;
        self.set_scope(scope);
    }

    pub(super) fn secrecy(&self) -> Secrecy {
        self.secrecy
    }

    /// Follows the panes, and forgets the matches that were found under another secrecy.
    pub(super) fn follow_secrecy(&mut self, panes: &mut MessagePanes) {
        if self.secrecy != panes.secrecy() {
            (self.secrecy, self.requested_matches) = (panes.secrecy(), None);
            if self.scope != Scope::Rows {
                self.tally = None;
            }
            panes.clear_matches();
        }
    }

    pub(super) fn scope(&self) -> Scope {
        self.scope
    }

    /// Starts over with the same pattern.
    pub(super) fn set_scope(&mut self, scope: Scope) {
        self.abandon_rows();
        if scope == Scope::Rows {
            self.tally = None;
        }
        (self.scope, self.hit, self.round) = (scope, None, Round::default());
    }

    /// Notes that the row of exchange `idx` was found. If all matching rows have been visited, switches
    /// to the messages, and returns the exchange from which to search them.
    pub(super) fn visit_row(&mut self, idx: usize) -> Option<usize> {
        let origin = self.round.visit_row(idx)?;
        let round = self.round;
        self.set_scope(Scope::AfterRows);
        self.round = round;
        Some(origin)
    }

    /// Discards the work on a search of the rows, including any output that is yet to arrive.
    fn abandon_rows(&mut self) {
        if self.scope == Scope::Rows {
            self.ticket += 1;
            (self.queued, self.progress, self.tally) = (None, None, None);
        }
    }

    pub(super) fn is_current(&self, ticket: u64) -> bool {
        self.ticket == ticket
    }

    /// The next task of a search of the rows.
    pub(super) fn next_task(&mut self, total: usize) -> Option<Task> {
        if self.scope != Scope::Rows {
            return None;
        }
        if let Some(search) = self.queued.take() {
            return Some(Task::FindRow { ticket: self.ticket, search });
        }
        let (pattern, from) = self.start_count(total)?;
        Some(Task::CountRows { ticket: self.ticket, pattern, from })
    }

    /// Withdraws the pattern and its marks.
    pub(super) fn end(&mut self) {
        self.abandon_rows();
        self.restore_text();
        self.ended = self.pattern.take().or(self.ended.take());
        self.tally = None;
    }

    /// Undoes [`Self::end`].
    pub(super) fn resume(&mut self) {
        self.pattern = self.pattern.take().or(self.ended.take());
    }

    /// After a search without a match: switches from text to the field of that name and returns
    /// true, or switches back if there is no such field either.
    pub(super) fn retry_as_field(&mut self) -> bool {
        if self.restore_text() || self.hit.is_some() {
            return false;
        }
        let Some(field) = self.pattern.as_ref().and_then(Pattern::as_field) else {
            return false;
        };
        self.missing_text = self.pattern.replace(field);
        true
    }

    /// Keeps the pattern, which has matched.
    pub(super) fn confirm_pattern(&mut self) {
        self.missing_text = None;
    }

    fn restore_text(&mut self) -> bool {
        let Some(text) = self.missing_text.take() else {
            return false;
        };
        self.pattern = Some(text);
        true
    }

    /// Whether the pattern has not matched in the capture yet.
    pub(super) fn is_new(&self) -> bool {
        self.hit.is_none()
    }

    pub(super) fn set_hit(&mut self, hit: Hit) {
        self.hit = Some(hit);
    }

    /// Selects the field that was found last, once its message has loaded.
    pub(super) fn select_pending_field(&mut self, panes: &mut MessagePanes) {
        if let (true, Some(pattern), Some(hit)) = (self.is_field_pending, &self.pattern, &self.hit)
            && panes.loaded() == Some((hit.idx, hit.side))
            && let Some(message) = panes.message_mut()
        {
            self.is_field_pending = false;
            if message.tree.is_outline() {
                message.select_field_at(pattern, hit.span);
            } else {
                message.select_field_match(pattern, hit.nth.0.saturating_sub(1));
            }
            panes.choose_selected_field();
        }
    }

    /// The direction of the latest search.
    pub(super) fn step(&self) -> Step {
        if self.is_backward { Step::Back } else { Step::Forward }
    }

    pub(super) fn progress(&self) -> Option<usize> {
        self.progress
    }

    /// Records the progress of the running search; `None` when it has ended.
    pub(super) fn set_progress(&mut self, progress: Option<usize>) {
        self.progress = progress;
    }

    /// Starts searching the capture for the next match.
    pub(super) fn start(&mut self, pattern: Pattern, mut from: SeekOrigin, step: Step) -> Effect {
        self.progress = Some(0);
        self.is_backward = step == Step::Back;
        if self.scope == Scope::Rows {
            if self.is_backward || self.hit.as_ref().is_none_or(|hit| hit.idx != from.idx) {
                self.round = Round::default();
            }
            if !self.is_backward {
                self.round.start_at(from.idx);
            }
            self.queued = Some(RowSearch { pattern, from, step, is_new: self.is_new() });
            // An earlier search may still be counting its matches in the messages.
            return Effect::Stop(Lane::Count);
        }
        self.origin =
            Some(comments::Origin::of(&from, self.hit.is_none() && step == Step::Forward));
        if self.hit.is_none() && step == Step::Forward {
            // A new search covers the entire current message, including the part up to the cursor.
            (from.buffer, from.byte) = (0, usize::MAX);
        } else if pattern.is_field() {
            // The open message has no further field that matches, or it would have been selected.
            (from.buffer, from.byte) = match step {
                Step::Forward => (u16::MAX, usize::MAX),
                Step::Back => (0, 0),
            };
        }
        Effect::Run(Task::Search { from, pattern, secrecy: self.secrecy, step })
    }

    /// Records the result of a search, before the selection moves to it. Returns any notice.
    pub(super) fn finish(
        &mut self,
        hit: Result<&Hit, &Skipped>,
        list: &ExchangeList,
        total: usize,
    ) -> Option<String> {
        let n_searched = self.progress.take();
        self.is_in_comment = false;
        let hidden = if list.hidden() == Hidden::Nothing { "" } else { " (hidden rows excluded)" };
        let hit = match hit {
            Ok(hit) => hit,
            Err(skipped) => {
                // An unfiltered search has seen every exchange, so there is nothing left to count.
                if let Some(pattern) = self.pattern.clone().filter(|_| list.members().is_none()) {
                    let tally = self.tally.insert(Tally::new(pattern));
                    (tally.state, tally.count.examined) = (TallyState::Done, total);
                }
                let notice = match n_searched {
                    Some(n) if n > 1 => format!("not found in {n} {}{hidden}", self.unit.plural()),
                    _ => "no more matches".to_owned(),
                };
                return Some(skipped.qualify(&notice, self.pattern.as_ref()));
            }
        };
        if self.scope == Scope::AfterRows {
            self.round.visit_message(self.step());
        }
        let is_first = self.hit.replace(hit.clone()).is_none();
        self.is_field_pending = self.pattern.as_ref().is_some_and(Pattern::is_field);
        if is_first && self.scope == Scope::Fallback {
            return Some(format!("no row matches{hidden}; found in the messages"));
        }
        if is_first && self.scope == Scope::AfterRows {
            return Some("no further row matches; found in the messages".to_owned());
        }
        let (from, to) = (list.selected_position(), list.position_of(hit.idx));
        match self.is_backward {
            false if to < from => Some("search wrapped to the start".to_owned()),
            true if to > from => Some("search wrapped to the end".to_owned()),
            _ => None,
        }
    }

    /// Cancels the running search, if there is one.
    pub(super) fn cancel(&mut self) -> Option<Effect> {
        self.restore_text();
        self.progress.take()?;
        self.abandon_rows();
        Some(Effect::Stop(Lane::Query))
    }

    /// Requests a count of the matches in the messages.
    pub(super) fn request_count(&mut self, total: usize) -> Option<Effect> {
        if self.scope == Scope::Rows {
            return None;
        }
        let (pattern, from) = self.start_count(total)?;
        Some(Effect::Run(Task::Count { pattern, secrecy: self.secrecy, from }))
    }

    /// The pattern and the first exchange to count, if the pattern is new or the index has grown.
    fn start_count(&mut self, total: usize) -> Option<(Pattern, usize)> {
        // Finding the next match takes priority.
        let pattern = self.pattern.clone().filter(|_| self.progress.is_none())?;
        let from = match &mut self.tally {
            Some(tally) if tally.pattern == pattern => {
                if tally.state != TallyState::Done || tally.count.examined >= total {
                    return None;
                }
                tally.state = TallyState::Counting;
                tally.count.examined
            }
            tally => {
                *tally = Some(Tally::new(pattern.clone()));
                0
            }
        };
        Some((pattern, from))
    }

    /// Adds a partial count, unless it is for an earlier pattern.
    pub(super) fn add_count(&mut self, pattern: &Pattern, part: MatchCount, list: &ExchangeList) {
        let Some(tally) = self.tally.as_mut().filter(|tally| tally.pattern == *pattern) else {
            return;
        };
        tally.count.n_places += part.n_places;
        tally.count.is_cut |= part.is_cut;
        tally.count.exchanges.extend(part.exchanges);
        tally.count.examined = part.examined;
        if part.done && tally.state == TallyState::Counting {
            tally.state = TallyState::Done;
        }
        self.update_list_marks(list);
    }

    /// Cancels the running count, if there is one.
    pub(super) fn cancel_count(&mut self) -> Option<Effect> {
        let tally = self.tally.as_mut();
        tally.filter(|tally| tally.state == TallyState::Counting)?.state = TallyState::Cancelled;
        self.ticket += 1;
        Some(Effect::Stop(Lane::Count))
    }

    /// The list positions that have a match.
    pub(super) fn list_marks(&self) -> &[usize] {
        self.tally.as_ref().map_or(&[], |tally| &tally.marks)
    }

    /// The sorted indexes of the exchanges that have a match.
    pub(super) fn matching_exchanges(&self) -> &[u32] {
        self.tally.as_ref().map_or(&[], |it| &it.count.exchanges)
    }

    /// Recomputes [`Self::list_marks`] after the list has changed.
    pub(super) fn update_list_marks(&mut self, list: &ExchangeList) {
        if let Some(tally) = &mut self.tally {
            let members = list.members().map(|members| members.as_slice());
            tally.update_marks(members, list.len());
        }
    }

    /// Requests the matches in a visible message for which they are not yet known.
    pub(super) fn request_matches(
        &mut self,
        panes: &MessagePanes,
        is_paired: bool,
    ) -> Option<Effect> {
        if self.scope == Scope::Rows {
            return None;
        }
        let pattern = self.pattern.clone()?;
        // The worker thread searches the capture, which does not have the edits.
        let (id, _) = panes
            .visible(is_paired)
            .find(|(_, message)| message.is_unmodified() && !message.has_matches_for(&pattern))?;
        let request = Some((id, pattern.clone()));
        if self.requested_matches == request {
            return None;
        }
        self.requested_matches = request;
        let (idx, side) = id;
        Some(Effect::Run(Task::FindMatches { idx, side, pattern, secrecy: self.secrecy }))
    }

    /// Passes the requested matches to their message, if it is still open.
    pub(super) fn set_matches(
        &mut self,
        panes: &mut MessagePanes,
        id: MessageId,
        pattern: Pattern,
        spans: Vec<Span>,
    ) {
        self.requested_matches = None;
        if let Some(message) = panes.find_mut(id) {
            message.set_matches(pattern, spans);
        }
    }

    /// Describes the match under the cursor: `3 of 17 here, 214 in the capture`.
    pub(super) fn summary(&self, panes: &MessagePanes, total: usize) -> Option<String> {
        let (hit, message) = (self.pattern.as_ref().and(self.hit.as_ref())?, panes.message()?);
        if self.scope == Scope::Rows {
            return self.tally.as_ref()?.row_summary(panes.loaded()?.0);
        }
        let is_at_hit = panes.loaded() == Some((hit.idx, hit.side))
            && message.cursor_address() == Span { len: 0, ..hit.span };
        let here = match hit.nth {
            _ if !is_at_hit => return None,
            _ if self.is_in_comment => return Some("found in a comment".to_owned()),
            (nth, all @ MAX_MATCHES..) => format!("{nth} of at least {all} here"),
            (nth, all) => format!("{nth} of {all} here"),
        };
        Some(match &self.tally {
            Some(tally) => format!("{here}, {}", tally.summary(total, self.unit)),
            None => here,
        })
    }
}

impl Tally {
    fn new(pattern: Pattern) -> Tally {
        Tally {
            pattern,
            count: MatchCount::default(),
            state: TallyState::Counting,
            marks: Vec::new(),
        }
    }

    /// Describes the count so far, such as `214 in the capture`.
    fn summary(&self, total: usize, unit: Unit) -> String {
        let (units, all) = (unit.plural(), unit.container());
        let bound = if self.count.is_cut { "at least " } else { "" };
        let (n, examined) = (self.count.n_places, self.count.examined);
        match self.state {
            TallyState::Done => format!("{bound}{n} in the {all}"),
            TallyState::Counting => format!(
                "{bound}{n} in the first {examined} of {total} {units}, counting; Esc cancels"
            ),
            TallyState::Cancelled => format!("{bound}{n} in the first {examined} {units}"),
        }
    }

    /// Describes the row of exchange `idx`, if it matches: `3 of 17 matching rows in the capture`.
    fn row_summary(&self, idx: usize) -> Option<String> {
        let nth = self.count.exchanges.binary_search(&u32::try_from(idx).ok()?).ok()? + 1;
        let bound = if self.state == TallyState::Done { "" } else { "at least " };
        let rows = counted(self.count.n_places, "matching row");
        Some(format!("{nth} of {bound}{rows} in the capture"))
    }

    /// Recomputes the marks for a list of `len` rows that shows `members`, or every exchange.
    fn update_marks(&mut self, members: Option<&[u32]>, len: usize) {
        let matching = &self.count.exchanges;
        self.marks = match members {
            None => matching.iter().map(|&idx| idx as usize).collect(),
            Some(members) => {
                let rows = members.iter().enumerate();
                let rows = rows.filter(|(_, idx)| matching.binary_search(idx).is_ok());
                rows.map(|(position, _)| position).collect()
            }
        };
        self.marks.dedup_by_key(|position| *position * MAX_LIST_MARKS / len.max(1));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_follow_the_list_order_and_are_limited() {
        let mut tally = Tally::new(Pattern::Text("a".to_owned()));
        tally.count.exchanges = vec![2, 5, 9];
        tally.update_marks(None, 10);
        assert_eq!(tally.marks, [2, 5, 9]);
        tally.update_marks(Some(&[9, 1, 2]), 3);
        assert_eq!(tally.marks, [0, 2]);
        tally.count.exchanges = (0..1_000_000).collect();
        tally.update_marks(None, 1_000_000);
        assert_eq!(tally.marks.len(), MAX_LIST_MARKS);
    }

    #[test]
    fn summary_states_how_much_was_counted() {
        let mut tally = Tally::new(Pattern::Text("a".to_owned()));
        (tally.count.n_places, tally.count.examined) = (17, 120);
        assert!(tally.summary(500, Unit::Exchange).starts_with("17 in the first 120 of 500"));
        tally.state = TallyState::Done;
        assert_eq!(tally.summary(500, Unit::Exchange), "17 in the capture");
        tally.count.is_cut = true;
        assert_eq!(tally.summary(500, Unit::Exchange), "at least 17 in the capture");
        tally.count.is_cut = false;
        tally.state = TallyState::Cancelled;
        assert_eq!(tally.summary(500, Unit::Exchange), "17 in the first 120 exchanges");
    }
}
