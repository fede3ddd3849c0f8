//! The envelope of Connect's `JsonConverter`, `{"schema": …, "payload": …}`, and its logical types.
//!
//! A value that does not match its schema stays as it was written.

use std::collections::HashMap;

use base64::{Engine, prelude::BASE64_STANDARD};

use super::{MICROS, MILLIS};
use crate::protocol::value_format::{
    Content, Field, avro::decimal_digits, field::TimeUnit, limits::MAX_DECIMAL_BYTES,
};

/// Decimals and formatted times, by the offset at which their field starts.
pub(crate) type LogicalValues = HashMap<usize, Content>;

const PRIMITIVES: [&str; 9] =
    ["boolean", "int8", "int16", "int32", "int64", "float", "double", "bytes", "string"];

/// The logical types that count time. Debezium's zoned types are text already.
const TIME_TYPES: [(&str, TimeUnit); 10] = [
    ("org.apache.kafka.connect.data.Date", TimeUnit::Days),
    ("org.apache.kafka.connect.data.Time", TimeUnit::SinceMidnight(MILLIS)),
    ("org.apache.kafka.connect.data.Timestamp", TimeUnit::SinceEpoch(MILLIS)),
    ("io.debezium.time.Date", TimeUnit::Days),
    ("io.debezium.time.Time", TimeUnit::SinceMidnight(MILLIS)),
    ("io.debezium.time.MicroTime", TimeUnit::SinceMidnight(MICROS)),
    ("io.debezium.time.NanoTime", TimeUnit::SinceMidnight(1)),
    ("io.debezium.time.Timestamp", TimeUnit::Local(MILLIS)),
    ("io.debezium.time.MicroTimestamp", TimeUnit::Local(MICROS)),
    ("io.debezium.time.NanoTimestamp", TimeUnit::Local(1)),
];

/// Whether `bytes` start with either member of an envelope.
pub(super) fn starts_envelope(bytes: &[u8]) -> bool {
    let members = bytes.trim_ascii_start().strip_prefix(b"{").unwrap_or_default();
    let members = members.trim_ascii_start();
    members.starts_with(b"\"schema\"") || members.starts_with(b"\"payload\"")
}

/// The payload of the envelope `root`, with the `values` of its logical types.
pub(super) fn payload(root: Field, mut values: LogicalValues) -> Option<Content> {
    let name = text(root.content.member("schema")?, "name");
    let is_change_event = name.is_some_and(|name| name.ends_with(".Envelope"));
    let Content::Object(members) = root.content else {
        return None;
    };
    let mut payload = members.into_iter().find(|member| member.name == "payload")?;
    substitute(&mut payload, &mut values);
    if is_change_event && let Content::Object(members) = &mut payload.content {
        // A narrow column should show Debezium's new row, or else the deleted one.
        members.sort_by_key(|member| match (&*member.name, &member.content) {
            ("after", Content::Object(_) | Content::Text(_)) => 0,
            ("before", Content::Object(_) | Content::Text(_)) => 1,
            ("op", _) => 2,
            _ => 3,
        });
    }
    Some(payload.content)
}

/// The values of the fields that have a logical type; `None` unless `root` is an envelope.
pub(crate) fn logical_values(root: &Field) -> Option<LogicalValues> {
    let members = match &root.content {
        Content::Object(members) if members.len() == 2 => members,
        _ => return None,
    };
    let payload = members.iter().find(|member| member.name == "payload")?;
    let mut values = LogicalValues::new();
    Schema::parse(root.content.member("schema")?)?.collect(payload, &mut values);
    Some(values)
}

fn substitute(field: &mut Field, values: &mut LogicalValues) {
    if let Some(value) = values.remove(&field.range.start) {
        field.content = value;
    } else if let Content::Object(children) | Content::Array(children) = &mut field.content {
        for child in children {
            substitute(child, values);
        }
    }
}

/// A Connect schema, reduced to the places of its logical types.
enum Schema<'a> {
    Plain,
    Time(TimeUnit),
    Decimal { scale: i64 },
    VariableScaleDecimal,
    Struct(HashMap<&'a str, Schema<'a>>),
    Array(Box<Schema<'a>>),
    Map { keys: Box<Schema<'a>>, values: Box<Schema<'a>> },
}

impl<'a> Schema<'a> {
    fn parse(schema: &'a Content) -> Option<Schema<'a>> {
        if matches!(schema, Content::Null) {
            return Some(Schema::Plain);
        }
        let inner = |name| Schema::parse(schema.member(name)?).map(Box::new);
        Some(match (text(schema, "type")?, text(schema, "name").unwrap_or_default()) {
            ("bytes", "org.apache.kafka.connect.data.Decimal") => schema
                .member("parameters")
                .and_then(|parameters| text(parameters, "scale")?.parse().ok())
                .map_or(Schema::Plain, |scale| Schema::Decimal { scale }),
            ("struct", "io.debezium.data.VariableScaleDecimal") => Schema::VariableScaleDecimal,
            ("struct", _) => {
                let Content::Array(fields) = schema.member("fields")? else {
                    return None;
                };
                let named = fields.iter().filter_map(|field| {
                    Some((text(&field.content, "field")?, Schema::parse(&field.content)?))
                });
                Schema::Struct(named.collect())
            }
            ("array", _) => Schema::Array(inner("items")?),
            ("map", _) => Schema::Map { keys: inner("keys")?, values: inner("values")? },
            (ty, name) if PRIMITIVES.contains(&ty) => {
                let time = TIME_TYPES.iter().find(|(known, _)| *known == name);
                time.map_or(Schema::Plain, |&(_, unit)| Schema::Time(unit))
            }
            _ => return None,
        })
    }

    fn collect(&self, field: &Field, found: &mut LogicalValues) {
        match (self, &field.content) {
            (Schema::Struct(schemas), Content::Object(members)) => {
                for member in members {
                    if let Some(schema) = schemas.get(&*member.name) {
                        schema.collect(member, found);
                    }
                }
            }
            (Schema::Array(values), Content::Array(children))
            | (Schema::Map { values, .. }, Content::Object(children)) => {
                for child in children {
                    values.collect(child, found);
                }
            }
            // A map whose keys are not strings is an array of pairs.
            (Schema::Map { keys, values }, Content::Array(entries)) => {
                for entry in entries {
                    if let Content::Array(pair) = &entry.content
                        && let [key, value] = pair.as_slice()
                    {
                        keys.collect(key, found);
                        values.collect(value, found);
                    }
                }
            }
            (_, content) => {
                found.extend(self.value(content).map(|value| (field.range.start, value)))
            }
        }
    }

    fn value(&self, content: &Content) -> Option<Content> {
        match (self, content) {
            (Schema::Time(unit), Content::Int(count)) => unit.format(*count).map(Content::Text),
            (Schema::Decimal { scale }, Content::Text(base64)) => decimal(base64, *scale),
            (Schema::VariableScaleDecimal, _) => match content.member("scale")? {
                Content::Int(scale) => decimal(text(content, "value")?, *scale),
                _ => None,
            },
            _ => None,
        }
    }
}

fn decimal(base64: &str, scale: i64) -> Option<Content> {
    let unscaled = BASE64_STANDARD.decode(base64).ok()?;
    let is_valid = (1..=MAX_DECIMAL_BYTES).contains(&unscaled.len());
    is_valid.then(|| Content::Decimal(decimal_digits(&unscaled, scale)))
}

fn text<'a>(object: &'a Content, name: &str) -> Option<&'a str> {
    match object.member(name)? {
        Content::Text(text) => Some(text),
        _ => None,
    }
}
