//! One field of a message as text, with as much of the tree and the grid as is needed to read it.

use std::{
    fmt::{self, Write},
    iter,
};

use super::{
    BYTES_PER_ROW, Rows, buffer_title, grid::partial_grid, object_tree::tree_rows,
    problems::fitted_problems,
};
use crate::analysis::model::{Truncation, Wording};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::text::Palette;

/// A tree of up to this many nodes is shown whole.
const WHOLE_TREE_ROWS: usize = 60;

/// The nodes that are shown of a field that is a struct or an array.
const MAX_INNER_ROWS: usize = 24;

/// The grid has this many bytes on each side of the field, rounded to whole rows.
const MARGIN_BYTES: usize = 4 * BYTES_PER_ROW;

const MAX_GRID_BYTES: usize = 32 * BYTES_PER_ROW;

/// A field, the structs around it with their plain values, and the bytes around it.
pub(in crate::output::render) struct FieldContext<'t> {
    tree: &'t Tree,
    field: NodeId,
    rows: Rows<'t>,
}

impl<'t> FieldContext<'t> {
    pub(in crate::output::render) fn new(tree: &'t Tree, field: NodeId) -> FieldContext<'t> {
        let max_rows = if tree.len() <= WHOLE_TREE_ROWS { WHOLE_TREE_ROWS } else { 0 };
        let inner = tree.descendants(field).take(MAX_INNER_ROWS);
        let cited = Vec::from_iter(iter::once(field).chain(inner));
        FieldContext { tree, field, rows: Rows::select(tree, max_rows, &cited) }
    }

    pub(in crate::output::render) fn tree(&self, out: &mut impl Write) -> fmt::Result {
        tree_rows(out, self.tree, &self.rows, Wording::Counted, Truncation::Short, Palette::Plain)?;
        self.rows.omitted().map_or(Ok(()), |more| writeln!(out, "... {more}"))
    }

    /// Writes the problems of the nodes that have a row.
    pub(in crate::output::render) fn problems(&self, out: &mut impl Write) -> fmt::Result {
        let problems = self.tree.independent_problems().map(|(_, found)| found);
        let shown = problems.filter(|found| self.rows.has(found.node));
        fitted_problems(out, self.tree, shown, None, Palette::Plain, |_| None)
    }

    pub(in crate::output::render) fn grid(&self, out: &mut impl Write) -> fmt::Result {
        let span = self.tree.span(self.field);
        let start = span.at.saturating_sub(MARGIN_BYTES) / BYTES_PER_ROW * BYTES_PER_ROW;
        let end = (span.end() + MARGIN_BYTES).next_multiple_of(BYTES_PER_ROW);
        if let Some(title) = buffer_title(self.tree, span.buffer) {
            writeln!(out, "{title}")?;
        }
        let bytes = start..end.min(start + MAX_GRID_BYTES);
        partial_grid(out, self.tree, span.buffer, bytes, Truncation::Short, Palette::Plain)
    }
}
