//! Finds parts of a key or value on demand, without reading the rest.
//!
//! Invariant: in a value that decodes, each part equals that of the full walk. In a malformed one,
//! the results are arbitrary.

mod json;

use self::json::LazyJson;
use super::{
    Content, Header, Sources,
    avro::LazyAvro,
    protobuf::{LazyProtobuf, Selector},
    reading::Subject,
    schema::Schema,
};
use crate::protocol::records::Payload;
use crate::protocol::wire::{BufferId, Cursor};

/// A key or value, or a part of one, that has not been decoded.
#[derive(Clone, Copy)]
pub(crate) struct LazyValue<'a>(Part<'a>);

#[derive(Clone, Copy)]
enum Part<'a> {
    Json(LazyJson<'a>),
    Avro(LazyAvro<'a>),
    Protobuf(LazyProtobuf<'a>),
}

impl<'a> LazyValue<'a> {
    /// `None` unless at most one format and schema can decode the key or value.
    pub(crate) fn of_payload<'h: 'a>(
        topic: Option<&'a str>,
        payload: Payload,
        bytes: &'a [u8],
        headers: impl IntoIterator<Item = Header<'h>>,
    ) -> Option<LazyValue<'a>> {
        let subject = Subject::of_record(topic, payload, bytes, headers);
        if let Some(json) = LazyJson::of(subject) {
            return Some(LazyValue(Part::Json(json)));
        }
        let (schema, framing) = Sources::current().only_candidate(subject)?;
        let prefixed = framing.and_then(|framing| framing.data());
        let mut data = prefixed.unwrap_or_else(|| Cursor::new(bytes, BufferId::FRAME));
        // What does not match the schema is tried as JSON.
        if super::json::starts_container(data.rest()) {
            return None;
        }
        Some(LazyValue(match schema {
            Schema::Avro(schema) => Part::Avro(LazyAvro::of(schema, data)?),
            Schema::Protobuf(schema, message) => {
                let selector = match framing {
                    Some(framing) => framing.selector(&mut data).ok()?,
                    None => Selector::first(),
                };
                let message = message.or_else(|| schema.select(&selector).ok())?;
                Part::Protobuf(LazyProtobuf::Message(schema, message, data))
            }
            Schema::ProtobufWire | Schema::Json => return None,
        }))
    }

    /// `None` if the value certainly has no member called `name`.
    pub(crate) fn member(self, name: &str) -> Option<LazyValue<'a>> {
        Some(LazyValue(match self.0 {
            Part::Json(json) => Part::Json(json.member(name)?),
            Part::Avro(avro) => Part::Avro(avro.member(name)?),
            Part::Protobuf(protobuf) => Part::Protobuf(protobuf.member(name)?),
        }))
    }

    /// `None` if this is not an array, or if only decoding can tell.
    pub(crate) fn elements(self) -> Option<impl Iterator<Item = LazyValue<'a>>> {
        let parts: Box<dyn Iterator<Item = Part<'a>>> = match self.0 {
            Part::Json(json) => Box::new(json.elements()?.map(Part::Json)),
            Part::Avro(avro) => Box::new(avro.elements()?.map(Part::Avro)),
            Part::Protobuf(protobuf) => Box::new(protobuf.elements()?.map(Part::Protobuf)),
        };
        Some(parts.map(LazyValue))
    }

    /// `None` if this is an object or an array, or if only decoding can tell.
    pub(crate) fn scalar(self) -> Option<Content> {
        match self.0 {
            Part::Json(json) => json.scalar(),
            Part::Avro(avro) => avro.scalar(),
            Part::Protobuf(protobuf) => protobuf.scalar(),
        }
    }
}
