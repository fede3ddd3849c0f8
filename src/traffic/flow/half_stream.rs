//! The sequence-number state of one direction of a connection.

use std::ops::Range;

use super::history::{DeliveredRun, History};
use super::limits::{MAX_CLOCK_SKEW, MAX_SEQ_DISTANCE, MAX_WINDOW, REORDER_TIMEOUT};
use super::pending::PendingQueue;
use super::{Close, FileOffset, Piece};
use crate::traffic::net::{Flags, Segment};

/// Statistics of one direction, which indicate the quality of the capture.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StreamStats {
    /// Captured packets, with or without payload.
    pub packets: u64,
    /// Delivered bytes.
    pub bytes: u64,
    /// Bytes missing from the capture.
    pub lost: u64,
    /// Ranges of missing bytes.
    pub gaps: u32,
    /// Segments without new data, other than the copies of a packet that several taps saw.
    pub retransmits: u32,
    /// Retransmissions that differ from the first copy.
    pub conflicts: u32,
    /// How the sender closed the direction. Also `None` for a RST that follows missing bytes.
    pub close: Option<Close>,
}

/// The first stream offset. It is not zero, so that a stream joined midway can be extended
/// backwards.
const ORIGIN: u64 = 1 << 33;

/// The SYN of a direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Syn {
    pub(super) seq: u32,
    /// Time of its first copy, in [`millis`].
    millis: u32,
    /// Index of the input that contains it.
    file: u16,
}

impl Syn {
    /// A SYN with the number `seq`, captured in or implied by `segment`.
    pub(super) fn new(seq: u32, segment: &Segment) -> Syn {
        Syn { seq, millis: millis(segment.payload.time), file: segment.payload.place.file() as u16 }
    }

    /// Whether a segment duplicates this SYN. A much later copy starts a replayed connection
    /// instead.
    pub(super) fn is_duplicated_by(self, segment: &Segment) -> bool {
        self.seq == segment.seq && self.is_recent(segment)
    }

    /// Whether a SYN from the peer acknowledges this one.
    pub(super) fn is_acknowledged_by(self, segment: &Segment) -> bool {
        segment.flags.has(Flags::ACK)
            && segment.ack == self.seq.wrapping_add(1)
            && self.is_recent(segment)
    }

    fn is_recent(self, segment: &Segment) -> bool {
        let is_same_clock = usize::from(self.file) == segment.payload.place.file();
        let longest = if is_same_clock { REORDER_TIMEOUT } else { MAX_CLOCK_SKEW };
        !is_ago(self.millis, segment.payload.time, longest)
    }
}

/// Converts a time to milliseconds, which wrap around every seven weeks.
pub(super) fn millis(nanoseconds: i64) -> u32 {
    (nanoseconds / 1_000_000) as u32
}

/// How far another interface's clock may lag, in milliseconds. A clock that is ahead looks like
/// elapsed time, so [`REORDER_TIMEOUT`] and [`MAX_CLOCK_SKEW`] bound that case.
const MAX_CLOCK_LAG_MS: u32 = 3_600_000;

/// Whether it is too late for packets that were expected at `then`. If `now` is earlier, it comes
/// from a lagging clock.
pub(super) fn is_long_ago(then: u32, now: i64) -> bool {
    is_ago(then, now, REORDER_TIMEOUT)
}

/// Whether `then` is at least `min_age` nanoseconds before `now`.
fn is_ago(then: u32, now: i64, min_age: i64) -> bool {
    let later = millis(now).wrapping_sub(then);
    (millis(min_age)..u32::MAX - MAX_CLOCK_LAG_MS).contains(&later)
}

/// Whether sequence number `a` precedes `b`.
pub(super) fn seq_precedes(a: u32, b: u32) -> bool {
    (b.wrapping_sub(a) as i32) > 0
}

/// Whether a segment belongs to a replay: it arrives long after the connection was last active,
/// lies within the delivered `range`, and acknowledges less than `acked`.
pub(super) fn is_replayed(
    segment: &Segment,
    range: Option<Range<u32>>,
    acked: Option<u32>,
    last_active: u32,
) -> bool {
    let (Some(range), Some(acked)) = (range, acked) else {
        return false;
    };
    let from_start = |number: u32| u64::from(number.wrapping_sub(range.start));
    let len = u64::from(segment.payload.len);
    segment.payload.len > 0
        && segment.flags.has(Flags::ACK)
        && !segment.flags.has_any(Flags::SYN.with(Flags::RST))
        && from_start(segment.seq) + len <= from_start(range.end)
        && seq_precedes(segment.ack, acked)
        && is_ago(last_active, segment.payload.time, MAX_CLOCK_SKEW)
}

/// One direction of a connection. Stream offsets are sequence numbers extended to 64 bits.
#[derive(Debug)]
pub(super) struct HalfStream {
    /// A packet of this direction was captured.
    pub(super) seen: bool,
    /// Packets of this direction are expected, although none may have been seen yet.
    pub(super) awaited: bool,
    pub(super) syn: Option<Syn>,
    /// The sequence number of offset [`ORIGIN`], once known.
    origin: Option<u32>,
    /// Offset of the next byte to deliver.
    pub(super) next: u64,
    /// Something has been delivered, so `next` can no longer move back.
    pub(super) started: bool,
    /// Offset up to which the peer has acknowledged.
    pub(super) acked: u64,
    /// Sequence number of the FIN.
    pub(super) fin: Option<u32>,
    pub(super) close: Option<Close>,
    pub(super) pending: PendingQueue,
    /// The last delivered run.
    last: DeliveredRun,
    pub(super) counts: StreamStats,
}

impl Default for HalfStream {
    fn default() -> Self {
        HalfStream {
            seen: false,
            awaited: false,
            syn: None,
            origin: None,
            next: ORIGIN,
            started: false,
            acked: 0,
            fin: None,
            close: None,
            pending: PendingQueue::default(),
            last: DeliveredRun::default(),
            counts: StreamStats::default(),
        }
    }
}

impl HalfStream {
    /// Whether any sequence number of this direction is known.
    pub(super) fn is_known(&self) -> bool {
        self.origin.is_some()
    }

    /// Anchors the stream offsets at `seq`, unless they are already anchored.
    pub(super) fn anchor(&mut self, seq: u32) {
        if self.origin.is_none() {
            self.origin = Some(seq);
        }
    }

    /// Whether nothing has been delivered and `seq` is at or shortly before the assumed start.
    pub(super) fn precedes(&self, seq: u32) -> bool {
        let offset = self.offset(seq);
        !self.started && offset <= self.next && self.next - offset <= u64::from(MAX_SEQ_DISTANCE)
    }

    /// Moves the start back to the first captured segment of an awaited direction, whose position
    /// was only known from the peer's acknowledgments.
    pub(super) fn begin_awaited(&mut self, seq: u32) {
        if self.awaited && !self.seen && self.is_known() && self.precedes(seq) {
            self.next = self.offset(seq);
        }
    }

    /// Moves the start of the stream back to `seq`, if that is still possible.
    pub(super) fn begin(&mut self, seq: u32) {
        if self.is_known() && self.precedes(seq) {
            self.next = self.offset(seq);
        }
    }

    /// Infers an uncaptured SYN from the peer's SYN-ACK, which acknowledges `seq`.
    pub(super) fn begin_from_syn_ack(&mut self, seq: u32, syn_ack: &Segment) {
        if self.syn.is_none() && self.precedes(seq) {
            self.syn = Some(Syn::new(seq.wrapping_sub(1), syn_ack));
            self.begin(seq);
        }
    }

    /// Offset of the first byte that was delivered or lost.
    pub(super) fn first(&self) -> u64 {
        // A FIN consumes a sequence number.
        let fin = u64::from(self.close == Some(Close::Fin));
        self.next - self.counts.bytes - self.counts.lost - fin
    }

    /// The delivered sequence numbers, including gaps and the FIN, or `None` if unknown. Limited to
    /// the last 2 GiB.
    pub(super) fn range(&self) -> Option<Range<u32>> {
        let len = (self.next - self.first()).min(u64::from(u32::MAX >> 1));
        self.origin?;
        let end = self.seq(self.next);
        Some(end.wrapping_sub(len as u32)..end)
    }

    /// Sequence number of the byte at `offset`.
    pub(super) fn seq(&self, offset: u64) -> u32 {
        self.origin.unwrap_or_default().wrapping_add(offset.wrapping_sub(ORIGIN) as u32)
    }

    /// The stream offset for `seq` that is closest to the next byte.
    pub(super) fn offset(&self, seq: u32) -> u64 {
        let ahead = seq.wrapping_sub(self.seq(self.next)) as i32;
        self.next.wrapping_add_signed(ahead.into())
    }

    /// Whether `seq` is far from everything delivered, acknowledged or pending; `false` if nothing
    /// is known.
    pub(super) fn is_far(&self, seq: u32) -> bool {
        let offset = self.offset(seq);
        let low = self.first();
        let high = self.next.max(self.acked).max(self.pending.end());
        let margin = u64::from(MAX_SEQ_DISTANCE);
        self.is_known() && (offset + margin < low || offset > high + margin)
    }

    /// Whether `seq` lies beyond everything delivered, acknowledged or pending.
    pub(super) fn is_ahead(&self, seq: u32) -> bool {
        let high = self.next.max(self.acked).max(self.pending.end());
        self.is_known() && self.offset(seq) > high
    }

    /// Whether `seq` precedes the start of the stream.
    pub(super) fn is_before(&self, seq: u32) -> bool {
        self.is_known() && self.offset(seq) < self.first()
    }

    /// Whether the start of the stream is still undetermined.
    pub(super) fn is_start_unknown(&self) -> bool {
        !self.started && self.syn.is_none() && self.pending.len() == 0
    }

    /// Whether the sender cannot use `seq`: it is too old to be retransmitted, or beyond any
    /// window.
    pub(super) fn is_unreachable(&self, seq: u32) -> bool {
        let offset = self.offset(seq);
        let low = self.first().max(self.next.saturating_sub(MAX_WINDOW));
        let high = self.next.max(self.acked).max(self.pending.end());
        self.is_known()
            && (offset + u64::from(MAX_SEQ_DISTANCE) < low || offset > high + MAX_WINDOW)
    }

    /// Records that the peer has acknowledged everything before `seq`.
    pub(super) fn acknowledge(&mut self, seq: u32) {
        if !self.is_known() {
            self.anchor(seq);
        }
        let offset = self.offset(seq);
        if offset > self.acked && offset < self.next + MAX_WINDOW {
            self.acked = offset;
        }
    }

    /// The sequence number up to which the peer has acknowledged, if it has.
    pub(super) fn acked_seq(&self) -> Option<u32> {
        (self.acked > 0).then(|| self.seq(self.acked))
    }

    /// Whether everything that the peer acknowledged with `ack` has been delivered. Also true if
    /// this direction is neither captured nor awaited.
    pub(super) fn has_delivered(&self, ack: Option<u32>) -> bool {
        ack.is_none_or(|ack| match (self.seen, self.awaited) {
            (true, _) => self.offset(ack) <= self.next,
            (false, is_awaited) => !is_awaited,
        })
    }

    /// Whether the peer has acknowledged bytes that have not been delivered.
    pub(super) fn has_acked_hole(&self) -> bool {
        self.seen && self.acked > self.next
    }

    /// Whether the direction is captured, open and without holes.
    pub(super) fn is_steady(&self) -> bool {
        self.seen
            && self.close.is_none()
            && self.fin.is_none()
            && self.acked <= self.next
            && self.pending.len() == 0
    }

    /// The offset at which delivery resumes if the hole at `next` is skipped.
    pub(super) fn hole_end(&self) -> Option<u64> {
        let pending = self.pending.first().map(|run| run.at);
        let acked = self.has_acked_hole().then_some(self.acked);
        match (pending, acked) {
            (Some(pending), Some(acked)) => Some(pending.min(acked)),
            (pending, acked) => pending.or(acked),
        }
        .filter(|&offset| offset > self.next)
    }

    /// Records `piece` as the next delivered run.
    #[inline(always)]
    pub(super) fn remember(&mut self, piece: &Piece, history: &mut History) {
        self.last = DeliveredRun {
            place: piece.place,
            at: self.next as u32,
            len: piece.len,
            previous: history.push(self.last),
        };
    }

    /// The overlaps of `piece`, which starts at stream offset `at`, with remembered runs: the
    /// original's location, the copy's location, and the length.
    pub(super) fn overlaps(
        &self,
        at: u64,
        piece: Piece,
        history: &History,
    ) -> impl Iterator<Item = (FileOffset, FileOffset, u32)> {
        let reaching = history.back_from(self.last).map_while(move |old| {
            // 32 bits suffice, because nothing 4 GiB back is retransmitted.
            let old_at = self.next - u64::from((self.next as u32).wrapping_sub(old.at));
            (old_at + u64::from(old.len) > at).then_some((old_at, old))
        });
        reaching.filter_map(move |(old_at, old)| {
            let from = at.max(old_at);
            let to = (at + u64::from(piece.len)).min(old_at + u64::from(old.len));
            let len = u32::try_from(to.checked_sub(from)?).ok()?;
            let (then, now) = (old.place.plus(from - old_at), piece.place.plus(from - at));
            (len > 0).then_some((then, now, len))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_ago_excludes_lagging_clocks() {
        let day = 86_400_000_000_000;
        let then = 20_000 * day;
        for (later, is_long) in [
            (0, false),
            (REORDER_TIMEOUT - 1_000_000, false),
            (REORDER_TIMEOUT, true),
            (30 * day, true),
            (49 * day, true),
            (-1_000_000_000, false),
        ] {
            assert_eq!(is_long_ago(millis(then), then + later), is_long, "{later}");
        }
    }
}
