//! Copies piped or compressed input to an unnamed temporary file (a spool) on a background thread.
//!
//! The spool is mapped before its length is known, and the thread publishes how much of it is
//! valid. It lives in `TMPDIR` and never fills that file system.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read, Write};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use super::limits::{self, Limit};
use super::map::Map;
use crate::files::{in_temporary_directory, temporary_file};
use crate::traffic::capture::format::Codec;

/// Address space reserved for one spool, whose final length is unknown. Reserving it costs nothing.
pub(crate) const SPOOL_ADDRESS_SPACE: u64 = 1 << 42;

/// The least address space that a spool is given.
const MIN_ADDRESS_SPACE: u64 = 1 << 30;

/// Address space for all spools of a capture: half of what a process has.
const TOTAL_ADDRESS_SPACE: u64 = 1 << 46;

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

/// Shares decompression slots, address space and the size limit among the inputs of a capture.
#[derive(Debug)]
pub(crate) struct SpoolScheduler {
    state: Mutex<Slots>,
    freed: Condvar,
    /// Address space per input.
    space: u64,
    n_inputs: usize,
    /// Bytes in all temporary files of the capture.
    spooled: Arc<AtomicU64>,
}

#[derive(Debug)]
struct Slots {
    n_free: usize,
    waiting: BTreeSet<usize>,
}

/// When an input is spooled, relative to the others.
#[derive(Clone, Copy, Debug)]
pub(crate) enum SpoolMode {
    /// Without waiting for a slot, because the input may never end.
    Immediate,
    /// The first chunk immediately, the rest once a slot is free. Lower ranks go first.
    Queued(usize),
}

impl SpoolScheduler {
    /// Creates a scheduler for `n` inputs.
    pub(crate) fn new(n: usize) -> Arc<SpoolScheduler> {
        let space = (TOTAL_ADDRESS_SPACE / n.max(1) as u64).min(SPOOL_ADDRESS_SPACE);
        SpoolScheduler::with_space(n, space, Arc::default())
    }

    /// Creates a scheduler for `n` members of an archive. They share the capture's size limit, and
    /// a quarter as much address space as the archive has.
    pub(crate) fn for_members(&self, n: usize) -> Arc<SpoolScheduler> {
        let space = (self.space / 4 / n.max(1) as u64).max(MIN_ADDRESS_SPACE);
        SpoolScheduler::with_space(n, space, Arc::clone(&self.spooled))
    }

    fn with_space(n_inputs: usize, space: u64, spooled: Arc<AtomicU64>) -> Arc<SpoolScheduler> {
        Arc::new(SpoolScheduler {
            state: Mutex::new(Slots {
                n_free: MAX_CONCURRENT,
                waiting: BTreeSet::new(),
            }),
            freed: Condvar::new(),
            space: space & !0xffff,
            n_inputs,
            spooled,
        })
    }

    fn acquire_slot(&self, rank: usize) {
        let mut state = self.state();
        state.waiting.insert(rank);
        let mut state = self
            .freed
            .wait_while(state, |state| {
                state.n_free == 0 || state.waiting.first() != Some(&rank)
            })
            .unwrap_or_else(PoisonError::into_inner);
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
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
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
        let (spool, map) = create_spool(scheduler.space)?;
        let progress = Arc::new(SpoolProgress::default());
        let mut writer = SpoolWriter {
            spool,
            progress: Arc::clone(&progress),
            quota: SpoolQuota::new("compressed and piped input is", &map, scheduler)?,
            scheduler: Arc::clone(scheduler),
            mode,
        };
        thread::spawn(move || {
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
        });
        Ok((map, progress))
    }

    /// Waits until `len` bytes are available or the input ends.
    pub(crate) fn wait_for(&self, len: u64) {
        let mut end = self.end();
        while end.is_none() && self.filled() < len {
            end = self.grown.wait(end).unwrap_or_else(PoisonError::into_inner);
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
        let end = self.end();
        let _ = self
            .grown
            .wait_timeout_while(end, timeout, |end| end.is_none() && self.filled() == before);
    }

    pub(crate) fn filled(&self) -> u64 {
        self.filled.load(Ordering::Acquire)
    }

    pub(crate) fn is_complete(&self) -> bool {
        self.complete.load(Ordering::Acquire)
    }

    /// How spooling ended; `None` while it continues.
    pub(crate) fn end(&self) -> MutexGuard<'_, Option<SpoolEnd>> {
        self.end.lock().unwrap_or_else(PoisonError::into_inner)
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

    fn is_far_ahead(&self) -> bool {
        self.filled() > self.consumed.load(Ordering::Relaxed) + READ_AHEAD
            && !self.abandoned.load(Ordering::Relaxed)
    }

    fn wait_for_reader(&self) {
        drop(
            self.requested
                .wait_while(self.end(), |_| self.is_far_ahead()),
        );
    }
}

/// Creates an unnamed temporary file and maps `space` bytes of it, or less if that fails.
pub(crate) fn create_spool(space: u64) -> io::Result<(File, Map)> {
    let spool = temporary_file()?;
    let map = std::iter::successors(Some(space), |len| Some(len / 4))
        .take_while(|&len| len >= MIN_ADDRESS_SPACE)
        .find_map(|len| Map::new(&spool, len).ok())
        .ok_or(io::ErrorKind::OutOfMemory)?;
    Ok((spool, map))
}

/// The writing side of a spool.
struct SpoolWriter {
    spool: File,
    progress: Arc<SpoolProgress>,
    quota: SpoolQuota,
    scheduler: Arc<SpoolScheduler>,
    mode: SpoolMode,
}

impl SpoolWriter {
    /// Copies all of `from`, publishing the progress after each chunk.
    fn copy(&mut self, mut from: impl Read, failure: fn(io::Error) -> SpoolFailure) -> SpoolEnd {
        let mut chunk = vec![0; CHUNK_LEN];
        // Several pipes are read one after another, and their writers must not block meanwhile.
        let may_pause = matches!(self.mode, SpoolMode::Queued(_)) || self.scheduler.n_inputs == 1;
        let mut has_slot = false;
        let end = loop {
            let n = match from.read(self.quota.clamp(&mut chunk)) {
                Ok(0) => break SpoolEnd::Complete,
                Ok(n) => n,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => break SpoolEnd::Failed(failure(error)),
            };
            let filled = self.progress.filled() + n as u64;
            if let Err(error) = self.quota.reserve(&self.spool, n) {
                break SpoolEnd::Failed(SpoolFailure::Spool(error));
            }
            if let Err(error) = self.spool.write_all(chunk.get(..n).unwrap_or_default()) {
                break SpoolEnd::Failed(SpoolFailure::Spool(in_temporary_directory(error)));
            }
            // Stored under the lock, so that a waiter cannot miss the update between checking and
            // sleeping.
            let end = self.progress.end();
            self.progress.filled.store(filled, Ordering::Release);
            drop(end);
            self.progress.grown.notify_all();
            if may_pause && self.progress.is_far_ahead() {
                if std::mem::take(&mut has_slot) {
                    self.scheduler.release_slot();
                }
                self.progress.wait_for_reader();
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

/// Stops a spool at the size limit, or before its file system runs out of space. A pipe may run for
/// days, and a few kilobytes may decompress to more than any disk holds.
#[derive(Debug)]
pub(crate) struct SpoolQuota {
    /// The content, as the subject and verb of an error message.
    subject: &'static str,
    address_space: u64,
    limit: Limit,
    scheduler: Arc<SpoolScheduler>,
    len: u64,
    /// Length of the spool at the last free-space check.
    checked: u64,
}

/// Bytes written between free-space checks.
const SPACE_CHECK_INTERVAL: u64 = 16 << 20;

/// A sixteenth of the file system is left free, but no more than this.
const MAX_RESERVE: u64 = 1 << 30;

impl SpoolQuota {
    pub(crate) fn new(
        subject: &'static str,
        map: &Map,
        scheduler: &Arc<SpoolScheduler>,
    ) -> io::Result<SpoolQuota> {
        Ok(SpoolQuota {
            subject,
            address_space: map.bytes().len() as u64,
            limit: limits::SPOOL_BYTES.configured()?,
            scheduler: Arc::clone(scheduler),
            len: 0,
            checked: 0,
        })
    }

    /// Shortens a read buffer to what the limit still allows. One byte always remains, to
    /// distinguish the end of the input from an excess.
    pub(crate) fn clamp<'b>(&self, buffer: &'b mut [u8]) -> &'b mut [u8] {
        let left = self
            .limit
            .bytes
            .saturating_sub(self.scheduler.spooled.load(Ordering::Relaxed));
        let len = left.max(1).min(buffer.len() as u64);
        buffer.get_mut(..len as usize).unwrap_or_default()
    }

    /// Accounts for `n` bytes that are about to be appended.
    pub(crate) fn reserve(&mut self, spool: &File, n: usize) -> io::Result<()> {
        let n = n as u64;
        if self.scheduler.spooled.fetch_add(n, Ordering::Relaxed) + n > self.limit.bytes {
            let message = self.limit.exceeded("temporary files");
            return Err(io::Error::new(io::ErrorKind::QuotaExceeded, message));
        }
        self.len += n;
        let filled = self.len;
        if filled > self.address_space {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        if filled < self.checked + SPACE_CHECK_INTERVAL {
            return Ok(());
        }
        match disk_space(spool) {
            Some((total, free)) if is_nearly_full(total, free) => Err(io::Error::new(
                io::ErrorKind::StorageFull,
                format!(
                    "{} stored in {}, which has only {} MiB of {} MiB free after writing {} MiB; \
                     set TMPDIR to a directory with more space",
                    self.subject,
                    std::env::temp_dir().display(),
                    free >> 20,
                    total >> 20,
                    filled >> 20,
                ),
            )),
            _ => {
                self.checked = filled;
                Ok(())
            }
        }
    }
}

fn is_nearly_full(total: u64, free: u64) -> bool {
    free < (total / 16).min(MAX_RESERVE)
}

/// Size and free bytes of the file system that holds `file`.
#[cfg(unix)]
fn disk_space(file: &File) -> Option<(u64, u64)> {
    let stat = rustix::fs::fstatvfs(file).ok()?;
    let bytes = |blocks: u64| blocks.saturating_mul(stat.f_frsize);
    Some((bytes(stat.f_blocks), bytes(stat.f_bavail)))
}

#[cfg(not(unix))]
fn disk_space(_: &File) -> Option<(u64, u64)> {
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leaves_free_space_on_the_file_system() {
        assert!(is_nearly_full(1600 << 20, 99 << 20) && !is_nearly_full(1600 << 20, 101 << 20));
        assert!(is_nearly_full(1 << 44, (1 << 30) - 1) && !is_nearly_full(1 << 44, 1 << 30));
    }
}
