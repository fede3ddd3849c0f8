//! Divides an index file into its header, entries, preallocated space and remainder.

use std::ops::Range;

use super::{
    layout::{
        COUNT, Field, IndexKind, LAST_SEQUENCE, Layout, OFFSET_DELTA, SNAPSHOT_VERSION, Storage,
    },
    name::IndexName,
};

/// The only version of the producer snapshot format.
pub(super) const KNOWN_SNAPSHOT_VERSION: i64 = 1;

#[derive(Debug)]
pub(crate) struct IndexFile {
    pub(super) name: IndexName,
    pub(super) bytes: Vec<u8>,
    n_entries: usize,
    /// Number of zero bytes after the entries; a multiple of the entry length.
    n_preallocated: usize,
}

/// One complete entry.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Entry<'f> {
    /// Position in the file.
    pub(crate) at: usize,
    pub(super) bytes: &'f [u8],
    base_offset: Option<i64>,
}

impl IndexFile {
    pub(crate) fn new(name: IndexName, bytes: Vec<u8>) -> IndexFile {
        let layout = name.kind.layout();
        let n_slots = bytes.len().saturating_sub(layout.header_len) / layout.entry_len;
        let (n_entries, n_empty) = match name.kind {
            // A segment whose timestamps are all 0 has one entry of zeros.
            IndexKind::Time if n_slots == 1 => (1, 0),
            IndexKind::Offset | IndexKind::Time => {
                let last = bytes.iter().rposition(|&byte| byte != 0);
                let n_used = last.map_or(0, |at| at / layout.entry_len + 1).min(n_slots);
                (n_used, n_slots - n_used)
            }
            IndexKind::Transaction => (n_slots, 0),
            IndexKind::ProducerSnapshot => {
                let is_known = int(&bytes, &SNAPSHOT_VERSION) == Some(KNOWN_SNAPSHOT_VERSION);
                let count = int(&bytes, &COUNT).filter(|_| is_known).unwrap_or(0);
                (usize::try_from(count).unwrap_or(n_slots).min(n_slots), 0)
            }
        };
        IndexFile { name, bytes, n_entries, n_preallocated: n_empty * layout.entry_len }
    }

    /// Content without a file name, and therefore without a base offset.
    pub(crate) fn unnamed(kind: IndexKind, bytes: Vec<u8>) -> IndexFile {
        let name = IndexName { kind, base_offset: None, is_compressed: false };
        IndexFile::new(name, bytes)
    }

    pub(crate) fn layout(&self) -> &'static Layout {
        self.name.kind.layout()
    }

    pub(crate) fn n_entries(&self) -> usize {
        self.n_entries
    }

    /// The entry with index `idx`, counting from 0.
    pub(crate) fn entry(&self, idx: usize) -> Option<Entry<'_>> {
        let range = (idx < self.n_entries).then(|| self.position(idx)..self.position(idx + 1))?;
        Some(Entry {
            at: range.start,
            bytes: self.bytes.get(range)?,
            base_offset: self.name.base_offset,
        })
    }

    pub(crate) fn entries(&self) -> impl Iterator<Item = Entry<'_>> {
        (0..self.n_entries).filter_map(|idx| self.entry(idx))
    }

    /// The position in the file at which entry `idx` starts.
    pub(crate) fn position(&self, idx: usize) -> usize {
        let layout = self.layout();
        (layout.header_len + idx * layout.entry_len).min(self.bytes.len())
    }

    pub(super) fn preallocated(&self) -> Range<usize> {
        let start = self.position(self.n_entries);
        start..start + self.n_preallocated
    }

    /// The bytes at the end that belong to no complete entry.
    pub(super) fn remainder(&self) -> Range<usize> {
        self.preallocated().end..self.bytes.len()
    }
}

impl Entry<'_> {
    /// The value of a field. A derived one is `None` without a base offset or last batch.
    pub(crate) fn get(&self, field: &Field) -> Option<i64> {
        match field.storage {
            Storage::Int(_) => int(self.bytes, field),
            Storage::AbsoluteOffset => {
                let relative = i32::from_be_bytes(*self.bytes.get(..field.at)?.last_chunk()?);
                self.base_offset?.checked_add(relative.into())
            }
            Storage::FirstSequence => {
                let last = self.get(&LAST_SEQUENCE).filter(|&last| last >= 0)?;
                // Sequence numbers wrap from the largest int32 to 0.
                Some((last - self.get(&OFFSET_DELTA)?).rem_euclid(1 << 31))
            }
        }
    }

    pub(super) fn is_zero(&self) -> bool {
        self.bytes.iter().all(|&byte| byte == 0)
    }
}

/// Reads a stored field, if `bytes` contain all of it.
pub(super) fn int(bytes: &[u8], field: &Field) -> Option<i64> {
    let (first, rest) = bytes.get(field.at..field.at + field.len())?.split_first()?;
    let high = i64::from(first.cast_signed());
    Some(rest.iter().fold(high, |value, &byte| (value << 8) | i64::from(byte)))
}
