//! Read-only memory maps, which need two `unsafe` blocks.

use std::fs::File;
use std::io;
use std::ops::Range;
use std::sync::Arc;

use memmap2::{Mmap, MmapOptions};

use super::spool_file::SpoolFile;

/// A read-only map of a file, or bytes in memory for tests and tiny inputs.
#[derive(Debug)]
pub(crate) enum Map {
    File(Mmap),
    Memory(Vec<u8>),
    /// A member of an archive.
    Window(Window),
    Spool(Arc<SpoolFile>),
}

impl Map {
    /// Maps the first `len` bytes of a file, which may exceed its current length.
    pub(crate) fn new(file: &File, len: u64) -> io::Result<Map> {
        let len = usize::try_from(len).map_err(|_| io::ErrorKind::FileTooLarge)?;
        if len == 0 {
            return Ok(Map::Memory(Vec::new()));
        }
        // SAFETY: the mapped bytes change if another process rewrites the file, and accessing them
        // faults if it truncates the file. tcpdump and editors do neither (they append or replace),
        // but rotation by truncation does. `Source::check_length` therefore runs every few MiB and
        // before a reread. A truncation between the check and the access raises SIGBUS, which
        // the CLI reports before exiting. Only bytes that have already been written are ever read,
        // and a spool overwrites only those that no reader needs (`capture/window.rs`).
        #[allow(unsafe_code)]
        let map = unsafe { MmapOptions::new().len(len).map(file) }?;
        Ok(Map::File(map))
    }

    pub(crate) fn bytes(&self) -> &[u8] {
        match self {
            Map::File(map) => map,
            Map::Memory(bytes) => bytes,
            Map::Window(window) => window.as_ref(),
            Map::Spool(spool) => spool.bytes_from(0),
        }
    }

    pub(super) fn spool(&self) -> Option<&SpoolFile> {
        match self {
            Map::Spool(spool) => Some(spool),
            _ => None,
        }
    }

    /// Maps the pages of a range in one call, which is much cheaper than faulting them in. Failure
    /// is harmless.
    pub(crate) fn populate(&self, at: usize, len: usize) {
        if let Map::Window(window) = self {
            let part = window.slice(at, len);
            return window.map.populate(part.range.start, part.len());
        }
        if let Map::Spool(spool) = self {
            spool.populate(at, len);
        }
        #[cfg(target_os = "linux")]
        if let Map::File(map) = self {
            let len = len.min(map.len().saturating_sub(at));
            let _ = map.advise_range(memmap2::Advice::PopulateRead, at, len);
        }
    }

    /// Unmaps the pages of a range, so that reading a large file does not inflate the resident set.
    /// The range stays readable.
    pub(crate) fn release(&self, at: usize, len: usize) {
        if let Map::Window(window) = self {
            let part = window.slice(at, len);
            return window.map.release(part.range.start, part.len());
        }
        if let Map::Spool(spool) = self {
            spool.release(at, len);
        }
        #[cfg(unix)]
        if let Map::File(map) = self
            && at < map.len()
        {
            let len = len.min(map.len() - at);
            // SAFETY: `DontNeed` is unchecked because private maps lose their modifications. This
            // map is shared and read-only, so the next access reads the same bytes from the file.
            #[allow(unsafe_code)]
            let _ =
                unsafe { map.unchecked_advise_range(memmap2::UncheckedAdvice::DontNeed, at, len) };
        }
    }
}

/// A byte range of a shared map.
#[derive(Clone, Debug)]
pub(crate) struct Window {
    map: Arc<Map>,
    range: Range<usize>,
}

impl Window {
    /// The first `len` bytes of `map`.
    pub(crate) fn new(map: Map, len: usize) -> Window {
        Window { map: Arc::new(map), range: 0..len }
    }

    /// The `len` bytes at offset `at`, or fewer if the window ends first.
    pub(crate) fn slice(&self, at: usize, len: usize) -> Window {
        let start = self.range.start.saturating_add(at).min(self.range.end);
        Window {
            map: Arc::clone(&self.map),
            range: start..start.saturating_add(len).min(self.range.end),
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.range.len()
    }
}

impl AsRef<[u8]> for Window {
    // Keeps the recursion out of `Map::bytes`, which runs for every packet.
    #[inline(never)]
    fn as_ref(&self) -> &[u8] {
        self.map.bytes().get(self.range.clone()).unwrap_or_default()
    }
}
