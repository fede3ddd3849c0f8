//! Replaces the keys and values of records with their fields (see `value_format`).
//!
//! This is a separate pass, so that only outputs that show the fields pay for them. It adds no
//! problems: a value that cannot be decoded is not a protocol violation.

mod splicer;

use std::sync::{Arc, OnceLock};

use super::{Builder, Entry, NodeId, Stored, Tree, notable, secrets::has_role};
use crate::protocol::event::{Prefix, Role, Section, Shape, Value, Walker};
use crate::protocol::records::Payload;
use crate::protocol::value_format::{
    self, Decoded, ExactJson, Field, Format, Header, MAX_FIELDS_PER_MESSAGE,
    MAX_INFLATED_PER_MESSAGE, Projection, SchemaId, Shortfall, WHOLE,
    interpret::{self, LogicalValues},
};
use crate::protocol::wire::{BufferId, Cursor};
use splicer::{Splicer, node};

/// The name of the leaves that hold the punctuation and white space of JSON.
const SYNTAX: &str = "syntax";

/// The state and results of [`Tree::decode_payloads`].
#[derive(Clone, Debug, Default)]
pub(super) struct Payloads {
    /// Whether the pass has run, or must not.
    is_final: bool,
    /// What the pass has decoded, for the batches of an outline that are opened later.
    request: Option<(Arc<Projection>, Purpose)>,
    /// For a filter, why a key or value lacks its fields. The batches of an outline share it.
    shortfall: Option<Arc<OnceLock<Shortfall>>>,
    /// The topic of records that follow no topic field.
    topic: Option<String>,
    /// Sorted by node.
    details: Vec<(NodeId, Detail)>,
    /// Sorted by node.
    values: Vec<(NodeId, Arc<PayloadValue>)>,
}

/// What replaces the leaf of a key, value or header.
enum Expansion {
    Decoded(Decoded, LogicalValues),
    /// Fields that are only displayed, with a remark.
    Interpreted(Field, String),
}

/// What the fields are for. Filters see no interpretations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Purpose {
    Display,
    Filter,
}

/// The parts of a node that are computed from the data, and so cannot be in a [`Node`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Detail {
    name: Option<Box<str>>,
    remark: Option<Box<str>>,
    is_interpreted: bool,
    is_map_entry: bool,
    /// The value of a [`Stored::Text`] leaf.
    pub text: Option<Box<str>>,
}

/// A decoded key or value as a whole.
#[derive(Clone, Debug)]
pub(crate) struct PayloadValue {
    pub schema_id: Option<SchemaId>,
    pub is_guess: bool,
    /// The value, or the reason why there is none.
    pub json: Result<ExactJson, String>,
}

impl Payloads {
    /// The same state for another arena.
    pub(super) fn without_nodes(&self) -> Payloads {
        let (request, topic) = (self.request.clone(), self.topic.clone());
        Payloads { is_final: self.is_final, request, topic, ..Payloads::default() }
    }

    /// Gives `copy`, the last node so far, what `from` has for node `id`.
    pub(super) fn copy_node(&mut self, from: &Payloads, id: NodeId, copy: NodeId) {
        self.details.extend(lookup(&from.details, id).map(|it| (copy, it.clone())));
        self.values.extend(lookup(&from.values, id).map(|it| (copy, Arc::clone(it))));
    }
}

impl Tree {
    /// Whether node `id` is only punctuation or white space between the members of a JSON value.
    pub(crate) fn is_syntax(&self, id: NodeId) -> bool {
        self.node(id).is_some_and(|node| node.role == Role::Encoding && node.name == SYNTAX)
    }

    /// Decodes the keys and values that have a known format. This renumbers the nodes.
    pub(crate) fn decode_payloads(&mut self) {
        self.expand_payloads(WHOLE, Purpose::Display);
        self.update_other_reading(Tree::decode_payloads);
    }

    /// Decodes the keys and values if `other`, a reading of the same bytes, has done so.
    pub(super) fn decode_payloads_like(&mut self, other: &Tree) {
        self.payloads.topic = other.payloads.topic.clone();
        if other.payloads.is_final {
            self.decode_payloads();
        }
    }

    /// Decodes the keys and values of a batch of `topic` as `outline` has.
    pub(super) fn decode_payloads_as_part_of(&mut self, outline: &Tree, topic: Option<&str>) {
        self.set_topic(topic.or(outline.payloads.topic.as_deref()));
        if let Some((kept, purpose)) = &outline.payloads.request {
            self.payloads.shortfall.clone_from(&outline.payloads.shortfall);
            self.expand_payloads(kept, *purpose);
        }
    }

    /// The same for a filter: the fields that `kept` does not keep may be omitted.
    pub(crate) fn decode_payload_parts(&mut self, kept: &Projection) {
        self.payloads.shortfall = Some(Arc::default());
        self.expand_payloads(kept, Purpose::Filter);
    }

    /// Why that has left a key or value of the batches read so far undecoded, unless its data is at fault.
    pub(crate) fn payload_shortfall(&self) -> Option<Shortfall> {
        self.payloads.shortfall.as_ref()?.get().copied()
    }

    fn expand_payloads(&mut self, kept: &Projection, purpose: Purpose) {
        if std::mem::replace(&mut self.payloads.is_final, true) {
            return;
        }
        if self.is_outline() {
            self.payloads.request = Some((Arc::new(kept.clone()), purpose));
        }
        let found = find(self, kept, purpose);
        if let Some(shortfall) = &self.payloads.shortfall {
            let mut reasons = found.iter().filter_map(|(_, expansion)| match expansion {
                Expansion::Decoded(decoded, _) => decoded.shortfall(),
                _ => None,
            });
            if let Some(reason) = reasons.next() {
                shortfall.get_or_init(|| reason);
            }
        }
        if !found.is_empty() {
            self.splice(found, Splicer::expand);
        }
    }

    /// The tree after [`Tree::decode_payloads`].
    pub(crate) fn with_payloads(mut self) -> Tree {
        self.decode_payloads();
        self
    }

    /// The tree of a key or value outside a record: its framing, and then `data`.
    pub(crate) fn of_value(name: &'static str, bytes: &[u8], decoded: Decoded) -> Tree {
        let (ty, len) = ("bytes", bytes.len());
        let root = node(name, Shape::Content { ty, len }, Role::Plain, "");
        let data = node("data", Shape::Leaf { ty }, Role::Payload, "");
        let (mut tree, _) = Builder::build(bytes.to_vec(), |bytes, sink| {
            let mut cursor = Cursor::new(bytes, BufferId::FRAME);
            Walker::new(sink).compound(&root, &mut cursor, |walker, cursor| {
                cursor.finish();
                walker.value(&data, Value::Bytes(bytes, Prefix::None), cursor.since(0));
                Ok(())
            })
        });
        let may_interpret =
            is_fully_visible(&tree, NodeId::ROOT) && interpret::is_enabled(None, Payload::Value);
        let notes = if may_interpret { logical_values(&decoded) } else { LogicalValues::new() };
        let found = tree.nodes().next_back().map(|id| (id, (decoded, notes)));
        tree.splice(found.into_iter().collect(), Splicer::standalone_payload);
        tree
    }

    /// Names the topic of a log segment's records, which selects their schemas.
    pub(crate) fn set_topic(&mut self, topic: Option<&str>) {
        self.payloads.topic = topic.map(str::to_owned);
    }

    /// The topic of standalone batches, if it is known.
    pub(super) fn topic(&self) -> Option<&str> {
        self.payloads.topic.as_deref()
    }

    /// Makes [`Tree::decode_payloads`] do nothing.
    pub(crate) fn keep_payloads_opaque(&mut self) {
        self.payloads.is_final = true;
    }

    /// The name of a node. One that comes from the data is escaped.
    pub(crate) fn name(&self, id: NodeId) -> &str {
        let own = self.detail(id).and_then(|detail| detail.name.as_deref());
        own.or(self.node(id).map(|node| node.name)).unwrap_or_default()
    }

    /// Escaped text about this particular node, such as the reason why it was not decoded.
    pub(crate) fn remark(&self, id: NodeId) -> Option<&str> {
        self.detail(id)?.remark.as_deref()
    }

    /// The value of a decoded key or value.
    pub(crate) fn payload_value(&self, id: NodeId) -> Option<&PayloadValue> {
        lookup(&self.payloads.values, id).map(Arc::as_ref)
    }

    /// Whether the children of a key, value or header are only displayed, and have no JSON value.
    pub(crate) fn is_interpreted(&self, id: NodeId) -> bool {
        self.detail(id).is_some_and(|detail| detail.is_interpreted)
    }

    /// Whether node `id` is a decoded key or value, or one of its fields.
    pub(crate) fn is_in_payload(&self, id: NodeId) -> bool {
        std::iter::once(id).chain(self.ancestors(id)).any(|it| self.payload_value(it).is_some())
    }

    /// Whether node `id` is an entry of a Protobuf map.
    pub(crate) fn is_map_entry(&self, id: NodeId) -> bool {
        self.detail(id).is_some_and(|detail| detail.is_map_entry)
    }

    pub(super) fn detail(&self, id: NodeId) -> Option<&Detail> {
        lookup(&self.payloads.details, id)
    }

    /// Rebuilds the arena with each leaf in `found` replaced by the nodes that `expand` adds.
    fn splice<T>(&mut self, found: Vec<(NodeId, T)>, expand: fn(&mut Splicer, Entry, T, &[u8])) {
        let mut splicer = Splicer::new(self.buffers.len());
        let mut found = found.into_iter().peekable();
        // The new index of each old node, and of the end.
        let mut moved: Vec<u32> = Vec::with_capacity(self.len() + 1);
        let new_id = |moved: &[u32], old: usize| NodeId(moved.get(old).copied().unwrap_or(0));
        let mut compounds = Vec::new();
        for (id, entry) in self.nodes().zip(&self.entries) {
            moved.push(splicer.next_id().0);
            let parent = new_id(&moved, entry.parent.idx());
            let entry = Entry { parent, ..*entry };
            match found.next_if(|(leaf, _)| *leaf == id) {
                Some((_, decoded)) => {
                    let bytes = self.raw_data(id).unwrap_or_default();
                    expand(&mut splicer, entry, decoded, bytes);
                }
                None => {
                    let new = splicer.push(entry, Detail::default());
                    compounds.extend(
                        matches!(entry.stored, Stored::Compound).then_some((new, entry.end)),
                    );
                }
            }
        }
        moved.push(splicer.next_id().0);
        for (id, old_end) in compounds {
            splicer.close(id, new_id(&moved, old_end as usize));
        }
        for problem in &mut self.problems {
            problem.node = new_id(&moved, problem.node.idx());
        }
        for (id, fault) in &mut self.diagnosis.faults {
            // An expanded value has a child row for its length, which takes over a fault in that
            // length.
            let [new, next] = [id.idx(), id.idx() + 1].map(|old| new_id(&moved, old));
            let first_child = splicer.entries.get(new.idx() + 1).filter(|_| next.0 > new.0 + 1);
            let is_in_length = first_child.is_some_and(|length| length.span == fault.span);
            *id = NodeId(new.0 + u32::from(is_in_length));
        }
        for buffer in &mut self.buffers {
            let [start, end] =
                [buffer.nodes.start, buffer.nodes.end].map(|old| new_id(&moved, old as usize).0);
            buffer.nodes = start..end;
        }
        self.outline.renumber(|id| new_id(&moved, id.idx()));
        self.buffers.append(&mut splicer.buffers);
        self.notable = notable::of(&splicer.entries);
        self.entries = splicer.entries;
        self.payloads.details = splicer.details;
        self.payloads.values = splicer.values;
        self.payloads.is_final = true;
    }
}

fn lookup<T>(sorted: &[(NodeId, T)], id: NodeId) -> Option<&T> {
    let idx = sorted.binary_search_by_key(&id, |(id, _)| *id).ok()?;
    sorted.get(idx).map(|(_, found)| found)
}

/// Decodes the keys, values and known headers of data records, in wire order.
fn find(tree: &Tree, kept: &Projection, purpose: Purpose) -> Vec<(NodeId, Expansion)> {
    let mut found = Vec::new();
    if !has_role(tree, &[Role::Payload]) {
        return found;
    }
    let (mut n_fields, mut n_inflated, mut n_buffers) = (0, 0, tree.buffers.len());
    let mut topic = tree.payloads.topic.as_deref();
    for (id, Entry { node, .. }) in tree.notable_entries() {
        match (node.role, tree.raw_value(id)) {
            (Role::TopicName | Role::TopicId, _) => {
                topic = topic_named_by(tree, id).unwrap_or(topic)
            }
            (Role::Payload, Some(Value::Bytes(bytes, _))) => {
                let may_interpret = purpose == Purpose::Display
                    && n_fields <= MAX_FIELDS_PER_MESSAGE
                    && is_fully_visible(tree, id);
                let Some((record, payload)) = data_record(tree, id) else {
                    if may_interpret
                        && let Some(key) = header_key(tree, id)
                        && let Some(field) = interpret::header_field(topic, key, bytes)
                    {
                        n_fields += field.n_fields();
                        found.push((id, Expansion::Interpreted(field, String::new())));
                    }
                    continue;
                };
                if n_inflated > MAX_INFLATED_PER_MESSAGE || n_buffers > u16::MAX.into() {
                    let why = "the message exceeds the limit on decompressed data";
                    let mut refused = Decoded::refused(why.to_owned());
                    refused.is_guess = true;
                    refused.exceeds_limit = true;
                    found.push((id, Expansion::Decoded(refused, LogicalValues::new())));
                    continue;
                }
                let headers = headers(tree, record);
                let decoded = value_format::decode(topic, payload, bytes, headers, kept);
                let may_interpret = may_interpret && interpret::is_enabled(topic, payload);
                if may_interpret
                    && let Some(guess) = interpret::Guess::of(payload, bytes, decoded.as_ref())
                {
                    let remark = guess.remark();
                    n_fields += guess.field.n_fields();
                    found.push((id, Expansion::Interpreted(guess.field, remark)));
                    continue;
                }
                let Some(mut decoded) = decoded else {
                    continue;
                };
                if n_fields > MAX_FIELDS_PER_MESSAGE {
                    let why =
                        format!("the message exceeds the limit of {MAX_FIELDS_PER_MESSAGE} fields");
                    decoded.data = Err(why);
                    decoded.exceeds_limit = true;
                }
                n_fields += decoded.data.as_ref().map_or(0, Field::n_fields);
                if let Some(inflated) = &decoded.inflated {
                    (n_inflated, n_buffers) = (n_inflated + inflated.len(), n_buffers + 1);
                }
                let notes =
                    if may_interpret { logical_values(&decoded) } else { LogicalValues::new() };
                found.push((id, Expansion::Decoded(decoded, notes)));
            }
            _ => {}
        }
    }
    found
}

/// The decimals, dates and times in a Connect envelope.
fn logical_values(decoded: &Decoded) -> LogicalValues {
    match (&decoded.data, decoded.format) {
        (Ok(root), Some(Format::Json)) => interpret::logical_values(root).unwrap_or_default(),
        _ => LogicalValues::new(),
    }
}

/// If node `id` gives the topic of the records after it, the name of that topic as far as it is known.
pub(super) fn topic_named_by(tree: &Tree, id: NodeId) -> Option<Option<&str>> {
    match (tree.node(id).filter(|node| node.section != Section::Record)?.role, tree.raw_value(id)?)
    {
        (Role::TopicName, Value::String(name, _)) => Some(str::from_utf8(name).ok()),
        (Role::TopicId, Value::Uuid(uuid)) if !uuid.is_nil() => Some(tree.cluster().topic(uuid)),
        _ => None,
    }
}

/// Whether all bytes of a node were captured and none is secret. Secrets that are shown count too,
/// because the TUI can hide them again.
fn is_fully_visible(tree: &Tree, id: NodeId) -> bool {
    let span = tree.span(id);
    !tree.has_secret_in(span) && !tree.overlaps_gap(span)
}

/// The key of the header whose value `id` is.
fn header_key(tree: &Tree, id: NodeId) -> Option<&[u8]> {
    match tree.raw_value(tree.field(tree.parent(id)?, "key")?)? {
        Value::String(key, _) => Some(key),
        _ => None,
    }
}

/// The record whose key or value `id` is, unless it is secret or one of Kafka's own.
fn data_record(tree: &Tree, id: NodeId) -> Option<(NodeId, Payload)> {
    let record = tree.parent(id)?;
    let span = tree.span(id);
    let is_secret = tree
        .secrets
        .binary_search_by_key(&(span.buffer, span.end()), |secret| (secret.buffer, secret.end()));
    let is_record = matches!(tree.node(record)?.role, Role::Record | Role::Message);
    // The keys of control records and internal topics have been decoded already.
    let key = tree.field(record, "key").filter(|&key| tree.value(key).is_some())?;
    let payload = if key == id { Payload::Key } else { Payload::Value };
    (is_record && is_secret.is_err() && !tree.overlaps_gap(span)).then_some((record, payload))
}

fn headers(tree: &Tree, record: NodeId) -> impl Iterator<Item = Header<'_>> {
    let headers = tree.field(record, "headers").into_iter();
    headers.flat_map(move |array| tree.children(array)).filter_map(move |header| {
        let part = |name| tree.field(header, name).and_then(|id| tree.raw_data(id));
        Some((part("key")?, part("value")))
    })
}
