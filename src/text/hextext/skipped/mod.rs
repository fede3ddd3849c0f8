//! Finds the text that a reading skips although it could be bytes. It compares the finished reading
//! with the paste, so it holds for every notation and trusts no parser.
//!
//! It looks within the lines of a part, between them, and on the line before and after. Text is
//! explained only if it is a marked comment, a row's bytes in another format, or numbers that count:
//! offsets, a ruler, line numbers, or the value or length of their row. Whether `29` is a total or a byte is not decided.

mod repeats;
mod run;
mod style;
mod words;

use std::ops::Range;

use memchr::memmem;

use super::{
    normalise::NormalisedText,
    outcome::{LineColumn, Part},
};
use run::{Line, Neighbours, Run, continues_offsets};
use style::{Style, is_decimal, number};
use words::{PlacedByte, Word};

/// The columns of the narrowest ruler above a dump.
const MIN_RULER_LEN: usize = 8;

/// The radixes in which offsets and values are written.
const RADIXES: [u32; 3] = [16, 10, 8];

/// The words at the start of a row among which its offset is looked for.
const MAX_PREFIX_WORDS: usize = 32;

/// What a table says of a field without bytes.
const NO_BYTES: [&[u8]; 3] = [b"none", b"empty", b"n/a"];

/// The runs that are examined in one line, which keeps the time linear.
const MAX_RUNS: usize = 64;

/// Unexplained text in or beside a part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SkippedText {
    pub part_idx: usize,
    pub place: LineColumn,
    pub kind: SkippedKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SkippedKind {
    /// Bytes on a line from which nothing was read, or before the first byte, where a size belongs.
    Line,
    /// Bytes beside those that were read, a lone number or id, or words
    /// where a row of a table should have bytes.
    Cell,
}

/// The text of `input` that could be further bytes of `parts`, in order.
pub(crate) fn skipped_text(input: &[u8], parts: &[Part]) -> Vec<SkippedText> {
    let Ok(text) = NormalisedText::new(input) else {
        return Vec::new();
    };
    let bytes = words::placed_bytes(parts);
    let words = words::words(&text, &bytes);
    let mut extents: Vec<Option<Range<usize>>> = vec![None; parts.len()];
    for (idx, word) in words.iter().enumerate() {
        if let Some(extent) = word.part_idx.and_then(|part_idx| extents.get_mut(part_idx)) {
            extent.get_or_insert(idx..idx).end = idx + 1;
        }
    }
    let mut skipped = Vec::new();
    let mut offset_above = None;
    for (part_idx, extent) in extents.into_iter().enumerate() {
        if let Some(part) = extent.and_then(|extent| PartText::new(&words, &bytes, extent)) {
            let found = part.skipped().into_iter().filter(|it| Some(it.0) != offset_above);
            skipped.extend(found.map(|(place, kind)| SkippedText { part_idx, place, kind }));
            offset_above = part.final_offset(&words);
        }
    }
    skipped
}

/// The lines of one part and those next to them, without the words of other parts.
struct PartText<'a, 't> {
    lines: Vec<Line<'a, 't>>,
    style: Style<'t>,
    bytes: &'a [PlacedByte],
    /// The indexes in `bytes` of the part's own.
    own_bytes: Range<usize>,
    /// The lines from which bytes were read.
    rows: Vec<Line<'a, 't>>,
}

impl<'a, 't> PartText<'a, 't> {
    /// `extent` has the indexes of the words from the part's first to its last.
    fn new(words: &'a [Word<'t>], bytes: &'a [PlacedByte], extent: Range<usize>) -> Option<Self> {
        let own = words.get(extent.clone())?;
        let (first, last) = (own.first()?, own.last()?);
        let n_before = n_beside(words.get(..extent.start)?.iter().rev(), first);
        let n_after = n_beside(words.get(extent.end..)?.iter(), last);
        let all = words.get(extent.start - n_before..extent.end + n_after)?;
        let lines = Vec::from_iter(all.chunk_by(|word, next| word.place.line == next.place.line));
        let rows = lines.iter().copied().filter(|line| line.iter().any(Word::is_read)).collect();
        let own_bytes = first.bytes.start..last.bytes.end;
        Some(PartText { lines, style: Style::of(own), bytes, own_bytes, rows })
    }

    fn skipped(&self) -> Vec<(LineColumn, SkippedKind)> {
        let mut skipped = Vec::new();
        let mut n_rows: usize = 0;
        // If every row ends in quotes, they hold the names of the fields.
        let has_quoted_names =
            self.rows.len() > 1 && self.rows.iter().all(|row| quoted(row).is_some());
        for line in &self.lines {
            let is_row = line.iter().any(Word::is_read);
            let above = n_rows.checked_sub(1).and_then(|idx| self.rows.get(idx)).copied();
            n_rows += usize::from(is_row);
            let around = Neighbours { above, below: self.rows.get(n_rows).copied() };
            let mut runs = self.runs(line).take(MAX_RUNS);
            if is_row {
                if let Some(run) = runs.find(|run| self.is_skipped_cell(run, around)) {
                    let is_first = above.is_none() && !run.before.iter().any(Word::is_read);
                    let kind = if is_first { SkippedKind::Line } else { SkippedKind::Cell };
                    skipped.push((run.first.place, kind));
                } else if let Some(word) = self.quoted_data(line, has_quoted_names) {
                    skipped.push((word.place, SkippedKind::Cell));
                }
            } else if let Some(run) = runs.find(|run| self.is_skipped_line(run, around)) {
                let is_value =
                    around.above.is_some_and(|row| restates(run.words, &self.row_bytes(row)));
                let is_lone = match run.words {
                    [word] if is_decimal(word.text) => is_value || !around.is_inside(),
                    [word] => !around.is_inside() && !self.style.starts_with_zero(word.text),
                    _ => false,
                };
                skipped.push((
                    run.first.place,
                    if is_lone { SkippedKind::Cell } else { SkippedKind::Line },
                ));
            } else if let Some(word) = self.words_for_bytes(line, around) {
                skipped.push((word.place, SkippedKind::Cell));
            }
        }
        skipped
    }

    /// The place of the offset that closes a dump: a lone word below the last row that continues its
    /// offset. The next dump may start directly below it.
    fn final_offset(&self, words: &[Word<'_>]) -> Option<LineColumn> {
        let row = *self.rows.last()?;
        let row_line = row.first()?.place.line;
        let idx = words.partition_point(|word| word.place.line <= row_line);
        let word = words.get(idx)?;
        let is_lone = words.get(idx + 1).is_none_or(|next| next.place.line != word.place.line);
        let run = Run { before: &[], first: word, words: std::slice::from_ref(word), after: &[] };
        let around = Neighbours { above: Some(row), below: None };
        (is_lone && continues_offsets(&run, around)).then_some(word.place)
    }

    /// The runs of unread words in `line` that the notation allows.
    fn runs(&self, line: Line<'a, 't>) -> impl Iterator<Item = Run<'a, 't>> {
        let is_allowed = |word: &Word<'_>| !word.is_read() && self.style.allows(word.text);
        let continues = move |word: &Word<'_>, next: &Word<'_>| {
            is_allowed(word)
                && is_allowed(next)
                && (!next.starts_cell || self.style.joins(next.gap))
        };
        let mut at = 0;
        line.chunk_by(continues).filter_map(move |words| {
            let (before, after) = (line.get(..at)?, line.get(at + words.len()..)?);
            at += words.len();
            let first = words.first().filter(|first| is_allowed(first))?;
            Some(Run { before, first, words, after })
        })
    }

    /// Whether `run` could be bytes of the row that it is in.
    fn is_skipped_cell(&self, run: &Run<'_, '_>, around: Neighbours<'_, '_>) -> bool {
        let style = &self.style;
        let is_prefix = !run.before.iter().any(Word::is_read);
        // The wider gap in the middle of a row does not make data of its offset.
        let is_set_off = matches!(run.after, [first, second, ..] if first.gap != second.gap);
        if is_prefix && is_set_off && self.is_own_offset(run) {
            return false;
        }
        let is_joined = run.previous().is_some_and(|it| it.is_read() && style.joins(run.first.gap))
            || run.next().is_some_and(|next| next.is_read() && style.joins(next.gap));
        let are_numbers = run.words.iter().all(|word| is_decimal(word.text));
        // Apart from the bytes, only a whole cell of hex is likelier to be data than a note.
        let may_be_cell = style.is_hex()
            && run.fills_cell()
            && !run.first.gap.contains(&b'(')
            && (run.touches_bytes() || run.words.len() > 1);
        if !is_joined && !may_be_cell {
            return false;
        }
        if is_prefix && are_numbers && self.has_numbered_rows() {
            return false;
        }
        let row = self.row_bytes(run.line());
        let is_ascii = run.words.iter().all(|word| memmem::find(&row, word.text).is_some());
        let is_about_row = !is_joined && (self.is_own_offset(run) || restates(run.words, &row));
        !(is_ascii || is_about_row || continues_offsets(run, around))
    }

    /// Whether `run` could be a row, in a line from which nothing was read.
    fn is_skipped_line(&self, run: &Run<'_, '_>, around: Neighbours<'_, '_>) -> bool {
        let style = &self.style;
        // Two digits that equal the final offset may be a byte all the same.
        let may_be_byte = around.below.is_none() && run.first.text.len() == 2;
        let is_offset = !may_be_byte && (self.is_own_offset(run) || continues_offsets(run, around));
        if is_ruler(run.words)
            || is_offset
            || !around.is_inside() && self.is_outside_list(run, around)
        {
            return false;
        }
        let mut others = run.before.iter().chain(run.after);
        if others.clone().next().is_none() {
            return true;
        }
        let is_distinctive = run.words.len() > 1 || style.starts_with_zero(run.first.text);
        let is_in_column = around.rows().any(|row| run.is_below_bytes_of(row));
        // A line with the same log prefix or punctuation as a row has nothing else but these bytes.
        let is_decoration = |word: &Word<'_>| {
            let mut beside_bytes = around.rows().flat_map(|row| row.iter().take(MAX_PREFIX_WORDS));
            beside_bytes.any(|other| !other.is_read() && other.text == word.text)
        };
        let is_like_row = self.rows.len() > 1 || !style.is_list() && others.all(is_decoration);
        let rows_have_words = around.rows().any(|row| !row.iter().all(Word::is_read));
        let ends_in_bytes = run.words.len() > 1
            && run.ends_cell()
            && !run.words.iter().all(|word| is_decimal(word.text));
        if around.is_inside() && (is_distinctive && run.first.starts_cell || ends_in_bytes) {
            return true;
        }
        is_in_column && is_like_row && (is_distinctive || run.ends_cell() && rows_have_words)
    }

    /// Whether `run`, in the line before or after the part, is outside the brackets of a list.
    fn is_outside_list(&self, run: &Run<'_, '_>, around: Neighbours<'_, '_>) -> bool {
        if !self.style.is_list() {
            return false;
        }
        // The words from the run to the nearest element, without the first.
        let between = match (around.above, around.below) {
            (Some(row), _) => {
                let rest = row.iter().rev().take_while(|word| !word.is_read());
                Vec::from_iter(rest.chain(run.before).chain([run.first]))
            }
            (None, row) => {
                let row = row.unwrap_or_default();
                let start = row.split_inclusive(Word::is_read).next().unwrap_or_default();
                Vec::from_iter(run.after.iter().chain(start))
            }
        };
        between.iter().any(|word| word.follows_bracket)
    }

    /// The text in quotes after the hex of `row`, unless it restates those bytes: `00 02 "eu"`. Among
    /// quoted names, it must also have the length that the row ends with.
    fn quoted_data(&self, row: Line<'a, 't>, has_quoted_names: bool) -> Option<&Word<'t>> {
        let word = quoted(row)?;
        if !self.style.is_hex() {
            return None;
        }
        let (start, end) = (row.first()?.bytes.start, word.bytes.start);
        // The text of a wrapped field reaches into the rows around.
        let around =
            start.saturating_sub(word.text.len())..self.bytes.len().min(end + word.text.len());
        let [own, around] = [start..end, around].map(|range| self.values(range));
        // The API key, the version and the correlation id end at these offsets, and are no lengths.
        let is_in_header = matches!(end.saturating_sub(self.own_bytes.start), 0..=8 | 12);
        let follows_length = !is_in_header
            && row.last().is_some_and(|last| last.place == word.place)
            && own.last().is_some_and(|&len| usize::from(len) == word.text.len());
        if has_quoted_names && !follows_length {
            return None;
        }
        // An ASCII column has dots for unprintable bytes.
        let mut pieces = word.text.split(|&byte| byte == b'.');
        let is_restated = pieces.all(|piece| memmem::find(&around, piece).is_some())
            || restates(std::slice::from_ref(word), &own);
        (!is_restated).then_some(word)
    }

    /// The first word of the cell in which the rows around `line` have their bytes, if `line` is a row
    /// of the same table.
    fn words_for_bytes(&self, line: Line<'a, 't>, around: Neighbours<'_, '_>) -> Option<&Word<'t>> {
        if !self.style.is_hex() || !around.is_inside() {
            return None;
        }
        let cells = |line: Line<'_, '_>| {
            let starts = line.iter().enumerate().filter(|(idx, word)| {
                *idx == 0 || word.gap.iter().any(|byte| b"|\t,;".contains(byte))
            });
            Vec::from_iter(starts.map(|(idx, _)| idx))
        };
        let (own, row) = (cells(line), around.above?);
        let theirs = cells(row);
        // After a blank line, it is the heading of another table.
        let follows_row = row.first()?.place.line + 1 == line.first()?.place.line;
        if !follows_row || own.len() < 2 || own.len() != theirs.len() {
            return None;
        }
        let cell_idx = theirs.iter().position(|&idx| row.get(idx).is_some_and(Word::is_read))?;
        // A field may have no bytes in this version.
        let is_absent = |word: &Word<'_>| {
            word.follows_bracket || NO_BYTES.iter().any(|it| word.text.eq_ignore_ascii_case(it))
        };
        line.get(*own.get(cell_idx)?).filter(|word| !is_absent(word))
    }

    /// Whether a number precedes the bytes of the first row, such as a line number or a process id.
    fn has_numbered_rows(&self) -> bool {
        let prefix = self.rows.first().and_then(|row| row.split(Word::is_read).next());
        let last = prefix.and_then(|prefix| prefix.last());
        last.is_some_and(|word| word.text.iter().all(u8::is_ascii_digit))
    }

    /// Whether `run` is the offset of its line in the part.
    fn is_own_offset(&self, run: &Run<'_, '_>) -> bool {
        let offset = run.line_start().saturating_sub(self.own_bytes.start) as i128;
        // A zero on a line of its own is rather a field.
        let is_possible = run.words.len() == 1 && (offset > 0 || run.line().any(Word::is_read));
        is_possible && RADIXES.into_iter().any(|it| number(run.first.text, it) == Some(offset))
    }

    /// The bytes that were read from the words of one line.
    fn row_bytes<'w>(&self, row: impl IntoIterator<Item = &'w Word<'w>>) -> Vec<u8> {
        row.into_iter().flat_map(|word| self.values(word.bytes.clone())).collect()
    }

    fn values(&self, range: Range<usize>) -> Vec<u8> {
        self.bytes.get(range).unwrap_or_default().iter().map(|byte| byte.value).collect()
    }
}

/// The first word in quotes directly after the bytes of `row`.
fn quoted<'a, 't>(row: Line<'a, 't>) -> Option<&'a Word<'t>> {
    let last = row.iter().rposition(Word::is_read)?;
    row.get(last + 1).filter(|word| matches!(word.gap, b" \"" | b" '"))
}

/// How many of `outwards`, the words beyond `edge`, are on its line or on the next one. The words of
/// another part end them, and claim their whole line.
fn n_beside<'a, 't: 'a>(outwards: impl Iterator<Item = &'a Word<'t>>, edge: &Word<'_>) -> usize {
    let (mut n_on_line, mut n_words) = (0, 0);
    for word in outwards {
        let distance = word.place.line.abs_diff(edge.place.line);
        if distance > 1 {
            break;
        }
        if word.is_read() {
            return if distance == 0 { 0 } else { n_on_line };
        }
        n_on_line += usize::from(distance == 0);
        n_words += 1;
    }
    n_words
}

/// Whether `words` are the value of the bytes `row`, their number, or those bytes again.
fn restates(words: &[Word<'_>], row: &[u8]) -> bool {
    let text = Vec::from_iter(words.iter().flat_map(|word| style::digits(word.text)).copied());
    let value =
        row.iter().try_fold(0_i128, |sum, &byte| sum.checked_mul(256)?.checked_add(byte.into()));
    let is_value = RADIXES
        .into_iter()
        .filter_map(|radix| number(&text, radix))
        .any(|stated| Some(stated) == value || words.len() == 1 && stated == row.len() as i128);
    let is_repeated = text.len() == 2 * row.len()
        && text.chunks(2).zip(row).all(|(pair, &byte)| number(pair, 16) == Some(byte.into()));
    is_value || is_repeated
}

/// Whether `words` number the columns of a dump.
fn is_ruler(words: &[Word<'_>]) -> bool {
    let counts = |radix| (0..).zip(words).all(|(idx, word)| number(word.text, radix) == Some(idx));
    words.len() >= MIN_RULER_LEN && RADIXES.into_iter().any(counts)
}
