//! Tells a message's problems apart by their cause: a broker's rules, a diagnosed mistake, or
//! neither.

use std::{cmp::Reverse, collections::HashSet};

use super::{NodeProblem, Tree};
use crate::protocol::decode::Confidence;
use crate::protocol::event::{Code, Problem, Severity};
use crate::protocol::wire::{BufferId, Span};

/// Indices into the problems of a tree, in order.
#[derive(Clone, Debug, Default)]
pub(super) struct Causes {
    /// The well-formed fields because of which a broker would reject the request.
    pub rejections: Vec<usize>,
    /// The problems that merely follow from the diagnosis.
    pub consequences: Vec<usize>,
    /// Whether the broker is known to have accepted the request.
    pub is_accepted: bool,
}

impl Causes {
    /// Renumbers the problems after one has been inserted at `inserted_idx`.
    pub(super) fn make_room_at(&mut self, inserted_idx: usize) {
        let idxs = self.rejections.iter_mut().chain(&mut self.consequences);
        idxs.filter(|idx| **idx >= inserted_idx).for_each(|idx| *idx += 1);
    }
}

/// Bytes that the capture lacks are no fault of the message.
#[cfg(feature = "application")]
fn is_error(problem: &Problem) -> bool {
    problem.severity == Severity::Error && problem.code != Code::Gap
}

impl Tree {
    /// The most likely diagnosis or else the first error. A wrong checksum comes last, because it
    /// does not say which byte is wrong.
    #[cfg(feature = "application")]
    pub(crate) fn root_cause(&self) -> Option<&NodeProblem> {
        let mut problems = self.independent_problems().map(|(_, found)| found);
        let diagnosis = problems.find(|found| found.problem.code == Code::Diagnosis);
        let errors = self.problems().iter().filter(|found| is_error(&found.problem));
        diagnosis.or_else(|| errors.min_by_key(|found| found.problem.code == Code::Checksum))
    }

    /// Each fault of the diagnosis and each error that it leaves, or else the root cause.
    #[cfg(feature = "application")]
    pub(crate) fn root_causes(&self) -> Vec<&Problem> {
        let problems = || self.independent_problems().map(|(_, found)| &found.problem);
        let mut causes = Vec::from_iter(problems().filter(|it| it.code == Code::Diagnosis));
        if causes.is_empty() {
            causes.extend(self.root_cause().map(|found| &found.problem));
        } else if self.is_recovered() {
            causes.extend(problems().filter(|it| it.code != Code::Diagnosis && is_error(it)));
        }
        causes
    }

    /// The problems without those of well-formed fields that a broker would reject.
    pub(crate) fn decoding_problems(&self) -> impl Iterator<Item = &NodeProblem> {
        self.problems_except(&self.causes.rejections).map(|(_, found)| found)
    }

    /// The first reason for which a broker would reject the request.
    pub(super) fn first_rejection(&self) -> Option<&Problem> {
        Some(&self.problems.get(*self.causes.rejections.first()?)?.problem)
    }

    /// Turns the rejections into notes, because the broker is known to have accepted the request.
    pub(crate) fn set_accepted(&mut self) {
        self.causes.is_accepted = true;
        for idx in std::mem::take(&mut self.causes.rejections) {
            if let Some(found) = self.problems.get_mut(idx) {
                found.problem.set_accepted();
            }
        }
    }

    /// The problems that do not merely follow from the diagnosis, with their indices.
    pub(crate) fn independent_problems(&self) -> impl Iterator<Item = (usize, &NodeProblem)> {
        self.problems_except(self.folded()).filter(|(_, it)| !self.is_other_reading(&it.problem))
    }

    /// The problems that are summarised as consequences of the diagnosis, if it is confident.
    fn folded(&self) -> &[usize] {
        match self.confidence() {
            Some(Confidence::High) if !self.choice.shows_strict => &self.causes.consequences,
            _ => &[],
        }
    }

    /// Sums up the other problems, as in `error [short] and 6 more follow from the diagnosis`, and
    /// gives their highest severity.
    pub(crate) fn consequences(&self) -> Option<(Severity, String)> {
        let problems = self.folded().iter().filter_map(|&idx| self.problems.get(idx));
        let first = &problems.min_by_key(|found| Reverse(found.problem.severity))?.problem;
        let rest = match self.folded().len() - 1 {
            0 => "follows".to_owned(),
            n_more => format!("and {n_more} more follow"),
        };
        let (severity, code) = (first.severity.name(), first.code.name());
        Some((first.severity, format!("{severity} [{code}] {rest} from the diagnosis")))
    }

    /// Attributes to the diagnosis the problems that are gone in `repaired`, the result of its fix.
    pub(crate) fn attribute_by_repair(&mut self, repaired: &[Tree]) {
        let identity = |tree: &Tree, found: &NodeProblem| {
            (found.problem.code, found.problem.severity, tree.problem_path(found))
        };
        let remaining: HashSet<_> = repaired
            .iter()
            .flat_map(|tree| tree.problems.iter().map(move |found| identity(tree, found)))
            .collect();
        self.attribute(|tree, found| !remaining.contains(&identity(tree, found)));
    }

    /// Attributes to a diagnosis without a fix the problems from its `span` on. A checksum is wrong
    /// or right whatever the bytes mean.
    pub(crate) fn attribute_by_position(&mut self, span: Span) {
        self.attribute(|_, NodeProblem { problem, .. }| {
            problem.severity > Severity::Note
                && problem.span.buffer == BufferId::FRAME
                && problem.span.end() >= span.at
                && problem.code != Code::Checksum
        });
    }

    fn attribute(&mut self, follows: impl Fn(&Tree, &NodeProblem) -> bool) {
        let is_fault = |problem: &Problem| !matches!(problem.code, Code::Diagnosis | Code::Gap);
        let problems = self.problems.iter().enumerate();
        let following =
            problems.filter(|(_, found)| is_fault(&found.problem) && follows(self, found));
        self.causes.consequences = following.map(|(idx, _)| idx).collect();
    }

    fn problems_except(&self, excluded: &[usize]) -> impl Iterator<Item = (usize, &NodeProblem)> {
        self.problems.iter().enumerate().filter(|(idx, _)| excluded.binary_search(idx).is_err())
    }
}
