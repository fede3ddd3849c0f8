//! Derives a list column or a filter from a field of the open message.

use super::open_message::OpenMessage;
use crate::analysis::model::{escape, is_hidden, scalar_text};
use crate::analysis::query::{Column, text_literal};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Role, Shape, Value};
use crate::protocol::schema::Direction;
use crate::protocol::wire::BufferId;
use crate::tui::source::records::MAX_COMPARED_BYTES;

/// The name of the list column that shows field `id`.
///
/// # Errors
/// The field cannot be a column.
pub(crate) fn field_column(message: &OpenMessage, id: NodeId) -> Result<String, String> {
    let path = message.tree.path(id);
    let headers = ["RequestHeader.", "ResponseHeader."];
    let in_header = headers.iter().find_map(|header| path.strip_prefix(header));
    let name = match in_header {
        Some("client_id") => "client_id".to_owned(),
        Some("correlation_id") => "correlation_id".to_owned(),
        Some("request_api_key") => "key".to_owned(),
        Some("request_api_version") => "v".to_owned(),
        _ if path.is_empty() || path.starts_with("Frame") || in_header.is_some() => {
            return Err("only header and body fields can be columns".to_owned());
        }
        _ => match message.decoded.as_ref().map(|decoded| decoded.direction) {
            Some(Direction::Request) => format!("request.body.{path}"),
            Some(Direction::Response) => format!("response.body.{path}"),
            None => return Err("only fields of a request or response can be columns".to_owned()),
        },
    };
    match Column::named(&name) {
        Ok(_) => Ok(name),
        Err(error) => Err(format!("{path} cannot be a column: {error}")),
    }
}

/// A filter that matches messages in which the selected field has the same value.
pub(crate) fn field_filter(message: &OpenMessage) -> Option<String> {
    let (tree, id) = (&message.tree, message.selected());
    if let Some(record) = message.record_around(id) {
        return record_filter(tree, record, id);
    }
    if message.buffer() != BufferId::FRAME {
        return None;
    }
    let variable = match tree.path(id).as_str() {
        "RequestHeader.client_id" => "client_id".to_owned(),
        "RequestHeader.request_api_key" => "api_key".to_owned(),
        "RequestHeader.request_api_version" => "version".to_owned(),
        "RequestHeader.correlation_id" | "ResponseHeader.correlation_id" => {
            "correlation_id".to_owned()
        }
        "" => return None,
        path if path.starts_with("Frame") || path.contains("Header.") => return None,
        path => format!("body.{path}"),
    };
    equality(tree, id, &variable)
}

/// A filter that matches messages in which any record has the same value in field `id`. Within a
/// decoded key or value it compares all of that, and on the record itself, the key.
fn record_filter(tree: &Tree, record: NodeId, id: NodeId) -> Option<String> {
    let mut enclosing = std::iter::once(id).chain(tree.ancestors(id));
    let field = match enclosing.find(|&id| tree.parent(id) == Some(record)) {
        Some(field) => field,
        None => tree.field(record, "key")?,
    };
    let node = tree.node(field)?;
    let condition = match (node.role, node.name) {
        (Role::Offset { absolute }, _) => format!("r.offset == {absolute}"),
        (Role::Timestamp { millis }, _) => format!("r.timestamp == {millis}"),
        (_, name @ ("key" | "value")) => equality(tree, field, &format!("r.{name}"))?,
        (_, "headers") => {
            let name @ ("key" | "value") = tree.node(id)?.name else {
                return None;
            };
            let condition = equality(tree, id, &format!("h.{name}"))?;
            format!("r.headers.exists(h, {condition})")
        }
        _ => return None,
    };
    // Filters see a list of batches, each with a list of records, whatever the format.
    let is_batches = |&id: &NodeId| tree.node(id).is_some_and(|node| node.role == Role::Records);
    let path = tree.path(tree.ancestors(record).filter(is_batches).last()?);
    let mut filter = "body".to_owned();
    let mut depth = 2;
    for step in path.split('.') {
        match step.split_once('[') {
            Some((array, _)) => {
                let element = if depth == 2 { 't' } else { 'p' };
                filter.push_str(&format!(".{array}.exists({element}, {element}"));
                depth += 1;
            }
            None => filter.push_str(&format!(".{step}")),
        }
    }
    let close = ")".repeat(depth);
    Some(format!(
        "{filter}.exists(b, b.records.exists(r, {condition}{close}"
    ))
}

/// A condition that `variable` has the value of field `id`; `None` for a secret or a compound.
fn equality(tree: &Tree, id: NodeId, variable: &str) -> Option<String> {
    if std::iter::once(id)
        .chain(tree.descendants(id))
        .any(|id| tree.is_hidden(id))
    {
        return None;
    }
    let node = tree.node(id)?;
    let literal = match (tree.value(id), node.role, node.shape) {
        (Some(Value::Bytes(bytes, _)), ..) => return Some(bytes_condition(variable, bytes)),
        (None, Role::Payload, Shape::Content { .. }) => {
            return Some(bytes_condition(variable, tree.content(id)));
        }
        (Some(Value::String(text, _)), ..) => format!("\"{}\"", escape(text)),
        (Some(Value::Null(_)), ..) => "null".to_owned(),
        (Some(Value::Uint32(crc)), Role::Checksum { .. }, _) => format!("0x{crc:08x}"),
        (value, ..) => scalar_text(value?)?,
    };
    Some(format!("{variable} == {literal}"))
}

/// A filter condition that `variable` holds `bytes` or, if they are long, starts like them.
fn bytes_condition(variable: &str, bytes: &[u8]) -> String {
    let start = bytes.get(..MAX_COMPARED_BYTES).unwrap_or(bytes);
    // A string of hex digits could be read as the encoded bytes.
    let is_plain = |text: &&str| {
        !text.chars().any(is_hidden) && !text.bytes().all(|byte| byte.is_ascii_hexdigit())
    };
    let literal = match std::str::from_utf8(start).ok().filter(is_plain) {
        Some(text) => text_literal(text),
        None => format!("b\"{}\"", start.escape_ascii()),
    };
    match start.len() < bytes.len() {
        true => format!("{variable}.startsWith({literal})"),
        false => format!("{variable} == {literal}"),
    }
}
