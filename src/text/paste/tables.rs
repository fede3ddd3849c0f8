//! Chooses between the column of a table and the same lines read as plain hex, which may take notes
//! for bytes, cut the rows apart, or rightly read cells that look like numbers.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    doubt::TextDoubt,
    options::PasteOptions,
    rank::ParsedBytes,
    trial::{Fit, Trial, try_parts},
};
use crate::protocol::schema::Catalogue;
use crate::text::hextext::{Family, LineColumn};

/// Drops the table or its plain readings, whichever needs more repairs. Valid readings all stay.
pub(super) fn settle_table(
    catalogue: &'static Catalogue,
    options: PasteOptions,
    candidates: &mut Vec<ParsedBytes>,
) {
    let Some(table) = candidates.iter().find(|parsed| parsed.is_table) else {
        return;
    };
    let rows = row_starts(table);
    let is_rival = |parsed: &ParsedBytes| {
        parsed.family == Some(Family::Hex)
            && !parsed.is_table
            && places(parsed).any(|place| rows.contains_key(&place.line))
    };
    if !candidates.iter().any(is_rival) {
        return;
    }
    let table = Tried::new(catalogue, options, table);
    let (mut is_beaten, mut doubt) = (false, None);
    let mut are_kept = Vec::new();
    for parsed in candidates.iter() {
        if !is_rival(parsed) {
            are_kept.push(true);
            continue;
        }
        let rival = Tried::new(catalogue, options, parsed);
        let wins = rival.beats(&table);
        is_beaten |= wins;
        doubt = doubt.or_else(|| rival.doubt_about(&table));
        are_kept.push(wins || rival.is_valid() && rival.is_credible_beside(&table));
    }
    let keeps_table = !is_beaten || table.is_valid();
    let mut are_kept = are_kept.into_iter();
    candidates.retain(|parsed| are_kept.next() == Some(true) && (keeps_table || !parsed.is_table));
    if let Some(table) = candidates.iter_mut().find(|parsed| parsed.is_table) {
        table.doubts.extend(doubt);
    }
}

/// A reading, and how all its parts decode.
struct Tried<'p> {
    parsed: &'p ParsedBytes,
    trial: Trial,
}

impl<'p> Tried<'p> {
    fn new(catalogue: &'static Catalogue, options: PasteOptions, parsed: &'p ParsedBytes) -> Self {
        let trials = try_parts(catalogue, options, &parsed.parts);
        Tried { parsed, trial: trials.into_iter().fold(Trial::EMPTY, Trial::and) }
    }

    fn is_valid(&self) -> bool {
        self.trial.fit == Fit::Sound && self.trial.n_faults == 0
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

    fn beats(&self, table: &Tried<'_>) -> bool {
        if self.trial.fit != table.trial.fit {
            return self.trial.fit > table.trial.fit
                && (self.is_credible_beside(table) || self.continues(table));
        }
        self.parsed.are_frames() && !table.parsed.are_frames()
            || self.trial.n_faults < table.trial.n_faults && self.continues(table)
    }

    /// The first byte that `table` lacks, if the values are more convincing with it and no more
    /// repairs are needed.
    fn doubt_about(&self, table: &Tried<'_>) -> Option<TextDoubt> {
        let (own, theirs) = (self.trial, table.trial);
        let is_close = (own.fit, own.n_faults) == (theirs.fit, theirs.n_faults)
            && own.n_faults > 0
            && own.score > theirs.score;
        if !is_close || table.parsed.are_frames() || !self.continues(table) {
            return None;
        }
        let read = BTreeSet::from_iter(places(table.parsed));
        places(self.parsed).find(|place| !read.contains(place)).map(TextDoubt::Skipped)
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
