//! Limits the malformed messages that a listing searches in full, which takes milliseconds for each.
//!
//! Invariant: which messages are within the budget depends only on the capture.

use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};

use super::Message;

/// The messages with problems that are within the budget.
pub(crate) const MAX_SEARCHED: usize = 1000;

/// Written by the index and read by its session, which decodes messages with the index locked.
#[derive(Debug, Default)]
pub(crate) struct SearchBudget {
    n_messages: AtomicUsize,
    /// The highest packet number of a message within the budget.
    last_packet: AtomicU64,
}

impl SearchBudget {
    /// Counts a message with problems. Call this in the order of the capture.
    #[cold]
    pub(super) fn spend(&self, message: &Message) {
        if message.is_fully_captured() && self.n_messages.fetch_add(1, Relaxed) < MAX_SEARCHED {
            self.last_packet.fetch_max(message.packet, Relaxed);
        }
    }

    pub(crate) fn covers(&self, message: &Message) -> bool {
        self.n_messages.load(Relaxed) <= MAX_SEARCHED
            || message.packet <= self.last_packet.load(Relaxed)
    }

    pub(super) fn reset(&self) {
        self.n_messages.store(0, Relaxed);
        self.last_packet.store(0, Relaxed);
    }
}
