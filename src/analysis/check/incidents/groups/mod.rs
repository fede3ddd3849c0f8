//! Detectors for the behaviour of consumer groups.

mod commit_per_record;
mod evidence;
mod poll_timeout;
mod rebalance_loop;

use super::Detector;

pub(super) const DETECTORS: &[Detector] = &[
    poll_timeout::detect,
    rebalance_loop::detect,
    commit_per_record::detect,
];
