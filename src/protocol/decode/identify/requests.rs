//! The requests of a paste, with which its responses are matched.

use std::{net::SocketAddr, sync::Arc};

use super::header::RequestHeader;
use crate::protocol::decode::{Anchors, Framing};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, secrets::carries_secrets};

/// The source and destination of a message, if it comes from packets.
pub(crate) type Endpoints = Option<(SocketAddr, SocketAddr)>;

/// Far more requests than a client has in flight.
const MAX_COMPARED_REQUESTS: usize = 1024;

/// The requests so far, in order.
#[derive(Debug, Default)]
pub(crate) struct Requests(pub(super) Vec<SeenRequest>);

/// A request that a later response may match.
#[derive(Clone, Debug)]
pub(crate) struct SeenRequest {
    pub correlation_id: i32,
    pub api: ApiKey,
    pub version: i16,
    pub(super) client_id: Option<Vec<u8>>,
    endpoints: Endpoints,
    pub state: RequestState,
    /// Whether it is only a guess that the bytes are a request.
    pub is_guess: bool,
    /// Its bytes, and the offset of its header in them.
    pub frame: (Arc<Vec<u8>>, usize),
    /// The bytes of the response that answered it, if that is in the same paste.
    pub response: Option<Arc<Vec<u8>>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RequestState {
    Pending,
    Answered,
    /// It gets no response, like Produce with `acks=0`.
    OneWay,
}

impl Requests {
    /// Adds `request`, and returns its index.
    pub(crate) fn push(&mut self, request: SeenRequest) -> usize {
        self.0.push(request);
        self.0.len() - 1
    }

    pub(crate) fn get(&self, idx: usize) -> Option<&SeenRequest> {
        self.0.get(idx)
    }

    /// The request that a response of `api` with this id refers to, preferably a pending one.
    pub(crate) fn find(&self, id: i32, api: ApiKey, endpoints: Endpoints) -> Option<usize> {
        let same_id = self.sent_to(endpoints).filter(|(_, seen)| seen.correlation_id == id);
        let best = same_id.min_by_key(|(_, seen)| (seen.api != api, !seen.is_pending()));
        best.map(|(idx, _)| idx)
    }

    /// Whether a recent request with the API and correlation id of `request` asks for something else.
    pub(crate) fn reuses_id(&self, request: &SeenRequest) -> bool {
        let way = request.endpoints.map(|(client, broker)| (broker, client));
        self.sent_to(way).take(MAX_COMPARED_REQUESTS).any(|(_, other)| {
            (other.api, other.correlation_id) == (request.api, request.correlation_id)
                && other.frame != request.frame
        })
    }

    /// Records a response to request `idx`. Returns whether that awaited one.
    pub(crate) fn answer(&mut self, idx: usize) -> bool {
        let request = self.0.get_mut(idx).filter(|request| request.is_pending());
        request.map(|request| request.state = RequestState::Answered).is_some()
    }

    /// Keeps the bytes of the response to request `idx`.
    pub(crate) fn keep_response(&mut self, idx: usize, bytes: &Arc<Vec<u8>>) {
        if let Some(request) = self.0.get_mut(idx) {
            request.response = Some(Arc::clone(bytes));
        }
    }

    /// The requests that await a response from `endpoints` with their indexes, latest first.
    pub(crate) fn pending(
        &self,
        endpoints: Endpoints,
    ) -> impl Iterator<Item = (usize, &SeenRequest)> {
        self.sent_to(endpoints).filter(|(_, seen)| seen.is_pending())
    }

    /// Whether a request since the last answered one awaits credentials from `endpoints`.
    pub(crate) fn await_secret(&self, endpoints: Endpoints) -> bool {
        let sent = self.sent_to(endpoints).map(|(_, seen)| seen);
        let mut unanswered = sent.take_while(|seen| seen.state != RequestState::Answered);
        unanswered.any(|seen| carries_secrets(seen.api, Direction::Response))
    }

    /// Whether the latest certain request between these `endpoints`, in either order, is part of a SASL
    /// login, so that the next bytes may be a credential.
    pub(crate) fn is_authenticating(&self, endpoints: Endpoints) -> bool {
        [endpoints, endpoints.map(|(from, to)| (to, from))].into_iter().any(|way| {
            let latest = self.sent_to(way).find(|(_, seen)| !seen.is_guess);
            latest.is_some_and(|(_, seen)| {
                [ApiKey::SASL_HANDSHAKE, ApiKey::SASL_AUTHENTICATE].contains(&seen.api)
            })
        })
    }

    /// Whether any request has this client id. An empty one also stands for null.
    pub(crate) fn have_client(&self, client_id: &[u8]) -> bool {
        self.0.iter().any(|seen| seen.client_id.as_deref().unwrap_or_default() == client_id)
    }

    /// The requests on whose connection a response with these `endpoints` may be, latest first.
    pub(super) fn sent_to(
        &self,
        endpoints: Endpoints,
    ) -> impl Iterator<Item = (usize, &SeenRequest)> {
        self.0.iter().enumerate().rev().filter(move |(_, seen)| {
            let both = seen.endpoints.zip(endpoints);
            both.is_none_or(|((client, broker), response)| response == (broker, client))
        })
    }
}

impl SeenRequest {
    /// The request in `content`, and how many bytes of a second size prefix precede it. It may be
    /// malformed or have an unsupported version.
    pub(crate) fn read(
        catalogue: &'static Catalogue,
        content: &[u8],
        endpoints: Endpoints,
    ) -> Option<(SeenRequest, usize)> {
        let (header, at) = RequestHeader::find(catalogue, content)?;
        let request = SeenRequest {
            correlation_id: header.correlation_id,
            api: header.api,
            version: header.version,
            client_id: header.client_id.map(<[u8]>::to_vec),
            endpoints,
            state: RequestState::Pending,
            is_guess: false,
            frame: Default::default(),
            response: None,
        };
        Some((request, at))
    }

    pub(crate) fn is_pending(&self) -> bool {
        self.state == RequestState::Pending
    }

    pub(crate) fn has_size(&self) -> bool {
        self.frame.1 > 0
    }

    pub(crate) fn anchors(&self) -> Anchors {
        let (framing, bytes) = self.message();
        Anchors::of(Catalogue::current(), framing, bytes)
    }

    /// Its bytes from the last size prefix on.
    pub(crate) fn message(&self) -> (Framing<'static>, &[u8]) {
        let (bytes, header_at) = &self.frame;
        let framing = if self.has_size() { Framing::Sized } else { Framing::Bare };
        (framing, bytes.get(header_at.saturating_sub(4)..).unwrap_or_default())
    }
}
