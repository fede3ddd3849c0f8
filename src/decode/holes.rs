//! Messages of which a capture lacks bytes.
//!
//! Most bytes are records, so that is where most holes are; and the length of a field of records says
//! where the next field is. Any other field that meets a hole is the last.
//!
//! Invariant: no value is read from a hole.

use super::{Framing, tagged};
use crate::{
    event::{Section, Sink, Stop, Walker},
    schema::{FieldPlan, StructPlan, TypePlan},
    wire::Cursor,
};

impl<S: Sink> Walker<'_, S> {
    /// Reads a message by `content`, which has to keep out of its holes; what that leaves are leaves.
    pub(super) fn around_holes<'a>(
        &mut self,
        framing: Framing<'_>,
        section: Section,
        cursor: &mut Cursor<'a>,
        content: impl FnOnce(&mut Self, &mut Cursor<'a>) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        if let Framing::Cut { holes } = framing {
            self.cut(holes);
        }
        let read = content(self, cursor);
        self.undecoded(cursor, section);
        read
    }

    /// The fields of a struct in which, or behind which, a hole lies.
    #[cold]
    pub(super) fn structure_with_holes(
        &mut self,
        plan: &StructPlan,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        for field in &plan.fields {
            let mut window = match self.captured(cursor) {
                front if may_have_holes(field, front) => *cursor,
                front => front,
            };
            let read = self.field(field, &field.node, &mut window);
            let _ = cursor.take(window.at() - cursor.at());
            read?;
        }
        match plan.flexible {
            true => self.up_to_hole(cursor, |walker, front| {
                walker.tagged_fields(&plan.tagged, &tagged::IN_STRUCT, front)
            }),
            false => Ok(()),
        }
    }
}

/// Whether a field minds holes by itself: records and arrays of structs, whose length is in `front`.
fn may_have_holes(field: &FieldPlan, mut front: Cursor<'_>) -> bool {
    let has_length = match field.compact {
        true => front.uvarint().is_ok(),
        false => front.i32().is_ok(),
    };
    has_length
        && match &field.ty {
            TypePlan::Records => true,
            TypePlan::Array(element) => {
                matches!(element.ty, TypePlan::Struct(_)) && !element.nullable
            }
            _ => false,
        }
}
