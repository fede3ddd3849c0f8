//! Decodes message set entries of magic 0 and 1.
//!
//! The value of a compressed message is itself a message set. Its offsets are absolute for magic 0.
//! For magic 1 (KIP-31) they are relative, and the wrapper has the offset of the last inner
//! message.

use super::{
    EntryReader, Extent, Part, Payload, Source,
    batch::checksum,
    compressed::{CompressedField, Output},
    field::FieldSpec,
    magic_of,
    record::{Prefixed, prefixed},
    timestamp::check_timestamp,
};
use crate::protocol::event::{
    Attributes as Layout, Code, FieldRef, Meaning, Names, Node, Prefix, Role, Section, Severity,
    Shape, Sink, Stop, Value, Walker, n_trailing_bytes,
};
use crate::protocol::records::{
    Attributes, Codec, MAGIC_AT, Polynomial, TimestampType, plausible::min_size,
};
use crate::protocol::wire::{BufferId, Cursor, Span};

const fn field(name: &'static str, ty: &'static str, about: &'static str) -> FieldSpec {
    FieldSpec { name, ty, section: Section::RecordBatch, meaning: Meaning::Plain, about }
}

const OFFSET: FieldSpec = field(
    "offset",
    "int64",
    "offset of the message, or of the last inner message if it is compressed",
);
const SIZE: FieldSpec = field("message_size", "int32", "number of bytes that follow");
const CRC: FieldSpec = field("crc", "uint32", "CRC-32 of everything after it");
const MAGIC: FieldSpec = field("magic", "int8", "version of the format");
const ATTRIBUTES: FieldSpec = field("attributes", "int8", "");
const TIMESTAMP: FieldSpec = FieldSpec {
    meaning: Meaning::Time(Names::Absent),
    ..field("timestamp", "int64", "time in ms since 1970, -1 for none")
};
const KEY: FieldSpec = FieldSpec {
    section: Section::Record,
    ..field("key", "bytes", "key of the message, null for none")
};
const VALUE: FieldSpec = FieldSpec {
    section: Section::Record,
    ..field("value", "bytes", "value of the message, null for a tombstone")
};

/// The fields of a compressed message that apply to its inner messages.
#[derive(Clone, Copy)]
pub(super) struct Wrapper {
    pub magic: i8,
    /// The amount added to the inner offsets; `None` if it cannot be determined.
    base: Option<i64>,
    /// The timestamp of every inner message, with log-append time.
    append_time: Option<i64>,
}

impl<S: Sink> EntryReader<'_, S> {
    /// Decodes a message that fills the window, or only its header if it is incomplete.
    pub(super) fn message(
        &self,
        walker: &mut Walker<'_, S>,
        magic: i8,
        wrapper: Option<Wrapper>,
        is_complete: bool,
        window: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let (bytes, start) = (window.rest(), window.at());
        let base = wrapper.map_or(Some(0), |wrapper| wrapper.base);
        let offset = OFFSET.read(walker, window, Cursor::i64, |stored| {
            let role = match base.map(|base| base.wrapping_add(stored)) {
                Some(absolute) => Role::Offset { absolute },
                None => Role::Plain,
            };
            (role, Value::Int64(stored))
        })?;
        let offset_span = window.since(start);
        let offset = base.map(|base| base.wrapping_add(offset));
        SIZE.read(walker, window, Cursor::i32, |size| (Role::Plain, Value::Int32(size)))?;
        checksum(walker, CRC, Polynomial::Crc32, is_complete, bytes, start, window)?;
        MAGIC.read(walker, window, Cursor::i8, |magic| (Role::Plain, Value::Int8(magic)))?;
        let magic_span = window.since(start + MAGIC_AT);
        let at = window.at();
        let layout = match magic {
            0 => Layout::Message0,
            _ => Layout::Message1,
        };
        let field = FieldSpec { meaning: Meaning::Attributes(layout), ..ATTRIBUTES };
        let attributes =
            field.read(walker, window, Cursor::i8, |bits| (Role::Plain, Value::Int8(bits)))?;
        let attributes = Attributes(i16::from(attributes.cast_unsigned()));
        check_attributes(walker, magic, attributes, window.since(at));
        let mut timestamp = -1;
        if magic == 1 {
            let append_time = wrapper.and_then(|wrapper| wrapper.append_time);
            let at = window.at();
            timestamp = TIMESTAMP.read(walker, window, Cursor::i64, |stored| {
                let millis = append_time.unwrap_or(stored);
                (Role::Timestamp { millis }, Value::Int64(stored))
            })?;
            check_timestamp(walker, TIMESTAMP.name, timestamp, window.since(at));
        }
        if !is_complete {
            return Ok(());
        }
        let part = Part { payload: Payload::Key, is_control: false, key: None, bytes: &[] };
        let key = self.payload(walker, &KEY.node(Role::Payload), Prefix::Int32, part, window)?;
        if attributes.codec_number() == 0 {
            let part = Part { payload: Payload::Value, key, ..part };
            self.payload(walker, &VALUE.node(Role::Payload), Prefix::Int32, part, window)?;
        } else {
            let codec = attributes.codec().ok_or(Stop)?;
            let wrapper = Wrapper {
                magic,
                base: Some(0),
                append_time: (attributes.timestamp_type() == TimestampType::LogAppendTime)
                    .then_some(timestamp),
            };
            let other = self.wrapped(walker, codec, wrapper, (offset, offset_span), window)?;
            // `LogValidator.validateRecord` compares them, but consumers do not.
            if let (Some(other), Source::Produce) = (other, self.source) {
                let message = format!(
                    "magic is {magic}, but an inner message has magic {other}; brokers \
                     require the same"
                );
                let place = FieldRef::Field(MAGIC.name);
                walker.reject_value_as(Severity::Warning, place, magic_span, message);
            }
        }
        if window.left() > 0 {
            let message = format!("{} after the message's value", n_trailing_bytes(window.left()));
            let span = Span::new(window.buffer(), window.at(), window.end());
            return Err(walker.error(Code::Inconsistent, FieldRef::Here, span, message));
        }
        Ok(())
    }

    /// Decodes the value of a compressed message whose own offset is `offset`. Returns the magic of
    /// an inner message that differs from the wrapper's.
    fn wrapped(
        &self,
        walker: &mut Walker<'_, S>,
        codec: Codec,
        wrapper: Wrapper,
        offset: (Option<i64>, Span),
        window: &mut Cursor<'_>,
    ) -> Result<Option<i8>, Stop> {
        let from = window.at();
        let node = VALUE.node(Role::Plain);
        let Prefixed { stored, content } = prefixed(walker, &node, Prefix::Int32, window)?;
        let span = Span::new(window.buffer(), from, from + 4);
        let Some(mut content) = content else {
            walker.value(&node, Value::Null(Prefix::Int32), span);
            let message = "compressed message has a null value".to_owned();
            walker.problem(Severity::Error, Code::Inconsistent, &node, span, message);
            return Ok(None);
        };
        let field = CompressedField {
            name: VALUE.name,
            inner: Node {
                name: "messages",
                index: None,
                shape: Shape::Content { ty: "MessageSet", len: 0 },
                role: Role::Records,
                section: Section::Record,
                meaning: Meaning::Plain,
                about: "",
            },
            prefix: Some((stored, span)),
            codec,
            magic: wrapper.magic,
        };
        let mut other_magic = None;
        self.compressed(walker, field, &mut content, |walker, inner, output| {
            if walker.is_skipping() {
                inner.finish();
                return Ok(());
            }
            // An unknown magic is an error of its own.
            other_magic = whole_entries(inner.rest())
                .filter_map(magic_of)
                .find(|&magic| magic != wrapper.magic && min_size(magic).is_some());
            let wrapper = Wrapper {
                base: match wrapper.magic {
                    1 => base(walker, offset, inner, output == Output::Complete),
                    _ => Some(0),
                },
                ..wrapper
            };
            let set = EntryReader {
                source: self.source,
                interpreter: self.interpreter,
                message_len: self.message_len,
                depth: self.depth + 1,
            };
            let len = match output {
                Output::Bounded => whole_entries(inner.rest()).map(<[u8]>::len).sum(),
                Output::Complete | Output::Corrupt => inner.left(),
            };
            set.entries(walker, Some(wrapper), &mut inner.window(len).map_err(|_| Stop)?);
            walker.undecoded(inner, Section::RecordBatch);
            Ok(())
        });
        Ok(other_magic)
    }
}

/// The leading complete entries of a message set.
fn whole_entries(mut set: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || match Extent::of(set) {
        Extent::Whole(len) => set.split_off(..len),
        Extent::Cut(_) | Extent::Rest => None,
    })
}

/// The amount to add to the inner offsets to make them absolute. It is derived from the last inner
/// message, so it is unknown if that may be missing.
fn base<S: Sink>(
    walker: &mut Walker<'_, S>,
    (offset, span): (Option<i64>, Span),
    inner: &Cursor<'_>,
    is_complete: bool,
) -> Option<i64> {
    let offset = offset?;
    // Some versions of librdkafka wrote wrappers with offset 0.
    if offset == 0 || inner.left() == 0 {
        return Some(0);
    }
    let (last, left) = last_offset(inner);
    let Some(last) = last.filter(|_| is_complete && left == 0) else {
        let message = format!(
            "inner offsets are unknown: they are relative to the last message (offset \
             {offset}), which may be missing"
        );
        walker.problem(Severity::Note, Code::PartialBatch, FieldRef::Here, span, message);
        return None;
    };
    if offset < last {
        let message = format!(
            "wrapper message has offset {offset}, expected at least {last}, the last inner offset"
        );
        let place = FieldRef::Here;
        walker.problem(Severity::Error, Code::Inconsistent, place, span, message);
        return Some(0);
    }
    Some(offset.wrapping_sub(last))
}

/// The stored offset of the last complete entry in a message set, and the number of bytes after it.
fn last_offset(set: &Cursor<'_>) -> (Option<i64>, usize) {
    let mut cursor = Cursor::new(set.rest(), BufferId::FRAME);
    let mut last = None;
    let mut left = cursor.left();
    while let (Ok(offset), Ok(size)) = (cursor.i64(), cursor.i32()) {
        let skipped = usize::try_from(size).map(|size| cursor.take(size));
        if !matches!(skipped, Ok(Ok(_))) {
            break;
        }
        last = Some(offset);
        left = cursor.left();
    }
    (last, left)
}

fn check_attributes<S: Sink>(
    walker: &mut Walker<'_, S>,
    magic: i8,
    attributes: Attributes,
    span: Span,
) {
    let (severity, message) = match (attributes.codec_number(), attributes.codec()) {
        (0, _) => return,
        (number, None) => {
            (Severity::Error, format!("attributes specify unknown compression codec {number}"))
        }
        (_, Some(Codec::Zstd)) => (
            Severity::Warning,
            format!("zstd requires magic 2 or later, but the message has magic {magic} (KIP-110)"),
        ),
        _ => return,
    };
    let place = FieldRef::Field("attributes");
    walker.problem(severity, Code::Inconsistent, place, span, message);
}
