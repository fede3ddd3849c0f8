//! Splits one dump line into offset, cells and trailing text, skipping any log prefix.
//!
//! The digits are interpreted later, once all rows are known (see `layout`).

use std::ops::Range;

use crate::text::hextext::lex::{
    bytes::{byte, slice},
    timestamp,
};

/// Longer lines are ignored. `xxd -c 256 -g 1` needs a quarter of this.
const MAX_LINE_LEN: usize = 4096;
/// Maximum distance of the offset from the start of the line.
const MAX_PREFIX_LEN: usize = 256;

/// Maximum indentation of a short, right-aligned offset.
const MAX_INDENT: usize = 6;

/// Minimum digits in a memory address; offsets within a message are shorter.
const MIN_ADDRESS_DIGITS: usize = 5;

/// Maximum length of the symbol that gdb prints after an address.
const MAX_SYMBOL_LEN: usize = 256;

/// The text ranges of one row.
#[derive(Clone, Debug)]
pub(super) struct DumpRow {
    pub(super) line: Range<usize>,
    /// The digits of the offset.
    pub(super) offset: Range<usize>,
    pub(super) style: OffsetStyle,
    /// Indexes into the cells of all rows.
    pub(super) cells: Range<usize>,
    /// Start of the text after the offset and its punctuation.
    pub(super) text: usize,
}

/// The punctuation around an offset.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct OffsetStyle {
    pub(super) zero_x: bool,
    pub(super) colon: bool,
    pub(super) bracket: bool,
    pub(super) bar: bool,
    /// Whether the offset is the low half of a WinDbg address.
    pub(super) split_address: bool,
    /// Number of spaces after the offset.
    pub(super) gap: usize,
}

impl OffsetStyle {
    /// Whether there is punctuation that is specific to offsets.
    pub(super) fn marked(self) -> bool {
        self.zero_x || self.colon || self.bracket || self.bar
    }
}

impl DumpRow {
    /// Whether the row starts with a gdb-style address: `0x404028:`.
    pub(super) fn has_address(&self) -> bool {
        self.style.zero_x && self.style.colon && self.offset.len() >= MIN_ADDRESS_DIGITS
    }
}

/// Parses a line as a row, ignoring the first `skip` numbers that could be its offset.
pub(super) fn read(
    code: &[u8],
    line: Range<usize>,
    skip: usize,
    cells: &mut Vec<Range<usize>>,
) -> Option<DumpRow> {
    if line.len() > MAX_LINE_LEN {
        return None;
    }
    let mut skip = skip;
    let mut at = timestamp::skip(code, line.start, line.end);
    let limit = line.end.min(line.start + MAX_PREFIX_LEN);
    while at < limit {
        let before = if at == line.start { b' ' } else { byte(code, at - 1) };
        let is_delimited = before.is_ascii_whitespace()
            || matches!(before, b'[' | b'|' | b'(' | b'>' | b'"' | b'`' | b'=')
            || before == b':' && follows_word(code, at);
        if is_delimited && byte(code, at).is_ascii_hexdigit() {
            let mark = cells.len();
            if let Some(row) = parse_at(code, at, &line, cells) {
                if skip == 0 {
                    return Some(row);
                }
                skip -= 1;
                cells.truncate(mark);
            }
            while byte(code, at).is_ascii_alphanumeric() {
                at += 1;
            }
            continue;
        }
        at += 1;
    }
    None
}

/// Whether the colon before `at` ends a word rather than a number: `DEBUG:kafka.conn:0000: 00`.
fn follows_word(code: &[u8], at: usize) -> bool {
    let before = byte(code, at.saturating_sub(2));
    before.is_ascii_alphabetic() && !before.is_ascii_hexdigit() || before == b']'
}

/// A parsed offset and its punctuation.
struct Offset {
    digits: Range<usize>,
    style: OffsetStyle,
    /// Number of digits, counting only one half of a split address.
    len: usize,
    /// Whether it is an index in a table column.
    is_table: bool,
    /// Start of the text after the offset and its punctuation.
    end: usize,
}

impl Offset {
    /// Parses a possible offset at `start`.
    fn read(code: &[u8], start: usize, line: &Range<usize>) -> Option<Offset> {
        let mut style = OffsetStyle::default();
        let mut at = start;
        if byte(code, at) == b'0' && matches!(byte(code, at + 1), b'x' | b'X') {
            style.zero_x = true;
            at += 2;
        }
        let len = n_digits(slice(code, at..line.end));
        // A single digit is an offset only in brackets or before two spaces: ` [1] 00 00`.
        let after = slice(code, at + len..line.end);
        let is_short = len == 1 && (after.starts_with(b"]") || after.starts_with(b"  "));
        // A table with a column of indexes.
        let is_table = len == 1
            && after.trim_ascii_start().starts_with(b"|")
            && slice(code, start.saturating_sub(2)..start) == b"| ";
        if !is_short && !is_table && !(2..=16).contains(&len) {
            return None;
        }
        let mut digits = at..at + len;
        // WinDbg splits addresses in two; the low half suffices as an offset.
        if byte(code, digits.end) == b'`' && len == 8 {
            let low = digits.end + 1;
            let len = n_digits(slice(code, low..line.end));
            if len != 8 {
                return None;
            }
            digits = low..low + len;
            style.split_address = true;
        }
        let end = style.read_punctuation(code, digits.end, line.end);
        Some(Offset { digits, style, len, is_table, end })
    }
}

impl OffsetStyle {
    /// Records the punctuation at `at`, after the digits, and returns its end.
    fn read_punctuation(&mut self, code: &[u8], at: usize, end: usize) -> usize {
        let mut at = at;
        // 010 Editor prints `0010h:`.
        if matches!(slice(code, at..at + 2), b"h:" | b"H:") {
            at += 1;
        }
        // gdb's `0x55550040 <buf+8>:`
        if self.zero_x && slice(code, at..at + 2) == b" <" {
            let symbol = slice(code, at + 2..end.min(at + 2 + MAX_SYMBOL_LEN));
            if let Some(len) = memchr::memmem::find(symbol, b">:") {
                at += 2 + len + 1;
            }
        }
        if matches!(byte(code, at), b']' | b')') {
            self.bracket = true;
            at += 1;
        }
        match byte(code, at) {
            b':' => {
                self.colon = true;
                at += 1;
            }
            b'|' => {
                self.bar = true;
                at += 1;
            }
            _ => {}
        }
        at
    }
}

/// Counts the leading hex digits.
fn n_digits(text: &[u8]) -> usize {
    text.iter().take_while(|b| b.is_ascii_hexdigit()).count()
}

fn parse_at(
    code: &[u8],
    start: usize,
    line: &Range<usize>,
    cells: &mut Vec<Range<usize>>,
) -> Option<DumpRow> {
    let Offset { digits: offset, mut style, len, is_table, end: text } =
        Offset::read(code, start, line)?;
    let blank = |at| at >= line.end || matches!(byte(code, at), b' ' | b'\t' | b'\r' | b'$');
    if !blank(text) && !style.bar {
        return None;
    }
    let skip_blanks = |mut at: usize| {
        while at < line.end && matches!(byte(code, at), b' ' | b'\t') {
            at += 1;
        }
        at
    };
    let mut at = skip_blanks(text);
    if matches!(byte(code, at), b'|' | b'-') && blank(at + 1) {
        style.bar = true;
        at = skip_blanks(at + 1);
    }
    style.gap = at - text;
    // `0x00 0x12` is a list, not an offset followed by a cell.
    let is_listed = style.zero_x && !style.colon && !style.bracket && !style.bar;
    if is_listed && style.gap == 1 && matches!(slice(code, at..at + 2), b"0x" | b"0X") {
        return None;
    }
    let first = cells.len();
    read_cells(code, at, line.end, cells);
    let pairs = cells.get(first..).unwrap_or_default();
    // A single letter followed by a dash is text in an ASCII column.
    let is_marked = style.marked() && (len > 1 || style.bracket || is_table);
    if len < 4 && !is_marked && !is_short_row(code, line, start, style.gap, pairs) {
        cells.truncate(first);
        return None;
    }
    Some(DumpRow { line: line.clone(), offset, style, cells: first..cells.len(), text })
}

/// Whether a short number without punctuation can be an offset: it starts its line and at least two
/// spaces separate it from pairs, of which there are four or more unless they end the line: `  12
/// 00 00 00 12`.
fn is_short_row(
    code: &[u8],
    line: &Range<usize>,
    start: usize,
    gap: usize,
    cells: &[Range<usize>],
) -> bool {
    let indent = slice(code, line.start..start);
    let pairs = cells.iter().take_while(|cell| cell.len() == 2).count();
    let end = cells.last().map_or(start, |cell| cell.end);
    let is_filled = slice(code, end..line.end).trim_ascii().is_empty();
    indent.len() <= MAX_INDENT
        && indent.iter().all(u8::is_ascii_whitespace)
        && gap >= 2
        && (pairs >= 4 || is_filled && pairs > 0 && pairs == cells.len())
}

/// Collects hex words up to the first word that is not hex.
fn read_cells(code: &[u8], from: usize, end: usize, cells: &mut Vec<Range<usize>>) {
    let mut at = from;
    loop {
        if byte(code, at) == b'0' && byte(code, at + 1) == b'x' {
            at += 2;
        }
        let sign = usize::from(byte(code, at) == b'-' && byte(code, at + 1).is_ascii_digit());
        let len = n_digits(slice(code, at + sign..end));
        let after = at + sign + len;
        let next = byte(code, after);
        let is_complete =
            after >= end || matches!(next, b' ' | b'\t' | b'\r' | b'|' | b'-' | b':' | b',');
        if len == 0 || !is_complete {
            return;
        }
        cells.push(at..after);
        at = after;
        // `00 01-fc 03`, `00:12`: a single delimiter between digits separates cells.
        if matches!(next, b'-' | b':' | b',') && byte(code, at + 1).is_ascii_hexdigit() {
            at += 1;
        }
        while at < end && matches!(byte(code, at), b' ' | b'\t' | b'\r') {
            at += 1;
        }
        // hexyl draws a separator in the middle of the row.
        if let [b'|', b' ', high, low, b' '] = slice(code, at..at + 5)
            && high.is_ascii_hexdigit()
            && low.is_ascii_hexdigit()
        {
            at += 2;
        }
    }
}
