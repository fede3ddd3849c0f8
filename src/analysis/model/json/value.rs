//! Streams the values of a tree as JSON.
//!
//! A `serde_json::Value` is a hundred times the size of the smallest wire values, so only a few
//! members are materialised at a time.

use std::{borrow::Cow, collections::HashMap};

use serde::ser::{Serialize, SerializeMap, Serializer};
use serde_json::{Number, Value as Json};

use super::records::{Batches, Record, headers};
use crate::analysis::model::hex::{Hex, hex};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Role, Shape, Value};
use crate::protocol::schema::Rename;

/// The member that holds undecoded bytes.
pub(super) const UNDECODED: &str = "_undecoded";

/// The member that counts uncaptured bytes.
const NOT_CAPTURED: &str = "_not_captured";

/// The initial capacity of a JSON object: enough for a record batch and most structs, so that the
/// list of members is allocated once.
const TYPICAL_MEMBERS: usize = 14;

/// An ordered JSON object whose members are serialised lazily.
pub(super) struct JsonObject<'t> {
    tree: &'t Tree,
    list: Vec<(Cow<'static, str>, Member)>,
}

/// The value of a member. Every field of a message becomes one, so the large variants are boxed.
pub(super) enum Member {
    Null,
    Number(Number),
    /// A small, materialised value.
    Json(Box<Json>),
    /// The value of a node.
    Node(NodeId),
    /// Repeated elements without an enclosing array node, as in protobuf.
    List(Vec<NodeId>),
    /// The concatenated bytes of several nodes.
    Bytes(Vec<NodeId>),
    /// The raw bytes of a content node, without the length prefix.
    Content(NodeId),
    /// Unknown tagged fields.
    Tags(Box<Tags>),
    Records(Vec<Record>),
    /// Headers of a record.
    Headers(Vec<NodeId>),
}

impl Member {
    pub(super) fn optional(number: Option<i64>) -> Member {
        number.map_or(Member::Null, |number| Member::Number(number.into()))
    }
}

/// Tag numbers and their values. A repeated tag keeps its first position and its last value.
#[derive(Default)]
pub(super) struct Tags {
    list: Vec<(u32, NodeId)>,
    idxs: HashMap<u32, usize>,
}

impl<'t> JsonObject<'t> {
    pub(super) fn new(tree: &'t Tree) -> JsonObject<'t> {
        JsonObject { tree, list: Vec::with_capacity(TYPICAL_MEMBERS) }
    }

    /// The fields of a structure, keyed by name.
    pub(super) fn of(tree: &'t Tree, id: NodeId) -> JsonObject<'t> {
        let mut members = JsonObject::new(tree);
        for child in tree.children(id) {
            let Some(node) = tree.node(child) else {
                continue;
            };
            match (node.role, node.shape) {
                (Role::Encoding | Role::Size { .. } | Role::TaggedCount, _) => {}
                (Role::NotCaptured, _) => {}
                (Role::Undecoded, _) => members.add_undecoded(child),
                (_, Shape::TaggedFields { .. }) => members.add_tagged(child),
                (_, Shape::TaggedField { .. }) => {
                    let content = tree.children(child).last();
                    members.set(node.name, Member::Node(content.unwrap_or(child)));
                }
                _ if node.index.is_some() => match members.get(node.name) {
                    Some(Member::List(list)) => list.push(child),
                    Some(_) => {}
                    None => members.set(node.name, Member::List(vec![child])),
                },
                _ => members.set(node.name, Member::Node(child)),
            }
        }
        if let Some(node) = tree.node(id)
            && let Shape::Body { version } = node.shape
        {
            Rename::in_version(node.name, version).for_each(|rename| members.alias(rename));
        }
        members
    }

    /// Repeats a renamed field under its other name, directly after it.
    fn alias(&mut self, rename: &Rename) {
        let found = self.list.iter().enumerate().find_map(|(idx, (name, member))| match member {
            Member::Node(id) => Some((idx, rename.alias(name)?, *id)),
            _ => None,
        });
        if let Some((idx, alias, id)) = found
            && self.get(alias).is_none()
        {
            self.list.insert(idx + 1, (alias.into(), Member::Node(id)));
        }
    }

    /// Finds a member by name. A linear search suffices: the schema bounds the number of members.
    pub(super) fn get(&mut self, name: &str) -> Option<&mut Member> {
        let mut list = self.list.iter_mut();
        list.find(|(known, _)| known == name).map(|(_, member)| member)
    }

    /// Extracts one member and drops the rest.
    pub(super) fn take(mut self, name: &str) -> Option<Member> {
        let idx = self.list.iter().position(|(known, _)| known == name)?;
        Some(self.list.swap_remove(idx).1)
    }

    /// Adds a member, or replaces the one of that name.
    #[inline]
    pub(super) fn set(&mut self, name: impl Into<Cow<'static, str>>, member: Member) {
        if matches!(member, Member::Node(id) if self.tree.is_missing(id)) {
            return;
        }
        let name = name.into();
        match self.get(&name) {
            Some(known) => *known = member,
            None => self.list.push((name, member)),
        }
    }

    /// Appends a node to the undecoded bytes.
    pub(super) fn add_undecoded(&mut self, id: NodeId) {
        match self.get(UNDECODED) {
            Some(Member::Bytes(known)) => known.push(id),
            _ => self.set(UNDECODED, Member::Bytes(vec![id])),
        }
    }

    /// Adds unread record data: undecoded bytes are appended, uncaptured bytes are counted.
    pub(super) fn add_unread(&mut self, id: NodeId) {
        if self.tree.node(id).is_none_or(|node| node.role != Role::NotCaptured) {
            return self.add_undecoded(id);
        }
        if self.get(UNDECODED).is_none() {
            self.set(UNDECODED, Member::Bytes(Vec::new()));
        }
        let before = match self.get(NOT_CAPTURED) {
            Some(Member::Number(count)) => count.as_u64(),
            _ => None,
        };
        let count = before.unwrap_or(0) + self.tree.span(id).len as u64;
        self.set(NOT_CAPTURED, Member::Number(count.into()));
    }

    pub(super) fn add_tagged(&mut self, id: NodeId) {
        let tree = self.tree;
        for field in tree.children(id) {
            let Some(Shape::TaggedField { tag, known }) = tree.node(field).map(|node| node.shape)
            else {
                continue;
            };
            let role = |child: NodeId| tree.node(child).map(|node| node.role);
            let mut content =
                tree.children(field).filter(|&child| role(child) != Some(Role::Encoding));
            let Some(first) = content.next() else {
                continue;
            };
            if known && role(first) != Some(Role::Undecoded) {
                let name = tree.node(first).map_or("", |node| node.name);
                self.set(name, Member::Node(first));
                content.for_each(|rest| self.add_undecoded(rest));
                continue;
            }
            if self.get("_unknown").is_none() {
                self.set("_unknown", Member::Tags(Box::default()));
            }
            if let Some(Member::Tags(tags)) = self.get("_unknown") {
                tags.set(tag, first);
            }
        }
    }
}

impl Tags {
    fn set(&mut self, tag: u32, id: NodeId) {
        let idx = *self.idxs.entry(tag).or_insert(self.list.len());
        match self.list.get_mut(idx) {
            Some((_, known)) => *known = id,
            None => self.list.push((tag, id)),
        }
    }
}

impl Serialize for JsonObject<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut object = serializer.serialize_map(None)?;
        for (name, member) in &self.list {
            object.serialize_entry(name, &MemberValue(self.tree, member))?;
        }
        object.end()
    }
}

struct MemberValue<'a>(&'a Tree, &'a Member);

impl Serialize for MemberValue<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let &MemberValue(tree, member) = self;
        match member {
            Member::Null => serializer.serialize_unit(),
            Member::Number(number) => number.serialize(serializer),
            Member::Json(json) => json.serialize(serializer),
            Member::Node(id) => NodeValue(tree, *id).serialize(serializer),
            Member::List(ids) => serializer.collect_seq(ids.iter().map(|&id| NodeValue(tree, id))),
            Member::Bytes(ids) => {
                let bytes = |&id: &NodeId| tree.masked(tree.span(id));
                serializer.collect_str(&Hex(|| ids.iter().map(bytes)))
            }
            Member::Content(id) => content(tree, *id, serializer),
            Member::Tags(tags) => serializer.collect_map(
                tags.list
                    .iter()
                    .map(|&(tag, id)| (tag.to_string(), HexBytes(tree.masked(tree.span(id))))),
            ),
            Member::Records(records) => {
                serializer.collect_seq(records.iter().map(|record| record.members(tree)))
            }
            Member::Headers(ids) => headers(tree, ids, serializer),
        }
    }
}

/// The value of a node.
pub(super) struct NodeValue<'a>(pub(super) &'a Tree, pub(super) NodeId);

impl Serialize for NodeValue<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let &NodeValue(tree, id) = self;
        if let Some(value) = tree.value(id) {
            return Scalar(value).serialize(serializer);
        }
        let Some(node) = tree.node(id) else {
            return serializer.serialize_unit();
        };
        if node.role == Role::Records {
            return Batches(tree, id).serialize(serializer);
        }
        match node.shape {
            Shape::Array { len: None, .. } | Shape::Struct { present: false, .. } => {
                serializer.serialize_unit()
            }
            // The field's value is its raw bytes; the decoded content appears under `embedded`.
            Shape::Content { .. } => content(tree, id, serializer),
            Shape::Array { .. } => serializer.collect_seq(
                tree.children(id)
                    .filter(|&child| tree.node(child).is_some_and(|node| node.index.is_some()))
                    .map(|child| NodeValue(tree, child)),
            ),
            _ => JsonObject::of(tree, id).serialize(serializer),
        }
    }
}

/// The content of a node in hex, with secret bytes masked.
fn content<S: Serializer>(tree: &Tree, id: NodeId, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(&hex(&tree.masked(tree.value_span(id))))
}

/// A single value.
pub(super) struct Scalar<'a>(pub(super) Value<'a>);

impl Serialize for Scalar<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Value::Bool(value) => serializer.serialize_bool(value),
            Value::Int8(value) => serializer.serialize_i8(value),
            Value::Int16(value) => serializer.serialize_i16(value),
            Value::Int32(value) | Value::Varint(value) => serializer.serialize_i32(value),
            Value::Int64(value) | Value::Varlong(value) => serializer.serialize_i64(value),
            Value::Uint16(value) => serializer.serialize_u16(value),
            Value::Uint32(value) | Value::Uvarint(value) => serializer.serialize_u32(value),
            Value::Float64(value) if value.is_finite() => serializer.serialize_f64(value),
            // JSON cannot represent infinities or NaN.
            Value::Float64(value) => serializer.collect_str(&value),
            Value::Uuid(value) => serializer.collect_str(value.as_hyphenated()),
            Value::String(text, _) => serializer.serialize_str(&String::from_utf8_lossy(text)),
            Value::Bytes(bytes, _) => serializer.collect_str(&hex(bytes)),
            Value::Null(_) => serializer.serialize_unit(),
        }
    }
}

/// Bytes in hex.
struct HexBytes<'a>(Cow<'a, [u8]>);

impl Serialize for HexBytes<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&hex(&self.0))
    }
}
