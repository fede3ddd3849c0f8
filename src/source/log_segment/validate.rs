//! Counts the problems in the headers and checksums of batches.

use crate::protocol::decode::log;
use crate::protocol::event::{DynSink, Problem, ProblemSink, Role, Scope, Severity, Shape};

/// Number of problems in these batches, not counting those inside records.
pub(super) fn n_problems(bytes: &[u8]) -> u32 {
    let headers = Scope {
        enters: |node| {
            node.role != Role::Compressed
                && !matches!(node.shape, Shape::Array { of: "Record", .. })
        },
        has_content: false,
    };
    let mut n = 0;
    let mut count = |problem: Problem| n += u32::from(problem.severity > Severity::Note);
    log(bytes, &mut DynSink(&mut ProblemSink(headers, &mut count)));
    n
}
