//! Splits a paste into words, and records which bytes of a reading each word yields.

use std::{collections::BTreeSet, ops::Range};

use super::repeats::is_repeat;
use crate::text::hextext::{
    excerpt::SEPARATORS,
    lex::{
        bytes::slice,
        scan::{self, ScanMode},
    },
    normalise::NormalisedText,
    outcome::{LineColumn, Part},
    preprocess::blank_decoration,
};

/// One byte of a reading.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct PlacedByte {
    place: LineColumn,
    part_idx: usize,
    pub value: u8,
}

/// Text between separators that has a letter or a digit.
pub(super) struct Word<'t> {
    pub text: &'t [u8],
    /// The text since the previous word of the line.
    pub gap: &'t [u8],
    pub place: LineColumn,
    /// Whether a bracket opens or closes since the previous word, also on an earlier line.
    pub follows_bracket: bool,
    /// Whether anything but a single space sets it off from the previous word.
    pub starts_cell: bool,
    /// The part whose bytes it yields; `None` if it was not read.
    pub part_idx: Option<usize>,
    /// The indexes of those bytes among all bytes of the reading, in the order of the text.
    pub bytes: Range<usize>,
}

impl Word<'_> {
    pub(super) fn is_read(&self) -> bool {
        self.part_idx.is_some()
    }
}

/// The bytes of `parts` in the order of the text.
pub(super) fn placed_bytes(parts: &[Part]) -> Vec<PlacedByte> {
    let mut all = Vec::new();
    for (part_idx, part) in parts.iter().enumerate() {
        let placed = part.places.iter().zip(&part.bytes);
        all.extend(placed.map(|(&place, &value)| PlacedByte { place, part_idx, value }));
    }
    all.sort();
    all
}

/// The words of `text`, without those in marked comments and repeated rows that were not read.
pub(super) fn words<'t>(text: &'t NormalisedText, bytes: &[PlacedByte]) -> Vec<Word<'t>> {
    let code = text.bytes();
    let comments =
        scan::scan(&blank_decoration(code), text.substitutions(), ScanMode::Strict).comments;
    let mut locator = text.locator();
    let mut words: Vec<Word<'t>> = Vec::new();
    let (mut n_before, mut previous_end) = (0, 0);
    for range in word_ranges(code) {
        let (place, end) = (locator.position(range.start), locator.position(range.end));
        // The byte of a character literal is placed at its opening quote.
        let quote = LineColumn { column: place.column.saturating_sub(1), ..place };
        let count_before = |from: usize, limit: LineColumn| {
            let rest = bytes.get(from..).unwrap_or_default();
            from + rest.iter().take_while(|byte| byte.place < limit).count()
        };
        let first = count_before(n_before, quote);
        n_before = count_before(first, end);
        let own = bytes.get(first..n_before).unwrap_or_default();
        if own.is_empty() && is_within(&comments, range.start) {
            continue;
        }
        let previous = words.last().filter(|previous| previous.place.line == place.line);
        let gap = if previous.is_some() { slice(code, previous_end..range.start) } else { &[] };
        let follows_label = previous.is_some_and(|previous| previous.text.ends_with(b":"));
        let follows_bracket =
            slice(code, previous_end..range.start).iter().any(|it| b"[]{}()".contains(it));
        previous_end = range.end;
        words.push(Word {
            text: slice(code, range),
            gap,
            place,
            follows_bracket,
            starts_cell: gap != b" " || follows_label,
            part_idx: own.first().map(|byte| byte.part_idx),
            bytes: first..n_before,
        });
    }
    without_repeats(words, bytes)
}

/// Drops the unread lines that repeat the bytes of the nearest row above.
fn without_repeats<'t>(mut words: Vec<Word<'t>>, bytes: &[PlacedByte]) -> Vec<Word<'t>> {
    let (mut row, mut repeats) = (Vec::new(), BTreeSet::new());
    for line in words.chunk_by(|word, next| word.place.line == next.place.line) {
        let Some((first, last)) = line.first().zip(line.last()) else { continue };
        let own = bytes.get(first.bytes.start..last.bytes.end).unwrap_or_default();
        if !own.is_empty() {
            row = own.iter().map(|byte| byte.value).collect();
        } else if is_repeat(line, &row) {
            repeats.insert(first.place.line);
        }
    }
    words.retain(|word| !repeats.contains(&word.place.line));
    words
}

fn word_ranges(code: &[u8]) -> impl Iterator<Item = Range<usize>> {
    // Asterisks mark a cell of a Markdown table.
    let is_separator = |byte: &u8| {
        byte.is_ascii_whitespace() || SEPARATORS.as_bytes().contains(byte) || *byte == b'*'
    };
    let mut at = 0;
    code.split(is_separator).filter_map(move |word| {
        let range = at..at + word.len();
        at = range.end + 1;
        word.iter().any(u8::is_ascii_alphanumeric).then_some(range)
    })
}

fn is_within(sorted: &[Range<usize>], at: usize) -> bool {
    let idx = sorted.partition_point(|range| range.end <= at);
    sorted.get(idx).is_some_and(|range| range.contains(&at))
}
