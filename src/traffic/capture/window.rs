//! Bounds the temporary space of live input by discarding its oldest packets.
//!
//! Discarding takes two steps, because other threads may be reading. A new [`Horizon`] is published
//! first, and readers stay at or after the one that they hold. Its space is reused once nobody holds
//! the previous one.

use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};

use super::{Capture, FileOffset, WindowSize};

/// The oldest packet that can be read.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Horizon {
    /// Its number; 0 if nothing has been discarded.
    pub(crate) packet: u64,
    /// Where a reader starts, and the time of the packet before.
    pub(crate) record: FileOffset,
    pub(crate) time: i64,
    /// How much decrypted data precedes it.
    pub(crate) n_derived: u64,
}

/// The horizons of a capture.
#[derive(Debug, Default)]
pub(super) struct Horizons(Mutex<HorizonPair>);

#[derive(Debug, Default)]
struct HorizonPair {
    current: Arc<Horizon>,
    /// Set until the space before `current` has been freed.
    previous: Option<Arc<Horizon>>,
}

impl Capture {
    /// The size of the window, if old packets are discarded.
    pub(crate) fn window(&self) -> Option<WindowSize> {
        self.scheduler.window.filter(|_| self.is_live())
    }

    /// The packets from this one on stay readable while the result is held.
    pub(crate) fn horizon(&self) -> Arc<Horizon> {
        Arc::clone(&self.horizons().current)
    }

    /// Publishes a horizon. [`Capture::free_discarded`] must have returned true since the last call.
    pub(crate) fn discard_before(&self, horizon: Horizon) {
        let mut horizons = self.horizons();
        horizons.previous = Some(std::mem::replace(&mut horizons.current, Arc::new(horizon)));
    }

    /// Frees the space before the horizon. Returns false if a reader still needs it.
    pub(crate) fn free_discarded(&self) -> bool {
        let mut horizons = self.horizons();
        let is_unused = |previous: &mut Arc<Horizon>| Arc::strong_count(previous) == 1;
        if horizons.previous.take_if(is_unused).is_none() {
            return horizons.previous.is_none();
        }
        let horizon = *horizons.current;
        drop(horizons);
        let (starts, n_files) = match horizon.record.number() {
            Some(number) => self.checkpoints.discard_before(number),
            None => (vec![horizon.record], 1),
        };
        for (file, source) in self.sources().take(n_files).enumerate() {
            let start = starts.iter().find(|start| start.file() == file);
            source.discard_before(start.map(|start| start.offset()));
        }
        self.derived.discard_before(horizon.n_derived);
        true
    }

    /// Number of decrypted bytes so far.
    pub(crate) fn n_derived(&self) -> u64 {
        self.derived.len()
    }

    /// Whether an input is waiting for room in its window.
    pub(crate) fn is_window_full(&self) -> bool {
        self.sources().any(|source| source.is_window_full())
    }

    fn horizons(&self) -> MutexGuard<'_, HorizonPair> {
        self.horizons.0.lock()
    }
}
