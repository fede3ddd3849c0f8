//! Positions the name, type and value of one tree row.
//!
//! Each stays in its column if it fits. A longer one takes its neighbours' blank space, and only
//! then is anything cut. No row affects another.

use std::ops::Range;

use super::{tree_format::GAP, tree_options::TreeColumn};

/// While a row is too long, the next of these columns is cut, at most down to the given width.
/// `nullable_string` and `uvarint` are the longest and the usual type of a primitive.
const CUTS: [(TreeColumn, usize); 7] = [
    (TreeColumn::Type, "nullable_string".len()),
    (TreeColumn::Value, 16),
    (TreeColumn::Type, "uvarint".len()),
    (TreeColumn::Name, 14),
    (TreeColumn::Value, 0),
    (TreeColumn::Type, 0),
    (TreeColumn::Name, 0),
];

/// The text of one column in one row.
#[derive(Clone, Debug)]
pub(super) struct RowCell {
    pub column: TreeColumn,
    /// The cells of the column; after [`arrange`], those of the text.
    pub cells: Range<usize>,
    /// The width for which the neighbours move aside.
    pub needed: usize,
    /// The width that it takes if there is blank space to its left.
    pub wanted: usize,
}

/// Arranges the cells of adjacent columns within the space that these have together.
pub(super) fn arrange(row: &mut [RowCell]) {
    let (Some(first), Some(last)) = (row.first(), row.last()) else {
        return;
    };
    let space = first.cells.start..last.cells.end;
    cut_to_fit(row, space.len());

    let mut free_from = space.start;
    for cell in row.iter_mut() {
        let start = cell.cells.start;
        let right_aligned = cell.cells.end.saturating_sub(cell.needed);
        let x = match cell.column {
            // The types after long names line up with each other, at the end of their column.
            TreeColumn::Type if free_from > start => right_aligned,
            _ => right_aligned.min(start),
        };
        let x = x.max(free_from);
        cell.cells = x..x + cell.needed;
        free_from = x + with_gap(cell.needed);
    }

    // Move back whatever was pushed too far, and give each cell the blank space to its right.
    let mut free_until = space.end;
    for cell in row.iter_mut().rev().filter(|cell| cell.needed > 0) {
        let x = cell.cells.start.min(free_until.saturating_sub(cell.needed));
        cell.cells = x..free_until;
        free_until = x.saturating_sub(GAP);
    }

    let mut free_from = space.start;
    for cell in row.iter_mut().filter(|cell| cell.needed > 0) {
        let x = cell.cells.end.saturating_sub(cell.wanted).max(free_from);
        cell.cells.start = cell.cells.start.min(x);
        free_from = cell.cells.start + with_gap(cell.needed);
    }
}

fn cut_to_fit(row: &mut [RowCell], width: usize) {
    for (column, min_width) in CUTS {
        let total: usize = row.iter().map(|cell| with_gap(cell.needed)).sum();
        let excess = total.saturating_sub(width + GAP);
        if let Some(cell) = row.iter_mut().find(|cell| cell.column == column) {
            cell.needed -= excess.min(cell.needed.saturating_sub(min_width));
        }
    }
}

fn with_gap(width: usize) -> usize {
    if width == 0 { 0 } else { width + GAP }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::tui::message::tree_format::TreeFormat;

    proptest! {
        #[test]
        fn text_is_moved_only_if_it_overflows_and_cut_only_if_the_row_does(
            width in 70..300_usize,
            widths in (1..90_usize, 0..30_usize, 0..90_usize),
        ) {
            let format = TreeFormat::new(&TreeColumn::ALL, width);
            let widths: [usize; 3] = widths.into();
            let cell = |((column, cells), needed)| RowCell { column, cells, needed, wanted: needed };
            let before: Vec<_> = format.columns.into_iter().zip(widths).map(cell).collect();
            let mut after = before.clone();
            arrange(&mut after);

            let end = before[2].cells.end;
            let shown: Vec<_> = after.iter().filter(|cell| cell.needed > 0).collect();
            for pair in shown.windows(2) {
                prop_assert!(pair[0].cells.start + pair[0].needed + GAP <= pair[1].cells.start);
            }
            prop_assert!(shown.iter().all(|cell| cell.cells.start + cell.needed <= end));
            let is_whole = widths.map(with_gap).iter().sum::<usize>() <= end + GAP;
            let fits = before.iter().all(|cell| cell.needed <= cell.cells.len());
            for (before, after) in before.iter().zip(&after) {
                prop_assert!(!is_whole || after.needed == before.needed);
                prop_assert!(!fits || after.cells.start == before.cells.start);
            }
        }
    }
}
