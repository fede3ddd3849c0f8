//! The format-independent content of a wire diagram: the header and structs of a message, with the
//! type and size of each field.
//!
//! Fields are in wire order, so the tagged ones are last. Nested structs follow their parent, and
//! `?` marks a nullable field.

use super::embedded::{self, nested_struct};
use crate::protocol::event::Section;
use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, FieldPlan, Kind, Plan, StructPlan, TypePlan,
    request_header_version, response_header_version,
};

/// A wire diagram, ready to be drawn.
#[derive(Debug, Default)]
pub struct WireDiagram {
    pub groups: Vec<WireGroup>,
    /// Notes on tagged fields and special cases, without a final full stop.
    pub remarks: Vec<String>,
}

/// The consecutive fields of one struct.
#[derive(Debug)]
pub struct WireGroup {
    /// The heading; `None` for a nested struct.
    pub title: Option<String>,
    /// The name of the struct.
    pub name: &'static str,
    /// The nesting depth.
    pub depth: usize,
    pub fields: Vec<WireField>,
}

/// One field.
#[derive(Debug)]
pub struct WireField {
    pub section: Section,
    pub name: String,
    /// The type and size, e.g. `int32 · 4B`.
    pub ty: String,
}

/// The name and type of the field that stands for the count of a struct's tagged fields.
type TagCount = (&'static str, &'static str);

/// As the documented list has it.
const LISTED_TAGS: TagCount = ("tagged", "var");
const SENT_TAGS: TagCount = ("tagged_fields", "uvarint");

impl WireDiagram {
    /// The fields of a request or response and its header, for the plain list.
    /// `None` if the version does not exist.
    pub fn of_message(
        catalogue: &'static Catalogue,
        api: ApiKey,
        direction: Direction,
        version: i16,
    ) -> Option<WireDiagram> {
        WireDiagram::message(catalogue, api, direction, version, LISTED_TAGS)
    }

    /// Like [`WireDiagram::of_message`], with the names of the tree, for drawing as boxes.
    pub(crate) fn of_message_as_sent(
        catalogue: &'static Catalogue,
        api: ApiKey,
        direction: Direction,
        version: i16,
    ) -> Option<WireDiagram> {
        WireDiagram::message(catalogue, api, direction, version, SENT_TAGS)
    }

    fn message(
        catalogue: &'static Catalogue,
        api: ApiKey,
        direction: Direction,
        version: i16,
        tags: TagCount,
    ) -> Option<WireDiagram> {
        let definition = catalogue.api(api, direction)?;
        let plan = catalogue.api_plan(api, direction, version)?;
        let header = match direction {
            Direction::Request => request_header_version(definition, version),
            Direction::Response => response_header_version(definition, version),
        };
        let mut diagram = WireDiagram::default();
        diagram.header(direction, header, tags);
        let section = match direction {
            Direction::Request => Section::Request,
            Direction::Response => Section::Response,
        };
        diagram.body(plan, section, tags);
        if plan.body.flexible && direction == Direction::Response && header == 0 {
            diagram.remarks.push(
                "the header is not flexible although the body is, so that clients can read it \
                 before they know which versions the broker supports (KIP-511)"
                    .to_owned(),
            );
        }
        Some(diagram)
    }

    /// The diagram of a standalone structure.
    pub fn of_structure(plan: &'static Plan) -> WireDiagram {
        let section = match plan.kind {
            Kind::Header => Section::Header,
            _ => Section::Response,
        };
        let mut diagram = WireDiagram::default();
        diagram.body(plan, section, SENT_TAGS);
        diagram
    }

    /// Each group with its heading, such as `Each element of Topics (FetchTopic)`.
    pub(crate) fn headed_groups(&self) -> impl Iterator<Item = (String, &WireGroup)> {
        self.groups.iter().zip(self.labels()).map(|(group, label)| {
            let label = label.map(|label| format!("{label} ({})", group.name));
            (group.title.clone().or(label).unwrap_or_else(|| group.name.to_owned()), group)
        })
    }

    /// For each group, the words that name the field it belongs to; `None` if it is not nested.
    pub(crate) fn labels(&self) -> Vec<Option<String>> {
        // The labels of the structs that are still to come, the next one last.
        let mut pending = Vec::new();
        let labels = self.groups.iter().map(|group| {
            let label = pending.pop().filter(|_| group.title.is_none());
            pending.extend(group.fields.iter().rev().filter_map(WireField::label));
            label
        });
        labels.collect()
    }

    fn header(&mut self, direction: Direction, version: i16, tags: TagCount) {
        let (name, is_flexible) = match direction {
            Direction::Request => ("Request", version >= 2),
            Direction::Response => ("Response", version >= 1),
        };
        let suffix = if is_flexible { " · flexible" } else { "" };
        let mut fields = vec![WireField::new(Section::Frame, "message_size", "int32 · 4B")];
        let mut add = |name, ty| fields.push(WireField::new(Section::Header, name, ty));
        if direction == Direction::Request {
            add("api_key", "int16 · 2B");
            add("api_version", "int16 · 2B");
        }
        add("correlation_id", "int32 · 4B");
        if direction == Direction::Request && version >= 1 {
            add("client_id?", "string");
        }
        if is_flexible {
            fields.push(WireField::tagged(tags));
        }
        self.groups.push(WireGroup {
            title: Some(format!("{name} Header{suffix}")),
            name: match direction {
                Direction::Request => "RequestHeader",
                Direction::Response => "ResponseHeader",
            },
            depth: 0,
            fields,
        });
    }

    fn body(&mut self, plan: &'static Plan, section: Section, tags: TagCount) {
        let title = format!("{} v{}", plan.name, plan.version);
        self.structure(&plan.body, section, 0, Some(title), tags);
    }

    /// Adds the fields of a struct, then its nested structs.
    fn structure(
        &mut self,
        plan: &'static StructPlan,
        section: Section,
        depth: usize,
        title: Option<String>,
        tags: TagCount,
    ) {
        let mut fields = Vec::new();
        let mut inner = Vec::new();
        for (field, tag) in plan.as_sent() {
            let section = match tag {
                Some(tag) => {
                    self.remarks.push(format!(
                        "{} of {} is a tagged field (tag {tag}), sent only if it differs from its \
                         default",
                        field.node.name, plan.name
                    ));
                    Section::TaggedFields
                }
                None => section,
            };
            let mut wire_field = WireField::of(field, section);
            self.remarks.extend(embedded::remark(field, plan.name));
            if let Some(tag) = tag {
                wire_field.ty = format!("tag {tag}: {}", wire_field.ty);
            }
            fields.push(wire_field);
            if let Some(plan) = nested_struct(field) {
                inner.push((plan, section));
            }
        }
        if plan.flexible {
            fields.insert(plan.fields.len(), WireField::tagged(tags));
        }
        self.groups.push(WireGroup { title, name: plan.name, depth, fields });
        for (plan, section) in inner {
            self.structure(plan, section, depth + 1, None, tags);
        }
    }
}

impl WireField {
    pub(super) fn of(field: &FieldPlan, section: Section) -> WireField {
        let mark = if field.nullable { "?" } else { "" };
        WireField { section, name: format!("{}{mark}", field.node.name), ty: type_label(field) }
    }

    pub(super) fn new(section: Section, name: &str, ty: &str) -> WireField {
        WireField { section, name: name.to_owned(), ty: ty.to_owned() }
    }

    /// The words that introduce the struct inside this field, if it has one.
    fn label(&self) -> Option<String> {
        let name = self.name.trim_end_matches('?');
        let ty_without_tag = self.ty.rsplit(": ").next()?;
        match ty_without_tag {
            "array" => Some(format!("Each element of {name}")),
            "struct" => Some(format!("The fields of {name}")),
            _ => None,
        }
    }

    /// The field that every flexible struct has.
    fn tagged((name, ty): TagCount) -> WireField {
        WireField::new(Section::TaggedFields, name, ty)
    }
}

/// The type of a field with its size or length encoding.
fn type_label(field: &FieldPlan) -> String {
    match &field.ty {
        TypePlan::Array(element) => match &element.ty {
            TypePlan::Struct(_) => "array".to_owned(),
            _ => format!("array of {}", type_label(element)),
        },
        TypePlan::Struct(_) => "struct".to_owned(),
        TypePlan::String | TypePlan::Bytes | TypePlan::Records => {
            let compact = if field.compact { " (compact)" } else { "" };
            format!("{}{compact}", field.ty.name())
        }
        ty => format!("{} · {}B", ty.name(), fixed_size(ty)),
    }
}

/// The size of a fixed-size type; 0 for other types.
fn fixed_size(ty: &TypePlan) -> usize {
    match ty {
        TypePlan::Bool | TypePlan::Int8 => 1,
        TypePlan::Int16 | TypePlan::Uint16 => 2,
        TypePlan::Int32 | TypePlan::Uint32 => 4,
        TypePlan::Int64 | TypePlan::Float64 => 8,
        TypePlan::Uuid => 16,
        TypePlan::String
        | TypePlan::Bytes
        | TypePlan::Records
        | TypePlan::Struct(_)
        | TypePlan::Array(_) => 0,
    }
}
