//! Recognises a Kafka client by a first request that has a mistake: a wrong size, an unknown
//! version or a malformed header or body.
//!
//! Many protocols start with a size and small integers, so whatever the mistake leaves intact must
//! be convincing, and the signatures of other protocols take precedence.

use super::detect::SIGNATURE_LEN;
use super::framing::is_common_mistake;
use super::header::{FIXED_HEADER_LEN, HeaderFit, RequestHeader, is_printable, is_successor};
use super::state::ConnectionState;
use super::stream::Mode;
use super::validate::{self, Measurement, Plausibility};
use super::window::{captured_prefix, ends_segment, read_u32};
use super::{Protocol, Side, StreamEvent, Window, limits};
use crate::protocol::schema::{ApiKey, Direction};

/// The confidence in percent. It is too low to mark the server as a broker for other connections.
const CONFIDENCE: u8 = 60;

/// Shortest client id that is unlikely to be printable by chance.
const MIN_CLIENT_ID_LEN: u32 = 3;

/// Classifies the connection as Kafka if the first unread bytes of `side` are a faulty request.
pub(super) fn step(
    state: &mut ConnectionState,
    side: Side,
    window: &mut impl Window,
) -> Option<StreamEvent> {
    if !state.tolerates_mistakes()
        || state.client().is_some()
        || !state.classification.may_be_client(side)
    {
        return None;
    }
    let request = FaultyRequest::read(state, side, window);
    let verdicts = [
        request.map(|request| request.is_convincing(state, side)),
        assess_first_segment(state, side, window),
    ];
    if !verdicts.into_iter().flatten().reduce(|one, other| one || other)? {
        state.classification.set_possible_client(side);
        return None;
    }
    let stream = &mut state.streams[side];
    stream.resume_framing(stream.position()?);
    stream.accept_header();
    Some(state.accept_as_kafka(side, CONFIDENCE))
}

/// Judges a first segment that names a known API version but is so malformed that no definition
/// finds its end. Returns whether it is convincing, or `None` if it is not such a segment.
fn assess_first_segment(state: &ConnectionState, side: Side, window: &impl Window) -> Option<bool> {
    let (catalogue, stream) = (state.catalogue, &state.streams[side]);
    let at = stream.unread_beginning().filter(|_| !stream.is_in_sync())?;
    if window.end().checked_sub(at)? > limits::MAX_SHORT_MESSAGE_LEN {
        return None;
    }
    let segment = window.segment(at);
    let frame_len = u32::from_be_bytes(*segment.first_chunk()?).checked_add(4)?;
    let (header, fit) = RequestHeader::read(catalogue, segment, frame_len)?;
    let (api, len) = (ApiKey(header.api_key), segment.len() as u64);
    catalogue.api_plan(api, Direction::Request, header.version)?;
    let is_malformed = fit == HeaderFit::Invalid
        || match validate::measure_request(catalogue, segment)? {
            Measurement::Complete(measured) => measured != frame_len as usize,
            Measurement::Truncated => u64::from(frame_len) <= len,
            Measurement::Malformed | Measurement::Undefined => true,
        };
    if !is_malformed || Protocol::detect(segment).is_some() {
        return None;
    }
    let next = window.segment(at + len);
    if validate::is_request_with_client_id(catalogue, next)
        && let Some((next, _)) = RequestHeader::read(catalogue, next, u32::MAX)
        && is_successor(Some(header.correlation_id), next.correlation_id)
    {
        return Some(true);
    }
    if len.abs_diff(frame_len.into()) > limits::MAX_SIZE_ERROR || header.has_generic_prefix() {
        return None;
    }
    let is_refused = stream.is_closed() && !state.streams[side.other()].has_data();
    let has_null_client_id = header.client_id.is_none() && header.body_at > FIXED_HEADER_LEN;
    let is_distinctive = api == ApiKey::API_VERSIONS
        || header.has_readable_client_id(segment)
        || has_compact_client_id(segment)
        || has_null_client_id;
    Some(state.classification.is_known_broker(side.other()) || is_refused && is_distinctive)
}

/// Whether the client id is a compact string, which it is in no version of the header.
fn has_compact_client_id(frame: &[u8]) -> bool {
    let Some([stored, rest @ ..]) = frame.get(FIXED_HEADER_LEN as usize..) else {
        return false;
    };
    u32::from(*stored) > MIN_CLIENT_ID_LEN
        && rest.get(..usize::from(*stored) - 1).is_some_and(is_printable)
}

/// A request header and the evidence that it is one.
struct FaultyRequest {
    header: RequestHeader,
    /// The size prefix leads to the end of a segment.
    is_well_framed: bool,
    /// The size prefix leads to the end of the stream.
    is_alone: bool,
    /// The definition finds a complete, plausible body, with or without trailing bytes.
    has_body: bool,
    /// That body ends with a segment, or another request header follows it.
    ends_with_body: bool,
    /// The size prefix is a well-known wrong encoding of the length.
    has_common_mistake: bool,
    /// The header is all that small integers need to pass for a Produce request.
    is_empty_produce: bool,
}

impl FaultyRequest {
    fn read(
        state: &ConnectionState,
        side: Side,
        window: &mut impl Window,
    ) -> Option<FaultyRequest> {
        let (catalogue, stream) = (state.catalogue, &state.streams[side]);
        let at = stream.position()?;
        let n_available = window.end().checked_sub(at)?;
        let size = match stream.mode() {
            Mode::Start | Mode::Resync if n_available <= limits::MAX_FAULTY_START_LEN => {
                read_u32(window, at)?
            }
            _ => return None,
        };
        // Bounds the work for a long stream of another protocol.
        let is_due = n_available <= limits::MAX_SHORT_MESSAGE_LEN
            || stream.is_closed() && !state.streams[side.other()].has_data()
            || is_common_mistake(size, n_available);
        if !is_due || Protocol::detect(window.bytes(at, SIGNATURE_LEN)).is_some() {
            return None;
        }
        let segment_len = window.segment(at).len() as u64;
        let bytes = captured_prefix(window, at, n_available as usize);
        let (header, fit) = RequestHeader::read(catalogue, bytes, u32::MAX)?;
        if fit == HeaderFit::Invalid
            || ApiKey(header.api_key).name().is_none() && header.version >= limits::MAX_API_VERSION
            || bytes.len() < header.body_at.max(FIXED_HEADER_LEN + 2) as usize
        {
            return None;
        }
        let measurement = validate::measure_request(catalogue, bytes);
        let (len, body) = match measurement {
            Some(Measurement::Complete(len)) => {
                let body = Plausibility::of_request(catalogue, bytes.get(..len)?, header);
                (body.is_plausible().then_some(len), body)
            }
            _ => (None, Plausibility::default()),
        };
        let next = len.and_then(|len| RequestHeader::read(catalogue, bytes.get(len..)?, u32::MAX));
        let is_followed = next.is_some_and(|(next, fit)| {
            fit == HeaderFit::Known && next.client_id == header.client_id
        });
        let (frame_len, n_captured) = (u64::from(size) + 4, bytes.len() as u64);
        let len = len.map(|len| len as u64);
        let request = FaultyRequest {
            header,
            is_well_framed: (header.body_at.into()..=n_captured).contains(&frame_len)
                && ends_segment(at + frame_len, window),
            is_alone: frame_len == n_available,
            has_body: len.is_some(),
            ends_with_body: len.is_some_and(|len| is_followed || ends_segment(at + len, window)),
            has_common_mistake: match measurement {
                Some(Measurement::Undefined) => is_common_mistake(size, segment_len),
                _ => len.is_some_and(|len| is_common_mistake(size, len)),
            },
            is_empty_produce: ApiKey(header.api_key) == ApiKey::PRODUCE && !body.names_topic(),
        };
        // A correct request is left to the stricter rules.
        let is_faulty = len != Some(frame_len);
        let has_end =
            request.is_well_framed || request.ends_with_body || request.has_common_mistake;
        (is_faulty && has_end).then_some(request)
    }

    fn is_convincing(&self, state: &ConnectionState, side: Side) -> bool {
        let header = self.header;
        let client_id_len = header.client_id.map(|(_, len)| len);
        let is_named = client_id_len >= Some(MIN_CLIENT_ID_LEN);
        // A null client id is `ff ff`, which is more distinctive than the zeros of an empty one.
        let has_client_id_field = client_id_len != Some(0);
        let stream = &state.streams[side];
        let is_first_sent = stream.mode() == Mode::Start || state.classification.is_initiator(side);
        if state.classification.is_known_broker(side.other()) {
            return if self.is_empty_produce {
                is_named && is_first_sent
            } else {
                is_named || is_first_sent || self.has_body && has_client_id_field
            };
        }
        if self.is_empty_produce || ApiKey(header.api_key).name().is_none() {
            return false;
        }
        if self.has_body && self.has_common_mistake && (is_first_sent || is_named) {
            return true;
        }
        if !is_first_sent {
            return false;
        }
        // A broker does not respond to a request that it cannot parse; other servers do respond.
        let is_refused =
            self.is_alone && stream.is_closed() && !state.streams[side.other()].has_data();
        // Nearly every client starts with ApiVersions.
        let is_usual_start = ApiKey(header.api_key) == ApiKey::API_VERSIONS;
        has_client_id_field && (is_usual_start || self.ends_with_body)
            || is_named && (self.has_body || is_refused)
    }
}
