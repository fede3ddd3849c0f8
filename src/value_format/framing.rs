//! Schema Registry framing: the schema's id before the data or in a record header.

use std::fmt;

use uuid::Uuid;

use super::{
    error::{WalkError, read},
    limits,
};
use crate::wire::{BufferId, Cursor};

/// Identifies a schema in a registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum SchemaId {
    /// Follows magic byte 0.
    Number(u32),
    /// Follows magic byte 1.
    Guid(Uuid),
}

impl SchemaId {
    /// Whether the id alone suggests that the bytes are framed. Numbers are assigned sequentially,
    /// whereas any 16 bytes are a GUID.
    pub(crate) fn is_plausible(self) -> bool {
        matches!(self, SchemaId::Number(..10_000_000))
    }
}

impl fmt::Display for SchemaId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SchemaId::Number(id) => id.fmt(f),
            SchemaId::Guid(guid) => guid.fmt(f),
        }
    }
}

/// A magic byte and a schema id.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Framing<'a> {
    pub id: SchemaId,
    /// The bytes after the id. For Protobuf they start with the message indexes.
    pub rest: Cursor<'a>,
}

impl<'a> Framing<'a> {
    /// Reads the start of a key, value or header value.
    pub(crate) fn parse(bytes: &'a [u8]) -> Option<Framing<'a>> {
        let mut rest = Cursor::new(bytes, BufferId::FRAME);
        let id = match rest.u8().ok()? {
            0 => SchemaId::Number(rest.i32().ok().filter(|&id| id > 0)?.unsigned_abs()),
            1 => SchemaId::Guid(Uuid::from_bytes(rest.array().ok()?)),
            _ => return None,
        };
        Some(Framing { id, rest })
    }

    /// The message indexes and the data after them, if that looks like Protobuf.
    pub(crate) fn as_protobuf(&self) -> Option<(Vec<usize>, &'a [u8])> {
        let mut data = self.rest;
        let indexes = message_indexes(&mut data).ok()?;
        let is_usual = indexes.len() <= 8 && indexes.iter().all(|&idx| idx < 1000);
        (is_usual && super::protobuf::is_plausible(data.rest())).then(|| (indexes, data.rest()))
    }
}

/// Reads the path of a message type within its `.proto` file. A single 0 means the first type.
pub(super) fn message_indexes(cursor: &mut Cursor<'_>) -> Result<Vec<usize>, WalkError> {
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
        count => (0..count)
            .map(|_| number("message index", u32::MAX))
            .collect(),
    }
}
