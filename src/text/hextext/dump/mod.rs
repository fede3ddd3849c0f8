//! Dumps with an offset column, as printed by xxd, hexdump, od, tcpdump, Wireshark and loggers.
//!
//! A row's offset plus its length must equal the next row's offset. This determines the radix of
//! the offsets, the cell format, and where the cells end and a hex-like ASCII column begins. An
//! offset that restarts begins a new part, one that jumps leaves a gap, and `*` repeats the
//! previous row. Without two consecutive rows, text is a dump only if its ASCII column or offset
//! punctuation indicates so.

pub(super) mod ascii_column;
mod cells;
mod layout;
mod legend;
pub(super) mod od_chars;
pub(super) mod od_words;
pub(super) mod repetitions;
mod row;
mod tool_name;

use std::ops::Range;

use self::ascii_column::ColumnMatch;
use self::cells::{CellFormat, DecodedRow};
use self::layout::{
    DumpLayout, DumpLine, DumpRows, column_match, has_word_prefix, last_row_len, offset, row_len,
};
use self::row::DumpRow;
use super::findings::{Findings, RawCandidate, RawPart};
use super::outcome::Family;
use super::{comments, confidence};
use crate::text::hextext::lex::bytes::slice;

/// Maximum number of bytes that `*` lines may expand to. Beyond it they become gaps, so a hostile
/// offset cannot exhaust memory.
const MAX_REPEATED_BYTES: u64 = 1 << 24;
/// Exclusive limit on the numbers in a log prefix that are skipped to find the offset.
const MAX_SKIPPED: usize = 8;
/// The same limit when the row offsets do not confirm the result.
const MAX_SKIPPED_UNCONFIRMED: usize = 3;
/// Maximum number of per-row warnings.
const MAX_WARNINGS: usize = 5;

/// Finds a dump.
pub(super) fn find(code: &[u8], found: &mut Findings) {
    let mut best: Option<(DumpRows, DumpLayout)> = None;
    for skip in 0..MAX_SKIPPED {
        let mut rows = DumpRows::of(code, skip);
        if !rows.has_data {
            if rows.has_offset_candidate { continue } else { break }
        }
        rows.drop_false_rows(code);
        let layout = rows.layout(code);
        let is_confirmed = layout.links > 0 && layout.breaks == 0;
        let is_better = |(_, known): &(DumpRows, DumpLayout)| layout.score > known.score;
        // Many leading digit groups are data, unless words show them to be a log prefix.
        let is_log = || rows.rows().all(|row| has_word_prefix(code, row));
        if (skip < MAX_SKIPPED_UNCONFIRMED || is_confirmed && is_log())
            && best.as_ref().is_none_or(is_better)
        {
            best = Some((rows, layout));
            if is_confirmed {
                break;
            }
        }
    }
    if let Some((rows, layout)) = best {
        build(code, &rows, &layout, found);
    }
}

/// Decodes the rows using `layout` and adds the resulting candidate.
fn build(code: &[u8], rows: &DumpRows, layout: &DumpLayout, found: &mut Findings) {
    let mut builder = DumpBuilder {
        code,
        layout,
        parts: Vec::new(),
        expected: None,
        label: None,
        last: Vec::new(),
        repeat: None,
        elided: None,
        column: None,
        repeated: 0,
        warnings: Vec::new(),
        comments: Vec::new(),
        rows: 0,
    };
    for (idx, line) in rows.lines.iter().enumerate() {
        match line {
            DumpLine::Words(range) => {
                builder.label = Some(range.clone());
                builder.comments.extend(comments::after_cells(code, range.clone(), &[]));
            }
            DumpLine::Repeat(at) => builder.repeat = Some(*at),
            DumpLine::Elided(at) => builder.elide(*at),
            DumpLine::Row(row) => {
                let next = rows.lines.get(idx + 1);
                let decoded = rows.decode_before(code, row, next, layout);
                if decoded.bytes.last() == Some(&(b' ', row.line.end)) {
                    builder.warn(
                        row.line.end,
                        "read the missing cells of this row as spaces".to_owned(),
                    );
                }
                builder.row(row, decoded, next);
            }
        }
    }
    let first =
        rows.rows().find(|row| !row.cells.is_empty() || layout.format == CellFormat::Characters);
    let Some(first) = first else { return };
    let Some(confidence) = confidence(code, rows, layout, first) else {
        return;
    };
    let word = rows.decode(code, first, layout.format).word;
    let notation = tool_name::name(layout, first, code, word);
    let is_little_endian = matches!(
        layout.format,
        CellFormat::LittleHex | CellFormat::OctalWords | CellFormat::DecimalWords
    );
    if is_little_endian {
        let text =
            format!("{word}-byte words are read as little-endian (least significant byte first)");
        builder.warnings.insert(0, (first.offset.start, text));
    }
    found.add(RawCandidate {
        family: Family::Dump,
        notation,
        is_table: false,
        confidence,
        evidence: evidence(layout, builder.rows),
        parts: builder.parts,
        warnings: builder.warnings,
        comments: builder.comments,
    });
    // Without an ASCII column the byte order is only inferred from the tool, so offer both.
    if layout.format == CellFormat::LittleHex && layout.matching_columns == 0 {
        build_big_endian(code, rows, layout, found);
    }
}

/// Adds the alternative in which words are read in printed order instead of little-endian.
fn build_big_endian(code: &[u8], rows: &DumpRows, layout: &DumpLayout, found: &mut Findings) {
    let layout = DumpLayout { format: CellFormat::Hex, ..*layout };
    let mut other = Findings::default();
    build(code, rows, &layout, &mut other);
    for mut candidate in other.candidates {
        candidate.confidence = candidate.confidence.min(confidence::BIG_ENDIAN_DUMP);
        candidate.evidence.push_str(", if the words are big-endian");
        found.add(candidate);
    }
}

/// Confidence that the rows are a dump, or `None` if they are not.
fn confidence(code: &[u8], rows: &DumpRows, layout: &DumpLayout, first: &DumpRow) -> Option<u8> {
    let style = first.style;
    // Among many rows of plain hex, two first bytes can differ by the length of a row.
    let is_spaced_evenly = matches!(rows.cells(first), [a, b, ..] if a.end + style.gap == b.start);
    let is_like_cell = first.offset.len() == 2 && !style.marked() && is_spaced_evenly;
    let may_be_plain = is_like_cell && rows.rows().nth(3).is_some();
    Some(match (layout.links, layout.breaks, layout.matching_columns) {
        (links, breaks, _) if breaks > links => return None,
        (2.., 0, _) | (1.., 0, 1..) => confidence::CONFIRMED_DUMP,
        (1, 0, 0) if may_be_plain => confidence::DUMP_LIKE_PLAIN_HEX,
        (1.., 0, _) => confidence::TWO_ROW_DUMP,
        (1.., _, 1..) => confidence::BROKEN_DUMP_WITH_ASCII,
        (1.., _, _) => confidence::BROKEN_DUMP,
        (_, _, 1..) => confidence::ROW_WITH_ASCII,
        _ if layout.jumps > 0 => confidence::DUMP_WITH_GAPS,
        _ if offset(code, first, layout.radix) != Some(0) => return None,
        _ if style.colon || style.bracket => confidence::ROW_WITH_MARKED_OFFSET,
        _ if style.zero_x => confidence::ROW_WITH_HEX_OFFSET,
        _ if style.bar || style.gap >= 2 => confidence::ROW_WITH_DETACHED_OFFSET,
        // `0000 00 00 00 12`: one four-digit group followed only by pairs.
        _ if rows.cells(first).len() >= 4 && are_pairs(rows.cells(first)) => {
            confidence::ROW_OF_PAIRS
        }
        _ => confidence::ROW_WITH_BARE_OFFSET,
    })
}

/// Describes the evidence for a dump of `n_rows` rows.
fn evidence(layout: &DumpLayout, n_rows: usize) -> String {
    match (layout.links, layout.matching_columns) {
        (0, 0) => "the row starts with an offset".to_owned(),
        (0, _) => "the row starts with an offset and its ASCII column matches".to_owned(),
        (_, 0) => format!("the offsets of {n_rows} rows are consecutive"),
        _ => {
            format!("the offsets of {n_rows} rows are consecutive and the ASCII column matches")
        }
    }
}

fn are_pairs(cells: &[Range<usize>]) -> bool {
    cells.iter().all(|cell| cell.len() == 2)
}

/// Expands the `*` at `at` by repeating the previous row for `gap` bytes.
fn repeat_row(part: &mut RawPart, last: &[u8], gap: u64, at: usize) {
    for &byte in last.iter().cycle().take(gap as usize) {
        part.push(byte, at);
    }
}

struct DumpBuilder<'a> {
    code: &'a [u8],
    layout: &'a DumpLayout,
    parts: Vec<RawPart>,
    /// The dump offset just past the last byte of the current part.
    expected: Option<u64>,
    label: Option<Range<usize>>,
    /// The bytes of the previous row.
    last: Vec<u8>,
    repeat: Option<usize>,
    elided: Option<usize>,
    /// The text column at which the ASCII column of earlier rows starts.
    column: Option<usize>,
    repeated: u64,
    warnings: Vec<(usize, String)>,
    comments: Vec<Range<usize>>,
    rows: usize,
}

impl DumpBuilder<'_> {
    fn elide(&mut self, at: usize) {
        self.elided = Some(at);
        if let Some(part) = self.parts.last_mut() {
            part.push_gap(None, at);
        }
    }

    fn warn(&mut self, at: usize, text: String) {
        if self.warnings.len() < MAX_WARNINGS {
            self.warnings.push((at, text));
        }
    }

    fn row(&mut self, row: &DumpRow, decoded: DecodedRow, next: Option<&DumpLine>) {
        let Some(at) = offset(self.code, row, self.layout.radix) else {
            return;
        };
        if decoded.bytes.is_empty() {
            if self.expected.is_some_and(|expected| at >= expected || at + 8 > expected) {
                self.end(at, row.line.start);
            }
            return;
        }
        self.rows += 1;
        self.seek(at, row);
        let expected_len = match next {
            Some(DumpLine::Row(next)) => offset(self.code, next, self.layout.radix)
                .and_then(|next| next.checked_sub(at))
                .filter(|expected_len| *expected_len > 0),
            _ => None,
        };
        let exact =
            expected_len.and_then(|expected_len| row_len(&decoded, expected_len, self.code, row));
        let take = exact
            .or_else(|| {
                last_row_len(&decoded, self.code, row, self.layout.full_row_len, self.column)
            })
            .unwrap_or(decoded.bytes.len());
        let column_match = column_match(&decoded, take, self.code, row);
        if column_match == ColumnMatch::Differs {
            let text = "the ASCII column of this row disagrees with its bytes";
            self.warn(row.line.start, text.into());
        }
        let end = decoded.ends.iter().find(|(bytes, _)| *bytes >= take);
        let end = end.map_or(row.text, |(_, end)| *end);
        if matches!(column_match, ColumnMatch::Equal | ColumnMatch::Differs) {
            let rest = slice(self.code, end..row.line.end);
            let blanks = rest.iter().take_while(|b| matches!(b, b' ' | b'\t')).count();
            // Use the maximum, since a short row may not be padded to the column.
            self.column = Some(self.column.unwrap_or(0).max(end + blanks - row.line.start));
        }
        let Some(part) = self.parts.last_mut() else {
            return;
        };
        self.last.clear();
        for &(byte, at) in decoded.bytes.iter().take(take) {
            part.push(byte, at);
            self.last.push(byte);
        }
        self.comments.extend(comments::after_cells(self.code, end..row.line.end, &self.last));
        self.expected = Some(at.saturating_add(take as u64));
    }

    /// Positions the output for a row at offset `at`: continues the part, adds a gap or starts a
    /// new part.
    fn seek(&mut self, at: u64, row: &DumpRow) {
        let repeat = self.repeat.take();
        let elided = self.elided.take();
        match self.expected {
            Some(expected) if at == expected => return,
            Some(expected)
                if at > expected
                    && (repeat.is_some() || elided.is_some() || self.label.is_none()) =>
            {
                self.jump(at - expected, repeat, elided, row);
                return;
            }
            // If the previous row was longer than the offsets allow, warn and continue the part.
            Some(expected) if at > 0 && at < expected && expected - at < self.last.len() as u64 => {
                self.warn(
                    row.offset.start,
                    format!("the row offset is {at:#x}, but {expected:#x} bytes precede it"),
                );
                return;
            }
            _ => {}
        }
        let label = self.label.take();
        self.parts.push(RawPart { label, ..RawPart::default() });
    }

    fn jump(&mut self, gap: u64, repeat: Option<usize>, elided: Option<usize>, row: &DumpRow) {
        let Some(part) = self.parts.last_mut() else {
            return;
        };
        if let (Some(at), false) = (repeat, self.last.is_empty()) {
            if self.repeated + gap <= MAX_REPEATED_BYTES {
                self.repeated += gap;
                return repeat_row(part, &self.last, gap, at);
            }
            part.push_gap(Some(gap), at);
            return self.warn(at, format!("omitted {gap} repeated bytes"));
        }
        if elided.is_some() {
            part.gaps.pop();
        }
        part.push_gap(Some(gap), elided.unwrap_or(row.line.start));
        if elided.is_none() {
            self.warn(row.offset.start, format!("the offsets skip {gap} bytes before this row"));
        }
    }

    /// Handles a line with only an offset, which marks the end of the dump.
    fn end(&mut self, at: u64, line: usize) {
        let repeat = self.repeat.take();
        let elided = self.elided.take();
        let expected = self.expected.unwrap_or(at);
        let word = match self.layout.format {
            CellFormat::LittleHex => 8,
            CellFormat::OctalWords | CellFormat::DecimalWords => 2,
            _ => 1,
        };
        if let Some(part) = self.parts.last_mut() {
            let padding = expected.saturating_sub(at);
            if padding > 0 && padding < word {
                part.truncate(part.bytes.len().saturating_sub(padding as usize));
            } else if at > expected {
                let gap = at - expected;
                if let (Some(at), true) =
                    (repeat, self.repeated + gap <= MAX_REPEATED_BYTES && !self.last.is_empty())
                {
                    self.repeated += gap;
                    repeat_row(part, &self.last, gap, at);
                } else {
                    if elided.is_some() {
                        part.gaps.pop();
                    }
                    part.push_gap(Some(gap), elided.or(repeat).unwrap_or(line));
                }
            }
        }
        // Any further rows belong to another dump.
        self.expected = None;
    }
}
