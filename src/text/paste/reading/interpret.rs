//! Converts input to bytes in every notation that matches, and ranks the results.

use super::{
    headings::split_at_headings,
    join::join_pieces,
    prepare::{capture_format, prepare},
    rank::{ParsedBytes, RankedInterpretation, rank},
    tables::settle_table,
    trailing_text::settle_trailing_text,
};
use crate::protocol::payload::Token;
use crate::protocol::records::decompressed;
use crate::protocol::schema::Catalogue;
use crate::text::hextext::{self, Family, LineColumn, ParseError, ParseOutcome, Part};
use crate::text::paste::{
    error::PasteError, identify::self_evident::MAX_PROBE_BYTES, log_numbers, options::PasteOptions,
    saved::Saved, signatures,
};
use crate::traffic::capture::{Format, broker_text_file};

/// The interpretations of a paste, or of some of its lines.
pub(crate) struct Interpretations {
    pub best: RankedInterpretation,
    pub alternatives: Vec<RankedInterpretation>,
}

/// Prepares the parts of each candidate for decoding and ranks the candidates.
pub(crate) fn interpret(
    catalogue: &'static Catalogue,
    mut candidates: Vec<ParsedBytes>,
    options: PasteOptions,
) -> Result<Interpretations, PasteError> {
    if let Some(place) = candidates.first().and_then(|likeliest| ruler(&likeliest.parts)) {
        let (found, expected) = ("only the ruler of a hex grid".into(), "its bytes".into());
        return Err(PasteError::Syntax(ParseError { place, found, expected }));
    }
    settle_trailing_text(catalogue, options, &mut candidates);
    for candidate in &mut candidates {
        candidate.warnings.extend(prepare(&mut candidate.parts));
        split_at_headings(catalogue, options, &mut candidate.parts);
        join_pieces(catalogue, options, candidate);
    }
    settle_table(catalogue, options, &mut candidates);
    let mut ranked = rank(catalogue, options.mode, candidates).into_iter();
    Ok(Interpretations {
        best: ranked.next().ok_or(PasteError::Empty)?,
        alternatives: ranked.collect(),
    })
}

/// The only interpretation of saved pastes.
pub(crate) fn interpret_saved(
    catalogue: &'static Catalogue,
    messages: Vec<(Part, Saved)>,
    options: PasteOptions,
) -> Result<Interpretations, PasteError> {
    let (parts, saved) = messages.into_iter().unzip();
    let (notation, evidence) = ("saved pastes", "the first line says so".to_owned());
    let parsed = ParsedBytes {
        notation,
        family: Some(Family::Hex),
        evidence,
        parts,
        saved,
        ..raw_bytes(&[])
    };
    let best = rank(catalogue, options.mode, vec![parsed]).pop().ok_or(PasteError::Empty)?;
    Ok(Interpretations { best, alternatives: Vec::new() })
}

/// Where `parts` start, if each is the ruler of a grid, which a browser copies as one digit per line.
fn ruler(parts: &[Part]) -> Option<LineColumn> {
    let starts = [&b"\x01\x23\x45\x67\x89"[..], b"\0\x01\x02\x03\x04\x05\x06\x07\x08\x09"];
    let is_column = |part: &Part| part.places.iter().take(5).is_sorted_by(|a, b| a.line < b.line);
    let is_ruler =
        |part: &Part| starts.iter().any(|it| part.bytes.starts_with(it)) && is_column(part);
    parts.first()?.places.first().copied().filter(|_| parts.iter().all(is_ruler))
}

/// Converts the input to bytes in every notation that matches, likeliest notation first.
pub(crate) fn parse_bytes(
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
    match hextext::parse(input, log_numbers::VOCABULARY) {
        ParseOutcome::Binary(_) if is_capture(input) => Err(PasteError::Capture),
        ParseOutcome::Binary(_) => Ok(vec![raw_bytes(input)]),
        outcome => parse_outcome(catalogue, outcome),
    }
}

/// Whether `input` is a capture file, which may be compressed.
fn is_capture(input: &[u8]) -> bool {
    let content = signatures::codec(input).map(|it| decompressed(it, input, MAX_PROBE_BYTES));
    Format::detect(content.as_deref().unwrap_or(input)).is_some()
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
            Ok(candidates.into_iter().map(ParsedBytes::from).collect())
        }
        ParseOutcome::Numbers(numbers) => {
            Err(PasteError::LogNumbers(log_numbers::explain(catalogue, &numbers)))
        }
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

pub(crate) fn raw_bytes(bytes: &[u8]) -> ParsedBytes {
    let part = Part { bytes: bytes.to_vec(), ..Part::default() };
    ParsedBytes {
        notation: "raw bytes",
        family: None,
        is_table: false,
        evidence: "the input is not text".into(),
        parts: vec![part],
        saved: Vec::new(),
        warnings: Vec::new(),
        has_skipped_bytes: false,
        doubts: Vec::new(),
    }
}
