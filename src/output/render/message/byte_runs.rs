//! Splits a buffer into grid rows of byte runs, for HTML and SVG. A run is a sequence of adjacent
//! bytes in one row with the same node, section, problem severity and underline.
//!
//! Invariant: the runs and gaps cover the displayed bytes exactly once.

use std::collections::BTreeSet;

use super::{
    grid::{BYTES_PER_ROW, MIN_COLLAPSED_GAP},
    grid_byte::GridByte,
};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Section, Severity};
use crate::protocol::wire::{BufferId, Span};

/// Stands between two bytes, like a proofreader's caret.
const MISSING_BYTES: char = '^';

/// A row of a grid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::output::render) enum GridRow {
    /// Up to sixteen bytes starting at `at`.
    /// `after` is a caret if bytes are missing at the end of the buffer, and else a space.
    Bytes { at: usize, runs: Vec<ByteRun>, after: char },
    /// `len` bytes that were not captured.
    Gap { at: usize, len: usize },
}

/// Adjacent bytes that are styled alike.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::output::render) struct ByteRun {
    /// The innermost node that contains the bytes.
    pub(in crate::output::render) node: NodeId,
    pub(in crate::output::render) section: Section,
    /// The worst severity among the problems that cover the bytes.
    pub(in crate::output::render) problem: Option<Severity>,
    pub(in crate::output::render) is_commented: bool,
    /// The bytes as space-separated hex.
    pub(in crate::output::render) hex: String,
    /// The bytes as ASCII.
    pub(in crate::output::render) text: String,
    pub(in crate::output::render) len: usize,
    /// What precedes the run in the hex column: a space, or a caret where bytes are missing.
    pub(in crate::output::render) before: char,
}

/// The attributes that all bytes of a run share.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct ByteStyle {
    node: Option<NodeId>,
    section: Section,
    problem: Option<Severity>,
    is_commented: bool,
}

/// The rows of the first `max_bytes` bytes of a buffer.
pub(in crate::output::render) fn grid_rows(
    tree: &Tree,
    buffer: BufferId,
    max_bytes: usize,
) -> Vec<GridRow> {
    let len = tree.buffer_len(buffer);
    let spans = tree.faults().iter().map(|(_, fault)| fault.span);
    let missing = spans.filter(|span| span.buffer == buffer && span.len == 0);
    let missing = BTreeSet::from_iter(missing.map(|span| span.at));
    let separator = |at: usize| if missing.contains(&at) { MISSING_BYTES } else { ' ' };
    let end = len.min(max_bytes);
    let styles = styles(tree, buffer, end);
    let mut rows = Vec::new();
    let mut shown_from = 0;
    for at in (0..end).step_by(BYTES_PER_ROW) {
        if at < shown_from {
            continue;
        }
        if let Some(gap) = tree.gap_at(buffer, at)
            && gap.end().min(end) - at >= MIN_COLLAPSED_GAP
        {
            let n_rows = (gap.end().min(end) - at) / BYTES_PER_ROW;
            let len = n_rows * BYTES_PER_ROW;
            shown_from = at + len;
            rows.push(GridRow::Gap { at, len });
            continue;
        }
        let chunk = GridByte::all_in(tree, Span::new(buffer, at, end.min(at + BYTES_PER_ROW)));
        let mut runs: Vec<ByteRun> = Vec::new();
        let mut last = None;
        for (byte_at, (byte, style)) in (at..).zip(chunk.iter().zip(styles.iter().skip(at))) {
            let (hex, text) = (byte.to_string(), byte.ascii());
            match runs.last_mut() {
                Some(run) if last == Some(style) && !missing.contains(&byte_at) => {
                    run.hex.push(' ');
                    run.hex.push_str(&hex);
                    run.text.push(text);
                    run.len += 1;
                }
                _ => runs.push(ByteRun {
                    node: style.node.unwrap_or(NodeId::ROOT),
                    section: style.section,
                    problem: style.problem,
                    is_commented: style.is_commented,
                    hex,
                    text: text.into(),
                    len: 1,
                    before: separator(byte_at),
                }),
            }
            last = Some(style);
        }
        let after = if at + chunk.len() == len { separator(len) } else { ' ' };
        rows.push(GridRow::Bytes { at, runs, after });
    }
    rows
}

fn styles(tree: &Tree, buffer: BufferId, len: usize) -> Vec<ByteStyle> {
    let mut styles = vec![ByteStyle::default(); len];
    for id in tree.nodes_in(buffer) {
        let span = tree.span(id);
        let (Some(node), Some(run)) =
            (tree.node(id), styles.get_mut(span.at.min(len)..span.end().min(len)))
        else {
            continue;
        };
        // Children follow their parents, so the innermost node wins.
        run.fill(ByteStyle { node: Some(id), section: node.section, ..ByteStyle::default() });
    }
    let is_commented = tree.commented_bytes(buffer);
    styles.iter_mut().enumerate().for_each(|(at, style)| style.is_commented = is_commented(at));
    let problems = tree.problems().iter().map(|found| (found.problem.span, found.problem.severity));
    let faults = tree.faults().iter().map(|(_, fault)| (fault.span, tree.fault_severity()));
    for (span, severity) in problems.chain(faults) {
        if span.buffer != buffer || span.len == 0 || covers_buffer(tree, buffer, span.len) {
            continue;
        }
        let run = styles.get_mut(span.at.min(len)..span.end().min(len));
        for style in run.unwrap_or_default() {
            style.problem = style.problem.max(Some(severity));
        }
    }
    styles
}

/// Whether a problem covers the whole buffer, in which case highlighting it would not help.
fn covers_buffer(tree: &Tree, buffer: BufferId, len: usize) -> bool {
    len >= tree.buffer_len(buffer)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::tree::Builder;
    use crate::protocol::decode::{Framing, request};
    use crate::protocol::event::{Code, FieldRef, Problem};
    use crate::protocol::schema::Catalogue;

    fn heartbeat() -> Tree {
        let bytes = [0, 0, 0, 19, 0, 12, 0, 4, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1, 0, 0];
        let (tree, _) = Builder::build(bytes.to_vec(), |bytes, sink| {
            request(Catalogue::current(), Framing::Sized, bytes, sink)
        });
        tree
    }

    fn lens(rows: &[GridRow]) -> Vec<Vec<usize>> {
        let runs = rows.iter().map(|row| match row {
            GridRow::Bytes { runs, .. } => runs.iter().map(|run| run.len).collect(),
            GridRow::Gap { len, .. } => vec![*len],
        });
        runs.collect()
    }

    #[test]
    fn runs_end_at_field_and_row_boundaries() {
        let rows = grid_rows(&heartbeat(), BufferId::FRAME, usize::MAX);
        assert_eq!(lens(&rows), [vec![4, 2, 2, 4, 2, 1, 1], vec![4, 1, 1, 1]]);
        let GridRow::Bytes { runs, .. } = &rows[0] else {
            panic!("{rows:?}");
        };
        assert_eq!((runs[0].hex.as_str(), runs[0].text.as_str()), ("00 00 00 13", "...."));
    }

    #[test]
    fn problems_mark_only_their_own_bytes() {
        let mut tree = heartbeat();
        tree.add_problem(Problem {
            severity: Severity::Error,
            code: Code::Short,
            span: Span::new(BufferId::FRAME, 17, 19),
            place: FieldRef::Here,
            message: String::new(),
        });
        let rows = grid_rows(&tree, BufferId::FRAME, 19);
        assert_eq!(lens(&rows)[1], [1, 2]);
        let GridRow::Bytes { runs, .. } = &rows[1] else {
            panic!("{rows:?}");
        };
        assert_eq!(runs[1].problem, Some(Severity::Error));
    }
}
