//! Record batches as JSON: an array of batches, each with its header fields and records.
//!
//! Records have absolute offsets and timestamps; a stored delta appears only if it disagrees.
//! Legacy message set entries are presented as batches too, so consumers need not know the format.

use serde::ser::{Serialize, SerializeSeq, Serializer};

use super::value::{JsonObject, Member, UNDECODED};
use crate::message::tree::{BatchTree, NodeId, Tree};
use crate::protocol::event::{Role, Shape, Value};
use crate::protocol::explain;

/// The newtype that a serialiser which is not human-readable gets for a deferred batch. It holds the
/// offset of the batch, which [`Entry`] serialises on demand.
pub(crate) const DEFERRED_BATCH: &str = "deferred batch";

/// The batches in a node of role [`Role::Records`].
pub(super) struct Batches<'a>(pub(super) &'a Tree, pub(super) NodeId);

impl Serialize for Batches<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let &Batches(tree, id) = self;
        let is_unread =
            |&child: &NodeId| matches!(role(tree, child), Role::Undecoded | Role::NotCaptured);
        // Bytes outside any batch are collected in one trailing object, so that array indexes match
        // the batches' paths.
        let mut rest = None;
        for child in tree.children(id).filter(is_unread) {
            rest.get_or_insert_with(|| JsonObject::new(tree)).add_unread(child);
        }
        let mut batches = serializer.serialize_seq(None)?;
        for child in tree.children(id).filter(|&child| tree.is_entry(child)) {
            batches.serialize_element(&Entry(tree, child))?;
        }
        rest.iter().try_for_each(|rest| batches.serialize_element(rest))?;
        batches.end()
    }
}

/// A batch or a message set entry.
pub(crate) struct Entry<'a>(pub &'a Tree, pub NodeId);

impl Serialize for Entry<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let &Entry(tree, id) = self;
        if tree.deferred(id).is_some() && !serializer.is_human_readable() {
            return serializer.serialize_newtype_struct(DEFERRED_BATCH, &tree.span(id).at);
        }
        match opened(tree, id) {
            Some(part) => entry(&part.tree, part.node).serialize(serializer),
            None => entry(tree, id).serialize(serializer),
        }
    }
}

/// The tree of a deferred batch. Keys and values are written as hex, so their fields matter only for
/// how a secret is masked.
fn opened(tree: &Tree, id: NodeId) -> Option<BatchTree> {
    if tree.hides_any(tree.span(id)) { tree.batch_tree(id) } else { tree.opaque_batch_tree(id) }
}

fn entry(tree: &Tree, id: NodeId) -> JsonObject<'_> {
    if role(tree, id) == Role::Batch { batch(tree, id) } else { message(tree, id) }
}

fn batch(tree: &Tree, id: NodeId) -> JsonObject<'_> {
    let mut members = JsonObject::new(tree);
    let base_timestamp = base_timestamp(tree, id);
    for child in tree.children(id) {
        let Some(node) = tree.node(child) else {
            continue;
        };
        let array = match (node.role, node.shape) {
            (Role::Undecoded | Role::NotCaptured, _) => {
                members.add_unread(child);
                continue;
            }
            (Role::Compressed, _) => content(tree, child),
            (_, Shape::Array { .. }) => Some(child),
            _ => {
                field(tree, child, &mut members);
                continue;
            }
        };
        // Data that could not be decompressed is written as raw bytes.
        let Some(array) = array else {
            members.set(node.name, Member::Content(child));
            continue;
        };
        let mut records = Vec::new();
        for child in tree.children(array) {
            match role(tree, child) {
                Role::Record => records.push(Record { id: child, base_timestamp }),
                Role::Undecoded | Role::NotCaptured => members.add_unread(child),
                _ => {}
            }
        }
        members.set(node.name, Member::Records(records));
    }
    members
}

fn base_timestamp(tree: &Tree, batch: NodeId) -> Option<i64> {
    let is_base =
        |&child: &NodeId| tree.node(child).is_some_and(|node| node.name == "base_timestamp");
    integer(tree, tree.children(batch).find(is_base)?)
}

/// The decompressed child of a compressed node.
fn content(tree: &Tree, compressed: NodeId) -> Option<NodeId> {
    tree.children(compressed).find(|&child| role(tree, child) != Role::Encoding)
}

/// Adds a header field of a batch or message. A wrong checksum is followed by the computed one.
fn field(tree: &Tree, id: NodeId, members: &mut JsonObject<'_>) {
    let Some(node) = tree.node(id) else {
        return;
    };
    let value = tree.value(id);
    members.set(
        node.name,
        match value {
            Some(_) => Member::Node(id),
            None => Member::Null,
        },
    );
    if let (Role::Checksum { computed: Some(computed_crc) }, Some(Value::Uint32(stored))) =
        (node.role, value)
        && computed_crc != stored
    {
        members.set(format!("computed_{}", node.name), Member::Number(computed_crc.into()));
    }
}

fn integer(tree: &Tree, id: NodeId) -> Option<i64> {
    match tree.value(id)? {
        Value::Int64(value) | Value::Varlong(value) => Some(value),
        _ => None,
    }
}

/// A record, or an uncompressed legacy message.
pub(super) struct Record {
    id: NodeId,
    /// The base timestamp of the record's batch.
    base_timestamp: Option<i64>,
}

impl Record {
    /// The record that node `id` of a batch holds.
    pub(super) fn at(tree: &Tree, id: NodeId) -> Record {
        let batch = tree.ancestors(id).find(|&outer| role(tree, outer) == Role::Batch);
        Record { id, base_timestamp: batch.and_then(|batch| base_timestamp(tree, batch)) }
    }

    pub(super) fn members<'t>(&self, tree: &'t Tree) -> JsonObject<'t> {
        let is_record = role(tree, self.id) == Role::Record;
        // A record can be truncated at a field boundary, leaving no undecoded bytes.
        let mut is_truncated = true;
        let mut members = JsonObject::new(tree);
        for name in ["offset", "timestamp", "key", "value"] {
            members.set(name, Member::Null);
        }
        members.set("headers", Member::Headers(Vec::new()));
        for child in tree.children(self.id) {
            let Some(node) = tree.node(child) else {
                continue;
            };
            match (node.role, node.name) {
                (Role::Offset { absolute }, _) => {
                    members.set("offset", Member::Number(absolute.into()));
                }
                (Role::Timestamp { millis }, _) => {
                    members.set("timestamp", Member::Number(millis.into()));
                    let delta = integer(tree, child).filter(|_| is_record);
                    // With log-append time, the producer's timestamp is stored but overridden.
                    if let (Some(base), Some(delta)) = (self.base_timestamp, delta)
                        && base.wrapping_add(delta) != millis
                    {
                        members.set("timestamp_delta", Member::Number(delta.into()));
                    }
                }
                (Role::Undecoded, _) => members.set(UNDECODED, Member::Bytes(vec![child])),
                // Record attributes are unused, so they are shown only if non-zero.
                (_, "attributes") if is_record => {
                    if let Some(Value::Int8(bits)) = tree.value(child)
                        && bits != 0
                    {
                        members.set("attributes", Member::Number(bits.into()));
                    }
                }
                (_, "headers") => {
                    let headers = Headers::of(tree, child);
                    if headers.declared_count != Some(headers.ids.len() as i64) {
                        members.set("headers_count", Member::optional(headers.declared_count));
                    }
                    is_truncated = headers.is_truncated;
                    members.set("headers", Member::Headers(headers.ids));
                }
                (_, "key" | "value") => {
                    let value = match tree.value(child) {
                        Some(_) => Member::Node(child),
                        None => Member::Content(child),
                    };
                    members.set(node.name, value);
                    if let Some(marker) = marker(tree, child) {
                        members.set("control", Member::Json(Box::new(marker.into())));
                    }
                }
                _ => {}
            }
        }
        if is_record && is_truncated && members.get(UNDECODED).is_none() {
            members.set(UNDECODED, Member::Bytes(Vec::new()));
        }
        members
    }

    fn offset(&self, tree: &Tree) -> Option<i64> {
        tree.children(self.id).find_map(|child| match role(tree, child) {
            Role::Offset { absolute } => Some(absolute),
            _ => None,
        })
    }
}

/// The marker type named by the key of a control record.
fn marker(tree: &Tree, key: NodeId) -> Option<String> {
    let ty = tree.children(key).find(|&child| role(tree, child) == Role::ControlType)?;
    let meaning = explain::meaning(tree.node(ty)?, &tree.value(ty)?, tree.cluster())?;
    Some(meaning.into_owned())
}

/// The headers of a record.
struct Headers {
    ids: Vec<NodeId>,
    /// The number of record headers, as stated on the wire.
    declared_count: Option<i64>,
    /// Whether a header is truncated before its value.
    is_truncated: bool,
}

impl Headers {
    fn of(tree: &Tree, id: NodeId) -> Headers {
        let mut headers = Headers { ids: Vec::new(), declared_count: None, is_truncated: false };
        for child in tree.children(id) {
            if tree.node(child).is_some_and(|node| node.index.is_some()) {
                let is_value = |&part: &NodeId| {
                    (tree.value(part).is_some() || tree.is_interpreted(part))
                        && tree.node(part).is_some_and(|node| node.name == "value")
                };
                headers.is_truncated |= !tree.children(child).any(|part| is_value(&part));
                headers.ids.push(child);
            } else if let Some(Value::Varint(stored)) = tree.value(child) {
                headers.declared_count = Some(stored.into());
            }
        }
        headers
    }
}

/// Serialises record headers as objects keyed by field name.
pub(super) fn headers<S: Serializer>(
    tree: &Tree,
    ids: &[NodeId],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(ids.iter().map(|&id| {
        let mut members = JsonObject::new(tree);
        for child in tree.children(id) {
            if let Some(node) = tree.node(child)
                && (tree.value(child).is_some() || tree.is_interpreted(child))
            {
                members.set(node.name, Member::Node(child));
            }
        }
        members
    }))
}

/// A legacy message set entry as a batch: its fields, then the messages in it.
fn message(tree: &Tree, id: NodeId) -> JsonObject<'_> {
    let mut members = JsonObject::new(tree);
    let mut messages = EntryMessages::default();
    let compressed = messages.add(tree, id);
    let records = messages.records;
    let first = records.first().and_then(|record| record.offset(tree));
    members.set("base_offset", Member::optional(first));
    for child in tree.children(id) {
        let Some(node) = tree.node(child) else {
            continue;
        };
        match (node.role, node.name) {
            (Role::Undecoded | Role::NotCaptured, _) => members.add_unread(child),
            (_, "key" | "value") => {}
            _ => field(tree, child, &mut members),
        }
    }
    // A message can be truncated at a field boundary, leaving no undecoded bytes.
    let is_truncated = compressed.is_none() && records.is_empty();
    members.set(
        "records",
        match compressed {
            Some(compressed) if records.is_empty() => Member::Content(compressed),
            _ => Member::Records(records),
        },
    );
    if !messages.rest.is_empty() {
        members.set(UNDECODED, Member::Bytes(messages.rest));
    } else if is_truncated && members.get(UNDECODED).is_none() {
        members.set(UNDECODED, Member::Bytes(Vec::new()));
    }
    members
}

/// The messages of a message set entry, and any undecoded bytes between them.
#[derive(Default)]
struct EntryMessages {
    records: Vec<Record>,
    rest: Vec<NodeId>,
}

impl EntryMessages {
    /// Adds an entry, or the messages inside it if it is compressed, and returns the compressed
    /// node. Recursion is bounded by the decoder's limit on nested compression.
    fn add(&mut self, tree: &Tree, id: NodeId) -> Option<NodeId> {
        let compressed = tree.children(id).find(|&child| role(tree, child) == Role::Compressed);
        let Some(compressed) = compressed else {
            // A message truncated before its value is not listed.
            let is_value = |child| tree.node(child).is_some_and(|node| node.name == "value");
            if tree.children(id).any(is_value) {
                self.records.push(Record { id, base_timestamp: None });
            }
            return None;
        };
        let inner = tree.children(compressed).find(|&child| role(tree, child) == Role::Records);
        for entry in inner.iter().flat_map(|&inner| tree.children(inner)) {
            match role(tree, entry) {
                Role::Message => {
                    self.add(tree, entry);
                }
                Role::Undecoded => self.rest.push(entry),
                Role::Batch => {
                    if let Some(Member::Records(records)) = batch(tree, entry).take("records") {
                        self.records.extend(records);
                    }
                }
                _ => {}
            }
        }
        Some(compressed)
    }
}

fn role(tree: &Tree, id: NodeId) -> Role {
    tree.node(id).map_or_default(|node| node.role)
}
