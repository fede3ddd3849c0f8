//! Derives a list column or a filter from a field of the open message.

use std::borrow::Cow;

use super::open_message::OpenMessage;

use crate::analysis::model::{is_hidden, scalar_text};
use crate::analysis::query::{Column, Filter, text_literal};
use crate::message::tree::{NodeId, Secrecy, Tree};
use crate::protocol::event::{Node, Role, Shape, Value};
use crate::protocol::schema::Direction;
use crate::tui::source::records::MAX_COMPARED_BYTES;

/// The variables for the elements of nested arrays, which are mostly topics and then partitions.
const ELEMENT_NAMES: [&str; 6] = ["t", "p", "x", "y", "z", "w"];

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

/// A valid filter that matches messages in which the selected field has the same value.
pub(crate) fn field_filter(message: &OpenMessage) -> Option<String> {
    // Filters see the strict reading, in which the field may have another value.
    if message.tree.is_recovered() {
        return None;
    }
    // Filters see secrets masked, even while the tree shows them.
    let mut tree = Cow::<Tree>::Borrowed(&message.tree);
    if tree.secrecy() == Secrecy::Show {
        tree.to_mut().set_secrecy(Secrecy::Hide);
    }
    let (tree, id) = (&*tree, message.selected());
    let filter = match (message.record_around(id), tree.path(id).as_str()) {
        (Some(record), _) => record_filter(tree, record, id),
        (_, "RequestHeader.client_id") => equality(tree, id, "client_id"),
        (_, "RequestHeader.request_api_key") => equality(tree, id, "api_key"),
        (_, "RequestHeader.request_api_version") => equality(tree, id, "version"),
        (_, "RequestHeader.correlation_id" | "ResponseHeader.correlation_id") => {
            equality(tree, id, "correlation_id")
        }
        _ => body_filter(tree, id),
    };
    filter.filter(|filter| Filter::parse(filter).is_ok())
}

/// A condition on field `id` of the body or, if filters do not see it, on the field that holds it.
/// So a length prefix stands for its array, and an array for its size. Within an array, any element
/// may match.
fn body_filter(tree: &Tree, id: NodeId) -> Option<String> {
    let mut chain: Vec<NodeId> = std::iter::once(id).chain(tree.ancestors(id)).collect();
    let is_body =
        |&id: &NodeId| tree.node(id).is_some_and(|node| matches!(node.shape, Shape::Body { .. }));
    chain.truncate(chain.iter().rposition(is_body)? + 1);
    let (mut field, mut variable) = (chain.pop()?, "body".to_owned());
    let mut quantifiers = Vec::new();
    for step in chain.into_iter().rev() {
        let shape = tree.node(step)?.shape;
        if matches!(shape, Shape::TaggedFields { .. } | Shape::TaggedField { known: true, .. }) {
            continue;
        }
        let Some(selector) = selector(tree, field, step) else {
            break;
        };
        if is_list(tree.node(field)?) {
            let element = ELEMENT_NAMES.get(quantifiers.len())?;
            quantifiers.push(format!("{variable}.exists({element}, "));
            variable = (*element).to_owned();
        } else {
            variable += &selector;
        }
        field = step;
    }
    let condition = condition(tree, field, &variable)?;
    Some(format!("{}{condition}{}", quantifiers.concat(), ")".repeat(quantifiers.len())))
}

fn is_list(node: &Node) -> bool {
    node.role == Role::Records || matches!(node.shape, Shape::Array { .. })
}

/// A condition that `variable` is like `field`.
fn condition(tree: &Tree, field: NodeId, variable: &str) -> Option<String> {
    let node = tree.node(field)?;
    match node.shape {
        _ if tree.value(field).is_some() => equality(tree, field, variable),
        Shape::Array { len: None, .. } | Shape::Struct { present: false, .. } => {
            Some(format!("{variable} == null"))
        }
        _ if node.role == Role::Records => Some(if tree.value_span(field).len == 0 {
            format!("{variable}.size() == 0")
        } else {
            format!("{variable}.size() > 0")
        }),
        Shape::Array { .. } => {
            let elements = tree.children(field).filter_map(|child| selector(tree, field, child));
            Some(format!("{variable}.size() == {}", elements.count()))
        }
        // A struct is known by its first field, such as a name or an index.
        Shape::Struct { .. } => tree.children(field).find_map(|child| {
            equality(tree, child, &format!("{variable}{}", selector(tree, field, child)?))
        }),
        _ => equality(tree, field, variable),
    }
}

/// How a filter selects `child` from `owner`, such as `.Name` or `[2]`; `None` if it cannot.
fn selector(tree: &Tree, owner: NodeId, child: NodeId) -> Option<String> {
    let (owner, node) = (tree.node(owner)?, tree.node(child)?);
    let is_field = match node.role {
        Role::Encoding | Role::TaggedCount | Role::Undecoded | Role::NotCaptured => false,
        Role::Size { .. } => matches!(owner.role, Role::Batch | Role::Message),
        Role::Compressed => false,
        _ => !matches!(node.shape, Shape::TaggedField { .. }),
    };
    match (owner.role, owner.shape) {
        _ if is_list(owner) => Some(format!("[{}]", node.index?)),
        (Role::Payload | Role::Secret, _) | (_, Shape::Content { .. } | Shape::Leaf { .. }) => None,
        _ => is_field.then(|| format!(".{}", node.name)),
    }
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
    Some(format!("{filter}.exists(b, b.records.exists(r, {condition}{close}"))
}

/// A condition that `variable` has the value of field `id`; `None` for a secret or a compound.
fn equality(tree: &Tree, id: NodeId, variable: &str) -> Option<String> {
    if std::iter::once(id).chain(tree.descendants(id)).any(|id| tree.is_hidden(id)) {
        return None;
    }
    let node = tree.node(id)?;
    let literal = match (tree.value(id), node.role, node.shape) {
        (Some(Value::Bytes(bytes, _)), ..) => return Some(bytes_condition(variable, bytes)),
        (None, Role::Payload, Shape::Content { .. }) => {
            return Some(bytes_condition(variable, &tree.masked(tree.value_span(id))));
        }
        (Some(Value::String(text, _)), ..) => text_literal(&String::from_utf8_lossy(text)),
        (Some(Value::Uuid(uuid)), ..) => format!("\"{}\"", uuid.as_hyphenated()),
        (Some(Value::Float64(number)), ..) => format!("{number:?}"),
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
    if start.len() < bytes.len() {
        format!("{variable}.startsWith({literal})")
    } else {
        format!("{variable} == {literal}")
    }
}
