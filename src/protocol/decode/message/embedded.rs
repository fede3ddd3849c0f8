//! Decodes the content of bytes fields when it matches a known format, and leaves it as bytes
//! otherwise.
//!
//! The `payload` layer identifies the format. This module emits a compound in place of the value,
//! containing the length, any version or type prefix, and the structure.

use super::{Decoded, field::int32_or_compact};
use crate::protocol::decode::{DecodeAs, Framing, framing::fits_exactly, response_candidates};
use crate::protocol::event::{
    Code, Context, FieldRef, GroupType, Meaning, Node, Prefix, Role, Section, Severity, Shape,
    Sink, Stop, Value, Walker, n_trailing_bytes,
};
use crate::protocol::payload::{self, ContentFormat, Structure, StructurePrefix, content_format};
use crate::protocol::records::{Codec, compressed, decompressed};
use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, FieldContent, FieldPlan, request_header_version,
    response_header_version,
};
use crate::protocol::wire::{BufferId, Cursor, Span};

/// Identified content of a bytes field, with the name of its type.
pub(super) struct IdentifiedContent {
    ty: &'static str,
    body: ContentBody,
}

enum ContentBody {
    Structure(Structure),
    Token(payload::Token),
    Message(Decoded),
    Metrics(Option<Codec>),
}

/// Checks that `bytes` have the given format. The error holds a note for the user, if one is
/// warranted.
pub(super) fn identify(
    content_format: ContentFormat,
    context: Context,
    bytes: &[u8],
) -> Result<IdentifiedContent, Option<String>> {
    let found = match content_format {
        ContentFormat::Opaque => return Err(None),
        ContentFormat::Doubtful(why) => return Err(Some(why)),
        ContentFormat::Structure(structure) => {
            IdentifiedContent { ty: structure.plan.name, body: ContentBody::Structure(structure) }
        }
        ContentFormat::Sasl(token) => {
            IdentifiedContent { ty: token.name(), body: ContentBody::Token(token) }
        }
        ContentFormat::Request => message(wrapped_request(bytes)?),
        ContentFormat::Response => message(wrapped_response(context.wrapped, bytes)?),
        ContentFormat::Telemetry => IdentifiedContent {
            ty: payload::METRICS,
            body: ContentBody::Metrics(metrics_codec(context.codec, bytes)?),
        },
    };
    Ok(found)
}

fn message(decoded: Decoded) -> IdentifiedContent {
    IdentifiedContent {
        ty: decoded.plan.map_or("", |plan| plan.name),
        body: ContentBody::Message(decoded),
    }
}

/// Checks that `bytes` are OTLP metrics, and returns their codec.
fn metrics_codec(number: i8, bytes: &[u8]) -> Result<Option<Codec>, Option<String>> {
    let codec = match number {
        0 => None,
        1 => Some(Codec::Gzip),
        2 => Some(Codec::Snappy),
        3 => Some(Codec::Lz4),
        4 => Some(Codec::Zstd),
        _ => return Err(None),
    };
    let is_right = match codec {
        None => payload::is_otlp_metrics(bytes),
        Some(codec) => {
            payload::is_otlp_metrics(&decompressed(codec, bytes, payload::MAX_METRICS_BYTES))
        }
    };
    match is_right {
        true => Ok(codec),
        // OTLP metrics start with the tag of `resource_metrics`; other formats get no note.
        false if bytes.starts_with(&[0x0a]) => {
            Err(Some("not decoded: invalid OTLP metrics".to_owned()))
        }
        false => Err(None),
    }
}

/// Identifies the request inside an Envelope request (KIP-590).
fn wrapped_request(bytes: &[u8]) -> Result<Decoded, Option<String>> {
    let catalogue = Catalogue::current();
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let (Ok(api), Ok(version)) = (cursor.i16().map(ApiKey), cursor.i16()) else {
        return Err(None);
    };
    let definition = catalogue.api(api, Direction::Request).ok_or(None)?;
    if !fits_exactly(catalogue, DecodeAs::Requests, bytes) {
        let is_known = definition.ever.contains(version);
        let why = format!("not decoded: not a valid {api} request of version {version}");
        return Err(is_known.then_some(why));
    }
    Ok(Decoded {
        direction: Direction::Request,
        api,
        version,
        header_version: request_header_version(definition, version),
        correlation_id: None,
        client_id: None,
        plan: catalogue.api_plan(api, Direction::Request, version),
    })
}

/// Identifies the response inside an Envelope response. If the wrapped request is unknown, exactly
/// one API must match.
fn wrapped_response(wrapped: Option<(i16, i16)>, bytes: &[u8]) -> Result<Decoded, Option<String>> {
    let catalogue = Catalogue::current();
    if let Some((key, version)) = wrapped {
        let api = ApiKey(key);
        if fits_exactly(catalogue, DecodeAs::Responses { api, version }, bytes) {
            return response_of(catalogue, api, version);
        }
    }
    if bytes.len() > payload::MAX_SEARCH_BYTES {
        return Err(None);
    }
    let candidates = response_candidates(catalogue, Framing::Bare, bytes);
    let Some(first) = candidates.first() else {
        return Err(None);
    };
    if candidates.iter().any(|other| other.api != first.api) {
        let names: Vec<String> = candidates
            .iter()
            .take(3)
            .map(|candidate| format!("{} {}", candidate.api, candidate.version))
            .collect();
        return Err(Some(format!(
            "not decoded: ambiguous, could be a response of {} or others",
            names.join(" or ")
        )));
    }
    response_of(catalogue, first.api, first.version)
}

fn response_of(
    catalogue: &'static Catalogue,
    api: ApiKey,
    version: i16,
) -> Result<Decoded, Option<String>> {
    let definition = catalogue.api(api, Direction::Response).ok_or(None)?;
    Ok(Decoded {
        direction: Direction::Response,
        api,
        version,
        header_version: response_header_version(definition, version),
        correlation_id: None,
        client_id: None,
        plan: catalogue.api_plan(api, Direction::Response, version),
    })
}

impl IdentifiedContent {
    /// The name of the structure.
    pub(super) fn ty(&self) -> &'static str {
        self.ty
    }

    /// Decodes the content. The caller handles any remaining bytes.
    pub(super) fn read<S: Sink>(
        &self,
        walker: &mut Walker<'_, S>,
        section: Section,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        // The content belongs to the section of the enclosing field.
        walker.in_section(section, |walker| match &self.body {
            ContentBody::Structure(structure) => walker.embedded(structure, cursor),
            ContentBody::Token(token) => {
                token.read(walker, cursor);
                Ok(())
            }
            ContentBody::Message(decoded) => {
                let mut decoded = decoded.clone();
                let header = match decoded.direction {
                    Direction::Request => walker.request_header(cursor, &mut decoded),
                    Direction::Response => walker.response_header(cursor, &mut decoded),
                };
                header.and_then(|()| walker.body(&decoded, section, cursor))
            }
            ContentBody::Metrics(None) => {
                payload::metrics(walker, cursor);
                Ok(())
            }
            ContentBody::Metrics(Some(codec)) => {
                let inner = Node {
                    shape: Shape::Struct { ty: payload::METRICS, present: true },
                    ..plain_node(payload::METRICS, section)
                };
                compressed(walker, *codec, inner, cursor, |walker, cursor| {
                    payload::metrics(walker, cursor);
                    walker.undecoded(cursor, section);
                    Ok(())
                });
                Ok(())
            }
        })
    }
}

impl<S: Sink> Walker<'_, S> {
    /// Emits a bytes field, as a structure if its format is known. `content` covers the bytes after
    /// the length.
    pub(super) fn bytes_value(
        &mut self,
        plan: &FieldPlan,
        node: &Node,
        length: Span,
        mut content: Cursor<'_>,
    ) {
        let prefix = int32_or_compact(plan);
        let bytes = content.rest();
        let span = Span::new(length.buffer, length.at, content.end());
        let found = match plan.inside {
            Some(inside) if self.wants_content() && self.context().depth < payload::MAX_DEPTH => {
                let context = self.context();
                identify(content_format(inside, context, bytes), context, bytes)
            }
            _ => Err(None),
        };
        let found = match found {
            Ok(found) => found,
            Err(why) => {
                self.value(node, Value::Bytes(bytes, prefix), span);
                if let Some(why) = why {
                    self.problem(Severity::Note, Code::Embedded, node, span, why);
                } else if bytes.is_empty() && plan.inside == Some(FieldContent::Subscription) {
                    self.check_empty_subscription(node, span);
                }
                return;
            }
        };
        let compound = content_node(*node, found.ty(), bytes.len());
        let _ = self.compound_from(&compound, length.at, &mut content, |walker, content| {
            walker.content_length(node.section, prefix, bytes.len(), length);
            // Any error has been reported; the remaining bytes are emitted below.
            let mut read = |walker: &mut Self| {
                walker.nested(|walker| found.read(walker, node.section, content))
            };
            let _ = match plan.inside.and_then(payload::group_structures) {
                Some(_) => walker.forwarded(read),
                None => read(walker),
            };
            walker.undecoded(content, node.section);
            Ok(())
        });
    }

    /// A consumer group's leader parses each member's subscription, and fails on an empty one
    /// (`ConsumerProtocol.deserializeVersion`). Other protocol types may leave it empty.
    #[cold]
    fn check_empty_subscription(&mut self, node: &Node, span: Span) {
        let is_for_leader = matches!(self.message_mut(), Some(("JoinGroupResponse", _)));
        if is_for_leader && self.context().group == GroupType::Consumer {
            let message = "the subscription is empty, which the group's leader cannot parse";
            self.problem(Severity::Warning, Code::Embedded, node, span, message.to_owned());
        }
    }

    /// Emits the length prefix of decoded content.
    pub(super) fn content_length(
        &mut self,
        section: Section,
        prefix: Prefix,
        len: usize,
        span: Span,
    ) {
        let stored = u32::try_from(len).unwrap_or(u32::MAX);
        let (ty, value) = match prefix {
            Prefix::None => return,
            Prefix::Compact => ("uvarint", Value::Uvarint(stored.wrapping_add(1))),
            _ => ("int32", Value::Int32(stored.cast_signed())),
        };
        let role = Role::Size { bytes: stored };
        self.encoding("length", ty, role, section, value, span);
    }

    /// Decodes a schema-defined structure and its prefix.
    pub(super) fn embedded(
        &mut self,
        structure: &Structure,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        if self.is_skipping() {
            cursor.finish();
            return Ok(());
        }
        let plan = structure.plan;
        let section = Section::Response;
        if let Some(remark) = &structure.remark {
            let span = Span::new(cursor.buffer(), cursor.at(), cursor.end());
            let place = FieldRef::Here;
            self.problem(Severity::Note, Code::Embedded, place, span, remark.clone());
        }
        self.prefix_numbers(structure.lead, section, cursor)?;
        let body =
            Node { shape: Shape::Body { version: plan.version }, ..plain_node(plan.name, section) };
        self.compound(&body, cursor, |walker, cursor| {
            if structure.is_complete() {
                return walker.structure(&plan.body, cursor);
            }
            for field in plan.body.fields.iter().take(structure.n_fields) {
                walker.field(field, &field.node, cursor)?;
            }
            Ok(())
        })
    }

    /// Decodes the version or type numbers before a structure.
    pub(super) fn prefix_numbers(
        &mut self,
        lead: StructurePrefix,
        section: Section,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let varints: &[(&'static str, &'static str)] = match lead {
            StructurePrefix::None => &[],
            StructurePrefix::Int16 { name, about } => {
                let from = cursor.at();
                let number = cursor
                    .i16()
                    .map_err(|fault| self.fault(fault, FieldRef::Field(name), "int16", cursor))?;
                let node =
                    Node { shape: Shape::Leaf { ty: "int16" }, about, ..plain_node(name, section) };
                self.value(&node, Value::Int16(number), cursor.since(from));
                &[]
            }
            StructurePrefix::Framed => &[
                ("frame_version", "version of the record framing"),
                ("type", "record type id"),
                ("version", "version of the structure that follows"),
            ],
        };
        for &(name, about) in varints {
            let from = cursor.at();
            let number = cursor
                .uvarint()
                .map_err(|fault| self.fault(fault, FieldRef::Field(name), "uvarint", cursor))?;
            let node =
                Node { shape: Shape::Leaf { ty: "uvarint" }, about, ..plain_node(name, section) };
            self.value(&node, Value::Uvarint(number), cursor.since(from));
        }
        Ok(())
    }

    /// Reports any bytes that remain after the last field.
    pub(super) fn trailing(&mut self, cursor: &Cursor<'_>) {
        if cursor.left() > 0 {
            let span = Span::new(cursor.buffer(), cursor.at(), cursor.end());
            let message = format!("{} after the last field", n_trailing_bytes(cursor.left()));
            self.problem(Severity::Error, Code::TrailingBytes, FieldRef::Here, span, message);
        }
    }
}

/// The compound node for a bytes field whose content is decoded.
pub(super) fn content_node(node: Node, ty: &'static str, len: usize) -> Node {
    let shape = Shape::Content { ty, len };
    Node { shape, ..node }
}

pub(super) fn plain_node(name: &'static str, section: Section) -> Node {
    Node {
        name,
        index: None,
        shape: Shape::Leaf { ty: "" },
        role: Role::Plain,
        meaning: Meaning::Plain,
        section,
        about: "",
    }
}

/// Decodes standalone `bytes` in the given format, under a root node called `name`.
pub fn content<S: Sink>(
    name: &'static str,
    content_format: ContentFormat,
    bytes: &[u8],
    sink: &mut S,
) {
    content_from(0, name, content_format, bytes, sink);
}

/// Like [`content`], for `bytes` that start with the int32 length of the field.
pub(crate) fn content_with_length<S: Sink>(
    name: &'static str,
    content_format: ContentFormat,
    bytes: &[u8],
    sink: &mut S,
) {
    content_from(4, name, content_format, bytes, sink);
}

fn content_from<S: Sink>(
    start: usize,
    name: &'static str,
    content_format: ContentFormat,
    bytes: &[u8],
    sink: &mut S,
) {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let mut walker = Walker::new(sink);
    let section = Section::Response;
    if name.starts_with("Sasl") {
        walker.mark_undecoded_secret();
    }
    let found =
        identify(content_format, Context::default(), bytes.get(start..).unwrap_or_default());
    let ty = found.as_ref().map_or("bytes", IdentifiedContent::ty);
    let root = content_node(plain_node(name, section), ty, bytes.len());
    let _ = walker.compound(&root, &mut cursor, |walker, cursor| {
        if start > 0
            && let Ok(len) = cursor.i32()
        {
            walker.encoding(
                "length",
                "int32",
                Role::Encoding,
                section,
                Value::Int32(len),
                cursor.since(0),
            );
        }
        match found {
            Ok(found) => {
                let _ = walker.nested(|walker| found.read(walker, section, cursor));
            }
            Err(why) => {
                let span = Span::new(cursor.buffer(), cursor.at(), cursor.end());
                let why = why.unwrap_or_else(|| format!("the bytes are not a valid {name}"));
                let _ = walker.error(Code::Embedded, FieldRef::Here, span, why);
            }
        }
        walker.undecoded(cursor, section);
        Ok(())
    });
}

/// Emits `bytes` of unknown format as undecoded, under a root node called `name`.
pub fn undecoded<S: Sink>(name: &'static str, bytes: &[u8], sink: &mut S) {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let mut walker = Walker::new(sink);
    let section = Section::Response;
    let root = content_node(plain_node(name, section), "bytes", bytes.len());
    let _ = walker.compound(&root, &mut cursor, |walker, cursor| {
        walker.undecoded(cursor, section);
        Ok(())
    });
}

/// Decodes a SASL token that is not inside a field. An unrecognised token is treated as secret.
pub(super) fn raw_token<S: Sink>(walker: &mut Walker<'_, S>, node: Node, cursor: &mut Cursor<'_>) {
    let (from, bytes) = (cursor.at(), cursor.rest());
    let context = walker.context();
    let Ok(found) = identify(content_format(FieldContent::Sasl, context, bytes), context, bytes)
    else {
        cursor.finish();
        let node = Node { role: Role::Secret, ..node };
        walker.value(&node, Value::Bytes(bytes, Prefix::None), cursor.since(from));
        return;
    };
    let compound = content_node(node, found.ty(), bytes.len());
    let _ = walker.compound(&compound, cursor, |walker, cursor| {
        let _ = found.read(walker, node.section, cursor);
        walker.undecoded(cursor, node.section);
        Ok(())
    });
}
