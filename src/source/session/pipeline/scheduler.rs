//! Shares the work of indexing among the available cores.
//!
//! The indexing thread frames messages and owns the index. Reading packets and summarising messages
//! are jobs that any thread can run: a worker, or the indexing thread when it would otherwise wait.
//! Indexing therefore also works without worker threads.
//!
//! Invariant: each kind of job runs on one thread at a time, so its batches stay in order.
//!
//! This keeps two cores busier than one thread per job does. A batch covers a few hundred kilobytes
//! of the capture: smaller ones wake threads too often, and larger ones leave the CPU cache.

use std::collections::VecDeque;
use std::thread;

use parking_lot::{Condvar, Mutex, MutexGuard};

use super::segment_reader::{MorePackets, SegmentBatch, SegmentReader};
use crate::source::session::{
    index::Summaries,
    summary::{MessageBatch, SummaryWorker},
};

/// Bounds read-ahead, so that packets are still in the CPU cache when they are indexed.
const MAX_QUEUED_SEGMENT_BATCHES: usize = 4;

/// Whether worker threads read packets before the indexing thread asks for them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ReadAhead {
    Enabled,
    /// Required when the result would depend on how far the capture has been read.
    Disabled,
}

/// The work queues shared by the indexing thread and the worker threads.
pub(crate) struct Scheduler<'a> {
    queues: Mutex<WorkQueues<'a>>,
    changed: Condvar,
}

struct WorkQueues<'a> {
    /// `None` while a thread is reading, and after the last packet.
    reader: Option<Box<SegmentReader<'a>>>,
    read_ahead: ReadAhead,
    segments: VecDeque<SegmentBatch>,
    /// Processed batches, kept for their allocations.
    spare_segments: Vec<SegmentBatch>,
    is_input_exhausted: bool,
    /// `None` while a thread is summarising.
    summary_worker: Option<Box<SummaryWorker<'a>>>,
    messages: VecDeque<MessageBatch<'a>>,
    /// Results, each with its emptied batch.
    summaries: VecDeque<(Summaries, MessageBatch<'a>)>,
    /// Number of threads blocked on [`Scheduler::changed`].
    n_waiting: usize,
    is_shut_down: bool,
}

type QueuesGuard<'s, 'a> = MutexGuard<'s, WorkQueues<'a>>;

/// A unit of work, which owns the state that it needs while it runs.
enum Job<'a> {
    Read(Box<SegmentReader<'a>>, SegmentBatch),
    Summarise(Box<SummaryWorker<'a>>, MessageBatch<'a>),
}

/// Shuts the scheduler down when dropped, including during a panic.
pub(crate) struct ShutdownGuard<'s, 'a>(&'s Scheduler<'a>);

impl Drop for ShutdownGuard<'_, '_> {
    fn drop(&mut self) {
        let mut queues = self.0.lock();
        queues.is_shut_down = true;
        self.0.notify(&queues);
    }
}

impl<'a> Scheduler<'a> {
    pub(crate) fn new(
        reader: SegmentReader<'a>,
        read_ahead: ReadAhead,
        summary_worker: SummaryWorker<'a>,
    ) -> Scheduler<'a> {
        Scheduler {
            queues: Mutex::new(WorkQueues {
                reader: Some(Box::new(reader)),
                read_ahead,
                segments: VecDeque::new(),
                spare_segments: Vec::new(),
                is_input_exhausted: false,
                summary_worker: Some(Box::new(summary_worker)),
                messages: VecDeque::new(),
                summaries: VecDeque::new(),
                n_waiting: 0,
                is_shut_down: false,
            }),
            changed: Condvar::new(),
        }
    }

    /// The useful number of worker threads: one per spare core, and at most one per kind of job.
    pub(crate) fn n_worker_threads() -> usize {
        let n_cores = thread::available_parallelism().map_or(1, usize::from);
        n_cores.saturating_sub(1).min(2)
    }

    pub(crate) fn shutdown_guard(&self) -> ShutdownGuard<'_, 'a> {
        ShutdownGuard(self)
    }

    /// The body of a worker thread: runs jobs until shutdown.
    pub(crate) fn run_worker(&self) {
        // If a job panics, the indexing thread must not wait for its result.
        let _guard = self.shutdown_guard();
        let mut queues = self.lock();
        while !queues.is_shut_down {
            let job = queues.worker_job();
            queues = self.run_or_wait(queues, job);
        }
    }

    /// The next batch of segments; `None` at the end. An idle pipe yields empty batches.
    pub(crate) fn next_segments(&self) -> Option<SegmentBatch> {
        let mut queues = self.lock();
        loop {
            if let Some(batch) = queues.segments.pop_front() {
                self.notify(&queues);
                return Some(batch);
            }
            if queues.is_input_exhausted || queues.is_shut_down {
                return None;
            }
            let job = queues.read_job().or_else(|| queues.summary_job());
            queues = self.run_or_wait(queues, job);
        }
    }

    /// Returns a processed batch for reuse.
    pub(crate) fn recycle(&self, batch: SegmentBatch) {
        self.lock().spare_segments.push(batch);
    }

    pub(super) fn submit_messages(&self, batch: MessageBatch<'a>) {
        let mut queues = self.lock();
        queues.messages.push_back(batch);
        self.notify(&queues);
    }

    /// The summaries of the oldest submitted batch, if they are ready.
    pub(super) fn try_take_summaries(&self) -> Option<(Summaries, MessageBatch<'a>)> {
        self.lock().summaries.pop_front()
    }

    /// Waits for the summaries of the oldest submitted batch; `None` after shutdown.
    pub(super) fn take_summaries(&self) -> Option<(Summaries, MessageBatch<'a>)> {
        let mut queues = self.lock();
        loop {
            if let Some(result) = queues.summaries.pop_front() {
                return Some(result);
            }
            if queues.is_shut_down {
                return None;
            }
            let job = queues.summary_job();
            queues = self.run_or_wait(queues, job);
        }
    }

    fn lock(&self) -> QueuesGuard<'_, 'a> {
        self.queues.lock()
    }

    /// Runs `job` with the lock released or, without a job, blocks until the queues change.
    fn run_or_wait<'s>(
        &'s self,
        mut queues: QueuesGuard<'s, 'a>,
        job: Option<Job<'a>>,
    ) -> QueuesGuard<'s, 'a> {
        if let Some(job) = job {
            drop(queues);
            return self.run(job);
        }
        queues.n_waiting += 1;
        self.changed.wait(&mut queues);
        queues.n_waiting -= 1;
        queues
    }

    /// Runs a job, then locks the queues and stores its result.
    fn run(&self, job: Job<'a>) -> QueuesGuard<'_, 'a> {
        let queues = match job {
            Job::Read(mut reader, mut batch) => {
                reader.fill(&mut batch);
                let mut queues = self.lock();
                queues.is_input_exhausted = batch.more == MorePackets::No;
                queues.segments.push_back(batch);
                queues.reader = (!queues.is_input_exhausted).then_some(reader);
                queues
            }
            Job::Summarise(mut worker, mut batch) => {
                let summaries = worker.summarise_batch(&mut batch);
                let mut queues = self.lock();
                queues.summaries.push_back((summaries, batch));
                queues.summary_worker = Some(worker);
                queues
            }
        };
        self.notify(&queues);
        queues
    }

    fn notify(&self, queues: &WorkQueues<'a>) {
        if queues.n_waiting > 0 {
            self.changed.notify_all();
        }
    }
}

impl<'a> WorkQueues<'a> {
    /// The next job for a worker thread. Reading has priority if no segments are queued.
    fn worker_job(&mut self) -> Option<Job<'a>> {
        let may_read = self.read_ahead == ReadAhead::Enabled
            && self.segments.len() < MAX_QUEUED_SEGMENT_BATCHES;
        if !may_read {
            self.summary_job()
        } else if self.segments.is_empty() {
            self.read_job().or_else(|| self.summary_job())
        } else {
            self.summary_job().or_else(|| self.read_job())
        }
    }

    fn read_job(&mut self) -> Option<Job<'a>> {
        let reader = self.reader.take()?;
        let batch = self.spare_segments.pop().unwrap_or_default();
        Some(Job::Read(reader, batch))
    }

    fn summary_job(&mut self) -> Option<Job<'a>> {
        if self.messages.is_empty() {
            return None;
        }
        let worker = self.summary_worker.take()?;
        let batch = self.messages.pop_front()?;
        Some(Job::Summarise(worker, batch))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::source::session::{
        Facts, NoSummary, Options, Session, Summariser, pipeline::OrderedPackets,
    };
    use crate::traffic::capture::Capture;
    use crate::traffic::kafka::RequestHeader;

    fn capture() -> Capture {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");
        Capture::from_bytes(vec![std::fs::read(path).unwrap()]).unwrap()
    }

    /// The packet number and sequence number of every segment that the scheduler yields.
    fn read(n_workers: usize, read_ahead: ReadAhead) -> Vec<(u64, u32)> {
        let capture = capture();
        let cluster = Mutex::new(Arc::default());
        let mut summariser = NoSummary;
        let reader = SegmentReader::new(&capture, &[], OrderedPackets::in_file_order());
        let summary_worker = SummaryWorker::new(&mut summariser, &cluster);
        let scheduler = Scheduler::new(reader, read_ahead, summary_worker);
        thread::scope(|scope| {
            let _guard = scheduler.shutdown_guard();
            for _ in 0..n_workers {
                scope.spawn(|| scheduler.run_worker());
            }
            let mut read = Vec::new();
            while let Some(batch) = scheduler.next_segments() {
                let segments = batch.segments.iter();
                read.extend(segments.map(|segment| (segment.payload.packet, segment.seq)));
                scheduler.recycle(batch);
            }
            read
        })
    }

    #[test]
    fn segments_do_not_depend_on_the_number_of_workers() {
        let expected = read(0, ReadAhead::Enabled);
        assert!(expected.is_sorted() && !expected.is_empty());
        for n_workers in [1, 2, 5] {
            assert_eq!(read(n_workers, ReadAhead::Enabled), expected);
            assert_eq!(read(n_workers, ReadAhead::Disabled), expected);
        }
    }

    struct PanicsOnResponse;

    impl Summariser for PanicsOnResponse {
        fn request(&mut self, _: &RequestHeader, _: &[u8], _: &mut Facts) {}

        fn orphan(&mut self, _: &[u8], _: &mut Facts) {}

        fn response(&mut self, _: i16, _: i16, _: &[u8], _: &mut Facts) {
            panic!("a response");
        }
    }

    #[test]
    #[should_panic]
    fn a_panicking_job_propagates_instead_of_deadlocking() {
        Session::new(capture(), Options::default()).run(&mut PanicsOnResponse);
    }
}
