//! Records requests and raw SASL tokens, and matches each frame from the broker to one of them.

use super::by_content;
use super::pending::{PendingQueue, PendingRequest};
use super::reused_ids::RequestLoss;
use super::status::{MatchStatus, RecentIds};
use crate::protocol::schema::{ApiKey, Catalogue};
use crate::traffic::kafka::{
    Frame, MatchedRequest, Side, StreamEvent, Window,
    detect::Classification,
    header::{RESPONSE_PREFIX_LEN, is_successor},
    limits,
    stream::{PerSide, Stream},
    validate::{self, ResponseEvidence, SchemaFit},
    window::read_i32,
};

/// The latest pending requests that a response with a wrong correlation id is compared with.
const MAX_COMPARED_REQUESTS: usize = 16;

/// The request/response state of one connection.
#[derive(Debug)]
pub(in crate::traffic::kafka) struct Correlator {
    catalogue: &'static Catalogue,
    pending: PendingQueue,
    last_request_id: Option<i32>,
    last_response_id: Option<i32>,
    recent_response_ids: RecentIds,
    raw_sasl: bool,
}

impl Correlator {
    pub(in crate::traffic::kafka) fn new(catalogue: &'static Catalogue) -> Correlator {
        Correlator {
            catalogue,
            pending: PendingQueue::default(),
            last_request_id: None,
            last_response_id: None,
            recent_response_ids: RecentIds::default(),
            raw_sasl: false,
        }
    }

    #[inline]
    pub(in crate::traffic::kafka) fn pending(&self) -> &PendingQueue {
        &self.pending
    }

    pub(in crate::traffic::kafka) fn last_request_id(&self) -> Option<i32> {
        self.last_request_id
    }

    pub(in crate::traffic::kafka) fn last_response_id(&self) -> Option<i32> {
        self.last_response_id
    }

    /// Whether the last two responses had the same correlation id.
    pub(in crate::traffic::kafka) fn responses_repeat_id(&self) -> bool {
        self.recent_response_ids.repeats()
    }

    /// Whether frames that are not requests are raw SASL tokens: after SaslHandshake v0, or after a
    /// Kerberos token without a handshake.
    #[inline]
    pub(in crate::traffic::kafka) fn in_raw_sasl(&self) -> bool {
        self.raw_sasl
    }

    pub(in crate::traffic::kafka) fn begin_raw_sasl(&mut self) {
        self.raw_sasl = true;
    }

    pub(in crate::traffic::kafka) fn end_raw_sasl(&mut self) {
        self.raw_sasl = false;
    }

    /// Whether only its content can match a response, because ids are reused and bytes are missing.
    #[inline]
    pub(in crate::traffic::kafka) fn is_ambiguous(&self, streams: &PerSide<Stream>) -> bool {
        self.pending.reuses_ids()
            && !(streams[Side::A].is_lossless() && streams[Side::B].is_lossless())
    }

    /// Whether the next response could have this correlation id. The id need not be pending,
    /// because requests may be missing from the capture.
    pub(in crate::traffic::kafka) fn is_plausible_response_id(
        &self,
        id: i32,
        requests: &Stream,
    ) -> bool {
        if self.pending.contains(id) {
            return true;
        }
        let is_near =
            |other: i32| id.wrapping_sub(other).unsigned_abs() <= limits::MAX_CORRELATION_STEP;
        let requests_in_sync = requests.is_in_sync() && self.last_request_id.is_some();
        [self.last_response_id, self.last_request_id].into_iter().flatten().any(is_near)
            || !requests_in_sync
    }

    /// Whether `frame` fits the definition of the response to a pending request, whatever its id.
    pub(in crate::traffic::kafka) fn fits_pending_request(&self, frame: &[u8]) -> bool {
        let n_older = self.pending.len().saturating_sub(MAX_COMPARED_REQUESTS);
        let latest = self.pending.iter().skip(n_older);
        latest.filter_map(|request| request.api).any(|(api_key, version)| {
            let fit = validate::response_fit(self.catalogue, frame, api_key, version);
            matches!(fit, SchemaFit::Exact(_))
        })
    }

    /// Records a request at offset `at` of the client's stream.
    #[inline(always)]
    pub(in crate::traffic::kafka) fn push_request(
        &mut self,
        request: PendingRequest,
        at: u64,
        responses_in_sync: bool,
    ) {
        self.raw_sasl |= request.api == Some((ApiKey::SASL_HANDSHAKE.0, 0));
        self.last_request_id = Some(request.correlation_id);
        self.pending.push(request, at, responses_in_sync);
    }

    /// Records a raw SASL token at offset `at` of the client's stream.
    pub(in crate::traffic::kafka) fn push_token(&mut self, token: PendingRequest, at: u64) {
        self.pending.push(token, at, true);
    }

    pub(in crate::traffic::kafka) fn lose_requests(&mut self, loss: RequestLoss) {
        self.pending.lose_requests(loss);
    }

    /// Records that responses were lost, starting at offset `at`.
    pub(in crate::traffic::kafka) fn lose_responses(&mut self, at: u64) {
        self.pending.lose_responses(at);
    }

    /// Records that the response to the oldest awaited request was lost.
    pub(in crate::traffic::kafka) fn skip_oldest(&mut self) {
        self.pending.skip_oldest();
    }

    /// Fast path: matches a complete response, held in `bytes`, by its correlation id alone.
    /// Returns `None` if no such request is pending.
    #[inline(always)]
    pub(in crate::traffic::kafka) fn match_by_id(
        &mut self,
        frame: Frame,
        correlation_id: i32,
        bytes: &[u8],
        classification: &mut Classification,
    ) -> Option<StreamEvent> {
        let request = self.pending.take(correlation_id, frame.at)?;
        let (api_key, request_version) = request.api?;
        let version = if needs_version_check(api_key, classification) {
            self.check_version(bytes, api_key, request_version, classification)
        } else {
            request_version
        };
        self.record_response(correlation_id);
        Some(StreamEvent::Response {
            frame,
            correlation_id,
            answers: Some(MatchedRequest {
                ticket: request.exchange,
                api_key,
                request_version,
                version,
                has_reused_id: self.pending.reuses_ids(),
            }),
            standing: request.match_status(),
        })
    }

    /// General path: identifies a frame from the broker as a response or a raw SASL token. Returns
    /// `None` if too much of the frame is missing.
    pub(in crate::traffic::kafka) fn match_frame(
        &mut self,
        frame: Frame,
        window: &mut impl Window,
        streams: &PerSide<Stream>,
        classification: &mut Classification,
    ) -> Option<StreamEvent> {
        let correlation_id = if u64::from(frame.had) < RESPONSE_PREFIX_LEN {
            None
        } else {
            read_i32(window, frame.at + 4)
        };
        if let Some(token) = self.match_token(frame, correlation_id, window) {
            return Some(token);
        }
        let correlation_id = correlation_id?;
        let request = if self.is_ambiguous(streams) {
            let pending = &mut self.pending;
            by_content::take_match(self.catalogue, pending, frame, correlation_id, window)
        } else {
            self.pending.take(correlation_id, frame.at)
        };
        if request.is_none() && frame.had < frame.len {
            // Neither a request nor its own end confirms that this is a response.
            return None;
        }
        let status = match &request {
            Some(request) => request.match_status(),
            None => self.unmatched_status(correlation_id, &streams[frame.side.other()]),
        };
        self.record_response(correlation_id);
        let matched = request.and_then(|request| {
            let (api_key, request_version) = request.api?;
            let mut version = request_version;
            if needs_version_check(api_key, classification) && frame.is_complete(window) {
                let bytes = window.bytes(frame.at, frame.len as usize);
                version = self.check_version(bytes, api_key, request_version, classification);
            }
            Some(MatchedRequest {
                ticket: request.exchange,
                api_key,
                request_version,
                version,
                has_reused_id: self.pending.reuses_ids(),
            })
        });
        Some(StreamEvent::Response { frame, correlation_id, answers: matched, standing: status })
    }

    /// Identifies a frame from the broker as a raw SASL token, unless it is a response.
    fn match_token(
        &mut self,
        frame: Frame,
        correlation_id: Option<i32>,
        window: &mut impl Window,
    ) -> Option<StreamEvent> {
        if correlation_id.is_some_and(|id| self.pending.find(id, frame.at).is_some()) {
            return None;
        }
        let answers = self.pending.take_token().map(|token| token.exchange);
        let is_token = answers.is_some()
            || self.raw_sasl && !self.is_response_after_sasl(frame, correlation_id, window);
        is_token.then_some(StreamEvent::TokenFromServer { frame, answers })
    }

    /// Whether an unmatched frame is a response to a lost request that followed the SASL exchange.
    /// Unlike a token, a response continues the sequence of correlation ids.
    fn is_response_after_sasl(
        &self,
        frame: Frame,
        correlation_id: Option<i32>,
        window: &mut impl Window,
    ) -> bool {
        correlation_id.is_some_and(|id| is_successor(self.last_response_id, id))
            && frame.is_complete(window)
            && {
                let bytes = window.bytes(frame.at, frame.len as usize);
                validate::response_evidence(self.catalogue, bytes) == ResponseEvidence::Strong
            }
    }

    fn unmatched_status(&self, correlation_id: i32, requests: &Stream) -> MatchStatus {
        if self.pending.reuses_ids() {
            MatchStatus::Unknown
        } else if requests.is_in_sync() && self.recent_response_ids.contains(correlation_id) {
            MatchStatus::Duplicate
        } else if requests.is_lossless() {
            MatchStatus::Unexpected
        } else {
            MatchStatus::Unknown
        }
    }

    #[inline(always)]
    fn record_response(&mut self, correlation_id: i32) {
        self.last_response_id = Some(correlation_id);
        self.recent_response_ids.push(correlation_id);
    }

    /// Determines the body version of a complete response from its bytes. The first response that
    /// fits its request's definition also proves that the connection is Kafka.
    fn check_version(
        &self,
        bytes: &[u8],
        api_key: i16,
        request_version: i16,
        classification: &mut Classification,
    ) -> i16 {
        if classification.is_certain() {
            return validate::response_version(self.catalogue, bytes, api_key, request_version);
        }
        match validate::response_fit(self.catalogue, bytes, api_key, request_version) {
            SchemaFit::Exact(version) => {
                classification.set_certain();
                version
            }
            _ => validate::response_version(self.catalogue, bytes, api_key, request_version),
        }
    }
}

/// Once the connection is certainly Kafka, only ApiVersions responses need their body inspected,
/// because they may fall back to version 0.
#[inline(always)]
fn needs_version_check(api_key: i16, classification: &Classification) -> bool {
    !classification.is_certain() || ApiKey(api_key) == ApiKey::API_VERSIONS
}
