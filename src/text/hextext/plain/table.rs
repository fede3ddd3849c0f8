//! A column of hex in a table: the fields of one message, or a message in each row, as
//! `tshark -T fields` prints them.
//!
//! Invariant: all rows of the column are read and no other cell is, or else the result is doubtful.

use std::{cmp::Reverse, ops::Range};

use super::fields::{FRAMED_CONFIDENCE, FRAMED_REASON, MIN_FIELDS, bytes};
use crate::text::hextext::{
    findings::{Findings, RawCandidate, RawPart},
    lex::{
        bytes::{byte, line_end, slice},
        scan::Scan,
    },
    outcome::{Candidate, Family},
    size_prefix::{MIN_FRAME_SIZE, frame_starts},
};

pub(crate) const NOTATION: &str = "hex fields";

/// A space separates columns only in a line without words.
const SEPARATORS: [u8; 5] = *b"|\t,; ";

/// Maximum number of columns to try from each side.
const MAX_COLUMNS: isize = 6;

/// The shortest request with a size prefix. A cell of this length is data even in a single row.
const MIN_MESSAGE_BYTES: usize = 12;

const UNFRAMED_CONFIDENCE: u8 = 87;

/// The cells of one line.
type Row = Vec<Range<usize>>;

#[derive(Default)]
struct Column {
    cells: Vec<RawPart>,
    /// The text after each cell, which describes it.
    comments: Vec<Range<usize>>,
    /// From the first row with bytes to the last.
    extent: Range<usize>,
    /// Where a cell starts that has bytes and other text.
    mixed: Option<usize>,
    /// Where a cell of text starts that is between two with bytes.
    inner_text: Option<usize>,
    /// Whether another column may be bytes too.
    has_rival: bool,
    /// Whether it is not the first column, unlike the bytes of a dump without offsets.
    follows_cell: bool,
    is_framed: bool,
}

/// Adds a candidate for the column, in place of those that read its rows in another way.
pub(crate) fn find(scan: &Scan, found: &mut Findings) {
    let columns = SEPARATORS.into_iter().flat_map(|separator| columns(&scan.code, separator));
    // The first column that yields frames, or else the widest.
    let Some(column) = columns.min_by_key(|it| (!it.is_framed).then_some(Reverse(it.len()))) else {
        return;
    };
    let (extent, has_rival) = (column.extent.clone(), column.has_rival);
    let has_messages = column.has_message_rows();
    // Only the notation of a table keeps a short row that starts with a name from being text.
    let needs_notation = column.follows_cell && !has_messages;
    let candidate = column.into_candidate(scan);
    let best = found.confidence();
    let is_known = |other: &RawCandidate| {
        other.confidence == best
            && other.same_bytes(&candidate)
            && (has_messages && other.parts.len() >= candidate.parts.len()
                || other.parts.len() == 1 && !has_messages)
            && candidate.warnings.is_empty()
            && (other.notation == NOTATION || !needs_notation)
    };
    if found.candidates.iter().any(is_known) {
        return;
    }
    if !has_rival {
        let is_inside = |part: &RawPart| part.offsets.iter().all(|at| extent.contains(at));
        found.candidates.retain(|it| it.family != Family::Hex || !it.parts.iter().all(is_inside));
        found.errors.retain(|error| !extent.contains(&error.at));
    }
    found.add(candidate);
}

/// The columns that hold data, if `separator` delimits cells.
fn columns(code: &[u8], separator: u8) -> Vec<Column> {
    let rows = rows(code, separator);
    // Equal first cells of adjacent rows are removed as a shared prefix, so count from the right too.
    let indexes = (0..MAX_COLUMNS).chain((-MAX_COLUMNS..0).rev());
    let columns = indexes.filter_map(|idx| Column::read(code, &rows, idx));
    let is_data = |column: &Column| match separator {
        b'|' => column.is_framed || column.is_wide(),
        b' ' => !column.has_rival && column.has_message(),
        _ => {
            !column.has_rival && column.starts_with_zero() && (column.is_framed || column.is_wide())
        }
    };
    columns.filter(is_data).collect()
}

fn rows(code: &[u8], separator: u8) -> Vec<Row> {
    let mut rows = Vec::new();
    let mut at = 0;
    while at < code.len() {
        let (start, end) = (at, line_end(code, at));
        at = end + 1;
        let line = slice(code, start..end).trim_ascii_end();
        let is_letter = |byte: &u8| byte.is_ascii_alphabetic() && !byte.is_ascii_hexdigit();
        if !line.trim_ascii_start().contains(&separator)
            || separator == b' ' && line.iter().any(is_letter)
        {
            continue;
        }
        // The border of a table.
        let line = line.strip_suffix(b"|").unwrap_or(line);
        let cells = line.split(|&byte| byte == separator).scan(start, |at, cell| {
            let range = *at..*at + cell.trim_ascii_end().len();
            *at += cell.len() + 1;
            Some(range)
        });
        let row = Vec::from_iter(cells.filter(|cell| separator != b' ' || !cell.is_empty()));
        // More cells are a list of bytes.
        if separator == b'|' || row.len() <= 2 * MAX_COLUMNS.unsigned_abs() {
            rows.push(row);
        }
    }
    rows
}

impl Column {
    /// Reads cell `idx` of each row. A negative one counts from the right.
    fn read(code: &[u8], rows: &[Row], idx: isize) -> Option<Column> {
        let mut column = Column::default();
        let (mut n_text_rows, mut text_at) = (0, None);
        for row in rows {
            let cell_idx = usize::try_from(idx).ok().or_else(|| row.len().checked_add_signed(idx));
            let cell = cell_idx.and_then(|idx| row.get(idx)).cloned().unwrap_or_default();
            let (start, end) = (row.first()?.start, row.last()?.end);
            let part = match bytes(code, cell.clone()) {
                _ if is_time(slice(code, cell.clone())) => continue,
                Some((part, rest)) if is_remark(slice(code, rest..cell.end)) => part,
                partial => {
                    let has_text = slice(code, cell.clone()).iter().any(u8::is_ascii_alphanumeric);
                    if has_text && !column.cells.is_empty() {
                        text_at.get_or_insert(cell.start);
                    }
                    if partial.is_some_and(|(part, _)| {
                        part.bytes.starts_with(&[0]) || part.bytes.len() > 2
                    }) {
                        column.mixed.get_or_insert(cell.start);
                    }
                    n_text_rows += 1;
                    continue;
                }
            };
            if column.cells.is_empty() {
                column.extent.start = start;
            }
            column.extent.end = end;
            column.inner_text = text_at;
            column.follows_cell |= cell.start > start;
            column.has_rival |= row.iter().any(|other| *other != cell && is_hex(code, other));
            column.comments.extend(Some(cell.end + 1..end).filter(|it| !it.is_empty()));
            column.cells.push(part);
        }
        let all = Vec::from_iter(column.cells.iter().flat_map(|cell| &cell.bytes).copied());
        column.is_framed = frame_starts(&all).first() == Some(&true);
        let min_rows = if column.has_message() { 1 } else { MIN_FIELDS };
        (column.cells.len() >= min_rows.max(n_text_rows)).then_some(column)
    }

    fn len(&self) -> usize {
        self.cells.iter().map(|cell| cell.bytes.len()).sum()
    }

    /// Columns of offsets, sizes and values have about one byte in each row.
    fn is_wide(&self) -> bool {
        self.len() >= 2 * self.cells.len()
    }

    /// Sizes, API keys, versions and offsets all do, unlike ids, dates and counts.
    fn starts_with_zero(&self) -> bool {
        self.cells.first().is_some_and(|cell| cell.bytes.starts_with(&[0]))
    }

    /// Whether the first row is as long as a message, and starts like one.
    fn has_message(&self) -> bool {
        self.starts_with_zero()
            && self.cells.first().is_some_and(|it| it.bytes.len() >= MIN_MESSAGE_BYTES)
    }

    /// Whether every row may be a message. Those that are not are joined after decoding.
    fn has_message_rows(&self) -> bool {
        let may_be_message =
            |cell: &RawPart| cell.bytes.len() >= MIN_FRAME_SIZE && cell.bytes.starts_with(&[0]);
        self.has_message() && self.cells.iter().all(may_be_message)
    }

    fn into_candidate(self, scan: &Scan) -> RawCandidate {
        let unread = self.mixed.or(self.inner_text.filter(|_| !self.is_framed));
        let (confidence, why) = match (self.is_framed, unread) {
            (true, None) => (FRAMED_CONFIDENCE, FRAMED_REASON),
            (false, None) => (UNFRAMED_CONFIDENCE, "one column of the table has bytes in its rows"),
            (_, Some(_)) => (Candidate::DOUBTFUL, "one column of the table has bytes in most rows"),
        };
        let parts = if self.has_message_rows() {
            self.cells
        } else {
            let mut all = RawPart::default();
            self.cells.iter().for_each(|cell| all.append(cell));
            vec![all]
        };
        let mut comments = [scan.comments.as_slice(), &self.comments].concat();
        comments.sort_by_key(|comment| comment.start);
        let warning = "skipped this cell of the table, because it is not hex";
        RawCandidate {
            family: Family::Hex,
            notation: NOTATION,
            confidence,
            why: why.into(),
            parts,
            warnings: Vec::from_iter(unread.map(|at| (at, warning.to_owned()))),
            comments,
        }
    }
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
    let is_decimal =
        text.iter().all(u8::is_ascii_digit) && (text.len() < 2 || byte(text, 0) != b'0');
    let is_word =
        text.len() > 2 && text.iter().all(u8::is_ascii_alphabetic) && !text.starts_with(b"ff");
    let is_other = is_decimal || is_word || is_time(text) || text.contains(&b'.');
    !is_other && bytes(code, cell.clone()).is_some_and(|(_, end)| end == cell.end)
}

/// Whether a cell has a time of day, `10:11:12`, and is not a longer row of such pairs.
fn is_time(text: &[u8]) -> bool {
    memchr::memchr_iter(b':', text).count() == 2
        && text.iter().all(|byte| byte.is_ascii_digit() || b" :-.[]TZ".contains(byte))
}
