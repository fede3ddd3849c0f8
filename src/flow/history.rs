//! What was delivered lately, to be compared with retransmissions.
//!
//! A sender repeats what lies as far back as its window is long, hundreds of segments; but there are
//! thousands of connections, and few of them are busy at a time. So a direction keeps only its last
//! run, which leads to the one before it in a ring that all connections share.

use std::{iter, slice};

use super::{Place, limits};
use crate::wire::prefetch_behind;

/// A run as it was delivered, in the least space that finds its bytes again.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Delivered {
    pub(super) place: Place,
    /// The low half of the offset of its first byte.
    pub(super) at: u32,
    /// Zero in front of the first run of a direction.
    pub(super) len: u32,
    /// The number that the run before it has in the history.
    pub(super) before: u64,
}

/// The last runs of all connections.
#[derive(Debug, Default)]
pub(super) struct History {
    ring: Vec<Delivered>,
    n_runs: u64,
}

impl History {
    /// Keeps a run in place of the oldest; returns its number.
    #[inline(always)]
    pub(super) fn keep(&mut self, run: Delivered) -> u64 {
        let number = self.n_runs;
        self.n_runs += 1;
        match self.ring.get_mut(slot(number)) {
            Some(oldest) => {
                *oldest = run;
                prefetch_behind(slice::from_ref(oldest));
            }
            None => self.ring.push(run),
        }
        number
    }

    /// `last` and the runs of its direction before it, as far as they are known.
    pub(super) fn back_from(&self, last: Delivered) -> impl Iterator<Item = Delivered> {
        let before = |run: &Delivered| {
            let is_kept = self.n_runs - run.before <= limits::REMEMBERED_RUNS;
            self.ring.get(slot(run.before)).filter(|_| is_kept).copied()
        };
        iter::successors(Some(last), before)
            .take_while(|run| run.len > 0)
            .take(limits::COMPARED_RUNS)
    }
}

fn slot(number: u64) -> usize {
    (number % limits::REMEMBERED_RUNS) as usize
}
