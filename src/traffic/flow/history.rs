//! Remembers recently delivered runs, to compare them with retransmissions.
//!
//! A sender may retransmit a whole window of hundreds of segments, but few of thousands of
//! connections are busy at a time. Each direction therefore stores only its last run, which links
//! to its predecessors in a ring buffer shared by all connections.

use std::iter;

use super::{FileOffset, limits};

/// A compact reference to a delivered run.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct DeliveredRun {
    pub(super) place: FileOffset,
    /// The low 32 bits of its stream offset.
    pub(super) at: u32,
    /// Zero for the sentinel that precedes a direction's first run.
    pub(super) len: u32,
    /// The history number of the previous run in the same direction.
    pub(super) previous: u64,
}

/// The most recent runs of all connections.
#[derive(Debug, Default)]
pub(super) struct History {
    ring: Vec<DeliveredRun>,
    n_runs: u64,
}

impl History {
    /// Adds a run, replacing the oldest if the ring is full, and returns its number.
    #[inline(always)]
    pub(super) fn push(&mut self, run: DeliveredRun) -> u64 {
        let number = self.n_runs;
        self.n_runs += 1;
        match self.ring.get_mut(slot(number)) {
            Some(oldest) => *oldest = run,
            None => self.ring.push(run),
        }
        number
    }

    /// `last` and its remembered predecessors, newest first.
    pub(super) fn back_from(&self, last: DeliveredRun) -> impl Iterator<Item = DeliveredRun> {
        let previous = |run: &DeliveredRun| {
            let is_kept = self.n_runs - run.previous <= limits::MAX_HISTORY_RUNS;
            self.ring.get(slot(run.previous)).filter(|_| is_kept).copied()
        };
        iter::successors(Some(last), previous)
            .take_while(|run| run.len > 0)
            .take(limits::MAX_COMPARED_RUNS)
    }
}

fn slot(number: u64) -> usize {
    (number % limits::MAX_HISTORY_RUNS) as usize
}
