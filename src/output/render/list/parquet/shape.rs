//! Column types and their mapping to a Parquet schema.
//!
//! Every type is optional, which costs nothing when there are no nulls. Lists use the standard
//! three-level structure.

use parquet::{
    basic::{LogicalType, Repetition, TimeUnit, Type as Physical},
    errors::Result,
    schema::types::{Type, TypePtr},
};

use crate::analysis::model::{FieldType, PROBLEM_MEMBERS};
use crate::analysis::query::{BodyPath, Ty};

/// The type of a column.
#[derive(Clone, Debug)]
pub(super) enum Shape {
    Bool,
    Int,
    Double,
    /// Microseconds since the Unix epoch.
    Time,
    Text,
    Bytes,
    /// Any value, as JSON text.
    Json,
    List(Box<Shape>),
    Struct(Vec<(&'static str, Shape)>),
}

/// The definition levels that a list adds: one for being non-null, one for being non-empty.
pub(super) const LIST_DEFINITION_LEVELS: i16 = 2;

impl Shape {
    /// The shape of an exchange field.
    pub(super) fn of(ty: FieldType) -> Shape {
        match ty {
            FieldType::Bool => Shape::Bool,
            FieldType::Int | FieldType::Millis => Shape::Int,
            FieldType::Span => Shape::Double,
            FieldType::Time => Shape::Time,
            FieldType::Text => Shape::Text,
            FieldType::Texts => list(Shape::Text),
            FieldType::Group(_) | FieldType::Message(_) => {
                let members = ty.members().iter();
                let members = members.map(|member| (member.part(), Shape::of(member.ty())));
                Shape::Struct(members.collect())
            }
            FieldType::Problems => {
                let members = PROBLEM_MEMBERS.map(|(name, ty)| (name, Shape::of(ty)));
                list(Shape::Struct(members.to_vec()))
            }
        }
    }

    /// The shape of the values at a body path.
    pub(super) fn of_path(path: &BodyPath) -> Shape {
        let one = match path.ty {
            Ty::Bool => Shape::Bool,
            Ty::Int => Shape::Int,
            Ty::Double => Shape::Double,
            Ty::Text => Shape::Text,
            _ => Shape::Json,
        };
        if path.is_list || path.is_in_both { list(one) } else { one }
    }

    /// The number of Parquet leaf columns.
    pub(super) fn n_leaves(&self) -> usize {
        match self {
            Shape::List(element) => element.n_leaves(),
            Shape::Struct(members) => members.iter().map(|(_, shape)| shape.n_leaves()).sum(),
            _ => 1,
        }
    }

    /// Calls `visit` with each leaf column, and whether it is inside a list.
    pub(super) fn leaves(&self, in_list: InList, visit: &mut impl FnMut(&Shape, InList)) {
        match self {
            Shape::List(element) => element.leaves(InList::Yes, visit),
            Shape::Struct(members) => {
                members.iter().for_each(|(_, shape)| shape.leaves(in_list, visit));
            }
            leaf => visit(leaf, in_list),
        }
    }

    /// The Parquet schema node.
    pub(super) fn schema(&self, name: &str) -> Result<TypePtr> {
        let leaf = |physical, logical| {
            Type::primitive_type_builder(name, physical)
                .with_repetition(Repetition::OPTIONAL)
                .with_logical_type(logical)
                .build()
        };
        let group = |repetition, logical, fields| {
            Type::group_type_builder(name)
                .with_repetition(repetition)
                .with_logical_type(logical)
                .with_fields(fields)
                .build()
        };
        let ty = match self {
            Shape::Bool => leaf(Physical::BOOLEAN, None),
            Shape::Int => leaf(Physical::INT64, None),
            Shape::Double => leaf(Physical::DOUBLE, None),
            // Few readers support nanoseconds, and JSON output has only microseconds too.
            Shape::Time => {
                leaf(Physical::INT64, Some(LogicalType::timestamp(true, TimeUnit::MICROS)))
            }
            // Support for the JSON logical type varies between readers, so use plain strings.
            Shape::Text | Shape::Json => leaf(Physical::BYTE_ARRAY, Some(LogicalType::String)),
            Shape::Bytes => leaf(Physical::BYTE_ARRAY, None),
            Shape::List(element) => {
                let repeated = Type::group_type_builder("list")
                    .with_repetition(Repetition::REPEATED)
                    .with_fields(vec![element.schema("element")?])
                    .build()?;
                group(Repetition::OPTIONAL, Some(LogicalType::List), vec![repeated.into()])
            }
            Shape::Struct(members) => {
                let members = members.iter().map(|(name, shape)| shape.schema(name));
                group(Repetition::OPTIONAL, None, members.collect::<Result<_>>()?)
            }
        };
        Ok(ty?.into())
    }
}

/// Whether a column is inside a list, and so has repetition levels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum InList {
    No,
    Yes,
}

/// The schema of a file with these column names and shapes.
pub(super) fn message_schema<'c>(
    name: &str,
    columns: impl Iterator<Item = (&'c str, &'c Shape)>,
) -> Result<TypePtr> {
    let fields = columns.map(|(name, shape)| shape.schema(name));
    let schema = Type::group_type_builder(name).with_fields(fields.collect::<Result<_>>()?);
    Ok(schema.build()?.into())
}

pub(super) fn list(element: Shape) -> Shape {
    Shape::List(Box::new(element))
}
