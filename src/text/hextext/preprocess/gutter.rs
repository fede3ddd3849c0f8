//! Blanks out line numbers, quote and diff markers, list bullets and column headings, so that they
//! are not read as bytes and do not split lists.
//!
//! Numbers are removed only if they increase by one per line and are set off by something other
//! than a list separator. Markers are removed only if every line has one.

use std::borrow::Cow;
use std::ops::Range;

use crate::text::hextext::lex::bytes::{byte, line_end, line_start, slice};

/// Minimum run of numbered lines; one fewer if a `|` follows each number.
const MIN_NUMBERED_LINES: usize = 3;

/// Minimum number of `- N` items that form a list.
const MIN_BULLETS: usize = 4;

/// Maximum length of a heading, and of its indentation.
const MAX_HEADING_LEN: usize = 80;

/// A number at the start of a line.
struct LineNumber {
    value: u64,
    /// Range of the number and its delimiter.
    at: Range<usize>,
    /// Whether a `|` follows (`12 | ...`), which is specific to line numbers.
    has_bar: bool,
}

/// Blanks out the gutter of every line.
pub(super) fn blank(mut blanked: Cow<'_, [u8]>) -> Cow<'_, [u8]> {
    for mark in *b">+/#%;*-" {
        unquote(&mut blanked, mark);
    }
    blank_borders(&mut blanked);
    blank_bullets(&mut blanked);
    let quoted = blanked.clone();
    let code = quoted.as_ref();
    let mut run: Vec<LineNumber> = Vec::new();
    let mut at = 0;
    while at < code.len() {
        let end = line_end(code, at);
        let number = number(code, at..end);
        let continues = match (&number, run.last()) {
            (Some(number), Some(last)) => {
                number.value == last.value + 1 && number.has_bar == last.has_bar
            }
            _ => false,
        };
        if !continues && !slice(code, at..end).trim_ascii().is_empty() {
            blank_numbers(&mut blanked, &run);
            run.clear();
        }
        run.extend(number);
        at = end + 1;
    }
    blank_numbers(&mut blanked, &run);
    blank_headings(&mut blanked);
    blanked
}

/// Blanks out the headings that Octave and Matlab print above wrapped rows: `Columns 14 through
/// 22:`.
fn blank_headings(code: &mut Cow<'_, [u8]>) {
    let headings: Vec<Range<usize>> = memchr::memmem::find_iter(code.as_ref(), b"Column")
        .map(|at| {
            // Bound the search, since the line may be very long.
            let near = slice(code, at..code.len().min(at + MAX_HEADING_LEN));
            let len = memchr::memchr(b'\n', near).unwrap_or(near.len());
            line_start(code, at, MAX_HEADING_LEN)..at + len
        })
        .filter(|line| is_heading(slice(code, line.clone())))
        .collect();
    for line in headings {
        if let Some(bytes) = code.to_mut().get_mut(line) {
            bytes.fill(b' ');
        }
    }
}

fn is_heading(line: &[u8]) -> bool {
    let text = String::from_utf8_lossy(line);
    let words: Vec<&str> = text.trim().trim_end_matches(':').split(' ').collect();
    let is_number = |word: &&str| word.parse::<u32>().is_ok();
    match words.as_slice() {
        ["Column", only] => is_number(only),
        ["Columns", first, "through" | "and", last] => is_number(first) && is_number(last),
        _ => false,
    }
}

/// Blanks out `mark` if it starts every line. This needs at least two lines, or a diff header.
fn unquote(code: &mut Cow<'_, [u8]>, mark: u8) {
    let mut marks = Vec::new();
    let mut headings = Vec::new();
    let mut at = 0;
    let mut n_lines = 0;
    let mut has_content = false;
    while at < code.len() {
        let end = line_end(code, at);
        let line = slice(code, at..end);
        let blanks = line.iter().take_while(|byte| **byte == b' ').count();
        // Remove only one of these, since a minus sign or a dump's `*` may follow.
        let len = match mark {
            b'-' if line.trim_ascii_start().starts_with(b"-- ") => blanks + 2,
            b'-' | b'*' | b'#' => blanks + 1,
            _ => line.iter().take_while(|byte| **byte == mark || **byte == b' ').count(),
        };
        let content = line.get(blanks..).unwrap_or_default();
        // A mark that stands apart is data, as in a cell of `od -c`.
        let len = memchr::memmem::find(content, b"   ").map_or(len, |at| len.min(blanks + at));
        let is_quoted = is_mark(content, mark);
        if !line.trim_ascii().is_empty() {
            n_lines += 1;
            // `>>> b'...'` is a prompt, `@@` and `diff` begin a diff.
            let is_heading = mark == b'+' && (line.starts_with(b"@@") || line.starts_with(b"diff"));
            match is_quoted && !line.starts_with(b">>>") {
                true => {
                    has_content |= content.trim_ascii_end().len() > 1;
                    marks.push(at..at + len);
                }
                false if is_heading => {
                    n_lines -= 1;
                    headings.push(at..end);
                }
                false => return,
            }
        }
        at = end + 1;
    }
    let is_diff = !headings.is_empty() && !marks.is_empty();
    if marks.len() < 2 && !is_diff || marks.len() < n_lines || !has_content {
        return;
    }
    for range in marks.into_iter().chain(headings) {
        if let Some(bytes) = code.to_mut().get_mut(range) {
            bytes.fill(b' ');
        }
    }
}

/// Whether a line starts with `mark` as a quote marker rather than as content.
fn is_mark(line: &[u8], mark: u8) -> bool {
    match (mark, line) {
        (b'>' | b'+', [first, ..]) => *first == mark,
        (b'/', [b'/', b'/', ..]) | (b'-', [b'-', b'-', b' ', ..]) => true,
        (b'%' | b';', [first, rest @ ..]) if rest.first() == Some(first) => is_mark(rest, mark),
        // A marker on its own quotes an empty line.
        (b'#' | b'%' | b';' | b'*' | b'-', [first] | [first, b' ' | b'\t' | b'\r', ..]) => {
            *first == mark
        }
        _ => false,
    }
}

/// Blanks out PEM-style boundary lines: `-----BEGIN MESSAGE-----`.
fn blank_borders(code: &mut Cow<'_, [u8]>) {
    const RULE: &[u8] = b"-----";
    let borders: Vec<Range<usize>> = memchr::memmem::find_iter(code.as_ref(), b"-----")
        .filter(|at| {
            let before = slice(code, at.saturating_sub(1)..*at);
            matches!(before, [] | b"\n" | b" ")
        })
        .map(|at| {
            let near = slice(code, at..code.len().min(at + MAX_HEADING_LEN));
            let len = memchr::memchr(b'\n', near).unwrap_or(near.len());
            at..at + len
        })
        .filter(|line| {
            let words = slice(code, line.clone()).trim_ascii();
            let inner = words.strip_prefix(RULE);
            let inner = inner.and_then(|rest| rest.strip_suffix(RULE));
            inner.is_some_and(|inner| inner.starts_with(b"BEGIN ") || inner.starts_with(b"END "))
        })
        .collect();
    for line in borders {
        if let Some(bytes) = code.to_mut().get_mut(line) {
            bytes.fill(b' ');
        }
    }
}

/// Blanks out the dashes of YAML and Swift lists with one number per line: `- 18 # note`.
fn blank_bullets(code: &mut Cow<'_, [u8]>) {
    let mut bullets = Vec::new();
    let mut run = Vec::new();
    let mut at = 0;
    while at < code.len() {
        let end = line_end(code, at);
        let line = slice(code, at..end);
        let blanks = line.iter().take_while(|byte| matches!(byte, b' ' | b'\t')).count();
        let number = line.get(blanks..).and_then(|rest| rest.strip_prefix(b"- "));
        let number = number.and_then(|rest| rest.split(|byte| b"<#".contains(byte)).next());
        match number.map(<[u8]>::trim_ascii) {
            Some(number) if is_element(number) => run.push(at + blanks),
            _ if line.trim_ascii().is_empty() => {}
            _ => {
                if run.len() >= MIN_BULLETS {
                    bullets.append(&mut run);
                }
                run.clear();
            }
        }
        at = end + 1;
    }
    if run.len() >= MIN_BULLETS {
        bullets.append(&mut run);
    }
    for at in bullets {
        if let Some(byte) = code.to_mut().get_mut(at) {
            *byte = b' ';
        }
    }
}

/// Whether the text looks like a byte literal.
pub(super) fn is_element(number: &[u8]) -> bool {
    let digits = number.trim_prefix(b"-");
    match digits {
        [b'0', b'x' | b'X', digits @ ..] => {
            (1..=2).contains(&digits.len()) && digits.iter().all(u8::is_ascii_hexdigit)
        }
        digits => (1..=3).contains(&digits.len()) && digits.iter().all(u8::is_ascii_digit),
    }
}

fn blank_numbers(code: &mut Cow<'_, [u8]>, run: &[LineNumber]) {
    let have_bars = run.iter().all(|number| number.has_bar);
    if run.len() + usize::from(have_bars) < MIN_NUMBERED_LINES
        && !is_single_numbered_line(code, run)
    {
        return;
    }
    for number in run {
        if let Some(bytes) = code.to_mut().get_mut(number.at.clone()) {
            bytes.fill(b' ');
        }
    }
}

/// Parses a possible line number at the start of a line.
fn number(code: &[u8], line: Range<usize>) -> Option<LineNumber> {
    let text = slice(code, line.clone());
    let start = line.start + text.iter().take_while(|b| matches!(b, b' ' | b'\t')).count();
    let digits = slice(code, start..line.end);
    let len = digits.iter().take_while(|b| b.is_ascii_digit()).count();
    if !(1..=6).contains(&len) {
        return None;
    }
    let value = std::str::from_utf8(digits.get(..len)?).ok()?.parse().ok()?;
    let end = start + len;
    let blanks = |at: usize| {
        let rest = slice(code, at..line.end);
        rest.iter().take_while(|b| matches!(b, b' ' | b'\t')).count()
    };
    let gap = blanks(end);
    let mark = end + gap;
    let has_bar = byte(code, mark) == b'|' && mark < line.end;
    let after = match byte(code, end) {
        _ if has_bar => mark + 1,
        b':' | b'.' | b')' if blanks(end + 1) > 0 => end + 1,
        b'\t' => end,
        b' ' if gap >= 2 => end,
        // `1 00 00 00 12`: a single digit before hex pairs.
        b' ' if len == 1 && is_pair(slice(code, mark..line.end)) => end,
        _ => return None,
    };
    let rest = slice(code, after..line.end).trim_ascii();
    (!rest.is_empty()).then_some(LineNumber { value, at: start..after, has_bar })
}

/// Whether the text is a single line numbered 1 in the style of `cat -n` or an editor.
fn is_single_numbered_line(code: &[u8], run: &[LineNumber]) -> bool {
    let [only] = run else {
        return false;
    };
    let number = slice(code, only.at.clone());
    let before = slice(code, 0..only.at.start);
    let is_set_off = only.has_bar || byte(code, only.at.end) == b'\t' && before.len() >= 3;
    let after = slice(code, line_end(code, only.at.end)..code.len());
    only.value == 1
        && number.starts_with(b"1")
        && is_set_off
        && before.iter().all(u8::is_ascii_whitespace)
        && after.trim_ascii().is_empty()
}

fn is_pair(text: &[u8]) -> bool {
    let digits = text.iter().take_while(|b| b.is_ascii_hexdigit()).count();
    digits == 2
}

#[cfg(test)]
mod tests {
    fn blank(text: &str) -> String {
        String::from_utf8(super::blank(text.as_bytes().into()).into_owned()).unwrap()
    }

    #[test]
    fn blanks_line_numbers() {
        assert_eq!(blank(" 9 | 00 12\n10 | 00"), "     00 12\n     00");
        assert_eq!(blank("1\ta\n2\tb\n\n3\tc"), " \ta\n \tb\n\n \tc");
        assert_eq!(blank("1 00 11\n2 00 11\n3 00 11"), "  00 11\n  00 11\n  00 11");
        assert_eq!(blank("x\n8: a\n9: b\n10: c\ny"), "x\n   a\n   b\n    c\ny");
    }

    #[test]
    fn blanks_markers_common_to_all_lines() {
        assert_eq!(blank("> a\n> > b\n>\n> c"), "  a\n    b\n \n  c");
        assert_eq!(blank("@@ -1 +1 @@\n+ a\n+b"), "           \n  a\n b");
        assert_eq!(blank("#\n# a\n#\tb"), " \n  a\n \tb");
        assert_eq!(blank(" *\n * a\n *\tb"), "  \n   a\n  \tb");
        for text in ["*\n*", "* a\n*b"] {
            assert_eq!(blank(text), text);
        }
        for text in ["> 00\n< 00", "> 00", ">>> b'a'\n>>> b'b'", "+ a\nb"] {
            assert_eq!(blank(text), text);
        }
    }

    #[test]
    fn keeps_other_leading_numbers() {
        for text in [
            "1 2 3\n2 3 4\n3 4 5",
            "0,\n1,\n2,\n3,",
            "01 00 00\n02 00 00\n03 00 00",
            "00000000: 00\n00000010: 00\n00000020: 00",
            "1: 00 00\n3: 00 00\n4: 00 00",
        ] {
            assert_eq!(blank(text), text);
        }
    }
}
