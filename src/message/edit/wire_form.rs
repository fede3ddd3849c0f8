//! The bytes of one leaf.

use std::ops::RangeInclusive;

use crate::protocol::encode::Writer;
use crate::protocol::event::{Prefix, Value};

/// The bytes of `value`; `None` if its prefix cannot state its length.
pub(super) fn encoded(value: Value<'_>) -> Option<Vec<u8>> {
    let mut writer = Writer::default();
    match value {
        Value::Bool(value) => writer.i8(value.into()),
        Value::Int8(value) => writer.i8(value),
        Value::Int16(value) => writer.i16(value),
        Value::Int32(value) => writer.i32(value),
        Value::Int64(value) => writer.i64(value),
        Value::Uint16(value) => writer.i16(value.cast_signed()),
        Value::Uint32(value) => writer.i32(value.cast_signed()),
        Value::Uvarint(value) => writer.uvarint(value.into()),
        Value::Varint(value) => writer.varint(value.into()),
        Value::Varlong(value) => writer.varint(value),
        Value::Float64(value) => writer.raw(&value.to_be_bytes()),
        Value::Uuid(value) => writer.raw(value.as_bytes()),
        Value::String(content, Prefix::None) | Value::Bytes(content, Prefix::None) => {
            writer.raw(content)
        }
        Value::String(content, prefix) | Value::Bytes(content, prefix) => {
            writer.raw(&length(prefix, content.len().try_into().ok()?)?);
            writer.raw(content);
        }
        Value::Null(prefix) => return length(prefix, -1),
    }
    Some(writer.into_bytes())
}

/// The bytes that state a length of `len`, which is -1 for null.
pub(super) fn length(prefix: Prefix, len: i32) -> Option<Vec<u8>> {
    encoded(match prefix {
        Prefix::None => return None,
        Prefix::Int16 => Value::Int16(len.try_into().ok()?),
        Prefix::Int32 => Value::Int32(len),
        Prefix::Compact => Value::Uvarint(len.cast_unsigned().wrapping_add(1)),
        Prefix::Varint => Value::Varint(len),
    })
}

/// An integer, with the range of its type.
pub(super) fn integer(value: Value<'_>) -> Option<(i64, RangeInclusive<i64>)> {
    Some(match value {
        Value::Int8(value) => (value.into(), i8::MIN.into()..=i8::MAX.into()),
        Value::Int16(value) => (value.into(), i16::MIN.into()..=i16::MAX.into()),
        Value::Int32(value) | Value::Varint(value) => {
            (value.into(), i32::MIN.into()..=i32::MAX.into())
        }
        Value::Int64(value) | Value::Varlong(value) => (value, i64::MIN..=i64::MAX),
        Value::Uint16(value) => (value.into(), 0..=u16::MAX.into()),
        Value::Uint32(value) | Value::Uvarint(value) => (value.into(), 0..=u32::MAX.into()),
        _ => return None,
    })
}

/// The bytes of `number` in the type of `like`; `None` if it is out of range.
pub(super) fn encoded_like(like: Value<'_>, number: i64) -> Option<Vec<u8>> {
    encoded(match like {
        Value::Int8(_) => Value::Int8(number.try_into().ok()?),
        Value::Int16(_) => Value::Int16(number.try_into().ok()?),
        Value::Int32(_) => Value::Int32(number.try_into().ok()?),
        Value::Int64(_) => Value::Int64(number),
        Value::Uint16(_) => Value::Uint16(number.try_into().ok()?),
        Value::Uint32(_) => Value::Uint32(number.try_into().ok()?),
        Value::Uvarint(_) => Value::Uvarint(number.try_into().ok()?),
        Value::Varint(_) => Value::Varint(number.try_into().ok()?),
        Value::Varlong(_) => Value::Varlong(number),
        _ => return None,
    })
}
