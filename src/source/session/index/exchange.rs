//! The public view of an exchange and its messages.

use super::connection::{ApiSet, Connection, Termination};
use super::extent::Extent;
use super::names::{ListId, NameId};
use crate::protocol::decode::{
    Candidate, Framing, exceeds_own_maximum, response, response_candidates,
};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::traffic::capture::FileOffset;
use crate::traffic::flow::Endpoint;

/// The type of the messages in an exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// A Kafka request and its response.
    Api,
    /// A raw SASL token and its reply, as exchanged after SaslHandshake version 0.
    SaslToken,
}

impl Kind {
    /// All kinds.
    pub const ALL: [Kind; 2] = [Kind::Api, Kind::SaslToken];

    /// The name in the JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Kind::Api => "api",
            Kind::SaslToken => "sasl-token",
        }
    }
}

/// A request with its response; either may be missing, not both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exchange {
    /// The exchange number, counting from 1.
    pub n: u32,
    /// The connection number, counting from 1.
    pub connection: u32,
    pub kind: Kind,
    /// API key and version of the request; `None` for SASL tokens and if the request was not
    /// captured.
    pub api: Option<(i16, i16)>,
    /// Version of the response body, if the broker fell back to a version other than the request's.
    pub response_version: Option<i16>,
    pub correlation_id: i32,
    /// The client id; `None` if it is null or unknown.
    pub client_id: Option<NameId>,
    pub request: Option<Message>,
    pub response: Option<Message>,
    /// Whether the request expects a response. A Produce request with `acks=0` does not.
    pub answered: bool,
    /// Whether the messages have been summarised, so that `topics`, `errors`, `records` and
    /// `problems` are filled in.
    pub is_looked_into: bool,
    /// The outcome, based on the part of the capture read so far.
    pub status: Status,
    /// Topics of the request and the response.
    pub topics: ListId,
    /// Whether the topic list was truncated.
    pub topics_cut: bool,
    /// Error codes of the response.
    pub errors: ListId,
    /// Number of records in the request and the response.
    pub records: u32,
    /// Number of decoding problems in the two messages.
    pub problems: u32,
}

/// The outcome of an exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Status {
    /// The response arrived in order.
    Answered,
    /// The request expects no response and received none.
    NoResponseExpected,
    /// No response arrived before the connection or the capture ended.
    Unanswered,
    /// The capture has no response, but it may have been in uncaptured bytes.
    ResponseNotCaptured,
    /// The response arrived after the response to a later request, which brokers never do.
    Late,
    /// A second response with the correlation id of an already answered request.
    Duplicate,
    /// A response that no request expects.
    Unexpected,
    /// A response whose request is not in the capture or cannot be identified.
    RequestNotCaptured,
}

impl Status {
    /// All statuses.
    pub const ALL: [Status; 8] = [
        Status::Answered,
        Status::NoResponseExpected,
        Status::Unanswered,
        Status::ResponseNotCaptured,
        Status::Late,
        Status::Duplicate,
        Status::Unexpected,
        Status::RequestNotCaptured,
    ];

    /// The name of the status in the JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Status::Answered => "answered",
            Status::NoResponseExpected => "no-response-expected",
            Status::Unanswered => "unanswered",
            Status::ResponseNotCaptured => "response-not-captured",
            Status::Late => "late",
            Status::Duplicate => "duplicate",
            Status::Unexpected => "unexpected",
            Status::RequestNotCaptured => "request-not-captured",
        }
    }
}

impl Exchange {
    /// Whether nothing is wrong with the exchange, apart from any error codes.
    #[inline(always)]
    pub(crate) fn has_only_error_codes(&self) -> bool {
        self.problems == 0
            && matches!(self.status, Status::Answered | Status::NoResponseExpected)
            && self.is_fully_captured()
    }

    /// Whether the messages that it has lack no byte.
    #[inline(always)]
    pub(crate) fn is_fully_captured(&self) -> bool {
        self.request.as_ref().is_none_or(Message::is_fully_captured)
            && self.response.as_ref().is_none_or(Message::is_fully_captured)
    }

    /// Whether the whole response was captured, and neither message has a problem or an error code.
    pub(crate) fn is_accepted(&self) -> bool {
        self.response.is_some_and(|response| response.is_fully_captured())
            && self.errors == ListId(0)
            && self.problems == 0
    }

    /// Whether the broker answered an API that has no definition, such as a vendor's own.
    pub(crate) fn has_private_api(&self) -> bool {
        self.api.is_some() && self.status == Status::Answered && self.api_key().name().is_none()
    }

    /// Its API, or [`ApiKey::UNKNOWN`] if it has none.
    pub(crate) fn api_key(&self) -> ApiKey {
        self.api.map_or(ApiKey::UNKNOWN, |(key, _)| ApiKey(key))
    }

    /// The peer that receives its request and sends its response.
    pub(crate) fn server(&self) -> Endpoint {
        let receiver = self.request.map(|request| request.destination);
        let sender = self.response.map(|response| response.source);
        receiver.or(sender).unwrap_or_default()
    }

    /// The message of one direction.
    pub fn message(&self, direction: Direction) -> Option<&Message> {
        match direction {
            Direction::Request => self.request.as_ref(),
            Direction::Response => self.response.as_ref(),
        }
    }

    /// Whether the exchange can no longer change: its messages have been summarised, and it either
    /// has a response or expects none.
    pub fn is_complete(&self) -> bool {
        self.is_looked_into && (self.response.is_some() || !self.answered)
    }

    /// Nanoseconds from the last byte of the request to the first of the response.
    #[inline(always)]
    pub fn latency(&self) -> Option<i64> {
        Some(self.response?.time - self.request?.last_time)
    }

    /// Nanoseconds from the last byte of the request to the last of the response.
    pub fn latency_to_last(&self) -> Option<i64> {
        Some(self.response?.last_time - self.request?.last_time)
    }

    /// The timestamp of the first byte, in nanoseconds since the Unix epoch.
    #[inline(always)]
    pub fn time(&self) -> i64 {
        let message = self.request.as_ref().or(self.response.as_ref());
        message.map_or(0, |message| message.time)
    }
}

/// The location and timing of a request, response or SASL token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Message {
    /// The sender.
    pub source: Endpoint,
    /// The receiver.
    pub destination: Endpoint,
    /// The timestamp of the first byte, in nanoseconds since the Unix epoch.
    pub time: i64,
    /// The timestamp of the packet that completed the message, which may be a retransmission.
    pub last_time: i64,
    /// The number of the packet that holds the first byte, counting from 1.
    pub packet: u64,
    /// The length including the size prefix.
    pub size: u32,
    /// Number of bytes captured.
    pub captured: u32,
    /// How the connection ended, if that is why the message is incomplete.
    pub ended: Option<Termination>,
    /// See the fields of the same name in `Extent`.
    pub(crate) place: FileOffset,
    pub(crate) last: FileOffset,
    pub(crate) seq: u32,
    pub(crate) is_end_lost: bool,
    pub(crate) is_unfinished: bool,
    pub(crate) is_masked: bool,
    /// Whether a gap hides fields or batch headers, and not just records whose number is known.
    pub(crate) hides_fields: bool,
    /// Whether it is an unmatched response that arrived while a request for a secret was pending.
    pub(crate) may_be_secret: bool,
    /// Whether its connection reuses correlation ids.
    pub(crate) has_reused_id: bool,
    /// For a response without its request, the APIs of the other requests on its connection.
    pub(crate) likely_apis: ApiSet,
}

impl Message {
    /// The message at `extent`; `None` if the extent is empty.
    #[inline(always)]
    pub(super) fn new(
        extent: Extent,
        connection: &Connection,
        direction: Direction,
        hides_fields: bool,
    ) -> Option<Message> {
        let (source, destination) = match direction {
            Direction::Request => (connection.client, connection.server),
            Direction::Response => (connection.server, connection.client),
        };
        extent.is_some().then(|| Message {
            source,
            destination,
            ended: if extent.captured < extent.size {
                connection.termination(direction)
            } else {
                None
            },
            time: extent.time,
            last_time: extent.last_time,
            packet: extent.packet,
            size: extent.size,
            captured: extent.captured,
            place: extent.place,
            last: extent.last,
            seq: extent.seq,
            is_end_lost: extent.is_end_lost,
            is_unfinished: extent.is_unfinished,
            is_masked: extent.is_masked,
            hides_fields,
            may_be_secret: false,
            has_reused_id: connection.reuses_ids,
            likely_apis: ApiSet::EMPTY,
        })
    }

    /// What this response, which has no request, can be, most likely first. Unless its text settles
    /// that, the APIs of its connection come first.
    pub(crate) fn candidates(
        &self,
        catalogue: &'static Catalogue,
        framing: Framing<'_>,
        bytes: &[u8],
    ) -> Vec<Candidate> {
        let mut candidates = response_candidates(catalogue, framing, bytes);
        let is_too_new = |&Candidate { api, version, .. }: &Candidate| {
            api == ApiKey::API_VERSIONS
                && exceeds_own_maximum(version, |sink| {
                    response(catalogue, framing, bytes, api, version, sink);
                })
        };
        if candidates.iter().any(|it| it.api == ApiKey::API_VERSIONS && !is_too_new(it)) {
            candidates.retain(|it| !is_too_new(it));
        }
        if !candidates.first().is_some_and(|best| best.is_likely()) {
            candidates.sort_by_key(|candidate| !self.likely_apis.contains(candidate.api.0));
        }
        candidates
    }

    /// Whether the message is in a single packet, in which case `place` is its first byte.
    pub(crate) fn is_in_one_packet(&self) -> bool {
        self.place.number().is_none() && (self.last.number().is_some() || self.last < self.place)
    }

    /// Whether this message starts exactly where `before`, on the same stream, ends.
    pub fn follows(&self, before: &Message) -> bool {
        self.seq == before.seq.wrapping_add(before.size)
    }

    /// Whether every byte that was sent can be read.
    #[inline]
    pub fn is_fully_captured(&self) -> bool {
        !self.lacks_bytes() && !self.is_masked
    }

    /// Whether its packets have fewer bytes than its size.
    #[inline]
    pub(crate) fn lacks_bytes(&self) -> bool {
        self.captured != self.size
    }
}
