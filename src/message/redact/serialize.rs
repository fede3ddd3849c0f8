//! Writes a redacted message as wire bytes: compresses batches again with their original codec and
//! updates the lengths and CRCs that enclose them. The tree is the original and gives only the
//! layout: all content comes from the redacted buffers.

use std::{borrow::Cow, io, ops::Range};

use super::{policy::Action, uncaptured::uncaptured};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::encode::Writer;
use crate::protocol::event::{Role, Shape, Value};
use crate::protocol::records::{Codec, Polynomial, compress};
use crate::protocol::wire::{BufferId, Span, gaps};

/// The wire bytes of a redacted message.
pub(crate) struct Serialized {
    /// All but the `uncaptured` bytes.
    pub(crate) bytes: Vec<u8>,
    /// Ranges of the original message that the copy lacks, in order.
    pub(crate) uncaptured: Vec<Range<usize>>,
    /// Ranges of the original message whose size changed, in order, each with its new size.
    pub(crate) resized: Vec<(Range<usize>, usize)>,
}

impl Serialized {
    /// A fully captured message in which no size has changed.
    pub(crate) fn whole(bytes: Vec<u8>) -> Serialized {
        Serialized { bytes, uncaptured: Vec::new(), resized: Vec::new() }
    }
}

/// Redacts a deferred batch, given as a message of its own.
type RedactBatch<'a> = &'a mut dyn FnMut(&Tree) -> io::Result<Serialized>;

pub(super) fn serialize(
    tree: &Tree,
    actions: &[Action],
    buffers: &[Vec<u8>],
    redact_batch: RedactBatch<'_>,
) -> io::Result<Serialized> {
    let mut serializer = Serializer {
        tree,
        actions,
        buffers,
        redact_batch,
        omitted: &uncaptured(tree, actions),
        uncaptured: Vec::new(),
        resized: Vec::new(),
    };
    let bytes = serializer.node(NodeId::ROOT)?.into_owned();
    let mut resized = serializer.resized;
    resized.sort_unstable_by_key(|(range, _)| range.start);
    Ok(Serialized { bytes, uncaptured: serializer.uncaptured, resized })
}

/// If `id` is a CRC field, rewrites it at the start of `bytes`, which extend to the end of its
/// batch, and returns its new role and value. A CRC that was wrong stays wrong, because that may
/// be the fault being reported. The CRC of an incomplete batch becomes zero.
pub(super) fn checksum(tree: &Tree, id: NodeId, bytes: &mut [u8]) -> Option<(Role, u32)> {
    let Role::Checksum { computed: original } = tree.node(id)?.role else {
        return None;
    };
    let polynomial = match tree.node(tree.parent(id)?)?.role {
        Role::Message => Polynomial::Crc32,
        _ => Polynomial::Crc32c,
    };
    let (field, covered) = bytes.split_first_chunk_mut()?;
    let computed = original.map(|_| polynomial.of(covered));
    let was_wrong = tree.raw_value(id) != original.map(Value::Uint32);
    let stored = computed.map_or(0, |crc| crc ^ u32::from(was_wrong));
    *field = stored.to_be_bytes();
    Some((Role::Checksum { computed }, stored))
}

struct Serializer<'a> {
    tree: &'a Tree,
    actions: &'a [Action],
    buffers: &'a [Vec<u8>],
    redact_batch: RedactBatch<'a>,
    /// What to omit outside deferred batches.
    omitted: &'a [Range<usize>],
    /// What has been omitted so far.
    uncaptured: Vec<Range<usize>>,
    resized: Vec<(Range<usize>, usize)>,
}

impl<'a> Serializer<'a> {
    fn node(&mut self, id: NodeId) -> io::Result<Cow<'a, [u8]>> {
        let tree = self.tree;
        let span = tree.span(id);
        if self.is(id, Action::Keep)
            && let Some(batch) = tree.batch_alone(id)
        {
            let Serialized { bytes, uncaptured, resized } = (self.redact_batch)(&batch)?;
            let shifted = |it: Range<usize>| span.at + it.start..span.at + it.end;
            self.uncaptured.extend(uncaptured.into_iter().map(shifted));
            self.resized.extend(resized.into_iter().map(|(range, len)| (shifted(range), len)));
            return Ok(bytes.into());
        }
        let is_in_buffer = |id| tree.span(id).buffer == span.buffer && tree.deferred(id).is_none();
        if tree.descendants(id).all(|inner| is_in_buffer(inner) || self.is(inner, Action::Skip)) {
            return Ok(self.unchanged(span));
        }
        let n_earlier_gaps = self.uncaptured.len();
        let mut parts: Vec<(NodeId, Cow<'a, [u8]>)> = Vec::new();
        for child in tree.children(id) {
            let bytes = self.node(child)?;
            match parts.last_mut() {
                // Decompressed content follows the leaf that it came from.
                Some((source, compressed)) if tree.span(child).buffer != span.buffer => {
                    *compressed = compress(self.codec(id)?, &bytes)?.into();
                    self.record_size(*source, compressed.len());
                }
                _ => parts.push((child, bytes)),
            }
        }
        let len: usize = parts.iter().map(|(_, bytes)| bytes.len()).sum();
        let n_omitted: usize = self.uncaptured.iter().skip(n_earlier_gaps).map(Range::len).sum();
        let growth =
            i32::try_from((len + n_omitted) as i64 - span.len as i64).map_err(io::Error::other)?;
        let mut bytes = Vec::with_capacity(len);
        let mut starts = Vec::new();
        for (child, part) in parts {
            let mut length = None;
            if self.is(child, Action::Keep) {
                starts.push((child, bytes.len()));
                length = self.adjusted_length(child, growth);
            }
            bytes.extend_from_slice(length.as_deref().unwrap_or(&part));
        }
        for (child, start) in starts {
            checksum(tree, child, bytes.get_mut(start..).unwrap_or_default());
        }
        Ok(bytes.into())
    }

    /// The bytes of a span in which no size changes.
    fn unchanged(&mut self, span: Span) -> Cow<'a, [u8]> {
        let buffer = self.buffers.get(usize::from(span.buffer.0));
        let bytes = |range: Range<usize>| buffer.and_then(|it| it.get(range)).unwrap_or_default();
        if span.buffer != BufferId::FRAME || self.omitted.is_empty() {
            return bytes(span.at..span.end()).into();
        }
        self.uncaptured.extend(gaps::missing(span.at..span.end(), self.omitted));
        Vec::from_iter(gaps::captured(span.at..span.end(), self.omitted).map(bytes)).concat().into()
    }

    fn is(&self, id: NodeId, action: Action) -> bool {
        self.actions.get(id.idx()) == Some(&action)
    }

    fn codec(&self, id: NodeId) -> io::Result<Codec> {
        let shape = self.tree.node(id).map(|node| node.shape);
        [Codec::Gzip, Codec::Snappy, Codec::Lz4, Codec::Zstd]
            .into_iter()
            .find(|codec| matches!(shape, Some(Shape::Content { ty, .. }) if ty == codec.name()))
            .ok_or_else(|| io::Error::other("cannot redact a batch with an unknown codec"))
    }

    /// If `id` is the length field of its parent, its bytes after the parent grew by `growth`.
    fn adjusted_length(&mut self, id: NodeId, growth: i32) -> Option<Vec<u8>> {
        let node = self.tree.node(id)?;
        let field = match (node.shape, node.role, node.name) {
            (Shape::Frame, ..) => self.tree.children(id).next()?,
            (_, Role::Size { .. }, _) | (.., "batch_length" | "message_size") => id,
            _ => return None,
        };
        let mut writer = Writer::default();
        match self.tree.raw_value(field)? {
            Value::Int32(len) => writer.i32(len.saturating_add(growth)),
            Value::Uvarint(len) => writer.uvarint(len.saturating_add_signed(growth).into()),
            _ => return None,
        }
        let bytes = writer.into_bytes();
        self.record_size(field, bytes.len());
        Some(bytes)
    }

    fn record_size(&mut self, id: NodeId, len: usize) {
        let span = self.tree.span(id);
        if span.buffer == BufferId::FRAME && span.len != len {
            self.resized.push((span.at..span.end(), len));
        }
    }
}
