//! Decodes tagged fields (KIP-482): a count, then the tag, size and content of each.

use crate::protocol::event::{
    Code, FieldRef, Meaning, Node, Prefix, Role, Section, Severity, Shape, Sink, Stop, Value,
    Walker, counted, n_bytes,
};
use crate::protocol::schema::{Catalogue, FieldPlan, StructPlan};
use crate::protocol::wire::{Cursor, Span};

/// The number of tagged fields of a struct.
static IN_STRUCT: Node = count_node("number of tagged fields in this struct");

/// The number of tagged fields of a header.
static IN_HEADER: Node = count_node("number of tagged fields in the header");

const fn count_node(about: &'static str) -> Node {
    Node {
        name: "tagged_fields",
        index: None,
        shape: Shape::Leaf { ty: "uvarint" },
        role: Role::TaggedCount,
        meaning: Meaning::Plain,
        section: Section::TaggedFields,
        about,
    }
}

impl<S: Sink> Walker<'_, S> {
    /// Decodes the tagged fields at the end of the struct `owner`.
    pub(super) fn tagged_fields(
        &mut self,
        owner: &StructPlan,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        self.tagged_list(&IN_STRUCT, Some(owner), cursor)
    }

    /// Decodes the tagged fields at the end of `version` of the header `name`.
    pub(super) fn header_tags(
        &mut self,
        name: &str,
        version: i16,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let has_tags = cursor.rest().first().is_some_and(|&count| count > 0);
        let plan = if has_tags { Catalogue::current().plan(name, version) } else { None };
        self.tagged_list(&IN_HEADER, plan.map(|plan| &plan.body), cursor)
    }

    fn tagged_list(
        &mut self,
        count_node: &'static Node,
        owner: Option<&StructPlan>,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let from = cursor.at();
        let count =
            cursor.uvarint().map_err(|fault| self.fault(fault, count_node, "uvarint", cursor))?;
        let span = cursor.since(from);
        if count == 0 {
            self.value(count_node, Value::Uvarint(count), span);
            return Ok(());
        }
        let node = Node { shape: Shape::TaggedFields { count }, role: Role::Plain, ..*count_node };
        self.compound_from(&node, from, cursor, |walker, cursor| {
            let value = Value::Uvarint(count);
            walker.encoding("count", "uvarint", Role::TaggedCount, node.section, value, span);
            // A tag and a size. In a whole message, the field that does not fit reports the fault.
            let room = walker.room(cursor);
            if walker.is_truncated() && count as usize > room / 2 {
                let message = format!(
                    "struct declares {}, but the remaining data is {}",
                    counted(count, "tagged field"),
                    n_bytes(room as u64)
                );
                walker.problem(
                    Severity::Error,
                    Code::ImpossibleCount,
                    FieldRef::Here,
                    span,
                    message,
                );
                return Err(Stop);
            }
            let mut lowest = 0;
            for _ in 0..count {
                walker.tagged_field(owner, &mut lowest, cursor)?;
            }
            Ok(())
        })
    }

    fn tagged_field(
        &mut self,
        owner: Option<&StructPlan>,
        lowest: &mut u32,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let from = cursor.at();
        let mut ahead = *cursor;
        let tag = ahead
            .uvarint()
            .map_err(|fault| self.fault(fault, FieldRef::Field("tag"), "uvarint", cursor))?;
        let tag_span = ahead.since(from);
        if tag < *lowest {
            let message =
                format!("tag {tag} follows tag {}; tags must be strictly increasing", *lowest - 1);
            self.problem(
                Severity::Error,
                Code::TagOrder,
                FieldRef::Field("tag"),
                tag_span,
                message,
            );
        }
        *lowest = (*lowest).max(tag.saturating_add(1));
        let field = owner.and_then(|owner| owner.tagged_field(tag));
        let rejection =
            owner.filter(|_| field.is_none()).and_then(|owner| self.why_tag_is_invalid(owner, tag));
        let node = Node {
            name: field.map_or("unknown_tag", |field| field.node.name),
            index: None,
            shape: Shape::TaggedField { tag, known: field.is_some() },
            role: Role::Plain,
            meaning: Meaning::Plain,
            section: Section::TaggedFields,
            about: "",
        };
        self.compound(&node, cursor, |walker, cursor| {
            *cursor = ahead;
            let section = Section::TaggedFields;
            let value = Value::Uvarint(tag);
            walker.encoding("tag", "uvarint", Role::Encoding, section, value, tag_span);
            if let Some(message) = rejection {
                let place = FieldRef::Field("tag");
                walker.problem(Severity::Error, Code::Inconsistent, place, tag_span, message);
            }
            let from = cursor.at();
            let size = cursor
                .uvarint()
                .map_err(|fault| walker.fault(fault, FieldRef::Field("size"), "uvarint", cursor))?;
            let size_span = cursor.since(from);
            let value = Value::Uvarint(size);
            walker.encoding("size", "uvarint", Role::Encoding, section, value, size_span);
            let mut content = cursor.window(size as usize).map_err(|_| {
                let span = Span::new(size_span.buffer, size_span.at, cursor.end());
                let claim = format_args!("tagged field {tag} declares");
                walker.overrun(FieldRef::Field("size"), span, claim, size.into(), cursor.left())
            })?;
            walker.tagged_content(field, &mut content);
            Ok(())
        })
    }

    /// Kafka skips a tag that it does not know, but rejects one that it knows from other versions.
    #[cold]
    fn why_tag_is_invalid(&mut self, owner: &StructPlan, tag: u32) -> Option<String> {
        let (name, version) = (*self.message_mut())?;
        let other = Catalogue::current().plan(name, version)?.tag_of_other_version(owner, tag)?;
        let field = other.plan.field;
        Some(format!(
            "tag {tag} is {} (versions {}), which Kafka rejects in version {version}",
            field.name, field.versions
        ))
    }

    /// Decodes a tagged field's content. Its size bounds it, so errors do not affect later fields.
    fn tagged_content(&mut self, field: Option<&FieldPlan>, content: &mut Cursor<'_>) {
        let Some(field) = field else {
            let from = content.at();
            let bytes = content.rest();
            content.finish();
            let node = Node {
                name: "value",
                index: None,
                shape: Shape::Leaf { ty: "bytes" },
                role: Role::Plain,
                meaning: Meaning::Plain,
                section: Section::TaggedFields,
                about: "content of a tag that this version does not define",
            };
            let value = Value::Bytes(bytes, Prefix::None);
            self.value(&node, value, content.since(from));
            return;
        };
        let start = content.at();
        if self.field(field, &field.node, content).is_ok() && content.left() > 0 {
            let span = Span::new(content.buffer(), content.at(), content.end());
            let message = format!(
                "tagged field has size {}, but its content ends after {}",
                content.end() - start,
                n_bytes((content.at() - start) as u64)
            );
            self.problem(Severity::Error, Code::TagSize, &field.node, span, message);
        }
        self.undecoded(content, Section::TaggedFields);
    }
}
