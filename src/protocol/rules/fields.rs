//! The fields of a valid message, read from the decoder's events. Unlike a tree, this skips records
//! and leaves out everything that belongs only to the encoding.

use std::iter;

use uuid::Uuid;

use super::Encoded;
use crate::protocol::decode::Framing;
use crate::protocol::event::{
    self, Descend, FieldRef, Node, Problem, RejectedAt, Role, Severity, Shape, Sink,
};
use crate::protocol::records::{BatchHeader, MAGIC_AT, declared_len};
use crate::protocol::wire::{BufferId, Span};

/// The size of a typical field, from which the number of entries is estimated.
const BYTES_PER_FIELD: usize = 6;

/// A longer message may consist of records, which need no entries.
const MAX_ESTIMATED_LEN: usize = 4096;

/// A value as rules compare it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Value<'a> {
    Null,
    /// A bool is 0 or 1.
    Int(i64),
    Id(Uuid),
    Text(&'a [u8]),
    Bytes(&'a [u8]),
    Records(&'a [u8]),
    /// A list with this many elements.
    List(u32),
    Struct,
}

impl Value<'_> {
    /// Whether it is neither negative, empty nor null.
    pub(super) fn is_set(self) -> bool {
        match self {
            Value::Null => false,
            Value::Int(number) => number >= 0,
            Value::Id(id) => !id.is_nil(),
            Value::Text(bytes) | Value::Bytes(bytes) | Value::Records(bytes) => !bytes.is_empty(),
            Value::List(len) => len > 0,
            Value::Struct => true,
        }
    }

    /// The integer, or the highest offset of the records.
    pub(super) fn number(self) -> Option<i64> {
        match self {
            Value::Int(number) => Some(number),
            Value::Records(records) => highest_offset(records),
            _ => None,
        }
    }
}

/// The highest offset in the whole batches of `records`. `None` if there is none, or an entry has
/// an older format, in which compressed messages may lack their offsets.
fn highest_offset(mut records: &[u8]) -> Option<i64> {
    let mut highest = None;
    while let Some((batch, rest)) =
        declared_len(records).and_then(|it| records.split_at_checked(it))
    {
        if batch.get(MAGIC_AT) != Some(&2) {
            return None;
        }
        let header = BatchHeader::of(batch)?;
        let last = header.base_offset().saturating_add(header.last_offset_delta().into());
        (highest, records) = (highest.max(Some(last)), rest);
    }
    highest
}

#[derive(Debug)]
struct Entry<'a> {
    name: &'static str,
    index: Option<u32>,
    value: Value<'a>,
    /// The bytes of a leaf, or the length or presence byte of anything else.
    at: u32,
    len: u32,
    n_descendants: u32,
    /// For a struct or list, the one that encloses it.
    outer: Parent,
    /// For a struct, the error code among its own fields.
    error_code: i16,
}

/// An open struct or list.
#[derive(Clone, Copy, Debug, Default)]
struct Parent {
    /// The number of entries up to and including its own; 0 for the root.
    n_entries: u32,
    /// The open compounds inside it that have no entry, such as tagged fields.
    n_unlisted: u32,
}

/// A field, list element or message, followed by its descendants.
#[derive(Clone, Copy, Debug)]
pub(super) struct Field<'a> {
    own: &'a Entry<'a>,
    descendants: &'a [Entry<'a>],
}

impl<'a> Field<'a> {
    pub(super) fn name(self) -> &'static str {
        self.own.name
    }

    pub(super) fn place(self) -> FieldRef {
        self.own.index.map_or(FieldRef::Field(self.own.name), FieldRef::Element)
    }

    pub(super) fn value(self) -> Value<'a> {
        self.own.value
    }

    pub(super) fn span(self) -> Span {
        Span { buffer: BufferId::FRAME, at: self.own.at as usize, len: self.own.len as usize }
    }

    pub(super) fn error_code(self) -> i16 {
        self.own.error_code
    }

    /// The fields of a struct, or the elements of a list.
    pub(super) fn children(self) -> impl Iterator<Item = Field<'a>> {
        let mut rest = self.descendants;
        iter::from_fn(move || {
            let (own, after) = rest.split_first()?;
            let descendants;
            (descendants, rest) = after.split_at_checked(own.n_descendants as usize)?;
            Some(Field { own, descendants })
        })
    }

    /// The field `name` of a struct; `None` if this version lacks it.
    #[inline]
    pub(super) fn get(self, name: &str) -> Option<Field<'a>> {
        self.children().find(|child| child.name() == name)
    }
}

/// All fields of a message. Those of the header count as fields of the body.
pub(super) struct Fields<'a> {
    bytes: &'a [u8],
    root: Entry<'a>,
    entries: Vec<Entry<'a>>,
    parent: Parent,
    is_malformed: bool,
}

impl<'a> Fields<'a> {
    /// Returns `None` if the message is malformed or incomplete, or `decode` says that its type is unknown.
    pub(super) fn read(
        message: Encoded<'a>,
        decode: impl FnOnce(&mut Fields<'a>) -> bool,
    ) -> Option<Fields<'a>> {
        let (framing, bytes) = message;
        if matches!(framing, Framing::Cut { .. }) {
            return None;
        }
        let mut fields = Fields {
            bytes,
            root: Entry::new("", None, Value::Struct, Span::default()),
            entries: Vec::with_capacity(bytes.len().min(MAX_ESTIMATED_LEN) / BYTES_PER_FIELD),
            parent: Parent::default(),
            is_malformed: false,
        };
        (decode(&mut fields) && !fields.is_malformed).then_some(fields)
    }

    pub(super) fn root(&self) -> Field<'_> {
        Field { own: &self.root, descendants: &self.entries }
    }

    fn parent_mut(&mut self) -> &mut Entry<'a> {
        let idx = (self.parent.n_entries as usize).checked_sub(1);
        idx.and_then(|idx| self.entries.get_mut(idx)).unwrap_or(&mut self.root)
    }

    /// The `len` bytes before `end`.
    fn content(&self, len: usize, end: usize) -> &'a [u8] {
        self.bytes.get(end.saturating_sub(len)..end).unwrap_or_default()
    }
}

impl<'a> Entry<'a> {
    #[inline]
    fn new(name: &'static str, index: Option<u32>, value: Value<'a>, span: Span) -> Entry<'a> {
        let (at, len) = (span.at as u32, span.len as u32);
        Entry {
            name,
            index,
            value,
            at,
            len,
            n_descendants: 0,
            outer: Parent::default(),
            error_code: 0,
        }
    }
}

impl Sink for Fields<'_> {
    #[inline]
    fn enter(&mut self, node: &Node, buffer: BufferId, at: usize) -> Descend {
        let value = match node.shape {
            Shape::Struct { present: true, .. } => Value::Struct,
            Shape::Struct { present: false, .. } => Value::Null,
            Shape::Array { len, .. } => len.map_or(Value::Null, Value::List),
            // Only the length is right until `leave` tells where the records end.
            Shape::Content { len, .. } => Value::Records(self.content(len, len)),
            _ => {
                self.parent.n_unlisted += 1;
                return Descend::Into;
            }
        };
        let entry = Entry::new(node.name, node.index, value, Span::new(buffer, at, at));
        self.entries.push(Entry { outer: self.parent, ..entry });
        self.parent = Parent { n_entries: self.entries.len() as u32, n_unlisted: 0 };
        if node.role == Role::Records { Descend::Skip } else { Descend::Into }
    }

    // Each caller has one type of value, so inlining leaves few of the arms.
    #[inline(always)]
    fn value(&mut self, node: &Node, value: event::Value<'_>, span: Span) {
        match (node.role, value) {
            (Role::Length { .. } | Role::Encoding, _) => {
                let parent = self.parent_mut();
                if parent.at as usize == span.at {
                    parent.len = span.len as u32;
                }
                return;
            }
            (Role::TaggedCount, _) => return,
            (Role::ErrorCode, event::Value::Int16(code)) if code != 0 => {
                self.parent_mut().error_code = code;
            }
            _ => {}
        }
        let value = match value {
            event::Value::Bool(flag) => Value::Int(flag.into()),
            event::Value::Int8(number) => Value::Int(number.into()),
            event::Value::Int16(number) => Value::Int(number.into()),
            event::Value::Uint16(number) => Value::Int(number.into()),
            event::Value::Int32(number) => Value::Int(number.into()),
            event::Value::Int64(number) => Value::Int(number),
            event::Value::Uuid(id) => Value::Id(id),
            event::Value::String(text, _) => Value::Text(self.content(text.len(), span.end())),
            event::Value::Bytes(bytes, _) => Value::Bytes(self.content(bytes.len(), span.end())),
            event::Value::Null(_) => Value::Null,
            _ => return,
        };
        self.entries.push(Entry::new(node.name, node.index, value, span));
    }

    #[inline]
    fn leave(&mut self, at: usize) {
        if self.parent.n_unlisted > 0 {
            self.parent.n_unlisted -= 1;
            return;
        }
        if let Value::Records(records) = self.parent_mut().value {
            let records = self.content(records.len(), at);
            let entry = self.parent_mut();
            entry.value = Value::Records(records);
            entry.len = ((at - records.len()) as u32).saturating_sub(entry.at);
        }
        self.parent_mut().n_descendants = self.entries.len() as u32 - self.parent.n_entries;
        self.parent = self.parent_mut().outer;
    }

    fn problem(&mut self, problem: Problem) {
        self.is_malformed |= problem.severity > Severity::Note;
    }

    fn rejection(&mut self, _: RejectedAt, _: Problem) {}

    fn wants_content(&self) -> bool {
        false
    }
}
