//! Numbers the buffers of decompressed data, and accounts for their size.

use std::sync::Arc;

use super::Walker;
use crate::protocol::event::Sink;
use crate::protocol::wire::{BufferId, Span};

/// The resources used by decompression so far. Uncompressed data needs no accounting, because the
/// message length bounds it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DecompressionUsage {
    /// Decompression buffers opened.
    pub buffers: u16,
    /// Total bytes in those buffers.
    pub bytes: usize,
    /// Nodes emitted from those buffers.
    pub nodes: usize,
}

impl<S: Sink> Walker<'_, S> {
    /// The resources used by decompression so far.
    pub fn decompression_usage(&self) -> DecompressionUsage {
        self.decompression_usage
    }

    /// Passes `bytes`, decompressed from `source`, to the sink. Returns `None` if the buffer ids
    /// are exhausted.
    pub fn open_buffer(&mut self, source: Span, bytes: &Arc<Vec<u8>>) -> Option<BufferId> {
        let number = self.decompression_usage.buffers.checked_add(1)?;
        self.decompression_usage.buffers = number;
        Some(self.pass_buffer(BufferId(number), source, bytes))
    }

    /// Like [`Walker::open_buffer`], for any number of batches if the sink keeps no nodes. Once the ids
    /// are exhausted, each `depth` of nesting reuses one of the last.
    pub(crate) fn open_batch_buffer(
        &mut self,
        depth: u16,
        source: Span,
        bytes: &Arc<Vec<u8>>,
    ) -> Option<BufferId> {
        match self.open_buffer(source, bytes) {
            None if !self.sink.keeps_nodes() => {
                Some(self.pass_buffer(BufferId(u16::MAX - depth), source, bytes))
            }
            opened => opened,
        }
    }

    fn pass_buffer(&mut self, buffer: BufferId, source: Span, bytes: &Arc<Vec<u8>>) -> BufferId {
        self.decompression_usage.bytes = self.decompression_usage.bytes.saturating_add(bytes.len());
        self.sink.buffer(buffer, source, bytes);
        buffer
    }

    /// Notes that a batch starts. A sink that keeps no nodes has dropped the buffers of earlier ones.
    pub(crate) fn start_batch(&mut self) {
        if !self.sink.keeps_nodes() {
            self.n_dropped_bytes = self.decompression_usage.bytes;
        }
    }

    /// The decompressed bytes that the sink may still hold.
    pub(crate) fn n_held_bytes(&self) -> usize {
        self.decompression_usage.bytes - self.n_dropped_bytes
    }
}
