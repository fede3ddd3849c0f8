//! Finds parts of a Protobuf message from its tags, without entering the other fields.

use std::iter;

use serde_json::Value as Json;

use super::{
    plan::{Cardinality, FieldPlan, Message, ProtoSchema, Type},
    reader::{WireValue, next_field},
    walker::scalar,
};
use crate::protocol::value_format::Content;
use crate::protocol::wire::Cursor;

#[derive(Clone, Copy)]
pub(in crate::protocol::value_format) enum LazyProtobuf<'a> {
    Message(&'static ProtoSchema, &'static Message, Cursor<'a>),
    /// A repeated field that cannot be packed, and the message that has it.
    Repeated(&'static ProtoSchema, &'static FieldPlan, Cursor<'a>),
    Scalar(&'static Type, WireValue<'a>),
    /// The value of an absent field.
    Default(&'static Json),
    /// A part that has to be decoded.
    Unknown,
}

impl<'a> LazyProtobuf<'a> {
    fn of(schema: &'static ProtoSchema, ty: &'static Type, value: WireValue<'a>) -> Self {
        match (ty, value) {
            (&Type::Message(idx), WireValue::Len(content)) => {
                schema.get(idx).map_or(Self::Unknown, |it| Self::Message(schema, it, content))
            }
            _ => Self::Scalar(ty, value),
        }
    }

    pub(in crate::protocol::value_format) fn member(self, name: &str) -> Option<Self> {
        let Self::Message(schema, message, data) = self else {
            return Some(Self::Unknown);
        };
        // An undeclared field is named by its number.
        let Some(plan) = message.fields.iter().find(|plan| plan.name == name) else {
            return name.starts_with(|c: char| c.is_ascii_digit()).then_some(Self::Unknown);
        };
        match (&plan.cardinality, &plan.ty) {
            (Cardinality::Repeated, Type::Message(_) | Type::String | Type::Bytes) => {
                Some(Self::Repeated(schema, plan, data))
            }
            (Cardinality::Single, _) => {
                let mut found = occurrences(schema, plan, data);
                let Some(first) = found.next() else {
                    let (_, default) = message.defaults.iter().find(|(own, _)| own == name)?;
                    return Some(Self::Default(default));
                };
                // A later occurrence replaces the first, or is merged into it.
                Some(if found.next().is_some() { Self::Unknown } else { first })
            }
            _ => Some(Self::Unknown),
        }
    }

    pub(in crate::protocol::value_format) fn elements(self) -> Option<impl Iterator<Item = Self>> {
        match self {
            Self::Repeated(schema, plan, data) => Some(occurrences(schema, plan, data)),
            _ => None,
        }
    }

    pub(in crate::protocol::value_format) fn scalar(self) -> Option<Content> {
        match self {
            Self::Scalar(Type::String, WireValue::Len(text)) => {
                Some(Content::Text(str::from_utf8(text.rest()).ok()?.to_owned()))
            }
            Self::Scalar(
                ty,
                WireValue::Varint(bits) | WireValue::I64(bits) | WireValue::I32(bits),
            ) => Some(scalar(ty, bits)),
            Self::Default(default) => Content::of_default(default),
            _ => None,
        }
    }
}

/// The values of a field in the message `data`. Ends with an unknown one at a group.
fn occurrences<'a>(
    schema: &'static ProtoSchema,
    plan: &'static FieldPlan,
    data: Cursor<'a>,
) -> impl Iterator<Item = LazyProtobuf<'a>> {
    let mut rest = Some(data);
    iter::from_fn(move || {
        let mut cursor = rest.take()?;
        while cursor.left() > 0 {
            let Some((number, value)) = next_field(&mut cursor) else {
                return Some(LazyProtobuf::Unknown);
            };
            if number == plan.number {
                rest = Some(cursor);
                return Some(LazyProtobuf::of(schema, &plan.ty, value));
            }
        }
        None
    })
}
