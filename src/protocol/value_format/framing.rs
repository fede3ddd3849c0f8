//! The framings that name the schema of a key or value, before the data or in a record header.

use std::fmt;

use uuid::{Uuid, Version};

use super::{
    Header,
    error::{WalkError, read},
    limits,
    protobuf::Selector,
};
use crate::protocol::records::Payload;
use crate::protocol::wire::{BufferId, Cursor};

/// Whose framing a key or value has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FramingKind {
    None,
    Confluent,
    Apicurio,
    Glue,
    SingleObject,
}

impl FramingKind {
    /// The values of `--value-framing`; `auto` states nothing.
    pub(super) const NAMES: [(&str, Option<FramingKind>); 6] = [
        ("auto", None),
        ("none", Some(FramingKind::None)),
        ("confluent", Some(FramingKind::Confluent)),
        ("apicurio", Some(FramingKind::Apicurio)),
        ("glue", Some(FramingKind::Glue)),
        ("single-object", Some(FramingKind::SingleObject)),
    ];

    /// The name of the framing and the bytes that it starts with.
    pub(crate) fn describe(self) -> &'static str {
        match self {
            FramingKind::None => "no framing",
            FramingKind::Confluent => "Schema Registry framing: 0 before an id, 1 before a GUID",
            FramingKind::Apicurio => "Apicurio framing: 0 before an id of 4 or 8 bytes",
            FramingKind::Glue => "AWS Glue framing: 3, then 0 or 5, before a schema version id",
            FramingKind::SingleObject => "Avro single-object encoding: c3 01 before a fingerprint",
        }
    }
}

/// Identifies a schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum SchemaId {
    /// Confluent's id, or Apicurio's content id.
    Number(u32),
    /// Confluent's GUID.
    Guid(Uuid),
    /// Apicurio's 8-byte id, which is usually a global id.
    Long(u32),
    /// Glue's schema version id.
    Version(Uuid),
    /// The CRC-64-AVRO of an Avro schema's canonical form, in wire order.
    Fingerprint([u8; 8]),
}

impl SchemaId {
    /// Whether the prefix alone suggests that the bytes are framed. Numbers are assigned
    /// sequentially, whereas any 16 bytes are a GUID.
    pub(crate) fn is_plausible(self) -> bool {
        match self {
            SchemaId::Number(id) | SchemaId::Long(id) => id < 10_000_000,
            SchemaId::Guid(_) => false,
            SchemaId::Version(id) => id.get_version() == Some(Version::Random),
            SchemaId::Fingerprint(_) => true,
        }
    }
}

impl fmt::Display for SchemaId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            SchemaId::Number(id) | SchemaId::Long(id) => id.fmt(f),
            SchemaId::Guid(id) | SchemaId::Version(id) => id.fmt(f),
            SchemaId::Fingerprint(bytes) => write!(f, "{:016x}", u64::from_be_bytes(bytes)),
        }
    }
}

/// A schema id and where it was found.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Framing<'a> {
    pub id: SchemaId,
    pub(super) rest: Rest<'a>,
    pub(super) kind: FramingKind,
    /// Whether the data is a zlib stream.
    pub(super) is_compressed: bool,
}

/// What accompanies a schema id, which depends on where the id is.
#[derive(Clone, Copy, Debug)]
pub(super) enum Rest<'a> {
    /// After a prefix: the data. For Protobuf it starts with the message type.
    Data(Cursor<'a>),
    /// In Confluent's header: the indexes of a Protobuf message type, or nothing.
    MessageIndexes(Cursor<'a>),
    /// In Apicurio's headers: the name of a Protobuf message type, or nothing.
    TypeName(&'a [u8]),
}

/// Bytes that start with Confluent's prefix.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Prefixed<'a> {
    pub id: SchemaId,
    /// The bytes after the id.
    pub rest: Cursor<'a>,
}

impl<'a> Prefixed<'a> {
    /// The message indexes and the data after them, if that looks like Protobuf.
    pub(crate) fn as_protobuf(&self) -> Option<(Vec<usize>, &'a [u8])> {
        indexed_protobuf(self.rest)
    }
}

impl<'a> Framing<'a> {
    /// Reads Confluent's prefix from the start of a key, value or header value.
    pub(crate) fn parse(bytes: &'a [u8]) -> Option<Prefixed<'a>> {
        let framing = Framing::of_prefix(bytes)?;
        let (id, rest) = (framing.id, framing.data()?);
        (framing.kind == FramingKind::Confluent).then_some(Prefixed { id, rest })
    }

    /// Reads a prefix of any kind. Apicurio's with a 4-byte id is the same as Confluent's.
    pub(super) fn of_prefix(bytes: &'a [u8]) -> Option<Framing<'a>> {
        let mut rest = Cursor::new(bytes, BufferId::FRAME);
        let mut is_compressed = false;
        let (kind, id) = match rest.u8().ok()? {
            0 => match rest.i32().ok()? {
                0 => (FramingKind::Apicurio, SchemaId::Long(rest.u32().ok()?)),
                id => (FramingKind::Confluent, SchemaId::Number(id.try_into().ok()?)),
            },
            1 => {
                let guid = Uuid::from_bytes(rest.array().ok()?);
                (FramingKind::Confluent, SchemaId::Guid(guid))
            }
            3 => {
                is_compressed = rest.u8().ok().filter(|codec| matches!(codec, 0 | 5))? == 5;
                let version = Uuid::from_bytes(rest.array().ok()?);
                (FramingKind::Glue, SchemaId::Version(version))
            }
            0xc3 if rest.u8().ok()? == 1 => {
                let fingerprint = SchemaId::Fingerprint(rest.array().ok()?);
                (FramingKind::SingleObject, fingerprint)
            }
            _ => return None,
        };
        (id != SchemaId::Long(0)).then_some(Framing {
            id,
            rest: Rest::Data(rest),
            kind,
            is_compressed,
        })
    }

    /// Reads Confluent's or Apicurio's headers.
    pub(super) fn of_headers(
        payload: Payload,
        headers: impl IntoIterator<Item = Header<'a>>,
    ) -> Option<Framing<'a>> {
        let names = match payload {
            Payload::Key => [
                "__key_schema_id",
                "apicurio.key.contentId",
                "apicurio.key.globalId",
                "apicurio.protobuf.type.key",
            ],
            Payload::Value => [
                "__value_schema_id",
                "apicurio.value.contentId",
                "apicurio.value.globalId",
                "apicurio.protobuf.type",
            ],
        };
        // Deserialisers use the last header of a name.
        let mut values = [None; 4];
        for (key, value) in headers {
            for (name, last) in names.iter().zip(&mut values) {
                if key == name.as_bytes() {
                    *last = value;
                }
            }
        }
        let [confluent, content_id, global_id, type_name] = values;
        if let Some(Prefixed { id, rest }) = confluent.and_then(Framing::parse) {
            return Some(Framing {
                id,
                rest: Rest::MessageIndexes(rest),
                kind: FramingKind::Confluent,
                is_compressed: false,
            });
        }
        let id = |value: Option<&[u8]>| u64::from_be_bytes(value?.try_into().ok()?).try_into().ok();
        let content_id = id(content_id).map(SchemaId::Number);
        Some(Framing {
            id: content_id.or(id(global_id).map(SchemaId::Long))?,
            rest: Rest::TypeName(type_name.unwrap_or_default()),
            kind: FramingKind::Apicurio,
            is_compressed: false,
        })
    }

    /// This framing as one of `kind`, if it can be.
    pub(super) fn as_kind(self, kind: FramingKind) -> Option<Framing<'a>> {
        let is_shared = matches!(self.id, SchemaId::Number(_)) && self.data().is_some();
        (self.kind == kind || is_shared && kind == FramingKind::Apicurio)
            .then_some(Framing { kind, ..self })
    }

    /// The bytes after a prefix; `None` if the id is in a header.
    pub(super) fn data(&self) -> Option<Cursor<'a>> {
        match self.rest {
            Rest::Data(data) => Some(data),
            Rest::MessageIndexes(_) | Rest::TypeName(_) => None,
        }
    }

    /// Reads the type of a Protobuf message, from the header or from the start of `data`.
    pub(super) fn selector(&self, data: &mut Cursor<'_>) -> Result<Selector, WalkError> {
        match (self.kind, self.rest) {
            (FramingKind::Glue, _) => {
                let idx = read(data, "message index", Cursor::uvarint)?;
                Ok(Selector::Sorted(idx as usize))
            }
            (_, Rest::MessageIndexes(indexes)) if indexes.left() == 0 => Ok(Selector::first()),
            (_, Rest::MessageIndexes(mut indexes)) => {
                message_indexes(&mut indexes).map(Selector::Indexes)
            }
            (_, Rest::TypeName(name @ [_, ..])) => {
                Ok(Selector::Name(String::from_utf8_lossy(name).into_owned()))
            }
            (kind, Rest::Data(_) | Rest::TypeName([])) => {
                // Apicurio writes a name, indexes, both or neither. No message starts with a byte
                // below 8, which is the tag of field 0.
                let name = message_name(data);
                let has_indexes = kind == FramingKind::Confluent && name.is_none()
                    || matches!(data.rest(), [..8, ..]);
                let indexes = has_indexes.then(|| message_indexes(data)).transpose()?;
                let named = name.map(Selector::Name);
                let selector = indexes.map(Selector::Indexes).or(named);
                Ok(selector.unwrap_or_else(Selector::first))
            }
        }
    }
}

/// The message indexes at the start of `data` and the bytes after them, if that looks like Protobuf.
pub(super) fn indexed_protobuf(mut data: Cursor<'_>) -> Option<(Vec<usize>, &[u8])> {
    let indexes = message_indexes(&mut data).ok()?;
    let is_usual = indexes.len() <= 8 && indexes.iter().all(|&idx| idx < 1000);
    (is_usual && super::protobuf::is_plausible(data.rest())).then(|| (indexes, data.rest()))
}

/// Reads the path of a message type within its `.proto` file. A single 0 means the first type.
fn message_indexes(cursor: &mut Cursor<'_>) -> Result<Vec<usize>, WalkError> {
    let mut number = |ty: &str, max: u32| {
        let at = cursor.at();
        let number = read(cursor, ty, Cursor::varint)?;
        match u32::try_from(number) {
            Ok(number) if number <= max => Ok(number as usize),
            _ => Err(WalkError::new(at, format!("{ty} is {number}"))),
        }
    };
    match number("message index count", limits::MAX_DEPTH)? {
        0 => Ok(vec![0]),
        count => (0..count).map(|_| number("message index", u32::MAX)).collect(),
    }
}

/// Reads Apicurio's `Ref` if there is one: a length-delimited message whose field 1 names a type.
fn message_name(cursor: &mut Cursor<'_>) -> Option<String> {
    let mut after = *cursor;
    let len = after.uvarint().ok()?;
    let mut message = after.window(len as usize).ok()?;
    let (tag, len) = (message.u8().ok()?, message.uvarint().ok()?);
    let name = str::from_utf8(message.rest()).ok()?;
    let is_legal = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '.');
    if tag != 0x0a || name.is_empty() || name.len() != len as usize || !name.chars().all(is_legal) {
        return None;
    }
    *cursor = after;
    Some(name.to_owned())
}
