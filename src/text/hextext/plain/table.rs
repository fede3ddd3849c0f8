//! A column of hex in a table: the fields of one message, or a message in each row, as
//! `tshark -T fields` prints them.
//!
//! The column is one more reading of the text. It replaces no other, because only decoding can tell
//! whether the other cells are data.

mod bare_rows;

use std::{cmp::Reverse, ops::Range};

use self::bare_rows::with_bare_rows;
use super::fields::{FRAMED_REASON, MIN_FIELDS, bytes};
use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::{
        bytes::{byte, line_end, slice},
        ellipsis,
        scan::Scan,
    },
    outcome::{Family, TABLE_NOTATION},
    size_prefix::{MIN_FRAME_SIZE, are_frames},
};

/// What delimits the cells of a row.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Separator {
    Bar,
    /// A tab, comma or semicolon.
    Single(u8),
    /// Any number of tabs, which align the columns.
    Tabs,
    /// Any number of spaces, in a line without words.
    Spaces,
}

const SEPARATORS: [Separator; 6] = [
    Separator::Bar,
    Separator::Single(b'\t'),
    Separator::Tabs,
    Separator::Single(b','),
    Separator::Single(b';'),
    Separator::Spaces,
];

/// Maximum number of columns to try from each side.
const MAX_COLUMNS: isize = 6;

/// The shortest request with a size prefix. A cell of this length is data even in a single row.
const MIN_MESSAGE_BYTES: usize = 12;

/// The digits of the widest offset or int32.
const MAX_OFFSET_DIGITS: usize = 8;

/// One line of a table.
struct Row {
    line_idx: usize,
    /// The offset of the line.
    start: usize,
    /// A line of hex without a separator has one cell, which is in every column.
    cells: Vec<Range<usize>>,
    is_bare: bool,
}

/// The bytes of one row.
struct Cell<'r> {
    row: &'r Row,
    range: Range<usize>,
    part: RawPart,
}

struct Column<'r> {
    cells: Vec<Cell<'r>>,
    is_framed: bool,
    /// Whether another column may be bytes too.
    has_rival: bool,
    /// Whether more than a space sets the other cells apart, so that they are notes.
    has_notes: bool,
}

/// Adds a candidate for the column that holds data.
pub(crate) fn find(scan: &Scan, found: &mut Findings) {
    let code = &scan.code;
    let tables = SEPARATORS.map(|separator| (separator, rows(code, separator)));
    let columns = tables.iter().flat_map(|(separator, rows)| columns(code, rows, *separator));
    // The first column that yields frames, or else the widest.
    let Some(column) = columns.min_by_key(|it| (!it.is_framed).then_some(Reverse(it.len()))) else {
        return;
    };
    let has_messages = column.has_message_rows();
    // Only the notation of a table keeps a short row with a name from being text.
    let needs_notation = !column.resembles_dump() && !has_messages;
    let candidate = column.into_candidate(scan);
    let best = found.confidence();
    let is_known = |other: &RawCandidate| {
        other.confidence == best
            && other.same_bytes(&candidate)
            && (has_messages && other.parts.len() >= candidate.parts.len()
                || other.parts.len() == 1 && !has_messages)
            && (other.is_table || !needs_notation)
    };
    if !found.candidates.iter().any(is_known) {
        found.add(candidate);
    }
}

fn rows(code: &[u8], separator: Separator) -> Vec<Row> {
    let (delimiter, is_run) = match separator {
        Separator::Bar => (b'|', false),
        Separator::Single(delimiter) => (delimiter, false),
        Separator::Tabs => (b'\t', true),
        Separator::Spaces => (b' ', true),
    };
    let mut rows = Vec::new();
    if memchr::memchr(delimiter, code).is_none() {
        return rows;
    }
    let mut at = 0;
    for line_idx in 0.. {
        if at >= code.len() {
            break;
        }
        let (start, end) = (at, line_end(code, at));
        at = end + 1;
        let line = slice(code, start..end).trim_ascii_end();
        if !line.trim_ascii_start().contains(&delimiter) {
            let whole = start..start + line.len();
            rows.push(Row { line_idx, start, cells: Vec::from([whole]), is_bare: true });
            continue;
        }
        let is_letter = |byte: &u8| byte.is_ascii_alphabetic() && !byte.is_ascii_hexdigit();
        if separator == Separator::Spaces && line.iter().any(is_letter) {
            continue;
        }
        // The border of a table.
        let line = line.trim_suffix(b"|");
        let cells = line.split(|&byte| byte == delimiter).scan(start, |at, cell| {
            let range = *at..*at + cell.trim_ascii_end().len();
            *at += cell.len() + 1;
            Some(range)
        });
        let cells = Vec::from_iter(cells.filter(|cell| !is_run || !cell.is_empty()));
        // More cells are a list of bytes.
        if separator == Separator::Bar || cells.len() <= 2 * MAX_COLUMNS.unsigned_abs() {
            rows.push(Row { line_idx, start, cells, is_bare: false });
        }
    }
    rows
}

/// The columns that hold data.
fn columns<'r>(code: &[u8], rows: &'r [Row], separator: Separator) -> Vec<Column<'r>> {
    // Equal first cells of adjacent rows are removed as a shared prefix, so count from the right too.
    let indexes = (0..MAX_COLUMNS).chain((-MAX_COLUMNS..0).rev());
    let columns = indexes.filter_map(|idx| Column::read(code, rows, idx, separator));
    let is_data = |column: &Column<'_>| match separator {
        Separator::Bar => column.is_framed || column.is_wide() && !column.splits_plain_hex(code),
        Separator::Spaces => !column.has_rival && column.has_message(),
        Separator::Single(_) | Separator::Tabs => {
            !column.has_rival && column.starts_with_zero() && (column.is_framed || column.is_wide())
        }
    };
    columns.filter(is_data).collect()
}

impl<'r> Column<'r> {
    /// Reads cell `idx` of each row. A negative one counts from the right.
    fn read(code: &[u8], rows: &'r [Row], idx: isize, separator: Separator) -> Option<Column<'r>> {
        let mut cells = Vec::new();
        let mut n_text_rows = 0;
        for row in rows.iter().filter(|row| !row.is_bare) {
            let cell_idx =
                usize::try_from(idx).ok().or_else(|| row.cells.len().checked_add_signed(idx));
            let range = cell_idx.and_then(|idx| row.cells.get(idx)).cloned().unwrap_or_default();
            if is_time(slice(code, range.clone())) {
                continue;
            }
            match cell_bytes(code, range.clone()) {
                Some(part) => cells.push(Cell { row, range, part }),
                None => n_text_rows += 1,
            }
        }
        let has_rival = cells.iter().any(|cell| cell.others().any(|other| is_hex(code, other)));
        let cells = with_bare_rows(code, rows, cells)?;
        let has_notes = separator != Separator::Spaces;
        let mut column = Column { is_framed: are_framed(&cells), has_rival, has_notes, cells };
        if column.is_framed {
            // The size prefix shows that nothing is omitted.
            column.cells.iter_mut().for_each(|cell| cell.part.gaps.clear());
        }
        let min_rows = if column.has_message() { 1 } else { MIN_FIELDS };
        let n_rows = column.cells.iter().filter(|cell| !cell.part.bytes.is_empty()).count();
        (n_rows >= min_rows.max(n_text_rows)).then_some(column)
    }

    fn len(&self) -> usize {
        self.cells.iter().map(|cell| cell.part.bytes.len()).sum()
    }

    /// Columns of offsets, sizes and values have about one byte in each row.
    fn is_wide(&self) -> bool {
        let delimited = || self.cells.iter().filter(|cell| !cell.row.is_bare);
        delimited().map(|cell| cell.part.bytes.len()).sum::<usize>() >= 2 * delimited().count()
    }

    /// Sizes, API keys, versions and offsets all do, unlike ids, dates and counts.
    fn starts_with_zero(&self) -> bool {
        self.cells.first().is_some_and(|cell| cell.part.bytes.starts_with(&[0]))
    }

    /// Whether the first row is as long as a message, and starts like one.
    fn has_message(&self) -> bool {
        self.starts_with_zero()
            && self.cells.first().is_some_and(|cell| cell.part.bytes.len() >= MIN_MESSAGE_BYTES)
    }

    /// Whether every row may be a message. Those that are not are joined after decoding.
    fn has_message_rows(&self) -> bool {
        let may_be_message = |Cell { row, part, .. }: &Cell<'_>| {
            part.bytes.len() >= MIN_FRAME_SIZE
                && part.bytes.starts_with(&[0])
                && (!row.is_bare || part.is_frame())
        };
        self.has_message() && self.cells.iter().all(may_be_message)
    }

    /// Whether it is the first column and all rows but the last are equally long, as in a dump
    /// without offsets.
    fn resembles_dump(&self) -> bool {
        let full_rows = self.cells.split_last().map_or_default(|(_, rows)| rows);
        self.cells.iter().all(|cell| cell.row.cells.first() == Some(&cell.range))
            && full_rows.is_sorted_by(|one, next| one.part.bytes.len() == next.part.bytes.len())
    }

    /// Whether a row has nothing but more hex beside this column, too long for an offset.
    fn splits_plain_hex(&self, code: &[u8]) -> bool {
        let is_data = |other: &Range<usize>| {
            let text = slice(code, other.clone()).trim_ascii();
            is_hex(code, other) && (text.len() > MAX_OFFSET_DIGITS || text.contains(&b' '))
        };
        self.cells.iter().any(|cell| cell.others().next().is_some() && cell.others().all(is_data))
    }

    fn into_candidate(self, scan: &Scan) -> RawCandidate {
        let evidence = "one column of the table has bytes in its rows";
        let (confidence, evidence) = match (self.is_framed, self.has_rival) {
            (true, _) => (confidence::FRAMED_FIELDS, FRAMED_REASON),
            (false, false) => (confidence::SOLE_COLUMN, evidence),
            (false, true) => (confidence::RIVALLED_COLUMN, evidence),
        };
        let mut comments = scan.comments.clone();
        if self.has_notes {
            comments.extend(self.cells.iter().filter_map(Cell::note));
        }
        comments.sort_by_key(|comment| comment.start);
        let parts = if self.has_message_rows() {
            self.cells.into_iter().map(|cell| cell.part).collect()
        } else {
            let mut all = RawPart::default();
            self.cells.iter().for_each(|cell| all.append(&cell.part));
            vec![all]
        };
        RawCandidate {
            family: Family::Hex,
            notation: TABLE_NOTATION,
            is_table: true,
            confidence,
            evidence: evidence.into(),
            parts,
            warnings: Vec::new(),
            comments,
        }
    }
}

impl Cell<'_> {
    /// The other cells of its row that are not empty.
    fn others(&self) -> impl Iterator<Item = &Range<usize>> {
        self.row.cells.iter().filter(|other| **other != self.range && !other.is_empty())
    }

    /// The text after the cell, which describes it.
    fn note(&self) -> Option<Range<usize>> {
        let note = self.range.end + 1..self.row.cells.last()?.end;
        (!note.is_empty()).then_some(note)
    }
}

fn are_framed(cells: &[Cell<'_>]) -> bool {
    are_frames(&Vec::from_iter(cells.iter().flat_map(|cell| &cell.part.bytes).copied()))
}

/// The bytes of a cell that has nothing else but a remark or an omission marker.
fn cell_bytes(code: &[u8], cell: Range<usize>) -> Option<RawPart> {
    let end = cell.start + without_quoted_text(slice(code, cell.clone())).len();
    let (mut part, rest_at) =
        bytes(code, cell.start..end).unwrap_or((RawPart::default(), cell.start));
    let rest = slice(code, rest_at..end);
    // An asterisk marks the bytes, and dots that are set off from them are an ASCII column.
    let is_other = rest.trim_ascii() == b"*" || !part.bytes.is_empty() && rest.starts_with(b"  ");
    if !is_other && let Some(len) = ellipsis::line(rest) {
        part.push_gap(len, end - rest.trim_ascii_start().len());
        return Some(part);
    }
    (!part.bytes.is_empty() && is_remark(rest)).then_some(part)
}

/// `cell` without the text that it ends with in quotes, as in `00 02 65 75 "eu"`.
fn without_quoted_text(cell: &[u8]) -> &[u8] {
    let Some(quote @ (b'"' | b'\'')) = cell.last() else {
        return cell;
    };
    let before = cell.split(|byte| byte == quote).next().unwrap_or_default();
    let follows_bytes = before.ends_with(b" ") && !before.trim_ascii().is_empty();
    if follows_bytes { before.trim_ascii_end() } else { cell }
}

/// Whether the `rest` of a cell only marks or explains its bytes, as `**` and `(4)` do.
fn is_remark(rest: &[u8]) -> bool {
    let is_mark = |byte: &u8| b" *_`!?<-".contains(byte);
    let start = rest.iter().position(|byte| !is_mark(byte)).unwrap_or(rest.len());
    matches!(slice(rest, start..rest.len()), [] | [b'(', .., b')'])
}

/// Whether a cell is written like bytes, unlike a name, a decimal number, a time or an address.
fn is_hex(code: &[u8], cell: &Range<usize>) -> bool {
    let text = slice(code, cell.clone()).trim_ascii();
    let text = text.strip_prefix(b"\"").and_then(|text| text.strip_suffix(b"\"")).unwrap_or(text);
    let is_other = is_decimal(text) || is_word(text) || is_time(text) || text.contains(&b'.');
    !is_other && bytes(code, cell.clone()).is_some_and(|(_, end)| end == cell.end)
}

fn is_decimal(text: &[u8]) -> bool {
    let digits = text.trim_prefix(b"-");
    digits.iter().all(u8::is_ascii_digit) && (digits.len() < 2 || byte(digits, 0) != b'0')
}

/// Whether a cell is a word such as `added`, which may consist of hex digits too.
fn is_word(text: &[u8]) -> bool {
    let is_negative = text.get(..2).is_some_and(|start| start.eq_ignore_ascii_case(b"ff"));
    text.len() > 2 && text.iter().all(u8::is_ascii_alphabetic) && !is_negative
}

/// Whether a cell has a time of day, `10:11:12`, and is not a longer row of such pairs.
fn is_time(text: &[u8]) -> bool {
    memchr::memchr_iter(b':', text).count() == 2
        && text.iter().all(|byte| byte.is_ascii_digit() || b" :-.[]TZ".contains(byte))
}
