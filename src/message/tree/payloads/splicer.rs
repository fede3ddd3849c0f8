//! Converts the fields of a key or value to tree nodes whose leaves cover all its bytes.

use std::{borrow::Cow, ops::Range, sync::Arc};

use super::{Detail, Expansion, PayloadValue, SYNTAX};
use crate::message::tree::{Buffer, Entry, NodeId, Stored};
use crate::protocol::event::{Meaning, Node, Prefix, Role, Section, Shape, Value};
use crate::protocol::value_format::{
    Content, Decoded, ExactJson, Field, Format, SchemaId, Slot,
    interpret::{LogicalValues, scalar_text},
};
use crate::protocol::wire::{BufferId, Span};

/// Builds the new arena.
#[derive(Default)]
pub(super) struct Splicer {
    pub entries: Vec<Entry>,
    pub details: Vec<(NodeId, Detail)>,
    pub values: Vec<(NodeId, Arc<PayloadValue>)>,
    /// The decompressed keys and values, which follow the tree's `n_old_buffers`.
    pub buffers: Vec<Buffer>,
    n_old_buffers: usize,
    /// The buffer and offset of the current key or value, to which field ranges are relative.
    origin: (BufferId, usize),
    format: Option<Format>,
    logical_values: LogicalValues,
}

impl Splicer {
    pub(super) fn new(n_old_buffers: usize) -> Splicer {
        Splicer { n_old_buffers, ..Splicer::default() }
    }

    pub(super) fn expand(&mut self, leaf: Entry, expansion: Expansion, bytes: &[u8]) {
        match expansion {
            Expansion::Decoded(decoded, logical_values) => {
                self.logical_values = logical_values;
                self.record_payload(leaf, decoded, bytes);
                self.logical_values.clear();
            }
            Expansion::Interpreted(field, note) => {
                self.interpreted(leaf, &field, &note, bytes.len())
            }
        }
    }

    fn interpreted(&mut self, leaf: Entry, field: &Field, note: &str, len: usize) {
        self.origin = (leaf.span.buffer, leaf.span.end() - len);
        let node = Node { shape: Shape::Content { ty: "bytes", len }, ..leaf.node };
        let detail = Detail { is_interpreted: true, ..remark(note) };
        let id = self.push(Entry { node, stored: Stored::Compound, ..leaf }, detail);
        self.length(id, leaf, len);
        match &field.content {
            Content::Object(fields) => self.children(id, field, fields),
            _ => self.field(id, None, field),
        }
        self.close(id, self.next_id());
    }

    fn record_payload(&mut self, leaf: Entry, decoded: Decoded, bytes: &[u8]) {
        if let (true, Err(why)) = (decoded.is_guess, &decoded.data) {
            self.push(leaf, remark(&format!("not decoded: {why}")));
            return;
        }
        let id = self.open_content(leaf, &decoded, bytes.len(), bytes);
        self.length(id, leaf, bytes.len());
        self.framing(id, &decoded, bytes);
        self.data(id, decoded, bytes);
    }

    /// Adds the length prefix of `leaf` to the compound `id` that replaces it.
    fn length(&mut self, id: NodeId, leaf: Entry, len: usize) {
        let len = i32::try_from(len).unwrap_or(i32::MAX);
        let (ty, value) = match leaf.stored {
            Stored::Bytes(Prefix::Varint, _) => ("varint", Value::Varint(len)),
            _ => ("int32", Value::Int32(len)),
        };
        let role = Role::Size { bytes: len.unsigned_abs() };
        let length = Entry {
            span: Span::new(leaf.span.buffer, leaf.span.at, self.origin.1),
            ..self.entry(
                id,
                node("length", Shape::Leaf { ty }, role, ""),
                Stored::Inline(value),
                0..0,
            )
        };
        self.push(length, Detail::default());
    }

    pub(super) fn standalone_payload(
        &mut self,
        leaf: Entry,
        (decoded, logical_values): (Decoded, LogicalValues),
        bytes: &[u8],
    ) {
        self.logical_values = logical_values;
        self.origin = (leaf.span.buffer, leaf.span.at);
        self.framing(leaf.parent, &decoded, bytes);
        let from = match decoded.inflated {
            Some(_) => decoded.id_len,
            None => decoded.data_at,
        };
        let len = bytes.len() - from;
        let span = self.span(from..bytes.len());
        let data = Entry { span, stored: Stored::Bytes(Prefix::None, len as u32), ..leaf };
        match &decoded.data {
            Ok(_) => {
                let id = self.open_content(data, &decoded, len, bytes);
                self.data(id, decoded, bytes);
            }
            Err(why) => _ = self.push(data, remark(&format!("not decoded: {why}"))),
        }
    }

    /// Adds `leaf` as a compound whose content is the last `len` of `bytes`.
    fn open_content(&mut self, leaf: Entry, decoded: &Decoded, len: usize, bytes: &[u8]) -> NodeId {
        self.origin = (leaf.span.buffer, leaf.span.end() - bytes.len());
        self.format = decoded.format;
        let ty = decoded.format.map_or("bytes", Format::name);
        let node = Node { shape: Shape::Content { ty, len }, ..leaf.node };
        let stored = Stored::Compound;
        self.push(Entry { node, stored, ..leaf }, remark(&decoded.describe()))
    }

    /// Adds the uncompressed bytes before the data.
    fn framing(&mut self, parent: NodeId, decoded: &Decoded, bytes: &[u8]) {
        let mut at = 0;
        let mut add = |name, ty, about, stored, len| {
            let node = node(name, Shape::Leaf { ty }, Role::Plain, about);
            let entry = self.entry(parent, node, stored, at..at + len);
            self.push(entry, Detail::default());
            at += len;
        };
        let int8 = |at: usize| {
            let byte = bytes.get(at).map_or(0, |byte| byte.cast_signed());
            Stored::Inline(Value::Int8(byte))
        };
        let uuid = |id| Stored::Inline(Value::Uuid(id));
        let framing = decoded.framing.describe();
        match decoded.schema_id.filter(|_| decoded.id_len > 0) {
            None => {}
            Some(SchemaId::Number(id)) => {
                let about = "GET /schemas/ids/ID on the registry returns the schema";
                let id = Stored::Inline(Value::Uint32(id));
                add("magic", "int8", framing, int8(0), 1);
                add("schema_id", "uint32", about, id, 4);
            }
            Some(SchemaId::Guid(id)) => {
                let about = "GET /schemas/guids/GUID on the registry returns the schema";
                add("magic", "int8", framing, int8(0), 1);
                add("schema_guid", "uuid", about, uuid(id), 16);
            }
            Some(SchemaId::Long(id)) => {
                let id = Stored::Inline(Value::Int64(id.into()));
                add("magic", "int8", framing, int8(0), 1);
                add("schema_id", "int64", "global id or content id", id, 8);
            }
            Some(SchemaId::Version(id)) => {
                let about = "Glue's GetSchemaVersion returns the schema";
                add("magic", "int8", framing, int8(0), 1);
                add("compression", "int8", "0 for none, 5 for zlib", int8(1), 1);
                add("schema_version_id", "uuid", about, uuid(id), 16);
            }
            Some(SchemaId::Fingerprint(_)) => {
                let about = "CRC-64-AVRO of the schema's canonical form, little-endian";
                add("magic", "bytes", framing, raw(2), 2);
                add("schema_fingerprint", "bytes", about, raw(8), 8);
            }
        }
        if decoded.inflated.is_none() {
            self.message_type(parent, decoded.id_len..decoded.data_at);
        }
    }

    fn message_type(&mut self, parent: NodeId, range: Range<usize>) {
        if !range.is_empty() {
            let about = "selects the message type within the Protobuf schema";
            let node = node("message_indexes", BYTES, Role::Plain, about);
            let entry = self.entry(parent, node, raw(range.len()), range);
            self.push(entry, Detail::default());
        }
    }

    /// Adds the data after any framing to `parent`, and closes it.
    fn data(&mut self, parent: NodeId, decoded: Decoded, bytes: &[u8]) {
        match &decoded.inflated {
            Some(inflated) => self.compressed(parent, &decoded, bytes.len(), inflated),
            None => self.fields(parent, &decoded, bytes.len()),
        }
        self.close(parent, self.next_id());
        let value = PayloadValue {
            schema_id: decoded.schema_id,
            is_guess: decoded.is_guess,
            json: decoded.data.map(|field| ExactJson::of(field.content)),
        };
        self.values.push((parent, Arc::new(value)));
    }

    /// Adds the compressed bytes, which stop at `end`, and their content in a new buffer.
    fn compressed(
        &mut self,
        parent: NodeId,
        decoded: &Decoded,
        end: usize,
        inflated: &Arc<Vec<u8>>,
    ) {
        let (range, len) = (decoded.id_len..end, end - decoded.id_len);
        let source = self.span(range.clone());
        let content = node("content", Shape::Content { ty: "zlib", len }, Role::Compressed, "");
        let content = self.entry(parent, content, Stored::Compound, range.clone());
        let content = self.push(content, Detail::default());
        let about = "the compressed bytes as sent on the wire";
        let leaf = node("compressed", BYTES, Role::Encoding, about);
        self.push(self.entry(content, leaf, raw(len), range), Detail::default());

        let buffer = u16::try_from(self.n_old_buffers + self.buffers.len());
        self.origin = (BufferId(buffer.unwrap_or(u16::MAX)), 0);
        let (ty, present) = ("decompressed", true);
        let inner = node(ty, Shape::Struct { ty, present }, Role::Plain, "");
        let inner = self.entry(content, inner, Stored::Compound, 0..inflated.len());
        let inner = self.push(inner, Detail::default());
        self.message_type(inner, 0..decoded.data_at);
        self.fields(inner, decoded, inflated.len());
        self.close(inner, self.next_id());
        self.close(content, self.next_id());
        self.buffers.push(Buffer {
            nodes: inner.0..self.next_id().0,
            ..Buffer::new(Arc::clone(inflated), Some(source), self.origin.0.0.into())
        });
    }

    /// Adds the fields, or else the bytes up to `end` with the reason.
    fn fields(&mut self, parent: NodeId, decoded: &Decoded, end: usize) {
        match &decoded.data {
            Ok(field) => match &field.content {
                Content::Object(fields) | Content::Message(_, fields) => {
                    self.children(parent, field, fields);
                }
                _ => self.field(parent, Some("data"), field),
            },
            Err(why) => {
                let node = node("undecoded", BYTES, Role::Undecoded, "");
                let range = decoded.data_at..end;
                let entry = self.entry(parent, node, raw(range.len()), range);
                self.push(entry, remark(why));
            }
        }
    }

    fn field(&mut self, parent: NodeId, name: Option<&'static str>, field: &Field) {
        let ty = field.ty;
        let logical_value = self.logical_values.get(&field.range.start);
        let mut detail = logical_value.map_or_default(|value| remark(&scalar_text(value)));
        let name = name.unwrap_or_else(|| match &field.name {
            Cow::Borrowed(name) => *name,
            Cow::Owned(name) => {
                detail.name = Some(printable(name, MAX_NAME_CHARS));
                "member"
            }
        });
        let mut text = |text: &str| {
            detail.text = Some(text.into());
            Stored::Text
        };
        let (mut shape, mut children) = (Shape::Leaf { ty }, None);
        let stored = match &field.content {
            Content::Null => Stored::Inline(Value::Null(Prefix::None)),
            &Content::Bool(value) => Stored::Inline(Value::Bool(value)),
            &Content::Int(value) => Stored::Inline(Value::Int64(value)),
            &Content::Uint(value) => match i64::try_from(value) {
                Ok(value) => Stored::Inline(Value::Int64(value)),
                Err(_) => text(&value.to_string()),
            },
            &Content::Float(value) | &Content::JsonFloat(value, _) => field
                .content
                .digits_if_rounded()
                .map_or(Stored::Inline(Value::Float64(value)), text),
            Content::Decimal(value) | Content::Text(value) => text(value),
            &Content::Time(value, unit) => {
                detail.remark = unit.format(value).map(String::into_boxed_str);
                Stored::Inline(Value::Int64(value))
            }
            Content::Bytes(content) => raw(content.len()),
            Content::Array(fields) => {
                let len = u32::try_from(fields.len()).ok();
                (shape, children) = (Shape::Array { of: ty, len }, Some(fields));
                Stored::Compound
            }
            Content::Object(fields) | Content::Message(_, fields) => {
                (shape, children) = (Shape::Struct { ty, present: true }, Some(fields));
                Stored::Compound
            }
        };
        let index = match field.slot {
            Slot::Element(idx) | Slot::Entry(idx) => u32::try_from(idx).ok(),
            Slot::Member | Slot::OneOf(_) | Slot::Packed => None,
        };
        detail.is_map_entry = matches!(field.slot, Slot::Entry(_));
        let node = Node { index, ..node(name, shape, Role::Plain, field.about) };
        let id = self.push(self.entry(parent, node, stored, field.range.clone()), detail);
        if let Some(children) = children {
            self.children(id, field, children);
            self.close(id, self.next_id());
        }
    }

    /// Adds the children of `field`, and a leaf for any bytes between them.
    fn children(&mut self, parent: NodeId, field: &Field, children: &[Field]) {
        let mut at = field.range.start;
        for child in children {
            self.overhead(parent, at..child.range.start);
            self.field(parent, None, child);
            at = child.range.end;
        }
        self.overhead(parent, at..field.range.end);
    }

    fn overhead(&mut self, parent: NodeId, range: Range<usize>) {
        let len = range.len();
        let (name, ty, about, stored) = match self.format {
            _ if len == 0 => return,
            Some(Format::Json) => (SYNTAX, "text", "", Stored::String(Prefix::None, len as u32)),
            Some(Format::Protobuf) => {
                ("tag", "bytes", "field number, wire type and length", raw(len))
            }
            _ => ("encoding", "bytes", "union branch, map key or block count", raw(len)),
        };
        let node = node(name, Shape::Leaf { ty }, Role::Encoding, about);
        self.push(self.entry(parent, node, stored, range), Detail::default());
    }

    fn entry(&self, parent: NodeId, node: Node, stored: Stored, range: Range<usize>) -> Entry {
        Entry { node, stored, span: self.span(range), parent, end: 0 }
    }

    fn span(&self, range: Range<usize>) -> Span {
        let (buffer, at) = self.origin;
        Span::new(buffer, at + range.start, at + range.end)
    }

    pub(super) fn push(&mut self, entry: Entry, detail: Detail) -> NodeId {
        let id = self.next_id();
        self.entries.push(Entry { end: id.0 + 1, ..entry });
        if detail != Detail::default() {
            self.details.push((id, detail));
        }
        id
    }

    pub(super) fn close(&mut self, id: NodeId, end: NodeId) {
        if let Some(entry) = self.entries.get_mut(id.idx()) {
            entry.end = end.0;
        }
    }

    pub(super) fn next_id(&self) -> NodeId {
        NodeId(self.entries.len() as u32)
    }
}

const BYTES: Shape = Shape::Leaf { ty: "bytes" };

const MAX_NAME_CHARS: usize = 64;
const MAX_REMARK_CHARS: usize = 400;

pub(super) fn node(name: &'static str, shape: Shape, role: Role, about: &'static str) -> Node {
    Node {
        name,
        index: None,
        shape,
        role,
        meaning: Meaning::Plain,
        section: Section::Record,
        about,
    }
}

/// The last `len` bytes of a node's span.
fn raw(len: usize) -> Stored {
    Stored::Bytes(Prefix::None, len as u32)
}

fn remark(text: &str) -> Detail {
    Detail {
        remark: (!text.is_empty()).then(|| printable(text, MAX_REMARK_CHARS)),
        ..Detail::default()
    }
}

/// Escapes and shortens untrusted text, because outputs print names and descriptions as they are.
fn printable(text: &str, max_chars: usize) -> Box<str> {
    let mut chars = text.chars();
    let mut shown = String::new();
    for c in chars.by_ref().take(max_chars) {
        match c {
            '"' | '\'' => shown.push(c),
            _ => shown.extend(c.escape_debug()),
        }
    }
    if chars.next().is_some() {
        shown.push_str("...");
    }
    shown.into()
}
