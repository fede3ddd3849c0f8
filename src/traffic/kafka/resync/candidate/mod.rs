//! Assesses whether a message starts at a given offset of a stream whose boundaries are unknown.

mod request;
mod response;

use crate::traffic::kafka::{
    Side, Window,
    header::{RESPONSE_PREFIX_LEN, RequestHeader, ResponsePrefix},
    limits,
    state::ConnectionState,
    validate::{self, SchemaFit},
    window::ends_segment,
};

pub(in crate::traffic::kafka) use request::assess_request;

/// The decision about a candidate boundary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::traffic::kafka) enum Assessment {
    Accept,
    /// More bytes are needed, but the evidence is strong enough that no later candidate is
    /// considered.
    DeferAndBlock,
    /// More bytes are needed.
    Defer,
    /// A possible request, to be accepted if the opposite stream contains its response.
    AcceptIfAnswered(RequestHeader),
    Reject,
}

/// Assesses a message from `side` at offset `at`.
pub(super) fn assess(
    state: &ConnectionState,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> Assessment {
    if state.classification.may_be_client(side) {
        assess_request(state, side, at, window)
    } else {
        response::assess_response(state, side, at, window)
    }
}

/// Whether an incomplete candidate is more credible than the candidates that arise inside it.
pub(super) fn is_likely(
    state: &ConnectionState,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> bool {
    if state.classification.may_be_client(side) {
        request::is_likely(state, side, at, window)
    } else {
        window.starts_segment(at)
            || validate::is_fetch_response_prefix(
                state.catalogue,
                window.bytes(at, limits::MAX_PREFIX_LEN),
            )
    }
}

/// Whether a segment in `other` starts with the response to the request with `header`.
pub(in crate::traffic::kafka) fn has_response(
    state: &ConnectionState,
    header: RequestHeader,
    other: &mut impl Window,
) -> bool {
    let mut next = other.next_segment(other.start());
    let mut n_starts = 0;
    while let Some(at) = next.filter(|_| n_starts < limits::MAX_RESPONSE_PROBES) {
        match probe_response(state, header, at, other) {
            ResponseProbe::Match => return true,
            ResponseProbe::TooShort => return false,
            ResponseProbe::Incomplete | ResponseProbe::NoMatch => {}
        }
        n_starts += 1;
        next = other.next_segment(at + 1);
    }
    false
}

/// Whether a frame is the response to a candidate request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ResponseProbe {
    /// The correlation id matches, and the definition fits exactly. If the frame has gaps, it ends
    /// with a segment instead.
    Match,
    /// The correlation id matches, but the frame has not ended yet.
    Incomplete,
    /// The size and correlation id have not arrived yet.
    TooShort,
    NoMatch,
}

/// Checks whether the frame at offset `at` of `other` is the response to `header`.
pub(super) fn probe_response(
    state: &ConnectionState,
    header: RequestHeader,
    at: u64,
    other: &mut impl Window,
) -> ResponseProbe {
    let Some((prefix, end)) = ResponsePrefix::read(at, other) else {
        return match other.lost(at..at + RESPONSE_PREFIX_LEN) {
            Some(_) => ResponseProbe::NoMatch,
            None => ResponseProbe::TooShort,
        };
    };
    if prefix.id != header.correlation_id || !prefix.has_plausible_size() {
        return ResponseProbe::NoMatch;
    }
    if other.end() < end {
        return ResponseProbe::Incomplete;
    }
    let is_match = if other.lost(at..end).is_some() {
        // Id 0 is excluded because zeros occur in any data.
        header.correlation_id != 0 && ends_segment(end, other)
    } else {
        let frame = other.bytes(at, prefix.size as usize + 4);
        let fit = validate::response_fit(state.catalogue, frame, header.api_key, header.version);
        matches!(fit, SchemaFit::Exact(_))
    };
    if is_match { ResponseProbe::Match } else { ResponseProbe::NoMatch }
}
