//! Adds the types that the diagnosis search suggests for a response without its request to a ranking.

use super::{
    evidence::{Basis, CONVINCING, KNOWN_MISTAKE, POSSIBLE, Score},
    frame_type::{FrameType, Scored},
    raw_evidence::int32,
    settle::has_size,
    verdict::winner,
};
use crate::protocol::decode::{Coverage, Framing, ResponseGuess, guess_response};
use crate::protocol::schema::{ApiKey, Catalogue};

/// A shorter frame is a response of almost any API with one mistake.
const MIN_BYTES: usize = 14;

/// A plausible response has `MIN_ZEROS` zeros among this many bytes after its correlation id.
const LEADING_BYTES: usize = 16;
const MIN_ZEROS: usize = 3;

/// The minimum gain in bits for an API to be listed as a candidate, and to be chosen.
const POSSIBLE_GAIN: f64 = 18.0;
const CONVINCING_GAIN: f64 = 30.0;

/// The bits by which the chosen API must lead all others.
const MIN_LEAD: f64 = 10.0;

/// Types whose gain is within so many bits of the best get the same score.
const TIE: f64 = 4.0;

/// Whether `bytes` start like a response: with a size, a correlation id and small numbers.
pub(crate) fn resembles_response(bytes: &[u8]) -> bool {
    let zeros = bytes.iter().skip(8).take(LEADING_BYTES).filter(|&&byte| byte == 0);
    bytes.len() >= MIN_BYTES
        && has_size(bytes)
        && int32(bytes, 4).is_some_and(|id| id >= 0)
        && zeros.count() >= MIN_ZEROS
}

/// Replaces a `ranking` that has no winner, if the search explains the bytes as a response. The new
/// one has a winner only if one API leads clearly.
pub(crate) fn guess_api(catalogue: &'static Catalogue, bytes: &[u8], ranking: &mut Vec<Scored>) {
    let guesses = guess_response(catalogue, None, Framing::Sized, bytes);
    let Some(best) = guesses.first().filter(|best| best.gain >= POSSIBLE_GAIN) else {
        return;
    };
    let is_clear = best.gain >= CONVINCING_GAIN
        && guesses.iter().all(|other| other.api == best.api || other.gain + MIN_LEAD <= best.gain);
    let bits = if is_clear { CONVINCING } else { CONVINCING - 1.0 };
    ranking.retain(|found| found.score.fit() == Coverage::Exact && found.score.bits <= bits);
    ranking.splice(..0, scored(&guesses, Framing::Sized, bits));
    ranking.sort_by(|one, other| one.score.rank(&other.score));
}

/// Makes a response to `api` the winner of `ranking`, unless the bytes are known to be something else.
pub(crate) fn guess_version(
    catalogue: &'static Catalogue,
    api: ApiKey,
    bytes: &[u8],
    may_search: bool,
    ranking: &mut Vec<Scored>,
) {
    // A SASL token is never read as another type, which would unmask it.
    let is_known =
        |best: &Scored| best.score.is_settled() || matches!(best.ty, FrameType::SaslToken(_));
    if winner(ranking).is_some_and(is_known) {
        return;
    }
    ranking.retain(|found| matches!(found.ty, FrameType::Response { api: its, .. } if its == api));
    let best = ranking.first().filter(|best| best.score.bits >= POSSIBLE);
    if may_search && best.is_none_or(|best| best.score.coverage != Coverage::Exact) {
        let framing = match best.and_then(|best| best.ty.message()) {
            _ if has_size(bytes) => Framing::Sized,
            Some((_, framing)) => framing,
            None => Framing::Bare,
        };
        let guesses = guess_response(catalogue, Some(api), framing, bytes);
        *ranking = scored(&guesses, framing, CONVINCING);
    }
    ranking.iter_mut().for_each(|found| found.score.basis = Basis::Stated);
}

/// The types of `guesses`, of which the first scores `best_bits`.
fn scored(guesses: &[ResponseGuess], framing: Framing<'static>, best_bits: f32) -> Vec<Scored> {
    let tied = guesses.first().map_or(0.0, |best| best.gain - TIE);
    let scored = guesses.iter().map(|&ResponseGuess { api, version, gain }| {
        let bits = best_bits - (tied - gain).max(0.0) as f32;
        Scored {
            ty: FrameType::Response { api, version, framing, is_paired: false },
            score: Score { coverage: Coverage::Malformed, ..Score::of(bits, KNOWN_MISTAKE) },
        }
    });
    scored.collect()
}
