//! Lenient header checks for a frame that the preceding size prefix led to.

use std::ops::Range;

use crate::protocol::schema::ApiKey;
use crate::traffic::kafka::{
    Side, Window,
    header::{FIXED_HEADER_LEN, HeaderFit, MAX_HEADER_LEN, RequestHeader, is_printable},
    limits,
    state::ConnectionState,
    window::{captured_prefix, ends_segment, read_array, read_i32, read_u32},
};

/// Whether a request header is well formed and names a known or conceivable API version.
#[inline]
pub(super) fn is_acceptable(header: RequestHeader, fit: HeaderFit) -> bool {
    match fit {
        HeaderFit::Known => true,
        HeaderFit::UnknownApi => header.version < limits::MAX_API_VERSION,
        HeaderFit::Invalid => false,
    }
}

/// Whether the captured part of the header at `at` is consistent with a message from `side`.
pub(super) fn is_plausible_frame(
    state: &ConnectionState,
    side: Side,
    at: u64,
    frame_len: u32,
    window: &mut impl Window,
) -> bool {
    if state.correlator.in_raw_sasl() {
        return true;
    }
    if state.client() != Some(side) {
        let requests = &state.streams[side.other()];
        return read_i32(window, at + 4)
            .is_none_or(|id| state.correlator.is_plausible_response_id(id, requests));
    }
    if window.lost(at..at + u64::from(FIXED_HEADER_LEN)).is_some() {
        // The header is lost, but the size still leads to the next frame.
        return true;
    }
    let bytes = captured_prefix(window, at, (frame_len as usize).min(MAX_HEADER_LEN));
    // A broker accepts any bytes as a client id, so an unprintable one fits if the previous request had it.
    let is_known_id = |id: &[u8]| !is_printable(id) && state.classification.is_same_client_id(id);
    RequestHeader::read(state.catalogue, bytes, frame_len).is_none_or(|(header, fit)| {
        is_acceptable(header, fit) || header.client_id(bytes).is_some_and(is_known_id)
    })
}

/// Whether the frame at `at` may be a request despite its invalid header, because its API key is
/// known or its correlation id continues the sequence.
pub(super) fn may_be_malformed_request(
    state: &ConnectionState,
    side: Side,
    at: u64,
    frame_len: u32,
    window: &mut impl Window,
) -> bool {
    if state.client() != Some(side) || frame_len > limits::MAX_MALFORMED_LEN {
        return false;
    }
    let Some(fixed) = read_array::<{ FIXED_HEADER_LEN as usize }>(window, at) else {
        return false;
    };
    let Some((header, _)) = RequestHeader::read(state.catalogue, &fixed, frame_len) else {
        return false;
    };
    let continues_ids = state.correlator.last_request_id().is_some_and(|last| {
        let step = header.correlation_id.wrapping_sub(last);
        (0..=limits::MAX_SUCCESSOR_STEP).contains(&step)
    });
    continues_ids || ApiKey(header.api_key).name().is_some()
}

/// Whether the next frame from `side` may be a response despite its unknown correlation id, because
/// a response is due and the stream has been in step since its start or the previous response.
pub(super) fn may_be_misnumbered_response(
    state: &ConnectionState,
    side: Side,
    frame_len: u32,
) -> bool {
    let is_in_step =
        state.streams[side].is_lossless() || state.correlator.last_response_id().is_some();
    state.tolerates_mistakes()
        && state.client() == Some(side.other())
        && is_in_step
        && state.correlator.pending().len() > 0
        && frame_len <= limits::MAX_MALFORMED_LEN
}

/// Whether such a frame is complete, and was either sent on its own or fits a pending request.
pub(super) fn is_misnumbered_response(
    state: &ConnectionState,
    frame: Range<u64>,
    window: &mut impl Window,
) -> bool {
    if window.end() < frame.end || window.lost(frame.clone()).is_some() {
        return false;
    }
    if window.starts_segment(frame.start) && ends_segment(frame.end, window) {
        return true;
    }
    let bytes = window.bytes(frame.start, (frame.end - frame.start) as usize);
    state.correlator.fits_pending_request(bytes)
}

/// Whether `end` is the end of a segment or the start of another request; `None` if too few bytes
/// have arrived after it.
pub(in crate::traffic::kafka) fn is_request_boundary(
    state: &ConnectionState,
    end: u64,
    window: &mut impl Window,
) -> Option<bool> {
    if window.end() < end {
        return Some(false);
    }
    if ends_segment(end, window) {
        return Some(true);
    }
    if window.lost(end..end + 1).is_some() {
        return Some(false);
    }
    if window.end() - end < u64::from(FIXED_HEADER_LEN + 2) {
        return None;
    }
    let size = read_u32(window, end)?;
    Some(
        (8..=limits::MAX_FRAME_SIZE).contains(&size)
            && state
                .client()
                .is_some_and(|client| is_plausible_frame(state, client, end, size + 4, window)),
    )
}
