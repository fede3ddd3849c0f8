//! Compiles a plan into the flat list of steps that a survey runs.
//!
//! Fixed-size fields that are not reported become a skip count on the next step. Structs are
//! inlined, and arrays become loops, so no step inspects a type or role at run time.

use std::mem;

use crate::protocol::event::Role;
use crate::protocol::schema::{FieldContent, FieldPlan, StructPlan, TypePlan};

/// The steps for one message body.
#[derive(Debug)]
pub(in crate::protocol::schema::plan) struct Steps {
    pub(super) all: Box<[Step]>,
    pub(super) describes_cluster: bool,
}

#[derive(Debug)]
pub(super) struct Step {
    /// Bytes to skip before the action.
    pub(super) skip: usize,
    pub(super) action: Action,
}

/// The value that a step reads, and reports if [`Surveyor`](super::Surveyor) has a method for it.
#[derive(Debug)]
#[repr(u8)]
pub(super) enum Action {
    Skip,
    Boundary,
    Bool,
    Error,
    Throttle,
    Node,
    Port,
    /// A `uint16` port.
    Port16,
    TopicId,
    Topic(LengthPrefix),
    Host(LengthPrefix),
    /// Any other string.
    String(LengthPrefix),
    /// A bytes field with a nested payload.
    Content(LengthPrefix, FieldContent),
    Records(LengthPrefix),
    /// An array of elements of the given size, skipped without validation.
    FixedArray(LengthPrefix, usize),
    /// The start of an array. The steps for one element follow.
    Array(LengthPrefix, ArrayLoop),
    /// The end of an array element, with its tagged fields. Jumps back if elements remain.
    EndElement(ArrayLoop, Option<Tags>),
    /// A nullable struct: its null marker and its steps.
    NullableStruct(i8, Box<[Step]>),
    /// A construct that needs the full decoder.
    Unsupported,
    /// A tagged fields section.
    Tagged(Tags),
}

/// The steps for each known tag.
pub(super) type Tags = Box<[(u32, Box<[Step]>)]>;

/// The loop over an array's elements.
#[derive(Clone, Copy, Debug)]
pub(super) struct ArrayLoop {
    pub(super) n_steps: u16,
    /// The number of enclosing arrays.
    pub(super) depth: u8,
}

/// The length prefix of a string, byte sequence or array.
#[derive(Clone, Copy, Debug)]
pub(super) struct LengthPrefix {
    pub(super) prefix: PrefixEncoding,
    pub(super) is_nullable: bool,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum PrefixEncoding {
    Compact,
    Int16,
    Int32,
}

impl Steps {
    pub(in crate::protocol::schema::plan) fn compile(body: &StructPlan) -> Steps {
        let outermost =
            StepBuilder { has_boundaries: describes_cluster(body), ..StepBuilder::default() };
        Steps {
            all: outermost.nested(|inner| inner.fields(body)),
            describes_cluster: outermost.has_boundaries,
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
struct StepBuilder {
    steps: Vec<Step>,
    /// Bytes to skip since the last step.
    skip: usize,
    /// The number of arrays that enclose the next step.
    depth: u8,
    has_boundaries: bool,
}

impl StepBuilder {
    /// Runs `build` on a new builder and returns its steps.
    fn nested(&self, build: impl FnOnce(&mut StepBuilder)) -> Box<[Step]> {
        let mut inner =
            StepBuilder { has_boundaries: self.has_boundaries, ..StepBuilder::default() };
        build(&mut inner);
        if inner.skip > 0 {
            inner.push(Action::Skip);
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
        let known = known.map(|(tag, field)| (*tag, self.nested(|inner| inner.field(field))));
        structure.flexible.then(|| known.collect())
    }

    fn field(&mut self, field: &FieldPlan) {
        let length = LengthPrefix {
            prefix: match field.ty {
                _ if field.compact => PrefixEncoding::Compact,
                TypePlan::String => PrefixEncoding::Int16,
                _ => PrefixEncoding::Int32,
            },
            is_nullable: field.nullable,
        };
        match (&field.ty, field.node.role) {
            (TypePlan::Bool, _) => self.push(Action::Bool),
            (TypePlan::Int16, Role::ErrorCode) => self.push(Action::Error),
            (TypePlan::Int32, Role::Throttle) => self.push(Action::Throttle),
            (TypePlan::Int32, Role::BrokerId) if self.has_boundaries => self.push(Action::Node),
            (TypePlan::Int32, Role::Port) => self.push(Action::Port),
            (TypePlan::Uint16, Role::Port) => self.push(Action::Port16),
            (TypePlan::Uuid, Role::TopicId) => self.push(Action::TopicId),
            (TypePlan::String, Role::TopicName) => self.push(Action::Topic(length)),
            (TypePlan::String, Role::Host) => self.push(Action::Host(length)),
            (TypePlan::String, _) => self.push(Action::String(length)),
            (TypePlan::Bytes, _) => self.push(match field.inside {
                Some(inside) => Action::Content(length, inside),
                None => Action::FixedArray(length, 1),
            }),
            (TypePlan::Records, _) => self.push(Action::Records(length)),
            (TypePlan::Struct(structure), _) if field.nullable => {
                self.push(Action::NullableStruct(
                    field.null_marker(),
                    self.nested(|inner| inner.structure(structure)),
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

    fn array(&mut self, length: LengthPrefix, element: &FieldPlan) {
        if let Some(size) = fixed_size(&element.ty) {
            // Elements of fixed-size arrays are never reported, whatever their role.
            self.boundary();
            return self.push(Action::FixedArray(length, size));
        }
        let mut inner = StepBuilder {
            depth: self.depth.saturating_add(1),
            has_boundaries: self.has_boundaries,
            ..StepBuilder::default()
        };
        let tags = inner.element(element);
        let Ok(n_steps) = u16::try_from(inner.steps.len() + 1) else {
            return self.push(Action::Unsupported);
        };
        let depth = self.depth;
        inner.push(Action::EndElement(ArrayLoop { n_steps, depth }, tags));
        self.push(Action::Array(length, ArrayLoop { n_steps, depth }));
        self.steps.extend(inner.steps);
    }

    /// Adds the steps for an element, except for its tagged fields, which are returned.
    fn element(&mut self, element: &FieldPlan) -> Option<Tags> {
        match &element.ty {
            _ if element.is_zero_sized() => self.push(Action::Unsupported),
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

/// The size of a fixed-size type for which every bit pattern is valid.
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
