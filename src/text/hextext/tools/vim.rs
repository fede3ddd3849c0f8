//! A binary file as vim shows it: `^@` for control characters, `<86>` for the bytes from 80 to 9f,
//! Latin-1 letters for the higher ones, and a line break for 0a.
//!
//! The same text may be UTF-8 or one message per line, so this reading needs sizes that confirm it.

use std::ops::Range;

use memchr::memmem;

use super::display_escapes::caret;
use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::bytes::{line_end, line_start},
    normalise::NormalisedText,
    outcome::Family,
    size_prefix::{are_frames, frame_ends},
};

/// The base offset that precedes the size of a batch or message in a segment.
const OFFSET_LEN: usize = 8;

/// Adds the reading of all lines from the first `^@` to the last as one file.
pub(crate) fn find(text: &NormalisedText, found: &mut Findings) -> Option<()> {
    let code = text.bytes();
    let (first, last) = (memmem::find(code, b"^@")?, memmem::rfind(code, b"^@")?);
    let part = read(text, line_start(code, first, first)..line_end(code, last))?;
    let is_new =
        found.candidates.iter().all(|other| other.parts.iter().all(|it| it.bytes != part.bytes));
    if is_new && (are_frames(&part.bytes) || are_entries(&part.bytes)) {
        found.add(RawCandidate {
            family: Family::Escaped,
            notation: "vim",
            is_table: false,
            confidence: confidence::VIM_BUFFER,
            evidence: "the sizes are right if letters are Latin-1 and line breaks are 0a"
                .to_owned(),
            parts: vec![part],
            warnings: Vec::new(),
            comments: Vec::new(),
        });
    }
    Some(())
}

/// The bytes of the lines in `range`; `None` if they have a character beyond Latin-1. Any character may
/// be data, so they are read as they were pasted.
fn read(text: &NormalisedText, range: Range<usize>) -> Option<RawPart> {
    let mut part = RawPart::default();
    let (mut at, end) = (text.source_offset(range.start), text.source_offset(range.end));
    while let Some(pasted) = text.source().get(at..end)
        && let Some(first) = pasted.chars().next()
    {
        let escape = if first == 'M' { None } else { caret(pasted.as_bytes(), 0) };
        let (byte, width) =
            escape.or_else(|| Some((u8::try_from(first).ok()?, first.len_utf8())))?;
        // vim shows a carriage return in the data as `^M`.
        if first != '\r' {
            part.push(byte, text.normalised_offset(at));
        }
        at += width;
    }
    Some(part)
}

/// Whether `bytes` are whole entries of a segment.
fn are_entries(mut bytes: &[u8]) -> bool {
    while let Some((_, sized)) = bytes.split_at_checked(OFFSET_LEN)
        && let Some(rest) = frame_ends(sized).next().and_then(|end| sized.get(end..))
    {
        bytes = rest;
    }
    bytes.is_empty()
}
