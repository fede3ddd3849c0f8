//! Decodes messages with gaps, where the capture is missing bytes.
//!
//! Most gaps fall inside records, whose length prefix locates the next field. Any other field that
//! reaches a gap ends the decode. No value is ever read from a gap.

use super::Framing;
use crate::protocol::event::{Section, Sink, Stop, Walker};
use crate::protocol::schema::{FieldPlan, StructPlan, TypePlan};
use crate::protocol::wire::Cursor;

impl<S: Sink> Walker<'_, S> {
    /// Runs `content`, which must not read from gaps, then emits the remaining bytes as leaves.
    pub(super) fn around_gaps<'a>(
        &mut self,
        framing: Framing<'_>,
        section: Section,
        cursor: &mut Cursor<'a>,
        content: impl FnOnce(&mut Self, &mut Cursor<'a>) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        if let Framing::Cut { holes } = framing {
            self.set_truncated(holes);
            self.read_declared_end(cursor);
        }
        let read = content(self, cursor);
        self.undecoded(cursor, section);
        read
    }

    /// Decodes a struct when a gap lies inside or after it.
    #[cold]
    pub(super) fn structure_with_gaps(
        &mut self,
        plan: &StructPlan,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        for field in &plan.fields {
            let mut window = match self.captured(cursor) {
                front if handles_gaps(field, front) => *cursor,
                front => front,
            };
            let read = self.field(field, &field.node, &mut window);
            let _ = cursor.take(window.at() - cursor.at());
            read?;
        }
        if plan.flexible {
            self.until_gap(cursor, |walker, front| walker.tagged_fields(plan, front))
        } else {
            Ok(())
        }
    }
}

/// Whether the field handles gaps itself. Records and arrays of structs do, provided that their
/// length is in `front`.
fn handles_gaps(field: &FieldPlan, mut front: Cursor<'_>) -> bool {
    let has_length = if field.compact { front.uvarint().is_ok() } else { front.i32().is_ok() };
    has_length
        && match &field.ty {
            TypePlan::Records => true,
            TypePlan::Array(element) => {
                matches!(element.ty, TypePlan::Struct(_)) && !element.nullable
            }
            _ => false,
        }
}
