//! Decodes a sequence of record batches and message set entries, dispatching on each magic byte.
//!
//! The sub-modules are mutually recursive, because a compressed message contains a message set.

mod batch;
mod compressed;
mod control;
mod field;
mod gaps;
mod headers;
mod message;
mod record;
mod timestamp;

pub use compressed::{compressed, decompressed};
pub use control::ControlType;
use field::{FieldSpec, compound};
pub(super) use gaps::first_entry;
use gaps::skip_to_entry;
use message::Wrapper;
pub(crate) use record::unbatched_records;
pub use record::{Interpreter, Opaque, Part, Payload, PayloadKind};

use super::{
    header::{BatchHeader, LENGTH_AT, LOG_OVERHEAD, MAGIC_AT, size_field},
    limits,
    plausible::{MIN_MESSAGE_V0_LEN, displaced_magic, min_size},
};
pub use crate::protocol::event::record_set::Source;
use crate::protocol::event::{
    Code, FieldRef, Meaning, Node, Role, Section, Severity, Sink, Stop, Value, Walker, n_bytes,
};
use crate::protocol::wire::{BufferId, Cursor, Span};

/// Decodes records into a sink.
pub struct RecordSetReader<'i, S> {
    source: Source,
    interpreter: &'i dyn Interpreter<S>,
}

impl<'i, S: Sink> RecordSetReader<'i, S> {
    /// Creates a reader for records from `source`, using `interpreter` for keys and values.
    pub fn new(source: Source, interpreter: &'i dyn Interpreter<S>) -> RecordSetReader<'i, S> {
        RecordSetReader { source, interpreter }
    }

    /// Decodes the entire window as batches and message set entries. Does no work if the sink is
    /// skipping.
    pub fn read(&self, walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
        if walker.is_skipping() {
            cursor.finish();
            return;
        }
        self.top_level(cursor.end()).entries(walker, None, cursor);
    }

    /// Decodes entry `index`, which fills the window, of a field that ends at `field_end`.
    pub(crate) fn read_entry(
        &self,
        walker: &mut Walker<'_, S>,
        field_end: usize,
        index: u32,
        previous_magic: i8,
        cursor: &mut Cursor<'_>,
    ) {
        let magic = magic_of(cursor.rest()).unwrap_or(previous_magic);
        let _ = self.top_level(field_end).entry(walker, index, magic, None, cursor);
    }

    fn top_level(&self, message_len: usize) -> EntryReader<'i, S> {
        EntryReader { source: self.source, interpreter: self.interpreter, message_len, depth: 0 }
    }
}

/// The decoding state for one sequence of entries: a `records` field or a compressed message set.
struct EntryReader<'i, S> {
    pub source: Source,
    pub interpreter: &'i dyn Interpreter<S>,
    /// Length of the message up to the end of its records, from which the limits are scaled.
    pub message_len: usize,
    /// The number of enclosing compressed entries.
    pub depth: u32,
}

/// The length of an entry, according to its size field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// The entry is complete and has this length.
    Whole(usize),
    /// The entry is truncated. Holds its full length, unless the size field is truncated too.
    Cut(Option<usize>),
    /// The size field is invalid, so the entry takes all remaining bytes.
    Rest,
}

impl Extent {
    /// The extent of the entry at the start of `bytes`.
    pub fn of(bytes: &[u8]) -> Extent {
        Extent::within(bytes, bytes.len())
    }

    /// The extent of the entry that starts with `bytes`, when `len` bytes are available in total.
    pub(super) fn within(bytes: &[u8], len: usize) -> Extent {
        let Some(size) = size_field(bytes) else {
            return Extent::Cut(None);
        };
        let min_len = match magic_of(bytes) {
            Some(magic) => min_size(magic).unwrap_or(MAGIC_AT + 1 - LOG_OVERHEAD),
            None => MIN_MESSAGE_V0_LEN - LOG_OVERHEAD,
        };
        match usize::try_from(size) {
            Ok(size) if size >= min_len => match LOG_OVERHEAD + size {
                full_len if full_len <= len => Extent::Whole(full_len),
                full_len => Extent::Cut(Some(full_len)),
            },
            _ => Extent::Rest,
        }
    }
}

impl<S: Sink> EntryReader<'_, S> {
    /// Decodes the entire window. `wrapper` is the enclosing compressed message, if any.
    fn entries(
        &self,
        walker: &mut Walker<'_, S>,
        wrapper: Option<Wrapper>,
        cursor: &mut Cursor<'_>,
    ) {
        let mut magic = wrapper.map_or(2, |wrapper| wrapper.magic);
        let mut offset = 0;
        for index in 0.. {
            skip_to_entry(walker, cursor, offset);
            offset = { *cursor }.i64().unwrap_or(offset);
            if cursor.left() == 0 || self.reached_node_limit(walker, "entries", index, cursor) {
                break;
            }
            if self.source == Source::Log && self.depth == 0 && is_preallocated(cursor.rest()) {
                let message = format!(
                    "{} of zeros at the end are preallocated space, not batches",
                    n_bytes(cursor.left() as u64)
                );
                let span = Span::new(cursor.buffer(), cursor.at(), cursor.end());
                let code = Code::Preallocated;
                walker.problem(Severity::Note, code, FieldRef::Here, span, message);
                break;
            }
            // An entry truncated before its magic probably has the same format as the previous one.
            magic = magic_of(cursor.rest()).unwrap_or(magic);
            if self.entry(walker, index, magic, wrapper, cursor).is_err() {
                break;
            }
        }
        walker.undecoded(cursor, Section::RecordBatch);
    }

    /// Checks the node limit for decompressed data, and reports it if it has been reached.
    fn reached_node_limit(
        &self,
        walker: &mut Walker<'_, S>,
        what: &str,
        index: u32,
        cursor: &Cursor<'_>,
    ) -> bool {
        let max_nodes = limits::MAX_NODES + self.message_len / limits::BYTES_PER_NODE;
        if cursor.buffer() == BufferId::FRAME || walker.decompression_usage().nodes < max_nodes {
            return false;
        }
        let message = format!(
            "{what} from index {index} on are not shown: the message's decompressed data \
             exceeds the limit of {max_nodes} nodes"
        );
        let span = Span::new(cursor.buffer(), cursor.at(), cursor.end());
        walker.problem(Severity::Warning, Code::Bound, FieldRef::Here, span, message);
        true
    }

    /// Decodes one entry. Stops if the next one cannot be located.
    fn entry(
        &self,
        walker: &mut Walker<'_, S>,
        index: u32,
        magic: i8,
        wrapper: Option<Wrapper>,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let extent = Extent::of(cursor.rest());
        let taken = match extent {
            Extent::Whole(len) => len,
            Extent::Cut(_) | Extent::Rest => cursor.left(),
        };
        let (name, role, about) = match magic {
            0 | 1 => ("Message", Role::Message, ""),
            _ => ("RecordBatch", Role::Batch, ""),
        };
        let node: Node = compound(name, index, role, Section::RecordBatch, about);
        let mut window = cursor.window(taken).map_err(|_| Stop)?;
        // Errors inside an entry do not affect later ones, provided that its size is valid.
        let _ = walker.compound(&node, &mut window, |walker, window| {
            if walker.is_skipping() {
                window.finish();
                return Ok(());
            }
            let is_complete = self.check_extent(walker, magic, extent, window)
                && walker.next_gap(window).is_none();
            let end = matches!(extent, Extent::Whole(_)).then_some(window.end());
            let result = walker.ending_at(end, |walker| match magic {
                0 | 1 => walker.until_gap(window, |walker, front| {
                    self.message(walker, magic, wrapper, is_complete, front)
                }),
                2 => self.batch(walker, extent, is_complete, window),
                _ => unknown_format(walker, magic, window),
            });
            walker.undecoded(window, Section::RecordBatch);
            result
        });
        match extent {
            Extent::Whole(_) => Ok(()),
            Extent::Cut(_) | Extent::Rest => Err(Stop),
        }
    }

    /// Reports an invalid or excessive size field, and returns whether the entry is complete.
    fn check_extent(
        &self,
        walker: &mut Walker<'_, S>,
        magic: i8,
        extent: Extent,
        window: &Cursor<'_>,
    ) -> bool {
        let (what, field) = match magic {
            0 | 1 => ("message", "message_size"),
            _ => ("batch", "batch_length"),
        };
        let available = window.left();
        let at = window.at();
        let size = Span::new(window.buffer(), at + LENGTH_AT, at + LOG_OVERHEAD.min(available));
        match extent {
            Extent::Whole(_) => true,
            Extent::Rest => {
                let min_len = min_size(magic).unwrap_or(MIN_MESSAGE_V0_LEN - LOG_OVERHEAD);
                let size_field = size_field(window.rest()).unwrap_or_default();
                let message =
                    format!("{field} is {size_field}, expected at least {min_len} for a {what}");
                walker.problem(
                    Severity::Error,
                    Code::Inconsistent,
                    FieldRef::Field(field),
                    size,
                    message,
                );
                false
            }
            Extent::Cut(Some(full_len))
                if magic == 2
                    && walker.next_gap(window).is_none()
                    && batch_crc_matches(window.rest()) =>
            {
                let message = format!(
                    "{field} is {}, but the checksum shows that the batch is complete with {}",
                    full_len - LOG_OVERHEAD,
                    n_bytes((available - LOG_OVERHEAD) as u64)
                );
                walker.problem(
                    Severity::Error,
                    Code::Inconsistent,
                    FieldRef::Field(field),
                    size,
                    message,
                );
                true
            }
            Extent::Cut(full_len) => {
                let of = match full_len {
                    Some(full_len) => format!("{available} of {}", n_bytes(full_len as u64)),
                    None => format!(
                        "{}, shorter than the offset and size fields",
                        n_bytes(available as u64)
                    ),
                };
                let (severity, why) = match self.source {
                    _ if self.depth > 0 => (Severity::Error, ""),
                    _ if displaced_magic(window.rest()).is_some() => {
                        (Severity::Error, "; a valid CRC shows a whole batch at another offset")
                    }
                    Source::Fetch => {
                        (Severity::Note, "; brokers truncate the last one at the fetch size limit")
                    }
                    Source::Produce => (Severity::Error, ""),
                    Source::Log => (Severity::Warning, ""),
                };
                let message = format!("partial {what}: {of}{why}");
                let span = Span::new(window.buffer(), at, window.end());
                walker.problem(severity, Code::PartialBatch, FieldRef::Here, span, message);
                false
            }
        }
    }
}

/// Whether `bytes` are the zero-filled, preallocated tail of a segment. They must include a size
/// field, which is never 0 in an entry; fewer zeros are how a truncated entry starts.
pub fn is_preallocated(bytes: &[u8]) -> bool {
    bytes.len() >= LOG_OVERHEAD && bytes.iter().all(|&byte| byte == 0)
}

fn magic_of(bytes: &[u8]) -> Option<i8> {
    bytes.get(MAGIC_AT).map(|&magic| magic.cast_signed())
}

/// Whether `bytes` are exactly one batch according to its CRC, regardless of its length field.
pub fn batch_crc_matches(bytes: &[u8]) -> bool {
    BatchHeader::of(bytes).is_some_and(|header| header.crc_matches(bytes))
}

/// Decodes the fields common to all formats, and reports the unknown magic.
fn unknown_format<S: Sink>(
    walker: &mut Walker<'_, S>,
    magic: i8,
    window: &mut Cursor<'_>,
) -> Result<(), Stop> {
    let field = |name, ty, about| FieldSpec {
        name,
        ty,
        section: Section::RecordBatch,
        meaning: Meaning::Plain,
        about,
    };
    let int32 = |value| (Role::Plain, Value::Int32(value));
    let offset = field("base_offset", "int64", "offset of the first record");
    offset.read(walker, window, Cursor::i64, |absolute| {
        (Role::Offset { absolute }, Value::Int64(absolute))
    })?;
    let length = field("batch_length", "int32", "number of bytes that follow");
    length.read(walker, window, Cursor::i32, int32)?;
    let epoch = field("partition_leader_epoch", "int32", "");
    epoch.read(walker, window, Cursor::i32, int32)?;
    let from = window.at();
    let version = field("magic", "int8", "version of the format");
    version.read(walker, window, Cursor::i8, |value| (Role::Plain, Value::Int8(value)))?;
    let message = format!("magic is {magic}, expected 0, 1 or 2");
    let span = window.since(from);
    Err(walker.error(Code::UnknownVersion, FieldRef::Field("magic"), span, message))
}
