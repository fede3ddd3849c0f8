//! Recognises a stream that holds nothing but Heartbeat responses.
//!
//! Such a response is only an id and an error code, and other protocols have similar frames. A long
//! unbroken run is accepted if its ids increase, every error code is 0 or one that Heartbeat uses,
//! and the peer has sent nothing.

use std::ops::Range;

use super::chain::MAX_AWAITED_LEN;
use crate::traffic::kafka::{
    Side, Window,
    header::{RESPONSE_PREFIX_LEN, ResponsePrefix},
    limits,
    resync::backfill,
    state::ConnectionState,
    validate::{self, ResponseEvidence},
};

/// Consecutive frames that each hold only an error code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::traffic::kafka) struct StatusOnlyRun {
    /// Offset just past the last frame.
    end: u64,
    last: ResponsePrefix,
    n_frames: u32,
    n_errors: u32,
    /// Some frames are in the flexible encoding.
    has_flexible: bool,
}

/// Sizes of a status-only response in the non-flexible and the flexible encoding.
const NON_FLEXIBLE_SIZE: u32 = 10;
const FLEXIBLE_SIZE: u32 = 12;

/// Whether a status-only frame is in the flexible encoding.
pub(super) fn is_flexible(frame: ResponsePrefix) -> bool {
    frame.size != NON_FLEXIBLE_SIZE
}

/// The decision about a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RunOutcome {
    /// The frames are responses, and one of them starts at this offset.
    Responses(u64),
    NeedMore(StatusOnlyRun),
    /// The run ends at this offset without being long enough.
    Ended(u64),
    /// Earlier frames of the same size are not status-only, so this is another protocol.
    Refuted(u64),
}

impl StatusOnlyRun {
    /// A run of `n_frames` frames that ends at offset `end` with the frame `last`.
    pub(super) fn new(
        end: u64,
        last: ResponsePrefix,
        n_frames: usize,
        n_errors: u32,
        has_flexible: bool,
    ) -> StatusOnlyRun {
        StatusOnlyRun {
            end,
            last,
            n_frames: u32::try_from(n_frames).unwrap_or(u32::MAX),
            n_errors,
            has_flexible,
        }
    }

    /// Whether the run is long enough. Zeros occur in other protocols, especially as 8-byte
    /// integers. Group errors are stronger evidence, provided that they are rare.
    fn is_long_enough(self) -> bool {
        match self.n_errors {
            0 => !self.has_flexible && self.n_frames >= limits::MIN_ERROR_FREE_FRAMES,
            n => self.n_frames >= limits::MIN_STATUS_ONLY_FRAMES && n <= self.n_frames / 4,
        }
    }

    /// Offset just past the last frame.
    pub(super) fn end(self) -> u64 {
        self.end
    }

    /// Extends the run over the frames that have arrived since the last call.
    pub(super) fn advance(
        mut self,
        state: &ConnectionState,
        side: Side,
        window: &mut impl Window,
    ) -> RunOutcome {
        while let Some((next, end)) = ResponsePrefix::read(self.end, window) {
            let is_in_sequence = self.last.id != next.id && self.last.may_precede(next);
            let is_lost = window.lost(self.end..end).is_some();
            if !is_in_sequence || u64::from(next.size) > MAX_AWAITED_LEN || is_lost {
                return RunOutcome::Ended(self.end);
            }
            if window.end() < end {
                break;
            }
            let bytes = window.bytes(self.end, next.size as usize + 4);
            match validate::heartbeat_error_code(bytes) {
                Some(error) => self.n_errors += u32::from(error != 0),
                None if is_distinctive(state, bytes) => return RunOutcome::Responses(self.end),
                None => return RunOutcome::Ended(self.end),
            }
            self.n_frames = self.n_frames.saturating_add(1);
            self.has_flexible |= is_flexible(next);
            if self.is_long_enough() {
                let from = state.streams[side].position().unwrap_or(self.end);
                let first = backfill::first_response(state, from..self.end, window);
                return if small_frames_are_status_only(first..self.end, window) {
                    RunOutcome::Responses(self.end)
                } else {
                    RunOutcome::Refuted(end)
                };
            }
            (self.end, self.last) = (end, next);
        }
        match window.lost(self.end..self.end + RESPONSE_PREFIX_LEN) {
            Some(_) => RunOutcome::Ended(self.end),
            None => RunOutcome::NeedMore(self),
        }
    }
}

/// Whether every frame in `range` that has the size of a status-only response is one.
fn small_frames_are_status_only(range: Range<u64>, window: &mut impl Window) -> bool {
    let mut at = range.start;
    while at < range.end
        && let Some((frame, end)) = ResponsePrefix::read(at, window)
    {
        let is_small = frame.size == NON_FLEXIBLE_SIZE || frame.size == FLEXIBLE_SIZE;
        if is_small
            && validate::heartbeat_error_code(window.bytes(at, frame.size as usize + 4)).is_none()
        {
            return false;
        }
        at = end;
    }
    true
}

/// Whether a frame is a response that is unlikely to fit by chance.
fn is_distinctive(state: &ConnectionState, bytes: &[u8]) -> bool {
    validate::has_distinctive_body(bytes)
        && validate::response_evidence(state.catalogue, bytes) == ResponseEvidence::Strong
}
