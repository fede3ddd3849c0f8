//! Moves the cursor of a message to its problems, error codes and search matches.

use super::open_message::OpenMessage;
use crate::message::tree::NodeId;
use crate::tui::{Pattern, Step};

impl OpenMessage {
    /// Selects the next or previous problem in detection order, wrapping around. Those that follow
    /// from the diagnosis are skipped. Returns false if there are none.
    pub(crate) fn select_problem(&mut self, step: Step) -> bool {
        let all = Vec::from_iter(self.tree.independent_problems().map(|(idx, _)| idx));
        let current = self.problem;
        let next = match step {
            Step::Forward => all.iter().find(|&&idx| Some(idx) > current).or(all.first()),
            Step::Back => all.iter().rfind(|&&idx| Some(idx) < current).or(all.last()),
        };
        let Some(&idx) = next else {
            return false;
        };
        self.problem = Some(idx);
        if let Some(found) = self.tree.problems().get(idx) {
            let span = found.problem.span;
            let node = self.leaves.at(&self.tree, span.buffer, span.at);
            let node = node.unwrap_or(found.node);
            self.select(node);
            (self.byte, self.is_centring) = (span.at, true);
        }
        true
    }

    /// Selects the bytes at fault, or else the first error code, or else the first problem.
    pub(crate) fn select_worst(&mut self) {
        self.problem = None;
        if !self.select_blamed() && !self.select_first_error() {
            self.select_problem(Step::Forward);
        }
    }

    /// Selects the bytes at fault in a malformed message, and the root of any other.
    pub(crate) fn select_blamed_or_root(&mut self) {
        if !self.select_blamed() {
            self.start_at(NodeId::ROOT);
            self.hscroll = 0;
        }
    }

    /// Selects the bytes at fault without making them the selection of later messages. Returns
    /// false if the message is not malformed.
    pub(super) fn select_blamed(&mut self) -> bool {
        let Some((id, at)) = self.blame.as_ref().map(|blame| (blame.node, blame.span.at)) else {
            return false;
        };
        self.offer(id);
        self.is_on_missing_row = self.missing_row_after(self.selected()).is_some();
        self.byte = at.min(self.bytes().len().saturating_sub(1));
        true
    }

    /// Selects the next or previous non-zero error code, wrapping around. Returns false if there
    /// are none.
    pub(crate) fn select_error(&mut self, step: Step) -> bool {
        let errors = self.leaves.errors_in(&self.tree, NodeId::ROOT);
        let current = self.selected();
        let next = match step {
            Step::Forward => errors.iter().find(|&&id| id > current).or(errors.first()),
            Step::Back => errors.iter().rfind(|&&id| id < current).or(errors.last()),
        };
        let Some(&id) = next else {
            return false;
        };
        self.select_centred(id);
        true
    }

    /// Selects the first non-zero error code without making it the selection of later messages.
    /// Returns false if there is none.
    pub(super) fn select_first_error(&mut self) -> bool {
        let Some(&id) = self.leaves.errors_in(&self.tree, NodeId::ROOT).first() else {
            return false;
        };
        self.offer(id);
        true
    }

    /// Selects and centres a field that the user did not ask for.
    fn offer(&mut self, id: NodeId) {
        self.select_centred(id);
        self.placed = id;
        self.offered_error = Some(id);
        self.hscroll = 0;
    }

    /// Selects the next or previous match of `pattern`, wrapping around. Returns its one-based
    /// number and the number of matches.
    pub(crate) fn select_match(&mut self, pattern: &Pattern, step: Step) -> Option<(usize, usize)> {
        let (spans, cursor) = (pattern.find_all(&self.tree), (self.buffer(), self.byte));
        let mut starts = spans.iter().map(|span| (span.buffer, span.at));
        let nth = match step {
            Step::Forward => starts.position(|start| start > cursor).unwrap_or(0),
            Step::Back => {
                starts.rposition(|start| start < cursor).or(spans.len().checked_sub(1))?
            }
        };
        let (span, len) = (*spans.get(nth)?, spans.len());
        self.select_in(span.buffer, span.at);
        self.set_matches(pattern.clone(), spans);
        Some((nth + 1, len))
    }

    pub(crate) fn select_centred(&mut self, id: NodeId) {
        self.select(id);
        self.is_centring = true;
    }
}
