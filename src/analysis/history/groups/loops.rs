//! Finds rebalance loops: runs of rebalances that do not lead to a stable group.
//!
//! The number of rebalances alone proves nothing, because a scale-out, a rolling restart and a
//! shutdown cause one or two per member. A loop needs a member that keeps restarting, or repeated
//! rebalances of the same members. Second rounds of cooperative rebalances do not count, nor do
//! changes to Connect's configuration or the runs of a lone member that finishes its work and
//! leaves.

use std::{collections::HashSet, ops::Range};

use super::{
    Group, GroupKind,
    rebalance::{Rebalance, Trigger},
    triggers::STABLE_PERIOD,
};
use crate::protocol::schema::error_codes::ILLEGAL_GENERATION;

/// A group is in a rebalance loop if one member is replaced this many times in succession. A
/// deployment and its rollback account for two restarts.
pub(super) const MIN_RESTARTS: usize = 3;

/// A group is in a rebalance loop if the same members rebalance this many times within
/// [`STABLE_PERIOD`]. A healthy start-up causes a few rebalances, as subscribed topics are created.
const MIN_REPEATS: usize = 5;

/// Returns the group's rebalance loops, each as a range of indexes into `rebalances`.
pub(super) fn find(group: &Group, rebalances: &[Rebalance]) -> Vec<Range<usize>> {
    let runs = rebalances.chunk_by(|a, b| b.time.saturating_sub(a.time) <= STABLE_PERIOD);
    runs.filter(|run| is_loop(group, run))
        .filter_map(|run| {
            let (first, last) = run.first().zip(run.last())?;
            Some(first.epoch + usize::from(first.is_start_up(group))..last.epoch + 1)
        })
        .collect()
}

fn is_loop(group: &Group, run: &[Rebalance]) -> bool {
    let repeats = run.iter().filter(|rebalance| is_repeat(group, rebalance));
    let times: Vec<i64> = repeats.map(|rebalance| rebalance.time).collect();
    let mut spans = times.iter().zip(times.iter().skip(MIN_REPEATS - 1));
    spans.any(|(first, last)| last.saturating_sub(*first) <= STABLE_PERIOD)
        || run.iter().any(|rebalance| rebalance.n_restarts >= MIN_RESTARTS)
}

/// Whether the group rebalanced although no member came or went.
fn is_repeat(group: &Group, rebalance: &Rebalance) -> bool {
    match rebalance.trigger {
        Trigger::SubscriptionChanged | Trigger::MetadataChanged | Trigger::Requested { .. } => true,
        Trigger::Rejected { code, .. } => code == ILLEGAL_GENERATION,
        // A rebalance of unknown cause counts only if the leader's member list is unchanged,
        // because members may have joined on connections that were not captured.
        Trigger::Unknown if group.kind == Some(GroupKind::Classic) => {
            let members = |epoch_idx: usize| {
                let epoch = group.epochs.get(epoch_idx).filter(|epoch| epoch.is_complete)?;
                Some(epoch.members.iter().collect::<HashSet<_>>())
            };
            let before = rebalance.epoch.checked_sub(1).and_then(members);
            before.is_some() && before == members(rebalance.epoch)
        }
        _ => false,
    }
}
