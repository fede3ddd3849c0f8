//! Copies piped or compressed input to an unnamed temporary file (a spool) on a background thread.
//!
//! The thread publishes how much of the spool is valid. The spool lives in `TMPDIR` and never fills
//! that file system.

use std::collections::BTreeSet;
use std::io::{self, Read};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread;
use std::time::Duration;

use parking_lot::{Condvar, Mutex, MutexGuard};

use super::restore::{Repairs, Restorer};
use super::{limits::LimitReport, map::Map, quota::SpoolQuota, spool_file::SpoolFile};
use crate::traffic::capture::{WindowSize, format::Codec};

/// Files decompressed at a time. More would only use memory for their decompression windows.
const MAX_CONCURRENT: usize = 4;

/// How far spooling runs ahead of the reader, and so how much is written before invalid input is
/// noticed.
pub(crate) const READ_AHEAD: u64 = 64 << 20;

/// Bytes copied at a time.
pub(crate) const CHUNK_LEN: usize = 1 << 18;

/// The state that an input shares with its spooling thread.
#[derive(Debug, Default)]
pub(crate) struct SpoolProgress {
    filled: AtomicU64,
    /// Mirrors `end.is_some()` without a lock, because it is read for every packet.
    complete: AtomicBool,
    abandoned: AtomicBool,
    end: Mutex<Option<SpoolEnd>>,
    grown: Condvar,
    /// How much the reader had used when it last ran out of bytes.
    consumed: AtomicU64,
    requested: Condvar,
    pub(super) repairs: Repairs,
}

/// How spooling ended.
#[derive(Debug)]
pub(crate) enum SpoolEnd {
    Complete,
    Failed(SpoolFailure),
}

#[derive(Debug)]
pub(crate) enum SpoolFailure {
    Decompress(io::Error),
    Read(io::Error),
    Spool(io::Error),
}

/// Shares decompression slots, the size limit and the limit report among the inputs of a capture.
#[derive(Debug)]
pub(crate) struct SpoolScheduler {
    state: Mutex<Slots>,
    freed: Condvar,
    /// The size of each live input's spool; `None` if nothing is discarded.
    pub(crate) window: Option<WindowSize>,
    n_inputs: usize,
    /// Bytes in all temporary files of the capture.
    spooled: Arc<AtomicU64>,
    pub(crate) limit_report: LimitReport,
}

#[derive(Debug)]
struct Slots {
    n_free: usize,
    waiting: BTreeSet<usize>,
}

/// When an input is spooled, relative to the others.
#[derive(Clone, Copy, Debug)]
pub(crate) enum SpoolMode {
    /// Without waiting for a slot, because the input may never end. With a window, spooling pauses
    /// after one chunk until a reader asks for more.
    Immediate,
    /// The first chunk immediately, the rest once a slot is free. Lower ranks go first.
    Queued(usize),
}

impl SpoolScheduler {
    /// Creates a scheduler for `n` inputs.
    pub(crate) fn new(n: usize, window: Option<WindowSize>) -> Arc<SpoolScheduler> {
        SpoolScheduler::sharing(n, window, Arc::default(), LimitReport::default())
    }

    /// Creates a scheduler for `n` finite inputs, such as the members of an archive. They share the
    /// capture's size limit and limit report.
    pub(crate) fn without_window(&self, n: usize) -> Arc<SpoolScheduler> {
        SpoolScheduler::sharing(n, None, Arc::clone(&self.spooled), self.limit_report.clone())
    }

    /// Whether the temporary files take more than a quarter of their limit.
    pub(crate) fn is_short_of_space(&self) -> bool {
        let limit = super::limits::SPOOL_BYTES.configured();
        limit.is_ok_and(|limit| self.spooled.load(Ordering::Relaxed) > limit.bytes / 4)
    }

    pub(super) fn quota(&self, subject: &'static str) -> io::Result<SpoolQuota> {
        SpoolQuota::new(subject, Arc::clone(&self.spooled))
    }

    fn sharing(
        n_inputs: usize,
        window: Option<WindowSize>,
        spooled: Arc<AtomicU64>,
        limit_report: LimitReport,
    ) -> Arc<Self> {
        Arc::new(SpoolScheduler {
            state: Mutex::new(Slots { n_free: MAX_CONCURRENT, waiting: BTreeSet::new() }),
            freed: Condvar::new(),
            window,
            n_inputs,
            spooled,
            limit_report,
        })
    }

    fn acquire_slot(&self, rank: usize) {
        let mut state = self.state();
        state.waiting.insert(rank);
        self.freed.wait_while(&mut state, |state| {
            state.n_free == 0 || state.waiting.first() != Some(&rank)
        });
        state.waiting.remove(&rank);
        state.n_free -= 1;
        drop(state);
        // Another slot may be free for the next waiter.
        self.freed.notify_all();
    }

    fn release_slot(&self) {
        self.state().n_free += 1;
        self.freed.notify_all();
    }

    fn state(&self) -> MutexGuard<'_, Slots> {
        self.state.lock()
    }
}

impl SpoolProgress {
    /// The state of an input that needs no spooling.
    pub(crate) fn completed(len: u64) -> SpoolProgress {
        SpoolProgress {
            filled: AtomicU64::new(len),
            complete: AtomicBool::new(true),
            end: Mutex::new(Some(SpoolEnd::Complete)),
            ..SpoolProgress::default()
        }
    }

    /// Starts a thread that decompresses `from` into a new spool, and maps the spool.
    pub(crate) fn start(
        from: impl Read + Send + 'static,
        codec: Option<Codec>,
        scheduler: &Arc<SpoolScheduler>,
        mode: SpoolMode,
    ) -> io::Result<(Map, Arc<SpoolProgress>)> {
        let quota = scheduler.quota("compressed and piped input is")?;
        let spool = Arc::new(SpoolFile::new(quota.clone(), scheduler.window)?);
        let map = Map::Spool(Arc::clone(&spool));
        let progress = Arc::new(SpoolProgress::default());
        let mut writer = SpoolWriter {
            spool,
            progress: Arc::clone(&progress),
            quota,
            scheduler: Arc::clone(scheduler),
            mode,
        };
        let copy = move || {
            let end = match codec {
                None => writer.copy(from, SpoolFailure::Read),
                Some(codec) => match codec.decoder(from) {
                    Ok(decoder) => writer.copy(decoder, SpoolFailure::Decompress),
                    Err(error) => SpoolEnd::Failed(SpoolFailure::Decompress(error)),
                },
            };
            let progress = &writer.progress;
            *progress.end() = Some(end);
            progress.complete.store(true, Ordering::Release);
            progress.grown.notify_all();
        };
        thread::Builder::new().spawn(copy).map_err(crate::parallel::start_error)?;
        Ok((map, progress))
    }

    /// Waits until `len` bytes are available or the input ends.
    pub(crate) fn wait_for(&self, len: u64) {
        let mut end = self.end();
        while end.is_none() && self.filled() < len {
            self.grown.wait(&mut end);
        }
    }

    /// Lets spooling run to the end of the input, and waits for that.
    pub(crate) fn wait_for_end(&self) {
        self.request_more(u64::MAX - READ_AHEAD);
        self.wait_for(u64::MAX);
    }

    /// Waits for more bytes or until the timeout.
    pub(crate) fn wait(&self, timeout: Duration) {
        let before = self.filled();
        let mut end = self.end();
        self.grown.wait_while_for(
            &mut end,
            |end| end.is_none() && self.filled() == before,
            timeout,
        );
    }

    pub(crate) fn filled(&self) -> u64 {
        self.filled.load(Ordering::Acquire)
    }

    pub(crate) fn is_complete(&self) -> bool {
        self.complete.load(Ordering::Acquire)
    }

    /// How spooling ended; `None` while it continues.
    pub(crate) fn end(&self) -> MutexGuard<'_, Option<SpoolEnd>> {
        self.end.lock()
    }

    /// Records that the input was truncated to `len` bytes.
    pub(crate) fn shrink(&self, len: u64, error: io::Error) {
        *self.end() = Some(SpoolEnd::Failed(SpoolFailure::Read(error)));
        self.filled.store(len, Ordering::Release);
    }

    /// Stops spooling because the rest is not needed.
    pub(crate) fn abandon(&self) {
        let _end = self.end();
        self.abandoned.store(true, Ordering::Relaxed);
        self.requested.notify_all();
    }

    /// Lets spooling continue to [`READ_AHEAD`] bytes past `consumed`.
    pub(crate) fn request_more(&self, consumed: u64) {
        let _end = self.end();
        self.consumed.fetch_max(consumed, Ordering::Relaxed);
        self.requested.notify_all();
    }

    /// Waits until `must_wait` is false or spooling is abandoned.
    fn wait_for_reader(&self, must_wait: impl Fn() -> bool) {
        let is_waiting = |_: &mut _| must_wait() && !self.abandoned.load(Ordering::Relaxed);
        self.requested.wait_while(&mut self.end(), is_waiting);
    }
}

/// The writing side of a spool.
struct SpoolWriter {
    spool: Arc<SpoolFile>,
    progress: Arc<SpoolProgress>,
    quota: SpoolQuota,
    scheduler: Arc<SpoolScheduler>,
    mode: SpoolMode,
}

impl SpoolWriter {
    /// Whether the reader has to catch up before more is copied.
    fn is_far_ahead(&self) -> bool {
        let filled = self.progress.filled();
        let consumed = self.progress.consumed.load(Ordering::Relaxed);
        match (self.scheduler.window, self.mode) {
            // A file that waits for its turn takes little space, and an archive gets no ring buffer.
            (Some(_), SpoolMode::Immediate) if consumed == 0 => filled >= CHUNK_LEN as u64,
            _ if self.spool.ring().is_some() => self.spool.room() == 0,
            // Several pipes are read one after another, and their writers must not block meanwhile.
            (_, SpoolMode::Immediate) if self.scheduler.n_inputs > 1 => false,
            _ => filled > consumed + READ_AHEAD,
        }
    }

    /// Copies all of `from`, publishing the progress after each chunk.
    fn copy(&mut self, from: impl Read, failure: fn(io::Error) -> SpoolFailure) -> SpoolEnd {
        let progress = Arc::clone(&self.progress);
        let mut from = Restorer::new(from, &progress.repairs);
        let mut chunk = vec![0; CHUNK_LEN];
        let mut has_slot = false;
        let end = loop {
            let room = self.spool.room().min(CHUNK_LEN as u64) as usize;
            let buffer = chunk.get_mut(..room).unwrap_or_default();
            let n = match from.read(self.quota.clamp(buffer)) {
                Ok(0) => break SpoolEnd::Complete,
                Ok(n) => n,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => break SpoolEnd::Failed(failure(error)),
            };
            let filled = self.progress.filled() + n as u64;
            if let Err(error) = self.spool.append(chunk.get(..n).unwrap_or_default()) {
                break SpoolEnd::Failed(SpoolFailure::Spool(error));
            }
            // Stored under the lock, so that a waiter cannot miss the update between checking and
            // sleeping.
            let end = self.progress.end();
            self.progress.filled.store(filled, Ordering::Release);
            drop(end);
            self.progress.grown.notify_all();
            if self.is_far_ahead() {
                if std::mem::take(&mut has_slot) {
                    self.scheduler.release_slot();
                }
                self.progress.wait_for_reader(|| self.is_far_ahead());
            }
            if self.progress.abandoned.load(Ordering::Relaxed) {
                break SpoolEnd::Complete;
            }
            if let SpoolMode::Queued(rank) = self.mode
                && !has_slot
                && filled >= chunk.len() as u64
            {
                self.scheduler.acquire_slot(rank);
                has_slot = true;
            }
        };
        if has_slot {
            self.scheduler.release_slot();
        }
        end
    }
}
