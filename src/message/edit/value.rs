//! Reads the value that a user has typed for a field, and finds the edits that give it that value.

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use serde_json::Value as Json;
use uuid::Uuid;

use super::{
    enclosing::{enclosing_edits, is_size},
    json,
    nullable::is_nullable,
    splice::Splice,
    wire_form::{encoded, encoded_like, integer, length},
};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::decode::Edit;
use crate::protocol::event::{Prefix, Role, Shape, Value};
use crate::protocol::explain::ErrorCode;

const NULL: &str = "null";

/// A longer value is not offered for editing.
const MAX_OFFERED_BYTES: usize = 255;

/// The edits that give node `id` the value `text`, each of which applies to the result of those before.
/// The first replaces the field, and the others what encloses it.
pub(crate) fn set_value(tree: &Tree, id: NodeId, text: &str) -> Result<Vec<Edit>, String> {
    let id = value_node(tree, id);
    let span = tree.span(id);
    let edit = Edit::new(span.at..span.end(), field_bytes(tree, id, text)?);
    if describes_other_bytes(tree, id) {
        return Ok(vec![edit]);
    }
    let mut bytes = tree.buffers().first().map_or_default(|frame| frame.raw_bytes.to_vec());
    let splice = Splice::make(&mut bytes, &edit);
    let enclosing = enclosing_edits(tree, &[splice], &bytes, Some(span));
    Ok([edit]
        .into_iter()
        .chain(enclosing.ok_or("a length that encloses it would exceed its type")?)
        .collect())
}

/// The value of leaf `id` as [`set_value`] reads it; `None` if it is long or hidden.
pub(crate) fn typed_form(tree: &Tree, id: NodeId) -> Option<String> {
    let id = value_node(tree, id);
    if tree.is_hidden(id) || tree.span(id).len > MAX_OFFERED_BYTES {
        return None;
    }
    let text = |bytes| {
        let text = str::from_utf8(bytes).ok().filter(|it| !it.contains(char::is_control))?;
        let is_special =
            text.is_empty() || text == NULL || text.starts_with(['"', '0']) || text.trim() != text;
        Some(if is_special { Json::from(text).to_string() } else { text.to_owned() })
    };
    Some(match tree.value(id)? {
        _ if is_json(tree, id) => json::value_text(tree.raw_bytes(tree.span(id)))?,
        Value::Null(_) => NULL.to_owned(),
        Value::Bool(value) => value.to_string(),
        Value::Float64(value) => value.to_string(),
        Value::Uuid(value) => value.to_string(),
        Value::String(bytes, _) => text(bytes)?,
        Value::Bytes(bytes, _) => {
            text(bytes).unwrap_or_else(|| format!("0x{}", hex::encode(bytes)))
        }
        value => integer(value)?.0.to_string(),
    })
}

/// The value of a tagged field follows its tag and size.
fn value_node(tree: &Tree, id: NodeId) -> NodeId {
    let is_tagged =
        tree.node(id).is_some_and(|node| matches!(node.shape, Shape::TaggedField { .. }));
    if is_tagged { tree.children(id).last().unwrap_or(id) } else { id }
}

/// Whether node `id` is a length, a count or a checksum.
fn describes_other_bytes(tree: &Tree, id: NodeId) -> bool {
    let role = tree.node(id).map(|node| node.role);
    is_size(tree, id)
        || matches!(
            role,
            Some(
                Role::Length { .. }
                    | Role::TaggedCount
                    | Role::RecordsCount
                    | Role::Checksum { .. }
            )
        )
}

fn is_json(tree: &Tree, id: NodeId) -> bool {
    let has_syntax = |parent| tree.children(parent).any(|child| tree.is_syntax(child));
    tree.is_in_payload(id) && tree.parent(id).is_some_and(has_syntax)
}

/// The bytes of all of node `id` with the value `text`.
fn field_bytes(tree: &Tree, id: NodeId, text: &str) -> Result<Vec<u8>, String> {
    let node = tree.node(id).ok_or("no field is selected")?;
    if is_json(tree, id) {
        return json::with_value(tree.raw_bytes(tree.span(id)), text);
    }
    if has_other_encoding(tree, id) {
        return Err(
            "this field is not in Kafka's encoding; set all of the bytes that it is in".to_owned()
        );
    }
    let prefix = || match tree
        .children(id)
        .next()
        .filter(|&it| describes_other_bytes(tree, it))
        .and_then(|it| tree.raw_value(it))
    {
        Some(Value::Uvarint(_)) => Prefix::Compact,
        Some(Value::Varint(_)) => Prefix::Varint,
        Some(_) => Prefix::Int32,
        None => Prefix::None,
    };
    let old = match (tree.raw_value(id), node.shape) {
        (Some(value), _) if tree.span(id).len > 0 && is_as_sent(tree, id, value) => value,
        (Some(_), _) => {
            return Err("this field is malformed; repair it, or edit its bytes".to_owned());
        }
        (None, Shape::Content { .. }) => Value::Bytes(&[], prefix()),
        (None, Shape::Array { .. }) if matches!(text, NULL | "[]") && prefix() != Prefix::None => {
            let len = if text == NULL { check_null(tree, id, false).map(|()| -1)? } else { 0 };
            return Ok(length(prefix(), len).unwrap_or_default());
        }
        (None, _) => return Err("select a number, a string, bytes or a UUID".to_owned()),
    };
    let ty = match node.shape {
        Shape::Leaf { ty } => ty,
        _ => "bytes",
    };
    let (Value::String(_, prefix) | Value::Bytes(_, prefix) | Value::Null(prefix)) = old else {
        return scalar_bytes(old, text, node.role)
            .ok_or_else(|| format!("{ty} takes {}", range(old)));
    };
    let is_string = matches!(old, Value::String(..)) || ty.ends_with("string");
    if text == NULL {
        check_null(tree, id, !is_string || ty.starts_with("nullable"))?;
        return encoded(Value::Null(prefix)).ok_or_else(|| "this field cannot be null".to_owned());
    }
    let content = content(text, is_string)?;
    // Kafka also limits a compact string to what an int16 can count.
    let max_len = if is_string && prefix != Prefix::Varint { i16::MAX.into() } else { i32::MAX };
    let bytes =
        encoded(Value::Bytes(&content, prefix)).filter(|_| content.len() <= max_len as usize);
    bytes.ok_or_else(|| format!("{ty} takes 0 to {max_len} bytes, not {}", content.len()))
}

/// Whether node `id` is within Avro, Protobuf or the like, whose lengths would not follow.
fn has_other_encoding(tree: &Tree, id: NodeId) -> bool {
    let is_protobuf =
        |outer| tree.field(outer, "tag").is_some_and(|tag| tree.raw_data(tag).is_some());
    tree.is_in_payload(id) && !is_size(tree, id) || tree.ancestors(id).any(is_protobuf)
}

/// Whether leaf `id` has the usual bytes of its `value`, so that another can be written alike.
fn is_as_sent(tree: &Tree, id: NodeId, value: Value<'_>) -> bool {
    let sent = tree.raw_bytes(tree.span(id));
    matches!((value, sent), (Value::Bool(_), [_])) || encoded(value).is_some_and(|it| it == sent)
}

/// `otherwise` decides for a field without a definition.
fn check_null(tree: &Tree, id: NodeId, otherwise: bool) -> Result<(), String> {
    if is_nullable(tree, id).unwrap_or(otherwise) {
        return Ok(());
    }
    Err(format!("{} cannot be null in this version", tree.name(id)))
}

/// The bytes that `text` stands for: itself, a JSON string or, unless it `is_string`, hex after `0x`.
fn content(text: &str, is_string: bool) -> Result<Vec<u8>, String> {
    if let Some(digits) = text.strip_prefix("0x").filter(|_| !is_string) {
        let bytes = hex::decode(digits.replace(' ', ""));
        return bytes.map_err(|_| "expected two hex digits for each byte after 0x".to_owned());
    }
    if !text.starts_with('"') {
        return Ok(text.into());
    }
    let unquoted = serde_json::from_str::<String>(text);
    unquoted.map(String::into_bytes).map_err(|error| format!("invalid quoted text: {error}"))
}

fn scalar_bytes(old: Value<'_>, text: &str, role: Role) -> Option<Vec<u8>> {
    let kafka_uuid = || Uuid::from_slice(&URL_SAFE_NO_PAD.decode(text).ok()?).ok();
    let number = || match text.strip_prefix("0x") {
        Some(digits) => i64::from_str_radix(digits, 16).ok(),
        None => text.parse().ok(),
    };
    let error_code =
        || if role == Role::ErrorCode { Some(ErrorCode::parse(text)?.0.into()) } else { None };
    match old {
        Value::Bool(_) => encoded(Value::Bool(text.parse().ok()?)),
        Value::Float64(_) => encoded(Value::Float64(text.parse().ok()?)),
        Value::Uuid(_) => encoded(Value::Uuid(Uuid::parse_str(text).ok().or_else(kafka_uuid)?)),
        _ => encoded_like(old, number().or_else(error_code)?),
    }
}

/// The values of the type of `value`.
fn range(value: Value<'_>) -> String {
    match (value, integer(value)) {
        (_, Some((_, range))) => format!("a number from {} to {}", range.start(), range.end()),
        (Value::Bool(_), _) => "true or false".to_owned(),
        (Value::Uuid(_), _) => "32 hex digits, or 22 characters of Base64".to_owned(),
        _ => "a decimal number".to_owned(),
    }
}
