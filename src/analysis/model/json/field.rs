//! The JSON value of any one node, in the form that it has within the JSON line of its message.

use std::iter;

use serde::{Serialize, Serializer};
use serde_json::{Value as Json, json};

use super::{
    content,
    records::{Entry, Record},
    value::{JsonObject, Member, NodeValue},
};
use crate::analysis::model::hex::hex;
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Role, Shape, Value};
use crate::protocol::value_format::{ExactPart, Format};

/// The value of a node. A bytes field gives its decoded content, as under `embedded`.
pub(crate) struct FieldJson<'a>(pub &'a Tree, pub NodeId);

impl Serialize for FieldJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let &FieldJson(tree, id) = self;
        let Some(node) = tree.node(id).filter(|_| tree.value(id).is_none()) else {
            return NodeValue(tree, id).serialize(serializer);
        };
        let is_payload = |id| tree.payload_value(id).is_some() || tree.is_interpreted(id);
        if iter::once(id).chain(tree.ancestors(id)).any(is_payload) {
            return match payload_part(tree, id).filter(|_| !has_secret(tree, id)) {
                Some(part) => part.serialize(serializer),
                None => PayloadRows(tree, id).serialize(serializer),
            };
        }
        match (node.role, node.shape) {
            (Role::Records, _) => NodeValue(tree, id).serialize(serializer),
            (Role::Batch | Role::Message, _) => Entry(tree, id).serialize(serializer),
            (Role::Record, _) => ReadableRecord::at(tree, id).serialize(serializer),
            (_, Shape::Array { len: Some(_), .. }) => {
                let elements = tree.children(id).filter(|&child| index(tree, child).is_some());
                serializer.collect_seq(elements.map(|child| FieldJson(tree, child)))
            }
            (_, Shape::TaggedFields { .. }) => {
                let mut members = JsonObject::new(tree);
                members.add_tagged(id);
                members.serialize(serializer)
            }
            (_, Shape::Content { .. }) => content(tree, id).serialize(serializer),
            _ => NodeValue(tree, id).serialize(serializer),
        }
    }
}

/// A single record, with its key, value and headers as `records --json` has them.
#[derive(Serialize)]
struct ReadableRecord<'a> {
    #[serde(flatten)]
    members: JsonObject<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    key_fields: Option<FieldJson<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    value_fields: Option<FieldJson<'a>>,
}

impl ReadableRecord<'_> {
    fn at(tree: &Tree, id: NodeId) -> ReadableRecord<'_> {
        let part = |id, name| tree.field(id, name).map_or(Json::Null, |id| text_or_hex(tree, id));
        let mut members = Record::at(tree, id).members(tree);
        if let Some(Member::Headers(ids)) = members.get("headers") {
            let header = |&id: &NodeId| json!({"key": part(id, "key"), "value": part(id, "value")});
            let headers = ids.iter().map(header).collect();
            members.set("headers", Member::Json(Box::new(headers)));
        }
        let [key_fields, value_fields] = ["key", "value"].map(|name| {
            members.set(name, Member::Json(Box::new(part(id, name))));
            let field = tree.field(id, name)?;
            matches!(tree.node(field)?.shape, Shape::Content { ty, .. } if ty != Format::Json.name())
                .then_some(FieldJson(tree, field))
        });
        ReadableRecord { members, key_fields, value_fields }
    }
}

/// The masked content of a bytes field: a string if it is UTF-8, and otherwise `{"hex": …}`.
fn text_or_hex(tree: &Tree, id: NodeId) -> Json {
    let bytes = tree.masked(tree.value_span(id));
    match (tree.value(id), str::from_utf8(&bytes)) {
        (Some(Value::Null(_)), _) => Json::Null,
        (_, Ok(text)) => text.into(),
        (_, Err(_)) => json!({"hex": hex(&bytes).to_string()}),
    }
}

/// The part of a decoded key or value that node `id` shows. `None` if its name does not identify
/// one, as with a repeated member or an entry of a Protobuf map.
fn payload_part(tree: &Tree, id: NodeId) -> Option<ExactPart<'_>> {
    if let Some(payload) = tree.payload_value(id) {
        return Some(payload.json.as_ref().ok()?.root());
    }
    let parent = tree.parent(id)?;
    let outer = payload_part(tree, parent)?;
    let name = tree.name(id);
    let n_namesakes = tree.children(parent).filter(|&child| tree.name(child) == name).count();
    match (outer.json.is_array(), index(tree, id)) {
        (true, Some(idx)) => outer.get(idx),
        // A payload that is an array has one row, `data`, around its elements.
        (true, None) => Some(outer),
        (false, Some(idx)) => outer.get(name)?.get(idx),
        (false, None) => outer.get(name).filter(|_| n_namesakes == 1),
    }
}

fn has_secret(tree: &Tree, id: NodeId) -> bool {
    tree.hides_any(tree.span(id)) || tree.children(id).any(|child| has_secret(tree, child))
}

fn index(tree: &Tree, id: NodeId) -> Option<usize> {
    usize::try_from(tree.node(id)?.index?).ok()
}

/// A part of a key or value with one member or element for each row, and its secrets masked.
struct PayloadRows<'a>(&'a Tree, NodeId);

impl Serialize for PayloadRows<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let &PayloadRows(tree, id) = self;
        let rows = data_children(tree, id).map(|child| PayloadRows(tree, child));
        match tree.node(id).map(|node| node.shape) {
            Some(Shape::Leaf { .. }) => NodeValue(tree, id).serialize(serializer),
            Some(Shape::Array { .. }) => serializer.collect_seq(rows),
            _ => serializer.collect_map(rows.map(|row| (tree.name(row.1), row))),
        }
    }
}

/// The children of a node other than its length, tag, punctuation or compressed form.
pub(crate) fn data_children(tree: &Tree, id: NodeId) -> impl Iterator<Item = NodeId> {
    tree.children(id).filter(|&child| {
        tree.node(child)
            .is_some_and(|node| !matches!(node.role, Role::Encoding | Role::Size { .. }))
    })
}
