//! The indexing thread's side of summarising: it batches messages, submits the batches to the
//! scheduler and applies the results. Only the indexing thread writes to the index.

use super::scheduler::Scheduler;
use crate::source::session::{
    index::{Index, Summaries},
    summary::MessageBatch,
};

/// Bounds memory use by keeping the indexing thread from running ahead of the summary worker.
const MAX_BATCHES_IN_FLIGHT: usize = 4;

/// Messages on their way to the summary worker and back.
pub(crate) struct SummaryQueue<'s, 'a> {
    scheduler: &'s Scheduler<'a>,
    current: MessageBatch<'a>,
    n_in_flight: usize,
    /// Empty batches, kept for their allocations.
    spare: Vec<MessageBatch<'a>>,
}

impl<'s, 'a> SummaryQueue<'s, 'a> {
    pub(crate) fn new(scheduler: &'s Scheduler<'a>) -> SummaryQueue<'s, 'a> {
        SummaryQueue {
            scheduler,
            current: MessageBatch::default(),
            n_in_flight: 0,
            spare: Vec::new(),
        }
    }

    /// The batch being filled. Call [`Self::submit_if_full`] after adding a message.
    #[inline(always)]
    pub(crate) fn batch(&mut self) -> &mut MessageBatch<'a> {
        &mut self.current
    }

    #[inline(always)]
    pub(crate) fn submit_if_full(&mut self, index: &mut Index) {
        if self.current.is_full() {
            self.submit(index);
        }
    }

    /// Submits the current batch, however small, and applies the summaries that are ready.
    pub(crate) fn apply_ready(&mut self, index: &mut Index) {
        self.submit(index);
        while let Some(result) = self.scheduler.try_take_summaries() {
            self.apply(result, index);
        }
    }

    /// Submits the current batch, and waits until all summaries have been applied.
    pub(crate) fn flush(&mut self, index: &mut Index) {
        self.submit(index);
        while self.n_in_flight > 0 {
            let Some(result) = self.scheduler.take_summaries() else {
                return;
            };
            self.apply(result, index);
        }
    }

    #[cold]
    fn submit(&mut self, index: &mut Index) {
        if self.current.is_empty() {
            return;
        }
        while self.n_in_flight >= MAX_BATCHES_IN_FLIGHT {
            let Some(result) = self.scheduler.take_summaries() else {
                return;
            };
            self.apply(result, index);
        }
        let spare = self.spare.pop().unwrap_or_default();
        let batch = std::mem::replace(&mut self.current, spare);
        self.scheduler.submit_messages(batch);
        self.n_in_flight += 1;
    }

    fn apply(&mut self, (summaries, batch): (Summaries, MessageBatch<'a>), index: &mut Index) {
        self.n_in_flight -= 1;
        self.spare.push(batch);
        index.apply_summaries(summaries);
    }
}
