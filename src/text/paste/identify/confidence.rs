//! Decides whether the type that a ranking has chosen is a fact or a guess.

use super::{
    evidence::{CONVINCING, EXACT_MARGIN, PRECEDING_REQUEST, VALID_CHECKSUM},
    frame_type::{FrameType, Scored},
    label::LABEL,
    raw_evidence::SIGNATURE,
    verdict::{is_suggested, winner},
};
use crate::message::tree::Tree;
use crate::protocol::decode::{Confidence, Coverage};
use crate::protocol::event::Role;

/// The lead over every other type that a fact needs, which is odds of 64 to 1.
const MIN_LEAD: f32 = 6.0;

/// The other types that are about as likely as the winner or else closest to it, best first.
pub(crate) fn rivals(ranking: &[Scored]) -> impl Iterator<Item = &Scored> {
    let is_first_of_type = |&(idx, found): &(usize, &Scored)| {
        ranking.iter().take(idx).all(|earlier| !earlier.reading.is_same_type(found.reading))
    };
    let floor = ranking.first().map_or(0.0, |best| best.score.bits - EXACT_MARGIN);
    let close =
        ranking.iter().enumerate().skip(1).take_while(move |(_, it)| it.score.bits >= floor);
    close.filter(is_first_of_type).map(|(_, found)| found)
}

/// Whether the winner of `ranking` is a guess.
pub(crate) fn is_guess(ranking: &[Scored]) -> bool {
    let Some(best @ Scored { reading, score }) = winner(ranking) else {
        return false;
    };
    let is_exact = score.coverage == Coverage::Exact;
    let is_close = |rival: &Scored| {
        rival.score.bits + MIN_LEAD > score.bits
            && (!is_exact || rival.score.coverage == Coverage::Exact)
    };
    match reading {
        _ if is_suggested(best) => true,
        _ if score.is_settled || score.reasons.contains(&PRECEDING_REQUEST) => false,
        FrameType::Response { is_paired: false, .. }
        | FrameType::Structure(..)
        | FrameType::Content(_) => {
            let is_confirmed =
                score.reasons.contains(&VALID_CHECKSUM) || score.reasons.contains(&LABEL);
            let needed = if score.has_error { SIGNATURE } else { CONVINCING + MIN_LEAD };
            let is_supported = is_exact && score.bits >= needed || is_confirmed;
            !is_supported || rivals(ranking).any(is_close)
        }
        _ => false,
    }
}

/// Whether a request won `ranking` narrowly, and only thanks to the guess that `tree` has.
pub(crate) fn rests_on_guess(ranking: &[Scored], tree: &Tree) -> bool {
    let is_narrow = |Scored { reading, score }: &Scored| {
        matches!(reading, FrameType::Request(_))
            && !score.is_settled
            && score.bits < CONVINCING + MIN_LEAD
    };
    tree.confidence() == Some(Confidence::Low) && winner(ranking).is_some_and(is_narrow)
}

/// Whether a malformed Produce request, diagnosed as `tree`, has only a header to show for it. The
/// zeros that name Produce also start a response with a low correlation id, and other protocols.
pub(crate) fn is_unsupported_produce(tree: &Tree) -> bool {
    let names_data = |tree: &Tree| {
        tree.nodes().any(|id| match tree.node(id).map(|node| node.role) {
            Some(Role::TopicName) => tree.text_or_bytes(id).is_some_and(|name| !name.is_empty()),
            Some(Role::TopicId) => !tree.is_missing(id),
            role => matches!(role, Some(Role::Batch | Role::Message)),
        })
    };
    tree.has_errors() && !names_data(tree) && !tree.recovered().is_some_and(names_data)
}
