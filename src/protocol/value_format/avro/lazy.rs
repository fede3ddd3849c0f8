//! Finds parts of Avro data by skipping what precedes them.

use std::iter;

use super::{
    plan::{AvroSchema, Kind},
    walker::{AvroWalker, block_len, choose},
};
use crate::protocol::value_format::{Content, Projection};
use crate::protocol::wire::Cursor;

#[derive(Clone, Copy)]
pub(in crate::protocol::value_format) enum LazyAvro<'a> {
    /// The index of a type other than a union, and bytes that start with its datum.
    Datum(&'static AvroSchema, usize, Cursor<'a>),
    /// A part that has to be decoded.
    Unknown,
}

impl<'a> LazyAvro<'a> {
    /// `None` unless the data is a record.
    pub(in crate::protocol::value_format) fn of(
        schema: &'static AvroSchema,
        data: Cursor<'a>,
    ) -> Option<LazyAvro<'a>> {
        let root = LazyAvro::at(schema, schema.root, data);
        matches!(root.kind()?, Kind::Record(_)).then_some(root)
    }

    fn at(schema: &'static AvroSchema, ty: usize, mut cursor: Cursor<'a>) -> LazyAvro<'a> {
        let datum = LazyAvro::Datum(schema, ty, cursor);
        let Some(Kind::Union(branches)) = datum.kind() else {
            return datum;
        };
        let branch = choose(&mut cursor, "union branch", branches);
        branch.map_or(LazyAvro::Unknown, |&branch| LazyAvro::Datum(schema, branch, cursor))
    }

    fn kind(self) -> Option<&'static Kind> {
        match self {
            LazyAvro::Datum(schema, ty, _) => Some(&schema.get(ty)?.kind),
            LazyAvro::Unknown => None,
        }
    }

    pub(in crate::protocol::value_format) fn member(self, name: &str) -> Option<LazyAvro<'a>> {
        match (self, self.kind()) {
            (LazyAvro::Datum(schema, _, mut cursor), Some(Kind::Record(fields))) => {
                let idx = fields.iter().rposition(|(own, _)| own == name)?;
                let mut walker = AvroWalker::new(schema, &cursor);
                let mut before = fields.iter().take(idx);
                match before.try_for_each(|&(_, ty)| walker.skip(ty, 0, &mut cursor)) {
                    Some(()) => Some(LazyAvro::at(schema, fields.get(idx)?.1, cursor)),
                    None => Some(LazyAvro::Unknown),
                }
            }
            (_, Some(Kind::Null)) => None,
            _ => Some(LazyAvro::Unknown),
        }
    }

    /// Ends with an unknown element if one cannot be skipped.
    pub(in crate::protocol::value_format) fn elements(
        self,
    ) -> Option<impl Iterator<Item = LazyAvro<'a>>> {
        let (LazyAvro::Datum(schema, _, mut cursor), &Kind::Array(item)) = (self, self.kind()?)
        else {
            return None;
        };
        let mut walker = AvroWalker::new(schema, &cursor);
        // The elements left in the current block; `None` after a failure.
        let mut n_left = Some(0);
        Some(iter::from_fn(move || {
            let len = match n_left.take()? {
                0 => block_len(&mut cursor).ok().filter(|&len| len > 0)?,
                len => len,
            };
            let element = LazyAvro::at(schema, item, cursor);
            n_left = walker.skip(item, 0, &mut cursor).map(|()| len - 1);
            Some(if n_left.is_some() { element } else { LazyAvro::Unknown })
        }))
    }

    pub(in crate::protocol::value_format) fn scalar(self) -> Option<Content> {
        match (self, self.kind()?) {
            (LazyAvro::Unknown, _)
            | (_, Kind::Record(_) | Kind::Array(_) | Kind::Map(_) | Kind::Duration) => None,
            (LazyAvro::Datum(schema, ty, mut cursor), _) => {
                let mut walker = AvroWalker::new(schema, &cursor);
                Some(walker.datum(ty, 0, &Projection::default(), &mut cursor).ok()?.content)
            }
        }
    }
}
