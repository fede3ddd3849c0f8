//! Splits one direction of a connection into records, and searches for the next record after a gap.

use super::epoch::{Epoch, Phase};
use super::handshake::HandshakeReassembler;
use super::record::{ContentType, RecordHeader};
use super::{Event, Peer, limits};

/// The record-layer state of one direction.
#[derive(Default)]
pub(super) struct RecordStream {
    /// The received part of the next record or, during a search, the bytes that may contain it.
    buffer: Vec<u8>,
    /// Stream offset of the first byte of `buffer`.
    position: u64,
    framing: Framing,
    /// Part of the buffered record is a gap, filled with zeros.
    has_gap: bool,
    pub(super) handshake: HandshakeReassembler,
    /// The current keys; `None` while records are plaintext.
    pub(super) epoch: Option<Epoch>,
    pub(super) loss: LostRecords,
    /// Offset just past the last decrypted record.
    pub(super) decrypted_end: u64,
    /// Application data has been decrypted.
    pub(super) has_data: bool,
    /// The least and the most bytes that those records added to their data.
    overheads: Option<(u64, u64)>,
    /// Consecutive records that could not be decrypted.
    pub(super) n_failed: u32,
    /// Decryption of this direction has been abandoned.
    pub(super) is_abandoned: bool,
    /// The buffered record is waiting for the peer's hello message.
    pub(super) is_waiting: bool,
    pub(super) hello_wait: HelloWait,
}

/// Whether records may wait for the peer's hello message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum HelloWait {
    /// They have not waited yet.
    #[default]
    Allowed,
    /// They waited until the hello arrived or no longer could.
    Finished,
    /// They stopped waiting because too much data was buffered.
    Overflowed,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Framing {
    /// The buffer starts at a record boundary.
    #[default]
    Boundary,
    /// The next record boundary is unknown.
    Search,
}

/// The number of records lost since the last decrypted one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct LostRecords {
    /// Records that are certainly lost.
    pub(super) certain: u64,
    /// Upper bound on further lost records.
    pub(super) possible: u64,
}

/// The next item in the buffer.
pub(super) enum StreamItem<'a> {
    /// A record at a known boundary.
    Record(Record<'a>),
    /// A possible record found by a search.
    Candidate(Record<'a>),
    /// A record with missing bytes.
    Damaged { kind: ContentType, len: usize },
    /// `len` bytes in which no record starts. `lost_sync` is set if a record was expected there.
    Noise { len: usize, lost_sync: bool },
    /// More bytes are needed.
    NeedMore,
}

/// A complete record.
#[derive(Clone, Copy)]
pub(super) struct Record<'a> {
    pub(super) header: RecordHeader,
    pub(super) fragment: &'a [u8],
}

impl Record<'_> {
    pub(super) fn len(&self) -> usize {
        RecordHeader::LEN + self.fragment.len()
    }
}

impl RecordStream {
    /// Takes the buffer so that it can be read while the other fields change.
    pub(super) fn take_buffer(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.buffer)
    }

    /// Restores the buffer without its first `n` bytes, which have been consumed.
    pub(super) fn restore_buffer(&mut self, mut buffer: Vec<u8>, n: usize) {
        buffer.drain(..n.min(buffer.len()));
        self.buffer = buffer;
    }

    pub(super) fn push(&mut self, bytes: &[u8]) {
        self.buffer.extend_from_slice(bytes);
    }

    /// Offset of the first unconsumed byte.
    pub(super) fn position(&self) -> u64 {
        self.position
    }

    /// Whether nothing has been consumed or lost yet.
    pub(super) fn is_at_start(&self) -> bool {
        self.position == 0 && self.framing == Framing::Boundary && !self.has_gap
    }

    /// Whether records after the last decrypted one may be lost or undecryptable.
    pub(super) fn is_tail_uncertain(&self) -> bool {
        self.loss != LostRecords::default() || self.has_gap || self.is_abandoned
    }

    /// Advances the stream offset by `n` bytes.
    pub(super) fn consume(&mut self, n: usize) {
        self.position += n as u64;
    }

    /// Records that the next byte starts a record.
    pub(super) fn set_boundary(&mut self) {
        self.framing = Framing::Boundary;
        self.has_gap = false;
    }

    /// Starts searching for the next record boundary.
    pub(super) fn start_search(&mut self) {
        self.framing = Framing::Search;
        self.has_gap = false;
        self.handshake.reset();
    }

    /// Records that the next `len` bytes of the stream are missing.
    pub(super) fn lost(&mut self, len: u64) {
        if self.framing == Framing::Boundary
            && let Some(header) = RecordHeader::read(&self.buffer)
        {
            let missing = (RecordHeader::LEN + header.len).saturating_sub(self.buffer.len()) as u64;
            if len <= missing {
                self.buffer.resize(self.buffer.len() + len as usize, 0);
                self.has_gap = true;
                return;
            }
        }
        self.loss.possible =
            self.loss.possible.saturating_add(len / limits::MIN_RECORD_LEN).saturating_add(2);
        self.position = self.position.saturating_add(self.buffer.len() as u64);
        self.position = self.position.saturating_add(len);
        self.buffer.clear();
        self.start_search();
    }

    /// Notes that a record of application data was `overhead` bytes longer than its data.
    pub(super) fn note_overhead(&mut self, overhead: u64) {
        let (least, most) = self.overheads.unwrap_or((overhead, overhead));
        self.overheads = Some((least.min(overhead), most.max(overhead)));
    }

    /// What every record so far has added to its data. TLS 1.3 lets a sender pad as it likes: the JDK
    /// always adds 16 bytes, and most libraries none.
    fn constant_overhead(&self) -> Option<u64> {
        let (least, most) = self.overheads?;
        (least == most).then_some(least)
    }

    /// The event for any data lost before the record with number `seq` at offset `start`,
    /// given that number `expected` was due. `new_phase` is set if the record is the first under
    /// new keys.
    pub(super) fn loss_before(
        &self,
        from: Peer,
        expected: u64,
        seq: u64,
        start: u64,
        new_phase: Option<Phase>,
    ) -> Option<Event> {
        let n_lost = seq.saturating_sub(expected);
        let before = self.epoch.as_ref();
        let len = match (new_phase, before) {
            (None, Some(epoch)) if n_lost > 0 => match epoch.phase {
                Phase::Handshake => return None,
                // Record 0 is the TLS 1.2 Finished message.
                Phase::Tls12 { .. } if expected == 0 && n_lost == 1 => return None,
                // A TLS 1.3 server sends session tickets first, so the lost records may not be
                // data. The padding of CBC depends on each record's length.
                _ if !self.has_data || epoch.cipher.is_cbc() => None,
                // Under unchanged keys, the plaintext length follows from the ciphertext length.
                _ => self.constant_overhead().and_then(|overhead| {
                    let lost = start.checked_sub(self.decrypted_end)?;
                    lost.checked_sub(overhead.checked_mul(n_lost)?)
                }),
            },
            (None, _) | (Some(Phase::Handshake), _) => return None,
            (Some(Phase::Tls12 { .. }), None) if n_lost <= 1 => return None,
            (Some(Phase::Tls12 { .. }), _) => None,
            // No record under the new keys is missing.
            (Some(Phase::Application { .. }), Some(before))
                if before.phase == Phase::Handshake && n_lost == 0 =>
            {
                return None;
            }
            (Some(Phase::Application { .. }), None) if n_lost == 0 => return None,
            (Some(Phase::Application { .. }), _) => None,
        };
        (len != Some(0)).then_some(Event::Lost { from, len })
    }

    /// The next item in `rest`, the unconsumed part of the buffer.
    pub(super) fn next<'a>(&self, rest: &'a [u8]) -> StreamItem<'a> {
        match self.framing {
            Framing::Boundary => self.next_at_boundary(rest),
            Framing::Search => find_candidate(rest),
        }
    }

    fn next_at_boundary<'a>(&self, rest: &'a [u8]) -> StreamItem<'a> {
        if rest.len() < RecordHeader::LEN {
            return StreamItem::NeedMore;
        }
        let Some(header) = RecordHeader::read(rest) else {
            return StreamItem::Noise { len: 0, lost_sync: true };
        };
        let len = RecordHeader::LEN + header.len;
        match rest.get(RecordHeader::LEN..len) {
            None => StreamItem::NeedMore,
            Some(_) if self.has_gap => StreamItem::Damaged { kind: header.kind, len },
            Some(fragment) => StreamItem::Record(Record { header, fragment }),
        }
    }
}

/// Finds the first offset at which a record may start.
fn find_candidate(rest: &[u8]) -> StreamItem<'_> {
    // Since TLS 1.2, every record except the first carries this version.
    const VERSION: u16 = 0x0303;
    let start = rest.windows(RecordHeader::LEN).position(|bytes| {
        RecordHeader::read(bytes).is_some_and(|header| header.version == VERSION)
    });
    let Some(position) = start else {
        // The last bytes may be the start of a header.
        let len = rest.len().saturating_sub(RecordHeader::LEN - 1);
        return match len {
            0 => StreamItem::NeedMore,
            len => StreamItem::Noise { len, lost_sync: false },
        };
    };
    if position > 0 {
        return StreamItem::Noise { len: position, lost_sync: false };
    }
    let Some(header) = RecordHeader::read(rest) else {
        return StreamItem::NeedMore;
    };
    match rest.get(RecordHeader::LEN..RecordHeader::LEN + header.len) {
        Some(fragment) => StreamItem::Candidate(Record { header, fragment }),
        None => StreamItem::NeedMore,
    }
}
