//! Finds the tree and grid rows that the scrollbars mark for problems and search matches.

use super::open::open_message::OpenMessage;
use crate::message::tree::NodeId;
use crate::protocol::event::{Code, Problem, Severity};
use crate::protocol::wire::Span;

/// Maximum number of marks of each kind looked up per frame; a scrollbar cannot show more.
const MAX_MARKS: usize = 1_000;

/// Sorted, distinct row numbers to mark.
pub(super) struct ScrollMarks {
    pub problems: Vec<usize>,
    pub matches: Vec<usize>,
}

impl ScrollMarks {
    /// Marks for the tree. A hidden node marks its nearest visible ancestor.
    pub(super) fn for_tree(message: &OpenMessage) -> ScrollMarks {
        ScrollMarks::collect(message, |span, node| {
            let node = node.or_else(|| message.leaves.at(&message.tree, span.buffer, span.at));
            let node = node.or_else(|| Some(message.tree.batch_at(span)?.node));
            Some(message.folding.row_of(&message.tree, node.unwrap_or(NodeId::ROOT)))
        })
    }

    /// Marks for a grid with `per_row` bytes in each row.
    pub(super) fn for_grid(message: &OpenMessage, per_row: usize) -> ScrollMarks {
        let buffer = message.buffer();
        ScrollMarks::collect(message, |span, _| {
            (span.buffer == buffer).then(|| span.at / per_row.max(1))
        })
    }

    fn collect(
        message: &OpenMessage,
        row_of: impl Fn(Span, Option<NodeId>) -> Option<usize>,
    ) -> ScrollMarks {
        let problems = message.tree.problems().iter();
        // A full fetch ends each partition with a partial batch.
        let is_usual =
            |it: &Problem| (it.severity, it.code) == (Severity::Note, Code::PartialBatch);
        let problems = problems.filter(|found| !is_usual(&found.problem)).take(MAX_MARKS);
        let problems = problems.map(|found| (found.problem.span, message.node_of(found)));
        let faults = message.tree.faults().iter().take(MAX_MARKS);
        let problems = problems.chain(faults.map(|(id, fault)| (fault.span, *id)));
        let spans = message.matches.as_ref().map_or(&[][..], |(_, spans)| spans);
        // Sample the matches evenly, so that marks appear throughout the message.
        let sample = spans.iter().step_by(spans.len() / MAX_MARKS + 1);
        ScrollMarks {
            problems: sorted(problems.filter_map(|(span, id)| row_of(span, Some(id)))),
            matches: sorted(sample.filter_map(|&span| row_of(span, None))),
        }
    }
}

fn sorted(rows: impl Iterator<Item = usize>) -> Vec<usize> {
    let mut rows: Vec<usize> = rows.collect();
    rows.sort_unstable();
    rows.dedup();
    rows
}
