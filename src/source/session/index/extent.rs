//! The location of a message in the capture: just enough to reassemble it later.

use crate::traffic::capture::FileOffset;

/// Bounds the memory allocated for uncaptured bytes, since a size prefix can claim any length.
pub(crate) const MAX_UNCAPTURED_BYTES: usize = 64 << 20;

/// A reference to the bytes of a message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Extent {
    /// For a message in one packet, its first byte. Otherwise the first packet record that holds
    /// any of it.
    pub(crate) place: FileOffset,
    /// For a message in one packet, the packet record. Otherwise the last file offset that holds
    /// any of it or, in merged files, the last packet record.
    pub(crate) last: FileOffset,
    /// Timestamps of the first and the last byte.
    pub(crate) time: i64,
    pub(crate) last_time: i64,
    /// Frame length including the size prefix; 0 means that there is no message.
    pub(crate) size: u32,
    /// Number of bytes captured.
    pub(crate) captured: u32,
    /// Number of the packet that holds the first captured byte.
    pub(crate) packet: u64,
    /// TCP sequence number of the first byte.
    pub(crate) seq: u32,
    /// Whether the packet with the last byte was dropped, so that `last_time` is too early.
    pub(crate) is_end_lost: bool,
    /// Whether the stream ended within the message, so that the rest may never have been sent.
    pub(crate) is_unfinished: bool,
    /// Whether asterisks have replaced bytes that decoding needs. They count as uncaptured.
    pub(crate) is_masked: bool,
}

impl Extent {
    /// Whether there is a message.
    pub(super) fn is_some(&self) -> bool {
        self.size > 0
    }
}
