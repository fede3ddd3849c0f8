//! The encoding mistakes that Kafka implementations make, where each can occur, and its cost. A
//! lower cost means a more likely mistake.

use crate::protocol::event::Section;
use crate::protocol::schema::{FieldPlan, StructPlan, TypePlan};

/// One way in which an encoder can deviate from the schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::protocol::decode) enum Mistake {
    /// A struct of a flexible version ends without its tagged fields.
    TagsMissing,
    /// A struct ends with a zero byte although it has no tagged fields, or has already written
    /// them.
    TagsExtra,
    /// A struct has a non-zero tagged-field count, but no tagged fields.
    TagCount,
    /// A tagged field's content does not match its declared size.
    TagSize,
    /// A compact length omits the +1, or a fixed-width length includes it.
    PlusOne,
    /// A length has this fixed width instead of the encoding that the version uses. 0 stands for
    /// the field's width in non-flexible versions.
    Fixed(usize),
    /// A length is an int16 instead of an int32.
    Narrow,
    /// A length is compact instead of an int16 or int32.
    Compact,
    /// Null where it is not allowed.
    Null,
    /// A length or count is off by this amount.
    Off(i64),
    /// Byte `idx` of a length or count should have been `correct`, which can change the width of a
    /// varint.
    Byte { idx: usize, correct: u8 },
    /// An integer has this width instead of that of its type.
    Width(usize),
    /// The presence byte of a nullable struct is missing.
    PresenceMissing,
    /// A field is missing.
    FieldMissing,
    /// An integer is little-endian.
    Reversed,
    /// This many unexpected bytes precede a field.
    Extra(usize),
    /// A UUID is written as 36 characters of text.
    UuidAsText,
    /// A record batch has no length prefix.
    LengthMissing,
    /// Unexpected bytes lie between a record batch and its length prefix.
    ExtraBeforeBatch,
    /// A field is swapped with the next one.
    Swapped,
    /// A string is followed by a NUL that its length does not include.
    ExtraNul,
    /// A string is NUL-terminated instead of length-prefixed.
    NulTerminated,
}

/// A position in the schema at which a mistake can occur.
#[derive(Clone, Copy, Debug)]
pub(in crate::protocol::decode) enum Site {
    Field(&'static FieldPlan),
    End(&'static StructPlan),
}

impl PartialEq for Site {
    fn eq(&self, other: &Site) -> bool {
        match (self, other) {
            (Site::Field(a), Site::Field(b)) => std::ptr::eq(*a, *b),
            (Site::End(a), Site::End(b)) => std::ptr::eq(*a, *b),
            _ => false,
        }
    }
}

/// The occurrences to which a mistake applies.
#[derive(Clone, Copy, Debug, PartialEq)]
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

/// The kinds of field that a systematic mistake affects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::protocol::decode) enum Class {
    Anything,
    Strings,
    Arrays,
    Bytes,
}

/// A mistake that a trial decode accepts, and where it does so.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::protocol::decode) struct Tolerance {
    pub mistake: Mistake,
    pub scope: Scope,
}

/// Mistakes with one cause, such as an encoder that ignores flexible versions.
#[derive(Debug)]
pub(in crate::protocol::decode) struct Pattern {
    pub tolerances: &'static [Tolerance],
    pub cost: u32,
    /// Replaces the descriptions of the individual mistakes, unless it is empty.
    pub text: &'static str,
}

const fn all(mistake: Mistake, class: Class) -> Tolerance {
    Tolerance { mistake, scope: Scope::All(class) }
}

const fn pattern(tolerances: &'static [Tolerance], cost: u32, text: &'static str) -> Pattern {
    Pattern { tolerances, cost, text }
}

pub(in crate::protocol::decode) const PATTERNS: [Pattern; 20] = [
    pattern(
        &[all(Mistake::Fixed(0), Class::Anything), all(Mistake::TagsMissing, Class::Anything)],
        4,
        "the body uses the non-flexible encoding (int16 and int32 lengths, no tagged fields), \
         but this version is flexible",
    ),
    pattern(
        &[all(Mistake::Compact, Class::Anything), all(Mistake::TagsExtra, Class::Anything)],
        4,
        "the body uses the flexible encoding (compact lengths and tagged fields), but this \
         version is not flexible",
    ),
    pattern(
        &[all(Mistake::TagsMissing, Class::Anything)],
        6,
        "every struct in the body is missing its final tagged-fields byte (00)",
    ),
    pattern(
        &[all(Mistake::TagsExtra, Class::Anything)],
        7,
        "every struct in the body ends with a tagged-fields byte (00), which this version does \
         not have",
    ),
    pattern(&[all(Mistake::Fixed(0), Class::Arrays)], 7, ""),
    pattern(&[all(Mistake::Fixed(0), Class::Strings)], 7, ""),
    pattern(&[all(Mistake::Fixed(0), Class::Bytes)], 7, ""),
    pattern(
        &[all(Mistake::Fixed(0), Class::Anything)],
        7,
        "the lengths in the body are fixed-width, but this version is flexible and uses compact \
         lengths",
    ),
    pattern(
        &[all(Mistake::Compact, Class::Anything)],
        7,
        "the lengths in the body are compact, but this version is not flexible and uses \
         fixed-width lengths",
    ),
    pattern(&[all(Mistake::Compact, Class::Arrays)], 8, ""),
    pattern(&[all(Mistake::Compact, Class::Strings)], 8, ""),
    pattern(&[all(Mistake::PlusOne, Class::Anything)], 7, ""),
    pattern(&[all(Mistake::PlusOne, Class::Arrays)], 8, ""),
    pattern(&[all(Mistake::PlusOne, Class::Strings)], 8, ""),
    pattern(&[all(Mistake::PlusOne, Class::Bytes)], 8, ""),
    pattern(&[all(Mistake::Fixed(4), Class::Strings)], 9, ""),
    pattern(&[all(Mistake::ExtraNul, Class::Strings)], 8, ""),
    pattern(&[all(Mistake::NulTerminated, Class::Strings)], 9, ""),
    pattern(
        &[all(Mistake::Reversed, Class::Anything)],
        7,
        "the integers in the body are little-endian, expected big-endian",
    ),
    pattern(&[all(Mistake::Narrow, Class::Arrays)], 16, ""),
];

impl Mistake {
    /// The mistakes worth trying at `site`.
    pub(in crate::protocol::decode) fn at(site: Site) -> impl Iterator<Item = Mistake> {
        const ALL: [Mistake; 36] = [
            Mistake::TagsMissing,
            Mistake::TagsExtra,
            Mistake::TagCount,
            Mistake::TagSize,
            Mistake::PlusOne,
            Mistake::Fixed(1),
            Mistake::Fixed(2),
            Mistake::Fixed(4),
            Mistake::Narrow,
            Mistake::Compact,
            Mistake::Null,
            Mistake::Reversed,
            Mistake::Off(-1),
            Mistake::Off(1),
            Mistake::Off(-2),
            Mistake::Off(2),
            Mistake::Off(-3),
            Mistake::Off(3),
            Mistake::Off(-4),
            Mistake::Off(4),
            Mistake::Width(1),
            Mistake::Width(2),
            Mistake::Width(4),
            Mistake::Width(8),
            Mistake::PresenceMissing,
            Mistake::FieldMissing,
            Mistake::Extra(1),
            Mistake::Extra(2),
            Mistake::Extra(4),
            Mistake::Extra(8),
            Mistake::UuidAsText,
            Mistake::LengthMissing,
            Mistake::ExtraBeforeBatch,
            Mistake::Swapped,
            Mistake::ExtraNul,
            Mistake::NulTerminated,
        ];
        // Reversing a plain integer does not move later fields, so it cannot explain a failure.
        let has_no_effect = move |mistake: Mistake| {
            mistake == Mistake::Reversed
                && matches!(site, Site::Field(field) if field.int_size().is_some())
        };
        ALL.into_iter()
            .filter(move |&mistake| mistake.can_occur_at(site) && !has_no_effect(mistake))
    }

    /// Whether the mistake can occur at `site`.
    pub(in crate::protocol::decode) fn can_occur_at(self, site: Site) -> bool {
        let field = match site {
            Site::End(plan) => {
                return match self {
                    Mistake::TagsMissing | Mistake::TagCount => plan.flexible,
                    Mistake::TagsExtra => true,
                    _ => false,
                };
            }
            Site::Field(field) => field,
        };
        let fixed_width = field.fixed_length();
        let is_client_id = field.node.section == Section::Header;
        match self {
            Mistake::TagsMissing | Mistake::TagsExtra | Mistake::TagCount => false,
            Mistake::TagSize => field.node.section == Section::TaggedFields,
            Mistake::PlusOne | Mistake::Off(_) | Mistake::Byte { .. } => fixed_width.is_some(),
            Mistake::Null => fixed_width.is_some() && !field.nullable,
            // Width 0 stands for the field's non-compact width.
            Mistake::Fixed(0) => field.compact,
            Mistake::Narrow => fixed_width == Some(4),
            Mistake::Fixed(2) if fixed_width == Some(4) => false,
            // One-byte lengths have only been observed on strings.
            Mistake::Fixed(1) => fixed_width == Some(2) && !field.compact,
            Mistake::Fixed(width) => {
                fixed_width.is_some_and(|fixed_width| field.compact || width != fixed_width)
                    && (!is_client_id || width == 4)
            }
            Mistake::Compact => {
                fixed_width.is_some()
                    && !field.compact
                    && (field.field.flexible.is_none() || is_client_id)
            }
            Mistake::Reversed => match (fixed_width, field.int_size()) {
                (Some(_), _) => !field.compact,
                (None, size) => size > Some(1),
            },
            Mistake::Width(width) => match field.ty {
                TypePlan::Bool => matches!(width, 2 | 4),
                _ => field.int_size().is_some_and(|size| size != width),
            },
            Mistake::UuidAsText => matches!(field.ty, TypePlan::Uuid),
            Mistake::LengthMissing | Mistake::ExtraBeforeBatch => {
                matches!(field.ty, TypePlan::Records)
            }
            Mistake::Swapped => !is_client_id && !field.is_element(),
            Mistake::ExtraNul | Mistake::NulTerminated => matches!(field.ty, TypePlan::String),
            Mistake::PresenceMissing => field.nullable && matches!(field.ty, TypePlan::Struct(_)),
            Mistake::FieldMissing => !matches!(field.ty, TypePlan::Struct(_)),
            Mistake::Extra(_) => !matches!(field.ty, TypePlan::Struct(_)),
        }
    }

    /// The base cost. Specific mistakes are cheap; a missing field or an arbitrary length can
    /// explain almost anything and is expensive.
    pub(in crate::protocol::decode) fn cost(self) -> u32 {
        match self {
            Mistake::Null
            | Mistake::UuidAsText
            | Mistake::LengthMissing
            | Mistake::ExtraBeforeBatch => 3,
            Mistake::TagsMissing | Mistake::TagsExtra => 8,
            Mistake::PlusOne | Mistake::PresenceMissing | Mistake::TagSize => 10,
            Mistake::Fixed(_) | Mistake::Compact => 11,
            Mistake::ExtraNul => 12,
            Mistake::Off(-1 | 1) => 14,
            Mistake::Reversed | Mistake::NulTerminated => 16,
            Mistake::Off(_) | Mistake::Byte { .. } => 20,
            Mistake::Swapped => 22,
            Mistake::FieldMissing => 24,
            Mistake::Narrow | Mistake::TagCount => 26,
            Mistake::Width(_) => 27,
            Mistake::Extra(_) => 30,
        }
    }

    /// The site's adjustment to the cost. For example, fields added in later versions are forgotten
    /// most often, and an int64 is more often written as an int32 than as an int8.
    pub(in crate::protocol::decode) fn cost_adjustment(self, site: Site) -> i32 {
        let Site::Field(field) = site else {
            return 0;
        };
        match (self, field.int_size()) {
            // A zero after the client id is more likely a tagged-fields byte.
            (Mistake::ExtraNul, _) if field.node.section == Section::Header => 10,
            // The fixed fields of a header are rarely wrong.
            (Mistake::Width(_) | Mistake::Extra(_) | Mistake::FieldMissing, _)
                if field.node.section == Section::Header =>
            {
                10
            }
            (Mistake::Fixed(1), _) if field.node.section != Section::Header => 14,
            (Mistake::FieldMissing, _) if field.is_element() => 6,
            (Mistake::FieldMissing, _) if field.field.versions.min > 0 => -5,
            (Mistake::Width(4), Some(8)) => -2,
            (Mistake::Width(2 | 4 | 8), Some(2 | 4)) => 0,
            // A wide bool is strong evidence, because only 0 and 1 are accepted.
            (Mistake::Width(_), None) => -5,
            (Mistake::Width(_), _) => 6,
            _ => 0,
        }
    }

    /// Whether the mistake is specific enough to be tried in combination with others.
    pub(in crate::protocol::decode) fn combines(self) -> bool {
        self.cost() <= Mistake::Off(1).cost()
    }
}

impl Class {
    pub(in crate::protocol::decode) fn includes(self, site: Site) -> bool {
        match (self, site) {
            (Class::Anything, _) => true,
            (_, Site::End(_)) => false,
            (class, Site::Field(field)) => match field.ty {
                TypePlan::String => class == Class::Strings,
                TypePlan::Array(_) => class == Class::Arrays,
                TypePlan::Bytes | TypePlan::Records => class == Class::Bytes,
                _ => false,
            },
        }
    }
}

impl FieldPlan {
    /// The width of the non-compact length prefix; `None` for types without one.
    pub(in crate::protocol::decode) fn fixed_length(&self) -> Option<usize> {
        match self.ty {
            TypePlan::String => Some(2),
            TypePlan::Bytes | TypePlan::Records | TypePlan::Array(_) => Some(4),
            _ => None,
        }
    }

    /// Whether this is an array element, whose node is named after its type.
    pub(in crate::protocol::decode) fn is_element(&self) -> bool {
        self.node.name != self.field.name
    }

    /// The width of an integer field; `None` for other types.
    pub(in crate::protocol::decode) fn int_size(&self) -> Option<usize> {
        match self.ty {
            TypePlan::Int8 => Some(1),
            TypePlan::Int16 | TypePlan::Uint16 => Some(2),
            TypePlan::Int32 | TypePlan::Uint32 => Some(4),
            TypePlan::Int64 => Some(8),
            _ => None,
        }
    }
}
