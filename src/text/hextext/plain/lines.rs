//! Classifies the lines of a text as hex, prose, omission markers or blank.
//!
//! Each run of hex keeps the text before it as a label and the text after it as a note. The first
//! invalid character within hex is recorded as an error.

use std::ops::Range;

use super::runs::{Run, RunParser};
use crate::text::hextext::{
    findings::RawError,
    lex::{
        bytes::{hex_value, line_end, slice},
        ellipsis,
        endpoint::Endpoints,
        hex::{self, Cell},
    },
};

/// All lines of a text.
pub(super) struct HexLines {
    /// The cells of all entries.
    pub(super) cells: Vec<Cell>,
    pub(super) lines: Vec<Line>,
    /// Text that follows bytes on their line.
    pub(super) notes: Vec<Range<usize>>,
    /// Number of lines without hex.
    pub(super) words: usize,
    /// Number of entries preceded by words.
    pub(super) labelled: usize,
    /// Number of entries that start their line.
    pub(super) leading: usize,
    /// Number of runs that were rejected as entries.
    pub(super) rejected: usize,
    /// The most recent direction arrow.
    direction: Option<Direction>,
    pub(super) error: Option<RawError>,
}

/// The content of a line. A line with several runs yields several entries.
pub(super) enum Line {
    Blank,
    Words(Range<usize>),
    /// An omission marker, as a range of cell indexes.
    Gap(Range<usize>),
    Entry(Entry),
}

/// A run of hex words.
pub(super) struct Entry {
    /// Indexes into the cells of all lines.
    pub(super) cells: Range<usize>,
    /// The words before it on its line.
    pub(super) label: Option<Range<usize>>,
    /// Whether it is the first thing on its line.
    pub(super) leads: bool,
    /// Whether it is almost certainly data.
    pub(super) is_certain: bool,
}

/// Labels that mark the following digits as an identifier rather than data.
const IDENTIFIER_LABELS: [&[u8]; 14] = [
    b"trace",
    b"traceid",
    b"trace_id",
    b"span",
    b"span_id",
    b"commit",
    b"sha",
    b"sha1",
    b"sha256",
    b"md5",
    b"hash",
    b"digest",
    b"etag",
    b"checksum",
];

/// Whether a run is an identifier, such as `trace 4bf92f35...`. Leading zeros suggest a size prefix
/// instead.
fn is_identifier(label: &[u8], code: &[u8], cells: Option<&[Cell]>) -> bool {
    let Some([Cell::Digits(digits)]) = cells else {
        return false;
    };
    let mut words = label.rsplit(|byte| !byte.is_ascii_alphanumeric() && *byte != b'_');
    let last = words.find(|word| !word.is_empty()).unwrap_or_default();
    let last = last.to_ascii_lowercase();
    IDENTIFIER_LABELS.contains(&last.as_slice())
        && digits.len() <= 64
        && !slice(code, digits.clone()).starts_with(b"00")
}

/// Whether a label ends like a field name: `size:`, `size =`, `| size |`, or with wide spacing.
fn is_name(label: &[u8]) -> bool {
    let label = label.trim_suffix(b"0x");
    let label = label.trim_suffix(b"`");
    let text = label.trim_ascii_end();
    let gap = label.len() - text.len();
    matches!(text.last(), Some(b':' | b'=' | b'|')) || gap >= 2 || label.ends_with(b"\t")
}

/// The direction of the arrow at the start of a line.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Direction {
    Outbound,
    Inbound,
}

impl Direction {
    /// Parses `--> 00`, `<<< 00`, `> 00`, or an arrow on its own.
    fn of(line: &[u8]) -> Option<Direction> {
        let line = line.trim_ascii_start();
        let len = line.iter().take_while(|b| b"<>-=".contains(b)).count();
        let (arrow, rest) = line.split_at_checked(len)?;
        if !matches!(rest, [] | [b' ' | b'\t' | b'\r', ..]) {
            return None;
        }
        match (arrow.contains(&b'>'), arrow.contains(&b'<')) {
            (true, false) => Some(Direction::Outbound),
            (false, true) => Some(Direction::Inbound),
            _ => None,
        }
    }
}

impl HexLines {
    /// Reads all lines.
    pub(super) fn of(code: &[u8], endpoints: &Endpoints) -> HexLines {
        let mut lines = HexLines {
            cells: Vec::new(),
            lines: Vec::new(),
            notes: Vec::new(),
            words: 0,
            labelled: 0,
            leading: 0,
            rejected: 0,
            direction: None,
            error: None,
        };
        let mut at = 0;
        while at < code.len() {
            let end = line_end(code, at);
            lines.line(code, endpoints, at, end);
            at = end + 1;
        }
        lines.strip_sign_extension(code);
        lines
    }

    /// Reduces sign-extended bytes from `printf("%x")`, such as `ffffff9a`, to their last two
    /// digits, provided that all other groups are single bytes.
    fn strip_sign_extension(&mut self, code: &[u8]) {
        let is_wide = |cell: &Range<usize>| {
            let digits = slice(code, cell.clone());
            let sign = digits.get(..6).filter(|_| digits.len() == 8);
            sign.is_some_and(|sign| sign.eq_ignore_ascii_case(b"ffffff"))
                && digits.get(6).is_some_and(|digit| hex_value(*digit) >= 8)
        };
        let mut n_wide = 0;
        let mut n_narrow = 0;
        for cell in &self.cells {
            match cell {
                Cell::Digits(range) if range.len() <= 2 => n_narrow += 1,
                Cell::Digits(range) if is_wide(range) => n_wide += 1,
                Cell::Digits(_) => return,
                _ => {}
            }
        }
        if n_wide == 0 || n_narrow == 0 {
            return;
        }
        for cell in &mut self.cells {
            if let Cell::Digits(range) = cell
                && range.len() > 2
            {
                range.start = range.end - 2;
            }
        }
    }

    /// Whether the lines are the named fields of one message: `api key: 00 12`.
    ///
    /// If so, short values count as data too. To exclude metadata from a log (`size: 35`), no group
    /// may have an odd length, and either a short field has at least two bytes or the first field
    /// is just a size prefix.
    pub(super) fn are_fields(&self, code: &[u8]) -> bool {
        let mut n_fields = 0;
        let mut n_short = 0;
        let mut n_frames = 0;
        let mut begins_with_size = false;
        for line in &self.lines {
            let Line::Entry(entry) = line else { continue };
            let cells = self.cells.get(entry.cells.clone()).unwrap_or_default();
            let mut n_digits = 0;
            for cell in cells {
                let Cell::Digits(range) = cell else { continue };
                if range.len() % 2 == 1 {
                    return false;
                }
                n_digits += range.len();
            }
            let Some(label) = &entry.label else { continue };
            if !is_name(slice(code, label.clone())) {
                return false;
            }
            let part = hex::join(code, cells.iter(), 0).unwrap_or_default();
            begins_with_size |= n_fields == 0 && matches!(part.bytes.as_slice(), [0, _, _, _]);
            n_frames += usize::from(n_digits > 8 && part.is_frame());
            n_fields += 1;
            n_short += usize::from(!entry.is_certain && n_digits >= 4);
        }
        n_fields >= 2 && n_short >= 1 || n_fields >= 3 && n_frames == 0 && begins_with_size
    }

    /// Returns the labels of all entries, without their trailing delimiters.
    pub(super) fn labels(&self, code: &[u8]) -> Vec<Range<usize>> {
        let entries = self.lines.iter().filter_map(|line| match line {
            Line::Entry(entry) => entry.label.clone(),
            _ => None,
        });
        let bare = |label: Range<usize>| {
            let words = slice(code, label.clone());
            let words = words.trim_suffix(b"0x");
            let mark = |byte: &&u8| b" \t:=|".contains(byte);
            let marks = words.iter().rev().take_while(mark).count();
            label.start..label.start + words.len() - marks
        };
        entries.map(bare).collect()
    }

    fn line(&mut self, code: &[u8], endpoints: &Endpoints, start: usize, end: usize) {
        let text = slice(code, start..end);
        if let Some(direction) = Direction::of(text) {
            // A change of direction starts a new message.
            if self.direction.is_some_and(|before| before != direction) {
                self.lines.push(Line::Words(start..start));
            }
            self.direction = Some(direction);
        }
        if let Some(len) = ellipsis::line(text) {
            let cells = self.cells.len()..self.cells.len() + 1;
            self.cells.push(Cell::Gap(len, start));
            return self.lines.push(Line::Gap(cells));
        }
        let RunParser {
            mut runs, words, hex_digits, alphanumerics, suspect, n_name_numbers, ..
        } = RunParser::read(code, endpoints, start..end, &mut self.cells);
        if self.error.is_none()
            && let Some((at, confidence)) = suspect
            && hex_digits >= 8
            && hex_digits * 5 >= alphanumerics * 3
        {
            self.error = Some(hex::invalid_digit_error(code, at, confidence));
        }
        if runs.is_empty() {
            if words > 0 {
                self.words += 1;
                self.lines.push(Line::Words(start..end));
            } else if slice(code, start..end).trim_ascii().is_empty() {
                self.lines.push(Line::Blank);
            }
            return;
        }
        for run in &mut runs {
            let label = slice(code, start..run.start);
            run.is_certain &= !is_identifier(label, code, self.cells.get(run.cells.clone()));
        }
        self.rejected += n_name_numbers + runs.len();
        self.take(runs, start..end);
    }

    /// Keeps the runs on a line that may be data: all certain ones, or else the leading or longest
    /// one.
    fn take(&mut self, runs: Vec<Run>, line: Range<usize>) {
        let is_certain = runs.iter().any(|run| run.is_certain);
        let longest = runs.iter().map(|run| run.digits).max().unwrap_or(0);
        let mut taken = false;
        let mut from = line.start;
        for run in runs {
            let leads = run.words_before == 0;
            let is_taken = if is_certain {
                run.is_certain
            } else {
                leads || (!taken && run.digits == longest)
            };
            if !is_taken {
                continue;
            }
            taken = true;
            self.rejected -= 1;
            self.leading += usize::from(leads);
            self.labelled += usize::from(!leads);
            if run.end < line.end && run.noted {
                self.notes.push(run.end..line.end);
            }
            self.lines.push(Line::Entry(Entry {
                cells: run.cells,
                label: (!leads).then_some(from..run.start),
                leads,
                is_certain: run.is_certain,
            }));
            from = run.end;
            if !is_certain {
                break;
            }
        }
    }
}
