//! Decodes the records of a batch, and the keys and values of all formats.

use super::{
    ControlType, EntryReader, Source,
    batch::BatchHeader,
    control,
    field::{FieldSpec, compound},
};
use crate::protocol::event::{
    Code, FieldRef, Meaning, Node, Prefix, Role, Section, Severity, Shape, Sink, Stop, Value,
    Walker, n_bytes,
};
use crate::protocol::wire::{Cursor, ReadError, Span};

/// Distinguishes a record's key from its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Payload {
    Key,
    Value,
}

/// A key or value, with the context of its record.
#[derive(Clone, Copy, Debug)]
pub struct Part<'a> {
    pub payload: Payload,
    /// Whether the batch holds control records.
    pub is_control: bool,
    /// The record's key, when this part is the value.
    pub key: Option<&'a [u8]>,
    pub bytes: &'a [u8],
}

impl Part<'_> {
    /// The control record type from the key; `None` for data records.
    pub fn control_type(&self) -> Option<ControlType> {
        let key = self.key.filter(|_| self.is_control)?;
        ControlType::of_key(key)
    }

    /// Whether this is the complete key of a control record.
    fn is_control_key(&self) -> bool {
        self.is_control && self.payload == Payload::Key && self.bytes.len() >= control::KEY_LEN
    }
}

/// How an [`Interpreter`] classifies a key or value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PayloadKind {
    /// Opaque bytes.
    Bytes,
    /// Bytes that do not match the expected format, with the reason.
    Doubtful(String),
    /// A structure with this type name.
    Structure(&'static str),
}

/// Decodes keys and values. It is implemented by higher layers, which know the schemas and the
/// topic.
pub trait Interpreter<S> {
    /// Classifies `part`.
    fn claims(&self, part: &Part<'_>) -> PayloadKind;

    /// Decodes a part classified as a structure. Unread bytes are emitted as undecoded.
    fn read(&self, part: &Part<'_>, walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>);
}

/// Leaves all keys and values as bytes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Opaque;

impl<S> Interpreter<S> for Opaque {
    fn claims(&self, _: &Part<'_>) -> PayloadKind {
        PayloadKind::Bytes
    }
    fn read(&self, _: &Part<'_>, _: &mut Walker<'_, S>, _: &mut Cursor<'_>) {}
}

pub(super) const fn field(name: &'static str, ty: &'static str, about: &'static str) -> FieldSpec {
    FieldSpec { name, ty, section: Section::Record, meaning: Meaning::Plain, about }
}

const TIMESTAMP: FieldSpec =
    field("timestamp_delta", "varlong", "timestamp relative to base_timestamp");
const OFFSET: FieldSpec = field("offset_delta", "varint", "offset relative to base_offset");

// Nodes that are the same for every record are built once.
static ATTRIBUTES: Node = field("attributes", "int8", "unused").node(Role::Plain);
static KEY: Node = field("key", "bytes", "key of the record, null for none").node(Role::Payload);
static VALUE: Node =
    field("value", "bytes", "value of the record, null for a tombstone").node(Role::Payload);
static CONTROL_VALUE: Node =
    field("value", "bytes", "value of the control record, never null").node(Role::Payload);

/// The properties of a record that are checked against the batch header.
#[derive(Clone, Copy)]
pub(super) struct Record {
    /// The offset delta of this record or, until that is read, of the previous one.
    pub offset_delta: Option<i32>,
    /// Whether the offsets so far are in order. Only the first violation is reported.
    pub is_in_order: bool,
    pub timestamp: Option<i64>,
    /// Whether the content matches the declared length.
    pub is_complete: bool,
}

/// A length prefix and its content.
pub(super) struct Prefixed<'a> {
    pub stored: i32,
    /// `None` for null.
    pub content: Option<Cursor<'a>>,
}

/// Decodes the entire window as records of magic 2 without their batch.
pub(crate) fn unbatched_records<S: Sink>(walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
    let reader = EntryReader {
        source: Source::Log,
        interpreter: &Opaque,
        message_len: cursor.end(),
        depth: 0,
    };
    // The records may come from different batches, so their offsets have no order.
    let previous =
        Record { offset_delta: None, is_in_order: false, timestamp: None, is_complete: true };
    for index in 0.. {
        let record = reader.record(walker, None, (index, previous), cursor);
        // After a wrong length, the next record starts at an unknown place.
        if cursor.left() == 0 || !record.is_ok_and(|record| record.is_complete) {
            break;
        }
    }
    walker.undecoded(cursor, Section::Record);
}

impl<S: Sink> EntryReader<'_, S> {
    /// Decodes the record after `previous`. Stops if its length is invalid. Without a `batch`, its
    /// offset and timestamp are unknown.
    pub(super) fn record(
        &self,
        walker: &mut Walker<'_, S>,
        batch: Option<&BatchHeader>,
        (index, previous): (u32, Record),
        cursor: &mut Cursor<'_>,
    ) -> Result<Record, Stop> {
        let from = cursor.at();
        let node = compound("Record", index, Role::Record, Section::Record, "");
        let Prefixed { stored, content } = prefixed(walker, &node, Prefix::Varint, cursor)?;
        let Some(mut window) = content else {
            let message = "Record length is -1, but a record cannot be null".to_owned();
            let span = cursor.since(from);
            cursor.back(from);
            return Err(walker.error(Code::NegativeLength, &node, span, message));
        };
        let mut record = Record { timestamp: None, is_complete: true, ..previous };
        let result = walker.compound_from(&node, from, &mut window, |walker, window| {
            let value = Value::Varint(stored);
            let role = Role::Size { bytes: stored.unsigned_abs() };
            let length = window.since(from);
            walker.encoding("length", "varint", role, node.section, value, length);
            let result = self.fields(walker, batch, &mut record, window);
            if result.is_ok() && window.left() > 0 {
                let message = format!(
                    "record length is {stored}, but its content ends after {}",
                    n_bytes((stored as usize - window.left()) as u64)
                );
                let span = Span::new(window.buffer(), window.at(), window.end());
                walker.problem(
                    Severity::Error,
                    Code::Inconsistent,
                    FieldRef::Field("length"),
                    span,
                    message,
                );
                record.is_complete = false;
            }
            walker.undecoded(window, Section::Record);
            result
        });
        record.is_complete &= result.is_ok();
        Ok(record)
    }

    fn fields(
        &self,
        walker: &mut Walker<'_, S>,
        batch: Option<&BatchHeader>,
        record: &mut Record,
        window: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let from = window.at();
        let bits = window.i8().map_err(|fault| walker.fault(fault, &ATTRIBUTES, "int8", window))?;
        walker.value(&ATTRIBUTES, Value::Int8(bits), window.since(from));
        let timestamp = |delta| batch.map(|batch| batch.timestamp(delta));
        let delta = leaf(walker, TIMESTAMP, window, Cursor::varlong, |delta| {
            let role = timestamp(delta).map_or(Role::Plain, |millis| Role::Timestamp { millis });
            (role, Value::Varlong(delta))
        })?;
        record.timestamp = timestamp(delta);
        let from = window.at();
        let delta = leaf(walker, OFFSET, window, Cursor::varint, |delta| {
            let offset = batch.map(|batch| batch.base_offset.wrapping_add(delta.into()));
            (offset.map_or(Role::Plain, |absolute| Role::Offset { absolute }), Value::Varint(delta))
        })?;
        let previous = record.offset_delta;
        let min_delta = previous.map_or(0, |previous| previous.saturating_add(1));
        let is_right = match self.source {
            Source::Produce => delta == min_delta,
            Source::Fetch | Source::Log => delta >= min_delta,
        };
        if record.is_in_order && !is_right {
            record.is_in_order = false;
            let message = self.offset_order_message(previous, delta);
            let place = FieldRef::Field(OFFSET.name);
            let span = window.since(from);
            walker.problem(Severity::Error, Code::Inconsistent, place, span, message);
        }
        record.offset_delta = Some(delta);
        let part = Part {
            payload: Payload::Key,
            is_control: batch.is_some_and(|batch| batch.attributes.is_control()),
            key: None,
            bytes: &[],
        };
        let key = self.payload(walker, &KEY, Prefix::Varint, part, window)?;
        let part = Part { payload: Payload::Value, key, ..part };
        let from = window.at();
        let node = if part.is_control { &CONTROL_VALUE } else { &VALUE };
        let value = self.payload(walker, node, Prefix::Varint, part, window)?;
        if part.is_control {
            control::check_value(walker, key, value, window.since(from));
        }
        self.headers(walker, window)
    }

    /// Describes an offset delta that is out of order after `previous`.
    #[cold]
    fn offset_order_message(&self, previous: Option<i32>, delta: i32) -> String {
        match (self.source, previous) {
            (Source::Produce, previous) => format!(
                "offset_delta is {delta}, expected {}: producers number records consecutively",
                previous.map_or(0, |previous| previous.saturating_add(1))
            ),
            (_, Some(previous)) => {
                format!(
                    "offset_delta is {delta}, expected more than the previous record's {previous}"
                )
            }
            (_, None) => format!("offset_delta is {delta}, expected at least 0"),
        }
    }

    /// Emits a key or value, decoded if the interpreter knows its format, and returns its bytes.
    #[inline(always)]
    pub(super) fn payload<'a>(
        &self,
        walker: &mut Walker<'_, S>,
        node: &Node,
        prefix: Prefix,
        part: Part<'_>,
        cursor: &mut Cursor<'a>,
    ) -> Result<Option<&'a [u8]>, Stop> {
        let from = cursor.at();
        let Prefixed { stored, content } = prefixed(walker, node, prefix, cursor)?;
        let Some(content) = content else {
            walker.value(node, Value::Null(prefix), cursor.since(from));
            return Ok(None);
        };
        let bytes = content.rest();
        let part = Part { bytes, ..part };
        let kind = match part.is_control_key() {
            true => PayloadKind::Structure(control::KEY),
            false if walker.wants_content() => self.interpreter.claims(&part),
            false => PayloadKind::Bytes,
        };
        if kind == PayloadKind::Bytes {
            walker.value(node, Value::Bytes(bytes, prefix), cursor.since(from));
        } else {
            self.interpreted_payload(walker, node, (prefix, stored, from), &part, kind, content);
        }
        Ok(Some(bytes))
    }

    /// Emits a key or value that is not opaque. Its length prefix starts at `from`.
    #[inline(never)]
    fn interpreted_payload(
        &self,
        walker: &mut Walker<'_, S>,
        node: &Node,
        (prefix, stored, from): (Prefix, i32, usize),
        part: &Part<'_>,
        kind: PayloadKind,
        mut content: Cursor<'_>,
    ) {
        let PayloadKind::Structure(ty) = kind else {
            let span = Span::new(content.buffer(), from, content.end());
            walker.value(node, Value::Bytes(part.bytes, prefix), span);
            if let PayloadKind::Doubtful(why) = kind {
                walker.problem(Severity::Note, Code::Embedded, node, span, why);
            }
            return;
        };
        let shape = Shape::Content { ty, len: part.bytes.len() };
        let length = content.since(from);
        let node = Node { shape, ..*node };
        let _ = walker.compound_from(&node, from, &mut content, |walker, content| {
            let (ty, value) = match prefix {
                Prefix::Varint => ("varint", Value::Varint(stored)),
                _ => ("int32", Value::Int32(stored)),
            };
            let bytes = stored.unsigned_abs();
            walker.encoding("length", ty, Role::Size { bytes }, node.section, value, length);
            if part.is_control_key() {
                control::key(walker, content)?;
            } else {
                walker.in_section(node.section, |walker| {
                    self.interpreter.read(part, walker, content);
                });
            }
            walker.undecoded(content, node.section);
            Ok(())
        });
    }
}

/// Reads a varint or int32 length and its content. On error the cursor does not move.
// Inlined so that the result stays in registers; this runs several times per record.
#[inline(always)]
pub(super) fn prefixed<'a, S: Sink>(
    walker: &mut Walker<'_, S>,
    node: &Node,
    prefix: Prefix,
    cursor: &mut Cursor<'a>,
) -> Result<Prefixed<'a>, Stop> {
    let from = cursor.at();
    let read = match prefix {
        Prefix::Varint => cursor.varint(),
        _ => cursor.i32(),
    };
    match read {
        Ok(stored @ 0..) => match cursor.window(stored as usize) {
            Ok(content) => Ok(Prefixed { stored, content: Some(content) }),
            Err(_) => Err(truncated_content(walker, node, stored, from, cursor)),
        },
        Ok(stored @ -1) => Ok(Prefixed { stored, content: None }),
        read => Err(invalid_length(walker, node, prefix, read, from, cursor)),
    }
}

/// Reports that the length at `from` exceeds the remaining bytes.
#[cold]
fn truncated_content<S: Sink>(
    walker: &mut Walker<'_, S>,
    node: &Node,
    stored: i32,
    from: usize,
    cursor: &mut Cursor<'_>,
) -> Stop {
    let (needed, found) = (stored.unsigned_abs().into(), cursor.left());
    cursor.back(from);
    let span = Span::new(cursor.buffer(), from, cursor.end());
    walker.overrun(node.into(), span, format_args!("{} declares", node.name), needed, found)
}

/// Reports a truncated or negative length at `from`.
#[cold]
fn invalid_length<S: Sink>(
    walker: &mut Walker<'_, S>,
    node: &Node,
    prefix: Prefix,
    read: Result<i32, ReadError>,
    from: usize,
    cursor: &mut Cursor<'_>,
) -> Stop {
    match read {
        Err(fault) => {
            let ty = match prefix {
                Prefix::Varint => "varint length",
                _ => "int32 length",
            };
            walker.fault(fault, node, ty, cursor)
        }
        Ok(stored) => {
            let message = format!("{} length is {stored}, expected at least -1", node.name);
            let span = cursor.since(from);
            cursor.back(from);
            walker.error(Code::NegativeLength, node, span, message)
        }
    }
}

/// Reads and emits a record field, reporting any read error.
#[inline]
fn leaf<'a, S: Sink, T: Copy>(
    walker: &mut Walker<'_, S>,
    field: FieldSpec,
    cursor: &mut Cursor<'a>,
    read: impl FnOnce(&mut Cursor<'a>) -> Result<T, ReadError>,
    describe: impl FnOnce(T) -> (Role, Value<'a>),
) -> Result<T, Stop> {
    let from = cursor.at();
    let value = read(cursor)
        .map_err(|fault| walker.fault(fault, FieldRef::Field(field.name), field.ty, cursor))?;
    let (role, described) = describe(value);
    walker.value(&field.node(role), described, cursor.since(from));
    Ok(value)
}
