//! Finds the end of a structure without decoding its values.
//!
//! Protocol detection and resynchronisation rely on this: bytes that a plan consumes exactly are
//! very likely that message. It follows the decoder's rules and stops at the first invalid byte.

use super::{FieldPlan, Plan, StructPlan, TypePlan};
use crate::protocol::wire::{BufferId, Cursor, ReadError};

/// Why a structure could not be measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MeasureError {
    /// The input ends before the structure does.
    Truncated,
    Invalid,
}

impl From<ReadError> for MeasureError {
    fn from(fault: ReadError) -> MeasureError {
        match fault {
            ReadError::Short { .. } => MeasureError::Truncated,
            ReadError::LongVarint { .. } => MeasureError::Invalid,
        }
    }
}

impl Plan {
    /// Whether `bytes` is exactly one body of this version.
    pub fn fits(&self, bytes: &[u8]) -> bool {
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        self.measure(&mut cursor).is_some() && cursor.left() == 0
    }

    /// Whether `prefix`, followed by `n_missing` more bytes, can be a body of this version.
    pub fn accepts_prefix(&self, prefix: &[u8], n_missing: usize) -> bool {
        let mut cursor = Cursor::new(prefix, BufferId::FRAME);
        match self.body.walk(&mut cursor, n_missing) {
            Ok(()) => cursor.left() == 0 && n_missing == 0,
            Err(error) => error == MeasureError::Truncated && n_missing > 0,
        }
    }

    /// Advances `cursor` past a body of this version, or returns `None` if there is no valid one.
    pub fn measure(&self, cursor: &mut Cursor<'_>) -> Option<()> {
        self.body.measure(cursor)
    }
}

impl StructPlan {
    /// Advances `cursor` past the struct, or returns `None` if there is no valid one.
    pub fn measure(&self, cursor: &mut Cursor<'_>) -> Option<()> {
        self.walk(cursor, 0).ok()
    }

    /// Like `measure`, for an input that continues for `n_missing` bytes beyond the cursor's end.
    fn walk(&self, cursor: &mut Cursor<'_>, n_missing: usize) -> Result<(), MeasureError> {
        for field in &self.fields {
            field.walk(cursor, n_missing)?;
        }
        if self.flexible {
            self.walk_tagged_fields(cursor, n_missing)?;
        }
        Ok(())
    }

    /// If `bytes` holds exactly the first few fields of the struct but not all, returns their
    /// number. Some writers omit trailing fields that they do not know. Always `None` for a
    /// flexible struct.
    pub fn count_leading_fields(&self, bytes: &[u8]) -> Option<usize> {
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        for (n_read, field) in self.fields.iter().enumerate() {
            if cursor.left() == 0 && n_read > 0 {
                return (!self.flexible).then_some(n_read);
            }
            field.walk(&mut cursor, 0).ok()?;
        }
        None
    }

    fn walk_tagged_fields(
        &self,
        cursor: &mut Cursor<'_>,
        n_missing: usize,
    ) -> Result<(), MeasureError> {
        let mut min_tag = 0;
        for _ in 0..cursor.uvarint()? {
            let tag = cursor.uvarint()?;
            if tag < min_tag {
                return Err(MeasureError::Invalid);
            }
            min_tag = tag.saturating_add(1);
            let size = cursor.uvarint()? as usize;
            let overrun = overrun_error(cursor, size, n_missing);
            let mut content = cursor.window(size).map_err(|_| overrun)?;
            if let Some(field) = self.tagged_field(tag) {
                field.walk(&mut content, 0).map_err(|_| MeasureError::Invalid)?;
                if content.left() > 0 {
                    return Err(MeasureError::Invalid);
                }
            }
        }
        Ok(())
    }
}

/// The error for reading `len` bytes past the cursor's end: `Truncated` if the missing bytes could
/// cover them, otherwise `Invalid`.
fn overrun_error(cursor: &Cursor<'_>, len: usize, n_missing: usize) -> MeasureError {
    if len > cursor.left().saturating_add(n_missing) {
        MeasureError::Invalid
    } else {
        MeasureError::Truncated
    }
}

impl FieldPlan {
    /// Advances `cursor` past the field, or returns `None` if there is no valid one.
    pub(crate) fn measure(&self, cursor: &mut Cursor<'_>) -> Option<()> {
        self.walk(cursor, 0).ok()
    }

    fn walk(&self, cursor: &mut Cursor<'_>, n_missing: usize) -> Result<(), MeasureError> {
        let fixed = match &self.ty {
            TypePlan::Bool | TypePlan::Int8 => 1,
            TypePlan::Int16 | TypePlan::Uint16 => 2,
            TypePlan::Int32 | TypePlan::Uint32 => 4,
            TypePlan::Int64 | TypePlan::Float64 => 8,
            TypePlan::Uuid => 16,
            TypePlan::String if !self.compact => self.length(cursor.i16()?.into())?,
            TypePlan::String | TypePlan::Bytes | TypePlan::Records => {
                let length = self.int32_length(cursor)?;
                self.length(length)?
            }
            TypePlan::Struct(structure) => {
                if self.nullable {
                    match cursor.i8()? {
                        marker if marker == self.null_marker() => return Ok(()),
                        1 => {}
                        _ => return Err(MeasureError::Invalid),
                    }
                }
                return structure.walk(cursor, n_missing);
            }
            TypePlan::Array(element) => {
                let length = self.int32_length(cursor)?;
                let count = self.length(length)?;
                // Every element occupies at least one byte, unless it is a struct without fields.
                if element.is_zero_sized() {
                    return Ok(());
                }
                if overrun_error(cursor, count, n_missing) == MeasureError::Invalid {
                    return Err(MeasureError::Invalid);
                }
                for _ in 0..count {
                    element.walk(cursor, n_missing)?;
                }
                return Ok(());
            }
        };
        let overrun = overrun_error(cursor, fixed, n_missing);
        cursor.take(fixed).map(|_| ()).map_err(|_| overrun)
    }

    /// The size of the smallest value of this type.
    pub(crate) fn min_len(&self) -> usize {
        let prefix = |len| if self.compact { 1 } else { len };
        match &self.ty {
            TypePlan::Bool | TypePlan::Int8 => 1,
            TypePlan::Int16 | TypePlan::Uint16 => 2,
            TypePlan::Int32 | TypePlan::Uint32 => 4,
            TypePlan::Int64 | TypePlan::Float64 => 8,
            TypePlan::Uuid => 16,
            TypePlan::String => prefix(2),
            TypePlan::Bytes | TypePlan::Records | TypePlan::Array(_) => prefix(4),
            TypePlan::Struct(_) if self.nullable => 1,
            TypePlan::Struct(structure) => {
                let fields: usize = structure.fields.iter().map(FieldPlan::min_len).sum();
                fields + usize::from(structure.flexible)
            }
        }
    }

    /// Whether values of this type occupy no bytes on the wire.
    pub fn is_zero_sized(&self) -> bool {
        match &self.ty {
            TypePlan::Struct(structure) => {
                !self.nullable && !structure.flexible && structure.fields.is_empty()
            }
            _ => false,
        }
    }

    fn int32_length(&self, cursor: &mut Cursor<'_>) -> Result<i64, ReadError> {
        if self.compact { compact_length(cursor) } else { cursor.i32().map(i64::from) }
    }

    fn length(&self, length: i64) -> Result<usize, MeasureError> {
        match usize::try_from(length) {
            Ok(length) => Ok(length),
            Err(_) if length == -1 && self.nullable => Ok(0),
            Err(_) => Err(MeasureError::Invalid),
        }
    }
}

fn compact_length(cursor: &mut Cursor<'_>) -> Result<i64, ReadError> {
    cursor.uvarint().map(|length| i64::from(length) - 1)
}

#[cfg(test)]
mod tests {
    use crate::protocol::schema::{ApiKey, Catalogue, Direction};

    #[test]
    fn accepts_a_prefix_only_if_the_missing_bytes_can_complete_it() {
        // DeleteGroups: an array of names.
        let plan = Catalogue::current().api_plan(ApiKey(42), Direction::Request, 2).unwrap();
        let body = [3, 4, b'o', b'n', b'e', 4, b't', b'w', b'o', 0];
        for len in 0..body.len() {
            let (prefix, rest) = body.split_at(len);
            assert!(plan.accepts_prefix(prefix, rest.len()), "{len}");
            assert!(!plan.accepts_prefix(prefix, 0), "{len}");
        }
        assert!(plan.accepts_prefix(&body, 0));
        assert!(!plan.accepts_prefix(&body, 1));
        // A string or array cannot be longer than the rest of the body.
        assert!(!plan.accepts_prefix(&body[..3], 0x01));
        assert!(!plan.accepts_prefix(&[0x7f], 0x7d));
    }

    #[test]
    fn a_body_fits_only_when_every_byte_is_used() {
        let plan = Catalogue::current().api_plan(ApiKey(42), Direction::Request, 2).unwrap();
        assert!(plan.fits(&[2, 1, 0]));
        assert!(!plan.fits(&[2, 1]));
        assert!(!plan.fits(&[2, 1, 0, 0]));
        assert!(!plan.fits(&[0xff, 0xff, 0xff, 0xff, 0x0f]));
        // An unknown tagged field is skipped using its size.
        assert!(plan.fits(&[1, 1, 7, 2, 0xaa, 0xbb]));
        assert!(!plan.fits(&[1, 2, 7, 0, 7, 0]));
    }
}
