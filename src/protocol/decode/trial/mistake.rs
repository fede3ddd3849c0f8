//! The encoding mistakes that Kafka implementations make, and where each can occur.

use super::scope::Site;
use crate::protocol::event::Section;
use crate::protocol::schema::{FieldPlan, OtherField, StructPlan, TypePlan, Versions};

/// One way in which an encoder can deviate from the schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::protocol::decode) enum Mistake {
    /// Compact lengths and tagged fields in a version that is not flexible.
    Flexible,
    /// Fixed-width lengths and no tagged fields in a flexible version.
    NonFlexible,
    /// A struct of a flexible version ends without its tagged fields.
    TagsMissing,
    /// Only the last element of an array ends with its tagged fields.
    TagsAfterLoop,
    /// A struct ends with a zero byte although it has no tagged fields, or has already written
    /// them.
    TagsExtra,
    /// A struct has a non-zero tagged-field count, but no tagged fields.
    TagCount,
    /// A tagged-field count of zero has this fixed width.
    TagCountWidth(usize),
    /// A tagged field's content does not match its declared size.
    TagSize,
    /// A tagged field has no size between its tag and its content.
    TagSizeMissing,
    /// A compact length omits the +1, or a fixed-width length includes it.
    PlusOne,
    /// A length has this fixed width instead of the encoding that the version uses. 0 stands for
    /// the field's width in non-flexible versions.
    Fixed(usize),
    /// A length is compact instead of an int16 or int32.
    Compact,
    /// A compact length is a zigzag varint, as in a record.
    Zigzag,
    /// The length of a string counts these units instead of UTF-8 bytes.
    Characters(TextUnit),
    /// Null where it is not allowed.
    Null,
    /// A null struct is 0 instead of -1, or a compact null is -1 or padded.
    NullMarker,
    /// A length or count is off by this amount.
    Off(i64),
    /// Byte `idx` of a length or count should have been `correct`, which can change the width of a
    /// varint.
    Byte { idx: usize, correct: u8 },
    /// A field has no length or count.
    LengthMissing(ContentEnd),
    /// An integer has this width instead of that of its type.
    Width(usize),
    /// An integer is little-endian.
    Reversed,
    /// A UUID is written as 36 characters of text.
    UuidAsText,
    /// A string is followed by a NUL that its length does not include.
    ExtraNul,
    /// A string is NUL-terminated instead of length-prefixed.
    NulTerminated,
    /// The presence byte of a nullable struct is missing.
    PresenceMissing,
    /// A field is missing.
    FieldMissing,
    /// A field that only some versions have is missing.
    VersionFieldMissing,
    /// The message ends before this field and all later ones.
    RestMissing,
    /// A field of another version is present, or a tagged field is among the untagged ones.
    Added(&'static OtherField),
    /// This many unexpected bytes precede a field or the end of a struct.
    Extra(usize),
    /// Unexpected bytes lie between a record batch and its length prefix.
    ExtraBeforeBatch,
    /// A field is written after this many of the later ones.
    Late(usize),
    /// A field is preceded by the one that belongs this many places after it.
    Early(usize),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::protocol::decode) enum TextUnit {
    CodePoints,
    /// What `length` counts in Java, JavaScript and C#.
    Utf16,
}

/// Where a field without a length ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::protocol::decode) enum ContentEnd {
    /// After the readable text of a string, or the whole entries of records.
    Evident,
    /// After this many elements.
    After(usize),
    /// This many bytes before the end of the message.
    Before(usize),
}

/// How easily a mistake fits by chance, which decides what the search combines it with.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::protocol::decode) enum Specificity {
    /// Combines with any other mistake.
    Specific,
    /// Combines with specific mistakes only.
    Unspecific,
    /// Adjusts the bytes until they fit, so it is tried alone and proves nothing about a part.
    Arbitrary,
}

/// The mistakes that need no parameter from the message.
pub(in crate::protocol::decode) const GENERAL: &[Mistake] = &[
    Mistake::Flexible,
    Mistake::NonFlexible,
    Mistake::TagsMissing,
    Mistake::TagsAfterLoop,
    Mistake::TagsExtra,
    Mistake::TagCount,
    Mistake::TagCountWidth(2),
    Mistake::TagCountWidth(4),
    Mistake::TagSize,
    Mistake::TagSizeMissing,
    Mistake::PlusOne,
    Mistake::Fixed(0),
    Mistake::Fixed(1),
    Mistake::Fixed(2),
    Mistake::Fixed(4),
    Mistake::Fixed(8),
    Mistake::Compact,
    Mistake::Zigzag,
    Mistake::Characters(TextUnit::CodePoints),
    Mistake::Characters(TextUnit::Utf16),
    Mistake::Null,
    Mistake::NullMarker,
    Mistake::Off(-1),
    Mistake::Off(1),
    Mistake::Off(-2),
    Mistake::Off(2),
    Mistake::Off(-3),
    Mistake::Off(3),
    Mistake::Off(-4),
    Mistake::Off(4),
    Mistake::LengthMissing(ContentEnd::Evident),
    Mistake::LengthMissing(ContentEnd::After(1)),
    Mistake::LengthMissing(ContentEnd::After(2)),
    Mistake::LengthMissing(ContentEnd::After(3)),
    Mistake::Width(1),
    Mistake::Width(2),
    Mistake::Width(4),
    Mistake::Width(8),
    Mistake::Reversed,
    Mistake::UuidAsText,
    Mistake::ExtraNul,
    Mistake::NulTerminated,
    Mistake::PresenceMissing,
    Mistake::FieldMissing,
    Mistake::Extra(1),
    Mistake::Extra(2),
    Mistake::Extra(4),
    Mistake::Extra(8),
    Mistake::ExtraBeforeBatch,
];

impl Mistake {
    /// The mistakes that can occur at `site`, whatever surrounds it.
    pub(in crate::protocol::decode) fn at(site: Site) -> impl Iterator<Item = Mistake> {
        GENERAL.iter().copied().filter(move |mistake| mistake.can_occur_at(site))
    }

    pub(in crate::protocol::decode) fn can_occur_at(self, site: Site) -> bool {
        match site {
            Site::Field(field) => self.can_occur_in(field),
            Site::End(plan) => self.can_occur_after(plan),
        }
    }

    /// The mistake that this one amounts to at `site`.
    pub(super) fn applied_at(self, site: Site) -> Mistake {
        match (self, site) {
            (Mistake::Flexible, Site::Field(_)) => Mistake::Compact,
            (Mistake::Flexible, Site::End(_)) => Mistake::TagsExtra,
            (Mistake::NonFlexible, Site::Field(_)) => Mistake::Fixed(0),
            (Mistake::NonFlexible, Site::End(_)) => Mistake::TagsMissing,
            (mistake, _) => mistake,
        }
    }

    fn can_occur_after(self, plan: &StructPlan) -> bool {
        match self {
            Mistake::NonFlexible
            | Mistake::TagsMissing
            | Mistake::TagsAfterLoop
            | Mistake::TagCount
            | Mistake::TagCountWidth(_) => plan.flexible,
            Mistake::Flexible => !plan.flexible,
            Mistake::TagsExtra | Mistake::Extra(_) => true,
            _ => false,
        }
    }

    fn can_occur_in(self, field: &FieldPlan) -> bool {
        let fixed_width = field.fixed_length();
        let is_in_header = field.node.section == Section::Header;
        let is_struct = matches!(field.ty, TypePlan::Struct(_));
        let is_member = !field.is_element() && !field.is_tagged();
        match self {
            Mistake::TagsMissing
            | Mistake::TagsAfterLoop
            | Mistake::TagsExtra
            | Mistake::TagCount
            | Mistake::TagCountWidth(_) => false,
            // It is not a mistake in the field that follows it.
            Mistake::Added(_) => false,
            Mistake::TagSize | Mistake::TagSizeMissing => field.is_tagged(),
            Mistake::PlusOne | Mistake::Off(_) | Mistake::Byte { .. } => fixed_width.is_some(),
            Mistake::Null => fixed_width.is_some() && !field.nullable,
            Mistake::NullMarker => field.nullable && (field.compact != is_struct),
            Mistake::NonFlexible | Mistake::Fixed(0) | Mistake::Zigzag => {
                fixed_width.is_some() && field.compact
            }
            Mistake::Fixed(1) => fixed_width.is_some() && !field.compact,
            Mistake::Fixed(width) => fixed_width.is_some_and(|fixed_width| width != fixed_width),
            Mistake::Flexible | Mistake::Compact => {
                fixed_width.is_some()
                    && !field.compact
                    && (field.field.flexible.is_none() || is_in_header)
            }
            Mistake::LengthMissing(end) => match field.ty {
                TypePlan::String | TypePlan::Records => end == ContentEnd::Evident,
                TypePlan::Bytes => matches!(end, ContentEnd::Before(_)),
                TypePlan::Array(_) => end != ContentEnd::Evident,
                _ => false,
            },
            Mistake::Reversed => match (fixed_width, field.int_size()) {
                (Some(_), _) => !field.compact,
                (None, size) => size > Some(1),
            },
            Mistake::Width(width) => match field.ty {
                TypePlan::Bool => matches!(width, 2 | 4),
                _ => field.int_size().is_some_and(|size| size != width),
            },
            Mistake::UuidAsText => matches!(field.ty, TypePlan::Uuid),
            Mistake::ExtraBeforeBatch => matches!(field.ty, TypePlan::Records),
            Mistake::Characters(_) | Mistake::ExtraNul | Mistake::NulTerminated => {
                matches!(field.ty, TypePlan::String)
            }
            Mistake::PresenceMissing => field.nullable && is_struct,
            Mistake::FieldMissing => !field.is_tagged() && (!is_struct || field.nullable),
            Mistake::VersionFieldMissing => {
                let Versions { min, max } = field.field.versions;
                is_member && !is_in_header && (min > 0 || max < i16::MAX)
            }
            Mistake::Extra(_) => !field.is_tagged() && !is_struct,
            Mistake::RestMissing | Mistake::Late(_) | Mistake::Early(_) => {
                is_member && !is_in_header
            }
        }
    }

    pub(in crate::protocol::decode) fn specificity(self) -> Specificity {
        match self {
            Mistake::Flexible
            | Mistake::NonFlexible
            | Mistake::TagsMissing
            | Mistake::TagsAfterLoop
            | Mistake::TagsExtra
            | Mistake::TagSize
            | Mistake::TagSizeMissing
            | Mistake::PlusOne
            | Mistake::Fixed(0)
            | Mistake::Compact
            | Mistake::Characters(_)
            | Mistake::Null
            | Mistake::NullMarker
            | Mistake::UuidAsText
            | Mistake::ExtraNul
            | Mistake::PresenceMissing
            | Mistake::VersionFieldMissing
            | Mistake::Added(_)
            | Mistake::ExtraBeforeBatch => Specificity::Specific,
            Mistake::TagCount
            | Mistake::TagCountWidth(_)
            | Mistake::Fixed(_)
            | Mistake::Zigzag
            | Mistake::Off(-1 | 1)
            | Mistake::LengthMissing(ContentEnd::Evident | ContentEnd::After(_))
            | Mistake::Width(_)
            | Mistake::NulTerminated
            | Mistake::FieldMissing
            | Mistake::Extra(1 | 2 | 4 | 8)
            | Mistake::Late(_)
            | Mistake::Early(_) => Specificity::Unspecific,
            Mistake::Off(_)
            | Mistake::Byte { .. }
            | Mistake::LengthMissing(ContentEnd::Before(_))
            | Mistake::Reversed
            | Mistake::RestMissing
            | Mistake::Extra(_) => Specificity::Arbitrary,
        }
    }

    /// Whether the mistake is about which fields a struct has, rather than how a type is encoded.
    pub(in crate::protocol::decode) fn concerns_layout(self) -> bool {
        matches!(
            self,
            Mistake::FieldMissing
                | Mistake::VersionFieldMissing
                | Mistake::RestMissing
                | Mistake::Added(_)
                | Mistake::Extra(_)
                | Mistake::Late(_)
                | Mistake::Early(_)
        )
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
        !std::ptr::eq(self.node.name, self.field.name.as_str())
    }

    /// Whether this is a tagged field itself, rather than a part of one.
    fn is_tagged(&self) -> bool {
        self.node.section == Section::TaggedFields
            && self.field.tagged.is_some()
            && !self.is_element()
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
