//! Parses the input into ranked interpretations, which can then be decoded one at a time.

use super::{
    error::PasteError,
    item::{PasteNote, PasteVisitor},
    join::join_pieces,
    log_numbers,
    options::PasteOptions,
    parts::PartDecoder,
    prepare::{capture_format, prepare},
    rank::{ParsedBytes, RankedInterpretation, rank},
    surroundings::ignore_surroundings,
};
use crate::protocol::payload::Token;
use crate::protocol::schema::Catalogue;
use crate::source::hextext::{self, Gap, ParseOutcome, Part};
use crate::traffic::capture::{Format, broker_text_file};

/// A parsed paste: every plausible interpretation of the input as bytes, best first.
#[derive(Debug)]
pub(crate) struct Paste {
    catalogue: &'static Catalogue,
    options: PasteOptions,
    pub best: RankedInterpretation,
    pub alternatives: Vec<RankedInterpretation>,
}

impl Paste {
    /// Parses `input`, which is text in any supported notation or raw bytes.
    pub(crate) fn parse(
        catalogue: &'static Catalogue,
        input: &[u8],
        options: PasteOptions,
    ) -> Result<Paste, PasteError> {
        let whole = parse_bytes(catalogue, input)
            .and_then(|candidates| Paste::from_candidates(catalogue, candidates, options));
        ignore_surroundings(catalogue, input, options, whole)
    }

    /// Takes `bytes` as they are, even if they look like text.
    pub(crate) fn from_bytes(
        catalogue: &'static Catalogue,
        bytes: &[u8],
        options: PasteOptions,
    ) -> Result<Paste, PasteError> {
        Paste::from_candidates(catalogue, vec![raw_bytes(bytes)], options)
    }

    pub(super) fn from_candidates(
        catalogue: &'static Catalogue,
        mut candidates: Vec<ParsedBytes>,
        options: PasteOptions,
    ) -> Result<Paste, PasteError> {
        for candidate in &mut candidates {
            candidate.warnings.extend(prepare(&mut candidate.parts));
            join_pieces(catalogue, options, candidate);
        }
        let mut ranked = rank(catalogue, options.mode, candidates).into_iter();
        Ok(Paste {
            catalogue,
            options,
            best: ranked.next().ok_or(PasteError::Empty)?,
            alternatives: ranked.collect(),
        })
    }

    /// Decodes the best interpretation. The alternatives worth mentioning are reported as notes.
    pub(crate) fn visit_best<V: PasteVisitor>(&self, visitor: &mut V) -> Result<(), V::Error> {
        report_source_notes(&self.best.parsed, visitor);
        for alternative in &self.alternatives {
            if let Some(note) = alternative.alternative_note(&self.best) {
                visitor.note(note);
            }
        }
        self.decode(&self.best, visitor)
    }

    /// Decodes one interpretation, without mentioning the others.
    pub(crate) fn visit<V: PasteVisitor>(
        &self,
        interpretation: &RankedInterpretation,
        visitor: &mut V,
    ) -> Result<(), V::Error> {
        report_source_notes(&interpretation.parsed, visitor);
        self.decode(interpretation, visitor)
    }

    fn decode<V: PasteVisitor>(
        &self,
        interpretation: &RankedInterpretation,
        visitor: &mut V,
    ) -> Result<(), V::Error> {
        let mut decoder = PartDecoder::new(self.catalogue, self.options, visitor);
        let mut parts = interpretation.parsed.parts.iter();
        parts.try_for_each(|part| decoder.decode(part))
    }
}

/// Converts the input to bytes in every notation that matches, likeliest notation first.
fn parse_bytes(
    catalogue: &'static Catalogue,
    input: &[u8],
) -> Result<Vec<ParsedBytes>, PasteError> {
    // Not an error yet: a structure without fields is encoded as zero bytes.
    if input.trim_ascii().is_empty() {
        return Ok(vec![raw_bytes(&[])]);
    }
    if let Some(description) = broker_text_file(input) {
        return Err(PasteError::BrokerText(description));
    }
    // SCRAM and OAUTHBEARER tokens are text themselves, and parts of them read as Base64.
    let token = input.trim_ascii_end();
    if Token::of(token).is_some_and(is_textual) {
        return Ok(vec![raw_bytes(token)]);
    }
    match hextext::read(input) {
        ParseOutcome::Binary(_) if Format::detect(input).is_some() => Err(PasteError::Capture),
        ParseOutcome::Binary(_) => Ok(vec![raw_bytes(input)]),
        outcome => parse_outcome(catalogue, outcome),
    }
}

/// The bytes that were found in text, or the reason why there are none.
pub(super) fn parse_outcome(
    catalogue: &'static Catalogue,
    outcome: ParseOutcome,
) -> Result<Vec<ParsedBytes>, PasteError> {
    match outcome {
        ParseOutcome::Binary(_) => Err(PasteError::Empty),
        ParseOutcome::Bytes(candidates) => {
            let likeliest = candidates.first();
            if let Some(format) = likeliest.and_then(|first| capture_format(&first.parts)) {
                return Err(PasteError::CaptureDump { format });
            }
            let parsed = candidates.into_iter().map(|candidate| ParsedBytes {
                notation: candidate.notation,
                family: Some(candidate.family),
                evidence: candidate.why,
                parts: candidate.parts,
                warnings: candidate.remarks,
            });
            Ok(parsed.collect())
        }
        ParseOutcome::Numbers(numbers) => Err(PasteError::LogNumbers(log_numbers::explain(
            catalogue, &numbers,
        ))),
        ParseOutcome::Refused(error) => Err(PasteError::Syntax(error)),
    }
}

/// Whether the token is text that no notation produces. `v=…` and `e=…` could be assignments.
fn is_textual(token: Token) -> bool {
    matches!(
        token,
        Token::ScramClientFirst
            | Token::ScramServerFirst
            | Token::ScramClientFinal
            | Token::Oauthbearer
    )
}

fn raw_bytes(bytes: &[u8]) -> ParsedBytes {
    let part = Part {
        bytes: bytes.to_vec(),
        ..Part::default()
    };
    ParsedBytes {
        notation: "raw bytes",
        family: None,
        evidence: "the input is not text".into(),
        parts: vec![part],
        warnings: Vec::new(),
    }
}

/// Reports the parser's warnings and every gap.
fn report_source_notes(parsed: &ParsedBytes, visitor: &mut impl PasteVisitor) {
    for warning in &parsed.warnings {
        visitor.note(PasteNote::source(warning.place, warning.text.clone()));
    }
    for gap in parsed.parts.iter().flat_map(|part| &part.holes) {
        visitor.note(gap_note(gap));
    }
}

fn gap_note(gap: &Gap) -> PasteNote {
    let count = match gap.len {
        Some(1) => "1 byte is".to_owned(),
        Some(len) => format!("{len} bytes are"),
        None => "bytes are".to_owned(),
    };
    let text = format!("{count} missing here, before byte {}", gap.at);
    PasteNote::source(gap.place, text)
}
