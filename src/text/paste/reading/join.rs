//! Joins neighbouring parts that decode better together than apart, such as the binaries of an
//! iolist or the rows of a table. A part that matches its size prefix is never extended.

use super::{
    rank::ParsedBytes,
    trial::{Fit, Trial, try_parts},
};
use crate::protocol::schema::Catalogue;
use crate::text::hextext::{ParseWarning, Part};
use crate::text::paste::{
    identify::{
        evidence::CONVINCING,
        label::{Label, named_direction},
        raw_evidence::is_frame,
    },
    options::PasteOptions,
};

/// Limits on the work for one paste. A message is rarely written in more pieces.
const MAX_PARTS: usize = 512;
const MAX_TRIALS: usize = 64;

/// How many parts at the end of a run may be unrelated to the message.
const MAX_UNRELATED: usize = 3;

/// What a recognised message must gain from further pieces if it stays malformed. Any bytes can
/// make up a size that is too large.
const MIN_GAIN: i32 = CONVINCING as i32 / 2;

/// Replaces each run of parts that is one message with that message, and adds a note for it.
pub(super) fn join_pieces(
    catalogue: &'static Catalogue,
    options: PasteOptions,
    parsed: &mut ParsedBytes,
) {
    let parts = &parsed.parts;
    // Packets and conversations are reassembled already, and a grid with its tree is one message.
    let is_whole = |part: &Part| part.way.is_some() || part.heading.is_some();
    if !(2..=MAX_PARTS).contains(&parts.len()) || parts.iter().any(is_whole) {
        return;
    }
    // Sizes, API keys, versions and offsets all start with a zero.
    let may_start =
        |idx, part: &Part| (idx == 0 || part.bytes.starts_with(&[0])) && !is_frame(&part.bytes);
    if !parts.iter().take(parts.len() - 1).enumerate().any(|(idx, part)| may_start(idx, part)) {
        return;
    }
    let trials = try_parts(catalogue, options, parts);
    let mut joiner = Joiner { catalogue, options, n_trials: 0 };
    let mut joined = Vec::new();
    let mut start = 0;
    while let (Some(rest @ [first, ..]), Some(trials)) = (parts.get(start..), trials.get(start..)) {
        let n_pieces =
            may_start(start, first).then(|| joiner.count_pieces(joined.last(), rest, trials));
        let n_pieces = n_pieces.flatten().unwrap_or(1);
        joined.push(concatenate(rest.get(..n_pieces).unwrap_or_default()));
        if let (2.., Some(&place)) = (n_pieces, first.places.first()) {
            let text = format!("joined {n_pieces} pieces that decode better together than apart");
            parsed.warnings.push(ParseWarning { place, text });
        }
        start += n_pieces;
    }
    parsed.parts = joined;
}

struct Joiner {
    catalogue: &'static Catalogue,
    options: PasteOptions,
    n_trials: usize,
}

impl Joiner {
    /// How many of `parts` are best joined to the first. `previous` may be their request.
    fn count_pieces(
        &mut self,
        previous: Option<&Part>,
        parts: &[Part],
        trials: &[Trial],
    ) -> Option<usize> {
        let first = trials.first().filter(|first| first.fit != Fit::Sound)?;
        let mut best = None;
        for n_pieces in likely_counts(parts, trials) {
            if self.n_trials == MAX_TRIALS {
                break;
            }
            if self.are_separate(parts.get(..n_pieces)?) {
                continue;
            }
            self.n_trials += 1;
            let whole = concatenate(parts.get(..n_pieces)?);
            let has_size = whole.bytes.starts_with(&[0, 0]);
            let context: Vec<Part> = previous.cloned().into_iter().chain([whole]).collect();
            let together = try_parts(self.catalogue, self.options, &context).pop()?;
            let apart = trials.get(..n_pieces)?;
            let gain = together.score - apart.iter().map(|piece| piece.score).sum::<i32>();
            let is_better = match together.fit {
                Fit::Sound => return Some(n_pieces),
                Fit::Partly if names_both_directions(parts.get(..n_pieces)?) => false,
                Fit::Partly if first.is_recognised() => gain >= MIN_GAIN,
                // Only a wrong size can spoil a piece that is valid on its own.
                Fit::Partly => {
                    gain > 0 && (has_size || apart.iter().all(|piece| piece.fit != Fit::Sound))
                }
                Fit::Nothing => false,
            };
            if is_better {
                best = best.max(Some((together.score, n_pieces)));
            }
        }
        best.map(|(_, n_pieces)| n_pieces)
    }

    /// Whether the first of `pieces` and another are each exactly what their own label names.
    fn are_separate(&self, pieces: &[Part]) -> bool {
        let fits = |piece: &Part| {
            piece
                .label
                .as_deref()
                .is_some_and(|it| Label::new(it).fits(self.catalogue, &piece.bytes))
        };
        pieces.split_first().is_some_and(|(first, others)| fits(first) && others.iter().any(fits))
    }
}

/// Whether the labels call one of `pieces` a request and another a response.
fn names_both_directions(pieces: &[Part]) -> bool {
    let mut directions = pieces.iter().filter_map(|piece| named_direction(piece.label.as_deref()?));
    directions.next().is_some_and(|first| directions.any(|other| other != first))
}

/// The numbers of pieces worth trying, likeliest first: as many as the size prefix covers, all up
/// to the next message, and a few less. Only a correct size reaches past a whole message.
fn likely_counts(parts: &[Part], trials: &[Trial]) -> Vec<usize> {
    let head: Vec<u8> = parts.iter().flat_map(|part| &part.bytes).take(4).copied().collect();
    let size = head.first_chunk().map(|size| u32::from_be_bytes(*size) as usize);
    let mut totals = parts.iter().scan(0, |total, part| {
        *total += part.bytes.len();
        Some(*total)
    });
    let last_in_frame =
        size.and_then(|size| totals.position(|total| total == size.saturating_add(4)));
    // A bytes field also matches its size prefix, but is not a message.
    let is_message = |(part, trial): (&Part, &Trial)| is_frame(&part.bytes) && trial.are_messages;
    let n_before_frame =
        1 + parts.iter().zip(trials).skip(1).take_while(|&it| !is_message(it)).count();
    let mut later = trials.iter().take(n_before_frame).skip(1);
    let n_before_valid = later.position(|trial| trial.fit == Fit::Sound).map(|n| n + 1);
    let likely = [last_in_frame.map(|idx| idx + 1), n_before_valid];
    let nearly_all = (1..=n_before_frame).rev().take(1 + MAX_UNRELATED);
    let mut counts = Vec::new();
    for count in likely.into_iter().flatten().chain(nearly_all) {
        if count > 1 && !counts.contains(&count) {
            counts.push(count);
        }
    }
    counts
}

/// One part with the bytes, gaps and comments of all `pieces` and the label of the first.
fn concatenate(pieces: &[Part]) -> Part {
    let mut whole = pieces.first().cloned().unwrap_or_default();
    pieces.iter().skip(1).for_each(|piece| whole.append(piece));
    whole
}
