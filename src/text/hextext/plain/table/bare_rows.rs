//! Adds to a column the lines of hex that lack the table's separator, such as a wrapped field or a
//! row without a note.

use super::{
    Cell, MAX_OFFSET_DIGITS, MIN_MESSAGE_BYTES, Row, are_framed, cell_bytes, is_decimal, is_time,
    is_word,
};
use crate::text::hextext::{findings::RawPart, lex::bytes::slice, size_prefix::is_total};

/// A wrapped field may be indented past its length prefix. Digits further right are a note.
const MAX_EXTRA_INDENT: usize = 16;

/// `cells` with the lines of hex between and next to them, unless they are whole frames without.
/// Returns `None` if there are no cells.
pub(super) fn with_bare_rows<'r>(
    code: &[u8],
    rows: &'r [Row],
    cells: Vec<Cell<'r>>,
) -> Option<Vec<Cell<'r>>> {
    let (first, last) = (cells.first()?.row.line_idx, cells.last()?.row.line_idx);
    if are_framed(&cells) {
        return Some(cells);
    }
    let shape = ColumnShape::of(code, &cells);
    let (before, rest) = rows.split_at(rows.partition_point(|row| row.line_idx < first));
    let (within, after) = rest.split_at(rest.partition_point(|row| row.line_idx <= last));
    let mut all = cells;
    all.extend(within.iter().filter_map(|row| shape.bare_cell(code, row)));
    all.sort_by_key(|cell| cell.row.line_idx);
    if !are_framed(&all) {
        all.extend(shape.adjacent_cells(code, before.iter().rev(), first));
        all.extend(shape.adjacent_cells(code, after.iter(), last));
        all.sort_by_key(|cell| cell.row.line_idx);
    }
    all.dedup_by(|cell, above| is_value_of(code, cell, above));
    if are_framed(&all) {
        return Some(all);
    }
    Some(without_numbers(code, all))
}

/// Whether `cell` is a line that has the value of the row `above` in decimal.
fn is_value_of(code: &[u8], cell: &Cell<'_>, above: &Cell<'_>) -> bool {
    lone_number(code, cell).is_some_and(|number| value(&above.part.bytes) == Some(number))
}

/// `cells` without the lines of one decimal number that are no bytes: those above the table, a size below
/// its first row, and the total below the table. A size prefix that counts itself shows whether it
/// counts the last line.
fn without_numbers<'r>(code: &[u8], cells: Vec<Cell<'r>>) -> Vec<Cell<'r>> {
    let is_number = |cell: &Cell<'_>| lone_number(code, cell).is_some();
    let mut cells = Vec::from_iter(cells.into_iter().skip_while(is_number));
    let prefix = Vec::from_iter(cells.iter().flat_map(|cell| &cell.part.bytes).take(4).copied());
    let size = value(&prefix).unwrap_or(0);
    if let [first, second, rest @ ..] = cells.as_slice()
        && let Some(number) = lone_number(code, second)
    {
        let total = n_bytes([first]) + n_bytes(rest);
        let follows_integer = matches!(first.part.bytes.len(), 2 | 4 | 8);
        let follows_size = first.part.bytes.len() == 4 && size == total;
        if follows_size || follows_integer && number.abs_diff(total) <= 4 {
            cells.remove(1);
        }
    }
    if size == n_bytes(&cells) {
        return cells;
    }
    if let [.., above, last] = cells.as_slice()
        && let Some(number) = lone_number(code, last)
    {
        let total = n_bytes(&cells) - n_bytes([last]);
        if size == total || is_total(number, total) && !may_continue(above, last) {
            cells.pop();
        }
    }
    cells
}

fn n_bytes<'c>(cells: impl IntoIterator<Item = &'c Cell<'c>>) -> u64 {
    cells.into_iter().map(|cell| cell.part.bytes.len() as u64).sum()
}

fn lone_number(code: &[u8], cell: &Cell<'_>) -> Option<u64> {
    let text = slice(code, cell.range.clone()).trim_ascii();
    if !cell.row.is_bare || text.len() > MAX_OFFSET_DIGITS || !is_decimal(text) {
        return None;
    }
    str::from_utf8(text).ok()?.parse().ok()
}

/// Whether `cell` follows a wrapped line, or completes the string that `above` starts.
fn may_continue(above: &Cell<'_>, cell: &Cell<'_>) -> bool {
    let Some((len, text)) = above.part.bytes.split_first_chunk() else {
        return above.row.is_bare;
    };
    above.row.is_bare || usize::from(u16::from_be_bytes(*len)) == text.len() + cell.part.bytes.len()
}

fn value(bytes: &[u8]) -> Option<u64> {
    bytes.iter().try_fold(0_u64, |sum, &byte| sum.checked_mul(256)?.checked_add(byte.into()))
}

/// What a line without a separator must be like to continue a column, and not a note.
struct ColumnShape {
    /// The most bytes in one group.
    group_len: usize,
    /// How far from the start of a line the cells start.
    indent: usize,
    /// Whether the cells start with `0x`.
    has_prefix: bool,
    /// Whether the first row is a number and a message, so that a number alone is an empty packet's.
    is_numbered: bool,
    /// The first bytes of the column. A long line that starts with them too is another message.
    start: Vec<u8>,
}

impl ColumnShape {
    fn of(code: &[u8], cells: &[Cell<'_>]) -> ColumnShape {
        let is_numbered_message = |cell: &Cell<'_>| {
            let first = cell.others().next().map(|other| slice(code, other.clone()).trim_ascii());
            first.is_some_and(is_decimal) && cell.part.bytes.len() >= MIN_MESSAGE_BYTES
        };
        let group_lens = cells.iter().map(|cell| longest_group(&cell.part));
        let indents = cells.iter().map(|cell| cell.range.start - cell.row.start);
        ColumnShape {
            group_len: group_lens.max().unwrap_or(0),
            indent: indents.max().unwrap_or(0),
            has_prefix: cells.iter().any(|cell| slice(code, cell.range.clone()).contains(&b'x')),
            is_numbered: cells.first().is_some_and(is_numbered_message),
            start: cells.iter().flat_map(|cell| &cell.part.bytes).take(4).copied().collect(),
        }
    }

    /// The lines of hex that follow line `edge` directly, up to one that is a message itself.
    fn adjacent_cells<'r>(
        &self,
        code: &[u8],
        outwards: impl Iterator<Item = &'r Row>,
        edge: usize,
    ) -> Vec<Cell<'r>> {
        let adjacent = outwards.zip(1..).take_while(|(row, n)| row.line_idx.abs_diff(edge) == *n);
        let cells = adjacent.map_while(|(row, _)| self.bare_cell(code, row));
        let is_row = |Cell { part, .. }: &Cell<'_>| {
            let is_message = part.bytes.len() >= MIN_MESSAGE_BYTES
                && (part.is_frame() || part.bytes.starts_with(&self.start));
            // A longer group is an id.
            !is_message && longest_group(part) <= self.group_len
        };
        cells.take_while(is_row).collect()
    }

    fn bare_cell<'r>(&self, code: &[u8], row: &'r Row) -> Option<Cell<'r>> {
        let range = row.cells.first()?.clone();
        let text = slice(code, range.clone()).trim_ascii();
        let is_in_column = range.len() - text.len() <= self.indent + MAX_EXTRA_INDENT;
        if !row.is_bare || !is_in_column || is_word(text) || is_time(text) {
            return None;
        }
        let part = cell_bytes(code, range.clone())?;
        // Carets point at a field, and dots are in numbers and addresses.
        let is_note = part.gaps.is_empty() && text.iter().any(|byte| b"^.".contains(byte));
        let is_number = text.starts_with(b"0x") && !self.has_prefix
            || self.is_numbered && text.len() <= MAX_OFFSET_DIGITS && is_decimal(text);
        (!is_note && !is_number).then_some(Cell { row, range, part })
    }
}

/// The most bytes of `part` that are written without anything between them.
fn longest_group(part: &RawPart) -> usize {
    let groups = part.offsets.chunk_by(|at, next| at + 2 == *next);
    groups.map(<[usize]>::len).max().unwrap_or(0)
}
