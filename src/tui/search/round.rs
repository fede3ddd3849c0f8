//! Tracks a search from the list, which visits every matching row and then goes on into the messages.

use crate::tui::Step;

/// An unbroken series of forward steps through the matching rows, and the steps after it.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::tui) struct Round {
    /// The exchange that was selected before the first step.
    origin: Option<usize>,
    /// The first and the latest row that was visited.
    rows: Option<(usize, usize)>,
    /// The steps forward in the messages, less those back.
    n_message_steps: isize,
    /// The first `info` match that the current search of the messages has skipped.
    first_skipped: Option<usize>,
}

impl Round {
    /// Has no effect once the round has started.
    pub(super) fn start_at(&mut self, idx: usize) {
        self.origin.get_or_insert(idx);
    }

    /// Returns the origin if `idx` is the first row again.
    pub(super) fn visit_row(&mut self, idx: usize) -> Option<usize> {
        let origin = self.origin?;
        match &mut self.rows {
            Some((first, _)) if *first == idx => return Some(origin),
            Some((_, last)) => *last = idx,
            None => self.rows = Some((idx, idx)),
        }
        None
    }

    pub(super) fn visit_message(&mut self, step: Step) {
        self.n_message_steps += if step == Step::Forward { 1 } else { -1 };
        self.first_skipped = None;
    }

    /// Notes a match in `info` alone, whose row has been visited. Returns false if the search of the
    /// messages has come full circle without any other.
    pub(in crate::tui) fn skip_info_match(&mut self, idx: usize) -> bool {
        if self.first_skipped == Some(idx) {
            return false;
        }
        self.first_skipped.get_or_insert(idx);
        true
    }

    pub(in crate::tui) fn first_row(&self) -> Option<usize> {
        self.rows.map(|(first, _)| first)
    }

    /// The last row, if it is the match before the current one.
    pub(in crate::tui) fn row_before(&self) -> Option<usize> {
        let (_, last) = self.rows?;
        (self.n_message_steps == 1).then_some(last)
    }
}
