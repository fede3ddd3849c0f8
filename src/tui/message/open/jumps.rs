//! Moves the cursor of a message to its problems, error codes and search matches.

use std::collections::HashSet;

use super::{error_codes::main_error, open_message::OpenMessage};

use crate::message::tree::{NodeId, NodeProblem};
use crate::protocol::event::{Role, Shape};
use crate::protocol::wire::BufferId;
use crate::tui::{Pattern, Step};

/// A place that `e` visits. Stops are ordered as the rows are.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Stop {
    node: NodeId,
    byte: usize,
    /// The index of the problem; `None` for an error code, or a further row of a repeated fault.
    problem: Option<usize>,
}

impl OpenMessage {
    /// Selects the next problem, fault or error code from the cursor. Returns false if there is none.
    pub(crate) fn select_next_problem(&mut self, step: Step) -> bool {
        if self.is_at_start && step == Step::Forward {
            return self.select_first_problem(step);
        }
        let problem = self.current_problem().and(self.problem);
        let here = Stop { node: self.selected(), byte: self.byte, problem };
        self.select_stop(step, &|&stop| match step {
            Step::Forward => stop > here,
            Step::Back => stop < here,
        })
    }

    /// Like [`Self::select_next_problem`], from the start or the end of the message.
    pub(crate) fn select_first_problem(&mut self, step: Step) -> bool {
        self.select_stop(step, &|_| true)
    }

    fn select_stop(&mut self, step: Step, is_ahead: &dyn Fn(&Stop) -> bool) -> bool {
        let ahead = self.stops().into_iter().filter(is_ahead);
        let nearest = match step {
            Step::Forward => ahead.min(),
            Step::Back => ahead.max(),
        };
        if let Some(Stop { node, .. }) = nearest
            && let Some(ids) = self.open_batches(&[node])
        {
            let (batch, end) = (ids.of(node), self.tree.after(ids.of(node)));
            return self
                .select_stop(step, &|it| it.node >= batch && end.is_none_or(|end| it.node < end));
        }
        if let Some(stop) = nearest {
            self.select_centred(stop.node);
            (self.byte, self.problem) = (stop.byte, stop.problem);
        }
        nearest.is_some()
    }

    /// Problems that follow from the diagnosis, and error codes that may be misread, are no stops.
    fn stops(&self) -> Vec<Stop> {
        let mut stops = Vec::from_iter(self.tree.independent_problems().map(|(idx, found)| {
            let (node, byte) = self.place_of(found);
            Stop { node, byte, problem: Some(idx) }
        }));
        let taken: HashSet<NodeId> = stops.iter().map(|stop| stop.node).collect();
        let errors = self.leaves.errors_in(&self.tree, NodeId::ROOT).iter();
        let others = errors.filter(|&&id| !self.is_doubtful(id)).chain(&self.faults.rows);
        for &node in others.filter(|id| !taken.contains(id)) {
            stops.push(Stop { node, byte: self.tree.span(node).at, problem: None });
        }
        stops
    }

    /// The positions of the tree cursor and the grid cursor on a problem.
    pub(super) fn place_of(&self, found: &NodeProblem) -> (NodeId, usize) {
        let span = found.problem.span;
        let last = self.tree.buffer_len(span.buffer).saturating_sub(1);
        let node = self.node_of(found);
        let mut enclosing = std::iter::once(node).chain(self.tree.ancestors(node));
        let listed = enclosing.find(|&id| self.folding.is_listed(&self.tree, id));
        (listed.unwrap_or(node), span.at.min(last))
    }

    /// Selects the bytes at fault, or else the first error code, or else the first problem.
    pub(crate) fn select_worst(&mut self) {
        self.problem = None;
        if !self.select_blamed() && !self.select_first_error() {
            self.select_first_problem(Step::Forward);
        }
    }

    /// Selects the bytes at fault in a malformed message, or else its main error code, or else the
    /// root.
    pub(crate) fn select_blamed_or_root(&mut self) {
        if self.select_blamed() {
            return;
        }
        if let Some(error) = main_error(&self.tree) {
            self.offer(error.id);
        } else if !self.select_first_error() {
            self.start_at(NodeId::ROOT);
            self.hscroll = 0;
        }
    }

    /// Selects the bytes at fault without making them the selection of later messages. Returns
    /// false if the message is not malformed.
    pub(in crate::tui::message) fn select_blamed(&mut self) -> bool {
        let Some(cause) = self.tree.root_cause() else {
            return false;
        };
        let (id, byte) = self.place_of(cause);
        self.problem = self.tree.problems().iter().position(|it| std::ptr::eq(it, cause));
        self.offer(id);
        self.byte = byte;
        true
    }

    /// Selects the first non-zero error code without making it the selection of later messages.
    /// Returns false if there is none.
    pub(in crate::tui::message) fn select_first_error(&mut self) -> bool {
        let Some(&id) = self.leaves.errors_in(&self.tree, NodeId::ROOT).first() else {
            return false;
        };
        self.offer(id);
        true
    }

    /// Finds the first topic or partition of the body, which [`Self::start_at_subject`] selects.
    pub(in crate::tui::message) fn find_subject(&mut self) {
        let tree = &self.tree;
        let is_embedded = |id| {
            let mut outer = tree.ancestors(id).filter_map(|outer| tree.node(outer));
            outer.any(|node| matches!(node.shape, Shape::Content { .. }))
        };
        let mut fields = self.body().into_iter().flat_map(|body| tree.descendants(body));
        let name = fields.find(|&id| {
            let role = tree.node(id).map(|node| node.role);
            matches!(role, Some(Role::TopicName | Role::TopicId | Role::Partition))
                && tree.value(id).is_some()
                && !is_embedded(id)
        });
        let is_element = |id: &NodeId| tree.node(*id).is_some_and(|node| node.index.is_some());
        self.subject = name.and_then(|name| tree.parent(name).filter(is_element).or(Some(name)));
    }

    /// Moves a cursor that is still at the start to the subject, unless the whole body fits in
    /// `height` rows. The folds stay as they are.
    pub(in crate::tui::message) fn start_at_subject(&mut self, height: usize) {
        let is_needed = self.is_at_start && self.rows().len() - self.cursor > height && height > 0;
        if let Some(subject) = self.subject.take_if(|_| is_needed) {
            let n_before = self.rows().partition_point(|&id| id <= subject);
            self.select_row(n_before.saturating_sub(1));
            (self.is_at_start, self.placed) = (true, self.selected());
        }
    }

    /// Selects a byte of the frame, or of the decompressed buffer that the user has moved into.
    pub(crate) fn select_offset(&mut self, at: usize) -> Result<(), String> {
        let (noun, len) = if self.is_at_start || self.buffer() == BufferId::FRAME {
            ("message", self.frame_len())
        } else {
            ("decompressed data", self.buffer_len())
        };
        if at >= len {
            return Err(format!("offset {at} is beyond the end of the {noun} ({len} bytes)"));
        }
        if self.is_at_start {
            self.select(NodeId::ROOT);
        }
        self.select_byte(at);
        self.follows_byte = false;
        Ok(())
    }

    /// Selects and centres a field that the user did not ask for.
    fn offer(&mut self, id: NodeId) {
        self.select_centred(id);
        self.placed = id;
        self.offered = Some(id);
        self.hscroll = 0;
    }

    /// Selects the next or previous match of `pattern`, wrapping around. Returns its one-based
    /// number and the number of matches.
    pub(crate) fn select_match(&mut self, pattern: &Pattern, step: Step) -> Option<(usize, usize)> {
        let (spans, cursor) = (pattern.find_all(&self.tree), self.cursor_address());
        let cursor = (cursor.buffer, cursor.at);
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
