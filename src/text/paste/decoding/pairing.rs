//! Enters the decoded messages of a paste in its table of requests, and warns of a response that
//! answers none.

use std::sync::Arc;

use crate::message::{
    annotate::decode_message,
    tree::{NodeId, Tree},
};
use crate::protocol::decode::{
    DecodeAs, Endpoints, Framing, Premises, Repair, RequestHeader, RequestState, Requests,
    SeenRequest, Subject, diagnose,
};
use crate::protocol::event::{Code, FieldRef, Problem, Severity, Value};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, secrets::may_quote_secrets};
use crate::text::paste::{
    identify::{
        frame_type::FrameType,
        label::is_exact,
        raw_evidence::{header_offset, int32, is_size_prefixed},
    },
    item::{ItemKind, PasteItem},
};

/// All requests of the paste, once every response has been matched. The response to a pipelined request
/// follows those to earlier ones, which may not have been pasted.
pub(super) type LookAhead<'a> = &'a dyn Fn() -> &'a Requests;

pub(super) fn is_answered(requests: &Requests, idx: usize) -> bool {
    requests.get(idx).is_some_and(|request| request.state == RequestState::Answered)
}

/// The entry for `item`, if it is shown as a request.
pub(super) fn as_request(
    item: &PasteItem,
    framing: Framing<'_>,
    endpoints: Endpoints,
) -> Option<SeenRequest> {
    item.header().filter(|header| header.direction == Direction::Request)?;
    let (bytes, at) = (&item.tree.buffers().first()?.raw_bytes, header_offset(framing));
    let (mut request, n_skipped) =
        SeenRequest::read(Catalogue::current(), bytes.get(at..)?, endpoints)?;
    request.frame = (Arc::clone(bytes), at + n_skipped);
    request.is_guess = item.tree.is_type_guessed();
    if !expects_response(request.api, &item.tree) {
        request.state = RequestState::OneWay;
    }
    Some(request)
}

/// Records `item` if it is a response, and returns the index of the request that awaited it. `known`
/// is its request, if that has been found already.
pub(super) fn answer(
    requests: &mut Requests,
    known: Option<usize>,
    item: &mut PasteItem,
    (framing, endpoints): (Framing<'_>, Endpoints),
    look_ahead: Option<LookAhead<'_>>,
) -> Option<usize> {
    let header = item.header().filter(|header| header.direction == Direction::Response)?;
    let (api, id) = (header.api, header.correlation_id?);
    let ids = response_ids(framing, item.tree.raw_bytes(item.tree.span(NodeId::ROOT)));
    let found = || ids.into_iter().flatten().find_map(|id| requests.find(id, api, endpoints));
    if let Some(idx) = known.or_else(found)
        && requests.answer(idx)
    {
        if let Some(frame) = item.tree.buffers().first() {
            requests.keep_response(idx, &frame.raw_bytes);
        }
        return Some(idx);
    }
    let is_never_answered = |idx| look_ahead.is_some_and(|at_end| !is_answered(at_end(), idx));
    let pending = requests.pending(endpoints);
    let orphans = pending.filter(|&(idx, seen)| !seen.is_guess && is_never_answered(idx));
    if let Some((_, request)) = orphans.min_by_key(|(_, seen)| seen.api != api) {
        warn_of_mismatch(&mut item.tree, id, request);
    }
    None
}

/// Holds `item`, if it is a response, against the rules of its API and the request `paired`.
pub(super) fn judge(
    requests: &Requests,
    paired: Option<usize>,
    framing: Framing<'_>,
    item: &mut PasteItem,
) {
    if let ItemKind::Structure(plan) = item.kind {
        return item.tree.judge_body(plan);
    }
    let Some(header) = item.header().filter(|header| header.direction == Direction::Response)
    else {
        return;
    };
    let layout = (header.api, header.version);
    let paired = paired.and_then(|idx| requests.get(idx)).filter(|it| it.api == header.api);
    if paired.is_some_and(|request| request.is_guess) {
        return;
    }
    // A client that reuses its ids leaves open which request is answered.
    let request = paired.filter(|request| !requests.reuses_id(request));
    item.tree.judge(layout, framing, request.map(SeenRequest::message));
}

/// Masks what `item` quotes from the secrets of request `idx`.
pub(super) fn mask_quotes(requests: &Requests, idx: usize, item: &mut PasteItem) {
    if let Some(request) = requests.get(idx).filter(|request| may_quote_secrets(request.api)) {
        item.tree.mask_quotes_of(|| Some(request_tree(request)));
    }
}

/// Like [`mask_quotes`], for a response that was pasted before its request. Calls `all_requests` only
/// if there is text to search.
pub(crate) fn mask_quotes_of_later_request<'a>(
    all_requests: impl FnOnce() -> &'a Requests,
    item: &mut PasteItem,
) {
    let header = item.header().filter(|header| header.direction == Direction::Response);
    let Some((api, Some(id))) = header.map(|header| (header.api, header.correlation_id)) else {
        return;
    };
    item.tree.mask_quotes_of(|| {
        let requests = all_requests();
        let request = requests.get(requests.find(id, api, None)?)?;
        may_quote_secrets(request.api).then(|| request_tree(request))
    });
}

fn request_tree(request: &SeenRequest) -> Tree {
    let (framing, bytes) = request.message();
    decode_message(Catalogue::current(), DecodeAs::Requests, framing, bytes).0
}

/// Whether `later` starts with a valid response to the request that `frame` starts with.
pub(super) fn is_answer(catalogue: &'static Catalogue, frame: &[u8], later: &[u8]) -> bool {
    let header = frame.get(4..).and_then(|content| RequestHeader::read(catalogue, content));
    let size = int32(later, 0).and_then(|size| usize::try_from(size).ok());
    let content = size.and_then(|size| later.get(4..4 + size));
    header.zip(content).is_some_and(|(header, content)| {
        let layout = (Direction::Response, header.api, header.version);
        int32(content, 0) == Some(header.correlation_id) && is_exact(catalogue, layout, content)
    })
}

/// The response to `request`, if `bytes` have no size and start with its correlation id 0. Many other
/// bytes start with zeros, so it takes a confident diagnosis.
pub(super) fn bare_response_to_zero(
    catalogue: &'static Catalogue,
    request: &SeenRequest,
    bytes: &[u8],
) -> Option<DecodeAs> {
    let claim = DecodeAs::Responses { api: request.api, version: request.version };
    let is_diagnosed = || {
        let repairs =
            diagnose(catalogue, Subject::Message(claim, Framing::Bare), Premises::default(), bytes);
        repairs.first().is_some_and(Repair::is_confident)
    };
    let has_id = request.correlation_id == 0 && int32(bytes, 0) == Some(0);
    (has_id && request.is_pending() && is_diagnosed()).then_some(claim)
}

/// Whether `item` is a malformed request of a new client. A response with a wrong header can read
/// like that, with its token as the client id.
pub(super) fn is_malformed_newcomer(requests: &Requests, item: &PasteItem) -> bool {
    let request = item.header().filter(|header| header.direction == Direction::Request);
    let client_id = request.map(|header| header.client_id.as_deref().unwrap_or_default());
    item.tree.has_errors() && client_id.is_some_and(|id| !requests.have_client(id.as_bytes()))
}

/// Whether `item`, which is decoded as `ty`, could as well be a response with a wrong header.
pub(super) fn may_be_unmatched_response(ty: FrameType, item: &PasteItem) -> bool {
    match ty {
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
        || field(request, "Acks").and_then(|id| request.raw_value(id)) != Some(Value::Int16(0))
}

fn warn_of_mismatch(response: &mut Tree, id: i32, request: &SeenRequest) {
    const NAME: &str = "correlation_id";
    let Some(node) = field(response, NAME) else {
        return;
    };
    let SeenRequest { api, correlation_id: expected, .. } = request;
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
