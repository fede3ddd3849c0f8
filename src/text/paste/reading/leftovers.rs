//! Finds the bytes that the chosen notation does not cover, such as a dump below a `printf` command.
//!
//! Invariant: a run of bytes that could be a message is added to the paste, or a note names its
//! lines as skipped.

use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};

use memchr::memmem;

use super::{
    doubt::TextDoubt,
    interpret::{Interpretations, interpret, parse_outcome},
    join::join_pieces,
    rank::ParsedBytes,
    trailing_text::settle_trailing_text,
    trial::{Fit, try_parts},
};
use crate::protocol::schema::Catalogue;
use crate::text::hextext::{LineColumn, Lines, ParseWarning, Part};
use crate::text::paste::{
    error::PasteError, identify::raw_evidence::is_size_prefixed, options::PasteOptions,
};

/// The length of a UUID. Unrecognised parts up to this length may be ids.
pub(super) const MAX_ID_BYTES: usize = 16;

/// The shortest message: a correlation id and an error code.
const MIN_MESSAGE_BYTES: usize = 6;

/// Limits on the work for one paste. Each pass finds one more notation among adjacent lines.
const MAX_PASSES: usize = 8;
const MAX_LEFTOVERS: usize = 1024;

/// The number of line ranges that a note lists.
const MAX_LISTED_RANGES: usize = 8;

/// Why bytes are not decoded.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum SkipReason {
    Unreadable,
    OutsideConversation,
    Unrecognised,
    Repeated,
    TooMany,
}

impl SkipReason {
    fn text(self) -> &'static str {
        match self {
            SkipReason::Unreadable => {
                "they are not valid in any notation; decode them alone to see why"
            }
            SkipReason::OutsideConversation => {
                "they are not part of the traffic; decode them alone"
            }
            SkipReason::Unrecognised => "they are short and not recognised as Kafka",
            SkipReason::Repeated => "they repeat bytes that are decoded",
            SkipReason::TooMany => "the paste changes its notation too often",
        }
    }
}

/// A part that was found in the remaining lines.
struct Leftover {
    part: Part,
    warnings: Vec<ParseWarning>,
    doubts: Vec<TextDoubt>,
    /// False if only decoding can tell it from the numbers in a log line.
    is_written_like_bytes: bool,
}

/// Adds the parts in the `lines` that `paste` does not cover, or notes that name them.
pub(super) fn add_leftovers(
    catalogue: &'static Catalogue,
    options: PasteOptions,
    mut lines: Lines,
    paste: &mut Interpretations,
) {
    let parsed = &mut paste.best.parsed;
    lines.remove_parts(&parsed.parts);
    remove_repeating_comments(&mut lines, &parsed.parts);
    let mut search = Search { catalogue, options, lines, skipped: BTreeMap::new() };
    let leftovers = search.find_all();
    let accepted = search.select(&parsed.parts, leftovers);
    if !accepted.is_empty() {
        for leftover in accepted {
            parsed.parts.push(leftover.part);
            parsed.warnings.extend(leftover.warnings);
            parsed.doubts.extend(leftover.doubts);
        }
        parsed.parts.sort_by_key(first_place);
        join_pieces(catalogue, options, parsed);
        // An alternative for some of the lines is not one for the paste.
        paste.alternatives.clear();
    }
    // The other lines of a conversation hold handshakes and headers, and its parser reports those.
    let is_conversation = is_conversation(&parsed.parts);
    for (reason, mut ranges) in search.skipped {
        if is_conversation && reason != SkipReason::OutsideConversation {
            continue;
        }
        parsed.has_skipped_bytes |= reason != SkipReason::Repeated;
        ranges.sort_by_key(|range| *range.start());
        let line = ranges.first().map_or(1, |range| *range.start());
        let text = format!("skipped the bytes in {}: {}", line_list(ranges), reason.text());
        parsed.warnings.push(ParseWarning { place: LineColumn { line, column: 1 }, text });
    }
}

/// Removes the comments above or within a part that repeat some of its fields. Joined together, they
/// could pass for another message.
fn remove_repeating_comments(lines: &mut Lines, parts: &[Part]) {
    let comments = parts.iter().flat_map(|part| part.notes.iter().map(move |note| (part, note)));
    let headings = comments.filter(|(_, note)| note.at == note.end);
    for (part, heading) in headings.take(MAX_LEFTOVERS) {
        let line = heading.place.line as usize - 1..heading.place.line as usize;
        let repeats = |field: &Part| memmem::find(&part.bytes, &field.bytes).is_some();
        if lines.read(line.clone()).best().is_some_and(|found| found.parts.iter().all(repeats)) {
            lines.remove(line);
        }
    }
}

struct Search {
    catalogue: &'static Catalogue,
    options: PasteOptions,
    /// The lines that have not been read yet.
    lines: Lines,
    skipped: BTreeMap<SkipReason, Vec<RangeInclusive<u32>>>,
}

impl Search {
    fn find_all(&mut self) -> Vec<Leftover> {
        let mut leftovers = Vec::new();
        for _ in 0..MAX_PASSES {
            let n_known = leftovers.len();
            for run in self.lines.remaining() {
                if leftovers.len() < MAX_LEFTOVERS {
                    leftovers.extend(self.find_in(run));
                }
            }
            self.lines.remove_parts(leftovers.iter().skip(n_known).map(|found| &found.part));
        }
        for excerpt in self.lines.excerpts(self.lines.all()) {
            self.skip_lines(SkipReason::TooMany, excerpt);
        }
        leftovers
    }

    /// The most certain parts in `run`: frames, else its excerpts, else what starts like a message.
    fn find_in(&mut self, run: Range<usize>) -> Vec<Leftover> {
        let mut candidates =
            parse_outcome(self.catalogue, self.lines.read(run.clone())).unwrap_or_default();
        settle_trailing_text(self.catalogue, self.options, &mut candidates);
        let first_with = |is_wanted: fn(&[u8]) -> bool, is_written_like_bytes| {
            let is_wanted = |bytes: &[u8]| bytes.len() >= MIN_MESSAGE_BYTES && is_wanted(bytes);
            let mut found = candidates
                .iter()
                .map(|parsed| leftovers_of(parsed, is_wanted, is_written_like_bytes));
            found.find(|found| !found.is_empty())
        };
        if let Some(frames) = first_with(is_size_prefixed, true) {
            return frames;
        }
        let excerpts = self.lines.excerpts(run.clone());
        if !excerpts.is_empty() {
            return excerpts.into_iter().flat_map(|excerpt| self.read(excerpt)).collect();
        }
        // Sizes, API keys, versions and offsets all start with a zero.
        first_with(|bytes| bytes.starts_with(&[0]), false).unwrap_or_else(|| {
            self.lines.remove(run);
            Vec::new()
        })
    }

    fn read(&mut self, excerpt: Range<usize>) -> Vec<Leftover> {
        let candidates = parse_outcome(self.catalogue, self.lines.read(excerpt.clone()));
        match candidates.and_then(|found| interpret(self.catalogue, found, self.options)) {
            Ok(paste) if !paste.best.parsed.parts.is_empty() => {
                return leftovers_of(&paste.best.parsed, |_| true, true);
            }
            // Packets without a payload, or a log line.
            Ok(_) | Err(PasteError::LogNumbers(_)) => self.lines.remove(excerpt),
            Err(_) => self.skip_lines(SkipReason::Unreadable, excerpt),
        }
        Vec::new()
    }

    /// The `leftovers` that are to be decoded among `known`. A response needs its request for that.
    fn select(&mut self, known: &[Part], mut leftovers: Vec<Leftover>) -> Vec<Leftover> {
        leftovers.sort_by_key(|found| first_place(&found.part));
        leftovers.retain(|Leftover { part, is_written_like_bytes, .. }| {
            // Ascending numbers are the ruler of a dump or a list of partitions.
            if part.bytes.len() < MIN_MESSAGE_BYTES || part.bytes.is_sorted_by(|a, b| a < b) {
                return false;
            }
            let original =
                known.iter().find(|other| memmem::find(&other.bytes, &part.bytes).is_some());
            // The text around a grid is expected to quote it.
            if *is_written_like_bytes && original.is_some_and(|it| it.heading.is_none()) {
                self.skip(SkipReason::Repeated, line_range(part));
            }
            original.is_none()
        });
        if leftovers.is_empty() {
            return leftovers;
        }
        let mut parts: Vec<Part> =
            known.iter().chain(leftovers.iter().map(|found| &found.part)).cloned().collect();
        parts.sort_by_key(first_place);
        let trials = try_parts(self.catalogue, self.options, &parts);
        let trials: BTreeMap<_, _> = parts.iter().map(first_place).zip(trials).collect();
        // The lines around a payload have the headers of its packet.
        let has_packets = is_conversation(&parts);
        let is_conversation = is_conversation(known);
        leftovers.retain(|Leftover { part, is_written_like_bytes, .. }| {
            let trial = trials.get(&first_place(part));
            let is_recognised = trial.is_some_and(|trial| {
                // Almost any numbers that start with a zero are some malformed message.
                trial.fit == Fit::Sound || trial.is_recognised() && *is_written_like_bytes
            });
            let reason = match (is_recognised, is_written_like_bytes) {
                (true, _) if is_conversation => SkipReason::OutsideConversation,
                (true, _) => return true,
                (false, true) if part.bytes.len() > MAX_ID_BYTES && !has_packets => {
                    return true;
                }
                (false, true) => SkipReason::Unrecognised,
                (false, false) => return false,
            };
            self.skip(reason, line_range(part));
            false
        });
        leftovers
    }

    fn skip_lines(&mut self, reason: SkipReason, indexes: Range<usize>) {
        self.skip(reason, indexes.start as u32 + 1..=indexes.end as u32);
        self.lines.remove(indexes);
    }

    fn skip(&mut self, reason: SkipReason, lines: RangeInclusive<u32>) {
        self.skipped.entry(reason).or_default().push(lines);
    }
}

/// The wanted parts of `parsed`, each with the warnings about its lines.
fn leftovers_of(
    parsed: &ParsedBytes,
    is_wanted: impl Fn(&[u8]) -> bool,
    is_written_like_bytes: bool,
) -> Vec<Leftover> {
    let wanted = parsed.parts.iter().filter(|part| is_wanted(&part.bytes));
    let leftovers = wanted.take(MAX_LEFTOVERS).map(|part| {
        let lines = line_range(part);
        let warnings = parsed.warnings.iter().filter(|warning| lines.contains(&warning.place.line));
        let is_about_part =
            |doubt: &TextDoubt| doubt.place().is_none_or(|place| lines.contains(&place.line));
        Leftover {
            part: part.clone(),
            warnings: warnings.cloned().collect(),
            doubts: parsed.doubts.iter().copied().filter(is_about_part).collect(),
            is_written_like_bytes,
        }
    });
    leftovers.collect()
}

/// Whether `parts` come from packets or a trace of connections.
pub(super) fn is_conversation(parts: &[Part]) -> bool {
    parts.iter().any(|part| part.way.is_some())
}

fn first_place(part: &Part) -> Option<LineColumn> {
    part.places.first().copied()
}

/// The first to the last line of `part`.
pub(super) fn line_range(part: &Part) -> RangeInclusive<u32> {
    let lines = || part.places.iter().map(|place| place.line);
    lines().min().unwrap_or(1)..=lines().max().unwrap_or(1)
}

/// Formats ascending ranges as `line 2` or `lines 2-3, 5`.
pub(super) fn line_list(lines: impl IntoIterator<Item = RangeInclusive<u32>>) -> String {
    let mut ranges: Vec<(u32, u32)> = Vec::new();
    for (first, last) in lines.into_iter().map(RangeInclusive::into_inner) {
        match ranges.last_mut() {
            Some((_, end)) if first <= *end + 1 => *end = last.max(*end),
            _ => ranges.push((first, last)),
        }
    }
    let listed = ranges.iter().take(MAX_LISTED_RANGES);
    let listed =
        listed.map(
            |(first, last)| {
                if first == last { first.to_string() } else { format!("{first}-{last}") }
            },
        );
    let mut list = listed.collect::<Vec<_>>().join(", ");
    if ranges.len() > MAX_LISTED_RANGES {
        list += &format!(" and {} more ranges", ranges.len() - MAX_LISTED_RANGES);
    }
    match ranges.as_slice() {
        [(first, last)] if first == last => format!("line {list}"),
        _ => format!("lines {list}"),
    }
}
