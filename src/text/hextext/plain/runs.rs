//! Splits one line into runs of hex words, and finds the first character that should have been a
//! hex digit. The caller, which sees all lines, decides which runs are data.

use std::ops::Range;

use super::non_data::{self, LineContext};
use crate::text::hextext::confidence;
use crate::text::hextext::dump::ascii_column::{self, ColumnMatch};
use crate::text::hextext::lex::{
    bytes::{byte, hex_pair, slice},
    ellipsis,
    endpoint::Endpoints,
    hex::{self, Cell},
    timestamp,
};

/// Maximum bytes in a row with an ASCII column.
const MAX_ROW_BYTES: usize = 64;
/// Maximum characters in such a row.
const MAX_ROW_LEN: usize = 512;
/// Minimum number of dot-separated bytes, to exclude IP addresses.
const MIN_DOTTED_BYTES: usize = 6;
/// U+FFFD.
const REPLACEMENT: &[u8] = b"\xef\xbf\xbd";

/// Units that mark the preceding number as a count.
const UNITS: [&[u8]; 5] = [b"byte", b"octet", b"item", b"row", b"line"];

/// A sequence of hex words with only separators between them.
pub(super) struct Run {
    /// Indexes into the cells of all lines.
    pub(super) cells: Range<usize>,
    pub(super) start: usize,
    pub(super) end: usize,
    pub(super) digits: usize,
    /// Number of non-hex words before it on its line.
    pub(super) words_before: usize,
    /// Whether it is almost certainly data.
    pub(super) is_certain: bool,
    /// Whether words follow it.
    pub(super) noted: bool,
}

/// Parses one line.
pub(super) struct RunParser<'a> {
    code: &'a [u8],
    line: Range<usize>,
    cells: &'a mut Vec<Cell>,
    pub(super) runs: Vec<Run>,
    /// The first cell of the current run, and the number of words before it.
    open: Option<(usize, usize)>,
    pub(super) words: usize,
    /// The invalid character in a word as long as the previous cell; an error if a cell follows.
    bad_cell: Option<usize>,
    /// Whether the last word had a `0x` prefix.
    prefixed: bool,
    /// End of the last cell or word.
    last_end: usize,
    /// End of the last non-hex word.
    word_end: Option<usize>,
    /// Count of numbers that are part of a name.
    pub(super) n_name_numbers: usize,
    pub(super) hex_digits: usize,
    pub(super) alphanumerics: usize,
    /// Offset of the first invalid character, and the confidence that it is an error.
    pub(super) suspect: Option<(usize, u8)>,
}

impl<'a> RunParser<'a> {
    /// Reads a line; its cells are appended to `cells`.
    pub(super) fn read(
        code: &'a [u8],
        endpoints: &Endpoints,
        line: Range<usize>,
        cells: &'a mut Vec<Cell>,
    ) -> Self {
        let start = line.start;
        let mut parser = RunParser {
            code,
            line,
            cells,
            runs: Vec::new(),
            open: None,
            words: 0,
            bad_cell: None,
            prefixed: false,
            last_end: start,
            word_end: None,
            n_name_numbers: 0,
            hex_digits: 0,
            alphanumerics: 0,
            suspect: None,
        };
        parser.line(endpoints);
        parser
    }

    fn line(&mut self, endpoints: &Endpoints) {
        let mut at = timestamp::skip(self.code, self.line.start, self.line.end);
        self.words += usize::from(at > self.line.start);
        while at < self.line.end {
            if self.is_column(at) {
                self.words += 1;
                self.close(at, true);
                return;
            }
            let here = byte(self.code, at);
            at = if let Some(end) = self.context().stamp(at) {
                self.words += 1;
                self.last_end = end;
                end
            } else if let Some(end) = endpoints.end(at).filter(|_| here != b' ') {
                // One in a log prefix has been blanked out, and is not a label.
                self.close(at, true);
                self.words += 1;
                self.last_end = end;
                end
            } else if here.is_ascii_alphanumeric() {
                self.word(at)
            } else if here == b'.'
                && let Some(end) = self.dotted(at)
            {
                let pairs = (at..end).step_by(3);
                self.cells.extend(pairs.map(|dot| Cell::Digits(dot + 1..dot + 3)));
                self.hex_digits += (end - at) / 3 * 2;
                self.last_end = end;
                end
            } else if (self.open.is_some() || self.words == 0)
                && let Some((end, len)) = ellipsis::at(self.code, at)
            {
                self.open_run();
                self.cells.push(Cell::Gap(len, at));
                self.last_end = end;
                end
            } else {
                self.punctuation(at, here);
                at + 1
            };
        }
        // A line of pairs ends with an invalid pair.
        if let Some(at) = self.bad_cell.take() {
            self.suspect = self.suspect.or(Some((at, confidence::INVALID_CELL_ERROR)));
        }
        self.close(self.line.end, false);
    }

    fn context(&self) -> LineContext<'a> {
        LineContext {
            code: self.code,
            line_end: self.line.end,
            words: self.words,
            word_end: self.word_end,
            is_open: self.open.is_some(),
        }
    }

    /// Whether the ASCII column for the current run starts at `at`.
    fn is_column(&self, at: usize) -> bool {
        let Some((first, _)) = self.open else {
            return false;
        };
        // Check this first: the space left by a blanked comment may be as long as the paste.
        if self.line.len() > MAX_ROW_LEN {
            return false;
        }
        let gap = slice(self.code, self.last_end..at);
        let is_gap = gap.iter().all(|byte| matches!(byte, b' ' | b'\t'));
        let is_marked = byte(self.code, at) == b'|' && !gap.is_empty();
        let is_blank = matches!(byte(self.code, at), b' ' | b'\t' | b'\r');
        let cells = self.cells.get(first..).unwrap_or_default();
        if !is_gap
            || is_blank
            || !(gap.len() >= 2 || is_marked)
            || !(4..=MAX_ROW_BYTES).contains(&cells.len())
        {
            return false;
        }
        let pairs: Option<Vec<u8>> = cells
            .iter()
            .map(|cell| match cell {
                Cell::Digits(range) => {
                    slice(self.code, range.clone()).try_into().ok().map(hex_pair)
                }
                _ => None,
            })
            .collect();
        let text = slice(self.code, self.last_end..self.line.end);
        pairs.is_some_and(|bytes| {
            ascii_column::compare(bytes.iter().copied(), text) == ColumnMatch::Equal
        })
    }

    /// Returns the end of `.00.12.03...` after a pair, if it is too long to be an IP address.
    fn dotted(&self, at: usize) -> Option<usize> {
        let rest = slice(self.code, at..self.line.end);
        let is_pair = |group: &&[u8; 3]| matches!(group, [b'.', high, low] if high.is_ascii_hexdigit() && low.is_ascii_hexdigit());
        let all = rest.as_chunks::<3>().0.iter().take_while(is_pair).count();
        // The last pair may be the start of a longer word.
        let is_complete = !byte(self.code, at + 3 * all).is_ascii_alphanumeric();
        let count = all - usize::from(!is_complete && all > 0);
        let end = at + 3 * count;
        let before = self.cells.len() - self.open.map_or(0, |(first, _)| first);
        let joined = self.open.is_some() && self.last_end == at && self.width_before() == Some(2);
        (joined && count > 0 && before + count >= MIN_DOTTED_BYTES).then_some(end)
    }

    fn punctuation(&mut self, at: usize, here: u8) {
        // `88] -> 00 12`: an arrow ends the current run.
        if here == b'>' && slice(self.code, at.saturating_sub(1)..at) == b"-" {
            self.words += usize::from(self.open.is_some());
            return self.close(at, true);
        }
        if slice(self.code, at..at + 3) == REPLACEMENT && self.hex_digits >= 4 {
            self.suspect = self.suspect.or(Some((at, confidence::LOST_DIGIT_ERROR)));
        }
        // `A%00%12`: percent-encoding, in which letters are literal rather than hex.
        if here == b'%' && self.last_end == at && !self.is_percent() {
            self.suspect = self.suspect.or(Some((at, confidence::INVALID_CELL_ERROR)));
        }
        if b" \t\r,:;-|_'\"`[]{}()<>%".contains(&here) {
            return;
        }
        let before = self.last_end == at && at > self.line.start;
        let joined = before
            && self.open.is_some()
            && byte(self.code, at - 1).is_ascii_hexdigit()
            && self.byte_after(at).is_ascii_hexdigit();
        if joined && here != b'.' && here != b'/' && self.hex_digits >= 8 {
            self.suspect = self.suspect.or(Some((at, 78)));
        }
        // A run after `=` or similar no longer counts as leading its line.
        self.words += usize::from(self.open.is_some());
        self.close(at, here != b'.');
    }

    /// The byte after the UTF-8 character at `at`.
    fn byte_after(&self, at: usize) -> u8 {
        let mut next = at + 1;
        while byte(self.code, next) & 0xc0 == 0x80 {
            next += 1;
        }
        byte(self.code, next)
    }

    fn open_run(&mut self) {
        if self.open.is_none() {
            self.open = Some((self.cells.len(), self.words));
        }
    }

    /// Reads the word at `at` and returns its end, including any fractional part.
    fn word(&mut self, at: usize) -> usize {
        let mut end = at;
        while byte(self.code, end).is_ascii_alphanumeric() {
            end += 1;
        }
        let skipped = self.skip_non_data(at..end);
        if skipped.is_none() {
            self.cell(at..end);
        }
        self.last_end = skipped.unwrap_or(end);
        self.last_end
    }

    /// Skips a word that its context shows not to be data, and returns its end.
    fn skip_non_data(&mut self, word: Range<usize>) -> Option<usize> {
        let context = self.context();
        let mut end = word.end;
        if context.is_index(word.clone()) {
            self.close(word.start, true);
            self.words += 1;
        } else if let Some(after) = context.fraction(word.clone()) {
            self.words += 1;
            end = after;
        } else if context.is_name_suffix(word.clone()) {
            self.word_end = context.is_extension(&word).then_some(end);
            self.n_name_numbers += 1;
        } else if context.is_quoted_name(&word) {
            self.close(word.start, true);
            self.words += 1;
        } else if context.is_letter_name(&word) {
            self.words += 1;
        } else {
            return None;
        }
        Some(end)
    }

    /// Adds a word as a cell if it is hex.
    fn cell(&mut self, word: Range<usize>) {
        let at = word.start;
        let digits = self.digits(&word);
        self.alphanumerics += word.len();
        // In `crc=0x1c2d3e4f: 0000` the number is separate; `0x0000001c 000c0003` is one run.
        let is_prefixed = digits.start > at;
        let gap = slice(self.code, self.last_end..at);
        let continues = gap == b" " && self.width_before() == Some(digits.len());
        if self.open.is_some() && self.prefixed && !is_prefixed && gap.ends_with(b" ") && !continues
        {
            self.close(at, true);
            self.words += 1;
        }
        self.prefixed = is_prefixed;
        let is_hex = slice(self.code, digits.clone()).iter().all(u8::is_ascii_hexdigit);
        if digits.is_empty() || !is_hex {
            return self.not_hex(at, word.end);
        }
        self.hex_digits += digits.len();
        if let Some(bad) = self.bad_cell.take()
            && self.width_before() == Some(digits.len())
        {
            self.suspect = self.suspect.or(Some((bad, confidence::INVALID_CELL_ERROR)));
        }
        self.open_run();
        self.cells.push(Cell::Digits(digits));
    }

    /// Strips a hex prefix from a word.
    fn digits(&self, word: &Range<usize>) -> Range<usize> {
        let at = word.start;
        match slice(self.code, word.clone()) {
            // Short numbers are accepted only after a field name: `api key = 0x0012`.
            [b'0', b'x' | b'X', digits @ ..]
                if digits.len() >= 6 || digits.len() >= 2 && self.is_named(at) =>
            {
                at + 2..word.end
            }
            // PostgreSQL's `\\x0000`.
            [b'x', digits @ ..]
                if digits.len() >= 6 && at > 0 && byte(self.code, at - 1) == b'\\' =>
            {
                at + 1..word.end
            }
            _ => word.clone(),
        }
    }

    fn not_hex(&mut self, at: usize, end: usize) {
        self.word_end = Some(end);
        let word = slice(self.code, at..end);
        let has_digits = word.iter().any(u8::is_ascii_digit);
        let bad = word.iter().position(|b| !b.is_ascii_hexdigit()).unwrap_or(0);
        // Next to these characters the word is probably Base64.
        let punctuation = |at| matches!(byte(self.code, at), b'+' | b'/' | b'=');
        let base64 = punctuation(end) || at.checked_sub(1).is_some_and(punctuation);
        if hex::first_typo(word).is_some() && !base64 {
            self.hex_digits += word.len();
            self.suspect = self.suspect.or(Some((at + bad, confidence::TYPO_ERROR)));
        }
        // `00 0g 00`: between cells of the same length, this is a corrupt cell.
        let alike = self.open.is_some() && self.width_before() == Some(word.len());
        let gap = slice(self.code, self.last_end..at).len() == 1;
        self.bad_cell = (alike && gap && (word.len() <= 2 || has_digits)).then_some(at + bad);
        // `xx 00 12`: a pair that was masked or mistyped at the start of a line of pairs.
        let first = self.words == 0 && self.hex_digits == 0 && self.open.is_none();
        let masked = matches!(word, b"xx" | b"XX") || (word.len() == 2 && bad == 1 && has_digits);
        let pair = slice(self.code, end + 1..end + 4);
        let pairs = matches!(pair, [a, b, b' '] if a.is_ascii_hexdigit() && b.is_ascii_hexdigit());
        if first && masked && pairs {
            self.suspect = self.suspect.or(Some((at + bad, confidence::INVALID_CELL_ERROR)));
        }
        if self.bad_cell.is_none() {
            self.close(at, true);
            self.words += 1;
        } else {
            self.alphanumerics = self.alphanumerics.saturating_sub(word.len());
        }
    }

    /// Whether a field name precedes `at`.
    fn is_named(&self, at: usize) -> bool {
        let between = slice(self.code, self.last_end..at);
        self.words > 0 && self.open.is_none() && non_data::ends_name(between)
    }

    /// Whether the previous cell, if any, is written as `%00`.
    fn is_percent(&self) -> bool {
        match (self.open, self.cells.last()) {
            (Some(_), Some(Cell::Digits(range))) if range.start > 0 => {
                byte(self.code, range.start - 1) == b'%'
            }
            _ => true,
        }
    }

    fn width_before(&self) -> Option<usize> {
        match self.cells.last() {
            Some(Cell::Digits(range)) => Some(range.len()),
            _ => None,
        }
    }

    /// Ends the current run because of the text at `at`.
    fn close(&mut self, at: usize, word: bool) {
        let Some((first, words_before)) = self.open.take() else {
            return;
        };
        let mut end = self.last_end;
        if word {
            end = self.drop_count(first, at, end);
        }
        if word && words_before == 0 {
            end = self.drop_note(first, at, end);
        }
        let cells = self.cells.get(first..).unwrap_or_default();
        if non_data::begins_with_size(self.code, cells, words_before) {
            self.cells.remove(first);
        }
        let cells = self.cells.get(first..).unwrap_or_default();
        let (digits, is_certain) = hex::assess(self.code, cells);
        let start = match cells.first() {
            Some(Cell::Digits(range)) => range.start,
            Some(Cell::Gap(_, at)) => *at,
            _ => end,
        };
        if cells.is_empty() {
            return;
        }
        self.runs.push(Run {
            cells: first..self.cells.len(),
            start,
            end,
            digits,
            words_before,
            is_certain,
            noted: word,
        });
    }

    /// Drops a trailing count from the run: `<digits>, 22 bytes`, `(1 row)`.
    fn drop_count(&mut self, first: usize, at: usize, end: usize) -> usize {
        let after = slice(self.code, at..self.line.end);
        let unit = UNITS.iter().any(|unit| after.starts_with(unit));
        let cells = self.cells.get(first..).unwrap_or_default();
        let Some(Cell::Digits(last)) = cells.last() else {
            return end;
        };
        let digits = slice(self.code, last.clone());
        if !unit || digits.starts_with(b"0") || !digits.iter().all(u8::is_ascii_digit) {
            return end;
        }
        let end = match cells {
            [.., Cell::Digits(before), _] => before.end,
            [_] => last.start,
            _ => return end,
        };
        self.cells.pop();
        end
    }

    /// Drops hex-like words that belong to a trailing note: `00 03   a code`.
    fn drop_note(&mut self, first: usize, at: usize, end: usize) -> usize {
        let gap = slice(self.code, end..at);
        if gap.len() >= 2 || gap.contains(&b'\t') || !gap.iter().all(u8::is_ascii_whitespace) {
            return end;
        }
        let cells = self.cells.get(first..).unwrap_or_default();
        let mut previous: Option<&Range<usize>> = None;
        let mut split = None;
        for (idx, cell) in cells.iter().enumerate() {
            let Cell::Digits(range) = cell else { continue };
            if let Some(before) = previous {
                let gap = slice(self.code, before.end..range.start);
                let wide = gap.len() >= 2 && gap.iter().all(u8::is_ascii_whitespace);
                if wide || gap == b"\t" {
                    split = Some((idx, before.end));
                }
            }
            previous = Some(range);
        }
        if split.is_none() {
            let mut widths = cells.iter().enumerate().filter_map(|(idx, cell)| match cell {
                Cell::Digits(range) => Some((idx, range.clone())),
                _ => None,
            });
            let width = widths.next().map(|(_, range)| range.len());
            if width == Some(2) {
                split = widths
                    .find(|(_, range)| range.len() != 2)
                    .map(|(idx, range)| (idx, range.start));
            }
        }
        match split {
            Some((idx, end)) => {
                self.cells.truncate(first + idx);
                end
            }
            None => end,
        }
    }
}
