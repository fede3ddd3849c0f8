//! A message written as one named field per line: `12-13 len: 00 06`, `client_id len (int16):
//! 0x0006`, `00 12 00 00 : 2) api`.
//!
//! The fields are accepted if their total length matches the size prefix. That proves that numbers
//! in the names are not data, so the names themselves need no parsing.

use std::ops::Range;

use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::{
        bytes::{byte, hex_pair, line_end, slice},
        scan::Scan,
    },
    outcome::{Family, TABLE_NOTATION},
    size_prefix::are_frames,
};

/// Minimum number of fields, to avoid false positives.
pub(super) const MIN_FIELDS: usize = 3;

/// Maximum number of delimiters per line after which bytes are looked for.
const MAX_DELIMITERS: usize = 16;

pub(super) const FRAMED_REASON: &str = "the total length of the fields matches the size prefix";

/// The bytes on one line, and their name.
struct Field {
    part: RawPart,
    name: Option<Range<usize>>,
}

/// Where a field's bytes are on its line.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FieldLayout {
    /// After the name.
    NameFirst,
    /// Before a description.
    BytesFirst,
}

/// Adds a candidate for the fields, unless the best one so far has the same bytes in one part.
pub(crate) fn find(scan: &Scan, found: &mut Findings) {
    let mut layouts = [FieldLayout::NameFirst, FieldLayout::BytesFirst].into_iter();
    let Some((part, names)) = layouts.find_map(|layout| join_fields(&scan.code, layout)) else {
        return;
    };
    let mut comments = scan.comments.clone();
    comments.extend(names);
    comments.sort_by_key(|comment| comment.start);
    let candidate = RawCandidate {
        family: Family::Hex,
        notation: TABLE_NOTATION,
        is_table: true,
        confidence: confidence::FRAMED_FIELDS,
        evidence: FRAMED_REASON.into(),
        parts: vec![part],
        warnings: Vec::new(),
        comments,
    };
    let best = found.confidence();
    let is_known = |other: &RawCandidate| {
        other.confidence == best && other.parts.len() == 1 && other.same_bytes(&candidate)
    };
    if !found.candidates.iter().any(is_known) {
        found.add(candidate);
    }
}

/// Whether `line` names a field that has no bytes: `key = null`, `key: (empty)`, `key = ""`. A name
/// with only a colon is a heading.
pub(crate) fn is_empty_field(line: &[u8]) -> bool {
    const NO_VALUE: [&[u8]; 5] = [b"", b"null", b"nil", b"none", b"empty"];
    let Some(at) = line.iter().rposition(|byte| b":=".contains(byte)) else {
        return false;
    };
    let value = slice(line, at + 1..line.len()).trim_ascii();
    let mut word = value.to_ascii_lowercase();
    word.retain(|byte| !b"()<>[]'\"-".contains(byte));
    let is_heading = value.is_empty() && byte(line, at) == b':';
    byte(line.trim_ascii_start(), 0).is_ascii_alphabetic()
        && NO_VALUE.contains(&word.as_slice())
        && !is_heading
}

/// Joins the fields of all lines and returns them with their names, if they form frames and the
/// first line is not one.
fn join_fields(code: &[u8], layout: FieldLayout) -> Option<(RawPart, Vec<Range<usize>>)> {
    let mut all = RawPart::default();
    let mut names = Vec::new();
    let mut n_words = 0;
    let mut at = 0;
    while at < code.len() {
        let end = line_end(code, at);
        let text = slice(code, at..end).trim_ascii_end();
        // The border of a table.
        let text = text.trim_suffix(b"|").trim_ascii_end();
        let line = at..at + text.len();
        at = end + 1;
        if line.is_empty() {
            continue;
        }
        let Some(field) = field(code, line, layout) else {
            // A title or other prose.
            n_words += 1;
            continue;
        };
        // Four zero bytes are a field, not an empty frame, and a later row may be a bytes field.
        if all.bytes.is_empty() && field.part.bytes.len() > 4 && field.part.is_frame() {
            return None;
        }
        all.bytes.extend(field.part.bytes);
        all.offsets.extend(field.part.offsets);
        names.extend(field.name);
    }
    (are_frames(&all.bytes) && names.len() >= MIN_FIELDS.max(n_words)).then_some((all, names))
}

fn field(code: &[u8], line: Range<usize>, layout: FieldLayout) -> Option<Field> {
    if let Some((part, end)) = bytes(code, line.clone()) {
        if end == line.end {
            return Some(Field { part, name: None });
        }
        if layout == FieldLayout::BytesFirst {
            let name = Some(end..line.end);
            return Some(Field { part, name });
        }
    }
    if layout == FieldLayout::BytesFirst {
        return None;
    }
    // Names can contain delimiters, so prefer bytes that extend to the end of the line.
    let is_mark = |at: &usize| b":=|)]> \t".contains(&byte(code, *at));
    let marks = || line.clone().filter(is_mark).take(MAX_DELIMITERS);
    let after = |at: usize| bytes(code, at + 1..line.end).map(|found| (at, found));
    let is_complete = |found: &(usize, (RawPart, usize))| found.1.1 == line.end;
    let complete = marks().filter_map(after).find(is_complete);
    let (at, (part, _)) = complete.or_else(|| marks().find_map(after))?;
    Some(Field { part, name: Some(line.start..at) })
}

/// Reads the bytes at the start of `line`, and returns them with the offset of the remaining text.
pub(super) fn bytes(code: &[u8], line: Range<usize>) -> Option<(RawPart, usize)> {
    let mut part = RawPart::default();
    let mut at = line.start;
    let mut end = line.start;
    while at < line.end {
        let here = byte(code, at);
        if here.is_ascii_alphanumeric() {
            let is_word_char = |at: &usize| byte(code, *at).is_ascii_alphanumeric();
            let word_end = (at..line.end).find(|at| !is_word_char(at));
            let word_end = word_end.unwrap_or(line.end);
            let word = slice(code, at..word_end);
            let digits = word.trim_prefix(b"0x");
            let is_hex = digits.iter().all(u8::is_ascii_hexdigit);
            if !is_hex || digits.is_empty() || !digits.len().is_multiple_of(2) {
                break;
            }
            let first = word_end - digits.len();
            for (idx, pair) in digits.as_chunks::<2>().0.iter().enumerate() {
                part.push(hex_pair(pair), first + 2 * idx);
            }
            at = word_end;
            end = at;
            continue;
        }
        // ` : `, ` = `, ` | `, a tab or two spaces separate bytes from their description.
        let before = byte(code, at.saturating_sub(1));
        let is_gap = here == b'\t' || here == b' ' && before == b' ';
        let is_mark = at > end && !b" \"'`[]{}<>,;".contains(&here)
            || here == b':' && byte(code, at + 1) == b' ';
        if !part.bytes.is_empty() && (is_gap || is_mark) || b"(#/".contains(&here) {
            break;
        }
        at += 1;
    }
    if at >= line.end {
        end = line.end;
    }
    (!part.bytes.is_empty()).then_some((part, end))
}
