//! Recognises consecutive responses by their increasing correlation ids, at any offset.
//!
//! Brokers write several responses at once, so after a mid-stream start none may coincide with a
//! segment start for a long time. Size prefixes that repeatedly lead to the next id are conclusive
//! if a definition also consumes each frame exactly.

use crate::traffic::kafka::{
    Window,
    header::{RESPONSE_PREFIX_LEN, ResponsePrefix},
    limits,
    state::ConnectionState,
    validate::{self, ResponseEvidence, SchemaFit},
    window::read_i32,
};

/// Consecutive frames that confirm the first one when none of them matches a pending request.
const MIN_SEQUENCE_LEN: usize = 4;

/// Largest frame in a sequence.
const MAX_SEQUENCE_FRAME_SIZE: u32 = 1 << 16;

/// Bytes before a boundary that are searched for responses that lead to it.
pub(super) const MAX_LOOKBACK: u64 = 1 << 18;

/// Whether a sequence of responses starts at an offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SequenceCheck {
    Confirmed,
    Rejected,
    /// The ids increase, but the frames are not valid responses.
    NotResponses,
    /// Undecided until the stream reaches this offset.
    NeedMore(u64),
}

/// Checks whether the frames starting at `at` are a sequence of responses.
pub(super) fn check(state: &ConnectionState, at: u64, window: &mut impl Window) -> SequenceCheck {
    let mut frames: Vec<(u64, ResponsePrefix)> = Vec::new();
    let mut from = at;
    let mut is_enough = false;
    // Follow only the size prefixes until enough frames are complete.
    while !is_enough {
        let prefix = ResponsePrefix::read(from, window);
        let end = prefix.map_or(from + RESPONSE_PREFIX_LEN, |(_, end)| end);
        let last = frames.last().map(|&(_, last)| last);
        if window.lost(from..end).is_some()
            || prefix.is_some_and(|(next, _)| !continues(last, next))
        {
            return SequenceCheck::Rejected;
        }
        let Some((frame, _)) = prefix.filter(|_| end <= window.end()) else {
            return SequenceCheck::NeedMore(end);
        };
        let is_awaited = state.correlator.pending().find(frame.id, from).is_some();
        frames.push((from, frame));
        is_enough = frames.len() == MIN_SEQUENCE_LEN
            || frames.len() > 1 && is_awaited
            || frames.len() == 1 && is_fetch_response(state, at, window);
        from = end;
    }
    let mut last = None;
    let fits = frames.into_iter().all(|(at, frame)| {
        let step = last.replace(frame).map(|last| frame.id.wrapping_sub(last.id));
        fits(state, at, frame, step, window)
    });
    if fits { SequenceCheck::Confirmed } else { SequenceCheck::NotResponses }
}

/// Quick filter: whether a sequence could start at the beginning of `bytes`.
pub(super) fn may_start_in(bytes: &[u8]) -> bool {
    let Some(frame) = ResponsePrefix::parse(bytes) else {
        return false;
    };
    let next = bytes.get(frame.size as usize + 4..).and_then(ResponsePrefix::parse);
    continues(None, frame) && next.is_none_or(|next| continues(Some(frame), next))
}

/// Whether the segment at `at` holds the start of a Fetch response, up to a record batch.
pub(super) fn is_fetch_response(state: &ConnectionState, at: u64, window: &impl Window) -> bool {
    validate::is_fetch_response_prefix(state.catalogue, window.segment(at))
}

/// Whether two frames with increasing ids start at `at`.
pub(super) fn starts_at(at: u64, window: &mut impl Window) -> bool {
    ResponsePrefix::read(at, window).is_some_and(|(frame, end)| {
        continues(None, frame)
            && ResponsePrefix::read(end, window)
                .is_some_and(|(next, _)| continues(Some(frame), next))
    })
}

/// Extends a sequence backwards from `boundary`, no further than `from`. Returns the offset of its
/// first response, or `boundary` if no response precedes it.
pub(super) fn extend_back(
    state: &ConnectionState,
    from: u64,
    boundary: u64,
    window: &mut impl Window,
) -> u64 {
    let min_offset = from.max(window.start()).max(boundary.saturating_sub(MAX_LOOKBACK));
    let mut at = boundary;
    while let Some(previous) = previous_response(state, min_offset, at, window) {
        at = previous;
    }
    at
}

/// The offset of the response that ends at `at`, if it starts at or after `min_offset`.
fn previous_response(
    state: &ConnectionState,
    min_offset: u64,
    at: u64,
    window: &mut impl Window,
) -> Option<u64> {
    let next = read_i32(window, at + 4)?;
    let mut from = min_offset.max(at.saturating_sub(u64::from(MAX_SEQUENCE_FRAME_SIZE)));
    while let Some(gap) = window.lost(from..at) {
        from = gap.end;
    }
    let len = at.checked_sub(from)? as usize;
    let bytes = window.bytes(from, len);
    let ends_at_next = |&idx: &usize| {
        bytes.get(idx..).and_then(ResponsePrefix::parse).is_some_and(|frame| {
            frame.size as usize + idx + 4 == len
                && frame.id > 0
                && (1..=limits::MAX_SMALL_FRAME_STEP).contains(&next.wrapping_sub(frame.id))
        })
    };
    let starts: Vec<usize> = (0..len.saturating_sub(7)).rev().filter(ends_at_next).collect();
    starts.into_iter().map(|idx| from + idx as u64).find(|&start| {
        ResponsePrefix::read(start, window).is_some_and(|(frame, _)| {
            let step = next.wrapping_sub(frame.id);
            fits(state, start, frame, Some(step), window)
        })
    })
}

fn continues(last: Option<ResponsePrefix>, frame: ResponsePrefix) -> bool {
    let is_next = last.is_none_or(|last| {
        (1..=limits::MAX_SMALL_FRAME_STEP).contains(&frame.id.wrapping_sub(last.id))
    });
    // Id 0 is excluded because zeros occur in any data.
    is_next && frame.id > 0 && (4..=MAX_SEQUENCE_FRAME_SIZE).contains(&frame.size)
}

/// Whether a complete frame fits its pending request or, if it has none, any response definition.
/// `step` is the difference between its id and its neighbour's.
fn fits(
    state: &ConnectionState,
    at: u64,
    frame: ResponsePrefix,
    step: Option<i32>,
    window: &mut impl Window,
) -> bool {
    let bytes = window.bytes(at, frame.size as usize + 4);
    let pending = state.correlator.pending().find(frame.id, at);
    if let Some((api_key, version)) = pending.and_then(|pending| pending.api) {
        let fit = validate::response_fit(state.catalogue, bytes, api_key, version);
        return matches!(fit, SchemaFit::Exact(_));
    }
    match validate::response_evidence(state.catalogue, bytes) {
        ResponseEvidence::NoFit => false,
        ResponseEvidence::Strong if validate::has_distinctive_body(bytes) => true,
        // Weak content needs a consecutive id.
        ResponseEvidence::Weak | ResponseEvidence::Strong => step.is_none_or(|step| step == 1),
    }
}
