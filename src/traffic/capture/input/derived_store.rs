//! Stores decrypted data in an unnamed temporary file, so that a [`FileOffset`] can address it like
//! the bytes of any input.

use std::fs::File;
use std::io::{self, Write};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use super::map::Map;
use super::spool::{SPOOL_ADDRESS_SPACE, SpoolQuota, SpoolScheduler, create_spool};
use crate::files::in_temporary_directory;
use crate::traffic::capture::FileOffset;

/// An append-only store. Its file is created on the first write.
#[derive(Debug, Default)]
pub(crate) struct DerivedStore {
    store_file: Mutex<Option<StoreFile>>,
    map: OnceLock<Map>,
    filled: AtomicU64,
}

#[derive(Debug)]
struct StoreFile {
    file: File,
    quota: SpoolQuota,
}

impl DerivedStore {
    /// Appends `bytes` and returns their offset.
    pub(crate) fn add(
        &self,
        bytes: &[u8],
        scheduler: &Arc<SpoolScheduler>,
    ) -> io::Result<FileOffset> {
        let mut store_file = self
            .store_file
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        let StoreFile { file, quota } = match &mut *store_file {
            Some(store_file) => store_file,
            None => {
                let (file, map) = create_spool(SPOOL_ADDRESS_SPACE)?;
                let quota = SpoolQuota::new("decrypted data is", &map, scheduler)?;
                // Cannot fail, because the lock is held.
                let _ = self.map.set(map);
                store_file.insert(StoreFile { file, quota })
            }
        };
        let at = self.filled.load(Ordering::Relaxed);
        let end = at + bytes.len() as u64;
        quota.reserve(file, bytes.len())?;
        file.write_all(bytes).map_err(in_temporary_directory)?;
        self.filled.store(end, Ordering::Release);
        Ok(FileOffset::derived(at))
    }

    /// Removes the store from the resident set. It stays readable.
    pub(crate) fn release_pages(&self) {
        if let Some(map) = self.map.get() {
            map.release(0, self.bytes_from(0).len());
        }
    }

    /// The bytes from `offset` on.
    pub(crate) fn bytes_from(&self, offset: u64) -> &[u8] {
        let filled = self.filled.load(Ordering::Acquire) as usize;
        let bytes = self.map.get().map_or(&[][..], Map::bytes);
        let there = bytes.get(..filled).unwrap_or(bytes);
        usize::try_from(offset)
            .ok()
            .and_then(|offset| there.get(offset..))
            .unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_bytes_stay_valid_while_more_are_added() {
        let (store, scheduler) = (DerivedStore::default(), SpoolScheduler::new(1));
        assert!(store.bytes_from(0).is_empty());
        let first = store.add(b"question", &scheduler).unwrap();
        let bytes = store.bytes_from(first.offset());
        let second = store.add(&[7; 100_000], &scheduler).unwrap();
        assert_eq!(bytes, b"question");
        assert!(first.is_derived() && second == first.plus(8));
        assert_eq!(store.bytes_from(8), [7; 100_000]);
        assert!(store.bytes_from(1 << 40).is_empty());
    }
}
