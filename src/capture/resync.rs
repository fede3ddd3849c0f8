//! Scans a damaged capture for the next record or block, up to the limit on invalid bytes.

use std::sync::{Mutex, PoisonError};

use super::limits::Limit;

/// The scanner of one input.
#[derive(Debug)]
pub(super) struct Resync {
    limit: Limit,
    /// Offset of the last scan and the distance it reached, so that neither a growing input nor a
    /// second walk scans the same bytes again.
    progress: Mutex<(u64, usize)>,
}

pub(super) enum Scan {
    /// Distance to the next record.
    Found(u64),
    /// The input has to grow first.
    Pending,
    /// No record follows.
    End,
    Exceeded(Limit),
}

impl Resync {
    pub(super) fn new(limit: Limit) -> Resync {
        Resync {
            limit,
            progress: Mutex::new((0, 1)),
        }
    }

    /// Scans `rest`, the input from `offset` on. `is_start` tests a position and returns `None`
    /// if it needs more bytes.
    pub(super) fn scan(
        &self,
        offset: u64,
        rest: &[u8],
        complete: bool,
        is_start: impl Fn(&[u8]) -> Option<bool>,
    ) -> Scan {
        let mut progress = self.progress.lock().unwrap_or_else(PoisonError::into_inner);
        let mut at = if progress.0 == offset { progress.1 } else { 1 };
        let scan = loop {
            if at as u64 > self.limit.bytes {
                break Scan::Exceeded(self.limit);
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
