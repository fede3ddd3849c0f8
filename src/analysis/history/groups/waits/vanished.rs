//! Finds the partitions that had no reader because their member vanished, whoever took them over.

use std::collections::HashSet;

use super::{Holdup, MAX_TAKEOVER, MIN_WAIT, MemberWait, moves::Moves};
use crate::analysis::history::{
    groups::{Group, GroupKind},
    periods::Period,
};
use crate::protocol::event::MILLISECOND;

/// Omits the members for which a wait is `known`, and those that do not leave by design: static
/// members and Kafka Streams.
pub(super) fn waits(group: &Group, known: &[MemberWait]) -> Vec<MemberWait> {
    let is_streams = group.epochs.iter().any(|epoch| epoch.protocol.as_deref() == Some("stream"));
    if is_streams || !matches!(group.kind, Some(GroupKind::Classic | GroupKind::Consumer)) {
        return Vec::new();
    }
    let mut moves = Moves::default();
    for event in &group.events {
        if let Some((member_idx, assignment)) = event.member.zip(event.assignment()) {
            moves.assign(member_idx, assignment, event);
        }
    }
    let awaited: HashSet<usize> = known.iter().filter_map(|wait| wait.member).collect();
    let vanished = group.members.iter().enumerate().filter(|(member_idx, member)| {
        member.left.is_none()
            && member.instance_id.is_none()
            && !member.has_gaps
            && !awaited.contains(member_idx)
    });
    let waits = vanished.filter_map(|(member_idx, member)| {
        let last = member.last_accepted()?;
        let gain = moves.next_owner(group, member_idx, last)?;
        let period = Period::new(last, gain.time);
        let timeout =
            member.session_timeout_ms.map_or(MIN_WAIT, |ms| ms.saturating_mul(MILLISECOND));
        let is_reader = moves.knows(member_idx) || member.has_committed();
        (is_reader && (timeout..=MAX_TAKEOVER).contains(&period.length())).then(|| MemberWait {
            period,
            is_over: true,
            n: gain.n,
            member: Some(member_idx),
            holdup: Holdup::Vanished(moves.left_behind(member_idx, gain)),
        })
    });
    waits.collect()
}
