//! The ways in which an integer or a length can be written, rightly or wrongly.

use crate::protocol::encode::Writer;
use crate::protocol::schema::{FieldPlan, TypePlan};
use crate::protocol::wire::{BufferId, Cursor, ReadError};

/// The encoding of a number, and what is added to it first: a compact length is a varint of n+1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Form(pub Encoding, pub u8);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Encoding {
    /// A big-endian integer of this many bytes.
    Fixed(u8),
    LittleEndian(u8),
    Varint,
    Zigzag,
}

impl Form {
    pub(super) const COMPACT: Form = Form(Encoding::Varint, 1);
    pub(super) const VARINT: Form = Form(Encoding::Varint, 0);

    pub(super) const fn fixed(width: u8) -> Form {
        Form(Encoding::Fixed(width), 0)
    }

    /// The correct form of the number that a field is or starts with.
    pub(super) fn of(plan: &FieldPlan) -> Form {
        if plan.compact && plan.has_length() { Form::COMPACT } else { Form::fixed(plan.width()) }
    }

    /// The form of a length in flexible versions if the field is not compact, and the reverse.
    pub(super) fn opposite(plan: &FieldPlan) -> Form {
        if plan.compact { Form::fixed(plan.width()) } else { Form::COMPACT }
    }

    pub(super) fn read(self, cursor: &mut Cursor<'_>) -> Result<i64, ReadError> {
        let stored = match self.0 {
            Encoding::Fixed(1) => cursor.i8()?.into(),
            Encoding::Fixed(2) => cursor.i16()?.into(),
            Encoding::Fixed(4) => cursor.i32()?.into(),
            Encoding::Fixed(_) => cursor.i64()?,
            // The arithmetic shift preserves the sign.
            Encoding::LittleEndian(width) => {
                Form::fixed(width).read(cursor)?.swap_bytes() >> (64 - 8 * width)
            }
            Encoding::Varint => cursor.uvarint()?.into(),
            Encoding::Zigzag => cursor.varint()?.into(),
        };
        Ok(i64::saturating_sub(stored, self.1.into()))
    }

    /// The number at offset `at`, and the offset after it.
    pub(super) fn read_at(self, bytes: &[u8], at: usize) -> Option<(i64, usize)> {
        let mut cursor = Cursor::new(bytes.get(at..)?, BufferId::FRAME);
        let number = self.read(&mut cursor).ok()?;
        Some((number, at + cursor.at()))
    }

    /// Encodes `number` in a form that Kafka uses.
    pub(super) fn write(self, number: i64) -> Vec<u8> {
        let stored = number + i64::from(self.1);
        if let Encoding::Fixed(width) = self.0 {
            return stored.to_be_bytes().into_iter().skip(8 - usize::from(width)).collect();
        }
        let mut writer = Writer::default();
        writer.uvarint(stored.cast_unsigned());
        writer.into_bytes()
    }
}

/// The numbers that all of `bytes` may stand for, in any form.
pub(crate) fn numbers_in(bytes: &[u8]) -> impl Iterator<Item = i64> {
    let width = bytes.len().min(8) as u8;
    let fixed =
        width.is_power_of_two().then_some([Encoding::Fixed(width), Encoding::LittleEndian(width)]);
    let encodings = fixed.into_iter().flatten().chain([Encoding::Varint, Encoding::Zigzag]);
    let read = encodings.filter_map(|encoding| Form(encoding, 0).read_at(bytes, 0));
    read.filter(|&(_, end)| end == bytes.len()).map(|(number, _)| number)
}

impl FieldPlan {
    pub(super) fn has_length(&self) -> bool {
        matches!(
            self.ty,
            TypePlan::String | TypePlan::Bytes | TypePlan::Records | TypePlan::Array(_)
        )
    }

    /// The width of the value, of its length if that is not compact, or of its presence byte.
    pub(super) fn width(&self) -> u8 {
        match self.ty {
            TypePlan::Bool | TypePlan::Int8 | TypePlan::Struct(_) => 1,
            TypePlan::Int16 | TypePlan::Uint16 | TypePlan::String => 2,
            TypePlan::Int32 | TypePlan::Uint32 => 4,
            TypePlan::Bytes | TypePlan::Records | TypePlan::Array(_) => 4,
            TypePlan::Int64 | TypePlan::Float64 => 8,
            TypePlan::Uuid => 16,
        }
    }
}
