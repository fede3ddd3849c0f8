//! Output of `od -An -c`: characters and escapes in four-character columns, without offsets.

use super::cells;
use crate::text::hextext::{
    findings::{Findings, RawCandidate, RawPart},
    lex::{
        bytes::{byte, line_end},
        scan::Scan,
    },
    outcome::Family,
};

/// Minimum number of escapes, to avoid false positives.
const MIN_ESCAPES: usize = 4;

/// Adds one part per block of such lines and returns whether any were found. `scan` must retain
/// quotes and comments.
pub(crate) fn find(scan: &Scan, found: &mut Findings) -> bool {
    let code = &scan.code;
    let mut parts: Vec<RawPart> = Vec::new();
    let mut is_open = false;
    let mut n_escapes = 0;
    // Requiring a backslash excludes plain columns of numbers.
    let mut has_backslash = false;
    let mut at = 0;
    while at < code.len() {
        let end = line_end(code, at);
        let line = cells::characters(code, at..end).filter(|_| byte(code, at) == b' ');
        if let Some(line) = &line {
            if !is_open {
                parts.push(RawPart::default());
            }
            for &(value, at) in &line.bytes {
                n_escapes += usize::from(!(0x20..0x7f).contains(&value));
                has_backslash |= value != b'\\' && byte(code, at) == b'\\';
                if let Some(part) = parts.last_mut() {
                    part.push(value, at);
                }
            }
        }
        is_open = line.is_some();
        at = end + 1;
    }
    if n_escapes < MIN_ESCAPES || !has_backslash {
        return false;
    }
    found.add(RawCandidate {
        family: Family::Dump,
        notation: "od -c",
        is_table: false,
        confidence: 94,
        why: "characters and escapes are aligned in four-character columns".into(),
        parts,
        warnings: Vec::new(),
        comments: Vec::new(),
    });
    true
}
