//! Finds rebalance loops: runs of rebalances that do not lead to a stable group.
//!
//! Their number alone proves nothing, because a scale-out, a rolling restart and a shutdown cause
//! one or two rebalances per member.

use std::{collections::HashSet, ops::Range};

use super::{
    Group, GroupKind,
    rebalance::{Rebalance, Trigger},
    triggers::STABLE_PERIOD,
};
use crate::protocol::schema::error_codes::ILLEGAL_GENERATION;

/// Restarts of one member in succession. A deployment and its rollback account for two.
pub(super) const MIN_RESTARTS: usize = 3;

/// Rebalances of the same members within [`STABLE_PERIOD`]. A start-up causes a few, as
/// subscribed topics are created.
const MIN_REPEATS: usize = 5;

/// Returns the loops as ranges of `rebalances`.
pub(super) fn find(group: &Group, rebalances: &[Rebalance]) -> Vec<Range<usize>> {
    let runs = rebalances.chunk_by(|a, b| b.time.saturating_sub(a.time) <= STABLE_PERIOD);
    runs.filter(|run| is_loop(group, run))
        .filter_map(|run| {
            let (first, last) = run.first().zip(run.last())?;
            let is_start_up = first.epoch == 0 && first.trigger == Trigger::Joined;
            Some(first.epoch + usize::from(is_start_up)..last.epoch + 1)
        })
        .collect()
}

fn is_loop(group: &Group, run: &[Rebalance]) -> bool {
    let repeats = run.iter().filter(|rebalance| is_repeat(group, rebalance));
    let times: Vec<i64> = repeats.map(|rebalance| rebalance.time).collect();
    let mut spans = times.iter().zip(times.iter().skip(MIN_REPEATS - 1));
    spans.any(|(first, last)| last.saturating_sub(*first) <= STABLE_PERIOD)
        || run.iter().any(|of| of.n_restarts >= MIN_RESTARTS)
}

/// Whether the group rebalanced although no member came or went.
fn is_repeat(group: &Group, rebalance: &Rebalance) -> bool {
    match rebalance.trigger {
        Trigger::SubscriptionChanged | Trigger::MetadataChanged | Trigger::Requested { .. } => true,
        Trigger::Rejected { code, .. } => code == ILLEGAL_GENERATION,
        // Otherwise the trigger may be a scale-out on connections that were not captured.
        Trigger::Unknown if group.kind == Some(GroupKind::Classic) => {
            let members = |at: usize| {
                let epoch = group.epochs.get(at).filter(|epoch| epoch.is_complete)?;
                Some(epoch.members.iter().collect::<HashSet<_>>())
            };
            let before = rebalance.epoch.checked_sub(1).and_then(members);
            before.is_some() && before == members(rebalance.epoch)
        }
        _ => false,
    }
}
