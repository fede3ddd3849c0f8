//! Sorts the rows of a table.

use std::cmp::Ordering;

use crate::tui::source::tables::model::{SortKey, SortOrder, TableCell, TableRow};

/// The indexes of `rows` in display order. Ties stay in the order in which they were built.
pub(super) fn sorted(rows: &[TableRow], sort: Option<SortOrder>) -> Vec<usize> {
    let Some(sort) = sort else {
        return (0..rows.len()).collect();
    };
    let cells = rows.iter().map(|row| {
        let cell = row.cells.get(sort.column);
        cell.filter(|cell| cell.has_value())
    });
    let mut cells: Vec<(usize, Option<&TableCell>)> = cells.enumerate().collect();
    cells.sort_by(|(_, a), (_, b)| match (a, b) {
        (Some(a), Some(b)) if sort.is_descending => compare(b, a),
        (Some(a), Some(b)) => compare(a, b),
        _ => a.is_none().cmp(&b.is_none()),
    });
    cells.into_iter().map(|(idx, _)| idx).collect()
}

fn compare(a: &TableCell, b: &TableCell) -> Ordering {
    match (a.key, b.key) {
        (SortKey::Number(a), SortKey::Number(b)) => a.cmp(&b),
        (SortKey::Number(_), _) => Ordering::Greater,
        (_, SortKey::Number(_)) => Ordering::Less,
        _ => natural_key(&a.text).cmp(natural_key(&b.text)),
    }
}

/// Orders text without regard to ASCII case, and runs of digits as numbers.
fn natural_key(text: &str) -> impl Iterator<Item = (u8, usize, &[u8])> {
    let runs = text.as_bytes();
    let runs = runs.chunk_by(|a, b| a.is_ascii_digit() && b.is_ascii_digit());
    runs.map(|run| match run {
        [byte] if !byte.is_ascii_digit() => (byte.to_ascii_lowercase(), 0, [].as_slice()),
        digits => (b'0', digits.len(), digits),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_sort_as_numbers_and_missing_cells_last() {
        let cells = ["t-10", "", "T-9", "a"].map(|text| match text {
            "" => TableCell::missing(),
            text => TableCell::text(text),
        });
        let rows = cells.map(|cell| TableRow { cells: vec![cell], ..TableRow::default() });
        let order = |is_descending| {
            let sort = SortOrder { column: 0, is_descending };
            sorted(&rows, Some(sort))
        };
        assert_eq!(order(false), [3, 2, 0, 1]);
        assert_eq!(order(true), [0, 2, 3, 1]);
    }
}
