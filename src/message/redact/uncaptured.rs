//! Decides what a redacted capture omits of a partly captured message. The decoder would read filler as
//! a length or a value wherever a field starts, so such bytes are exported as uncaptured.

use std::ops::Range;

use super::{partial::role, policy::Action};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Role, Shape};
use crate::protocol::wire::BufferId;

/// The ranges of the frame that the copy lacks, in order: gaps, untrusted fields and cut ones.
pub(super) fn uncaptured(tree: &Tree, actions: &[Action]) -> Vec<Range<usize>> {
    let mut ranges = tree.gaps_in(BufferId::FRAME).to_vec();
    // The body of a response without its request is not decoded in the copy either.
    let is_orphan =
        tree.node(NodeId::ROOT).is_some_and(|root| root.shape == Shape::Message { version: -1 });
    if ranges.is_empty() || is_orphan {
        return ranges;
    }
    for parent in tree.nodes() {
        let mut previous = Role::Plain;
        for id in tree.children(parent) {
            let (span, role) = (tree.span(id), role(tree, id));
            // After a gap, and in compressed data, undecoded bytes stay undecoded whatever they are.
            let is_opaque = role == Role::Undecoded
                && matches!(previous, Role::NotCaptured | Role::RecordsCount);
            let is_cut = || {
                role == Role::Undecoded
                    && span.end() < tree.span(parent).end()
                    && tree.gap_at(span.buffer, span.end()).is_some()
            };
            let is_omitted = match actions.get(id.idx()) {
                Some(Action::Discard) => true,
                Some(Action::Overwrite { prefix: 0, .. }) => is_cut(),
                _ => false,
            };
            if is_omitted && !is_opaque && span.buffer == BufferId::FRAME && span.len > 0 {
                ranges.push(span.at..span.end());
            }
            previous = role;
        }
    }
    ranges.sort_unstable_by_key(|range| range.start);
    ranges.dedup_by(|next, kept| {
        let is_joined = next.start <= kept.end;
        if is_joined {
            kept.end = kept.end.max(next.end);
        }
        is_joined
    });
    ranges
}
