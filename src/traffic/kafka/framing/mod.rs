//! Reads frame after frame by size prefix while the message boundary is known, and starts
//! resynchronisation when it is lost.

mod bad_length;
mod header_check;
mod request;
mod wrong_size;

use std::ops::ControlFlow::{self, Break, Continue};

use super::header::{FIXED_HEADER_LEN, RequestHeader};
use super::state::ConnectionState;
use super::stream::Mode;
use super::window::read_u32;
use super::{ExchangeId, Frame, Side, StreamEvent, Window, limits};
use bad_length::FrameEnd;
use wrong_size::Length;

pub(super) use header_check::is_request_boundary;
pub(super) use wrong_size::is_common_mistake;

/// `Break(Some(_))` reports an event; `Break(None)` waits for more bytes.
type Step<T = ()> = ControlFlow<Option<StreamEvent>, T>;

/// Where and when a frame starts.
#[derive(Clone, Copy, Debug)]
pub(super) struct FrameOrigin {
    pub(super) side: Side,
    /// Stream offset of the size prefix.
    pub(super) at: u64,
    /// End of the other stream when the frame arrived.
    pub(super) other_end: u64,
    /// Identifies the exchange if the frame starts one.
    pub(super) exchange: ExchangeId,
}

impl FrameOrigin {
    #[inline(always)]
    fn frame(self, len: u32, had: u32) -> Frame {
        Frame { side: self.side, at: self.at, len, had }
    }
}

/// Reads frames from `side` until one produces an event or more bytes are needed. `other_end` is the
/// current end of the opposite stream.
pub(super) fn next_event(
    state: &mut ConnectionState,
    side: Side,
    window: &mut impl Window,
    other_end: u64,
    exchange: ExchangeId,
) -> Option<StreamEvent> {
    loop {
        let at = state.streams[side].position()?;
        let origin = FrameOrigin { side, at, other_end: window.met(at), exchange };
        if let Break(event) = read_frame(state, origin, other_end, window) {
            return event;
        }
    }
}

/// Fast path for a well-formed message that lies entirely in `segment`. Returns `None` if the
/// general path is needed. The event goes to the inlined `emit` so that it is constructed in place.
#[inline(always)]
pub(super) fn read_in_segment<T>(
    state: &mut ConnectionState,
    origin: FrameOrigin,
    segment: &[u8],
    emit: impl FnOnce(StreamEvent) -> T,
) -> Option<T> {
    let size = u32::from_be_bytes(*segment.first_chunk()?);
    let bytes = segment.get(..usize::try_from(size).ok()?.checked_add(4)?)?;
    // The rest of the segment may belong to a first message whose size is too small.
    if state.streams[origin.side].has_wrong_sizes()
        || bytes.len() < segment.len()
            && wrong_size::is_first_message(state, origin.side)
            && state.tolerates_mistakes()
    {
        return None;
    }
    let frame = origin.frame(size + 4, size + 4);
    let emitted = if state.client() == Some(frame.side) {
        let (header, fit) = RequestHeader::read(state.catalogue, bytes, frame.len)?;
        if !header_check::is_acceptable(header, fit) {
            return None;
        }
        emit(request::record(state, origin, frame, header, bytes))
    } else {
        let id = i32::from_be_bytes(*bytes.get(4..)?.first_chunk()?);
        // With several requests pending, a corrupt size could cover later responses.
        let may_cover_others = state.correlator.pending().len() >= 2;
        if state.correlator.is_ambiguous(&state.streams)
            || may_cover_others && bad_length::mismatches_request(state, bytes, id, frame.at)
        {
            return None;
        }
        let classification = &mut state.classification;
        emit(state.correlator.match_by_id(frame, id, bytes, classification)?)
    };
    state.streams[frame.side].resume_framing(frame.end());
    Some(emitted)
}

/// Reads one frame. Continues if the frame was skipped without an event.
fn read_frame(
    state: &mut ConnectionState,
    origin: FrameOrigin,
    other_end: u64,
    window: &mut impl Window,
) -> Step {
    let FrameOrigin { side, at, .. } = origin;
    state.streams[side].set_size_undecided(false);
    let is_new = state.streams[side].frame_len() == 0;
    if is_new
        && !state.correlator.in_raw_sasl()
        && let Some(event) = read_in_segment(state, origin, window.segment(at), |event| event)
    {
        return Break(Some(event));
    }
    let length = wrong_size::check(state, side, at, other_end, window);
    let stream = &mut state.streams[side];
    match length {
        Length::AsDeclared if is_new => read_size(state, side, at, window)?,
        Length::AsDeclared => {}
        Length::Measured(len) => {
            stream.mark_wrong_size();
            stream.set_frame_len(len);
            return consume(state, origin, false, window);
        }
        Length::Undecided => {
            stream.set_size_undecided(true);
            return Break(None);
        }
    }
    let end = at + u64::from(state.streams[side].frame_len());
    let is_malformed = await_frame(state, side, at, window)?;
    match bad_length::find_end(state, side, at..end, window) {
        FrameEnd::AsDeclared => consume(state, origin, is_malformed, window),
        FrameEnd::NeedMore => Break(None),
        FrameEnd::Earlier(next) => {
            let len = (next - at) as u32;
            let event = match_response(state, origin.frame(len, len), window);
            state.streams[side].resume_framing(next);
            event.map_or(Continue(()), |event| Break(Some(event)))
        }
    }
}

fn read_size(state: &mut ConnectionState, side: Side, at: u64, window: &mut impl Window) -> Step {
    let is_client = state.client() == Some(side);
    if let Some(gap) = window.lost(at..at + 4) {
        if !is_client {
            state.correlator.skip_oldest();
        }
        return lose_framing(state, side, at, gap.end);
    }
    let Some(size) = read_u32(window, at) else {
        let stream = &mut state.streams[side];
        if stream.is_closed() {
            stream.ignore_rest();
        }
        return Break(None);
    };
    let min_size = match (state.correlator.in_raw_sasl(), is_client) {
        (true, _) => 0,
        (false, true) => 8,
        (false, false) => 4,
    };
    if size < min_size || size > limits::MAX_FRAME_SIZE {
        return lose_framing(state, side, at, at);
    }
    state.streams[side].set_frame_len(size + 4);
    Continue(())
}

/// Checks the header of the frame at `at` and waits for the frame to end. Continues with `true` if
/// the frame is acceptable only as a request with a malformed header.
fn await_frame(
    state: &mut ConnectionState,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> Step<bool> {
    let stream = &state.streams[side];
    let frame_len = stream.frame_len();
    let (is_accepted, is_closed) = (stream.is_header_accepted(), stream.is_closed());
    let end = at + u64::from(frame_len);
    let stream_end = window.end();
    let is_arriving = stream_end < end && !is_closed;
    if is_arriving && (is_accepted || stream_end < at + u64::from(FIXED_HEADER_LEN + 2)) {
        return Break(None);
    }
    if is_accepted || header_check::is_plausible_frame(state, side, at, frame_len, window) {
        if !is_arriving {
            return Continue(false);
        }
        state.streams[side].accept_header();
        return Break(None);
    }
    if header_check::may_be_misnumbered_response(state, side, frame_len) {
        return match header_check::is_misnumbered_response(state, at..end, window) {
            true => Continue(false),
            false if is_arriving && window.starts_segment(at) => Break(None),
            false => lose_framing(state, side, at, at),
        };
    }
    if !header_check::may_be_malformed_request(state, side, at, frame_len, window) {
        return lose_framing(state, side, at, at);
    }
    if is_arriving {
        return Break(None);
    }
    match is_request_boundary(state, end, window) {
        Some(true) => Continue(true),
        None if !is_closed => Break(None),
        _ => lose_framing(state, side, at, at),
    }
}

/// Reports a frame of which no more bytes will arrive, and advances past it.
fn consume(
    state: &mut ConnectionState,
    mut origin: FrameOrigin,
    is_malformed: bool,
    window: &mut impl Window,
) -> Step {
    let FrameOrigin { side, at, .. } = origin;
    let len = state.streams[side].frame_len();
    let end = at + u64::from(len);
    let stream_end = window.end();
    let has_gap = window.lost(at..end.min(stream_end)).is_some();
    // A gap that starts in this frame and extends past its end also hides the next boundary.
    let overlapping_gap = if has_gap {
        window.lost(end.saturating_sub(1)..end).filter(|gap| gap.end > end)
    } else {
        None
    };
    let present = match &overlapping_gap {
        Some(gap) => gap.start - at,
        None => stream_end.min(end) - at,
    };
    let frame = origin.frame(len, present as u32);
    if !has_gap && present > 0 {
        // The broker responds only after the last byte. With a gap, that byte's arrival is no guide,
        // because gaps are detected late.
        origin.other_end = window.met(at + present - 1);
    }
    let event = if is_malformed {
        request::read_unchecked(state, origin, frame, window)
    } else if state.client() == Some(side) {
        request::read(state, origin, frame, window)
    } else {
        match_response(state, frame, window)
    };
    let stream = &mut state.streams[side];
    if stream_end < end {
        stream.seek(stream_end);
        stream.ignore_rest();
    } else if let Some(gap) = overlapping_gap {
        stream.resync_from(gap.end);
        state.lose_messages(side, end);
    } else {
        stream.resume_framing(end);
    }
    if event.is_some() {
        return Break(event);
    }
    // Too little of the frame was captured to identify it.
    state.streams[side].mark_lossy();
    state.lose_messages(side, at);
    match state.streams[side].mode() {
        Mode::Framing => Continue(()),
        _ => Break(None),
    }
}

fn match_response(
    state: &mut ConnectionState,
    frame: Frame,
    window: &mut impl Window,
) -> Option<StreamEvent> {
    let correlator = &mut state.correlator;
    correlator.match_frame(frame, window, &state.streams, &mut state.classification)
}

/// Reports that the boundary was lost at `at`, and searches for the next one from `search_from`.
fn lose_framing<T>(state: &mut ConnectionState, side: Side, at: u64, search_from: u64) -> Step<T> {
    state.streams[side].resync_from(search_from);
    state.lose_messages(side, at);
    Break(Some(StreamEvent::LostFraming { side, at }))
}
