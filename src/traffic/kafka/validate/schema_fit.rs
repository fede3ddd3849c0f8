//! Checks whether a message definition consumes a frame exactly.

use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, ResponseShape, fallback_version,
    produce_starts_with_transactional_id, response_header_version, unknown_version_fallback,
};
use crate::protocol::wire::{BufferId, Cursor};

use super::Plausibility;
use crate::traffic::kafka::header::{self, FIXED_HEADER_LEN, HeaderFit, RequestHeader};

/// Whether the request in `frame` is consumed exactly by its definition.
pub(in crate::traffic::kafka) fn request_fits(
    catalogue: &'static Catalogue,
    frame: &[u8],
    header: RequestHeader,
) -> bool {
    let Some(plan) = catalogue.api_plan(ApiKey(header.api_key), Direction::Request, header.version)
    else {
        return false;
    };
    frame.get(header.body_at as usize..).is_some_and(|body| plan.fits(body))
}

/// Whether `prefix` is consistent with a request of `frame_len` bytes. Produce gets an extra check
/// because many protocols start with small integers, which read as its header.
pub(in crate::traffic::kafka) fn request_prefix_fits(
    catalogue: &'static Catalogue,
    prefix: &[u8],
    frame_len: u32,
    header: RequestHeader,
) -> bool {
    let Some(body @ [_, ..]) = prefix.get(header.body_at as usize..) else {
        return !header.has_generic_prefix() || prefix.len() > FIXED_HEADER_LEN as usize + 2;
    };
    let api = ApiKey(header.api_key);
    let n_missing = (frame_len as usize).saturating_sub(prefix.len());
    let plan = catalogue.api_plan(api, Direction::Request, header.version);
    plan.is_some_and(|plan| plan.accepts_prefix(body, n_missing))
        && (api != ApiKey::PRODUCE
            || matches!(acks(catalogue, body, header.version), None | Some(-1..=1)))
}

/// Whether a complete frame is a valid request with a non-empty client id.
pub(in crate::traffic::kafka) fn is_request_with_client_id(
    catalogue: &'static Catalogue,
    frame: &[u8],
) -> bool {
    let header = RequestHeader::read(catalogue, frame, frame.len() as u32);
    header.is_some_and(|(header, fit)| {
        fit == HeaderFit::Known && header.has_client_id() && request_fits(catalogue, frame, header)
    })
}

/// The result of validating a response against one definition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::traffic::kafka) enum SchemaFit {
    /// The definition of this version consumes the body exactly.
    Exact(i16),
    /// The definition does not consume the body exactly.
    Mismatch,
    /// The API or version has no definition.
    Unknown,
}

/// Validates `frame` as the response to a request with `api_key` and `version`.
pub(in crate::traffic::kafka) fn response_fit(
    catalogue: &'static Catalogue,
    frame: &[u8],
    api_key: i16,
    version: i16,
) -> SchemaFit {
    let api = ApiKey(api_key);
    let Some(definition) = catalogue.api(api, Direction::Response) else {
        return SchemaFit::Unknown;
    };
    let fits = |version: i16| {
        let plan = catalogue.api_plan(api, Direction::Response, version)?;
        let header_version = response_header_version(definition, version);
        let body = header::response_body(frame, header_version)?;
        Some(plan.fits(frame.get(body)?))
    };
    match fits(version) {
        Some(true) => SchemaFit::Exact(version),
        requested_fits => match fallback_version(api) {
            Some(lower) if is_unsupported_version(frame) && fits(lower) == Some(true) => {
                SchemaFit::Exact(lower)
            }
            _ if requested_fits.is_none() && !definition.ever.contains(version) => {
                SchemaFit::Unknown
            }
            _ => SchemaFit::Mismatch,
        },
    }
}

/// Whether `prefix`, the start of a frame of `len` bytes, is consistent with a response to a
/// request with `api_key` and `version`.
pub(in crate::traffic::kafka) fn response_prefix_fits(
    catalogue: &'static Catalogue,
    prefix: &[u8],
    len: usize,
    api_key: i16,
    version: i16,
) -> bool {
    let api = ApiKey(api_key);
    let Some(definition) = catalogue.api(api, Direction::Response) else {
        return true;
    };
    let begins = |version: i16| {
        let plan = catalogue.api_plan(api, Direction::Response, version)?;
        let header_version = response_header_version(definition, version);
        let body = header::response_body(prefix, header_version)?;
        Some(plan.accepts_prefix(prefix.get(body)?, len.saturating_sub(prefix.len())))
    };
    let falls_back = || fallback_version(api).filter(|_| is_unsupported_version(prefix));
    match begins(version) {
        None => !definition.ever.contains(version),
        Some(true) => true,
        Some(false) => falls_back().and_then(begins) == Some(true),
    }
}

/// Whether the body after a version 0 header starts with error 35, UNSUPPORTED_VERSION.
pub(super) fn is_unsupported_version(frame: &[u8]) -> bool {
    frame.get(8..10) == Some(&[0, 35])
}

/// The body version of the response in `frame`: the request's `version` unless the broker fell
/// back.
pub(in crate::traffic::kafka) fn response_version(
    catalogue: &'static Catalogue,
    frame: &[u8],
    api_key: i16,
    version: i16,
) -> i16 {
    let (api, body) = (ApiKey(api_key), frame.get(8..).unwrap_or_default());
    if fallback_version(api).is_some()
        && is_unsupported_version(frame)
        && let SchemaFit::Exact(fitting) = response_fit(catalogue, frame, api_key, version)
    {
        return fitting;
    }
    unknown_version_fallback(catalogue, (api, version), body).unwrap_or(version)
}

/// How strongly its content suggests that a frame is a response, when the API is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::traffic::kafka) enum ResponseEvidence {
    /// No definition consumes it exactly with plausible values.
    NoFit,
    /// A definition fits, but would also fit zeros or any length-prefixed bytes.
    Weak,
    /// A definition with real structure fits.
    Strong,
}

/// Validates a response against every definition.
///
/// Zeros occur in any data, so an all-zero body is weak evidence, and only as a successful
/// Heartbeat or an empty SyncGroup assignment. A body of length-prefixed opaque bytes (a SASL token
/// or an assignment) is also weak.
pub(in crate::traffic::kafka) fn response_evidence(
    catalogue: &'static Catalogue,
    frame: &[u8],
) -> ResponseEvidence {
    if frame.iter().skip(8).all(|&byte| byte == 0) {
        let fits = |api| any_version_fits(catalogue, frame, api);
        return if fits(ApiKey::HEARTBEAT) || fits(ApiKey::SYNC_GROUP) {
            ResponseEvidence::Weak
        } else {
            ResponseEvidence::NoFit
        };
    }
    let mut evidence = ResponseEvidence::NoFit;
    for (shape, body) in fitting_shapes(catalogue, frame) {
        if !Plausibility::of(shape.plan, body).is_plausible() {
            continue;
        }
        if !shape.apis.iter().all(|api| OPAQUE_APIS.contains(api)) {
            return ResponseEvidence::Strong;
        }
        evidence = ResponseEvidence::Weak;
    }
    evidence
}

/// Longest header accepted for a response without a request. No release defines a tagged header
/// field, and a long unknown one could absorb any record.
const MAX_RESPONSE_HEADER_LEN: usize = 16;

/// The response shapes that consume `frame` exactly, each with the body that it matched.
fn fitting_shapes<'f>(
    catalogue: &'static Catalogue,
    frame: &'f [u8],
) -> impl Iterator<Item = (&'static ResponseShape, &'f [u8])> {
    let bodies = [0, 1].map(|version| {
        let body = header::response_body(frame, version)?;
        frame.get(body.clone()).filter(|_| body.start <= MAX_RESPONSE_HEADER_LEN)
    });
    catalogue.response_shapes().iter().filter_map(move |shape| {
        let version = usize::try_from(shape.header_version).ok()?;
        let body = (*bodies.get(version)?)?;
        (body.len() >= shape.least && shape.plan.fits(body)).then_some((shape, body))
    })
}

/// APIs whose responses may consist only of length-prefixed opaque bytes.
const OPAQUE_APIS: [ApiKey; 2] = [ApiKey::SASL_AUTHENTICATE, ApiKey::SYNC_GROUP];

/// Whether any definition consumes the response exactly.
pub(in crate::traffic::kafka) fn any_response_fits(
    catalogue: &'static Catalogue,
    frame: &[u8],
) -> bool {
    fitting_shapes(catalogue, frame).next().is_some()
}

/// Whether any definition consumes the response exactly and finds a name or record batch in it.
pub(in crate::traffic::kafka) fn any_response_is_distinctive(
    catalogue: &'static Catalogue,
    frame: &[u8],
) -> bool {
    fitting_shapes(catalogue, frame)
        .any(|(shape, body)| Plausibility::of(shape.plan, body).is_distinctive())
}

/// Whether `frame` is a response of any version of `api`.
pub(super) fn any_version_fits(catalogue: &'static Catalogue, frame: &[u8], api: ApiKey) -> bool {
    catalogue.api(api, Direction::Response).is_some_and(|definition| {
        definition.ever.iter().any(|version| {
            response_fit(catalogue, frame, api.0, version) == SchemaFit::Exact(version)
        })
    })
}

/// Whether a request is Produce with `acks=0`, the only request that gets no response.
#[inline(always)]
pub(in crate::traffic::kafka) fn is_acks_zero_produce(
    catalogue: &Catalogue,
    frame: &[u8],
    header: RequestHeader,
) -> bool {
    if ApiKey(header.api_key) != ApiKey::PRODUCE {
        return false;
    }
    let Some(body) = frame.get(header.body_at as usize..) else {
        return false;
    };
    acks(catalogue, body, header.version) == Some(0)
}

fn acks(catalogue: &Catalogue, body: &[u8], version: i16) -> Option<i16> {
    let definition = catalogue.api(ApiKey::PRODUCE, Direction::Request)?;
    let mut cursor = Cursor::new(body, BufferId::FRAME);
    if produce_starts_with_transactional_id(version) {
        let len = if definition.flexible.contains(version) {
            cursor.uvarint().ok()?.saturating_sub(1) as usize
        } else {
            cursor.i16().ok()?.max(0) as usize
        };
        cursor.take(len).ok()?;
    }
    cursor.i16().ok()
}
