//! Finds what a person has written on the bytes of a paste: comments, and the names of fields.
//!
//! A comment is on the bytes before it on its line. If a line starts with a comment or a name, each is
//! on the bytes after it instead. One on a line without bytes is a heading.

use std::ops::Range;

use memchr::{memchr, memrchr};

use super::outcome::Comment;

/// What starts a comment, the longest first. The last character may be repeated.
const MARKERS: [&str; 10] = ["-->", "//", "/*", "<-", "->", "=>", "--", "#", ";", "%"];

/// The bytes of one part, and the offset of each in the text.
pub(super) struct Written<'p> {
    pub bytes: &'p [u8],
    pub offsets: &'p [usize],
}

/// The index of a part, and some of its bytes.
type Bytes = (usize, Range<usize>);

/// A comment before it is known to be a person's.
struct Found {
    bytes: Bytes,
    text: String,
    is_marked: bool,
    /// Whether its text is that of its bytes.
    is_rendering: bool,
}

/// The comments of each of the `parts`. `ranges` are the places of comments and names in `text`.
pub(super) fn of_parts(
    parts: &[Written<'_>],
    ranges: &[Range<usize>],
    text: &[u8],
) -> Vec<Vec<Comment>> {
    let found = find(parts, ranges, text);
    let bytes_of =
        |(idx, range): &Bytes| parts.get(*idx).map_or(&[][..], |it| slice(it.bytes, range.clone()));
    // `// billing` repeats its bytes too, so only the dots of other lines show it to be a column.
    let has_column =
        found.iter().any(|it| it.is_rendering && !bytes_of(&it.bytes).iter().all(is_printable));
    let mut comments = vec![Vec::new(); parts.len()];
    for Found { bytes: (idx, bytes), text, is_marked, is_rendering } in found {
        let is_column = is_rendering && (has_column || !is_marked);
        let is_ruler = text.chars().all(|c| "-=*/#_| ".contains(c));
        if let Some(comments) = comments.get_mut(idx).filter(|_| !is_column && !is_ruler) {
            comments.push(Comment { bytes, text });
        }
    }
    comments
}

fn find(parts: &[Written<'_>], ranges: &[Range<usize>], text: &[u8]) -> Vec<Found> {
    let mut found = Vec::new();
    // Of the current line: whether comments precede their bytes, and the bytes of the last one.
    let (mut is_prefix, mut last, mut seen) = (false, None, 0);
    for (idx, range) in ranges.iter().enumerate() {
        // Only the text between two comments is searched: one line may be the whole paste.
        let line_start = memrchr(b'\n', slice(text, seen..range.start)).map(|at| seen + at + 1);
        let start = line_start.unwrap_or(seen);
        let limit = ranges.get(idx + 1).map_or(text.len(), |next| next.start);
        let end = memchr(b'\n', slice(text, range.end..limit)).map_or(limit, |len| range.end + len);
        seen = range.end;
        let before = bytes_in(parts, start..range.start);
        if line_start.is_some() || idx == 0 {
            (is_prefix, last) = (before.is_none(), None);
        }
        let after = if is_prefix { bytes_in(parts, range.end..end) } else { None };
        last = after.or(before).or(last);
        let written = String::from_utf8_lossy(slice(text, range.clone()));
        let written = written.trim();
        let marker = MARKERS.into_iter().find(|marker| written.starts_with(marker));
        let first_byte =
            last.as_ref().and_then(|(idx, bytes)| parts.get(*idx)?.offsets.get(bytes.start));
        let lead = slice(text, start..first_byte.map_or(range.start, |&at| at.min(range.start)));
        if is_prose(lead, marker, written) {
            continue;
        }
        let Some(bytes) = last.clone().or_else(|| next_byte(parts, range.end)) else { continue };
        let data = parts.get(bytes.0).map_or(&[][..], |part| slice(part.bytes, bytes.1.clone()));
        let is_rendering = is_rendering(written, data);
        found.push(Found {
            bytes,
            text: bare(written, marker),
            is_marked: marker.is_some(),
            is_rendering,
        });
    }
    found
}

/// Whether `written` continues the sentence or the log line that starts with `lead`, as in
/// `sent 00 12 to broker 1` and `see #12`.
fn is_prose(lead: &[u8], marker: Option<&str>, written: &str) -> bool {
    let has_word =
        lead.array_windows().any(|pair: &[u8; 2]| pair.iter().all(u8::is_ascii_alphabetic));
    let is_number = written.strip_prefix('#').is_some_and(|it| it.starts_with(char::is_numeric));
    has_word && (matches!(marker, None | Some("%")) || is_number)
}

/// The bytes that are written within `range`, of the first part that has any.
fn bytes_in(parts: &[Written<'_>], range: Range<usize>) -> Option<Bytes> {
    let (idx, from) = next_byte(parts, range.start)?;
    let end = parts.get(idx)?.offsets.partition_point(|&at| at < range.end);
    (from.start < end).then_some((idx, from.start..end))
}

/// The empty range before the first byte that is written from offset `at` on, or after the last byte.
fn next_byte(parts: &[Written<'_>], at: usize) -> Option<Bytes> {
    let idx = parts.partition_point(|part| part.offsets.last().is_some_and(|&last| last < at));
    let idx = idx.min(parts.len().checked_sub(1)?);
    let next = parts.get(idx)?.offsets.partition_point(|&offset| offset < at);
    Some((idx, next..next))
}

fn slice(text: &[u8], range: Range<usize>) -> &[u8] {
    text.get(range).unwrap_or_default()
}

fn is_printable(byte: &u8) -> bool {
    (b' '..=b'~').contains(byte)
}

/// Whether `written` is `bytes` as an ASCII column shows them, within any delimiters.
fn is_rendering(written: &str, bytes: &[u8]) -> bool {
    let shown = bytes.iter().filter(|&&byte| byte != b' ');
    let column =
        String::from_iter(shown.map(|it| if is_printable(it) { char::from(*it) } else { '.' }));
    let written = written.replace(char::is_whitespace, "").replace('·', ".");
    let is_delimiter = |text: &str| text.chars().all(|c| "/*#;|%\"'[]".contains(c));
    let mut starts = (0..=3).filter_map(|at| written.split_at_checked(at));
    !column.is_empty()
        && starts.any(|(before, rest)| {
            is_delimiter(before) && rest.strip_prefix(&column).is_some_and(is_delimiter)
        })
}

/// `written` on one line, without its `marker` or the punctuation around a name or a cell.
fn bare(written: &str, marker: Option<&str>) -> String {
    let Some(marker) = marker else {
        let text = written.trim_matches(['|', ':', '=', ' ', '\t']);
        return text.trim_prefix("- ").to_owned();
    };
    let text = written.trim_prefix(marker);
    let text = text.trim_start_matches(|c| marker.ends_with(c));
    if marker != "/*" {
        return text.trim().to_owned();
    }
    let lines =
        text.trim_end_matches("*/").lines().map(|line| line.trim().trim_start_matches('*').trim());
    Vec::from_iter(lines).join(" ").trim().to_owned()
}

/// The comment in `rest`, which is the text after the `bytes` of a dump's row, or a line without bytes.
/// An ASCII column may precede it.
pub(super) fn after_cells(code: &[u8], rest: Range<usize>, bytes: &[u8]) -> Option<Range<usize>> {
    let n_column = bytes.iter().filter(|&&byte| byte != b' ').count();
    let (mut n_before, mut follows_space) = (0, true);
    for at in rest.clone() {
        let text = slice(code, at..rest.end);
        let is_marked = MARKERS.iter().any(|marker| text.starts_with(marker.as_bytes()));
        let follows_column = n_before == 0 || n_column > 0 && n_before >= n_column;
        if is_marked
            && follows_space
            && follows_column
            && !is_rendering(&String::from_utf8_lossy(text), bytes)
        {
            return Some(at..rest.end);
        }
        follows_space = text.first().is_some_and(u8::is_ascii_whitespace);
        n_before += usize::from(!follows_space);
    }
    None
}
