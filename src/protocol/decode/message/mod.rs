//! Decodes messages and structures into events. This file handles a complete request or response:
//! size prefix, header and body.
//!
//! The decoders in the sub-modules are mutually recursive, because a bytes field can contain
//! another structure or message.

mod api_versions;
mod contexts;
mod embedded;
mod field;
mod gaps;
mod header;
mod other_field;
mod records;
mod request_values;
mod sasl_token;
mod structure;
mod tagged;

pub(crate) use contexts::{Contexts, has_context};
pub(crate) use embedded::content_with_length;
pub use embedded::{content, undecoded};
pub(crate) use other_field::other_field;
pub(crate) use records::{StoredEntry, control_value_format, resume_entry, topic_log};
pub use records::{
    broker_rejects_records, count_records, count_records_in_pieces, log, metadata_log, record_set,
};
pub use sasl_token::sasl_token;
pub use structure::{structure, structure_from};

use super::{DecodeAs, Framing, framing::fits_exactly};
use crate::protocol::event::{
    Code, Context, FieldRef, GroupType, Meaning, Node, Role, Section, Shape, Sink, Stop, Walker,
};
use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, Plan, fallback_version, may_be_of_later_release,
    request_header_version, response_header_version, secrets::carries_secrets,
};
use crate::protocol::wire::{BufferId, Cursor, Span};

/// What decoding established about a message.
#[derive(Clone, Debug)]
pub struct Decoded {
    pub direction: Direction,
    pub api: ApiKey,
    /// The version used to decode the body. After a version fallback it is lower than requested.
    pub version: i16,
    pub header_version: i16,
    /// `None` if the bytes end before the correlation id.
    pub correlation_id: Option<i32>,
    /// `None` if it is null, truncated or absent from this header version.
    pub client_id: Option<String>,
    /// The body's plan; `None` if the API or version is unknown.
    pub plan: Option<&'static Plan>,
}

impl Decoded {
    fn request(catalogue: &'static Catalogue, api: ApiKey, version: i16) -> Decoded {
        let plan = catalogue.api_plan(api, Direction::Request, version);
        // The header version depends only on the version number, so the header of a future version
        // can be read. An unknown API gets version 1, the oldest with a client id.
        let header_version = match catalogue.api(api, Direction::Request) {
            Some(definition) => request_header_version(definition, version),
            None => 1,
        };
        Decoded::new(Direction::Request, api, (version, header_version), plan)
    }

    /// The state before any byte is read.
    fn new(
        direction: Direction,
        api: ApiKey,
        (version, header_version): (i16, i16),
        plan: Option<&'static Plan>,
    ) -> Decoded {
        Decoded {
            direction,
            api,
            version,
            header_version,
            correlation_id: None,
            client_id: None,
            plan,
        }
    }
}

/// Decodes a request. API and version are read from its header.
pub fn request<S: Sink>(
    catalogue: &'static Catalogue,
    framing: Framing<'_>,
    bytes: &[u8],
    sink: &mut S,
) -> Decoded {
    request_given(catalogue, framing, bytes, GroupType::Unknown, sink)
}

/// Like [`request`], for a group whose protocol type an earlier request has stated.
pub(crate) fn request_given<S: Sink>(
    catalogue: &'static Catalogue,
    framing: Framing<'_>,
    bytes: &[u8],
    group: GroupType,
    sink: &mut S,
) -> Decoded {
    let (api, version) = api_and_version(framing, bytes);
    let mut decoded = Decoded::request(catalogue, api, version);
    message(framing, bytes, Context { group, ..Context::default() }, sink, &mut decoded);
    decoded
}

/// Decodes a request as `api` and `version`, overriding the values in its header.
pub fn request_as<S: Sink>(
    catalogue: &'static Catalogue,
    framing: Framing<'_>,
    bytes: &[u8],
    api: ApiKey,
    version: i16,
    sink: &mut S,
) -> Decoded {
    let mut decoded = Decoded::request(catalogue, api, version);
    message(framing, bytes, Context::default(), sink, &mut decoded);
    decoded
}

/// Decodes a response to a request of `api` and `version`. For [`ApiKey::UNKNOWN`], only the
/// correlation id is decoded.
pub fn response<S: Sink>(
    catalogue: &'static Catalogue,
    framing: Framing<'_>,
    bytes: &[u8],
    api: ApiKey,
    version: i16,
    sink: &mut S,
) -> Decoded {
    response_given(catalogue, framing, bytes, (api, version), Context::default(), sink)
}

/// Like [`response`], with what its request says about its content.
pub(crate) fn response_given<S: Sink>(
    catalogue: &'static Catalogue,
    framing: Framing<'_>,
    bytes: &[u8],
    (api, version): (ApiKey, i16),
    context: Context,
    sink: &mut S,
) -> Decoded {
    let requested = catalogue.api_plan(api, Direction::Response, version);
    let fallback = fallback_version(api)
        .filter(|&lower| lower != version)
        .and_then(|lower| catalogue.api_plan(api, Direction::Response, lower))
        .filter(|lower| is_fallback(lower, requested, framing, bytes));
    let plan = fallback.or(requested);
    let version = plan.map_or(version, |plan| plan.version);
    let header_version = match catalogue.api(api, Direction::Response) {
        Some(definition) => response_header_version(definition, version),
        None => 0,
    };
    let versions = (version, header_version);
    let mut decoded = Decoded::new(Direction::Response, api, versions, plan);
    message(framing, bytes, context, sink, &mut decoded);
    decoded
}

/// Whether the body is a broker's reply to an unsupported version: it fits the lowest version with
/// error 35 (KIP-511), and does not fit the requested version.
fn is_fallback(lower: &Plan, requested: Option<&Plan>, framing: Framing<'_>, bytes: &[u8]) -> bool {
    let header = match framing {
        Framing::Sized | Framing::Cut { .. } => 8,
        Framing::Bare => 4,
    };
    let Some(body) = bytes.get(header..) else {
        return false;
    };
    body.starts_with(&[0, 35]) && lower.fits(body) && !requested.is_some_and(|plan| plan.fits(body))
}

fn api_and_version(framing: Framing<'_>, bytes: &[u8]) -> (ApiKey, i16) {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    if framing != Framing::Bare {
        let _ = cursor.i32();
    }
    let api = cursor.i16().unwrap_or(-1);
    (ApiKey(api), cursor.i16().unwrap_or(-1))
}

fn message<S: Sink>(
    framing: Framing<'_>,
    bytes: &[u8],
    context: Context,
    sink: &mut S,
    decoded: &mut Decoded,
) {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let mut walker = Walker::new(sink);
    *walker.context_mut() = context;
    let section = match decoded.direction {
        Direction::Request => Section::Request,
        Direction::Response => Section::Response,
    };
    let root = Node {
        name: match decoded.plan {
            Some(plan) => plan.name,
            None => decoded.direction.suffix(),
        },
        index: None,
        shape: Shape::Message { version: decoded.version },
        role: Role::Plain,
        meaning: Meaning::Plain,
        section,
        about: "",
    };
    let claimed = claimed_end(framing, bytes, decoded);
    // Errors have already been reported, and the remaining bytes are emitted inside the root.
    let _ = walker.compound(&root, &mut cursor, |walker, cursor| {
        walker.around_gaps(framing, section, cursor, |walker, cursor| {
            frame_and_body(framing, walker, cursor, claimed, decoded)
        })
    });
}

/// Decodes the size prefix, header and body, and reports trailing bytes.
fn frame_and_body<S: Sink>(
    framing: Framing<'_>,
    walker: &mut Walker<'_, S>,
    cursor: &mut Cursor<'_>,
    claimed: usize,
    decoded: &mut Decoded,
) -> Result<(), Stop> {
    let section = match decoded.direction {
        Direction::Request => Section::Request,
        Direction::Response => Section::Response,
    };
    // Without a definition for this version, the secret fields cannot be located.
    if decoded.plan.is_none() && carries_secrets(decoded.api, decoded.direction) {
        walker.mark_undecoded_secret();
    }
    let header =
        walker.until_gap(cursor, |walker, front| frame_and_header(framing, walker, front, decoded));
    // A header truncated before its version is not reported as an unknown API or version.
    let is_truncated = decoded.direction == Direction::Request && decoded.version < 0;
    if decoded.plan.is_none() && !(header.is_err() && is_truncated) {
        return Err(walker.unknown(decoded, &walker.captured(cursor)));
    }
    header?;
    let len = claimed.saturating_sub(cursor.at()).min(cursor.left());
    if let Ok(mut body) = cursor.window(len) {
        let read = walker.body(decoded, section, &mut body);
        walker.end(read.is_ok(), section, &mut body);
    }
    walker.end(true, section, cursor);
    Ok(())
}

/// The end of the message: that given by the size prefix if the message fits it exactly and more
/// bytes follow, otherwise the end of `bytes`.
fn claimed_end(framing: Framing<'_>, bytes: &[u8], decoded: &Decoded) -> usize {
    let size = bytes.first_chunk().copied().map(i32::from_be_bytes);
    let end = match (framing, size.map(usize::try_from)) {
        (Framing::Sized, Some(Ok(size))) if size < bytes.len() - 4 => 4 + size,
        _ => return bytes.len(),
    };
    let decode_as = match decoded.direction {
        Direction::Request => DecodeAs::Requests,
        Direction::Response => DecodeAs::Responses { api: decoded.api, version: decoded.version },
    };
    let fits = bytes
        .get(4..end)
        .is_some_and(|content| fits_exactly(Catalogue::current(), decode_as, content));
    if fits { end } else { bytes.len() }
}

fn frame_and_header<S: Sink>(
    framing: Framing<'_>,
    walker: &mut Walker<'_, S>,
    cursor: &mut Cursor<'_>,
    decoded: &mut Decoded,
) -> Result<(), Stop> {
    if framing != Framing::Bare {
        walker.frame(cursor)?;
    }
    match decoded.direction {
        Direction::Request => walker.request_header(cursor, decoded),
        Direction::Response => walker.response_header(cursor, decoded),
    }
}

impl<S: Sink> Walker<'_, S> {
    /// Emits the remaining bytes, and reports them as trailing if decoding succeeded.
    fn end(&mut self, read: bool, section: Section, cursor: &mut Cursor<'_>) {
        if read {
            self.trailing(cursor);
        }
        self.undecoded(cursor, section);
    }

    /// Reports that the API or version has no definition.
    fn unknown(&mut self, decoded: &Decoded, cursor: &Cursor<'_>) -> Stop {
        if decoded.direction == Direction::Response && decoded.api == ApiKey::UNKNOWN {
            // The caller already knows that the request is missing.
            return Stop;
        }
        let (code, message) = match decoded.api.name() {
            None => (Code::UnknownApi, format!("unknown API key {}", decoded.api.0)),
            Some(name) => (
                Code::UnknownVersion,
                match Catalogue::current().api(decoded.api, decoded.direction) {
                    Some(definition) if may_be_of_later_release(definition, decoded.version) => {
                        format!(
                            "{name} version {1} is unknown, and may be from a later Kafka release \
                             (known versions: {0})",
                            definition.ever, decoded.version
                        )
                    }
                    Some(definition) => {
                        format!(
                            "{name} has no version {1} (known versions: {0})",
                            definition.ever, decoded.version
                        )
                    }
                    None => format!("{name} has no version {}", decoded.version),
                },
            ),
        };
        let span = Span::new(cursor.buffer(), cursor.at(), cursor.end());
        self.error(code, FieldRef::Here, span, message)
    }

    pub(super) fn body(
        &mut self,
        decoded: &Decoded,
        section: Section,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let Some(plan) = decoded.plan else {
            return Err(self.unknown(decoded, cursor));
        };
        if decoded.direction == Direction::Response
            && let Some(fallback) = fallback_version(decoded.api)
            && cursor.rest().starts_with(&[0, 35])
        {
            self.check_refusal(plan, fallback, cursor);
        }
        self.set_produce_rules(plan);
        let node = structure::body(plan, section);
        self.compound(&node, cursor, |walker, cursor| walker.fields_of(plan, cursor))
    }
}
