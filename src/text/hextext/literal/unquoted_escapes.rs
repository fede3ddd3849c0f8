//! Escapes outside quotes, as terminals and logs display bytes, including doubled backslashes.
//!
//! A value runs from the first escape on a line to the end of the word that contains the last one.
//! Printable bytes stand for themselves there, so a space, a quote or a `#` may be data too.

use std::ops::Range;

use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::{
        bytes::{byte, line_end, line_start, slice},
        ellipsis::{self, MAX_MARKER_LEN},
        scan::Scan,
        unescape::{self, EscapeRules},
    },
    outcome::Family,
    size_prefix,
};

pub(super) const NOTATION: &str = "escapes without quotes";

/// The text ranges that make up each value.
type Values = Vec<Vec<Range<usize>>>;

/// Returns the values. If every word of one starts with an escape, its spaces are separators.
pub(super) fn find(scan: &Scan) -> Values {
    let code = &scan.code;
    let mut values = with_spaces(scan);
    for value in &mut values {
        let spaced = value.iter().all(|range| {
            let words = slice(code, range.clone()).split(u8::is_ascii_whitespace);
            words.filter(|word| !word.is_empty()).all(|word| word.starts_with(b"\\"))
        });
        if spaced {
            *value = value.iter().flat_map(|range| words(code, range)).collect();
        }
    }
    values
}

/// Adds the interpretation in which every character of a value is data. If text follows a value
/// that is no whole frame, it also adds one with that text, which only decoding can confirm.
/// `raw` is the text without comments and strings identified.
pub(crate) fn find_verbatim(raw: &Scan, found: &mut Findings) {
    let code = &raw.code;
    let (mut parts, mut completed, mut comments) = (Vec::new(), Vec::new(), Vec::new());
    for value in with_spaces(raw) {
        let Some((part, end)) = verbatim_part(raw, &value) else { return };
        let (longer, comment) = with_following_words(raw, end, &part).unzip();
        completed.push(longer.unwrap_or_else(|| part.clone()));
        comments.extend(comment.filter(|it| !slice(code, it.clone()).trim_ascii().is_empty()));
        parts.push(part);
    }
    let are_frames = parts.iter().all(|part| size_prefix::are_frames(&part.bytes));
    let has_escaped_text = parts.iter().any(|part| has_escaped_text(code, part));
    let verbatim = RawCandidate {
        family: Family::Escaped,
        notation: NOTATION,
        is_table: false,
        confidence: if are_frames {
            confidence::FRAMED_VERBATIM_ESCAPES
        } else {
            confidence::VERBATIM_ESCAPES
        },
        evidence: "if every character among the escapes is data".into(),
        parts,
        warnings: Vec::new(),
        comments: Vec::new(),
    };
    let completed = RawCandidate {
        confidence: confidence::COMPLETED_VERBATIM_ESCAPES,
        evidence: "if the text after the escapes is data".into(),
        parts: completed,
        comments,
        ..verbatim.clone()
    };
    // A program that escapes letters leaves nothing verbatim, so only a frame can show otherwise.
    let has_frame = are_frames || completed.len() != verbatim.len();
    if has_escaped_text && !has_frame {
        return;
    }
    for candidate in [verbatim, completed] {
        if !found.candidates.iter().any(|other| other.same_bytes(&candidate)) {
            found.add(candidate);
        }
    }
}

/// The bytes of a value if every character in it is data, and where its text ends. `None` if the
/// value is in quotes, or has an invalid escape.
fn verbatim_part(raw: &Scan, value: &[Range<usize>]) -> Option<(RawPart, usize)> {
    let (first, last) = value.first().zip(value.last())?;
    if b"'\"`".contains(&byte(&raw.code, first.start.saturating_sub(1))) {
        return None;
    }
    let mut part = RawPart::default();
    for range in value {
        unescape::append(raw, range.clone(), EscapeRules::Common, &mut part).ok()?;
    }
    mark_ellipsis(&raw.code, last, &mut part);
    Some((part, last.end))
}

/// Ends `part` with a gap, if its `last` word ends in an ellipsis or one follows.
pub(super) fn mark_ellipsis(code: &[u8], last: &Range<usize>, part: &mut RawPart) {
    let rest = slice(code, last.end..line_end(code, last.end));
    let next_word = last.end + rest.len() - rest.trim_ascii_start().len();
    let reaches_end = |at: &usize| ellipsis::at(code, *at).is_some_and(|(end, _)| end >= last.end);
    let attached =
        (last.start.max(last.end.saturating_sub(MAX_MARKER_LEN))..last.end).find(reaches_end);
    // Dots after a whole frame end a sentence.
    let start = attached.or((!part.is_frame()).then_some(next_word));
    if let Some((start, (_, missing))) = start.and_then(|at| Some((at, ellipsis::at(code, at)?))) {
        part.truncate(part.offsets.partition_point(|&at| at < start));
        part.push_gap(missing, start);
    }
}

/// `part` with the text from `from` on, and the rest of the line. The text is as many whole words
/// as complete the last frame, or else all of them.
fn with_following_words(
    raw: &Scan,
    from: usize,
    part: &RawPart,
) -> Option<(RawPart, Range<usize>)> {
    let (code, mut longer) = (&raw.code, part.clone());
    // Only a closing bracket ends a value inside a word.
    if b"])}>".contains(&byte(code, from)) {
        return None;
    }
    let line_end = line_end(code, from);
    let line_end = line_end - usize::from(byte(code, line_end.saturating_sub(1)) == b'\r');
    unescape::append(raw, from..line_end, EscapeRules::Common, &mut longer).ok()?;
    let end_of = |len: usize| longer.offsets.get(len).copied().unwrap_or(line_end);
    let ends_word =
        |len: &usize| end_of(*len) == line_end || byte(code, end_of(*len)).is_ascii_whitespace();
    let len = match frames_len(&longer.bytes, part.bytes.len()) {
        Some(len) if len == part.bytes.len() || ends_word(&len) => len,
        _ if has_escaped_text(code, part) => return None,
        _ => longer.bytes.len(),
    };
    let end = end_of(len);
    let has_ellipsis = memchr::memmem::find(slice(code, from..end), b"...").is_some();
    longer.truncate(len);
    (len > part.bytes.len() && !has_ellipsis && part.gaps.is_empty())
        .then_some((longer, end..line_end))
}

/// Whether a letter or digit is written as an escape. Whatever does that would escape a space too.
fn has_escaped_text(code: &[u8], part: &RawPart) -> bool {
    let mut placed = part.bytes.iter().zip(&part.offsets);
    placed.any(|(it, &at)| it.is_ascii_alphanumeric() && byte(code, at) == b'\\')
}

/// The end of the first frame in `bytes` that ends at or after `min_len`.
fn frames_len(bytes: &[u8], min_len: usize) -> Option<usize> {
    let mut len = 0;
    while len < min_len {
        len += 4 + u32::from_be_bytes(*bytes.get(len..)?.first_chunk()?) as usize;
    }
    (len <= bytes.len()).then_some(len)
}

fn with_spaces(scan: &Scan) -> Values {
    let code = &scan.code;
    let mut values = Values::new();
    let mut at = 0;
    let mut last_line = None;
    while let Some(len) = memchr::memchr(b'\\', code.get(at..).unwrap_or_default()) {
        let start = at + len;
        let end = line_end(code, start);
        let line = slice(code, start..end);
        let mut tail = 0;
        let mut count = 0;
        for escape in memchr::memchr_iter(b'\\', line) {
            let hex = |idx| byte(line, escape + idx).is_ascii_hexdigit();
            match byte(line, escape + 1) {
                b'x' if hex(2) && hex(3) => tail = escape + 4,
                b'u' if hex(2) && hex(3) && hex(4) && hex(5) => tail = escape + 6,
                b'0'..=b'3' if hex(2) && hex(3) => tail = escape + 4,
                _ => continue,
            }
            count += 1;
        }
        let first = line_start(code, start, start);
        at = end;
        let bytea = line.strip_prefix(b"\\\\").map_or(line, |_| slice(line, 1..line.len()));
        if count == 0 || (count == 1 && is_bytea(bytea.trim_ascii_end())) {
            continue;
        }
        let rest = slice(line, tail..line.len());
        tail += rest
            .iter()
            .position(|b| b.is_ascii_whitespace() || b"'\"`".contains(b))
            .unwrap_or(rest.len());
        let range = start..start + tail;
        // A line that starts with an escape continues the previous line.
        match values.last_mut() {
            Some(value) if last_line == Some(first) && first == start => value.push(range),
            _ => values.push(vec![range]),
        }
        last_line = Some(end + 1);
    }
    let is_doubled = is_doubled(code, &values);
    for value in &mut values {
        let before = value.first().map_or(0, |first| byte(code, first.start.wrapping_sub(1)));
        if is_doubled {
            *value = value.iter().flat_map(|range| undouble(code, range)).collect();
        }
        drop_closing_bracket(scan, before, value);
    }
    values
}

/// Ends `value` before the bracket that closes `opening`, the character before it, unless its size
/// prefix counts that bracket.
fn drop_closing_bracket(scan: &Scan, opening: u8, value: &mut [Range<usize>]) -> Option<()> {
    let [_, closing] =
        [*b"[]", *b"()", *b"{}", *b"<>"].into_iter().find(|pair| pair[0] == opening)?;
    let mut part = RawPart::default();
    for range in value.iter() {
        unescape::append(scan, range.clone(), EscapeRules::Common, &mut part).ok()?;
    }
    let last = value.last_mut()?;
    let text = slice(&scan.code, last.clone());
    let text = text.strip_suffix(b",").or_else(|| text.strip_suffix(b";")).unwrap_or(text);
    if text.ends_with(&[closing]) && !size_prefix::are_frames(&part.bytes) {
        last.end = last.start + text.len() - 1;
    }
    Some(())
}

/// Whether `body` is PostgreSQL's `bytea` hex format: one `\x` followed only by hex digits.
pub(super) fn is_bytea(body: &[u8]) -> bool {
    body.strip_prefix(b"\\x")
        .is_some_and(|digits| digits.len() > 4 && digits.iter().all(u8::is_ascii_hexdigit))
}

/// Whether every backslash is itself escaped, as in a JSON or SQL string.
fn is_doubled(code: &[u8], values: &[Vec<Range<usize>>]) -> bool {
    let mut any = false;
    for range in values.iter().flatten() {
        let text = slice(code, range.clone());
        let mut at = 0;
        while let Some(len) = memchr::memchr(b'\\', text.get(at..).unwrap_or_default()) {
            at += len;
            if byte(text, at + 1) != b'\\' {
                return false;
            }
            any = true;
            at += 2;
        }
    }
    any
}

/// Splits a range so that the first backslash of each pair is skipped.
fn undouble(code: &[u8], range: &Range<usize>) -> Vec<Range<usize>> {
    let text = slice(code, range.clone());
    let mut pieces = Vec::new();
    let mut from = range.start;
    let mut at = 0;
    while let Some(len) = memchr::memchr(b'\\', text.get(at..).unwrap_or_default()) {
        at += len;
        pieces.push(from..range.start + at);
        from = range.start + at + 1;
        at += 2;
    }
    pieces.push(from..range.end);
    pieces.retain(|piece| !piece.is_empty());
    pieces
}

fn words(code: &[u8], range: &Range<usize>) -> Vec<Range<usize>> {
    let mut words = Vec::new();
    let mut from = range.start;
    for at in range.clone() {
        if byte(code, at).is_ascii_whitespace() {
            words.push(from..at);
            from = at + 1;
        }
    }
    words.push(from..range.end);
    words.retain(|word| !word.is_empty());
    words
}
