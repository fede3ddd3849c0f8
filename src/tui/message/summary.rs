//! Summarises a compound node in one line, such as `orders-3 NOT_LEADER_OR_FOLLOWER`.
//!
//! The roles and shapes of the nodes decide what is shown; no API is special. A summary reads a
//! bounded number of nodes and bytes, however large the subtree is.

use super::leaf_index::LeafIndex;
use crate::analysis::model::{escape, hex};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::cut_to_width;
use crate::protocol::event::{Attributes, Meaning, Node, Role, Shape, Value};
use crate::protocol::explain::{self, ErrorCode};
use crate::protocol::schema::secrets::HIDDEN;
use crate::protocol::wire::Span;

/// Number of children or descendants that are read from one node.
const MAX_NODES: usize = 32;

/// Number of elements listed for an array, or fields for a nested value.
const MAX_LISTED: usize = 6;

/// Width of one value.
const MAX_VALUE_WIDTH: usize = 48;

/// Number of bytes shown of a value that is not text.
const MAX_HEX_BYTES: usize = 8;

/// The fields that say most about a partition, with the labels that Kafka's tools give them.
const LEADERSHIP: [(&str, &str); 3] = [("LeaderId", "leader"), ("IsrNodes", "isr"), ("Isr", "isr")];

/// A line that can be shortened by omitting details from its end.
#[derive(Debug, Default)]
pub(super) struct Summary {
    /// What identifies the node, and any error in it.
    pub essence: String,
    /// Text to append, each part with its leading separator.
    pub details: Vec<String>,
    pub has_error: bool,
}

impl Summary {
    fn push(&mut self, part: &str) {
        if !self.essence.is_empty() && !part.is_empty() {
            self.essence.push(' ');
        }
        self.essence.push_str(part);
    }
}

/// What the header of a batch says, as far as it was decoded.
pub(super) struct BatchFacts {
    /// The first and the last offset.
    pub offsets: Option<(i64, i64)>,
    count: Option<String>,
    pub attributes: Option<String>,
}

/// Summarises the nodes of one tree.
#[derive(Clone, Copy)]
pub(super) struct Summariser<'a> {
    pub tree: &'a Tree,
    pub leaves: &'a LeafIndex,
}

impl<'a> Summariser<'a> {
    /// The summary of node `id`. `size` describes an array or bytes field: `3 elements`.
    pub(super) fn summary(self, id: NodeId, size: &str) -> Summary {
        let mut summary = Summary::default();
        let Some(node) = self.tree.node(id) else {
            return summary;
        };
        match node.shape {
            Shape::Struct { .. } | Shape::Body { .. } | Shape::Header { .. } => {
                let has_topic = self.topic(id).is_some();
                match self.error(id) {
                    Some(error) => (summary.essence, summary.has_error) = (error, true),
                    None => summary.push(&self.subject(id).unwrap_or_default()),
                }
                self.add_fields(id, has_topic, &mut summary);
            }
            _ => {
                summary.push(size);
                match self.error(id) {
                    Some(error) if size.is_empty() => summary.essence = error,
                    Some(error) => summary.essence = format!("{size}: {error}"),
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

    /// The first error code within node `id`, after the subject that it concerns.
    fn error(self, id: NodeId) -> Option<String> {
        let (&first, others) = self.leaves.errors_in(self.tree, id).split_first()?;
        let Some(Value::Int16(code)) = self.tree.value(first) else {
            return None;
        };
        let mut enclosing = self.tree.ancestors(first).take_while(|&outer| outer >= id);
        let mut text = match enclosing.find_map(|outer| self.subject(outer)) {
            Some(subject) => format!("{subject} {}", ErrorCode(code)),
            None => ErrorCode(code).to_string(),
        };
        if !others.is_empty() {
            text.push_str(&format!(" (+{} more)", others.len()));
        }
        Some(text)
    }

    /// The partition, topic, broker or API that a struct is about.
    pub(super) fn subject(self, id: NodeId) -> Option<String> {
        let text = |role| self.bare_text(self.with_role(id, role)?);
        if let Some(partition) = text(Role::Partition) {
            let mut enclosing = std::iter::once(id).chain(self.tree.ancestors(id));
            return Some(match enclosing.find_map(|outer| self.topic(outer)) {
                Some(topic) => format!("{topic}-{partition}"),
                None => format!("partition {partition}"),
            });
        }
        let broker = || {
            let (host, port) = (text(Role::Host)?, text(Role::Port)?);
            let broker = text(Role::BrokerId).filter(|_| !host.is_empty())?;
            Some(format!("broker {broker} at {host}:{port}"))
        };
        self.topic(id).or_else(broker).or_else(|| text(Role::ApiKey))
    }

    /// The topic that a struct names, or else gives the id of.
    fn topic(self, id: NodeId) -> Option<String> {
        let text = |role| self.bare_text(self.with_role(id, role)?);
        let name = text(Role::TopicName).filter(|name| !name.is_empty());
        name.or_else(|| text(Role::TopicId))
    }

    /// Adds the fields of a struct that its subject and error do not cover.
    fn add_fields(self, id: NodeId, has_topic: bool, summary: &mut Summary) {
        let role = self.tree.node(id).map(|node| node.role);
        if role == Some(Role::Batch) {
            return summary.push(&self.batch(id));
        }
        let is_record = matches!(role, Some(Role::Record | Role::Message));
        let has_address = self.with_role(id, Role::Host).is_some();
        // Without a topic, the first string usually names the struct: a member, config or header.
        let mut wants_name = !has_topic;
        let mut n_leading = 0;
        for (child, node) in self.fields(id) {
            let value = self.tree.value(child);
            let is_essential = match node.role {
                Role::Offset { absolute } => {
                    summary.details.push(format!(" offset={absolute}"));
                    continue;
                }
                Role::Payload | Role::Compressed => true,
                _ if is_record && value.is_some() => continue,
                Role::TopicName | Role::TopicId | Role::Partition | Role::ApiKey => continue,
                Role::BrokerId | Role::Host | Role::Port if has_address => continue,
                Role::ErrorCode => continue,
                _ if LEADERSHIP.iter().any(|(name, _)| *name == node.name) => {
                    summary.details.insert(n_leading, self.leadership(child, node));
                    n_leading += 1;
                    continue;
                }
                _ if self.is_unset(child, node) => continue,
                Role::GroupId | Role::TransactionalId => {
                    wants_name = false;
                    true
                }
                _ => matches!(value, Some(Value::String(..))) && std::mem::take(&mut wants_name),
            };
            match (self.field(child, true), is_essential) {
                (Some(field), true) => summary.push(&field),
                (Some(field), false) => summary.details.push(format!(" {field}")),
                (None, _) => {}
            }
        }
        if summary.essence.is_empty() && !summary.details.is_empty() {
            let first = summary.details.remove(0);
            summary.push(first.trim_start());
        }
    }

    /// One of the [`LEADERSHIP`] fields in its short form, as in ` isr=1,2,3`.
    fn leadership(self, id: NodeId, node: &Node) -> String {
        let label = LEADERSHIP.iter().find(|(name, _)| *name == node.name);
        let value = self.value_text(id).unwrap_or_else(|| self.elements(id).join(","));
        format!(" {}={value}", label.map_or(node.name, |&(_, label)| label))
    }

    /// The offsets, record count and attributes of a batch.
    fn batch(self, id: NodeId) -> String {
        let batch = self.batch_facts(id);
        let offsets = batch.offsets.map(|(first, last)| match first == last {
            true => format!("offset {first}"),
            false => format!("offsets {first}-{last}"),
        });
        let parts = [offsets, batch.count, batch.attributes];
        parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }

    pub(super) fn batch_facts(self, id: NodeId) -> BatchFacts {
        let (mut offsets, mut count, mut attributes) = (None, None, None);
        for (child, node) in self.fields(id) {
            match (node.role, self.tree.value(child)) {
                (Role::Offset { absolute }, _) => {
                    offsets = Some((offsets.map_or(absolute, |(first, _)| first), absolute));
                }
                (Role::RecordsCount, Some(Value::Int32(1))) => count = Some("1 record".to_owned()),
                (Role::RecordsCount, Some(Value::Int32(n))) => count = Some(format!("{n} records")),
                (_, Some(value)) if node.meaning == Meaning::Attributes(Attributes::Batch) => {
                    attributes = explain::meaning(node, &value, self.tree.cluster());
                }
                _ => {}
            }
        }
        BatchFacts { offsets, count, attributes: attributes.map(String::from) }
    }

    /// The start of what an array, bytes field or tagged field contains, to follow its `size`.
    fn contents(self, id: NodeId, node: &Node, size: &str) -> Vec<String> {
        let (items, separator) = match node.shape {
            Shape::Message { .. } | Shape::Frame => return Vec::new(),
            Shape::Array { .. } => (self.elements(id), ", "),
            _ if node.role == Role::Records => (self.elements(id), "; "),
            _ if node.role == Role::Compressed => return Vec::new(),
            _ => match self.payload_text(id, node) {
                Some(text) => (vec![text], " "),
                None => (self.nested_fields(id), " "),
            },
        };
        let first = if size.is_empty() { "" } else { ": " };
        let separators = std::iter::once(first).chain(std::iter::repeat(separator));
        let parts = separators.zip(items);
        parts.map(|(lead, item)| format!("{lead}{item}")).collect()
    }

    /// A short label for each of the first elements of an array.
    fn elements(self, id: NodeId) -> Vec<String> {
        listed(self.fields(id).filter_map(|(element, node)| {
            if self.tree.value(element).is_some() {
                return self.value_text(element);
            }
            if node.role == Role::Batch {
                return Some(self.batch(element));
            }
            self.subject(element).or_else(|| {
                let mut fields = self.fields(element);
                let (name, _) = fields.find(|&(field, node)| {
                    node.role == Role::Payload
                        || matches!(self.tree.value(field), Some(Value::String(..)))
                })?;
                self.value_text(name)
            })
        }))
    }

    /// The first leaves at any depth below node `id`, as `name=value`.
    fn nested_fields(self, id: NodeId) -> Vec<String> {
        let nodes =
            self.tree.descendants(id).take(MAX_NODES).filter(|&id| !self.tree.is_missing(id));
        listed(nodes.filter_map(|leaf| {
            let node = self.tree.node(leaf).filter(|node| is_content(node))?;
            (!self.is_unset(leaf, node)).then(|| self.field(leaf, false))?
        }))
    }

    /// A field as `name=value`. A compound is omitted unless `may_nest`.
    fn field(self, id: NodeId, may_nest: bool) -> Option<String> {
        let node = self.tree.node(id)?;
        let value = match node.shape {
            _ if self.tree.value(id).is_some() => self.value_text(id)?,
            _ if !may_nest => return None,
            Shape::Array { len, .. } => match self.elements(id) {
                labels if labels.is_empty() => format!("({})", len?),
                labels => format!("[{}]", cut_to_width(&labels.join(", "), MAX_VALUE_WIDTH)),
            },
            Shape::Content { ty, len } if node.role == Role::Compressed => {
                format!("({ty}, {len} bytes)")
            }
            Shape::Content { .. } if node.role == Role::Payload => {
                self.payload_text(id, node).unwrap_or_else(|| {
                    let fields = self.nested_fields(id).join(" ");
                    format!("{{{}}}", cut_to_width(&fields, MAX_VALUE_WIDTH))
                })
            }
            Shape::Content { len, .. } => format!("({len} bytes)"),
            _ => return None,
        };
        Some(format!("{}={value}", self.tree.name(id)))
    }

    /// A key or value that was decoded from text, such as JSON, as that text.
    fn payload_text(self, id: NodeId, node: &Node) -> Option<String> {
        if node.role != Role::Payload {
            return None;
        }
        let span = self.tree.value_span(id);
        let start = Span { len: span.len.min(4 * MAX_VALUE_WIDTH), ..span };
        let bytes = self.tree.masked(start);
        let text = text_start(&bytes)?;
        Some(cut_to_width(&escape(text).replace("\\\"", "\""), MAX_VALUE_WIDTH))
    }

    /// The value of a leaf, without quotes; `None` if it is null or the nil UUID.
    fn bare_text(self, id: NodeId) -> Option<String> {
        match self.tree.value(id)? {
            Value::Null(_) => None,
            Value::Uuid(uuid) if uuid.is_nil() => None,
            Value::String(text, _) if !self.tree.is_hidden(id) => Some(short_text(text)),
            _ => self.value_text(id),
        }
    }

    /// The value of a leaf, by its name if it has one.
    fn value_text(self, id: NodeId) -> Option<String> {
        let (node, value) = (self.tree.node(id)?, self.tree.value(id)?);
        if self.tree.is_hidden(id) {
            return Some(HIDDEN.to_owned());
        }
        if (node.role == Role::ApiKey || matches!(node.meaning, Meaning::Choice(_)))
            && let Some(name) = explain::meaning(node, &value, self.tree.cluster())
            && name != "unknown"
        {
            return Some(name.into_owned());
        }
        Some(match value {
            Value::Null(_) => "null".to_owned(),
            Value::String(text, _) => format!("\"{}\"", short_text(text)),
            Value::Bytes(bytes, _) => bytes_text(bytes),
            Value::Uuid(uuid) => match self.tree.cluster().topic(uuid) {
                Some(name) if node.role == Role::TopicId => short_text(name.as_bytes()),
                _ => explain::base64(uuid),
            },
            Value::Bool(value) => value.to_string(),
            Value::Float64(value) => value.to_string(),
            _ => integer(value)?.to_string(),
        })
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
fn listed(mut items: impl Iterator<Item = String>) -> Vec<String> {
    let mut first: Vec<String> = items.by_ref().take(MAX_LISTED).collect();
    first.extend(items.next().map(|_| "…".to_owned()));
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

fn bytes_text(bytes: &[u8]) -> String {
    match (text_start(bytes), bytes.get(..MAX_HEX_BYTES)) {
        (Some(text), _) => format!("\"{}\"", short_text(text)),
        (None, Some(start)) if start.len() < bytes.len() => format!("0x{}…", hex(start)),
        (None, _) => format!("0x{}", hex(bytes)),
    }
}

/// As much of `bytes` as a summary can show, if that is UTF-8 without control characters.
fn text_start(bytes: &[u8]) -> Option<&[u8]> {
    let start = bytes.get(..4 * MAX_VALUE_WIDTH).unwrap_or(bytes);
    let text = start.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    // The limit may split a character.
    let is_whole = text.len() == start.len() || text.len() + 4 > 4 * MAX_VALUE_WIDTH;
    (is_whole && !text.chars().any(char::is_control)).then_some(text.as_bytes())
}

fn short_text(text: &[u8]) -> String {
    let start = text.get(..4 * MAX_VALUE_WIDTH).unwrap_or(text);
    cut_to_width(&escape(start), MAX_VALUE_WIDTH)
}
