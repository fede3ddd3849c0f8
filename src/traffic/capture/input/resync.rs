//! Scans a damaged capture for the next record or block, up to the limit on invalid bytes.

use parking_lot::Mutex;

use super::limits::Limit;

/// Zeros, the most common damage, are skipped in steps of this size.
const PAGE: usize = 4096;

/// No record or block starts with this many zeros.
const HEADER_LEN: usize = 16;

/// The scanner of one input.
#[derive(Debug)]
pub(crate) struct Resync {
    limit: Limit,
    /// Offset of the last scan and the distance it reached, so that neither a growing input nor a
    /// second reader rescans the same bytes.
    progress: Mutex<(u64, usize)>,
}

pub(crate) enum Scan {
    /// Distance to the next record.
    Found(u64),
    /// The input has to grow first.
    Pending,
    /// No record follows.
    End,
    Exceeded(Limit),
}

impl Resync {
    pub(crate) fn new(limit: Limit) -> Resync {
        Resync { limit, progress: Mutex::new((0, 1)) }
    }

    /// Scans `rest`, the input from `offset` on. `is_start` tests a position and returns `None`
    /// if it needs more bytes.
    pub(crate) fn scan(
        &self,
        offset: u64,
        rest: &[u8],
        complete: bool,
        is_start: impl Fn(&[u8]) -> Option<bool>,
    ) -> Scan {
        let mut progress = self.progress.lock();
        let mut at = if progress.0 == offset { progress.1 } else { 1 };
        let scan = loop {
            if at as u64 > self.limit.bytes {
                break Scan::Exceeded(self.limit);
            }
            if at.is_multiple_of(PAGE) && rest.get(at..at + PAGE + HEADER_LEN).is_some_and(is_zero)
            {
                at += PAGE;
                continue;
            }
            match rest.get(at..).and_then(&is_start) {
                Some(true) => break Scan::Found(at as u64),
                None if !complete => break Scan::Pending,
                None if at >= rest.len() => break Scan::End,
                _ => at += 1,
            }
        };
        *progress = (offset, at);
        scan
    }
}

pub(crate) fn is_zero(bytes: &[u8]) -> bool {
    static ZEROS: [u8; PAGE] = [0; PAGE];
    bytes.chunks(PAGE).all(|page| ZEROS.starts_with(page))
}
