//! Maps decrypted bytes in the spool to the TLS records that they came from.
//!
//! Invariant: entries are sorted by spool location, so lookup is a binary search
//! and messages can be reassembled while indexing continues.

use std::collections::VecDeque;

use parking_lot::{RwLock, RwLockReadGuard};

use crate::traffic::capture::{FileOffset, Piece};

/// The decrypted records of a capture, linked into one list per direction.
#[derive(Debug, Default)]
pub(crate) struct DecryptedRecords(RwLock<Entries>);

#[derive(Debug, Default)]
struct Entries {
    list: VecDeque<DecryptedRecord>,
    /// The low bits of the number of records before those.
    n_discarded: u32,
}

impl Entries {
    /// Where the record with the one-based number `n` is in the list; beyond it for 0.
    fn position(&self, n: u32) -> usize {
        match n {
            0 => usize::MAX,
            n => (n - 1).wrapping_sub(self.n_discarded) as usize,
        }
    }
}

/// One decrypted TLS record.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DecryptedRecord {
    /// The location of the plaintext in the spool.
    pub(crate) place: FileOffset,
    pub(crate) len: u16,
    /// The length of the record in the TCP stream, and its first sequence number.
    pub(crate) wire_len: u16,
    pub(crate) seq: u32,
    /// The one-based number of the next record in the same direction; 0 for none.
    next: u32,
    /// The offset of the first byte in the plaintext stream.
    pub(crate) at: u64,
    /// The location of the record header in the capture.
    pub(crate) record: FileOffset,
    /// The number and timestamp of the packet that holds the record's last byte.
    pub(crate) packet: u64,
    pub(crate) time: i64,
    /// The location from which a reader reaches that packet, and the location of its payload.
    pub(crate) packet_record: FileOffset,
    pub(crate) payload: FileOffset,
}

impl DecryptedRecord {
    /// A record that starts at `record`, has `wire_len` bytes from the sequence number `seq`, ends
    /// in the segment `last`, and decrypts to `len` bytes at `place`.
    pub(super) fn new(
        place: FileOffset,
        len: u16,
        (seq, wire_len): (u32, u16),
        at: u64,
        record: FileOffset,
        last: Piece,
    ) -> DecryptedRecord {
        DecryptedRecord {
            place,
            len,
            wire_len,
            seq,
            next: 0,
            at,
            record,
            packet: last.packet,
            time: last.time,
            packet_record: last.record,
            payload: last.place,
        }
    }
}

impl DecryptedRecords {
    /// Appends the successor of record number `before`; returns its one-based number.
    pub(super) fn push(&self, before: u32, entry: DecryptedRecord) -> u32 {
        let mut entries = self.0.write();
        entries.list.push_back(entry);
        let n = entries.n_discarded.wrapping_add(entries.list.len() as u32);
        let before = entries.position(before);
        if let Some(before) = entries.list.get_mut(before) {
            before.next = n;
        }
        n
    }

    /// Forgets the records whose plaintext starts before `place`.
    pub(crate) fn discard_before(&self, place: FileOffset) {
        let mut entries = self.0.write();
        let n = entries.list.partition_point(|entry| entry.place < place);
        entries.list.drain(..n);
        entries.n_discarded = entries.n_discarded.wrapping_add(n as u32);
    }

    /// The record whose plaintext contains `place`.
    pub(crate) fn containing(&self, place: FileOffset) -> Option<DecryptedRecord> {
        let entries = self.entries();
        let after = entries.list.partition_point(|entry| entry.place <= place);
        entries.list.get(after.checked_sub(1)?).copied()
    }

    /// `first` and its successors, ending before the first one for which `is_past_end` holds.
    pub(crate) fn chain_from(
        &self,
        first: DecryptedRecord,
        is_past_end: impl Fn(&DecryptedRecord) -> bool,
    ) -> Vec<DecryptedRecord> {
        let entries = self.entries();
        std::iter::successors(Some(first), |entry| {
            entries.list.get(entries.position(entry.next)).copied()
        })
        .take_while(|entry| !is_past_end(entry))
        .collect()
    }

    fn entries(&self) -> RwLockReadGuard<'_, Entries> {
        self.0.read()
    }
}
