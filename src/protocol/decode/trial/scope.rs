//! Where a trial decode tolerates a mistake: once, in every element, or in every field of a kind.

use std::{
    hash::{Hash, Hasher},
    ptr,
};

use super::mistake::Mistake;
use crate::protocol::event::{Role, Section};
use crate::protocol::schema::{FieldPlan, OtherField, OtherFieldKind, StructPlan, TypePlan};

/// A mistake that a trial decode accepts, and where it does so.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::protocol::decode) struct Tolerance {
    pub mistake: Mistake,
    pub scope: Scope,
}

/// The occurrences to which a mistake applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::protocol::decode) enum Scope {
    /// Once, at the decision with this index.
    Step(usize),
    /// At every occurrence of this site, such as in each element of an array.
    Site(Site),
    /// Throughout the body, at every site of this class.
    All(Class),
    /// Throughout the header and the body.
    Everywhere,
}

/// A position in the schema at which a mistake can occur.
#[derive(Clone, Copy, Debug)]
pub(in crate::protocol::decode) enum Site {
    Field(&'static FieldPlan),
    End(&'static StructPlan),
}

/// The fields that an encoder may write with the same code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::protocol::decode) enum Class {
    Anything,
    Strings,
    Arrays,
    Bytes,
    /// Arrays of numbers, which many encoders write with a function of their own.
    NumberArrays,
    Bools,
    /// Integers of this width.
    Integers(usize),
    ErrorCodes,
    Named(&'static str),
}

impl Tolerance {
    /// Tolerates `other` in every struct that could have it.
    pub(in crate::protocol::decode) fn added(other: &'static OtherField) -> Tolerance {
        let next = match other.kind {
            OtherFieldKind::Tagged(_) => None,
            _ => other.owner.fields.get(other.n_before),
        };
        let site = next.map_or(Site::End(other.owner), Site::Field);
        Tolerance { mistake: Mistake::Added(other), scope: Scope::Site(site) }
    }

    /// The field, if the mistake is that of another version's set of fields.
    pub(in crate::protocol::decode) fn version_field(self) -> Option<&'static FieldPlan> {
        match (self.mistake, self.scope) {
            (Mistake::Added(OtherField { kind: OtherFieldKind::TaggedHere(_), .. }), _) => None,
            (Mistake::Added(other), _) => Some(&other.plan),
            (Mistake::VersionFieldMissing, Scope::Site(Site::Field(field))) => Some(field),
            _ => None,
        }
    }

    /// The order that a trial decode needs: a narrow scope overrides a wide one, and the fields
    /// added at one site are in definition order.
    pub(in crate::protocol::decode) fn order(&self) -> impl Ord + use<> {
        match (self.scope, self.mistake) {
            (Scope::Step(step), _) => (0, step),
            (Scope::Site(_), Mistake::Added(other)) => (1, ptr::from_ref(other).addr()),
            (Scope::Site(site), _) => (2, site.identity().1),
            (Scope::All(Class::Anything) | Scope::Everywhere, _) => (4, 0),
            (Scope::All(_), _) => (3, 0),
        }
    }
}

impl Site {
    pub(in crate::protocol::decode) fn is_in_header(self) -> bool {
        match self {
            Site::Field(field) => field.node.section == Section::Header,
            Site::End(plan) => matches!(plan.name, "RequestHeader" | "ResponseHeader"),
        }
    }

    /// The classes of the site's type and name, widest first.
    pub(in crate::protocol::decode) fn classes(self) -> Vec<Class> {
        let Site::Field(field) = self else {
            return vec![Class::Anything];
        };
        let classes = [
            Class::Anything,
            Class::Strings,
            Class::Arrays,
            Class::Bytes,
            Class::NumberArrays,
            Class::Bools,
            Class::Integers(field.int_size().unwrap_or(0)),
            Class::ErrorCodes,
            Class::Named(field.node.name),
        ];
        classes.into_iter().filter(|class| class.includes(self)).collect()
    }

    fn identity(self) -> (bool, usize) {
        match self {
            Site::Field(field) => (false, ptr::from_ref(field).addr()),
            Site::End(plan) => (true, ptr::from_ref(plan).addr()),
        }
    }
}

impl Class {
    pub(in crate::protocol::decode) fn includes(self, site: Site) -> bool {
        let Site::Field(field) = site else {
            return self == Class::Anything;
        };
        match self {
            Class::Anything => true,
            Class::Strings => matches!(field.ty, TypePlan::String),
            Class::Arrays => matches!(field.ty, TypePlan::Array(_)),
            Class::Bytes => matches!(field.ty, TypePlan::Bytes | TypePlan::Records),
            Class::NumberArrays => {
                matches!(&field.ty, TypePlan::Array(element) if element.int_size().is_some())
            }
            Class::Bools => matches!(field.ty, TypePlan::Bool),
            Class::Integers(size) => field.int_size() == Some(size),
            Class::ErrorCodes => field.node.role == Role::ErrorCode,
            Class::Named(name) => field.node.name == name,
        }
    }
}

impl PartialEq for Site {
    fn eq(&self, other: &Site) -> bool {
        match (self, other) {
            (Site::Field(a), Site::Field(b)) => ptr::eq(*a, *b),
            (Site::End(a), Site::End(b)) => ptr::eq(*a, *b),
            _ => false,
        }
    }
}

impl Eq for Site {}

impl Hash for Site {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.identity().hash(state);
    }
}

impl PartialEq for OtherField {
    fn eq(&self, other: &OtherField) -> bool {
        ptr::eq(self, other)
    }
}

impl Eq for OtherField {}

impl Hash for OtherField {
    fn hash<H: Hasher>(&self, state: &mut H) {
        ptr::hash(self, state);
    }
}
