//! Detectors for the behaviour of consumer groups.

mod assignments;
mod commit_per_record;
pub(super) mod evidence;
pub(super) mod idle_consumers;
mod idleness;
mod inconsistent_assignors;
mod non_member_commits;
mod poll_timeout;
mod rebalance_loop;
mod rebalance_wait;
mod session_timeout;

pub(super) use idleness::release_bystanders;

use super::{Detector, incident::Incident, traffic::Traffic};
use crate::analysis::history::groups::GroupAnalysis;

pub(super) const DETECTORS: &[Detector] = &[
    rebalances,
    inconsistent_assignors::detect,
    assignments::detect,
    non_member_commits::detect,
    idle_consumers::detect,
    commit_per_record::detect,
];

/// Runs the detectors that share the analysis of a group's rebalances.
fn rebalances(traffic: &Traffic<'_>) -> Vec<Incident> {
    let of_group = |analysis: GroupAnalysis<'_>| {
        let evictions = session_timeout::evictions(traffic, &analysis);
        [
            poll_timeout::incident(traffic, &analysis),
            session_timeout::incident(traffic, &analysis, &evictions),
            rebalance_wait::incident(traffic, &analysis, evictions.keys().copied()),
            rebalance_loop::incident(traffic, &analysis),
        ]
    };
    let analyses = traffic.groups().iter().map(GroupAnalysis::of);
    analyses.flat_map(of_group).flatten().collect()
}
