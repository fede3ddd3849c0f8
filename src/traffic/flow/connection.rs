//! Reassembles both directions of one connection and delivers them in causal order.

use std::mem;

use super::delivery::Outlet;
use super::half_stream::{self, HalfStream, Syn, millis};
use super::timeline::TimelineRecorder;
use super::{Both, Close, End, GapCause, Receiver, Sender, StreamStats, limits};
use crate::traffic::net::{Flags, Segment};

/// An open connection.
#[derive(Debug, Default)]
pub(super) struct Connection {
    pub(super) halves: Both<HalfStream>,
    n_packets: u32,
    /// Boxed, because few of the thousands of connections have holes.
    stalled: Option<Box<Stall>>,
    /// When waiting for a direction without captured packets began, in [`millis`].
    awaiting_since: u32,
    /// Time of the last segment that was not entirely a duplicate, in [`millis`].
    pub(super) last_active: u32,
    /// Both directions were [steady](Half::is_steady) after the last segment.
    is_steady: bool,
    is_reset: bool,
    /// The end that sent a SYN without ACK.
    initiator: Option<End>,
    /// See [`Reassembler::as_of_first_release`](super::Reassembler::as_of_first_release).
    pub(super) ignores_reset_after_fin: bool,
    /// The last segment whose sequence numbers do not fit this connection.
    pub(super) outlier: Option<Box<(Segment, Sender)>>,
    pub(super) recorder: TimelineRecorder,
}

/// When a hole first blocked delivery.
#[derive(Clone, Copy, Debug)]
struct Stall {
    n_packets: u32,
    since: i64,
    /// The capture has paused since.
    has_paused: bool,
}

impl Connection {
    pub(super) fn counts(&self) -> Both<StreamStats> {
        Both { a: self.halves.a.counts, b: self.halves.b.counts }
    }

    /// The counts if the next hole of each direction were never filled.
    pub(super) fn counts_with_holes(&self) -> Both<StreamStats> {
        let counts = |half: &HalfStream| match half.hole_end() {
            Some(end) => StreamStats {
                lost: half.counts.lost + (end - half.next),
                gaps: half.counts.gaps + 1,
                ..half.counts
            },
            None => half.counts,
        };
        Both { a: counts(&self.halves.a), b: counts(&self.halves.b) }
    }

    /// Whether both directions have been delivered up to their FIN.
    pub(super) fn is_closed(&self) -> bool {
        let over = |half: &HalfStream| half.close == Some(Close::Fin);
        over(&self.halves.a) && over(&self.halves.b)
    }

    /// Whether either end has sent a RST, which aborts the connection even after that end's FIN
    /// (RFC 9293 section 3.5.3).
    pub(super) fn is_reset(&self) -> bool {
        self.is_reset
    }

    /// Whether a segment has payload after its sender's FIN. It then belongs to a new connection on
    /// the same ports whose handshake was not captured.
    pub(super) fn is_past_end(&self, segment: &Segment, from: End) -> bool {
        let half = self.halves.of(from);
        half.close == Some(Close::Fin)
            && segment.payload.len > 0
            && !segment.flags.has_any(Flags::SYN.with(Flags::RST))
            && half.offset(segment.seq) >= half.next
    }

    /// Whether a segment belongs to a replay of this connection: it is late, repeats known data,
    /// and acknowledges less than its sender already has. A real retransmission carries the current
    /// acknowledgment number.
    pub(super) fn is_replayed(&self, segment: &Segment, from: End) -> bool {
        let range = self.halves.of(from).range();
        let acked = self.halves.of(from.other()).acked_seq();
        half_stream::is_replayed(segment, range, acked, self.last_active)
    }

    /// Whether a segment starts at the next expected byte and has neither SYN nor RST, so that it
    /// certainly belongs to this connection.
    pub(super) fn is_next(&self, segment: &Segment, from: End) -> bool {
        let half = self.halves.of(from);
        !segment.flags.has_any(Flags::SYN.with(Flags::RST))
            && !self.is_reset()
            && half.is_known()
            && half.seq(half.next) == segment.seq
            && (half.close.is_none() || segment.payload.len == 0)
    }

    /// Whether both directions were captured.
    pub(super) fn is_two_way(&self) -> bool {
        self.halves.a.seen && self.halves.b.seen
    }

    /// Holds back data that acknowledges `end` for as long as packets from `end` may still arrive.
    pub(super) fn wait_for(&mut self, end: End, time: i64) {
        self.halves.of_mut(end).awaited = true;
        self.awaiting_since = millis(time);
    }

    fn is_awaiting_peer(&self) -> bool {
        self.halves.a.awaited || self.halves.b.awaited
    }

    fn stop_waiting(&mut self) {
        self.halves.a.awaited = false;
        self.halves.b.awaited = false;
    }

    /// The fast path: accepts an in-order segment of a connection without holes, with the same
    /// result as [`Connection::push`]. Returns `false` for any other segment.
    #[inline(always)]
    pub(super) fn try_push_in_order(
        &mut self,
        segment: &Segment,
        from: End,
        to: &mut Outlet<'_, impl Receiver>,
    ) -> bool {
        let Both { a, b } = &mut self.halves;
        let (half, peer) = match from {
            End::A => (a, b),
            End::B => (b, a),
        };
        let acked = peer.offset(segment.ack);
        let is_in_order = self.is_steady
            && segment.flags.has(Flags::ACK)
            && !segment.flags.has_any(Flags::SYN.with(Flags::FIN).with(Flags::RST))
            && segment.missing == 0
            && (half.started || segment.payload.len == 0)
            && segment.seq == half.seq(half.next)
            && acked <= peer.next;
        if !is_in_order {
            return false;
        }
        self.n_packets = self.n_packets.wrapping_add(1);
        self.last_active = millis(segment.payload.time);
        peer.acked = peer.acked.max(acked);
        half.counts.packets += 1;
        if segment.payload.len > 0 {
            half.data(from, segment.payload, to);
        }
        self.recorder.record_established(segment, from, &*to.receiver);
        true
    }

    /// The general path: accepts any segment. Returns the change in the number of pending runs.
    pub(super) fn push(
        &mut self,
        segment: &Segment,
        from: End,
        to: &mut Outlet<'_, impl Receiver>,
    ) -> isize {
        if self.is_of_earlier_connection(segment, from) {
            self.recorder.record_stale_ack();
            self.halves.of_mut(from).counts.packets += 1;
            return 0;
        }
        let (half, peer) = (self.halves.of(from), self.halves.of(from.other()));
        if half.is_ahead(segment.seq)
            || peer.seen && segment.flags.has(Flags::ACK) && peer.is_ahead(segment.ack)
        {
            self.recorder.record_jump(segment.payload.time);
        }
        self.recorder.record(segment, from, &*to.receiver);
        let pending_delta = self.process(segment, from, to);
        self.is_steady =
            self.stalled.is_none() && self.halves.a.is_steady() && self.halves.b.is_steady();
        pending_delta
    }

    fn process(
        &mut self,
        segment: &Segment,
        from: End,
        to: &mut Outlet<'_, impl Receiver>,
    ) -> isize {
        self.n_packets = self.n_packets.wrapping_add(1);
        if self.is_awaiting_peer()
            && half_stream::is_long_ago(self.awaiting_since, segment.payload.time)
        {
            self.stop_waiting();
        }
        let mut seq = segment.seq;
        let ack = segment.flags.has(Flags::ACK).then_some(segment.ack);
        if let Some(ack) = ack {
            let peer = self.halves.of_mut(from.other());
            peer.acknowledge(ack);
            if segment.flags.has(Flags::SYN) {
                peer.begin_from_syn_ack(ack, segment);
            }
        }
        if self.is_syn_ack_rejected_by(segment, from) {
            // The SYN will be sent again, and the server may answer it with another number.
            let server = self.halves.of_mut(from.other());
            let (seen, counts) = (server.seen, server.counts);
            *server = HalfStream::default();
            (server.seen, server.counts) = (seen, counts);
            self.halves.of_mut(from).counts.packets += 1;
            return 0;
        }
        let before = self.n_pending();
        let ready = self.halves.of(from.other()).has_delivered(ack);
        let half = self.halves.of_mut(from);
        if !segment.flags.has(Flags::SYN) {
            half.begin_awaited(seq);
        }
        half.seen = true;
        half.counts.packets += 1;
        if segment.flags.has(Flags::SYN) {
            self.initiator = self.initiator.or(ack.is_none().then_some(from));
            half.syn.get_or_insert(Syn::new(seq, segment)).seq = seq;
            seq = seq.wrapping_add(1);
            half.begin(seq);
        }
        half.anchor(seq);
        let len = segment.payload.len.saturating_add(segment.missing);
        if half.offset(seq) + u64::from(len) >= half.next {
            self.last_active = millis(segment.payload.time);
        }
        if segment.flags.has(Flags::RST) {
            // The payload of a RST is diagnostic text, not stream data (RFC 9293 section 3.5.3).
            if half.offset(seq) <= half.next {
                half.counts.close = Some(Close::Reset);
            }
            self.is_reset |= half.close.is_none() || !self.ignores_reset_after_fin;
            if half.close.is_none() {
                half.close = Some(Close::Reset);
                to.receiver.closed(to.flow, from, Close::Reset);
            }
            return 0;
        }
        let at = half.offset(seq);
        if segment.flags.has(Flags::FIN) {
            half.fin = Some(half.seq(at + u64::from(len)));
        }
        let in_order = at == half.next && half.pending.len() == 0;
        if in_order && ready && self.stalled.is_none() {
            if segment.payload.len > 0 {
                half.data(from, segment.payload, to);
            }
            if segment.missing > 0 {
                half.gap(from, segment.missing.into(), GapCause::SnapLength, to);
            }
            half.deliver_fin(from, to);
            if self.halves.of(from.other()).has_acked_hole() {
                self.pump(segment.payload.time, to);
            }
            return 0;
        }
        if len > 0 {
            half.enqueue(from, at, segment, ack, to);
        }
        self.pump(segment.payload.time, to);
        self.n_pending() as isize - before as isize
    }

    /// Whether a server answers a SYN with an ACK of an earlier connection on the same ports, or the
    /// client resets that connection. The attempt goes on (RFC 9293 section 3.5.1).
    fn is_of_earlier_connection(&self, segment: &Segment, from: End) -> bool {
        let Some(client) = self.initiator else { return false };
        let number = match (segment.flags, from == client) {
            (Flags::RST, true) => segment.seq,
            (Flags::ACK, false) if segment.payload.len == 0 => segment.ack,
            _ => return false,
        };
        self.halves.of(client.other()).syn.is_none()
            && self.recorder.is_in_handshake()
            && self.halves.of(client).syn.is_some_and(|syn| syn.seq.wrapping_add(1) != number)
    }

    /// Whether a client answers a SYN-ACK with a bare RST, because it has no such connection. That
    /// happens if the SYN-ACK comes from another address than it dialled (RFC 9293 section 3.10.7.1).
    fn is_syn_ack_rejected_by(&self, segment: &Segment, from: End) -> bool {
        segment.flags == Flags::RST
            && self.initiator == Some(from)
            && self.halves.of(from.other()).syn.is_some()
            && self.recorder.is_in_handshake()
    }

    /// Whether it is too late for the missing bytes to arrive.
    fn is_late(&self, stalled: Stall, now: i64) -> bool {
        self.n_packets.wrapping_sub(stalled.n_packets) >= limits::REORDER_PACKETS
            && now.saturating_sub(stalled.since) >= limits::REORDER_TIMEOUT
    }

    fn n_pending(&self) -> usize {
        self.halves.a.pending.len() + self.halves.b.pending.len()
    }

    /// Delivers all it can, and turns holes that have waited long enough into gaps.
    fn pump(&mut self, time: i64, to: &mut Outlet<'_, impl Receiver>) {
        loop {
            let mut progressed = false;
            for end in [End::A, End::B] {
                progressed |= self.deliver(end, to);
            }
            if progressed {
                self.stalled = None;
                continue;
            }
            if !self.is_stalled() {
                self.stalled = None;
                return;
            }
            let n_packets = self.n_packets;
            let stalled = **self.stalled.get_or_insert_with(|| {
                Box::new(Stall { n_packets, since: time, has_paused: false })
            });
            let late = self.is_late(stalled, time);
            let full = [End::A, End::B].into_iter().any(|end| {
                let pending = &self.halves.of(end).pending;
                pending.len() > limits::MAX_PENDING_RUNS
                    || pending.bytes() > limits::MAX_PENDING_BYTES
            });
            let acked =
                [End::A, End::B].into_iter().any(|end| self.halves.of(end).has_acked_hole());
            let long_acked = acked
                && n_packets.wrapping_sub(stalled.n_packets) >= limits::MAX_PENDING_RUNS as u32;
            if !(full || long_acked || late && acked) || !self.skip_hole(to) {
                return;
            }
            self.stalled = None;
        }
    }

    /// Handles a pause in a live capture. At the second pause, a hole becomes a gap if it was
    /// acknowledged and later bytes were captured. Returns the change in the number of pending
    /// runs.
    pub(super) fn pause(&mut self, to: &mut Outlet<'_, impl Receiver>) -> isize {
        let Some(stalled) = &mut self.stalled else {
            return 0;
        };
        let (since, is_due) = (stalled.since, mem::replace(&mut stalled.has_paused, true));
        let before = self.n_pending();
        let is_overtaken = |half: &HalfStream| {
            half.has_acked_hole() && half.pending.first().is_some_and(|run| run.at > half.next)
        };
        while is_due
            && (is_overtaken(&self.halves.a) || is_overtaken(&self.halves.b))
            && self.skip_hole(to)
        {
            self.pump(since, to);
        }
        self.n_pending() as isize - before as isize
    }

    pub(super) fn is_stalled(&self) -> bool {
        self.n_pending() > 0 || self.halves.a.has_acked_hole() || self.halves.b.has_acked_hole()
    }

    /// Delivers everything. Returns the change in the number of pending runs.
    pub(super) fn drain(&mut self, to: &mut Outlet<'_, impl Receiver>) -> isize {
        let before = self.n_pending();
        self.stop_waiting();
        loop {
            let progressed = self.deliver(End::A, to) | self.deliver(End::B, to);
            if !progressed && !self.skip_hole(to) {
                break;
            }
        }
        self.stalled = None;
        self.n_pending() as isize - before as isize
    }

    /// Delivers one direction up to its next hole, or up to a run that acknowledges undelivered
    /// bytes of the peer. Returns whether it made progress.
    fn deliver(&mut self, from: End, to: &mut Outlet<'_, impl Receiver>) -> bool {
        let mut progressed = false;
        loop {
            let peer = self.halves.of(from.other());
            let half = self.halves.of(from);
            let Some(run) = half.pending.first().filter(|run| run.at <= half.next) else {
                break;
            };
            if !peer.has_delivered(run.ack) {
                break;
            }
            let half = self.halves.of_mut(from);
            half.pending.pop();
            progressed = true;
            let Some(run) = run.part(half.next, run.end()) else {
                continue;
            };
            match run.piece {
                Some(piece) => half.data(from, piece, to),
                None => half.gap(from, run.len.into(), GapCause::SnapLength, to),
            }
        }
        self.halves.of_mut(from).deliver_fin(from, to) || progressed
    }

    /// Turns one hole into a gap, preferring acknowledged and then short ones. Returns whether it
    /// made progress.
    fn skip_hole(&mut self, to: &mut Outlet<'_, impl Receiver>) -> bool {
        // An acknowledged hole is final, while an unacknowledged one may still be retransmitted.
        let hole = |end: End| {
            let half = self.halves.of(end);
            half.hole_end().map(|until| (!half.has_acked_hole(), until - half.next, end, until))
        };
        let holes = [hole(End::A), hole(End::B)];
        if let Some((is_open, _, end, until)) =
            holes.into_iter().flatten().min_by_key(|&(open, len, ..)| (open, len))
        {
            let half = self.halves.of_mut(end);
            let len = until - half.next;
            to.receiver.skipped(to.flow, end, half.seq(half.next), len);
            if is_open && self.recorder.is_hole_awaited(end) {
                half.skip(end, len, to);
                to.receiver.undelivered(to.flow, end, len);
            } else {
                half.gap(end, len, GapCause::Segment, to);
            }
            return true;
        }
        // Without a hole, a pending run must acknowledge bytes that were never sent.
        for end in [End::A, End::B] {
            let half = self.halves.of_mut(end);
            if let Some(run) = half.pending.pop() {
                half.release(run, end, to);
                return true;
            }
        }
        false
    }
}
