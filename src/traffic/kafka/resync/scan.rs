//! Scans a stream for offsets whose first bytes resemble a message header.

use super::id_sequence;
use crate::traffic::kafka::{
    Side, Window,
    header::{FIXED_HEADER_LEN, RESPONSE_PREFIX_LEN, looks_like_request, looks_like_response},
    limits,
    state::ConnectionState,
};

/// A forward-only cursor over the offsets of a stream.
#[derive(Debug)]
pub(super) struct Scanner {
    /// Every earlier offset has been rejected or returned as a candidate.
    position: u64,
    last_gap_end: u64,
    n_scanned: u64,
}

impl Scanner {
    pub(super) fn new(from: u64) -> Scanner {
        Scanner { position: from, last_gap_end: from, n_scanned: 0 }
    }

    pub(super) fn position(&self) -> u64 {
        self.position
    }

    pub(super) fn seek(&mut self, at: u64) {
        self.position = at;
    }

    /// End of the last gap that the scan has skipped.
    pub(super) fn last_gap_end(&self) -> u64 {
        self.last_gap_end
    }

    /// Returns the next offset that may start a message, and advances past it.
    pub(super) fn next_candidate(
        &mut self,
        state: &ConnectionState,
        side: Side,
        window: &mut impl Window,
    ) -> Option<u64> {
        let is_kafka = state.client().is_some();
        let is_client = state.classification.may_be_client(side);
        let ids = state.correlator.pending().id_range();
        let prefix_len =
            if is_client { FIXED_HEADER_LEN as usize } else { RESPONSE_PREFIX_LEN as usize };
        loop {
            if !is_kafka && self.n_scanned > limits::MAX_EXHAUSTIVE_SCAN_BYTES {
                // Probably not Kafka: skip ahead to the next segment start.
                self.position = window.next_segment(self.position)?;
            }
            let from = self.position.max(window.start());
            if let Some(gap) = window.lost(from..from + prefix_len as u64) {
                self.position = gap.end;
                self.last_gap_end = self.last_gap_end.max(gap.end);
                continue;
            }
            // A chunk ends at the next segment start, which is stronger evidence than other
            // offsets, or at the next gap, which no prefix may overlap.
            let chunk_end = from + limits::SCAN_CHUNK_LEN as u64;
            let chunk_end = window.next_segment(from + 1).unwrap_or(chunk_end).min(chunk_end);
            let gap = window.lost(from..chunk_end + prefix_len as u64);
            let until = gap.map_or(chunk_end + prefix_len as u64 - 1, |gap| gap.start);
            let starts_segment = window.starts_segment(from);
            let bytes = window.bytes(from, (until - from) as usize);
            let n_bytes = bytes.len();
            if n_bytes < prefix_len {
                return None;
            }
            let mut needs_sequence = false;
            let found = bytes.windows(prefix_len).enumerate().position(|(idx, prefix)| {
                if is_client {
                    return looks_like_request(state.catalogue, prefix);
                }
                let is_response =
                    looks_like_response(prefix, ids.as_ref(), starts_segment && idx == 0);
                needs_sequence =
                    !is_response && bytes.get(idx..).is_some_and(id_sequence::may_start_in);
                is_response || needs_sequence
            });
            let n_offsets = found.unwrap_or(n_bytes - prefix_len) as u64 + 1;
            self.n_scanned += n_offsets;
            self.position = from + n_offsets;
            if let Some(at) = found.map(|idx| from + idx as u64)
                && (!needs_sequence
                    || id_sequence::starts_at(at, window)
                    || id_sequence::is_fetch_response(state, at, window))
            {
                return Some(at);
            }
        }
    }
}
