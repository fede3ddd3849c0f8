//! Stores decrypted data in an unnamed temporary file, so that a [`FileOffset`] can address it like
//! the bytes of any input.

use std::io;
use std::sync::OnceLock;

use parking_lot::Mutex;

use super::{spool::SpoolScheduler, spool_file::SpoolFile};
use crate::traffic::capture::{FileOffset, WindowSize};

/// An append-only store. Its file is created on the first write.
#[derive(Debug, Default)]
pub(crate) struct DerivedStore {
    file: OnceLock<SpoolFile>,
    writing: Mutex<()>,
}

impl DerivedStore {
    /// Appends `bytes` and returns their offset.
    pub(crate) fn add(
        &self,
        bytes: &[u8],
        scheduler: &SpoolScheduler,
        window: Option<WindowSize>,
    ) -> io::Result<FileOffset> {
        let _writing = self.writing.lock();
        let file = match self.file.get() {
            Some(file) => file,
            None => {
                let file = SpoolFile::new(scheduler.quota("decrypted data is")?, window)?;
                file.make_ring();
                self.file.get_or_init(|| file)
            }
        };
        let at = file.len();
        file.append(bytes).map(|()| FileOffset::derived(at))
    }

    pub(crate) fn len(&self) -> u64 {
        self.file.get().map_or(0, SpoolFile::len)
    }

    pub(crate) fn discard_before(&self, offset: u64) {
        self.file.get().inspect(|file| file.discard_before(offset));
    }

    /// Removes the store from the resident set. It stays readable.
    pub(crate) fn release_pages(&self) {
        self.file.get().inspect(|file| file.release_all());
    }

    /// The bytes from `offset` on.
    pub(crate) fn bytes_from(&self, offset: u64) -> &[u8] {
        self.file.get().map_or(&[], |file| file.bytes_from(offset))
    }
}
