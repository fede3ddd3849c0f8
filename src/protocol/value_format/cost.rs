//! Estimates the bits needed to describe a decoded key or value. Fields that are read at the wrong
//! offset have arbitrary digits and control characters, so the right reading is usually cheaper.

use super::{
    field::{Content, Field},
    framing::SchemaId,
    reading::Decoded,
};

/// Confluent Cloud numbers its schemas from here; other registries from 1.
const FIRST_CLOUD_ID: u32 = 100_001;

impl Decoded {
    /// The cost of the schema id and the fields, in bits.
    pub(crate) fn cost(&self) -> f64 {
        let id = match self.schema_id {
            None | Some(SchemaId::Fingerprint(_)) => 0.0,
            Some(SchemaId::Number(id) | SchemaId::Long(id)) => {
                integer(id.checked_sub(FIRST_CLOUD_ID).unwrap_or(id).into())
            }
            Some(SchemaId::Guid(_) | SchemaId::Version(_)) => 128.0,
        };
        id + self.data.as_ref().map_or(f64::INFINITY, field)
    }
}

fn field(own: &Field) -> f64 {
    match &own.content {
        Content::Null | Content::Bool(_) => 1.0,
        &Content::Int(value) | &Content::Time(value, _) => {
            integer(value.unsigned_abs()) + if value < 0 { 4.0 } else { 0.0 }
        }
        &Content::Uint(value) => integer(value),
        &Content::Float(value) | &Content::JsonFloat(value, _) => float(value),
        Content::Decimal(digits) => digits.len() as f64 * 10_f64.log2(),
        Content::Text(text) => text.chars().map(character).sum(),
        Content::Bytes(bytes) => 8.0 * bytes.len() as f64,
        Content::Array(fields) | Content::Object(fields) | Content::Message(_, fields) => {
            fields.iter().map(field).sum()
        }
    }
}

fn integer(magnitude: u64) -> f64 {
    2.0 + 1.25 * (magnitude as f64 + 1.0).log2()
}

/// The cost of the shortest decimal digits and of the exponent.
fn float(value: f64) -> f64 {
    let text = format!("{value:e}");
    let Some((digits, exponent)) = text.split_once('e') else {
        return 24.0;
    };
    let exponent = exponent.parse::<f64>().unwrap_or_default().abs();
    digits.len() as f64 * 10_f64.log2() + 2.0 * exponent.min(16.0)
}

fn character(c: char) -> f64 {
    match c {
        ' '..='~' => 6.0,
        _ if c.is_control() => 16.0,
        _ => 12.0,
    }
}
