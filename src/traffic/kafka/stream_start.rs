//! Classifies a connection by the first bytes of a stream that was captured from its beginning.

use std::iter;
use std::ops::ControlFlow::{self, Break, Continue};
use std::ops::Range;

use super::detect::{OtherProtocol, SIGNATURE_LEN};
use super::header::{HeaderFit, MAX_HEADER_LEN, RequestHeader, ResponsePrefix};
use super::resync::{self, Assessment, ChainContext, ChainOutcome};
use super::state::ConnectionState;
use super::window::{captured_prefix, read_i32, read_u32};
use super::{Protocol, ProxyProtocolHeader, Side, StreamEvent, Window, framing, limits, validate};
use crate::protocol::{payload::Token, schema::ApiKey};

/// Whether the first bytes of a stream are a request.
enum FirstRequest {
    Certain,
    /// The API, version or body is not recognised, so other evidence is needed.
    Possible(PossibleRequest),
    NeedMore,
    No,
}

struct PossibleRequest {
    header: RequestHeader,
    /// A first response with the same correlation id confirms it, whatever that response contains.
    id_match_suffices: bool,
    all_zeros: bool,
    /// Only the very first response can confirm it.
    is_weak: bool,
}

/// Examines the first bytes of one direction until they can be classified.
#[derive(Debug, Default)]
pub(super) struct StartDetector {
    /// After an inconclusive attempt: the end that this stream or the other must reach before the
    /// next one. Boxed because few streams need it.
    retry_at: Option<Box<[u64; 2]>>,
}

impl StartDetector {
    /// Tries to classify the bytes at `at`. May instead switch the stream to resynchronisation.
    pub(super) fn step<W: Window>(
        &mut self,
        state: &mut ConnectionState,
        side: Side,
        at: u64,
        window: &mut W,
        other: &mut W,
    ) -> Option<StreamEvent> {
        let closed = state.streams[side].is_closed();
        if window.end() == at || !self.should_retry(state, side, window, other) {
            return None;
        }
        if let Some(gap) = window.lost(at..at + 1) {
            state.streams[side].resync_from(gap.end);
            return None;
        }
        match ProxyProtocolHeader::of(window.bytes(at, ProxyProtocolHeader::MAX)) {
            Some(ProxyProtocolHeader::Proxy(len)) => {
                let at = at + len as u64;
                state.streams[side].begin_at(at);
                return self.step(state, side, at, window, other);
            }
            Some(ProxyProtocolHeader::ProxyCut) if !closed => return None,
            _ => {}
        }
        let may_be_client = state.classification.may_be_client(side);
        if may_be_client && state.tolerates_mistakes() && starts_with_kerberos(at, window) {
            state.correlator.begin_raw_sasl();
            return Some(state.accept_as_kafka(side, 60));
        }
        if may_be_client && let Break(event) = self.try_request(state, side, at, window, other) {
            return event;
        }
        if let Some(event) = try_other_protocol(state, side, at, window) {
            return Some(event);
        }
        let n_available = window.bytes(at, SIGNATURE_LEN).len();
        // This may be a broker whose client was not captured.
        if state.classification.may_be_client(side.other())
            && !state.streams[side.other()].has_data()
        {
            if let Break(event) = try_responses(state, side, at, n_available, window) {
                return event;
            }
            self.back_off(window, other);
        }
        if n_available >= 16 || closed {
            suggest_unknown(state, side, at, window);
        }
        let stream = &mut state.streams[side];
        if n_available >= SIGNATURE_LEN && may_be_client {
            // Requests may follow the unrecognised bytes.
            stream.resync_from(at);
        } else if window.end() - at > limits::MAX_UNCLASSIFIED_BYTES {
            stream.discard_to(window.end());
            stream.resync_from(window.end());
        }
        None
    }

    /// Treats the bytes at `at` as the first request. Continues if they cannot be one.
    fn try_request<W: Window>(
        &mut self,
        state: &mut ConnectionState,
        side: Side,
        at: u64,
        window: &mut W,
        other: &mut W,
    ) -> ControlFlow<Option<StreamEvent>> {
        let request = match assess_first_request(state, side, at, window) {
            FirstRequest::Certain => return Break(Some(state.accept_as_kafka(side, 90))),
            FirstRequest::Possible(request) => request,
            FirstRequest::NeedMore => return Break(None),
            FirstRequest::No => return Continue(()),
        };
        if let Some(event) = try_other_protocol(state, side, at, window) {
            return Break(Some(event));
        }
        let first_id_matches = starts_with_response(other, request.header.correlation_id);
        let is_answered = request.id_match_suffices && first_id_matches
            || (first_id_matches || !request.is_weak)
                && resync::has_response(state, request.header, other);
        if state.classification.is_known_broker(side.other()) || is_answered && !request.all_zeros {
            return Break(Some(state.accept_as_kafka(side, 60)));
        }
        if !request.all_zeros && is_followed_by_request(state, side, at, window) {
            return Break(Some(state.accept_as_kafka(side, 80)));
        }
        suggest_unknown(state, side, at, window);
        // `faulty_start` may still accept the stream, for example once the broker is known.
        let n_replied = other.end() - other.start();
        let is_retained = state.tolerates_mistakes()
            && (n_replied == 0 || window.end() - at + n_replied <= limits::MAX_SHORT_MESSAGE_LEN);
        let stream = &mut state.streams[side];
        let end = frame_end(at, window);
        // The size of a frame with gaps may be noise, and the bytes buffered after any frame are
        // limited.
        if stream.is_closed() && window.lost(at..end).is_some()
            || window.end() > end + limits::MAX_UNCLASSIFIED_BYTES
        {
            stream.resync_from(at);
        } else if stream.is_closed() && !is_retained {
            stream.ignore_rest();
        }
        self.back_off(window, other);
        Break(None)
    }

    /// Whether there is enough new evidence since the last [back-off](Self::back_off).
    fn should_retry(
        &self,
        state: &ConnectionState,
        side: Side,
        window: &impl Window,
        other: &impl Window,
    ) -> bool {
        self.retry_at.as_deref().is_none_or(|&[own_end, other_end]| {
            state.streams[side].is_closed()
                || state.classification.is_known_broker(side.other())
                || window.end() >= own_end
                || other.end() >= other_end
        })
    }

    /// Postpones the next attempt until either stream has grown by an eighth. The first frame may
    /// be megabytes long and arrive one byte per segment.
    fn back_off(&mut self, window: &impl Window, other: &impl Window) {
        let grown = |start: u64, end: u64| end + ((end - start) / 8).max(1);
        self.retry_at = Some(Box::new([
            grown(window.start(), window.end()),
            grown(other.start(), other.end()),
        ]));
    }
}

/// Whether the frame at `at` is the first token of Kerberos. Clients from before KIP-43 send it without
/// a SaslHandshake, which older brokers accept and Kafka 4 refuses.
fn starts_with_kerberos(at: u64, window: &mut impl Window) -> bool {
    let bytes = captured_prefix(window, at, 4 + Token::MAX_KERBEROS_PREFIX_LEN);
    bytes.split_first_chunk().is_some_and(|(size, prefix)| {
        Token::starts_kerberos(prefix, u32::from_be_bytes(*size) as usize)
    })
}

/// Rejects the connection if the bytes at `at` have the signature of another protocol.
fn try_other_protocol(
    state: &mut ConnectionState,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> Option<StreamEvent> {
    let protocol = Protocol::detect(window.bytes(at, SIGNATURE_LEN))?;
    Some(state.reject_as(OtherProtocol::new(side, protocol, at, window)))
}

fn suggest_unknown(state: &mut ConnectionState, side: Side, at: u64, window: &mut impl Window) {
    let unknown = OtherProtocol::new(side, Protocol::Unknown, at, window);
    state.classification.suggest(unknown);
}

/// Treats the bytes at `at` as the first responses. Continues if that is inconclusive.
fn try_responses(
    state: &mut ConnectionState,
    side: Side,
    at: u64,
    n_available: usize,
    window: &mut impl Window,
) -> ControlFlow<Option<StreamEvent>> {
    // A search can follow a long status-only run, and can find responses after raw SASL tokens or
    // after a gap.
    let needs_search = match resync::check_chain(state, side, at, ChainContext::StreamStart, window)
    {
        ChainOutcome::Responses(found) => return Break(Some(found.accept(state, side, window))),
        ChainOutcome::StatusOnly(_) => true,
        ChainOutcome::Rejected => {
            n_available >= SIGNATURE_LEN && !state.classification.may_be_client(side)
        }
        _ => window.lost(at..window.end()).is_some(),
    };
    if needs_search {
        state.streams[side].resync_from(at);
        return Break(None);
    }
    Continue(())
}

/// Whether resynchronisation would accept a request soon after the frame at `at`, or that frame
/// itself if it has gaps. Capturing the TCP handshake must not make detection harder.
fn is_followed_by_request(
    state: &ConnectionState,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> bool {
    let end = frame_end(at, window);
    let segments = iter::successors(Some(end), |at| window.next_segment(at + 1));
    let itself = window.lost(at..end).map(|_| at);
    let starts: Vec<u64> =
        itself.into_iter().chain(segments).take(limits::MAX_REQUEST_PROBES).collect();
    let is_request = |at| resync::assess_request(state, side, at, window) == Assessment::Accept;
    starts.into_iter().any(is_request)
}

/// The declared end of the frame at `at`, or `at` if its first eight bytes are unavailable.
fn frame_end(at: u64, window: &mut impl Window) -> u64 {
    ResponsePrefix::read(at, window).map_or(at, |(_, end)| end)
}

fn assess_first_request(
    state: &ConnectionState,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> FirstRequest {
    let catalogue = state.catalogue;
    let closed = state.streams[side].is_closed();
    let Some(size) = read_u32(window, at) else {
        return if closed { FirstRequest::No } else { FirstRequest::NeedMore };
    };
    if !(8..=limits::MAX_CANDIDATE_SIZE).contains(&size) {
        return FirstRequest::No;
    }
    let frame_len = size + 4;
    let end = at + u64::from(frame_len);
    let gap = window.lost(at..end);
    let cannot_grow = closed || gap.is_some();
    let captured_end = gap.map_or(window.end().min(end), |gap| gap.start);
    let len = ((captured_end - at) as usize).min(MAX_HEADER_LEN);
    let Some((header, fit)) = RequestHeader::read(catalogue, window.bytes(at, len), frame_len)
    else {
        return if cannot_grow { FirstRequest::No } else { FirstRequest::NeedMore };
    };
    let is_complete = captured_end == end;
    let all_zeros = is_complete && validate::is_all_zeros(window.bytes(at, frame_len as usize));
    let prefix_mismatches = !is_complete
        && !validate::request_prefix_fits(catalogue, window.bytes(at, len), frame_len, header);
    // After the eight zeros with which many protocols begin, a length without its text is no name.
    let is_zeros = (header.api_key, header.version, header.correlation_id) == (0, 0, 0);
    let is_named =
        header.has_client_id() && (!is_zeros || header.client_id(window.bytes(at, len)).is_some());
    let possible = FirstRequest::Possible(PossibleRequest {
        header,
        // Other protocols also echo a numeric id, but few put a name next to it.
        id_match_suffices: is_named || fit == HeaderFit::Invalid && !all_zeros,
        all_zeros,
        is_weak: prefix_mismatches || header.has_generic_prefix() && !is_named,
    });
    match fit {
        // A client that writes invalid headers does so from its first request on.
        HeaderFit::Invalid if is_complete && may_be_malformed(state, header, at..end, window) => {
            possible
        }
        HeaderFit::Invalid => FirstRequest::No,
        _ if !is_complete && !cannot_grow => FirstRequest::NeedMore,
        HeaderFit::UnknownApi if is_complete => possible,
        HeaderFit::UnknownApi => FirstRequest::No,
        HeaderFit::Known if is_complete => {
            let frame = window.bytes(at, frame_len as usize);
            // Small integers and zeros fit as an empty Produce request, so a fit is not enough.
            let mut nonzero = frame.iter().skip(4).filter(|&&byte| byte != 0);
            let has_content = nonzero.nth(limits::MIN_NONZERO_BYTES - 1).is_some();
            if has_content && validate::request_fits(catalogue, frame, header) {
                FirstRequest::Certain
            } else {
                possible
            }
        }
        HeaderFit::Known if prefix_mismatches => possible,
        // The frame is truncated, which leaves a readable client id as the only evidence.
        HeaderFit::Known => match header.client_id {
            Some((_, len))
                if is_named && len > 1 && captured_end > at + u64::from(header.body_at) =>
            {
                FirstRequest::Certain
            }
            _ if state.classification.is_initiator(side)
                && header.has_readable_client_id(window.bytes(at, len)) =>
            {
                FirstRequest::Certain
            }
            _ => possible,
        },
    }
}

/// Whether `frame` may be a request despite its invalid header.
fn may_be_malformed(
    state: &ConnectionState,
    header: RequestHeader,
    frame: Range<u64>,
    window: &mut impl Window,
) -> bool {
    ApiKey(header.api_key).name().is_some()
        && frame.end - frame.start <= u64::from(limits::MAX_MALFORMED_LEN)
        && Protocol::detect(window.bytes(frame.start, SIGNATURE_LEN)).is_none()
        && framing::is_request_boundary(state, frame.end, window) == Some(true)
}

/// Whether `window` starts with a frame that carries `correlation_id`.
fn starts_with_response(window: &mut impl Window, correlation_id: i32) -> bool {
    let at = window.start();
    read_u32(window, at).is_some_and(|size| (4..=limits::MAX_CANDIDATE_SIZE).contains(&size))
        && read_i32(window, at + 4) == Some(correlation_id)
}
