//! Weighs the evidence that a response starts at a given offset.

use super::Assessment;
use crate::traffic::kafka::{
    Side, Window,
    correlate::PendingRequest,
    header::{RESPONSE_PREFIX_LEN, ResponsePrefix, is_successor},
    limits,
    resync::id_sequence::{self, SequenceCheck},
    state::ConnectionState,
    validate::{self, ResponseEvidence, SchemaFit},
    window::ends_segment,
};

/// Assesses a response from `side` at offset `at`.
pub(super) fn assess_response(
    state: &ConnectionState,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> Assessment {
    let closed = state.streams[side].is_closed();
    let Some((prefix, end)) = ResponsePrefix::read(at, window) else {
        return Assessment::Reject;
    };
    if !prefix.has_plausible_size() {
        return Assessment::Reject;
    }
    let (size, correlation_id) = (prefix.size, prefix.id);
    let starts_segment = window.starts_segment(at);
    if starts_segment && id_sequence::is_fetch_response(state, at, window) {
        return Assessment::Accept;
    }
    let gap = window.lost(at..end);
    let response = ResponseCandidate {
        at,
        end,
        size,
        correlation_id,
        starts_segment,
        closed,
        has_gap: gap.is_some(),
        is_complete: gap.is_none() && window.end() >= end,
    };
    let Some(pending) = state.correlator.pending().find(correlation_id, at) else {
        return match id_sequence::check(state, at, window) {
            SequenceCheck::Confirmed => Assessment::Accept,
            SequenceCheck::NeedMore(_) if !closed && !starts_segment => Assessment::Defer,
            SequenceCheck::NeedMore(_) | SequenceCheck::Rejected | SequenceCheck::NotResponses => {
                response.assess_orphan(state, window)
            }
        };
    };
    if response.is_complete {
        response.assess_complete(state, pending, window)
    } else {
        response.assess_partial(state, pending, window)
    }
}

/// A frame with a plausible response size.
struct ResponseCandidate {
    at: u64,
    end: u64,
    size: u32,
    correlation_id: i32,
    starts_segment: bool,
    /// No more bytes will arrive.
    closed: bool,
    has_gap: bool,
    is_complete: bool,
}

impl ResponseCandidate {
    /// Assesses an incomplete response whose correlation id matches `pending`.
    fn assess_partial(
        &self,
        state: &ConnectionState,
        pending: PendingRequest,
        window: &mut impl Window,
    ) -> Assessment {
        let &ResponseCandidate { at, end, closed, .. } = self;
        let is_oldest = state.correlator.pending().oldest() == Some(pending);
        let prefix_fits = prefix_fits(state, pending, at, self.size, window);
        if !self.has_gap && !closed {
            return if self.starts_segment && (prefix_fits || is_oldest) {
                Assessment::DeferAndBlock
            } else {
                Assessment::Defer
            };
        }
        if !self.starts_segment {
            return Assessment::Reject;
        }
        // The capture ends inside the response to the oldest request. Id 0 is excluded because
        // zeros occur in any data.
        let is_truncated = !self.has_gap && closed && is_oldest && self.correlation_id != 0;
        if is_truncated && prefix_fits {
            return Assessment::Accept;
        }
        let is_next =
            is_oldest || is_successor(state.correlator.last_response_id(), self.correlation_id);
        if ends_segment(end, window) || is_next && is_within_segment(at, end, window) {
            Assessment::Accept
        } else if window.end() < end && !closed {
            Assessment::Defer
        } else {
            Assessment::Reject
        }
    }

    /// Assesses a complete response whose correlation id matches `pending`.
    fn assess_complete(
        &self,
        state: &ConnectionState,
        pending: PendingRequest,
        window: &mut impl Window,
    ) -> Assessment {
        let &ResponseCandidate { at, end, size, correlation_id, starts_segment, closed, .. } = self;
        let frame = window.bytes(at, size as usize + 4);
        let fits_one = |pending: &PendingRequest| {
            pending.api.is_some_and(|(api_key, version)| {
                let fit = validate::response_fit(state.catalogue, frame, api_key, version);
                matches!(fit, SchemaFit::Exact(_))
            })
        };
        let mut candidates = state.correlator.pending().candidates(correlation_id, at);
        let fits = fits_one(&pending)
            || state.correlator.is_ambiguous(&state.streams) && candidates.any(fits_one);
        if fits && starts_segment {
            return Assessment::Accept;
        }
        // After a lost size prefix, a correlation id and an array length can read as a size and the
        // id of an old request.
        if !fits && (!starts_segment || pending.overtaken) {
            return Assessment::Reject;
        }
        if ends_segment(end, window) && (starts_segment || size >= limits::MIN_DISTINCTIVE_SIZE) {
            return Assessment::Accept;
        }
        match is_followed_by_response(state, correlation_id, at, end, window) {
            Some(true) if fits || self.has_supporting_evidence(state, window) => Assessment::Accept,
            Some(_) => Assessment::Reject,
            // The next frame can never confirm this one, but a fit of this size is conclusive.
            None if fits && size >= limits::MIN_DISTINCTIVE_SIZE && is_prefix_lost(end, window) => {
                Assessment::Accept
            }
            None if closed => Assessment::Accept,
            None => Assessment::Defer,
        }
    }

    /// Assesses a response whose request was not captured. It must start a segment, and either end
    /// one or be followed by another response.
    fn assess_orphan(&self, state: &ConnectionState, window: &mut impl Window) -> Assessment {
        let &ResponseCandidate { at, end, correlation_id, closed, .. } = self;
        if !self.starts_segment {
            return Assessment::Reject;
        }
        if !is_plausible_orphan_id(state, correlation_id) {
            // The id is no evidence, so the content must be conclusive.
            let is_conclusive = self.is_complete && ends_segment(end, window) && {
                let bytes = window.bytes(at, (end - at) as usize);
                let is_misnumbered = state.tolerates_mistakes()
                    && self.size >= limits::MIN_DISTINCTIVE_SIZE
                    && validate::has_nonzero_body(bytes)
                    && state.correlator.fits_pending_request(bytes);
                is_misnumbered
                    || validate::has_conclusive_body(bytes)
                        && validate::response_evidence(state.catalogue, bytes)
                            == ResponseEvidence::Strong
            };
            return if is_conclusive { Assessment::Accept } else { Assessment::Reject };
        }
        if !self.is_complete {
            let may_complete = window.end() < end && !self.has_gap && !closed;
            return if may_complete { Assessment::Defer } else { Assessment::Reject };
        }
        if ends_segment(end, window) {
            // A few bytes from the middle of a message can end a segment too, so validate them.
            let bytes = window.bytes(at, (end - at) as usize);
            let fits = match correlation_id {
                // Id 0 needs more evidence because zeros occur in any data.
                0 => {
                    validate::response_evidence(state.catalogue, bytes) == ResponseEvidence::Strong
                }
                _ => validate::any_response_fits(state.catalogue, bytes),
            };
            if fits {
                return Assessment::Accept;
            }
            if correlation_id == 0 {
                return Assessment::Reject;
            }
        }
        match is_followed_by_response(state, correlation_id, at, end, window) {
            Some(true) if self.has_supporting_evidence(state, window) => Assessment::Accept,
            None if !closed => Assessment::Defer,
            _ => Assessment::Reject,
        }
    }

    /// Whether a complete frame has more evidence than being followed by a size and a higher id,
    /// which any array of small integers is. A malformed frame must end a segment, or both it and
    /// the next frame must match pending requests.
    fn has_supporting_evidence(&self, state: &ConnectionState, window: &mut impl Window) -> bool {
        let next = ResponsePrefix::read(self.end, window).map(|(next, _)| next.id);
        let is_awaited = |id| {
            id != self.correlation_id && state.correlator.pending().find(id, self.end).is_some()
        };
        if ends_segment(self.end, window)
            || state.correlator.pending().contains(self.correlation_id)
                && next.is_some_and(is_awaited)
        {
            return true;
        }
        let bytes = window.bytes(self.at, self.size as usize + 4);
        if next == self.correlation_id.checked_add(1) {
            validate::response_evidence(state.catalogue, bytes) != ResponseEvidence::NoFit
        } else {
            validate::any_response_is_distinctive(state.catalogue, bytes)
        }
    }
}

/// Whether any of the size and correlation id at `at` is lost.
fn is_prefix_lost(at: u64, window: &impl Window) -> bool {
    window.lost(at..at + RESPONSE_PREFIX_LEN).is_some()
}

/// Whether the captured part of the frame at `at` is consistent with a response to `pending`.
fn prefix_fits(
    state: &ConnectionState,
    pending: PendingRequest,
    at: u64,
    size: u32,
    window: &mut impl Window,
) -> bool {
    let Some((api_key, version)) = pending.api else {
        return false;
    };
    let prefix = window.bytes(at, limits::MAX_PREFIX_LEN);
    let len = size as usize + 4;
    validate::response_prefix_fits(state.catalogue, prefix, len, api_key, version)
}

/// Whether `at..end` lies within one segment, whose end need not have been captured.
fn is_within_segment(at: u64, end: u64, window: &impl Window) -> bool {
    end <= window.next_segment(at + 1).unwrap_or(window.end())
}

/// Whether the id of an unmatched response is shortly after the last response's or, if there was
/// none, close to those of the requests.
fn is_plausible_orphan_id(state: &ConnectionState, correlation_id: i32) -> bool {
    let near = |step: i32| step.unsigned_abs() <= limits::MAX_ORPHAN_STEP;
    let first = state.correlator.pending().oldest().map(|first| first.correlation_id);
    match (state.correlator.last_response_id(), first.or(state.correlator.last_request_id())) {
        (Some(last), _) => {
            let step = correlation_id.wrapping_sub(last);
            step > 0 && near(step) || step == 0 && state.correlator.responses_repeat_id()
        }
        // Many fields hold -1, but clients do not count from it.
        (None, Some(api)) => {
            (correlation_id >= 0 || api < 0) && near(api.wrapping_sub(correlation_id))
        }
        // There is nothing to compare with before the first request.
        (None, None) => true,
    }
}

/// Whether another response follows the one at `at..end`; `None` if its prefix has not arrived.
fn is_followed_by_response(
    state: &ConnectionState,
    correlation_id: i32,
    at: u64,
    end: u64,
    window: &mut impl Window,
) -> Option<bool> {
    let (next, _) = ResponsePrefix::read(end, window)?;
    // A small frame is weak evidence, so the next id must be consecutive.
    let max_step = if end - at >= u64::from(limits::MIN_DISTINCTIVE_SIZE) {
        limits::MAX_SUCCESSOR_STEP
    } else {
        1
    };
    let is_in_sequence = (1..=max_step).contains(&next.id.wrapping_sub(correlation_id));
    Some(
        next.has_plausible_size()
            && (is_in_sequence || state.correlator.pending().find(next.id, end).is_some()),
    )
}
