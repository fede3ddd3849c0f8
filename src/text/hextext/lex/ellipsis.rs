//! Markers for omitted bytes: `...`, `[snip]`, `<64 bytes omitted>`, `(12 more)`, `+12 more`, `--
//! 8< --`, `... 82 more items`.
//!
//! The calling parser decides whether a marker is allowed at a given position.

use std::ops::Range;

use super::bytes::{byte, slice};

/// Maximum length of a marker.
pub(crate) const MAX_MARKER_LEN: usize = 80;

/// Words that indicate an omission, in lower case.
const OMISSION_WORDS: [&[u8]; 14] = [
    b"snip",
    b"snipped",
    b"snippet",
    b"cut",
    b"cut off",
    b"cut here",
    b"truncated",
    b"trimmed",
    b"elided",
    b"omitted",
    b"skipped",
    b"left out",
    b"abbreviated",
    b"and so on",
];

/// Units that may follow a count.
const UNITS: [&[u8]; 9] =
    [b"bytes", b"byte", b"items", b"item", b"elements", b"element", b"lines", b"line", b"b"];

/// Parses the marker at `at`, returning its end and the number of missing elements, if stated.
///
/// Three or more dots are a marker. Two are a range operator unless they stand alone.
pub(crate) fn at(code: &[u8], at: usize) -> Option<(usize, Option<u64>)> {
    match byte(code, at) {
        b'.' => dots(code, at).map(|end| after_dots(code, end)),
        b'[' | b'(' | b'<' | b'{' => in_brackets(code, at),
        b'-' | b'=' | b'~' => between_rules(code, at),
        // IntelliJ prints `[0, 0, +13 more]`.
        b'+' => {
            let marker = count(code, at + 1).filter(|marker| marker.is_omission)?;
            Some((marker.end, marker.missing()))
        }
        // Scissors.
        0xe2 if slice(code, at..at + 2) == b"\xe2\x9c" => {
            matches!(byte(code, at + 2), 0x80..=0x84).then_some((at + 3, None))
        }
        _ => None,
    }
}

/// Parses a line that is only a marker or a dump's `*`, returning the number of missing elements,
/// if stated.
pub(crate) fn line(text: &[u8]) -> Option<Option<u64>> {
    let text = text.trim_ascii();
    if text == b"*" || word(text, 0) == Some(text.len()) {
        return Some(None);
    }
    let (end, missing) = at(text, 0)?;
    (end == text.len()).then_some(missing)
}

/// Finds a marker at the end of a string, returning its start and the number of missing bytes.
pub(crate) fn tail(code: &[u8], body: Range<usize>) -> Option<(usize, Option<u64>)> {
    let from = body.start.max(body.end.saturating_sub(MAX_MARKER_LEN));
    (from..body.end).find_map(|start| {
        let (end, missing) = at(code, start)?;
        (end == body.end).then_some((start, missing))
    })
}

/// Returns the end of `...`, `. . .`, or a `..` surrounded by spaces.
fn dots(code: &[u8], at: usize) -> Option<usize> {
    let run = |at: usize| {
        let rest = code.get(at..).unwrap_or_default();
        rest.iter().take_while(|byte| **byte == b'.').count()
    };
    let count = run(at);
    let end = at + count;
    let is_blank = |byte| matches!(byte, 0 | b' ' | b'\t' | b'\r' | b'\n');
    let alone = at.checked_sub(1).is_none_or(|at| is_blank(byte(code, at)));
    match count {
        3.. => Some(end),
        2 if alone && (is_blank(byte(code, end)) || b",])}".contains(&byte(code, end))) => {
            Some(end)
        }
        1 if alone && slice(code, at..at + 5) == b". . ." => Some(at + 5),
        _ => None,
    }
}

/// Parses the text after dots: ` 82 more items`, `[truncated]...`, ` (94 bytes) ...`.
fn after_dots(code: &[u8], from: usize) -> (usize, Option<u64>) {
    let mut end = from;
    let mut missing = None;
    let start = skip_blanks(code, from);
    let marker = match byte(code, start) {
        b'[' | b'(' | b'<' | b'{' => bracketed(code, start),
        b'+' => count(code, start + 1).filter(|count| count.is_omission),
        _ => count(code, start).filter(|count| count.is_omission),
    };
    if let Some(marker) = marker {
        end = marker.end;
        missing = marker.missing();
        if let Some(dots) = dots(code, skip_blanks(code, end)) {
            end = dots;
        }
    }
    (end, missing)
}

/// `[snip]`, `[...]`, `<64 bytes omitted>`, `(12 more)`.
fn in_brackets(code: &[u8], at: usize) -> Option<(usize, Option<u64>)> {
    let marker = bracketed(code, at).filter(|marker| marker.is_omission)?;
    match dots(code, skip_blanks(code, marker.end)) {
        Some(end) => Some((end, marker.missing())),
        None => Some((marker.end, marker.missing())),
    }
}

/// The descriptive text of a marker.
struct MarkerText {
    end: usize,
    number: Option<u64>,
    /// Whether the text indicates an omission, rather than only stating a total size.
    is_omission: bool,
}

impl MarkerText {
    fn missing(&self) -> Option<u64> {
        self.number.filter(|_| self.is_omission)
    }
}

fn bracketed(code: &[u8], at: usize) -> Option<MarkerText> {
    let close = match byte(code, at) {
        b'[' => b']',
        b'(' => b')',
        b'<' => b'>',
        b'{' => b'}',
        _ => return None,
    };
    let start = skip_blanks(code, at + 1);
    let mut marker = match (dots(code, start), word(code, start)) {
        (Some(end), _) => {
            let (end, number) = after_dots(code, end);
            MarkerText { end, number, is_omission: true }
        }
        (_, Some(end)) => MarkerText { end, number: None, is_omission: true },
        _ => count(code, start + usize::from(byte(code, start) == b'+'))?,
    };
    let end = skip_blanks(code, marker.end);
    marker.end = end + 1;
    (byte(code, end) == close).then_some(marker)
}

/// `-- snip --`, `--- 8< ---`.
fn between_rules(code: &[u8], at: usize) -> Option<(usize, Option<u64>)> {
    let rule = byte(code, at);
    let run = |at: usize| {
        let rest = slice(code, at..code.len().min(at + MAX_MARKER_LEN));
        at + rest.iter().take_while(|byte| **byte == rule).count()
    };
    let end = run(at);
    let start = skip_blanks(code, end);
    if end < at + 2 {
        return None;
    }
    let scissors: [&[u8]; 4] = [b"8<", b"8>", b"%<", b">8"];
    let after = if scissors.iter().any(|mark| slice(code, start..start + 2) == *mark) {
        start + 2
    } else {
        word(code, start)?
    };
    let end = run(skip_blanks(code, after));
    (end > after).then_some((end, None))
}

/// Returns the end of the omission word at `at`.
fn word(code: &[u8], at: usize) -> Option<usize> {
    let mut words = OMISSION_WORDS.iter();
    let word = words.rfind(|word| starts_with(code, at, word))?;
    Some(at + word.len())
}

/// `82 more items`, `64 bytes omitted`, `12 more`, `94 bytes`.
fn count(code: &[u8], at: usize) -> Option<MarkerText> {
    let text = slice(code, at..code.len().min(at + 20));
    let digits = text.iter().take_while(|b| b.is_ascii_digit()).count();
    let number = std::str::from_utf8(text.get(..digits)?).ok()?.parse().ok()?;
    let mut end = at + digits;
    let mut is_omission = false;
    let mut has_unit = false;
    // Accept a unit, `more` and an omission word, in any order.
    for _ in 0..4 {
        let start = skip_blanks(code, end);
        let unit = UNITS.iter().find(|unit| starts_with(code, start, unit));
        if starts_with(code, start, b"more") {
            is_omission = true;
            end = start + 4;
        } else if let Some(unit) = unit {
            has_unit = true;
            end = start + unit.len();
        } else if let Some(after) = word(code, start) {
            is_omission = true;
            end = after;
        } else {
            break;
        }
    }
    (is_omission || has_unit).then_some(MarkerText { end, number: Some(number), is_omission })
}

/// Whether `word` occurs at `at` and ends at a word boundary, ignoring case.
fn starts_with(code: &[u8], at: usize, word: &[u8]) -> bool {
    let end = at + word.len();
    slice(code, at..end).eq_ignore_ascii_case(word) && !byte(code, end).is_ascii_alphanumeric()
}

fn skip_blanks(code: &[u8], at: usize) -> usize {
    let rest = slice(code, at..code.len().min(at + MAX_MARKER_LEN));
    at + rest.iter().take_while(|byte| matches!(byte, b' ' | b'\t')).count()
}

#[cfg(test)]
mod tests {
    #[test]
    fn parses_marker_length_and_count() {
        let read = |text: &str| super::at(text.as_bytes(), 0);
        for (text, len, missing) in [
            ("... 82 more items ]", 17, Some(82)),
            ("...>>", 3, None),
            ("... 00 12", 3, None),
            ("... +12 more", 12, Some(12)),
            ("...[truncated]... 00", 17, None),
            ("... (94 bytes) 00", 14, None),
            ("...(94 more bytes)", 18, Some(94)),
            ("... 20 more bytes ...", 21, Some(20)),
            (". . . 00", 5, None),
            (".. 00", 2, None),
            ("[snip] 00", 6, None),
            ("[ ... ]", 7, None),
            ("(12 more)", 9, Some(12)),
            ("<64 bytes omitted>", 18, Some(64)),
            ("-- snip -- 00", 10, None),
            ("--- 8< --- 00", 10, None),
            ("\u{2702} 00", 3, None),
        ] {
            assert_eq!(read(text), Some((len, missing)), "{text}");
        }
    }

    #[test]
    fn rejects_text_that_indicates_no_omission() {
        let read = |text: &str| super::at(text.as_bytes(), 0);
        for text in ["..ff", "[12]", "(94 bytes)", "<cutter>", "-- size", "- 12 more", "<- "] {
            assert_eq!(read(text), None, "{text}");
        }
    }
}
