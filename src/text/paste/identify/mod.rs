//! Decides the type of a pasted frame, and whether that is a guess. A frame that is valid in the
//! layout that its header or its request names does not get here.
//!
//! Invariant: decoding, pairing and the diagnosis take this answer as given.

pub(super) mod confidence;
mod content_evidence;
pub(super) mod evidence;
pub(super) mod frame_type;
pub(super) mod label;
mod lone_response;
pub(super) mod raw_evidence;
mod record_evidence;
mod scoring;
pub(super) mod self_evident;
pub(super) mod settle;
pub(super) mod stated;
pub(super) mod verdict;

use super::options::Purpose;
use crate::message::annotate::{add_diagnosis, decode_message};
use crate::protocol::decode::{
    Coverage, DecodeAs, Edit, Framing, Premises, Repair, Subject, diagnose,
};
use crate::protocol::schema::{ApiKey, Catalogue};
use crate::source::log_segment::find_batches;
use confidence::{is_guess, is_unsupported_produce, rivals};
use evidence::{Basis, CONVINCING};
use frame_type::{FrameType, Scored};
use lone_response::{guess_api, guess_version, resembles_response};
use raw_evidence::{header_offset, int16, is_size_prefixed};
use scoring::rank_types;
use settle::Surroundings;
use verdict::winner;

/// Maximum number of items per input that are diagnosed, and that are tried against every layout.
/// An input with more either repeats one mistake or is not Kafka traffic.
pub(super) const MAX_DIAGNOSED: usize = 1000;

/// Maximum number of responses per input whose type is searched for.
pub(super) const MAX_GUESSED: usize = 32;

/// The types that a frame may have, best first.
pub(super) struct Identity {
    pub ranking: Vec<Scored>,
    pub is_guess: bool,
}

/// Identifies the frames of one paste.
#[derive(Default)]
pub(super) struct Identifier {
    /// The API of responses, if the caller gave it without a version.
    pub api: Option<ApiKey>,
    n_ranked: usize,
    n_guessed: usize,
}

impl Identifier {
    /// `has_secret` says whether any of the closest types in a ranking would mask a byte.
    pub(super) fn identify(
        &mut self,
        catalogue: &'static Catalogue,
        bytes: &[u8],
        mut surroundings: Surroundings<'_>,
        purpose: Purpose,
        has_secret: impl Fn(&[Scored]) -> bool,
    ) -> Identity {
        self.n_ranked += 1;
        let may_search = self.n_ranked <= MAX_DIAGNOSED;
        // In a trial, the other layouts of a settled frame could only be alternatives.
        surroundings.may_search =
            may_search && !(purpose == Purpose::Trial && surroundings.identify(catalogue, bytes));
        let mut ranking = rank_types(catalogue, bytes, surroundings);
        // An answered request is only a hint, because another connection may use the same id.
        if !surroundings.is_awaited
            && let Some(bits) = exact_rival(&ranking).map(|rival| rival.score.bits)
            && let Some(best) = ranking.first_mut()
            && !is_repaired_to(catalogue, best.ty, bytes, surroundings.earlier_response)
        {
            (best.score.basis, best.score.bits) = (Basis::Values, bits);
            return Identity { is_guess: true, ranking };
        }
        if let Some(api) = self.api {
            guess_version(catalogue, api, bytes, may_search, &mut ranking);
        } else if winner(&ranking).is_none()
            && self.n_guessed < MAX_GUESSED
            && resembles_response(bytes)
            // A wrong guess would show a secret.
            && !has_secret(&ranking)
        {
            self.n_guessed += 1;
            guess_api(catalogue, bytes, &mut ranking);
        }
        if may_search && is_produce_by_batch(catalogue, bytes, &ranking) {
            return Identity { is_guess: false, ranking };
        }
        let is_unfounded = match winner(&ranking).map(|best| best.ty) {
            Some(FrameType::Response { is_paired: true, .. }) => surroundings.is_request_guessed,
            Some(FrameType::Request(framing))
                if int16(bytes, header_offset(framing)) == Some(ApiKey::PRODUCE.0)
                    && !surroundings.is_answered =>
            {
                let (mut tree, _) = decode_message(catalogue, DecodeAs::Requests, framing, bytes);
                if is_unsupported_produce(&tree) && may_search && !surroundings.ends_at_gap {
                    let subject = Subject::Message(DecodeAs::Requests, framing);
                    add_diagnosis(catalogue, subject, bytes, &mut tree);
                }
                is_unsupported_produce(&tree)
            }
            _ => false,
        };
        Identity { is_guess: is_unfounded || is_guess(&ranking), ranking }
    }
}

/// A response of another API that the bytes are exactly and convincingly, if the winner
/// is a malformed response to a request.
fn exact_rival(ranking: &[Scored]) -> Option<&Scored> {
    let best = winner(ranking).filter(|best| {
        matches!(best.ty, FrameType::Response { is_paired: true, .. })
            && best.score.coverage != Coverage::Exact
    })?;
    ranking.iter().find(|other| {
        matches!(other.ty, FrameType::Response { .. })
            && !other.ty.is_same_type(best.ty)
            && other.score.fit() == Coverage::Exact
            && other.score.bits >= CONVINCING
    })
}

/// Whether the likeliest repair of `bytes` as `ty` gives `expected`.
fn is_repaired_to(
    catalogue: &'static Catalogue,
    ty: FrameType,
    bytes: &[u8],
    expected: Option<&[u8]>,
) -> bool {
    let Some(((claim, framing), expected)) = ty.message().zip(expected) else {
        return false;
    };
    let repairs = diagnose(catalogue, Subject::Message(claim, framing), Premises::default(), bytes);
    let fix = repairs.first().and_then(|repair| repair.fix.as_ref());
    fix.and_then(|fix| Edit::apply(&fix.edits, bytes)).is_some_and(|fixed| fixed == expected)
}

/// Whether a Produce request that its header alone leaves a guess is confirmed by a right size, a
/// valid batch and a confident diagnosis, with no other type close to it.
fn is_produce_by_batch(catalogue: &'static Catalogue, bytes: &[u8], ranking: &[Scored]) -> bool {
    let subject = Subject::Message(DecodeAs::Requests, Framing::Sized);
    matches!(winner(ranking).map(|best| best.ty), Some(FrameType::Request(Framing::Sized)))
        && is_size_prefixed(bytes)
        && int16(bytes, 4) == Some(ApiKey::PRODUCE.0)
        && is_guess(ranking)
        && rivals(ranking).next().is_none()
        && !find_batches(bytes).is_empty()
        && diagnose(catalogue, subject, Premises::default(), bytes)
            .first()
            .is_some_and(Repair::is_confident)
}

/// The SASL token that `bytes` are, although the caller named another type. It must be masked.
pub(super) fn token_among_requests(
    catalogue: &'static Catalogue,
    bytes: &[u8],
    surroundings: Surroundings<'_>,
) -> Option<FrameType> {
    let best = winner(&rank_types(catalogue, bytes, surroundings))?.ty;
    matches!(best, FrameType::SaslToken(_)).then_some(best)
}
