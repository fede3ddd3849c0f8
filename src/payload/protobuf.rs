//! A minimal reader for the protobuf wire format.

use crate::wire::Cursor;

/// An encoded field.
#[derive(Clone, Copy, Debug)]
pub(super) struct Field<'a> {
    pub number: u64,
    pub value: Wire<'a>,
}

/// A value, by wire type.
#[derive(Clone, Copy, Debug)]
pub(super) enum Wire<'a> {
    Varint(u64),
    Fixed64([u8; 8]),
    Fixed32,
    /// A string, bytes or message; the cursor covers its content.
    Bytes(Cursor<'a>),
}

/// Reads the next field. On `None`, the cursor position is unspecified.
pub(super) fn field<'a>(cursor: &mut Cursor<'a>) -> Option<Field<'a>> {
    let tag = cursor.uvarlong().ok()?;
    let number = tag >> 3;
    // Field numbers have 29 bits and start at 1.
    if number == 0 || number >> 29 != 0 {
        return None;
    }
    let value = match tag & 7 {
        0 => Wire::Varint(cursor.uvarlong().ok()?),
        1 => Wire::Fixed64(cursor.array().ok()?),
        2 => {
            let length = cursor.uvarlong().ok()?;
            Wire::Bytes(cursor.window(usize::try_from(length).ok()?).ok()?)
        }
        5 => {
            cursor.take(4).ok()?;
            Wire::Fixed32
        }
        _ => return None,
    };
    Some(Field { number, value })
}
