//! The ways in which an encoder may write an integer of a record, rightly or by mistake.

use crate::protocol::wire::Cursor;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Encoding {
    ZigZag,
    /// A varint without zig-zag encoding.
    Plain,
    /// The same, except that a null key is the constant `01`.
    PlainButNullKey,
    /// An unsigned varint of n+1, as in flexible messages.
    Compact,
    ZigZagTwice,
    /// A big-endian integer of this many bytes.
    Fixed(u8),
    Missing,
    /// A length that counts the characters of UTF-8 text.
    Characters,
    /// A record length that counts its own bytes too.
    WithItself,
    /// A varint whose value is disregarded, because the fields show where the record ends.
    Wrong,
}

/// The encodings that any integer may have by mistake, most common first.
pub(super) const INTEGER_ENCODINGS: [Encoding; 7] = [
    Encoding::Plain,
    Encoding::Fixed(4),
    Encoding::Fixed(8),
    Encoding::Fixed(2),
    Encoding::Compact,
    Encoding::ZigZagTwice,
    Encoding::Fixed(1),
];

impl Encoding {
    /// Reads an integer, which is `default` if it is missing.
    pub(super) fn read(self, cursor: &mut Cursor<'_>, default: i64) -> Option<i64> {
        match self {
            Encoding::Missing => Some(default),
            Encoding::Fixed(1) => cursor.i8().ok().map(i64::from),
            Encoding::Fixed(2) => cursor.i16().ok().map(i64::from),
            Encoding::Fixed(4) => cursor.i32().ok().map(i64::from),
            Encoding::Fixed(_) => cursor.i64().ok(),
            // Without zig-zag encoding, -1 has all 32 or all 64 bits set.
            Encoding::Plain | Encoding::PlainButNullKey => {
                cursor.uvarlong().ok().map(|number| match number {
                    0xffff_ffff => -1,
                    number => number.cast_signed(),
                })
            }
            Encoding::Compact => cursor.uvarint().ok().map(|number| i64::from(number) - 1),
            Encoding::ZigZagTwice => {
                let once = cursor.varlong().ok().filter(|&once| once >= 0)?;
                Some((once >> 1) ^ -(once & 1))
            }
            Encoding::ZigZag | Encoding::Characters | Encoding::WithItself | Encoding::Wrong => {
                cursor.varlong().ok()
            }
        }
    }
}
