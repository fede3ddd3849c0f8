//! Reads a file that is still being written, like `tail -f`.
//!
//! The file is spooled like a pipe, so its data stays readable if rotation truncates or deletes it.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::Duration;

use crate::platform::file_id;

/// Short enough to feel immediate.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Extra polls at the end of a finished file, because its writer may still flush a buffer.
const MAX_FINAL_POLLS: u32 = 4;

/// A file that is read as it grows.
#[derive(Debug)]
pub(crate) struct FollowedFile {
    path: PathBuf,
    /// The writer is assumed to have finished.
    is_finished: AtomicBool,
    /// The length at which reading stopped for that reason.
    last_len: OnceLock<u64>,
}

impl FollowedFile {
    pub(crate) fn new(path: PathBuf) -> Arc<FollowedFile> {
        Arc::new(FollowedFile {
            path,
            is_finished: AtomicBool::new(false),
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

    /// The current length; 0 if the file has been deleted.
    pub(crate) fn len(&self) -> u64 {
        self.path.metadata().map_or(0, |file| file.len())
    }

    /// Number of bytes appended after reading stopped.
    pub(crate) fn n_unread(&self) -> u64 {
        self.last_len.get().map_or(0, |&then| self.len().saturating_sub(then))
    }

    /// Opens a reader that blocks at the end of the file until more is written.
    pub(crate) fn reader(self: &Arc<FollowedFile>) -> io::Result<impl Read + Send + 'static> {
        Ok(TailReader {
            file: File::open(&self.path)?,
            followed: Arc::clone(self),
            at: 0,
            n_final_polls: 0,
        })
    }
}

struct TailReader {
    file: File,
    followed: Arc<FollowedFile>,
    at: u64,
    /// Polls since the file was finished or replaced.
    n_final_polls: u32,
}

impl Read for TailReader {
    fn read(&mut self, to: &mut [u8]) -> io::Result<usize> {
        loop {
            let n = self.file.read(to)?;
            if n > 0 {
                self.at += n as u64;
                self.n_final_polls = 0;
                return Ok(n);
            }
            let now = self.file.metadata()?;
            if now.len() < self.at {
                return Err(io::Error::other(format!(
                    "the file was truncated from {} to {} bytes while being followed",
                    self.at,
                    now.len()
                )));
            }
            let is_finished = self.followed.is_finished.load(Ordering::Relaxed);
            let is_replaced = File::open(&self.followed.path)
                .and_then(|other| Ok(file_id(&other)? != file_id(&self.file)?))
                .unwrap_or(false);
            if is_finished || is_replaced {
                self.n_final_polls += 1;
            }
            if self.n_final_polls > MAX_FINAL_POLLS {
                return if is_replaced {
                    Err(io::Error::other("the file was replaced by another of the same name"))
                } else {
                    self.followed.last_len.get_or_init(|| self.at);
                    Ok(0)
                };
            }
            thread::sleep(POLL_INTERVAL);
        }
    }
}
