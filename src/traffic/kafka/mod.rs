//! Splits the two byte streams of a TCP connection into Kafka messages and matches each response
//! to its request. The client is identified from the content, on any port.
//!
//! [`Conversation`] reads each direction through a [`Window`] and yields [`StreamEvent`]s. It hands
//! a stream to one of three stages:
//!
//! - `stream_start` classifies the first bytes of a stream that was captured from its beginning;
//! - `framing` follows size prefixes while the message boundary is known;
//! - `resync` searches for a boundary after a gap, or when the capture starts mid-stream.
//!
//! While the protocol is unknown, `faulty_start` also looks for a first request with a mistake.
//!
//! The stages share a `state::ConnectionState`: the position in each `stream`, the protocol and
//! roles established so far (`detect`), and the pending requests (`correlate`). `validate` holds
//! the stateless checks against the message definitions.
//!
//! Invariant: no message is invented. Bytes are reported as a message only if the preceding size
//! prefixes lead to them, or if a definition or a valid header fits and other evidence agrees.

mod conversation;
mod correlate;
mod detect;
mod faulty_start;
mod framing;
mod header;
mod limits;
mod resync;
mod state;
mod stream;
mod stream_start;
mod validate;
mod window;

#[cfg(test)]
mod tests;

pub(crate) use conversation::Conversation;
pub(crate) use correlate::MatchStatus;
pub use detect::Protocol;
pub(crate) use detect::{Hints, ProxyProtocolHeader};
pub(crate) use header::RequestHeader;
pub(crate) use window::Window;

/// The rules by which messages are found.
///
/// Bookmark files of release 0.1.0 store exchange numbers, so [`Rules::FirstRelease`] must keep
/// finding the same messages in the same order. Any rule that changes them must depend on this.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Rules {
    #[default]
    Current,
    /// Those of release 0.1.0.
    FirstRelease,
}

/// One end of a connection, and the stream that it sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Side {
    A,
    B,
}

impl Side {
    /// Both sides.
    pub const BOTH: [Side; 2] = [Side::A, Side::B];

    /// The opposite side.
    #[must_use]
    pub fn other(self) -> Side {
        match self {
            Side::A => Side::B,
            Side::B => Side::A,
        }
    }
}

/// The location of a size-prefixed frame in a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Frame {
    /// The sender.
    pub side: Side,
    /// Stream offset of the size prefix.
    pub at: u64,
    /// Declared length, including the size prefix.
    pub len: u32,
    /// Length present in the stream: less than `len` if the frame is truncated. Gaps inside the
    /// frame are included.
    pub had: u32,
}

impl Frame {
    /// Stream offset just past the declared end of the frame.
    pub(crate) fn end(self) -> u64 {
        self.at + u64::from(self.len)
    }

    /// Whether every byte of the frame was captured.
    fn is_complete(self, window: &impl Window) -> bool {
        self.had == self.len && window.lost(self.at..self.end()).is_none()
    }
}

/// The caller's identifier for an exchange: assigned to a request and returned with its response.
/// Identifiers must increase within a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ExchangeId(pub u32);

/// A message found in a connection, or a change in what is known about the connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StreamEvent {
    /// A request.
    Request {
        frame: Frame,
        head: RequestHeader,
        /// Whether a response is expected. Produce requests with `acks=0` get none.
        answered: bool,
    },
    /// A response.
    Response {
        frame: Frame,
        correlation_id: i32,
        /// The matching request; `None` if it was not captured or cannot be identified.
        answers: Option<MatchedRequest>,
        standing: MatchStatus,
    },
    /// A raw SASL token from the client, sent without a Kafka header after SaslHandshake v0.
    TokenFromClient {
        frame: Frame,
        /// Whether a reply is expected. The final Kerberos token gets none.
        answered: bool,
    },
    /// A raw SASL token from the broker.
    TokenFromServer {
        frame: Frame,
        /// The exchange of the client token that this one replies to.
        answers: Option<ExchangeId>,
    },
    /// The connection is Kafka, and `side` is the client.
    Client { side: Side },
    /// The connection is not Kafka.
    Other {
        side: Side,
        protocol: Protocol,
        /// The first four bytes, which a broker would read as a size.
        first: Option<i32>,
    },
    /// The first `len` captured bytes of `side` were discarded before they could be classified.
    GivenUp { side: Side, len: u64 },
    /// The message boundary was lost at offset `at`, and resynchronisation has started.
    LostFraming { side: Side, at: u64 },
}

impl StreamEvent {
    /// The frame of the message, if the event is one.
    pub(crate) fn frame(&self) -> Option<&Frame> {
        match self {
            StreamEvent::Request { frame, .. }
            | StreamEvent::Response { frame, .. }
            | StreamEvent::TokenFromClient { frame, .. }
            | StreamEvent::TokenFromServer { frame, .. } => Some(frame),
            _ => None,
        }
    }
}

/// The request that a response was matched to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct MatchedRequest {
    /// The exchange that the request started.
    pub ticket: ExchangeId,
    pub api_key: i16,
    /// The API version of the request.
    pub request_version: i16,
    /// The version of the response body, which is lower if the broker fell back (KIP-511).
    pub version: i16,
    /// Whether the client reuses correlation ids, so that only order or content has matched it.
    pub has_reused_id: bool,
}
