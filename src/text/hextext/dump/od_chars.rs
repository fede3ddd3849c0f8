//! Output of `od -An -c`: characters and escapes in four-character columns, without offsets.

use std::ops::Range;

use super::cells::{self, ROW_LEN};
use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::bytes::{byte, line_end, slice},
    outcome::Family,
    size_prefix::frame_ends,
};

/// Minimum number of escapes, to avoid false positives.
const MIN_ESCAPES: usize = 4;

/// Adds one part per block of such lines and returns whether any were found. `code` must retain
/// quotes and comments.
pub(crate) fn find(code: &[u8], found: &mut Findings) -> bool {
    let mut lines = Vec::new();
    let mut at = 0;
    while at < code.len() {
        lines.push(at..line_end(code, at));
        at = line_end(code, at) + 1;
    }
    let is_row = |line: &Range<usize>| {
        is_repeat(code, line)
            || byte(code, line.start) == b' '
                && cells::characters_up_to(code, line.clone(), 0).is_some()
    };
    let parts =
        Vec::from_iter(lines.split(|line| !is_row(line)).flat_map(|rows| blocks(code, rows)));
    let bytes = || parts.iter().flat_map(|part| part.bytes.iter().zip(&part.offsets));
    let n_escapes = bytes().filter(|(value, _)| !(0x20..0x7f).contains(*value)).count();
    // Requiring a backslash excludes plain columns of numbers.
    let has_backslash = bytes().any(|(&value, &at)| value != b'\\' && byte(code, at) == b'\\');
    if n_escapes < MIN_ESCAPES || !has_backslash {
        return false;
    }
    found.add(RawCandidate {
        family: Family::Dump,
        notation: "od -c",
        is_table: false,
        confidence: confidence::OD_CHARACTERS,
        evidence: "characters and escapes are aligned in four-character columns".into(),
        parts,
        warnings: Vec::new(),
        comments: Vec::new(),
    });
    true
}

/// Whether `line` stands for an unknown number of repeated rows.
fn is_repeat(code: &[u8], line: &Range<usize>) -> bool {
    slice(code, line.clone()).trim_ascii_end() == b"*"
}

/// The parts in adjacent `lines`. A blank cell is a space, unless a terminal has padded its line.
fn blocks(code: &[u8], lines: &[Range<usize>]) -> Vec<RawPart> {
    let (mut parts, mut part) = (Vec::new(), RawPart::default());
    let mut follows_short_row = false;
    for line in lines {
        if is_repeat(code, line) {
            part.push_gap(None, line.start);
            continue;
        }
        let n_cells = line.len() / 4;
        let is_after_end = follows_short_row && slice(code, line.clone()).trim_ascii().is_empty();
        let len = if n_cells > ROW_LEN || is_after_end { 0 } else { n_cells };
        follows_short_row = n_cells < ROW_LEN;
        let row = cells::characters_up_to(code, line.clone(), len).unwrap_or_default();
        if row.bytes.is_empty() || part.bytes.is_empty() && row.bytes.iter().all(|it| it.0 == b' ')
        {
            parts.push(std::mem::take(&mut part));
            continue;
        }
        row.bytes.into_iter().for_each(|(value, at)| part.push(value, at));
    }
    parts.push(part);
    parts.iter_mut().for_each(trim_padding);
    parts
}

/// A rectangular selection fills the last row with blanks. Only a size prefix makes them spaces.
fn trim_padding(part: &mut RawPart) {
    let len = part.bytes.iter().rposition(|&byte| byte != b' ').map_or(0, |at| at + 1);
    let frame_end = frame_ends(&part.bytes).find(|&end| end >= len);
    if let Some(end) = frame_end.or(part.bytes.len().is_multiple_of(ROW_LEN).then_some(len)) {
        part.truncate(end);
    }
}
