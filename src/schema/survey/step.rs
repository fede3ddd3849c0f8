//! A plan boiled down to what a survey does.
//!
//! Most fields are numbers that nobody wants: they become a count of bytes in front of the next step.
//! Structs become the steps of their fields, arrays those of an element between two jumps. So a step
//! asks nothing about types or roles.

use std::mem;

use crate::event::Role;
use crate::schema::{FieldPlan, StructPlan, TypePlan};

/// The steps over a body.
#[derive(Debug)]
pub(in crate::schema) struct Steps {
    pub(super) all: Box<[Step]>,
    pub(super) describe_cluster: bool,
}

#[derive(Debug)]
pub(super) struct Step {
    /// Bytes in front of it that may be any.
    pub(super) skip: usize,
    pub(super) action: Action,
}

/// What is read, and told if a [`Surveyor`](super::Surveyor) has a word for it.
#[derive(Debug)]
#[repr(u8)]
pub(super) enum Action {
    Nothing,
    Boundary,
    Bool,
    Error,
    Throttle,
    Node,
    Port,
    /// A port of 16 bits.
    ShortPort,
    TopicId,
    Topic(Length),
    Host(Length),
    /// Any other string.
    Text(Length),
    Records(Length),
    /// Elements of so many bytes that may be any.
    Row(Length, usize),
    /// An array whose elements take the steps that follow.
    Array(Length, Element),
    /// The last of them, with the tagged fields in which a struct ends.
    Next(Element, Option<Tags>),
    /// A struct that may be null, with the marker that says so.
    Optional(i8, Box<[Step]>),
    /// What only the decoder can judge.
    Refuse,
    /// Tagged fields.
    Tagged(Tags),
}

/// The steps for the tags that are known.
pub(super) type Tags = Box<[(u32, Box<[Step]>)]>;

/// The steps over an element of an array.
#[derive(Clone, Copy, Debug)]
pub(super) struct Element {
    pub(super) n_steps: u16,
    /// Arrays around its own.
    pub(super) depth: u8,
}

/// What stands in front of a string, bytes or an array.
#[derive(Clone, Copy, Debug)]
pub(super) struct Length {
    pub(super) prefix: Prefix,
    pub(super) is_nullable: bool,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Prefix {
    Compact,
    Int16,
    Int32,
}

impl Steps {
    pub(in crate::schema) fn of(body: &StructPlan) -> Steps {
        let outermost = Builder {
            has_boundaries: describes_cluster(body),
            ..Builder::default()
        };
        Steps {
            all: outermost.inner(|inner| inner.fields(body)),
            describe_cluster: outermost.has_boundaries,
        }
    }
}

fn describes_cluster(structure: &StructPlan) -> bool {
    fn describes(field: &FieldPlan) -> bool {
        match &field.ty {
            TypePlan::Struct(structure) => describes_cluster(structure),
            TypePlan::Array(element) => describes(element),
            _ => matches!(field.node.role, Role::TopicId | Role::Host | Role::Port),
        }
    }
    let tagged = structure.tagged.iter().map(|(_, field)| field);
    structure.fields.iter().chain(tagged).any(describes)
}

#[derive(Default)]
struct Builder {
    steps: Vec<Step>,
    /// Bytes behind the last step.
    skip: usize,
    /// Arrays around the next step.
    depth: u8,
    has_boundaries: bool,
}

impl Builder {
    /// The steps that `build` adds, by themselves.
    fn inner(&self, build: impl FnOnce(&mut Builder)) -> Box<[Step]> {
        let mut inner = Builder {
            has_boundaries: self.has_boundaries,
            ..Builder::default()
        };
        build(&mut inner);
        if inner.skip > 0 {
            inner.push(Action::Nothing);
        }
        inner.steps.into()
    }

    fn fields(&mut self, structure: &StructPlan) {
        structure.fields.iter().for_each(|field| self.field(field));
        if let Some(tags) = self.tags(structure) {
            self.push(Action::Tagged(tags));
        }
    }

    fn tags(&self, structure: &StructPlan) -> Option<Tags> {
        let known = structure.tagged.iter();
        let known = known.map(|(tag, field)| (*tag, self.inner(|inner| inner.field(field))));
        structure.flexible.then(|| known.collect())
    }

    fn field(&mut self, field: &FieldPlan) {
        let length = Length {
            prefix: match field.ty {
                _ if field.compact => Prefix::Compact,
                TypePlan::String => Prefix::Int16,
                _ => Prefix::Int32,
            },
            is_nullable: field.nullable,
        };
        match (&field.ty, field.node.role) {
            (TypePlan::Bool, _) => self.push(Action::Bool),
            (TypePlan::Int16, Role::ErrorCode) => self.push(Action::Error),
            (TypePlan::Int32, Role::Throttle) => self.push(Action::Throttle),
            (TypePlan::Int32, Role::BrokerId) if self.has_boundaries => self.push(Action::Node),
            (TypePlan::Int32, Role::Port) => self.push(Action::Port),
            (TypePlan::Uint16, Role::Port) => self.push(Action::ShortPort),
            (TypePlan::Uuid, Role::TopicId) => self.push(Action::TopicId),
            (TypePlan::String, Role::TopicName) => self.push(Action::Topic(length)),
            (TypePlan::String, Role::Host) => self.push(Action::Host(length)),
            (TypePlan::String, _) => self.push(Action::Text(length)),
            (TypePlan::Bytes, _) => self.push(Action::Row(length, 1)),
            (TypePlan::Records, _) => self.push(Action::Records(length)),
            (TypePlan::Struct(structure), _) if field.nullable => {
                self.push(Action::Optional(
                    field.null_marker(),
                    self.inner(|inner| inner.structure(structure)),
                ));
            }
            (TypePlan::Struct(structure), _) => self.structure(structure),
            (TypePlan::Array(element), _) => self.array(length, element),
            (number, _) => self.skip += fixed_size(number).unwrap_or(0),
        }
    }

    fn structure(&mut self, structure: &StructPlan) {
        self.boundary();
        self.fields(structure);
        self.boundary();
    }

    fn array(&mut self, length: Length, element: &FieldPlan) {
        if let Some(size) = fixed_size(&element.ty) {
            // Numbers and ids in rows have no role that matters.
            self.boundary();
            return self.push(Action::Row(length, size));
        }
        let mut inner = Builder {
            depth: self.depth.saturating_add(1),
            has_boundaries: self.has_boundaries,
            ..Builder::default()
        };
        let tags = inner.element(element);
        let Ok(n_steps) = u16::try_from(inner.steps.len() + 1) else {
            return self.push(Action::Refuse);
        };
        let depth = self.depth;
        inner.push(Action::Next(Element { n_steps, depth }, tags));
        self.push(Action::Array(length, Element { n_steps, depth }));
        self.steps.extend(inner.steps);
    }

    /// Adds the steps of an element up to its tagged fields, which are returned.
    fn element(&mut self, element: &FieldPlan) -> Option<Tags> {
        match &element.ty {
            _ if element.takes_nothing() => self.push(Action::Refuse),
            TypePlan::Struct(structure) if !element.nullable => {
                structure.fields.iter().for_each(|field| self.field(field));
                return self.tags(structure);
            }
            _ => self.field(element),
        }
        None
    }

    fn boundary(&mut self) {
        let last = self.steps.last().map(|step| &step.action);
        if self.has_boundaries && !matches!(last, Some(Action::Boundary)) {
            self.push(Action::Boundary);
        }
    }

    fn push(&mut self, action: Action) {
        let skip = mem::take(&mut self.skip);
        self.steps.push(Step { skip, action });
    }
}

/// Size of a value that may have any bytes.
fn fixed_size(ty: &TypePlan) -> Option<usize> {
    Some(match ty {
        TypePlan::Int8 => 1,
        TypePlan::Int16 | TypePlan::Uint16 => 2,
        TypePlan::Int32 | TypePlan::Uint32 => 4,
        TypePlan::Int64 | TypePlan::Float64 => 8,
        TypePlan::Uuid => 16,
        _ => return None,
    })
}
