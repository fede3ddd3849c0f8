//! Decodes a message into nested [`Fields`] that can be looked up by their Kafka names.
//!
//! Framing, headers, opaque bytes and data records are skipped. Control records and structures
//! embedded in bytes fields are kept.

use uuid::Uuid;

use crate::protocol::event::{Descend, Node, Problem, Role, Shape, Sink, Value};
use crate::protocol::schema::Direction;
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::{Exchange, Session};

/// Decodes one message of an exchange; `None` if it was not captured, is misread, has an unknown
/// API, or is damaged and has a secret. Other secrets are masked.
pub(crate) fn fields(
    session: &Session,
    exchange: &Exchange,
    direction: Direction,
) -> Option<Fields> {
    fields_except(session, exchange, direction, None)
}

/// Decodes one message of an exchange without the arrays named `skipped`, which saves building
/// them.
pub(super) fn fields_except(
    session: &Session,
    exchange: &Exchange,
    direction: Direction,
    skipped: Option<&'static str>,
) -> Option<Fields> {
    if session.is_misread(exchange, direction) {
        return None;
    }
    let mut collector = FieldCollector { skipped, ..FieldCollector::default() };
    session.decode_masked(exchange, direction, &mut collector)?;
    Some(collector.root)
}

/// The fields of a struct, in wire order.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Fields(Vec<(&'static str, Field)>);

/// The value of a field.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Field {
    Null,
    Flag(bool),
    Int(i64),
    Text(Box<str>),
    Id(Uuid),
    /// An empty bytes field. Non-empty opaque bytes are not kept.
    EmptyBytes,
    Struct(Fields),
    Array(Vec<Field>),
}

impl Fields {
    fn get(&self, name: &str) -> Option<&Field> {
        self.0.iter().find(|(field, _)| *field == name).map(|(_, field)| field)
    }

    /// Whether decoding reached the field.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.get(name).is_some()
    }

    /// The value of the integer field `name`, of any width.
    pub(crate) fn int(&self, name: &str) -> Option<i64> {
        match self.get(name)? {
            Field::Int(int) => Some(*int),
            _ => None,
        }
    }

    pub(crate) fn flag(&self, name: &str) -> Option<bool> {
        match self.get(name)? {
            Field::Flag(flag) => Some(*flag),
            _ => None,
        }
    }

    /// The value of the string field `name`; `None` if the field is null or absent.
    pub(crate) fn text(&self, name: &str) -> Option<&str> {
        match self.get(name)? {
            Field::Text(text) => Some(text),
            _ => None,
        }
    }

    pub(crate) fn id(&self, name: &str) -> Option<Uuid> {
        match self.get(name)? {
            Field::Id(id) => Some(*id),
            _ => None,
        }
    }

    /// A nested struct, or the structure embedded in a bytes field.
    pub(crate) fn inner(&self, name: &str) -> Option<&Fields> {
        match self.get(name)? {
            Field::Struct(fields) => Some(fields),
            _ => None,
        }
    }

    /// Whether the field is an empty bytes field.
    pub(crate) fn is_empty(&self, name: &str) -> bool {
        self.get(name) == Some(&Field::EmptyBytes)
    }

    /// The elements of an array; `None` if it is null or absent.
    pub(crate) fn array(&self, name: &str) -> Option<&[Field]> {
        match self.get(name)? {
            Field::Array(elements) => Some(elements),
            _ => None,
        }
    }

    /// The structs in an array; empty if it is null or absent.
    pub(crate) fn rows(&self, name: &str) -> impl Iterator<Item = &Fields> {
        let elements = self.array(name).unwrap_or_default();
        elements.iter().filter_map(|element| match element {
            Field::Struct(fields) => Some(fields),
            _ => None,
        })
    }

    /// The strings in an array.
    pub(crate) fn texts(&self, name: &str) -> impl Iterator<Item = &str> {
        let elements = self.array(name).unwrap_or_default();
        elements.iter().filter_map(|element| match element {
            Field::Text(text) => Some(text.as_ref()),
            _ => None,
        })
    }

    /// The integers in an array.
    pub(crate) fn ints(&self, name: &str) -> impl Iterator<Item = i64> {
        let elements = self.array(name).unwrap_or_default();
        elements.iter().filter_map(|element| match element {
            Field::Int(int) => Some(*int),
            _ => None,
        })
    }

    /// All struct fields with this name; record batches repeat this way.
    pub(crate) fn siblings(&self, name: &str) -> impl Iterator<Item = &Fields> {
        self.0.iter().filter_map(move |(field, value)| match value {
            Field::Struct(fields) if *field == name => Some(fields),
            _ => None,
        })
    }

    /// The distinct non-zero error codes at any depth.
    pub(crate) fn errors(&self) -> Vec<i16> {
        let mut codes = Vec::new();
        self.collect_errors(&mut codes);
        codes
    }

    fn collect_errors(&self, codes: &mut Vec<i16>) {
        for (name, field) in &self.0 {
            match field {
                Field::Int(code) if name.ends_with("ErrorCode") => {
                    let code = i16::try_from(*code).unwrap_or_default();
                    if code != 0 && !codes.contains(&code) {
                        codes.push(code);
                    }
                }
                Field::Struct(fields) => fields.collect_errors(codes),
                Field::Array(elements) => {
                    for element in elements {
                        if let Field::Struct(fields) = element {
                            fields.collect_errors(codes);
                        }
                    }
                }
                _ => {}
            }
        }
    }
}

/// The sink that builds [`Fields`].
#[derive(Debug, Default)]
pub(crate) struct FieldCollector {
    root: Fields,
    open: Vec<OpenNode>,
    skipped: Option<&'static str>,
    is_content_malformed: bool,
}

/// A struct, array or wrapper whose fields are still being decoded.
#[derive(Debug)]
enum OpenNode {
    /// A wrapper whose fields, if any, are added to the enclosing struct or array.
    Transparent,
    Struct(&'static str, Fields),
    Array(&'static str, Vec<Field>),
    /// The content of a bytes field. It is dropped if it turns out to be malformed.
    Content(&'static str, Fields),
}

impl FieldCollector {
    pub(crate) fn finish(self) -> Fields {
        self.root
    }

    fn put(&mut self, name: &'static str, field: Field) {
        let parent = self.open.iter_mut().rfind(|open| !matches!(open, OpenNode::Transparent));
        match parent {
            Some(OpenNode::Struct(_, fields) | OpenNode::Content(_, fields)) => {
                fields.0.push((name, field))
            }
            Some(OpenNode::Array(_, elements)) => elements.push(field),
            _ => self.root.0.push((name, field)),
        }
    }

    /// Whether the batch being decoded is a control batch.
    fn is_control(&self) -> bool {
        const CONTROL: i64 = 0x20;
        self.open.iter().rev().any(|open| match open {
            OpenNode::Struct(_, fields) => {
                fields.int("attributes").is_some_and(|attributes| attributes & CONTROL != 0)
            }
            _ => false,
        })
    }
}

impl Sink for FieldCollector {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        let (open, descend) = match node.shape {
            Shape::Frame | Shape::Header { .. } => (OpenNode::Transparent, Descend::Skip),
            Shape::Array { of: "Record", .. } if !self.is_control() => {
                (OpenNode::Transparent, Descend::Skip)
            }
            Shape::Array { .. } if self.skipped == Some(node.name) => {
                (OpenNode::Transparent, Descend::Skip)
            }
            Shape::Array { len: None, .. } => {
                self.put(node.name, Field::Null);
                (OpenNode::Transparent, Descend::Skip)
            }
            Shape::Struct { present: false, .. } => {
                self.put(node.name, Field::Null);
                (OpenNode::Transparent, Descend::Skip)
            }
            _ if node.role == Role::Message => (OpenNode::Transparent, Descend::Skip),
            Shape::Array { .. } => (OpenNode::Array(node.name, Vec::new()), Descend::Into),
            Shape::Struct { .. } => (OpenNode::Struct(node.name, Fields::default()), Descend::Into),
            Shape::Content { .. } => {
                (OpenNode::Content(node.name, Fields::default()), Descend::Into)
            }
            _ => (OpenNode::Transparent, Descend::Into),
        };
        self.open.push(open);
        descend
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        if matches!(
            node.role,
            Role::Length { .. } | Role::Encoding | Role::TaggedCount | Role::Size { .. }
        ) {
            return;
        }
        let field = match value {
            Value::Bool(flag) => Field::Flag(flag),
            Value::Int8(int) => Field::Int(int.into()),
            Value::Int16(int) => Field::Int(int.into()),
            Value::Int32(int) | Value::Varint(int) => Field::Int(int.into()),
            Value::Int64(int) | Value::Varlong(int) => Field::Int(int),
            Value::Uint16(int) => Field::Int(int.into()),
            Value::Uint32(int) | Value::Uvarint(int) => Field::Int(int.into()),
            Value::Uuid(id) => Field::Id(id),
            Value::String(text, _) => Field::Text(String::from_utf8_lossy(text).into()),
            Value::Null(_) => Field::Null,
            Value::Bytes([], ..) => Field::EmptyBytes,
            Value::Float64(_) | Value::Bytes(..) => return,
        };
        self.put(node.name, field);
    }

    fn leave(&mut self, _: usize) {
        match self.open.pop() {
            Some(OpenNode::Content(..)) if std::mem::take(&mut self.is_content_malformed) => {}
            Some(OpenNode::Struct(name, fields) | OpenNode::Content(name, fields)) => {
                self.put(name, Field::Struct(fields))
            }
            Some(OpenNode::Array(name, elements)) => self.put(name, Field::Array(elements)),
            Some(OpenNode::Transparent) | None => {}
        }
    }

    fn problem(&mut self, problem: Problem) {
        self.is_content_malformed |= problem.is_malformed_content();
    }
}
