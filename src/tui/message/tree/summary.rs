//! Summarises a compound node in one line, such as `orders-3 NOT_LEADER_OR_FOLLOWER`.
//!
//! The roles and shapes of the nodes decide what is shown; no API is special. A summary reads a
//! bounded number of nodes and bytes, however large the subtree is.

use std::collections::BTreeSet;

use super::{
    short_values::{MAX_VALUE_WIDTH, bytes_text, payload_text, string_text},
    summary_line::Summary,
};
use crate::analysis::model::escape_str;
use crate::message::tree::{NodeId, Tree};
use crate::output::render::cut_to_width;
use crate::protocol::event::{
    Attributes, Meaning, Node, Role, Shape, Text, Value, counted, ranges,
};
use crate::protocol::explain::{self, ErrorCode};
use crate::protocol::schema::secrets::HIDDEN;
use crate::source::session::InferredNames;
use crate::tui::message::open::{folding::is_large, leaf_index::LeafIndex};

/// Number of children or descendants that are read from one node.
const MAX_NODES: usize = 32;

/// Number of elements listed for an array, or fields for a nested value.
const MAX_LISTED: usize = 6;

/// The most partitions that are read to write them as ranges.
const MAX_RANGED_PARTITIONS: usize = 1_024;

/// The fields that say most about a partition, and what precedes their values.
const PARTITION_FACTS: [(&str, &str); 8] = [
    ("LeaderId", "leader="),
    ("IsrNodes", "isr="),
    ("Isr", "isr="),
    ("FetchOffset", "from "),
    ("CommittedOffset", "at "),
    ("BaseOffset", "at "),
    ("Offset", "at "),
    ("HighWatermark", "hw="),
];

/// What the header of a batch says, as far as it was decoded.
pub(super) struct BatchFacts {
    /// The first and the last offset.
    pub offsets: Option<(i64, i64)>,
    pub n_records: Option<i32>,
    attributes: Option<String>,
}

/// Summarises the nodes of one tree.
#[derive(Clone, Copy)]
pub(super) struct Summariser<'a> {
    pub tree: &'a Tree,
    pub leaves: &'a LeafIndex,
    pub inferred_names: &'a InferredNames,
}

impl<'a> Summariser<'a> {
    /// The summary of node `id`. `size` describes an array or bytes field: `3 elements`.
    pub(in crate::tui::message) fn summary(self, id: NodeId, size: &str) -> Summary {
        if let Some(summary) = self.within_batch(id, |inner, id| inner.summary(id, size)) {
            return summary;
        }
        let mut summary = Summary::default();
        let Some(node) = self.tree.node(id) else {
            return summary;
        };
        match node.shape {
            Shape::Struct { .. } | Shape::Body { .. } | Shape::Header { .. } => {
                let has_topic = self.has_topic(id);
                summary.partition = self.partition(id).filter(|_| !has_topic);
                let has_subject = summary.partition.is_some();
                match self.error(id, has_subject) {
                    Some(error) => (summary.essence, summary.has_error) = (error, true),
                    None if has_subject => {}
                    None => summary.push(self.subject(id, id).unwrap_or_default()),
                }
                self.add_fields(id, has_topic, &mut summary);
                if has_topic {
                    summary.n_optional = summary.details.len().saturating_sub(summary.n_facts);
                }
            }
            _ => {
                summary.push(size);
                match self.error(id, false) {
                    Some(error) if size.is_empty() => summary.essence = error,
                    Some(error) => summary.essence += ": " + error,
                    None => {
                        summary.details = self.contents(id, node, size);
                        return summary;
                    }
                }
                summary.has_error = true;
            }
        }
        summary
    }

    /// Calls `read` with the header of node `id`, if that is a deferred batch, or with all of it if it is
    /// a single message.
    fn within_batch<T>(
        self,
        id: NodeId,
        read: impl FnOnce(Summariser<'_>, NodeId) -> T,
    ) -> Option<T> {
        let is_single =
            self.tree.deferred(id)?.n_buffers() == 0 && self.tree.node(id)?.role == Role::Message;
        let part =
            if is_single { self.tree.batch_tree(id) } else { self.tree.batch_header_tree(id) }?;
        let leaves = &LeafIndex::new(&part.tree);
        Some(read(Summariser { tree: &part.tree, leaves, ..self }, part.node))
    }

    /// The first error code within node `id`, after the subject that it concerns unless the line
    /// `has_subject` already.
    fn error(self, id: NodeId, has_subject: bool) -> Option<Text> {
        let (&first, others) = self.leaves.errors_in(self.tree, id).split_first()?;
        let Some(Value::Int16(code)) = self.tree.value(first) else {
            return None;
        };
        let mut enclosing = self.tree.ancestors(first).take_while(|&outer| outer >= id);
        let subject = enclosing.find_map(|outer| self.subject(outer, id)).filter(|_| !has_subject);
        let mut text =
            Text::joined(" ", subject.into_iter().chain([ErrorCode(code).to_string().into()]));
        if !others.is_empty() {
            text += format!(" (+{} more)", others.len());
        }
        Some(text)
    }

    /// The partition, topic, broker or API that a struct is about. A partition has its topic if node
    /// `outermost` contains that.
    pub(in crate::tui::message) fn subject(self, id: NodeId, outermost: NodeId) -> Option<Text> {
        let text = |role| self.bare_text(self.with_role(id, role)?);
        if let Some(partition) = self.partition(id) {
            let enclosing = std::iter::once(id).chain(self.tree.ancestors(id));
            let mut enclosing = enclosing.take_while(|&outer| outer >= outermost);
            let suffix = format!("-{partition}");
            let named = enclosing.find_map(|outer| self.topic(outer, &suffix));
            return Some(named.unwrap_or("partition " + partition));
        }
        let broker = || {
            let (host, port) = (text(Role::Host)?, text(Role::Port)?);
            let broker = text(Role::BrokerId).filter(|_| !host.is_empty())?;
            Some("broker " + broker + " at " + host + ":" + port)
        };
        self.topic(id, "").or_else(broker).or_else(|| text(Role::ApiKey))
    }

    fn partition(self, id: NodeId) -> Option<Text> {
        self.bare_text(self.with_role(id, Role::Partition)?)
    }

    fn has_topic(self, id: NodeId) -> bool {
        self.topic(id, "").is_some()
    }

    /// The topic that a struct names, or else gives the id of, followed by `suffix`.
    fn topic(self, id: NodeId, suffix: &str) -> Option<Text> {
        let text = |role| self.bare_text(self.with_role(id, role)?);
        let name = text(Role::TopicName).filter(|name| !name.is_empty());
        let known = name.or_else(|| text(Role::TopicId))?;
        Some(match self.inferred_names.get(&*known) {
            Some(inferred) => Text::topic(&escape_str(inferred), suffix, true),
            None => Text::topic(&known, suffix, false),
        })
    }

    /// Adds the fields of a struct that its subject and error do not cover.
    fn add_fields(self, id: NodeId, has_topic: bool, summary: &mut Summary) {
        let role = self.tree.node(id).map(|node| node.role);
        if role == Some(Role::Batch) {
            return summary.push(self.batch(id));
        }
        let is_record = matches!(role, Some(Role::Record | Role::Message));
        let has_address = self.with_role(id, Role::Host).is_some();
        // Without a topic, the first string usually names the struct: a member, config or header.
        let mut wants_name = !has_topic && summary.partition.is_none();
        let is_partition = self.partition(id).is_some();
        for (child, node) in self.fields(id) {
            if let Some(fact) = self.partition_fact(child, node, is_partition) {
                summary.details.insert(summary.n_facts, fact);
                summary.n_facts += 1;
                continue;
            }
            if node.role == Role::Records && is_large(self.tree) && !self.is_unset(child, node) {
                summary.details.insert(0, counted(self.tree.n_records(child), "record").into());
                summary.n_facts += 1;
            }
            let value = self.tree.value(child);
            let is_essential = match node.role {
                Role::Offset { absolute } => {
                    summary.details.push(format!("offset={absolute}").into());
                    continue;
                }
                Role::Payload | Role::Compressed => true,
                _ if is_record && value.is_some() => continue,
                Role::TopicId => {
                    let id =
                        self.bare_text(child).filter(|id| self.inferred_names.contains_key(&**id));
                    summary.details.extend(id);
                    continue;
                }
                Role::TopicName | Role::Partition | Role::ApiKey => continue,
                Role::BrokerId | Role::Host | Role::Port if has_address => continue,
                Role::ErrorCode => continue,
                _ if self.is_unset(child, node) => continue,
                Role::GroupId | Role::TransactionalId => {
                    wants_name = false;
                    true
                }
                _ => matches!(value, Some(Value::String(..))) && std::mem::take(&mut wants_name),
            };
            match (self.field(child, true), is_essential) {
                (Some(field), true) => summary.push(field),
                (Some(field), false) => summary.details.push(field),
                (None, _) => {}
            }
        }
        if summary.partition.is_none() && summary.essence.is_empty() && !summary.details.is_empty()
        {
            summary.essence = summary.details.remove(0);
        }
        for detail in &mut summary.details {
            *detail = " " + std::mem::take(detail);
        }
    }

    /// One of the [`PARTITION_FACTS`] in its short form, as in `isr=1,2,3`. An offset counts only in
    /// a struct that `is_partition`, and if it is not negative.
    fn partition_fact(self, id: NodeId, node: &Node, is_partition: bool) -> Option<Text> {
        let (_, label) = PARTITION_FACTS.iter().find(|(name, _)| *name == node.name)?;
        if matches!(self.tree.value(id), Some(Value::Int64(offset)) if offset < 0 || !is_partition)
        {
            return None;
        }
        let value = self.value_text(id).unwrap_or_else(|| Text::joined(",", self.elements(id)));
        Some(*label + value)
    }

    /// The offsets, record count and attributes of a batch.
    fn batch(self, id: NodeId) -> String {
        let batch = self.within_batch(id, |inner, id| inner.batch_facts(id));
        let batch = batch.unwrap_or_else(|| self.batch_facts(id));
        let offsets = batch.offsets.map(|(first, last)| {
            if first == last {
                format!("offset {first}")
            } else {
                format!("offsets {first}-{last}")
            }
        });
        let count = batch.n_records.map(|n| format!("{n} record{}", if n == 1 { "" } else { "s" }));
        let parts = [offsets, count, batch.attributes];
        parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }

    pub(super) fn batch_facts(self, id: NodeId) -> BatchFacts {
        let (mut offsets, mut n_records, mut attributes) = (None, None, None);
        for (child, node) in self.fields(id) {
            match (node.role, self.tree.value(child)) {
                (Role::Offset { absolute }, _) => {
                    offsets = Some((offsets.map_or(absolute, |(first, _)| first), absolute));
                }
                (Role::RecordsCount, Some(Value::Int32(n))) => n_records = Some(n),
                (_, Some(value)) if node.meaning == Meaning::Attributes(Attributes::Batch) => {
                    attributes = explain::meaning(node, &value, self.tree.cluster());
                }
                _ => {}
            }
        }
        BatchFacts { offsets, n_records, attributes: attributes.map(String::from) }
    }

    /// The start of what an array, bytes field or tagged field contains, to follow its `size`.
    fn contents(self, id: NodeId, node: &Node, size: &str) -> Vec<Text> {
        let (items, separator) = match node.shape {
            Shape::Message { .. } | Shape::Frame => return Vec::new(),
            Shape::Array { .. } => (self.elements(id), ", "),
            _ if node.role == Role::Records => (self.elements(id), "; "),
            _ if node.role == Role::Compressed => return Vec::new(),
            _ => (self.nested_fields(id), " "),
        };
        let first = if size.is_empty() { "" } else { ": " };
        let separators = std::iter::once(first).chain(std::iter::repeat(separator));
        let parts = separators.zip(items);
        parts.map(|(lead, item)| lead + item).collect()
    }

    /// A short label for each of the first elements of an array.
    fn elements(self, id: NodeId) -> Vec<Text> {
        if let Some(indexes) = self.partition_indexes(id).filter(|all| !all.is_empty()) {
            return vec![ranges(indexes).into()];
        }
        listed(self.fields(id).filter_map(|(element, node)| {
            if self.tree.value(element).is_some() {
                return self.value_text(element);
            }
            if node.role == Role::Batch {
                return Some(self.batch(element).into());
            }
            self.subject(element, id).or_else(|| {
                let mut fields = self.fields(element);
                let (name, _) = fields.find(|&(field, node)| {
                    node.role == Role::Payload
                        || matches!(self.tree.value(field), Some(Value::String(..)))
                })?;
                self.value_text(name)
            })
        }))
    }

    /// The indexes of an array whose elements are all different partitions of the enclosing topic.
    fn partition_indexes(self, id: NodeId) -> Option<BTreeSet<i32>> {
        let mut indexes = BTreeSet::new();
        for element in self.tree.children(id).filter(|&child| !self.tree.is_missing(child)) {
            let index = match self.tree.node(element).filter(|node| is_content(node)) {
                None => continue,
                Some(node) if node.role == Role::Partition => element,
                Some(_) if self.has_topic(element) => return None,
                Some(_) => self.with_role(element, Role::Partition)?,
            };
            match self.tree.value(index) {
                Some(Value::Int32(index @ 0..))
                    if indexes.insert(index) && indexes.len() <= MAX_RANGED_PARTITIONS => {}
                _ => return None,
            }
        }
        Some(indexes)
    }

    /// The first leaves at any depth below node `id`, as `name=value`.
    fn nested_fields(self, id: NodeId) -> Vec<Text> {
        let nodes =
            self.tree.descendants(id).take(MAX_NODES).filter(|&id| !self.tree.is_missing(id));
        listed(nodes.filter_map(|leaf| {
            let node = self.tree.node(leaf).filter(|node| is_content(node))?;
            (!self.is_unset(leaf, node)).then(|| self.field(leaf, false))?
        }))
    }

    /// A field as `name=value`. A compound is omitted unless `may_nest`.
    fn field(self, id: NodeId, may_nest: bool) -> Option<Text> {
        let node = self.tree.node(id)?;
        let value = match node.shape {
            _ if self.tree.value(id).is_some() => self.value_text(id)?,
            _ if !may_nest => return None,
            Shape::Array { len, .. } => match self.elements(id) {
                labels if labels.is_empty() => format!("({})", len?).into(),
                labels => "[" + Text::joined(", ", labels) + "]",
            },
            Shape::Content { ty, len } if node.role == Role::Compressed => {
                format!("({ty}, {len} bytes)").into()
            }
            Shape::Content { .. } if node.role == Role::Payload => payload_text(self.tree, id)
                .unwrap_or_else(|| {
                    let fields = Text::joined(" ", self.nested_fields(id));
                    format!("{{{}}}", cut_to_width(&fields, MAX_VALUE_WIDTH))
                })
                .into(),
            Shape::Content { len, .. } => format!("({len} bytes)").into(),
            _ => return None,
        };
        Some(Text::from(self.tree.name(id)) + "=" + value)
    }

    /// The start of a decoded key or value: its text or, if it `is_folded`, its first fields.
    pub(in crate::tui::message) fn payload(self, id: NodeId, is_folded: bool) -> Option<String> {
        if self.tree.node(id)?.role != Role::Payload {
            return None;
        }
        let fields = || is_folded.then(|| Text::joined(" ", self.nested_fields(id)).into());
        payload_text(self.tree, id).or_else(fields).filter(|text| !text.is_empty())
    }

    /// The value of a leaf, without quotes; `None` if it is null or the nil UUID.
    fn bare_text(self, id: NodeId) -> Option<Text> {
        match self.tree.value(id)? {
            Value::Null(_) => None,
            Value::Uuid(uuid) if uuid.is_nil() => None,
            Value::String(text, _) => Some(Text::value(&string_text(text))),
            _ => self.value_text(id),
        }
    }

    /// The value of a leaf, by its name if it has one.
    fn value_text(self, id: NodeId) -> Option<Text> {
        let (node, value) = (self.tree.node(id)?, self.tree.value(id)?);
        if self.tree.is_all_hidden(id) {
            return Some(HIDDEN.into());
        }
        if (node.role == Role::ApiKey || matches!(node.meaning, Meaning::Choice(_)))
            && let Some(name) = explain::meaning(node, &value, self.tree.cluster())
            && name != "unknown"
        {
            return Some((*name).into());
        }
        let text = match value {
            Value::Null(_) => "null".to_owned(),
            Value::String(text, _) => format!("\"{}\"", string_text(text)),
            Value::Bytes(bytes, _) => bytes_text(bytes),
            Value::Uuid(uuid) => match self.tree.cluster().topic(uuid) {
                Some(name) if node.role == Role::TopicId => string_text(name.as_bytes()),
                _ => explain::base64(uuid),
            },
            Value::Bool(value) => value.to_string(),
            Value::Float64(value) => value.to_string(),
            _ => integer(value)?.to_string(),
        };
        let may_be_name = matches!(value, Value::String(..) | Value::Uuid(_));
        Some(if may_be_name { Text::value(&text) } else { text.into() })
    }

    /// Whether a field says nothing: it is null or empty, or holds the usual sentinel.
    fn is_unset(self, id: NodeId, node: &Node) -> bool {
        match self.tree.value(id) {
            None => matches!(
                node.shape,
                Shape::Array { len: None | Some(0), .. } | Shape::Content { len: 0, .. }
            ),
            Some(Value::Null(_) | Value::String([], _) | Value::Bytes([], _)) => true,
            Some(Value::Uuid(uuid)) => uuid.is_nil(),
            Some(value) => match node.role {
                Role::Throttle | Role::ErrorCode => integer(value) == Some(0),
                _ => {
                    integer(value) == Some(-1)
                        && !matches!(node.meaning, Meaning::Plain | Meaning::Choice(_))
                }
            },
        }
    }

    /// The leaf with this role among the fields of a struct.
    fn with_role(self, id: NodeId, role: Role) -> Option<NodeId> {
        if matches!(self.tree.node(id)?.shape, Shape::Array { .. }) {
            return None;
        }
        let mut fields = self.fields(id);
        let found =
            fields.find(|&(field, node)| node.role == role && self.tree.value(field).is_some());
        found.map(|(field, _)| field)
    }

    /// The first children of a node, without those that only encode it or were not sent.
    fn fields(self, id: NodeId) -> impl Iterator<Item = (NodeId, &'a Node)> {
        let children = self.tree.children(id).take(MAX_NODES);
        children
            .filter(move |&child| !self.tree.is_missing(child))
            .filter_map(move |child| Some((child, self.tree.node(child)?)))
            .filter(|(_, node)| is_content(node))
    }
}

/// Whether a node carries information, rather than encoding or standing in for other nodes.
fn is_content(node: &Node) -> bool {
    !matches!(
        node.role,
        Role::FrameSize
            | Role::Length { .. }
            | Role::Size { .. }
            | Role::TaggedCount
            | Role::Encoding
            | Role::Checksum { .. }
            | Role::Undecoded
            | Role::NotCaptured
    )
}

/// The first items, and an ellipsis if there are more.
fn listed(mut items: impl Iterator<Item = Text>) -> Vec<Text> {
    let mut first: Vec<Text> = items.by_ref().take(MAX_LISTED).collect();
    first.extend(items.next().map(|_| "…".into()));
    first
}

fn integer(value: Value<'_>) -> Option<i64> {
    Some(match value {
        Value::Int8(value) => value.into(),
        Value::Int16(value) => value.into(),
        Value::Int32(value) | Value::Varint(value) => value.into(),
        Value::Int64(value) | Value::Varlong(value) => value,
        Value::Uint16(value) => value.into(),
        Value::Uint32(value) | Value::Uvarint(value) => value.into(),
        _ => return None,
    })
}
