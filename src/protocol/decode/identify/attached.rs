//! Finds a response that the size prefixes do not separate from its request, because one of them is
//! wrong or missing. A repair of the request would otherwise remove it as trailing data.

use std::ops::Range;

use super::header::{RequestHeader, sized_content};
use crate::protocol::decode::{
    DecodeAs, Framing,
    framing::{fits_exactly, request_body, size, strip_size_prefix},
    limits,
};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::protocol::wire::{BufferId, Cursor};

/// Whether a correlation id is also a usual throttle time, count or offset.
pub(crate) fn is_ambiguous_id(correlation_id: i32) -> bool {
    matches!(correlation_id, 0 | 1)
}

/// The range of the response in a `frame` that starts with its request. Unless the response is
/// valid, it extends to the end of the frame.
pub(super) fn attached_response(
    catalogue: &'static Catalogue,
    frame: &[u8],
) -> Option<Range<usize>> {
    let mut framings = [Framing::Sized, Framing::Bare].into_iter();
    framings.find_map(|framing| response_after_request(catalogue, framing, frame))
}

fn response_after_request(
    catalogue: &'static Catalogue,
    framing: Framing<'_>,
    frame: &[u8],
) -> Option<Range<usize>> {
    let content = strip_size_prefix(framing, frame)?;
    let header @ RequestHeader { api, version, .. } = RequestHeader::read(catalogue, content)?;
    if !(header.is_distinctive() || header.is_complete()) {
        return None;
    }
    let (id, rest) = content.get(4..)?.split_first_chunk::<4>()?;
    let body = request_body(catalogue, content).map_or(rest, |(_, _, body)| body);
    let mut cursor = Cursor::new(body, BufferId::FRAME);
    let request_end = match catalogue.api_plan(api, Direction::Request, version) {
        Some(plan) => plan.measure(&mut cursor).map(|()| frame.len() - cursor.left()),
        None => size(frame).map(|size| 4 + size),
    };
    if request_end == Some(frame.len()) {
        return None;
    }
    let fits = |range: Range<usize>| {
        let content = frame.get(range).unwrap_or_default();
        fits_exactly(catalogue, DecodeAs::Responses { api, version }, content)
    };
    let sized_end = |at: usize| {
        let size = size(frame.get(at..)?).filter(|&size| size >= DecodeAs::MIN_HEADER_LEN)?;
        Some(at + 4 + size).filter(|&end| end <= frame.len())
    };
    // The id can occur by chance, so it needs corroboration, and more to overrule a correct size.
    let n_needed =
        if framing != Framing::Bare && size(frame) == Some(content.len()) { 3 } else { 2 };
    // Zeros are the rest of the response's buffer, but after a handshake they are an empty token.
    let is_padding =
        |at: usize| api != ApiKey::SASL_HANDSHAKE && frame.iter().skip(at).all(|&byte| byte == 0);
    let response_at = |at: usize, id_at: usize| {
        let sized_end = sized_end(at).filter(|_| id_at > at);
        let valid_end = sized_end.into_iter().chain([frame.len()]).find(|&end| fits(id_at..end));
        let signs = [
            !is_ambiguous_id(i32::from_be_bytes(*id)),
            request_end == Some(at),
            sized_end == Some(frame.len()),
            valid_end.is_some(),
        ];
        let has_id = frame.get(id_at..)?.starts_with(id);
        let is_response = has_id && signs.into_iter().filter(|&sign| sign).count() >= n_needed;
        is_response.then(|| at..valid_end.filter(|&end| !is_padding(end)).unwrap_or(frame.len()))
    };
    let after_request = request_end.and_then(|at| {
        let after_two_sizes = frame.get(at + 4..).and_then(sized_content).map(|_| at + 8);
        [at + 4, at].into_iter().chain(after_two_sizes).find_map(|id_at| response_at(at, id_at))
    });
    after_request.or_else(|| {
        let has_id = |at: &usize| frame.get(at + 4..).is_some_and(|rest| rest.starts_with(id));
        let starts = (frame.len() - body.len()..frame.len()).filter(has_id);
        let mut sized =
            starts.filter(|&at| sized_end(at).is_some()).take(limits::MAX_RESYNC_ATTEMPTS);
        sized.find_map(|at| response_at(at, at + 4))
    })
}
