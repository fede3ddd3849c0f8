//! Tracks the reads that follow indexing, so that a pass over all messages neither keeps the whole
//! capture resident nor makes a system call per message.

use std::time::{Duration, Instant};

use parking_lot::{Mutex, MutexGuard};

/// Reads are counted in aligned regions of this size, because the kernel also maps the pages around
/// the one that is accessed.
const REGION_LEN: u64 = 256 << 10;

/// Regions that may be resident at once: 8 MiB, about as much as during indexing.
const MAX_REGIONS: usize = 32;

/// Shorter than any pause between two actions of a user.
const LENGTH_CHECK_INTERVAL: Duration = Duration::from_millis(1);

/// Decides when the inputs are checked for truncation and when their pages are released.
#[derive(Debug, Default)]
pub(crate) struct Rereads(Mutex<State>);

#[derive(Debug, Default)]
struct State {
    last_length_check: Option<Instant>,
    /// The input and number of each region read since the last release.
    regions: Vec<(usize, u64)>,
}

impl Rereads {
    /// Whether the caller must check the lengths of the inputs before it reads.
    pub(crate) fn is_length_check_due(&self) -> bool {
        let now = Instant::now();
        let mut state = self.state();
        let last = state.last_length_check;
        let is_due = last.is_none_or(|last| now.duration_since(last) >= LENGTH_CHECK_INTERVAL);
        if is_due {
            state.last_length_check = Some(now);
        }
        is_due
    }

    /// Records reads, each as an input and an offset in it. Returns whether the caller must release
    /// the pages of all inputs.
    pub(crate) fn record(&self, reads: impl Iterator<Item = (usize, u64)>) -> bool {
        let regions = &mut self.state().regions;
        for (file, offset) in reads {
            let region = (file, offset / REGION_LEN);
            if !regions.iter().rev().any(|known| *known == region) {
                regions.push(region);
            }
            if regions.len() > MAX_REGIONS {
                regions.clear();
                return true;
            }
        }
        false
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock()
    }
}
