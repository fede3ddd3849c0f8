//! Recognises hex-like words that are not data: process and thread ids, parts of names, and times.

use std::ops::Range;

use crate::text::hextext::lex::{
    bytes::{byte, slice},
    hex::Cell,
    timestamp,
};

/// Maximum distance between a word and the number that it labels.
const MAX_LABEL_DISTANCE: usize = 4;

/// Maximum digits in a number that is part of a name.
const MAX_SUFFIX_DIGITS: usize = 4;

/// The parser's state on the current line.
pub(super) struct LineContext<'a> {
    pub(super) code: &'a [u8],
    pub(super) line_end: usize,
    /// Number of non-hex words so far.
    pub(super) words: usize,
    /// End of the last non-hex word.
    pub(super) word_end: Option<usize>,
    /// Whether a run of hex is open, which the next number could continue.
    pub(super) is_open: bool,
}

impl LineContext<'_> {
    /// Whether a word is a name in quotes: `"a": "00 00"`.
    pub(super) fn is_quoted_name(&self, word: &Range<usize>) -> bool {
        let quotes = (
            slice(self.code, word.start.saturating_sub(1)..word.start),
            slice(self.code, word.end..word.end + 2),
        );
        matches!(quotes, (b"\"", b"\":") | (b"'", b"':"))
    }

    /// Whether a word is a one-letter label, such as for client or server: `C: 00 00`.
    pub(super) fn is_letter_name(&self, word: &Range<usize>) -> bool {
        let is_first = self.words == 0 && !self.is_open;
        let is_letter =
            matches!(slice(self.code, word.clone()), [letter] if letter.is_ascii_alphabetic());
        let after = (byte(self.code, word.end), byte(self.code, word.end + 1));
        is_first && is_letter && matches!(after, (b':' | b'>', b' ' | b'\t' | b'\r' | b'\n' | 0))
    }

    /// Whether a bracketed number is an id or index: `kafka[1234]: 00 00`, `DEBUG [1772452893] 00
    /// 00`, `[pid 4242] 00 00`.
    pub(super) fn is_index(&self, word: Range<usize>) -> bool {
        let digits = slice(self.code, word.clone());
        if byte(self.code, word.end) != b']'
            || !digits.iter().all(u8::is_ascii_digit)
            || self.has_bracketed_neighbour(&word)
        {
            return false;
        }
        let opens = slice(self.code, word.start.saturating_sub(2)..word.start);
        // An element index before pairs: ` [1] 00 00`.
        let is_first = digits.len() == 1 && self.words == 0 && opens.ends_with(b"[");
        let is_bracketed = self.words > 0 && opens == b" [" || self.is_named(word.start);
        let after = slice(self.code, word.end + 1..self.line_end);
        let is_followed = || !after.trim_ascii_start().is_empty();
        matches!(opens, [name, b'['] if name.is_ascii_alphanumeric())
            || !self.is_open && (is_first || is_bracketed && is_followed())
    }

    /// Whether another bracketed number of the same width follows: `[00] [12]` is data.
    fn has_bracketed_neighbour(&self, word: &Range<usize>) -> bool {
        let after = slice(self.code, word.end + 1..self.line_end);
        let next = after.trim_ascii_start().strip_prefix(b"[");
        let next = next.and_then(|next| next.split_at_checked(word.len()));
        next.is_some_and(|(digits, rest)| {
            digits.iter().all(u8::is_ascii_hexdigit) && rest.starts_with(b"]")
        })
    }

    /// Whether only whitespace, `=` or `:` separates `at` from the preceding word.
    fn is_named(&self, at: usize) -> bool {
        let gap = self.word_end.map(|word| word..at);
        let gap = gap.filter(|gap| (1..=MAX_LABEL_DISTANCE).contains(&gap.len()));
        gap.is_some_and(|gap| matches!(slice(self.code, gap).trim_ascii(), b"" | b"=" | b":"))
    }

    /// Whether a number belongs to the word before it: `producer-1`, `conn.rs:88]`.
    pub(super) fn is_name_suffix(&self, word: Range<usize>) -> bool {
        let mark = byte(self.code, word.start.saturating_sub(1));
        let is_joined =
            b"-._@/#".contains(&mark) || mark == b':' && byte(self.code, word.end) == b']';
        is_joined
            && !self.is_open
            && word.len() <= MAX_SUFFIX_DIGITS
            && (self.is_extension(&word)
                || slice(self.code, word.clone()).iter().all(u8::is_ascii_digit))
            && !self.begins_row(&word, mark)
            && self.word_end.is_some_and(|end| end + 1 == word.start)
    }

    /// Whether a word is a file extension followed by a line number: `conn.cc:88`.
    pub(super) fn is_extension(&self, word: &Range<usize>) -> bool {
        let letters = slice(self.code, word.clone());
        byte(self.code, word.start.saturating_sub(1)) == b'.'
            && byte(self.code, word.end) == b':'
            && letters.iter().all(u8::is_ascii_alphabetic)
    }

    /// Whether a number starts a row of equally wide hex groups: `data/00 00`, `msg-12-00`.
    fn begins_row(&self, word: &Range<usize>, mark: u8) -> bool {
        let gap = byte(self.code, word.end);
        let from = self.line_end.min(word.end + 1);
        let next = slice(self.code, from..self.line_end.min(from + word.len()));
        let is_alike = word.len() >= 2
            && next.len() == word.len()
            && next.iter().all(u8::is_ascii_hexdigit)
            && !byte(self.code, from + next.len()).is_ascii_alphanumeric();
        is_alike
            && !gap.is_ascii_alphanumeric()
            && (gap == mark || byte(self.code, word.start) == b'0')
    }

    /// Returns the end of a number with a fractional part, which cannot be data:
    /// `"ts":1772452893.1`.
    pub(super) fn fraction(&self, word: Range<usize>) -> Option<usize> {
        let digits = slice(self.code, word.clone());
        let is_integer = digits.len() > 2 && digits.iter().all(u8::is_ascii_digit);
        let after = slice(self.code, word.end..self.line_end);
        let fraction = after.strip_prefix(b".").filter(|_| is_integer && !self.is_open)?;
        let len = fraction.iter().take_while(|b| b.is_ascii_digit()).count();
        let next = byte(self.code, word.end + 1 + len);
        (len > 0 && next != b'.' && !next.is_ascii_alphanumeric()).then_some(word.end + 1 + len)
    }

    /// Returns the end of the timestamp at `at`, which may follow the prefix of an outer log.
    pub(super) fn stamp(&self, at: usize) -> Option<usize> {
        let before = slice(self.code, at.saturating_sub(1)..at);
        let is_delimited = !self.is_open && matches!(before, b" " | b"\t" | b"[" | b"(" | b">");
        if !is_delimited || !byte(self.code, at).is_ascii_digit() {
            return None;
        }
        match timestamp::skip(self.code, at, self.line_end) {
            end if end > at => Some(end),
            _ => self.time_of_day(at),
        }
    }

    /// Returns the end of a time such as `12:01 PM`, which chat clients print next to a name.
    fn time_of_day(&self, at: usize) -> Option<usize> {
        let text = slice(self.code, at..self.line_end.min(at + 8));
        let hour = text.iter().take_while(|b| b.is_ascii_digit()).count();
        match text.get(hour..hour + 6)? {
            [b':', b'0'..=b'5', b'0'..=b'9', b' ', b'A' | b'P', b'M'] if hour <= 2 => {
                Some(at + hour + 6)
            }
            _ => None,
        }
    }
}

/// Whether the text between a word and digits marks the word as a field name: `: `, `): "`, `" =>
/// `.
pub(super) fn ends_name(between: &[u8]) -> bool {
    let is_closing = |byte: &u8| b" \t)]}>\"'`".contains(byte);
    let n_closing = between.iter().take_while(|byte| is_closing(byte)).count();
    match between.get(n_closing..) {
        Some([b':' | b'=' | b'|', after @ ..]) => {
            after.iter().all(|byte| b" \t>([{<\"'`".contains(byte))
        }
        _ => false,
    }
}

/// Whether the first cell is the byte count of the rest rather than data: `WRITE: 138B 0000...` or,
/// after a word, `len=138 0000...`.
pub(super) fn begins_with_size(code: &[u8], cells: &[Cell], words_before: usize) -> bool {
    let [Cell::Digits(size), rest @ ..] = cells else {
        return false;
    };
    let is_pair = |cell: &Cell| matches!(cell, Cell::Digits(range) if range.len() == 2);
    let digits = match slice(code, size.clone()) {
        // In `6b 00 12` the `b` is a hex digit, not a unit.
        [_, b'B' | b'b'] if rest.iter().any(is_pair) => return false,
        [digits @ .., b'B' | b'b'] => digits,
        digits @ [b'1'..=b'9', ..] if words_before > 0 => digits,
        _ => return false,
    };
    let stated = std::str::from_utf8(digits).ok();
    let stated: Option<usize> = stated.and_then(|text| text.parse().ok());
    let digits = rest.iter().map(|cell| match cell {
        Cell::Digits(range) => range.len(),
        _ => 0,
    });
    stated.is_some_and(|stated| stated > 0 && stated.checked_mul(2) == Some(digits.sum()))
}
