//! Emits compressed content as its raw bytes followed by the decompressed nodes, which get a buffer
//! of their own.

use std::sync::Arc;

use super::{EntryReader, Source, record::Opaque};
use crate::protocol::event::{
    Code, FieldRef, Meaning, Node, Prefix, Role, Section, Severity, Shape, Sink, Stop, Value,
    Walker,
};
use crate::protocol::records::{
    decompress::{Codec, decompress},
    limits,
};
use crate::protocol::wire::{Cursor, Span, asterisks};

/// Describes a compressed field.
pub(super) struct CompressedField {
    /// Name of the field.
    pub name: &'static str,
    /// The root compound in the decompressed buffer.
    pub inner: Node,
    /// The field's length prefix, if it has one.
    pub prefix: Option<(i32, Span)>,
    pub codec: Codec,
    /// Format version of the batch or message.
    pub magic: i8,
}

/// How much of its content a compressed field has yielded.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Output {
    Complete,
    /// The compressed bytes are invalid from some point on.
    Corrupt,
    /// A limit of ours has cut it, so a partial record at its end is not the sender's fault.
    Bounded,
}

/// Decompresses a window that is not part of a record, and runs `read` on the result inside
/// `inner`. Nothing is decompressed if the sink is skipping.
pub fn compressed<S: Sink>(
    walker: &mut Walker<'_, S>,
    codec: Codec,
    inner: Node,
    cursor: &mut Cursor<'_>,
    read: impl FnOnce(&mut Walker<'_, S>, &mut Cursor<'_>) -> Result<(), Stop>,
) {
    let set = EntryReader {
        source: Source::Log,
        interpreter: &Opaque,
        message_len: cursor.end(),
        depth: 0,
    };
    let field = CompressedField { name: "content", inner, prefix: None, codec, magic: 2 };
    set.compressed(walker, field, cursor, |walker, cursor, _| read(walker, cursor));
}

/// Decompresses at most `limit` bytes, ignoring errors.
pub fn decompressed(codec: Codec, bytes: &[u8], limit: usize) -> Vec<u8> {
    decompress(codec, 2, bytes, limit).bytes
}

impl<S: Sink> EntryReader<'_, S> {
    /// Decompresses the window and runs `read` on the result inside the inner compound. Nothing is
    /// decompressed if the sink is skipping.
    pub(super) fn compressed(
        &self,
        walker: &mut Walker<'_, S>,
        field: CompressedField,
        cursor: &mut Cursor<'_>,
        read: impl FnOnce(&mut Walker<'_, S>, &mut Cursor<'_>, Output) -> Result<(), Stop>,
    ) {
        let node = Node {
            name: field.name,
            index: None,
            shape: Shape::Content { ty: field.codec.name(), len: cursor.left() },
            role: Role::Compressed,
            section: Section::Record,
            meaning: Meaning::Plain,
            about: "",
        };
        let from = field.prefix.map_or(cursor.at(), |(_, span)| span.at);
        let _ = walker.compound_from(&node, from, cursor, |walker, cursor| {
            if let Some((length, span)) = field.prefix {
                let value = Value::Int32(length);
                let role = Role::Size { bytes: length.unsigned_abs() };
                walker.encoding("length", "int32", role, node.section, value, span);
            }
            let (bytes, at) = (cursor.rest(), cursor.at());
            cursor.finish();
            if walker.is_skipping() {
                return Ok(());
            }
            let source = cursor.since(at);
            let leaf = Node {
                name: "compressed",
                shape: Shape::Leaf { ty: "bytes" },
                role: Role::Encoding,
                about: "the compressed bytes as sent on the wire",
                ..node
            };
            walker.value(&leaf, Value::Bytes(bytes, Prefix::None), source);
            self.decompress_into(walker, &field, bytes, source, read)
        });
    }

    fn decompress_into(
        &self,
        walker: &mut Walker<'_, S>,
        field: &CompressedField,
        bytes: &[u8],
        source: Span,
        read: impl FnOnce(&mut Walker<'_, S>, &mut Cursor<'_>, Output) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        if asterisks::are_all(bytes) {
            walker.masked(source);
            return Ok(());
        }
        if self.depth >= limits::MAX_NESTING {
            let message = format!(
                "not decompressed: already nested inside {} compressed message sets",
                self.depth
            );
            walker.problem(Severity::Warning, Code::Bound, FieldRef::Here, source, message);
            return Ok(());
        }
        if self.depth == 0 {
            walker.start_batch();
        }
        let output = decompress(field.codec, field.magic, bytes, self.decompression_limit(walker));
        if self.source == Source::Produce && field.codec == Codec::Lz4 {
            walker.check_produced_lz4(bytes, source, &output);
        }
        let extent = match (output.is_bounded(), output.is_partial()) {
            (true, _) => Output::Bounded,
            (false, true) => Output::Corrupt,
            (false, false) => Output::Complete,
        };
        let mut has_errors = false;
        for problem in output.problems {
            has_errors |= problem.severity != Severity::Note;
            let at = source.at + problem.range.start;
            let span = Span::new(source.buffer, at, source.at + problem.range.end);
            walker.problem(problem.severity, problem.code, FieldRef::Here, span, problem.message);
        }
        if has_errors && output.bytes.is_empty() {
            return Ok(());
        }
        let content = Arc::new(output.bytes);
        let Some(buffer) = walker.open_batch_buffer(self.depth as u16, source, &content) else {
            let message = "not shown: this message has too many compressed batches".to_owned();
            walker.problem(Severity::Warning, Code::Bound, FieldRef::Here, source, message);
            return Ok(());
        };
        let mut inner_cursor = Cursor::new(&content, buffer);
        let mut inner = field.inner;
        if let Shape::Content { len, .. } = &mut inner.shape {
            *len = content.len();
        }
        walker.compound(&inner, &mut inner_cursor, |walker, inner_cursor| {
            read(walker, inner_cursor, extent)
        })
    }

    /// The most bytes that the next compressed field may yield.
    fn decompression_limit(&self, walker: &Walker<'_, S>) -> usize {
        let left = |per_byte: usize, used: usize| {
            let allowance = per_byte.saturating_mul(self.message_len);
            limits::MAX_DECOMPRESSED_BYTES.saturating_add(allowance).saturating_sub(used)
        };
        let in_memory = left(limits::DECOMPRESSED_PER_BYTE, walker.n_held_bytes());
        in_memory.min(left(limits::STREAMED_PER_BYTE, walker.decompression_usage().bytes))
    }
}
