//! Compiles an Avro schema into a table of types that refer to each other by index.

use std::collections::HashMap;

use apache_avro::schema::{FixedSchema, InnerDecimalSchema, Name, Schema, UuidSchema};
use serde_json::Value as Json;

use crate::value_format::field::TimeUnit;

#[derive(Debug, Default)]
pub(in crate::value_format) struct AvroSchema {
    types: Vec<Type>,
    /// The index of each named type, by full name.
    names: HashMap<String, usize>,
    root: usize,
}

#[derive(Debug)]
pub(super) struct Type {
    /// The name of a named or logical type, or else of the primitive.
    pub name: String,
    pub kind: Kind,
}

/// A size of `None` means that a length precedes the bytes.
#[derive(Debug)]
pub(super) enum Kind {
    /// A name whose definition has not been compiled.
    Undefined,
    Null,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    String,
    Bytes {
        size: Option<usize>,
    },
    Decimal {
        size: Option<usize>,
        scale: usize,
    },
    BigDecimal,
    Uuid {
        size: Option<usize>,
    },
    Time(TimeUnit),
    Duration,
    Enum(Vec<String>),
    Array(usize),
    Map(usize),
    Union(Vec<usize>),
    Record(Vec<(String, usize)>),
}

impl AvroSchema {
    /// Compiles `text`, which may use the types that `references` define.
    pub(in crate::value_format) fn compile(
        text: &str,
        references: &[&str],
    ) -> Result<AvroSchema, String> {
        let references = references.iter().map(|text| without_defaults(text));
        let references = references.collect::<Result<Vec<_>, _>>()?;
        let (root, references) = Schema::parse_str_with_list(&without_defaults(text)?, references)
            .map_err(|error| error.to_string())?;
        let mut plan = AvroSchema::default();
        for schema in &references {
            plan.add(schema);
        }
        plan.root = plan.add(&root);
        let mut types = plan.types.iter();
        match types.find(|ty| matches!(ty.kind, Kind::Undefined)) {
            Some(ty) => Err(format!("type {} is not defined", ty.name)),
            None => Ok(plan),
        }
    }

    /// Makes the type with this full or simple name the type of the data.
    pub(in crate::value_format) fn select(&mut self, name: &str) -> Result<(), String> {
        let simple = || self.types.iter().position(|ty| ty.name == name);
        let idx = self.names.get(name).copied().or_else(simple);
        self.root = idx.ok_or_else(|| format!("it defines no type {name}"))?;
        Ok(())
    }

    pub(super) fn root(&self) -> usize {
        self.root
    }

    pub(super) fn get(&self, idx: usize) -> Option<&Type> {
        self.types.get(idx)
    }

    fn add(&mut self, schema: &Schema) -> usize {
        use TimeUnit::{Days, Local, SinceEpoch, SinceMidnight};
        const MILLI: i64 = 1_000_000;
        const MICRO: i64 = 1000;
        let (name, kind) = match schema {
            Schema::Null => ("null", Kind::Null),
            Schema::Boolean => ("boolean", Kind::Boolean),
            Schema::Int => ("int", Kind::Int),
            Schema::Long => ("long", Kind::Long),
            Schema::Float => ("float", Kind::Float),
            Schema::Double => ("double", Kind::Double),
            Schema::Bytes => ("bytes", Kind::Bytes { size: None }),
            Schema::String => ("string", Kind::String),
            Schema::Array(array) => ("array", Kind::Array(self.add(&array.items))),
            Schema::Map(map) => ("map", Kind::Map(self.add(&map.types))),
            Schema::Union(union) => {
                let branches = union.variants().iter().map(|branch| self.add(branch));
                ("union", Kind::Union(branches.collect()))
            }
            Schema::Record(record) => {
                let fields = record.fields.iter();
                let fields = fields.map(|field| (field.name.clone(), self.add(&field.schema)));
                let kind = Kind::Record(fields.collect());
                return self.define(&record.name, record.name.name(), kind);
            }
            Schema::Enum(schema) => {
                let kind = Kind::Enum(schema.symbols.clone());
                return self.define(&schema.name, schema.name.name(), kind);
            }
            Schema::Fixed(FixedSchema { name, size, .. }) => {
                return self.define(name, name.name(), Kind::Bytes { size: Some(*size) });
            }
            Schema::Decimal(decimal) => {
                let scale = decimal.scale;
                let kind = |size| Kind::Decimal { size, scale };
                match &decimal.inner {
                    InnerDecimalSchema::Bytes => ("decimal", kind(None)),
                    InnerDecimalSchema::Fixed(fixed) => {
                        return self.define(&fixed.name, "decimal", kind(Some(fixed.size)));
                    }
                }
            }
            Schema::BigDecimal => ("big-decimal", Kind::BigDecimal),
            Schema::Uuid(UuidSchema::String) => ("uuid", Kind::String),
            Schema::Uuid(UuidSchema::Bytes) => ("uuid", Kind::Uuid { size: None }),
            Schema::Uuid(UuidSchema::Fixed(FixedSchema { name, size, .. })) => {
                return self.define(name, "uuid", Kind::Uuid { size: Some(*size) });
            }
            Schema::Date => ("date", Kind::Time(Days)),
            Schema::TimeMillis => ("time-millis", Kind::Time(SinceMidnight(MILLI))),
            Schema::TimeMicros => ("time-micros", Kind::Time(SinceMidnight(MICRO))),
            Schema::TimestampMillis => ("timestamp-millis", Kind::Time(SinceEpoch(MILLI))),
            Schema::TimestampMicros => ("timestamp-micros", Kind::Time(SinceEpoch(MICRO))),
            Schema::TimestampNanos => ("timestamp-nanos", Kind::Time(SinceEpoch(1))),
            Schema::LocalTimestampMillis => ("local-timestamp-millis", Kind::Time(Local(MILLI))),
            Schema::LocalTimestampMicros => ("local-timestamp-micros", Kind::Time(Local(MICRO))),
            Schema::LocalTimestampNanos => ("local-timestamp-nanos", Kind::Time(Local(1))),
            Schema::Duration(fixed) => return self.define(&fixed.name, "duration", Kind::Duration),
            Schema::Ref { name } => return self.declare(name),
        };
        self.push(name.to_owned(), kind)
    }

    fn define(&mut self, name: &Name, shown_as: &str, kind: Kind) -> usize {
        let idx = self.declare(name);
        if let Some(ty) = self.types.get_mut(idx) {
            let name = shown_as.to_owned();
            *ty = Type { name, kind };
        }
        idx
    }

    /// The index of a named type, which is reserved at its first mention.
    fn declare(&mut self, name: &Name) -> usize {
        let name = name.fullname(None);
        if let Some(&idx) = self.names.get(&name) {
            return idx;
        }
        let idx = self.push(name.clone(), Kind::Undefined);
        self.names.insert(name, idx);
        idx
    }

    fn push(&mut self, name: String, kind: Kind) -> usize {
        self.types.push(Type { name, kind });
        self.types.len() - 1
    }
}

/// Removes defaults, which do not affect the encoding. Registries hold schemas with invalid ones,
/// which the parser would reject.
fn without_defaults(text: &str) -> Result<String, String> {
    fn strip(json: &mut Json) {
        match json {
            Json::Array(elements) => elements.iter_mut().for_each(strip),
            Json::Object(members) => {
                members.remove("default");
                members.values_mut().for_each(strip);
            }
            _ => {}
        }
    }
    let mut json = serde_json::from_str(text).map_err(|error| format!("invalid JSON: {error}"))?;
    strip(&mut json);
    Ok(json.to_string())
}
