//! Complete frames embedded in log lines: `conn=17 fd=4 raw=00000030…`.
//!
//! A hex word or run of pairs is accepted if it consists exactly of frames, or has the length that
//! its line states. The surrounding numbers are then known not to be data. If another line might
//! also contain bytes, the frames are reported only to keep the numbers before them out.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::bytes::{byte, hex_pair, line_end, slice},
    outcome::Family,
    size_prefix::{MAX_LEADING_NUMBERS, frame_starts},
};

/// Hex digits in the shortest request: a size and a header without a client id.
const MIN_DIGITS: usize = 2 * (4 + 8);

/// Number of equally separated hex words from which they may be a row of bytes.
const MIN_ROW: usize = 4;

/// The same for dot-separated words, which must outnumber the octets of an IP address.
const MIN_DOTTED_ROW: usize = 6;

/// Words that label a byte count.
const COUNT_LABELS: [&[u8]; 7] = [b"bytes", b"byte", b"len", b"length", b"size", b"n", b"count"];

/// Adds a candidate for the frames, unless the best one so far has the same bytes.
pub(crate) fn find(code: &[u8], found: &mut Findings) {
    let mut parts = Vec::new();
    let mut has_other_bytes = false;
    for frames in frames_by_line(code) {
        has_other_bytes |= frames.is_none();
        parts.extend(frames.into_iter().flatten());
    }
    if has_other_bytes && !takes_label(found, &parts) {
        return;
    }
    let candidate = RawCandidate {
        family: Family::Hex,
        notation: "hex in a log",
        is_table: false,
        confidence: confidence::FRAMES_IN_LOG,
        evidence: "each hex string is a complete frame or has the length stated on its line".into(),
        parts,
        warnings: Vec::new(),
        comments: Vec::new(),
    };
    let best = found.confidence();
    let is_best = |other: &RawCandidate| other.confidence == best && other.same_bytes(&candidate);
    if !found.candidates.iter().any(is_best) {
        found.add(candidate);
    }
}

/// Returns the frames in the text, or nothing if the text may contain other bytes too.
pub(crate) fn frames(code: &[u8]) -> Vec<RawPart> {
    frames_by_line(code).collect::<Option<Vec<_>>>().unwrap_or_default().concat()
}

/// The frames of each line; `None` for a line without any that may contain other bytes.
fn frames_by_line(code: &[u8]) -> impl Iterator<Item = Option<Vec<RawPart>>> {
    let mut at = 0;
    std::iter::from_fn(move || {
        let line = (at < code.len()).then(|| at..line_end(code, at))?;
        at = line.end + 1;
        let mut frames = Vec::new();
        frames_in_line(code, line.clone(), &mut frames);
        Some((!frames.is_empty() || !may_be_bytes(code, line)).then_some(frames))
    })
}

/// Whether the best candidate or error so far comes from digits in the label of one of `frames`.
fn takes_label(found: &Findings, frames: &[RawPart]) -> bool {
    let labels = Vec::from_iter(frames.iter().filter_map(|frame| frame.label.as_ref()));
    let is_in_label = |at: &usize| {
        let label = labels.get(labels.partition_point(|label| label.end <= *at));
        label.is_some_and(|label| label.contains(at))
    };
    let best = found.confidence();
    let candidates = found.candidates.iter().filter(|candidate| candidate.confidence == best);
    let taken = candidates.flat_map(|candidate| &candidate.parts).flat_map(|part| &part.offsets);
    let errors = found.errors.iter().filter(|error| error.confidence == best);
    taken.chain(errors.map(|error| &error.at)).any(is_in_label)
}

/// Appends the frames on a line, each labelled with the text before it.
fn frames_in_line(code: &[u8], line: Range<usize>, frames: &mut Vec<RawPart>) {
    let all: Vec<Range<usize>> = words(code, line.clone()).collect();
    let stated_lengths = stated_lengths(code, &line, &all);
    let mut from = line.start;
    let mut rest = all.as_slice();
    while let Some((word, after)) = rest.split_first() {
        let n_pairs = n_pairs(code, rest);
        let part = match n_pairs {
            0..MIN_ROW => framed_word(code, &stated_lengths, word),
            _ => {
                let pairs = rest.get(..n_pairs).unwrap_or_default();
                framed_pairs(code, &stated_lengths, pairs, word.start > line.start)
            }
        };
        if let Some(mut part) = part {
            let start = part.offsets.first().copied().unwrap_or(from);
            part.label = Some(from..start).filter(|label| !label.is_empty());
            from = match n_pairs {
                0..MIN_ROW => word.end,
                _ => rest.get(n_pairs - 1).map_or(word.end, |last| last.end),
            };
            frames.push(part);
        }
        rest = match n_pairs {
            0..MIN_ROW => after,
            _ => rest.get(n_pairs..).unwrap_or_default(),
        };
    }
}

/// Decodes a hex word that consists of complete frames or has a stated length.
fn framed_word(
    code: &[u8],
    stated_lengths: &BTreeSet<usize>,
    word: &Range<usize>,
) -> Option<RawPart> {
    let digits = slice(code, word.clone());
    let is_hex = digits.iter().all(u8::is_ascii_hexdigit);
    if digits.len() < MIN_DIGITS || !digits.len().is_multiple_of(2) || !is_hex {
        return None;
    }
    let mut part = RawPart::default();
    for (idx, pair) in digits.as_chunks::<2>().0.iter().enumerate() {
        part.push(hex_pair(pair), word.start + 2 * idx);
    }
    let is_framed = frame_starts(&part.bytes).first() == Some(&true);
    (is_framed || has_stated_length(stated_lengths, &part.bytes)).then_some(part)
}

/// Decodes a run of pairs that consists of complete frames, possibly after leading numbers from the
/// log, or has a stated length.
fn framed_pairs(
    code: &[u8],
    stated_lengths: &BTreeSet<usize>,
    pairs: &[Range<usize>],
    has_prefix: bool,
) -> Option<RawPart> {
    let mut part = RawPart::default();
    for word in pairs {
        let pair = slice(code, word.clone()).first_chunk()?;
        part.push(hex_pair(pair), word.start);
    }
    let starts = frame_starts(&part.bytes);
    let n_leading = if has_prefix { MAX_LEADING_NUMBERS } else { 0 };
    let first = starts.iter().take(n_leading + 1).position(|starts| *starts);
    let first = match first {
        Some(first) => first,
        None if has_stated_length(stated_lengths, &part.bytes) => 0,
        None => return None,
    };
    part.bytes.drain(..first);
    part.offsets.drain(..first);
    (2 * part.bytes.len() >= MIN_DIGITS).then_some(part)
}

/// Returns the byte counts stated on a line: `len=121`, `121 bytes`, `121B`, or a number before its only other word.
fn stated_lengths(code: &[u8], line: &Range<usize>, words: &[Range<usize>]) -> BTreeSet<usize> {
    let is_name = |word: Option<&Range<usize>>| {
        word.is_some_and(|word| {
            let name = slice(code, word.clone()).to_ascii_lowercase();
            COUNT_LABELS.contains(&name.as_slice())
        })
    };
    let count = |(idx, word): (usize, &Range<usize>)| {
        let before = byte(code, word.start.saturating_sub(1));
        let is_delimited = word.start == line.start || b" \t=:([\"".contains(&before);
        let idx_before = idx.checked_sub(1).and_then(|idx| words.get(idx));
        let text = std::str::from_utf8(slice(code, word.clone())).ok()?;
        let digits = text.trim_end_matches('B');
        let has_unit = digits.len() + 1 == text.len();
        let is_count = has_unit
            || (idx, words.len()) == (0, 2)
            || is_name(idx_before)
            || is_name(words.get(idx + 1));
        digits.parse().ok().filter(|_| is_delimited && is_count)
    };
    words.iter().enumerate().filter_map(count).collect()
}

/// Whether `bytes` could start a message and has one of the stated lengths.
fn has_stated_length(stated_lengths: &BTreeSet<usize>, bytes: &[u8]) -> bool {
    bytes.first() == Some(&0)
        && 2 * bytes.len() >= MIN_DIGITS
        && stated_lengths.contains(&bytes.len())
}

/// Counts the leading hex pairs that share one single-character separator.
fn n_pairs(code: &[u8], words: &[Range<usize>]) -> usize {
    let is_pair = |word: &Range<usize>| {
        word.len() == 2 && slice(code, word.clone()).iter().all(u8::is_ascii_hexdigit)
    };
    let between = |words: &[Range<usize>]| match words {
        [one, next] => slice(code, one.end..next.start),
        _ => &[],
    };
    let separator = words.get(..2).map_or(&[][..], between);
    if !words.first().is_some_and(is_pair) || separator.len() != 1 {
        return 0;
    }
    let is_next =
        |pair: &&[Range<usize>]| pair.get(1).is_some_and(is_pair) && between(pair) == separator;
    1 + words.windows(2).take_while(is_next).count()
}

/// Whether other parsers might read bytes from this line: it has only hex words, a long hex word,
/// or a row of them. Dates and times have only three words and do not count as a row.
fn may_be_bytes(code: &[u8], line: Range<usize>) -> bool {
    let mut row = 0;
    let mut n_words = 0;
    let mut n_hex = 0;
    let mut before: Option<Range<usize>> = None;
    let mut separator: &[u8] = &[];
    let is_found = words(code, line).any(|word| {
        let digits = slice(code, word.clone());
        let digits = digits.trim_prefix(b"0x");
        let is_hex = digits.iter().all(u8::is_ascii_hexdigit);
        n_words += 1;
        n_hex += usize::from(is_hex);
        let between = before.replace(word.clone()).map(|last| last.end..word.start);
        let between = between.map_or(&[][..], |between| slice(code, between));
        row = match (is_hex, between == separator) {
            (false, _) => 0,
            (true, true) => row + 1,
            (true, false) => 1 + usize::from(row > 0),
        };
        separator = between;
        let min_row = if separator == b"." { MIN_DOTTED_ROW } else { MIN_ROW };
        is_hex && digits.len() >= MIN_DIGITS || row >= min_row
    });
    is_found || n_words > 0 && n_hex == n_words
}

/// Runs of letters and digits.
fn words(code: &[u8], line: Range<usize>) -> impl Iterator<Item = Range<usize>> {
    let is_word_char = |at: &usize| byte(code, *at).is_ascii_alphanumeric();
    let mut at = line.start;
    std::iter::from_fn(move || {
        let start = (at..line.end).find(is_word_char)?;
        at = (start..line.end).find(|at| !is_word_char(at)).unwrap_or(line.end);
        Some(start..at)
    })
}
