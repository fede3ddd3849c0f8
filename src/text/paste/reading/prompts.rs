//! Chooses between a paste as it is and the paste without its shell prompts. A record can hold a
//! prompt, so the unchanged text wins unless removing the prompts leaves fewer faults.
//!
//! Invariant: bytes that come from blanked text are always doubtful.

use std::collections::HashSet;

use super::{
    doubt::TextDoubt,
    interpret::Interpretations,
    rank::ParsedBytes,
    trial::{Fit, Trial, is_valid, try_parts, with_right_size},
};
use crate::protocol::schema::Catalogue;
use crate::text::hextext::{self, Family, LineColumn, ParseOutcome, Part, WithoutPrompts};
use crate::text::paste::{error::PasteError, log_numbers::VOCABULARY, options::PasteOptions};

/// Interprets `input` with `read`, both with and without its prompts, and returns the better result.
pub(crate) fn settle_prompts(
    catalogue: &'static Catalogue,
    input: &[u8],
    options: PasteOptions,
    read: impl Fn(&[u8]) -> Result<Interpretations, PasteError>,
) -> Result<Interpretations, PasteError> {
    let read = |text: &[u8]| {
        let mut found = read(text)?;
        doubt_final_prompt(catalogue, options, &mut found.best.parsed);
        Ok(found)
    };
    let unchanged = read(input);
    let Some(WithoutPrompts { text, blanked }) = WithoutPrompts::of(input) else {
        return unchanged;
    };
    let mut cleaned = read(text.as_bytes());
    if unchanged.is_err() && cleaned.is_err() {
        // This error is not about a prompt.
        return cleaned;
    }
    if let Ok(found) = &mut cleaned {
        let parsed = &mut found.best.parsed;
        let kept = places(parsed).find(|place| blanked.binary_search(place).is_ok());
        parsed.doubts.extend(kept.map(TextDoubt::BlankedPrompt));
    }
    let [unchanged, cleaned] = [unchanged, cleaned].map(|it| Rival::new(catalogue, options, it));
    let (mut winner, loser) = if cleaned.faults(&unchanged) < unchanged.faults(&cleaned) {
        // In hex, a prompt cannot be data.
        if cleaned.is_hex() && unchanged.is_hex() {
            return cleaned.found;
        }
        (cleaned, unchanged)
    } else {
        (unchanged, cleaned)
    };
    winner.doubt_prompt(&loser, &blanked);
    winner.found
}

/// Whether `is_accepted` holds for what the parsers find in `input`, with or without its prompts.
/// Nothing is decoded, so it is quick enough to tell bytes from a file name or from keys.
pub(crate) fn parses_as(input: &[u8], is_accepted: impl Fn(ParseOutcome) -> bool) -> bool {
    let accepts = |text: &[u8]| is_accepted(hextext::parse(text, VOCABULARY));
    accepts(input) || WithoutPrompts::of(input).is_some_and(|it| accepts(it.text.as_bytes()))
}

/// Adds a doubt for each malformed part that ends like a prompt of any shell. The output of `cat -v` has
/// no closing quote, so a repair would lengthen the last string to include that text.
fn doubt_final_prompt(
    catalogue: &'static Catalogue,
    options: PasteOptions,
    parsed: &mut ParsedBytes,
) {
    if parsed.family != Some(Family::Escaped)
        || parsed.parts.iter().all(|part| final_prompt_mark(part).is_none())
    {
        return;
    }
    for (part, trial) in parsed.parts.iter().zip(try_parts(catalogue, options, &parsed.parts)) {
        // If only the size prefix is wrong, the length of the string confirms the text.
        if let Some(mark) = final_prompt_mark(part)
            && trial.n_faults > 0
            && !is_valid(catalogue, options, with_right_size(part))
        {
            parsed.doubts.push(TextDoubt::Prompt(mark));
        }
    }
}

/// The place of a mark such as `$` that ends a word in the text after the last unprintable byte of `part`.
fn final_prompt_mark(part: &Part) -> Option<LineColumn> {
    let is_text = |byte: &&u8| byte.is_ascii_graphic() || b" \n".contains(byte);
    let start = part.bytes.len() - part.bytes.iter().rev().take_while(is_text).count();
    let is_mark = |&idx: &usize| match part.bytes.get(idx..) {
        Some([b'$' | b'#' | b'%' | b'>', b' ', ..]) => true,
        // A final `$` is read as the line feed of `cat -A`. A single byte is more likely a number.
        Some([b'$' | b'#' | b'%' | b'>' | b'\n']) => idx > start,
        _ => false,
    };
    part.places.get((start..part.bytes.len()).find(is_mark)?).copied()
}

/// The result for one of the two texts.
struct Rival {
    found: Result<Interpretations, PasteError>,
    /// One for each part.
    trials: Vec<Trial>,
}

/// What is wrong with a [`Rival`], the gravest first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Faults {
    /// Parts that are unrecognised or skipped, or that only the other rival finds.
    n_undecoded: usize,
    n_errors: usize,
    n_doubts: usize,
}

impl Rival {
    fn new(
        catalogue: &'static Catalogue,
        options: PasteOptions,
        found: Result<Interpretations, PasteError>,
    ) -> Rival {
        let trials = found.as_ref().map(|it| try_parts(catalogue, options, &it.best.parsed.parts));
        Rival { trials: trials.unwrap_or_default(), found }
    }

    fn parsed(&self) -> Option<&ParsedBytes> {
        self.found.as_ref().ok().map(|found| &found.best.parsed)
    }

    fn is_hex(&self) -> bool {
        self.parsed().is_some_and(|parsed| parsed.family == Some(Family::Hex))
    }

    fn parts(&self) -> impl Iterator<Item = (&Part, &Trial)> {
        self.parsed().into_iter().flat_map(|parsed| &parsed.parts).zip(&self.trials)
    }

    fn faults(&self, other: &Rival) -> Faults {
        let read = HashSet::<LineColumn>::from_iter(self.parsed().into_iter().flat_map(places));
        let missed = other.parts().filter(|(part, trial)| {
            trial.is_recognised() && !part.places.iter().any(|place| read.contains(place))
        });
        let unrecognised = self.trials.iter().filter(|trial| trial.fit == Fit::Nothing);
        let has_skipped_bytes = self.parsed().is_none_or(|parsed| parsed.has_skipped_bytes);
        Faults {
            n_undecoded: missed.count() + unrecognised.count() + usize::from(has_skipped_bytes),
            n_errors: self.trials.iter().map(|trial| trial.n_faults).sum(),
            n_doubts: self.parsed().map_or(0, |parsed| parsed.doubts.len()),
        }
    }

    /// Adds a doubt if a prompt lies within a malformed part for which `other` has different bytes.
    /// Fewer faults are then no proof.
    fn doubt_prompt(&mut self, other: &Rival, blanked: &[LineColumn]) {
        if other.parsed().is_some_and(ParsedBytes::has_blanked_bytes) {
            return;
        }
        let agreed = HashSet::<&Vec<u8>>::from_iter(other.parts().map(|(part, _)| &part.bytes));
        let place = self
            .parts()
            .filter(|(part, trial)| trial.n_faults > 0 && !agreed.contains(&part.bytes))
            .find_map(|(part, _)| first_within(part, blanked));
        if let Ok(found) = &mut self.found
            && !found.best.parsed.is_doubtful()
        {
            found.best.parsed.doubts.extend(place.map(TextDoubt::Prompt));
        }
    }
}

fn places(parsed: &ParsedBytes) -> impl Iterator<Item = LineColumn> {
    parsed.parts.iter().flat_map(|part| part.places.iter().copied())
}

/// The first of the sorted `places` that lies within the text of `part`.
fn first_within(part: &Part, places: &[LineColumn]) -> Option<LineColumn> {
    let (first, last) = (part.places.first()?, part.places.last()?);
    let next = places.get(places.partition_point(|place| place < first))?;
    (next <= last).then_some(*next)
}
