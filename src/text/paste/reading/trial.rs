//! Decodes parts on trial, to see how convincingly each is Kafka.

use std::cell::Cell;

use crate::message::tree::{NodeId, Tree};
use crate::protocol::decode::Requests;
use crate::protocol::event::{Code, Severity};
use crate::protocol::schema::Catalogue;
use crate::protocol::wire::BufferId;
use crate::text::hextext::Part;
use crate::text::paste::{
    decoding::parts::PartDecoder,
    earlier::EarlierRequest,
    error::PasteError,
    identify::evidence::CONVINCING,
    item::{PasteItem, PasteNote, PasteVisitor},
    options::{PasteOptions, Purpose},
};

/// The score of an item that needed no ranking.
const UNRANKED_SCORE: i32 = 2 * CONVINCING as i32;

/// How well the bytes of an interpretation decode, from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fit {
    /// The bytes resemble nothing known.
    Nothing,
    /// The size prefix is correct, or the bytes resemble a request or a standalone structure.
    Partly,
    /// Every byte decodes as part of a message or structure.
    Sound,
}

impl Fit {
    /// The value of `fit` in the JSON output.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Fit::Nothing => "none",
            Fit::Partly => "partly",
            Fit::Sound => "exact",
        }
    }

    /// A phrase that completes "the bytes …".
    pub(crate) fn verdict(self) -> &'static str {
        match self {
            Fit::Nothing => "do not form a message",
            Fit::Partly => "look like messages",
            Fit::Sound => "decode exactly",
        }
    }
}

/// How the items of one part decode.
#[derive(Clone, Copy, Debug)]
pub(super) struct Trial {
    /// The fit of the worst item.
    pub fit: Fit,
    /// The total score of the recognised items; 0 if there is none.
    pub score: i32,
    /// Whether every item is a request or response.
    pub are_messages: bool,
    /// The number of errors, also in records, and of items that are cut short or not decoded.
    pub n_faults: usize,
    /// Whether the type of any item is inferred from its fit.
    pub has_inferred: bool,
    /// Whether the last bytes of the last item have a warning.
    pub ends_in_warning: bool,
}

impl Trial {
    pub(super) const EMPTY: Trial = Trial {
        fit: Fit::Sound,
        score: 0,
        are_messages: true,
        n_faults: 0,
        has_inferred: false,
        ends_in_warning: false,
    };

    /// The result for the items of both.
    pub(super) fn and(self, other: Trial) -> Trial {
        Trial {
            fit: self.fit.min(other.fit),
            score: self.score + other.score,
            are_messages: self.are_messages && other.are_messages,
            n_faults: self.n_faults + other.n_faults,
            has_inferred: self.has_inferred || other.has_inferred,
            ends_in_warning: other.ends_in_warning,
        }
    }

    /// Whether any item is recognised.
    pub(super) fn is_recognised(self) -> bool {
        self.score > 0
    }
}

/// Returns one result for each of `parts`. Responses are matched with earlier requests.
pub(super) fn try_parts(
    catalogue: &'static Catalogue,
    options: PasteOptions,
    parts: &[Part],
) -> Vec<Trial> {
    let current = Cell::new(Trial::EMPTY);
    let mut tally = Tally(&current);
    let mut decoder = PartDecoder::new(catalogue, options, &mut tally);
    let trials = parts.iter().map(|part| {
        let decoded = decoder.decode(part);
        let trial = current.replace(Trial::EMPTY);
        let fit = decoded.map_or(Fit::Nothing, |()| trial.fit);
        Trial { fit, ..trial }
    });
    trials.collect()
}

/// Whether `part` decodes without a fault, as a type that is not inferred.
pub(super) fn is_valid(catalogue: &'static Catalogue, options: PasteOptions, part: Part) -> bool {
    let trials = try_parts(catalogue, options, &[part]);
    trials.iter().all(|trial| trial.fit == Fit::Sound && trial.n_faults == 0 && !trial.has_inferred)
}

/// `part` with the size of the rest in its first four bytes.
pub(super) fn with_right_size(part: &Part) -> Part {
    let mut part = part.clone();
    if let Some((size, content)) = part.bytes.split_first_chunk_mut() {
        *size = (content.len() as u32).to_be_bytes();
    }
    part
}

/// The requests in `parts`, after all responses have been matched with them.
pub(crate) fn try_pairing(
    catalogue: &'static Catalogue,
    options: PasteOptions,
    earlier: &[EarlierRequest],
    parts: &[Part],
) -> Requests {
    let ignored = Cell::new(Trial::EMPTY);
    let mut tally = Tally(&ignored);
    let mut decoder = PartDecoder::new(catalogue, options, &mut tally).after(earlier);
    // An error also ends the decode that looks ahead.
    let _ = parts.iter().try_for_each(|part| decoder.decode(part));
    decoder.into_requests()
}

/// How well `item` decodes, and its score.
pub(super) fn item_fit(item: &PasteItem) -> (Fit, i32) {
    // A settled type counts as convincing, whatever its values.
    let chosen = item.verdict.as_ref().map(|verdict| verdict.chosen.as_ref());
    let score =
        chosen.map_or(UNRANKED_SCORE, |it| it.map_or(0, |it| it.score.max(CONVINCING as i32)));
    // A few bytes can match a layout by chance, so that is only a partial fit.
    let is_weak = item.is_inferred && (score as f32) < 1.5 * CONVINCING;
    let fit = match item.is_decoded {
        false => Fit::Nothing,
        true if is_weak || item.tree.has_errors() => Fit::Partly,
        true => Fit::Sound,
    };
    (fit, score)
}

fn n_faults(item: &PasteItem) -> usize {
    let faults = item.tree.problems().iter().filter(|found| match found.problem.code {
        // A partial batch is only a note where it is legal, at the end of a fetch.
        Code::PartialBatch => found.problem.severity > Severity::Note,
        _ => found.problem.severity == Severity::Error,
    });
    faults.count().max(usize::from(!item.is_decoded || item.tree.needs_diagnosis()))
}

fn ends_in_warning(tree: &Tree) -> bool {
    let last = tree.span(NodeId::ROOT).end().saturating_sub(1);
    let mut problems = tree.problems().iter().map(|found| &found.problem);
    problems.any(|it| it.severity == Severity::Warning && it.span.contains(BufferId::FRAME, last))
}

struct Tally<'a>(&'a Cell<Trial>);

impl PasteVisitor for Tally<'_> {
    type Error = PasteError;

    fn item(&mut self, item: PasteItem) -> Result<(), PasteError> {
        let (fit, score) = item_fit(&item);
        // Another protocol is not decoded, but is recognised.
        let is_recognised = item.is_decoded || item.verdict.is_some();
        self.0.set(self.0.get().and(Trial {
            fit,
            score: if is_recognised { score } else { 0 },
            are_messages: item.header().is_some(),
            n_faults: n_faults(&item),
            has_inferred: item.is_inferred,
            ends_in_warning: ends_in_warning(&item.tree),
        }));
        Ok(())
    }

    fn note(&mut self, _: PasteNote) {}

    fn wants_notes(&self) -> bool {
        false
    }

    fn purpose(&self) -> Purpose {
        Purpose::Trial
    }
}
