//! Records when a connection was opened and closed, when TCP itself delayed its data, and when the
//! capture missed some of it.
//!
//! Invariant: every fact rests on captured packets, so packet loss in the capture can hide a stall
//! but cannot cause one.

use std::ops::RangeInclusive;

use super::acks::{Acks, MIN_ACK_DELAY};
use super::half_stream::seq_precedes;
use super::origin::Origin;
use super::round_trips::RecentAcks;
use super::sizes::Sizes;
use super::{Both, Close, End, FileOffset, Receiver, StreamStats};
use crate::traffic::capture::{FailureKind, ResetCause};
use crate::traffic::net::{Flags, Segment};

/// The shortest retransmission timeout (`TCP_RTO_MIN` in Linux). Earlier copies are tail-loss
/// probes, fast retransmissions or duplicates from another interface.
const MIN_RTO: i64 = 200_000_000;

/// Just below the initial retransmission timeout of one second (RFC 6298 section 2.1).
const MIN_SYN_TIMEOUT: i64 = 900_000_000;

/// One Ethernet segment. The congestion window never holds back a sender with less in flight.
const MAX_SMALL_FLIGHT: u32 = 1460;

/// The payload of a full Ethernet segment with TCP timestamps.
const FULL_SEGMENT: u32 = 1448;

/// Stalls recorded per connection, which is minutes of continuous stalling.
pub(crate) const MAX_STALLS: usize = 4096;

/// Retransmitted segments recorded per sender, in 1 MiB.
const MAX_RETRANSMISSIONS: usize = 65_536;

/// The TCP events of one connection. Times are nanoseconds since 1970.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Timeline {
    /// Time of the first packet.
    pub(crate) start: i64,
    /// Time of the last packet.
    pub(crate) end: i64,
    pub(crate) handshake: Handshake,
    /// The first packet is a SYN-ACK.
    pub(crate) lacks_syn: bool,
    /// The first FIN or RST.
    pub(crate) close: Option<(i64, End, Close)>,
    /// The end that closed first had acknowledged no data by then.
    pub(crate) is_closed_unread: bool,
    /// Why the proxy ended the connection.
    pub(crate) reset_cause: Option<Box<ResetCause>>,
    /// When each end last sent new data.
    pub(crate) last_data: Both<Option<i64>>,
    /// The first bytes of each stream, if its start was captured.
    pub(crate) head: Both<Option<[u8; 3]>>,
    /// How the data of each end was acknowledged.
    pub(crate) acks: Both<Acks>,
    /// In order of their end.
    pub(crate) stalls: Vec<Stall>,
    /// The segments of each end that repeat captured data, in capture order.
    pub(crate) retransmissions: Both<Vec<Retransmission>>,
    pub(crate) sizes: Both<Sizes>,
    /// The periods between two captured packets in which the sequence or acknowledgment numbers
    /// jumped, in time order. Empty if every hole was filled later.
    pub(crate) jumps: Vec<RangeInclusive<i64>>,
    /// One end acknowledged data although no packet of the other was captured.
    pub(crate) is_one_sided: bool,
}

impl Timeline {
    /// Whether the capture missed segments at any of these `times`.
    pub(crate) fn has_missed(&self, times: RangeInclusive<i64>) -> bool {
        let next = self.jumps.get(self.jumps.partition_point(|jump| jump.end() < times.start()));
        next.is_some_and(|jump| jump.start() <= times.end())
    }
}

/// How far the three-way handshake got.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Handshake {
    #[default]
    NotCaptured,
    /// A SYN, with nothing to show what became of it.
    Sent,
    /// The client retransmitted its SYN, and no other segment but a SYN-ACK or RST followed. If the
    /// client's side was not captured, a retransmitted SYN-ACK stands for that.
    TimedOut,
    /// A RST answered the SYN.
    Refused,
    Completed,
}

/// A period in which TCP held back the data of `sender`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Stall {
    pub(crate) cause: StallCause,
    pub(crate) sender: End,
    pub(crate) start: i64,
    pub(crate) end: i64,
    /// The first unacknowledged sequence number.
    seq: u32,
}

/// A segment that was captured before.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Retransmission {
    pub(crate) time: i64,
    pub(crate) seq: u32,
    pub(crate) len: u32,
}

/// Why a sender could not make progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum StallCause {
    /// A segment was lost, and sent again after a timeout.
    Retransmission,
    /// The receiver's buffer was full.
    ZeroWindow,
    /// Data followed at once on a late acknowledgment of a small segment, as with Nagle's algorithm.
    DelayedAck,
}

/// Builds the [`Timeline`] of an open connection.
#[derive(Clone, Debug, Default)]
pub(super) struct TimelineRecorder {
    timeline: Timeline,
    senders: Both<SenderState>,
    origin: Origin,
    /// From the first SYN-ACK to the last sign that the client was still trying to connect.
    answered_syns: Option<RangeInclusive<i64>>,
    /// A SYN got the ACK of an earlier connection, so its retransmission shows no loss.
    has_stale_ack: bool,
}

#[derive(Clone, Debug, Default)]
struct SenderState {
    /// The sequence number after its SYN.
    first: Option<u32>,
    /// The sequence number after the highest one sent.
    next: Option<u32>,
    /// The sequence number up to which the peer has acknowledged.
    acked: Option<u32>,
    /// Its SYN was captured, and no data yet.
    is_at_start: bool,
    /// When a late acknowledgment of all its data arrived, if it has sent nothing since.
    released: Option<i64>,
    /// Its last segment, if that had no payload: time, acknowledgment number and end of the header.
    bare_ack: Option<(i64, u32, FileOffset)>,
    /// When a bare ACK first showed that it had sent more than was captured.
    ahead_since: Option<i64>,
    /// The first unacknowledged data that its segments skipped: when, and the sequence numbers.
    hole: Option<(i64, u32, u32)>,
    recent_acks: RecentAcks,
}

impl TimelineRecorder {
    /// A recorder for a connection whose first packet was captured at `start`.
    pub(super) fn new(start: i64) -> TimelineRecorder {
        let mut recorder = TimelineRecorder::default();
        (recorder.timeline.start, recorder.timeline.end) = (start, start);
        recorder
    }

    pub(super) fn finish(&mut self, counts: &Both<StreamStats>) -> Timeline {
        for end in [End::A, End::B] {
            self.finish_hole(end);
        }
        let is_repeated = |syns: &RangeInclusive<i64>| syns.end() - syns.start() >= MIN_SYN_TIMEOUT;
        if self.is_in_handshake() && self.answered_syns.as_ref().is_some_and(is_repeated) {
            self.timeline.handshake = Handshake::TimedOut;
        }
        if counts.a.gaps + counts.b.gaps == 0 {
            self.timeline.jumps = Vec::new();
        }
        self.timeline.is_one_sided &= counts.a.packets == 0 || counts.b.packets == 0;
        self.timeline.acks.a.finish();
        self.timeline.acks.b.finish();
        std::mem::take(&mut self.timeline)
    }

    pub(super) fn record_stale_ack(&mut self) {
        self.has_stale_ack = true;
    }

    /// Whether every segment so far had SYN or RST.
    pub(super) fn is_in_handshake(&self) -> bool {
        [End::A, End::B].into_iter().all(|end| {
            self.senders.of(end).bare_ack.is_none() && self.timeline.last_data.of(end).is_none()
        })
    }

    /// Whether the receiver of `sender` is still waiting for data that later segments skipped. The path
    /// has then dropped that data before the capture point.
    pub(super) fn is_hole_awaited(&self, sender: End) -> bool {
        let acks = self.senders.of(sender).hole.zip(self.senders.of(sender.other()).bare_ack);
        acks.is_some_and(|((since, start, _), (time, ack, _))| {
            ack == start && time.saturating_sub(since) >= MIN_RTO
        })
    }

    fn finish_hole(&mut self, sender: End) {
        if self.is_hole_awaited(sender)
            && let Some((since, start, end)) = self.senders.of(sender).hole
            && let Some((time, ..)) = self.senders.of(sender.other()).bare_ack
        {
            let len = end.wrapping_sub(start).min(FULL_SEGMENT);
            self.timeline.sizes.of_mut(sender).timed_out(len, end);
            self.add_stall(StallCause::Retransmission, sender, since, time);
        }
    }

    /// Records that the next segment, captured at `time`, follows or acknowledges unseen data.
    #[cold]
    pub(super) fn record_jump(&mut self, time: i64) {
        let Timeline { jumps, end, .. } = &mut self.timeline;
        let is_full = jumps.len() >= MAX_STALLS;
        let joined = jumps.pop_if(|last| is_full || last.end() >= end);
        let start = joined.map_or(*end, |last| *last.start());
        jumps.push(start.min(time)..=time.max(*end));
    }

    /// Records that all data of a segment was captured before.
    #[cold]
    pub(super) fn record_retransmission(&mut self, segment: &Segment, from: End) {
        let known = self.timeline.retransmissions.of_mut(from);
        if known.len() < MAX_RETRANSMISSIONS {
            known.push(Retransmission {
                time: segment.payload.time,
                seq: segment.seq,
                len: segment.payload.len.saturating_add(segment.missing),
            });
        }
    }

    /// Records any segment.
    pub(super) fn record(&mut self, segment: &Segment, from: End, capture: &impl Receiver) {
        let (flags, time) = (segment.flags, segment.payload.time);
        let timeline = &mut self.timeline;
        timeline.end = time;
        let is_opening = matches!(timeline.handshake, Handshake::Sent | Handshake::TimedOut);
        if flags.has(Flags::RST) {
            if is_opening && !self.senders.of(from).is_at_start {
                timeline.handshake = Handshake::Refused;
            }
            let has_peer_data = timeline.last_data.of(from.other()).is_some();
            self.record_close(segment, from, Close::Reset);
            if segment.payload.len > 0 && self.origin.is_made_up(segment, has_peer_data) {
                self.record_reset_cause(capture.bytes(segment.payload.place, segment.payload.len));
            }
        } else if flags.has(Flags::SYN) {
            self.record_syn(segment, from);
        } else {
            if is_opening {
                timeline.handshake = Handshake::Completed;
            }
            if flags.has(Flags::FIN) {
                self.record_close(segment, from, Close::Fin);
            }
            if flags.has(Flags::ACK) {
                let acked = self.senders.of(from.other()).acked;
                self.timeline.is_one_sided |=
                    acked.is_some_and(|acked| seq_precedes(acked, segment.ack));
                self.record_established(segment, from, capture);
            }
        }
    }

    fn record_close(&mut self, segment: &Segment, from: End, how: Close) {
        if self.timeline.close.is_none() {
            let peer = self.senders.of(from.other());
            let acked = if segment.flags.has(Flags::ACK) { Some(segment.ack) } else { peer.acked };
            self.timeline.is_closed_unread = peer.first.is_some() && acked == peer.first;
            self.timeline.close = Some((segment.payload.time, from, how));
        }
    }

    #[cold]
    fn record_reset_cause(&mut self, payload: &[u8]) {
        let Some(cause) = ResetCause::parse(payload) else {
            return;
        };
        // Up to 0.7.0, the proxy also recorded the TLS errors that followed a client's FIN.
        if cause.failure.kind == FailureKind::Tls
            && matches!(self.timeline.close, Some((.., Close::Fin)))
        {
            return;
        }
        if cause.failure.kind == FailureKind::TimedOut && self.timeline.handshake == Handshake::Sent
        {
            self.timeline.handshake = Handshake::TimedOut;
        }
        self.timeline.reset_cause = Some(Box::new(cause));
    }

    fn record_syn(&mut self, segment: &Segment, from: End) {
        self.origin.record_syn(segment);
        let (time, start) = (segment.payload.time, self.timeline.start);
        // A server repeats its SYN-ACK to a port scanner too, which never repeats its SYN.
        let is_retry = !segment.flags.has(Flags::ACK) || self.timeline.lacks_syn;
        match &mut self.answered_syns {
            Some(syns) if is_retry => *syns = *syns.start()..=time,
            None if segment.flags.has(Flags::ACK) => self.answered_syns = Some(time..=time),
            _ => {}
        }
        // The attempt goes on after a RST that rejects only a SYN-ACK.
        if self.is_in_handshake()
            && self.timeline.close.take_if(|&mut (_, closer, _)| closer == from).is_some()
        {
            *self.senders.of_mut(from.other()) = SenderState::default();
        }
        let sender = self.senders.of_mut(from);
        if sender.next.is_none() {
            sender.first = Some(segment.seq.wrapping_add(1));
            sender.next = sender.first;
            sender.is_at_start = true;
        }
        let before = self.timeline.handshake;
        self.timeline.handshake = match before {
            _ if segment.flags.has(Flags::ACK) => Handshake::Completed,
            Handshake::NotCaptured => Handshake::Sent,
            Handshake::Sent if time.saturating_sub(start) >= MIN_SYN_TIMEOUT => Handshake::TimedOut,
            _ => before,
        };
        if segment.flags.has(Flags::ACK) {
            self.senders.of_mut(from.other()).acked.get_or_insert(segment.ack);
            self.timeline.lacks_syn |= before == Handshake::NotCaptured;
            if before == Handshake::TimedOut && !self.has_stale_ack {
                self.add_stall(StallCause::Retransmission, from.other(), start, time);
            } else if before == Handshake::Sent {
                self.timeline.acks.of_mut(from.other()).handshake(time.saturating_sub(start));
            }
        }
    }

    /// Records a segment that has ACK set, and neither SYN nor RST.
    #[inline(always)]
    pub(super) fn record_established(
        &mut self,
        segment: &Segment,
        from: End,
        capture: &impl Receiver,
    ) {
        self.timeline.end = segment.payload.time;
        let len = segment.payload.len.saturating_add(segment.missing);
        let (peer, is_bare) = (from.other(), len == 0 && !segment.flags.has(Flags::FIN));
        let newest = self.senders.of(peer).next.zip(*self.timeline.last_data.of(peer));
        let (acks, time) = (self.timeline.acks.of_mut(peer), segment.payload.time);
        if let Some(delay) = acks.acked(segment.ack, time, is_bare, newest) {
            self.senders.of_mut(peer).recent_acks.add(acks, time, delay);
        }
        match len {
            0 => self.record_bare_ack(segment, from, capture),
            len => self.record_data(segment, len, from, capture),
        }
        let acked = &mut self.senders.of_mut(from.other()).acked;
        if acked.is_none_or(|acked| seq_precedes(acked, segment.ack)) {
            *acked = Some(segment.ack);
            self.timeline.sizes.of_mut(peer).acked(segment.ack);
        }
    }

    #[inline(always)]
    fn record_bare_ack(&mut self, segment: &Segment, from: End, capture: &impl Receiver) {
        let (time, ack) = (segment.payload.time, segment.ack);
        let current = (time, ack, segment.payload.place);
        let sender = self.senders.of_mut(from);
        if sender.next.is_some_and(|next| seq_precedes(next, segment.seq)) {
            sender.ahead_since.get_or_insert(time);
        }
        let previous = sender.bare_ack.replace(current);
        // Only a window update or the reply to a probe repeats an acknowledgment this late, so the
        // earlier header is rarely read.
        if let Some((then, previous_ack, place)) = previous
            && previous_ack == ack
            && time.saturating_sub(then) >= MIN_ACK_DELAY
            && capture.window(place, ack) == Some(0)
        {
            self.add_stall(StallCause::ZeroWindow, from.other(), then, time);
        }
        let peer = self.senders.of_mut(from.other());
        if let (Some(sent), Some(acked)) = (*self.timeline.last_data.of(from.other()), peer.acked)
            && time.saturating_sub(sent) >= MIN_ACK_DELAY
            && peer.next == Some(ack)
            && (1..=MAX_SMALL_FLIGHT).contains(&ack.wrapping_sub(acked))
        {
            peer.released = Some(time);
        }
    }

    #[inline(always)]
    fn record_data(&mut self, segment: &Segment, len: u32, from: End, capture: &impl Receiver) {
        self.origin.record_data(segment);
        let (time, end) = (segment.payload.time, segment.seq.wrapping_add(len));
        let last_data = *self.timeline.last_data.of(from);
        let sender = self.senders.of_mut(from);
        sender.bare_ack = None;
        if sender.next.is_some_and(|next| !seq_precedes(next, end)) {
            let acks = self.timeline.acks.of_mut(from);
            acks.is_ambiguous = acks.outstanding_since.is_some();
            // Keep-alive and window probes have one byte.
            if let Some(sent) = last_data
                && time.saturating_sub(sent) >= MIN_RTO
                && len > 1
                && sender.acked.is_some_and(|acked| seq_precedes(acked, end))
            {
                acks.is_retransmitted = true;
                if sender.acked.is_some_and(|acked| !seq_precedes(acked, segment.seq)) {
                    self.timeline.sizes.of_mut(from).timed_out(len, end);
                }
                self.add_stall(StallCause::Retransmission, from, sent, time);
            }
            return;
        }
        let next = sender.next.replace(end);
        let is_in_order = next == Some(segment.seq);
        if let Some(since) = sender.ahead_since.take()
            && is_in_order
            && time.saturating_sub(since) >= MIN_ACK_DELAY
        {
            self.timeline.acks.of_mut(from).recoveries.push(since..=time);
        }
        if let Some(next) = next.filter(|&next| seq_precedes(next, segment.seq)) {
            let is_acked = |hole_end| sender.acked.is_some_and(|ack| !seq_precedes(ack, hole_end));
            let open = sender.hole.filter(|&(.., hole_end)| !is_acked(hole_end));
            sender.hole = open.or(Some((time, next, segment.seq)));
        }
        self.timeline.sizes.of_mut(from).sent(len, end);
        *self.timeline.last_data.of_mut(from) = Some(time);
        self.timeline.acks.of_mut(from).sent(end, time);
        if std::mem::take(&mut sender.is_at_start) && is_in_order {
            let bytes = capture.bytes(segment.payload.place, segment.payload.len);
            *self.timeline.head.of_mut(from) = bytes.first_chunk().copied();
        }
        // At the receiver, the data arrives a round trip after the acknowledgment left.
        if let (Some(released), Some(sent)) = (sender.released.take(), last_data)
            && is_in_order
            && time.saturating_sub(released) <= released.saturating_sub(sent) / 4
        {
            self.add_stall(StallCause::DelayedAck, from, sent, time);
        }
    }

    /// Adds a stall, or extends the last one if the sender has made no progress since.
    #[cold]
    fn add_stall(&mut self, cause: StallCause, sender: End, start: i64, end: i64) {
        let seq = self.senders.of(sender).acked.unwrap_or_default();
        let stalls = &mut self.timeline.stalls;
        if let Some(last) = stalls.last_mut()
            && (last.cause, last.sender) == (cause, sender)
            && (last.seq == seq || last.start == start)
        {
            last.end = end;
        } else if stalls.len() < MAX_STALLS {
            stalls.push(Stall { cause, sender, start, end, seq });
        }
    }
}
