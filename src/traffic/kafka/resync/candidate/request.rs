//! Weighs the evidence that a request starts at a given offset.

use super::Assessment;
use crate::protocol::schema::ApiKey;
use crate::traffic::kafka::{
    Side, Window,
    header::{FIXED_HEADER_LEN, HeaderFit, MAX_HEADER_LEN, RequestHeader, is_successor},
    limits,
    state::ConnectionState,
    validate::{self, MIN_NAME_LEN, Plausibility},
    window::{captured_prefix, ends_segment, read_array, read_u32},
};

/// Bytes of a Produce request that include its first topic name, which has at most 249 bytes.
const FIRST_TOPIC_PREFIX_LEN: usize = 512;

/// Assesses a request from `side` at offset `at`.
pub(in crate::traffic::kafka) fn assess_request(
    state: &ConnectionState,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> Assessment {
    let Some(request) = RequestCandidate::read(state, side, at, window) else {
        return Assessment::Reject;
    };
    match request.missing {
        _ if request.is_coincidence(state, window) => Assessment::Reject,
        _ if request.is_misread_response(state, window) => Assessment::Reject,
        Missing::Nothing => request.assess_complete(state, window),
        _ if request.is_proven_by_prefix(state) => Assessment::Accept,
        Missing::NotYetArrived if request.same_client_id && request.starts_segment => {
            Assessment::DeferAndBlock
        }
        Missing::NotYetArrived => Assessment::Defer,
        Missing::Lost if !request.is_kafka && !request.prefix_fits(state, window) => {
            if request.has_readable_client_id && request.starts_segment {
                Assessment::AcceptIfAnswered(request.header)
            } else {
                Assessment::Reject
            }
        }
        Missing::Lost => request.assess_partial(state, window),
    }
}

/// Whether the request at `at` has the known client id, names a topic, or starts a segment without
/// having a weak client id.
pub(super) fn is_likely(
    state: &ConnectionState,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> bool {
    RequestCandidate::read(state, side, at, window).is_some_and(|request| {
        request.same_client_id
            || request.has_topic()
            || request.starts_segment && !request.has_weak_client_id
    })
}

/// A frame with a plausible request header, and the evidence collected about it.
struct RequestCandidate {
    at: u64,
    end: u64,
    header: RequestHeader,
    /// The client id is non-empty and not known to be unprintable.
    has_client_id: bool,
    /// See [`RequestHeader::has_readable_client_id`].
    has_readable_client_id: bool,
    /// The client id equals that of the previous request.
    same_client_id: bool,
    /// The client id is unprintable or too short to count as evidence.
    has_weak_client_id: bool,
    /// Evidence from the start of the body.
    body: Plausibility,
    /// Enough has been captured to include the first topic, if there is one.
    reaches_first_topic: bool,
    /// The connection is already known to be Kafka, and so is its client.
    is_kafka: bool,
    starts_segment: bool,
    /// No more bytes will arrive.
    closed: bool,
    missing: Missing,
}

/// Which bytes of a message are missing.
enum Missing {
    Nothing,
    /// Some have not arrived yet.
    NotYetArrived,
    /// Some are lost or will never arrive.
    Lost,
}

impl RequestCandidate {
    fn read(
        state: &ConnectionState,
        side: Side,
        at: u64,
        window: &mut impl Window,
    ) -> Option<RequestCandidate> {
        let closed = state.streams[side].is_closed();
        let size = read_u32(window, at)?;
        if !(8..=limits::MAX_CANDIDATE_SIZE).contains(&size) {
            return None;
        }
        let frame_len = size + 4;
        let end = at + u64::from(frame_len);
        let gap = window.lost(at..end);
        let captured_end = gap.as_ref().map_or(window.end().min(end), |gap| gap.start);
        let len = (captured_end - at) as usize;
        // Check the fixed part first: it rejects most candidates, and reading more may require a
        // copy.
        let prefix = window.bytes(at, len.min(FIXED_HEADER_LEN as usize));
        let (_, fit) = RequestHeader::read(state.catalogue, prefix, frame_len)?;
        if fit != HeaderFit::Known {
            return None;
        }
        let bytes = window.bytes(at, len.min(MAX_HEADER_LEN));
        let (header, fit) = RequestHeader::read(state.catalogue, bytes, frame_len)?;
        // An unprintable client id is evidence neither for nor against a complete request.
        let is_unprintable =
            fit == HeaderFit::Invalid && captured_end == end && header.has_client_id();
        if fit != HeaderFit::Known && !is_unprintable {
            return None;
        }
        let client_id = header.client_id(bytes).unwrap_or_default();
        let has_client_id = !client_id.is_empty() && !is_unprintable;
        let same_client_id = has_client_id && state.classification.is_same_client_id(client_id);
        let is_short = header.client_id.is_none_or(|(_, len)| (len as usize) < MIN_NAME_LEN);
        Some(RequestCandidate {
            at,
            end,
            header,
            has_client_id,
            has_readable_client_id: header.has_readable_client_id(bytes),
            same_client_id,
            reaches_first_topic: captured_end == end || len >= FIRST_TOPIC_PREFIX_LEN,
            has_weak_client_id: is_unprintable
                || is_short
                    && !same_client_id
                    && (header.body_at > FIXED_HEADER_LEN || captured_end == end),
            body: Plausibility::of_request(state.catalogue, bytes, header),
            is_kafka: state.client().is_some(),
            starts_segment: window.starts_segment(at),
            closed,
            missing: match captured_end == end {
                true => Missing::Nothing,
                false if gap.is_none() && !closed => Missing::NotYetArrived,
                false => Missing::Lost,
            },
        })
    }

    /// Whether the frame is probably integers inside another message: it has no name in its header
    /// or body, and is not what this client would send.
    fn is_coincidence(&self, state: &ConnectionState, window: &impl Window) -> bool {
        if !self.has_weak_client_id
            || self.body.is_distinctive()
            || self.spans_whole_segments(window)
        {
            return false;
        }
        state.classification.has_client_id() || self.is_empty_produce() || !self.body.is_plausible()
    }

    /// Whether the supposed client id is probably the first topic name of a response. See
    /// [`may_be_response`].
    fn is_misread_response(&self, state: &ConnectionState, window: &mut impl Window) -> bool {
        if self.is_kafka || !self.has_client_id || !self.is_empty_produce() {
            return false;
        }
        !self.starts_segment
            || !matches!(self.missing, Missing::Nothing)
            || !self.fits(state, window)
                && validate::any_response_fits(state.catalogue, self.bytes(window))
    }

    fn has_topic(&self) -> bool {
        self.body.is_plausible() && self.body.names_topic()
    }

    /// Whether this is a Produce request that demonstrably names no topic.
    fn is_empty_produce(&self) -> bool {
        self.reaches_first_topic
            && ApiKey(self.header.api_key) == ApiKey::PRODUCE
            && !self.body.names_topic()
    }

    /// Whether the prefix is conclusive without the rest. In mid-segment it could be Kafka traffic
    /// stored inside a record, so there it must also continue this client's sequence.
    fn is_proven_by_prefix(&self, state: &ConnectionState) -> bool {
        let is_next = self.same_client_id
            && is_successor(state.correlator.last_request_id(), self.header.correlation_id);
        self.body.leads_to_batch() && (self.starts_segment || is_next)
    }

    /// Whether the frame both starts and ends at a segment boundary.
    fn spans_whole_segments(&self, window: &impl Window) -> bool {
        self.starts_segment && ends_segment(self.end, window)
    }

    /// Assesses a request that will never be complete.
    fn assess_partial(&self, state: &ConnectionState, window: &mut impl Window) -> Assessment {
        let &RequestCandidate { end, header, is_kafka, .. } = self;
        let ends_at_boundary = ends_segment(end, window)
            && (is_kafka || !may_be_response(header) || {
                is_request_header_at(state, header.correlation_id, end, window) == Some(true)
            });
        let is_next =
            is_kafka && is_successor(state.correlator.last_request_id(), header.correlation_id);
        let has_any_client_id = self.has_client_id || self.has_readable_client_id;
        // If the roles were established from responses, there is no earlier client id to compare
        // with.
        let is_first =
            is_kafka && state.correlator.last_request_id().is_none() && self.body.is_plausible();
        let has_distinctive_topic = self.has_topic() && self.body.is_distinctive();
        let is_credible = is_kafka && self.same_client_id
            || has_any_client_id
                && (ends_at_boundary
                    || !self.has_weak_client_id && (is_first || has_distinctive_topic))
            || is_next;
        if self.starts_segment && is_credible {
            Assessment::Accept
        } else if self.starts_segment && !is_kafka && header.has_client_id() {
            Assessment::AcceptIfAnswered(header)
        } else if self.has_client_id && window.end() < end && !self.closed {
            Assessment::Defer
        } else {
            Assessment::Reject
        }
    }

    fn assess_complete(&self, state: &ConnectionState, window: &mut impl Window) -> Assessment {
        let &RequestCandidate {
            end, header, has_client_id, is_kafka, starts_segment, closed, ..
        } = self;
        let fits = self.fits(state, window);
        let is_anonymous = self.has_weak_client_id
            && !self.body.is_distinctive()
            && !self.spans_whole_segments(window);
        let is_next = is_successor(state.correlator.last_request_id(), header.correlation_id);
        let is_evident = self.has_topic() && (self.body.is_distinctive() || is_next)
            || is_kafka && starts_segment && is_next
            || !is_anonymous && (has_client_id || is_kafka && starts_segment);
        if fits && is_evident && !self.is_also_response(state, window) {
            return Assessment::Accept;
        }
        if !fits && !is_kafka && has_client_id && starts_segment && ends_segment(end, window) {
            // The body is malformed, but a matching response would be enough.
            return Assessment::AcceptIfAnswered(header);
        }
        if !(fits || self.same_client_id && starts_segment) {
            return Assessment::Reject;
        }
        let if_unconfirmed = if starts_segment && fits && !is_kafka {
            Assessment::AcceptIfAnswered(header)
        } else {
            Assessment::Reject
        };
        let next = match is_request_header_at(state, header.correlation_id, end, window) {
            // In an unclassified connection without client ids, a second header may be a
            // coincidence.
            Some(true) if !is_kafka && !has_client_id || is_anonymous => {
                is_valid_request_at(state, end, window)
            }
            next => next,
        };
        match next {
            Some(true) => Assessment::Accept,
            Some(false) => if_unconfirmed,
            None if closed && starts_segment && is_kafka => Assessment::Accept,
            None if closed || if_unconfirmed != Assessment::Reject => if_unconfirmed,
            None => Assessment::Defer,
        }
    }

    fn bytes<'w>(&self, window: &'w mut impl Window) -> &'w [u8] {
        window.bytes(self.at, (self.end - self.at) as usize)
    }

    /// Whether the captured prefix is consistent with the request's definition.
    fn prefix_fits(&self, state: &ConnectionState, window: &mut impl Window) -> bool {
        let len = (self.end - self.at) as u32;
        let prefix = captured_prefix(window, self.at, limits::MAX_PREFIX_LEN.min(len as usize));
        self.body.is_plausible()
            && validate::request_prefix_fits(state.catalogue, prefix, len, self.header)
    }

    /// Whether the request's definition consumes the frame exactly.
    fn fits(&self, state: &ConnectionState, window: &mut impl Window) -> bool {
        validate::request_fits(state.catalogue, self.bytes(window), self.header)
    }

    /// Whether the frame would be just as valid as a response.
    fn is_also_response(&self, state: &ConnectionState, window: &mut impl Window) -> bool {
        !self.is_kafka
            && may_be_response(self.header)
            && validate::any_response_fits(state.catalogue, self.bytes(window))
            && !(self.has_client_id && validate::contains_valid_batch(self.bytes(window)))
    }
}

/// Whether the header also reads as the start of a response: API key and version as a small
/// correlation id, the correlation id as an array length, and the client id as a topic name.
fn may_be_response(header: RequestHeader) -> bool {
    header.api_key == 0
}

/// Whether another request header follows at `at`; `None` if it has not arrived.
fn is_request_header_at(
    state: &ConnectionState,
    correlation_id: i32,
    at: u64,
    window: &mut impl Window,
) -> Option<bool> {
    let prefix = read_array::<14>(window, at)?;
    let size = read_u32(window, at)?;
    let fit = RequestHeader::read(state.catalogue, &prefix, size.saturating_add(4));
    Some(
        (8..=limits::MAX_CANDIDATE_SIZE).contains(&size)
            && fit.is_some_and(|(header, fit)| {
                // In a known Kafka connection two consecutive headers are enough, because clients
                // may choose ids at random or reuse one.
                fit == HeaderFit::Known
                    && (state.client().is_some()
                        || is_successor(Some(correlation_id), header.correlation_id))
            }),
    )
}

/// Whether the request at `at` fits its definition and is not mostly zeros; `None` if it has not
/// ended yet.
fn is_valid_request_at(state: &ConnectionState, at: u64, window: &mut impl Window) -> Option<bool> {
    let size = read_u32(window, at)?;
    let end = at + 4 + u64::from(size);
    if window.end() < end && size <= limits::MAX_MALFORMED_LEN {
        return None;
    }
    if window.end() < end || window.lost(at..end).is_some() {
        return Some(false);
    }
    let bytes = window.bytes(at, size as usize + 4);
    let header = RequestHeader::read(state.catalogue, bytes, size + 4);
    Some(header.is_some_and(|(header, fit)| {
        fit == HeaderFit::Known
            && validate::request_fits(state.catalogue, bytes, header)
            && validate::has_nonzero_body(bytes)
    }))
}
