//! Ranks the notations of an ambiguous paste by the scores of the items that their bytes yield. Ties
//! keep the parser's order, which reflects how closely the text resembles each notation.

use std::cmp::Reverse;

use super::{
    doubt::TextDoubt,
    trial::{Fit, item_fit},
};
use crate::message::annotate::{decode_message, decode_plan};
use crate::message::tree::{Builder, Tree};
use crate::protocol::decode::{DecodeAs, log, split_messages};
use crate::protocol::event::Severity;
use crate::protocol::schema::Catalogue;
use crate::text::hextext::{Candidate, Family, LineColumn, ParseWarning, Part, are_frames};
use crate::text::paste::{
    decoding::{frame::FrameDecoder, parts::PartDecoder, stated_request::decode_stated_requests},
    error::PasteError,
    identify::raw_evidence::is_size_prefixed,
    item::{ItemKind, NoteKind, PasteItem, PasteNote, PasteVisitor, SourceMap},
    labels::AROUND_BATCHES,
    options::{DecodeMode, PasteOptions, Purpose},
    saved::Saved,
};

/// The bytes obtained by parsing the input in one notation.
#[derive(Debug)]
pub(crate) struct ParsedBytes {
    /// The name of the notation, such as `hexdump -C`.
    pub notation: &'static str,
    /// `None` for raw bytes.
    pub family: Option<Family>,
    /// Whether the bytes are one column of a table, or named fields.
    pub is_table: bool,
    /// Why the text matches the notation, as a short phrase.
    pub evidence: String,
    pub(crate) parts: Vec<Part>,
    /// What the file says about each part, if the input is saved pastes.
    pub saved: Vec<Saved>,
    pub warnings: Vec<ParseWarning>,
    /// Whether a warning names lines whose bytes are in no part.
    pub has_skipped_bytes: bool,
    /// Why the text may stand for other bytes, which keep or drop more of it.
    pub doubts: Vec<TextDoubt>,
}

/// One interpretation of a paste, with the result of decoding it on trial.
#[derive(Debug)]
pub(crate) struct RankedInterpretation {
    pub parsed: ParsedBytes,
    /// Always [`Fit::Sound`] for a sole interpretation, which is not measured.
    pub fit: Fit,
    /// The first decoding error; `None` if the fit is exact.
    pub first_error: Option<String>,
    /// The lowest score of a convincing item that does not decode exactly; otherwise 0.
    score: i32,
    /// Index in the parser's order.
    parser_rank: usize,
}

impl RankedInterpretation {
    /// Whether every byte decodes.
    pub(crate) fn is_exact(&self) -> bool {
        self.fit == Fit::Sound
    }

    /// Describes this interpretation as an alternative to `best`. Returns `None` if only `best`
    /// decodes exactly, since the choice is then clear.
    pub(crate) fn alternative_note(&self, best: &RankedInterpretation) -> Option<PasteNote> {
        if best.is_exact() && !self.is_exact() {
            return None;
        }
        let (used, other) = (&best.parsed, &self.parsed);
        let mut text = format!("read as {} ({})", used.notation, used.evidence);
        if self.parser_rank < best.parser_rank {
            text += &format!(
                " because the resulting bytes {}; the text looks more like {} ({})",
                best.fit.verdict(),
                other.notation,
                other.evidence
            );
        } else {
            text += &format!("; it could also be {} ({})", other.notation, other.evidence);
        }
        match &self.first_error {
            Some(error) => text += &format!(", but then decoding fails {error}"),
            None => text += ", and those bytes decode equally well",
        }
        Some(PasteNote { kind: NoteKind::Alternative, position: None, text })
    }
}

/// Sorts `candidates` by fit, best first.
pub(crate) fn rank(
    catalogue: &'static Catalogue,
    mode: DecodeMode,
    candidates: Vec<ParsedBytes>,
) -> Vec<RankedInterpretation> {
    let is_ambiguous = candidates.len() > 1;
    let mut ranked = Vec::with_capacity(candidates.len());
    for (parser_rank, parsed) in candidates.into_iter().enumerate() {
        let (fit, first_error, score) = match mode {
            _ if !is_ambiguous => (Fit::Sound, None, 0),
            DecodeMode::Auto | DecodeMode::Api(_) => {
                let worst = WorstItem::of(catalogue, &parsed.parts);
                (worst.fit, worst.first_error, worst.score.unwrap_or(0))
            }
            _ => {
                let find_error = |bytes: &[u8]| trial_decode(catalogue, mode, bytes);
                let (fit, first_error) = measure_fit(catalogue, &parsed.parts, false, find_error);
                (fit, first_error, 0)
            }
        };
        ranked.push(RankedInterpretation { parsed, fit, first_error, score, parser_rank });
    }
    ranked.sort_by_key(|it| Reverse((it.fit, it.score)));
    weigh_doubtful_pieces(&mut ranked);
    ranked
}

/// Compares the interpretations that differ only in the pieces of text that they drop. If keeping
/// them is valid, dropping them is no alternative. Otherwise the bytes are in doubt, unless they match
/// their size prefixes.
fn weigh_doubtful_pieces(ranked: &mut Vec<RankedInterpretation>) {
    let exact = Vec::from_iter(ranked.iter().filter(|it| it.is_exact()));
    let is_outdone = |it: &RankedInterpretation| {
        it.is_exact() && exact.iter().any(|other| other.parsed.extends(&it.parsed))
    };
    let mut are_outdone = Vec::from_iter(ranked.iter().map(is_outdone)).into_iter();
    ranked.retain(|_| are_outdone.next() == Some(false));
    if let Some((best, others)) = ranked.split_first_mut() {
        let is_rival = |other: &RankedInterpretation| {
            other.fit == best.fit
                && (other.parsed.extends(&best.parsed) || best.parsed.extends(&other.parsed))
        };
        if !best.parsed.are_frames() && others.iter().any(is_rival) {
            best.parsed.doubts.push(TextDoubt::RivalNotation);
        }
    }
}

impl From<Candidate> for ParsedBytes {
    fn from(candidate: Candidate) -> ParsedBytes {
        ParsedBytes {
            is_table: candidate.is_table,
            notation: candidate.notation,
            family: Some(candidate.family),
            evidence: candidate.evidence,
            parts: candidate.parts,
            saved: Vec::new(),
            warnings: candidate.warnings,
            has_skipped_bytes: false,
            doubts: Vec::new(),
        }
    }
}

impl ParsedBytes {
    pub(crate) fn is_doubtful(&self) -> bool {
        !self.doubts.is_empty()
    }

    /// Each part, with what a file of saved pastes says about it.
    pub(crate) fn saved_parts(&self) -> impl Iterator<Item = (&Part, Option<&Saved>)> {
        self.parts.iter().enumerate().map(|(idx, part)| (part, self.saved.get(idx)))
    }

    pub(crate) fn has_comments(&self) -> bool {
        self.parts.iter().any(|part| !part.comments.is_empty())
            || self.saved.iter().any(|saved| !saved.inner_comments.is_empty())
    }

    /// Whether any bytes are the spaces that replaced a prompt.
    pub(crate) fn has_blanked_bytes(&self) -> bool {
        self.doubts.iter().any(|doubt| matches!(doubt, TextDoubt::BlankedPrompt(_)))
    }

    /// Whether each part matches its size prefixes.
    pub(super) fn are_frames(&self) -> bool {
        self.parts.iter().all(|part| is_size_prefixed(&part.bytes) || are_frames(&part.bytes))
    }

    /// Whether it has every byte of `other`, from the same place in the text, and more.
    pub(super) fn extends(&self, other: &ParsedBytes) -> bool {
        fn placed(part: &Part) -> impl Iterator<Item = (&LineColumn, &u8)> {
            part.places.iter().zip(&part.bytes)
        }
        let mut own = self.parts.iter().flat_map(placed);
        let len =
            |parsed: &ParsedBytes| parsed.parts.iter().map(|it| it.bytes.len()).sum::<usize>();
        len(self) > len(other)
            && other.parts.iter().flat_map(placed).all(|it| own.any(|own| own == it))
    }
}

/// The worst result among the items of one notation.
struct WorstItem {
    fit: Fit,
    score: Option<i32>,
    first_error: Option<String>,
}

impl WorstItem {
    fn of(catalogue: &'static Catalogue, parts: &[Part]) -> WorstItem {
        let mut worst = WorstItem { fit: Fit::Sound, score: None, first_error: None };
        let mut decoder = PartDecoder::new(catalogue, PasteOptions::default(), &mut worst);
        if let Err(error) = parts.iter().try_for_each(|part| decoder.decode(part)) {
            worst.fit = Fit::Nothing;
            worst.first_error = Some(format!("at byte 0: {error}"));
        }
        worst
    }
}

impl PasteVisitor for WorstItem {
    type Error = PasteError;

    fn item(&mut self, item: PasteItem) -> Result<(), PasteError> {
        if matches!(item.kind, ItemKind::Content(AROUND_BATCHES)) {
            self.fit = self.fit.min(Fit::Partly);
            self.score = Some(0);
            self.first_error.get_or_insert_with(|| "outside the record batches".to_owned());
        }
        // Any other item without a verdict needed no ranking, or follows a gap.
        if item.verdict.is_none() {
            return Ok(());
        }
        let (mut fit, score) = item_fit(&item);
        // The errors of a batch leave its message sound, but these batches have no message.
        if matches!(item.kind, ItemKind::Records) && item.tree.needs_diagnosis() {
            fit = fit.min(Fit::Partly);
        }
        let error = match fit {
            Fit::Nothing => "at byte 0: not recognised as Kafka".to_owned(),
            Fit::Partly => first_error(&item.tree)
                .unwrap_or_else(|| "at byte 0: the type is uncertain".to_owned()),
            Fit::Sound => return Ok(()),
        };
        self.fit = self.fit.min(fit);
        self.score = Some(self.score.map_or(score, |worst| worst.min(score)));
        self.first_error.get_or_insert(error);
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

/// Returns the worst fit among `parts` and the first error.
///
/// `find_error` decodes one part as the expected type. With `accepts_any_type`, parts that fail
/// still fit if they are identified as something else.
pub(crate) fn measure_fit(
    catalogue: &'static Catalogue,
    parts: &[Part],
    accepts_any_type: bool,
    find_error: impl Fn(&[u8]) -> Option<String>,
) -> (Fit, Option<String>) {
    let mut worst = Fit::Sound;
    let mut first_error = None;
    for part in parts {
        if let Some(error) = find_error(&part.bytes) {
            worst =
                worst.min(if is_size_prefixed(&part.bytes) { Fit::Partly } else { Fit::Nothing });
            first_error.get_or_insert(error);
        }
    }
    if accepts_any_type && worst != Fit::Sound {
        worst = worst.max(WorstItem::of(catalogue, parts).fit);
    }
    (worst, first_error.filter(|_| worst != Fit::Sound))
}

/// Decodes `bytes` in `mode` and returns the first error.
fn trial_decode(catalogue: &'static Catalogue, mode: DecodeMode, bytes: &[u8]) -> Option<String> {
    match mode {
        DecodeMode::Auto | DecodeMode::Api(_) => {
            first_message_error(catalogue, DecodeAs::Requests, bytes)
        }
        DecodeMode::Messages(claim) => first_message_error(catalogue, claim, bytes),
        DecodeMode::Request { api, version } => {
            let source = SourceMap::default();
            let frames = FrameDecoder::new(catalogue);
            let items =
                decode_stated_requests(frames, (api, version), Purpose::Trial, bytes, &source);
            items.iter().find_map(|item| first_error(&item.tree))
        }
        DecodeMode::Records => first_error(&Builder::build(bytes.to_vec(), log).0),
        DecodeMode::Structure { plan, lead, .. } => first_error(&decode_plan(plan, lead, bytes)),
        DecodeMode::Content(_) => None,
    }
}

/// Decodes `bytes` as messages of the given type and returns the first error.
pub(crate) fn first_message_error(
    catalogue: &'static Catalogue,
    claim: DecodeAs,
    bytes: &[u8],
) -> Option<String> {
    split_messages(catalogue, claim, bytes).into_iter().find_map(|piece| {
        let frame = bytes.get(piece.range).unwrap_or_default();
        first_error(&decode_message(catalogue, claim, piece.framing, frame).0)
    })
}

/// Formats the first error in `tree` with its byte offset.
pub(crate) fn first_error(tree: &Tree) -> Option<String> {
    let mut problems = tree.problems().iter().map(|found| &found.problem);
    let error = problems.find(|problem| problem.severity == Severity::Error)?;
    Some(format!("at byte {}: {}", error.span.at, error.message))
}
