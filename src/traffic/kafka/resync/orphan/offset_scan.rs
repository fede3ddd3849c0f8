//! Searches every offset for a sequence of orphan responses, for streams in which none starts a
//! segment.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::ControlFlow;

use super::OrphanBoundary;
use super::chain::{ChainContext, ChainOutcome, check_chain};
use crate::traffic::kafka::{
    Side, Window,
    header::RESPONSE_PREFIX_LEN,
    limits,
    resync::id_sequence::{self, SequenceCheck},
    state::ConnectionState,
};

/// The scan pauses while this many offsets are waiting for more bytes.
const MAX_UNDECIDED_OFFSETS: usize = 1 << 12;

/// After this many sequences that are not responses, the stream is treated as another protocol.
const MAX_FALSE_SEQUENCES: usize = 1 << 10;

/// The progress of the scan in one stream.
#[derive(Debug, Default)]
pub(super) struct OffsetScan {
    /// Every earlier offset has been rejected or is in `undecided`.
    from: u64,
    n_scanned: u64,
    n_false_sequences: usize,
    /// Pairs of the stream end needed for a decision and the offset, soonest first.
    undecided: BinaryHeap<Reverse<(u64, u64)>>,
}

impl OffsetScan {
    /// Retries the undecided offsets, then scans the bytes that have arrived.
    pub(super) fn step(
        &mut self,
        state: &ConnectionState,
        side: Side,
        context: ChainContext,
        window: &mut impl Window,
    ) -> ControlFlow<OrphanBoundary> {
        if self.n_false_sequences > MAX_FALSE_SEQUENCES
            || self.n_scanned > limits::MAX_UNCLASSIFIED_BYTES
        {
            return ControlFlow::Continue(());
        }
        let end = window.end();
        let closed = state.streams[side].is_closed();
        while let Some(&Reverse((resume_at, at))) = self.undecided.peek()
            && (resume_at <= end || closed)
        {
            self.undecided.pop();
            self.try_at(at, state, side, context, window)?;
        }
        let mut from = self.from.max(window.start());
        while self.n_scanned <= limits::MAX_UNCLASSIFIED_BYTES
            && (self.undecided.len() < MAX_UNDECIDED_OFFSETS || closed)
            && let Some((starts, chunk_end)) = scan_chunk(from, window)
        {
            for at in starts {
                self.try_at(at, state, side, context, window)?;
            }
            self.n_scanned += chunk_end - from;
            from = chunk_end;
        }
        self.from = from;
        ControlFlow::Continue(())
    }

    /// Breaks if responses start at `at`; otherwise records the outcome.
    fn try_at(
        &mut self,
        at: u64,
        state: &ConnectionState,
        side: Side,
        context: ChainContext,
        window: &mut impl Window,
    ) -> ControlFlow<OrphanBoundary> {
        if at < window.start() {
            return ControlFlow::Continue(());
        }
        match id_sequence::check(state, at, window) {
            SequenceCheck::NeedMore(resume_at) if !state.streams[side].is_closed() => {
                self.undecided.push(Reverse((resume_at, at)));
            }
            SequenceCheck::NeedMore(_) | SequenceCheck::Rejected => {}
            SequenceCheck::NotResponses => self.n_false_sequences += 1,
            SequenceCheck::Confirmed => match check_chain(state, side, at, context, window) {
                ChainOutcome::Responses(found) => return ControlFlow::Break(found),
                _ => self.n_false_sequences += 1,
            },
        }
        ControlFlow::Continue(())
    }
}

/// Scans one chunk from `at`. Returns the offsets at which a sequence may start and the end of the
/// chunk, or `None` if too few bytes have arrived.
fn scan_chunk(mut at: u64, window: &mut impl Window) -> Option<(Vec<u64>, u64)> {
    while let Some(gap) = window.lost(at..at + RESPONSE_PREFIX_LEN) {
        at = gap.end;
    }
    let end = window.end();
    let until = window.lost(at..end).map_or(end, |gap| gap.start);
    let len = until.saturating_sub(at).min(limits::SCAN_CHUNK_LEN as u64);
    let n_starts = len.checked_sub(RESPONSE_PREFIX_LEN - 1).filter(|&n| n > 0)?;
    let bytes = window.bytes(at, len as usize);
    let may_start = |&idx: &usize| bytes.get(idx..).is_some_and(id_sequence::may_start_in);
    let starts = (0..n_starts as usize).filter(may_start);
    Some((starts.map(|idx| at + idx as u64).collect(), at + n_starts))
}
