//! Keeps the text around the bytes from changing the result.
//!
//! Each run of lines that holds bytes is parsed on its own. If that yields something recognised, it
//! replaces whatever the ids, times and lists in the other lines added to the whole text.

use super::{
    interpret::{Interpretations, interpret, parse_outcome},
    leftovers::{MAX_ID_BYTES, add_leftovers, is_conversation, line_list, line_range},
    rank::{ParsedBytes, RankedInterpretation},
    trial::{Fit, Trial, try_parts},
};
use crate::protocol::{decode::is_ambiguous_id, schema::Catalogue};
use crate::source::log_segment::find_batches;
use crate::text::hextext::{
    self, Family, Likeness, LineColumn, Lines, ParseWarning, Part, are_frames,
};
use crate::text::paste::{
    error::PasteError, identify::raw_evidence::int32, log_numbers, options::PasteOptions,
};

/// Larger input is parsed only as a whole, because every excerpt is decoded on trial.
pub(super) const MAX_INPUT_BYTES: usize = 1 << 20;

/// One line in the same style proves nothing: `length: 22` may precede `data: 00 00 00 12`.
const MIN_ALIKE_LINES: usize = 2;

/// Corrects `whole`, the result of parsing all of `input`, for the lines that are not bytes and for
/// those that are bytes in another notation.
pub(crate) fn read_by_lines(
    catalogue: &'static Catalogue,
    input: &[u8],
    options: PasteOptions,
    whole: Result<Interpretations, PasteError>,
) -> Result<Interpretations, PasteError> {
    let parts = match &whole {
        Ok(paste) => paste.best.parsed.parts.as_slice(),
        Err(PasteError::Syntax(_) | PasteError::LogNumbers(_)) => &[],
        Err(_) => return whole,
    };
    // Raw bytes have no lines.
    if input.len() > MAX_INPUT_BYTES || parts.iter().any(|part| part.places.is_empty()) {
        return whole;
    }
    let Some(mut lines) = Lines::of(input) else {
        return whole;
    };
    // The lines between packets say how they belong together.
    let (mut paste, is_excerpted) = if lines.are_all_bytes() || is_conversation(parts) {
        (whole?, false)
    } else {
        ignore_surroundings(catalogue, input, options, &mut lines, whole)?
    };
    add_leftovers(catalogue, options, lines, &mut paste);
    if is_excerpted {
        let read = &mut paste.best.parsed;
        read.warnings.splice(0..0, lines_note(&read.parts));
    }
    Ok(paste)
}

/// Returns `whole` or, with `true`, the different bytes that its excerpts yield.
fn ignore_surroundings(
    catalogue: &'static Catalogue,
    input: &[u8],
    options: PasteOptions,
    lines: &mut Lines,
    whole: Result<Interpretations, PasteError>,
) -> Result<(Interpretations, bool), PasteError> {
    let parsed = whole.as_ref().ok().map(|paste| &paste.best.parsed);
    let parts = parsed.map_or(&[][..], |parsed| &parsed.parts);
    let trials = try_parts(catalogue, options, parts);
    for (part, trial) in parts.iter().zip(&trials) {
        mark_message(lines, part, parsed, *trial);
    }
    for (request, response) in parts.iter().zip(parts.iter().skip(1)) {
        if let (true, Some(&first), Some(&last)) = (
            answers_with_size_zero(request, response),
            response.places.first(),
            response.places.last(),
        ) {
            lines.mark_as_bytes(first, last);
        }
    }
    // Comments count only if there are no other bytes. A message in one is found as a leftover.
    let written = parts.iter().filter(|part| likeness(lines, part) == Likeness::Bytes);
    let headings = written.flat_map(|part| {
        let ends = part.places.first().zip(part.places.last());
        let is_outside =
            move |line| ends.is_some_and(|(first, last)| !(first.line..=last.line).contains(&line));
        part.notes.iter().filter(move |note| is_outside(note.place.line))
    });
    for place in Vec::from_iter(headings.map(|heading| heading.place)) {
        lines.mark_as_comment(place);
    }
    if lines.excerpts(lines.all()).is_empty() && !parts.is_empty() {
        let numbers = hextext::read_numbers(input, log_numbers::VOCABULARY);
        let is_id = |part: &Part| {
            let len = part.bytes.len();
            len <= MAX_ID_BYTES
                && likeness(lines, part) == Likeness::Text
                && numbers.iter().all(|number| number.value != len as i64)
        };
        if !numbers.is_empty() && parts.iter().all(is_id) {
            let explained = log_numbers::explain(catalogue, &numbers);
            return Err(PasteError::LogNumbers(explained));
        }
    }
    let excerpts = read_excerpts(catalogue, options, lines, &whole);
    let all_parts = excerpts.iter().flat_map(|paste| &paste.best.parsed.parts);
    let excerpt_trials = try_parts(catalogue, options, &Vec::from_iter(all_parts.cloned()));
    let n_valid = |trials: &[Trial]| trials.iter().filter(|trial| trial.fit == Fit::Sound).count();
    let excerpted = combine(lines, excerpts, &excerpt_trials);
    let Some(excerpted) = excerpted.filter(|_| n_valid(&excerpt_trials) >= n_valid(&trials)) else {
        return Ok((whole?, false));
    };
    if !have_same_bytes(&excerpted.best.parsed.parts, parts) {
        return Ok((excerpted, true));
    }
    whole.map(|mut paste| {
        let is_about_bytes = |other: &RankedInterpretation| {
            let mut parts = other.parsed.parts.iter();
            other.is_exact() || parts.any(|part| likeness(lines, part) == Likeness::Bytes)
        };
        paste.alternatives.retain(is_about_bytes);
        (paste, false)
    })
}

/// Marks the lines of a part as bytes if it is recognised or partly written like bytes. Unless it is
/// valid, text at either end may be what spoils it and is left out.
fn mark_message(lines: &mut Lines, part: &Part, parsed: Option<&ParsedBytes>, trial: Trial) {
    let is_valid = trial.fit == Fit::Sound;
    let mut places = part.places.clone();
    places.sort();
    places.dedup_by_key(|place| place.line);
    let is_convincing = is_valid || trial.is_recognised() && places.len() > 1;
    if !is_convincing && likeness(lines, part) < Likeness::Bytes {
        return;
    }
    let least = match parsed.and_then(|parsed| parsed.family) {
        _ if is_valid => Likeness::Text,
        // Quotes, brackets and the rows of a table show where the bytes end.
        _ if parsed.is_some_and(|parsed| parsed.is_table) => Likeness::Text,
        Some(Family::List | Family::Escaped | Family::BitSyntax) => Likeness::Text,
        // Any number can be the offset of a distant row.
        Some(Family::Dump) if !part.holes.is_empty() => Likeness::Bytes,
        _ => Likeness::Numbers,
    };
    // The row of an omission marker belongs to its table.
    if parsed.is_some_and(|parsed| parsed.is_table) {
        places.extend(part.holes.iter().map(|gap| gap.place));
        places.sort();
    }
    places.retain(|&place| lines.likeness(place) >= least);
    if let (Some(&first), Some(&last)) = (places.first(), places.last()) {
        let (first, last) = if least == Likeness::Numbers {
            with_alike_lines(lines, part, first, last)
        } else {
            (first, last)
        };
        lines.mark_as_bytes(first, last);
        if parsed.is_some_and(|parsed| parsed.family == Some(Family::Dump)) {
            lines.mark_further_offsets(last);
        }
    }
}

/// Extends the lines of `part` from `first` to `last` by the adjacent ones that are written like them,
/// such as `3e  # length`. Only a correct size or checksum shows that those are not data.
fn with_alike_lines(
    lines: &Lines,
    part: &Part,
    first: LineColumn,
    last: LineColumn,
) -> (LineColumn, LineColumn) {
    let is_kept = |place: &LineColumn| (first.line..=last.line).contains(&place.line);
    let kept = part.bytes.iter().zip(&part.places).filter(|(_, place)| is_kept(place));
    let kept = Vec::from_iter(kept.map(|(&byte, _)| byte));
    let is_batches = || find_batches(&kept).first() == Some(&(0..kept.len()));
    // A printed length such as `13` was read as hex.
    let is_counted = part.bytes.first().is_some_and(|count| {
        part.bytes.len() == kept.len() + 1 && format!("{count:x}") == kept.len().to_string()
    });
    if kept.len() == part.bytes.len() || is_counted || are_frames(&kept) || is_batches() {
        return (first, last);
    }
    let mut places = part.places.clone();
    places.sort();
    let rows = places.chunk_by(|one, next| one.line == next.line);
    let rows = Vec::from_iter(rows.filter_map(|row| Some((*row.first()?, lines.style(row)?))));
    let is_alike = |(_, style): &&(LineColumn, _)| {
        let mut alike = rows.iter().filter(|(place, other)| is_kept(place) && other == style);
        alike.nth(MIN_ALIKE_LINES - 1).is_some()
    };
    let above = rows.iter().rev().filter(|(place, _)| place.line < first.line);
    let below = rows.iter().filter(|(place, _)| place.line > last.line);
    let top = above.take_while(is_alike).last().map_or(first, |(place, _)| *place);
    let bottom = below.take_while(is_alike).last().map_or(last, |(place, _)| *place);
    (top, bottom)
}

/// Whether `response` has the size 0 and the correlation id of `request`. Its zeros are then not the
/// padding of an id.
fn answers_with_size_zero(request: &Part, response: &Part) -> bool {
    /// The bytes of a 64-bit id, a segment's name, a UUID, and a SHA-1 or SHA-256 hash.
    const ID_LENS: [usize; 5] = [8, 10, 16, 20, 32];
    let may_be_id = |id| is_ambiguous_id(id) && ID_LENS.contains(&response.bytes.len());
    let id = int32(&response.bytes, 4).filter(|&id| !may_be_id(id));
    int32(&response.bytes, 0) == Some(0) && id.is_some() && id == int32(&request.bytes, 8)
}

/// The greatest likeness among the lines of `part`.
fn likeness(lines: &Lines, part: &Part) -> Likeness {
    let all = part.places.iter().map(|&place| lines.likeness(place));
    all.max().unwrap_or(Likeness::Text)
}

/// Parses each excerpt. Returns none if `whole` was rejected for a mistake in the bytes themselves.
fn read_excerpts(
    catalogue: &'static Catalogue,
    options: PasteOptions,
    lines: &Lines,
    whole: &Result<Interpretations, PasteError>,
) -> Vec<Interpretations> {
    let mut pastes = Vec::new();
    for excerpt in lines.excerpts(lines.all()) {
        let candidates = parse_outcome(catalogue, lines.read(excerpt));
        match candidates.and_then(|found| interpret(catalogue, found, options)) {
            Ok(paste) => pastes.push(paste),
            Err(PasteError::Syntax(error)) if matches!(whole, Err(PasteError::Syntax(first)) if *first == error) =>
            {
                return Vec::new();
            }
            Err(_) => {}
        }
    }
    pastes
}

/// Makes one paste of `excerpts`, given the trials of all their parts. Returns `None` if nothing is
/// recognised.
///
/// A part that does not decode stays only if it is written like bytes, and is long or in the
/// notation of the most convincing part.
fn combine(
    lines: &Lines,
    mut excerpts: Vec<Interpretations>,
    trials: &[Trial],
) -> Option<Interpretations> {
    let interpretations = excerpts.iter().map(|paste| &paste.best.parsed);
    let of_each_part = interpretations.flat_map(|parsed| parsed.parts.iter().map(move |_| parsed));
    let recognised = of_each_part.zip(trials).filter(|(_, trial)| trial.is_recognised());
    let (main, _) = recognised.max_by_key(|(_, trial)| trial.score)?;
    let (notation, evidence) = (main.notation, main.evidence.clone());
    let mut trials = trials.iter();
    excerpts.retain_mut(|paste| {
        let parsed = &mut paste.best.parsed;
        let is_main = parsed.notation == notation;
        parsed.parts.retain(|part| {
            trials.next().is_some_and(|trial| trial.fit > Fit::Nothing)
                || likeness(lines, part) == Likeness::Bytes
                    && (is_main || part.bytes.len() > MAX_ID_BYTES)
        });
        !parsed.parts.is_empty()
    });
    excerpts.into_iter().reduce(|mut all, next| {
        let parsed = &mut all.best.parsed;
        parsed.parts.extend(next.best.parsed.parts);
        parsed.warnings.extend(next.best.parsed.warnings);
        parsed.doubts.extend(next.best.parsed.doubts);
        parsed.notation = notation;
        parsed.evidence.clone_from(&evidence);
        // An alternative for one excerpt is not one for the paste.
        all.alternatives.clear();
        all
    })
}

fn have_same_bytes(some: &[Part], others: &[Part]) -> bool {
    let is_same =
        |(one, other): (&Part, &Part)| one.bytes == other.bytes && one.holes == other.holes;
    some.len() == others.len() && some.iter().zip(others).all(is_same)
}

/// The note that says which lines `parts` were read from.
fn lines_note(parts: &[Part]) -> Option<ParseWarning> {
    let list = line_list(parts.iter().map(line_range));
    Some(ParseWarning {
        place: *parts.first()?.places.first()?,
        text: format!("read the bytes in {list} and ignored the other lines as text"),
    })
}
