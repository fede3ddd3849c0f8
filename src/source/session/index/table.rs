//! A list for millions of small entries, which grows at the end and can be discarded from the start.
//!
//! Entries live in fixed-size anonymous mappings, so growing never copies. The mappings request
//! huge pages, which fault in five times faster than 4 KiB pages and are quick to unmap.

use std::alloc::{Layout, handle_alloc_error};
use std::fmt;
use std::marker::PhantomData;

use bytemuck::Pod;
use memmap2::MmapMut;

/// Makes a block several megabytes, so that most of it can be backed by huge pages.
const BLOCK_ENTRIES: usize = 1 << 18;

/// The start of the first block uses normal pages, so that a small table stays small.
const NORMAL_PAGE_BYTES: usize = 2 << 20;

/// An append-only list.
pub(super) struct Table<T> {
    blocks: Vec<MmapMut>,
    n_discarded_blocks: usize,
    len: usize,
    entries: PhantomData<T>,
}

impl<T> Default for Table<T> {
    fn default() -> Self {
        Table { blocks: Vec::new(), n_discarded_blocks: 0, len: 0, entries: PhantomData }
    }
}

impl<T> Clone for Table<T> {
    fn clone(&self) -> Self {
        let blocks = (self.n_discarded_blocks..).zip(&self.blocks).map(|(idx, block)| {
            // Copying the unused end of the last block would make it resident.
            let used = (self.len - idx * BLOCK_ENTRIES).min(BLOCK_ENTRIES) * size_of::<T>();
            let mut copy = allocate_block::<T>(idx);
            if let (Some(to), Some(from)) = (copy.get_mut(..used), block.get(..used)) {
                to.copy_from_slice(from);
            }
            copy
        });
        Table {
            blocks: blocks.collect(),
            n_discarded_blocks: self.n_discarded_blocks,
            len: self.len,
            entries: PhantomData,
        }
    }
}

impl<T> fmt::Debug for Table<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} entries", self.len)
    }
}

impl<T: Pod> Table<T> {
    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Frees the blocks before the one with entry `idx`.
    pub(super) fn discard_before(&mut self, idx: usize) {
        let n_blocks = (idx.min(self.len) / BLOCK_ENTRIES).saturating_sub(self.n_discarded_blocks);
        self.blocks.drain(..n_blocks);
        self.n_discarded_blocks += n_blocks;
    }

    /// Entries are laid out as in a slice, in word-aligned memory.
    const LAYOUT_IS_SUPPORTED: () = assert!(align_of::<T>() <= 8 && size_of::<T>() > 0);

    #[inline(always)]
    pub(super) fn push(&mut self, entry: T) {
        let () = Self::LAYOUT_IS_SUPPORTED;
        if self.len.is_multiple_of(BLOCK_ENTRIES) {
            self.blocks.push(allocate_block::<T>(self.len / BLOCK_ENTRIES));
        }
        self.len += 1;
        if let Some(last) = self.get_mut(self.len - 1) {
            *last = entry;
        }
    }

    #[inline(always)]
    pub(super) fn get(&self, idx: usize) -> Option<&T> {
        if idx >= self.len {
            return None;
        }
        let block = self.blocks.get((idx / BLOCK_ENTRIES).wrapping_sub(self.n_discarded_blocks))?;
        let at = idx % BLOCK_ENTRIES * size_of::<T>();
        bytemuck::try_from_bytes(block.get(at..at + size_of::<T>())?).ok()
    }

    #[inline(always)]
    pub(super) fn get_mut(&mut self, idx: usize) -> Option<&mut T> {
        if idx >= self.len {
            return None;
        }
        let block =
            self.blocks.get_mut((idx / BLOCK_ENTRIES).wrapping_sub(self.n_discarded_blocks))?;
        let at = idx % BLOCK_ENTRIES * size_of::<T>();
        bytemuck::try_from_bytes_mut(block.get_mut(at..at + size_of::<T>())?).ok()
    }
}

/// Allocates a zeroed block. Like `Vec`, aborts if there is no memory.
#[cold]
fn allocate_block<T>(block_idx: usize) -> MmapMut {
    let layout = Layout::new::<[T; BLOCK_ENTRIES]>();
    let map = MmapMut::map_anon(layout.size()).unwrap_or_else(|_| handle_alloc_error(layout));
    advise_huge_pages(&map, if block_idx == 0 { NORMAL_PAGE_BYTES } else { 0 });
    map
}

/// Requests huge pages from offset `from`. Failure only affects speed.
fn advise_huge_pages(map: &MmapMut, from: usize) {
    #[cfg(target_os = "linux")]
    if let Some(len) = map.len().checked_sub(from) {
        let _ = map.advise_range(memmap2::Advice::HugePage, from, len);
    }
    #[cfg(not(target_os = "linux"))]
    let _ = (map, from);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_keep_their_index_across_blocks() {
        let mut table = Table::<[u32; 6]>::default();
        assert!(table.is_empty() && table.get(0).is_none());
        let entry = |idx: usize| [idx as u32; 6];
        let n_entries = 2 * BLOCK_ENTRIES + 3;
        for idx in 0..n_entries {
            table.push(entry(idx));
        }
        *table.get_mut(BLOCK_ENTRIES).unwrap() = [7; 6];
        let mut table = table.clone();
        assert_eq!(table.len(), n_entries);
        for idx in [0, 1, BLOCK_ENTRIES - 1, BLOCK_ENTRIES + 1, n_entries - 1] {
            assert_eq!(table.get(idx), Some(&entry(idx)));
        }
        assert_eq!(table.get(BLOCK_ENTRIES), Some(&[7; 6]));
        assert!(table.get(n_entries).is_none() && table.get_mut(n_entries).is_none());
        table.discard_before(2 * BLOCK_ENTRIES + 1);
        table.push(entry(9));
        assert_eq!(table.get(BLOCK_ENTRIES), None);
        assert_eq!(table.clone().get(n_entries), Some(&entry(9)));
    }
}
