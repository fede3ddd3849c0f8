//! Reads a file that is still being written, like `tail -f`.
//!
//! The file is spooled like a pipe, so its data stays readable if rotation truncates or deletes it.

use std::fs::{File, Metadata};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::{Duration, Instant};

use parking_lot::{Mutex, MutexGuard};

use super::finder::read_prefix;
use crate::platform::file_id;

/// Short enough to feel immediate.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Extra polls at the end of a finished file, because its writer may still flush a buffer.
const MAX_FINAL_POLLS: u32 = 4;

/// How long a superseded file must not have changed before it counts as rotated. Even a quiet consumer
/// sends a heartbeat every three or five seconds.
const MIN_IDLE_TIME: Duration = Duration::from_secs(10);

/// The leading bytes that tell a file from a later one of its name. They reach the time of the first
/// packet, also after the headers of pcapng.
const PREFIX_LEN: u64 = 1024;

/// A file that is read as it grows.
#[derive(Debug)]
pub(crate) struct FollowedFile {
    path: PathBuf,
    /// It is no longer needed.
    is_finished: AtomicBool,
    /// Its first bytes, once a newer file seems to have taken its place.
    superseded: OnceLock<Vec<u8>>,
    /// Since when the reader has been waiting at its end.
    idle_since: Mutex<Option<Instant>>,
    /// The length at which reading stopped because it was superseded and idle.
    last_len: OnceLock<u64>,
}

impl FollowedFile {
    pub(crate) fn new(path: PathBuf) -> Arc<FollowedFile> {
        Arc::new(FollowedFile {
            path,
            is_finished: AtomicBool::new(false),
            superseded: OnceLock::new(),
            idle_since: Mutex::default(),
            last_len: OnceLock::new(),
        })
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    pub(crate) fn name(&self) -> String {
        self.path.display().to_string()
    }

    /// Makes the reader stop at the current end of the file.
    pub(crate) fn end(&self) {
        self.is_finished.store(true, Ordering::Relaxed);
    }

    /// Makes the reader stop once the file is idle.
    pub(crate) fn supersede(&self) {
        self.superseded.get_or_init(|| self.prefix().unwrap_or_default());
    }

    /// For how long a superseded file has had nothing more to read; zero for any other.
    pub(crate) fn idle_time(&self) -> Duration {
        match (self.superseded.get(), *self.idle_since()) {
            (Some(_), Some(since)) => since.elapsed(),
            _ => Duration::ZERO,
        }
    }

    fn idle_since(&self) -> MutexGuard<'_, Option<Instant>> {
        self.idle_since.lock()
    }

    /// Whether the name of a superseded file now belongs to another, as in a ring of files.
    fn is_reused(&self) -> bool {
        self.superseded
            .get()
            .is_some_and(|old| self.prefix().is_some_and(|new| !new.starts_with(old)))
    }

    fn prefix(&self) -> Option<Vec<u8>> {
        read_prefix(&self.path, PREFIX_LEN).ok().map(|(prefix, _)| prefix)
    }

    /// The current length; 0 if the file has been deleted.
    pub(crate) fn len(&self) -> u64 {
        self.path.metadata().map_or(0, |file| file.len())
    }

    /// Number of bytes appended after reading stopped.
    pub(crate) fn n_unread(&self) -> u64 {
        let n_more = self.last_len.get().map_or(0, |&then| self.len().saturating_sub(then));
        if n_more > 0 && self.is_reused() { 0 } else { n_more }
    }

    /// Opens a reader that blocks at the end of the file until more is written.
    pub(crate) fn reader(self: &Arc<FollowedFile>) -> io::Result<impl Read + Send + 'static> {
        Ok(TailReader {
            file: File::open(&self.path)?,
            followed: Arc::clone(self),
            at: 0,
            first_len: self.len(),
            n_final_polls: 0,
        })
    }
}

struct TailReader {
    file: File,
    followed: Arc<FollowedFile>,
    at: u64,
    /// Its length when it was opened.
    first_len: u64,
    /// Polls since the file was finished, rotated or replaced.
    n_final_polls: u32,
}

impl Read for TailReader {
    fn read(&mut self, to: &mut [u8]) -> io::Result<usize> {
        loop {
            let n = self.file.read(to)?;
            if n > 0 {
                self.at += n as u64;
                self.n_final_polls = 0;
                self.followed.idle_since().take();
                return Ok(n);
            }
            self.followed.idle_since().get_or_insert_with(Instant::now);
            let now = self.file.metadata()?;
            if now.len() < self.at {
                return Err(io::Error::other(format!(
                    "the file was truncated from {} to {} bytes while being followed",
                    self.at,
                    now.len()
                )));
            }
            let is_rotated = self.followed.superseded.get().is_some() && self.is_idle(&now);
            let is_finished = self.followed.is_finished.load(Ordering::Relaxed);
            let is_replaced = File::open(&self.followed.path)
                .and_then(|other| Ok(file_id(&other)? != file_id(&self.file)?))
                .unwrap_or(false);
            if is_rotated || is_finished || is_replaced {
                self.n_final_polls += 1;
            }
            if self.n_final_polls > MAX_FINAL_POLLS {
                return if is_replaced {
                    Err(io::Error::other("the file was replaced by another of the same name"))
                } else {
                    if is_rotated {
                        self.followed.last_len.get_or_init(|| self.at);
                    }
                    Ok(0)
                };
            }
            thread::sleep(POLL_INTERVAL);
            // All of the old file has been read, and the follower opens the new one.
            if self.followed.is_reused() {
                return Ok(0);
            }
        }
    }
}

impl TailReader {
    /// The time of the last change may come from the clock of another host, so it shortens the wait
    /// only for a file that has not grown since it was opened.
    fn is_idle(&self, file: &Metadata) -> bool {
        let age = file.modified().ok().and_then(|time| time.elapsed().ok());
        self.followed.idle_time() >= MIN_IDLE_TIME
            || self.at <= self.first_len && age.is_some_and(|age| age >= MIN_IDLE_TIME)
    }
}
