//! The static types of filter variables and body paths.
//!
//! Body fields come from the definitions of all messages: a name is valid if any version of any
//! message has a field of that name at that position.

use super::computed::COMPUTED_FIELDS;
use crate::analysis::model::{
    ExchangeField as F, FieldType, PROBLEM_MEMBERS, Presence, RecordField, RecordType,
};
use crate::protocol::schema::{ApiKey, Catalogue, Definition, Direction, Field, Rename, Type};
use crate::source::session::Entity;

/// The type of a value, as far as it is known before reading input. Every value is nullable.
#[derive(Clone, Debug)]
pub(crate) enum Ty {
    /// A type that is not known until the filter is evaluated.
    Any,
    Null,
    Bool,
    Int,
    Double,
    Text,
    Bytes,
    Time,
    Duration,
    List(Box<Ty>),
    /// An object with a fixed set of members.
    Object(Object),
    /// The body of any message in these directions.
    Bodies(&'static [Direction]),
    /// Any one of these schema structs.
    Structs(Vec<Struct>),
}

/// The fields of a message or of a struct in it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Struct {
    definition: &'static Definition,
    fields: &'static [Field],
}

impl Struct {
    /// The other name of a renamed field. Only top-level fields have one.
    fn alias(&self, field: &Field) -> Option<&'static str> {
        let is_body = std::ptr::eq(self.fields, self.definition.fields.as_slice());
        Rename::of(&self.definition.name)
            .find_map(|rename| rename.alias(&field.name))
            .filter(|_| is_body)
    }
}

/// Objects whose members do not come from definitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Object {
    Message(Direction),
    /// A nested object of an exchange, such as `tls`.
    Group(&'static [F]),
    Problem,
    Embedded,
    Batch,
    Record,
    Header,
}

/// The names of all filter variables, followed by the dotted names of nested fields.
pub fn filter_names() -> impl Iterator<Item = &'static str> {
    let inside = F::ALL.iter().filter(|field| field.presence() == Presence::Inside);
    let variables = variables().into_iter().map(|(name, _)| name);
    variables.chain(inside.map(|field| field.name()))
}

/// All filter variables with their types: the top-level exchange fields except the constant `type`,
/// plus the computed fields, `error`, `routine`, `uneventful`, `body` and `embedded`.
pub(super) fn variables() -> Vec<(&'static str, Ty)> {
    let fields = F::ALL.iter().copied();
    let fields = fields.filter(|&field| field.presence() != Presence::Inside && field != F::Type);
    let fields = fields.map(|field| (field.name(), Ty::of(field.ty())));
    let computed = COMPUTED_FIELDS.iter().map(|field| match Entity::named(field.name) {
        // An exchange can name several groups or transactional ids, but a condition sees one string
        // at a time.
        Some(_) => (field.name, Ty::Text),
        None => (field.name, Ty::of(field.ty)),
    });
    fields
        .chain(computed)
        .chain([
            ("error", Ty::Text),
            ("routine", Ty::Bool),
            ("uneventful", Ty::Bool),
            ("body", Ty::Bodies(&[Direction::Request, Direction::Response])),
            ("embedded", list(Ty::Object(Object::Embedded))),
        ])
        .collect()
}

/// The undocumented variable by which the TUI hides exchanges: their [`Interest`] as a number,
/// corrected by the findings as soon as those are known.
///
/// [`Interest`]: crate::analysis::trouble::Interest
pub(crate) const INTEREST: &str = "_interest";

/// The variable that maps a record's header keys to their values.
pub(super) const HEADER_MAP: &str = "header";

/// All variables of record filters with their types.
pub(super) fn record_variables() -> Vec<(&'static str, Ty)> {
    let ty = |field: RecordField| match field.ty() {
        RecordType::Bool => Ty::Bool,
        RecordType::Int => Ty::Int,
        RecordType::Time => Ty::Time,
        RecordType::Text | RecordType::Bytes => Ty::Text,
        RecordType::Marks => list(Ty::Text),
        RecordType::Headers => list(Ty::Object(Object::Header)),
        RecordType::Json => Ty::Any,
    };
    let fields = RecordField::ALL.iter().copied();
    let fields = fields.filter(|&field| field != RecordField::Type);
    let fields = fields.map(|field| (field.name(), ty(field)));
    fields.chain([(HEADER_MAP, Ty::Any)]).collect()
}

fn list(element: Ty) -> Ty {
    Ty::List(Box::new(element))
}

/// The integer members of record batches and legacy messages.
const BATCH_INTEGERS: [&str; 17] = [
    "base_offset",
    "batch_length",
    "partition_leader_epoch",
    "magic",
    "crc",
    "computed_crc",
    "attributes",
    "last_offset_delta",
    "base_timestamp",
    "max_timestamp",
    "producer_id",
    "producer_epoch",
    "base_sequence",
    "records_count",
    "offset",
    "message_size",
    "timestamp",
];

impl Object {
    fn members(self) -> Vec<(&'static str, Ty)> {
        let mut members = match self {
            Object::Message(direction) => {
                let mut members = members_of(FieldType::message_members(direction));
                let bodies = Ty::Bodies(match direction {
                    Direction::Request => &[Direction::Request],
                    Direction::Response => &[Direction::Response],
                });
                members.push(("body", bodies));
                members.push(("embedded", list(Ty::Object(Object::Embedded))));
                members
            }
            Object::Group(members) => members_of(members),
            Object::Problem => {
                let members = PROBLEM_MEMBERS.map(|(name, ty)| (name, Ty::of(ty)));
                members.into_iter().chain([("confidence", Ty::Text)]).collect()
            }
            Object::Embedded => vec![
                ("path", Ty::Text),
                ("as", Ty::Text),
                ("version", Ty::Int),
                ("schema_id", Ty::Int),
                ("schema_guid", Ty::Text),
                ("guess", Ty::Bool),
                ("error", Ty::Text),
                ("value", Ty::Any),
            ],
            Object::Batch => {
                let numbers = BATCH_INTEGERS.iter().map(|&name| (name, Ty::Int));
                let records = [("records", list(Ty::Object(Object::Record)))];
                numbers.chain(records).collect()
            }
            Object::Record => vec![
                ("offset", Ty::Int),
                ("timestamp", Ty::Int),
                ("timestamp_delta", Ty::Int),
                ("key", Ty::Text),
                ("value", Ty::Text),
                ("control", Ty::Text),
                ("attributes", Ty::Int),
                ("headers", list(Ty::Object(Object::Header))),
                ("headers_count", Ty::Int),
            ],
            Object::Header => vec![("key", Ty::Text), ("value", Ty::Text)],
        };
        if matches!(self, Object::Batch | Object::Record) {
            members.push(("_undecoded", Ty::Text));
        }
        members
    }
}

fn members_of(fields: &[F]) -> Vec<(&'static str, Ty)> {
    let members = fields.iter();
    members.map(|field| (field.part(), Ty::of(field.ty()))).collect()
}

impl Ty {
    /// The type of an exchange field.
    fn of(ty: FieldType) -> Ty {
        match ty {
            FieldType::Bool => Ty::Bool,
            FieldType::Int | FieldType::Millis => Ty::Int,
            FieldType::Span => Ty::Double,
            FieldType::Time => Ty::Time,
            FieldType::Text => Ty::Text,
            FieldType::Texts => list(Ty::Text),
            FieldType::Message(direction) => Ty::Object(Object::Message(direction)),
            FieldType::Group(members) => Ty::Object(Object::Group(members)),
            FieldType::Problems => list(Ty::Object(Object::Problem)),
        }
    }

    /// The type of member `name`. On failure, returns the names of the members that do exist.
    pub(super) fn select(&self, name: &str) -> Result<Ty, Vec<&'static str>> {
        match self {
            Ty::Any => Ok(Ty::Any),
            Ty::Object(object) => {
                let members = object.members();
                let found = members.iter().find(|(known, _)| *known == name);
                found
                    .map(|(_, ty)| ty.clone())
                    .ok_or_else(|| members.iter().map(|&(known, _)| known).collect())
            }
            Ty::Bodies(directions) => select_field(&bodies(directions), name),
            Ty::Structs(structs) => select_field(structs, name),
            _ => Err(Vec::new()),
        }
    }

    /// Narrows a body or struct type to the messages of one API. Returns `None` for other types, or
    /// if nothing remains.
    pub(super) fn of_api(&self, api: ApiKey) -> Option<Ty> {
        let mut structs = match self {
            Ty::Bodies(directions) => bodies(directions),
            Ty::Structs(structs) => structs.clone(),
            _ => return None,
        };
        structs.retain(|of| of.definition.api_key == Some(api.0));
        (!structs.is_empty()).then_some(Ty::Structs(structs))
    }

    /// The element type, or `None` if the type is not iterable.
    pub(super) fn element(&self) -> Option<Ty> {
        match self {
            Ty::Any => Some(Ty::Any),
            Ty::List(element) => Some((**element).clone()),
            // Iterating over an object yields its member names.
            Ty::Structs(_) => Some(Ty::Text),
            _ => None,
        }
    }

    /// The type of a value that has either of two types.
    pub(super) fn or(self, other: Ty) -> Ty {
        match (self, other) {
            (Ty::Null, ty) | (ty, Ty::Null) => ty,
            (Ty::Int, Ty::Int) => Ty::Int,
            (Ty::Int | Ty::Double, Ty::Int | Ty::Double) => Ty::Double,
            (Ty::List(a), Ty::List(b)) => Ty::List(Box::new(a.or(*b))),
            (Ty::Structs(mut a), Ty::Structs(b)) => {
                a.extend(b);
                Ty::Structs(a)
            }
            (a, b) if a.description() == b.description() => a,
            _ => Ty::Any,
        }
    }

    /// Whether values of the two types can be compared.
    pub(super) fn is_comparable_with(&self, other: &Ty) -> bool {
        match (self, other) {
            (Ty::Any | Ty::Null, _) | (_, Ty::Any | Ty::Null) => true,
            (Ty::Int | Ty::Double, Ty::Int | Ty::Double) => true,
            _ => self.description() == other.description(),
        }
    }

    /// Describes the type, for error messages.
    pub(super) fn description(&self) -> &'static str {
        match self {
            Ty::Any => "a value",
            Ty::Null => "null",
            Ty::Bool => "a boolean",
            Ty::Int => "an integer",
            Ty::Double => "a number",
            Ty::Text => "a string",
            Ty::Bytes => "bytes",
            Ty::Time => "a timestamp",
            Ty::Duration => "a duration",
            Ty::List(_) => "a list",
            Ty::Object(_) | Ty::Bodies(_) | Ty::Structs(_) => "an object",
        }
    }
}

/// The bodies of all messages in these directions.
fn bodies(directions: &[Direction]) -> Vec<Struct> {
    let catalogue = Catalogue::current();
    ApiKey::all()
        .flat_map(|api| directions.iter().map(move |&direction| (api, direction)))
        .filter_map(|(api, direction)| catalogue.api(api, direction))
        .map(|definition| Struct { definition, fields: &definition.fields })
        .collect()
}

fn select_field(structs: &[Struct], name: &str) -> Result<Ty, Vec<&'static str>> {
    match name {
        "_unknown" => return Ok(Ty::Any),
        "_undecoded" => return Ok(Ty::Text),
        _ => {}
    }
    let fields = structs.iter().flat_map(|known| {
        let fields = known.fields.iter();
        fields.map(move |field| (known, field))
    });
    fields
        .clone()
        .filter(|(known, field)| field.name == name || known.alias(field) == Some(name))
        .map(|(known, field)| json_type(known.definition, &field.ty))
        .reduce(Ty::or)
        .ok_or_else(|| fields.map(|(_, field)| field.name.as_str()).collect())
}

/// The type that a schema type has in JSON.
fn json_type(definition: &'static Definition, ty: &Type) -> Ty {
    match ty {
        Type::Bool => Ty::Bool,
        Type::Int8 | Type::Int16 | Type::Uint16 | Type::Int32 | Type::Uint32 | Type::Int64 => {
            Ty::Int
        }
        Type::Float64 => Ty::Double,
        Type::Uuid | Type::String | Type::Bytes => Ty::Text,
        Type::Records => list(Ty::Object(Object::Batch)),
        Type::Struct(name) => Ty::Structs(vec![Struct {
            definition,
            fields: definition.struct_fields(name).unwrap_or_default(),
        }]),
        Type::Array(element) => list(json_type(definition, element)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_fields_in_any_message() {
        let body = Ty::Bodies(&[Direction::Request, Direction::Response]);
        let topics = body.select("Topics").unwrap();
        let topic = topics.element().unwrap();
        assert_eq!(topic.select("Name").unwrap().description(), "a string");
        let names = topic.select("Nmae").unwrap_err();
        assert!(names.contains(&"Name") && names.contains(&"Partitions"));
        assert!(body.select("TimeoutMs").is_ok());
        let response = Ty::Bodies(&[Direction::Response]);
        assert!(response.select("TimeoutMs").is_err());
    }
}
