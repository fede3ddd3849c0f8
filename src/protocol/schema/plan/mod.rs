//! Plans: definitions compiled for one version, listing the fields to read in wire order.

mod contents;
mod meanings;
mod measure;
mod other_fields;
mod quantity;
mod survey;

use std::sync::OnceLock;

use super::{ApiKey, Definition, Field, Kind, Type};
use crate::protocol::event::{Node, Role, Section, Shape};
use contents::{context_field, field_content};
use meanings::meaning;

pub use contents::{ContextField, FieldContent};
pub(crate) use other_fields::{OtherField, OtherFieldKind};
pub(crate) use quantity::Quantity;
pub use survey::Surveyor;

/// One version of one message.
#[derive(Debug)]
pub struct Plan {
    /// Name of the definition.
    pub name: &'static str,
    /// What the definition describes.
    pub kind: Kind,
    /// API key, or record type.
    pub api_key: Option<i16>,
    pub version: i16,
    /// The top-level struct.
    pub body: StructPlan,
    /// The precompiled steps for [`Plan::survey`].
    steps: survey::Steps,
    definition: &'static Definition,
    /// Compiled on first use, which is for a malformed message.
    other_fields: OnceLock<Box<[OtherField]>>,
}

/// The fields of a struct in one version.
#[derive(Debug)]
pub struct StructPlan {
    pub name: &'static str,
    /// Untagged fields, in wire order.
    pub fields: Box<[FieldPlan]>,
    /// Tagged fields, by ascending tag.
    pub tagged: Box<[(u32, FieldPlan)]>,
    /// Whether the struct ends with a tagged fields section.
    pub flexible: bool,
}

impl StructPlan {
    pub(crate) fn tagged_field(&self, tag: u32) -> Option<&FieldPlan> {
        self.tagged.iter().find(|&&(known, _)| known == tag).map(|(_, field)| field)
    }

    /// All fields in wire order, each with its tag if it is tagged.
    #[cfg(feature = "application")]
    pub(crate) fn as_sent(&self) -> Vec<(&FieldPlan, Option<u32>)> {
        let mut fields = self.in_order();
        // The sort is stable, and `None` is less than any tag.
        fields.sort_by_key(|&(_, tag)| tag);
        fields
    }

    /// All fields in definition order, each with its tag if it is tagged.
    pub fn in_order(&self) -> Vec<(&FieldPlan, Option<u32>)> {
        let untagged = self.fields.iter().map(|field| (field, None));
        let tagged = self.tagged.iter().map(|(tag, field)| (field, Some(*tag)));
        let mut fields: Vec<_> = untagged.chain(tagged).collect();
        // The definition stores a struct's fields in one `Vec`, so address order is definition
        // order.
        fields.sort_by_key(|(field, _)| std::ptr::from_ref(field.field));
        fields
    }
}

/// One field in one version.
#[derive(Debug)]
pub struct FieldPlan {
    /// The node reported to sinks. For arrays and structs, the decoder completes its shape.
    pub node: Node,
    pub ty: TypePlan,
    /// Whether the length is an unsigned varint of n+1. For a nullable struct: whether its presence
    /// marker is an unsigned varint (0 is null) instead of an int8 (-1 is null).
    pub compact: bool,
    /// Whether null is legal.
    pub nullable: bool,
    /// The payload nested in the field, if any.
    pub inside: Option<FieldContent>,
    /// The context that the value provides for decoding later fields, if any.
    pub tells: Option<ContextField>,
    /// The definition that it was compiled from.
    pub field: &'static Field,
}

impl FieldPlan {
    /// The byte that Kafka writes for a null struct. A present one starts with 1.
    pub(crate) fn null_marker(&self) -> i8 {
        if self.compact { 0 } else { -1 }
    }
}

/// A field type, with the plans of its members or elements.
#[derive(Debug)]
pub enum TypePlan {
    Bool,
    Int8,
    Int16,
    Uint16,
    Int32,
    Uint32,
    Int64,
    Float64,
    Uuid,
    String,
    Bytes,
    Records,
    Struct(Box<StructPlan>),
    /// An array; the element is a field without a name of its own.
    Array(Box<FieldPlan>),
}

impl TypePlan {
    /// The type name used in definitions, or `struct` or `array`.
    pub fn name(&self) -> &'static str {
        match self {
            TypePlan::Bool => "bool",
            TypePlan::Int8 => "int8",
            TypePlan::Int16 => "int16",
            TypePlan::Uint16 => "uint16",
            TypePlan::Int32 => "int32",
            TypePlan::Uint32 => "uint32",
            TypePlan::Int64 => "int64",
            TypePlan::Float64 => "float64",
            TypePlan::Uuid => "uuid",
            TypePlan::String => "string",
            TypePlan::Bytes => "bytes",
            TypePlan::Records => "records",
            TypePlan::Struct(_) => "struct",
            TypePlan::Array(_) => "array",
        }
    }
}

impl Plan {
    /// Compiles `version` of `definition`.
    pub(super) fn compile(definition: &'static Definition, version: i16) -> Plan {
        let section = match definition.kind {
            Kind::Request => Section::Request,
            Kind::Header => Section::Header,
            _ => Section::Response,
        };
        let compiler =
            Compiler { definition, version, flexible: definition.flexible.contains(version) };
        let body = compiler.structure(&definition.name, &definition.fields, section);
        Plan {
            name: &definition.name,
            kind: definition.kind,
            api_key: definition.api_key,
            version,
            steps: survey::Steps::compile(&body),
            body,
            definition,
            other_fields: OnceLock::new(),
        }
    }

    /// The API of a request or response.
    pub fn api(&self) -> Option<ApiKey> {
        match self.kind {
            Kind::Request | Kind::Response => self.api_key.map(ApiKey),
            _ => None,
        }
    }
}

/// The record format (magic) for this message version: 0 until KIP-32 added timestamps, then 1
/// until KIP-98 added record batches with magic 2. Producers must use this format (see Kafka's
/// `ProduceRequest.validateRecords`), but fetched data can be older.
pub fn record_format(plan: &Plan) -> i8 {
    match (plan.name, plan.version) {
        ("ProduceRequest", 0..=1) | ("FetchResponse", 0..=1) => 0,
        ("ProduceRequest", 2) | ("FetchResponse", 2..=3) => 1,
        _ => 2,
    }
}

struct Compiler {
    definition: &'static Definition,
    version: i16,
    flexible: bool,
}

impl Compiler {
    fn structure(
        &self,
        name: &'static str,
        fields: &'static [Field],
        section: Section,
    ) -> StructPlan {
        let mut untagged = Vec::new();
        let mut tagged = Vec::new();
        for field in fields {
            if !field.versions.contains(self.version) {
                continue;
            }
            match field.tagged {
                Some((versions, tag)) if versions.contains(self.version) => {
                    tagged.push((tag, self.field(field, Section::TaggedFields)));
                }
                _ => untagged.push(self.field(field, section)),
            }
        }
        tagged.sort_by_key(|&(tag, _)| tag);
        StructPlan { name, fields: untagged.into(), tagged: tagged.into(), flexible: self.flexible }
    }

    fn field(&self, field: &'static Field, section: Section) -> FieldPlan {
        FieldPlan {
            node: Node {
                name: &field.name,
                index: None,
                shape: shape(&field.ty_name),
                role: role(&self.definition.name, field, &field.ty),
                meaning: meaning(&self.definition.name, field),
                section,
                about: &field.about,
            },
            ty: self.ty(field, &field.ty, section),
            compact: self.compact(field),
            nullable: field.nullable.contains(self.version),
            inside: field_content(&self.definition.name, field),
            tells: context_field(&self.definition.name, field),
            field,
        }
    }

    fn ty(&self, field: &'static Field, ty: &'static Type, section: Section) -> TypePlan {
        match ty {
            Type::Bool => TypePlan::Bool,
            Type::Int8 => TypePlan::Int8,
            Type::Int16 => TypePlan::Int16,
            Type::Uint16 => TypePlan::Uint16,
            Type::Int32 => TypePlan::Int32,
            Type::Uint32 => TypePlan::Uint32,
            Type::Int64 => TypePlan::Int64,
            Type::Float64 => TypePlan::Float64,
            Type::Uuid => TypePlan::Uuid,
            Type::String => TypePlan::String,
            Type::Bytes => TypePlan::Bytes,
            Type::Records => TypePlan::Records,
            Type::Struct(name) => {
                // The loader rejects definitions with undefined structs.
                let fields = self.definition.struct_fields(name).unwrap_or_default();
                TypePlan::Struct(Box::new(self.structure(name, fields, section)))
            }
            Type::Array(element) => {
                let name = field.ty_name.strip_prefix("[]").unwrap_or(field.ty_name.as_str());
                TypePlan::Array(Box::new(FieldPlan {
                    node: Node {
                        name,
                        index: None,
                        shape: shape(name),
                        role: role(&self.definition.name, field, element),
                        meaning: meaning(&self.definition.name, field),
                        section,
                        about: "",
                    },
                    ty: self.ty(field, element, section),
                    compact: self.compact(field),
                    nullable: false,
                    inside: None,
                    tells: None,
                    field,
                }))
            }
        }
    }

    fn compact(&self, field: &Field) -> bool {
        if matches!(field.ty, Type::Struct(_)) && field.nullable.contains(self.version) {
            // Only a struct that is itself a tagged field has a varint marker.
            return field.tagged.is_some_and(|(versions, _)| versions.contains(self.version));
        }
        match field.flexible {
            Some(versions) => versions.contains(self.version),
            None => self.flexible,
        }
    }
}

fn shape(ty: &'static str) -> Shape {
    match ty.strip_prefix("[]") {
        Some(of) => Shape::Array { of, len: None },
        None if ty.starts_with(|first: char| first.is_ascii_uppercase()) => {
            Shape::Struct { ty, present: true }
        }
        None => Shape::Leaf { ty },
    }
}

/// Fields that hold node IDs, even where a definition omits `entityType`.
const NODE_ID_FIELDS: [&str; 7] =
    ["BrokerId", "ControllerId", "Isr", "LeaderId", "NodeId", "VotedId", "VoterId"];

const HOST_FIELDS: [&str; 3] = ["Host", "HostName", "V0Host"];

const PORT_FIELDS: [&str; 2] = ["Port", "V0Port"];

/// Whether `field` is one of `names` and gives the address of the preceding node ID. In
/// EndQuorumEpoch requests the preceding node is a candidate, while the addresses are the leader's.
fn is_address(message: &str, field: &Field, names: &[&str]) -> bool {
    names.contains(&field.name.as_str()) && message != "EndQuorumEpochRequest"
}

/// Fields that hold a partition index or a list of them.
const PARTITION_FIELDS: [&str; 5] =
    ["Index", "Partition", "PartitionId", "PartitionIndex", "PartitionIndexes"];

/// Whether a field holds partition indexes. `Partitions` does so only as an array; as a scalar it
/// is a count.
fn is_partition(field: &Field) -> bool {
    let name = field.name.as_str();
    PARTITION_FIELDS.contains(&name) || name == "Partitions" && field.ty_name == "[]int32"
}

/// A field's role, from its `entityType` or otherwise from Kafka's naming conventions.
fn role(message: &str, field: &Field, ty: &Type) -> Role {
    match (ty, field.entity.as_deref()) {
        (Type::String, Some("topicName")) => Role::TopicName,
        (Type::String, Some("groupId")) => Role::GroupId,
        (Type::String, Some("transactionalId")) => Role::TransactionalId,
        (Type::Int32, Some("brokerId")) => Role::BrokerId,
        (Type::Int32, _) if NODE_ID_FIELDS.contains(&field.name.as_str()) => Role::BrokerId,
        (Type::String, _) if is_address(message, field, &HOST_FIELDS) => Role::Host,
        (Type::Int32 | Type::Uint16, _) if is_address(message, field, &PORT_FIELDS) => Role::Port,
        (Type::Int32, _) if is_partition(field) => Role::Partition,
        (Type::Int32, _) if field.name == "ThrottleTimeMs" => Role::Throttle,
        (Type::Int16, _) if field.name.ends_with("ErrorCode") => Role::ErrorCode,
        (Type::Int16, _) if field.name.ends_with("ApiKey") => Role::ApiKey,
        (Type::Uuid, _) if field.name.to_ascii_lowercase().ends_with("topicid") => Role::TopicId,
        _ => Role::Plain,
    }
}
