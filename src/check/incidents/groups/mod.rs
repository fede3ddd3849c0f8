//! Detectors for the behaviour of consumer groups.

mod commit_per_record;
mod evidence;
mod poll_timeout;
mod rebalance_loop;

use super::{incident::Incident, traffic::Traffic};

pub(super) const DETECTORS: &[fn(&Traffic<'_>) -> Vec<Incident>] = &[
    poll_timeout::detect,
    rebalance_loop::detect,
    commit_per_record::detect,
];
