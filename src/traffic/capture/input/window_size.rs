//! The size of the window of live input, and how it is divided.

use super::{limits, quota::temporary_space};

/// The size of the ring buffer that holds a live input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct WindowSize(u64);

impl WindowSize {
    /// Leaves room for a batch of packets and the largest one, even if it is halved.
    pub(crate) const MIN: u64 = 4 << 20;

    /// A window of `bytes`, or of half of the temporary space if that is less: decrypted data needs
    /// as much again. `None` if there is no room for one.
    pub(crate) fn fitted(bytes: u64) -> Option<WindowSize> {
        let limit = limits::SPOOL_BYTES.configured().ok()?.bytes;
        let space = temporary_space().map_or(limit, |free| free.min(limit));
        let bytes = bytes.min(space / 2) & !0xf_ffff;
        (bytes >= WindowSize::MIN).then_some(WindowSize(bytes))
    }

    /// The window of each followed file, of which two are held after a rotation.
    pub(crate) fn halved(self) -> WindowSize {
        WindowSize(self.0 / 2)
    }

    pub(crate) fn bytes(self) -> u64 {
        self.0
    }

    /// The length of the largest packet record or block.
    pub(crate) fn max_record_len(self) -> u64 {
        self.0 / 8
    }

    /// How much of what was indexed is kept. The rest of the window absorbs bursts.
    pub(crate) fn history_len(self) -> u64 {
        self.0 - self.max_record_len() - (self.0 / 4).max(1 << 20)
    }

    /// How much is discarded at a time.
    pub(crate) fn step_len(self) -> u64 {
        self.0 / 16
    }
}
