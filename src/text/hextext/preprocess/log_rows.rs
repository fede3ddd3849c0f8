//! Blanks out log prefixes before rows without offsets: hex pairs, wrapped Base64 or hex, and lists
//! with one element per line.
//!
//! Unlike in `log_prefix`, the prefix may contain arbitrary numbers, because the rows themselves
//! show where they start: all but the last have equal width, and they either form complete frames
//! or have a common dump width. Rows with consecutive offsets are dumps and are left unchanged.

use std::borrow::Cow;
use std::ops::Range;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use super::gutter;
use crate::text::hextext::{
    lex::{
        bytes::{byte, hex_pair, line_end, slice},
        timestamp,
    },
    size_prefix::{MAX_LEADING_NUMBERS, frame_starts},
};

/// Longer lines are not considered.
const MAX_LINE_LEN: usize = 1024;

/// Common row widths of dump tools, in bytes.
const DUMP_WIDTHS: [usize; 5] = [8, 16, 24, 32, 64];

/// Common line widths of wrapped hex or Base64, in characters.
const WRAP_WIDTHS: [usize; 5] = [32, 60, 64, 76, 128];

/// Minimum width of a wrapped word.
const MIN_WRAP_WIDTH: usize = 32;

/// Maximum number of distinct prefixes that are also removed from other lines.
const MAX_HEADS: usize = 4;

/// Rows needed for a common width alone to join them. Two rows must also have identical prefixes.
const MIN_ROWS: usize = 3;

/// Minimum number of elements in a list.
const MIN_ELEMENTS: usize = 4;

/// Blanks out the prefixes of rows.
pub(super) fn blank(code: &mut Cow<'_, [u8]>) {
    let mut block: Vec<LogRow> = Vec::new();
    let mut found = Prefixes::default();
    let mut at = 0;
    while at < code.len() {
        let end = line_end(code, at);
        let row = LogRow::of(code, at..end);
        let continues = match (&row, block.last()) {
            (Some(row), Some(last)) => row.kind == last.kind && same_prefix(code, last, row),
            _ => false,
        };
        if !continues {
            found.add_block(code, &block);
            block.clear();
        }
        block.extend(row);
        at = end + 1;
    }
    found.add_block(code, &block);
    found.apply(code);
}

/// The prefixes to blank out.
#[derive(Default)]
struct Prefixes {
    /// The prefix of each row.
    prefixes: Vec<Range<usize>>,
    /// The prefix of each block's first row, to be matched against other lines of the log.
    heads: Vec<Range<usize>>,
}

impl Prefixes {
    /// Records the prefixes of a block if its rows form one value.
    fn add_block(&mut self, code: &[u8], block: &[LogRow]) {
        let [first, _, ..] = block else { return };
        let n_leading = match first.kind {
            RowKind::Pairs => pairs(code, block),
            RowKind::Word => is_wrapped(code, block).then_some(0),
            RowKind::Element => is_list(code, block).then_some(0),
        };
        let Some(n_leading) = n_leading else { return };
        let prefixes = block.iter().map(|row| {
            let mut from = row.tail;
            for _ in 0..n_leading {
                let rest = slice(code, from + 2..row.end);
                from = row.end - rest.trim_ascii_start().len();
            }
            row.start..from
        });
        let known = self.prefixes.len();
        self.prefixes.extend(prefixes);
        if self.heads.len() < MAX_HEADS {
            self.heads.extend(self.prefixes.get(known).cloned());
        }
    }

    fn apply(mut self, code: &mut Cow<'_, [u8]>) {
        if self.heads.is_empty() {
            return;
        }
        let heads = self.heads.iter().map(|head| slice(code, head.clone()));
        let heads: Vec<&[u8]> = heads.map(<[u8]>::trim_ascii_end).collect();
        let mut others = Vec::new();
        let mut prefixes = self.prefixes.iter().peekable();
        let mut at = 0;
        while at < code.len() {
            let end = line_end(code, at);
            if prefixes.next_if(|prefix| prefix.start == at).is_none() {
                let line = slice(code, at..end);
                let len = heads.iter().find_map(|head| match_prefix(head, line));
                others.extend(len.map(|len| at..at + len));
            }
            at = end + 1;
        }
        self.prefixes.append(&mut others);
        for prefix in self.prefixes {
            if let Some(bytes) = code.to_mut().get_mut(prefix) {
                bytes.fill(b' ');
            }
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum RowKind {
    Pairs,
    Word,
    /// A list element or bracket.
    Element,
}

/// A line that ends in a possible row of data.
struct LogRow {
    kind: RowKind,
    start: usize,
    /// Where the data may start.
    tail: usize,
    end: usize,
}

impl LogRow {
    fn of(code: &[u8], line: Range<usize>) -> Option<LogRow> {
        if line.len() > MAX_LINE_LEN {
            return None;
        }
        let end = line.start + slice(code, line.clone()).trim_ascii_end().len();
        let last = word_before(code, line.start, end)?;
        let text = slice(code, last.clone());
        let (kind, tail) = if let Some(pair) = pair(code, &last) {
            (RowKind::Pairs, first_pair(code, line.start, last.start, pair))
        } else if is_element(text) {
            (RowKind::Element, last.start)
        } else if is_word(text) {
            (RowKind::Word, last.start)
        } else {
            return None;
        };
        let head = slice(code, line.start..tail);
        let is_log = match kind {
            // An offset alone is not a log prefix.
            RowKind::Pairs => head.iter().any(|b| !b.is_ascii_hexdigit() && !b" \t:-|".contains(b)),
            RowKind::Word => head.contains(&b' ') || head.contains(&b'\t'),
            RowKind::Element => is_log_prefix(code, line.start, tail),
        };
        let row = LogRow { kind, start: line.start, tail, end };
        is_log.then_some(row)
    }

    fn text<'c>(&self, code: &'c [u8]) -> &'c [u8] {
        slice(code, self.tail..self.end)
    }
}

/// Returns the last word before `end`, if whitespace precedes it.
fn word_before(code: &[u8], start: usize, end: usize) -> Option<Range<usize>> {
    let text = slice(code, start..end);
    let len = text.iter().rev().take_while(|byte| !matches!(byte, b' ' | b'\t')).count();
    (len > 0 && len < text.len()).then(|| end - len..end)
}

/// Scans backwards from the pair at `pair_at`, in the word at `at`, to the first pair of the run.
fn first_pair(code: &[u8], start: usize, mut at: usize, mut pair_at: usize) -> usize {
    while pair_at == at {
        let before = slice(code, start..at).trim_ascii_end();
        // Two spaces may separate the halves of a row.
        let gap = at - start - before.len();
        let word = word_before(code, start, start + before.len()).filter(|_| gap <= 2);
        match word.and_then(|word| Some((word.start, pair(code, &word)?))) {
            Some(found) => (at, pair_at) = found,
            None => break,
        }
    }
    pair_at
}

/// Returns the start of the hex pair that a word is or ends with: `00`, `msg=00`, `conn:00`.
fn pair(code: &[u8], word: &Range<usize>) -> Option<usize> {
    let text = slice(code, word.clone());
    let (before, digits) = text.split_at_checked(text.len().checked_sub(2)?)?;
    let is_delimited = match before {
        [] => true,
        [.., name, b'='] => name.is_ascii_alphanumeric(),
        [.., name, b':'] => !name.is_ascii_hexdigit() && name.is_ascii_alphabetic(),
        _ => false,
    };
    let is_pair = digits.iter().all(u8::is_ascii_hexdigit) && is_delimited;
    is_pair.then_some(word.end - 2)
}

fn is_word(text: &[u8]) -> bool {
    let bare = text.strip_suffix(b"==").or_else(|| text.strip_suffix(b"="));
    let is_digit = |b: &u8| b.is_ascii_alphanumeric() || matches!(b, b'+' | b'/');
    !text.is_empty() && bare.unwrap_or(text).iter().all(is_digit)
}

/// Whether the text is a byte literal with a trailing comma, or a list bracket.
fn is_element(text: &[u8]) -> bool {
    let is_bracket = matches!(text, b"[" | b"{" | b"]" | b"}" | b"]," | b"},");
    is_bracket || text.strip_suffix(b",").is_some_and(gutter::is_element)
}

/// Whether the text before `tail` is a log prefix rather than code: it ends in a delimiter, or has
/// a timestamp or numbers among words. Without a delimiter the element must be indented, which
/// distinguishes it from a value in a log message.
fn is_log_prefix(code: &[u8], start: usize, tail: usize) -> bool {
    let all = slice(code, start..tail);
    let head = all.trim_ascii_end();
    let has_word = head.windows(2).any(|pair| pair.iter().all(u8::is_ascii_alphabetic));
    if has_word && matches!(head, [.., b']' | b':' | b'>' | b'|' | b'-']) {
        return true;
    }
    let is_stamped = timestamp::skip(code, start, tail) > start;
    let is_code = head.last().is_some_and(|last| b"=,({)\"'".contains(last));
    let has_number = head.iter().any(u8::is_ascii_digit);
    let is_indented = all.len() > head.len() + 1
        || all.ends_with(b"\t")
        || !byte(code, tail).is_ascii_digit() && byte(code, tail) != b'-';
    is_indented && (is_stamped || has_word && has_number && !is_code)
}

/// Whether two rows have the same prefix, ignoring numbers and the amount of whitespace.
fn same_prefix(code: &[u8], one: &LogRow, other: &LogRow) -> bool {
    let head = |row: &LogRow| slice(code, row.start..row.tail).trim_ascii_end();
    let (one, other) = (head(one), head(other));
    match_prefix(one, other) == Some(other.len())
}

/// If `text` starts with `head`, ignoring numbers and the amount of whitespace, returns the length
/// of the match.
fn match_prefix(head: &[u8], text: &[u8]) -> Option<usize> {
    let run =
        |text: &[u8], is_part: fn(&u8) -> bool| text.iter().take_while(|b| is_part(b)).count();
    let is_blank = |byte: &u8| matches!(byte, b' ' | b'\t');
    let (mut ours, mut theirs) = (head, text);
    while let Some(our) = ours.first() {
        let is_part: fn(&u8) -> bool = match (our, theirs.first()?) {
            (b'0'..=b'9', b'0'..=b'9') => u8::is_ascii_digit,
            (b' ' | b'\t', b' ' | b'\t') => is_blank,
            (our, their) if our == their => |_| false,
            _ => return None,
        };
        ours = ours.get(run(ours, is_part).max(1)..).unwrap_or_default();
        theirs = theirs.get(run(theirs, is_part).max(1)..).unwrap_or_default();
    }
    Some(text.len() - theirs.len())
}

/// If rows of pairs form one value, returns how many leading pairs per row belong to the prefix.
fn pairs(code: &[u8], block: &[LogRow]) -> Option<usize> {
    let rows: Vec<Vec<u8>> = block.iter().map(|row| bytes(row.text(code))).collect();
    let (first, before) = (rows.first()?.len(), rows.get(..rows.len() - 1)?);
    let is_even = before.iter().all(|row| row.len() == first)
        && rows.last().is_some_and(|last| last.len() <= first);
    if !is_even || is_dump(code, block, first) {
        return None;
    }
    let forms_one_value = |n_leading: &usize| {
        let rests = rows.iter().filter_map(|row| row.get(*n_leading..));
        let rests: Vec<&[u8]> = rests.filter(|rest| !rest.is_empty()).collect();
        let (Some(first), Some(last)) = (rests.first(), rests.last()) else {
            return false;
        };
        // Do not join lines that are each a complete message.
        if rests.len() < rows.len() || frame_starts(first).first() == Some(&true) {
            return false;
        }
        let is_common = DUMP_WIDTHS.contains(&first.len()) && last.len() < first.len();
        frame_starts(&rests.concat()).first() == Some(&true)
            || is_common && *n_leading == 0 && belong_together(code, block)
    };
    (0..=MAX_LEADING_NUMBERS).find(forms_one_value)
}

/// Whether the rows were logged at once, or are too many to be separate messages by chance.
fn belong_together(code: &[u8], block: &[LogRow]) -> bool {
    let head = |row: &LogRow| slice(code, row.start..row.tail);
    match block {
        [one, other] => head(one) == head(other),
        rows => rows.len() >= MIN_ROWS,
    }
}

/// Whether the numbers before rows of `width` bytes are dump offsets.
fn is_dump(code: &[u8], block: &[LogRow], width: usize) -> bool {
    let digits = |row: &LogRow| {
        let head = slice(code, row.start..row.tail);
        let end = head.iter().rposition(u8::is_ascii_hexdigit)? + 1;
        let head = head.get(..end)?;
        let len = head.iter().rev().take_while(|b| b.is_ascii_hexdigit());
        std::str::from_utf8(head.get(end - len.count()..)?).ok()
    };
    let is_next = |pair: &[LogRow]| {
        let [one, next] = pair else { return false };
        let (Some(one), Some(next)) = (digits(one), digits(next)) else {
            return false;
        };
        [16, 10, 8].iter().any(|&radix| {
            let value = |digits| u64::from_str_radix(digits, radix).ok();
            let at = value(one).and_then(|at| at.checked_add(width as u64));
            at.is_some() && at == value(next)
        })
    };
    block.windows(2).any(is_next)
}

/// Whether the rows are one wrapped word.
fn is_wrapped(code: &[u8], block: &[LogRow]) -> bool {
    let words: Vec<&[u8]> = block.iter().map(|row| row.text(code)).collect();
    let [first, rest @ ..] = words.as_slice() else {
        return false;
    };
    let [middle @ .., last] = rest else {
        return false;
    };
    let is_even = first.len() >= MIN_WRAP_WIDTH
        && last.len() <= first.len()
        && !first.ends_with(b"=")
        && middle.iter().all(|word| word.len() == first.len());
    let is_frame = |bytes: Vec<u8>| frame_starts(&bytes).first() == Some(&true);
    if !is_even || decoded(first).is_some_and(is_frame) {
        return false;
    }
    let is_common = WRAP_WIDTHS.contains(&first.len()) && last.len() < first.len();
    let all = decoded(&words.concat());
    all.is_some_and(|bytes| is_frame(bytes) || is_common && belong_together(code, block))
}

/// Decodes a word as hex or Base64.
fn decoded(word: &[u8]) -> Option<Vec<u8>> {
    if word.iter().all(u8::is_ascii_hexdigit) {
        word.len().is_multiple_of(2).then(|| bytes(word))
    } else {
        STANDARD.decode(word).ok()
    }
}

/// Decodes hex pairs, ignoring whitespace.
fn bytes(text: &[u8]) -> Vec<u8> {
    let is_digit = |byte: &&u8| byte.is_ascii_hexdigit();
    let digits: Vec<u8> = text.iter().filter(is_digit).copied().collect();
    digits.as_chunks().0.iter().map(hex_pair).collect()
}

/// Whether the rows have enough elements for a list, not counting brackets.
fn is_list(code: &[u8], block: &[LogRow]) -> bool {
    let is_bracket =
        |row: &&LogRow| !byte(code, row.tail).is_ascii_digit() && byte(code, row.tail) != b'-';
    let n_brackets = block.iter().filter(is_bracket).count();
    block.len() >= n_brackets + MIN_ELEMENTS
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The lines after blanking, trimmed.
    fn lines(text: &str) -> Vec<String> {
        let mut code = Cow::Borrowed(text.as_bytes());
        blank(&mut code);
        assert_eq!(code.len(), text.len());
        let text = String::from_utf8(code.into_owned()).unwrap();
        text.lines().map(|line| line.trim().to_owned()).collect()
    }

    #[test]
    fn blanks_prefixes_that_contain_numbers() {
        for prefix in ["[12:34] ", "tid 17 fd=4 ", "#N ", "10.0.0.1:9092 > ", "x <0.1.0> "] {
            let row = |n: &str, row: &str| format!("{}{row}\n", prefix.replace('N', n));
            let text = row("1", "00 00 00 08 00 12 00 00") + &row("2", "00 00 00 01");
            assert_eq!(lines(&text), ["00 00 00 08 00 12 00 00", "00 00 00 01"], "{prefix}");
        }
        let leading = "got 17 00 00 00 08 00 12 00 00\ngot 17 00 00 00 01";
        assert_eq!(lines(leading), ["00 00 00 08 00 12 00 00", "00 00 00 01"]);
        let list = "conn 1: [\nconn 2:   0,\nconn 3:   -1,\nconn 4:   7,\nconn 5:   8,\nconn 6: ]";
        assert_eq!(lines(list), ["[", "0,", "-1,", "7,", "8,", "]"]);
    }

    #[test]
    fn keeps_lines_that_are_not_prefixed_rows() {
        for text in [
            // One message per line, and rows with no evidence that they belong together.
            "#1 00 00 00 06 00 00 00 01 00 00\n#2 00 00 00 06 00 00 00 02 00 00",
            "fd=1 00 12 00 00\nfd=2 00 12 00 00",
            // Different prefixes.
            "sent 17 00 00 00 08 00 12 00 00\ngot 17 00 00 00 01",
            // Offsets.
            "<1> 0000: 00 00 00 08 00 12 00 00\n<1> 0008: 00 00 00 01",
            "0x0000: 00 00 00 08 00 12 00 00\n0x0008: 00 00 00 01",
            "(byte) 0,\n(byte) 1,\n(byte) 2,\n(byte) 3,",
            "- 0,\n- 1,\n- 2,\n- 3,",
            // Values in log messages.
            "[2026-03-02 12:01:33,123] value 0,\n[2026-03-02 12:01:33,123] value 1,\n\
             [2026-03-02 12:01:33,123] value 2,\n[2026-03-02 12:01:33,123] value 3,",
            "commit 0123456789abcdef0123456789abcdef01234567\ncommit 1123456789abcdef0123456789abcdef01234567",
        ] {
            assert_eq!(lines(text), text.lines().collect::<Vec<_>>());
        }
    }
}
