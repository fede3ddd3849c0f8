//! Tells the lines that hold bytes from the log lines and prose around them, in any notation, so
//! that a run of lines can be parsed on its own.

use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};

use super::lex::ellipsis;
use super::line_style::LineStyle;
use super::normalise::NormalisedText;
use super::outcome::{LineColumn, ParseOutcome, Part};
use super::plain::fields::is_empty_field;

/// Escapes that occur in strings of bytes. Prose rarely has two of them in a line.
const ESCAPES: [&str; 9] = ["\\x", "\\0", "\\u00", "\\NUL", "^@", "<00>", "%00", "&#0;", "=00="];

/// Punctuation between the elements of a row or list, in addition to white space.
pub(super) const SEPARATORS: &str = ",[](){}<>\"'`|=;";

/// Bytes in a row that need no zeros to be data. Dates and MAC addresses are shorter.
const MIN_ROW_BYTES: usize = 8;

/// Digits of the longest common id, a SHA-256 hash.
const MAX_ID_DIGITS: usize = 64;

/// Digits of a 64-bit address or id, which often has leading zeros.
const ADDRESS_DIGITS: usize = 16;

/// Six zero bytes in hex and Base64. No short message starts with as many.
const ZERO_PADDING: [&str; 2] = ["000000000000", "AAAAAAAA"];

/// The narrowest common width of wrapped hex or Base64.
const MIN_WRAP_WIDTH: usize = 32;

/// Cells that are counted to find the longest row of a line, which keeps the search linear.
const MAX_ROW_CELLS: usize = 64;

/// How much a line looks like bytes, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Likeness {
    /// Any digits are ids, ports, times or counts.
    Text,
    /// Small numbers that could be bytes, as in a list of partitions or one field of a message.
    Numbers,
    /// Escapes, zero bytes or a long row, or the continuation of such a line.
    Bytes,
}

/// The lines of a paste, indexed from 0.
pub(crate) struct Lines(Vec<Line>);

struct Line {
    pasted: String,
    normalised: String,
    likeness: Likeness,
    /// The likeness without regard to other lines.
    own_likeness: Likeness,
    /// Whether the line has been read, and is now empty.
    is_removed: bool,
}

impl Lines {
    /// Returns `None` if `input` is not text.
    pub(crate) fn of(input: &[u8]) -> Option<Lines> {
        let text = NormalisedText::new(input).ok()?;
        let source = super::dump::repetitions::blank(text.source().as_bytes());
        let mut lines =
            Lines(String::from_utf8_lossy(&source).split_inclusive('\n').map(Line::of).collect());
        lines.classify();
        Some(lines)
    }

    /// Sets the likeness of each line from its own text and the line above.
    fn classify(&mut self) {
        let mut bytes_above: Option<&str> = None;
        for line in &mut self.0 {
            let text = line.normalised.as_str();
            // A prompt that follows output is set off by a line separator.
            let output = text.lines().next().unwrap_or_default();
            let holds_bytes = line.own_likeness == Likeness::Bytes
                || bytes_above.is_some_and(|above| continues(above, output));
            line.likeness = if holds_bytes { Likeness::Bytes } else { line.own_likeness };
            bytes_above = holds_bytes.then_some(text);
        }
    }

    /// The indexes of all lines.
    pub(crate) fn all(&self) -> Range<usize> {
        0..self.0.len()
    }

    /// The likeness of the line that `place` is in.
    pub(crate) fn likeness(&self, place: LineColumn) -> Likeness {
        let line = self.0.get(index(place));
        line.map_or(Likeness::Text, |line| line.likeness)
    }

    /// The style of the line whose bytes start at the sorted `places`.
    pub(crate) fn style(&self, places: &[LineColumn]) -> Option<LineStyle> {
        LineStyle::of(&self.0.get(index(*places.first()?))?.pasted, places)
    }

    /// Whether every line that is not blank holds bytes. Without any text around it, a word of hex
    /// is not taken for an id.
    pub(crate) fn are_all_bytes(&self) -> bool {
        let lines = || self.0.iter().filter(|line| !line.normalised.is_empty());
        lines().all(|line| line.likeness == Likeness::Bytes)
            || lines().all(|line| is_hex(&line.normalised) && line.normalised.len() % 2 == 0)
    }

    /// Records that the lines from `first` to `last` hold bytes, whatever they look like.
    pub(crate) fn mark_as_bytes(&mut self, first: LineColumn, last: LineColumn) {
        let lines = self.0.get_mut(index(first)..=index(last));
        for line in lines.unwrap_or_default() {
            line.likeness = Likeness::Bytes;
        }
    }

    /// Records that the lines after the row at `place` hold bytes, as long as they start with offsets
    /// like its own. Only the final offset tells how many spaces or repeated rows end a dump.
    pub(crate) fn mark_further_offsets(&mut self, place: LineColumn) {
        let offset_len = |line: &Line| {
            let first = *words(&line.normalised).first()?;
            is_padded_offset(first).then_some(first.len())
        };
        let lines = self.0.iter_mut().skip(index(place));
        let mut rows = lines.filter(|line| line.normalised.contains(char::is_alphanumeric));
        let Some(len) = rows.next().and_then(|row| offset_len(row)) else {
            return;
        };
        for row in rows.take_while(|row| offset_len(row) == Some(len)) {
            row.likeness = Likeness::Bytes;
        }
    }

    /// Keeps a comment that has its line to itself out of the excerpts, until lines are removed.
    pub(crate) fn mark_as_comment(&mut self, start: LineColumn) {
        if let Some(line) = self.0.get_mut(index(start))
            && line.pasted.chars().take(start.column as usize - 1).all(char::is_whitespace)
        {
            line.likeness = Likeness::Text;
        }
    }

    /// Removes the lines of `parts`. Other bytes before or after a part on its line remain.
    pub(crate) fn remove_parts<'p>(&mut self, parts: impl IntoIterator<Item = &'p Part>) {
        let mut ends: BTreeMap<usize, Vec<RangeInclusive<u32>>> = BTreeMap::new();
        for part in parts {
            let rows = part.places.chunk_by(|one, next| one.line == next.line);
            let n_rows = rows.clone().count();
            let mut unread = part.bytes.as_slice();
            for (row_idx, row) in rows.enumerate() {
                let bytes = unread.split_off(..row.len()).unwrap_or_default();
                let (Some(&first), Some(last)) = (row.iter().min(), row.iter().max()) else {
                    continue;
                };
                if row_idx == 0 || row_idx + 1 == n_rows {
                    if let Some(line) = self.0.get_mut(index(first)) {
                        line.remove_ascii_column(bytes, last.column);
                    }
                    ends.entry(index(first)).or_default().push(first.column..=last.column);
                } else {
                    self.remove(index(first)..index(first) + 1);
                }
            }
        }
        for (idx, columns) in ends {
            if let Some(line) = self.0.get_mut(idx) {
                let filled = |filler| Line::of(&fill_columns(&line.pasted, &columns, filler));
                // Spaces would make one row of a dump's offset and its ASCII column.
                let has_more = filled('?').likeness == Likeness::Bytes;
                *line = if has_more { filled(' ') } else { Line::removed() };
            }
        }
        self.classify();
    }

    /// Removes whole lines.
    pub(crate) fn remove(&mut self, range: Range<usize>) {
        self.0.get_mut(range).unwrap_or_default().fill_with(Line::removed);
    }

    /// The runs of lines that have not been removed.
    pub(crate) fn remaining(&self) -> Vec<Range<usize>> {
        let mut start = 0;
        let mut runs = Vec::new();
        for run in self.0.split(|line| line.is_removed) {
            if !run.is_empty() {
                runs.push(start..start + run.len());
            }
            start += run.len() + 1;
        }
        runs
    }

    /// The runs of lines in `range` that hold bytes, with the lines that open and close their
    /// literals.
    pub(crate) fn excerpts(&self, range: Range<usize>) -> Vec<Range<usize>> {
        let mut excerpts: Vec<Range<usize>> = Vec::new();
        let mut opening = None;
        for (idx, line) in range.clone().zip(self.0.get(range).unwrap_or_default()) {
            let text = line.normalised.as_str();
            let holds_bytes = line.likeness == Likeness::Bytes;
            let is_punctuation = !text.contains(char::is_alphanumeric);
            match excerpts.last_mut() {
                Some(last) if last.end == idx && (holds_bytes || is_punctuation) => last.end += 1,
                _ if holds_bytes => excerpts.push(opening.take().unwrap_or(idx)..idx + 1),
                _ if text.ends_with(['[', '(', '{', '<', '=', '\\']) => {
                    opening.get_or_insert(idx);
                }
                _ => opening = None,
            }
        }
        excerpts
    }

    /// Parses `excerpt` as if it were the whole paste. Positions still refer to the whole paste, and
    /// the line above labels the first part.
    pub(crate) fn read(&self, excerpt: Range<usize>) -> ParseOutcome {
        let lines = self.0.get(excerpt.clone()).unwrap_or_default();
        let text: String = lines.iter().map(|line| line.pasted.as_str()).collect();
        let above = excerpt.start.checked_sub(1).and_then(|idx| self.0.get(idx));
        let shift = |place: &mut LineColumn| place.line += excerpt.start as u32;
        let mut parsed = super::read(text.as_bytes());
        match &mut parsed {
            ParseOutcome::Bytes(candidates) => {
                for candidate in candidates {
                    if let (Some(first), Some(above)) = (candidate.parts.first_mut(), above) {
                        first.label.get_or_insert_with(|| above.normalised.clone());
                    }
                    for warning in &mut candidate.warnings {
                        shift(&mut warning.place);
                    }
                    for part in &mut candidate.parts {
                        let gaps = part.holes.iter_mut().map(|gap| &mut gap.place);
                        let notes = part.notes.iter_mut().map(|note| &mut note.place);
                        let places = part.places.iter_mut().chain(gaps).chain(notes);
                        places.for_each(shift);
                    }
                }
            }
            ParseOutcome::Refused(error) => shift(&mut error.place),
            ParseOutcome::Binary(_) | ParseOutcome::Numbers(_) => {}
        }
        parsed
    }
}

fn index(place: LineColumn) -> usize {
    (place.line as usize).saturating_sub(1)
}

impl Line {
    fn of(pasted: &str) -> Line {
        let text = NormalisedText::new(pasted.as_bytes());
        let bytes = text.as_ref().map_or(pasted.as_bytes(), |text| text.bytes());
        let normalised = String::from_utf8_lossy(bytes).trim().to_owned();
        let likeness = likeness(&normalised);
        Line {
            pasted: pasted.to_owned(),
            normalised,
            likeness,
            own_likeness: likeness,
            is_removed: false,
        }
    }

    /// Removes the text that repeats `bytes` after the column of the last, as it may look like hex.
    fn remove_ascii_column(&mut self, bytes: &[u8], last_column: u32) {
        let shown = |&byte| if matches!(byte, b' '..=b'~') { char::from(byte) } else { '.' };
        let column = String::from_iter(bytes.iter().map(shown));
        if let Some(cells) = self.pasted.trim_end().strip_suffix(column.trim_end())
            && cells.ends_with("  ")
            && cells.chars().count() > last_column as usize
        {
            self.pasted = format!("{cells}\n");
        }
    }

    fn removed() -> Line {
        Line {
            pasted: String::new(),
            normalised: String::new(),
            likeness: Likeness::Text,
            own_likeness: Likeness::Text,
            is_removed: true,
        }
    }
}

/// Replaces literals with `filler`, given the columns at which their first and last bytes start.
fn fill_columns(line: &str, literals: &[RangeInclusive<u32>], filler: char) -> String {
    let mut chars: Vec<char> = line.chars().collect();
    for columns in literals {
        let (first, last) = (*columns.start() as usize, *columns.end() as usize);
        let before = chars.get(..first.saturating_sub(1)).unwrap_or_default();
        let n_opening = before.iter().rev().take_while(|c| "'\"`[{(<".contains(**c)).count();
        let after = chars.get(last..).unwrap_or_default();
        let n_digits = after.iter().take_while(|c| c.is_alphanumeric()).count();
        let closing = after.iter().skip(n_digits).take_while(|c| "'\"`]})>=".contains(**c));
        let literal = before.len() - n_opening..last + n_digits + closing.count();
        for c in chars.get_mut(literal).unwrap_or_default() {
            if *c != '\n' {
                *c = filler;
            }
        }
    }
    chars.into_iter().collect()
}

fn likeness(line: &str) -> Likeness {
    let n_escapes: usize = ESCAPES.iter().map(|mark| line.matches(mark).count()).sum();
    let words = words(line);
    let is_element = line.split_once(',').is_some_and(|(first, _)| is_cell(first));
    let has_row = rows(&words).any(is_data) && !has_tuples(line);
    if n_escapes >= 2 || words.iter().any(|word| is_encoded(word)) || has_row {
        Likeness::Bytes
    } else if n_escapes > 0 || is_element || rows(&words).any(may_be_field) {
        Likeness::Numbers
    } else {
        Likeness::Text
    }
}

/// Whether `line` lists tuples of numbers, such as `(0, 0, 9), (1, 0, 13)`, which are decoded values.
fn has_tuples(line: &str) -> bool {
    let later = line.split("),").skip(1).filter_map(|rest| rest.trim_start().strip_prefix('('));
    let is_tuple = |rest: &&str| rest.split_once(',').is_some_and(|(first, _)| is_cell(first));
    later.filter(is_tuple).count() >= 2
}

fn words(line: &str) -> Vec<&str> {
    let words = line.split(|c: char| c.is_whitespace() || SEPARATORS.contains(c));
    words.filter(|word| !word.is_empty()).collect()
}

/// The runs of consecutive cells.
fn rows<'a>(words: &'a [&'a str]) -> impl Iterator<Item = &'a [&'a str]> {
    let rows = words.split(|word| !is_cell(word));
    // Words such as `added` and `face` consist of hex digits too.
    let is_number = |cell: &&str| {
        cell.contains(|c: char| c.is_ascii_digit())
            || cell.len() <= 2
            || cell.eq_ignore_ascii_case(&"f".repeat(cell.len()))
    };
    rows.filter(move |row| row.iter().any(is_number))
}

/// Whether a row has several cells, or one that is padded or prefixed as counts and ids are not.
fn may_be_field(row: &[&str]) -> bool {
    match row {
        [cell] if cell.len() > "0x0000".len() => digits(cell).starts_with("00"),
        [cell] => cell.len() > 1 && cell.starts_with('0'),
        _ => true,
    }
}

/// Whether `word` can be one element of a list or one group in a row of hex.
fn is_cell(word: &str) -> bool {
    let digits = digits(word);
    let is_byte = word.parse().is_ok_and(|number: i16| (-128..256).contains(&number));
    is_byte || is_hex(digits) && matches!(digits.len(), 1 | 2 | 4 | 8)
}

fn digits(word: &str) -> &str {
    word.trim_prefix("0x")
}

fn is_hex(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_hexdigit())
}

fn is_padded_offset(word: &str) -> bool {
    word.starts_with("00") && is_hex(word)
}

fn is_base64(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b"+/-_".contains(&byte)
}

/// Whether a row has the zeros of Kafka's integers or is long, and is not a sorted list of ids.
fn is_data(row: &[&str]) -> bool {
    let n_bytes = |cell: &&str| match digits(cell).len() {
        len @ (4 | 8) => len / 2,
        _ => 1,
    };
    let n_zeros = |cell: &&str| match digits(cell) {
        "0" => 1,
        digits => digits.bytes().take_while(|&digit| digit == b'0').count() / 2,
    };
    let len: usize = row.iter().map(n_bytes).sum();
    let n_zeros: usize = row.iter().map(n_zeros).sum();
    let numbers: Option<Vec<u32>> = row.iter().map(|cell| cell.parse().ok()).collect();
    let is_sorted = numbers.is_some_and(|numbers| numbers.is_sorted_by(|a, b| a < b));
    len >= 4 && n_zeros >= 2 && row.len() > 1
        || len >= MIN_ROW_BYTES && row.len() >= 4 && !is_sorted
}

/// Whether `word` is hex or Base64 that has Kafka's zeros or is too long for an id.
fn is_encoded(word: &str) -> bool {
    let groups: Vec<&str> = word.split([':', '-', '_']).collect();
    let is_pair = |group: &&str| group.len() == 2 && is_hex(group);
    let mut pairs = groups.split(|group| !is_pair(group));
    pairs.any(|pairs| pairs.len() >= MIN_ROW_BYTES)
        || groups.iter().any(|group| {
            let digits = digits(group);
            match is_hex(digits) {
                true if digits.len() > MAX_ID_DIGITS => true,
                // Padded ids and offsets: the zero topic id, the name of a segment.
                _ if digits.len() <= MAX_ID_DIGITS
                    && ZERO_PADDING.iter().any(|zeros| digits.starts_with(zeros)) =>
                {
                    false
                }
                true => digits.len() > ADDRESS_DIGITS && digits.contains("0000"),
                false => {
                    digits.len() >= 12 && digits.contains("AAA") && digits.bytes().all(is_base64)
                }
            }
        })
}

/// Whether `line` continues the bytes of `previous`: as a shorter row, the final offset of a dump,
/// a mark for omitted or repeated bytes, or the next named field.
fn continues(previous: &str, line: &str) -> bool {
    if field_delimiter(line).is_some_and(|mark| field_delimiter(previous) == Some(mark)) {
        return true;
    }
    let (above, own) = (words(previous), words(line));
    let data = data_start(&above);
    // Rows share their log prefix and offset column, if they have any.
    let n_prefix = above.len() - data.len();
    let prefixes = above.iter().zip(&own).take(n_prefix);
    let n_shared = prefixes.take_while(|(above, own)| are_alike(above, own)).count();
    let has_prefix = n_shared == n_prefix;
    let rest = own.get(n_shared..).unwrap_or_default();
    if is_mark(line) || is_mark(&rest.join(" ")) {
        return true;
    }
    match (data.first(), rest) {
        (_, []) => has_prefix && own.last().is_some_and(|word| is_hex(word)),
        (_, [offset]) if is_padded_offset(offset) => true,
        (Some(cell), [first, ..]) if is_cell(cell) => {
            let fits = |word: &&str| {
                is_cell(word) && (word.len() <= cell.len().max(3) || word.starts_with(['0', '-']))
            };
            let has_column = !data.iter().all(|word| is_cell(word));
            let is_bare_row = rest.iter().all(fits) && rows(rest).next().is_some();
            has_prefix && has_column && fits(first) || (has_prefix || n_shared == 0) && is_bare_row
        }
        // The last line of wrapped hex or Base64.
        (Some(word), [end]) if has_prefix && end.len() <= word.len() => {
            is_hex(end) || !is_hex(word) && end.bytes().all(is_base64)
        }
        _ => false,
    }
}

/// The delimiter after the name, if `line` is a field with hex pairs or no value: `api key: 00 12`.
fn field_delimiter(line: &str) -> Option<char> {
    let at = line.rfind([':', '='])?;
    let (name, value) = line.split_at_checked(at)?;
    let mut pairs = value.split_whitespace().skip(1).peekable();
    let has_pairs = pairs.peek().is_some() && pairs.all(|pair| pair.len() == 2 && is_hex(pair));
    let is_field =
        name.starts_with(char::is_alphabetic) && has_pairs || is_empty_field(line.as_bytes());
    value.chars().next().filter(|_| is_field)
}

/// Whether two words are equal, or are successive offsets or times.
fn are_alike(one: &str, other: &str) -> bool {
    let has_digit = |word: &str| word.contains(|c: char| c.is_ascii_digit());
    let is_same_shape = one.len() == other.len() && one.get(..1) == other.get(..1);
    one == other || is_same_shape && has_digit(one) && has_digit(other)
}

/// Whether `text` stands for omitted or repeated rows.
fn is_mark(text: &str) -> bool {
    let after_dots = text.strip_prefix("...");
    text == "*"
        || after_dots.is_some_and(|rest| !rest.starts_with(char::is_alphabetic))
        || ellipsis::line(text.as_bytes()).is_some()
}

/// The words from the first byte on: the longest run of cells without its offset, or else the
/// longest word of hex or Base64.
fn data_start<'a>(words: &'a [&'a str]) -> &'a [&'a str] {
    let n_digits = |start: &usize| match words.get(*start..).unwrap_or_default() {
        [offset, cell, ..] if is_cell(offset) && offset.len() > cell.len().max(3) => 0,
        [word, ..] if is_encoded(word) || word.len() >= MIN_WRAP_WIDTH => word.len(),
        rest => {
            let cells = rest.iter().take(MAX_ROW_CELLS);
            2 * cells.take_while(|word| is_cell(word)).count()
        }
    };
    let start = (0..words.len()).rev().max_by_key(n_digits);
    words.get(start.unwrap_or(0)..).unwrap_or_default()
}
