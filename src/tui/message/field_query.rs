//! Derives a list column or a filter from a field of the open message.

use super::open_message::OpenMessage;
use crate::{
    model::{Truncation, Wording, node_text},
    query::Column,
    schema::Direction,
    tree::NodeId,
    wire::BufferId,
};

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
    if message.buffer() != BufferId::FRAME || tree.is_hidden(id) || tree.value(id).is_none() {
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
    // Strip the annotation that the tree shows after a value, such as a string's length.
    let value = node_text(tree, id, Wording::Counted, Truncation::Wide)?.value?;
    let literal = match value.starts_with('"') {
        true => value.get(..value.rfind("\" (").map_or(value.len(), |at| at + 1))?,
        false => value.split(' ').next()?,
    };
    Some(format!("{variable} == {literal}"))
}
