//! Turns a frame from the client into a request or a raw SASL token, and records it as pending.

use super::FrameOrigin;
use crate::traffic::kafka::{
    Frame, StreamEvent, Window,
    correlate::PendingRequest,
    header::{HeaderFit, MAX_HEADER_LEN, RequestHeader},
    state::ConnectionState,
    stream::Mode,
    validate,
    window::captured_prefix,
};

/// Enough bytes for a request header and the `acks` field of a Produce request.
const MAX_INSPECTED_LEN: usize = MAX_HEADER_LEN + 1024;

/// Identifier of the Wrap token with which a client completes GSSAPI (RFC 4752 section 3.1,
/// RFC 4121 section 4.2.6.2).
const GSS_WRAP: [u8; 2] = [5, 4];

/// Reads a request or a raw SASL token; `None` if too little of the frame was captured.
pub(super) fn read(
    state: &mut ConnectionState,
    origin: FrameOrigin,
    frame: Frame,
    window: &mut impl Window,
) -> Option<StreamEvent> {
    if state.correlator.in_raw_sasl() {
        let is_complete = frame.is_complete(window);
        let bytes = captured_prefix(window, frame.at, frame.had as usize);
        let header = RequestHeader::read(state.catalogue, bytes, frame.len);
        let is_request = header.is_some_and(|(header, fit)| {
            fit == HeaderFit::Known
                && (!is_complete || validate::request_fits(state.catalogue, bytes, header))
        });
        if !is_request {
            let one_way = bytes.get(4..6) == Some(&GSS_WRAP);
            let token = PendingRequest::token(origin.exchange, one_way);
            state.correlator.push_token(token, frame.at);
            return Some(StreamEvent::TokenFromClient { frame, answered: !one_way });
        }
        state.correlator.end_raw_sasl();
    }
    read_unchecked(state, origin, frame, window)
}

/// Reads a request whether or not its header is valid. A partly captured client id is omitted.
pub(super) fn read_unchecked(
    state: &mut ConnectionState,
    origin: FrameOrigin,
    frame: Frame,
    window: &mut impl Window,
) -> Option<StreamEvent> {
    let len = (frame.had as usize).min(MAX_INSPECTED_LEN);
    let bytes = captured_prefix(window, frame.at, len);
    let (mut header, _) = RequestHeader::read(state.catalogue, bytes, frame.len)?;
    if header.client_id(bytes).is_none() {
        header.client_id = None;
    }
    Some(record(state, origin, frame, header, bytes))
}

/// Records a request as pending. `bytes` is a prefix of its frame.
#[inline(always)]
pub(super) fn record(
    state: &mut ConnectionState,
    origin: FrameOrigin,
    frame: Frame,
    header: RequestHeader,
    bytes: &[u8],
) -> StreamEvent {
    let one_way = validate::is_acks_zero_produce(state.catalogue, bytes, header);
    if let Some(client_id) = header.client_id(bytes) {
        state.classification.set_client_id(client_id);
    }
    let request = PendingRequest::new(origin.exchange, header, one_way, origin.other_end);
    let responses_in_sync = state.streams[frame.side.other()].mode() != Mode::Resync;
    state.correlator.push_request(request, frame.at, responses_in_sync);
    StreamEvent::Request { frame, head: header, answered: !one_way }
}
