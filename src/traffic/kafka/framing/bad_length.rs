//! Detects a response whose corrupt size prefix makes it cover the responses after it.
//!
//! A frame is split if it does not fit its request and the response to another pending request
//! starts inside it. Either the bytes before that response must fit the first request, or that
//! response must be complete and valid. Any responses directly after it must be valid too.

use std::ops::Range;

use crate::traffic::kafka::{
    ExchangeId, Side, Window,
    correlate::PendingRequest,
    header::{RESPONSE_PREFIX_LEN, ResponsePrefix},
    state::ConnectionState,
    validate::{self, SchemaFit},
    window::read_i32,
};

/// Bytes of a frame that are scanned for other responses, and the candidate offsets that are tried.
const MAX_SCANNED_BYTES: u64 = 1 << 20;
const MAX_INNER_CANDIDATES: usize = 64;

/// Consecutive responses that are validated to confirm the first.
const MAX_CONFIRMING_RESPONSES: usize = 4;

/// Whether a complete frame does not fit the request with correlation id `id`.
pub(super) fn mismatches_request(state: &ConnectionState, bytes: &[u8], id: i32, at: u64) -> bool {
    let pending = state.correlator.pending().find(id, at);
    pending.is_some_and(|pending| fit(state, bytes, &pending) == SchemaFit::Mismatch)
}

fn fit(state: &ConnectionState, bytes: &[u8], pending: &PendingRequest) -> SchemaFit {
    pending.api.map_or(SchemaFit::Unknown, |(api_key, version)| {
        validate::response_fit(state.catalogue, bytes, api_key, version)
    })
}

/// Where a frame really ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FrameEnd {
    /// At the end given by its size prefix.
    AsDeclared,
    /// At this offset, where the next message starts.
    Earlier(u64),
    /// A few more bytes are needed to decide.
    NeedMore,
}

/// Finds the real end of the message in `frame`, of which no more bytes will arrive.
pub(super) fn find_end(
    state: &ConnectionState,
    side: Side,
    frame: Range<u64>,
    window: &mut impl Window,
) -> FrameEnd {
    let end = frame.end;
    let stream_end = window.end();
    let next = inner_candidates(state, side, frame.clone(), window);
    let Some((request, offsets)) = next else {
        return FrameEnd::AsDeclared;
    };
    let fits = |bytes: &[u8]| matches!(fit(state, bytes, &request), SchemaFit::Exact(_));
    let is_next = |offset: &u64| {
        let mut matched = vec![request.exchange];
        let n_complete = count_responses(state, *offset, &mut matched, window);
        n_complete.is_some_and(|n_complete| {
            n_complete > 0 || fits(window.bytes(frame.start, (offset - frame.start) as usize))
        })
    };
    if let Some(offset) = offsets.into_iter().find(is_next) {
        return FrameEnd::Earlier(offset);
    }
    // The prefix of the next response may straddle the declared end.
    let may_straddle =
        stream_end < end + RESPONSE_PREFIX_LEN - 1 && !state.streams[side].is_closed();
    let mut tail = end.saturating_sub(RESPONSE_PREFIX_LEN - 1)..end;
    let ends_body = |offset| fits(window.bytes(frame.start, (offset - frame.start) as usize));
    if may_straddle && frame.start + RESPONSE_PREFIX_LEN <= tail.start && tail.any(ends_body) {
        FrameEnd::NeedMore
    } else {
        FrameEnd::AsDeclared
    }
}

/// If `frame` does not fit its request, returns that request and the offsets in the frame at which
/// the response to another request may start.
fn inner_candidates(
    state: &ConnectionState,
    side: Side,
    frame: Range<u64>,
    window: &mut impl Window,
) -> Option<(PendingRequest, Vec<u64>)> {
    let Range { start: at, end } = frame;
    let queue = state.correlator.pending();
    // Reused ids cannot distinguish a response from other bytes.
    if state.client() != Some(side.other()) || queue.len() < 2 || queue.reuses_ids() {
        return None;
    }
    let stream_end = window.end();
    let scan_end = stream_end.min(end + RESPONSE_PREFIX_LEN - 1).min(at + MAX_SCANNED_BYTES);
    if window.lost(at..end.min(stream_end)).is_some() {
        return None;
    }
    let id = read_i32(window, at + 4)?;
    let request = queue.find(id, at)?;
    if end <= stream_end
        && !mismatches_request(state, window.bytes(at, (end - at) as usize), id, at)
    {
        return None;
    }
    let ids = queue.id_range()?;
    let bytes = window.bytes(at, (scan_end - at) as usize);
    let prefixes = bytes.windows(RESPONSE_PREFIX_LEN as usize).enumerate();
    let offsets = prefixes.skip(RESPONSE_PREFIX_LEN as usize).filter(|(_, prefix)| {
        ResponsePrefix::parse(prefix).is_some_and(|next| {
            next.has_plausible_size() && next.id != id && ids.contains(&next.id)
        })
    });
    let offsets = offsets.map(|(idx, _)| at + idx as u64);
    Some((request, offsets.take(MAX_INNER_CANDIDATES).collect()))
}

/// Counts the consecutive complete responses from `at` on, each to a request that is not yet in
/// `matched`. Returns `None` if anything else is among the first few frames.
fn count_responses(
    state: &ConnectionState,
    at: u64,
    matched: &mut Vec<ExchangeId>,
    window: &mut impl Window,
) -> Option<usize> {
    let mut at = at;
    for n_complete in 0..MAX_CONFIRMING_RESPONSES {
        let Some((prefix, end)) = ResponsePrefix::read(at, window) else {
            return Some(n_complete);
        };
        let pending = state.correlator.pending().find(prefix.id, at)?;
        if !prefix.has_plausible_size() || matched.contains(&pending.exchange) {
            return None;
        }
        if window.end() < end || window.lost(at..end).is_some() {
            return Some(n_complete);
        }
        let bytes = window.bytes(at, (end - at) as usize);
        if !matches!(fit(state, bytes, &pending), SchemaFit::Exact(_)) {
            return None;
        }
        matched.push(pending.exchange);
        at = end;
    }
    Some(MAX_CONFIRMING_RESPONSES)
}
