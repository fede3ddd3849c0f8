//! Where in the capture messages are being read, for a display of progress.

use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering},
};

use super::{Message, Session};

/// Only every so many packets are noted, so that threads rarely write to the same cache line.
const SAMPLING: u64 = 17;

/// The number of the packet that was read last.
#[derive(Clone, Debug, Default)]
pub(crate) struct LastPacket(Arc<AtomicU64>);

impl LastPacket {
    pub(super) fn note(&self, message: &Message) {
        if message.packet.is_multiple_of(SAMPLING) {
            self.0.store(message.packet, Ordering::Relaxed);
        }
    }

    /// `None` if nothing has been read since the last call.
    pub(crate) fn take(&self) -> Option<u64> {
        Some(self.0.swap(0, Ordering::Relaxed)).filter(|&packet| packet > 0)
    }
}

impl Session {
    pub(crate) fn last_packet(&self) -> LastPacket {
        self.last_packet.clone()
    }
}
