//! A batch of framed messages that await summarising, held as references into the capture.

use super::sparse::SparseMessage;
use crate::traffic::kafka::RequestHeader;

/// Batch size that amortises waking a worker thread.
const MAX_BATCH_MESSAGES: usize = 2048;

/// A batch also ends once its messages reach this size.
const MAX_BATCH_BYTES: usize = 256 << 10;

/// How to decode a message.
#[derive(Clone, Copy, Debug)]
pub(crate) enum MessageKind {
    Request(RequestHeader),
    Response {
        api_key: i16,
        version: i16,
    },
    /// A response whose request is not in the capture.
    Orphan,
}

#[derive(Debug)]
pub(super) struct QueuedMessage<'a> {
    /// The index row that receives the summary.
    pub(super) row: u32,
    pub(super) kind: MessageKind,
    pub(super) bytes: MessageBytes<'a>,
}

#[derive(Debug)]
pub(super) enum MessageBytes<'a> {
    /// The message is in one packet.
    Contiguous(&'a [u8]),
    /// The message is the next `n` entries of [`MessageBatch::pieces`].
    Pieces(u32),
    /// The message is the next entry of [`MessageBatch::sparse`].
    Sparse,
}

/// Messages that are passed to the summary worker together.
#[derive(Debug, Default)]
pub(crate) struct MessageBatch<'a> {
    pub(super) messages: Vec<QueuedMessage<'a>>,
    pub(super) pieces: Vec<&'a [u8]>,
    pub(super) sparse: Vec<SparseMessage<'a>>,
    n_bytes: usize,
}

impl<'a> MessageBatch<'a> {
    /// Adds a message that is in one packet.
    #[inline(always)]
    pub(crate) fn push(&mut self, row: u32, kind: MessageKind, bytes: &'a [u8]) {
        self.add(row, kind, MessageBytes::Contiguous(bytes), bytes.len());
    }

    /// Adds a complete message that spans several packets.
    pub(crate) fn push_pieces(
        &mut self,
        row: u32,
        kind: MessageKind,
        pieces: impl Iterator<Item = &'a [u8]>,
    ) {
        let before = self.pieces.len();
        self.pieces.extend(pieces);
        let new = self.pieces.get(before..).unwrap_or_default();
        let n_bytes = new.iter().map(|piece| piece.len()).sum();
        self.add(row, kind, MessageBytes::Pieces(new.len() as u32), n_bytes);
    }

    /// Adds a partly captured message.
    pub(crate) fn push_sparse(&mut self, row: u32, kind: MessageKind, message: SparseMessage<'a>) {
        let n_bytes = message.n_captured();
        self.sparse.push(message);
        self.add(row, kind, MessageBytes::Sparse, n_bytes);
    }

    #[inline(always)]
    fn add(&mut self, row: u32, kind: MessageKind, bytes: MessageBytes<'a>, n_bytes: usize) {
        self.n_bytes += n_bytes;
        self.messages.push(QueuedMessage { row, kind, bytes });
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.messages.is_empty()
    }

    #[inline(always)]
    pub(crate) fn is_full(&self) -> bool {
        self.messages.len() >= MAX_BATCH_MESSAGES || self.n_bytes >= MAX_BATCH_BYTES
    }

    pub(super) fn clear(&mut self) {
        self.messages.clear();
        self.pieces.clear();
        self.sparse.clear();
        self.n_bytes = 0;
    }
}
