//! Chooses between the column of a table and the same lines read as plain hex, which may take notes
//! for bytes, cut the rows apart, or rightly read cells that look like numbers.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use super::{
    rank::ParsedBytes,
    trial::{Fit, Trial, is_valid, try_parts, with_right_size},
};
use crate::protocol::schema::Catalogue;
use crate::text::hextext::{Family, Gap, LineColumn, Part};
use crate::text::paste::options::PasteOptions;

/// The digits of a port or a length, read as hex.
const MAX_NUMBER_BYTES: usize = 2;

/// Drops the table or its plain readings, whichever needs more repairs. Valid readings all stay.
pub(super) fn settle_table(
    catalogue: &'static Catalogue,
    options: PasteOptions,
    candidates: &mut Vec<ParsedBytes>,
) {
    let tables = candidates.iter_mut().filter(|parsed| parsed.is_table);
    for part in tables.flat_map(|parsed| &mut parsed.parts) {
        if omits_nothing(catalogue, options, part) {
            part.holes.clear();
        }
    }
    let rows = BTreeSet::from_iter(
        candidates.iter().filter(|parsed| parsed.is_table).flat_map(places).map(|place| place.line),
    );
    let is_of_table = |parsed: &ParsedBytes| {
        parsed.family == Some(Family::Hex) && places(parsed).any(|it| rows.contains(&it.line))
    };
    let readings = Vec::from_iter((0..).zip(candidates.iter()).filter(|(_, it)| is_of_table(it)));
    if readings.len() < 2 {
        return;
    }
    let tried =
        Vec::from_iter(readings.iter().map(|&(idx, it)| (idx, Tried::new(catalogue, options, it))));
    // Named fields are a table too.
    let tables = tried.iter().filter(|(_, it)| it.parsed.is_table);
    let Some((table_idx, table)) =
        tables.min_by_key(|(_, it)| Reverse((it.trial.fit, it.trial.score)))
    else {
        return;
    };
    let table_idx = *table_idx;
    let mut dropped = BTreeSet::<usize>::new();
    for (idx, rival) in tried.iter().filter(|(idx, _)| *idx != table_idx) {
        if rival.misreads_numbers_of(table) {
            dropped.insert(*idx);
            continue;
        }
        let wins = rival.beats(table);
        let is_alternative = rival.is_valid() && rival.is_credible_beside(table);
        if wins && !table.is_valid() {
            dropped.insert(table_idx);
        }
        if !wins && !is_alternative {
            dropped.insert(*idx);
        }
    }
    for idx in dropped.into_iter().rev() {
        candidates.remove(idx);
    }
}

/// Whether the only gap of `part` is a row of dots in a message that is whole without it. The message
/// must have a size that counts itself, or else rows after the dots.
fn omits_nothing(catalogue: &'static Catalogue, options: PasteOptions, part: &Part) -> bool {
    let [Gap { at, len: None, place }] = *part.holes else {
        return false;
    };
    let mut notes = part.notes.iter().filter(|note| note.place.line == place.line);
    let is_described = notes.any(|note| note.text.contains(char::is_alphanumeric));
    let counts_itself = size_counts_itself(part);
    if is_described || !counts_itself && at == part.bytes.len() {
        return false;
    }
    let whole = Part { holes: Vec::new(), ..part.clone() };
    is_valid(catalogue, options, if counts_itself { with_right_size(&whole) } else { whole })
}

fn size_counts_itself(part: &Part) -> bool {
    part.bytes
        .first_chunk()
        .is_some_and(|size| u32::from_be_bytes(*size) as usize == part.bytes.len())
}

/// A reading, and how all its parts decode.
struct Tried<'p> {
    parsed: &'p ParsedBytes,
    trial: Trial,
}

impl<'p> Tried<'p> {
    fn new(catalogue: &'static Catalogue, options: PasteOptions, parsed: &'p ParsedBytes) -> Self {
        let trials = try_parts(catalogue, options, &parsed.parts);
        let mut trial = trials.into_iter().fold(Trial::EMPTY, Trial::and);
        // Faults in records leave the fit sound.
        if trial.n_faults > 0 {
            trial.fit = trial.fit.min(Fit::Partly);
        }
        Tried { parsed, trial }
    }

    fn is_valid(&self) -> bool {
        self.trial.fit == Fit::Sound
    }

    /// Small pieces and inferred types fit by chance.
    fn is_credible_beside(&self, table: &Tried<'_>) -> bool {
        self.parsed.are_frames()
            || !self.trial.has_inferred && self.parsed.parts.len() <= table.parsed.parts.len()
    }

    /// Whether it has the rows of `table`, and more bytes after or between them.
    fn continues(&self, table: &Tried<'_>) -> bool {
        let own = row_starts(self.parsed);
        self.parsed.extends(table.parsed)
            && row_starts(table.parsed).iter().all(|(line, start)| own.get(line) == Some(start))
    }

    /// Whether it only adds decimal numbers to the rows of `table`, such as ports, which are short and
    /// in cells of their own, or do not suit their field.
    fn misreads_numbers_of(&self, table: &Tried<'_>) -> bool {
        let read = BTreeSet::from_iter(places(table.parsed));
        let notes = table.parsed.parts.iter().flat_map(|part| &part.notes);
        let noted_lines = BTreeSet::from_iter(notes.map(|note| note.place.line));
        let bytes = self.parsed.parts.iter().flat_map(|part| part.places.iter().zip(&part.bytes));
        let added = Vec::from_iter(bytes.filter(|(place, _)| !read.contains(place)));
        // A size that counts itself shows that the message ends with the table.
        let is_whole =
            table.parsed.parts.iter().all(size_counts_itself) && !self.parsed.are_frames();
        let may_be_total =
            |place: &LineColumn| is_whole && read.last().is_some_and(|last| last.line < place.line);
        let is_number = |cell: &[(&LineColumn, &u8)]| {
            let is_note = cell.len() <= MAX_NUMBER_BYTES
                && cell
                    .iter()
                    .all(|(place, _)| noted_lines.contains(&place.line) || may_be_total(place));
            (is_note || self.trial.ends_in_warning)
                && cell.first().is_some_and(|(_, first)| *first >> 4 > 0)
                && cell.iter().all(|(_, byte)| *byte >> 4 < 10 && *byte & 0xf < 10)
        };
        !added.is_empty()
            && self.continues(table)
            && added.chunk_by(|(one, _), (next, _)| one.line == next.line).all(is_number)
    }

    fn beats(&self, table: &Tried<'_>) -> bool {
        if self.trial.fit != table.trial.fit {
            return self.trial.fit > table.trial.fit
                && (self.is_credible_beside(table) || self.continues(table));
        }
        // A column of values can make up a size that is too large.
        let is_coincidence =
            self.trial.n_faults >= table.trial.n_faults && self.trial.score < table.trial.score;
        self.parsed.are_frames() && !table.parsed.are_frames() && !is_coincidence
            || self.trial.n_faults < table.trial.n_faults && self.continues(table)
    }
}

fn places(parsed: &ParsedBytes) -> impl Iterator<Item = LineColumn> {
    parsed.parts.iter().flat_map(|part| &part.places).copied()
}

/// The lines from which `parsed` has bytes, each with the column of the first.
fn row_starts(parsed: &ParsedBytes) -> BTreeMap<u32, u32> {
    let mut starts = BTreeMap::new();
    for place in places(parsed) {
        starts.entry(place.line).or_insert(place.column);
    }
    starts
}
