//! Ranks the candidates and chooses the outcome.
//!
//! Candidates close to the best are kept as alternatives. An error with higher confidence than
//! every candidate rejects the paste, so that misread bytes are never shown.

use super::confidence::{PLAUSIBLE, WORTH_AN_ALTERNATIVE};
use super::findings::{Findings, RawCandidate, RawError, RawPart};
use super::normalise::NormalisedText;
use super::outcome::{LogNumber, ParseError, ParseOutcome};

/// Maximum confidence by which an alternative may trail the best candidate.
const MAX_CONFIDENCE_MARGIN: u8 = 55;
/// Maximum number of candidates returned.
const MAX_CANDIDATES: usize = 4;

/// Chooses the outcome from everything that the parsers found.
pub(super) fn decide(
    text: &NormalisedText,
    mut found: Findings,
    numbers: Vec<LogNumber>,
) -> ParseOutcome {
    found.candidates.sort_by(|a, b| {
        let size = |candidate: &RawCandidate| (candidate.confidence, candidate.len());
        size(b).cmp(&size(a))
    });
    let error = found
        .errors
        .into_iter()
        .reduce(|worst, error| if error.confidence > worst.confidence { error } else { worst });
    let best = found.candidates.first().map_or(0, |candidate| candidate.confidence);
    let highest = error.as_ref().map_or(best, |error| error.confidence.max(best));
    if highest < PLAUSIBLE && !numbers.is_empty() {
        return ParseOutcome::Numbers(numbers);
    }
    match error {
        Some(error) if error.confidence > best => return reject(text, error),
        _ => {}
    }
    let mut kept: Vec<RawCandidate> = Vec::new();
    for candidate in found.candidates {
        let is_close =
            u32::from(candidate.confidence) + u32::from(MAX_CONFIDENCE_MARGIN) >= u32::from(best);
        let known = kept.iter().any(|other| other.same_bytes(&candidate));
        // A guess next to a better candidate would only confuse.
        let guess = candidate.confidence < WORTH_AN_ALTERNATIVE && !kept.is_empty();
        let fragment = kept.first().is_some_and(|best| is_fragment(&candidate, best));
        if is_close && !known && !guess && !fragment && kept.len() < MAX_CANDIDATES {
            kept.push(candidate);
        }
    }
    if kept.is_empty() {
        return ParseOutcome::Refused(no_notation_error(text));
    }
    ParseOutcome::Bytes(kept.into_iter().map(|candidate| candidate.resolve(text)).collect())
}

/// Whether a candidate is only another parser's view of a fragment of the best one.
fn is_fragment(candidate: &RawCandidate, best: &RawCandidate) -> bool {
    if candidate.family == best.family || candidate.len() * 2 > best.len() {
        return false;
    }
    // Widen the span to include prefixes such as the `b` of `b'...'`.
    let span = |part: &RawPart| {
        let first = part.offsets.first().copied().unwrap_or(0).saturating_sub(4);
        first..part.offsets.last().map_or(0, |last| last + 5)
    };
    let spans: Vec<_> = best.parts.iter().map(span).collect();
    candidate.len() < 4
        || candidate.parts.iter().map(span).any(|piece| {
            let idx = spans.partition_point(|known| known.end <= piece.start);
            spans.get(idx).is_some_and(|known| known.start < piece.end)
        })
}

fn reject(text: &NormalisedText, error: RawError) -> ParseOutcome {
    ParseOutcome::Refused(error.resolve(text))
}

/// The error for text without any known notation, located at its first word.
fn no_notation_error(text: &NormalisedText) -> ParseError {
    let bytes = text.bytes();
    let at = bytes.iter().position(|b| !b.is_ascii_whitespace());
    let found = match at {
        None => "no text".to_owned(),
        Some(at) => {
            let rest = bytes.get(at..).unwrap_or_default();
            let line = rest.split(|b| *b == b'\n').next().unwrap_or_default();
            let line = String::from_utf8_lossy(line.get(..line.len().min(200)).unwrap_or_default());
            let short: String = line.trim_end().chars().take(40).collect();
            format!("`{short}`")
        }
    };
    ParseError {
        place: text.locator().position(at.unwrap_or(0)),
        found,
        expected:
            "bytes in a notation such as hex, a dump, a byte array, an escaped string or Base64"
                .into(),
    }
}
