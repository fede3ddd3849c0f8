//! Lists the batches of a `records` field by their headers, also if the capture lacks some of its bytes.

use std::ops::Range;

use super::{
    BATCH_HEADER_LEN, Extent, LOG_OVERHEAD, Overview,
    decompress::{decompress, decompress_cut},
    limits,
    reader::first_entry,
};
use crate::protocol::wire::{BufferId, Cursor};

/// A batch or message set entry whose header was captured.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CapturedBatch<'b> {
    pub(crate) header: Overview,
    /// Its size on the wire.
    pub(crate) len: usize,
    /// `None` if any byte is missing.
    pub(crate) bytes: Option<&'b [u8]>,
}

/// The entries in the range `field` of a `frame` that lacks the sorted `gaps`. The last one is left out
/// if its sender cut it short. After a lost header, the list resumes at an entry with a valid checksum.
pub(crate) fn captured_batches<'b>(
    frame: &'b [u8],
    field: Range<usize>,
    gaps: &'b [Range<usize>],
) -> impl Iterator<Item = CapturedBatch<'b>> {
    let later_gaps = move |at: usize| gaps.iter().skip(gaps.partition_point(|gap| gap.end <= at));
    let captured_from = move |at: usize| {
        let end = later_gaps(at).next().map_or(field.end, |gap| gap.start.min(field.end));
        frame.get(at..end).unwrap_or_default()
    };
    let (mut at, mut offset) = (field.start, 0);
    std::iter::from_fn(move || {
        let header = match Overview::of(captured_from(at)) {
            Some(header) => header,
            None => {
                let mut gaps = later_gaps(at).take_while(|gap| gap.end < field.end);
                at = gaps
                    .find_map(|gap| Some(gap.end + first_entry(captured_from(gap.end), offset)?))?;
                Overview::of(captured_from(at))?
            }
        };
        let front = captured_from(at);
        let Extent::Whole(len) = Extent::within(front, field.end - at) else {
            return None;
        };
        at += len;
        offset = header.base_offset.unwrap_or(offset);
        Some(CapturedBatch { header, len, bytes: front.get(..len) })
    })
}

/// Decompresses the batches of one message to measure them, within the limits for a message.
pub(crate) struct BatchMeter {
    /// The bytes that may still be decompressed.
    budget: usize,
}

impl BatchMeter {
    pub(crate) fn for_message(len: usize) -> BatchMeter {
        let allowance = limits::STREAMED_PER_BYTE.saturating_mul(len);
        BatchMeter { budget: limits::MAX_DECOMPRESSED_BYTES.saturating_add(allowance) }
    }

    /// The size that a batch would have without compression; `None` if it is incomplete, corrupt or
    /// beyond a limit.
    pub(crate) fn uncompressed_len(&mut self, batch: &CapturedBatch<'_>) -> Option<usize> {
        let Overview { attributes, magic, .. } = batch.header;
        if attributes.codec_number() == 0 {
            return Some(batch.len);
        }
        let (header_len, compressed) = match magic {
            0 | 1 => {
                (0, wrapped_value(batch.bytes?, magic).and_then(|(len, rest)| rest.get(..len))?)
            }
            _ => (BATCH_HEADER_LEN, batch.bytes?.get(BATCH_HEADER_LEN..)?),
        };
        let limit = self.budget.min(limits::MAX_DECOMPRESSED_BYTES);
        let output = decompress(attributes.codec()?, magic, compressed, limit);
        self.budget -= output.bytes.len().min(self.budget);
        (!output.is_partial()).then_some(header_len + output.bytes.len())
    }
}

/// What anyone can read of a compressed entry of which `start` is all that remains: the bytes that
/// decompress, and then the compressed ones, whose last literal may be cut. Empty for any other entry.
pub(crate) fn decompressed_start(start: &[u8]) -> Vec<u8> {
    let content = || {
        let Overview { attributes, magic, .. } = Overview::of(start)?;
        let compressed = match magic {
            0 | 1 => wrapped_value(start, magic)?.1,
            _ => start.get(BATCH_HEADER_LEN..)?,
        };
        let mut content = decompress_cut(attributes.codec()?, magic, compressed);
        content.extend(compressed);
        Some(content)
    };
    content().unwrap_or_default()
}

/// The length of the value of a message set entry, and the bytes from that value on. The value of a
/// compressed entry is the inner message set.
fn wrapped_value(entry: &[u8], magic: i8) -> Option<(usize, &[u8])> {
    let mut cursor = Cursor::new(entry.get(LOG_OVERHEAD..)?, BufferId::FRAME);
    let _crc = cursor.i32().ok()?;
    let _magic_and_attributes = cursor.i16().ok()?;
    if magic == 1 {
        let _timestamp = cursor.i64().ok()?;
    }
    let key_len = usize::try_from(cursor.i32().ok()?).unwrap_or(0);
    cursor.take(key_len).ok()?;
    let value_len = usize::try_from(cursor.i32().ok()?).ok()?;
    Some((value_len, cursor.rest()))
}
