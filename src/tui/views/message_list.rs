//! The numbered messages that `:12`, `:diff 3 4`, a search and the header refer to: the exchanges or
//! batches of the input, or the pasted messages while those are listed.

use super::{ListView, Response};
use crate::tui::{
    Effect, PastedHit, Pattern, Skipped, Step, comparison::Operand, pastes::Pastes, shared::Shared,
};

/// A list whose selected message the tree and the grid show, even while another view covers it.
pub(crate) trait MessageList {
    /// What one of its rows is, and what several are.
    fn nouns(&self, shared: &Shared) -> (&'static str, &'static str);

    fn len(&self, shared: &Shared) -> usize;

    /// The label of the first tab, unless that lists exchanges.
    fn tab_label(&self, shared: &Shared) -> Option<&'static str>;

    /// What the header says in place of the traffic of the input.
    fn summary(&self) -> Option<String> {
        None
    }

    /// Its messages, unless they belong to the input.
    fn pastes(&self) -> Option<&Pastes> {
        None
    }

    fn select(&mut self, idx: usize, shared: &mut Shared) -> Response;

    /// Two of its messages, for a comparison.
    fn operands(&mut self, indexes: [usize; 2], shared: &mut Shared) -> Option<[Operand; 2]>;

    /// Looks for the next match. `None` leaves that to the search of the input.
    fn search_next(&mut self, _: &Pattern, _: Step, _: &mut Shared) -> Option<Effect> {
        None
    }

    /// Shows what the task of [`Self::search_next`] has found.
    fn on_hit(&mut self, _: Result<PastedHit, Skipped>, _: &mut Shared) -> Effect {
        Effect::None
    }

    /// Takes note of edits to the open message, after every update.
    fn observe(&mut self, _: &Shared) {}

    /// Checks that it has a row `idx`.
    fn check_number(&self, idx: usize, shared: &Shared) -> Result<(), String> {
        let ((noun, nouns), len) = (self.nouns(shared), self.len(shared));
        if idx >= len {
            let n = idx + 1;
            return Err(format!("there is no {noun} {n}; {nouns} are numbered 1 to {len}"));
        }
        Ok(())
    }
}

impl MessageList for ListView {
    fn nouns(&self, shared: &Shared) -> (&'static str, &'static str) {
        (shared.list.unit.singular(), shared.list.unit.plural())
    }

    fn len(&self, shared: &Shared) -> usize {
        shared.status.len
    }

    fn tab_label(&self, shared: &Shared) -> Option<&'static str> {
        shared.list.has_batches().then_some("batches")
    }

    fn select(&mut self, idx: usize, _: &mut Shared) -> Response {
        Response::Exchange(idx)
    }

    fn operands(&mut self, indexes: [usize; 2], shared: &mut Shared) -> Option<[Operand; 2]> {
        let (noun, side) = (shared.list.unit.singular(), shared.listed_side());
        Some(indexes.map(|idx| Operand::captured(noun, (idx, side))))
    }
}
