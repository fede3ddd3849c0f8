//! Tracks which requests of a paste have been answered, and warns of a response that answers none.

use std::{net::SocketAddr, sync::Arc};

use super::{
    identify::{
        frame_type::FrameType,
        raw_evidence::{header_offset, int32, is_size_prefixed},
    },
    item::PasteItem,
};
use crate::message::tree::{Awaited, NodeId, Tree};
use crate::protocol::decode::{Anchors, Decoded, Framing, has_response_context, response_context};
use crate::protocol::event::{Code, Context, FieldRef, Problem, Severity, Value};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, secrets::carries_secrets};

/// The source and destination of a message, if it comes from packets.
pub(super) type Endpoints = Option<(SocketAddr, SocketAddr)>;

/// The requests that were decoded so far and expect a response, in order.
#[derive(Debug, Default)]
pub(super) struct Requests(Vec<Request>);

#[derive(Clone, Debug)]
pub(super) struct Request {
    correlation_id: i32,
    api: ApiKey,
    client_id: Option<String>,
    endpoints: Endpoints,
    /// What the request says about the content of its response.
    pub context: Context,
    pub is_answered: bool,
    /// Its bytes, and the offset of its header in them.
    frame: (Arc<Vec<u8>>, usize),
}

/// Whether the request with this index is answered anywhere in the paste. The response to a
/// pipelined request follows those to earlier ones, which may not have been pasted.
pub(super) type LookAhead<'a> = &'a dyn Fn(usize) -> bool;

impl Requests {
    /// The request that a response of `api` with this id refers to, preferably an unanswered one.
    pub(super) fn find(&self, id: i32, api: ApiKey, endpoints: Endpoints) -> Option<Request> {
        self.position(id, api, endpoints).and_then(|idx| self.0.get(idx)).cloned()
    }

    pub(super) fn is_answered(&self, request_idx: usize) -> bool {
        self.0.get(request_idx).is_some_and(|request| request.is_answered)
    }

    /// Whether any request awaits a response from `endpoints`.
    pub(super) fn has_unanswered(&self, endpoints: Endpoints) -> bool {
        self.unanswered(endpoints).next().is_some()
    }

    /// Whether a request since the last answered one awaits credentials from `endpoints`.
    pub(super) fn awaited(&self, endpoints: Endpoints) -> Awaited {
        let pending = self.0.iter().rev().filter(|seen| seen.is_sent_to(endpoints));
        let mut pending = pending.take_while(|seen| !seen.is_answered);
        match pending.any(|seen| carries_secrets(seen.api, Direction::Response)) {
            true => Awaited::Secret,
            false => Awaited::NoSecret,
        }
    }

    /// Whether `item` is a malformed request of a new client while a secret is awaited. A response
    /// with a wrong header can read like that, with its token as the client id.
    pub(super) fn may_have_secret_as_client_id(
        &self,
        item: &PasteItem,
        endpoints: Endpoints,
    ) -> bool {
        let request = item.header().filter(|header| header.direction == Direction::Request);
        item.tree.has_errors()
            && self.awaited(endpoints) == Awaited::Secret
            && request.is_some_and(|new| self.0.iter().all(|seen| seen.client_id != new.client_id))
    }

    /// Records a response of `api` with this id. Returns whether a request awaited it.
    pub(super) fn answer(&mut self, id: i32, api: ApiKey, endpoints: Endpoints) -> bool {
        let request = self.position(id, api, endpoints).and_then(|idx| self.0.get_mut(idx));
        request.is_some_and(|request| !std::mem::replace(&mut request.is_answered, true))
    }

    /// Records `item` if it is a request or response.
    pub(super) fn add(
        &mut self,
        item: &mut PasteItem,
        framing: Framing<'_>,
        endpoints: Endpoints,
        look_ahead: Option<LookAhead<'_>>,
    ) {
        let Some(&Decoded { direction, api, correlation_id: Some(id), .. }) = item.header() else {
            return;
        };
        let client_id = item.header().and_then(|header| header.client_id.clone());
        let tree = &mut item.tree;
        if direction == Direction::Request {
            if api.name().is_some() && expects_response(api, tree) {
                let bytes = tree.bytes(tree.span(NodeId::ROOT));
                let context = match has_response_context(api) {
                    true => response_context(Catalogue::current(), framing, bytes),
                    false => Context::default(),
                };
                self.0.push(Request {
                    correlation_id: id,
                    api,
                    client_id,
                    endpoints,
                    context,
                    is_answered: false,
                    frame: (
                        tree.buffers().first().map(|it| Arc::clone(&it.bytes)).unwrap_or_default(),
                        header_offset(framing),
                    ),
                });
            }
            return;
        }
        let bytes = tree.bytes(tree.span(NodeId::ROOT));
        let mut ids = response_ids(framing, bytes).into_iter().flatten();
        if !ids.any(|id| self.answer(id, api, endpoints))
            && let Some(request) =
                look_ahead.and_then(|ahead| self.never_answered(api, endpoints, ahead))
        {
            warn_of_mismatch(tree, id, request);
        }
    }

    fn position(&self, id: i32, api: ApiKey, endpoints: Endpoints) -> Option<usize> {
        let unanswered =
            || self.unanswered(endpoints).filter(|(_, seen)| seen.correlation_id == id);
        let found = unanswered().find(|(_, seen)| seen.api == api).or_else(|| unanswered().next());
        found.map(|(idx, _)| idx).or_else(|| {
            self.0.iter().rposition(|seen| seen.correlation_id == id && seen.is_sent_to(endpoints))
        })
    }

    /// The latest request that no response answers, preferably one of `api`.
    fn never_answered(
        &self,
        api: ApiKey,
        endpoints: Endpoints,
        is_answered: LookAhead<'_>,
    ) -> Option<&Request> {
        let unanswered = self.unanswered(endpoints);
        let requests = unanswered.filter_map(|(idx, seen)| (!is_answered(idx)).then_some(seen));
        requests.min_by_key(|seen| seen.api != api)
    }

    /// The requests that await a response from `endpoints` with their indexes, latest first.
    fn unanswered(&self, endpoints: Endpoints) -> impl Iterator<Item = (usize, &Request)> {
        let requests = self.0.iter().enumerate().rev();
        requests.filter(move |(_, seen)| !seen.is_answered && seen.is_sent_to(endpoints))
    }
}

impl Request {
    pub(super) fn anchors(&self) -> Anchors {
        let (bytes, header_at) = &self.frame;
        let framing = if *header_at == 0 { Framing::Bare } else { Framing::Sized };
        Anchors::of(Catalogue::current(), framing, bytes)
    }

    /// Whether a response with these endpoints may be on the connection of the request.
    fn is_sent_to(&self, response: Endpoints) -> bool {
        let both = self.endpoints.zip(response);
        both.is_none_or(|((client, broker), response)| response == (broker, client))
    }
}

/// Whether `item`, which is decoded as `reading`, could as well be a response with a wrong header.
pub(super) fn may_be_unmatched_response(reading: FrameType, item: &PasteItem) -> bool {
    match reading {
        // A correlation id can read as a known API and version, but a client id confirms them.
        FrameType::Request(_) => item.header().is_none_or(|header| {
            header.plan.is_none() || header.client_id.as_ref().is_none_or(String::is_empty)
        }),
        FrameType::Response { is_paired, .. } => !is_paired,
        FrameType::SaslToken(_) | FrameType::Compressed(_) => false,
        _ => true,
    }
}

/// The correlation id of a response, and the next number if that id may be a second size prefix.
pub(super) fn response_ids(framing: Framing<'_>, bytes: &[u8]) -> [Option<i32>; 2] {
    let content = bytes.get(header_offset(framing)..).unwrap_or_default();
    [int32(content, 0), int32(content, 4).filter(|_| is_size_prefixed(content))]
}

/// A broker does not respond to a Produce request with `acks=0`.
fn expects_response(api: ApiKey, request: &Tree) -> bool {
    api != ApiKey::PRODUCE
        || field(request, "Acks").and_then(|id| request.value(id)) != Some(Value::Int16(0))
}

fn warn_of_mismatch(response: &mut Tree, id: i32, request: &Request) {
    const NAME: &str = "correlation_id";
    let Some(node) = field(response, NAME) else {
        return;
    };
    let Request { api, correlation_id: expected, .. } = request;
    let problem = Problem {
        severity: Severity::Warning,
        code: Code::Orphan,
        span: response.span(node),
        place: FieldRef::Field(NAME),
        message: format!(
            "the correlation id is {id}, but the unanswered {api} request has {expected}"
        ),
    };
    response.contradict(node, "differs from the correlation_id of the request", problem);
}

/// The first node called `name`.
fn field(tree: &Tree, name: &str) -> Option<NodeId> {
    tree.nodes().find(|&id| tree.node(id).is_some_and(|node| node.name == name))
}
