//! Node.js `Buffer`, `ArrayBuffer` and `DataView` output, which is always hex: `<Buffer 00 12>`,
//! `[Uint8Contents]: <00 12>`.
//!
//! Each buffer is one part, restricted to its view if there is one: `DataView { byteLength: 22,
//! byteOffset: 3, buffer: ArrayBuffer { ... } }` yields 22 bytes starting at offset 3.

use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::{
        bytes::{byte, hex_pair, line_start, slice},
        ellipsis,
    },
    outcome::Family,
};

/// The text that precedes the bytes, with the name of the notation.
const MARKERS: [(&str, &str); 2] =
    [("[Uint8Contents]: <", "Node ArrayBuffer"), ("<Buffer ", "Node Buffer")];

/// Maximum length of the label before a buffer.
const MAX_LABEL_LEN: usize = 160;

/// Maximum distance from the start of a view to its bytes: two numbers plus indentation.
const MAX_VIEW_DISTANCE: usize = 400;

/// Finds buffers.
pub(crate) fn find(code: &[u8], found: &mut Findings) {
    for (marker, notation) in MARKERS {
        found.add(candidate(code, marker, notation));
    }
}

fn candidate(code: &[u8], marker: &str, notation: &'static str) -> RawCandidate {
    let mut parts = Vec::new();
    let mut warnings = Vec::new();
    let mut previous_end = 0;
    for at in memchr::memmem::find_iter(code, marker) {
        let Some(buffer) = contents(code, at + marker.len()) else {
            continue;
        };
        let shown = buffer.bytes.len();
        let label = line_start(code, at, MAX_LABEL_LEN).max(previous_end)..at;
        previous_end = buffer.offsets.last().map_or(at, |last| last + "00>".len());
        let part = match view(code, at) {
            Some((from, len)) => restrict_to_view(buffer, from, len),
            None => buffer,
        };
        if part.bytes.len() < shown {
            let text = format!(
                "the view covers {} of the {shown} bytes shown for its buffer",
                part.bytes.len()
            );
            warnings.push((at, text));
        }
        parts.push(RawPart { label: Some(label), ..part });
    }
    RawCandidate {
        family: Family::Hex,
        notation,
        is_table: false,
        confidence: confidence::NODE_BUFFER,
        evidence: format!("the bytes follow `{}`, as Node prints them", marker.trim_end()),
        parts,
        warnings,
        comments: Vec::new(),
    }
}

/// Reads the bytes from `at` to the closing `>` or the end of the paste.
fn contents(code: &[u8], mut at: usize) -> Option<RawPart> {
    let mut part = RawPart::default();
    loop {
        match byte(code, at) {
            b'>' => return Some(part),
            b' ' | b'\n' | b'\r' | b'\t' => at += 1,
            b'.' => {
                let (end, len) = ellipsis::at(code, at)?;
                part.push_gap(len, at);
                at = end;
            }
            high if high.is_ascii_hexdigit() && byte(code, at + 1).is_ascii_hexdigit() => {
                part.push(hex_pair(&[high, byte(code, at + 1)]), at);
                at += 2;
            }
            _ if at + 1 >= code.len() => {
                part.push_gap(None, at);
                return Some(part);
            }
            _ => return None,
        }
    }
}

/// Returns the offset and length of the view that encloses the buffer at `at`.
fn view(code: &[u8], at: usize) -> Option<(usize, usize)> {
    let before = slice(code, at.saturating_sub(MAX_VIEW_DISTANCE)..at);
    let start = memchr::memmem::rfind(before, b"DataView {")?;
    let text = before.get(start..)?;
    // The view must not be closed before the buffer starts.
    let number = |name: &[u8]| {
        let from = memchr::memmem::find(text, name)? + name.len();
        let rest = text.get(from..)?;
        let len = rest.iter().take_while(|b| b.is_ascii_digit()).count();
        std::str::from_utf8(rest.get(..len)?).ok()?.parse().ok()
    };
    let is_open = !text.contains(&b'}');
    let found = (number(b"byteOffset: ")?, number(b"byteLength: ")?);
    is_open.then_some(found)
}

/// Restricts a buffer to the range of its view.
fn restrict_to_view(buffer: RawPart, from: usize, len: usize) -> RawPart {
    let shown = buffer.bytes.len();
    let to = from.saturating_add(len);
    let range = from.min(shown)..to.min(shown);
    let mut part = RawPart {
        bytes: buffer.bytes.get(range.clone()).unwrap_or_default().to_vec(),
        offsets: buffer.offsets.get(range).unwrap_or_default().to_vec(),
        ..RawPart::default()
    };
    // Node truncates long buffers at the end.
    if let Some((_, _, at)) = buffer.gaps.first().filter(|_| to > shown) {
        let missing = (to - shown).min(len) as u64;
        part.push_gap(Some(missing), *at);
    }
    part
}
