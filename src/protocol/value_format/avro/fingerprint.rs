//! The CRC-64-AVRO fingerprint of a schema's Parsing Canonical Form.

use std::collections::HashSet;

use super::plan::{AvroSchema, Kind};

/// The polynomial, and the fingerprint of no bytes.
const EMPTY: u64 = 0xc15d_213a_a4d7_a795;

/// What remains to be written.
enum Step {
    Text(String),
    Type(usize),
}

/// The fingerprint in wire order. Fails if the data can contain a type that is not defined.
pub(super) fn fingerprint(schema: &AvroSchema) -> Result<[u8; 8], String> {
    let mut crc = EMPTY;
    let mut seen = HashSet::new();
    // A chain of named types can be too long for recursion.
    let mut pending = vec![Step::Type(schema.root)];
    while let Some(step) = pending.pop() {
        match step {
            Step::Text(text) => crc = text.bytes().fold(crc, update),
            Step::Type(idx) => pending.extend(expand(schema, idx, &mut seen)?.into_iter().rev()),
        }
    }
    Ok(crc.to_le_bytes())
}

fn update(crc: u64, byte: u8) -> u64 {
    let shift = |crc: u64, _| (crc >> 1) ^ (EMPTY * (crc & 1));
    (0..8).fold(crc ^ u64::from(byte), shift)
}

/// The canonical form of one type. A named type is written in full only the first time.
fn expand(schema: &AvroSchema, idx: usize, seen: &mut HashSet<usize>) -> Result<Vec<Step>, String> {
    let ty = schema.get(idx).ok_or("a type is not defined")?;
    let base = &ty.base;
    let text = |text: &str| Step::Text(text.to_owned());
    let named = |ty: &str, member: &str| {
        Step::Text(format!(r#"{{"name":"{base}","type":"{ty}","{member}":"#))
    };
    let fixed = |size: usize| vec![named("fixed", "size"), Step::Text(format!("{size}}}"))];
    let separator = |nth: usize| if nth == 0 { "" } else { "," };
    let only_name = vec![Step::Text(format!("\"{base}\""))];
    Ok(match &ty.kind {
        Kind::Undefined => return Err(format!("type {} is not defined", base.escape_debug())),
        _ if !seen.insert(schema.resolve(idx)) => only_name,
        &Kind::Array(item) => {
            vec![text(r#"{"type":"array","items":"#), Step::Type(item), text("}")]
        }
        &Kind::Map(value) => vec![text(r#"{"type":"map","values":"#), Step::Type(value), text("}")],
        Kind::Union(branches) => {
            let mut steps = vec![text("[")];
            for (nth, &branch) in branches.iter().enumerate() {
                steps.extend([text(separator(nth)), Step::Type(branch)]);
            }
            steps.into_iter().chain([text("]")]).collect()
        }
        Kind::Record(fields) => {
            let mut steps = vec![named("record", "fields"), text("[")];
            for (nth, (name, ty)) in fields.iter().enumerate() {
                let start = format!(r#"{}{{"name":"{name}","type":"#, separator(nth));
                steps.extend([Step::Text(start), Step::Type(*ty), text("}")]);
            }
            steps.into_iter().chain([text("]}")]).collect()
        }
        Kind::Enum(symbols) => {
            let symbols = serde_json::Value::from(symbols.as_slice());
            vec![named("enum", "symbols"), Step::Text(format!("{symbols}}}"))]
        }
        &Kind::Bytes { size } | &Kind::Decimal { size, .. } | &Kind::Uuid { size } => {
            size.map_or(only_name, fixed)
        }
        Kind::Duration => fixed(12),
        _ => only_name,
    })
}
