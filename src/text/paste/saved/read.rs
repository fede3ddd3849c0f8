//! Reads saved pastes. People may have edited the file, so every line is checked.

use std::ops::Range;

use super::{GAP, MARK, SECRET, SavedType, VERSION};
use crate::message::tree::{Comment, Place};
use crate::text::hextext::{self, Gap, LineColumn, ParseError, Part};

/// Enough for the first line in any encoding, after a greeting and the fence of a code block.
pub(crate) const MAX_START_BYTES: usize = 2048;

/// A line outside the code blocks that has as many digits may hold bytes, and is not passed over.
const MIN_DIGITS_OF_BYTES: usize = 8;

/// What the file says about one part besides its bytes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Saved {
    pub ty: SavedType,
    /// The bytes that were masked, which their type alone may not show.
    pub secrets: Vec<Range<usize>>,
    /// The comments on decompressed bytes.
    pub inner_comments: Vec<Comment>,
}

/// What follows the `#` of a line without bytes.
pub(super) enum Remark<'t> {
    /// The first line of a file, with its version.
    Mark(&'t str),
    Type(SavedType),
    Secret(Place),
    Ranged(Place, &'t str),
    Heading(&'t str),
}

impl Remark<'_> {
    pub(super) fn of(text: &str) -> Remark<'_> {
        let mark =
            MARK.strip_prefix("# ").and_then(|mark| text.strip_prefix(mark)?.strip_prefix(' '));
        if let Some(version) = mark.filter(|it| it.parse::<u32>().is_ok()) {
            return Remark::Mark(version);
        }
        if let Some((place, "")) = text.strip_prefix(SECRET).and_then(split_range) {
            return Remark::Secret(place);
        }
        if let Some((place, text)) = split_range(text) {
            return Remark::Ranged(place, text);
        }
        SavedType::parse(text).map_or(Remark::Heading(text), Remark::Type)
    }
}

/// The range that `text` starts with, as in `[1:0x0011, 9B]`, and the text after it.
fn split_range(text: &str) -> Option<(Place, &str)> {
    let (range, rest) = text.strip_prefix('[')?.split_once("B]")?;
    let (start, len) = range.split_once(", ")?;
    let (buffer, at) = start.split_once(':').unwrap_or(("0", start));
    let at = usize::from_str_radix(at.strip_prefix("0x")?, 16).ok()?;
    let place = Place { buffer: buffer.parse().ok()?, at, end: at.checked_add(len.parse().ok()?)? };
    Some((place, rest.trim()))
}

/// The lines of `text` with their numbers, without blank lines, and without the fences of code blocks
/// and the prose around them.
fn lines(text: &str) -> impl Iterator<Item = (u32, &str)> {
    let is_fence = |line: &str| line.trim_start().starts_with("```");
    let text = text.trim_start_matches('\u{feff}');
    let is_quoted = text.lines().any(is_fence) && !text.trim_start().starts_with(MARK);
    let mut is_outside = is_quoted;
    (1..).zip(text.lines()).filter(move |(_, line)| {
        is_outside ^= is_quoted && is_fence(line);
        let n_digits = || line.bytes().filter(u8::is_ascii_digit).count();
        let is_prose = is_outside && n_digits() < MIN_DIGITS_OF_BYTES;
        !is_prose && !is_fence(line) && !line.trim().is_empty()
    })
}

/// The ASCII characters at the start of `input`. The rest is left out, because it need not be text.
fn ascii_start(input: &[u8]) -> String {
    let start = input.iter().take(MAX_START_BYTES).filter(|it| it.is_ascii() && **it != 0);
    start.map(|&byte| char::from(byte)).collect()
}

/// Whether `input` starts like saved pastes, of any version, or quotes them.
pub(crate) fn is_saved_form(input: &[u8]) -> bool {
    let start = ascii_start(input);
    let first = lines(&start).next().and_then(|(_, line)| line.trim().strip_prefix('#'));
    first.is_some_and(|text| matches!(Remark::of(text.trim()), Remark::Mark(_)))
}

/// Whether `input` is saved pastes without any prose around them.
pub(crate) fn is_only_saved_form(input: &[u8]) -> bool {
    ascii_start(input).trim_start().starts_with(MARK) && is_saved_form(input)
}

/// The messages of `input`; `None` if it is not in the saved form.
pub(crate) fn read_saved(input: &[u8]) -> Option<Result<Vec<(Part, Saved)>, ParseError>> {
    let text = is_saved_form(input).then(|| hextext::decoded_text(input))??;
    let mut messages = vec![(Part::default(), Saved::default())];
    let result = lines(&text).try_for_each(|(number, line)| read_line(&mut messages, number, line));
    // The first has the lines above any heading, which seldom have bytes.
    if let [(above, _), (first, _), ..] = messages.as_mut_slice()
        && above.bytes.is_empty()
    {
        first.comments.splice(0..0, above.comments.drain(..));
        messages.remove(0);
    }
    messages.iter_mut().for_each(|(part, _)| part.comments.sort_by_key(|it| it.bytes.start));
    Some(result.map(|()| messages))
}

fn read_line(messages: &mut Vec<(Part, Saved)>, number: u32, line: &str) -> Result<(), ParseError> {
    let place = |word: &str| {
        let before = line.substr_range(word).and_then(|range| line.get(..range.start));
        LineColumn { line: number, column: before.map_or(0, |it| it.chars().count()) as u32 + 1 }
    };
    let error = |word: &str, expected: &str| ParseError {
        place: place(word),
        found: format!("`{}`", String::from_iter(word.chars().take(20))),
        expected: expected.to_owned(),
    };
    let Some((part, saved)) = messages.last_mut() else { return Ok(()) };
    let (data, text) = line.split_once('#').unwrap_or((line, ""));
    let (data, text, start) = (data.trim(), text.trim(), part.bytes.len());
    if let Some(rest) = data.strip_prefix(GAP) {
        let count = rest.split_whitespace().next();
        let len = count.map(|it| it.parse().map_err(|_| error(it, "the number of omitted bytes")));
        part.holes.push(Gap { at: start, len: len.transpose()?, place: place(data) });
    } else {
        for word in data.split_whitespace() {
            let bytes =
                hex::decode(word).map_err(|_| error(word, "two hex digits for each byte"))?;
            let first = place(word);
            let columns = (first.column..).step_by(2).take(bytes.len());
            part.places.extend(columns.map(|column| LineColumn { column, ..first }));
            part.bytes.extend(bytes);
        }
    }
    let (bytes, text) = match if data.is_empty() { Remark::of(text) } else { Remark::Heading(text) }
    {
        Remark::Mark(VERSION) => return Ok(()),
        Remark::Mark(version) => {
            return Err(error(version, "version 1; a later release has saved this file"));
        }
        Remark::Type(ty) => {
            messages.push((Part::default(), Saved { ty, ..Saved::default() }));
            return Ok(());
        }
        Remark::Secret(place) => {
            saved.secrets.push(place.at..place.end);
            return Ok(());
        }
        Remark::Ranged(place, text) if place.buffer > 0 => {
            saved.inner_comments.push(Comment::new(place, text));
            return Ok(());
        }
        Remark::Ranged(place, text) => (place.at..place.end, text),
        Remark::Heading(text) => (start..part.bytes.len(), text),
    };
    if !text.is_empty() {
        part.comments.push(hextext::Comment { bytes, text: text.to_owned() });
    }
    Ok(())
}
