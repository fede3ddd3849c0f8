//! Starts a new message at a comment on a line of its own, such as `// response`.
//!
//! The same comments also introduce the fields of one message (`// header`, `// topics`), so a
//! heading splits only if it changes the direction, or if the bytes under it are a message.

use std::ops::Range;

use super::trial::{Fit, Trial, try_parts};
use crate::protocol::schema::{Catalogue, Direction};
use crate::text::hextext::{Gap, Note, Part};
use crate::text::paste::{
    gaps::slice,
    identify::{
        label::named_direction,
        raw_evidence::{MIN_MESSAGE_BYTES, int32, is_size_prefixed},
    },
    options::{DecodeMode, PasteOptions},
};

/// Limits the work for one paste.
const MAX_TRIALS: usize = 64;

/// A longer comment is a sentence, which may mention any message.
const MAX_TITLE_WORDS: usize = 5;

/// Words that make a heading the name of a field: `request header`, `correlation id of request`.
const FIELD_WORDS: [&str; 7] = ["header", "body", "correlation", "size", "length", "key", "time"];

/// Splits `parts` at the headings of messages, which become their labels.
pub(super) fn split_at_headings(
    catalogue: &'static Catalogue,
    options: PasteOptions,
    parts: &mut Vec<Part>,
) {
    let mut splitter = Splitter { catalogue, options, n_trials: 0 };
    for mut part in std::mem::take(parts) {
        label_with_title(&mut part);
        let starts = splitter.message_starts(&part);
        if starts.is_empty() {
            parts.push(part);
            continue;
        }
        let mut start = 0;
        for end in starts.into_iter().chain([part.bytes.len()]) {
            parts.push(piece(&part, start..end));
            start = end;
        }
    }
}

struct Splitter {
    catalogue: &'static Catalogue,
    options: PasteOptions,
    n_trials: usize,
}

impl Splitter {
    /// The offsets in `part` of the messages after the first.
    fn message_starts(&mut self, part: &Part) -> Vec<usize> {
        let headings: Vec<&Note> = part.notes.iter().filter(|note| note.at == note.end).collect();
        let mut starts: Vec<usize> = Vec::new();
        let mut direction = part.label.as_deref().and_then(named_direction);
        for (idx, heading) in headings.iter().enumerate() {
            let (start, at) = (starts.last().copied().unwrap_or(0), heading.at);
            let titled = title_direction(heading);
            if at == start {
                direction = titled.or(direction);
            }
            // A correct size prefix outranks the comments within its frame.
            let later = headings.get(idx..).unwrap_or_default();
            let is_in_frame = frame_end(part, start, later).is_some_and(|end| at < end);
            if at < start + MIN_MESSAGE_BYTES || at == part.bytes.len() || is_in_frame {
                continue;
            }
            let is_turn = titled.zip(direction).is_some_and(|(new, old)| new != old);
            if is_turn || self.starts_message(part, start, heading, later) {
                starts.push(at);
                direction = titled;
            }
        }
        starts
    }

    /// Whether a message starts at `heading`, after the one at `start`.
    fn starts_message(
        &mut self,
        part: &Part,
        start: usize,
        heading: &Note,
        later: &[&Note],
    ) -> bool {
        let at = heading.at;
        let frame_end = frame_end(part, at, later);
        let follows_frame = part.bytes.get(start..at).is_some_and(is_size_prefixed);
        let is_titled = title_direction(heading).is_some();
        if self.n_trials == MAX_TRIALS || !(frame_end.is_some() || follows_frame || is_titled) {
            return false;
        }
        self.n_trials += 1;
        let next_title = || {
            let mut titles =
                later.iter().filter(|next| next.at > at && title_direction(next).is_some());
            titles.next().map_or(part.bytes.len(), |next| next.at)
        };
        let end = frame_end.unwrap_or_else(next_title);
        let try_last = |pieces: &[Part]| try_parts(self.catalogue, self.options, pieces).pop();
        let is_valid = |trial: Trial| trial.fit == Fit::Sound;
        if try_last(&[piece(part, start..end)]).is_some_and(is_valid) {
            return false;
        }
        let Some(trial) = try_last(&[piece(part, start..at), piece(part, at..end)]) else {
            return false;
        };
        // Any bytes are a malformed message of a stated type, and a body can pass for a response.
        let is_identified = !trial.has_inferred
            && matches!(self.options.mode, DecodeMode::Auto | DecodeMode::Api(_));
        trial.are_messages
            && (is_identified || is_valid(trial) && (frame_end.is_some() || !trial.has_inferred))
    }
}

/// The end of the frame at `at`, if its size prefix leads to one of `headings` or the end of `part`.
fn frame_end(part: &Part, at: usize, headings: &[&Note]) -> Option<usize> {
    let size = usize::try_from(int32(&part.bytes, at)?).ok()?;
    let end = at + 4 + size;
    let is_boundary = end == part.bytes.len()
        || headings.binary_search_by_key(&end, |heading| heading.at).is_ok();
    (is_boundary && end >= at + MIN_MESSAGE_BYTES).then_some(end)
}

/// The direction that `heading` names, if it is the title of a whole message.
fn title_direction(heading: &Note) -> Option<Direction> {
    let text = heading.text.to_ascii_lowercase();
    let words = text.split_whitespace().filter(|word| word.contains(char::is_alphabetic));
    let is_title =
        words.count() <= MAX_TITLE_WORDS && !FIELD_WORDS.iter().any(|word| text.contains(word));
    named_direction(&text).filter(|_| is_title)
}

/// The bytes of `part` in `range`, with their own label and the gaps up to their end.
fn piece(part: &Part, range: Range<usize>) -> Part {
    let mut piece = slice(part, range.clone());
    let is_own = |gap: &&Gap| gap.at <= range.end && (gap.at > range.start || range.start == 0);
    let holes = part.holes.iter().filter(is_own);
    piece.holes = holes.map(|gap| Gap { at: gap.at - range.start, ..*gap }).collect();
    if range.start > 0 {
        piece.label = None;
        label_with_title(&mut piece);
    }
    piece
}

/// Makes the nearest title above `part` its label, unless that names a direction already.
fn label_with_title(part: &mut Part) {
    let above = part.notes.iter().take_while(|note| note.end == 0);
    let title = above.filter(|heading| title_direction(heading).is_some()).last();
    if let (Some(title), None) = (title, part.label.as_deref().and_then(named_direction)) {
        let own = part.label.as_deref().unwrap_or_default();
        part.label = Some(format!("{} {own}", title.text));
    }
}
