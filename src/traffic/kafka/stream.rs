//! Per-direction state: the read position, whether it is a message boundary, and what was lost.

use std::ops::{Index, IndexMut};

use super::{Side, Window};

/// One value for each direction of a connection.
#[derive(Debug, Default)]
pub(super) struct PerSide<T> {
    a: T,
    b: T,
}

impl<T> Index<Side> for PerSide<T> {
    type Output = T;

    #[inline(always)]
    fn index(&self, side: Side) -> &T {
        match side {
            Side::A => &self.a,
            Side::B => &self.b,
        }
    }
}

impl<T> IndexMut<Side> for PerSide<T> {
    #[inline(always)]
    fn index_mut(&mut self, side: Side) -> &mut T {
        match side {
            Side::A => &mut self.a,
            Side::B => &mut self.b,
        }
    }
}

/// The stage that reads a stream next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Mode {
    /// The position is the first byte ever sent, and the protocol is still unknown.
    #[default]
    Start,
    /// The position is a message boundary.
    Framing,
    /// The next message boundary is unknown.
    Resync,
    /// The rest of the stream is discarded.
    Ignored,
}

/// The state of one direction.
#[derive(Debug, Default)]
pub(super) struct Stream {
    mode: Mode,
    /// Offset of the first byte not yet assigned to a message; `None` until the stream starts.
    position: Option<u64>,
    /// Offset at which the first message must start; `None` if the beginning was not captured.
    beginning: Option<u64>,
    /// Length of the frame at `position`, including its prefix; 0 until the size has been read.
    frame_len: u32,
    /// The header of the frame at `position` has been accepted.
    header_accepted: bool,
    /// Resynchronisation must discard its progress and start again at `position`.
    restart_search: bool,
    /// The size of the frame at `position` is in doubt, and bytes from either side may settle it.
    size_undecided: bool,
    /// The sender has written a wrong size prefix, so each of its messages must be measured.
    wrong_sizes: bool,
    closed: bool,
    has_data: bool,
    /// Every byte since the first one sent belongs to a message.
    contiguous: bool,
    /// Bytes may be missing after the known end. Their number is reported later, or never.
    tail_uncertain: bool,
    /// End of the last range that may hide an unseen message.
    loss_end: u64,
    /// Bytes discarded before the connection was classified.
    discarded: u64,
    /// End of the stream when it last ran out of messages. While framing, only new bytes in this
    /// direction can produce another.
    idle_at: Option<u64>,
}

impl Stream {
    #[inline]
    pub(super) fn mode(&self) -> Mode {
        self.mode
    }

    #[inline]
    pub(super) fn position(&self) -> Option<u64> {
        self.position
    }

    /// Starts the stream at the first byte that its sender ever sent, or after a PROXY header.
    pub(super) fn begin_at(&mut self, at: u64) {
        self.position = Some(at);
        self.beginning = Some(at);
        self.contiguous = true;
    }

    /// The offset of the sender's first message, if the stream has not advanced past it.
    pub(super) fn unread_beginning(&self) -> Option<u64> {
        self.beginning.filter(|_| self.position == self.beginning)
    }

    /// Moves the position without changing the mode.
    pub(super) fn seek(&mut self, at: u64) {
        self.position = Some(at);
    }

    /// Expects the next frame at `at`.
    #[inline]
    pub(super) fn resume_framing(&mut self, at: u64) {
        self.enter(Mode::Framing, at);
    }

    /// Starts a new search for a message boundary at `at`.
    pub(super) fn resync_from(&mut self, at: u64) {
        self.enter(Mode::Resync, at);
        self.restart_search = true;
        self.contiguous = false;
        self.extend_loss(at);
    }

    #[inline]
    fn enter(&mut self, mode: Mode, at: u64) {
        self.mode = mode;
        self.position = Some(at);
        self.frame_len = 0;
        self.header_accepted = false;
    }

    /// Makes a running search examine the bytes that it has rejected again.
    pub(super) fn restart_resync(&mut self) {
        if let (Mode::Resync, Some(at)) = (self.mode, self.position) {
            self.resync_from(at);
        }
    }

    /// The offset at which a new search must start, once for each [`Stream::resync_from`].
    pub(super) fn take_search_restart(&mut self) -> Option<u64> {
        let restart = std::mem::take(&mut self.restart_search);
        self.position.filter(|_| restart)
    }

    pub(super) fn ignore_rest(&mut self) {
        self.mode = Mode::Ignored;
    }

    /// Length of the current frame including its prefix, or 0 if its size has not been read.
    #[inline]
    pub(super) fn frame_len(&self) -> u32 {
        self.frame_len
    }

    pub(super) fn set_frame_len(&mut self, len: u32) {
        self.frame_len = len;
    }

    pub(super) fn is_header_accepted(&self) -> bool {
        self.header_accepted
    }

    /// Skips further header checks for the current frame.
    pub(super) fn accept_header(&mut self) {
        self.header_accepted = true;
    }

    pub(super) fn is_size_undecided(&self) -> bool {
        self.size_undecided
    }

    pub(super) fn set_size_undecided(&mut self, undecided: bool) {
        self.size_undecided = undecided;
    }

    #[inline]
    pub(super) fn has_wrong_sizes(&self) -> bool {
        self.wrong_sizes
    }

    pub(super) fn mark_wrong_size(&mut self) {
        self.wrong_sizes = true;
    }

    /// Whether `at` is the start of the next frame, none of which has been read.
    #[inline]
    pub(super) fn expects_frame_at(&self, at: u64) -> bool {
        self.mode == Mode::Framing
            && self.position == Some(at)
            && self.frame_len == 0
            && !self.closed
    }

    /// Whether no more bytes will arrive.
    #[inline]
    pub(super) fn is_closed(&self) -> bool {
        self.closed
    }

    pub(super) fn close(&mut self) {
        self.closed = true;
        self.idle_at = None;
    }

    /// Whether the stream has already been read up to `end` without finding another message.
    #[inline]
    pub(super) fn is_idle_at(&self, end: u64) -> bool {
        self.idle_at == Some(end)
    }

    #[inline]
    pub(super) fn set_idle_at(&mut self, end: u64) {
        self.idle_at = Some(end);
    }

    /// Whether any bytes were captured. Tracked only until the client is known.
    pub(super) fn has_data(&self) -> bool {
        self.has_data
    }

    /// Records whether `window` holds anything other than a gap.
    pub(super) fn observe(&mut self, window: &impl Window) {
        let all = window.start()..window.end();
        self.has_data |= !all.is_empty() && window.lost(all.clone()) != Some(all);
    }

    /// Whether every byte ever sent has been seen as part of a message.
    #[inline]
    pub(super) fn is_lossless(&self) -> bool {
        self.contiguous && !self.tail_uncertain
    }

    /// Whether the stream is neither unclassified nor being resynchronised.
    pub(super) fn is_in_sync(&self) -> bool {
        matches!(self.mode, Mode::Framing | Mode::Ignored)
    }

    /// Records that a frame was skipped without being identified.
    pub(super) fn mark_lossy(&mut self) {
        self.contiguous = false;
    }

    pub(super) fn is_tail_uncertain(&self) -> bool {
        self.tail_uncertain
    }

    pub(super) fn set_tail_uncertain(&mut self, uncertain: bool) {
        self.tail_uncertain = uncertain;
    }

    /// Records that messages before `end` may have been lost.
    pub(super) fn extend_loss(&mut self, end: u64) {
        self.loss_end = self.loss_end.max(end);
    }

    /// The offset from which no message can have been lost, if there is one.
    pub(super) fn loss_end(&self) -> Option<u64> {
        (self.position.is_some() && !self.tail_uncertain).then_some(self.loss_end)
    }

    /// Discards the unclassified bytes before `to`.
    pub(super) fn discard_to(&mut self, to: u64) {
        let at = self.position.unwrap_or(to);
        self.discarded += to.saturating_sub(at);
        self.position = Some(to.max(at));
    }

    /// Returns and resets the number of discarded bytes.
    pub(super) fn take_discarded(&mut self) -> u64 {
        std::mem::take(&mut self.discarded)
    }
}
