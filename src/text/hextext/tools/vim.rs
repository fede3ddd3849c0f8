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

/// Adds the reading of all lines from the first `^@` as one file.
pub(crate) fn find(text: &NormalisedText, found: &mut Findings) -> Option<()> {
    let code = text.bytes();
    let (first, last) = (memmem::find(code, b"^@")?, memmem::rfind(code, b"^@")?);
    let start = line_start(code, first, first);
    // A final string of ten characters has a line break as the end of its length.
    let end = line_end(code, last);
    let ends = [end]
        .into_iter()
        .chain((end == last + 2 && end + 1 < code.len()).then(|| line_end(code, end + 1)));
    let mut parts = ends.map_while(|end| read(text, start..end));
    let part = parts.find(|part| are_frames(&part.bytes) || are_entries(&part.bytes))?;
    let is_new =
        found.candidates.iter().all(|other| other.parts.iter().all(|it| it.bytes != part.bytes));
    if is_new && !may_be_utf8(&part.bytes) {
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

/// Whether only the letters of words make `bytes` differ from the text as UTF-8. Their sizes then also
/// match if the sender has counted characters.
fn may_be_utf8(bytes: &[u8]) -> bool {
    let is_letter = |at: usize| bytes.get(at).is_some_and(u8::is_ascii_alphabetic);
    let is_in_word = |at: usize| is_letter(at.wrapping_sub(1)) || is_letter(at + 1);
    let mut bytes = bytes.iter().enumerate();
    bytes.all(|(at, &byte)| byte != b'\n' && (byte.is_ascii() || byte >= 0xc0 && is_in_word(at)))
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
