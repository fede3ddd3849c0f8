//! Base64 in the standard or URL-safe alphabet, with optional padding and line wrapping.
//!
//! Many identifiers are valid Base64 by accident, so a word needs supporting evidence: the word
//! `base64` nearby, padding, leading zeros (`AAAA`, as a size prefix produces), or a long mix of
//! cases and digits.

use base64::Engine as _;
use base64::alphabet;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};

use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::bytes::{byte, line_start, slice},
    outcome::Family,
};

/// Strict only about the alphabet: users drop padding, and some encoders leave trailing bits set.
const LENIENT: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new()
        .with_decode_padding_mode(DecodePaddingMode::RequireNone)
        .with_decode_allow_trailing_bits(true),
);

/// Shortest word considered: enough for a size and two header fields.
const MIN_DIGITS: usize = 12;

/// Maximum whitespace around a line, which includes a blanked log prefix.
const MAX_INDENT: usize = 160;

/// Minimum width of wrapped lines.
const MIN_WRAP_WIDTH: usize = 16;

/// Minimum length and number of space-separated digit groups.
const MIN_GROUP_LEN: usize = 8;
const MIN_GROUPS: usize = 3;

/// A run of Base64 digits, possibly spanning several lines.
struct Base64Word {
    digits: Vec<u8>,
    at: Vec<usize>,
    padding: usize,
    lines: usize,
}

/// Finds Base64. `code` must retain comments, since `//` is also two Base64 digits.
pub(crate) fn find(code: &[u8], found: &mut Findings) {
    let mut parts = Vec::new();
    let mut best = 0;
    let mut at = 0;
    let mut searched_to = 0;
    while at < code.len() {
        if !is_digit(byte(code, at)) {
            at += 1;
            continue;
        }
        let (word, end) = word(code, at, &mut searched_to);
        let confidence = score(code, at, &word);
        at = end;
        if confidence == 0 {
            continue;
        }
        if let Some(part) = decode(&word) {
            best = best.max(confidence);
            parts.push((confidence, part));
        }
    }
    parts.retain(|(confidence, _)| confidence + 25 >= best);
    found.add(RawCandidate {
        family: Family::Base64,
        notation: "base64",
        is_table: false,
        confidence: best,
        evidence: match best {
            80.. => "the Base64 digits start like a size prefix or are labelled as base64".into(),
            _ => "the text is valid Base64, with no other evidence".into(),
        },
        parts: parts.into_iter().map(|(_, part)| part).collect(),
        warnings: Vec::new(),
        comments: Vec::new(),
    });
}

fn is_digit(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'/' | b'-' | b'_')
}

/// Reads the word at `start`, including any lines it wraps onto.
fn word(code: &[u8], start: usize, searched_to: &mut usize) -> (Base64Word, usize) {
    let mut word = Base64Word { digits: Vec::new(), at: Vec::new(), padding: 0, lines: 1 };
    let mut at = start;
    let mut width = None;
    loop {
        let len = code.get(at..).unwrap_or_default().iter().take_while(|b| is_digit(**b)).count();
        // Wrapped lines have one width; only the last may be shorter.
        if width.is_some_and(|width| len > width) {
            return (word, at);
        }
        word.digits.extend_from_slice(slice(code, at..at + len));
        word.at.extend(at..at + len);
        at += len;
        at = append_groups(code, at, len, searched_to, &mut word);
        while byte(code, at) == b'=' && word.padding < 2 {
            word.padding += 1;
            at += 1;
        }
        let first = width.is_none();
        // Narrower wrapping is accepted if the data starts like a size prefix and fills its line.
        let is_narrow =
            len >= MIN_WRAP_WIDTH && len.is_multiple_of(4) && fills_line(code, start, at);
        let is_wide = len >= 48 || is_narrow && word.digits.starts_with(b"AAA");
        let full = is_wide && (first || width == Some(len));
        let newline = at + trailing_space(code, at);
        let rest = slice(code, newline + 1..code.len());
        let indent = rest.iter().take(MAX_INDENT).take_while(|byte| **byte == b' ').count();
        let next = newline + 1 + indent;
        if word.padding > 0 || !full || byte(code, newline) != b'\n' || !is_digit(byte(code, next))
        {
            return (word, at);
        }
        width = Some(len);
        word.lines += 1;
        at = next;
    }
}

/// Whether `start..end` is the only text on its line.
fn fills_line(code: &[u8], start: usize, end: usize) -> bool {
    let before = slice(code, line_start(code, start, MAX_INDENT)..start);
    let end = end + trailing_space(code, end);
    before.iter().all(u8::is_ascii_whitespace) && byte(code, end) == b'\n'
}

/// Length of the whitespace at `at` if it extends to the end of the line, otherwise 0.
fn trailing_space(code: &[u8], at: usize) -> usize {
    let rest = slice(code, at..code.len().min(at + MAX_INDENT));
    let blanks = rest.iter().take_while(|b| matches!(b, b' ' | b'\t' | b'\r'));
    let len = blanks.count();
    if byte(code, at + len) == b'\n' { len } else { 0 }
}

/// Appends further space-separated groups of equal width; only the last may be shorter: `AAAAHAAM
/// AAMAAAAH AAJj`.
///
/// Text before `searched_to` has already been searched without success.
fn append_groups(
    code: &[u8],
    from: usize,
    width: usize,
    searched_to: &mut usize,
    word: &mut Base64Word,
) -> usize {
    if width < MIN_GROUP_LEN || from < *searched_to {
        return from;
    }
    let len = |at: usize| {
        let rest = code.get(at..).unwrap_or_default();
        rest.iter().take_while(|digit| is_digit(**digit)).count()
    };
    let mut n_groups = 1;
    let mut at = from;
    while byte(code, at) == b' ' {
        let len = len(at + 1);
        if len == 0 || len > width {
            break;
        }
        at += 1 + len;
        n_groups += 1;
        if len < width {
            break;
        }
    }
    let is_ended = matches!(byte(code, at), 0 | b'\n' | b'\r' | b'=' | b'"' | b'\'');
    if n_groups < MIN_GROUPS || !is_ended {
        *searched_to = at;
        return from;
    }
    let offsets = (from..at).filter(|&at| byte(code, at) != b' ');
    for offset in offsets {
        word.digits.push(byte(code, offset));
        word.at.push(offset);
    }
    at
}

fn score(code: &[u8], start: usize, word: &Base64Word) -> u8 {
    let len = word.digits.len();
    let all_hex = word.digits.iter().all(u8::is_ascii_hexdigit);
    if len < MIN_DIGITS || all_hex {
        return 0;
    }
    if word.padding > 0 && !(len + word.padding).is_multiple_of(4) {
        return 0;
    }
    let any = |class: fn(&u8) -> bool| word.digits.iter().any(class);
    let mixed =
        any(u8::is_ascii_uppercase) && any(u8::is_ascii_lowercase) && any(u8::is_ascii_digit);
    let before = slice(code, line_start(code, start, 80)..start).to_ascii_lowercase();
    let has = |mark: &[u8]| memchr::memmem::find(&before, mark).is_some();
    if has(b"base64") || has(b"b64") {
        return confidence::LABELLED_BASE64;
    }
    if word.digits.starts_with(b"AAA") {
        return confidence::BASE64_WITH_ZEROS;
    }
    let standard = word.digits.iter().all(|b| !matches!(b, b'-' | b'_'));
    match (word.padding > 0, mixed) {
        (_, true) if word.lines > 1 => confidence::WRAPPED_BASE64,
        (true, true) => confidence::PADDED_MIXED_BASE64,
        (true, false) if len >= 16 => confidence::PADDED_BASE64,
        (false, true) if len >= 24 && len.is_multiple_of(4) && standard => confidence::MIXED_BASE64,
        _ => 0,
    }
}

/// Decodes a range that contains only digits and padding. The result is empty if it is invalid.
pub(crate) fn decode_range(code: &[u8], piece: std::ops::Range<usize>) -> RawPart {
    let mut word = Base64Word { digits: Vec::new(), at: Vec::new(), padding: 0, lines: 1 };
    for at in piece.filter(|&at| is_digit(byte(code, at))) {
        word.digits.push(byte(code, at));
        word.at.push(at);
    }
    decode(&word).unwrap_or_default()
}

fn decode(word: &Base64Word) -> Option<RawPart> {
    let len = word.digits.len();
    let usable = if len % 4 == 1 { len - 1 } else { len };
    let standard: Vec<u8> = word
        .digits
        .iter()
        .map(|digit| match digit {
            b'-' => b'+',
            b'_' => b'/',
            other => *other,
        })
        // A single digit after the last group of four is a truncated byte.
        .take(usable)
        .collect();
    let bytes = LENIENT.decode(standard).ok()?;
    let mut part = RawPart::default();
    for (idx, byte) in bytes.into_iter().enumerate() {
        // Four digits encode three bytes; a byte is located at the digit with its high bits.
        let at = word.at.get(idx / 3 * 4 + idx % 3).copied()?;
        part.push(byte, at);
    }
    if let Some(&truncated) = word.at.get(usable) {
        part.push_gap(None, truncated);
    }
    Some(part)
}
