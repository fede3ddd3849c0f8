//! Counts the problems in the headers and checksums of batches.

use crate::{
    decode::log,
    event::{Descend, Node, Problem, Role, Severity, Shape, Sink, Value},
    wire::{BufferId, Span},
};

/// Number of problems in these batches, not counting those inside records.
pub(super) fn n_problems(bytes: &[u8]) -> u32 {
    let mut count = ProblemCounter::default();
    log(bytes, &mut count);
    count.problems
}

/// A sink that counts problems and skips records.
#[derive(Debug, Default)]
struct ProblemCounter {
    problems: u32,
}

impl Sink for ProblemCounter {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        match (node.role, node.shape) {
            (Role::Compressed, _) | (_, Shape::Array { of: "Record", .. }) => Descend::Skip,
            _ => Descend::Into,
        }
    }

    fn value(&mut self, _: &Node, _: Value<'_>, _: Span) {}

    fn leave(&mut self, _: usize) {}

    fn wants_content(&self) -> bool {
        false
    }

    fn problem(&mut self, problem: Problem) {
        self.problems += u32::from(problem.severity > Severity::Note);
    }
}
