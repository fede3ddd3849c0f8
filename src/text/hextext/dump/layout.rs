//! Collects the rows of a dump and infers its [`DumpLayout`]: the cell format and offset radix
//! under which the most rows are consecutive.

use std::ops::Range;

use super::ascii_column::{self, ColumnMatch};
use super::cells::{self, CELL_FORMATS, CellFormat, DecodedRow};
use super::legend::{is_legend, is_ruler};
use super::row::{self, DumpRow};
use crate::text::hextext::lex::{
    bytes::{byte, line_end, slice},
    ellipsis,
};

/// Number of rows examined to infer the layout.
const SAMPLE_ROWS: usize = 64;

/// The role of one line in a dump.
pub(super) enum DumpLine {
    /// A row, or an offset alone.
    Row(DumpRow),
    /// `*`: the previous row is repeated.
    Repeat(usize),
    Elided(usize),
    Words(Range<usize>),
}

/// The rows of a text.
pub(super) struct DumpRows {
    pub(super) lines: Vec<DumpLine>,
    cells: Vec<Range<usize>>,
    /// Whether there is a row with cells.
    pub(super) has_data: bool,
    /// Whether any line has a number that could be an offset.
    pub(super) has_offset_candidate: bool,
}

/// A hypothesis about a dump's format, with the evidence for it.
#[derive(Clone, Copy, Debug)]
pub(super) struct DumpLayout {
    pub(super) format: CellFormat,
    pub(super) radix: u32,
    /// Rows that end where the next begins.
    pub(super) links: usize,
    /// Rows that do not end where the next begins.
    pub(super) breaks: usize,
    /// Debugger rows after which the next address skips ahead.
    pub(super) jumps: usize,
    /// Rows whose ASCII column matches.
    pub(super) matching_columns: usize,
    pub(super) score: i64,
    /// Bytes in a full row.
    pub(super) full_row_len: usize,
}

impl DumpLayout {
    /// A hypothesis with no evidence yet.
    fn of(format: CellFormat, radix: u32) -> DumpLayout {
        DumpLayout {
            format,
            radix,
            links: 0,
            breaks: 0,
            jumps: 0,
            matching_columns: 0,
            score: 0,
            full_row_len: 0,
        }
    }
}

impl DumpRows {
    pub(super) fn of(code: &[u8], skip: usize) -> DumpRows {
        let mut rows = DumpRows {
            lines: Vec::new(),
            cells: Vec::new(),
            has_data: false,
            has_offset_candidate: false,
        };
        let mut at = 0;
        while at < code.len() {
            let end = line_end(code, at);
            rows.line(code, at..end, skip);
            at = end + 1;
        }
        rows
    }

    fn line(&mut self, code: &[u8], line: Range<usize>, skip: usize) {
        let text = slice(code, line.clone());
        let text = text.trim_suffix(b"$").trim_ascii();
        if text.is_empty() || is_legend(text) || is_ruler(text) {
            return;
        }
        if is_bit_field(text) {
            self.words(code, line);
        } else if text == b"*" {
            self.lines.push(DumpLine::Repeat(line.start));
        } else if text.starts_with(b"...") || ellipsis::line(text).is_some() {
            self.lines.push(DumpLine::Elided(line.start));
        } else if let Some(row) = row::read(code, line.clone(), skip, &mut self.cells) {
            self.has_offset_candidate = true;
            let after = row.text..row.line.end;
            let alone = slice(code, after.clone()).trim_ascii();
            let alone = alone.is_empty() || alone == b"$";
            if alone || !row.cells.is_empty() || cells::characters(code, after).is_some() {
                self.has_data |= !alone;
                self.lines.push(DumpLine::Row(row));
            } else {
                self.words(code, line);
            }
        } else if text.ends_with(b" *") && self.follows_prefixed(code) {
            // The `*` has a quote marker or log prefix, like the previous row.
            self.lines.push(DumpLine::Repeat(line.start));
        } else {
            self.words(code, line);
        }
    }

    /// If all consecutive rows start with their offset, reclassifies rows with words before the
    /// offset as prose, such as tshark's `Arrival Time: Nov 29, 2026 17:52`.
    pub(super) fn drop_false_rows(&mut self, code: &[u8]) {
        let links: Vec<(usize, usize)> = (1..self.lines.len())
            .filter(|&next| self.is_linked(code, next - 1, next))
            .map(|next| (next - 1, next))
            .collect();
        let is_bare = |line: Option<&DumpLine>| match line {
            Some(DumpLine::Row(row)) => starts_with_offset(code, row),
            _ => false,
        };
        if links.len() < 2 || !links.iter().all(|&(row, _)| is_bare(self.lines.get(row))) {
            return;
        }
        for line in &mut self.lines {
            if let DumpLine::Row(row) = line
                && !starts_with_offset(code, row)
            {
                *line = DumpLine::Words(row.line.clone());
            }
        }
    }

    /// Whether a row of hex ends where the next begins.
    fn is_linked(&self, code: &[u8], row: usize, next: usize) -> bool {
        let (Some(DumpLine::Row(row)), Some(DumpLine::Row(next))) =
            (self.lines.get(row), self.lines.get(next))
        else {
            return false;
        };
        let at = offset(code, row, 16);
        let expected_len = offset(code, next, 16).zip(at);
        let expected_len = expected_len.and_then(|(next, at)| next.checked_sub(at));
        let expected_len =
            expected_len.filter(|expected_len| *expected_len > 0 && !row.cells.is_empty());
        expected_len.is_some_and(|expected_len| {
            row_len(&self.decode(code, row, CellFormat::Hex), expected_len, code, row).is_some()
        })
    }

    /// Whether the previous line is a row with text before its offset.
    fn follows_prefixed(&self, code: &[u8]) -> bool {
        let Some(DumpLine::Row(row)) = self.lines.last() else {
            return false;
        };
        let before = slice(code, row.line.start..row.offset.start);
        !before.trim_ascii().is_empty()
    }

    /// Records a line of prose, unless it is a table border.
    fn words(&mut self, code: &[u8], line: Range<usize>) {
        let text = slice(code, line.clone());
        let word = |word: &[u8]| {
            word.len() >= 3
                && word.iter().any(|b| b"ghijklmnopqrstuvwxyz".contains(&b.to_ascii_lowercase()))
        };
        let ruled = text.contains(&b'|') || memchr::memmem::find(text, b"-----").is_some();
        if !ruled && text.split(|b| !b.is_ascii_alphanumeric()).any(word) {
            self.lines.push(DumpLine::Words(line));
        }
    }

    pub(super) fn cells(&self, row: &DumpRow) -> &[Range<usize>] {
        self.cells.get(row.cells.clone()).unwrap_or_default()
    }

    pub(super) fn decode(&self, code: &[u8], row: &DumpRow, format: CellFormat) -> DecodedRow {
        if format == CellFormat::Characters {
            return cells::characters(code, row.text..row.line.end).unwrap_or_default();
        }
        cells::decode(format, code, self.cells(row))
    }

    /// Decodes a row with the blank cells that the `next` line shows to be spaces.
    pub(super) fn decode_before(
        &self,
        code: &[u8],
        row: &DumpRow,
        next: Option<&DumpLine>,
        layout: &DumpLayout,
    ) -> DecodedRow {
        if layout.format != CellFormat::Characters {
            return self.decode(code, row, layout.format);
        }
        let distance = |row, next| {
            let len =
                offset(code, next, layout.radix)?.checked_sub(offset(code, row, layout.radix)?)?;
            usize::try_from(len).ok()
        };
        let width = self.lines.windows(2).take(SAMPLE_ROWS).find_map(|pair| match pair {
            [DumpLine::Row(row), DumpLine::Row(next)] => distance(row, next),
            _ => None,
        });
        let n_cells = self
            .rows()
            .take(SAMPLE_ROWS)
            .map(|row| slice(code, row.text..row.line.end).trim_ascii_end().len() / 4);
        let width = width.unwrap_or(0).min(n_cells.max().unwrap_or(0).next_power_of_two());
        let len = match next {
            Some(DumpLine::Row(next)) => {
                distance(row, next).filter(|&len| len <= width).unwrap_or(0)
            }
            Some(DumpLine::Repeat(_)) => width,
            _ => 0,
        };
        cells::characters_up_to(code, row.text..row.line.end, len).unwrap_or_default()
    }

    /// Selects the format under which the most rows are consecutive.
    pub(super) fn layout(&self, code: &[u8]) -> DumpLayout {
        let mut best: Option<DumpLayout> = None;
        let characters = self.rows().take(SAMPLE_ROWS).any(|row| {
            matches!(row.offset.len(), 6 | 7)
                && slice(code, row.text..row.line.end).contains(&b'\\')
        });
        let characters = characters.then_some(CellFormat::Characters);
        for format in CELL_FORMATS.into_iter().chain(characters) {
            for radix in [16, 8, 10] {
                let layout = self.evaluate(code, format, radix);
                if best.is_none_or(|best| layout.score > best.score) {
                    best = Some(layout);
                }
            }
        }
        best.unwrap_or(DumpLayout::of(CellFormat::Hex, 16))
    }

    pub(super) fn rows(&self) -> impl Iterator<Item = &DumpRow> {
        self.lines.iter().filter_map(|line| match line {
            DumpLine::Row(row) => Some(row),
            _ => None,
        })
    }

    fn evaluate(&self, code: &[u8], format: CellFormat, radix: u32) -> DumpLayout {
        let mut layout = DumpLayout::of(format, radix);
        let mut style_score = 0;
        for (idx, line) in self.lines.iter().enumerate().take(2 * SAMPLE_ROWS) {
            let DumpLine::Row(row) = line else { continue };
            if slice(code, row.text..row.line.end).trim_ascii().is_empty()
                || (row.cells.is_empty() && format != CellFormat::Characters)
            {
                continue;
            }
            let decoded = self.decode_before(code, row, self.lines.get(idx + 1), &layout);
            if idx == 0 || style_score == 0 {
                let first = self.cells(row).first();
                let before = first.map_or(0, |cell| cell.start.saturating_sub(1));
                let is_debugger = row.style.zero_x && byte(code, before) == b'x';
                style_score = style(row, format, radix, &decoded, is_debugger);
            }
            if decoded.bytes.is_empty() {
                layout.breaks += 1;
                continue;
            }
            let expected_len =
                offset(code, row, radix).and_then(|at| match self.lines.get(idx + 1) {
                    Some(DumpLine::Row(next)) => offset(code, next, radix)?.checked_sub(at),
                    _ => None,
                });
            let len = match expected_len {
                Some(expected_len) if expected_len > 0 => {
                    match row_len(&decoded, expected_len, code, row) {
                        Some(len) => {
                            layout.links += 1;
                            Some(len)
                        }
                        None if is_address_jump(&decoded, expected_len, code, row) => {
                            layout.jumps += 1;
                            Some(decoded.bytes.len())
                        }
                        None => {
                            layout.breaks += 1;
                            None
                        }
                    }
                }
                _ => last_row_len(&decoded, code, row, 0, None),
            };
            if let Some(len) = len {
                layout.full_row_len = layout.full_row_len.max(len);
                layout.matching_columns +=
                    usize::from(column_match(&decoded, len, code, row) == ColumnMatch::Equal);
            }
        }
        layout.score = 8 * layout.links as i64 - 6 * layout.breaks as i64
            + 4 * layout.matching_columns as i64
            + style_score;
        layout
    }
}

/// Whether only punctuation and whitespace precede a row's offset.
fn starts_with_offset(code: &[u8], row: &DumpRow) -> bool {
    let before = slice(code, row.line.start..row.offset.start);
    let before = before.trim_suffix(b"0x");
    !before.iter().any(u8::is_ascii_alphanumeric)
}

/// Whether anything other than digits and separators precedes a row's offset.
pub(super) fn has_word_prefix(code: &[u8], row: &DumpRow) -> bool {
    let before = slice(code, row.line.start..row.offset.start);
    let is_hex_or_separator = |b: &u8| b.is_ascii_hexdigit() || b" \t:,-|xX".contains(b);
    !before.iter().all(is_hex_or_separator)
}

/// Whether a line is a Wireshark bit field: `.... 0101 = Header Length: 20`.
fn is_bit_field(text: &[u8]) -> bool {
    let len = text.iter().take_while(|b| b"01. ".contains(b)).count();
    text.get(..len).is_some_and(|bits| bits.contains(&b'.'))
        && text.get(len) == Some(&b'=')
        && text.get(len + 1) == Some(&b' ')
}

/// Whether a debugger row has only cells and the next row starts beyond its end.
fn is_address_jump(decoded: &DecodedRow, expected_len: u64, code: &[u8], row: &DumpRow) -> bool {
    let end = decoded.ends.last().map_or(row.text, |(_, end)| *end);
    row.has_address()
        && expected_len > decoded.bytes.len() as u64
        && slice(code, end..row.line.end).trim_ascii().is_empty()
}

/// A tie-breaking score for how well the row's appearance suits a cell format.
fn style(
    row: &DumpRow,
    format: CellFormat,
    radix: u32,
    decoded: &DecodedRow,
    is_debugger: bool,
) -> i64 {
    let words = matches!(decoded.word, 2 | 4 | 8) && !row.style.marked();
    let is_word = matches!(decoded.word, 2 | 4 | 8);
    let order = match format {
        // gdb prints words in host byte order, which is almost always little-endian.
        CellFormat::LittleHex if is_debugger && is_word => 3,
        // hexdump and od print little-endian words; xxd and tcpdump punctuate their offsets.
        CellFormat::LittleHex if words && matches!(row.offset.len(), 6 | 7) => 3,
        // WinDbg's `dd`, recognised by its split address.
        CellFormat::LittleHex if is_word && row.style.split_address => 3,
        // Small enough that one matching ASCII column outweighs it.
        CellFormat::LittleHex => -1,
        CellFormat::Hex => 1,
        _ => 0,
    };
    order + i64::from(radix == 16)
}

pub(super) fn offset(code: &[u8], row: &DumpRow, radix: u32) -> Option<u64> {
    let digits = std::str::from_utf8(slice(code, row.offset.clone())).ok()?;
    u64::from_str_radix(digits, radix).ok()
}

pub(super) fn column_match(
    decoded: &DecodedRow,
    len: usize,
    code: &[u8],
    row: &DumpRow,
) -> ColumnMatch {
    let end =
        decoded.ends.iter().find(|(bytes, _)| *bytes >= len).map_or(row.text, |(_, end)| *end);
    let text = slice(code, end..row.line.end);
    // A single space separates cells, never the ASCII column from the cells.
    if let [b' ', after, ..] = text
        && !b" \t|>*\"[".contains(after)
    {
        return ColumnMatch::Other;
    }
    let bytes = decoded.bytes.iter().take(len).map(|(byte, _)| *byte);
    ascii_column::compare(bytes, text)
}

/// Returns the row length implied by the next row's offset, if the row can end there.
pub(super) fn row_len(
    decoded: &DecodedRow,
    expected_len: u64,
    code: &[u8],
    row: &DumpRow,
) -> Option<usize> {
    let expected_len = usize::try_from(expected_len).ok()?;
    let all = decoded.bytes.len();
    // The last word of a dump may be zero-padded.
    if expected_len == all
        || (expected_len < all
            && all - expected_len < decoded.word.min(8)
            && all - decoded.word < expected_len)
    {
        return Some(expected_len);
    }
    let on_cell = decoded.ends.iter().any(|(bytes, _)| *bytes == expected_len);
    let fits = on_cell
        && matches!(
            column_match(decoded, expected_len, code, row),
            ColumnMatch::Equal | ColumnMatch::Differs
        );
    fits.then_some(expected_len)
}

/// Returns the length of a row that has no successor: up to its own ASCII column if one matches,
/// otherwise up to where that column starts in earlier rows.
pub(super) fn last_row_len(
    decoded: &DecodedRow,
    code: &[u8],
    row: &DumpRow,
    full: usize,
    column: Option<usize>,
) -> Option<usize> {
    let max_len = if full > 0 { full } else { decoded.bytes.len() };
    let mut differs = None;
    let mut blank = None;
    for &(bytes, _) in decoded.ends.iter().rev() {
        if bytes > max_len {
            continue;
        }
        match column_match(decoded, bytes, code, row) {
            ColumnMatch::Equal => return Some(bytes),
            ColumnMatch::Blank => blank = Some(bytes),
            ColumnMatch::Differs if differs.is_none() => differs = Some(bytes),
            _ => {}
        }
    }
    if column.is_none() && blank.is_some() {
        return blank;
    }
    let before_column = column.and_then(|column| {
        let ends = decoded.ends.iter().rev();
        let end =
            ends.copied().find(|(bytes, end)| *bytes <= max_len && end - row.line.start <= column);
        end.map(|(bytes, _)| bytes)
    });
    differs.or(before_column).or(blank).or(Some(decoded.bytes.len().min(max_len)))
}
