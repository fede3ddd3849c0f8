//! Follows the batch headers of a log segment during decompression, to stop early on invalid data.
//!
//! Only headers are checked. Accepting too much merely defers the error to the log segment reader.

use super::{limits::Limit, resync::is_zero};

/// Length of a record batch header up to and including the first attributes byte.
const HEADER_LEN: usize = 22;

/// The base offset and the length field, which the length does not count.
const LOG_OVERHEAD: u64 = 12;

/// From an empty message of magic 0 to the default of `socket.request.max.bytes`.
const LENGTHS: std::ops::RangeInclusive<u32> = 14..=100 << 20;

/// Zeros that `log.preallocate` leaves after the last batch: the default of `log.segment.bytes`.
const PREALLOCATED: u64 = 1 << 30;

pub(crate) struct BatchFraming {
    limit: Limit,
    /// The unscanned end of the bytes so far.
    window: Vec<u8>,
    len: u64,
    /// End of the last batch, according to its header.
    valid_end: u64,
    /// Bytes after `valid_end` that are treated as preallocated.
    zeros: u64,
}

impl BatchFraming {
    pub(crate) fn new(limit: Limit) -> BatchFraming {
        BatchFraming { limit, window: Vec::new(), len: 0, valid_end: 0, zeros: 0 }
    }

    /// Scans the next bytes of the segment.
    pub(crate) fn push(&mut self, bytes: &[u8]) {
        let start = self.len - self.window.len() as u64;
        self.len += bytes.len() as u64;
        self.window.extend_from_slice(bytes);
        if !is_zero(&self.window) {
            let mut at = self.valid_end.saturating_sub(start) as usize;
            while let Some(header) = self.window.get(at..).and_then(<[u8]>::first_chunk) {
                match batch_len(header) {
                    Some(len) => {
                        at += len as usize;
                        (self.valid_end, self.zeros) = (start + at as u64, 0);
                    }
                    None => at += 1,
                }
            }
        } else if (1..=start).contains(&self.valid_end) {
            self.zeros = (self.zeros + bytes.len() as u64).min(PREALLOCATED);
        }
        self.window.drain(..self.window.len().saturating_sub(HEADER_LEN - 1));
    }

    /// Once the limit is exceeded: where the invalid data starts, and the message.
    pub(crate) fn exceeded(&self) -> Option<(u64, String)> {
        let at = self.valid_end;
        (self.len.saturating_sub(at + self.zeros) > self.limit.bytes).then(|| {
            let what = format!("consecutive invalid data at offset {at}");
            (at, self.limit.exceeded(&what))
        })
    }
}

/// The total length of the batch or legacy message that plausibly starts with `header`.
#[inline]
fn batch_len(header: &[u8; HEADER_LEN]) -> Option<u64> {
    // An offset below 2^48; unused attribute bits are zero.
    let &[0, 0, _, _, _, _, _, _, a, b, c, d, ..] = header else {
        return None;
    };
    let is_known = matches!(header, [.., 2, _, _, _, _, 0] | [.., 0 | 1, 0..16, _, _, _, _]);
    let len = u32::from_be_bytes([a, b, c, d]);
    (is_known && LENGTHS.contains(&len)).then(|| LOG_OVERHEAD + u64::from(len))
}
