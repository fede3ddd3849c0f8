//! Byte ranges within the buffers of a message.

/// Identifies a buffer of a message. [`BufferId::FRAME`] holds the captured bytes; each further
/// buffer holds the output of one decompression.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct BufferId(pub u16);

impl BufferId {
    /// The bytes of the message itself.
    pub const FRAME: BufferId = BufferId(0);
}

/// A byte range in one buffer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Span {
    /// The buffer that `at` refers to.
    pub buffer: BufferId,
    /// Offset of the first byte.
    pub at: usize,
    /// Number of bytes.
    pub len: usize,
}

impl Span {
    /// The bytes `at..end` of `buffer`.
    #[inline]
    pub fn new(buffer: BufferId, at: usize, end: usize) -> Span {
        Span { buffer, at, len: end.saturating_sub(at) }
    }

    /// Offset just past the last byte.
    pub fn end(self) -> usize {
        self.at + self.len
    }

    /// Whether the span contains byte `at` of `buffer`.
    pub fn contains(self, buffer: BufferId, at: usize) -> bool {
        self.buffer == buffer && self.at <= at && at < self.end()
    }

    /// Whether the span contains all of `other`.
    pub fn covers(self, other: Span) -> bool {
        self.buffer == other.buffer && self.at <= other.at && other.end() <= self.end()
    }
}
