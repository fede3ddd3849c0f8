//! The top-level numbers, flags and array lengths of a request body.
//!
//! Strings and bytes are omitted, so an outline never contains a secret.

use std::fmt;

use crate::protocol::event::{Descend, Node, Problem, Role, Shape, Sink, Value};
use crate::protocol::schema::Direction;
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::{Exchange, Session};

/// Fields in wire order; displayed as `Topics = null, AllowAutoTopicCreation = false`.
#[derive(Debug, Default)]
pub(super) struct Outline(Vec<(&'static str, Field)>);

#[derive(Clone, Copy, Debug)]
enum Field {
    Null,
    Bool(bool),
    Int(i64),
    Array(u64),
}

impl Outline {
    pub(super) fn of_request(session: &Session, exchange: &Exchange) -> Outline {
        let mut outline = Outline::default();
        session.raw_decode_dyn(exchange, Direction::Request, &mut outline);
        outline
    }

    pub(super) fn is_null(&self, name: &str) -> bool {
        self.0.iter().any(|(other, field)| *other == name && matches!(field, Field::Null))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl fmt::Display for Outline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (idx, (name, field)) in self.0.iter().enumerate() {
            if idx > 0 {
                f.write_str(", ")?;
            }
            match field {
                Field::Null => write!(f, "{name} = null"),
                Field::Bool(flag) => write!(f, "{name} = {flag}"),
                Field::Int(int) => write!(f, "{name} = {int}"),
                Field::Array(len) => write!(f, "{name} = array of {len}"),
            }?;
        }
        Ok(())
    }
}

impl Sink for Outline {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        match node.shape {
            Shape::Message { .. } | Shape::Body { .. } => return Descend::Into,
            Shape::Array { len, .. } => {
                let field = len.map_or(Field::Null, |len| Field::Array(len.into()));
                self.0.push((node.name, field));
            }
            _ => {}
        }
        Descend::Skip
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        let field = match value {
            _ if matches!(node.role, Role::Length { .. } | Role::Encoding) => return,
            Value::Null(_) => Field::Null,
            Value::Bool(flag) => Field::Bool(flag),
            Value::Int8(int) => Field::Int(int.into()),
            Value::Int16(int) => Field::Int(int.into()),
            Value::Int32(int) => Field::Int(int.into()),
            Value::Int64(int) => Field::Int(int),
            _ => return,
        };
        self.0.push((node.name, field));
    }

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, _: Problem) {}
}
