//! Ranks the interpretations of an ambiguous paste by how well their bytes decode. Ties keep the
//! parser's order, which reflects how closely the text resembles each notation.

use std::cmp::Reverse;

use super::{
    item::{NoteKind, PasteNote, SourceMap},
    options::DecodeMode,
    recognise::{
        is_likely_structure, is_record_data, is_sasl_token, is_size_prefixed, starts_like_request,
    },
    stated_request::decode_stated_requests,
};
use crate::{
    annotate::{decode_message, decode_plan},
    decode::{DecodeAs, Identification, PasteCorrelator, log, split_messages},
    event::Severity,
    hextext::{ParseWarning, Part},
    schema::Catalogue,
    tree::{Builder, Tree},
};

/// The bytes obtained by parsing the input in one notation.
#[derive(Debug)]
pub(crate) struct ParsedBytes {
    /// The name of the notation, such as `hexdump -C`.
    pub notation: &'static str,
    /// Why the text matches the notation, as a short phrase.
    pub evidence: String,
    pub parts: Vec<Part>,
    pub warnings: Vec<ParseWarning>,
}

/// One interpretation of a paste, with the result of decoding it on trial.
#[derive(Debug)]
pub(crate) struct RankedInterpretation {
    pub parsed: ParsedBytes,
    /// Always [`Fit::Sound`] for a sole interpretation, which is not measured.
    pub fit: Fit,
    /// The first decoding error; `None` if the fit is exact.
    pub first_error: Option<String>,
    /// Index in the parser's order.
    parser_rank: usize,
}

/// How well the bytes of an interpretation decode, from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fit {
    /// The bytes resemble nothing known.
    Nothing,
    /// The size prefix is correct, or the bytes resemble a request or a standalone structure.
    Partly,
    /// Every byte decodes as part of a message or structure.
    Sound,
}

impl Fit {
    /// The value of `fit` in the JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Fit::Nothing => "none",
            Fit::Partly => "partly",
            Fit::Sound => "exact",
        }
    }

    /// A phrase that completes "the bytes …".
    pub fn verdict(self) -> &'static str {
        match self {
            Fit::Nothing => "do not form a message",
            Fit::Partly => "look like messages",
            Fit::Sound => "decode exactly",
        }
    }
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
        Some(PasteNote {
            kind: NoteKind::Alternative,
            position: None,
            text,
        })
    }
}

/// Sorts `candidates` by fit, best first.
pub(super) fn rank(
    catalogue: &'static Catalogue,
    mode: DecodeMode,
    candidates: Vec<ParsedBytes>,
) -> Vec<RankedInterpretation> {
    let is_ambiguous = candidates.len() > 1;
    let accepts_any_type = matches!(mode, DecodeMode::Auto);
    let mut ranked = Vec::with_capacity(candidates.len());
    for (parser_rank, parsed) in candidates.into_iter().enumerate() {
        let (fit, first_error) = match is_ambiguous {
            true => measure_fit(catalogue, &parsed.parts, accepts_any_type, |bytes| {
                trial_decode(catalogue, mode, bytes)
            }),
            false => (Fit::Sound, None),
        };
        ranked.push(RankedInterpretation {
            parsed,
            fit,
            first_error,
            parser_rank,
        });
    }
    ranked.sort_by_key(|interpretation| Reverse(interpretation.fit));
    ranked
}

/// Returns the worst fit among `parts` and the first error.
///
/// `find_error` decodes one part as the expected type. With `accepts_any_type`, a part that fails
/// still fits if it is a response, a SASL token or record data.
pub fn measure_fit(
    catalogue: &'static Catalogue,
    parts: &[Part],
    accepts_any_type: bool,
    find_error: impl Fn(&[u8]) -> Option<String>,
) -> (Fit, Option<String>) {
    let mut correlator = PasteCorrelator::new(catalogue);
    let mut worst = Fit::Sound;
    let mut first_error = None;
    for part in parts {
        let bytes = part.bytes.as_slice();
        correlator.set_endpoints(part.way);
        let error = find_error(bytes);
        if error.is_none() || accepts_any_type && is_other_known_type(&mut correlator, bytes) {
            continue;
        }
        // A few bytes can match a structure by chance, so that is only a partial fit.
        let is_similar = is_size_prefixed(bytes)
            || accepts_any_type
                && (starts_like_request(catalogue, bytes) || is_likely_structure(catalogue, bytes));
        worst = worst.min(if is_similar {
            Fit::Partly
        } else {
            Fit::Nothing
        });
        first_error = first_error.or(error);
    }
    (worst, first_error)
}

/// Whether `bytes` contain a response, or are a SASL token or record data.
fn is_other_known_type(correlator: &mut PasteCorrelator, bytes: &[u8]) -> bool {
    let frames = correlator.identify(bytes);
    frames
        .iter()
        .any(|frame| frame.known != Identification::Header)
        || is_sasl_token(bytes)
        || is_record_data(bytes)
}

/// Decodes `bytes` in `mode` and returns the first error.
fn trial_decode(catalogue: &'static Catalogue, mode: DecodeMode, bytes: &[u8]) -> Option<String> {
    match mode {
        DecodeMode::Auto => first_message_error(catalogue, DecodeAs::Requests, bytes),
        DecodeMode::Messages(claim) => first_message_error(catalogue, claim, bytes),
        DecodeMode::Request { api, version } => {
            let source = SourceMap::new(Vec::new());
            let items = decode_stated_requests(catalogue, (api, version), bytes, &source);
            items.iter().find_map(|item| first_error(&item.tree))
        }
        DecodeMode::Records => first_error(&Builder::build(bytes.to_vec(), log).0),
        DecodeMode::Structure { plan, lead, .. } => first_error(&decode_plan(plan, lead, bytes)),
        DecodeMode::Content(_) => None,
    }
}

/// Decodes `bytes` as messages of the given type and returns the first error.
pub fn first_message_error(
    catalogue: &'static Catalogue,
    claim: DecodeAs,
    bytes: &[u8],
) -> Option<String> {
    split_messages(catalogue, claim, bytes)
        .into_iter()
        .find_map(|piece| {
            let frame = bytes.get(piece.range).unwrap_or_default();
            first_error(&decode_message(catalogue, claim, piece.framing, frame).0)
        })
}

/// Formats the first error in `tree` with its byte offset.
pub fn first_error(tree: &Tree) -> Option<String> {
    let mut problems = tree.problems().iter().map(|found| &found.problem);
    let error = problems.find(|problem| problem.severity == Severity::Error)?;
    Some(format!("at byte {}: {}", error.span.at, error.message))
}
