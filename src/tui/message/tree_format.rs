//! The format of a tree pane: where its columns start, and how wide its branches are.
//!
//! Invariant: the format depends on the pane's width and the configured columns alone, so nothing
//! moves when the message, the focus or the selection changes.

use std::ops::Range;

use super::tree_options::TreeColumn;

/// Spaces between two cells of a row.
pub(super) const GAP: usize = 2;

/// The documented format has this width in a terminal of 120 columns, without the scrollbar.
const DOCUMENTED_WIDTH: usize = 118;

/// The cells of the name, type and value together in the documented format.
const DOCUMENTED_FIELD_WIDTH: usize = 79;

/// The most that the name, type and value get. A wider pane only has longer descriptions.
const MAX_FIELD_WIDTH: usize = 140;

/// Below these widths, a pane has no descriptions, no types, and no offsets and sizes.
const MIN_WIDTH_FOR_DESCRIPTIONS: usize = 110;
const MIN_WIDTH_FOR_TYPES: usize = 70;
const MIN_WIDTH_FOR_PLACES: usize = 42;

/// Room for `[1:0x0000, 100B]` at the end of a row, where it cannot overflow to the right.
const LAST_PLACE_WIDTH: usize = 16;

/// The format of all rows of one pane.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct TreeFormat {
    /// The columns from left to right, each with its cells. [`GAP`] cells are free between them.
    pub columns: Vec<(TreeColumn, Range<usize>)>,
    /// Whether the pane is too narrow for the documented format. It then has two cells for each
    /// level of indentation instead of four, and strings lack the note on their length prefix.
    pub is_narrow: bool,
}

impl TreeFormat {
    /// The format for `width` cells, with those of the `wanted` columns that fit.
    pub(super) fn new(wanted: &[TreeColumn], width: usize) -> TreeFormat {
        let mut columns = wanted.to_vec();
        columns.retain(|&column| width >= min_width(column));
        let has = |column| columns.contains(&column);

        // These widths include the gap after the column, which the last column does not need.
        let total = width + GAP;
        let surplus = width.saturating_sub(DOCUMENTED_WIDTH);
        let place = match (has(TreeColumn::Place), has(TreeColumn::Meaning)) {
            (false, _) => 0,
            (true, false) => LAST_PLACE_WIDTH + GAP,
            (true, true) => (15 + surplus / 20).min(20),
        };
        let field = match has(TreeColumn::Meaning) {
            true => (DOCUMENTED_FIELD_WIDTH + surplus * 3 / 5).min(MAX_FIELD_WIDTH),
            false => total - place,
        };
        let ty = if has(TreeColumn::Type) { field * 2 / 9 } else { 0 };
        let name = match (has(TreeColumn::Name), has(TreeColumn::Value)) {
            (false, _) => 0,
            (true, false) => field - ty,
            (true, true) => (field * 3 / 8 + 4).min(field),
        };
        let value = if has(TreeColumn::Value) { field.saturating_sub(name + ty) } else { 0 };

        let mut x = 0;
        let mut next_cells = |column| {
            let start = x;
            x += match column {
                TreeColumn::Name => name,
                TreeColumn::Type => ty,
                TreeColumn::Value => value,
                TreeColumn::Place => place,
                TreeColumn::Meaning => total.saturating_sub(name + ty + value + place),
            };
            start..x.saturating_sub(GAP).max(start)
        };
        TreeFormat {
            columns: columns.iter().map(|&column| (column, next_cells(column))).collect(),
            is_narrow: field < DOCUMENTED_FIELD_WIDTH,
        }
    }

    /// The cells of one level of indentation.
    pub(super) fn level_width(&self) -> usize {
        if self.is_narrow { 2 } else { 4 }
    }

    /// The cells of `column`, if the pane has it.
    pub(super) fn cells(&self, column: TreeColumn) -> Option<Range<usize>> {
        let (_, cells) = self.columns.iter().find(|(shown, _)| *shown == column)?;
        Some(cells.clone())
    }
}

fn min_width(column: TreeColumn) -> usize {
    match column {
        TreeColumn::Name | TreeColumn::Value => 0,
        TreeColumn::Place => MIN_WIDTH_FOR_PLACES,
        TreeColumn::Type => MIN_WIDTH_FOR_TYPES,
        TreeColumn::Meaning => MIN_WIDTH_FOR_DESCRIPTIONS,
    }
}
