//! A temporary file that one thread appends to while others read it through memory maps.
//!
//! When the file outgrows its map, it is mapped again at twice the length. The earlier maps stay,
//! because readers may have borrowed from them.
//!
//! The file can become a ring buffer, in which discarded bytes are overwritten. The start of the ring
//! is then repeated after its end, so that a packet record is always contiguous.

use std::fs::File;
use std::io::{self, Seek, SeekFrom, Write};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

use parking_lot::{Mutex, MutexGuard};

use super::window_size::WindowSize;
use super::{map::Map, quota::SpoolQuota};
use crate::files::{in_temporary_directory, temporary_file};
use crate::platform::CAN_MAP_BEYOND_END;

/// Where the file must be as long as its map, the unused part takes space.
const FIRST_MAP_LEN: u64 = if CAN_MAP_BEYOND_END { 16 << 20 } else { 1 << 20 };

/// Enough for any offset.
const MAX_MAPS: usize = 32;

#[derive(Debug)]
pub(crate) struct SpoolFile {
    /// `None` once everything has been discarded.
    writer: Mutex<Option<(File, SpoolQuota)>>,
    maps: [OnceLock<Map>; MAX_MAPS],
    n_maps: AtomicUsize,
    /// The size that the file has if it becomes a ring buffer.
    window: Option<WindowSize>,
    /// The length of the ring; the maximum if the file is none.
    ring_len: AtomicU64,
    /// The offsets of the readable bytes.
    start: AtomicU64,
    end: AtomicU64,
}

impl SpoolFile {
    pub(super) fn new(quota: SpoolQuota, window: Option<WindowSize>) -> io::Result<SpoolFile> {
        Ok(SpoolFile {
            writer: Mutex::new(Some((temporary_file()?, quota))),
            maps: Default::default(),
            n_maps: AtomicUsize::new(0),
            window,
            ring_len: AtomicU64::new(u64::MAX),
            start: AtomicU64::new(0),
            end: AtomicU64::new(0),
        })
    }

    /// Makes the file a ring buffer, if it has a window. It must not have outgrown that yet.
    pub(super) fn make_ring(&self) {
        if let Some(window) = self.window {
            let len = window.bytes() - window.max_record_len();
            self.ring_len.store(len, Ordering::Release);
        }
    }

    /// Shortens an unread ring buffer whose reader keeps no history, to half of the window in all.
    pub(super) fn shorten_ring(&self) {
        if let Some(window) = self.ring() {
            let len = window.bytes() / 2 - window.max_record_len();
            self.ring_len.store(len, Ordering::Release);
        }
    }

    /// The window, if the file is a ring buffer.
    pub(super) fn ring(&self) -> Option<WindowSize> {
        self.window.filter(|_| self.ring_len() != u64::MAX)
    }

    fn ring_len(&self) -> u64 {
        self.ring_len.load(Ordering::Acquire)
    }

    /// Number of bytes appended.
    pub(super) fn len(&self) -> u64 {
        self.end.load(Ordering::Acquire)
    }

    /// How many bytes can be appended before some are discarded.
    pub(super) fn room(&self) -> u64 {
        let start = self.start.load(Ordering::Acquire);
        self.ring_len() - self.len().saturating_sub(start)
    }

    pub(super) fn append(&self, mut bytes: &[u8]) -> io::Result<()> {
        let mut writer = self.writer();
        let has_room = bytes.len() as u64 <= self.room();
        let Some((file, quota)) = writer.as_mut().filter(|_| has_room) else {
            return Err(io::Error::other("the window is full; raise --window"));
        };
        let mut write_at = |at: u64, bytes: &[u8]| {
            let end = at + bytes.len() as u64;
            quota.grow_to(end)?;
            self.map_up_to(file, end)
                .and_then(|()| file.seek(SeekFrom::Start(at)))
                .and_then(|_| file.write_all(bytes))
                .map_err(in_temporary_directory)
        };
        let (ring_len, overlap) = (self.ring_len(), self.ring().map(WindowSize::max_record_len));
        while !bytes.is_empty() {
            let (end, at) = (self.len(), self.len() % ring_len);
            let (part, rest) = bytes.split_at((ring_len - at).min(bytes.len() as u64) as usize);
            write_at(at, part)?;
            if let Some(n_repeated) = overlap.and_then(|overlap| overlap.checked_sub(at))
                && end >= ring_len
            {
                write_at(ring_len + at, part.get(..n_repeated as usize).unwrap_or(part))?;
            }
            self.end.store(end + part.len() as u64, Ordering::Release);
            bytes = rest;
        }
        Ok(())
    }

    fn map_up_to(&self, file: &File, end: u64) -> io::Result<()> {
        let mapped = self.maps().next().map_or(0, |map| map.bytes().len() as u64);
        if end <= mapped {
            return Ok(());
        }
        let doubled = end.max(2 * mapped).max(FIRST_MAP_LEN);
        let len = match self.window.map(WindowSize::bytes) {
            Some(window) if end <= window && (CAN_MAP_BEYOND_END || doubled > window) => window,
            _ => doubled,
        };
        if !CAN_MAP_BEYOND_END {
            file.set_len(len)?;
        }
        let n_maps = self.n_maps.load(Ordering::Relaxed);
        let slot = self.maps.get(n_maps).ok_or(io::ErrorKind::FileTooLarge)?;
        // Cannot fail, because the writer is locked.
        let _ = slot.set(Map::new(file, len)?);
        self.n_maps.store(n_maps + 1, Ordering::Release);
        self.release_all();
        Ok(())
    }

    /// The bytes from `offset` on; none if that has been discarded. In a ring buffer, the result may
    /// end after [`WindowSize::max_record_len`].
    #[inline(never)]
    pub(super) fn bytes_from(&self, offset: u64) -> &[u8] {
        let len = self.len().saturating_sub(offset) as usize;
        let is_kept = offset >= self.start.load(Ordering::Acquire);
        let map = self.maps().next().filter(|_| is_kept);
        let rest = map.and_then(|map| map.bytes().get(self.position(offset)..));
        rest.map_or(&[], |rest| rest.get(..len).unwrap_or(rest))
    }

    /// Lets the bytes before `offset` be overwritten. Nobody may be reading them.
    pub(super) fn discard_before(&self, offset: u64) {
        self.start.fetch_max(offset, Ordering::Release);
        self.release_all();
    }

    /// Frees the space of the whole file, which Windows refuses. Nobody may be reading it.
    pub(super) fn close(&self) {
        if let Some((file, mut quota)) = self.writer().take() {
            self.discard_before(u64::MAX);
            if file.set_len(0).is_ok() {
                quota.free();
            }
        }
    }

    /// See [`Map::populate`].
    pub(super) fn populate(&self, offset: usize, len: usize) {
        if let Some(map) = self.maps().next() {
            map.populate(self.position(offset as u64), len);
        }
    }

    /// See [`Map::release`]. A reader may still be using the previous map.
    pub(super) fn release(&self, offset: usize, len: usize) {
        let at = self.position(offset as u64);
        self.maps().take(2).for_each(|map| map.release(at, len));
    }

    pub(super) fn release_all(&self) {
        self.maps().for_each(|map| map.release(0, usize::MAX));
    }

    fn position(&self, offset: u64) -> usize {
        let ring_len = self.ring_len();
        (if offset < ring_len { offset } else { offset % ring_len }) as usize
    }

    /// The maps, longest first.
    fn maps(&self) -> impl Iterator<Item = &Map> {
        let maps = self.maps.get(..self.n_maps.load(Ordering::Acquire));
        maps.unwrap_or_default().iter().rev().filter_map(OnceLock::get)
    }

    fn writer(&self) -> MutexGuard<'_, Option<(File, SpoolQuota)>> {
        self.writer.lock()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn spool(window: Option<WindowSize>) -> SpoolFile {
        SpoolFile::new(SpoolQuota::new("", Default::default()).unwrap(), window).unwrap()
    }

    #[test]
    fn borrowed_bytes_stay_valid_when_the_file_is_mapped_again() {
        let spool = spool(None);
        spool.append(b"question").unwrap();
        let first = spool.bytes_from(0);
        spool.append(&vec![7; FIRST_MAP_LEN as usize]).unwrap();
        assert_eq!((first, spool.maps().count()), (&b"question"[..], 2));
        assert_eq!(spool.bytes_from(FIRST_MAP_LEN), [7; 8]);
        assert!(spool.bytes_from(1 << 40).is_empty());
    }

    #[test]
    fn records_are_contiguous_across_the_end_of_the_ring() {
        let spool = spool(WindowSize::fitted(WindowSize::MIN));
        spool.make_ring();
        for lap in 0..40_u8 {
            let (at, record) = (spool.len(), Vec::from_iter((0..=lap).cycle().take(500_001)));
            spool.append(&record).unwrap();
            assert!(spool.bytes_from(at) == record, "{lap}");
            spool.discard_before(spool.len());
            assert!(spool.bytes_from(at).is_empty());
        }
        let file_len = spool.writer().as_ref().unwrap().0.metadata().unwrap().len();
        assert_eq!(file_len, WindowSize::MIN);
        assert!(spool.append(&vec![0; WindowSize::MIN as usize]).is_err());
    }
}
