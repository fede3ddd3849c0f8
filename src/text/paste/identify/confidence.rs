//! Decides whether the type that a ranking has chosen is a fact or a guess.

use super::{
    evidence::{Basis, CONVINCING, CORRECT_SIZE, EXACT_MARGIN, PRECEDING_REQUEST, VALID_CHECKSUM},
    frame_type::{FrameType, Scored},
    label::LABEL,
    raw_evidence::{KNOWN_VERSION, SIGNATURE},
    verdict::{is_suggested, outclasses, winner},
};
use crate::message::tree::Tree;
use crate::protocol::decode::Coverage;
use crate::protocol::event::Role;

/// The lead over every other type that a fact needs, which is odds of 64 to 1.
const MIN_LEAD: f32 = 6.0;

/// The other types, and versions with other values, that are about as likely as the winner or else closest to it, best first.
pub(crate) fn rivals(ranking: &[Scored]) -> impl Iterator<Item = &Scored> {
    let is_first_of_type = |&(idx, found): &(usize, &Scored)| {
        ranking.iter().take(idx).all(|earlier| !earlier.is_same_reading(found))
    };
    let is_close = |found: &Scored| {
        ranking.first().is_some_and(|best| {
            found.score.bits >= best.score.bits - EXACT_MARGIN && !outclasses(best, found)
        })
    };
    let close = ranking.iter().enumerate().skip(1).filter(move |(_, found)| is_close(found));
    close.filter(is_first_of_type).map(|(_, found)| found)
}

/// Whether the winner of `ranking` is a guess, as far as the scores show.
pub(super) fn is_guess(ranking: &[Scored]) -> bool {
    let Some(best @ Scored { ty, score }) = winner(ranking) else {
        return false;
    };
    let is_exact = score.coverage == Coverage::Exact;
    let is_close = |rival: &Scored| {
        // If the winner has a stronger basis, such as a complete header, a low score of its own is
        // no reason for doubt: the rival must also come close to `CONVINCING`.
        let own =
            if rival.score.basis < score.basis { score.bits.max(CONVINCING) } else { score.bits };
        rival.score.bits + MIN_LEAD > own && (!is_exact || rival.score.coverage == Coverage::Exact)
    };
    let is_supported = match ty {
        _ if is_suggested(best) => return true,
        // A label or the caller may have named the API without its version.
        _ if score.basis == Basis::Stated => {
            return rivals(ranking).any(|it| {
                it.score.basis == Basis::Stated && it.ty.is_same_type(*ty) && is_close(it)
            });
        }
        _ if score.is_settled() || score.reasons.contains(&PRECEDING_REQUEST) => return false,
        FrameType::Request(_) => {
            let is_named =
                [KNOWN_VERSION, CORRECT_SIZE].iter().any(|it| score.reasons.contains(it));
            is_named && score.bits >= CONVINCING + MIN_LEAD
        }
        FrameType::Response { is_paired: false, .. }
        | FrameType::Structure(..)
        | FrameType::Content(_) => {
            let is_confirmed =
                score.reasons.contains(&VALID_CHECKSUM) || score.reasons.contains(&LABEL);
            let needed = if score.has_error { SIGNATURE } else { CONVINCING + MIN_LEAD };
            is_exact && score.bits >= needed || is_confirmed
        }
        _ => return false,
    };
    !is_supported || rivals(ranking).any(is_close)
}

/// Whether a malformed Produce request, diagnosed as `tree`, has only a header to show for it. The
/// zeros that name Produce also start a response with a low correlation id, and other protocols.
pub(super) fn is_unsupported_produce(tree: &Tree) -> bool {
    let names_data = |tree: &Tree| {
        tree.nodes().any(|id| match tree.node(id).map(|node| node.role) {
            Some(Role::TopicName) => tree.raw_data(id).is_some_and(|name| !name.is_empty()),
            Some(Role::TopicId) => !tree.is_missing(id),
            role => matches!(role, Some(Role::Batch | Role::Message)),
        })
    };
    tree.has_errors() && !names_data(tree) && !tree.recovered().is_some_and(names_data)
}
