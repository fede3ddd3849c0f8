//! Stops a spool at the size limit, or before its file system runs out of space. A few kilobytes may
//! decompress to more than any disk holds.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::limits::{self, Limit};
use crate::platform::TEMPORARY_DIR_VARIABLE;

/// The space of one temporary file.
#[derive(Clone, Debug)]
pub(crate) struct SpoolQuota {
    /// The content, as the subject and verb of an error message.
    subject: &'static str,
    limit: Limit,
    /// Bytes in all temporary files of the capture.
    spooled: Arc<AtomicU64>,
    len: u64,
    /// Length of the spool at the last free-space check.
    checked: u64,
}

/// Bytes written between free-space checks.
const SPACE_CHECK_INTERVAL: u64 = 16 << 20;

/// A sixteenth of the file system is left free, but no more than this.
const MAX_RESERVE: u64 = 1 << 30;

impl SpoolQuota {
    pub(crate) fn new(subject: &'static str, spooled: Arc<AtomicU64>) -> io::Result<SpoolQuota> {
        Ok(SpoolQuota {
            subject,
            limit: limits::SPOOL_BYTES.configured()?,
            spooled,
            len: 0,
            checked: 0,
        })
    }

    /// Shortens a read buffer to what the limit still allows. One byte always remains, to
    /// distinguish the end of the input from an excess.
    pub(crate) fn clamp<'b>(&self, buffer: &'b mut [u8]) -> &'b mut [u8] {
        let left = self.limit.bytes.saturating_sub(self.spooled.load(Ordering::Relaxed));
        let len = left.max(1).min(buffer.len() as u64);
        buffer.get_mut(..len as usize).unwrap_or_default()
    }

    /// Returns the space of a file that was emptied.
    pub(crate) fn free(&mut self) {
        let len = std::mem::take(&mut self.len);
        self.spooled.fetch_sub(len, Ordering::Relaxed);
    }

    /// Accounts for a write that is about to end at offset `end`.
    pub(crate) fn grow_to(&mut self, end: u64) -> io::Result<()> {
        let n = end.saturating_sub(self.len);
        if self.spooled.fetch_add(n, Ordering::Relaxed) + n > self.limit.bytes {
            let message = self.limit.exceeded("temporary files");
            return Err(io::Error::new(io::ErrorKind::QuotaExceeded, message));
        }
        self.len += n;
        let filled = self.len;
        if filled < self.checked + SPACE_CHECK_INTERVAL {
            return Ok(());
        }
        match disk_space() {
            Some((total, free)) if is_nearly_full(total, free) => Err(io::Error::new(
                io::ErrorKind::StorageFull,
                format!(
                    "{} stored in {}, which has only {} MiB of {} MiB free after writing {} MiB; \
                     set {TEMPORARY_DIR_VARIABLE} to a directory with more space",
                    self.subject,
                    tempfile::env::temp_dir().display(),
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

/// The free bytes in the temporary directory, if they can be determined.
pub(crate) fn temporary_space() -> Option<u64> {
    Some(disk_space()?.1)
}

fn is_nearly_full(total: u64, free: u64) -> bool {
    free < (total / 16).min(MAX_RESERVE)
}

/// Size and free bytes of the file system that holds the temporary directory.
fn disk_space() -> Option<(u64, u64)> {
    let stats = fs4::statvfs(tempfile::env::temp_dir()).ok()?;
    Some((stats.total_space(), stats.available_space()))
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
