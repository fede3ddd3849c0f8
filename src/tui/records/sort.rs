//! Chooses the order of a list of records, with the same keys as for other tables.

use super::columns::columns;
use crate::tui::{
    list::Unit,
    source::records::{RecordColumn, RecordSort},
    suggest::unknown_name,
};

/// The order by the next of the `filled` columns. The default order follows the last one.
pub(super) fn by_next_column(
    current: Option<RecordSort>,
    mut filled: impl Iterator<Item = usize>,
) -> Option<RecordSort> {
    let first = current.map_or(0, |sort| sort.column as usize + 1);
    by_column(None, filled.find(|&column| column >= first)?)
}

/// The order by the column at index `column`, or the reverse if that is the `current` one. Numbers
/// start with the largest, and text with the first in the alphabet.
pub(super) fn by_column(current: Option<RecordSort>, column: usize) -> Option<RecordSort> {
    use RecordColumn::{Age, Exchange, Offset, Partition, Time};
    let column = *RecordColumn::ALL.get(column)?;
    let is_descending = match current {
        Some(sort) if sort.column == column => !sort.is_descending,
        _ => matches!(column, Exchange | Time | Partition | Offset | Age),
    };
    Some(RecordSort { column, is_descending })
}

/// The order by a column title, descending if it starts with `-`; the default if it is empty.
pub(super) fn by_name(name: &str, unit: Unit) -> Result<Option<RecordSort>, String> {
    if name.is_empty() {
        return Ok(None);
    }
    let title = name.trim_prefix('-');
    let all = columns(unit);
    let mut named = all.iter().zip(RecordColumn::ALL);
    match named.find(|(it, _)| it.has_title(title)) {
        Some((_, column)) => Ok(Some(RecordSort { column, is_descending: name.starts_with('-') })),
        None => Err(unknown_name("column", title, all.iter().map(|it| it.title))),
    }
}
