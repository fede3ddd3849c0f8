//! Describes and reads the fixed fields of batches, messages and records.

use crate::protocol::event::{Meaning, Node, Role, Section, Shape, Sink, Stop, Value, Walker};
use crate::protocol::wire::{Cursor, ReadError};

/// The description of a fixed field.
#[derive(Clone, Copy)]
pub(super) struct FieldSpec {
    pub name: &'static str,
    pub ty: &'static str,
    pub section: Section,
    pub meaning: Meaning,
    pub about: &'static str,
}

impl FieldSpec {
    /// The field's leaf node, with the given role.
    pub(super) const fn node(self, role: Role) -> Node {
        Node {
            name: self.name,
            index: None,
            shape: Shape::Leaf { ty: self.ty },
            role,
            section: self.section,
            meaning: self.meaning,
            about: self.about,
        }
    }

    /// Reads and emits the field. A read error is not reported, because it occurs only in batches
    /// whose truncation has already been reported.
    #[inline]
    pub(super) fn read<'a, S: Sink, T: Copy>(
        self,
        walker: &mut Walker<'_, S>,
        cursor: &mut Cursor<'a>,
        read: impl FnOnce(&mut Cursor<'a>) -> Result<T, ReadError>,
        describe: impl FnOnce(T) -> (Role, Value<'a>),
    ) -> Result<T, Stop> {
        let from = cursor.at();
        let value = read(cursor).map_err(|_| Stop)?;
        let (role, described) = describe(value);
        walker.value(&self.node(role), described, cursor.since(from));
        Ok(value)
    }
}

/// The node of a batch, record or header.
pub(super) fn compound(
    name: &'static str,
    index: u32,
    role: Role,
    section: Section,
    about: &'static str,
) -> Node {
    Node {
        name,
        index: Some(index),
        shape: Shape::Struct { ty: name, present: true },
        role,
        section,
        meaning: Meaning::Plain,
        about,
    }
}
