//! Output of `sed -n l`: escapes, with `\` at each wrap and `$` at the end of each input line.
//!
//! Each block of such lines is one part. A `$` within a block is a line feed. sed always prints a
//! final `$`, so that one counts as a byte only if the size prefix requires it.

use std::ops::Range;

use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::{
        bytes::{byte, line_end, slice},
        scan::Scan,
        unescape::{self, EscapeRules},
    },
    outcome::Family,
};

/// Minimum number of octal escapes, to avoid false positives.
const MIN_ESCAPES: usize = 4;

/// Finds blocks and returns whether there are any. `scan` must retain quotes and comments.
pub(crate) fn find(scan: &Scan, found: &mut Findings) -> bool {
    let mut parts = Vec::new();
    let mut block: Vec<Range<usize>> = Vec::new();
    let mut at = 0;
    while at < scan.code.len() {
        let end = line_end(&scan.code, at);
        let line = slice(&scan.code, at..end);
        let len = line.trim_suffix(b"\r").len();
        if is_sed_line(slice(&scan.code, at..at + len)) {
            block.push(at..at + len)
        } else {
            parts.extend(part(scan, &std::mem::take(&mut block)))
        }
        at = end + 1;
    }
    parts.extend(part(scan, &block));
    let is_found = !parts.is_empty();
    found.add(RawCandidate {
        family: Family::Escaped,
        notation: "sed -n l",
        is_table: false,
        // Outranks the string parsers, since the data may contain quotes and comments.
        confidence: confidence::SED_LIST,
        evidence: "its lines end in `\\` or `$`, and all escapes are sed's".into(),
        parts,
        warnings: Vec::new(),
        comments: scan.comments.clone(),
    });
    is_found
}

/// Whether a line could come from sed: it is printable, has only sed's escapes and ends in `\` or
/// `$`.
fn is_sed_line(line: &[u8]) -> bool {
    let mut at = 0;
    while at + 1 < line.len() {
        at += match (byte(line, at), byte(line, at + 1)) {
            (b'\\', b'0'..=b'3') => {
                let digits = slice(line, at + 2..at + 4);
                if digits.len() < 2 || !digits.iter().all(|digit| matches!(digit, b'0'..=b'7')) {
                    return false;
                }
                4
            }
            (b'\\', b'a' | b'b' | b'f' | b'n' | b'r' | b't' | b'v' | b'\\') => 2,
            (b'\\', _) => return false,
            (0x20..=0x7e, _) => 1,
            _ => return false,
        };
    }
    at + 1 == line.len() && matches!(byte(line, at), b'\\' | b'$')
}

/// Whether the lines are wrapped as by sed: the last ends in `$`, or there are several and all but
/// the last have equal length. A single line ending in `\` is a shell continuation.
fn is_listing(scan: &Scan, lines: &[Range<usize>]) -> bool {
    let mut widths = lines.iter().rev().skip(1).map(Range::len);
    let width = widths.next();
    let is_ended = lines.last().is_some_and(|last| byte(&scan.code, last.end - 1) == b'$');
    is_ended || width.is_some() && widths.all(|other| Some(other) == width)
}

/// Decodes the lines of a block.
fn part(scan: &Scan, lines: &[Range<usize>]) -> Option<RawPart> {
    let escapes = lines.iter().flat_map(|line| {
        let text = slice(&scan.code, line.clone());
        memchr::memmem::find_iter(text, b"\\").filter(|at| byte(text, at + 1).is_ascii_digit())
    });
    if escapes.count() < MIN_ESCAPES || !is_listing(scan, lines) {
        return None;
    }
    let mut part = RawPart::default();
    for line in lines {
        let last = line.end - 1;
        unescape::append(scan, line.start..last, EscapeRules::Common, &mut part).ok()?;
        if byte(&scan.code, last) == b'$' {
            part.push(b'\n', last);
        }
    }
    // A truncated block ends in a gap.
    let last = lines.last()?.end - 1;
    if byte(&scan.code, last) == b'\\' {
        part.push_gap(None, last);
    } else if !part.is_frame() {
        part.truncate(part.bytes.len() - 1);
    }
    Some(part)
}
