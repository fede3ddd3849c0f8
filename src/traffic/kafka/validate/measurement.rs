//! Measures a message with its definition, ignoring its size prefix.

use super::schema_fit::is_unsupported_version;
use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, Plan, fallback_version, response_header_version,
};
use crate::protocol::wire::{BufferId, Cursor};
use crate::traffic::kafka::{
    header::{self, HeaderFit, RequestHeader},
    limits,
};

/// What a definition says about the length of the message at the start of some bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::traffic::kafka) enum Measurement {
    /// The message has this many bytes, including its size prefix.
    Complete(usize),
    /// The bytes are valid so far, but end before the message does.
    Truncated,
    /// The body does not follow its definition.
    Malformed,
    /// The API or version has no definition.
    Undefined,
}

/// Measures the request that `bytes` start with; `None` if its header is invalid.
pub(in crate::traffic::kafka) fn measure_request(
    catalogue: &'static Catalogue,
    bytes: &[u8],
) -> Option<Measurement> {
    let Some((header, fit)) = RequestHeader::read(catalogue, bytes, u32::MAX) else {
        return Some(Measurement::Truncated);
    };
    let api = ApiKey(header.api_key);
    if fit == HeaderFit::Invalid || api.name().is_none() {
        return None;
    }
    let Some(plan) = catalogue.api_plan(api, Direction::Request, header.version) else {
        return Some(Measurement::Undefined);
    };
    // A header without the length of its client id would pass for a request with an empty body.
    if bytes.len() < header::FIXED_HEADER_LEN as usize + 2 {
        return Some(Measurement::Truncated);
    }
    Some(measure_body(plan, bytes, header.body_at as usize))
}

/// Measures the response that `bytes` start with, given the API key and version of its request.
pub(in crate::traffic::kafka) fn measure_response(
    catalogue: &'static Catalogue,
    bytes: &[u8],
    api_key: i16,
    version: i16,
) -> Measurement {
    let api = ApiKey(api_key);
    let measure = |version| {
        let definition = catalogue.api(api, Direction::Response);
        let plan = catalogue.api_plan(api, Direction::Response, version);
        let Some((definition, plan)) = definition.zip(plan) else {
            return Measurement::Undefined;
        };
        match header::response_body(bytes, response_header_version(definition, version)) {
            Some(body) => measure_body(plan, bytes, body.start),
            None => Measurement::Truncated,
        }
    };
    let fallback = fallback_version(api).filter(|_| is_unsupported_version(bytes));
    match fallback.map(measure) {
        Some(complete @ Measurement::Complete(_)) => complete,
        _ => measure(version),
    }
}

fn measure_body(plan: &Plan, bytes: &[u8], body_at: usize) -> Measurement {
    let Some(body) = bytes.get(body_at..) else {
        return Measurement::Truncated;
    };
    let mut cursor = Cursor::new(body, BufferId::FRAME);
    if plan.measure(&mut cursor).is_some() {
        Measurement::Complete(bytes.len() - cursor.left())
    } else if plan.accepts_prefix(body, limits::MAX_MALFORMED_LEN as usize) {
        Measurement::Truncated
    } else {
        Measurement::Malformed
    }
}
