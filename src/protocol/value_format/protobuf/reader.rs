//! Reads the tags and values of the Protobuf wire format.

use crate::protocol::value_format::error::{WalkError, read};
use crate::protocol::wire::{BufferId, Cursor};

/// A value, by wire type.
#[derive(Clone, Copy, Debug)]
pub(crate) enum WireValue<'a> {
    Varint(u64),
    I64(u64),
    /// A string, bytes or message; the cursor covers its content.
    Len(Cursor<'a>),
    I32(u64),
}

/// Reads a field's number and value; `None` if it is malformed or a group. Filters call this for
/// every field of every record, so it builds no errors.
#[inline(always)]
pub(crate) fn next_field<'a>(cursor: &mut Cursor<'a>) -> Option<(u32, WireValue<'a>)> {
    let tag = u32::try_from(cursor.uvarlong().ok()?).ok().filter(|tag| tag >> 3 > 0)?;
    let value = match tag & 7 {
        0 => WireValue::Varint(cursor.uvarlong().ok()?),
        1 => WireValue::I64(u64::from_le_bytes(cursor.array().ok()?)),
        2 => {
            let len = usize::try_from(cursor.uvarlong().ok()?).ok()?;
            WireValue::Len(cursor.window(len).ok()?)
        }
        5 => WireValue::I32(u32::from_le_bytes(cursor.array().ok()?).into()),
        _ => return None,
    };
    Some((tag >> 3, value))
}

/// Whether `bytes` are a non-empty message with ordinary field numbers and no groups.
pub(crate) fn is_plausible(bytes: &[u8]) -> bool {
    const MAX_USUAL_NUMBER: u32 = 20_000;
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    while cursor.left() > 0 {
        if !matches!(next_field(&mut cursor), Some((..MAX_USUAL_NUMBER, _))) {
            return false;
        }
    }
    !bytes.is_empty()
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum WireType {
    Varint,
    I64,
    Len,
    Group,
    EndGroup,
    I32,
}

impl WireType {
    pub(super) fn name(self) -> &'static str {
        match self {
            WireType::Varint => "varint",
            WireType::I64 => "i64",
            WireType::Len => "len",
            WireType::Group => "sgroup",
            WireType::EndGroup => "egroup",
            WireType::I32 => "i32",
        }
    }
}

/// A field number and wire type.
pub(super) type Tag = (u32, WireType);

#[inline]
pub(super) fn tag(cursor: &mut Cursor<'_>) -> Result<Tag, WalkError> {
    let at = cursor.at();
    let tag = read(cursor, "tag", Cursor::uvarlong)?;
    let wire_type = match tag & 7 {
        0 => WireType::Varint,
        1 => WireType::I64,
        2 => WireType::Len,
        3 => WireType::Group,
        4 => WireType::EndGroup,
        5 => WireType::I32,
        other => return Err(WalkError::new(at, format!("invalid wire type {other}"))),
    };
    match tag >> 3 {
        number @ 1..0x2000_0000 => Ok((number as u32, wire_type)),
        number => Err(WalkError::new(at, format!("invalid field number {number}"))),
    }
}

#[inline]
pub(super) fn delimited<'a>(cursor: &mut Cursor<'a>, ty: &str) -> Result<Cursor<'a>, WalkError> {
    let len = read(cursor, "length", Cursor::uvarlong)?;
    let len = usize::try_from(len).unwrap_or(usize::MAX);
    read(cursor, ty, |cursor| cursor.window(len))
}

/// Reads the bits of a fixed-size value or varint.
#[inline]
pub(super) fn number(cursor: &mut Cursor<'_>, wire_type: WireType) -> Result<u64, WalkError> {
    read(cursor, wire_type.name(), |cursor| match wire_type {
        WireType::I32 => cursor.array().map(u32::from_le_bytes).map(u64::from),
        WireType::I64 => cursor.array().map(u64::from_le_bytes),
        _ => cursor.uvarlong(),
    })
}
